"""Lets the emulator have enough open files. A shell of macOS allows 256, and the proxy alone needs more for the demo's stack."""

import resource

# Not the hard limit: on macOS that is infinite, and a soft limit above 10,240 can be refused.
ENOUGH = 8192
# The proxy has about 330 open files in the demo, and 600 in a test. When it can open no more, calls hang for minutes.
LEAST = 1000


def raise_limit() -> None:
    """Raises the soft limit of this process, which has the clients. The parts of the emulator inherit it. Exits if the hard limit is too low."""
    soft, hard = resource.getrlimit(resource.RLIMIT_NOFILE)
    wanted = ENOUGH if hard == resource.RLIM_INFINITY else min(ENOUGH, hard)
    if wanted < LEAST:
        raise SystemExit(f"The hard limit of open files is {hard} (ulimit -Hn), and the emulator needs at least {LEAST}.\n"
                         "If you have lowered it with `ulimit -n`, open a new shell. Otherwise raise the limit `nofile` of your user or container.")
    if soft != resource.RLIM_INFINITY and soft < wanted:
        resource.setrlimit(resource.RLIMIT_NOFILE, (wanted, hard))
