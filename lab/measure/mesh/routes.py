"""Follows the routes of all hosts through the kernel's notifications, in the same way for every system."""

import os
import re
import selectors
import socket
import struct
import threading
import time
from collections.abc import Iterator
from contextlib import ExitStack

from hosts import Failure, Host

RTMGRP_IPV4_ROUTE, RTM_NEWROUTE, RTA_DST, RT_TABLE_MAIN, SO_RCVBUFFORCE = 0x40, 24, 1, 254, 33
RTN_UNICAST, RTN_LOCAL, RTPROT_KERNEL = 1, 2, 2


def records(data: bytes, header: str) -> Iterator[tuple[int, bytes]]:
    """Yields type and payload of netlink messages or attributes."""
    while data:
        length, kind = struct.unpack_from(header, data)
        yield kind, data[struct.calcsize(header) : length]
        data = data[(length + 3) & ~3 :]


def changes(data: bytes) -> Iterator[tuple[int, int | None]]:
    """Yields N and the route's type, or None if it was deleted, for an agent's route to 10.42.N.0/24 in the main table
    and for the local route of a new address in that subnet."""
    for kind, message in records(data, "=IH10x"):
        prefix_length, table, protocol, route_type = struct.unpack_from("=xB2xBBxB", message)
        new_address = kind == RTM_NEWROUTE and route_type == RTN_LOCAL
        if new_address or (prefix_length == 24 and table == RT_TABLE_MAIN and protocol != RTPROT_KERNEL):
            destination = dict(records(message[12:], "=HH"))[RTA_DST]
            if destination[:2] == bytes([10, 42]):
                yield destination[2], route_type if kind == RTM_NEWROUTE else None


class Routes:
    """Times are from time.monotonic()."""

    def __init__(self, hosts: list[Host], cleanup: ExitStack) -> None:
        # The numbers of the subnets to which each host has a route.
        self.peers: dict[Host, set[int]] = {host: set() for host in hosts}
        self.changed_at: dict[tuple[Host, int], float] = {}  # by host and number of the subnet
        self.last_change = 0.0
        self.closed = threading.Event()
        self.selector = cleanup.enter_context(selectors.DefaultSelector())
        for host in hosts:
            with host.entered():
                listener = cleanup.enter_context(
                    socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, socket.NETLINK_ROUTE)
                )
            listener.setsockopt(socket.SOL_SOCKET, SO_RCVBUFFORCE, 8 << 20)
            listener.bind((0, RTMGRP_IPV4_ROUTE))
            self.selector.register(listener, selectors.EVENT_READ, host)
        thread = threading.Thread(target=self.follow, daemon=True)
        thread.start()
        cleanup.callback(thread.join)
        cleanup.callback(self.closed.set)

    def follow(self) -> None:
        os.nice(-15)  # this thread only: busy agents must not delay the timestamps
        while not self.closed.is_set():
            for key, _ in self.selector.select(0.2):
                host = key.data
                for subnet, route_type in changes(os.read(key.fd, 65536)):
                    if route_type == RTN_LOCAL:
                        host.subnet_number = subnet
                    elif (route_type == RTN_UNICAST) != (subnet in self.peers[host]):
                        self.last_change = self.changed_at[host, subnet] = time.monotonic()
                        self.peers[host] ^= {subnet}

    def has(self, host: Host, peer: Host) -> bool:
        return peer.subnet_number in self.peers[host]

    def check_against_kernel(self) -> None:
        for host, followed in self.peers.items():
            listed = set(map(int, re.findall(r"^10\.42\.(\d+)\.0/24", host.ip("route show"), re.MULTILINE)))
            listed.discard(host.subnet_number)
            if listed != followed:
                raise Failure(
                    f"notifications and 'ip route' of {host.name} differ for the subnets {sorted(listed ^ followed)}"
                )
