"""No call to the emulator uses TLS. But each start of a function or of `ebb` would read all root certificates of the machine, which
takes as long as a short command."""

from __future__ import annotations

import atexit
import functools
import os
import tempfile
from pathlib import Path

from botocore.httpsession import DEFAULT_CA_BUNDLE


@functools.cache
def one_certificate() -> dict[str, str]:
    """Returns the variable that gives a program only one root certificate. Its file lasts as long as this process."""
    first, end, _ = Path(DEFAULT_CA_BUNDLE).read_text(encoding="utf-8").partition("-----END CERTIFICATE-----\n")
    with tempfile.NamedTemporaryFile("w", encoding="utf-8", prefix="ebb-root-", suffix=".pem", delete=False) as file:
        file.write(first + end)
    atexit.register(os.unlink, file.name)
    return {"SSL_CERT_FILE": file.name}
