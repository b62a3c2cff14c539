//! What the input of a teardown asks for. The simulation reads it from the execution, not from what Ebb makes of it.

use serde_json::Value;

use super::executions::{ACCOUNT, Kind};
use super::world::{RunName, Sim};

/// The input of a teardown.
#[derive(Clone, Debug, Default)]
pub struct Asked(pub Value);

impl Asked {
    /// The input of the execution that owns `run`. Empty if there is none.
    pub fn by(sim: &Sim, run: &RunName) -> Asked {
        let arn = run.owner.split_once(':').and_then(|(_, rest)| {
            let (region, rest) = rest.split_once('/')?;
            Some(format!("arn:aws:states:{region}:{ACCOUNT}:execution:{}", rest.replacen('/', ":", 1)))
        });
        let executions = sim.executions.all();
        let found = executions.iter().find(|execution| execution.kind == Kind::Teardown && Some(&execution.arn) == arn.as_ref());
        Asked(found.map(|execution| execution.input.clone()).unwrap_or_default())
    }

    /// Whether an option is on.
    pub fn has(&self, option: &str) -> bool {
        self.0[option] == true
    }

    /// Whether `retainResources` names the resource `stack/LogicalId`, or a nested stack around it.
    pub fn retains(&self, id: &str) -> bool {
        let is_within =
            |nested: &str| id.strip_prefix(&nested.replacen('/', "~", 1)).is_some_and(|rest| rest.starts_with(['/', '~']));
        self.ids("retainResources").any(|named| named == id || is_within(&named))
    }

    /// Whether `confirmResources` names the resource `stack/LogicalId`.
    pub fn confirms(&self, id: &str) -> bool {
        self.ids("confirmResources").any(|named| named == id)
    }

    fn ids(&self, list: &str) -> impl Iterator<Item = String> {
        let stack = self.0["stack"].as_str().unwrap_or_default();
        let ids = self.0[list].as_array().into_iter().flatten().filter_map(Value::as_str);
        ids.map(move |id| if id.contains('/') { id.to_owned() } else { format!("{stack}/{id}") })
    }
}
