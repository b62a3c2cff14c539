"""`History`, and the steps of which it consists."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

from .assembly import Construct

EVERYTHING = ("--delete-data", "--delete-retained")


@dataclass(frozen=True)
class Push:
    """`cdkd deploy`, after `cdkd force-unlock` if a cancelled job has left its lock."""

    constructs: Sequence[Construct]
    # Deploys the preview's second stack. All other steps concern the first.
    to_other: bool = False
    # An earlier step has left a resource whose name this one needs. Some versions of cdkd then fail.
    may_fail: bool = False
    # One more construct, at whose taken name the push fails after it has made the others.
    last: Construct | None = None


@dataclass(frozen=True)
class Fail:
    """A deployment with one more resource, which comes last, and which AWS refuses to create."""

    constructs: Sequence[Construct]
    rolls_back: bool = True


@dataclass(frozen=True)
class Rollback:
    """`cdkd rollback`. Unlike the rollback within a first deployment, it deletes the state."""


@dataclass(frozen=True)
class Cancel:
    """A deployment whose job is cancelled while cdkd waits for one more table, which comes last."""

    constructs: Sequence[Construct]
    table: Construct
    # Whether the call that creates the table has reached AWS.
    is_made: bool = True
    # Whether the run's events have reached the bucket.
    has_events: bool = True


@dataclass(frozen=True)
class Orphan:
    """Lets cdkd take constructs of the last deployment out of the state."""

    constructs: Sequence[Construct]


@dataclass(frozen=True)
class Import:
    """Someone creates the table by hand, adds it to the constructs, and runs `cdkd import`."""

    constructs: Sequence[Construct]
    table: Construct


@dataclass(frozen=True)
class Destroy:
    """`cdkd destroy`."""

    # AWS refuses to delete the stack's parameters.
    fails: bool = False


@dataclass(frozen=True)
class TearDown:
    """`ebb destroy`, as at the end of every history."""


Step = Push | Fail | Rollback | Cancel | Orphan | Import | Destroy | TearDown


@dataclass(frozen=True)
class History:
    name: str
    steps: Sequence[Step]
    # Those of `ebb destroy`.
    flags: tuple[str, ...] = EVERYTHING
    # The teardown may leave no resource, no entry but those of deleted keys, and no warning.
    leaves_nothing: bool = False
    # The events prove that a deployment has dropped each log group, so `ebb leftovers delete` has to delete them.
    loses_log_groups: bool = False

    @property
    def stack(self) -> str:
        return self.name.title().replace("-", "")

    @property
    def other_stack(self) -> str:
        return f"{self.stack}Other"

    @property
    def stacks(self) -> list[str]:
        has_other = any(isinstance(step, Push) and step.to_other for step in self.steps)
        return [self.stack, self.other_stack] if has_other else [self.stack]
