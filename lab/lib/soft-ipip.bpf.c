// These two programs stand in for the module ipip in lab/measure/packet-cost. The fast path needs a normal path that
// sends real IPIP. The compiler's options define UPLINK and TUNNEL as indexes of links, and SELF and PEER as the last
// bytes of the two hosts' addresses in 192.0.2.0/24.
#include <linux/pkt_cls.h>

#include "../../agent/src/main/c/headers.h"

#define HOST(number) bpf_htonl(0xc0000200 + (number))

// This program is for the egress of a link that gets all packets of the tunnel link.
SEC("tc") int wrap(struct __sk_buff *skb) {
  struct iphdr inner, outer;
  if (skb->protocol != bpf_htons(ETH_P_IP) || bpf_skb_load_bytes(skb, ETH_HLEN, &inner, IP_BYTES)) return TC_ACT_UNSPEC;
  const struct ip_fields fields = {HOST(SELF), HOST(PEER), inner.frag_off & DONT_FRAGMENT, inner.tos, inner.ttl};
  const struct details details = {.length = skb->len - ETH_HLEN};
  write_ip(&outer, &fields, IPPROTO_IPIP, details.length + IP_BYTES, inner.id);
  if (!add_outer(skb, &details) || bpf_skb_store_bytes(skb, ETH_HLEN, &outer, IP_BYTES, 0)) return TC_ACT_SHOT;
  return bpf_redirect_neigh(UPLINK, 0, 0, 0);
}

// This program is for the ingress of the uplink. The tunnel link must have the uplink's MAC address.
SEC("classifier") int unwrap(struct __sk_buff *skb) {
  struct iphdr outer;
  if (bpf_skb_load_bytes(skb, ETH_HLEN, &outer, IP_BYTES) || outer.protocol != IPPROTO_IPIP) return TC_ACT_UNSPEC;
  return remove_outer(skb) ? bpf_redirect(TUNNEL, BPF_F_INGRESS) : TC_ACT_SHOT;
}

char licence[] SEC("license") = "Apache-2.0";
