"""The cases for ufw and firewalld. Their files exist once on this machine, so only one case runs at a time."""

import os
import socket
import struct
import subprocess
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, ExitStack, contextmanager
from functools import partial
from pathlib import Path
from threading import Lock

from worlds.system import Stop, read

from .pair import Pair
from .user import expect, explain, is_healthy, mend

IN_USE = Lock()
BUS = f"{os.environ['LAB_RUN']}/bus"
BUS_CONFIG = f"""<busconfig><type>system</type><listen>unix:path={BUS}</listen><policy context="default">
<allow user="*"/><allow own="*"/><allow send_type="*"/><allow receive_type="*"/></policy></busconfig>"""
os.environ["DBUS_SYSTEM_BUS_ADDRESS"] = f"unix:path={BUS}"

NETLINK_NETFILTER = 12
# This is an IPCTNL_MSG_CT_DELETE that names no connection.
FLUSH_CONNTRACK = struct.pack("=IHHII4x", 20, 0x102, 1, 0, 0)


def forget_connections(pair: Pair) -> None:
    """A flow that began before the firewall would pass it as established."""
    with pair.a.net.open(socket.AF_NETLINK, socket.SOCK_RAW, NETLINK_NETFILTER) as kernel:
        kernel.send(FLUSH_CONNTRACK)


def undo(pair: Pair, program: str) -> None:
    pair.a.net.attempt("sh", "-c", read(Path("/etc/onlink/undo", program)))


@contextmanager
def ufw(outgoing: str, pair: Pair) -> Iterator[None]:
    pair.a.net.run("sh", "-ec", f"ufw --force reset; ufw default {outgoing} outgoing; ufw --force enable")
    try:
        yield
    finally:
        pair.a.net.run("ufw", "disable")
        undo(pair, "ufw")


@contextmanager
def firewalld(pair: Pair) -> Iterator[None]:
    a = pair.a.net
    Path(f"{BUS}.conf").write_text(BUS_CONFIG)
    with ExitStack() as at_end:

        def start(*command: str) -> None:
            with a.entered(), (pair.a.work / "firewalld.log").open("a") as log:
                daemon = subprocess.Popen(command, stdout=log, stderr=log)
            at_end.callback(daemon.wait)
            at_end.callback(daemon.terminate)

        at_end.callback(undo, pair, "firewalld")
        start("dbus-daemon", f"--config-file={BUS}.conf", "--nofork", "--nopidfile")
        expect("the bus does not start", pair, Path(BUS).exists)
        start("firewalld", "--nofork", "--nopid")
        expect("firewalld does not start", pair, lambda: not a.attempt("firewall-cmd", "--state").returncode)
        if pair.a.kind == "own":
            # Onlink leaves the zone of the user's bridge to the user.
            a.run("sh", "-ec", "firewall-cmd --permanent --zone=trusted --add-interface=br0; firewall-cmd --reload")
        yield


def managed(named: str, firewall: Callable[[Pair], AbstractContextManager[None]]) -> Callable[[Pair], str]:
    def case(pair: Pair) -> str:
        with IN_USE, firewall(pair):
            forget_connections(pair)
            result = mend(pair, named)
            forget_connections(pair)
            expect("new flows do not pass on tunl0", pair, lambda: pair.uses("tunl0") and is_healthy(pair))
            if admitted := {one for one in pair.strangers(inbound=True) if one.startswith("to ")}:
                raise Stop(f"the commands admit strangers: {admitted}")
        return result

    return case


def panic(pair: Pair) -> str:
    """firewalld drops all packets in a second table, in its panic mode and during a reload."""
    with IN_USE, firewalld(pair):
        mend(pair, "inet firewalld")
        pair.a.net.run("firewall-cmd", "--panic-on")
        return explain(pair, "firewalld_policy_drop")


CASES = {
    "ufw": managed("ip filter", partial(ufw, "allow")),
    "ufw with an output filter": managed("ip filter", partial(ufw, "deny")),
    "firewalld": managed("inet firewalld", firewalld),
    "firewalld in panic mode": panic,
}
