// This file reads and rewrites the headers of packets for fast-path.c.
#include <linux/bpf.h>
#include <linux/if_ether.h>
#include <linux/in.h>
#include <linux/ip.h>
#include <linux/tcp.h>
#include <linux/udp.h>
#include <stdbool.h>
// The headers of libbpf need the kernel's types, so they come last.
#include <bpf/bpf_endian.h>
#include <bpf/bpf_helpers.h>

// The loader does not link functions, so each program must be one function.
#define INLINE static __always_inline

// These values are from RFC 791 section 3.1.
#define IP_BYTES 20
#define MAX_IP_LENGTH 0xffff
#define IPV4_WITHOUT_OPTIONS 0x45
#define DONT_FRAGMENT bpf_htons(0x4000)

// This is BPF_F_ADJ_ROOM_DECAP_IPXIP4 of linux/bpf.h, which only the newest kernels know.
#define CLEAR_TUNNEL_STATE (1 << 11)

// These are the fields of an IP header that stay the same within a flow.
struct ip_fields {
  __be32 source, destination;
  __be16 flags;
  __u8 tos, ttl;
};

// Two packets are treated alike if all these fields are equal. Without a tunnel, the outer fields are zero.
struct headers {
  __u32 link;
  __u8 macs[2 * ETH_ALEN];  // The destination comes first.
  struct ip_fields outer, inner;
  __u32 ports;
  __u32 protocol;
} __attribute__((aligned(8)));

// These values differ between the packets of a flow. NAT and tunnels do not change them.
struct details {
  __u32 length;    // This is the length of the inner packet. With segmentation offload, it covers many segments.
  __u32 size;      // This is the length of one inner packet on the wire.
  __u32 sequence;  // This is the sequence number of TCP, or zero.
  __u16 id;        // This is the identification in the inner header.
  __u16 special;   // Connection tracking has to see this segment, for example because it ends the connection.
};

// A packet gets these bytes in front of its TCP or UDP header. The padding aligns the IP headers.
struct frame {
  __u16 padding;
  __u8 macs[2 * ETH_ALEN];
  __be16 type;
  struct iphdr ip[2];
};

// Returns the checksum of RFC 1071. It is zero for a header that has the right checksum.
INLINE __u16 checksum(const struct iphdr *ip) {
  __u64 sum = 0;
  for (int i = 0; i < IP_BYTES / 4; i++) sum += ((const __u32 *)ip)[i];
  for (int i = 0; i < 3; i++) sum = (sum & 0xffff) + (sum >> 16);
  return ~sum;
}

// Returns whether the header is intact, has no options, and belongs to a whole packet of this length.
INLINE bool is_ordinary(const struct iphdr *ip, __u32 length) {
  return *(const __u8 *)ip == IPV4_WITHOUT_OPTIONS && !(ip->frag_off & ~DONT_FRAGMENT) &&
         bpf_ntohs(ip->tot_len) == length && checksum(ip) == 0;
}

INLINE struct ip_fields fields_of(const struct iphdr *ip) {
  return (struct ip_fields){ip->saddr, ip->daddr, ip->frag_off, ip->tos, ip->ttl};
}

// With esp4_offload, a decrypted packet passes the uplink's ingress a second time, and looks like plain IPIP. If that
// packet got a lease, forged plain text could use the lease. A card that encrypts shows such packets on egress too.
INLINE bool has_ipsec(struct __sk_buff *skb) {
  struct bpf_xfrm_state state;
  return bpf_skb_get_xfrm_state(skb, 0, &state, sizeof state, 0) == 0;
}

// Some network cards leave the headers where a program cannot read them. The kernel would move them later anyway.
// Moving can copy the packet's header, so packets that are visibly no IPIP are left alone.
INLINE void pull_headers(struct __sk_buff *skb) {
  const __u32 wanted = ETH_HLEN + 2 * IP_BYTES + sizeof(struct tcphdr);
  const void *start = (void *)(long)skb->data, *end = (void *)(long)skb->data_end;
  const struct iphdr *outer = start + ETH_HLEN;
  if (start + wanted <= end || ((void *)(outer + 1) <= end && outer->protocol != IPPROTO_IPIP)) return;
  bpf_skb_pull_data(skb, skb->len < wanted ? skb->len : wanted);
}

// Fills "to" and "details". Returns false for a packet that must take the normal path: only TCP and UDP in ordinary
// IPv4 qualify.
INLINE bool read_headers(struct __sk_buff *skb, const bool tunnelled, struct headers *to, struct details *details) {
  const __u32 inner_at = ETH_HLEN + (tunnelled ? IP_BYTES : 0);
  const void *start = (void *)(long)skb->data, *end = (void *)(long)skb->data_end;
  const struct iphdr *outer = start + ETH_HLEN, *inner = start + inner_at;
  const void *transport = inner + 1;
  if (skb->protocol != bpf_htons(ETH_P_IP) || skb->vlan_present || transport + sizeof(struct udphdr) > end) {
    return false;
  }
  if (tunnelled && outer->protocol != IPPROTO_IPIP) return false;

  __u32 transport_bytes = sizeof(struct udphdr);
  details->sequence = 0;
  details->special = false;
  if (inner->protocol == IPPROTO_TCP) {
    const struct tcphdr *tcp = transport;
    if ((void *)(tcp + 1) > end) return false;
    details->special = tcp->syn | tcp->fin | tcp->rst | tcp->urg | !tcp->ack;
    transport_bytes = 4 * tcp->doff;
    details->sequence = tcp->seq;
  } else if (inner->protocol != IPPROTO_UDP) {
    return false;
  }
  details->length = skb->len - inner_at;
  if (!is_ordinary(inner, details->length) || (tunnelled && !is_ordinary(outer, details->length + IP_BYTES))) {
    return false;
  }
  details->size = skb->gso_size ? IP_BYTES + transport_bytes + skb->gso_size : details->length;
  details->id = inner->id;

  to->link = skb->ifindex;
  __builtin_memcpy(to->macs, __builtin_assume_aligned(start, 4), sizeof to->macs);
  to->outer = tunnelled ? fields_of(outer) : (struct ip_fields){};
  to->inner = fields_of(inner);
  to->ports = *(const __u32 *)transport;
  to->protocol = inner->protocol;
  return !tunnelled || !has_ipsec(skb);
}

INLINE void write_ip(struct iphdr *ip, const struct ip_fields *fields, __u8 protocol, __u16 length, __be16 id) {
  *(__u8 *)ip = IPV4_WITHOUT_OPTIONS;
  ip->tos = fields->tos;
  ip->tot_len = bpf_htons(length);
  ip->id = id;
  ip->frag_off = fields->flags;
  ip->ttl = fields->ttl;
  ip->protocol = protocol;
  ip->check = 0;
  ip->saddr = fields->source;
  ip->daddr = fields->destination;
  ip->check = checksum(ip);
}

// Repeats the translation of ports, and corrects the checksum of TCP or UDP for the translated addresses.
INLINE void repeat_nat(struct __sk_buff *skb, __u32 transport_at, const struct headers *from,
                       const struct headers *to) {
  const struct ip_fields *old = &from->inner, *new = &to->inner;
  if (old->source == new->source && old->destination == new->destination && from->ports == to->ports) return;
  const bool udp = from->protocol == IPPROTO_UDP;
  const __u32 checksum_at = transport_at + (udp ? offsetof(struct udphdr, check) : offsetof(struct tcphdr, check));
  // In UDP, the checksum 0 means that there is none (RFC 768).
  const __u64 flags = sizeof(__u32) | (udp ? BPF_F_MARK_MANGLED_0 : 0);
  bpf_l4_csum_replace(skb, checksum_at, old->source, new->source, flags | BPF_F_PSEUDO_HDR);
  bpf_l4_csum_replace(skb, checksum_at, old->destination, new->destination, flags | BPF_F_PSEUDO_HDR);
  bpf_l4_csum_replace(skb, checksum_at, from->ports, to->ports, flags);
  bpf_skb_store_bytes(skb, transport_at, &to->ports, sizeof to->ports, 0);
}

// Makes room for the outer header. Returns false if the packet is unchanged.
INLINE bool add_outer(struct __sk_buff *skb, const struct details *details) {
  const __u64 flags = BPF_F_ADJ_ROOM_FIXED_GSO | BPF_F_ADJ_ROOM_ENCAP_L3_IPV4;
  return details->length + IP_BYTES <= MAX_IP_LENGTH &&
         bpf_skb_adjust_room(skb, IP_BYTES, BPF_ADJ_ROOM_MAC, flags) == 0;
}

// Removes the outer header. Returns false if the packet is unchanged. A kernel refuses an unknown flag before it
// changes anything.
INLINE bool remove_outer(struct __sk_buff *skb) {
  const __u64 flags = BPF_F_ADJ_ROOM_FIXED_GSO | BPF_F_ADJ_ROOM_NO_CSUM_RESET;
  return bpf_skb_adjust_room(skb, -IP_BYTES, BPF_ADJ_ROOM_MAC, flags | CLEAR_TUNNEL_STATE) == 0 ||
         bpf_skb_adjust_room(skb, -IP_BYTES, BPF_ADJ_ROOM_MAC, flags) == 0;
}

// Replaces the headers "from" with the headers "to", after add_outer or remove_outer. "frame" is free memory.
// Returns false if the kernel has no memory for a private copy of the packet.
INLINE bool write_headers(struct __sk_buff *skb, const bool tunnelled, const struct headers *from,
                          const struct headers *to, const struct details *details, struct frame *frame) {
  __builtin_memcpy(frame->macs, to->macs, sizeof frame->macs);
  frame->type = bpf_htons(ETH_P_IP);
  if (tunnelled) {
    // Routers may fragment a packet without the flag, and all flows to a peer share one space of ids (RFC 6864).
    const __be16 id = to->outer.flags ? details->id : bpf_get_prandom_u32();
    write_ip(&frame->ip[0], &to->outer, IPPROTO_IPIP, details->length + IP_BYTES, id);
  }
  write_ip(&frame->ip[tunnelled], &to->inner, to->protocol, details->length, details->id);
  const __u32 transport_at = ETH_HLEN + (1 + tunnelled) * IP_BYTES;
  if (bpf_skb_store_bytes(skb, 0, frame->macs, transport_at, 0) != 0) return false;
  repeat_nat(skb, transport_at, from, to);
  return true;
}
