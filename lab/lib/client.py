"""Requests a URL twice a second. At SIGTERM it prints how many requests were answered, and how many were lost.

usage: client.py URL
"""

import http.client
import signal
import sys
import urllib.request


def main(url: str) -> None:
    answered = lost = 0
    signal.pthread_sigmask(signal.SIG_BLOCK, {signal.SIGTERM})
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    while True:
        try:
            with opener.open(url, timeout=10) as response:
                response.read()
            answered += 1
        except (OSError, http.client.HTTPException) as error:
            print(f"{url}: {error}", file=sys.stderr)
            lost += 1
        if signal.sigtimedwait({signal.SIGTERM}, 0.5):
            print(answered, lost)
            return


if __name__ == "__main__":
    main(sys.argv[1])
