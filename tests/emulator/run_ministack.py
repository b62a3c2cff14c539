"""Runs MiniStack: `python -m emulator.run_ministack`. The installed package stays as it is."""

import functools

import botocore.session
from ministack import app
from ministack.core import router

from . import (
    ministack_connections,
    ministack_context,
    ministack_copies,
    ministack_dates,
    ministack_emails,
    ministack_fixes,
    ministack_listeners,
    ministack_memory,
    ministack_races,
    ministack_refusals,
    ministack_sharing,
    ministack_traces,
    ministack_types,
)
from .reuse import in_ministack as reuse
from .speed import in_ministack as speed
from .status import in_ministack as status

# To name a service that it does not have, MiniStack would read the models of all services, which takes seconds.
router._KNOWN_AWS_SERVICE_NAMES = frozenset(botocore.session.get_session().get_available_services())
# It would make a new session for each model.
botocore.session.get_session = functools.cache(botocore.session.get_session)

ministack_fixes.apply()
ministack_refusals.apply()
ministack_context.apply()
ministack_copies.apply()
ministack_dates.apply()
ministack_emails.apply()
ministack_listeners.apply()
ministack_sharing.apply()
ministack_traces.apply()
ministack_types.apply()
speed.apply()
ministack_races.apply()
ministack_connections.apply()
reuse.apply()
ministack_memory.apply()  # after reuse, whose page it watches
status.apply()

app.main()
