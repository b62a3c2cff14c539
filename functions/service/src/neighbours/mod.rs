//! Reads the neighbours of a run, which are the other stacks under all prefixes of the bucket, and compares those that matter
//! with the run's stacks. [`ebb_engine::neighbours`] says what follows.
//!
//! For example, `Data` is torn down among 200 other stacks. Their summaries in the index show that only `Api` may name one of its
//! resources, so only that state is fetched. A function of `Api` has the name of a table in its environment. The findings then
//! say that the table is retained for `Api`.
//!
//! If a folder cannot be listed, the states under the prefix in cdkd's registry marker are still read, so that a copy of the
//! stack there is found. All data is then retained. While the bucket does not answer, the run tries again and deletes nothing.

use std::collections::BTreeMap;

use ebb_engine::lock::Reading;
use ebb_engine::log_groups::named::NamedLogs;
use ebb_engine::needs::between::How;
use ebb_engine::neighbours::all_lists::AllLists;
use ebb_engine::neighbours::importers::{imports_in_text, imports_of_unparsed, not_known};
use ebb_engine::neighbours::{Claims, DataKeys, NeighbourData, NeighbourVerdict, Overlap, Seen, Use, shown_prefix};
use ebb_engine::retention::causes::doubts;
use ebb_engine::stored::record::Exports;
use ebb_engine::{Guardrails, Node, RunRecord, StateSummary, neighbours};
use ebb_model::cdkd::state::Import;
use ebb_model::request::label::ShortNames;
use ebb_model::{
    Bucket, BucketErrorKind, Caution, Clock, Instant, Layout, Result, Run, RunError, RunResult, Scope, StackKey, StackRef,
    StateDoc, root_of, text,
};
use ebb_store::cdkd::prefixes::{AllStates, Prefixes};
use ebb_store::cdkd::state_file;
use ebb_store::keeps::check_kept;
use ebb_store::{Content, IndexedState, StateIndex, at_once};

use self::log_groups::{named_logs, retain_named_logs};

mod bad_states;
mod failed_pushes;
mod journals;
pub(crate) mod log_groups;
mod others;

pub(crate) use others::Others;

const TO_ANSWER: &str = "Let Ebb read it, or add its folder to the parameter IgnorePrefixes";

/// The states of the nested stacks that stay when the run ends, by stack.
pub(crate) type Inside = BTreeMap<String, StateDoc>;

#[derive(Debug, Default)]
pub(crate) struct NeighbourFindings {
    pub(crate) verdict: NeighbourVerdict,
    pub(crate) log_groups: NamedLogs,
    names_of_others: ShortNames,
    /// Empty in a dry run.
    pub(crate) data_keys: DataKeys,
    /// The states of the neighbours, each with its prefix. Empty in a run for leftovers.
    pub(crate) states: Vec<(String, IndexedState)>,
}

#[derive(Clone, Copy)]
pub(crate) struct Neighbourhood<'a> {
    pub(crate) bucket: &'a dyn Bucket,
    pub(crate) clock: &'a dyn Clock,
    pub(crate) index: &'a StateIndex,
    pub(crate) guardrails: &'a Guardrails,
    pub(crate) run: &'a Run,
}

#[derive(Default)]
struct Comparison {
    overlap: Overlap,
    imports: Vec<Import>,
    is_parsed: bool,
    recorded_name: Option<String>,
    warning: Option<String>,
    deployed_at: Option<Instant>,
    data: NeighbourData,
}

impl NeighbourFindings {
    /// Writes into the record the warnings, and the names that they and the reasons use.
    pub(crate) fn note(&self, record: &mut RunRecord) {
        for warning in &self.verdict.warnings {
            record.warn(Caution::OtherStack, warning);
        }
        record.traces.names_of_others.include(&self.names_of_others);
    }
}

impl Neighbourhood<'_> {
    /// Returns the states of the run's neighbours under all prefixes. For a run of leftovers, they include those of its own
    /// stack.
    pub(crate) async fn states(self) -> Result<AllStates> {
        let Neighbourhood { bucket, index, guardrails, run, .. } = self;
        let key = run.key();
        let is_own = |other: &StackRef| other.region == run.region && run.deletes_state_of(&other.stack);
        Prefixes { bucket, index, key: &key, ignored: &guardrails.ignored_prefixes }.states(is_own).await.map_err(|error| {
            let message = format!("Ebb does not know whether other stacks use {}: {error}", text::display(&run.stack));
            RunError::from(error).run_result.because(message)
        })
    }

    /// Reads the lists of leftovers of the whole bucket, and notes which of them cannot be read.
    pub(crate) async fn lists(self) -> Result<AllLists> {
        Ok(AllLists::new(self.index.leftovers.with_unreadable(self.bucket).await?))
    }

    /// Checks all neighbours. `nodes` are the resources that are left. Refuses the run if the verdict does, or if a state cannot
    /// be read.
    pub(crate) async fn judge(
        self,
        all: &AllStates,
        nodes: &[Node],
        exports: &Exports,
        inside: &Inside,
    ) -> Result<NeighbourFindings> {
        let run = self.run;
        let scope = run.scope();
        let has_all_states = all.is_whole();
        let mut states = Vec::from_iter(&all.states);
        let mut warnings = Vec::new();
        let mut unread = all.unread.clone();
        let claims = &Claims::from_nodes(nodes, &run.region, &exports.ids).in_account(&run.account).with_outputs(exports);
        // A legacy state of the same stack without a region belongs to the run.
        states.retain(|(prefix, IndexedState { listed, content })| {
            let is_of_stack =
                *prefix == run.prefix && listed.legacy && listed.stack == run.stack && run.deletes_state_of(&listed.stack);
            !(is_of_stack && listed.region.as_ref().is_none_or(|region| *region == run.region))
                || matches!(content, Content::Streamed(_) | Content::Withheld(_))
        });
        let log_groups = named_logs(states.iter().map(|(_, state)| state));
        // A sweep judges thousands of lists, so it skips the states that have nothing to do with one. Such a state matters only to
        // show that a former user is readable while others are not, or if it protects a stack in `goesWith`.
        if scope == Scope::Leftovers && has_all_states && run.goes_with.is_empty() {
            states.retain(|(_, state)| may_overlap(claims, state));
        }
        let checks: Vec<_> = states.iter().map(|(prefix, state)| self.see(claims, prefix, state)).collect();
        let mut seen = Vec::with_capacity(states.len());
        for ((prefix, _), answer) in states.iter().zip(at_once(checks).await) {
            let (neighbour, warning) = answer.map_err(|why| self.not_known(prefix, &why))?;
            seen.push(neighbour);
            warnings.extend(warning);
        }
        seen.extend(inside.iter().map(|(stack, doc)| Seen {
            prefix: run.prefix.clone(),
            stack: stack.clone(),
            region: Some(run.region.clone()),
            overlap: claims.overlap(doc, &run.region),
            data: self.data_of(claims, &run.key().sibling(stack), doc),
            is_parsed: true,
            is_inside: true,
            ..Seen::default()
        }));
        let journals = self.read_journals(&all.journals, exports, &mut warnings, &mut unread).await?;
        seen.extend(self.see_journals(claims, &journals).await?);
        let mut verdict = if scope == Scope::Leftovers {
            let mut verdict = neighbours::judge_leftovers(run, nodes, &seen);
            verdict.users = Some(neighbours::Users::among(&seen, &verdict, &run.prefix, has_all_states));
            retain_named_logs(&mut verdict, nodes, &log_groups, &run.region);
            journals::retain_leftovers(self, &mut verdict, claims, &journals).await?;
            verdict
        } else {
            neighbours::judge(run, nodes, exports, &seen)?
        };
        if let Some(why) = unread.first() {
            verdict.unanswered = doubts::all_data(nodes, &format!("{why}, and stacks there may need it. {TO_ANSWER}"));
        }
        verdict.warnings.extend(warnings);
        for why in unread {
            verdict.warnings.push(format!("{why}, so it retains all data, and does not know what else stacks there need"));
        }
        let names_of_others = neighbours::names_of_others(nodes, &seen);
        let mut data_keys = DataKeys::default();
        for neighbour in seen {
            data_keys.add(nodes, neighbour.data);
        }
        let states = if scope == Scope::Leftovers { Vec::new() } else { all.states.clone() };
        Ok(NeighbourFindings { verdict, log_groups, names_of_others, data_keys, states })
    }

    /// Returns the data in a neighbour's state that needs keys of the run, or nothing in a dry run. Only a run that may write
    /// marks needs it.
    fn data_of(self, claims: &Claims, key: &StackKey, doc: &StateDoc) -> NeighbourData {
        if self.run.dry_run { NeighbourData::default() } else { NeighbourData::from_state(&claims.needable, self.run, key, doc) }
    }

    /// Returns the error for a neighbour under `prefix` that cannot be read, with advice on `IgnorePrefixes` where that may help.
    pub(crate) fn not_known(self, prefix: &str, why: &RunError) -> RunError {
        let mut run_error = not_known(&format!("others use {}", text::display(&self.run.stack)), why);
        if prefix != self.run.prefix && prefix != self.guardrails.default_prefix && why.run_result != RunResult::Error {
            let prefix = shown_prefix(prefix);
            run_error.message +=
                &format!(". If {prefix} has no deployed stacks, Ebb's administrator adds it to the parameter IgnorePrefixes");
        }
        run_error
    }

    /// What one state has to do with the run, and a warning about it.
    pub(crate) async fn see(self, claims: &Claims, prefix: &str, state: &IndexedState) -> Result<(Seen, Option<String>)> {
        let listed = &state.listed;
        // Like cdkd, Ebb takes a state without a region for one of the run's region.
        let key = StackKey::new(prefix, &listed.stack, listed.region.as_deref().unwrap_or(&self.run.region));
        let (answer, goes_too) = tokio::try_join!(self.check_state(claims, &key, state), self.goes_too(&key))?;
        let protection = self.guardrails.protection(&listed.stack, state.summary().unwrap_or(&StateSummary::default()));
        let Comparison { overlap, imports, is_parsed, recorded_name, warning, deployed_at, data } = answer;
        let (StackKey { prefix, stack, .. }, region) = (key, listed.region.clone());
        let protection = protection.map(|protection| protection.to_string());
        let is_prefix_of_app = prefix == self.guardrails.default_prefix;
        Ok((
            Seen {
                prefix,
                is_prefix_of_app,
                stack,
                recorded_name,
                region,
                imports,
                overlap,
                is_parsed,
                protection,
                goes_too,
                deployed_at,
                data,
                ..Seen::default()
            },
            warning,
        ))
    }

    /// Whether the request names the stack in `goesWith`, and a request could tear it down.
    async fn goes_too(self, key: &StackKey) -> Result<bool> {
        let is_allowed = || self.guardrails.check_stack(&key.stack).and(self.guardrails.check_region(&key.region)).is_ok();
        let is_named = self.run.goes_with(key) && is_allowed() && !self.is_kept(key).await?;
        Ok(is_named && Box::pin(state_file::tree::goes_with_root(self.bucket, self.run, key)).await?)
    }

    /// Says whether a keep protects the stack, or the outermost stack that contains it.
    pub(crate) async fn is_kept(self, key: &StackKey) -> Result<bool> {
        match check_kept(self.bucket, self.clock, &key.sibling(root_of(&key.stack))).await {
            Err(kept) if kept.run_result == RunResult::Refused => Ok(true),
            answer => answer.map(|()| false),
        }
    }

    /// Compares one neighbour's state with the run's resources. It fetches a state with a summary only if that may overlap.
    async fn check_state(self, claims: &Claims, key: &StackKey, state: &IndexedState) -> Result<Comparison> {
        let summary = match &state.content {
            Content::Withheld(why) => return self.withheld(key, &state.listed.key, why).await,
            Content::Streamed(outline) => return self.streamed(claims, &state.listed.key, outline).await,
            Content::Unparsed(body) => return unparsed(claims, &state.listed.key, body, &key.region),
            Content::Summary(entry) => &entry.summary,
        };
        let imports = summary.imports.clone();
        if !may_overlap(claims, state) {
            return Ok(Comparison { imports, is_parsed: true, ..Comparison::default() });
        }
        // The lock is read before the state. If the neighbour's teardown ends in between, the state already shows its result.
        let may_share = state.listed.region.is_none() || claims.may_share(summary);
        let may_give_up = self.run.scope() == Scope::Stack && may_share;
        let is_torn_down = may_give_up && self.is_torn_down(key).await?;
        // The index contains only hashes, so the state decides. For a shared resource, the listing's ETag is not enough: it is
        // older than the reading of the lock, and does not show when the state was written, which decides an adoption.
        let object =
            if may_share { self.bucket.get(&state.listed.key).await? } else { self.index.object(self.bucket, state).await? };
        let Some(object) = object else {
            return Ok(Comparison::default());
        };
        let layout = if state.listed.legacy { Layout::Legacy } else { Layout::Regional };
        let Ok(doc) = StateDoc::parse_to_read(&object.body, layout) else {
            return unparsed(claims, &state.listed.key, &object.body, &key.region);
        };
        let mut overlap = claims.overlap(&doc, &key.region);
        if is_torn_down {
            let given_up = doc.given_up();
            overlap.shared.retain(|_, row| !given_up.contains(row));
        }
        let state_keys = object.kms_key.iter().flat_map(|kms_key| claims.needable.keys(kms_key, &self.run.bucket_region));
        overlap.needs.extend(state_keys.map(|id| (id, Use::without_user(How::StateKey))));
        let deployed_at = state_file::deployed_at(&object).or(doc.last_modified());
        let names_a_key = overlap.needs.values().any(|found| found.how >= How::DataKey);
        let data = if names_a_key { self.data_of(claims, key, &doc) } else { NeighbourData::default() };
        Ok(Comparison { overlap, imports, is_parsed: true, recorded_name: doc.stack_name(), warning: None, deployed_at, data })
    }

    /// Whether a teardown of the stack is running. Only then does the stack give up the resources that its state marks.
    async fn is_torn_down(self, key: &StackKey) -> Result<bool> {
        match self.bucket.get(&key.lock()).await {
            // Under another prefix, Ebb may be allowed to read only the states.
            Err(error) if error.kind == BucketErrorKind::Denied && key.prefix != self.run.prefix => Ok(false),
            lock => Ok(lock?.is_some_and(|lock| Reading::parse(&lock.body).is_of_a_teardown(self.clock.now(), lock.date))),
        }
    }
}

/// Whether Ebb has to read the state to compare it. The hashes of a summary contain the region, which the oldest states do not have.
pub(crate) fn may_overlap(claims: &Claims, state: &IndexedState) -> bool {
    state.listed.region.is_none() || state.summary().is_none_or(|summary| claims.may_overlap(summary))
}

/// Searches a state that fails a check of structure.
fn unparsed(claims: &Claims, key: &str, body: &[u8], region: &str) -> Result<Comparison> {
    let imports = imports_of_unparsed(body).map_err(|why| why.run_result.because(format!("{key}: {}", why.message)))?;
    let warning = imports.as_ref().err().map(|why| {
        text::display(&format!("Ebb could not parse {key}, so it only searched the text for shared resources: {why}"))
    });
    let overlap = claims.search_body(body, region);
    Ok(Comparison { overlap, imports: imports.unwrap_or_else(|_| imports_in_text(body)), warning, ..Comparison::default() })
}
