"""A night in which someone objects. `test_objecting.py` plays it in three roles, and `make console FLAGS=--test` in a browser."""

from .night import Night, deleting_sweep, installed
from .person import Person

__all__ = ["Night", "Person", "deleting_sweep", "installed"]
