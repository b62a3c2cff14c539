//! Containers that AWS deletes only when they are empty, and that Ebb never empties. The check names them before the first
//! delete, and Cloud Control deletes them.

use crate::prelude::*;

/// Returns a blocker that no option removes, if `found` says that the container has `what`.
fn fixed<'a>(found: Result<bool, impl Into<ProviderError>>, what: &str) -> Blockers<'a> {
    let blocker = || {
        FoundBlocker::new(Class::Fixed, what).explained(format!("it contains {what}, which no option deletes: remove them first"))
    };
    Ok(Vec::from_iter(found.map_err(Into::into)?.then(blocker)))
}

/// Returns a blocker if the public repository has images.
pub(crate) async fn public_repository<'a>(r: &'a Resource, cx: &'a Cx<'a>) -> Blockers<'a> {
    let found = cx.aws.ecrpublic().describe_images().repository_name(name_of(r, "repository/", cx)?).send().await;
    fixed(found.map(|found| !found.image_details().is_empty()), "images")
}

/// Returns a blocker if the data store has image sets.
pub(crate) async fn imaging_datastore<'a>(r: &'a Resource, cx: &'a Cx<'a>) -> Blockers<'a> {
    let found = cx.aws.medicalimaging().search_image_sets().datastore_id(name_of(r, "datastore/", cx)?).send().await;
    fixed(found.map(|found| !found.image_sets_metadata_summaries().is_empty()), "image sets")
}

/// Returns a blocker if the store has references.
pub(crate) async fn reference_store<'a>(r: &'a Resource, cx: &'a Cx<'a>) -> Blockers<'a> {
    let found = cx.aws.omics().list_references().reference_store_id(name_of(r, "referenceStore/", cx)?).send().await;
    fixed(found.map(|found| !found.references().is_empty()), "references")
}

/// Returns a blocker if the store has read sets.
pub(crate) async fn sequence_store<'a>(r: &'a Resource, cx: &'a Cx<'a>) -> Blockers<'a> {
    let found = cx.aws.omics().list_read_sets().sequence_store_id(name_of(r, "sequenceStore/", cx)?).send().await;
    fixed(found.map(|found| !found.read_sets().is_empty()), "read sets")
}

/// Returns a blocker if the domain has more repositories than the run has.
pub(crate) async fn artifact_domain<'a>(r: &'a Resource, cx: &'a Cx<'a>) -> Blockers<'a> {
    name_of(r, "domain/", cx)?;
    let start = r.physical_id.replacen(":domain/", ":repository/", 1) + "/";
    let found = has_foreign("AWS::CodeArtifact::Repository", &start, cx).await;
    fixed(found, "repositories that do not belong to the stack")
}

/// Returns a blocker if the database has more tables than the run has.
pub(crate) async fn timestream_database<'a>(r: &'a Resource, cx: &'a Cx<'a>) -> Blockers<'a> {
    let found = has_foreign("AWS::Timestream::Table", &format!("{}|", name_of(r, "database/", cx)?), cx).await;
    fixed(found, "tables that do not belong to the stack")
}

/// Says whether Cloud Control lists more resources whose identifiers begin with `start` than the run has.
/// Its handler works with the worker's own rights. If it lacks one, or the run's number is unknown, the answer is `false`.
async fn has_foreign(resource_type: &str, start: &str, cx: &Cx<'_>) -> Result<bool> {
    let Some(limit) = cx.own_contents else { return Ok(false) };
    let mut listed = cx.aws.cloudcontrol().list_resources().type_name(resource_type).into_paginator().items().send();
    let mut count = 0;
    while count <= limit {
        match listed.try_next().await.map_err(CallError::from) {
            Ok(Some(found)) => count += usize::from(found.identifier().is_some_and(|id| id.starts_with(start))),
            Ok(None) => break,
            // Cloud Control has its own codes for a handler that lacks a right.
            Err(call) if call.is(&["InvalidCredentialsException"]) || call.message.contains("is not authorized") => break,
            Err(call) => return Err(call.about_another_resource().into()),
        }
    }
    Ok(count > limit)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{Bench, Script};

    const ARTIFACT: &str = "arn:aws:codeartifact:us-east-1:123456789012";

    struct Container {
        bench: Bench,
        list: &'static [&'static str],
        /// The field of the answer that has the list.
        field: &'static str,
        /// What the list has if the container has nothing foreign.
        harmless: Vec<Value>,
        foreign: Value,
    }

    impl Container {
        fn new(resource_type: &str, id: &str, list: &'static [&'static str], field: &'static str) -> Self {
            let mut bench = Bench::new(resource_type, id, json!({}));
            (bench.own_contents, bench.run.options.delete_data) = (Some(1), true);
            Container { bench, list, field, harmless: Vec::new(), foreign: json!({}) }
        }

        /// Of `ids`, the first is the stack's own, the second is in another container, and the third is foreign.
        fn listed(resource_type: &str, id: &str, list: &'static [&'static str], ids: [&str; 3]) -> Self {
            let [own, elsewhere, foreign] = ids.map(|id| json!({"Identifier": id}));
            Container {
                harmless: vec![own, elsewhere],
                foreign,
                ..Container::new(resource_type, id, list, "ResourceDescriptions")
            }
        }

        async fn check(&self, items: &[Value]) -> Preflight {
            self.bench.preflight(&Script::new().json(self.list, 200, json!({ self.field: items }))).await
        }
    }

    fn containers() -> [Container; 6] {
        let repositories = ["shop/npm", "shop-2/npm", "shop/pypi"].map(|name| format!("{ARTIFACT}:repository/{name}"));
        [
            Container::new("AWS::ECR::PublicRepository", "web", &["DescribeImages", "\"web\""], "imageDetails"),
            Container::new(
                "AWS::HealthImaging::Datastore",
                "d1",
                &["/datastore/d1/searchImageSets"],
                "imageSetsMetadataSummaries",
            ),
            Container::new("AWS::Omics::ReferenceStore", "123", &["/referencestore/123/references"], "references"),
            Container::new("AWS::Omics::SequenceStore", "123", &["/sequencestore/123/readsets"], "readSets"),
            Container::listed(
                "AWS::CodeArtifact::Domain",
                &format!("{ARTIFACT}:domain/shop"),
                &["ListResources", "AWS::CodeArtifact::Repository"],
                repositories.each_ref().map(String::as_str),
            ),
            Container::listed(
                "AWS::Timestream::Database",
                "shop",
                &["ListResources", "AWS::Timestream::Table"],
                ["shop|clicks", "shop-2|clicks", "shop|views"],
            ),
        ]
    }

    #[tokio::test]
    async fn foreign_contents_are_refused_whatever_the_request_allows() {
        for container in containers() {
            let name = &container.bench.resource.resource_type;
            assert!(ebb_catalog::is_always_checked(name), "{name}");
            assert_eq!(container.check(&container.harmless).await, Preflight::Clear, "{name}");
            let checked = container.check(&[&container.harmless[..], std::slice::from_ref(&container.foreign)].concat()).await;
            assert!(matches!(checked, Preflight::Refuses { reason: Code::NotEmpty, .. }), "{name}: {checked:?}");
        }
    }

    #[tokio::test]
    async fn a_missing_right_leaves_the_decision_to_aws_and_an_outage_does_not() {
        for Container { mut bench, .. } in containers() {
            let name = bench.resource.resource_type.clone();
            assert_eq!(bench.preflight(&Script::fails("AccessDeniedException", "no")).await, Preflight::Clear, "{name}");
            let checked = bench.preflight(&Script::fails("InternalServerException", "no")).await;
            assert!(matches!(checked, Preflight::Unknown { .. }), "{name}: {checked:?}");
            // Only the first check counts the run's own contents.
            bench.own_contents = None;
            let script = match bench.preflight(&Script::fails("InternalServerException", "no")).await {
                Preflight::Clear => Script::new(),
                _ => Script::new().json_error(&[], "AccessDeniedException", "no"),
            };
            assert_eq!(bench.next(script.cloud_control_deletes()).await, Ok(Progress::DELETED), "{name}");
        }
    }
}
