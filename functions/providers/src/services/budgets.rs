//! Budgets. AWS deletes the notifications and subscribers of a budget with it.

use ebb_model::ProvisionedBy;

use crate::prelude::*;

/// Deletes a budget by its name. The call needs the account id: it is the account of the run.
pub(crate) async fn budget(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    // The registry does not say that its `Id` is the name.
    let name = r.properties.get("Budget").and_then(|budget| budget["BudgetName"].as_str());
    check_id(r.provisioned_by == ProvisionedBy::Sdk || name == Some(r.physical_id.as_str()), "the budget's name")?;
    cx.aws.budgets().delete_budget().account_id(&cx.run.account).budget_name(&r.physical_id).send().await.deleted()
}

#[cfg(test)]
mod tests {
    use ebb_model::{ErrorKind, Progress};
    use serde_json::json;

    use crate::testing::{Bench, Script};

    const DELETE: &[&str] =
        &["AWSBudgetServiceGateway.DeleteBudget", "\"AccountId\":\"123456789012\"", "\"BudgetName\":\"monthly\""];

    fn bench() -> Bench {
        Bench::new("AWS::Budgets::Budget", "monthly", json!({}))
    }

    #[tokio::test]
    async fn one_call_deletes_a_budget() {
        let script = Script::new().json(DELETE, 200, json!({})).json_error(DELETE, "NotFoundException", "no");
        assert_eq!(bench().delete(&script).await, Ok(Progress::DELETED));
        assert_eq!(bench().delete(&script).await, Ok(Progress::AlreadyGone));
        script.assert_done();
    }

    #[tokio::test]
    async fn other_errors_are_final() {
        let denied = Script::new().json_error(DELETE, "AccessDeniedException", "no");
        assert_eq!(bench().delete(&denied).await.unwrap_err().kind, ErrorKind::Denied);
        let mut closed = bench();
        closed.fence(false);
        assert_eq!(closed.delete(&Script::new()).await.unwrap_err().kind, ErrorKind::FenceClosed);
    }
}
