//! What released versions offered and Ebb itself no longer uses: old paths, old names, and functions without a caller. They stay so
//! that programs which use them keep compiling. Each module here has what has left the module of that name, which re-exports it.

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

pub(crate) mod of_call {
    use crate::teardown::call::check;
    use crate::{Context, Preflight, Provider, Resource};

    /// Checks whether something would refuse the delete. Reads only.
    pub async fn preflight(provider: &dyn Provider, resource: &Resource, ctx: &Context<'_>) -> Preflight {
        check(provider, resource, ctx).await.preflight
    }
}

pub(crate) mod of_disposition {
    pub use crate::stays::causes::disposition::Reasons as Marks;
    use crate::stays::causes::disposition::{Reasons, decide_with_marks};
    use crate::stays::marks::Spared;
    use crate::{Node, Run};

    /// Gives each node its fate, before the first plan. `marks` has to cover the nodes that [`crate::stays::causes::disposition::released`] returns.
    pub fn decide(nodes: &mut [Node], run: &Run, marks: &Reasons) {
        decide_with_requests(nodes, run, marks, &Reasons::new());
    }

    /// Like [`decide`]. `requested` has what earlier choices retain.
    pub fn decide_with_requests(nodes: &mut [Node], run: &Run, marks: &Reasons, requested: &Reasons) {
        let marks = Spared { released: marks.clone(), requested: requested.clone(), ..Spared::default() };
        decide_with_marks(nodes, run, &marks, &Reasons::new());
    }
}

/// These read only the events in the index. A teardown reads all of [`crate::cdkd::history`].
pub(crate) mod of_events {
    use std::collections::BTreeMap;

    use serde_json::Value;

    use crate::base::json;
    use crate::cdkd::history::{History, PastRun};
    use crate::record::leftovers::{Address, Behind};
    use crate::{Node, Row, StateDoc};

    /// A resource that no state records.
    #[derive(Clone, Debug, PartialEq)]
    pub struct Dropped {
        pub stack: String,
        pub row: Row,
        pub why: &'static str,
    }

    /// The runs of the stack's present life that can have dropped a resource, the oldest first. One deployment that succeeded has not.
    pub fn runs_that_may_drop(index: &[u8]) -> Vec<String> {
        let runs: Vec<Value> = json::member(index, "runs").unwrap_or_default();
        let life = runs.iter().take_while(|run| !(run["command"] == "destroy" && run["result"] == "SUCCEEDED"));
        let deployments: Vec<&Value> = life.filter(|run| run["command"] != "destroy").collect();
        if deployments.len() < 2 && deployments.iter().all(|run| run["result"] == "SUCCEEDED") {
            return Vec::new();
        }
        deployments.iter().rev().filter_map(|run| Some(run["runId"].as_str()?.to_owned())).collect()
    }

    /// The candidates that the streams of these runs name by their IDs. Only AWS can tell which of them exist.
    pub fn dropped<'a>(streams: impl IntoIterator<Item = &'a [u8]>, states: &BTreeMap<&str, &StateDoc>) -> Vec<Dropped> {
        let runs: Vec<PastRun> = streams.into_iter().map(|stream| PastRun::parse("", 0, stream)).collect();
        let named = History::of(states, &runs, None).candidates().into_iter().filter(|seen| seen.row.physical_id.is_some());
        named.map(|seen| Dropped { why: seen.last_seen.why(), stack: seen.stack, row: seen.row }).collect()
    }

    impl From<Dropped> for Behind {
        fn from(Dropped { stack, row, why }: Dropped) -> Behind {
            let Address { id, resource_type, physical_id } = Address::of(&Node::new(&stack, row));
            Behind { id, resource_type, physical_id, why: why.to_owned() }
        }
    }

    #[cfg(test)]
    mod tests {
        use serde_json::json;

        use super::*;

        #[test]
        fn only_the_runs_of_the_present_life_are_read_and_a_single_good_one_is_not() {
            let read = |runs: &[(&str, &str, &str)]| {
                let runs = runs.iter().map(|(id, command, result)| json!({"runId": id, "command": command, "result": result}));
                runs_that_may_drop(json!({"runs": Vec::from_iter(runs)}).to_string().as_bytes())
            };
            let (first, end) = (("1", "deploy", "FAILED"), ("2", "destroy", "SUCCEEDED"));
            assert!(read(&[("3", "deploy", "SUCCEEDED"), end, first]).is_empty());
            assert_eq!(
                read(&[("5", "deploy", "SUCCEEDED"), ("4", "destroy", "FAILED"), ("3", "deploy", "SUCCEEDED"), end, first]),
                ["3", "5"]
            );
            assert_eq!(read(&[first]), ["1"]);
            assert!(runs_that_may_drop(b"{").is_empty());
        }
    }
}

pub(crate) mod of_leftovers {
    pub use crate::record::leftovers::{LeftoversOfRun as Listed, WhyEntryStays as Bar, WhyLogsStay as Keep};
}

pub(crate) mod of_plan {
    pub use crate::stays::causes::leftovers::retain_for_states as keep_leftovers;
    pub use crate::stays::causes::needed::retain_for_others as keep_for_others;
}

pub(crate) mod of_schedule {
    pub use crate::tell::schedule::ListedSchedule as Listed;
}

pub(crate) mod of_stays_leftovers {
    pub use crate::stays::leftovers::ChosenLeftovers as Choice;
}

pub(crate) mod of_rule {
    use std::collections::BTreeMap;

    use crate::stays::rule::{Ending, Links, key_holders, retain_with_survivors};
    use crate::{Graph, Millis, ResourceRecord, Run, RunRecord};

    /// Retains the key or the secret `stack/LogicalId` for data that stays, unless it is settled already.
    pub fn keep_key(resources: &mut BTreeMap<String, ResourceRecord>, id: &str, why: &str, now: Millis) {
        let mut record = RunRecord { resources: std::mem::take(resources), at: now, ..RunRecord::default() };
        Ending::FOR_DATA.give(&mut record, id, why);
        *resources = record.resources;
    }

    /// Retains what stays with retained resources, with final snapshots and with automated backups. Repeating it is harmless.
    pub fn keep_needed(run: &Run, graph: &Graph, resources: &mut BTreeMap<String, ResourceRecord>, now: Millis) {
        let mut record = RunRecord { run: run.clone(), resources: std::mem::take(resources), at: now, ..RunRecord::default() };
        retain_with_survivors(&mut record, &Links::of(graph, &run.region));
        *resources = record.resources;
    }

    /// The IDs and aliases of the keys that data needs after this run, when no state shows that any more. Each has its reason.
    pub fn needed_keys(record: &RunRecord, graph: &Graph) -> BTreeMap<String, String> {
        key_holders(record, graph).into_iter().filter_map(|(id, mut holders)| Some((id, holders.pop()?.why))).collect()
    }
}

pub(crate) mod of_terms {
    use crate::sweep::Location;
    use crate::sweep::terms::chosen_in_words;

    /// What the locations choose, such as `all stacks that were last deployed more than 3 minutes ago`.
    pub fn selection_in_words(locations: &[Location]) -> String {
        chosen_in_words(locations, false)
    }
}

pub(crate) mod of_unfinished {
    use crate::{Refusal, RunError};

    /// Whether [`crate::cdkd::unfinished::refusal`] made this error. Its result is that of a guardrail, but nobody wants such a stack to stay.
    pub fn is_refusal(run_error: &RunError) -> bool {
        run_error.is(Refusal::NeedsCdkd)
    }
}

impl crate::StateDoc {
    pub fn refuse_protected(&self, remove_protection: bool) -> crate::Result<()> {
        if remove_protection || !self.has_termination_protection() {
            return Ok(());
        }
        Err(crate::cdkd::state::termination_protected("the stack"))
    }
}

impl crate::RunRecord {
    pub fn kept_keys_in<'a>(&'a self, stack: &'a str) -> impl Iterator<Item = &'a str> {
        self.retained_keys_in(stack)
    }
}

impl crate::record::leftovers::Traces {
    pub fn keep_logs(&mut self, why: &of_leftovers::Keep, is_retained: impl Fn(&str) -> bool) {
        self.retain_logs(why, is_retained);
    }

    pub fn keep_logs_of_others(&mut self, others: &crate::record::leftovers::NamedLogs, region: &str) {
        self.retain_logs_of_others(others, region);
    }
}
