mod forecast;
mod guardrails;
mod history;
mod leftovers;
mod objecting;
mod pushes;
mod schedules;
mod view;

use std::collections::BTreeSet;
use std::iter::successors;
use std::time::Duration;

use ebb_engine::Guardrails;
use ebb_engine::keeps::Kept;
use ebb_model::time::days;
use ebb_model::{End, Run, StackRef};
use serde_json::{Value, json};

use crate::action::{Action, Show};
use crate::leftovers::{Dismissal, Tab};
use crate::testing::{Fixture, SECRET, T, nightly, run};
use crate::{StoredSchedule, handle};

const PLAN: &str = "20261217T133100000Z-1a2b3c4d";

fn stack(action: &str, name: &str) -> Value {
    json!({"action": action, "stack": name, "region": "us-east-1"})
}

/// The actions that a page has, as its buttons send them.
fn actions(page: &str) -> Vec<Value> {
    let elements = page.split("<cwdb-action").skip(1).filter_map(|rest| rest.split_once('>')?.1.split_once("</cwdb-action>"));
    let json =
        elements.map(|(json, _)| json.replace("&quot;", "\"").replace("&lt;", "<").replace("&gt;", ">").replace("&amp;", "&"));
    json.filter(|json| !json.is_empty()).map(|json| serde_json::from_str(&json).unwrap()).collect()
}

#[tokio::test(start_paused = true)]
async fn the_list_says_what_happens_next_to_each_stack() {
    let fixture = Fixture::new();
    let due = json!([{"Key": "teardown-after", "Value": "2026-12-01"}]);
    for name in ["Due", "Kept", "Locked", "Running"] {
        fixture.stack(name, &due);
    }
    fixture
        .stack("Protected", &json!([{"Key": "teardown-after", "Value": "2026-12-01"}, {"Key": "ebb:protect", "Value": "true"}]));
    fixture.stack("NoMore", &json!([{"Key": "teardown-after", "Value": "2026-12-01"}, {"Key": "ebb:protect", "Value": "false"}]));
    fixture.stack("Later", &json!([{"Key": "teardown-after", "Value": "2999-01-01"}]));
    fixture.stack("Undated", &json!([{"Key": "teardown-after", "Value": "next week"}]));
    fixture.stack("Replaced", &due);
    let mut replaced = fixture.object("cdkd/Replaced/us-east-1/state.json").await.unwrap();
    replaced["pendingMovesOut"] = json!([{"logicalId": "Old"}]);
    fixture.put("cdkd/Replaced/us-east-1/state.json", &replaced);
    fixture.put("ebb/kept/cdkd/Kept/us-east-1.json", &json!(Kept::new(T + days(1), "Ana", "load test", T)));
    fixture.put("ebb/kept/cdkd/Due/us-east-1.json", &json!(Kept::new(T, "Ana", "is over", T)));
    let lock = json!({"owner": "sam@build-7:1", "timestamp": T, "expiresAt": T + Duration::from_secs(1), "operation": "deploy"});
    fixture.put("cdkd/Locked/us-east-1/lock.json", &lock);
    fixture.machines.run("x", "Running");

    let input = json!({"name": "due", "confirm": "due", "select": {"dueTag": "teardown-after"}});
    fixture.schedule([nightly(&input)]);
    let page = fixture.call(json!({"action": "stacks"}), json!({})).await;
    let row = |name: &str| page.split("<tr>").find(|row| row.contains(&format!(">{name}</button>"))).unwrap().to_owned();
    for (name, text) in [
        ("Running", "Is being deleted"),
        ("Due", "Teardown starts today at 22:00 UTC"),
        ("NoMore", "Teardown starts today at 22:00 UTC"),
        ("Kept", "Is kept until tomorrow at 13:31 UTC</b><div class=\"small soft\">By Ana: load test."),
        ("Locked", "Is being deployed</b><div class=\"small soft\">sam@build-7:1 holds the lock, since today at 13:31 UTC."),
        ("Protected", "By the tag ebb:protect"),
        ("Later", "2 Jan 2999"),
        ("Undated", "a value that is not a date"),
        ("Replaced", "only cdkd can delete Replaced"),
    ] {
        assert!(row(name).to_lowercase().contains(&text.to_lowercase()), "{}", row(name));
    }
    let next = fixture.call(json!({"action": "stacks", "show": "next"}), json!({"find": "RUN"})).await;
    assert!(next.contains(">Running</button>") && !next.contains(">Due</button>"), "{next}");
}

/// A stack of another account can have the same name. The button would stop its teardown.
#[tokio::test(start_paused = true)]
async fn a_teardown_in_another_account_is_not_shown_at_a_stack_of_this_one() {
    let fixture = Fixture::new();
    fixture.stack("Shop", &json!([]));
    let execution = fixture.machines.add("teardown", "far", &json!({"stack": "Shop"}), None);
    let far = Run { bucket: "cdkd-state-210987654321".into(), ..run(&execution, "Shop") };
    fixture.machines.add("keeper", "far", &json!({"execution": execution, "run": far}), None);
    let partial = json!({"result": "Partial", "stack": "Shop", "region": "us-east-1", "account": "210987654321"});
    fixture.machines.add("teardown", "before", &json!({"stack": "Shop"}), Some(failed(&partial)));

    let page = fixture.call(json!({"action": "stacks"}), json!({})).await;
    assert!(page.contains("No schedule deletes it"), "{page}");
    assert!(actions(&page).iter().all(|action| action["action"] != "stop"), "{page}");
    let page = fixture.call(json!({"action": "running"}), json!({})).await;
    assert!(page.contains("Shop") && !page.contains("has not deleted anything"), "{page}");
}

/// A schedule can name the installation's own bucket and account like any others.
#[tokio::test(start_paused = true)]
async fn the_list_shows_what_the_schedule_does_in_the_apps_own_bucket() {
    let mut fixture = Fixture::new();
    let roles = |name: &str| (name == "EBB_ALLOWED_TARGET_ROLES").then(|| "arn:aws:iam::*:role/ebb-target".to_owned());
    fixture.deps.guardrails =
        Guardrails::from_vars(|name| roles(name).or((name == "EBB_APP").then(|| "ebb".to_owned()))).unwrap();
    fixture.stack("Shop", &json!([]));
    let account = |id: &str| json!([{"account": id, "roleArn": format!("arn:aws:iam::{id}:role/ebb-target")}]);
    for (field, value, is_deleted) in [
        ("bucket", json!("state"), true),
        ("bucket", json!("another"), false),
        ("accounts", account("123456789012"), true),
        ("accounts", account("210987654321"), false),
    ] {
        let mut input = json!({"name": "old", "confirm": "old", "select": {"names": ["*"]}});
        input[field] = value;
        fixture.schedule([nightly(&input)]);
        let page = fixture.call(json!({"action": "stacks"}), json!({})).await;
        assert_eq!(page.contains("Teardown starts today at 22:00 UTC"), is_deleted, "{page}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_stack_with_termination_protection_stays_unless_the_schedule_removes_protection() {
    let fixture = Fixture::new();
    let state = json!({"version": 16, "stackName": "Shop", "region": "us-east-1", "lastModified": T, "terminationProtection": true,
        "resources": {}});
    fixture.put("cdkd/Shop/us-east-1/state.json", &state);
    for (remove_protection, text) in [(false, "By terminationProtection"), (true, "Teardown starts today at 22:00 UTC")] {
        let select = json!({"names": ["*"]});
        let input = json!({"name": "old", "confirm": "old", "select": select, "removeProtection": remove_protection});
        fixture.schedule([nightly(&input)]);
        let page = fixture.call(json!({"action": "stacks"}), json!({})).await;
        assert!(page.contains(text), "{page}");
    }
}

#[tokio::test(start_paused = true)]
async fn the_list_says_whose_a_stack_is_and_finds_it_by_owner() {
    let fixture = Fixture::new();
    fixture.stack("Shop", &json!([{"Key": "Owner", "Value": "ana"}]));
    fixture.stack("Web", &json!([]));
    let page = fixture.call(json!({"action": "stacks"}), json!({"find": "ANA"})).await;
    assert!(page.contains("<div class=\"owner\" title=\"ana\">ana</div>") && !page.contains(">Web</button>"), "{page}");
    let page = fixture.call(stack("showStack", "Shop"), json!({})).await;
    assert!(
        page.contains("us-east-1 · account 123456789012 · owner ana · changed 3 days ago") && page.contains("SQS::Queue"),
        "{page}"
    );
}

/// A new container reads the index, and every container then reads only the states that have changed.
#[tokio::test(start_paused = true)]
async fn the_list_of_300_stacks_needs_few_requests() {
    let mut fixture = Fixture::new();
    for n in 0..300 {
        fixture.stack(&format!("Stack{n}"), &json!([]));
    }
    let list = || json!({"action": "stacks"});
    let page = fixture.call(list(), json!({})).await;
    assert_eq!(page.matches("<tr>").count(), 301);
    fixture.bucket.memory.raw_delete("cdkd/Stack7/us-east-1/state.json");
    fixture.stack("New", &json!([]));
    fixture.requests();

    let page = fixture.call(list(), json!({})).await;
    assert!(page.contains(">New</button>") && !page.contains(">Stack7</button>"));
    let listings = [
        "ListObjectsV2 cdkd/",
        "ListObjectsV2 ebb/kept/cdkd/",
        "ListObjectsV2 ebb/previews/cdkd/",
        "ListObjectsV2 ebb/retained/",
    ];
    assert_eq!(fixture.requests(), [&["GetObject cdkd/New/us-east-1/state.json"], &listings[..]].concat());
    fixture.call(list(), json!({})).await;
    assert_eq!(fixture.requests(), listings);
    fixture.restart();
    fixture.call(list(), json!({})).await;
    let index = ["GetObject cdkd/New/us-east-1/state.json", "GetObject ebb/index/cdkd/states.json"];
    assert_eq!(fixture.requests(), [&index[..], &listings[..]].concat());
}

#[tokio::test(start_paused = true)]
async fn a_stack_is_kept_by_name_and_reason_and_released() {
    let fixture = Fixture::new();
    fixture.stack("Shop", &json!([]));
    let key = "ebb/kept/cdkd/Shop/us-east-1.json";
    let form = fixture.call(stack("askKeep", "Shop"), json!({})).await;
    let [keep] = &actions(&form)[..] else { panic!("{form}") };
    for missing in [json!({"days": "7"}), json!({"days": "400", "who": "Ana", "why": "x"}), json!({"who": "Ana", "why": "x"})] {
        let again = fixture.call(keep.clone(), missing).await;
        assert!(again.contains("Nothing was changed") && actions(&again) == [keep.clone()], "{again}");
        assert_eq!(fixture.object(key).await, None);
    }
    let page = fixture.call(keep.clone(), json!({"days": "7", "who": "Ana", "why": "load test"})).await;
    assert!(page.contains("Shop in us-east-1 is kept until Thu, 24 Dec at 13:31 UTC"), "{page}");
    assert_eq!(fixture.object(key).await, Some(json!(Kept::new(T + days(7), "Ana", "load test", T))));
    let release = json!({"action": "release", "stack": "Shop", "region": "us-east-1", "until": T + days(7)});
    fixture.call(release, json!({})).await;
    assert_eq!(fixture.object(key).await, None);
}

/// Two people can have the form open at the same time, and a teardown can begin in the meantime.
#[tokio::test(start_paused = true)]
async fn a_person_learns_if_a_stack_is_kept_for_longer_or_is_torn_down() {
    let fixture = Fixture::new();
    fixture.stack("Shop", &json!([]));
    let keep = |who: &str, days: &str| fixture.call(stack("keep", "Shop"), json!({"days": days, "who": who, "why": "x"}));
    keep("Ana", "30").await;
    let page = keep("Ben", "1").await;
    assert!(page.contains("Ana already keeps Shop in us-east-1 until 16 Jan 2027"), "{page}");
    let key = "ebb/kept/cdkd/Shop/us-east-1.json";
    assert_eq!(fixture.object(key).await, Some(json!(Kept::new(T + days(30), "Ana", "x", T))));

    let lock = json!({"owner": "ebb@1:r/m/n", "timestamp": T, "expiresAt": T + Duration::from_secs(1), "operation": "destroy"});
    fixture.put("cdkd/Shop/us-east-1/lock.json", &lock);
    let page = keep("Ben", "30").await;
    assert!(page.contains("but a teardown of Shop in us-east-1 has already begun"), "{page}");
}

#[tokio::test(start_paused = true)]
async fn a_teardown_needs_a_plan_and_the_typed_name() {
    let fixture = Fixture::new();
    fixture.stack("Shop", &json!([]));
    let guarded = json!([{"id": "Shop/Photos", "code": "DataGuard", "reason": "it has objects: set deleteData"}]);
    *fixture.machines.plan.lock().unwrap() = json!({"result": "DryRun", "message": "", "plan": {"id": PLAN, "resources": 3, "longestPathSeconds": 60, "guarded": guarded}});
    let page = fixture.call(stack("askTeardown", "Shop"), json!({})).await;
    for text in [
        "<b>3</b> <span>resources",
        "<b>60 s</b> <span>it usually takes",
        ">Photos: it has objects: set --delete-data (DataGuard).<",
    ] {
        assert!(page.contains(text), "{text}: {page}");
    }
    assert!(page.contains("Ebb sets --delete-data for you"), "{page}");
    let [teardown] = &actions(&page)[..] else { panic!("{page}") };

    let started = || fixture.machines.calls.lock().unwrap().clone();
    for (typed, expected) in [(json!({}), "type the stack&#39;s name"), (json!({"confirm": "shop"}), "you typed shop")] {
        let page = fixture.call(teardown.clone(), typed).await.replace('\'', "&#39;");
        assert!(page.contains("Nothing was changed") && page.contains(expected), "{page}");
        assert_eq!(actions(&page), std::slice::from_ref(teardown), "the person can correct the name");
    }
    assert!(fixture.call(teardown.clone(), json!({"confirm": "Shop"})).await.contains("choose what to do with the resources"));
    assert_eq!(started().len(), 1, "only the dry run has started");
    let page = fixture.call(teardown.clone(), json!({"confirm": "Shop", "guarded": "keep"})).await;
    assert!(page.contains("has started"), "{page}");
    let expected = json!({"stack": "Shop", "region": "us-east-1", "confirm": "Shop", "expectedLastModified": T - days(3), "skipGuarded": true, "plan": PLAN});
    assert_eq!(started()[1], expected);
    fixture.call(teardown.clone(), json!({"confirm": "Shop", "guarded": "delete"})).await;
    let second_plan =
        json!({"stack": "Shop", "region": "us-east-1", "expectedLastModified": T - days(3), "deleteData": true, "dryRun": true});
    assert_eq!(started()[2], second_plan, "a choice that deletes more only makes a new plan");

    // No button starts a teardown without a plan.
    let dry_run = teardown["name"].as_str().unwrap();
    fixture.machines.add("teardown", "console-plan-real", &json!({"stack": "Shop", "confirm": "Shop"}), Some(end("{}")));
    for other in ["console-plan-unknown", "console-plan-real", "nightly-7", &format!("from-{dry_run}"), "console-plan-../x"] {
        fixture.call(json!({"action": "tearDown", "name": other}), json!({"confirm": "Shop"})).await;
    }
    fixture.deps.services.clock.sleep(std::time::Duration::from_secs(3601)).await;
    assert!(fixture.call(teardown.clone(), json!({"confirm": "Shop"})).await.contains("too old"));
    assert_eq!(started().len(), 3);
}

#[tokio::test(start_paused = true)]
async fn the_plan_offers_to_retain_what_keeps_the_stack() {
    let fixture = Fixture::new();
    fixture.stack("Shop", &json!([]));
    let guarded = json!([{"id": "Shop/Orders", "code": "CreatedAgain"}]);
    let left = json!([{"id": "Shop~Child/Seed", "code": "MaskedAddress"}, {"id": "Shop/Database", "code": "Blocked"}]);
    let input = json!({"stack": "Shop", "confirm": "Shop", "retainResources": ["Orders", "Shop~Child/Seed"]});
    let (plan, inputs) =
        (json!({"id": PLAN, "resources": 3, "guarded": guarded, "left": left}), json!([{"effect": "", "input": input}]));
    *fixture.machines.plan.lock().unwrap() = json!({"result": "DryRun", "plan": plan, "nextInputs": inputs});
    let page = fixture.call(stack("askTeardown", "Shop"), json!({})).await;
    assert!(page.contains("Ebb names Shop~Child/Seed in --retain-resource") && page.contains("--confirm-resource"), "{page}");
    let [teardown] = &actions(&page)[..] else { panic!("{page}") };
    for (guarded, left, retained) in [
        ("keep", "", json!(null)),
        ("retain", "", json!(["Orders"])),
        ("keep", "retain", json!(["Shop~Child/Seed"])),
        ("retain", "retain", json!(["Shop~Child/Seed", "Orders"])),
    ] {
        fixture.call(teardown.clone(), json!({"confirm": "Shop", "guarded": guarded, "left": left})).await;
        let started = fixture.machines.calls.lock().unwrap().pop().unwrap();
        assert_eq!((&started["retainResources"], started["dryRun"] == true), (&retained, left == "retain"));
        assert_eq!(started["skipGuarded"] == true, guarded == "keep" && left.is_empty());
    }
}

#[tokio::test(start_paused = true)]
async fn the_plan_offers_to_retain_what_an_earlier_teardown_could_not_delete() {
    let fixture = Fixture::new();
    fixture.stack("Shop", &json!([]));
    let choices = json!([{"effect": "", "set": {"retainResources": ["Acl"]}}]);
    *fixture.machines.plan.lock().unwrap() =
        json!({"result": "DryRun", "plan": {"id": PLAN, "resources": 3}, "choices": choices});
    let page = fixture.call(stack("askTeardown", "Shop"), json!({})).await;
    assert!(page.contains("Ebb names Acl in --retain-resource"), "{page}");
    for (failed, retained) in [("", json!(null)), ("retain", json!(["Acl"]))] {
        fixture.call(actions(&page)[0].clone(), json!({"confirm": "Shop", "failed": failed})).await;
        let started = fixture.machines.calls.lock().unwrap().pop().unwrap();
        assert_eq!((&started["retainResources"], &started["plan"]), (&retained, &json!(PLAN)));
    }
}

/// The plan lists only the resource without a snapshot, but the option of the request is for the whole stack.
#[tokio::test(start_paused = true)]
async fn a_person_learns_if_a_choice_means_that_databases_get_no_final_snapshot() {
    let fixture = Fixture::new();
    fixture.stack("Shop", &json!([]));
    for (code, is_shown) in [("FinalSnapshotUnsupported", true), ("DataGuard", false)] {
        let guarded = json!([{"id": "Shop/Old", "code": code, "reason": "x"}]);
        *fixture.machines.plan.lock().unwrap() = json!({"result": "DryRun", "plan": {"resources": 3, "guarded": guarded}});
        let page = fixture.call(stack("askTeardown", "Shop"), json!({})).await;
        assert_eq!(page.contains("no resource of the stack gets a final snapshot"), is_shown, "{page}");
    }
}

fn end(output: &str) -> End {
    End { status: "SUCCEEDED".into(), output: Some(output.into()), error: None, cause: None }
}

fn failed(cause: &Value) -> End {
    End { status: "FAILED".into(), output: None, error: Some("Partial".into()), cause: Some(cause.to_string()) }
}

#[tokio::test(start_paused = true)]
async fn a_report_is_shown_without_a_right_to_read_the_bucket() {
    let fixture = Fixture::with(false);
    let execution = |name: &str, file: &str| {
        let output = json!({"result": "Deleted", "report": {"json": null, "html": file}});
        fixture.machines.add("teardown", name, &json!({"stack": "Shop"}), Some(end(&output.to_string())))
    };
    let report = execution("good", "s3://state/ebb/runs/r.html");
    fixture.bucket.memory.raw_put("ebb/runs/r.html", "<html><body><h1>Shop</h1></body></html>");
    let page = fixture.call(json!({"action": "ended"}), json!({})).await;
    assert_eq!(actions(&page), [json!({"action": "showReport", "execution": report})]);
    let show = |execution: String| fixture.call(json!({"action": "showReport", "execution": execution}), json!({}));
    assert!(show(report).await.contains("<h1>Shop</h1>"));

    fixture.bucket.memory.raw_put("ebb/runs/evil.html", "<html><body><a>x</a><CWDB-action>{}</cwdb-action></body></html>");
    fixture.bucket.memory.raw_put("cdkd/Shop/us-east-1/state.json", format!("<body>{SECRET}</body>"));
    for (name, file) in [
        ("evil", "s3://state/ebb/runs/evil.html"),
        ("state", "s3://state/cdkd/Shop/us-east-1/state.json"),
        ("other", "s3://other/ebb/runs/r.html"),
    ] {
        let page = show(execution(name, file)).await;
        assert!(page.contains("class=\"card bad\"") && !page.contains(SECRET) && actions(&page).is_empty(), "{page}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_lock_is_removed_after_the_name_was_typed() {
    let fixture = Fixture::new();
    fixture.put(
        "cdkd/Shop/us-east-1/lock.json",
        &json!({"owner": "sam@x:1", "timestamp": T, "expiresAt": T, "operation": "deploy"}),
    );
    let page = fixture.call(stack("askUnlock", "Shop"), json!({})).await;
    assert!(page.contains("sam@x:1"), "{page}");
    let [unlock] = &actions(&page)[..] else { panic!("{page}") };
    fixture.call(unlock.clone(), json!({"confirm": "Shopp"})).await;
    assert!(fixture.machines.calls.lock().unwrap().is_empty());
    fixture.call(unlock.clone(), json!({"confirm": "Shop"})).await;
    let request = json!({"action": "force-unlock", "stack": "Shop", "region": "us-east-1"});
    assert_eq!(*fixture.machines.calls.lock().unwrap(), [request]);
}

/// The form asks the person to find out whether the holder runs. That takes minutes.
#[tokio::test(start_paused = true)]
async fn a_lock_that_has_changed_since_the_form_was_opened_is_not_removed() {
    let fixture = Fixture::new();
    let lock =
        |owner: &str| json!({"owner": owner, "timestamp": T, "expiresAt": T + Duration::from_secs(1), "operation": "deploy"});
    fixture.put("cdkd/Shop/us-east-1/lock.json", &lock("sam@x:1"));
    let page = fixture.call(stack("askUnlock", "Shop"), json!({})).await;
    let [unlock] = &actions(&page)[..] else { panic!("{page}") };
    fixture.put("cdkd/Shop/us-east-1/lock.json", &lock("ana@y:1"));
    let page = fixture.call(unlock.clone(), json!({"confirm": "Shop"})).await;
    assert!(page.contains("Nothing was changed: the lock has changed") && page.contains("ana@y:1"), "{page}");
    assert!(fixture.machines.calls.lock().unwrap().is_empty());
}

/// AWS does not promise that it stops them.
#[tokio::test(start_paused = true)]
async fn a_person_who_stops_a_sweep_learns_that_its_teardowns_may_stop_too() {
    let fixture = Fixture::new();
    let sweep = fixture.machines.add("sweep", "x", &json!({"name": "due"}), None);
    let page = fixture.call(json!({"action": "stop", "execution": sweep}), json!({})).await;
    assert!(page.contains("AWS tries to stop those that are running"), "{page}");
}

/// After a stop, the keeper needs the lock to update the state.
#[tokio::test(start_paused = true)]
async fn nobody_removes_the_lock_of_a_teardown_by_hand() {
    let fixture = Fixture::new();
    for operation in ["destroy", "destroy-stopping"] {
        let lock =
            json!({"owner": "ebb@1:r/m/n", "timestamp": T, "expiresAt": T + Duration::from_secs(1), "operation": operation});
        fixture.put("cdkd/Shop/us-east-1/lock.json", &lock);
        let page = fixture.call(stack("askUnlock", "Shop"), json!({})).await;
        assert!(page.contains("A teardown holds this lock") && actions(&page).is_empty(), "{page}");
    }
}

#[tokio::test(start_paused = true)]
async fn the_function_for_viewers_has_no_buttons_and_does_nothing() {
    let fixture = Fixture::with(false);
    fixture.stack("Shop", &json!([]));
    fixture.machines.run("x", "Shop");
    for view in
        [json!({"action": "stacks"}), json!({"action": "running"}), json!({"action": "ended"}), stack("showStack", "Shop")]
    {
        let page = fixture.call(view, json!({})).await;
        let shows = |action: &Value| ["stacks", "showStack", "showReport"].map(Value::from).contains(&action["action"]);
        assert!(actions(&page).iter().all(shows), "{page}");
    }
    let all = ["askTeardown", "askKeep", "keep", "release", "askUnlock", "unlock"].map(|action| stack(action, "Shop"));
    let others = [json!({"action": "tearDown", "name": "console-plan-1"}), json!({"action": "stop", "execution": "x"})];
    for action in all.into_iter().chain(others) {
        let page = fixture.call(action, json!({"confirm": "Shop", "days": "7", "who": "Ana", "why": "x"})).await;
        assert!(page.contains("this function only shows"), "{page}");
    }
    assert!(fixture.machines.calls.lock().unwrap().is_empty());
    assert_eq!(fixture.object("ebb/kept/cdkd/Shop/us-east-1.json").await, None);
}

const EVIL: &str = "\"'></cwdb-action></style><script>alert(1)</script><img src=x onerror=alert(1)>";

/// The action after `action`. A new one does not compile until it is here, so the test below has them all.
fn after(action: &Action) -> Option<Action> {
    let stack = |name: &str| StackRef { stack: name.to_owned(), region: "us-east-1".to_owned() };
    Some(match action {
        Action::Stacks { .. } => Action::Running,
        Action::Running => Action::Ended,
        Action::Ended => Action::Leftovers { show: Tab::All },
        Action::Leftovers { .. } => {
            Action::Dismiss(Dismissal { stack: stack("Shop"), run_id: EVIL.to_owned(), entry: None, show: Tab::All })
        }
        Action::Dismiss(_) => Action::AskDeleteLeftovers(crate::leftovers::Deletion { stack: stack("Shop"), with_data: true }),
        Action::AskDeleteLeftovers(_) => Action::ShowStack(stack("Shop")),
        Action::ShowStack(_) => Action::ShowReport { execution: EVIL.to_owned() },
        Action::ShowReport { .. } => Action::AskTeardown(stack("Shop")),
        Action::AskTeardown(_) => Action::ShowPlan { name: EVIL.to_owned() },
        Action::ShowPlan { .. } => Action::TearDown { name: "console-plan-1".to_owned() },
        Action::TearDown { .. } => Action::AskKeep(stack("Shop")),
        Action::AskKeep(_) => Action::Keep(stack("Shop")),
        Action::Keep(_) => Action::AskUnlock(stack("Locked")),
        Action::AskUnlock(_) => Action::Unlock { stack: stack("Locked"), seen: String::new() },
        Action::Unlock { .. } => Action::Stop { execution: EVIL.to_owned() },
        Action::Stop { .. } => Action::Release { stack: stack("Shop"), until: None },
        Action::Release { .. } => Action::Save { stack: stack("Shop"), resource: EVIL.to_owned() },
        Action::Save { .. } => return None,
    })
}

/// Names, owners, reasons, messages and fields can contain markup, and states contain secrets.
#[tokio::test(start_paused = true)]
async fn no_text_can_break_out_of_an_answer_and_no_answer_has_a_secret() {
    let fixture = Fixture::new();
    fixture.stack("Shop", &json!([{"Key": "owner", "Value": EVIL}]));
    fixture.stack("Part", &json!([]));
    fixture.stack("Locked", &json!([]));
    fixture.stack(&EVIL.replace('/', "|"), &json!([]));
    fixture.put("ebb/kept/cdkd/Part/us-east-1.json", &json!(Kept::new(T + days(1), EVIL, EVIL, T)));
    let lock = json!({"owner": EVIL, "timestamp": T, "expiresAt": T + Duration::from_secs(1), "operation": EVIL});
    fixture.put("cdkd/Locked/us-east-1/lock.json", &lock);
    fixture.machines.run(EVIL, EVIL);
    let left = json!({"kind": "retained", "id": EVIL, "type": EVIL, "physicalId": EVIL, "why": EVIL, "link": EVIL, "owner": EVIL,
        "leftAt": T, "runId": EVIL});
    fixture.put("ebb/leftovers/cdkd/Shop/us-east-1.json", &json!({"version": 1, "entries": [left]}));
    let partial = json!({"result": "Partial", "stack": "Shop", "region": "us-east-1", "message": EVIL, "left": [{"id": EVIL, "reason": EVIL}]});
    fixture.machines.add("teardown", "ended", &json!({"stack": EVIL}), Some(failed(&partial)));
    let left = json!([{"id": EVIL, "code": EVIL, "reason": EVIL}]);
    let plan = json!({"result": "DryRun", "plan": {"resources": 1, "guarded": left, "left": left}});
    *fixture.machines.plan.lock().unwrap() = plan.clone();
    fixture.machines.add(
        "teardown",
        "console-plan-1",
        &json!({"stack": "Shop", "region": "us-east-1", "dryRun": true}),
        Some(end(&plan.to_string())),
    );

    let named = |input: Value| StoredSchedule { name: EVIL.into(), ..nightly(&input) };
    fixture.schedule([named(json!({"stack": "Shop", "confirm": "Shop"})), named(json!({"stack": EVIL}))]);
    let all = successors(Some(Action::Stacks { show: Show::All }), after).map(|action| json!(action));
    let mut tags = BTreeSet::new();
    for action in all.chain([json!({"action": EVIL}), stack("askKeep", EVIL)]) {
        for fields in [json!({}), json!({"find": EVIL, "confirm": EVIL, "who": EVIL, "why": EVIL})] {
            let page = fixture.call(action.clone(), fields).await;
            assert!(!page.contains(SECRET), "{action}: {page}");
            let body = page.split_once("</style>").unwrap().1;
            tags.extend(
                body.split('<').skip(1).map(|tag| tag.split([' ', '>']).next().unwrap().trim_start_matches('/').to_owned()),
            );
            // Every button is still one that the console made.
            actions(&page);
        }
    }
    for tag in ["script", "img", "style"] {
        assert!(!tags.contains(tag), "{tags:?}");
    }
    assert!(tags.contains("select") && tags.contains("table"), "the answers are real ones: {tags:?}");
}

#[tokio::test(start_paused = true)]
async fn an_unknown_call_and_a_description_are_answered() {
    let fixture = Fixture::new();
    assert!(fixture.call(json!({"action": "delete"}), json!({})).await.contains("`action` is delete"));
    assert!(handle(json!({"describe": true}), &fixture.deps).await["markdown"].as_str().unwrap().contains("```yaml"));
    assert!(fixture.call(json!({"action": "running"}), json!({})).await.contains("Nothing is being deleted"));
}
