//! Keys of the state bucket (cdkd's layout) and of Ebb's own objects beside it.

use serde::{Deserialize, Serialize};

pub use crate::id::nesting::root_of;

/// The folder of cdkd's registry markers.
pub const REGISTRY_FOLDER: &str = "_cdkd-registry/";

/// A stack in a region. It has one state and one lock.
#[derive(Clone, Debug, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
pub struct StackRef {
    /// The stack's name, `{parent}~{logicalId}` for a nested one.
    pub stack: String,
    pub region: String,
}

/// Where a stack's objects are: prefix, stack and region. With an empty prefix the keys begin with a slash, as cdkd writes them.
#[derive(Clone, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct StackKey {
    pub prefix: String,
    pub stack: String,
    pub region: String,
}

impl StackKey {
    pub fn new(prefix: &str, stack: &str, region: &str) -> Self {
        StackKey { prefix: prefix.into(), stack: stack.into(), region: region.into() }
    }

    /// Returns the key of `name` in the stack's folder: `{prefix}/{stack}/{region}/{name}`.
    fn at(&self, name: &str) -> String {
        format!("{}/{}/{}/{name}", self.prefix, self.stack, self.region)
    }

    pub fn state(&self) -> String {
        self.at("state.json")
    }
    pub fn lock(&self) -> String {
        self.at("lock.json")
    }
    /// Returns the key of the state in the layout without regions.
    pub fn legacy_state(&self) -> String {
        format!("{}/{}/state.json", self.prefix, self.stack)
    }
    /// Returns the key of the lock in the layout without regions.
    pub fn legacy_lock(&self) -> String {
        format!("{}/{}/lock.json", self.prefix, self.stack)
    }
    /// Returns the key of the journal of a failed deploy.
    pub fn rollback_journal(&self) -> String {
        self.at("rollback-journal.json")
    }
    /// Returns the key of the ledger in which cdkd stores the tokens of its creates.
    pub fn create_tokens(&self) -> String {
        self.at("create-tokens.json")
    }
    /// Returns the key of the object with the ID of this lifetime of the stack, from which cdkd makes the names of its resources.
    pub fn stack_instance(&self) -> String {
        self.at("stack-instance.json")
    }
    /// Returns the key of cdkd's list of the resources that the stack has left in AWS, which its next deployment may adopt.
    pub fn retained(&self) -> String {
        self.at("retained.json")
    }
    /// Returns the folder with the stack's files of events and their index.
    pub fn deployments(&self) -> String {
        self.at("deployments/")
    }
    pub fn events(&self, run_id: &str) -> String {
        self.at(&format!("deployments/{run_id}.jsonl"))
    }
    pub fn events_index(&self) -> String {
        self.at("deployments/index.json")
    }
    /// Returns the key of cdkd's index of the exports of all stacks in this prefix and region.
    pub fn exports_index(&self) -> String {
        format!("{}{}/exports.json", self.exports_folder(), self.region)
    }

    /// Returns the folder with the exports indexes of all regions.
    pub fn exports_folder(&self) -> String {
        format!("{}/_index/", self.prefix)
    }
    /// Returns the key of the list of the moves of `cdkd refactor` that have not ended, for all stacks under the prefix.
    pub fn pending_moves(&self) -> String {
        format!("{}/_refactor/pending.json", self.prefix)
    }
    /// Returns the key of cdkd's note of the prefix under which the stack is deployed.
    /// It lies outside all prefixes. A nested stack has its root's.
    pub fn registry_marker(&self) -> String {
        format!("{REGISTRY_FOLDER}{}/{}.json", self.region, root_of(&self.stack))
    }
    /// Returns the key of Ebb's run record. The `.json` and `.html` reports lie next to it.
    pub fn run_record(&self, run_id: &str) -> String {
        format!("ebb/runs/{}.json", self.at(run_id))
    }
    /// The folder with the stack's run records and reports.
    pub fn run_records(&self) -> String {
        format!("ebb/runs/{}", self.at(""))
    }
    /// The folder in which the workers of a run write what they have deleted.
    pub fn results(&self, run_id: &str) -> String {
        format!("ebb/results/{}/", self.at(run_id))
    }
    pub fn report_json(&self, run_id: &str) -> String {
        format!("ebb/runs/{}.report.json", self.at(run_id))
    }
    pub fn report_html(&self, run_id: &str) -> String {
        format!("ebb/runs/{}.report.html", self.at(run_id))
    }
    /// Returns the key of the object that says until when a person keeps the stack. A nested stack is kept with its root.
    pub fn kept(&self) -> String {
        format!("{}{}/{}.json", kept_folder(&self.prefix), root_of(&self.stack), self.region)
    }
    /// Returns the key of the list of what the stack's teardowns have left in AWS.
    pub fn leftovers(&self) -> String {
        format!("{}{}/{}.json", leftovers_folder(&self.prefix), self.stack, self.region)
    }
    /// Returns the folder with the rows of the stack's leftovers: one object for each run that has left some.
    pub fn saved_rows_folder(&self) -> String {
        format!("ebb/rows/{}", self.at(""))
    }

    /// Returns the key of the records that one run has saved for its leftovers.
    pub fn saved_rows(&self, run_id: &str) -> String {
        format!("{}{run_id}.json", self.saved_rows_folder())
    }

    pub fn stack_ref(&self) -> StackRef {
        StackRef { stack: self.stack.clone(), region: self.region.clone() }
    }
    /// The key of another stack with the same prefix and region.
    pub fn sibling(&self, stack: &str) -> StackKey {
        StackKey { stack: stack.into(), ..self.clone() }
    }
}

/// Returns the key of Ebb's index of all states under a prefix.
pub fn states_index(prefix: &str) -> String {
    format!("ebb/index/{prefix}/states.json")
}

/// Returns the key of Ebb's index of all lists of leftovers under a prefix.
pub fn leftovers_index(prefix: &str) -> String {
    format!("ebb/index/{prefix}/leftovers.json")
}

/// Returns the key of the object that says how far Ebb has read what cdkd has retained under a prefix.
pub fn destroyed_index(prefix: &str) -> String {
    format!("ebb/index/{prefix}/destroyed.json")
}

/// A folder with Ebb's own objects for the stacks under a prefix: `runs`, `results` or `sweeps`.
pub fn own_folder(folder: &str, prefix: &str) -> String {
    format!("ebb/{folder}/{prefix}/")
}

/// The folder in which the checks of a sweep share what they have read. It lies among the results, because workers may write only
/// there. The sweep's ID is as deep as that of a run, so the folder of a stopped sweep is deleted with the old history.
pub fn sweep_hints(prefix: &str, sweep_id: &str) -> String {
    format!("{}_sweeps/hints/{sweep_id}/", own_folder("results", prefix))
}

/// Returns the key of the object that says when old history under a prefix was last deleted.
pub fn history_cleaned(prefix: &str) -> String {
    format!("ebb/index/{prefix}/cleaned.json")
}

pub fn leftovers_folder(prefix: &str) -> String {
    own_folder("leftovers", prefix)
}

/// Returns the folder with the keeps of the stacks under a prefix.
pub fn kept_folder(prefix: &str) -> String {
    format!("ebb/kept/{prefix}/")
}

/// Returns the key of the object that says why a KMS key is still needed.
/// `key_id` can be an alias. All prefixes and regions share the folder.
pub fn needed_key(key_id: &str) -> String {
    format!("ebb/needed-keys/{key_id}.txt")
}

/// Returns the key of the mark which says that a teardown has retained a resource for good.
/// `name` identifies it in the region. All prefixes share the folder.
pub fn retained_mark(region: &str, name: &str) -> String {
    format!("ebb/retained/{region}/{}.json", &crate::text::digest(name.as_bytes())[..32])
}

/// Where a custom resource's handler writes its answer. All stacks share the folder, which is not under the prefix.
pub fn custom_resource_response(request_id: &str) -> String {
    format!("custom-resource-responses/{request_id}.json")
}

/// The stack that a state file belongs to, as far as its key tells.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum StateKey {
    /// `{stack}/{region}/state.json`.
    Regional(StackRef),
    /// `{stack}/state.json`. The region is in the file.
    Legacy(String),
}

/// Reads a listed key as cdkd does; `None` for everything that is not a stack's state.
pub fn parse_state_key(prefix: &str, key: &str) -> Option<StateKey> {
    let rest = key.strip_prefix(prefix)?.strip_prefix('/')?;
    match rest.split('/').collect::<Vec<_>>()[..] {
        ["_index", ..] => None,
        [stack, "state.json"] if !stack.is_empty() => Some(StateKey::Legacy(stack.into())),
        [stack, region, "state.json"] if !stack.is_empty() && !region.is_empty() => {
            Some(StateKey::Regional(StackRef { stack: stack.into(), region: region.into() }))
        }
        _ => None,
    }
}

/// Whether cdkd or Ebb keeps this object in the folder of a stack, under any prefix. Some of them outlive the state.
pub fn is_in_stack_folder(key: &str) -> bool {
    const NAMES: [&str; 6] =
        ["retained.json", "deployments/", "rollback-journal.json", "lock.json", "create-tokens.json", "stack-instance.json"];
    key.match_indices('/').any(|(at, _)| {
        NAMES.iter().any(|name| key[at + 1..].starts_with(name)) && key[..at].rsplit('/').next().is_some_and(crate::is_region)
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn with_an_empty_prefix_keys_begin_with_a_slash() {
        assert_eq!(StackKey::new("", "S", "us-east-1").state(), "/S/us-east-1/state.json");
        assert_eq!(StackKey::new("cdkd", "S", "us-east-1").lock(), "cdkd/S/us-east-1/lock.json");
    }

    #[test]
    fn only_keys_of_the_two_layouts_are_keys_of_states() {
        let regional = |s: &str, r: &str| Some(StateKey::Regional(StackRef { stack: s.into(), region: r.into() }));
        assert_eq!(parse_state_key("cdkd", "cdkd/S/us-east-1/state.json"), regional("S", "us-east-1"));
        assert_eq!(parse_state_key("cdkd", "cdkd/S/state.json"), Some(StateKey::Legacy("S".into())));
        assert_eq!(parse_state_key("", "/S/us-east-1/state.json"), regional("S", "us-east-1"));
        for other in
            ["cdkd/state.json", "cdkd/_index/us-east-1/exports.json", "cdkd/S/r/deployments/state.json", "cdkdx/S/state.json"]
        {
            assert_eq!(parse_state_key("cdkd", other), None, "{other}");
        }
    }
}
