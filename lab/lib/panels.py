"""Sends known traffic, and checks the dashboards' queries against a Prometheus on 127.0.0.1.

panels.py send SECONDS CARRIER,FROM,TO,ADDRESS...   sends UDP between namespaces; prints the bytes for each carrier as JSON
panels.py traffic DIRECTORY START END SENT          compares the panel "Traffic by kind of path" with that JSON
panels.py data DIRECTORY START END                  prints the queries that have had no data
panels.py times DIRECTORY START END                 prints the slowest queries of the first screens; fails above 0.5 s

DIRECTORY has the dashboards. START and END are seconds since 1970. The exit status is 1 if a check fails.
"""

import ctypes
import json
import math
import socket
import sys
import time
import urllib.parse
import urllib.request
from collections import Counter
from collections.abc import Iterator
from pathlib import Path
from typing import Any

STEP_SECONDS = 2
TOLERANCE = 0.05
PACKET_BYTES = 1300
FIRST_SCREEN_LINES = 16
SLOWEST_SECONDS = 0.5


def socket_in(namespace: str, address: str) -> socket.socket:
    with open("/run/netns/" + namespace, "rb") as file:
        if ctypes.CDLL(None).setns(file.fileno(), 0):
            sys.exit("cannot enter " + namespace)
    return socket.socket(socket.AF_INET6 if ":" in address else socket.AF_INET, socket.SOCK_DGRAM)


def send(seconds: int, flows: list[list[str]]) -> None:
    ends = []
    for carrier, source, target, address in flows:
        receiver = socket_in(target, address)
        receiver.bind((address, 0))
        ends.append(
            (carrier, socket_in(source, address), receiver, bytes(PACKET_BYTES - (48 if ":" in address else 28)))
        )
    sent: Counter[str] = Counter()
    start = time.monotonic()
    while (elapsed := time.monotonic() - start) < seconds:
        for number, (carrier, sender, receiver, payload) in enumerate(ends):
            for _ in range(round(10 + 4 * math.sin(elapsed / (7 + 3 * number)))):
                sender.sendto(payload, receiver.getsockname())
                sent[carrier] += PACKET_BYTES
        time.sleep(0.1)
    print(json.dumps(sent))


def queries(directory: str) -> Iterator[tuple[str, str]]:
    for file in sorted(Path(directory).glob("*.json")):
        for outer in json.loads(file.read_text())["panels"]:
            # A collapsed row contains its panels.
            for panel in [outer, *outer.get("panels", [])]:
                for target in panel.get("targets", []):
                    yield panel["title"], target["expr"]


def series(
    expression: str, start: str, end: str, step: float = STEP_SECONDS, instant: bool = False
) -> list[dict[str, Any]]:
    expression = expression.replace('instance="$instance"', 'instance=~"$instance"')
    variables = {"$__rate_interval": "10s", "$__range": f"{int(end) - int(start)}s", "$job": ".+", "$instance": ".+"}
    for name, value in variables.items():
        expression = expression.replace(name, value)
    form = urllib.parse.urlencode({"query": expression, "start": end if instant else start, "end": end, "step": step})
    with urllib.request.urlopen("http://127.0.0.1:9090/api/v1/query_range", form.encode(), 120) as answer:
        return list(json.load(answer)["data"]["result"])


def traffic(directory: str, start: str, end: str, sent: dict[str, int]) -> bool:
    found = series(dict(queries(directory))["Traffic by kind of path"], start, end)
    shown = {
        one["metric"]["carrier"]: sum(float(bits) for _, bits in one["values"]) * STEP_SECONDS / 8 for one in found
    }
    errors = {carrier: shown.get(carrier, 0) / total - 1 for carrier, total in sent.items()}
    for carrier, error in errors.items():
        print(f"           {carrier}: {sent[carrier]} bytes sent, the panel shows {error:+.1%}")
    return bool(errors) and all(abs(error) <= TOLERANCE for error in errors.values())


def data(directory: str, start: str, end: str) -> bool:
    every = list(queries(directory))
    empty = [
        (title, expression)
        for title, expression in every
        if all(value == "NaN" for one in series(expression, start, end) for _, value in one["values"])
    ]
    for title, expression in empty:
        print(f"           {title}: {expression}")
    print(f"           {len(every) - len(empty)} of {len(every)} queries have data")
    return bool(every) and not empty


def first_screen(file: Path) -> Iterator[tuple[str, dict[str, Any]]]:
    board = json.loads(file.read_text())
    yield from ((one["name"], one) for one in board["annotations"]["list"] if "expr" in one)
    for panel in board["panels"]:
        if panel["gridPos"]["y"] <= FIRST_SCREEN_LINES:
            yield from ((f"{board['title']}: {panel['title']}", target) for target in panel.get("targets", []))


def times(directory: str, start: str, end: str) -> bool:
    targets = [target for file in Path(directory).glob("*.json") for target in first_screen(file)]
    # The dashboard Node shows one host.
    host = series("topk(1, instance:onlink_state)", start, end, instant=True)[0]["metric"]["instance"]
    took = []
    for title, target in targets:
        began = time.monotonic()
        # An hour has 240 steps of 15 s.
        step = (int(end) - int(start)) / 240
        expression = target["expr"].replace('instance="$instance"', f'instance="{host}"')
        series(expression, start, end, step, target.get("instant", False))
        took.append((time.monotonic() - began, title))
    for seconds, title in sorted(took, reverse=True)[:5]:
        print(f"           {seconds:.2f} s: {title}")
    return max(took)[0] <= SLOWEST_SECONDS


match sys.argv[1:]:
    case ["send", seconds, *flows]:
        send(int(seconds), [flow.split(",") for flow in flows])
    case ["traffic", directory, start, end, sent]:
        sys.exit(not traffic(directory, start, end, json.loads(sent)))
    case ["data", directory, start, end]:
        sys.exit(not data(directory, start, end))
    case ["times", directory, start, end]:
        sys.exit(not times(directory, start, end))
    case _:
        sys.exit(__doc__)
