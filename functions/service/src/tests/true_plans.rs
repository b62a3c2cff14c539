//! A plan shows what its teardown then does, also if another stack or another state has a part in that.

use std::cell::RefCell;

use ebb_api::progress::RunProgress;
use ebb_engine::leftovers::Tally;
use ebb_engine::{RunRecord, Status, migrate};
use ebb_model::{Bucket, Code, Instant, Refusal, Run, RunResult};
use ebb_render::report::output::{finish_answer, without_record};
use ebb_store::cdkd::state_file;
use serde_json::{Value, json};

use super::bound::{BUCKET, QUEUE, plain, with_policy};
use super::scene::{TABLE, deploy, row, run_of, state, tear_down, tear_down_while};
use crate::testing::Fixture;

const KEY: &str = "1234abcd-12ab-34cd-56ef-1234567890ab";
const JOBS: &str = "https://sqs.us-east-1.amazonaws.com/123456789012/jobs";

fn encrypted_table() -> Value {
    row(TABLE, "orders", json!({"SSESpecification": {"KMSMasterKeyId": KEY}}), &[])
}

fn sender() -> Value {
    row("AWS::Lambda::Function", "sender", json!({"Environment": {"Variables": {"QUEUE": JOBS}}}), &[])
}

/// The status of each resource at the end. In a plan, that is the one which it shows.
fn fates(record: &RunRecord) -> Vec<(&str, Status)> {
    let fate = |row: &ebb_engine::ResourceRecord| if row.would_be_deleted() { Status::Deleted } else { row.status };
    record.in_stack("S").map(|(id, row)| (id, fate(row))).collect()
}

async fn plan(fixture: &Fixture, run: &Run) -> RunRecord {
    Box::pin(tear_down(fixture, Run { dry_run: true, ..run.clone() }, &[])).await
}

/// Asserts that the plan of `run` and its teardown both have the `expected` fates. Returns the two records.
async fn assert_agree(fixture: &Fixture, run: Run, expected: &[(&str, Status)]) -> [RunRecord; 2] {
    let plan = plan(fixture, &run).await;
    let teardown = Box::pin(tear_down(fixture, run, &[])).await;
    assert_eq!(fates(&teardown), expected, "the teardown");
    assert_eq!(fates(&plan), expected, "the plan");
    [plan, teardown]
}

fn with_other() -> Run {
    Run { goes_with: vec!["Other".into()], ..run_of("S") }
}

fn warnings(record: &RunRecord) -> String {
    json!(record.warnings.texts()).to_string()
}

#[tokio::test(start_paused = true)]
async fn the_key_of_a_table_that_another_stack_records_is_retained() {
    let fixture = Fixture::new();
    deploy(&fixture, "S", json!({"Key": plain("AWS::KMS::Key", KEY), "Orders": encrypted_table()}));
    deploy(&fixture, "Other", json!({"Orders": encrypted_table()}));
    assert_agree(&fixture, run_of("S"), &[("Key", Status::Retained), ("Orders", Status::Retained)]).await;
}

#[tokio::test(start_paused = true)]
async fn the_key_of_data_that_another_member_of_the_cycle_retains_is_retained() {
    let fixture = Fixture::new();
    deploy(&fixture, "S", json!({"Key": plain("AWS::KMS::Key", KEY)}));
    deploy(&fixture, "Other", json!({"Orders": encrypted_table()}));
    assert_eq!(fates(&plan(&fixture, &with_other()).await), [("Key", Status::Deleted)]);
    deploy(&fixture, "Other", json!({"Orders": with_policy(encrypted_table(), "Retain")}));
    assert_agree(&fixture, with_other(), &[("Key", Status::Retained)]).await;
}

#[tokio::test(start_paused = true)]
async fn what_only_the_members_of_a_cycle_record_is_deleted_by_the_last_of_them() {
    let fixture = Fixture::new();
    let orders = || json!({"Orders": plain(TABLE, "orders")});
    deploy(&fixture, "S", orders());
    deploy(&fixture, "Other", orders());
    let shown = plan(&fixture, &with_other()).await;
    assert_eq!(fates(&shown), [("Orders", Status::Deleted)]);
    assert!(warnings(&shown).contains("whose teardown comes last deletes it"), "{}", warnings(&shown));

    deploy(&fixture, "Other", json!({"Orders": with_policy(plain(TABLE, "orders"), "Retain")}));
    assert_eq!(fates(&plan(&fixture, &with_other()).await), [("Orders", Status::Retained)]);

    deploy(&fixture, "Other", orders());
    deploy(&fixture, "Third", orders());
    let shown = plan(&fixture, &with_other()).await;
    assert_eq!(fates(&shown), [("Orders", Status::Retained)]);
    assert!(!warnings(&shown).contains("comes last"), "{}", warnings(&shown));
}

#[tokio::test(start_paused = true)]
async fn the_first_teardown_of_a_cycle_leaves_what_another_member_records() {
    let fixture = Fixture::new();
    for stack in ["S", "Other"] {
        deploy(&fixture, stack, json!({"Orders": plain(TABLE, "orders")}));
    }
    assert_eq!(fates(&tear_down(&fixture, with_other(), &[]).await), [("Orders", Status::Retained)]);
}

#[tokio::test(start_paused = true)]
async fn a_resource_in_another_account_or_region_fails_without_a_call() {
    let mut by_attribute = plain(TABLE, "orders");
    by_attribute["attributes"] = json!({"Arn": "arn:aws:dynamodb:eu-west-1:123456789012:table/orders"});
    for (elsewhere, code) in [
        (plain("AWS::SNS::Topic", "arn:aws:sns:us-east-1:210987654321:news"), Code::WrongAccount),
        (plain("AWS::SNS::Topic", "arn:aws:sns:eu-west-1:123456789012:news"), Code::WrongRegion),
        (by_attribute, Code::WrongRegion),
    ] {
        let fixture = Fixture::new();
        deploy(&fixture, "S", json!({"Elsewhere": elsewhere, "Jobs": plain(QUEUE, JOBS)}));
        for record in assert_agree(&fixture, run_of("S"), &[("Elsewhere", Status::Failed), ("Jobs", Status::Deleted)]).await {
            assert!(record.resources["S/Elsewhere"].has_reason(code));
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_subscription_to_a_topic_of_another_account_is_deleted() {
    let fixture = Fixture::new();
    let subscription = "arn:aws:sns:us-east-1:210987654321:news:6b1a2c3d-0000-4000-8000-000000000000";
    deploy(&fixture, "S", json!({"Subscription": plain("AWS::SNS::Subscription", subscription)}));
    assert_agree(&fixture, run_of("S"), &[("Subscription", Status::Deleted)]).await;
}

#[tokio::test(start_paused = true)]
async fn a_plan_names_what_only_a_legacy_state_lists() {
    let jobs = || json!({"Jobs": plain(QUEUE, JOBS)});
    for (legacy, is_named) in [(json!({"Old": plain(TABLE, "old-orders")}), true), (jobs(), false)] {
        let fixture = Fixture::new();
        deploy(&fixture, "S", jobs());
        fixture.put("cdkd/S/state.json", &state(legacy));
        for record in assert_agree(&fixture, run_of("S"), &[("Jobs", Status::Deleted)]).await {
            assert_eq!(warnings(&record).contains("only it lists these resources: Old (old-orders)"), is_named);
        }
    }
}

/// The stack of the record could not be torn down first, because this one sends to its queue.
#[tokio::test(start_paused = true)]
async fn a_plan_advises_one_command_for_a_stack_and_the_occupant_that_it_needs() {
    let record = row("AWS::Route53::RecordSet", "Z0SHOP|www.example.com.|A", json!({"HostedZoneId": "Z0SHOP"}), &[]);
    let zone = plain("AWS::Route53::HostedZone", "Z0SHOP");
    for (own, together) in [(json!({"Zone": zone, "Sender": sender()}), json!("Other")), (json!({"Zone": zone}), Value::Null)] {
        let fixture = Fixture::new();
        deploy(&fixture, "S", own);
        deploy(&fixture, "Other", json!({"Www": record, "Jobs": plain(QUEUE, JOBS)}));
        let output = finish_answer(&plan(&fixture, &run_of("S")).await, Default::default(), None).output;
        assert_eq!(output["usedBy"]["stacks"][0]["stack"], "Other", "{output}");
        assert_eq!(output["usedBy"]["together"][0]["stack"], together, "{output}");
    }
}

/// The first plan reads the neighbours again, so it can find one that the check has not seen.
#[tokio::test(start_paused = true)]
async fn a_refusal_under_the_lock_does_not_advise_the_teardown_of_a_kept_stack() {
    let fixture = Fixture::new();
    deploy(&fixture, "S", json!({"Jobs": plain(QUEUE, JOBS)}));
    deploy(&fixture, "Other", json!({"Sender": sender()}));
    fixture.put("ebb/kept/cdkd/Other/us-east-1.json", r#"{"until": "2099-01-31"}"#);
    let refusal = tear_down(&fixture, run_of("S"), &[]).await.run_error.unwrap();
    assert!(refusal.used_by().unwrap().stacks[0].is_held, "{}", refusal.message);
}

#[tokio::test(start_paused = true)]
async fn the_policy_of_a_retained_bucket_is_listed_although_another_stack_records_the_bucket() {
    let fixture = Fixture::new();
    let policy = row("AWS::S3::BucketPolicy", "assets", json!({"Bucket": "assets"}), &["Assets"]);
    deploy(&fixture, "S", json!({"Assets": with_policy(plain(BUCKET, "assets"), "Retain"), "Policy": policy}));
    deploy(&fixture, "Other", json!({"Assets": plain(BUCKET, "assets")}));
    let record = tear_down(&fixture, run_of("S"), &[]).await;
    let list = ebb_store::leftovers::read(&fixture.bucket.memory, &record.run.key()).await.unwrap();
    assert!(list.entries.iter().any(|entry| entry.id == "S/Policy"), "{:?}", list.entries);
}

#[tokio::test(start_paused = true)]
async fn an_inline_policy_stays_with_a_shared_role_and_does_not_hold_it() {
    let fixture = Fixture::new();
    let role = plain("AWS::IAM::Role", "deployer");
    let policy = row("AWS::IAM::Policy", "Inline", json!({"PolicyName": "Inline", "Roles": ["deployer"]}), &["Role"]);
    deploy(&fixture, "S", json!({"Inline": policy, "Role": role}));
    deploy(&fixture, "Other", json!({"Role": role}));
    let [plan, teardown] = assert_agree(&fixture, run_of("S"), &[("Inline", Status::Retained), ("Role", Status::Retained)]).await;
    assert_eq!(RunProgress::from_record(&plan, None, Instant::EPOCH).resources[0].part_of.as_deref(), Some("S/Role"));
    assert_eq!(teardown.ended.unwrap().result, RunResult::Deleted);
}

#[tokio::test(start_paused = true)]
async fn a_refusal_blames_a_keep_only_if_goes_with_names_the_stack_that_refuses() {
    for (named, is_blamed) in [("Other", true), ("Third", false)] {
        let fixture = Fixture::new();
        deploy(&fixture, "S", json!({"Jobs": plain(QUEUE, JOBS)}));
        deploy(&fixture, "Other", json!({"Sender": sender()}));
        deploy(&fixture, "Third", json!({"Orders": plain(TABLE, "orders")}));
        if is_blamed {
            fixture.put("ebb/kept/cdkd/Other/us-east-1.json", r#"{"until": "2099-01-31"}"#);
        }
        let refusal = plan(&fixture, &Run { goes_with: vec![named.into()], ..run_of("S") }).await.run_error.unwrap();
        assert_eq!(refusal.used_by().unwrap().notes.concat().contains("goesWith has no effect"), is_blamed, "{named}");
    }
}

/// A command that has named both members sets `goesWith`. `Third` is no member, and its equal name may mean nothing.
#[tokio::test(start_paused = true)]
async fn the_advice_for_a_cycle_tells_its_members_from_a_stack_that_only_uses_it() {
    const MAILS: &str = "https://sqs.us-east-1.amazonaws.com/123456789012/mails";
    let using =
        |name: &str, variables: Value| row("AWS::Lambda::Function", name, json!({"Environment": {"Variables": variables}}), &[]);
    let jobs = row(QUEUE, JOBS, json!({"QueueName": "jobs"}), &[]);
    for (run, variables, by_name) in [
        (run_of("S"), json!({"QUEUE": JOBS}), false),
        (run_of("S"), json!({"QUEUE": MAILS}), false),
        (run_of("S"), json!({"QUEUE_NAME": "jobs"}), true),
        (with_other(), json!({"QUEUE": JOBS}), false),
        (with_other(), json!({"QUEUE_NAME": "jobs"}), true),
    ] {
        let fixture = Fixture::new();
        deploy(&fixture, "S", json!({"Jobs": jobs, "Mailer": using("mailer", json!({"QUEUE": MAILS}))}));
        deploy(&fixture, "Other", json!({"Mails": plain(QUEUE, MAILS), "Sender": sender()}));
        deploy(&fixture, "Third", json!({"Reporter": using("reporter", variables)}));
        let refusal = plan(&fixture, &run).await.run_error.unwrap();
        assert!(refusal.message.contains("together with Other, in one sweep or one `ebb destroy`, after Third"), "{refusal}");
        let used_by = refusal.used_by().unwrap();
        assert_eq!(Vec::from_iter(used_by.together.iter().map(|user| user.stack.as_str())), ["Other"]);
        let stacks = Vec::from_iter(used_by.stacks.iter().map(|user| (user.stack.as_str(), user.by_name)));
        assert!(stacks.len() == 2 && stacks.contains(&("Third", by_name)), "{stacks:?}");
    }
}

#[tokio::test(start_paused = true)]
async fn the_plan_that_a_teardown_shows_does_not_lose_what_another_stack_records() {
    let fixture = Fixture::new();
    let reader = row("AWS::Lambda::Function", "reader", json!({}), &["Orders"]);
    deploy(&fixture, "S", json!({"Orders": plain(TABLE, "orders"), "Reader": reader}));
    deploy(&fixture, "Other", json!({"Orders": plain(TABLE, "orders")}));
    let shown = RefCell::new(Vec::new());
    let look = async || {
        let key = fixture.everything().into_iter().map(|(key, _)| key).find(|key| key.starts_with("ebb/runs/")).unwrap();
        let record = migrate::run_record(&fixture.bucket.memory.get(&key).await.unwrap().unwrap().body).unwrap();
        let graph = state_file::graph(&fixture.bucket.memory, &record).await;
        for graph in [graph.as_ref(), None] {
            let Some(plan) = RunProgress::plan_of_teardown(&record, graph) else { continue };
            shown.borrow_mut().push(Vec::from_iter(plan.resources.iter().map(|one| one.status)));
        }
    };
    tear_down_while(&fixture, run_of("S"), &[], look).await;
    let shown = shown.into_inner();
    assert!(!shown.is_empty() && shown.iter().all(|plan| *plan == [Status::Retained, Status::Waiting]), "{shown:?}");
}

#[tokio::test(start_paused = true)]
async fn a_table_that_two_stacks_retain_does_not_count_as_two() {
    for (other_table, expected) in [("orders", "up to 2 tables"), ("carts", "2 tables")] {
        let fixture = Fixture::new();
        deploy(&fixture, "S", json!({"Orders": with_policy(plain(TABLE, "orders"), "Retain")}));
        deploy(&fixture, "Other", json!({"Orders": with_policy(plain(TABLE, other_table), "Retain")}));
        let mut tally = Tally::left_by(&tear_down(&fixture, run_of("S"), &[]).await);
        assert_eq!(tally.in_aws(), "1 table");
        tally.include(&Tally::left_by(&tear_down(&fixture, run_of("Other"), &[]).await));
        assert_eq!((tally.in_aws().as_str(), &json!(tally)["table"]), (expected, &json!(2)));
    }
}

/// The command that waits for a lock may have ended by then, so only the mail and the alarm tell of the refusal.
#[test]
fn a_teardown_that_stands_for_its_plan_is_refused_quietly_unless_it_waits_for_locks() {
    for (is_own_plan, lock_wait, refusal, is_quiet) in [
        (true, 0, Refusal::InCloudFormation, true),
        (true, 60, Refusal::InCloudFormation, false),
        (false, 0, Refusal::InCloudFormation, false),
        (true, 0, Refusal::Guarded, false),
    ] {
        let mut run = Run { is_own_plan, ..run_of("S") };
        run.options.lock_wait = lock_wait;
        let answer = without_record(&run, &refusal.because("the stack stays"));
        assert_eq!(answer.fail.error.is_none(), is_quiet, "{is_own_plan} {lock_wait} {refusal:?}");
    }
}
