"""Serves generated metrics of a fleet on 127.0.0.1:5115, with its list of hosts at /targets.

usage: fleet.py METRICS HOSTS SECONDS

METRICS is a scrape whose series all hosts get. After SECONDS, a firewall blocks the tunnel of one host.
"""

import json
import math
import re
import sys
import time
from functools import cache
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

HOSTS = int(sys.argv[2])
BROKEN = HOSTS * 2 // 3
START = time.time()
PEER_LIMIT = 128
WORST_PEERS = 10
SHARED_SETTINGS = 17

# The fleet gives these series its own values, or lacks them while it is healthy.
OWN = re.compile(
    r"#|onlink_(peer_|node_info|members\{|paths|routes_(des|ins)|tunnel_up|guard_active|probe_up|gossip_sealed|problems"
    r"|host_gone|host_without|service_|carrier_(bytes|packets)|reconcile_last|pool_|shared_|access_active"
    r"|uptime)"
)
COMMON = "".join(line + "\n" for line in Path(sys.argv[1]).read_text().splitlines() if not OWN.match(line))


def name(host: int) -> str:
    return f"web-{host + 1}" if HOSTS < 10 else f"prod-fra1-shop-worker-{host + 1:03}"


@cache
def gauges(host: int, blocked: bool) -> str:
    peers = [peer for peer in range(HOSTS) if peer != host]
    bad = [peer for peer in peers if blocked and BROKEN in (host, peer)]
    limited = len(peers) > PEER_LIMIT
    subnet = f"10.{50 + host // 256}.{host % 256}.0/24"
    lines = [
        f'node_info{{node="{name(host)}",node_ip="172.16.{host // 250}.{host % 250 + 1}",subnet="{subnet}"}} 1',
        f'members{{state="alive"}} {len(peers)}',
        f'paths{{verdict="ok"}} {len(peers) - len(bad)}',
        f'paths{{verdict="protocol_4_dropped"}} {len(bad)}',
        f"routes_desired {len(peers)}",
        f"routes_installed {len(peers)}",
        f"peer_series_limited {int(limited)}",
        'guard_active{backend="nftables"} 1',
        "tunnel_up 1",
        "probe_up 1",
        "gossip_sealed 1",
    ]
    lines += [f'shared_setting_hash{{setting="{setting}"}} 1' for setting in range(SHARED_SETTINGS)]
    if bad:
        lines.append(f'problems{{code="no_tunnel"}} {len(bad)}')
    for peer in bad[:WORST_PEERS] if limited else peers:
        verdict = "protocol_4_dropped" if peer in bad else "ok"
        lines.append(f'peer_verdict{{peer="{name(peer)}",verdict="{verdict}"}} 1')
        if peer not in bad:
            lines.append(f'peer_rtt_seconds{{peer="{name(peer)}"}} {0.0002 + (host + peer) % 7 / 10_000}')
    started = f"process_start_time_seconds {START - 86_400 - host}\n"
    return COMMON + started + "".join(f"onlink_{line}\n" for line in lines)


def scrape(host: int) -> str:
    now = time.time()
    packets = int((now - START + 4 * math.sin((now - START) / 20)) * 100 * (1 + host % 7))
    lines = ["onlink_reconcile_last_success_age_seconds 1\n", f"onlink_uptime_seconds {now - START + 86_400 + host}\n"]
    for direction in "transmit", "receive":
        labels = f'{{carrier="ipip",direction="{direction}"}}'
        lines.append(f"onlink_carrier_packets_total{labels} {packets}\n")
        lines.append(f"onlink_carrier_bytes_total{labels} {1000 * packets}\n")
    return gauges(host, now - START > int(sys.argv[3])) + "".join(lines)


class Agents(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def do_GET(self) -> None:
        if self.path == "/targets":
            labels = [{"instance": name(host), "__metrics_path__": f"/{host}"} for host in range(HOSTS)]
            kind = "application/json"
            body = json.dumps([{"targets": ["127.0.0.1:5115"], "labels": one} for one in labels])
        else:
            kind = "text/plain; version=0.0.4"
            body = scrape(int(self.path[1:]))
        self.send_response_only(200)
        self.send_header("Content-Type", kind)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body.encode())


ThreadingHTTPServer.request_queue_size = HOSTS
ThreadingHTTPServer(("127.0.0.1", 5115), Agents).serve_forever()
