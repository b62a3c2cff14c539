//! The paths that public items had in 0.1.0, so that programs which use them keep compiling. New code uses the rooms. Each module
//! here has what has left the module of that name, which re-exports it.

pub(crate) mod of_root {
    pub use crate::base::{crash, fit, json, json_indent, links, nearest, page, reason, run_result, text};
    pub use crate::cdkd::{keys, service_token, unfinished};
    pub use crate::graph::final_snapshot;
    pub use crate::ports::{current, progress, provider};
    pub use crate::record::{leftovers, status};
    pub use crate::stays::neighbours::importers;
    pub use crate::stays::{guardrails, kept, self_protection};
    pub use crate::teardown::{call, output};
    pub use crate::tell::{answer, notification, payload, schedule};

    pub mod client {
        pub use crate::request::PLAN_PREFIX;
        pub use crate::tell::client::*;
    }

    pub mod identity {
        pub use crate::cdkd::identity::*;
        pub use crate::stays::rule::Id;
    }

    pub mod neighbours {
        pub use super::{identity, state_summary};
        pub use crate::stays::neighbours::*;
    }

    pub mod plan {
        pub use crate::stays::neighbours::{Need, Neighbour};
        pub use crate::stays::rule::{keep_key, keep_needed, needed_keys, own_keys};
        pub use crate::teardown::plan::*;

        pub mod disposition {
            pub use crate::graph::fate::{Fate, Retention};
            pub use crate::teardown::plan::disposition::*;
        }
    }

    pub mod run {
        pub use crate::base::execution::{ExecutionArn, is_run_id, run_id};
        pub use crate::request::run::*;
    }

    pub mod state {
        pub use crate::base::members::Members;
        pub use crate::cdkd::state::*;
    }

    pub mod state_summary {
        pub use crate::cdkd::owner::owner_of;
        pub use crate::stays::neighbours::state_summary::*;
    }

    pub mod wave {
        pub use crate::ports::Span;
        pub use crate::record::wave::*;
    }
}

pub(crate) mod of_compat {
    pub use crate::base::compatibility::Compatibility;
}

pub(crate) mod of_ports {
    pub use ebb_types::is_custom_resource;

    pub use crate::base::clock::{Clock, Millis};
    pub use crate::cdkd::resource::{ProvisionedBy, Resource, is_masked};
}

pub(crate) mod of_provider {
    pub use ebb_types::is_custom_resource;

    pub use crate::cdkd::resource::{
        Masked, ProvisionedBy, Resource, holds_mask, is_masked, is_placeholder, is_true, names_cluster,
    };
}

pub(crate) mod of_request {
    pub use crate::base::names::{
        account_of_role, check_prefix, is_account, is_bucket_name, is_region, is_role_arn, is_stack_name,
    };
}

pub(crate) mod of_sweep {
    pub use crate::base::age::in_words;
    pub use crate::cdkd::deployment::{self, Deployment};
    pub use crate::cdkd::tag_values::{TagValues, ValueHash};
}

pub(crate) mod of_sweep_request {
    pub use crate::request::MAX_STACKS;
}

pub(crate) mod of_tree {
    pub use crate::stays::neighbours::read::Read;
}
