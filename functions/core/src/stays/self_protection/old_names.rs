//! What follows `{app}-` in the names of an installation with `CompatibleWith=cfb42a1`. `infra/compat/templates.py` gives these
//! names.

pub(crate) const ROLES: [&str; 10] = [
    "planner",
    "worker",
    "lock-keeper",
    "finalizer",
    "teardown-machine",
    "keeper-machine",
    "sweep-machine",
    "drive-machine",
    "announce-machine",
    "trigger",
];

pub(crate) const POLICIES: [&str; 9] = [
    "delete-analytics",
    "delete-applications",
    "delete-compute",
    "delete-edge",
    "delete-identity",
    "delete-more",
    "delete-network",
    "delete-operations",
    "delete-storage",
];
