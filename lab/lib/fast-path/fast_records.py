"""These trials write the programs' records as a race would leave them. Such races are too rare to wait for.

A firewall drops one flow, and another flow is fast. A wrong record would deliver the packets of the first flow to the
socket of the second. The layouts of the records are those of fast-path.c.
"""

import socket
import struct
import time
from collections.abc import Callable

from fast_bpf import maps_of
from fast_flows import Udp, drain, ip_packet
from fast_lab import BOX_A, BOX_B, B, claim

CONTROL_BYTES, TICKET_BYTES, LEASE_BYTES, HEADERS_BYTES = 16, 88, 80, 48
PORTS_AT, FIRST_TICKET = 40, 0xC000


def sealed(generation: int, key: bytes, lease: bytes) -> bytes:
    seal = 0
    for word in (generation, *struct.unpack("15Q", key + lease[:-8])):
        seal = (seal + word) * 0x9E3779B97F4A7C15 % 2**64
    return lease[:-8] + struct.pack("Q", seal)


class Records:
    """This class has B's maps, and the leases that two flows from A's container had there."""

    def __init__(self) -> None:
        B.share_uplink()
        maps = maps_of(B)
        self.control, self.tickets, self.leases = (maps[size] for size in (CONTROL_BYTES, TICKET_BYTES, LEASE_BYTES))
        self.dropped, self.allowed = Udp(hosts=(B,)), Udp(hosts=(B,))
        self.allowed_key, self.allowed_lease = self.lease_of(self.allowed)
        self.dropped_key, self.dropped_lease = self.lease_of(self.dropped)

    def lease_of(self, flow: Udp) -> tuple[bytes, bytes]:
        flow.fast()
        ports = struct.pack("!HH", flow.seen_as[1], flow.port)
        key = next(key for key in self.leases.all_keys() if key[PORTS_AT : PORTS_AT + 4] == ports)
        lease = self.leases.get(key)
        return key, lease[:HEADERS_BYTES] + struct.pack("QI", time.monotonic_ns() + 10**12, 128) + lease[60:]

    @property
    def generation(self) -> int:
        return int(struct.unpack("QQ", self.control.get(bytes(4)))[0])

    def misleads(self, write: Callable[[], object]) -> bool:
        """Returns whether the dropped flow reaches the other flow's socket. A pass of the agent can spoil a try."""
        for _ in range(3):
            write()
            self.dropped.send(b"wrong")
            if b"wrong" in drain(self.allowed.server):
                return True
        return False


def seals(records: Records) -> None:
    key, lease = records.dropped_key, records.allowed_lease

    def misleads(entry: Callable[[int], bytes]) -> bool:
        return records.misleads(lambda: records.leases.put(key, entry(records.generation)))

    claim("a lease with the right seal is used", misleads(lambda now: sealed(now, key, lease)))
    claim("the lease of other headers is not", not misleads(lambda now: sealed(now, records.allowed_key, lease)))
    claim(
        "nor is a lease whose first part is from another lease",
        not misleads(lambda now: lease[:HEADERS_BYTES] + sealed(now, key, records.dropped_lease)[HEADERS_BYTES:]),
    )


def tickets(records: Records) -> None:
    """A filter of another program gives the allowed flow's packets a class, and so the number of a ticket."""
    ports = struct.pack("!HH", records.allowed.seen_as[1], records.allowed.port)
    packet = ip_packet((BOX_A.address, BOX_B.address), 17, ports + struct.pack("!HH100x", 108, 0), id=7, ttl=64)

    def misleads(
        number: int, earlier: bytes = b"", size: int = len(packet), identification: int = 7, sequence: int = 0
    ) -> bool:
        def write() -> None:
            until = time.monotonic_ns() + 10**10
            details = struct.pack("III", size, size, sequence) + struct.pack("!H2x", identification)
            ticket = struct.pack("3Q", until, records.generation, until) + records.dropped_key + details
            # This lease has a wrong seal. It only says which result the previous packet had.
            records.leases.put(records.dropped_key, earlier or records.allowed_lease)
            records.tickets.put(struct.pack("I", 1), ticket)
            sender.sendto(packet, (BOX_B.address, 0))
            records.allowed.server.recv(200)

        match = f"u32 match u16 {records.allowed.port} 0xffff at 42 classid 1:{number:x}"
        B.run(f"tc filter add dev eth0 ingress pref 9 protocol ip {match}")
        with BOX_A.open(socket.AF_INET, socket.SOCK_RAW, socket.IPPROTO_RAW) as sender:
            misled = records.misleads(write)
        B.run("tc filter del dev eth0 ingress pref 9")
        return misled

    claim("the ticket of a packet with the same details gives a lease", misleads(FIRST_TICKET + 1))
    claim("it gives none after a packet with another result", not misleads(FIRST_TICKET + 1, records.dropped_lease))
    claim("an ordinary class is no ticket", not misleads(1))
    for other in ({"size": 129}, {"identification": 8}, {"sequence": 1}):
        claim(
            f"the ticket of a packet with another {next(iter(other))} gives none",
            not misleads(FIRST_TICKET + 1, b"", **other),
        )


def races() -> None:
    records = Records()
    with B.rule("forward priority 0", f"udp dport {records.dropped.port} drop"):
        seals(records)
        tickets(records)
