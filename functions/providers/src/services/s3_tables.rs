//! S3 Tables: table buckets, namespaces, tables. The stack's own tables are deleted before their bucket. Ebb deletes others only if
//! the request sets `deleteData`.

pub(super) mod namespace;

use crate::prelude::*;

/// The parts of `bucketARN|…`. The first one must be the ARN of a table bucket in this region. Parts after the `N`th are ignored.
pub(super) fn parts<'r, const N: usize>(r: &'r Resource, expected: &str, cx: &Cx<'_>) -> Result<[&'r str; N]> {
    let mut split = r.physical_id.split('|');
    let parts: [&str; N] = std::array::from_fn(|_| split.next().unwrap_or_default());
    let is_bucket = Arn::parse(parts[0]).is_some_and(|arn| arn.resource.starts_with("bucket/"));
    check_id(is_bucket && !parts.contains(&""), expected)?;
    same_region(parts[0], cx)?;
    Ok(parts)
}

/// Deletes a namespace, after the tables that Ebb may remove.
/// Ebb looks for tables before the delete, so that their removal does not depend on the words of a refusal.
pub(crate) async fn namespace(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let [bucket, namespace] = parts(r, "tableBucketARN|namespace", cx)?;
    if let Some(progress) = crate::blockers::clear(r, cx).await? {
        return Ok(progress);
    }
    cx.fence.check().await?;
    let answer = cx.aws.s3tables().delete_namespace().table_bucket_arn(bucket).namespace(namespace).send().await;
    let Some(refusal) = answer.in_use(cx)? else { return Ok(Progress::DELETED) };
    crate::blockers::after_refusal(refusal, r, cx).await
}

/// Deletes a table. A table's ARN does not contain the namespace, so Ebb reads it from the table.
pub(crate) async fn table(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let id = r.physical_id.as_str();
    let (bucket, namespace, name) = if id.starts_with("arn:") && !id.contains('|') {
        let malformed = || ProviderError::malformed_id("tableBucketARN|namespace|name, or a table's ARN");
        let (bucket, _) = id.split_once("/table/").ok_or_else(malformed)?;
        same_region(id, cx)?;
        let found = cx.aws.s3tables().get_table().table_arn(id).send().await?;
        let namespace = found.namespace().first().cloned().ok_or_else(malformed)?;
        (bucket, namespace, found.name)
    } else {
        let [bucket, namespace, name] = parts(r, "tableBucketARN|namespace|name", cx)?;
        (bucket, namespace.to_owned(), name.to_owned())
    };
    cx.fence.check().await?;
    cx.aws.s3tables().delete_table().table_bucket_arn(bucket).namespace(namespace).name(name).send().await.deleted()
}

/// Reads the creation time and the ARN of the table that has the recorded name. AWS never uses a table's ARN again, so there is
/// nothing to compare if that is the recorded ID.
pub(crate) async fn current_table(r: &Resource, cx: &Cx<'_>) -> Result<Current> {
    if !r.physical_id.contains('|') {
        return Ok(Current::default());
    }
    let [bucket, namespace, name] = parts(r, "tableBucketARN|namespace|name", cx)?;
    let found = cx.aws.s3tables().get_table().table_bucket_arn(bucket).namespace(namespace).name(name).send().await?;
    Ok(Current::identified(r, instant(found.created_at()), Some(found.table_arn())))
}

/// Reads the namespace or the table, only to fail if it does not exist.
pub(crate) async fn read(r: &Resource, cx: &Cx<'_>) -> Result<()> {
    let id = r.physical_id.as_str();
    if r.resource_type == "AWS::S3Tables::Namespace" {
        let [bucket, namespace] = parts(r, "tableBucketARN|namespace", cx)?;
        cx.aws.s3tables().get_namespace().table_bucket_arn(bucket).namespace(namespace).send().await?;
    } else if id.starts_with("arn:") && !id.contains('|') {
        cx.aws.s3tables().get_table().table_arn(id).send().await?;
    } else {
        let [bucket, namespace, name] = parts(r, "tableBucketARN|namespace|name", cx)?;
        cx.aws.s3tables().get_table().table_bucket_arn(bucket).namespace(namespace).name(name).send().await?;
    }
    Ok(())
}

/// Reads when the table bucket was created, for the comparison with its record.
pub(crate) async fn current(r: &Resource, cx: &Cx<'_>) -> Result<Current> {
    let [bucket] = parts(r, "a table bucket's ARN", cx)?;
    let found = cx.aws.s3tables().get_table_bucket().table_bucket_arn(bucket).send().await?;
    Ok(Current::created(instant(found.created_at())))
}

/// Returns a data blocker if the bucket has tables that are not the stack's, unless the request sets `deleteData`.
pub(crate) async fn table_bucket_contents<'a>(r: &'a Resource, cx: &'a Cx<'a>) -> Blockers<'a> {
    let [bucket] = parts(r, "a table bucket's ARN", cx)?;
    // A table is recorded by its ARN, or as `bucket|namespace|name`.
    let key_of = |id: &str| {
        let rest = id.strip_prefix(bucket)?;
        (rest.starts_with("/table/") || rest.starts_with('|') && rest.matches('|').count() == 2).then(|| id.to_owned())
    };
    let Some(mut strangers) = Strangers::search(cx, key_of).await? else { return Ok(Vec::new()) };
    let mut tables = cx.aws.s3tables().list_tables().table_bucket_arn(bucket).into_paginator().items().send();
    while !strangers.has_one()
        && let Some(table) = tables.try_next().await?
    {
        let by_name = format!("{bucket}|{}|{}", table.namespace().join("."), table.name());
        strangers.add(if strangers.expects(&by_name) { &by_name } else { table.table_arn() }, table.name());
    }
    Ok(Vec::from_iter(strangers.blocker("tables")))
}

/// Deletes the tables, then the namespaces, then the bucket.
/// Without `deleteData`, it refuses a bucket that still has a table. Every call starts at the beginning of the list.
pub(crate) async fn table_bucket(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let [bucket] = parts(r, "a table bucket's ARN", cx)?;
    let mut pages = cx.aws.s3tables().list_namespaces().table_bucket_arn(bucket).into_paginator().items().send();
    while let Some(found) = pages.try_next().await? {
        // A namespace is a list in the answer, and its first element is the name.
        let Some(namespace) = found.namespace().first() else { continue };
        if !empty(r, bucket, namespace, cx).await? {
            return Ok(Progress::in_progress(Duration::ZERO, "Ebb is deleting the bucket's tables"));
        }
        let delete = cx.aws.s3tables().delete_namespace().table_bucket_arn(bucket).namespace(namespace);
        cx.remove(delete.send()).await?;
    }
    cx.fence.check().await?;
    cx.aws.s3tables().delete_table_bucket().table_bucket_arn(bucket).send().await.deleted()
}

/// Deletes the tables of a namespace, and returns whether the time was enough for all of them.
async fn empty(r: &Resource, bucket: &str, namespace: &str, cx: &Cx<'_>) -> Result<bool> {
    let mut pages = cx.aws.s3tables().list_tables().table_bucket_arn(bucket).namespace(namespace).into_paginator().items().send();
    while let Some(table) = pages.next().await {
        // If the namespace is missing, the bucket may still exist.
        let Some(table) = table.ignore(cx.known.gone)? else { break };
        if table.namespace().first().map(String::as_str) != Some(namespace) {
            continue;
        }
        contents::may_delete("tables", table.name(), r, cx).await?;
        if !cx.has_time() {
            return Ok(false);
        }
        let delete = cx.aws.s3tables().delete_table().table_bucket_arn(bucket).namespace(namespace).name(table.name());
        cx.remove(delete.send()).await?;
    }
    Ok(true)
}

#[cfg(test)]
mod tests;
