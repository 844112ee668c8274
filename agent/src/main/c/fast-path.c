// The fast path lets packets between containers on different hosts skip the bridge, routing, netfilter and the tunnel
// link. It knows no routes, peers or rules. It only repeats what the kernel has done to a packet with the same headers
// within the last 100 ms.
//
// 1. A packet enters the host. The program on that link notes its headers in a *ticket*, and the packet takes the
//    normal path.
// 2. The program on another link sees the packet leave. If nftables has tagged the packet, its headers before and after
//    the normal path become a *lease*. The lease is usable once two packets in a row have had the same result.
// 3. Until the lease ends, packets with the same headers are rewritten alike, and go straight to that other link.
//
//      container's veth: from_container --ticket--> normal path --> uplink: to_uplink
//      uplink:           from_uplink    --ticket--> normal path --> container's veth: to_container
//
// Only the normal path makes or renews a lease. So routes, firewalls, NAT and IPsec still decide, ten times a second
// for each flow. The agent ends all leases at once by changing one number, the *generation*.
//
// docs/internals/fast-path.md has the agent's part. After a change, run agent/src/build/compile-bpf, and test on old
// kernels too: their verifiers are stricter.
#include <linux/pkt_cls.h>

#include "headers.h"

#define LEASE_NANOS 100000000ULL
// A packet can wait three seconds for ARP. Its ticket must not go to another packet meanwhile.
#define TICKET_NANOS 4000000000ULL
// Each packet of a flow with an ended lease asks for a ticket, but only for this long.
#define FORGET_NANOS 1000000000ULL
// Most flows never get a lease, so only one in so many of their packets pays for a ticket.
#define TRIAL_RATE 16

#define TICKETS 16384
#define LEASES 32768
#define SENDERS 8192
#define PEERS 16384

// Other filters write the minor number of a class to tc_index. Such numbers are small, so those of tickets are large.
#define FIRST_TICKET (0x10000 - TICKETS)

// LeaseRules.java adds this tc class to the priority of the packets that may get a lease.
#define TAG 0x51140100
#define PLAIN_PRIORITY 0xf

// This verdict lets later filters run.
#define NORMAL_PATH TC_ACT_UNSPEC

// Leases.java writes this record. Times are nanoseconds of CLOCK_MONOTONIC.
struct control {
  __u64 generation;   // While it is 0, no lease is given or used.
  __u64 alive_until;  // No lease lasts longer, so the fast path ends soon after the agent.
};

struct ticket {
  __u64 taken_until;
  __u64 generation, lease_until;
  struct headers before;
  struct details details;
};

struct lease {
  struct headers after;
  __u64 until;
  __u32 max_size;        // A larger packet may need fragments, or an ICMP error.
  __u32 mark, priority;  // The uplink's queues may depend on these.
  __u32 padding;
  __u64 seal;
};

// Leases.java reads this record. The bytes are those of the inner packets.
struct traffic {
  struct {
    __u64 packets, bytes;
  } received, sent;
};

// This memory replaces the stack. Without CAP_PERFMON, the kernel slows down each first write to a word of the stack,
// and Linux 6.1 refuses some writes of less than a word. For the same reason, the keys of arrays are 64-bit variables.
// No program interrupts another one on the same processor, because the agent refuses kernels with PREEMPT_RT.
struct scratch {
  struct headers headers;
  struct details details;
  struct lease lease;
  struct ticket ticket;
  struct frame frame;
  struct traffic no_traffic;
};

// The loader passes these five numbers to BPF_MAP_CREATE.
struct map {
  __u32 type, key_bytes, value_bytes, entries, flags;
};
#define MAP(name, type, key, value, entries, flags) \
  struct map name SEC("maps") = {BPF_MAP_TYPE_##type, sizeof(key), sizeof(value), entries, flags}

MAP(control, ARRAY, __u32, struct control, 1, 0);
MAP(scratch, PERCPU_ARRAY, __u32, struct scratch, 1, 0);
MAP(tickets, ARRAY, __u32, struct ticket, TICKETS, 0);
MAP(leases, LRU_HASH, struct headers, struct lease, LEASES, 0);
MAP(senders, ARRAY, __u32, __u64, SENDERS, 0);
MAP(peers, PERCPU_HASH, __be32, struct traffic, PEERS, BPF_F_NO_PREALLOC);

INLINE void *element(struct map *array, __u64 index) { return bpf_map_lookup_elem(array, &index); }

// This is one step of a multiplicative hash. The factor is 2^64 divided by the golden ratio.
INLINE __u64 mix(__u64 hash, __u64 word) { return (hash + word) * 0x9e3779b97f4a7c15; }

// A map reuses an entry at once, even while another processor reads it. So a reader copies a lease, and then checks
// with the seal that its copy is whole, belongs to these headers, and has the present generation.
INLINE __u64 seal(__u64 generation, const struct headers *before, const struct lease *lease) {
  __u64 hash = mix(0, generation);
  for (int i = 0; i < sizeof *before / 8; i++) hash = mix(hash, ((const __u64 *)before)[i]);
  for (int i = 0; i < offsetof(struct lease, seal) / 8; i++) hash = mix(hash, ((const __u64 *)lease)[i]);
  return hash;
}

// A bridge floods a packet to all ports if it does not know the MAC address, and a rule can copy a packet to another
// container. So a lease leads to a container only if that container has sent from the packet's destination addresses.
// The array "senders" has the hashes of such links and addresses.
INLINE __u64 sender_hash(__u32 link, const __u8 *mac, __be32 address) {
  const __u16 *parts = (const __u16 *)mac;
  return mix(mix(0, (__u64)link << 32 | address), (__u64)parts[0] << 32 | (__u64)parts[1] << 16 | parts[2]);
}

INLINE __u64 *sender_entry(__u64 hash) { return element(&senders, (hash >> 48) % SENDERS); }

INLINE void note_sender(const struct headers *sent) {
  const __u64 hash = sender_hash(sent->link, sent->macs + ETH_ALEN, sent->inner.source);
  __u64 *entry = sender_entry(hash);
  if (entry && *entry != hash) *entry = hash;
}

INLINE bool reaches_sender(const struct headers *delivered) {
  const __u64 hash = sender_hash(delivered->link, delivered->macs, delivered->inner.destination);
  const __u64 *entry = sender_entry(hash);
  return entry && *entry == hash;
}

// The ticket's number travels with the packet in tc_index, which routing, NAT and tunnels leave alone. If the chosen
// ticket is taken, a later packet gets one.
INLINE void give_ticket(struct __sk_buff *skb, const struct scratch *my, __u64 generation, __u64 now, __u64 until) {
  const __u64 number = bpf_get_prandom_u32() % TICKETS;
  struct ticket *ticket = element(&tickets, number);
  if (!ticket) return;
  const __u64 taken_until = ticket->taken_until;
  if (taken_until > now ||
      __sync_val_compare_and_swap(&ticket->taken_until, taken_until, now + TICKET_NANOS) != taken_until) {
    return;
  }
  ticket->generation = generation;
  ticket->lease_until = until;
  ticket->before = my->headers;
  ticket->details = my->details;
  skb->tc_index = FIRST_TICKET + number;
}

// Copies the ticket into the scratch memory. Returns false if it is that of another packet: the kernel copies the
// number to all segments of a large packet, and a class can have such a number too.
INLINE bool read_ticket(const struct ticket *ticket, struct scratch *my) {
  my->ticket = *ticket;
  const struct details *then = &my->ticket.details, *now = &my->details;
  return then->id == now->id && then->size == now->size && then->sequence == now->sequence &&
         my->ticket.before.protocol == my->headers.protocol;
}

// Frees the ticket that read_ticket has copied. Returns false if a copy of the packet has freed it already.
INLINE bool free_ticket(struct ticket *ticket, const struct scratch *my) {
  const __u64 taken_until = my->ticket.taken_until;
  return taken_until != 0 && __sync_val_compare_and_swap(&ticket->taken_until, taken_until, 0) == taken_until;
}

INLINE bool are_equal(const struct headers *one, const struct headers *other) {
  __u64 difference = 0;
  for (int i = 0; i < sizeof *one / 8; i++) difference |= ((const __u64 *)one)[i] ^ ((const __u64 *)other)[i];
  return difference == 0;
}

// Sends the packet as the lease in the scratch memory says, and counts it. Returns the verdict.
INLINE int use_lease(struct __sk_buff *skb, const bool tunnelled, struct scratch *my) {
  const struct headers *before = &my->headers, *after = &my->lease.after;
  struct traffic *traffic = bpf_map_lookup_elem(&peers, tunnelled ? &before->outer.source : &after->outer.destination);
  if (!traffic || !(tunnelled ? remove_outer(skb) : add_outer(skb, &my->details))) return NORMAL_PATH;
  if (!write_headers(skb, !tunnelled, before, after, &my->details, &my->frame)) return TC_ACT_SHOT;
  if (tunnelled) {
    traffic->received.packets++;
    traffic->received.bytes += my->details.length;
    skb->priority = 0;
    return bpf_redirect_peer(after->link, 0);
  }
  traffic->sent.packets++;
  traffic->sent.bytes += my->details.length;
  skb->mark = my->lease.mark;
  skb->priority = my->lease.priority;
  return bpf_redirect(after->link, 0);
}

// Handles a packet that enters the host, and returns the verdict.
INLINE int enter(struct __sk_buff *skb, const bool tunnelled) {
  skb->tc_index = 0;
  struct scratch *my = element(&scratch, 0);
  const volatile struct control *agent = element(&control, 0);
  if (!my || !agent) return NORMAL_PATH;
  // An earlier filter may have marked the packet for another route or rule.
  if (skb->mark || !read_headers(skb, tunnelled, &my->headers, &my->details)) return NORMAL_PATH;

  const __u64 generation = agent->generation, now = bpf_ktime_get_coarse_ns();
  struct lease *found = bpf_map_lookup_elem(&leases, &my->headers);
  if (found) {
    my->lease = *found;
    if (my->lease.until > now && !my->details.special && my->details.size <= my->lease.max_size &&
        my->lease.seal == seal(generation, &my->headers, &my->lease)) {
      return use_lease(skb, tunnelled, my);
    }
    if (my->lease.until + FORGET_NANOS < now) {
      bpf_map_delete_elem(&leases, &my->headers);
    } else {
      // Later packets of the flow must not overtake this one.
      found->max_size = 0;
    }
  }

  if (!tunnelled) note_sender(&my->headers);
  const __u64 alive_until = agent->alive_until;
  if (my->details.special || generation == 0 || now >= alive_until) return NORMAL_PATH;
  if (found || bpf_get_prandom_u32() % TRIAL_RATE == 0) {
    give_ticket(skb, my, generation, now, now + LEASE_NANOS < alive_until ? now + LEASE_NANOS : alive_until);
  }
  return NORMAL_PATH;
}

// Returns whether the peer has counters. Without them, the agent's metrics would miss its packets.
INLINE bool has_counters(const __be32 *peer, const struct scratch *my) {
  return bpf_map_lookup_elem(&peers, peer) || bpf_map_update_elem(&peers, peer, &my->no_traffic, BPF_NOEXIST) == 0;
}

// Handles a packet that leaves the host, and turns its ticket into a lease. Later filters and queues see no tag.
INLINE void leave(struct __sk_buff *skb, const bool tunnelled) {
  const bool tagged = (skb->priority & ~PLAIN_PRIORITY) == TAG;
  if (tagged) skb->priority &= PLAIN_PRIORITY;
  if (skb->tc_index < FIRST_TICKET) return;
  struct ticket *ticket = element(&tickets, skb->tc_index - FIRST_TICKET);
  skb->tc_index = 0;
  struct scratch *my = element(&scratch, 0);
  if (!my || !ticket) return;
  const bool readable = read_headers(skb, tunnelled, &my->headers, &my->details);
  const bool fits = read_ticket(ticket, my);
  if (readable ? !fits : !tunnelled) return;

  // A mirror rule copies a packet with its tag and its ticket, and the copy usually leaves first. So the second packet
  // with a ticket spoils the lease, and the result of the next packet cannot equal it. So does any other kind of packet
  // on the uplink: it may be a copy of the inner packet, or the original in ESP.
  const struct headers *before = &my->ticket.before, *after = &my->headers;
  struct lease *earlier = bpf_map_lookup_elem(&leases, before);
  if (!free_ticket(ticket, my) || !readable) {
    if (earlier) earlier->after.link = 0;
    return;
  }
  const bool came_tunnelled = before->outer.destination != 0;
  if (!tagged || came_tunnelled == tunnelled || (!tunnelled && !reaches_sender(after))) return;
  // A packet keeps its ticket in a container without the programs. No lease may skip such a router.
  if (after->inner.ttl + 1 != before->inner.ttl) return;
  if (!has_counters(tunnelled ? &after->outer.destination : &before->outer.source, my)) return;

  struct lease *lease = &my->lease;
  lease->after = *after;
  lease->until = my->ticket.lease_until;
  lease->max_size = earlier && are_equal(&earlier->after, after) ? my->details.size : 0;
  lease->mark = skb->mark;
  lease->priority = skb->priority;
  lease->seal = seal(my->ticket.generation, before, lease);
  bpf_map_update_elem(&leases, before, lease, BPF_ANY);
}

SEC("from_container") int on_veth_ingress(struct __sk_buff *skb) { return enter(skb, false); }

SEC("from_uplink") int on_uplink_ingress(struct __sk_buff *skb) {
  pull_headers(skb);
  return enter(skb, true);
}

SEC("to_uplink") int on_uplink_egress(struct __sk_buff *skb) {
  leave(skb, true);
  return NORMAL_PATH;
}

SEC("to_container") int on_veth_egress(struct __sk_buff *skb) {
  leave(skb, false);
  return NORMAL_PATH;
}

// The programs call no function of the kernel that demands the GPL.
char licence[] SEC("license") = "Apache-2.0";
