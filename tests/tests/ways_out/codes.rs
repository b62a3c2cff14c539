//! For every reason code that can leave a resource: whoever follows Ebb's advice ends the stack.

use std::panic::AssertUnwindSafe;

use ebb_engine::outcome::NextInput;
use ebb_engine::{ResourceRecord, RunOutput};
use ebb_model::{Code, Preflight, Reason, RunResult};
use futures::FutureExt;
use serde_json::{Value, json};

use crate::app::{App, QUEUE, STACK, TABLE, row, state_key};
use crate::aws::Trouble;
use crate::remnants::{id_of, unproven};

const HANDLER: &str = "arn:aws:lambda:us-east-1:123456789012:function:handler";
/// A refusal, then the run that keeps the guarded resources, then the one that retains them.
const MAX_RUNS: usize = 3;

/// What ends a stack whose resource `It` has a code.
enum Case {
    /// The cause can pass. Then the first input deletes everything. If it lasts, another input retains the resource.
    Passing(fn() -> App),
    /// No retry helps until someone removes the cause. The first input ends the stack, and the resource stays. After a repair, the
    /// last input deletes everything.
    Repairable(fn() -> App),
    /// The cause stays. The first inputs end the stack, and the resource stays.
    Lasting(fn() -> App),
    /// As `Lasting`, and another input has this option, which deletes the resource.
    Guarded(&'static str, fn() -> App),
    /// As `Lasting`, and the advice for people names `confirmResources`, which deletes the resource.
    Doubtful(fn() -> App),
    /// No input helps, for this reason.
    OnlyRefused(&'static str, fn() -> App),
    /// No run ends with a resource that is left with this code, for this reason.
    NeverLeft(&'static str),
}

/// A new code needs a line here.
fn case(code: Code) -> Case {
    use Case::{Doubtful, Guarded, Lasting, NeverLeft, OnlyRefused, Passing, Repairable};
    macro_rules! fails {
        ($code:ident) => {
            || troubled(QUEUE, Trouble::Fails(Code::$code.into()))
        };
    }
    macro_rules! handler {
        ($code:ident) => {
            || with_trouble(custom(json!({"ServiceToken": HANDLER})), Trouble::Skips(Code::$code))
        };
    }
    match code {
        Code::BadServiceToken => Lasting(|| custom(json!({"ServiceToken": 7}))),
        Code::Blocked => Passing(|| troubled(QUEUE, Trouble::Fails(Reason::aws("DependencyViolation")))),
        Code::CallbackContextTooLarge => Lasting(|| troubled(QUEUE, Trouble::Chatters)),
        Code::Changed => Doubtful(|| {
            let policy = json!({"properties": {"Bucket": "of-another-stack", "PolicyDocument": "recorded"}});
            with_trouble(stack(row("AWS::S3::BucketPolicy", policy)), Trouble::Changed)
        }),
        Code::ChildFailed => Repairable(|| nested(Trouble::Fails(Code::Denied.into()))),
        Code::ChildSkipped => Lasting(|| nested(Trouble::Skips(Code::MissingAddress))),
        Code::CreatedAgain => Doubtful(|| troubled(TABLE, Trouble::CreatedAgain)),
        Code::DataGuard => Guarded("deleteData", || {
            troubled("AWS::S3::Bucket", Trouble::Refuses(Code::DataGuard, |run, _| run.options.delete_data))
        }),
        Code::DeleteOptionUnsupported => {
            Lasting(|| stack(row("AWS::EKS::Addon", json!({"properties": {"PreserveOnDelete": true}}))))
        }
        Code::Denied => Repairable(fails!(Denied)),
        Code::FenceClosed => NeverLeft("the delete stays in progress, and the run ends because it has lost its lock"),
        Code::FinalSnapshotFailed => Passing(fails!(FinalSnapshotFailed)),
        Code::FinalSnapshotTimeout => Passing(fails!(FinalSnapshotTimeout)),
        Code::FinalSnapshotUnsupported => {
            Guarded("skipFinalSnapshot", || stack(row(QUEUE, json!({"deletionPolicy": "Snapshot"}))))
        }
        Code::Guarded => Lasting(fails!(Guarded)),
        Code::Guardrail => Passing(fails!(Guardrail)),
        Code::HandlerDidNotComplete => Passing(handler!(HandlerDidNotComplete)),
        Code::HandlerFailed => Passing(handler!(HandlerFailed)),
        Code::HandlerGone => Lasting(handler!(HandlerGone)),
        Code::HasGrants => Repairable(fails!(HasGrants)),
        Code::HasRecoveryPoints => Doubtful(|| {
            let refuses = Trouble::Refuses(Code::HasRecoveryPoints, |run, it| run.options.delete_data && run.confirms(it));
            troubled("AWS::Backup::BackupVault", refuses)
        }),
        Code::HoldsRetained => Lasting(|| {
            let stream = row("AWS::Logs::LogStream", json!({"deletionPolicy": "Retain", "dependencies": ["It"]}));
            App::with(json!({"It": row("AWS::Logs::LogGroup", json!({})), "Stream": stream, "Other": row(QUEUE, json!({}))}))
        }),
        Code::InCloudFormation => Lasting(fails!(InCloudFormation)),
        Code::InvalidResponse => Passing(fails!(InvalidResponse)),
        Code::MalformedPhysicalId => Lasting(|| troubled(QUEUE, Trouble::Skips(Code::MalformedPhysicalId))),
        Code::MaskedAddress => Lasting(|| custom(json!({"ServiceToken": HANDLER, "Password": "***"}))),
        Code::MissingAddress => Lasting(|| troubled(QUEUE, Trouble::Skips(Code::MissingAddress))),
        Code::NoAnswer => Passing(fails!(NoAnswer)),
        Code::NoProperties => Lasting(|| custom(json!({}))),
        Code::NoProvider => Lasting(|| stack(row("AWS::Not::Known", json!({})))),
        Code::NoServiceToken => Lasting(|| custom(json!({"Name": "seed"}))),
        Code::NotChecked => Passing(|| troubled(TABLE, Trouble::Unchecked)),
        Code::NotEmpty => Lasting(|| troubled("AWS::Timestream::Database", Trouble::Refuses(Code::NotEmpty, |_, _| false))),
        Code::NotReleased => Passing(fails!(NotReleased)),
        Code::NotInPlan => NeverLeft("only a run with `plan` leaves it; the planner's tests of plans follow the way out"),
        Code::Objected => Passing(fails!(Objected)),
        Code::OwnResource => OnlyRefused("a run that deleted a part of Ebb would stop and keep its lock", || {
            stack(row("AWS::Lambda::Function", json!({"properties": {"FunctionName": "ebb-worker"}})))
        }),
        Code::Protected => Guarded("removeProtection", || troubled(TABLE, Trouble::Protected)),
        Code::RecordGone => NeverLeft("the resource counts as deleted"),
        Code::Renamed => Lasting(|| troubled("AWS::RDS::DBInstance", Trouble::Refuses(Code::Renamed, |_, _| false))),
        Code::RequestTooLarge => Lasting(fails!(RequestTooLarge)),
        Code::ResourceTimeout => Passing(|| troubled(QUEUE, Trouble::Hangs)),
        Code::Retained | Code::RetainedByRequest | Code::StillNeeded | Code::TakenOver => {
            NeverLeft("a retained resource does not keep its stack")
        }
        Code::Shared => Passing(|| {
            let user = row(QUEUE, json!({"properties": {"Uses": "It"}, "dependencies": ["It"]}));
            let app = App::with(json!({"Shared": user, "It": row(QUEUE, json!({})), "Other": row(QUEUE, json!({}))}));
            app.deploy("Neighbour", json!({"Shared": row(QUEUE, json!({}))}));
            app
        }),
        Code::SnapshotQuota => Guarded("skipFinalSnapshot", || {
            troubled("AWS::RDS::DBInstance", Trouble::Refuses(Code::SnapshotQuota, |run, _| run.options.skip_final_snapshot))
        }),
        Code::StateNotFound => NeverLeft("the delete stays in progress, and the run ends because its state is missing"),
        Code::Unavailable => Lasting(|| {
            let app = nested(Trouble::Hangs);
            app.bucket.raw_put(&state_key("S~Child"), "not a state");
            app
        }),
        Code::Unproven => Doubtful(unproven),
        Code::SetByHand | Code::UnprovenOrigin => NeverLeft("the resource is retained, and so does not keep its stack"),
        Code::WorkerCrashed => Passing(|| troubled(QUEUE, Trouble::Crashes)),
        Code::WorkerNotStarted => NeverLeft("Ebb tries again, until the resource has NotChecked or ResourceTimeout"),
        Code::WrongAccount => Lasting(fails!(WrongAccount)),
        Code::WrongRegion => Lasting(fails!(WrongRegion)),
    }
}

/// A stack with the resource `It`, one that it needs, and another one.
fn stack(mut it: Value) -> App {
    it["dependencies"] = json!(["Needed"]);
    App::with(json!({"It": it, "Needed": row(QUEUE, json!({})), "Other": row(QUEUE, json!({}))}))
}

fn custom(properties: Value) -> App {
    stack(row("Custom::Seed", json!({"properties": properties})))
}

fn troubled(resource_type: &str, trouble: Trouble) -> App {
    with_trouble(stack(row(resource_type, json!({}))), trouble)
}

fn nested(trouble: Trouble) -> App {
    let app = App::with(json!({"Child": row(STACK, json!({})), "Other": row(QUEUE, json!({}))}));
    app.deploy("S~Child", json!({"It": row(QUEUE, json!({}))}));
    with_trouble(app, trouble)
}

fn with_trouble(app: App, trouble: Trouble) -> App {
    app.trouble("It", trouble);
    app
}

/// A plain teardown, which must meet the code and must not end the stack.
async fn first_run(app: &App, code: Code) -> RunOutput {
    let output = app.tear_down(json!({})).await;
    let has_code = |row: &ResourceRecord| {
        row.has_reason(code) || matches!(row.check.result, Some(Preflight::Refuses { reason, .. }) if reason == code)
    };
    assert!(app.record(&output).resources.values().any(has_code) && app.state("S").is_some(), "{code}: {output:?}");
    output
}

/// Starts the input that `choose` takes, until the stack has ended.
async fn follow(app: &App, mut output: RunOutput, code: Code, choose: impl Fn(&[NextInput]) -> Option<&NextInput>) {
    for _ in 1..MAX_RUNS {
        let offered = json!(output.next_inputs).to_string();
        assert!(!offered.contains("confirmResources") && !offered.contains("deleteRetained"), "{code}: {offered}");
        let next = choose(&output.next_inputs).unwrap_or_else(|| panic!("{code}: no such input in {output:?}"));
        output = app.start(&next.input, |_| false).await;
        if output.result == RunResult::Deleted {
            assert_eq!(app.keys("cdkd/S/us-east-1/state.json"), [""; 0], "{code}");
            assert!(!app.existing().contains(&"Other".to_owned()), "{code}");
            return;
        }
    }
    panic!("{code}: the stack has not ended: {output:?}");
}

fn with_field<'a>(inputs: &'a [NextInput], field: &str) -> Option<&'a NextInput> {
    inputs.iter().find(|next| next.input.get(field).is_some())
}

/// A program follows the first inputs, and a person takes the one that retains. For both, the resource stays.
async fn check_lasting(code: Code, make: fn() -> App) {
    let app = make();
    follow(&app, first_run(&app, code).await, code, |inputs| inputs.first()).await;
    assert!(app.existing().contains(&"It".to_owned()), "{code}");
    check_retaining(code, make).await;
    // A plan that foresees the obstacle does not offer first what would end `Partial`, except to keep guarded resources.
    let app = make();
    let plan = app.tear_down(json!({"dryRun": true})).await;
    if plan.plan.as_ref().is_some_and(|plan| plan.guarded.is_empty() && !plan.left.is_empty()) {
        assert_eq!(app.start(&plan.next_inputs[0].input, |_| false).await.result, RunResult::Deleted, "{code}: {plan:?}");
    }
}

async fn check_retaining(code: Code, make: fn() -> App) {
    let app = make();
    let output = first_run(&app, code).await;
    let retaining = with_field(&output.next_inputs, "retainResources").unwrap_or_else(|| panic!("{code}: {output:?}"));
    assert_eq!(app.start(&retaining.input, |_| false).await.result, RunResult::Deleted, "{code}: in one more run");
    assert!(app.existing().contains(&"It".to_owned()) && app.state("S").is_none(), "{code}");
}

#[tokio::test(start_paused = true)]
async fn whoever_follows_the_advice_ends_the_stack() {
    let mut failed = Vec::new();
    for &code in Code::ALL {
        if AssertUnwindSafe(check(code)).catch_unwind().await.is_err() {
            failed.push(code);
        }
    }
    assert!(failed.is_empty(), "{failed:?}");
}

async fn check(code: Code) {
    match case(code) {
        Case::Passing(make) => {
            let app = make();
            let output = first_run(&app, code).await;
            app.repair();
            app.bucket.raw_delete(&state_key("Neighbour"));
            follow(&app, output, code, |inputs| inputs.first()).await;
            assert_eq!(app.existing(), [""; 0], "{code}: nothing is given up while a retry helps");
            check_retaining(code, make).await;
        }
        Case::Repairable(make) => {
            let app = make();
            let first = first_run(&app, code).await.next_inputs.remove(0);
            assert_eq!(app.start(&first.input, |_| false).await.result, RunResult::Deleted, "{code}: in one more run");
            assert!(app.existing().contains(&"It".to_owned()) && app.state("S").is_none(), "{code}");
            let app = make();
            let output = first_run(&app, code).await;
            app.repair();
            follow(&app, output, code, |inputs| inputs.last()).await;
            assert_eq!(app.existing(), [""; 0], "{code}");
        }
        Case::Lasting(make) => check_lasting(code, make).await,
        Case::Guarded(option, make) => {
            check_lasting(code, make).await;
            let app = make();
            follow(&app, first_run(&app, code).await, code, |inputs| with_field(inputs, option)).await;
            assert_eq!(app.existing(), [""; 0], "{code}");
        }
        Case::Doubtful(make) => {
            check_lasting(code, make).await;
            let app = make();
            let output = first_run(&app, code).await;
            let (id, step) = (id_of(&app, &output, "It"), output.next_step.unwrap());
            assert_eq!(output.choices[0].set["confirmResources"], json!([id]), "{code}");
            assert!(step.contains(&format!("that {id} may be deleted, use confirmResources")), "{code}: {step}");
            let confirmed = app.tear_down(json!({"confirmResources": [id], "deleteData": true})).await;
            assert_eq!((confirmed.result, app.existing()), (RunResult::Deleted, vec![]), "{code}");
        }
        Case::OnlyRefused(why, make) => {
            let (app, before) = (make(), make().existing());
            for fields in [json!({}), json!({"retainResources": ["It"]}), json!({"confirmResources": ["It"]})] {
                let output = app.tear_down(fields).await;
                assert_eq!((output.result, output.next_inputs.len()), (RunResult::Refused, 0), "{code}: {why}");
            }
            assert_eq!(app.existing(), before);
        }
        Case::NeverLeft(why) => assert_ne!(code.way_out(), Some(ebb_model::cause::reason::WayOut::Retain), "{code}: {why}"),
    }
}

/// Whoever has kept a guarded resource wants it to go on working.
#[tokio::test(start_paused = true)]
async fn the_first_inputs_keep_what_a_guarded_resource_needs() {
    let app = with_trouble(stack(row(TABLE, json!({"properties": {"Uses": "Needed"}}))), Trouble::Protected);
    follow(&app, app.tear_down(json!({})).await, Code::Protected, |inputs| inputs.first()).await;
    assert_eq!(app.existing(), ["It", "Needed"]);
}

#[tokio::test(start_paused = true)]
async fn a_stack_with_more_obstacles_than_a_request_can_name_ends_in_several_runs() {
    let mut resources = json!({"Other": row(QUEUE, json!({}))});
    (0..150).for_each(|n| resources[format!("Odd{n}")] = row("Custom::Seed", json!({"properties": {"ServiceToken": "***"}})));
    let app = App::with(resources);
    let output = app.tear_down(json!({})).await;
    assert!(output.next_inputs[0].effect.ends_with("(as many as one request can name)"));
    follow(&app, output, Code::MaskedAddress, |inputs| inputs.first()).await;
    assert_eq!(app.existing().len(), 150);
}

#[tokio::test(start_paused = true)]
async fn one_input_deletes_what_an_option_allows_and_retains_the_other_guarded_resources() {
    let app =
        App::with(json!({"It": row(TABLE, json!({})), "Odd": row("AWS::Not::Known", json!({})), "Other": row(QUEUE, json!({}))}));
    app.trouble("It", Trouble::Protected);
    let plan = app.tear_down(json!({"dryRun": true})).await;
    let output = app.start(&with_field(&plan.next_inputs, "removeProtection").unwrap().input, |_| false).await;
    assert_eq!((output.result, app.existing()), (RunResult::Deleted, vec!["Odd".to_owned()]));
}

#[tokio::test(start_paused = true)]
async fn a_retained_resource_opens_a_cycle_of_dependencies() {
    let app =
        App::with(json!({"A": row(QUEUE, json!({"dependencies": ["B"]})), "B": row(QUEUE, json!({"dependencies": ["A"]}))}));
    let refused = app.tear_down(json!({})).await;
    assert!(refused.result == RunResult::CircularDependency && refused.next_step.unwrap().contains("retainResources"));
    assert_eq!(app.tear_down(json!({"retainResources": ["A"]})).await.result, RunResult::Deleted);
    assert_eq!(app.existing(), ["A"]);
}
