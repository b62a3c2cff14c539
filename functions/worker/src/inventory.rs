//! Whose a blocker is: reads the run record and the states of other stacks, each at most once for a task, and only when asked.

use std::sync::Arc;

use async_trait::async_trait;
use ebb_catalog::is_custom_resource;
use ebb_engine::waves::count_within;
use ebb_engine::{Fate, Guardrails, Node, ResourceRecord, RunRecord, Status};
use ebb_model::provider::blockers::{Course, Identity, Inventory, Recorded};
use ebb_model::request::region_and_stack;
use ebb_model::{Bucket, Code, DeleteError, ErrorKind, Result, Row, Run, RunError, RunResult, StackKey, StackRef, StateDoc};
use ebb_store::cdkd::prefixes::Prefixes;
use ebb_store::cdkd::state_file;
use ebb_store::leftovers::adoptable;
use ebb_store::record::earlier_plans;
use ebb_store::{Content, IndexedState, StateIndex, at_once, lock, record, try_at_once};
use tokio::sync::OnceCell;

/// What the run record says about the resources of the run.
struct RunResources {
    recorded: Vec<Recorded>,
    left_behind: Vec<Identity>,
    blocked: Vec<Identity>,
    /// The stack and its nested stacks.
    stacks: Vec<String>,
}

pub(crate) struct StoredInventory<'a> {
    bucket: Arc<dyn Bucket>,
    run: &'a Run,
    guardrails: &'a Guardrails,
    run_resources: OnceCell<RunResources>,
    going: OnceCell<Vec<Row>>,
    rows: OnceCell<Vec<Row>>,
    /// The states of all other stacks, each with its prefix.
    others: OnceCell<Vec<(String, IndexedState)>>,
}

impl<'a> StoredInventory<'a> {
    pub(crate) fn new(bucket: Arc<dyn Bucket>, run: &'a Run, guardrails: &'a Guardrails) -> Self {
        StoredInventory {
            bucket,
            run,
            guardrails,
            run_resources: OnceCell::new(),
            going: OnceCell::new(),
            rows: OnceCell::new(),
            others: OnceCell::new(),
        }
    }

    /// Returns what the run record says about the run's resources. Only the first successful call reads it.
    async fn read_run(&self) -> Result<&RunResources, DeleteError> {
        self.run_resources.get_or_try_init(|| self.read_record()).await.map_err(unavailable)
    }

    /// Reads what becomes of each resource of the run, and adds what other stacks delete. It reads the record, and not the
    /// states: the record still has what is deleted.
    async fn read_record(&self) -> Result<RunResources> {
        let found = record::read(&*self.bucket, self.run).await?;
        let record = found.ok_or_else(|| RunResult::RunRecordLost.because("the run record does not exist"))?.record;
        let deleted = record.resources.values().filter(|row| row.status == Status::Deleted);
        let left_behind =
            deleted.flat_map(|row| row.check.blockers.staying(true)).map(|(identity, _)| identity.clone()).collect();
        let blocked = record.resources.values().filter(|row| row.status == Status::Blocked);
        let blocked: Vec<Identity> = blocked
            .map(|row| Identity { resource_type: row.resource_type.clone(), physical_id: row.physical_id.clone() })
            .collect();
        let recorded = |row: ResourceRecord| Recorded {
            course: match row.status {
                _ if row.stay.shared.is_some() => Course::Stays,
                Status::Deleted => Course::Deleted,
                Status::Waiting | Status::InFlight | Status::InProgress => Course::Goes,
                Status::Retained | Status::Skipped | Status::Failed | Status::Blocked => Course::Stays,
            },
            resource_type: row.resource_type,
            physical_id: row.physical_id,
        };
        let mut all: Vec<Recorded> = record.resources.into_values().map(recorded).collect();
        all.extend(self.going().await?.iter().filter_map(|row| recorded_row(row, Course::GoesWithOther)));
        Ok(RunResources { recorded: all, left_behind, blocked, stacks: record.stacks.into_keys().collect() })
    }

    /// Returns the rows in the states of these stacks, and those that the stacks of `goesWith` and the plans in `afterPlans`
    /// delete.
    async fn read_rows(&self, stacks: &[String]) -> Result<Vec<Row>> {
        let keys: Vec<StackKey> = stacks.iter().map(|stack| self.run.key().sibling(stack)).collect();
        let reads: Vec<_> = keys.iter().map(|key| state_file::read_only(&*self.bucket, key)).collect();
        let mut rows = self.going().await?.clone();
        for doc in at_once(reads).await {
            rows.extend(doc?.iter().flat_map(StateDoc::rows));
        }
        Ok(rows)
    }

    /// What the teardowns of the stacks of `goesWith` delete, and the plans in `afterPlans`.
    async fn going(&self) -> Result<&Vec<Row>> {
        let read = || async {
            let plans = earlier_plans::read(&*self.bucket, self.run).await?;
            let reads: Vec<_> = plans.iter().map(|plan| self.deleted_by(plan)).collect();
            let mut rows = try_at_once(reads).await?.concat();
            for name in &self.run.goes_with {
                let (region, stack) = region_and_stack(&self.run.region, name);
                let other = Run { stack: stack.into(), region: region.into(), ..self.run.clone() };
                // A request may name its own stack there. A plan knows better than a state what its stack retains.
                if other.key() == self.run.key() || plans.iter().any(|plan| plan.run.key() == other.key()) {
                    continue;
                }
                for key in lock::tree(&*self.bucket, &other).await? {
                    if !state_file::tree::goes_with_root(&*self.bucket, self.run, &key).await? {
                        continue;
                    }
                    let Some(doc) = state_file::read_only(&*self.bucket, &key).await? else { continue };
                    rows.extend(doc.rows().filter(|row| !Fate::recorded(row).is_retained()));
                }
            }
            Ok(rows)
        };
        self.going.get_or_try_init(read).await
    }

    /// Returns the rows that this plan would delete.
    async fn deleted_by(&self, plan: &RunRecord) -> Result<Vec<Row>> {
        let files = earlier_plans::states(&*self.bucket, plan).await?.unwrap_or_default();
        let nodes = Node::all(files.all().map(|file| (file.key.stack.as_str(), &file.doc)));
        let is_deleted = |node: &Node| plan.resources.get(&node.id).is_some_and(ResourceRecord::would_be_deleted);
        Ok(nodes.into_iter().filter(is_deleted).map(|node| node.row).collect())
    }

    /// How many things the check allows in a container, if `own` are the run's. A dry run counts the stacks of `goesWith` as gone,
    /// but AWS still has what they put into it. `None` if a custom resource of theirs names the container.
    pub(crate) async fn allowed_contents(&self, container: &Row, own: Option<usize>) -> Result<Option<usize>> {
        if !self.run.dry_run {
            return Ok(own);
        }
        let Some(own) = own else { return Ok(None) };
        let (rows, id) = (self.going().await?, container.physical_id.as_deref().unwrap_or_default());
        let may_fill = |row: &Row| {
            is_custom_resource(&row.resource_type) && row.properties.values().any(|value| value.to_string().contains(id))
        };
        Ok((!rows.iter().any(may_fill)).then(|| own + count_within(container, rows.iter())))
    }

    /// Reads the states under all prefixes, except those of the run's stack and its nested stacks.
    async fn read_others(&self) -> Result<Vec<(String, IndexedState)>> {
        let (run, index) = (self.run, StateIndex::read_only());
        let is_own = |other: &StackRef| other.region == run.region && ebb_model::root_of(&other.stack) == run.stack;
        let prefixes =
            Prefixes { bucket: &*self.bucket, index: &index, key: &run.key(), ignored: &self.guardrails.ignored_prefixes };
        Ok(prefixes.states(is_own).await?.states)
    }

    /// Returns the name of another stack that records this resource, or `None`. It skips the states without a summary. The
    /// planner has searched the states that cannot be parsed for the resource that the blocker holds, and keeps that.
    async fn find_other(&self, identity: &Identity) -> Result<Option<String>> {
        for (prefix, IndexedState { listed, content }) in self.others.get_or_try_init(|| self.read_others()).await? {
            let Content::Summary(entry) = content else { continue };
            let region = listed.region.as_deref().unwrap_or(&self.run.region);
            let is_near = region == self.run.region || ebb_catalog::is_global(&identity.resource_type);
            if !is_near || !entry.summary.types.contains(&identity.resource_type) {
                continue;
            }
            let doc = state_file::read_only(&*self.bucket, &StackKey::new(prefix, &listed.stack, region)).await?;
            let is_it = |row: Row| recorded_row(&row, Course::Stays).is_some_and(|recorded| recorded.is(identity));
            if doc.is_some_and(|doc| doc.rows().any(is_it)) {
                return Ok(Some(listed.stack.clone()));
            }
        }
        Ok(None)
    }
}

/// Returns the row's type and physical ID with this `course`, or `None` if it has no physical ID.
fn recorded_row(row: &Row, course: Course) -> Option<Recorded> {
    Some(Recorded { resource_type: row.resource_type.clone(), physical_id: row.physical_id.clone()?, course })
}

/// Converts an error of the bucket into one after which the provider's call is repeated in ten seconds.
fn unavailable(error: RunError) -> DeleteError {
    let kind = ErrorKind::Retry { after: std::time::Duration::from_secs(10), give_up: None };
    DeleteError { kind, ..DeleteError::fatal(Code::Unavailable, error.to_string()) }
}

#[async_trait]
impl Inventory for StoredInventory<'_> {
    async fn recorded(&self) -> Result<&[Recorded], DeleteError> {
        Ok(&self.read_run().await?.recorded)
    }

    async fn left_behind(&self) -> Result<&[Identity], DeleteError> {
        Ok(&self.read_run().await?.left_behind)
    }

    async fn blocked(&self) -> Result<&[Identity], DeleteError> {
        Ok(&self.read_run().await?.blocked)
    }

    async fn rows(&self) -> Result<&[Row], DeleteError> {
        let stacks = &self.read_run().await?.stacks;
        Ok(self.rows.get_or_try_init(|| self.read_rows(stacks)).await.map_err(unavailable)?)
    }

    async fn other_stack(&self, identity: &Identity) -> Result<Option<String>, DeleteError> {
        self.find_other(identity).await.map_err(unavailable)
    }

    async fn retaining_stack(&self, identity: &Identity) -> Result<Option<String>, DeleteError> {
        adoptable::stack_listing(&*self.bucket, &self.run.prefix, identity).await.map_err(unavailable)
    }

    fn is_guarded(&self, resource_type: &str, tags: &[(String, String)]) -> bool {
        let tags: serde_json::Map<_, _> = tags.iter().map(|(key, value)| (key.clone(), value.as_str().into())).collect();
        let row = serde_json::json!({"resourceType": resource_type, "physicalId": "it", "properties": {"Tags": tags}});
        Row::alone(format!("\"It\":{row}").as_bytes(), "It").is_none_or(|row| self.guardrails.check_row(&row).is_err())
    }
}
