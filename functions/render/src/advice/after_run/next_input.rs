//! Builds the input for the next teardown of a stack from the request of the last one.

use ebb_engine::RunRecord;
use ebb_engine::guardrails::DENIABLE;
use ebb_engine::outcome::NextInput;
use ebb_model::message::Part;
use ebb_model::request::{MAX_ID_BYTES, MAX_IDS, is_resource_id, short_id};
use ebb_model::{Request, Run, RunResult, Scope, Target, WarningKind, text};

/// The last request with more options, or more retained resources. It never has `confirmResources` and `deleteRetained`. Without
/// them a teardown deletes less, and without `retainResources` it would delete more.
#[derive(Clone)]
pub(super) struct NextRequest<'a> {
    run: &'a Run,
    /// Whether the state says what the last request retains.
    is_recorded: bool,
    options: Vec<&'a str>,
    retain: Vec<&'a str>,
    /// Whether `retain` had no room for all resources.
    is_cut: bool,
}

impl<'a> NextRequest<'a> {
    /// Returns the request of a run that has ended with `result`, and notes whether the state has recorded what it retains.
    pub(super) fn after(record: &'a RunRecord, result: RunResult) -> Self {
        let is_written = record.warnings.first_of(WarningKind::StateNotWritten).is_none();
        NextRequest { is_recorded: result == RunResult::Partial && is_written, ..NextRequest::from_run(&record.run) }
    }

    pub(super) fn from_run(run: &'a Run) -> Self {
        let retain = run.retain_resources.iter().map(String::as_str).collect();
        NextRequest { run, is_recorded: false, options: Vec::new(), retain, is_cut: false }
    }

    /// Returns a copy that also switches on the options with these field names.
    pub(super) fn with(&self, options: impl IntoIterator<Item = &'a str>) -> Self {
        NextRequest { options: self.options.iter().copied().chain(options).collect(), ..self.clone() }
    }

    /// Returns a copy that also retains as many of these resources (`stack/LogicalId`) as a request can name, or `None` if that
    /// is none. To make room, it drops the earlier ones if the state has recorded them.
    pub(super) fn retaining(&self, ids: impl Iterator<Item = &'a str>) -> Option<Self> {
        let new: Vec<&str> = ids.map(|id| short_id(&self.run.stack, id)).filter(|id| is_resource_id(id)).collect();
        let fits = |ids: &[&str]| ids.len() <= MAX_IDS && ids.iter().map(|id| id.len()).sum::<usize>() <= MAX_ID_BYTES;
        let needs_room = !fits(&[&self.retain[..], &new].concat());
        let old: &[&str] = if needs_room && self.is_recorded { &[] } else { &self.retain[..] };
        let all = [old, &new].concat();
        let length = (old.len() + 1..=all.len().min(MAX_IDS)).rev().find(|&length| fits(&all[..length]))?;
        Some(NextRequest { retain: all[..length].to_vec(), is_cut: length < all.len(), ..self.clone() })
    }

    /// Returns `the leftovers` or `the stack`, for the effect of an input.
    pub(super) fn subject(&self) -> &'static str {
        if self.run.scope() == Scope::Leftovers { "the leftovers" } else { "the stack" }
    }

    /// Returns the confirmed input with the label `effect`, without `goesWith` and the external ID. Returns `None` if a name in
    /// it is not plain ASCII, because people paste this input.
    pub(super) fn input(&self, effect: &str) -> Option<NextInput> {
        let run = self.run;
        let mut request = Request {
            confirm: Some(run.stack.clone()),
            target: run.target.as_ref().map(Target::without_external_id),
            retain_resources: self.retain.iter().copied().map(str::to_owned).collect(),
            confirm_resources: Vec::new(),
            goes_with: Vec::new(),
            ..run.request()
        };
        request.options.delete_retained = false;
        request.options.switch_on_fields(&self.options);
        // The next input keeps `plan`, so it deletes only what the dry run showed. An input with an option that deletes more
        // has no `plan`, because that plan would refuse it.
        if self.options.iter().all(|option| !DENIABLE.contains(option)) {
            request.plan.clone_from(&run.plan);
        }
        let cut = if self.is_cut { " (as many as one request can name)" } else { "" };
        let retained = if run.options.delete_retained { Part::AddDeleteRetained } else { Part::Text("") };
        let is_plain = |name: &&String| name.is_empty() || text::ascii(name) == **name;
        let is_plain = [&run.stack, &run.region, &run.bucket, &run.prefix].iter().all(is_plain);
        is_plain.then(|| NextInput::new(&format!("{effect}{cut}{retained}"), &request))
    }
}
