//! Run records of a run without resources, of a partial run and of a dry run.

use std::collections::BTreeMap;
use std::time::Duration;

use ebb_api::payload::PlanNext;
use ebb_engine::stored::record::{Answer, CheckRecord, DeleteRecord, Ended, RECORD_VERSION, StateDigests};
use ebb_engine::{ResourceRecord, RunRecord, Status};
use ebb_model::{Caution, Code, Instant, Preflight, Reason, RunResult};
use serde_json::json;

use crate::run;

pub const T: Instant = Instant::from_millis(1_765_000_000_000);

/// A secret that must not be in any output.
pub const SECRET: &str = "hunter2-correct-horse";

/// A record without resources.
pub fn record() -> RunRecord {
    let digests = StateDigests { before: "b".into(), after: "a".into(), removed: false };
    RunRecord {
        remains: Default::default(),
        record_version: RECORD_VERSION,
        run: run(),
        step: 7,
        at: T + Duration::from_mins(1),
        started_at: T + Duration::from_secs(5),
        segment: 1,
        events: 120,
        wave: 3,
        answer: Answer { next: PlanNext::Finish, seconds: 0 },
        drain_until: Instant::EPOCH,
        checks_from: Instant::EPOCH,
        deployed_at: Instant::EPOCH,
        deployment: None,
        foresight: None,
        planned_state: None,
        stacks: BTreeMap::from([("S".into(), digests)]),
        resources: BTreeMap::new(),
        orphans: Vec::new(),
        traces: Default::default(),
        exports: Default::default(),
        neighbours_at: Instant::EPOCH,
        warnings: Default::default(),
        unknown_fields: Vec::new(),
        run_error: None,
        ended: None,
        absent: false,
    }
}

/// A resource of the first wave. If its status says that the delete has ended, it took ten seconds.
pub fn resource(resource_type: &str, status: Status) -> ResourceRecord {
    let begun = !matches!(status, Status::Waiting | Status::Blocked | Status::Retained);
    ResourceRecord {
        resource_type: resource_type.into(),
        status,
        delete: DeleteRecord {
            started_at: if begun { T + Duration::from_secs(10) } else { Instant::EPOCH },
            ended_at: if status.is_settled() { T + Duration::from_secs(20) } else { Instant::EPOCH },
            wave: u64::from(begun),
            took: Duration::from_millis(if begun { 1_250 } else { 0 }),
            ..DeleteRecord::default()
        },
        ..ResourceRecord::default()
    }
}

/// A partial run with resources of many results.
pub fn partial() -> RunRecord {
    let mut record = record();
    let at = |resource: ResourceRecord, from: u64, to: u64, wave: u64| ResourceRecord {
        delete: DeleteRecord {
            started_at: T + Duration::from_millis(from),
            ended_at: T + Duration::from_millis(to),
            wave,
            ..resource.delete
        },
        ..resource
    };
    let because = |resource: ResourceRecord, reason: Reason, message: &str| ResourceRecord {
        reason: Some(reason),
        message: Some(message.into()),
        ..resource
    };
    let blocked = |resource_type: &str, by: &str| ResourceRecord {
        waited_for: Some(by.into()),
        ..because(resource(resource_type, Status::Blocked), Code::Blocked.into(), &format!("needed by {by}"))
    };
    let named = |resource: ResourceRecord, id: &str| ResourceRecord { physical_id: id.into(), ..resource };
    let hook = because(
        resource("Custom::Seed", Status::Skipped),
        Code::HandlerFailed.into(),
        "Delete handler reported FAILED — resource unproven",
    );
    let in_use = "a resource <dependency> & its \"lock\" are in use";
    let network = resource("AWS::EC2::NatGateway", Status::Deleted);
    let mut key = named(at(resource("AWS::KMS::Key", Status::Deleted), 12_000, 13_000, 2), "1234abcd");
    key.delete.already = true;
    let mut hook = at(hook, 12_000, 40_000, 2);
    hook.delete.callback_context = json!({"token": SECRET}).into();
    record.resources = BTreeMap::from([
        ("S/Queue".into(), named(at(resource("AWS::SQS::Queue", Status::Deleted), 10_000, 11_000, 1), "orders")),
        ("S/Nat".into(), at(network, 10_000, 130_000, 1)),
        ("S/Key".into(), key),
        ("S/Hook".into(), hook),
        ("S/HookFn".into(), blocked("AWS::Lambda::Function", "S/Hook")),
        ("S/Table".into(), named(resource("AWS::DynamoDB::Table", Status::Retained), "orders-table")),
        (
            "S/Group".into(),
            because(
                at(resource("AWS::EC2::SecurityGroup", Status::Failed), 13_000, 90_000, 3),
                Reason::aws("DependencyViolation"),
                in_use,
            ),
        ),
        ("S/Vpc".into(), blocked("AWS::EC2::VPC", "S/Group")),
        (
            "S/Child".into(),
            because(
                at(resource("AWS::CloudFormation::Stack", Status::Failed), 0, 95_000, 0),
                Code::ChildFailed.into(),
                "1 of the nested stack's resources are left; see S~Child",
            ),
        ),
        (
            "S~Child/Role".into(),
            because(
                at(resource("AWS::IAM::Role", Status::Failed), 13_000, 14_000, 3),
                Code::MalformedPhysicalId.into(),
                "the state records none",
            ),
        ),
    ]);
    if let Some(child) = record.resources.get_mut("S/Child") {
        child.delete.started_at = Instant::EPOCH;
        child.waited_for = Some("S~Child/Role".into());
    }
    record.stacks.insert("S~Child".into(), StateDigests { before: "c".into(), after: "c".into(), removed: false });
    record.orphans = vec!["S/OldBucket".into()];
    record.warn(Caution::General, "S/Queue depends on Gone, which is not in the stack any more; ignored");
    record.ended = Some(Ended {
        result: RunResult::Partial,
        at: T + Duration::from_secs(140),
        message: Some("3 of 10 resources deleted; 3 failed".into()),
    });
    record
}

/// A dry run with a protected table.
pub fn dry() -> RunRecord {
    let mut record = record();
    record.run.dry_run = true;
    let preflight_result = Preflight::Refuses { reason: Code::Protected, message: "deletion protection is on".into() };
    let table = ResourceRecord {
        check: CheckRecord { result: Some(preflight_result), ..CheckRecord::default() },
        ..resource("AWS::DynamoDB::Table", Status::Waiting)
    };
    record.resources = BTreeMap::from([
        ("S/Queue".into(), resource("AWS::SQS::Queue", Status::Waiting)),
        ("S/Table".into(), table),
        (
            "S/Role".into(),
            ResourceRecord {
                message: Some("retained by its DeletionPolicy".into()),
                ..resource("AWS::IAM::Role", Status::Retained)
            },
        ),
    ]);
    record.ended = Some(Ended { result: RunResult::DryRun, at: T + Duration::from_secs(61), message: None });
    record
}
