//! A simulated AWS. Its resources take time to delete, depend on each other, stay visible for a while, disappear or cannot be
//! deleted. It reads the dependencies from the state file, without Ebb's graph.

use std::collections::{BTreeMap, BTreeSet};
use std::iter::successors;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use ebb_model::Instant;
use tokio::sync::oneshot;

use super::kinds;
use super::promises::{Cause, Promises, Survivor};
use super::request::Asked;
use super::scenario::{Sabotage, Scenario};
use super::shapes::{Row, keep_keys_and_passwords, retained_with};
use super::world::{Sim, actor};

/// How a resource reacts to a delete.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Behaviour {
    Normal,
    /// Deletion protection is on.
    Protected,
    /// It contains data, so a plain delete must fail.
    HoldsData,
    /// Every delete fails with a permanent error.
    Refuses,
    /// Every delete fails because of missing permissions.
    Denied,
    /// Every delete fails with a temporary error.
    NeverReady,
    /// A person deletes it at this time.
    Vanishes(Instant),
    /// Something outside the stack uses it until this time.
    InUseUntil(Instant),
    /// Someone deleted it after the deployment, and created another resource with the same name.
    CreatedAgain,
    /// Someone changed this setting of something that belongs to another stack.
    Changed,
    /// A custom resource's handler answers after this many seconds, perhaps twice.
    AnswersAfter(u64, bool),
    /// A custom resource's handler never answers.
    NeverAnswers,
    /// A custom resource's handler answers that it failed.
    AnswersFailed,
}

impl Behaviour {
    /// Whether it stays like this until a person repairs the resource.
    pub fn is_permanent(self) -> bool {
        matches!(
            self,
            Behaviour::Protected
                | Behaviour::HoldsData
                | Behaviour::Refuses
                | Behaviour::Denied
                | Behaviour::CreatedAgain
                | Behaviour::Changed
                | Behaviour::NeverReady
                | Behaviour::NeverAnswers
                | Behaviour::AnswersFailed
        )
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum ResourceState {
    Exists,
    /// Describe still returns the resource until `hidden_at`.
    Deleting {
        deleted_at: Instant,
        hidden_at: Instant,
    },
}

/// One resource.
#[derive(Clone, Debug)]
pub struct SimResource {
    pub row: Row,
    pub behaviour: Behaviour,
    /// The number of the deployment that created it.
    pub deployment: u64,
    pub has_snapshot: bool,
    state: ResourceState,
    /// The resources that depend on it.
    dependents: Vec<String>,
}

impl SimResource {
    /// Makes it a deleted resource, at once.
    pub fn mark_deleted(&mut self, now: Instant) {
        self.state = ResourceState::Deleting { deleted_at: now, hidden_at: now };
    }

    /// Whether it still exists.
    pub fn exists(&self, now: Instant) -> bool {
        match (self.state, self.behaviour) {
            (ResourceState::Exists, Behaviour::Vanishes(at)) => now < at,
            (ResourceState::Exists, _) => true,
            (ResourceState::Deleting { deleted_at, .. }, _) => now < deleted_at,
        }
    }
}

/// What Describe returns for a resource.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Shown {
    Exists,
    Deleting,
    Missing,
}

/// A mutating call.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Call {
    Delete,
    Unprotect,
    Protect,
    Empty,
    Snapshot,
    InvokeHandler,
}

/// The errors of a call.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Refused {
    Missing,
    InUse,
    Protected,
    NotEmpty,
    Denied,
    Invalid,
    NotReady,
    Throttled,
    Busy,
    NoAnswer,
}

/// All resources by `stack/LogicalId`.
#[derive(Default)]
pub struct Aws(Mutex<BTreeMap<String, SimResource>>);

impl Aws {
    /// The resources.
    pub fn resources(&self) -> MutexGuard<'_, BTreeMap<String, SimResource>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Creates every missing resource of the shape, as a deployment does.
    pub fn deploy(&self, sim: &Sim, deployment: u64) {
        let (now, shape) = (sim.now(), &sim.scenario.shape);
        let mut resources = self.resources();
        for row in shape.rows() {
            let exists = resources.get(&row.id).is_some_and(|resource| resource.exists(now));
            let behaviour = match deployment {
                0 => behaviour(sim, row, now),
                _ => Behaviour::Normal,
            };
            let resource = resources.entry(row.id.clone()).or_insert_with(|| SimResource {
                row: row.clone(),
                behaviour,
                deployment,
                has_snapshot: false,
                state: ResourceState::Exists,
                dependents: match sim.scenario.sabotage {
                    // Reversed dependencies.
                    Some(Sabotage::HiddenNeeds) => row.needs.clone(),
                    _ => shape.dependents(&row.id),
                },
            });
            // An existing resource belongs to this deployment from now on.
            resource.deployment = deployment;
            if !exists {
                (resource.state, resource.has_snapshot) = (ResourceState::Exists, false);
                if !resource.behaviour.is_permanent() {
                    resource.behaviour = Behaviour::Normal;
                }
            } else if let ResourceState::Deleting { .. } = resource.state {
                resource.state = ResourceState::Exists;
            }
        }
    }

    /// Repairs every resource that could never be deleted, as a person would.
    pub fn fix(&self) {
        for resource in self.resources().values_mut().filter(|resource| resource.behaviour.is_permanent()) {
            resource.behaviour = Behaviour::Normal;
        }
    }

    /// From now on, what a request retains may stay, with its parents, its keys and passwords, and the handlers that could empty it.
    pub fn may_stay(&self, asked: &Asked, promises: &Promises) {
        if asked.0.get("retainResources").is_none() {
            return;
        }
        let mut resources = self.resources();
        let mut rows: Vec<Row> = resources.values().map(|resource| resource.row.clone()).collect();
        let named = rows.iter().filter(|row| asked.retains(&row.id));
        let kept: Vec<&Row> =
            named.flat_map(|row| successors(Some(row), |row| Some(&resources.get(row.parent.as_ref()?)?.row))).collect();
        let mut ids = retained_with(promises, kept.iter().map(|row| Survivor { id: &row.id, cause: Cause::Request }));
        ids.extend(kept.iter().map(|row| row.id.clone()));
        // A handler may know a resource through anything that it depends on.
        let mut next: Vec<&str> =
            kept.iter().filter(|row| kinds::may_have_contents(&row.resource_type)).map(|row| &*row.id).collect();
        let mut knowing = BTreeSet::new();
        while let Some(id) = next.pop() {
            let users = rows.iter().filter(|row| row.needs.iter().any(|need| need == id));
            next.extend(users.map(|row| &*row.id).filter(|user| knowing.insert((*user).to_owned())));
        }
        for row in &mut rows {
            row.retained |= ids.contains(&row.id) || row.is_custom && knowing.contains(&row.id);
            row.retained |= row.target.as_ref().is_some_and(|target| asked.retains(target));
        }
        keep_keys_and_passwords(&mut rows, promises);
        resources.values_mut().zip(rows).for_each(|(resource, row)| resource.row = row);
    }

    /// Deletes every retained resource that could keep another one, as a person would.
    pub fn delete_holders(&self, now: Instant) {
        let mut resources = self.resources();
        let can_keep = |name: &str| {
            kinds::is_in_a_network(name) || kinds::is_in_a_container(name) || name == "AWS::CloudFront::Distribution"
        };
        for resource in resources.values_mut().filter(|resource| resource.row.retained && can_keep(&resource.row.resource_type)) {
            resource.mark_deleted(now);
        }
    }

    /// Whether a resource exists.
    pub fn exists(&self, id: &str, now: Instant) -> bool {
        self.resources().get(id).is_some_and(|resource| resource.exists(now))
    }

    /// What Describe returns. It may return a deleted resource for a while.
    pub fn show(&self, id: &str, now: Instant) -> (Shown, Behaviour) {
        let resources = self.resources();
        let Some(resource) = resources.get(id) else { return (Shown::Missing, Behaviour::Normal) };
        let shown = match resource.state {
            ResourceState::Exists if resource.exists(now) => Shown::Exists,
            ResourceState::Deleting { hidden_at, .. } if now < hidden_at => Shown::Deleting,
            _ => Shown::Missing,
        };
        (shown, resource.behaviour)
    }

    /// The existing resources that depend on this one. Because of them, AWS refuses to delete it.
    fn dependents(&self, id: &str, now: Instant) -> Vec<String> {
        let resources = self.resources();
        let Some(resource) = resources.get(id) else { return Vec::new() };
        let needs_it = |other: &SimResource| other.exists(now) && (!other.row.stays() || other.row.holds(&resource.row));
        let blocks = |id: &&String| resources.get(id.as_str()).is_some_and(needs_it);
        resource.dependents.iter().filter(blocks).cloned().collect()
    }

    /// One mutating call of the worker. It takes effect even if the worker is killed meanwhile, and its answer may be lost.
    pub async fn call(&self, sim: &Arc<Sim>, id: &str, call: Call) -> Result<(), Refused> {
        let (rates, rng) = (&sim.scenario.rates, &sim.rng.aws);
        sim.count("AWS calls");
        sim.truth.call_starts(sim, id, call);
        sim.event(|| format!("#{} calls {call:?} {id}", actor().invocation));
        if rng.chance(sim.fault_rate(rates.aws_throttled)) {
            sim.fault("AWS: throttled");
            sim.sleep(rng.millis(200, 8_000)).await;
            sim.truth.call_ends(sim, id);
            return Err(Refused::Throttled);
        }
        if rng.chance(sim.fault_rate(rates.aws_busy)) {
            sim.fault("AWS: internal error");
            sim.sleep(rng.millis(100, 5_000)).await;
            sim.truth.call_ends(sim, id);
            return Err(Refused::Busy);
        }
        let slow = rng.chance(sim.fault_rate(rates.aws_slow));
        let lost = rng.chance(sim.fault_rate(rates.aws_reply_lost));
        if slow {
            sim.fault("AWS: slow");
        }
        let most = if slow { 8_500 } else { 250 };
        let (there, back) = (rng.millis(20, most), rng.millis(10, most));
        let (done, answer) = oneshot::channel();
        let (task_sim, task_id, actor) = (sim.clone(), id.to_owned(), actor());
        tokio::spawn(super::world::ACTOR.scope(actor, async move {
            task_sim.sleep(there).await;
            let result = task_sim.aws.effect(&task_sim, &task_id, call);
            task_sim.event(|| format!("{call:?} {task_id} takes effect: {result:?}"));
            task_sim.truth.call_ends(&task_sim, &task_id);
            let _ = done.send(result);
        }));
        let result = answer.await.unwrap_or(Err(Refused::NoAnswer));
        if lost {
            sim.fault("AWS: reply lost");
            sim.sleep(Duration::from_millis(2_000)).await;
            return Err(Refused::NoAnswer);
        }
        sim.sleep(back).await;
        result
    }

    /// Applies a call to its resource.
    fn effect(&self, sim: &Sim, id: &str, call: Call) -> Result<(), Refused> {
        let now = sim.now();
        let dependents = self.dependents(id, now);
        sim.truth.call_reaches(sim, id, call, &dependents);
        let mut resources = self.resources();
        let resource = resources.get_mut(id).filter(|resource| resource.exists(now)).ok_or(Refused::Missing)?;
        match (call, resource.behaviour) {
            (Call::Unprotect | Call::Empty, _) => {
                if matches!(resource.behaviour, Behaviour::Protected | Behaviour::HoldsData) {
                    resource.behaviour = Behaviour::Normal;
                }
                return Ok(());
            }
            (Call::Protect, _) => {
                resource.behaviour = Behaviour::Protected;
                return Ok(());
            }
            (Call::Snapshot, _) => {
                resource.has_snapshot = true;
                return Ok(());
            }
            (Call::InvokeHandler, _) => return Ok(()),
            (Call::Delete, Behaviour::Protected) => return Err(Refused::Protected),
            (Call::Delete, Behaviour::HoldsData) => return Err(Refused::NotEmpty),
            (Call::Delete, Behaviour::Denied) => return Err(Refused::Denied),
            (Call::Delete, Behaviour::Refuses) => return Err(Refused::Invalid),
            (Call::Delete, Behaviour::NeverReady) => return Err(Refused::NotReady),
            (Call::Delete, Behaviour::InUseUntil(until)) if now < until => return Err(Refused::InUse),
            (Call::Delete, _) => {}
        }
        if !dependents.is_empty() {
            return Err(Refused::InUse);
        }
        if let ResourceState::Exists = resource.state {
            let times = resource.row.times;
            let most = u64::from(times.timeout) * 750;
            let takes =
                Duration::from_millis(((sim.rng.aws.log_normal(times.p50.into(), times.p90.into()) * 1000.0) as u64).min(most));
            let seen = if sim.rng.aws.chance(sim.fault_rate(30)) { sim.rng.aws.millis(500, 40_000) } else { Duration::ZERO };
            resource.state = ResourceState::Deleting { deleted_at: now + takes, hidden_at: now + takes + seen };
            let ends_with_it = |row: &Row| [&row.target, &row.parent].iter().any(|with| with.as_deref() == Some(id));
            for other in resources.values_mut().filter(|other| ends_with_it(&other.row) && other.exists(now)) {
                other.mark_deleted(now + takes);
            }
        }
        Ok(())
    }

    /// Deletes a custom resource, as its handler does.
    pub fn delete_by_handler(&self, sim: &Sim, id: &str) {
        if let Some(resource) = self.resources().get_mut(id) {
            resource.mark_deleted(sim.now());
        }
    }
}

/// Draws the behaviour of a resource of the first deployment.
fn behaviour(sim: &Sim, row: &Row, now: Instant) -> Behaviour {
    let (rng, scenario): (_, &Scenario) = (&sim.rng.aws, &sim.scenario);
    if row.is_guarded {
        return if row.resource_type == "AWS::S3::Bucket" { Behaviour::HoldsData } else { Behaviour::Protected };
    }
    if !rng.chance(scenario.rates.unusual_resources) {
        return Behaviour::Normal;
    }
    let behaviours: &[Behaviour] = match row.resource_type.as_str() {
        _ if row.is_custom => &[
            Behaviour::AnswersAfter(40, false),
            Behaviour::AnswersAfter(300, false),
            Behaviour::AnswersAfter(5, true),
            Behaviour::AnswersAfter(90, true),
            Behaviour::NeverAnswers,
            Behaviour::AnswersFailed,
        ],
        "AWS::DynamoDB::Table"
        | "AWS::Logs::LogGroup"
        | "AWS::RDS::DBInstance"
        | "AWS::RDS::DBCluster"
        | "AWS::Cognito::UserPool" => &[Behaviour::Protected],
        "AWS::Route53::RecordSet" if row.needs.is_empty() => &[Behaviour::Changed],
        "AWS::SQS::Queue" | "AWS::Events::EventBus" => {
            &[Behaviour::CreatedAgain, Behaviour::Vanishes(Instant::EPOCH), Behaviour::Refuses]
        }
        "AWS::S3::Bucket" | "AWS::ECR::Repository" => &[Behaviour::HoldsData],
        "AWS::EC2::VPC" | "AWS::EC2::Subnet" | "AWS::EC2::SecurityGroup" | "AWS::IAM::Role" => {
            &[Behaviour::InUseUntil(Instant::EPOCH)]
        }
        _ => &[
            Behaviour::Vanishes(Instant::EPOCH),
            Behaviour::Vanishes(Instant::EPOCH),
            Behaviour::InUseUntil(Instant::EPOCH),
            Behaviour::Refuses,
            Behaviour::Denied,
            Behaviour::NeverReady,
        ],
    };
    let has_retained_child =
        || scenario.shape.rows().iter().any(|child| child.by_policy && child.parent.as_ref() == Some(&row.id));
    let behaviour = match *rng.pick(behaviours) {
        // It would have to take that one along.
        Behaviour::Vanishes(_) if has_retained_child() => Behaviour::Refuses,
        Behaviour::Vanishes(_) => Behaviour::Vanishes(now + Duration::from_secs(rng.between(0, 600))),
        Behaviour::InUseUntil(_) => Behaviour::InUseUntil(now + Duration::from_secs(rng.between(10, 900))),
        // With such a long timeout, the run would only poll for half a day.
        Behaviour::NeverReady if row.times.timeout > 3600 => Behaviour::Refuses,
        behaviour => behaviour,
    };
    if behaviour.is_permanent() {
        sim.fault("AWS: a resource cannot be deleted");
    } else {
        sim.fault("AWS: a resource behaves unusually");
    }
    behaviour
}
