"""Receives Alertmanager's notifications on 127.0.0.1:9099, and prints a line for each: STATUS ALERT:INSTANCE..."""

import json
from http.server import BaseHTTPRequestHandler, HTTPServer


class Webhook(BaseHTTPRequestHandler):
    last: list[str] | None = None

    def do_POST(self) -> None:
        message = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        # A notification of a new alert also lists the alerts that have ended lately.
        labels = [alert["labels"] for alert in message["alerts"] if alert["status"] == message["status"]]
        names = sorted(f"{one['alertname']}:{one.get('instance', 'mesh')}" for one in labels)
        line = [message["status"], *names]
        # Prometheus repeats an ended alert for 15 minutes, and Alertmanager then notifies about its group again.
        if line != Webhook.last or len(labels) == len(message["alerts"]):
            print(*line, flush=True)
        Webhook.last = line
        self.send_response(200)
        self.end_headers()


HTTPServer(("127.0.0.1", 9099), Webhook).serve_forever()
