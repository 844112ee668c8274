"""Runs a row of lab/all, and writes its wall time and CPU time in seconds to a file.

The CPU times of two runs of the reference job follow: one before the row, and one after it.

usage: timed.py LIMIT FILE COMMAND

The shell's `time` would miss the processes whose parent has been killed, such as those of User-Mode Linux.
"""

import contextlib
import ctypes
import math
import mmap
import os
import signal
import subprocess
import sys
import time
import zlib
from pathlib import Path

PR_SET_CHILD_SUBREAPER = 36  # linux/prctl.h


def reference_job() -> float:
    """A fixed amount of the work of rows: system calls, page faults and computation. Returns its CPU time in seconds.

    A change here makes all recorded times incomparable.
    """
    text = str(list(range(200_000))).encode()
    start = time.process_time()
    for _ in range(200_000):
        os.getppid()
    for _ in range(2_000):
        with mmap.mmap(-1, 65_536) as pages:
            pages[::4096] = bytes(16)
    zlib.compress(text)
    return time.process_time() - start


first_job = reference_job()
ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0)
began = time.monotonic()
row = subprocess.Popen(["timeout", "-k", "60", sys.argv[1], "bash", "-c", sys.argv[3]])
signal.signal(signal.SIGTERM, lambda *_: os.kill(row.pid, signal.SIGTERM))
while (ended := os.wait())[0] != row.pid:
    pass
wall = time.monotonic() - began
# The processes that the row has just killed count only when they have ended, which takes seconds on a busy machine.
with contextlib.suppress(ChildProcessError):
    while time.monotonic() < began + wall + 10:
        if not os.waitpid(-1, os.WNOHANG)[0]:
            time.sleep(0.05)
used = os.times()
cpu = used.children_user + used.children_system
Path(sys.argv[2]).write_text(f"{math.ceil(wall)} {math.ceil(cpu)} {first_job:.3f} {reference_job():.3f}\n")
sys.exit(ended[1] != 0)
