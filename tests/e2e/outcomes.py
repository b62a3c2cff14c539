"""The common ends of a teardown, as `outcome` and `error` of `app.py` return them."""

DELETED = ("SUCCEEDED", "Deleted")
DONE = ("SUCCEEDED", "LeftoversDeleted")
PARTIAL = ("FAILED", "Partial")
REFUSED = ("FAILED", "Refused")
