//! The everyday screens, for a preview that the real cdkd has deployed. `INSTA_UPDATE=always` renews the snapshots.

mod advice;
mod several;
mod tidy;

use std::time::Duration;

use ebb_api::progress::RunProgress;
use ebb_api::query::Leftovers;
use ebb_engine::sweep::summary::SweepOutput;
use ebb_model::Request;
use ebb_tests::team::{Paths, Team};
use serde_json::{Value, json};

use crate::ended::Ended;
use crate::leftovers;
use crate::plan::{self, StackPlan};
use crate::screen::Screen;
use crate::sweep::{self, SweepEnd};
use crate::teardown::deleted::{self, Deleted};
use crate::teardown::route::Plan;
use crate::teardown::show;
use crate::testing::{REGION, global};

/// In the order of their teardowns.
const PREVIEW: [&str; 3] = ["Preview-1-Web", "Preview-1-Api", "Preview-1-Data"];
const LINES_TO_THE_QUESTION: usize = 30;
const LINES_OF_A_REFUSAL: usize = 14;
/// Two of them point to the ways back, and three are for the deleted data.
const LINES_ABOVE_THE_LINKS: usize = 16;
const ANY_LENGTH: usize = usize::MAX;

/// The text of a snapshot, and what is too long or too wide in it.
#[derive(Default)]
struct Screens {
    text: String,
    faults: Vec<String>,
}

impl Screens {
    fn add(&mut self, title: &str, width: usize, most_lines: usize, text: &str) {
        for line in text.lines().filter(|line| line.chars().count() > width).map(str::trim) {
            // A link or a name is one word.
            if !line.starts_with("ebb ") && line.contains(' ') {
                self.faults.push(format!("wider than {width}: {line}"));
            }
        }
        let lines = text.lines().count();
        if lines == 0 || lines > most_lines {
            self.faults.push(format!("{title} has {lines} lines"));
        }
        self.text += &format!("===== {title}\n{}\n\n", text.trim_end());
    }

    fn terminal(&mut self, title: &str, most_lines: usize, print: impl Fn(&Screen)) {
        for width in [80, 120] {
            let text = Screen::record(width, &print);
            self.add(&format!("{title}, {width} columns"), width, most_lines, &text);
        }
    }

    /// A mail is the same at every width.
    fn mail(&mut self, title: &str, most_lines: usize, text: &str) {
        let above_the_links = Vec::from_iter(text.lines().take_while(|line| *line != "Reports:" && !line.contains("https://")));
        self.add(title, 80, most_lines, above_the_links.join("\n").trim_end());
    }

    fn check(self, name: &str) {
        insta::assert_snapshot!(name, self.text);
        assert!(self.faults.is_empty(), "{:#?}\n{}", self.faults, self.text);
    }
}

fn request(stack: &str) -> Value {
    json!({"stack": stack, "confirm": stack})
}

/// Each plan assumes those before it.
async fn plans(team: &Team) -> Vec<StackPlan> {
    let mut earlier: Vec<String> = Vec::new();
    let mut plans = Vec::new();
    for stack in PREVIEW {
        let mut asked = dry_run(&request(stack));
        ebb_model::request::json::set(&mut asked, "afterPlans", earlier.clone());
        let output = team.run(asked).await;
        let id = output["plan"]["id"].as_str().unwrap_or_else(|| panic!("{output}"));
        earlier.push(format!("{REGION}/{stack}/{id}"));
        let question = json!({"question": "plan", "place": {}, "stack": {"stack": stack, "region": REGION}, "runId": id});
        let RunProgress { resources, effects, .. } = team.ask::<RunProgress>(question).await;
        let plan = Plan { ended: <Ended>::from_json(output, ""), resources, effects };
        plans.push(show::stack_plan(&plan, &Request::from_json(&request(stack)), &global()).unwrap());
    }
    plans
}

async fn by_hand(paths: Paths) -> Screens {
    let team = Team::deployed(paths);
    let mut screens = Screens::default();

    let data = request(PREVIEW[2]);
    let refusal = <Ended>::from_json(team.run(dry_run(&data)).await, "");
    screens.terminal("a stack that others use", LINES_OF_A_REFUSAL, |screen| {
        assert_eq!(show::end(refusal.clone(), &Request::from_json(&data), &global(), screen), 2);
    });

    let plans = plans(&team).await;
    let seconds: Option<u64> = plans.iter().map(|plan| plan.seconds).sum();
    screens.terminal("the plan of a preview", LINES_TO_THE_QUESTION, |screen| {
        plan::print_several(&plans, &[], seconds, screen);
        screen.line("");
        screen.line(screen.question("tear down 3 stacks", "3 stacks"));
    });
    for one in &plans[1..] {
        screens.terminal("the plan of one stack", ANY_LENGTH, |screen| plan::print_one(one, screen));
    }

    let mut all = Vec::new();
    for plan in plans {
        let request = request(&plan.stack);
        let ended = <Ended>::from_json(team.run(request.clone()).await, "");
        all.push(
            Deleted::from_end(&ended, &Request::from_json(&request), Some(&plan), &global())
                .unwrap_or_else(|| panic!("{ended:?}")),
        );
    }
    screens.terminal("the end of a preview", ANY_LENGTH, |screen| {
        for one in &all {
            assert!(one.is_row_enough(screen));
            one.print_row(PREVIEW[2].len(), Duration::from_secs(55), screen);
        }
        deleted::print_what_stays(&all, PREVIEW.len(), &global(), screen);
    });

    crate::clock::FROZEN.set(team.now() + Duration::from_hours(2));
    for stacks in ["Preview-1-*", PREVIEW[2]] {
        let left: Leftovers = team.ask(json!({"question": "leftovers", "place": {}, "filter": {"stacks": stacks}})).await;
        assert!(!left.leftovers.is_empty());
        screens.terminal(&format!("ebb leftovers {stacks}"), ANY_LENGTH, |screen| leftovers::print_list(left.clone(), screen));
    }
    screens
}

async fn plan_of_a_sweep(paths: Paths) -> Screens {
    let team = Team::deployed(paths);
    let request = json!({"name": "previews", "dryRun": true, "select": {"names": ["Preview-*"], "olderThan": "3d"}});
    let ended = Ended::<SweepOutput>::from_json(team.sweep(request.clone()).await, "");
    let output = ended.output.clone();
    let mut plans = Vec::new();
    for one in sweep::plans::torn_down(&output) {
        let stack = json!({"stack": one.stack, "region": REGION});
        let record: RunProgress = team.ask(json!({"question": "plan", "place": {}, "stack": stack, "runId": one.run_id})).await;
        plans.push(sweep::plans::plan_from_report(one).with_record(&record.resources, &record.effects));
    }
    assert_eq!(plans.len(), 2 * PREVIEW.len(), "{ended:?}");
    crate::clock::FROZEN.set(team.now());
    let mut screens = Screens::default();
    screens.terminal("the plan of a sweep", ANY_LENGTH, |screen| {
        let end = SweepEnd { ended: ended.clone(), output: output.clone(), plans: plans.clone() };
        assert_eq!(sweep::show::end(end, &request, &global(), screen), 0);
    });
    screens
}

/// `Preview-1-Data` waits for the two stacks that use it.
#[tokio::test(start_paused = true)]
async fn a_sweep_gives_its_reasons_with_short_names_and_its_json_with_ids() {
    let team = Team::deployed(Paths::Missing);
    let request = json!({"name": "previews", "dryRun": true, "select": {"names": [PREVIEW[2]]}});
    let ended = Ended::<SweepOutput>::from_json(team.sweep(request.clone()).await, "");
    assert!(ended.to_json()["excluded"].to_string().contains("uses JobsDF1CC2D4 in"), "{ended:?}");
    let screen = Screen::record(200, |screen| {
        sweep::show::end(
            SweepEnd { ended: ended.clone(), output: ended.output.clone(), plans: Vec::new() },
            &request,
            &global(),
            screen,
        );
    });
    assert!(screen.contains("uses Jobs in Task, and"), "{screen}");
}

#[tokio::test(start_paused = true)]
async fn a_resource_of_another_stack_has_its_short_name_too() {
    let team = Team::deployed(Paths::Missing);
    let mut asked = dry_run(&request(PREVIEW[2]));
    asked["retainResources"] = json!(["Jobs", "Orders", "Session", "TableName", "Uploads"]);
    asked["goesWith"] = json!([PREVIEW[0]]);
    let ended = <Ended>::from_json(team.run(asked.clone()).await, "");
    let plan =
        show::stack_plan(&Plan { ended, resources: Vec::new(), effects: Vec::new() }, &Request::from_json(&asked), &global())
            .unwrap();
    let screen = Screen::record(200, |screen| plan::print_one(&plan, screen));
    assert!(screen.contains("Task of Preview-1-Api"), "{screen}");
}

async fn at_night(paths: Paths) -> Screens {
    let request = json!({"name": "previews", "confirm": "previews", "select": {"names": ["Preview-*"], "olderThan": "3d"}});
    let mails = Team::deployed(paths).night(request, "Preview-7-Web").await;
    let [notice, morning] = mails.as_slice() else { panic!("{mails:#?}") };
    let mut screens = Screens::default();
    screens.mail("the notice", ANY_LENGTH, notice);
    screens.mail("the mail of the morning", LINES_ABOVE_THE_LINKS, morning);
    screens
}

#[tokio::test(start_paused = true)]
async fn real_screens_with_construct_paths() {
    by_hand(Paths::Recorded).await.check("terminal_with_paths");
}

#[tokio::test(start_paused = true)]
async fn real_screens_without_construct_paths() {
    by_hand(Paths::Missing).await.check("terminal_without_paths");
}

#[tokio::test(start_paused = true)]
async fn real_mails_with_construct_paths() {
    at_night(Paths::Recorded).await.check("mails_with_paths");
}

#[tokio::test(start_paused = true)]
async fn real_mails_without_construct_paths() {
    at_night(Paths::Missing).await.check("mails_without_paths");
}

#[tokio::test(start_paused = true)]
async fn a_real_sweep_with_construct_paths() {
    plan_of_a_sweep(Paths::Recorded).await.check("sweep_with_paths");
}

#[tokio::test(start_paused = true)]
async fn a_real_sweep_without_construct_paths() {
    plan_of_a_sweep(Paths::Missing).await.check("sweep_without_paths");
}

fn dry_run(request: &Value) -> Value {
    Request { dry_run: true, ..Request::from_json(request) }.to_json()
}
