// Prints what one TCP connection costs both its ends together, in nanoseconds. With LAB_COUNT=1, that is instructions.
// The three numbers are the cost of a request with its response, the cost of 1,400 bytes of a stream, and the segments
// that were sent again. The costs are medians.
//
// usage: encrypted-cost SENDER RECEIVER ADDRESS MEBIBYTES     SENDER and RECEIVER are network namespaces
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <err.h>
#include <fcntl.h>
#include <netinet/tcp.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

enum { EXCHANGES = 400, STREAMS = 5, SEGMENT_BYTES = 1400, IN_FLIGHT_BYTES = 1 << 18 };

static char block[IN_FLIGHT_BYTES];
static int client, server;

static long must(long result, const char *what) {
  if (result < 0) err(1, "%s", what);
  return result;
}

static double now(void) {
  struct timespec time;
  clock_gettime(CLOCK_MONOTONIC, &time);
  return time.tv_sec * 1e9 + time.tv_nsec;
}

static int ascending(const void *one, const void *other) {
  const double difference = *(const double *)one - *(const double *)other;
  return (difference > 0) - (difference < 0);
}

static double median(double *all, int count) {
  qsort(all, count, sizeof *all, ascending);
  return all[count / 2];
}

static int socket_in(const char *namespace) {
  char file[256];
  snprintf(file, sizeof file, "/run/netns/%s", namespace);
  must(setns(must(open(file, O_RDONLY), file), CLONE_NEWNET), "setns");
  const int opened = must(socket(AF_INET, SOCK_STREAM, 0), "socket");
  const struct timeval patience = {.tv_sec = 10};
  setsockopt(opened, SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof patience);
  setsockopt(opened, SOL_SOCKET, SO_SNDTIMEO, &patience, sizeof patience);
  setsockopt(opened, IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int));
  return opened;
}

static void dial(const char *sender, const char *receiver, const char *address) {
  struct sockaddr_in target = {.sin_family = AF_INET, .sin_addr.s_addr = inet_addr(address)};
  socklen_t size = sizeof target;
  const int listener = socket_in(receiver);
  must(bind(listener, (void *)&target, size), "bind");
  getsockname(listener, (void *)&target, &size);
  listen(listener, 1);
  client = socket_in(sender);
  must(connect(client, (void *)&target, size), "connect");
  server = must(accept(listener, NULL, NULL), "accept");
}

static double exchange(void) {
  const double began = now();
  must(send(client, block, 1, 0), "send");
  must(recv(server, block, 1, 0), "receive");
  must(send(server, block, 1, 0), "send");
  must(recv(client, block, 1, 0), "receive");
  return now() - began;
}

static double stream(long bytes) {
  const double began = now();
  long sent = 0, received = 0;
  while (sent < bytes || received < sent) {
    const long more =
        sent < bytes && sent - received < IN_FLIGHT_BYTES ? send(client, block, sizeof block / 2, MSG_DONTWAIT) : -1;
    if (more > 0) {
      sent += more;
    } else {
      received += must(recv(server, block, sizeof block, 0), "receive");
    }
  }
  return (now() - began) / sent * SEGMENT_BYTES;
}

int main(int count, char **arguments) {
  if (count != 5) errx(2, "usage: encrypted-cost SENDER RECEIVER ADDRESS MEBIBYTES");
  dial(arguments[1], arguments[2], arguments[3]);
  double exchanges[EXCHANGES], streams[STREAMS];
  for (int i = 0; i < EXCHANGES; i++) exchanges[i] = exchange();
  // The first stream opens the congestion window.
  stream(2 << 20);
  for (int i = 0; i < STREAMS; i++) streams[i] = stream(atol(arguments[4]) << 20);
  struct tcp_info info;
  getsockopt(client, IPPROTO_TCP, TCP_INFO, &info, &(socklen_t){sizeof info});
  printf("%.0f %.0f %u\n", median(exchanges, EXCHANGES), median(streams, STREAMS), info.tcpi_total_retrans);
}
