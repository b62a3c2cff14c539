"""A stand-in for GitHub's "Get a pull request" on a free local port.

The fields and status codes follow https://docs.github.com/en/rest/pulls/pulls#get-a-pull-request. A token without the permission gets
the 403 of https://docs.github.com/en/rest/using-the-rest-api/troubleshooting-the-rest-api#resource-not-accessible.
"""

from __future__ import annotations

import json
import re
import threading
from collections.abc import Callable
from datetime import UTC, datetime
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any

REPOSITORY = "acme/shop"
_REFERENCE = "https://docs.github.com/rest/pulls/pulls#get-a-pull-request"


class GitHub:
    def __init__(self, now: Callable[[], datetime] = lambda: datetime.now(UTC)) -> None:
        self.is_down = False
        # It runs before each answer, with the number that was asked for.
        self.before_answer: Callable[[int], object] = lambda number: None
        self.asked: list[int] = []
        # By number, the body of the answer.
        self.pulls: dict[int, Any] = {}
        self._now = now
        self._permissions: dict[str, dict[str, str]] = {}

    def __enter__(self) -> GitHub:
        answer = self._answer

        class Handler(BaseHTTPRequestHandler):
            def do_GET(self) -> None:
                status, body = answer(self.path, self.headers.get("Authorization", ""))
                content = body if isinstance(body, bytes) else json.dumps(body).encode()
                self.send_response(status)
                self.send_header("Content-Type", "application/json; charset=utf-8")
                self.send_header("Content-Length", str(len(content)))
                self.end_headers()
                self.wfile.write(content)

            def log_message(self, *arguments: object) -> None:
                pass

        self._server = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        self.url = f"http://127.0.0.1:{self._server.server_port}"
        threading.Thread(target=self._server.serve_forever, args=(0.01,), daemon=True).start()
        return self

    def __exit__(self, *error: object) -> None:
        self._server.shutdown()
        self._server.server_close()

    def token(self, permissions: dict[str, str]) -> str:
        """The token of a job with these `permissions`."""
        token = f"ghs_{len(self._permissions):036}"
        self._permissions[token] = permissions
        return token

    def open(self, number: int, at: datetime | None = None) -> None:
        self.pulls[number] = {
            "url": f"{self.url}/repos/{REPOSITORY}/pulls/{number}", "id": 1000 + number, "number": number, "state": "open", "locked": False,
            "created_at": self._time(at), "closed_at": None, "merged_at": None, "merged": False, "head": {"repo": {"full_name": REPOSITORY}},
        }

    def close(self, number: int, at: datetime | None = None, *, is_merged: bool = False) -> None:
        self.pulls[number] |= {"state": "closed", "closed_at": self._time(at), "merged": is_merged}
        if is_merged:
            self.pulls[number]["merged_at"] = self._time(at)

    def reopen(self, number: int) -> None:
        self.pulls[number] |= {"state": "open", "closed_at": None}

    def _time(self, at: datetime | None) -> str:
        return f"{(at or self._now()).astimezone(UTC):%Y-%m-%dT%H:%M:%SZ}"

    def _answer(self, path: str, authorization: str) -> tuple[int, Any]:
        asked = re.fullmatch(rf"/repos/{REPOSITORY}/pulls/(\d+)", path)
        if not asked:
            return _error(404, "Not Found")
        number = int(asked[1])
        self.asked.append(number)
        self.before_answer(number)
        permissions = self._permissions.get(authorization.removeprefix("Bearer "))
        if self.is_down:
            return _error(503, "Service Unavailable")
        if permissions is None:
            return _error(401, "Bad credentials")
        if permissions.get("pull-requests") not in ("read", "write"):
            return _error(403, "Resource not accessible by integration")
        if number not in self.pulls:
            return _error(404, "Not Found")
        return 200, self.pulls[number]


def _error(status: int, message: str) -> tuple[int, dict[str, str]]:
    return status, {"message": message, "documentation_url": _REFERENCE, "status": str(status)}
