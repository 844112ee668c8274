"""The measurement of lab/measure/guard-speed. Arguments: ROUNDS SECONDS COMMAND_THAT_INSTALLS_GUARDS...

Each case has its own pair of hosts. A round measures all cases briefly, in random order, and divides by the case without a
guard, so that slow changes of the machine's speed cancel out. A second case without a guard shows the remaining noise.

The check of sources sees only packets that a host forwards into the mesh. So its cases send from a workload behind the sender,
and divide by the same hosts without that check.

Small packets have 64 bytes inside the tunnel. One sendmmsg(2) sends 1,024 of them, because a system call of User-Mode Linux
costs more than a packet. They count when they reach the receiver's UDP socket, whose full buffer discards them.
"""

import ctypes
import os
import random
import socket
import statistics
import struct
import subprocess
import sys
import time
from collections.abc import Callable

CASES = ["none", "none:again"] + [f"{b}:{n}" for b in ("nftables", "tc") for n in (3, 300, 3000)] + ["tc:300:alike"]
FORWARDED = ["without", "without:again", "sources"]
# Rules and peers. The receivers masquerade, as after `onlink init`; the last one tracks no connections.
ACCESS = ["off", "off:again", "access:10:3", "access:10:3000", "access:64:3000", "off:untracked"]
RECEIVER = ("10.42.1.1", 7777)
BATCH = 1024
CLONE_NEWNET = 0x40000000
LIBC = ctypes.CDLL(None, use_errno=True)


def checked(result: int) -> int:
    if result < 0:
        raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))
    return result


def enter(namespace: str) -> None:
    with open(f"/run/netns/{namespace}") as file:
        checked(LIBC.setns(file.fileno(), CLONE_NEWNET))


def ip(*commands: str) -> None:
    subprocess.run(["ip", "-batch", "-"], input="\n".join(commands) + "\n", text=True, check=True)


def set_up_host(own: int, peer: int) -> None:
    ip(
        f"address add 10.99.0.{own}/24 dev eth0",
        "link set eth0 up",
        "link set lo up",
        f"address add 10.42.{own}.1/32 dev tunl0",
        "link set tunl0 up",
        f"route add 10.42.{peer}.0/24 via 10.99.0.{peer} dev tunl0 onlink",
    )


class Pair:
    """A receiver and a sender, connected by UDP and TCP through a tunnel."""

    def __init__(self, receiver: str, sender: str) -> None:
        self.receiver = receiver
        enter(receiver)
        ip(f"link add eth0 type veth peer name eth0 netns {sender}")
        set_up_host(1, 2)
        self.sink = socket.socket(type=socket.SOCK_DGRAM)
        self.sink.bind(RECEIVER)
        with socket.create_server(RECEIVER) as server:
            enter(sender)
            set_up_host(2, 1)
            self.udp = socket.socket(type=socket.SOCK_DGRAM)
            self.udp.connect(RECEIVER)
            self.tcp_out = socket.create_connection(RECEIVER, timeout=30)
            self.tcp_in = server.accept()[0]
        self.tcp_in.settimeout(30)

    def send_from(self, workload: str, sender: str) -> None:
        enter(sender)
        ip(f"link add guest up type veth peer name eth0 netns {workload}", "address add 10.42.2.254/24 dev guest")
        with open("/proc/sys/net/ipv4/ip_forward", "w") as switch:
            switch.write("1")
        enter(workload)
        ip("address add 10.42.2.2/24 dev eth0", "link set eth0 up", "route add default via 10.42.2.254")
        self.udp = socket.socket(type=socket.SOCK_DGRAM)
        self.udp.connect(RECEIVER)

    def discarded(self) -> int:
        enter(self.receiver)
        with open("/proc/thread-self/net/udp") as sockets:
            return int(sockets.read().split()[-1])

    def small(self, seconds: float) -> float:
        """Thousand packets per second."""
        payload = ctypes.create_string_buffer(64 - 28)
        iovec = ctypes.create_string_buffer(struct.pack("PN", ctypes.addressof(payload), len(payload)))
        mmsghdr = struct.pack("PIPNPNi0PI0P", 0, 0, ctypes.addressof(iovec), 1, 0, 0, 0, 0)
        messages = ctypes.create_string_buffer(mmsghdr * BATCH)
        before, start = self.discarded(), time.monotonic()
        while (elapsed := time.monotonic() - start) < seconds:
            checked(LIBC.sendmmsg(self.udp.fileno(), messages, BATCH, 0))
        return (self.discarded() - before) / elapsed / 1e3

    def bulk(self, seconds: float) -> float:
        """Mbit/s."""
        block = bytearray(1 << 20)
        sent, received, start = 0, 0, time.monotonic()
        while (elapsed := time.monotonic() - start) < seconds:
            sent += self.tcp_out.send(block)
            while received < sent:
                received += self.tcp_in.recv_into(block)
        return received * 8 / elapsed / 1e6


def report(
    title: str, measure: Callable[[Pair, float], float], pairs: dict[str, Pair], rounds: int, seconds: float
) -> None:
    order, cases = random.Random(1), list(pairs)
    rates: dict[str, list[float]] = {case: [] for case in cases}
    for pair in pairs.values():
        measure(pair, seconds)  # warm-up
    for _ in range(rounds):
        for case in order.sample(cases, len(cases)):
            rates[case].append(measure(pairs[case], seconds))
    print(f"\n{title}\n{'guard:peers':16}{'median':>8}   ratio to {cases[0]} (quartiles)")
    for case in cases:
        ratios = sorted(rate / base for rate, base in zip(rates[case], rates[cases[0]]))
        low, middle, high = (ratios[rounds * quarter // 4] for quarter in (1, 2, 3))
        print(f"{case:16}{statistics.median(rates[case]):8.0f}   {middle:.2f} ({low:.2f} to {high:.2f})", flush=True)


def main() -> None:
    rounds, seconds, install = int(sys.argv[1]), float(sys.argv[2]), sys.argv[3:]
    hosts = {case: (f"onlink-speed-{i}a", f"onlink-speed-{i}b") for i, case in enumerate(CASES + FORWARDED + ACCESS)}
    namespaces = [name for both in hosts.values() for name in both] + [f"{hosts[case][1]}c" for case in FORWARDED]
    ip(*(f"netns add {name}" for name in namespaces))
    try:
        pairs = {case: Pair(*hosts[case]) for case in CASES}
        forwarding = {case: Pair(*hosts[case]) for case in FORWARDED}
        for case, pair in forwarding.items():
            pair.send_from(f"{hosts[case][1]}c", hosts[case][1])
        guards = [f"{hosts[case][0]}:{case}" for case in CASES if not case.startswith("none")]
        guards += [f"{hosts[case][0]}:nftables:3" for case in FORWARDED + ACCESS]
        filtering = {case: Pair(*hosts[case]) for case in ACCESS}
        guards += [f"{hosts[case][0]}:masquerade" for case in ACCESS[:-1]]
        guards += [f"{hosts[case][0]}:{case}" for case in ACCESS if case.startswith("access")]
        subprocess.run([*install, *guards, f"{hosts['sources'][1]}:sources"], check=True)
        report("Small packets, thousand per second", Pair.small, pairs, rounds, seconds)
        report("Bulk TCP, Mbit/s", Pair.bulk, pairs, rounds, seconds)
        report("Small packets of a workload, thousand per second", Pair.small, forwarding, 5 * rounds, seconds)
        report("Small packets with access rules, thousand per second", Pair.small, filtering, 2 * rounds, seconds)
        report("Bulk TCP with access rules, Mbit/s", Pair.bulk, filtering, 2 * rounds, seconds)
    finally:
        ip(*(f"netns delete {name}" for name in namespaces))


main()
