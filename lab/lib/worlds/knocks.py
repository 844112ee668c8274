"""Attempts to connect, each with the verdict of the model in rules.py."""

import select
import socket
import struct
import time
from collections.abc import Iterator
from contextlib import ExitStack, suppress
from dataclasses import dataclass
from itertools import permutations, product

from .host import Host
from .mesh import Mesh
from .rules import RULED_PORTS, End, allow, pick
from .system import Namespace, within

KINDS = {"tcp": socket.SOCK_STREAM, "udp": socket.SOCK_DGRAM}


@dataclass(frozen=True)
class Knock:
    net: Namespace
    sender: End
    far_net: Namespace
    receiver: End
    protocol: str
    port: int
    allowed: bool

    def __str__(self) -> str:
        return f"{self.sender.host} ({self.sender.address}) to {self.receiver.address} {self.protocol}/{self.port}"


def ends(host: Host, itself: bool = True) -> Iterator[tuple[Namespace, End]]:
    for subnet in host.subnets:
        if host.box:
            yield host.box, End(host.name, str(subnet[2]))
        if itself:
            yield host.net, End(host.name, str(subnet[1]))


def possible(mesh: Mesh) -> Iterator[Knock]:
    rules = pick(mesh.world.rules, mesh.network.lan_prefix)
    ruled = [host for host in mesh.live() if host.has_rules()]
    gateways = [host for host in mesh.live() if host.name in mesh.world.lan]
    for a, b in permutations(mesh.live(), 2):
        targets = list(ends(b, itself=mesh.world.firewall not in ("stateful", "firewalld")))
        # A host in the LAN reaches it without a gateway, so no rule applies.
        is_outside = a not in gateways and not mesh.model.in_lan(a.name)
        if gateways[:1] == [b] and is_outside and set(gateways) <= set(ruled):
            targets.append((mesh.network.lan, End("", mesh.network.lan_machine)))
        for (net, sender), (far_net, receiver), protocol, port in product(ends(a), targets, KINDS, RULED_PORTS):
            if (":" in sender.address) == (":" in receiver.address):
                allowed = b not in ruled or allow(rules, sender, receiver, protocol, port)
                yield Knock(net, sender, far_net, receiver, protocol, port, allowed)


def passing(knocks: list[Knock], seconds: int) -> set[Knock]:
    """Tries for a second, and longer while an allowed one is missing."""
    passed: set[Knock] = set()
    servers: dict[tuple[Namespace, str, int], socket.socket] = {}
    clients: list[socket.socket] = []

    def is_done() -> bool:
        for server in select.select([one for key, one in servers.items() if key[1] == "udp"], [], [], 0)[0]:
            with suppress(BlockingIOError):
                while True:
                    passed.add(knocks[int(server.recv(16))])
        done = time.monotonic() > began + 1 and all(knock in passed for knock in knocks if knock.allowed)
        for number, (knock, client) in enumerate(zip(knocks, clients, strict=True)):
            with suppress(OSError):
                if knock.protocol == "tcp":
                    client.getpeername()
                    passed.add(knock)
                elif knock not in passed and not done:
                    client.send(b"%d" % number)
        return done

    with ExitStack() as stack:
        for knock in knocks:
            kind, place = KINDS[knock.protocol], (knock.far_net, knock.protocol, knock.port)
            if place not in servers:
                servers[place] = stack.enter_context(knock.far_net.open(socket.AF_INET6, kind))
                servers[place].setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
                servers[place].bind(("::", knock.port))
                if knock.protocol == "tcp":
                    servers[place].listen()
            family = socket.AF_INET6 if ":" in knock.sender.address else socket.AF_INET
            clients.append(stack.enter_context(knock.net.open(family, kind)))
            # A reset leaves nothing that the kernel would send again later.
            clients[-1].setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
            clients[-1].bind((knock.sender.address, 0))
            clients[-1].connect_ex((knock.receiver.address, knock.port))
        began = time.monotonic()
        within(seconds, is_done)
    return passed
