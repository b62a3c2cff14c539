"""A stand-in for the part of GitHub's REST API that `ebb previews` uses, on a free local port.

The fields and status codes follow these pages below https://docs.github.com/en/rest:

- /pulls/pulls#get-a-pull-request, /repos/repos#get-a-repository, /issues/events#list-issue-events and /issues/comments;
- /using-the-rest-api/troubleshooting-the-rest-api#resource-not-accessible, for a token without the permission;
- /using-the-rest-api/best-practices-for-using-the-rest-api, for `Retry-After` and conditional requests.

The token of a job gets that 403 from `/user`, too: https://github.com/actions/create-github-app-token/issues/258
"""

from __future__ import annotations

import hashlib
import json
import re
import threading
from collections.abc import Callable
from dataclasses import dataclass, field
from datetime import UTC, datetime
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any
from urllib.parse import parse_qs, urlsplit

REPOSITORY = "acme/shop"
KEEP_LABEL = "keep-preview"
_JOB = {"login": "github-actions[bot]", "id": 41898282, "type": "Bot"}
_PERSON = {"login": "octocat", "id": 1, "type": "User"}
_FORBIDDEN = "Resource not accessible by integration"


@dataclass(frozen=True)
class Answer:
    status: int
    body: Any
    headers: dict[str, str] = field(default_factory=dict)


class GitHub:
    """One repository. For a second one, start a second stand-in with another name and ID."""

    def __init__(self, now: Callable[[], datetime] = lambda: datetime.now(UTC), repository: str = REPOSITORY, repository_id: int = 1296269) -> None:
        self.repository = repository
        self.is_down = False
        # It runs before each answer about a pull request, with the number that was asked for.
        self.before_answer: Callable[[int], object] = lambda number: None
        self.asked: list[int] = []
        # By number, the body of the answer.
        self.pulls: dict[int, Any] = {}
        self._repository = {"id": repository_id, "name": repository.partition("/")[2], "full_name": repository, "private": True}
        self._now = now
        self._permissions: dict[str, dict[str, str]] = {}
        self._events: dict[int, list[dict[str, Any]]] = {}
        # Each with the number of its pull request. The ID of a comment is its position, from 1.
        self._comments: list[tuple[int, dict[str, Any]]] = []
        self._errors: list[Answer] = []
        self._lock = threading.Lock()

    def __enter__(self) -> GitHub:
        answer_to = self._answer

        class Handler(BaseHTTPRequestHandler):
            def answer(self) -> None:
                sent = self.rfile.read(int(self.headers.get("Content-Length", 0)))
                answer = answer_to(self.command, self.path, self.headers.get("Authorization", ""), json.loads(sent or "{}"))
                status, headers = answer.status, dict(answer.headers)
                content = answer.body if isinstance(answer.body, bytes) else json.dumps(answer.body).encode()
                if (self.command, status) == ("GET", 200):
                    headers["ETag"] = f'"{hashlib.sha256(content).hexdigest()}"'
                    if self.headers.get("If-None-Match") == headers["ETag"]:
                        status, content = 304, b""
                self.send_response(status)
                for name, value in (headers | {"Content-Type": "application/json; charset=utf-8", "Content-Length": str(len(content))}).items():
                    self.send_header(name, value)
                self.end_headers()
                self.wfile.write(content)

            do_GET = do_POST = do_PATCH = answer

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
        with self._lock:
            token = f"ghs_{len(self._permissions):036}"
            self._permissions[token] = permissions
        return token

    def variables(self) -> dict[str, str]:
        """What `ebb previews` reads in any CI system."""
        return {"GITHUB_API_URL": self.url, "GITHUB_REPOSITORY": self.repository, "GITHUB_TOKEN": self.token({"pull-requests": "write"})}

    # ---- what people do

    def open(self, number: int, at: datetime | None = None) -> None:
        self.pulls[number] = {
            "url": f"{self.url}/repos/{self.repository}/pulls/{number}", "id": 1000 + number, "number": number, "state": "open",
            "locked": False, "labels": [], "created_at": self._time(at), "updated_at": self._time(at), "closed_at": None, "merged_at": None,
            "merged": False, "head": {"repo": self._repository}, "base": {"repo": self._repository},
        }
        self._events[number] = []

    def close(self, number: int, at: datetime | None = None, *, is_merged: bool = False) -> None:
        self._change(number, "closed", at, state="closed", closed_at=self._time(at), merged=is_merged,
                     merged_at=self._time(at) if is_merged else None)

    def reopen(self, number: int) -> None:
        assert not self.pulls[number]["merged"], "GitHub cannot reopen a merged pull request"
        self._change(number, "reopened", None, state="open", closed_at=None)

    def label(self, number: int, at: datetime | None = None, name: str = KEEP_LABEL) -> None:
        label = {"name": name, "color": "f29513"}
        self._change(number, "labeled", at, label, labels=[*self.pulls[number]["labels"], label | {"id": 208045946, "default": False}])

    def unlabel(self, number: int, at: datetime | None = None, name: str = KEEP_LABEL) -> None:
        others = [label for label in self.pulls[number]["labels"] if label["name"] != name]
        self._change(number, "unlabeled", at, {"name": name, "color": "f29513"}, labels=others)

    def comment(self, number: int, body: str) -> None:
        self._add_comment(number, body, _PERSON)

    def comments(self, number: int) -> list[str]:
        """The texts, from the oldest on."""
        return [comment["body"] for of, comment in self._comments if of == number]

    def fail_next(self, status: int, retry_after: int | None = None) -> None:
        """One more request gets this error. With `retry_after`, it is a secondary rate limit."""
        if retry_after is None:
            self._errors.append(_error(status, "Server Error"))
        else:
            self._errors.append(_error(status, "You have exceeded a secondary rate limit.", {"Retry-After": str(retry_after)}))

    def _change(self, number: int, event: str, at: datetime | None, label: dict[str, str] | None = None, **fields: object) -> None:
        self.pulls[number] = self.pulls[number] | fields | {"updated_at": self._time(at)}
        entry = {"id": len(self._events[number]) + 1, "actor": _PERSON, "event": event, "commit_id": None, "created_at": self._time(at)}
        self._events[number].append(entry | ({"label": label} if label else {}))

    def _add_comment(self, number: int, body: str, user: dict[str, Any]) -> dict[str, Any]:
        with self._lock:
            comment = {"id": len(self._comments) + 1, "body": body, "user": user, "created_at": self._time(None), "updated_at": self._time(None)}
            self._comments.append((number, comment))
        return comment

    def _time(self, at: datetime | None) -> str:
        return f"{(at or self._now()).astimezone(UTC):%Y-%m-%dT%H:%M:%SZ}"

    # ---- answers

    def _answer(self, method: str, target: str, authorization: str, sent: dict[str, Any]) -> Answer:
        path = urlsplit(target).path
        if asked := re.fullmatch(rf"/repos/{self.repository}/pulls/(\d+)", path):
            self.asked.append(int(asked[1]))
            self.before_answer(int(asked[1]))
        with self._lock:
            if self._errors:
                return self._errors.pop(0)
        permissions = self._permissions.get(authorization.removeprefix("Bearer "))
        if self.is_down:
            return _error(503, "Service Unavailable")
        if permissions is None:
            return _error(401, "Bad credentials")
        # Every token of a job may read the metadata of its repository.
        if (method, path) == ("GET", f"/repos/{self.repository}"):
            return Answer(200, self._repository)
        if path == "/user" or permissions.get("pull-requests") not in (("read", "write") if method == "GET" else ("write",)):
            return _error(403, _FORBIDDEN)
        route = re.fullmatch(rf"/repos/{self.repository}/([a-z/]+)/(\d+)(/[a-z]+)?", path)
        return self._route(f"{method} {route[1]}{route[3] or ''}", int(route[2]), target, sent) if route else _error(404, "Not Found")

    def _route(self, route: str, number: int, target: str, sent: dict[str, Any]) -> Answer:
        if route == "PATCH issues/comments" and 0 < number <= len(self._comments):
            comment = self._comments[number - 1][1]
            comment |= {"body": sent["body"], "updated_at": self._time(None)}
            return Answer(200, comment)
        match route if number in self.pulls else None:
            case "GET pulls":
                return Answer(200, self.pulls[number])
            case "GET issues/events":
                return self._page(self._events[number], target)
            case "GET issues/comments":
                return self._page([comment for of, comment in self._comments if of == number], target)
            case "POST issues/comments":
                return Answer(201, self._add_comment(number, sent["body"], _JOB))
        return _error(404, "Not Found")

    def _page(self, entries: list[dict[str, Any]], target: str) -> Answer:
        """https://docs.github.com/en/rest/using-the-rest-api/using-pagination-in-the-rest-api"""
        parts = urlsplit(target)
        query = parse_qs(parts.query)
        size, page = min(int(query.get("per_page", ["30"])[0]), 100), int(query.get("page", ["1"])[0])
        link = {"Link": f'<{self.url}{parts.path}?per_page={size}&page={page + 1}>; rel="next"'} if page * size < len(entries) else {}
        return Answer(200, entries[(page - 1) * size:page * size], link)


def _error(status: int, message: str, headers: dict[str, str] | None = None) -> Answer:
    return Answer(status, {"message": message, "documentation_url": "https://docs.github.com/rest", "status": str(status)}, headers or {})
