//! The answer for `ebb leftovers`. It reads only the lists that the question is about, and cuts only what matches.

use std::cmp::Reverse;

use ebb_api::leftovers::filter::LeftoverFilter;
use ebb_api::query::{Dates, Leftover, Leftovers};
use ebb_model::{Result, StackRef, text};
use ebb_service::list::{forecast_leftovers, note_savings, saved_data};
use ebb_service::overview::OverviewDeps;
use ebb_service::overview::site::Site;
use ebb_store::leftovers::{StackList, retained_by_cdkd};
use ebb_store::listed_under;

/// The most leftovers in an answer, which can have 6 MB.
const MAX_LEFTOVERS: usize = 3000;

/// The fields of the question.
pub(super) struct Asked<'a> {
    pub(super) stack: Option<&'a str>,
    pub(super) region: Option<&'a str>,
    pub(super) filter: &'a LeftoverFilter,
    pub(super) dates: Dates,
    pub(super) is_for_restore: bool,
}

/// Returns the leftovers that the question chooses, with their forecasts, the ways back and the saved data.
pub(super) async fn answer(site: &Site, asked: Asked<'_>, deps: &OverviewDeps) -> Result<Leftovers> {
    let Asked { stack, region, filter, dates, is_for_restore } = asked;
    let (mut answer, stacks) = (Leftovers::default(), filter.stack_pattern()?);
    let is_meant = |listed: &StackRef| {
        stack.is_none_or(|stack| stack == listed.stack)
            && region.is_none_or(|region| region == listed.region)
            && stacks.has(&listed.stack)
    };
    let start = stack.map_or_else(|| filter.start_of_stacks().to_owned(), |stack| format!("{stack}/"));
    let began = deps.services.clock.now();
    let read_lists = || deps.index.leftovers.among(&*site.bucket, &site.prefix, &start, is_meant);
    let folders = format!("{}/{}", site.prefix, stack.unwrap_or(filter.start_of_stacks()));
    let (mut lists, objects) = tokio::try_join!(read_lists(), listed_under(&*site.bucket, &folders))?;
    let copied = Box::pin(retained_by_cdkd::copy(&*site.bucket, &*deps.services.clock, &site.prefix, &objects, is_meant)).await?;
    if copied.has_changed_lists {
        lists = read_lists().await?;
    }
    answer
        .errors
        .extend(lists.iter().filter_map(|listed| listed.list.as_ref().err()).map(|error| text::display(&error.to_string())));
    let left = deps.still_left(&*site.bucket, &site.prefix).among(&lists, deps.services.clock.now()).await?;
    let mut shown = left.clone();
    // That takes a read for each data store, which an overview of thousands cannot afford.
    if stack.is_some() && dates != Dates::Omitted {
        note_savings(&mut shown, site).await?;
    }
    answer.leftovers = Leftover::all(shown, lists.iter().filter_map(StackList::if_read));
    filter.apply(&mut answer)?;
    if stack.is_some() {
        let entries = lists.iter().filter_map(StackList::if_read).flat_map(|(_, list)| &list.entries);
        answer.dismissed = entries.filter(|entry| entry.dismissed).count();
    }
    let is_named = stack.is_some() || filter.stacks.is_some();
    let is_whole_list = dates != Dates::Omitted && filter.kinds.is_empty() && filter.left_until.is_none();
    let ways_back = async {
        if !is_named || !is_whole_list && !is_for_restore {
            return Ok(Vec::new());
        }
        let stacks = super::ways_back::stacks(&lists, &objects, is_meant, site);
        super::ways_back::for_stacks(&stacks, &lists, &left, is_for_restore, site, deps).await
    };
    let (notes, ways_back) = tokio::join!(forecast_leftovers(&mut answer.leftovers, dates, began, site, deps), ways_back);
    answer.notes = [copied.warnings, notes?].concat();
    match ways_back {
        Ok(ways_back) => answer.ways_back = ways_back,
        Err(error) if is_for_restore => return Err(error),
        Err(error) => answer.notes.push(format!("Ebb cannot tell how to get the stack back: {}", error.message)),
    }
    if is_whole_list && stack.is_none() && answer.ways_back.is_empty() {
        answer.saved_data = saved_data(site, &mut answer.notes, deps).await;
        answer.saved_data.retain(|saved| is_meant(&saved.stack));
    }
    // What needs attention is old, and must not be cut off.
    answer.leftovers.sort_by_cached_key(|left| (left.entry.stuck().is_none(), Reverse(left.entry.run_id.clone())));
    answer.more = answer.leftovers.len().saturating_sub(MAX_LEFTOVERS);
    answer.leftovers.truncate(MAX_LEFTOVERS);
    answer.leftovers.sort_by_cached_key(|left| Reverse(left.entry.run_id.clone()));
    Ok(answer)
}

#[cfg(test)]
mod tests {
    use ebb_api::query::{Installation, Leftover, Leftovers};
    use ebb_engine::Node;
    use ebb_engine::marks::paths::MarkPaths;
    use ebb_engine::stored::mark::Holder;
    use ebb_model::cdkd::state::bare_row;
    use ebb_model::time::days;
    use ebb_model::{Run, StackKey};
    use serde_json::{Value, json};

    use crate::query::handle;
    use crate::testing::{Fixture, T};

    /// `Demo-1` has left a table a month ago, and `Preview-1` has left 3,001 log groups today.
    fn crowded() -> Fixture {
        let entry = |kind: &str, resource_type: &str, name: String, days: u64| {
            json!({"kind": kind, "id": "S/R", "type": resource_type, "physicalId": name, "why": "", "leftAt": T - ebb_model::time::days(days),
                "runId": (100 - days).to_string().repeat(2)})
        };
        let fixture = Fixture::new();
        let table = entry("retained", "AWS::DynamoDB::Table", "orders".into(), 30);
        let groups: Value = (0..3001).map(|n| entry("logGroup", "AWS::Logs::LogGroup", format!("group-{n}"), 1)).collect();
        fixture.put("ebb/leftovers/cdkd/Demo-1/us-east-1.json", &json!({"version": 3, "entries": [table]}));
        fixture.put("ebb/leftovers/cdkd/Preview-1/us-east-1.json", &json!({"version": 3, "entries": groups}));
        fixture
    }

    async fn ask(fixture: &Fixture, mut question: Value) -> Value {
        (question["question"], question["place"]) = ("leftovers".into(), json!({}));
        handle(ebb_api::protocol::signed(question), &Installation::default(), &fixture.deps).await["answer"].take()
    }

    #[tokio::test(start_paused = true)]
    async fn every_filter_comes_before_the_cut() {
        let fixture = crowded();
        for (filter, hidden) in [
            (json!({"stacks": "Demo-*"}), 0),
            (json!({"stacks": "*mo-?"}), 0),
            (json!({"leftUntil": T - days(14)}), 3001),
            (json!({"kinds": ["retained"]}), 3001),
            (json!({"names": ["orders"]}), 0),
        ] {
            let answer = ask(&fixture, json!({ "filter": filter })).await;
            let found = json!([answer["leftovers"][0]["physicalId"], answer["leftovers"][1], answer["more"], answer["hidden"]]);
            assert_eq!(found, json!(["orders", null, 0, hidden]), "{filter}");
        }
        assert_eq!(ask(&fixture, json!({})).await["more"], 2);
    }

    #[tokio::test(start_paused = true)]
    async fn the_list_of_another_stack_is_not_read() {
        for question in [json!({"stack": "Demo-1"}), json!({"filter": {"stacks": "*emo-1"}})] {
            let fixture = crowded();
            assert_eq!(ask(&fixture, question).await["leftovers"][0]["physicalId"], "orders");
            let requests = fixture.requests();
            assert!(requests.iter().any(|request| request.contains("Demo-1/us-east-1.json")), "{requests:?}");
            assert!(!requests.iter().any(|request| request.contains("Preview-1")), "{requests:?}");
        }
    }

    /// `S` has left a table for each ID. The first is `table-0` in AWS.
    fn with_tables(ids: &[&str]) -> Fixture {
        let mut entries = Vec::new();
        for (n, id) in ids.iter().enumerate() {
            entries.push(json!({"kind": "retained", "id": format!("S/{id}"), "type": "AWS::DynamoDB::Table",
                "physicalId": format!("table-{n}"), "why": "", "leftAt": T - days(1), "runId": "1", "dismissed": *id == "Dismissed"}));
        }
        let fixture = Fixture::new();
        fixture.put("ebb/leftovers/cdkd/S/us-east-1.json", &json!({"version": 3, "entries": entries}));
        fixture
    }

    async fn names_found_by(name: &str, fixture: &Fixture) -> Vec<String> {
        let answer: Leftovers = serde_json::from_value(ask(fixture, json!({"filter": {"names": [name]}})).await).unwrap();
        answer.leftovers.iter().map(Leftover::name).collect()
    }

    #[tokio::test(start_paused = true)]
    async fn a_short_name_is_not_that_of_a_hidden_entry() {
        for (hidden, expected) in [("Jobs", "JobsDF1CC2D4"), ("Jobs79114B6B", "JobsDF1CC2D4"), ("Orders", "Jobs")] {
            assert_eq!(names_found_by("table-0", &with_tables(&["JobsDF1CC2D4", hidden])).await, [expected]);
        }
    }

    #[tokio::test(start_paused = true)]
    async fn a_short_name_is_not_that_of_a_dismissed_entry() {
        assert_eq!(names_found_by("table-0", &with_tables(&["DismissedDF1CC2D4", "Dismissed"])).await, ["DismissedDF1CC2D4"]);
    }

    #[tokio::test(start_paused = true)]
    async fn data_that_only_its_mark_calls_saved_is_shown_as_saved() {
        let fixture = with_tables(&["Orders", "Carts"]);
        let run = Run { run_id: "2".into(), ..Run::for_stack(StackKey::new("cdkd", "S", "us-east-1")) };
        let orders = Node::new("S", bare_row("Orders", "AWS::DynamoDB::Table", "table-0"));
        let (path, clock) = (MarkPaths::in_run(&run).resource(&orders), &*fixture.deps.services.clock);
        ebb_store::marks::add(&fixture.bucket.memory, clock, &path, &[Holder::saved(&run, &orders)]).await.unwrap();
        let answer: Leftovers = serde_json::from_value(ask(&fixture, json!({"stack": "S", "dates": "earliest"})).await).unwrap();
        assert_eq!(Vec::from_iter(answer.leftovers.iter().map(|left| left.entry.is_saved())), [true, false]);
    }

    /// A teardown counts dismissed data that it has retained again, and points to this list.
    #[tokio::test(start_paused = true)]
    async fn the_answer_for_a_stack_counts_its_dismissed_entries() {
        let fixture = with_tables(&["Orders", "Dismissed"]);
        assert_eq!(ask(&fixture, json!({"stack": "S"})).await["dismissed"], 1);
        assert_eq!(ask(&fixture, json!({})).await["dismissed"], Value::Null);
    }

    #[tokio::test(start_paused = true)]
    async fn the_dashboard_has_the_same_short_name() {
        let page = with_tables(&["JobsDF1CC2D4"]).call(json!({"action": "leftovers"}), json!({})).await;
        assert!(page.contains("DynamoDB::Table · Jobs<"), "{page}");
    }

    /// `ebb leftovers dismiss --name` dismisses what this filter finds.
    #[tokio::test(start_paused = true)]
    async fn a_name_wins_over_an_id_without_its_hash() {
        for (other, expected) in [("Jobs", "table-1"), ("Orders", "table-0")] {
            let answer = ask(&with_tables(&["JobsDF1CC2D4", other]), json!({"filter": {"names": ["Jobs"]}})).await;
            assert_eq!(json!([answer["leftovers"][0]["physicalId"], answer["leftovers"][1]]), json!([expected, null]));
        }
    }
}
