//! Rehearses the coming starts of all schedules in the order of time, as if nobody deployed or kept anything, and each teardown
//! succeeded. It passes over a start that can only repeat the one before it.
//!
//! For example, a nightly sweep takes what is older than three days, and a preview is one day old. Tonight's start leaves it.
//! Tomorrow's is passed over, and the one after that chooses it.
//!
//! A scheduled teardown may delete what a sweep would leave, and the rehearsal cannot tell whether it does. Then the starts are
//! rehearsed twice: first as if it deleted nothing, then as if it deleted all. A date on which these differ is not known.

use std::collections::BTreeSet;
use std::ops::Bound;
use std::pin::Pin;
use std::time::Duration;

use ebb_api::list::Next;
use ebb_engine::sweep::select::{ByItself, Problem};
use ebb_engine::sweep::{Location, Sweep};
use ebb_model::time::words::in_utc;
use ebb_model::{Instant, ListedObject, Result, RunError, RunResult, Scope, StackRef, text};

use super::fates::{Fates, left_because};
use super::start::{Start, lateness};
use super::{Found, INCOMPLETE, StoredSchedule};
use crate::forecast::{Backlog, Due, Forecaster, Rehearsal, RehearsedFate, Round, Subject};
use crate::overview::OverviewDeps;
use crate::overview::site::Site;
use crate::sweep::announced::Announcement;

/// No further start is rehearsed after this time. The function has a minute.
const MAX_TIME: Duration = Duration::from_secs(20);
/// A start that is being rehearsed is given up when the call has taken this time.
const LONGEST: Duration = Duration::from_secs(45);

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Subjects {
    Stacks,
    Leftovers,
}

pub(crate) struct Timeline<'a> {
    pub(crate) rehearsal: Rehearsal<'a>,
    pub(crate) fates: Fates,
    /// What is chosen and not yet removed, each with the time of its teardown.
    leaving: Vec<(Instant, Subject)>,
    /// The times of all teardowns.
    teardowns: BTreeSet<Instant>,
    ends_of_keeps: BTreeSet<Instant>,
    /// Whether a scheduled teardown deletes all that it may delete.
    assumes_most: bool,
    /// When the function got its question.
    began: Instant,
    site: &'a Site,
    deps: &'a OverviewDeps,
}

/// A schedule that deletes in the site.
struct Track<'a> {
    stored: &'a StoredSchedule,
    name: String,
    locations: Vec<Location>,
    first: Instant,
    /// The last start that was rehearsed.
    last: Option<Instant>,
    /// What a later start may still choose.
    dues: Vec<Due>,
    backlog: Backlog,
    /// The note about the first start that `MaxStacks` or an exclusion refuses.
    refusal: Option<String>,
}

impl<'a> Timeline<'a> {
    /// Begins a timeline in which nothing is announced or rehearsed yet. `objects` are all objects under the site's prefix. With
    /// `only`, no other stack seems to have leftovers.
    pub(crate) fn new(
        objects: &[ListedObject],
        only: Option<&BTreeSet<StackRef>>,
        began: Instant,
        site: &'a Site,
        deps: &'a OverviewDeps,
    ) -> Self {
        let forecaster = Forecaster { services: &deps.services, guardrails: &deps.guardrails, index: &deps.index };
        Timeline {
            rehearsal: Rehearsal::new(&forecaster, &*site.bucket, &site.prefix, objects, only),
            fates: Fates::default(),
            leaving: Vec::new(),
            teardowns: BTreeSet::new(),
            ends_of_keeps: BTreeSet::new(),
            assumes_most: false,
            began,
            site,
            deps,
        }
    }

    /// Records that a running sweep deletes the subject when its notice ends.
    pub(crate) fn announce(&mut self, subject: Subject, by: &Announcement) {
        self.delete(subject, by.until, Next::Announced { sweep: text::display(&by.name), at: by.until });
    }

    /// Records the leftovers that a running sweep will delete, by rehearsing it at the end of its notice. A sweep announces
    /// lists. Its runs decide about the entries when the notice ends.
    pub(crate) async fn announce_leftovers(&mut self, sweep: &Sweep, announced: &Announcement) -> Result<()> {
        let lists =
            announced.stacks.iter().map(|row| StackRef { stack: row.stack.clone(), region: row.region.clone() }).collect();
        let sweep = Sweep { locations: self.locate(sweep).await?, plan: None, ..sweep.clone() };
        for (subject, verdict) in
            within(self.time_left(), Box::pin(self.rehearsal.start(sweep, announced.until, Some(&lists)))).await?.verdicts
        {
            if matches!(verdict, RehearsedFate::Chosen) && lists.contains(&subject.stack) {
                self.announce(subject, announced);
            }
        }
        Ok(())
    }

    /// Rehearses the coming starts of the schedules, and fills [`Self::fates`]. With `wanted`, it ends as soon as these have
    /// theirs, and the others are not reliable.
    pub(crate) async fn follow(&mut self, schedules: &Result<Found>, subjects: Subjects, wanted: Option<&BTreeSet<Subject>>) {
        let deadline = self.deps.services.clock.now() + MAX_TIME;
        let mut with_most = Timeline {
            rehearsal: self.rehearsal.fork(),
            fates: Fates::default(),
            leaving: self.leaving.clone(),
            teardowns: self.teardowns.clone(),
            ends_of_keeps: BTreeSet::new(),
            assumes_most: true,
            ..*self
        };
        boxed(self.follow_once(schedules, subjects, wanted, deadline)).await;
        if self.fates.has_risks() {
            boxed(with_most.follow_once(schedules, subjects, wanted, deadline)).await;
            self.fates.compare(with_most.fates);
        }
    }

    /// Rehearses the starts of all schedules in the order of time, until none can change anything. An error, or the `deadline`,
    /// becomes a doubt.
    async fn follow_once(
        &mut self,
        schedules: &Result<Found>,
        subjects: Subjects,
        wanted: Option<&BTreeSet<Subject>>,
        deadline: Instant,
    ) {
        let mut tracks = Vec::new();
        match schedules {
            Ok(found) => {
                if found.is_incomplete {
                    self.fates.doubt(INCOMPLETE.to_owned());
                }
                for stored in &found.schedules {
                    match self.track(stored, subjects).await {
                        Ok(track) => tracks.extend(track),
                        Err(error) => self.cannot_tell(stored, &error),
                    }
                }
            }
            Err(error) => self.fates.doubt(format!("the schedules cannot be read: {}", error.message)),
        }
        while let Some((at, n)) = self.earliest(&tracks) {
            if wanted.is_some_and(|wanted| self.are_settled(wanted, at, &tracks)) {
                break;
            }
            if self.deps.services.clock.now() > deadline {
                self.fates.doubt(format!("Ebb had no time to find out what the schedules delete from {} on", in_utc(at)));
                return;
            }
            if let Err(error) = within(self.time_left(), Box::pin(self.rehearse(at, n, &mut tracks))).await {
                self.cannot_tell(tracks.remove(n).stored, &error);
            }
        }
        for track in &tracks {
            for due in track.dues.iter().filter(|due| due.at > track.judged_until()) {
                let why = format!("the schedule {} does not start any more when it is due", track.name);
                self.fates.leaves(due.subject.clone(), &track.name, Next::Stays { why, is_problem: false });
            }
        }
    }

    fn time_left(&self) -> Duration {
        self.began + LONGEST - self.deps.services.clock.now()
    }

    /// Whether no start from `at` on can change the fate of a `wanted` subject.
    fn are_settled(&self, wanted: &BTreeSet<Subject>, at: Instant, tracks: &[Track<'_>]) -> bool {
        let open: BTreeSet<&Subject> = wanted.iter().filter(|subject| !self.fates.is_deleted_by(subject, at)).collect();
        // Only its first start tells what a schedule may choose.
        let may_choose = |track: &Track<'_>| track.last.is_none() || track.dues.iter().any(|due| open.contains(&due.subject));
        open.is_empty() || !tracks.iter().any(may_choose)
    }

    /// Returns the track on which the schedule is rehearsed, or `None` if it deletes none of the `subjects` here. A schedule that
    /// is off, broken or refused gets a note.
    async fn track<'s>(&mut self, stored: &'s StoredSchedule, subjects: Subjects) -> Result<Option<Track<'s>>> {
        let (name, now) = (text::display(&stored.name), self.deps.services.clock.now());
        let start = Start::at(now, &stored.definition, self.deps);
        let is_of_leftovers = start.as_ref().is_ok_and(|start| start.sweep.scope() == Scope::Leftovers);
        if let Ok(start) = &start
            && let Some(nested) = start.nested_stack()
            && !start.sweep.dry_run
            && super::next_start(stored, now)?.is_some()
            && !self.locate(&start.sweep).await?.is_empty()
        {
            self.fates.may_delete_nested(nested, &name);
        }
        // The list of stacks tells of every schedule that is off or broken.
        if subjects == Subjects::Leftovers && !is_of_leftovers {
            return Ok(None);
        }
        let Some(first) = super::next_start(stored, now)? else {
            // A sweep that it has started continues.
            let why = if stored.enabled { "its last start is over" } else { "it is disabled" };
            self.fates.notes.push(format!("the schedule {name} starts nothing new: {why}"));
            return Ok(None);
        };
        let why = match start {
            Err(invalid) => format!("its input is not valid: {}", invalid.message),
            Ok(start) if start.sweep.dry_run => "it starts a dry run".to_owned(),
            Ok(_) if subjects == Subjects::Stacks && is_of_leftovers => return Ok(None),
            Ok(start) => match self.rehearsal.check(&start.sweep) {
                Err(refusal) => refusal.message,
                Ok(()) => {
                    let locations = self.locate(&start.sweep).await?;
                    let backlog = Backlog::default();
                    let track = Track { stored, name, locations, first, last: None, dues: Vec::new(), backlog, refusal: None };
                    return Ok(Some(track).filter(|track| !track.locations.is_empty()));
                }
            },
        };
        self.fates.notes.push(format!("the next start of the schedule {name} deletes nothing: {why}"));
        Ok(None)
    }

    /// Returns the sweep's locations that mean this site, each with its bucket.
    async fn locate(&self, sweep: &Sweep) -> Result<Vec<Location>> {
        self.rehearsal.locate(sweep, |at| self.site.lists(at.target.as_ref(), at.bucket.as_deref(), &at.prefix)).await
    }

    /// The next start to rehearse, and the number of its track.
    fn earliest(&self, tracks: &[Track<'_>]) -> Option<(Instant, usize)> {
        tracks.iter().enumerate().filter_map(|(n, track)| Some((self.next_start(track)?, n))).min()
    }

    /// The first start after something has become due. What is due already may wait for a keep to expire, or for a teardown.
    fn next_start(&self, track: &Track<'_>) -> Option<Instant> {
        let Some(last) = track.last else { return Some(track.first) };
        let (judged, late) = (track.judged_until(), lateness(&track.stored.definition));
        let mut changes: Vec<Instant> = track.dues.iter().filter(|due| due.at > judged).map(|due| due.at - late).collect();
        if changes.len() < track.dues.len() {
            changes.extend(self.ends_of_keeps.range((Bound::Excluded(judged), Bound::Unbounded)).next().map(|end| *end - late));
            changes.extend(self.teardowns.range(last..).next().map(|teardown| *teardown + Duration::from_millis(1)));
        }
        super::next_start(track.stored, changes.into_iter().min()?).ok()?
    }

    /// Removes what is torn down before `at`, rehearses the start of track `n` at that time, and records its verdicts.
    async fn rehearse(&mut self, at: Instant, n: usize, tracks: &mut [Track<'_>]) -> Result<()> {
        // A teardown takes time, so a start at the same moment still finds its stack.
        let mut gone: Vec<Subject> = self.leaving.extract_if(.., |(time, _)| *time < at).map(|(_, subject)| subject).collect();
        gone.sort();
        self.rehearsal.remove(&gone).await?;
        for track in tracks.iter_mut() {
            track.dues.retain(|due| gone.binary_search(&due.subject).is_err());
        }
        let track = &mut tracks[n];
        let mut start = Start::at(at, &track.stored.definition, self.deps)?;
        start.sweep.locations.clone_from(&track.locations);
        let mut lists = track.due_lists(start.sweep.timestamp);
        // A list that waits in a notice is chosen again, and counts against the limits.
        lists.extend(self.leaving.iter().map(|(_, subject)| subject.stack.clone()));
        let is_first = track.last.replace(at).is_none();
        let round = track.backlog.start(&mut self.rehearsal, &start.sweep, (!is_first).then_some(lists)).await?;
        if is_first {
            (track.dues, self.ends_of_keeps) =
                tokio::try_join!(self.rehearsal.dues(&start.sweep), self.rehearsal.ends_of_keeps())?;
            self.fates.note_pushes(&track.name, &track.dues);
        }
        self.record(round, at, &start, track);
        Ok(())
    }

    /// Turns the verdicts of one start into fates and notes, and drops from the track what no later start has to look at.
    fn record(
        &mut self,
        Round { verdicts, refusal: round_refusal, .. }: Round,
        at: Instant,
        start: &Start,
        track: &mut Track<'_>,
    ) {
        let (name, is_first) = (&track.name, at == track.first);
        let nothing = |why: &str| match is_first {
            true => format!("the next start of the schedule {name} deletes nothing: {why}"),
            false => format!("the start of the schedule {name} on {} deletes nothing: {why}", in_utc(at)),
        };
        let chosen = verdicts.iter().filter(|(_, verdict)| matches!(verdict, RehearsedFate::Chosen));
        if let Err(refusal) = start.check_chosen(chosen.map(|(subject, _)| &subject.stack).collect::<BTreeSet<_>>().len()) {
            self.fates.notes.push(nothing(&refusal.message));
            return track.dues.clear();
        }
        if track.refusal.is_none()
            && let Some(refusal) = round_refusal.as_ref()
        {
            let fix = "`ebb schedule show` prints the command that replaces the schedule";
            track.refusal = Some(format!("{}. {fix}", nothing(&refusal.message)));
            self.fates.notes.extend(track.refusal.clone());
        }
        let refusal = if round_refusal.is_some() { track.refusal.as_ref() } else { None };
        track.dues.retain(|due| match verdicts.get(&due.subject) {
            Some(RehearsedFate::Chosen) => refusal.is_some(),
            None if track.backlog.has(&due.subject.stack) => true,
            Some(RehearsedFate::Barred { .. }) | None => due.at > start.sweep.timestamp,
            Some(RehearsedFate::Excluded { .. } | RehearsedFate::Needed { .. }) => true,
        });
        for (subject, verdict) in verdicts {
            let reason = match (verdict, refusal) {
                (RehearsedFate::Chosen, None) => {
                    let (teardown, announced_at) = (at + start.notice, (!start.notice.is_zero()).then_some(at));
                    let is_earliest = self.rehearsal.hides_lists();
                    self.delete(
                        subject,
                        teardown,
                        Next::Scheduled { schedule: name.clone(), at: teardown, announced_at, is_earliest },
                    );
                    continue;
                }
                (RehearsedFate::Chosen, Some(why)) => Next::Stays { why: why.clone(), is_problem: true },
                (verdict, _) if start.may_delete(by_itself(&verdict)) => {
                    // A list that could not be judged has no entry, and must not be taken for its stack.
                    if self.assumes_most && subject.entry.is_some() == (start.sweep.scope() == Scope::Leftovers) {
                        self.remove_at(subject.clone(), at);
                    }
                    self.fates.may_delete(subject, name, at);
                    continue;
                }
                (RehearsedFate::Excluded { problem: Some(Problem::UnreadableState), .. }, _) if !is_first => Next::Unknown,
                // A problem needs attention when the sweep reports it, and not while the stack is young or kept.
                (RehearsedFate::Excluded { why, problem, .. }, _) => {
                    Next::Stays { why: left_because(name, &why, problem), is_problem: is_first && problem.is_some() }
                }
                (RehearsedFate::Barred { why }, _) => {
                    Next::Stays { why: format!("the schedule {name} leaves it: {why}"), is_problem: false }
                }
                (RehearsedFate::Needed { why }, _) => Next::Needed { schedule: name.clone(), why },
            };
            self.fates.leaves(subject, name, reason);
        }
    }

    /// Records the subject's deletion among the fates, and hides it from the starts after `at`.
    fn delete(&mut self, subject: Subject, at: Instant, deletion: Next) {
        self.remove_at(subject.clone(), at);
        self.fates.deletes(subject, deletion);
    }

    /// Hides the subject from the starts after `at`, without recording a fate.
    fn remove_at(&mut self, subject: Subject, at: Instant) {
        self.teardowns.insert(at);
        self.leaving.push((at, subject));
    }

    /// Notes as a doubt that the schedule could not be rehearsed.
    fn cannot_tell(&mut self, stored: &StoredSchedule, error: &RunError) {
        self.fates.doubt(format!("Ebb cannot tell what the schedule {} deletes: {}", text::display(&stored.name), error.message));
    }
}

/// Says what a teardown would do by itself with a subject that the start does not choose.
fn by_itself(verdict: &RehearsedFate) -> ByItself {
    if let RehearsedFate::Excluded { by_itself, .. } = verdict { *by_itself } else { ByItself::NeedsMore }
}

/// Hides the type of a future. Otherwise a crate that calls the console reaches the compiler's recursion limit.
fn boxed<'f>(work: impl Future<Output = ()> + Send + 'f) -> Pin<Box<dyn Future<Output = ()> + Send + 'f>> {
    Box::pin(work)
}

/// Runs `work`, and fails with advice if it takes longer than `time`.
async fn within<T>(time: Duration, work: impl Future<Output = Result<T>>) -> Result<T> {
    let too_long = |_| {
        Err(RunResult::Error
            .because("the forecast has run out of time. Name fewer stacks in the command or the schedule, or raise the parameter FunctionMemory"))
    };
    tokio::time::timeout(time, work).await.unwrap_or_else(too_long)
}

impl Track<'_> {
    /// The lists with something that is due at `now`. What has become due since the last start needs a new verdict, so its list
    /// leaves the backlog.
    fn due_lists(&mut self, now: Instant) -> BTreeSet<StackRef> {
        let judged = self.judged_until();
        let mut lists = BTreeSet::new();
        for due in self.dues.iter().filter(|due| due.at <= now) {
            lists.insert(&due.subject.stack);
            if due.at > judged {
                self.backlog.take_out(&due.subject.stack);
            }
        }
        lists.into_iter().cloned().collect()
    }

    /// The time with which its last start has compared ages and keeps.
    fn judged_until(&self) -> Instant {
        self.last.unwrap_or(Instant::EPOCH) + lateness(&self.stored.definition)
    }
}
