"""These functions use bpf(2) directly. The numbers and the layouts of the requests are from linux/bpf.h."""

import contextlib
import ctypes
import os
import platform
import re
import socket
import struct
from collections.abc import Iterator

from fast_lab import LIBC, Place

SYS_BPF = {"x86_64": 321, "aarch64": 280}[platform.machine()]
LOOKUP, UPDATE, NEXT_KEY, PROG_LOAD, PROG_BY_ID, MAP_BY_ID, GET_INFO, LINK_CREATE = 1, 2, 4, 5, 13, 14, 15, 28
SCHED_CLS, TCX_INGRESS, TCX_NEXT, TCX_DROP = 3, 46, -1, 2

Memory = ctypes.Array[ctypes.c_char]


def memory(content: bytes | int) -> Memory:
    return ctypes.create_string_buffer(content)


def bpf(command: int, layout: str, *fields: int | Memory) -> int:
    request = struct.pack(layout, *(field if isinstance(field, int) else ctypes.addressof(field) for field in fields))
    result: int = LIBC.syscall(SYS_BPF, command, memory(request), len(request))
    if result < 0:
        raise OSError(ctypes.get_errno(), f"bpf({command})")
    return result


class Map:
    def __init__(self, number: int) -> None:
        self.fd, info = bpf(MAP_BY_ID, "I", number), memory(20)
        bpf(GET_INFO, "IIQ", self.fd, 20, info)
        self.key_bytes, self.value_bytes = struct.unpack_from("8xII", info)

    def get(self, key: bytes) -> bytes:
        value = memory(self.value_bytes)
        bpf(LOOKUP, "IQQ", self.fd, memory(key), value)
        return value.raw

    def put(self, key: bytes, value: bytes) -> None:
        bpf(UPDATE, "IQQ", self.fd, memory(key), memory(value))

    def all_keys(self) -> list[bytes]:
        keys: list[bytes] = []
        key = memory(self.key_bytes)
        with contextlib.suppress(FileNotFoundError):
            while True:
                bpf(NEXT_KEY, "IQQ", self.fd, memory(keys[-1]) if keys else 0, key)
                keys.append(key.raw)
        return keys


def maps_of(host: Place) -> dict[int, Map]:
    """Returns the maps of the filter on the uplink's ingress, by the size of their values."""
    number = re.findall(r"onlink .* id (\d+)", host.run("tc filter show dev eth0 ingress"))[0]
    numbers = memory(64)
    info = memory(struct.pack("52xIQ", 16, ctypes.addressof(numbers)))
    bpf(GET_INFO, "IIQ", bpf(PROG_BY_ID, "I", int(number)), 64, info)
    return {found.value_bytes: found for found in (Map(number) for number in struct.unpack("16I", numbers) if number)}


@contextlib.contextmanager
def dropping_by_tcx(host: Place, link: str, length: int) -> Iterator[None]:
    """For a while, a program after all others drops the link's arriving frames of this length."""
    instructions = [
        (0x61, 0x12, 0, 0),  # r2 = skb->len
        (0xB7, 0x00, 0, TCX_NEXT),  # r0 = TCX_NEXT
        (0x55, 0x02, 1, length),  # if r2 != length, skip one
        (0xB7, 0x00, 0, TCX_DROP),  # r0 = TCX_DROP
        (0x95, 0x00, 0, 0),  # exit
    ]
    code = memory(b"".join(struct.pack("BBhi", *instruction) for instruction in instructions))
    program = bpf(PROG_LOAD, "IIQQ", SCHED_CLS, len(instructions), code, memory(b"Apache-2.0"))
    with host.entered():
        attachment = bpf(LINK_CREATE, "III", program, socket.if_nametoindex(link), TCX_INGRESS)
    try:
        yield
    finally:
        os.close(attachment)
