// Compares the CPU time that packets take on several paths. All hosts of a path run on one processor, within the
// sender's system call.
//
// usage: packet-cost LOAD ROUNDS NAME,SENDER,RECEIVER,ADDRESS...     SENDER and RECEIVER are network namespaces
//
//   small      one UDP flow of packets with 64 bytes
//   batch      the same, but 32 packets wait in each queue, as on a host whose CPU is the limit. The sender's NIC must
//              have tx-udp-segmentation off
//   flows      1,000 such flows, which take turns
//   bulk       one TCP stream
//   exchange   requests and responses of one byte on a TCP connection
//   connect    a new TCP connection for each request and response
//
// A round times a short burst on each path, in random order. Each line has a path's rate divided by that of the first
// path: the median and the quartiles of all rounds. A burst takes less than a millisecond, so other programs disturb
// only few rounds. Only a burst of 1,000 flows takes longer, so that it includes the fast path's renewals.
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <err.h>
#include <fcntl.h>
#include <linux/sock_diag.h>
#include <netinet/tcp.h>
#include <netinet/udp.h>
#include <sched.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <time.h>
#include <unistd.h>

// A small packet has 64 bytes with its headers. A block is one segment for the offload of TCP.
enum { SMALL_BYTES = 36, SMALL_BURST = 32, BLOCK_BYTES = 60000, BLOCK_BURST = 2, MAX_PATHS = 64 };

enum { FLOW_COUNT = 1000, EXCHANGE_BURST = 8, CONNECT_BURST = 2 };

enum load { SMALL, BATCH, FLOWS, BULK, EXCHANGE, CONNECT, LOADS };
static const char *const LOAD_NAMES[LOADS] = {"small", "batch", "flows", "bulk", "exchange", "connect"};

struct path {
  const char *name;
  struct sockaddr_in server;
  int sender_namespace, listener, receiver;
  int *senders;
  long sent;
  double *nanos;
};

static enum load load;
static char block[BLOCK_BYTES];

static long must(long result, const struct path *path, const char *what) {
  if (result < 0) err(1, "%s: %s", path->name, what);
  return result;
}

static bool is_udp(void) { return load == SMALL || load == BATCH || load == FLOWS; }

// Returns a handle for returning to that namespace.
static int enter(const struct path *path, const char *namespace) {
  char file[256];
  snprintf(file, sizeof file, "/run/netns/%s", namespace);
  int handle = must(open(file, O_RDONLY), path, file);
  must(setns(handle, CLONE_NEWNET), path, "setns");
  return handle;
}

static int new_socket(const struct path *path) {
  int fd = must(socket(AF_INET, is_udp() ? SOCK_DGRAM : SOCK_STREAM, 0), path, "socket");
  struct timeval patience = {.tv_sec = 8};
  setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof patience);
  setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &patience, sizeof patience);
  if (!is_udp()) {
    // BBR would pace the segments with timers.
    must(setsockopt(fd, IPPROTO_TCP, TCP_CONGESTION, "reno", 4), path, "congestion control");
    must(setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int)), path, "TCP_NODELAY");
  }
  return fd;
}

static int dial(struct path *path) {
  int sender = new_socket(path);
  must(connect(sender, (struct sockaddr *)&path->server, sizeof path->server), path, "connect");
  path->receiver = is_udp() ? path->listener : must(accept(path->listener, NULL, NULL), path, "accept");
  return sender;
}

static void exchange(const struct path *path, int sender) {
  struct sockaddr_in client;
  socklen_t size = sizeof client;
  must(send(sender, block, 1, 0), path, "send");
  must(recvfrom(path->receiver, block, 1, 0, (struct sockaddr *)&client, &size), path, "receive");
  must(sendto(path->receiver, block, 1, 0, is_udp() ? (struct sockaddr *)&client : NULL, size), path, "answer");
  must(recv(sender, block, 1, 0), path, "receive the answer");
}

static struct path open_path(char *text, int rounds) {
  struct path path = {.name = strsep(&text, ","), .server.sin_family = AF_INET};
  const char *sender = strsep(&text, ","), *receiver = strsep(&text, ",");
  socklen_t size = sizeof path.server;
  if (!text || inet_pton(AF_INET, text, &path.server.sin_addr) != 1)
    errx(64, "%s: expected NAME,SENDER,RECEIVER,ADDRESS", path.name);
  close(enter(&path, receiver));
  path.listener = new_socket(&path);
  must(bind(path.listener, (struct sockaddr *)&path.server, size), &path, "bind");
  must(getsockname(path.listener, (struct sockaddr *)&path.server, &size), &path, "getsockname");
  if (!is_udp()) must(listen(path.listener, 1), &path, "listen");
  path.sender_namespace = enter(&path, sender);
  path.nanos = calloc(rounds, sizeof(double));
  path.senders = calloc(FLOW_COUNT, sizeof(int));
  for (int flow = 0; flow < (load == FLOWS ? FLOW_COUNT : 1); flow++) {
    path.senders[flow] = dial(&path);
    // Connection tracking treats a flow differently until it has seen an answer.
    for (int i = 0; i < 2; i++) exchange(&path, path.senders[flow]);
  }
  if (load == BATCH)
    must(setsockopt(*path.senders, SOL_UDP, UDP_SEGMENT, &(int){SMALL_BYTES}, sizeof(int)), &path, "UDP_SEGMENT");
  // Later datagrams end in the receiver's full buffer.
  if (is_udp()) must(setsockopt(path.receiver, SOL_SOCKET, SO_RCVBUF, &(int){1}, sizeof(int)), &path, "SO_RCVBUF");
  return path;
}

static double now(void) {
  struct timespec time;
  clock_gettime(CLOCK_MONOTONIC, &time);
  return time.tv_sec * 1e9 + time.tv_nsec;
}

static void send_small(struct path *path) {
  struct iovec payload = {block, SMALL_BYTES};
  struct mmsghdr packets[SMALL_BURST];
  for (int i = 0; i < SMALL_BURST; i++) packets[i].msg_hdr = (struct msghdr){.msg_iov = &payload, .msg_iovlen = 1};
  if (sendmmsg(*path->senders, packets, SMALL_BURST, 0) != SMALL_BURST) err(1, "%s: sendmmsg", path->name);
  path->sent += SMALL_BURST;
}

// The kernel cuts the datagram into packets at the sender's NIC, and queues them all before it handles the first.
static void send_batch(struct path *path) {
  must(send(*path->senders, block, SMALL_BURST * SMALL_BYTES, 0), path, "send");
  path->sent += SMALL_BURST;
}

static void send_flows(struct path *path) {
  for (int i = 0; i < SMALL_BURST * FLOW_COUNT; i++, path->sent++) {
    must(send(path->senders[i % FLOW_COUNT], block, SMALL_BYTES, 0), path, "send");
  }
}

static void send_bulk(struct path *path) {
  for (int i = 0; i < BLOCK_BURST; i++) {
    must(send(*path->senders, block, BLOCK_BYTES, 0), path, "send");
    if (recv(path->receiver, block, BLOCK_BYTES, MSG_WAITALL) != BLOCK_BYTES) err(1, "%s: receive", path->name);
  }
}

static void send_requests(struct path *path) {
  for (int i = 0; i < EXCHANGE_BURST; i++) exchange(path, *path->senders);
}

static void reconnect(struct path *path) {
  for (int i = 0; i < CONNECT_BURST; i++) {
    close(*path->senders);
    close(path->receiver);
    *path->senders = dial(path);
    exchange(path, *path->senders);
  }
}

// Returns the nanoseconds that one burst takes.
static double burst(struct path *path) {
  static void (*const SEND[LOADS])(struct path *) = {send_small, send_batch,    send_flows,
                                                     send_bulk,  send_requests, reconnect};
  must(setns(path->sender_namespace, CLONE_NEWNET), path, "setns");
  double began = now();
  SEND[load](path);
  return now() - began;
}

// The kernel takes a UDP flow for a stream after two seconds. The fast path then needs some hundred packets to notice
// a flow, and its agent needs up to a second.
static void warm_up(struct path *paths, int count) {
  usleep(2100000);
  for (int bursts = load == FLOWS ? 25 : 400; bursts > 0; bursts--) {
    for (int i = 0; i < count; i++) burst(&paths[i]);
  }
  usleep(1500000);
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
  while (count > 0 && load < LOADS && strcmp(argv[1], LOAD_NAMES[load]) != 0) load++;
  if (count < 1 || count > MAX_PATHS || rounds < 1 || load == LOADS)
    errx(64, "usage: packet-cost small|batch|flows|bulk|exchange|connect ROUNDS NAME,SENDER,RECEIVER,ADDRESS...");
  const rlim_t files = (count + 1) * (FLOW_COUNT + 2);
  if (load == FLOWS && setrlimit(RLIMIT_NOFILE, &(struct rlimit){files, files})) err(1, "setrlimit");
  cpu_set_t one;
  CPU_ZERO(&one);
  CPU_SET(sched_getcpu(), &one);
  sched_setaffinity(0, sizeof one, &one);

  struct path paths[MAX_PATHS], *order[MAX_PATHS];
  for (int i = 0; i < count; i++) {
    paths[i] = open_path(argv[3 + i], rounds);
    order[i] = &paths[i];
  }
  if (load != CONNECT) warm_up(paths, count);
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
    if (is_udp()) check_arrival(&paths[i]);
    report(&paths[i], &paths[0], rounds);
  }
}
