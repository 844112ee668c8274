"""Namespaces, commands and waits. A new process is slow in User-Mode Linux, so /proc and sockets come first."""

import ctypes
import os
import socket
import subprocess
import time
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from pathlib import Path

CLONE_NEWNET = 0x40000000
LIBC = ctypes.CDLL(None, use_errno=True)
HOME = os.open("/proc/self/ns/net", os.O_RDONLY)


class Stop(Exception):
    """The run cannot go on."""


def say(text: str) -> None:
    print(f"{time.strftime('%T')} {text}", flush=True)


def read(path: Path) -> str:
    try:
        return path.read_text(errors="replace")
    except FileNotFoundError:
        return ""


def within(seconds: float, condition: Callable[[], object], interval: float = 0.4) -> bool:
    deadline = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > deadline:
            return False
        time.sleep(interval)
    return True


def hide_programs(directory: Path, *names: str) -> None:
    """Makes these commands fail at once for all later child processes."""
    directory.mkdir()
    for name in names:
        (directory / name).symlink_to("/bin/false")
    os.environ["PATH"] = f"{directory}:/usr/sbin:/usr/bin:{os.environ['PATH']}"


def call_libc(name: str, *arguments: int) -> None:
    if getattr(LIBC, name)(*arguments):
        raise Stop(f"{name}: {os.strerror(ctypes.get_errno())}")


class Namespace:
    """A network namespace without a name. It ends with this process."""

    def __init__(self) -> None:
        call_libc("unshare", CLONE_NEWNET)
        self.fd = os.open("/proc/thread-self/ns/net", os.O_RDONLY)
        call_libc("setns", HOME, CLONE_NEWNET)
        self.path = f"/proc/{os.getpid()}/fd/{self.fd}"
        self.sysctl({"ipv4/ping_group_range": "0 0", "ipv6/conf/default/accept_dad": 0})

    @contextmanager
    def entered(self) -> Iterator[None]:
        call_libc("setns", self.fd, CLONE_NEWNET)
        try:
            yield
        finally:
            call_libc("setns", HOME, CLONE_NEWNET)

    def attempt(
        self, *command: str, text: str = "", env: Mapping[str, str] | None = None
    ) -> subprocess.CompletedProcess[str]:
        environment = {**os.environ, **(env or {})}
        with self.entered():
            try:
                return subprocess.run(
                    command, input=text, text=True, env=environment, capture_output=True, timeout=150, check=False
                )
            except subprocess.TimeoutExpired as error:
                raise Stop(str(error)) from error

    def run(self, *command: str, text: str = "", env: Mapping[str, str] | None = None) -> str:
        done = self.attempt(*command, text=text, env=env)
        if done.returncode:
            raise Stop(f"{' '.join(command)} ended with {done.returncode}: {done.stdout}{done.stderr}{text}")
        return done.stdout

    def ip(self, *lines: str) -> str:
        return self.run("ip", "-batch", "-", text="\n".join(lines) + "\n")

    def nft(self, rules: str) -> None:
        self.run("nft", "-f", "-", text=rules + "\n")

    def sysctl(self, values: Mapping[str, object]) -> None:
        with self.entered():
            for name, value in values.items():
                Path("/proc/sys/net", name).write_text(str(value))

    def proc(self, name: str) -> str:
        with self.entered():
            return Path("/proc", name).read_text()

    def open(self, family: int, kind: int, protocol: int = 0) -> socket.socket:
        """A socket that never blocks."""
        with self.entered():
            return socket.socket(family, kind | socket.SOCK_NONBLOCK, protocol)
