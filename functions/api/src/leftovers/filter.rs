//! Which leftovers a question is about. The installation applies this before it cuts its answer.

use ebb_engine::stored::list::{Entry, Kind};
use ebb_model::id::names::MAX_STACK_NAME;
use ebb_model::json::is_default;
use ebb_model::log_groups::LOG_GROUP;
use ebb_model::text::glob;
use ebb_model::{Instant, Result, RunResult};
use globset::GlobSet;
use serde::{Deserialize, Serialize};

use crate::query::{Leftover, Leftovers};

#[serde_with::apply(_ => #[serde(skip_serializing_if = "is_default")])]
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct LeftoverFilter {
    /// The name of a stack, or a pattern with `*` and `?`.
    pub stacks: Option<String>,
    /// Only what was left at this time or earlier.
    pub left_until: Option<Instant>,
    /// `logGroup` also means a log group that its template retains.
    pub kinds: Vec<Kind>,
    /// Names in AWS, construct paths or logical IDs.
    pub names: Vec<String>,
}

/// The stacks that a filter means.
pub struct StackPattern(Option<GlobSet>);

impl StackPattern {
    /// Says whether the pattern matches the stack. Without a pattern, every stack matches.
    pub fn has(&self, stack: &str) -> bool {
        self.0.as_ref().is_none_or(|pattern| pattern.is_match(stack))
    }
}

impl LeftoverFilter {
    /// Compiles the filter's name or pattern of stacks, and refuses one that is malformed or too long.
    pub fn stack_pattern(&self) -> Result<StackPattern> {
        // Its start becomes a part of an S3 key.
        if self.stacks.as_ref().is_some_and(|pattern| pattern.len() > MAX_STACK_NAME) {
            return Err(RunResult::InvalidRequest.because(format!("STACK can have at most {MAX_STACK_NAME} characters")));
        }
        let pattern = self.stacks.as_ref().map(|pattern| glob::exact(std::slice::from_ref(pattern))).transpose();
        pattern
            .map(StackPattern)
            .map_err(|_| RunResult::InvalidRequest.because("STACK must be a name, or a pattern with * and ?"))
    }

    /// How the name of each of its stacks begins.
    pub fn start_of_stacks(&self) -> &str {
        let pattern = self.stacks.as_deref().unwrap_or_default();
        pattern.split(['*', '?', '[', '{', '\\']).next().unwrap_or_default()
    }

    /// Removes from the answer what the filter does not mean, and counts what only its age or its kind hides.
    pub fn apply(&self, answer: &mut Leftovers) -> Result<()> {
        let stacks = self.stack_pattern()?;
        answer.leftovers.retain(|left| stacks.has(&left.stack.stack));
        // A word is an alias, such as an ID without its hash, only if it is the name of no entry.
        let is_called = |left: &Leftover, name: &str| left.entry.named().has_name(&left.stack.stack, name.trim());
        let (names, aliases): (Vec<&String>, Vec<&String>) =
            self.names.iter().partition(|name| answer.leftovers.iter().any(|left| is_called(left, name.as_str())));
        if !self.names.is_empty() {
            answer.leftovers.retain(|left| {
                names.iter().any(|name| is_called(left, name.as_str())) || aliases.iter().any(|alias| left.has_name(alias))
            });
        }
        let all = answer.leftovers.len();
        answer.leftovers.retain(|Leftover { entry, .. }| {
            self.left_until.is_none_or(|time| entry.left_at <= time)
                && (self.kinds.is_empty() || self.kinds.iter().any(|kind| is_of_kind(entry, *kind)))
        });
        answer.hidden += all - answer.leftovers.len();
        Ok(())
    }
}

/// Says whether the entry is of this kind. `LogGroup` means every log group, whatever the kind of its entry is.
fn is_of_kind(entry: &Entry, kind: Kind) -> bool {
    if kind == Kind::LogGroup { entry.resource_type == LOG_GROUP } else { entry.kind == kind }
}

impl Leftover {
    /// Whether `name` is its name in AWS, its construct path, its logical ID or its whole ID.
    pub fn has_name(&self, name: &str) -> bool {
        self.entry.named().answers_to(&self.stack.stack, name.trim()) || self.entry.name_in_run() == name.trim()
    }
}
