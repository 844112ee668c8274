"""Receives Alertmanager's notifications on 127.0.0.1:9099, and prints a line for each: STATUS ALERT:INSTANCE..."""

import json
from http.server import BaseHTTPRequestHandler, HTTPServer


class Webhook(BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        message = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        # A notification of a new alert also lists the alerts that have ended lately.
        labels = [alert["labels"] for alert in message["alerts"] if alert["status"] == message["status"]]
        names = sorted(f"{one['alertname']}:{one.get('instance', 'mesh')}" for one in labels)
        print(message["status"], *names, flush=True)
        self.send_response(200)
        self.end_headers()


HTTPServer(("127.0.0.1", 9099), Webhook).serve_forever()
