//! Stacks that cdkd has deployed, with equal words in them. What each of them really needs is known from its app.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use ebb_model::{Layout, Result, Run, RunError, StateDoc};
use serde_json::{Value, json};

use crate::neighbours::{Claims, NeighbourVerdict, Seen, judge};
use crate::stored::record::Exports;
use crate::{Node, StateSummary};

const REGION: &str = "us-east-1";

/// The states of a folder, by the names of their stacks.
pub(super) struct Bucket(pub(super) BTreeMap<String, Value>);

impl Bucket {
    pub(super) fn from_folder(folder: &str) -> Bucket {
        let files = fs::read_dir(Path::new(env!("CARGO_MANIFEST_DIR")).join("../../tests/states/words").join(folder)).unwrap();
        let states = files.map(|file| serde_json::from_slice::<Value>(&fs::read(file.unwrap().path()).unwrap()).unwrap());
        Bucket(states.map(|state| (state["stackName"].as_str().unwrap().to_owned(), state)).collect())
    }

    fn set(&mut self, stack: &str, pointer: &str, value: Value) {
        *self.0.get_mut(stack).unwrap().pointer_mut(pointer).unwrap() = value;
    }

    fn doc(&self, stack: &str) -> StateDoc {
        StateDoc::parse(self.0[stack].to_string().as_bytes(), Layout::Regional).unwrap()
    }

    /// The neighbours to which the index leads.
    fn around(&self, stack: &str) -> (Vec<Node>, Exports, Vec<Seen>) {
        let doc = self.doc(stack);
        let (nodes, exports) = (Node::all([(stack, &doc)]), Exports::from_states([(stack, &doc)], REGION));
        let claims = Claims::from_nodes(&nodes, REGION, &exports.ids).with_outputs(&exports);
        let see = |name: &String| {
            let other = self.doc(name);
            let overlap =
                claims.may_overlap(&StateSummary::from_state(&other, REGION)).then(|| claims.overlap(&other, REGION))?;
            let region = Some(REGION.to_owned());
            Some(Seen { stack: name.clone(), region, imports: other.imports(), overlap, is_parsed: true, ..Seen::default() })
        };
        let seen = self.0.keys().filter(|name| *name != stack).filter_map(see).collect();
        (nodes, exports, seen)
    }

    /// Everything that other stacks name of it, as `Stack/LogicalId How LogicalId`.
    pub(super) fn named(&self, stack: &str) -> Vec<String> {
        let needs_as_lines = |seen: &Seen| {
            let needs = seen.overlap.needs.iter();
            Vec::from_iter(
                needs.map(|(id, found)| format!("{}/{} {:?} {}", seen.stack, found.by, found.how, &id[stack.len() + 1..])),
            )
        };
        self.around(stack).2.iter().flat_map(needs_as_lines).collect()
    }

    pub(super) fn judge(&self, stack: &str) -> Result<NeighbourVerdict> {
        let (nodes, exports, seen) = self.around(stack);
        judge(&Run { stack: stack.into(), region: REGION.into(), ..Run::default() }, &nodes, &exports, &seen)
    }
}

const VARIABLES: &str = "/resources/Fn9270CBC0/properties/Environment/Variables";

#[test]
fn strangers_with_equal_words_hold_nothing() {
    let strangers = Bucket::from_folder("strangers");
    for stack in strangers.0.keys() {
        let expected = match stack.as_str() {
            "Watched" => &["Watcher/Board47D7A2D0 Watches JobsDF1CC2D4"][..],
            "Watched2" => &["Watcher2/Alarm7103F465 Watches JobsDF1CC2D4"],
            "Watched3" => &["Watcher3/Alarm7103F465 Watches JobsDF1CC2D4"],
            _ => &[],
        };
        assert_eq!(strangers.named(stack), expected, "{stack}");
        assert!(strangers.judge(stack).unwrap().needed.is_empty(), "{stack}");
    }
}

#[test]
fn an_output_is_evidence_for_what_its_value_names_or_may_name() {
    const OUTPUT: &str = "/outputs/PublishOutputFnGetAttJobsDF1CC2D4QueueName6456E113";
    let needs_topic = |pointer: &str, value: Value| {
        let mut strangers = Bucket::from_folder("strangers");
        strangers.set("Watched", pointer, value);
        strangers.named("Watched").contains(&"Watcher/Fn9270CBC0 Property NewsE995708C".to_owned())
    };
    for value in ["billing", "topic=billing", "arn:aws:sns:us-east-1:000000000000:billing", "***"] {
        assert!(needs_topic(OUTPUT, value.into()), "{value}");
    }
    assert!(needs_topic("/outputs", json!({})), "a partial teardown removes the outputs");
    assert!(!needs_topic(OUTPUT, "billing-eu".into()));
}

#[test]
fn a_metric_only_watches_what_has_its_name() {
    let mut strangers = Bucket::from_folder("strangers");
    strangers.set("Watched3", "/outputs", json!({}));
    for pointer in ["/resources/Failed178E83A2/properties/Namespace", "/resources/Failed178E83A2/properties/MetricName"] {
        strangers.set("Watcher3", pointer, "checkout".into());
        let named = strangers.named("Watched3");
        assert!(named.len() == 3 && named.iter().all(|line| line.contains(" Watches ")), "{named:?}");
    }
}

#[test]
fn an_everyday_word_counts_with_a_grant_or_with_its_service() {
    let arns = [
        "iam::000000000000:user/deploy",
        "glue:us-east-1:000000000000:database/acme",
        "codebuild:us-east-1:000000000000:project/acme",
    ];
    let grant = json!({"Statement": [{"Effect": "Allow", "Action": "*", "Resource": arns.map(|arn| format!("arn:aws:{arn}"))}]});
    let by_service = json!({"IAM_USER": "deploy", "GLUE_DATABASE": "acme", "CODEBUILD_PROJECT": "acme"});
    for (pointer, value) in
        [("/resources/FnServiceRoleB9001A96/properties", json!({"Policies": [grant]})), (VARIABLES, by_service)]
    {
        let mut strangers = Bucket::from_folder("strangers");
        strangers.set("Stranger", pointer, value);
        let expected = ["Lake", "ProjectC78D97AD", "User00B015A1"].map(|id| format!("Stranger/Fn9270CBC0 Property {id}"));
        assert_eq!(strangers.named("Build"), expected);
    }
}

fn refusal_of_people(variables: Value) -> RunError {
    let mut strangers = Bucket::from_folder("strangers");
    strangers.set("Stranger", VARIABLES, variables);
    strangers.judge("People").unwrap_err()
}

#[test]
fn a_refusal_says_which_word_it_took_and_offers_the_other_teardown_last() {
    let refusal = refusal_of_people(json!({"USER_NAME": "admin"}));
    let used_by = refusal.used_by().unwrap();
    assert_eq!(used_by.uses, ["Stranger in us-east-1 uses AdminC75D2A91 in Fn9270CBC0 (by the name admin in USER_NAME)"]);
    assert!(used_by.stacks[0].by_name);
    assert!(refusal.message.ends_with("check that before you tear down Stranger") && !refusal.message.contains("Tear down"));

    let refusal = refusal_of_people(json!({"USER_NAME": "admin", "WHO": "arn:aws:iam::000000000000:user/admin"}));
    assert!(refusal.message.contains("AdminC75D2A91 in Fn9270CBC0. Tear down Stranger first"), "{}", refusal.message);
    assert!(!refusal.used_by().unwrap().stacks[0].by_name);
}

#[test]
fn no_preview_of_a_team_names_another() {
    let team = Bucket::from_folder("team");
    for stack in team.0.keys().filter(|stack| *stack != "Platform") {
        let preview = stack.trim_end_matches(char::is_alphabetic);
        // Each has notifications on the platform's bucket, which hold nothing.
        let is_harmless = |line: &String| line.starts_with(preview) || line.contains(" Notifications ");
        assert!(team.named(stack).iter().all(is_harmless), "{stack}: {:?}", team.named(stack));
    }
}

/// The previews have `DB_NAME=shop`, and the platform has a bus and a cluster with that name.
#[test]
fn every_line_of_the_refusal_of_a_platform_is_true() {
    let team = Bucket::from_folder("team");
    let uses = team.judge("Platform").unwrap_err().used_by().unwrap().uses.clone();
    let preview_uses = |n: u32| {
        [
            format!("Preview-{n}-Api in us-east-1 imports platform-alerts"),
            format!("Preview-{n}-Data in us-east-1 uses BusEA82B648 in Outbox27BBF20A"),
            format!("Preview-{n}-Data in us-east-1 uses Key961B73FD in OrdersA9B65338"),
        ]
    };
    assert_eq!(uses, [1, 12, 7].map(preview_uses).concat());
    let web_uses = Vec::from_iter(team.named("Platform").into_iter().filter(|line| line.starts_with("Preview-1-Web/")));
    assert_eq!(web_uses, ["Preview-1-Web/Board47D7A2D0 Watches Lb1928D9D6", "Preview-1-Web/Dns94489CFC Contents ZoneA5DE4B68"]);
    assert!(team.named("Platform").contains(&"Preview-1-Api/ServiceD69D759B Property ClusterEB0386A7".to_owned()));
}
