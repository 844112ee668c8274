"""Machines without an agent and without a key. Each switch has one."""

import socket
import struct
from collections.abc import Iterator
from contextlib import suppress
from ipaddress import ip_address

from .system import Namespace

ETH_P_IP, ETH_P_IPV6 = 0x800, 0x86DD
INTRUSION = b"intruder"  # the payload of a forged datagram


def checksum(data: bytes) -> bytes:
    """RFC 1071, for an even number of bytes."""
    return struct.pack("!H", 0xFFFF - int.from_bytes(data, "big") % 0xFFFF)


def datagram(source: str, target: str, port: int, payload: bytes) -> bytes:
    """An IP packet of either family with UDP in it. The payload has an even length."""
    ends, length = ip_address(source).packed + ip_address(target).packed, 8 + len(payload)
    udp = struct.pack("!HHH", port, port, length)
    udp += checksum(ends + struct.pack("!HH", socket.IPPROTO_UDP, length) + udp + payload) + payload
    if ":" in source:
        return struct.pack("!IHBB", 6 << 28, length, socket.IPPROTO_UDP, 64) + ends + udp
    header = struct.pack("!BBHIBB", 0x45, 0, 20 + length, 0, 64, socket.IPPROTO_UDP)
    return header + checksum(header + ends) + ends + udp


class Stranger:
    def __init__(self, router: Namespace, switch: str, mtu: int) -> None:
        self.net = Namespace()
        router.ip(
            f"link add to-{switch} up mtu {mtu} master {switch} type veth peer name eth0 mtu {mtu} netns {self.net.path}"
        )
        self.net.ip("link set eth0 up")
        self.card = self.net.open(socket.AF_PACKET, socket.SOCK_DGRAM, socket.htons(ETH_P_IP))
        self.card.bind(("eth0", ETH_P_IP))

    def send(self, mac: str, packet: bytes) -> None:
        """Uses the machine with that hardware address as its router."""
        protocol = ETH_P_IPV6 if packet[0] >> 4 == 6 else ETH_P_IP
        self.card.sendto(packet, ("eth0", protocol, 0, 0, bytes.fromhex(mac.replace(":", ""))))

    def borrow(self, *addresses: str) -> None:
        """Has these addresses of one /24 from now on, in place of those of the last call."""
        self.net.ip("addr flush dev eth0 scope global", *(f"addr add {address}/24 dev eth0" for address in addresses))

    def received(self) -> Iterator[bytes]:
        """The IPv4 packets for its card since the last call."""
        with suppress(BlockingIOError):
            while True:
                data, (_, _, kind, *_) = self.card.recvfrom(256)
                if kind == socket.PACKET_HOST:
                    yield data
