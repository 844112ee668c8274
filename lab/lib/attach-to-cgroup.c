// Attaches a harmless eBPF program to a cgroup, and ends. The program admits all packets, and ends with this process.
//
// usage: attach-to-cgroup DIRECTORY     prints "attached", or the step that was refused
#define _GNU_SOURCE
#include <fcntl.h>
#include <linux/bpf.h>
#include <stdio.h>
#include <sys/syscall.h>
#include <unistd.h>

static int bpf(int command, union bpf_attr *request) { return syscall(SYS_bpf, command, request, sizeof *request); }

static const char *attach(const char *directory) {
  const struct bpf_insn admit[] = {{.code = BPF_ALU64 | BPF_MOV | BPF_K, .imm = 1}, {.code = BPF_JMP | BPF_EXIT}};
  static union bpf_attr load, link;
  load.prog_type = BPF_PROG_TYPE_CGROUP_SKB;
  load.insn_cnt = sizeof admit / sizeof *admit;
  load.insns = (unsigned long)admit;
  load.license = (unsigned long)"Apache-2.0";
  const int program = bpf(BPF_PROG_LOAD, &load);
  if (program < 0) return "refused: the program";

  // A descriptor of this kind needs no right to read the directory.
  link.link_create.target_fd = open(directory, O_PATH);
  link.link_create.prog_fd = program;
  link.link_create.attach_type = BPF_CGROUP_INET_INGRESS;
  return bpf(BPF_LINK_CREATE, &link) < 0 ? "refused: the cgroup" : "attached";
}

int main(int count, char **arguments) { return count != 2 || puts(attach(arguments[1])) < 0; }
