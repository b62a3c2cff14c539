//! The tables in a namespace. AWS deletes only an empty namespace, and engines such as Athena create tables there.

use aws_sdk_s3tables::types::TableType;

use crate::prelude::*;
use crate::unrecorded;

const TABLE: &str = "AWS::S3Tables::Table";

/// Returns the namespace's tables as blockers that Ebb can remove. One that AWS manages counts as someone else's.
pub(crate) async fn tables<'a>(r: &'a Resource, cx: &'a Cx<'a>) -> Blockers<'a> {
    let [bucket, namespace] = super::parts(r, "tableBucketARN|namespace", cx)?;
    let list = cx.aws.s3tables().list_tables().table_bucket_arn(bucket).namespace(namespace);
    // Only the delete itself says whether the namespace is gone.
    let listed = list.into_paginator().items().send().try_collect().await.ignore(cx.known.gone)?;
    let mut found = Vec::new();
    for table in listed.unwrap_or_default() {
        if table.namespace().first().map(String::as_str) != Some(namespace) {
            continue;
        }
        let name = table.name;
        let class = if table.r#type == TableType::Aws { Class::Foreign } else { unrecorded::added(cx).await? };
        let forms = vec![(TABLE, table.table_arn), (TABLE, format!("{bucket}|{namespace}|{name}"))];
        let blocker = FoundBlocker::new(class, format!("the table {name}")).recorded_as(forms, cx).await?;
        found.push(blocker.removed_by(async move {
            let delete = cx.aws.s3tables().delete_table().table_bucket_arn(bucket).namespace(namespace).name(name);
            delete.send().await.ignore(cx.known.gone)?;
            Ok(())
        }));
    }
    Ok(found)
}

#[cfg(test)]
mod tests {
    use ebb_model::provider::blockers::Course;

    use super::*;
    use crate::testing::{Bench, Script, in_progress};

    const BUCKET: &str = "arn:aws:s3tables:us-east-1:123456789012:bucket/lake";

    fn listed(script: Script) -> Script {
        let at = "2026-01-01T00:00:00Z";
        let table = |namespace: &str, name: &str| json!({"namespace": [namespace], "name": name, "type": "customer", "tableARN": format!("{BUCKET}/table/{name}"), "createdAt": at, "modifiedAt": at});
        script.json(
            &["GET", "/tables/"],
            200,
            json!({"tables": [table("sales", "own"), table("sales", "added"), table("stock", "other")]}),
        )
    }

    #[tokio::test]
    async fn only_delete_data_deletes_a_table_that_the_stack_does_not_record() {
        for own in [format!("{BUCKET}/table/own"), format!("{BUCKET}|sales|own")] {
            let mut bench = Bench::new("AWS::S3Tables::Namespace", &format!("{BUCKET}|sales"), json!({}));
            bench.inventory.add(TABLE, &own, Course::Goes);
            let checked = bench.check(&listed(Script::new())).await;
            assert!(matches!(checked.preflight, Preflight::Refuses { reason: Code::DataGuard, .. }));
            assert_eq!(Vec::from_iter(checked.blockers.listed.iter().map(|found| found.name.as_str())), ["the table added"]);
            bench.run.options.delete_data = true;
            in_progress(bench.next(listed(Script::new()).on(&["DELETE", "/sales/added"], 204, "")).await);
        }
    }

    #[tokio::test]
    async fn without_delete_data_the_delete_changes_nothing() {
        let mut bench = Bench::new("AWS::S3Tables::Namespace", &format!("{BUCKET}|sales"), json!({}));
        assert_eq!(bench.next(listed(Script::new())).await.unwrap_err().reason, Code::DataGuard);
    }

    #[tokio::test]
    async fn a_role_that_may_not_list_tables_deletes_an_empty_namespace() {
        let mut bench = Bench::new("AWS::S3Tables::Namespace", &format!("{BUCKET}|sales"), json!({}));
        let denied = Script::new().json_error(&["GET", "/tables/"], "AccessDeniedException", "");
        assert_eq!(bench.next(denied.on(&["DELETE", "/namespaces/"], 204, "")).await, Ok(Progress::DELETED));
    }
}
