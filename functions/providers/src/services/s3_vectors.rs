//! S3 Vectors: vector buckets. The stack's own indexes are deleted before their bucket. Ebb deletes others only if the request
//! sets `deleteData`.

use crate::prelude::*;

/// Deletes a vector bucket with its indexes. Without `deleteData`, it refuses one that still has an index.
/// Every call starts at the beginning of the list, because the earlier indexes are already deleted.
pub(crate) async fn vector_bucket(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let bucket = name_of(r, "bucket/", cx)?;
    let mut pages = cx.aws.s3vectors().list_indexes().vector_bucket_name(bucket).into_paginator().items().send();
    while let Some(index) = pages.try_next().await? {
        if index.vector_bucket_name() != bucket {
            continue;
        }
        contents::may_delete("indexes", index.index_name(), r, cx).await?;
        if !cx.has_time() {
            return Ok(Progress::in_progress(Duration::ZERO, "Ebb is deleting the bucket's indexes"));
        }
        cx.remove(cx.aws.s3vectors().delete_index().vector_bucket_name(bucket).index_name(index.index_name()).send()).await?;
    }
    cx.fence.check().await?;
    cx.aws.s3vectors().delete_vector_bucket().vector_bucket_name(bucket).send().await.deleted()
}

/// Returns a data blocker if the bucket has indexes that are not the stack's, unless the request sets `deleteData`.
pub(crate) async fn bucket_contents<'a>(r: &'a Resource, cx: &'a Cx<'a>) -> Blockers<'a> {
    let bucket = name_of(r, "bucket/", cx)?;
    let before_name = format!(":bucket/{bucket}/index/");
    let key_of = |id: &str| id.split_once(&before_name).map(|(_, name)| name.to_owned());
    let Some(mut strangers) = Strangers::search(cx, key_of).await? else { return Ok(Vec::new()) };
    let mut indexes = cx.aws.s3vectors().list_indexes().vector_bucket_name(bucket).into_paginator().items().send();
    while !strangers.has_one()
        && let Some(index) = indexes.try_next().await?
    {
        if index.vector_bucket_name() == bucket {
            strangers.add(index.index_name(), index.index_name());
        }
    }
    Ok(Vec::from_iter(strangers.blocker("indexes")))
}

/// Reads when the vector bucket was created, for the comparison with its record.
pub(crate) async fn current(r: &Resource, cx: &Cx<'_>) -> Result<Current> {
    let found = cx.aws.s3vectors().get_vector_bucket().vector_bucket_name(name_of(r, "bucket/", cx)?).send().await?;
    Ok(Current::identified_by_time(r, found.vector_bucket().and_then(|bucket| instant(bucket.creation_time()))))
}

#[cfg(test)]
mod tests;
