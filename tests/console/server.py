"""Serves a page that shows the deployed dashboards and calls the functions of their widgets."""

from __future__ import annotations

import json
import threading
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

from emulator import Emulator

PAGE = Path(__file__).with_name("page.html")


@contextmanager
def served(emulator: Emulator, port: int = 0, invoke: Callable[[str, object], object] | None = None) -> Iterator[str]:
    """Serve the page on this machine only; yields its address. `invoke` calls a function with the rights of one person."""

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            if self.path == "/":
                self.answer(PAGE.read_bytes(), "text/html; charset=utf-8")
            elif self.path == "/dashboards":
                cloudwatch = emulator.client("cloudwatch")
                names = sorted((entry["DashboardName"] for entry in cloudwatch.list_dashboards()["DashboardEntries"]), reverse=True)
                self.answer(json.dumps({name: json.loads(cloudwatch.get_dashboard(DashboardName=name)["DashboardBody"]) for name in names}).encode())
            else:
                self.send_error(404)

        def do_POST(self) -> None:
            asked = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
            self.answer(json.dumps((invoke or emulator.invoke)(asked["endpoint"], asked["event"])).encode())

        def answer(self, body: bytes, kind: str = "application/json") -> None:
            self.send_response(200)
            self.send_header("Content-Type", kind)
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

        def log_message(self, *_: object) -> None:
            """Print nothing."""

    server = ThreadingHTTPServer(("127.0.0.1", port), Handler)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    try:
        yield f"http://127.0.0.1:{server.server_address[1]}/"
    finally:
        server.shutdown()
        server.server_close()
