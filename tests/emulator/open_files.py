"""Lets the emulator have enough open files. A shell of macOS allows 256, and the proxy alone needs more for the demo's stack."""

import resource

# Not the hard limit: on macOS that is infinite, and a soft limit above 10,240 can be refused.
ENOUGH = 8192


def raise_limit() -> None:
    """Raises the soft limit of this process, which has the clients. The parts of the emulator inherit it."""
    soft, hard = resource.getrlimit(resource.RLIMIT_NOFILE)
    wanted = ENOUGH if hard == resource.RLIM_INFINITY else min(ENOUGH, hard)
    if soft != resource.RLIM_INFINITY and soft < wanted:
        resource.setrlimit(resource.RLIMIT_NOFILE, (wanted, hard))
