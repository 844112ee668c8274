"""Writes the state files of a member that has lost a permanent host in every subnet of a range.

usage: reservations.py STATE_DIR RANGE LENGTH COUNT    the last COUNT subnets are reserved, in a seeded order of age
"""

import ipaddress
import random
import sys
from pathlib import Path

CASTAGNOLI = 0x82F63B78


def crc32c(data: bytes) -> int:
    crc = 0xFFFFFFFF
    for byte in data:
        crc ^= byte
        for _ in range(8):
            crc = (crc >> 1) ^ (CASTAGNOLI if crc & 1 else 0)
    return crc ^ 0xFFFFFFFF


def write(file: Path, lines: list[str]) -> None:
    text = "\n".join([f"onlink {file.name} 1", *lines, ""]).encode()
    file.write_bytes(text + crc32c(text).to_bytes(4, "big"))
    file.chmod(0o600)


def main(directory: str, overlay: str, length: str, count: str) -> None:
    subnets = list(ipaddress.IPv4Network(overlay).subnets(new_prefix=int(length)))
    reserved = subnets[len(subnets) - int(count) :]
    random.Random(1).shuffle(reserved)
    hosts = [f"gone-{n} {ipaddress.IPv4Address('172.20.0.1') + n}" for n in range(len(reserved))]
    state = Path(directory)
    state.mkdir(parents=True, exist_ok=True)
    write(state / "nodes", [f"{host} - NO 1" for host in hosts])
    write(state / "reserved", [f"{host} {subnet}" for host, subnet in zip(hosts, reserved, strict=True)])


if __name__ == "__main__":
    main(*sys.argv[1:])
