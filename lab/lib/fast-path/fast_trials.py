"""usage: fast_trials.py TRIAL    runs one trial for lab/scenarios/fast-path, which reads the output"""

import sys

import fast_host
import fast_lives
import fast_packets
import fast_protections
import fast_random
import fast_records
from fast_lab import A, B

TRIALS = {
    "flows": fast_packets.flows,
    "headers": fast_packets.headers,
    "sizes": fast_packets.sizes,
    "offloads": fast_packets.offloads,
    "translation": fast_packets.translation,
    "guard": fast_protections.guard,
    "firewall": fast_protections.firewall,
    "exceptions": fast_protections.exceptions,
    "races": fast_records.races,
    "flooding": fast_protections.flooding,
    "gateway": fast_protections.gateway,
    "encryption": fast_protections.encryption,
    "rule-ends": fast_protections.rule_ends,
    "crash": fast_protections.crash,
    "peer-ends": fast_protections.peer_ends,
    "mirror": fast_host.mirror,
    "order": fast_host.order,
    "tunnel-offloads": fast_host.tunnel_offloads,
    "window": fast_host.window,
    "reused-index": fast_host.reused_index,
    "quiet": fast_host.quiet,
    "tracking": fast_lives.tracking,
    "changes": fast_lives.changes,
    "other-programs": fast_lives.other_programs,
    "agents": fast_lives.agents,
    "right-container": fast_random.right_container,
    "same-packets": fast_random.same_packets,
    "off": fast_lives.off,
    "removal": fast_lives.removal,
}

if sys.argv[1] == "--list":
    print(*TRIALS)
else:
    TRIALS[sys.argv[1]]()
    A.free_uplink()
    B.free_uplink()
