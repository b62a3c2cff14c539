//! Adds to the list of stacks what the workflows have reported about their pull requests.

use std::collections::BTreeMap;

use ebb_api::list::{ListedStack, Next};
use ebb_api::previews::PullRequestOfStack;
use ebb_engine::previews::closed::sweep_name;
use ebb_engine::previews::records::{ByStack, Records};
use ebb_model::{Instant, StackRef};

/// Gives each stack its pull request. A schedule's date is dropped if the workflow's next night comes before it, because that
/// night deletes the stack, or sees it in use and so puts the date off.
pub(crate) fn add_pull_requests(stacks: &mut [ListedStack], all: &[Records], now: Instant) {
    let by_stack = ByStack::new(all);
    let keeps =
        BTreeMap::from_iter(stacks.iter().filter(|stack| stack.is_kept()).map(|stack| (name_of(stack), stack.kept_until())));
    for stack in stacks {
        let found = by_stack.about(&name_of(stack));
        // An open pull request spares the stack from the close in another repository.
        let Some((records, record)) = found.into_iter().max_by_key(|(_, record)| (record.is_in_use(), record.seen_at)) else {
            continue;
        };
        // The keep of one stack holds its whole preview.
        let kept_until = Vec::from_iter(keeps.iter().filter(|(kept, _)| record.covers(kept)).map(|(_, until)| *until));
        let attention = if kept_until.is_empty() { record.attention_at(now) } else { None };
        let due_at = kept_until.iter().copied().fold(record.grace_until, Option::max).unwrap_or(Instant::EPOCH);
        let night = records.night_after(&record.scope, if record.is_in_use() { now } else { due_at }, now);
        let is_held = stack.is_protected() || kept_until.contains(&None);
        let goes_at = if record.is_in_use() || record.attention_at(now).is_some() || is_held { None } else { night };
        // The sweep of the command is running now. It starts no stack whose pull request is in use again.
        let own_sweeps = [sweep_name(None), sweep_name(Some(record.number))];
        let is_in_own_sweep = matches!(&stack.next, Some(Next::Announced { sweep, .. }) if own_sweeps.contains(sweep));
        if is_in_own_sweep && record.is_in_use() {
            stack.next = Some(Next::Stays { why: format!("pull request {} is in use again", record.number), is_problem: false });
        }
        let goes_at = if is_in_own_sweep { None } else { goes_at };
        let comes_at = if record.is_in_use() { night } else { goes_at };
        if let (Some(Next::Scheduled { at, announced_at, .. }), Some(comes_at)) = (&stack.next, comes_at)
            && comes_at < announced_at.unwrap_or(*at)
        {
            let why = format!("the workflow for pull request {} comes before each schedule", record.number);
            stack.next = Some(Next::Stays { why, is_problem: false });
        }
        stack.pull_request = Some(PullRequestOfStack {
            number: record.number,
            repository: records.repository.name.clone(),
            state: record.state,
            is_labelled: record.is_labelled,
            seen_at: record.seen_at,
            is_recent: record.is_recent(now),
            has_nights: night.is_some(),
            goes_at,
            attention,
        });
    }
}

fn name_of(stack: &ListedStack) -> StackRef {
    StackRef { stack: stack.stack.clone(), region: stack.region.clone() }
}

#[cfg(test)]
mod tests {
    use ebb_api::list::Standing;
    use ebb_engine::keeps::Kept;
    use ebb_model::time::days;
    use serde_json::{from_value, json};

    use super::*;

    #[test]
    fn the_keep_of_one_stack_puts_off_the_date_of_its_whole_preview() {
        let (now, until) = (Instant::from_secs(1000), Instant::from_secs(1000) + days(5));
        let names = ["Shop-pr-42-Api", "Shop-pr-42-Data"].map(|stack| json!({"stack": stack, "region": "us-east-1"}));
        let record = json!({"scope": "a", "number": 42, "stacks": names, "state": {"is": "merged", "at": 1}, "isLabelled": false, "seenAt": now});
        let records =
            json!({"version": 1, "repository": {"id": 1, "name": "acme/shop"}, "nights": {"a": now}, "previews": [record]});
        let mut stacks = names
            .map(|name| from_value::<ListedStack>(json!({"stack": name["stack"], "region": "us-east-1", "status": []})).unwrap());
        stacks[0].status.push(Standing::Kept { kept: Some(Kept::new(until, "ana", "", now)), object: None });
        add_pull_requests(&mut stacks, &[from_value(records).unwrap()], now);
        assert_eq!(stacks.map(|stack| stack.pull_request.unwrap().goes_at), [Some(until); 2]);
    }

    #[test]
    fn only_the_sweep_of_the_command_is_known_to_spare_a_reopened_preview() {
        let name = json!({"stack": "Shop-pr-42", "region": "us-east-1"});
        let record =
            json!({"scope": "a", "number": 42, "stacks": [name], "state": {"is": "open"}, "isLabelled": false, "seenAt": 1});
        let records = json!({"version": 1, "repository": {"id": 1, "name": "acme/shop"}, "nights": {}, "previews": [record]});
        let records: [Records; 1] = [from_value(records).unwrap()];
        for (sweep, stays) in [("pull-requests", true), ("pull-request-42", true), ("pull-requests-by-age", false)] {
            let next = json!({"is": "announced", "sweep": sweep, "at": 3});
            let mut stacks =
                [from_value(json!({"stack": "Shop-pr-42", "region": "us-east-1", "status": [], "next": next})).unwrap()];
            add_pull_requests(&mut stacks, &records, Instant::from_millis(2));
            assert_eq!(matches!(stacks[0].next, Some(Next::Stays { .. })), stays, "{sweep}");
        }
    }
}
