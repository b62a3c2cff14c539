//! The tables of DynamoDB, the buckets of S3, the secrets of Secrets Manager, and the encrypted parameters of Systems Manager.

use aws_sdk_dynamodb::types::TableStatus;
use aws_sdk_ssm::types::ParameterStringFilter;
use ebb_model::Remedy;
use ebb_model::cause::remedy::Policy;
use ebb_model::provider::denial;
use futures::{StreamExt, stream};

use super::{Hidden, List, ListedItem, ReadList};
use crate::prelude::*;

/// DynamoDB allows 2,500 of these reads a second: <https://docs.aws.amazon.com/amazondynamodb/latest/developerguide/Constraints.html>
const TABLES_AT_ONCE: usize = 25;
const BUCKETS_AT_ONCE: usize = 25;

pub(super) const LISTS: &[List] = &[
    List {
        service: "DynamoDB",
        noun: "table",
        types: &["AWS::DynamoDB::Table", "AWS::DynamoDB::GlobalTable"],
        copies_of: &[],
        fill: |listing, aws| Box::pin(tables(listing, aws)),
    },
    List {
        service: "S3",
        noun: "bucket",
        types: &["AWS::S3::Bucket"],
        copies_of: &[],
        fill: |listing, aws| Box::pin(buckets(listing, aws)),
    },
    List {
        service: "SecretsManager",
        noun: "secret",
        types: &["AWS::SecretsManager::Secret"],
        copies_of: &[],
        fill: |listing, aws| Box::pin(secrets(listing, aws)),
    },
    List {
        service: "SSM",
        noun: "parameter",
        types: &[],
        copies_of: &[],
        fill: |listing, aws| Box::pin(parameters(listing, aws)),
    },
];

/// Adds each table to `listing`, with its key. A table that Ebb may not read is added as hidden.
async fn tables(listing: &mut ReadList, aws: &Clients) -> Result<()> {
    let mut pages = aws.dynamodb().list_tables().into_paginator().send();
    while let Some(page) = pages.try_next().await? {
        let reads = Vec::from_iter(page.table_names().iter().map(|name| table(name, aws)));
        let answers: Vec<Result<Option<ListedItem>>> = stream::iter(reads).buffered(TABLES_AT_ONCE).collect().await;
        for (name, answer) in page.table_names().iter().zip(answers) {
            match answer {
                Err(denied) if denied.aws_code() == Some("AccessDeniedException") => {
                    listing.items.push(ListedItem::hidden(name, Hidden::Table))
                }
                answer => listing.items.extend(answer?),
            }
        }
    }
    Ok(())
}

/// Reads a table's key, or returns `None` if the table is missing or being deleted.
/// A teardown does not wait until a table has vanished, so one that is being deleted must not hold the key of the next stack.
async fn table(name: &str, aws: &Clients) -> Result<Option<ListedItem>> {
    let answer = aws.dynamodb().describe_table().table_name(name).send().await.ignore(&["ResourceNotFoundException"])?;
    let table = answer.and_then(|answer| answer.table).filter(|table| table.table_status != Some(TableStatus::Deleting));
    Ok(table.map(|table| ListedItem::new(Some(name), table.sse_description().and_then(|sse| sse.kms_master_key_arn()))))
}

/// Adds each bucket of the region to `listing`, with its default key.
/// A bucket that keeps Ebb out is added as hidden.
async fn buckets(listing: &mut ReadList, aws: &Clients) -> Result<()> {
    let mut pages = aws.s3().list_buckets().bucket_region(aws.region()).max_buckets(1000).into_paginator().send();
    while let Some(page) = pages.try_next().await? {
        let named = Vec::from_iter(page.buckets().iter().filter_map(|bucket| Some((bucket.name()?, bucket.creation_date()))));
        let reads = Vec::from_iter(named.iter().map(|(name, _)| bucket(name, aws)));
        let answers: Vec<Result<Option<ListedItem>>> = stream::iter(reads).buffered(BUCKETS_AT_ONCE).collect().await;
        for ((name, date), answer) in named.into_iter().zip(answers) {
            match answer {
                // A role without this right sees the key of no bucket at all, and deploying its current template mends that.
                Err(ProviderError::Call(call)) if denial::remedy(&call.message) == Some(Remedy::Allow(Policy::RoleLacks)) => {
                    listing.denied_item = Some(format!("the bucket {name}"))
                }
                Err(denied) if denied.aws_code() == Some("AccessDenied") => {
                    listing.items.push(ListedItem::hidden(name, Hidden::Bucket { created_at: date.and_then(instant) }))
                }
                answer => listing.items.extend(answer?),
            }
        }
    }
    Ok(())
}

/// Reads a bucket's default key, or returns `None` if the bucket is missing or has no encryption configuration.
/// S3 still lists a bucket for a while after its delete.
async fn bucket(name: &str, aws: &Clients) -> Result<Option<ListedItem>> {
    let answer = aws.s3().get_bucket_encryption().bucket(name).send().await;
    let answer = answer.ignore(&["NoSuchBucket", "ServerSideEncryptionConfigurationNotFoundError"])?;
    let Some(configuration) = answer.and_then(|answer| answer.server_side_encryption_configuration) else { return Ok(None) };
    let key = configuration.rules().iter().find_map(|rule| rule.apply_server_side_encryption_by_default()?.kms_master_key_id());
    Ok(Some(ListedItem::new(Some(name), key)))
}

/// Adds each secret to `listing`, with its key, unless it is scheduled for deletion or a service manages it.
/// A managed one, such as the password of a database, is deleted with its resource. The list can be five minutes behind:
/// <https://docs.aws.amazon.com/secretsmanager/latest/apireference/API_ListSecrets.html>
async fn secrets(listing: &mut ReadList, aws: &Clients) -> Result<()> {
    let mut pages = aws.secrets().list_secrets().max_results(100).into_paginator().send();
    while let Some(page) = pages.try_next().await? {
        for one in page.secret_list().iter().filter(|one| one.deleted_date().is_none() && one.owning_service().is_none()) {
            listing.items.push(ListedItem::new(one.arn(), one.kms_key_id()).with_confirm_as("AWS::SecretsManager::Secret"));
        }
    }
    Ok(())
}

/// Adds each `SecureString` parameter to `listing`, with its key. The list can still show a deleted one, as the check
/// `secure_string_roundtrip_decryption` of <https://github.com/aws/aws-emulator-evaluation-suite> notes.
async fn parameters(listing: &mut ReadList, aws: &Clients) -> Result<()> {
    let encrypted = ParameterStringFilter::builder().key("Type").values("SecureString").build();
    let encrypted = encrypted.map_err(|_| ProviderError::invalid_response("the filter for parameters is incomplete"))?;
    let mut pages = aws.ssm().describe_parameters().parameter_filters(encrypted).max_results(50).into_paginator().send();
    while let Some(page) = pages.try_next().await? {
        for one in page.parameters() {
            listing.items.push(ListedItem::new(one.name(), one.key_id()).with_confirm_as("AWS::SSM::Parameter"));
        }
    }
    Ok(())
}
