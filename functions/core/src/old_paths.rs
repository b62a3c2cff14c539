//! The paths that public items had in 0.1.0. Programs that use them keep compiling. New code uses the rooms.

#[doc(hidden)]
pub(crate) mod of_root {
    pub use crate::base::{crash, fit, json, json_indent, links, nearest, page, reason, run_result, text};
    pub use crate::cdkd::{keys, service_token, state, unfinished};
    pub use crate::graph::final_snapshot;
    pub use crate::ports::{current, progress, provider};
    pub use crate::record::{leftovers, status, wave};
    pub use crate::request::run;
    pub use crate::stays::neighbours::{identity, importers, state_summary};
    pub use crate::stays::{guardrails, kept, neighbours, self_protection};
    pub use crate::teardown::{call, output, plan};
    pub use crate::tell::{answer, client, notification, payload, schedule};
}
