use ebb_model::{Code, DeleteError, ErrorKind, Progress};
use serde_json::json;

use crate::testing::{Bench, REQUIRED_OF_DISTRIBUTION, Script, assert_fenced, assert_not_addressed, assert_passes};

const TYPE: &str = "AWS::CloudFront::Distribution";
const CONFIG: &[&str] = &["GET ", "/distribution/E1/config "];
const GET_DISTRIBUTION: &[&str] = &["GET ", "/distribution/E1 "];
const OFF: &[&str] = &["PUT ", "/distribution/E1/config ", "<Enabled>false</Enabled>"];
const DELETE: &[&str] = &["DELETE ", "/distribution/E1 "];

fn bench() -> Bench {
    Bench::new("AWS::CloudFront::Distribution", "E1", json!({}))
}

fn config(enabled: bool) -> String {
    format!(
        "<DistributionConfig><CallerReference>c1</CallerReference><Origins><Quantity>1</Quantity><Items><Origin><Id>o1</Id>\
         <DomainName>assets.s3.amazonaws.com</DomainName></Origin></Items></Origins><DefaultCacheBehavior>\
         <TargetOriginId>o1</TargetOriginId><ViewerProtocolPolicy>https-only</ViewerProtocolPolicy></DefaultCacheBehavior>\
         <Comment>keep me</Comment><Enabled>{enabled}</Enabled></DistributionConfig>"
    )
}

fn shown(status: &str, enabled: bool) -> String {
    format!("<Distribution><Id>E1</Id><Status>{status}</Status>{}</Distribution>", config(enabled))
}

/// Scripts with the distribution's answers.
trait Distribution {
    fn config(self, enabled: bool, etag: &'static str) -> Self;
    fn deployment(self, status: &str, enabled: bool) -> Self;
}

impl Distribution for Script {
    fn config(self, enabled: bool, etag: &'static str) -> Self {
        self.with_headers(CONFIG, 200, &config(enabled), &[("etag", etag)])
    }

    fn deployment(self, status: &str, enabled: bool) -> Self {
        self.on(GET_DISTRIBUTION, 200, shown(status, enabled))
    }
}

#[track_caller]
fn in_progress_for(answer: Result<Progress, DeleteError>, seconds: u64) {
    assert!(
        matches!(&answer, Ok(Progress::InProgress { callback_delay, .. }) if callback_delay.as_secs() == seconds),
        "{answer:?}"
    );
}

#[tokio::test]
async fn a_distribution_is_disabled_polled_and_deleted_with_a_new_etag() {
    let script = Script::new()
        .config(true, "e1")
        .on(OFF, 200, shown("InProgress", false))
        .config(false, "e2")
        .deployment("InProgress", false)
        .config(false, "e3")
        .deployment("Deployed", false)
        .on(DELETE, 204, "");
    let mut bench = bench();
    in_progress_for(bench.delete(&script).await, 30);
    bench.pass(30);
    in_progress_for(bench.delete(&script).await, 30);
    bench.pass(240);
    assert_eq!(bench.delete(&script).await, Ok(Progress::DELETED));
    script.assert_done();
    assert_eq!(script.if_matches(), ["e1", "e3"]);
}

/// An update replaces the whole configuration: CloudFront would reset a missing setting.
#[tokio::test]
async fn disabling_a_distribution_keeps_its_other_settings() {
    let script = Script::new().config(true, "e1").on(OFF, 200, shown("InProgress", false));
    in_progress_for(bench().delete(&script).await, 30);
    let sent = &script.seen()[1];
    for kept in ["<CallerReference>c1<", "<Comment>keep me<", "<DomainName>assets.s3.amazonaws.com<", ">https-only<"] {
        assert!(sent.contains(kept), "{kept}: {sent}");
    }
}

/// Right after the change, CloudFront may still return the old state: enabled and deployed.
#[tokio::test]
async fn an_old_state_after_the_change_is_ignored() {
    let script = Script::new().config(true, "e1").on(OFF, 200, shown("InProgress", false));
    let mut bench = bench();
    in_progress_for(bench.delete(&script).await, 30);
    bench.pass(30);
    let stale = Script::new().config(true, "e1");
    in_progress_for(bench.delete(&stale).await, 30);
    stale.assert_done();

    // The configuration is new, but the distribution is still shown in the old state.
    let stale = Script::new().config(false, "e2").deployment("Deployed", true);
    in_progress_for(bench.delete(&stale).await, 30);
    stale.assert_done();

    // Now someone has enabled it again.
    bench.pass(60);
    let on = Script::new().config(true, "e4").on(OFF, 200, shown("InProgress", false));
    in_progress_for(bench.delete(&on).await, 30);
    on.assert_done();
}

#[tokio::test]
async fn a_disabled_distribution_is_polled_until_it_is_deployed() {
    let script = Script::new().config(false, "e1").deployment("InProgress", false);
    in_progress_for(bench().delete(&script).await, 30);
    let script = Script::new().config(false, "e1").deployment("Deployed", false).on(DELETE, 204, "");
    let arn = "arn:aws:cloudfront::123456789012:distribution/E1";
    assert_eq!(Bench::new(TYPE, arn, json!({})).delete(&script).await, Ok(Progress::DELETED));
    script.assert_done();
}

#[tokio::test]
async fn a_not_found_error_of_every_call_counts_as_deleted() {
    let missing = |script: Script, wants| script.query_error(wants, "NoSuchDistribution", "no");
    for script in [
        missing(Script::new(), CONFIG),
        missing(Script::new().config(true, "e1"), OFF),
        missing(Script::new().config(false, "e1"), GET_DISTRIBUTION),
        missing(Script::new().config(false, "e1").deployment("Deployed", false), DELETE),
    ] {
        assert_eq!(bench().delete(&script).await, Ok(Progress::AlreadyGone));
        script.assert_done();
    }
}

#[tokio::test]
async fn other_errors_are_final() {
    for (code, kind) in
        [("IllegalUpdate", ErrorKind::Fatal), ("InvalidViewerCertificate", ErrorKind::Fatal), ("AccessDenied", ErrorKind::Denied)]
    {
        let script = Script::new().config(true, "e1").query_error(OFF, code, "no");
        let error = bench().delete(&script).await.unwrap_err();
        let name = if kind == ErrorKind::Denied { "Denied" } else { code };
        assert_eq!((error.kind, error.reason.name()), (kind, name));
    }
}

#[tokio::test]
async fn a_closed_fence_an_invalid_response_or_an_unusable_id_changes_nothing() {
    let script = Script::new().on(CONFIG, 200, config(true));
    assert_eq!(bench().delete(&script).await.map_err(|e| e.message), Err("CloudFront answered without an ETag".into()));
    for id in ["", "..", "arn:aws:cloudfront::123456789012:distribution/", "arn:aws:cloudfront::123456789012:function/f"] {
        assert_not_addressed(Bench::new(TYPE, id, json!({})), Code::MalformedPhysicalId).await;
    }
    assert_not_addressed(Bench::new(TYPE, "***", json!({})), Code::MaskedAddress).await;
}

/// A kind of access: its type, its path, its codes for "not found" and "in use", and an origin that uses `X1`.
struct Access(&'static str, &'static str, &'static str, &'static str, &'static str);

const ACCESS: [Access; 2] = [
    Access(
        "AWS::CloudFront::CloudFrontOriginAccessIdentity",
        "/origin-access-identity/cloudfront/X1 ",
        "NoSuchCloudFrontOriginAccessIdentity",
        "CloudFrontOriginAccessIdentityInUse",
        "<S3OriginConfig><OriginAccessIdentity>origin-access-identity/cloudfront/X1</OriginAccessIdentity></S3OriginConfig>",
    ),
    Access(
        "AWS::CloudFront::OriginAccessControl",
        "/origin-access-control/X1 ",
        "NoSuchOriginAccessControl",
        "OriginAccessControlInUse",
        "<OriginAccessControlId>X1</OriginAccessControlId>",
    ),
];

impl Access {
    fn bench(&self) -> Bench {
        Bench::new(self.0, "X1", json!({}))
    }

    fn read(&self) -> Script {
        let root = if self.0.ends_with("Identity") { "CloudFrontOriginAccessIdentity" } else { "OriginAccessControl" };
        let body = format!("<{root}><Id>X1</Id></{root}>");
        Script::new().with_headers(&["GET ", self.1], 200, &body, &[("etag", "e1")])
    }

    fn refused(&self, code: &str) -> Script {
        self.read().query_error(&["DELETE ", self.1], code, "no")
    }
}

#[tokio::test]
async fn an_origin_access_resource_is_deleted_with_the_etag_just_read() {
    for access in ACCESS {
        let script = access.read().on(&["DELETE ", access.1], 204, "");
        assert_eq!(access.bench().delete(&script).await, Ok(Progress::DELETED));
        script.assert_done();
        assert_eq!(script.if_matches(), ["e1"]);
        for script in [Script::new().query_error(&["GET ", access.1], access.2, "no"), access.refused(access.2)] {
            assert_eq!(access.bench().delete(&script).await, Ok(Progress::AlreadyGone), "{}", access.0);
        }
    }
}

/// Only the id in a distribution's configuration tells who uses it.
#[tokio::test]
async fn the_message_names_the_distribution_that_uses_the_resource() {
    for access in ACCESS {
        let summary = |id: &str, origin: &str| {
            let origin = format!("<Origin><Id>o</Id><DomainName>d</DomainName>{origin}</Origin>");
            format!(
                "<DistributionSummary><Id>{id}</Id><Origins><Items>{origin}</Items></Origins>{REQUIRED_OF_DISTRIBUTION}</DistributionSummary>"
            )
        };
        let other = access.4.replace("X1", "X12");
        let page = |items: &str, more: &str| {
            let next = format!("<IsTruncated>{}</IsTruncated><NextMarker>{more}</NextMarker>", !more.is_empty());
            format!("<DistributionList>{}<Items>{items}</Items></DistributionList>", if more.is_empty() { "" } else { &next })
        };
        let script = || {
            access.refused(access.3).on(&["GET ", "/distribution"], 200, page(&summary("E1", &other), "m1")).on(
                &["GET ", "Marker=m1"],
                200,
                page(&summary("E2", access.4), ""),
            )
        };
        let Ok(Progress::InProgress { message: note, .. }) = access.bench().delete(&script()).await else {
            panic!("{}", access.0)
        };
        assert_eq!(note, "in use by E2 (distribution)");
        assert_passes(access.bench(), script, 15, 900).await;
    }
}

#[tokio::test]
async fn passing_errors_are_retried_until_their_time_limit() {
    for access in ACCESS {
        for code in ["PreconditionFailed", "InvalidIfMatchVersion"] {
            assert_passes(access.bench(), || access.refused(code), 1, 60).await;
        }
        let error = access.bench().delete(&access.refused("AccessDenied")).await.unwrap_err();
        assert_eq!(error.kind, ErrorKind::Denied);
        assert_fenced(access.bench(), access.read()).await;
        assert_not_addressed(Bench::new(access.0, "", json!({})), Code::MalformedPhysicalId).await;
        let script = Script::new().on(&["GET ", access.1], 200, "<OriginAccessControl><Id>X1</Id></OriginAccessControl>");
        assert!(access.bench().delete(&script).await.is_err(), "no ETag, no delete");
        script.assert_done();
    }
}
