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

RTMGRP_IPV4_ROUTE, RTM_NEWROUTE, RTA_DST, RTN_UNICAST, RT_TABLE_MAIN, SO_RCVBUFFORCE = 0x40, 24, 1, 1, 254, 33


def records(data: bytes, header: str) -> Iterator[tuple[int, bytes]]:
    """Yields type and payload of netlink messages or attributes."""
    while data:
        length, kind = struct.unpack_from(header, data)
        yield kind, data[struct.calcsize(header) : length]
        data = data[(length + 3) & ~3 :]


def changes(data: bytes) -> Iterator[tuple[int, bool]]:
    """Yields N and whether the route is usable, for each notification about 10.42.N.0/24 in the main table."""
    for kind, message in records(data, "=IH10x"):
        prefix_length, table, route_type = struct.unpack_from("=xB2xB2xB", message)
        if prefix_length == 24 and table == RT_TABLE_MAIN:
            destination = dict(records(message[12:], "=HH"))[RTA_DST]
            if destination[:2] == bytes([10, 42]):
                yield destination[2], kind == RTM_NEWROUTE and route_type == RTN_UNICAST


class Routes:
    """Times are from time.monotonic()."""

    def __init__(self, hosts: list[Host], cleanup: ExitStack) -> None:
        # The numbers of the peers to which each host has a route.
        self.peers: dict[Host, set[int]] = {host: set() for host in hosts}
        self.changed_at: dict[tuple[Host, int], float] = {}  # by host and number of the peer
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
                for peer, usable in changes(os.read(key.fd, 65536)):
                    if peer != host.number and usable != (peer in self.peers[host]):
                        self.last_change = self.changed_at[host, peer] = time.monotonic()
                        self.peers[host] ^= {peer}

    def has(self, host: Host, peer: Host) -> bool:
        return peer.number in self.peers[host]

    def check_against_kernel(self) -> None:
        for host, followed in self.peers.items():
            listed = set(map(int, re.findall(r"^10\.42\.(\d+)\.0/24", host.ip("route show"), re.MULTILINE))) - {
                host.number
            }
            if listed != followed:
                raise Failure(
                    f"notifications and 'ip route' of {host.name} differ for the peers {sorted(listed ^ followed)}"
                )
