// Compares the CPU time that packets take on several paths. All hosts of a path run on one processor, within the
// sender's system call.
//
// usage: packet-cost small|bulk ROUNDS NAME,SENDER,RECEIVER,ADDRESS...     SENDER and RECEIVER are network namespaces
//
// A round times a short burst on each path, in random order. Each line has a path's rate divided by that of the first
// path: the median and the quartiles of all rounds. A burst takes less than a millisecond, so other programs disturb
// only few rounds.
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <err.h>
#include <fcntl.h>
#include <linux/sock_diag.h>
#include <netinet/tcp.h>
#include <sched.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

// A small packet has 64 bytes with its headers. A block is one segment for the offload of TCP.
enum { SMALL_BYTES = 36, SMALL_BURST = 32, BLOCK_BYTES = 60000, BLOCK_BURST = 2, MAX_PATHS = 64 };

struct path {
  const char *name;
  int sender, receiver;
  long sent;
  double *nanos;
};

static bool small;
static char block[BLOCK_BYTES];

static long must(long result, const struct path *path, const char *what) {
  if (result < 0) err(1, "%s: %s", path->name, what);
  return result;
}

static int socket_in(const struct path *path, const char *namespace) {
  char file[256];
  snprintf(file, sizeof file, "/run/netns/%s", namespace);
  int handle = must(open(file, O_RDONLY), path, file);
  must(setns(handle, CLONE_NEWNET), path, "setns");
  close(handle);
  int fd = must(socket(AF_INET, small ? SOCK_DGRAM : SOCK_STREAM, 0), path, "socket");
  struct timeval patience = {.tv_sec = 8};
  setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof patience);
  setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &patience, sizeof patience);
  if (!small) {
    // BBR would pace the segments with timers.
    must(setsockopt(fd, IPPROTO_TCP, TCP_CONGESTION, "reno", 4), path, "congestion control");
    must(setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int)), path, "TCP_NODELAY");
  }
  return fd;
}

// Connection tracking treats a flow differently until it has seen an answer. Later packets end in the receiver's full
// buffer.
static void establish_udp(const struct path *path) {
  struct sockaddr_in client;
  socklen_t size = sizeof client;
  for (int i = 0; i < 2; i++) {
    must(send(path->sender, block, 1, 0), path, "send");
    must(recvfrom(path->receiver, block, 1, 0, (struct sockaddr *)&client, &size), path, "receive");
    must(sendto(path->receiver, block, 1, 0, (struct sockaddr *)&client, size), path, "answer");
    must(recv(path->sender, block, 1, 0), path, "receive the answer");
  }
  must(setsockopt(path->receiver, SOL_SOCKET, SO_RCVBUF, &(int){1}, sizeof(int)), path, "SO_RCVBUF");
}

static struct path open_path(char *text, int rounds) {
  struct path path = {.name = strsep(&text, ","), .nanos = calloc(rounds, sizeof(double))};
  const char *sender = strsep(&text, ","), *receiver = strsep(&text, ",");
  struct sockaddr_in server = {.sin_family = AF_INET};
  socklen_t size = sizeof server;
  if (!text || inet_pton(AF_INET, text, &server.sin_addr) != 1)
    errx(64, "%s: expected NAME,SENDER,RECEIVER,ADDRESS", path.name);
  path.receiver = socket_in(&path, receiver);
  must(bind(path.receiver, (struct sockaddr *)&server, size), &path, "bind");
  must(getsockname(path.receiver, (struct sockaddr *)&server, &size), &path, "getsockname");
  if (!small) must(listen(path.receiver, 1), &path, "listen");
  path.sender = socket_in(&path, sender);
  must(connect(path.sender, (struct sockaddr *)&server, size), &path, "connect");
  if (small) {
    establish_udp(&path);
  } else {
    path.receiver = must(accept(path.receiver, NULL, NULL), &path, "accept");
  }
  return path;
}

static double now(void) {
  struct timespec time;
  clock_gettime(CLOCK_MONOTONIC, &time);
  return time.tv_sec * 1e9 + time.tv_nsec;
}

// Returns the nanoseconds for one small packet, or for one block.
static double burst(struct path *path) {
  struct iovec payload = {block, SMALL_BYTES};
  struct mmsghdr packets[SMALL_BURST];
  for (int i = 0; i < SMALL_BURST; i++) packets[i].msg_hdr = (struct msghdr){.msg_iov = &payload, .msg_iovlen = 1};
  double began = now();
  if (small) {
    if (sendmmsg(path->sender, packets, SMALL_BURST, 0) != SMALL_BURST) err(1, "%s: sendmmsg", path->name);
    path->sent += SMALL_BURST;
    return (now() - began) / SMALL_BURST;
  }
  for (int i = 0; i < BLOCK_BURST; i++) {
    must(send(path->sender, block, BLOCK_BYTES, 0), path, "send");
    if (recv(path->receiver, block, BLOCK_BYTES, MSG_WAITALL) != BLOCK_BYTES) err(1, "%s: receive", path->name);
  }
  return (now() - began) / BLOCK_BURST;
}

// A path that drops packets would seem fast.
static void check_arrival(const struct path *path) {
  unsigned memory[SK_MEMINFO_VARS];
  socklen_t size = sizeof memory;
  must(getsockopt(path->receiver, SOL_SOCKET, SO_MEMINFO, memory, &size), path, "SO_MEMINFO");
  if (memory[SK_MEMINFO_DROPS] < 0.99 * path->sent - SMALL_BURST) errx(1, "%s: packets were lost", path->name);
}

static int ascending(const void *one, const void *other) {
  double difference = *(const double *)one - *(const double *)other;
  return (difference > 0) - (difference < 0);
}

static void report(const struct path *path, const struct path *first, int rounds) {
  double *ratios = calloc(rounds, sizeof(double));
  for (int round = 0; round < rounds; round++) ratios[round] = first->nanos[round] / path->nanos[round];
  qsort(ratios, rounds, sizeof(double), ascending);
  printf("%-20s %.3f (%.2f to %.2f)\n", path->name, ratios[rounds / 2], ratios[rounds / 4], ratios[3 * rounds / 4]);
  free(ratios);
}

int main(int argc, char **argv) {
  int count = argc - 3, rounds = argc > 2 ? atoi(argv[2]) : 0;
  if (count < 1 || count > MAX_PATHS || rounds < 1)
    errx(64, "usage: packet-cost small|bulk ROUNDS NAME,SENDER,RECEIVER,ADDRESS...");
  small = strcmp(argv[1], "small") == 0;
  cpu_set_t one;
  CPU_ZERO(&one);
  CPU_SET(sched_getcpu(), &one);
  sched_setaffinity(0, sizeof one, &one);

  struct path paths[MAX_PATHS], *order[MAX_PATHS];
  for (int i = 0; i < count; i++) {
    paths[i] = open_path(argv[3 + i], rounds);
    order[i] = &paths[i];
  }
  for (int round = 0; round < rounds; round++) {
    for (int left = count; left > 0; left--) {
      int chosen = rand() % left;
      struct path *path = order[chosen];
      order[chosen] = order[left - 1];
      order[left - 1] = path;
      burst(path);  // fills the processor's caches
      path->nanos[round] = burst(path);
    }
  }
  for (int i = 0; i < count; i++) {
    if (small) check_arrival(&paths[i]);
    report(&paths[i], &paths[0], rounds);
  }
}
