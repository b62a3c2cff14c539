//! Ties a sweep to the dry run that a person has read.

use ebb_api::query::{PlannedStacks, Question};
use ebb_engine::sweep::summary::{Outlook, SweepOutput, WarningGroup};
use ebb_model::RunResult;
use serde_json::Value;

use crate::app::App;
use crate::error::{Error, Result};

/// Adds the stacks and the vital warnings for which the output of a sweep has no room.
pub(crate) async fn complete(output: &mut SweepOutput, request: &Value, app: &App) -> Result<()> {
    let is_cut =
        ["stacks", "excluded", "deletedData", WarningGroup::MORE_VITAL].iter().any(|list| output.more.contains_key(*list));
    if !is_cut {
        return Ok(());
    }
    let needs_report = output.result == RunResult::Partial || output.more.contains_key("deletedData");
    let own_id = if needs_report { output.sweep_id.clone() } else { None };
    let Some(sweep_id) = output.plan.clone().or(own_id) else { return Ok(()) };
    let PlannedStacks { mut stacks, mut excluded, warning_groups } =
        app.ask(&Question::SweepPlan { input: request.to_string(), sweep_id }).await?;
    add_vital(output, warning_groups);
    if stacks.len() >= output.stacks.len() {
        stacks.sort_by_key(|stack| stack.is_done());
        excluded.extend(output.excluded.drain(..).filter(|stack| !stack.is_notable()));
        for (list, all, known) in
            [("stacks", output.counts.chosen, stacks.len()), ("excluded", output.counts.excluded, excluded.len())]
        {
            output.more.insert(list.to_owned(), all.saturating_sub(known));
        }
        output.more.retain(|list, more| *more > 0 && list != "deletedData");
        (output.stacks, output.excluded) = (stacks, excluded);
    }
    Ok(())
}

/// Replaces the output's vital warnings with `all`, if the output is cut and these are complete. So whoever approves a plan sees
/// every warning about another stack or about data.
fn add_vital(output: &mut SweepOutput, all: Vec<WarningGroup>) {
    let shown = output.warning_groups.iter().take_while(|group| group.kind.is_vital()).count();
    if output.more.get(WarningGroup::MORE_VITAL).is_some_and(|more| all.len() >= shown + more) {
        output.warning_groups.splice(..shown, all);
        output.more.remove(WarningGroup::MORE_VITAL);
    }
}

/// Counts the stacks that the sweep tears down after a yes. Fails if the plan lacks some of the chosen stacks.
pub(super) fn to_delete(plan: &SweepOutput) -> Result<usize> {
    if plan.stacks.len() < plan.counts.chosen {
        let (known, all) = (plan.stacks.len(), plan.counts.chosen);
        return Err(Error::new(format!(
            "only {known} of the {all} stacks of the plan can be read, so nothing was deleted: try again"
        )));
    }
    Ok(plan.stacks.iter().filter(|stack| stack.plan.outlook.is_some_and(Outlook::is_torn_down)).count())
}

/// Lets the request delete only what its plan shows.
pub(super) fn bind(request: &mut Value, plan: &SweepOutput) -> Result<()> {
    let id = plan.plan.as_deref().ok_or_else(|| Error::new("nothing was deleted, because the plan has no ID: try again"))?;
    request["plan"] = id.into();
    Ok(())
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn plan(id: Option<&str>, chosen: usize, outlooks: &[&str]) -> SweepOutput {
        let stack = |outlook| json!({"stack": outlook, "region": "r", "result": "DryRun", "plan": {"resources": 1, "waves": 1, "seconds": 1, "outlook": outlook}});
        let stacks = Vec::from_iter(outlooks.iter().map(stack));
        serde_json::from_value(json!({"result": "DryRun", "plan": id, "counts": {"chosen": chosen}, "stacks": stacks})).unwrap()
    }

    #[test]
    fn the_question_counts_what_is_deleted_and_needs_the_whole_plan() {
        let outlooks = ["Goes", "Partly", "Refused", "Waits"];
        assert_eq!(to_delete(&plan(Some("id"), 4, &outlooks)), Ok(2));
        assert!(to_delete(&plan(Some("id"), 5, &outlooks)).is_err());
    }

    #[test]
    fn a_plan_gets_the_vital_warnings_that_its_output_lacks_or_still_counts_them() {
        let warning = |kind: &str, text: &str| json!({"kind": kind, "text": text, "stacks": [], "count": 0});
        let shown = [warning("OtherStack", "a"), warning("General", "z")];
        for (read, expected, more) in [(&["a", "b"][..], "abz", 0), (&["b"], "az", 1)] {
            let output = json!({"result": "DryRun", "warningGroups": shown, "more": {"vitalWarningGroups": 1}});
            let mut output: SweepOutput = serde_json::from_value(output).unwrap();
            add_vital(
                &mut output,
                serde_json::from_value(read.iter().map(|text| warning("OtherStack", text)).collect()).unwrap(),
            );
            let texts: String = output.warning_groups.into_iter().map(|group| group.text).collect();
            assert_eq!((texts.as_str(), output.more.len()), (expected, more));
        }
    }

    #[test]
    fn a_sweep_is_bound_to_its_plan_or_does_not_start() {
        let mut request = json!({"select": {"names": ["*"]}});
        assert!(bind(&mut request, &plan(None, 1, &["Goes"])).is_err());
        assert_eq!(bind(&mut request, &plan(Some("id"), 1, &["Goes"])), Ok(()));
        assert_eq!(request, json!({"select": {"names": ["*"]}, "plan": "id"}));
    }
}
