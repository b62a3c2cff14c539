//! Writes sample reports: `cargo run -p ebb-render --example pages -- FOLDER`. `make screenshots` takes pictures of them.

use std::collections::BTreeMap;
use std::error::Error;
use std::path::PathBuf;
use std::time::Duration;

use ebb_engine::stored::record::{DeleteRecord, Ended};
use ebb_engine::sweep::summary::{LocationOutcome, SweepReport};
use ebb_engine::{ResourceRecord, RunRecord, Status};
use ebb_model::{Code, Instant, Preflight, Reason, RunResult};
use ebb_render::report::sweep::sweep_page;
use ebb_render::report::{Forecast, Report};
use serde_json::{Value, json};

/// Thu, 17 Dec 2026 at 13:31:00 UTC.
const START: Instant = Instant::from_millis(1_797_514_260_000);

/// Name, type, physical id, begin and end of its delete in tenths of a second, and what it waited for.
const SHOP: &[(&str, &str, &str, u64, u64, &str)] = &[
    ("Api", "AWS::Lambda::Function", "Shop-Api", 21, 41, ""),
    ("ApiLogs", "AWS::Logs::LogGroup", "/aws/lambda/Shop-Api", 45, 58, "Api"),
    ("ApiRole", "AWS::IAM::Role", "Shop-ApiRole", 45, 68, "Api"),
    ("Assets", "AWS::S3::Bucket", "shop-assets-fcdc29fb", 92, 98, "AssetsCleaner"),
    ("AssetsCleaner", "Custom::S3AutoDeleteObjects", "shop-assets-fcdc29fb", 22, 88, ""),
    ("Carts", "AWS::DynamoDB::Table", "Shop-Carts", 21, 72, ""),
    ("DataKey", "AWS::KMS::Key", "baafa92e-3bb3-4232-97e6-7e358dd0db7e", 208, 224, "Sessions"),
    (
        "DbPassword",
        "AWS::SecretsManager::Secret",
        "arn:aws:secretsmanager:us-east-1:123456789012:secret:Shop-DbPassword-a84061",
        21,
        28,
        "",
    ),
    ("Jobs", "AWS::SQS::Queue", "https://sqs.us-east-1.amazonaws.com/123456789012/Shop-Jobs", 93, 101, "JobsToApi"),
    ("JobsToApi", "AWS::Lambda::EventSourceMapping", "74e2138e-f89b-4e26-86b6-5c5b89d9e6a3", 21, 89, ""),
    ("News", "AWS::SNS::Topic", "arn:aws:sns:us-east-1:123456789012:Shop-News", 21, 30, ""),
    ("Nightly", "AWS::Events::Rule", "Shop-Nightly", 21, 39, ""),
    ("Sessions", "AWS::DynamoDB::Table", "Shop-Sessions", 21, 204, ""),
    ("SlowThing", "Custom::Thing", "slow-thing-1", 22, 636, ""),
    ("VpcWorker", "AWS::Lambda::Function", "Shop-VpcWorker", 21, 2901, ""),
    ("VpcPrivateDefault", "AWS::EC2::Route", "rtb-0d5e7a1c|0.0.0.0/0", 2920, 2928, "VpcWorker"),
    ("VpcNat", "AWS::EC2::NatGateway", "nat-0a63f6b1c2d34e5f6", 2932, 3806, "VpcPrivateDefault"),
    ("VpcNatAddress", "AWS::EC2::EIP", "eipalloc-0c4e9d2b", 3812, 3830, "VpcNat"),
    ("VpcGatewayAttachment", "AWS::EC2::VPCGatewayAttachment", "IGW|vpc-0a5e44b0c1d2f3e47", 3834, 4046, "VpcNatAddress"),
    ("VpcIgw", "AWS::EC2::InternetGateway", "igw-05b9c1d2e3f4a5b6c", 4050, 4125, "VpcGatewayAttachment"),
    ("VpcCacheGroup", "AWS::EC2::SecurityGroup", "sg-0b1f7d2c94e0a6f35", 2920, 2931, "VpcWorker"),
    ("Vpc", "AWS::EC2::VPC", "vpc-0a5e44b0c1d2f3e47", 4130, 4142, "VpcIgw"),
];

fn main() -> Result<(), Box<dyn Error>> {
    let folder = PathBuf::from(std::env::args().nth(1).ok_or("the output folder is missing")?);
    std::fs::create_dir_all(&folder)?;
    let forecast = Forecast { longest_path_seconds: 402, levels: levels() };
    let pages = [
        ("report", Report::from_record(&whole()?, None).page()),
        ("report-partial", Report::from_record(&partial()?, None).page()),
        ("report-dry-run", Report::from_record(&dry_run()?, Some(&forecast)).page()),
        ("sweep", sweep_page(&sweep()?)),
    ];
    for (name, page) in pages {
        std::fs::write(folder.join(format!("{name}.html")), page)?;
    }
    Ok(())
}

/// Everything is deleted.
fn whole() -> Result<RunRecord, serde_json::Error> {
    let mut record: RunRecord = serde_json::from_value(json!({
        "recordVersion": 1, "step": 90, "at": START + Duration::from_millis(414_600), "startedAt": START, "segment": 1, "events": 900, "wave": 31,
        "answer": {"next": "finish"}, "stacks": {"Shop": {"before": "", "after": "", "removed": true}}, "resources": {},
        "run": {
            "runId": "20261217T133100000Z-4618e389", "owner": "ebb@123456789012:us-east-1/ebb-teardown/shop-1", "timestamp": START,
            "execution": "arn:aws:states:us-east-1:123456789012:execution:ebb-teardown:shop-1", "account": "123456789012",
            "bucket": "cdkd-state-123456789012", "bucketRegion": "us-east-1", "prefix": "cdkd", "stack": "Shop", "region": "us-east-1",
            "dryRun": false, "options": {"deleteData": true, "removeProtection": true},
        },
    }))?;
    let mut add = |name: &str, resource_type: &str, physical_id: &str, from: u64, to: u64, waited_for: &str| {
        let resource = ResourceRecord {
            resource_type: resource_type.to_owned(),
            physical_id: physical_id.to_owned(),
            status: Status::Deleted,
            waited_for: (!waited_for.is_empty()).then(|| format!("Shop/{waited_for}")),
            delete: DeleteRecord {
                started_at: START + Duration::from_millis(from * 100),
                ended_at: START + Duration::from_millis(to * 100),
                ..DeleteRecord::default()
            },
            ..ResourceRecord::default()
        };
        record.resources.insert(format!("Shop/{name}"), resource);
    };
    SHOP.iter().for_each(|(name, kind, id, from, to, by)| add(name, kind, id, *from, *to, by));
    for n in 0..40 {
        add(&format!("Setting{n:03}"), "AWS::SSM::Parameter", &format!("/Shop/Setting{n:03}"), 21 + n, 30 + n + n % 7, "");
    }
    end(&mut record, RunResult::Deleted, Duration::from_millis(414_600), "62 resources deleted");
    Ok(record)
}

/// A security group is in use by something outside the stack.
fn partial() -> Result<RunRecord, serde_json::Error> {
    let mut record = whole()?;
    if let Some(group) = record.resources.get_mut("Shop/VpcCacheGroup") {
        (group.status, group.delete.ended_at) = (Status::Failed, START + Duration::from_secs(2097));
        group.reason = Some(Reason::aws("DependencyViolation"));
        group.message =
            Some("not deleted after 30 min; last: held by eni-0c2d81f4ab37e9150 (ElastiCache sessions-dev)".to_owned());
    }
    if let Some(vpc) = record.resources.get_mut("Shop/Vpc") {
        (vpc.status, vpc.delete.started_at, vpc.delete.ended_at) = (Status::Blocked, Instant::EPOCH, Instant::EPOCH);
        vpc.reason = Some(Code::Blocked.into());
        vpc.message = Some("needed by Shop/VpcCacheGroup".to_owned());
        vpc.waited_for = Some("Shop/VpcCacheGroup".to_owned());
    }
    record.stacks.values_mut().for_each(|stack| stack.removed = false);
    end(
        &mut record,
        RunResult::Partial,
        Duration::from_millis(2_098_000),
        "60 of 62 resources deleted; 1 resource failed: VpcCacheGroup (DependencyViolation); 1 blocked",
    );
    Ok(record)
}

/// Two resources would stop the teardown.
fn dry_run() -> Result<RunRecord, serde_json::Error> {
    let mut record = whole()?;
    record.run.dry_run = true;
    record.stacks.values_mut().for_each(|stack| stack.removed = false);
    record.run.options = ebb_model::Options::default();
    for row in record.resources.values_mut() {
        *row = ResourceRecord {
            resource_type: row.resource_type.clone(),
            physical_id: row.physical_id.clone(),
            ..ResourceRecord::default()
        };
    }
    for (id, reason, message) in [
        ("Shop/Assets", Code::DataGuard, "the bucket holds 1,204 objects"),
        ("Shop/Sessions", Code::Protected, "deletion protection is on"),
    ] {
        if let Some(row) = record.resources.get_mut(id) {
            row.check.result = Some(Preflight::Refuses { reason, message: message.to_owned() });
        }
    }
    let message = "2 resources would stop the teardown: Assets (DataGuard), Sessions (Protected); nothing was changed";
    end(&mut record, RunResult::DryRun, Duration::from_millis(4_200), message);
    Ok(record)
}

fn end(record: &mut RunRecord, result: RunResult, after: Duration, message: &str) {
    record.ended = Some(Ended { result, at: START + after, message: Some(message.to_owned()) });
}

/// The stack's resources, each after what it waited for.
fn levels() -> Vec<Vec<String>> {
    let mut level: BTreeMap<&str, usize> = BTreeMap::new();
    let mut by_begin: Vec<_> = SHOP.iter().collect();
    by_begin.sort_by_key(|row| row.3);
    let mut levels: Vec<Vec<String>> = Vec::new();
    for (name, _, _, _, _, by) in by_begin {
        let n = level.get(by).map_or(0, |n| n + 1);
        level.insert(name, n);
        levels.resize(levels.len().max(n + 1), Vec::new());
        levels[n].push(format!("Shop/{name}"));
    }
    levels
}

/// A sweep of five stacks, two of which are left.
fn sweep() -> Result<SweepReport, Box<dyn Error>> {
    let execution = "arn:aws:states:us-east-1:123456789012:execution:ebb-sweep:previews-1";
    let sweep = serde_json::from_value(json!({
        "sweepId": "20261217T220000000Z-77aa01c2", "execution": execution, "name": "old-previews", "timestamp": START, "dryRun": false,
        "locations": [{"prefix": "cdkd", "select": {"names": ["Preview-*"]}}],
    }))?;
    let stacks = ["Preview-204", "Preview-211", "Preview-net", "Preview-219", "Preview-230"];
    let chosen = |(n, stack): (usize, &&str)| {
        let after: &[usize] = if n == 2 { &[1] } else { &[] };
        json!({"stack": stack, "region": "eu-west-1", "group": 0, "level": after.len(), "after": after, "written": {},
            "forecast": {"resources": 12 + n, "waves": 5, "seconds": 70 + n}})
    };
    let row = |(n, stack): (usize, &&str)| {
        let result = if n == 1 { "LockHeld" } else { "Deleted" };
        let message =
            (n == 1).then_some("the lock of Preview-211 in eu-west-1 is held by ana@build-7 (operation: deploy), 12 min left");
        let report =
            format!("s3://cdkd-state-123456789012/ebb/runs/cdkd/{stack}/eu-west-1/20261217T220012000Z-0011aabb.report.html");
        let result = json!({"n": n, "step": 1, "result": result, "message": message, "report": report});
        let (status, by, result) =
            if n == 2 { ("blocked", Some("Preview-211 in eu-west-1"), Value::Null) } else { ("ended", None, result) };
        json!({"n": n, "stack": stack, "region": "eu-west-1", "after": [], "written": {}, "status": status, "blockedBy": by, "result": result})
    };
    let excluded = json!([
        {"stack": "Preview-231", "region": "eu-west-1", "code": "TooYoung", "reason": "written 3 h ago, and only stacks older than 72 h are chosen"},
        {"stack": "Shop", "region": "us-east-1", "code": "NotNamed", "reason": "no name or pattern of the request matches it"},
    ]);
    let selection = json!({"recordVersion": 1, "execution": execution, "warnings": [], "excluded": excluded,
        "chosen": stacks.iter().enumerate().map(chosen).collect::<Vec<_>>()});
    let group = json!({"recordVersion": 1, "execution": execution, "step": 3, "stacks": stacks.iter().enumerate().map(row).collect::<Vec<_>>()});
    let selected = json!({"location": 0, "chosen": 5, "excluded": 2, "groups": 1,
        "bucketLocation": {"account": "123456789012", "bucket": "cdkd-state-123456789012", "bucketRegion": "us-east-1"}});
    let location = LocationOutcome {
        selected: serde_json::from_value(selected)?,
        read: Some((serde_json::from_value(selection)?, vec![serde_json::from_value(group)?])),
        reported: true,
    };
    SweepReport::from_outcome(&sweep, &location).ok_or_else(|| "the sweep has no report".into())
}
