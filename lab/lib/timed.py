"""Runs a row of lab/all, and writes its wall time and CPU time in seconds to a file.

usage: timed.py LIMIT FILE COMMAND

The shell's `time` would miss the processes whose parent has been killed, such as those of User-Mode Linux.
"""

import contextlib
import ctypes
import math
import os
import signal
import subprocess
import sys
import time
from pathlib import Path

PR_SET_CHILD_SUBREAPER = 36  # linux/prctl.h

ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0)
began = time.monotonic()
row = subprocess.Popen(["timeout", "-k", "60", sys.argv[1], "bash", "-c", sys.argv[3]])
signal.signal(signal.SIGTERM, lambda *_: os.kill(row.pid, signal.SIGTERM))
while (ended := os.wait())[0] != row.pid:
    pass
wall = time.monotonic() - began
time.sleep(0.2)  # for the processes that the row has just killed
with contextlib.suppress(ChildProcessError):
    while os.waitpid(-1, os.WNOHANG)[0]:
        pass
used = os.times()
Path(sys.argv[2]).write_text(f"{math.ceil(wall)} {math.ceil(used.children_user + used.children_system)}\n")
sys.exit(ended[1] != 0)
