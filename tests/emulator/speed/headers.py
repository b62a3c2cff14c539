"""Python reads HTTP headers with its parser for mails, which takes an eighth of the proxy's time. No part of the emulator folds a header."""

from __future__ import annotations

import http.client
from typing import BinaryIO


def apply() -> None:
    http.client.parse_headers = _parse


def _parse(stream: BinaryIO, _class: type[http.client.HTTPMessage] = http.client.HTTPMessage) -> http.client.HTTPMessage:
    headers = _class()
    while line := stream.readline().decode("latin-1").rstrip("\r\n"):
        name, _, value = line.partition(":")
        headers.set_raw(name, value.lstrip(" \t"))
    return headers
