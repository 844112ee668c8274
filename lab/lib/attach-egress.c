// Attaches a program to the egress of a link with tcx, which needs Linux 6.6.
//
// usage: attach-egress OBJECT PROGRAM LINK
#include <bpf/bpf.h>
#include <bpf/libbpf.h>
#include <err.h>
#include <net/if.h>

// This is BPF_TCX_EGRESS, which the headers of Debian 12 lack.
enum { TCX_EGRESS = 47 };

int main(int argc, char **argv) {
  if (argc != 4) errx(64, "usage: attach-egress OBJECT PROGRAM LINK");
  struct bpf_object *object = bpf_object__open(argv[1]);
  if (!object || bpf_object__load(object)) err(1, "cannot load %s", argv[1]);
  const struct bpf_program *program = bpf_object__find_program_by_name(object, argv[2]);
  if (!program || bpf_prog_attach(bpf_program__fd(program), if_nametoindex(argv[3]), (int)TCX_EGRESS, 0)) {
    err(1, "cannot attach %s to %s", argv[2], argv[3]);
  }
}
