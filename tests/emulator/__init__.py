"""Emulates AWS on this machine, for tests and the demo. See `emulator.Emulator`."""

import gc

from .clock import mend_sleep
from .emulator import Emulator
from .speed import headers
from .until import until

__all__ = ["Emulator", "until"]

# The models of AWS services are millions of objects that stay. By default, Python would search them for garbage again and again.
gc.set_threshold(100_000)
headers.apply()
mend_sleep()
