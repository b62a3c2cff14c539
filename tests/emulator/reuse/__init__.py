"""Empties a running emulator for the next test, which takes a fraction of the time of a start.

To forget the data is not enough: an execution or a function that still runs would call the next test's account. So the proxy first lets
no more calls in (`door`). Then each engine ends its work, waits for its threads, and forgets its data (`in_strict`, `in_ministack`).
`reset` has the order. If anything still runs after that, `Emulator.reset` starts new processes.
"""
