// A server and its client for both IP versions. The answer says who has answered, and which source address it has seen.
//
// net-echo serve PORT                             answers TCP and UDP with "HOSTNAME CLIENT" and as many bytes as it
// got net-echo tcp|udp ADDRESS PORT [BYTES [SOURCE]]  prints that line if all bytes came back
#include <arpa/inet.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { LINE = 128, SECONDS = 8, SECONDS_IF_LARGE = 90 };
static char data[65536];

static int fail(const char *what) {
  perror(what);
  return 1;
}

// An IPv4 address becomes a mapped one, so that one kind of socket serves both.
static struct sockaddr_in6 address(const char *ip, int port) {
  struct sockaddr_in6 result = {.sin6_family = AF_INET6, .sin6_port = htons(port)};
  char text[LINE];
  snprintf(text, sizeof text, strchr(ip, ':') ? "%s" : "::ffff:%s", ip);
  if (!inet_pton(AF_INET6, text, &result.sin6_addr)) exit(64);
  return result;
}

static long drain(int s) {
  long sum = 0;
  for (long n; (n = read(s, data, sizeof data)) > 0;) sum += n;
  return sum;
}

static void fill(int s, long left) {
  for (long n; left && (n = write(s, data, left < (long)sizeof data ? left : (long)sizeof data)) > 0;) left -= n;
}

static void name(const struct sockaddr_in6 *peer) {
  char host[64], ip[INET6_ADDRSTRLEN];
  gethostname(host, sizeof host);
  inet_ntop(AF_INET6, &peer->sin6_addr, ip, sizeof ip);
  snprintf(data, LINE, "%s %s", host, ip + (IN6_IS_ADDR_V4MAPPED(&peer->sin6_addr) ? strlen("::ffff:") : 0));
}

static int serve(int port) {
  signal(SIGTERM, _exit);
  signal(SIGCHLD, SIG_IGN);
  int udp = !fork(), s = socket(AF_INET6, udp ? SOCK_DGRAM : SOCK_STREAM, 0);
  struct sockaddr_in6 peer = address("::", port);
  socklen_t size = sizeof peer;
  if (bind(s, (void *)&peer, size)) return fail("bind");
  while (udp) {
    long n = recvfrom(s, data, sizeof data, 0, (void *)&peer, &size);
    name(&peer);
    sendto(s, data, n, 0, (void *)&peer, size);
  }
  for (listen(s, 16);;) {
    int client = accept(s, (void *)&peer, &size);
    if (!fork()) {
      long n = drain(client);
      name(&peer);
      fill(client, n);
      return 0;
    }
    close(client);
  }
}

int main(int count, char **arg) {
  if (count == 3) return serve(atoi(arg[2]));
  if (count < 4) return 64;
  int udp = !strcmp(arg[1], "udp"), s = socket(AF_INET6, udp ? SOCK_DGRAM : SOCK_STREAM, 0);
  long bytes = count > 4 ? atol(arg[4]) : LINE;
  struct sockaddr_in6 to = address(arg[2], atoi(arg[3])), from = address(count > 5 ? arg[5] : "::", 0);
  char line[LINE];
  alarm(bytes > (long)sizeof data ? SECONDS_IF_LARGE : SECONDS);
  if (bind(s, (void *)&from, sizeof from) || connect(s, (void *)&to, sizeof to)) return fail("connect");
  fill(s, bytes);
  if (!udp) shutdown(s, SHUT_WR);
  long n = recv(s, line, LINE, udp ? MSG_TRUNC : MSG_WAITALL);
  if (n + (udp ? 0 : drain(s)) != bytes) return fail("answer");
  return puts(line) < 0;
}
