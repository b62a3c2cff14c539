use ebb_model::{Code, DeleteError, ErrorKind, Preflight, Progress};
use serde_json::json;

use super::{CHANGE, CHANGED, LIST, apex, odd_run_error, page, record, set};
use crate::testing::{Bench, Script, assert_fenced, assert_not_addressed, assert_passes};

pub(super) const GET: &[&str] = &["GET ", "/hostedzone/Z1 "];
const DELETE: &[&str] = &["DELETE ", "/hostedzone/Z1 "];
const DELETED: &str = "<DeleteHostedZoneResponse><ChangeInfo><Id>C</Id><Status>PENDING</Status>\
                       <SubmittedAt>2026-11-30T00:00:00Z</SubmittedAt></ChangeInfo></DeleteHostedZoneResponse>";
const LOGS: &[&str] = &["GET ", "/queryloggingconfig?hostedzoneid=Z1"];
const DNSSEC: &[&str] = &["GET ", "/hostedzone/Z1/dnssec"];
const FEATURES: &[&str] = &["POST ", "/hostedzone/Z1/features", "<EnableAcceleratedRecovery>false</EnableAcceleratedRecovery>"];

pub(super) fn bench() -> Bench {
    Bench::new("AWS::Route53::HostedZone", "Z1", json!({}))
}

pub(super) fn emptying() -> Bench {
    let mut bench = bench();
    bench.run.options.delete_data = true;
    bench
}

/// The zone as GetHostedZone answers it.
pub(super) fn zone(more: &str) -> String {
    format!(
        "<GetHostedZoneResponse><HostedZone><Id>/hostedzone/Z1</Id><Name>example.com.</Name><CallerReference>c</CallerReference>\
         {more}</HostedZone></GetHostedZoneResponse>"
    )
}

fn recovery(status: &str) -> String {
    zone(&format!("<Features><AcceleratedRecoveryStatus>{status}</AcceleratedRecoveryStatus></Features>"))
}

fn dnssec(status: &str) -> String {
    format!("<GetDNSSECResponse><Status><ServeSignature>{status}</ServeSignature></Status></GetDNSSECResponse>")
}

/// An unsigned zone with `sets`, until their delete.
fn holding(sets: &[String], next: Option<(&str, &str)>) -> Script {
    Script::new().on(GET, 200, zone("")).on(LIST, 200, page(sets, next)).on(DNSSEC, 200, dnssec("NOT_SIGNING"))
}

fn configs(configs: &[(&str, &str)]) -> String {
    let config = |(id, zone): &(&str, &str)| {
        format!("<QueryLoggingConfig><Id>{id}</Id><HostedZoneId>{zone}</HostedZoneId></QueryLoggingConfig>")
    };
    let configs: String = configs.iter().map(config).collect();
    format!(
        "<ListQueryLoggingConfigsResponse><QueryLoggingConfigs>{configs}</QueryLoggingConfigs></ListQueryLoggingConfigsResponse>"
    )
}

/// A zone without other records, until its delete.
fn empty() -> Script {
    holding(&apex(), None).on(LOGS, 200, configs(&[]))
}

pub(super) fn unsigned(script: Script) -> Script {
    script.on(DNSSEC, 200, dnssec("NOT_SIGNING"))
}

fn foreign() -> [String; 4] {
    let [ns, soa] = apex();
    [ns, soa, record("_x.example.com.", "CNAME", "_y.acm-validations.aws."), record("sub.example.com.", "NS", "ns.other.")]
}

#[track_caller]
fn in_progress_for(answer: Result<Progress, DeleteError>, seconds: u64) {
    assert!(
        matches!(&answer, Ok(Progress::InProgress { callback_delay, .. }) if callback_delay.as_secs() == seconds),
        "{answer:?}"
    );
}

#[tokio::test]
async fn an_empty_zone_is_deleted() {
    for id in ["Z1", "/hostedzone/Z1"] {
        let script = empty().on(DELETE, 200, DELETED);
        assert_eq!(Bench::new("AWS::Route53::HostedZone", id, json!({})).delete(&script).await, Ok(Progress::DELETED));
        script.assert_done();
    }
}

#[tokio::test]
async fn a_missing_zone_counts_as_deleted() {
    let script = Script::new().query_error(GET, "NoSuchHostedZone", "no");
    assert_eq!(bench().delete(&script).await, Ok(Progress::AlreadyGone));
    assert_eq!(bench().delete(&empty().query_error(DELETE, "NoSuchHostedZone", "no")).await, Ok(Progress::AlreadyGone));
}

/// A record that validates a certificate does not count.
#[tokio::test]
async fn the_preflight_check_refuses_a_zone_with_more_records_than_the_stack() {
    for (own_contents, is_clear) in [(None, true), (Some(1), true), (Some(0), false)] {
        let mut bench = bench();
        bench.own_contents = own_contents;
        let script = Script::new().on(GET, 200, zone(""));
        // Without a number to compare with, the check lists nothing.
        let script = if own_contents.is_some() { script.on(LIST, 200, page(&foreign(), None)) } else { script };
        assert_eq!(bench.preflight(&unsigned(script)).await == Preflight::Clear, is_clear, "{own_contents:?}");
    }
}

/// Ebb changes neither the records nor the query logs.
#[tokio::test]
async fn without_delete_data_the_message_names_foreign_records() {
    let script = holding(&foreign(), None);
    let error = bench().delete(&script).await.unwrap_err();
    assert_eq!((error.kind, error.reason.to_string()), (ErrorKind::Fatal, Code::DataGuard.to_string()));
    let names = ": NS sub.example.com.";
    assert!(error.message.contains(names) && error.reason == Code::DataGuard, "{}", error.message);
    script.assert_done();

    let many: Vec<String> = (0..7).map(|n| record(&format!("r{n}.example.com."), "A", "10.0.0.1")).collect();
    let script = holding(&many, None);
    let message = bench().delete(&script).await.unwrap_err().message;
    assert!(message.contains("A r4.example.com. and 2 more") && !message.contains("10.0.0.1"), "{message}");
}

/// CDK's certificates leave them behind.
#[tokio::test]
async fn records_that_validated_a_certificate_do_not_keep_the_zone() {
    let script = holding(&foreign()[..3], None)
        .on(&[CHANGE, &["<Name>_x.example.com.</Name>"]].concat(), 200, CHANGED)
        .on(LIST, 200, page(&apex(), None))
        .on(LOGS, 200, configs(&[]))
        .on(DELETE, 200, DELETED);
    assert_eq!(bench().next(script).await, Ok(Progress::DELETED));
}

#[tokio::test]
async fn with_delete_data_all_foreign_records_are_deleted() {
    let script = holding(&foreign(), None)
        .on(CHANGE, 200, CHANGED)
        .on(LIST, 200, page(&apex(), None))
        .on(LOGS, 200, configs(&[]))
        .on(DELETE, 200, DELETED);
    assert_eq!(emptying().delete(&script).await, Ok(Progress::DELETED));
    script.assert_done();
    let batch = &script.seen()[3];
    assert_eq!(batch.matches("<Change>").count(), 2);
    for (sent, name) in [(true, "_x.example.com."), (true, "sub.example.com."), (false, "example.com.")] {
        assert_eq!(batch.contains(&format!("<Name>{name}</Name>")), sent, "{name}");
    }
}

#[tokio::test]
async fn a_large_zone_is_emptied_in_several_calls() {
    let mut bench = emptying();
    bench.soft_budget = 0;
    for n in 0..3 {
        let more = Some(("next.example.com.", "A"));
        let sets = [apex().to_vec(), vec![record(&format!("r{n}.example.com."), "A", "10.0.0.1")]].concat();
        let script = holding(&sets, more).on(CHANGE, 200, CHANGED);
        in_progress_for(bench.delete(&script).await, 0);
        script.assert_done();
    }
    assert_eq!(bench.delete(&empty().on(DELETE, 200, DELETED)).await, Ok(Progress::DELETED));
}

/// Ebb deleted records a moment ago, or someone created one after Ebb read the list.
#[tokio::test]
async fn a_zone_that_is_not_empty_yet_is_retried() {
    let script = || empty().query_error(DELETE, "HostedZoneNotEmpty", "not empty");
    assert_passes(bench(), script, 5, 120).await;
    let listed = || Script::new().on(GET, 200, zone("")).on(LIST, 200, page(&apex(), None));
    let unasked = || listed().query_error(DNSSEC, "AccessDenied", "no").on(LOGS, 200, configs(&[]));
    let unknown = || unasked().query_error(DELETE, "HostedZoneNotEmpty", "no");
    assert_passes(bench(), unknown, 5, 120).await;
}

/// Otherwise the zone would stay without its records.
#[tokio::test]
async fn a_signed_zone_keeps_its_records() {
    let script =
        Script::new().on(GET, 200, recovery("ENABLED")).on(LIST, 200, page(&foreign(), None)).on(DNSSEC, 200, dnssec("SIGNING"));
    let error = emptying().next(script).await.unwrap_err();
    assert_eq!((error.kind, error.reason.to_string()), (ErrorKind::Fatal, Code::NotEmpty.to_string()));
    assert!(error.message.starts_with("DNSSEC signing"), "{}", error.message);
}

fn text_record(name: &str, values: usize, length: usize) -> String {
    let value = format!("<ResourceRecord><Value>{}</Value></ResourceRecord>", "é".repeat(length));
    set(name, "TXT", &format!("<TTL>300</TTL><ResourceRecords>{}</ResourceRecords>", value.repeat(values)))
}

/// A request accepts 1,000 resource records and 32,000 characters of values (API reference, ChangeResourceRecordSets).
#[tokio::test]
async fn records_are_deleted_in_batches_within_the_limits_of_a_request() {
    let named = |n: usize| format!("r{n}.example.com.");
    for (values, length, sets, expected) in [
        (400, 1, 5, vec![2, 2, 1]),
        (500, 1, 2, vec![2]),
        (501, 1, 2, vec![1, 1]),
        (1, 16_000, 3, vec![2, 1]),
        (1, 16_001, 2, vec![1, 1]),
        (1, 32_001, 2, vec![1, 1]),
    ] {
        let sets: Vec<String> = (0..sets).map(|n| text_record(&named(n), values, length)).collect();
        let script = expected.iter().fold(holding(&sets, None), |script, _| script.on(CHANGE, 200, CHANGED));
        let script = script.on(LIST, 200, page(&apex(), None)).on(LOGS, 200, configs(&[])).on(DELETE, 200, DELETED);
        assert_eq!(emptying().delete(&script).await, Ok(Progress::DELETED));
        script.assert_done();
        let seen = script.seen();
        let sent: Vec<usize> = seen.iter().map(|call| call.matches("<Change>").count()).filter(|n| *n > 0).collect();
        assert_eq!(sent, expected, "{values} x {length}");
    }
}

#[tokio::test]
async fn time_and_fence_are_checked_between_two_batches() {
    let sets = [text_record("a.example.com.", 1000, 1), text_record("b.example.com.", 1, 1)];
    let one = || holding(&sets, None).on(CHANGE, 200, CHANGED);
    let mut late = emptying();
    late.soft_budget = 0;
    in_progress_for(late.next(one()).await, 0);
    let mut fenced = emptying();
    fenced.close_after(1);
    assert_eq!(fenced.next(one()).await.unwrap_err().kind, ErrorKind::FenceClosed);
}

#[tokio::test]
async fn a_zone_of_cloud_map_is_kept() {
    let linked = "<LinkedService><ServicePrincipal>servicediscovery.amazonaws.com</ServicePrincipal></LinkedService>";
    let script = Script::new().on(GET, 200, zone(linked));
    let error = emptying().delete(&script).await.unwrap_err();
    assert_eq!(error.reason.to_string(), Code::NotEmpty.to_string());
    assert!(error.message.contains("managed by servicediscovery.amazonaws.com"), "{}", error.message);
    script.assert_done();
}

#[tokio::test]
async fn accelerated_recovery_is_switched_off_before_the_delete() {
    let at = |status: &str| unsigned(Script::new().on(GET, 200, recovery(status)).on(LIST, 200, page(&apex(), None)));
    let mut bench = bench();
    in_progress_for(bench.delete(&at("ENABLING")).await, 15);
    let off = at("ENABLED").on(FEATURES, 200, "<UpdateHostedZoneFeaturesResponse/>");
    in_progress_for(bench.delete(&off).await, 15);
    off.assert_done();
    for status in ["DISABLING", "DISABLING_HOSTED_ZONE_LOCKED", "ENABLING_HOSTED_ZONE_LOCKED"] {
        in_progress_for(bench.delete(&at(status)).await, 15);
    }
    let script = at("DISABLED").on(LOGS, 200, configs(&[])).on(DELETE, 200, DELETED);
    assert_eq!(bench.delete(&script).await, Ok(Progress::DELETED));
    script.assert_done();
}

#[tokio::test]
async fn a_failed_switch_of_accelerated_recovery_is_a_final_error() {
    let at = |status: &str| unsigned(Script::new().on(GET, 200, recovery(status)).on(LIST, 200, page(&apex(), None)));
    assert_passes(bench(), || at("DISABLING"), 15, 600).await;
    for status in ["ENABLE_FAILED", "DISABLE_FAILED"] {
        let error = bench().delete(&at(status)).await.unwrap_err();
        assert!(error.kind == ErrorKind::Fatal && error.message.contains(status), "{error}");
    }
}

/// An error of the query logs does not stop the delete.
#[tokio::test]
async fn the_zones_query_logs_are_deleted_first() {
    let script = holding(&apex(), None)
        .on(LOGS, 200, configs(&[("q1", "Z1"), ("q2", "Z2"), ("q3", "/hostedzone/Z1")]))
        .on(&["DELETE ", "/queryloggingconfig/q1 "], 200, "<DeleteQueryLoggingConfigResponse/>")
        .query_error(&["DELETE ", "/queryloggingconfig/q3 "], "ConcurrentModification", "busy")
        .on(DELETE, 200, DELETED);
    assert_eq!(bench().delete(&script).await, Ok(Progress::DELETED));
    script.assert_done();
    let script = holding(&apex(), None).query_error(LOGS, "AccessDenied", "no").on(DELETE, 200, DELETED);
    assert_eq!(bench().delete(&script).await, Ok(Progress::DELETED));
}

#[tokio::test]
async fn other_errors_are_final() {
    let error = bench().delete(&empty().query_error(DELETE, "InvalidInput", "bad")).await.unwrap_err();
    assert_eq!(error.kind, ErrorKind::Fatal);
}

/// Someone deleted or changed a record after Ebb read the list. A missing record does not mean that the zone is missing.
#[tokio::test]
async fn records_that_changed_are_read_again() {
    for message in ["but it was not found", "but the values provided do not match the current values"] {
        let usual = || holding(&foreign(), None).query_error(CHANGE, "InvalidChangeBatch", message);
        assert_passes(emptying(), usual, 1, 60).await;
        assert_passes(emptying(), || odd_run_error(holding(&foreign(), None), message), 1, 60).await;
    }
    let apex = "A HostedZone must contain exactly one SOA record.";
    let script = holding(&foreign(), None).query_error(CHANGE, "InvalidChangeBatch", apex);
    assert_eq!(emptying().next(script).await.unwrap_err().kind, ErrorKind::Fatal);
}

#[tokio::test]
async fn a_closed_fence_or_an_unusable_id_changes_nothing() {
    assert_fenced(bench(), empty()).await;
    assert_fenced(emptying(), holding(&foreign(), None)).await;
    let enabled = Script::new().on(GET, 200, recovery("ENABLED")).on(LIST, 200, page(&apex(), None));
    assert_fenced(bench(), unsigned(enabled)).await;
    for (id, code) in [("", Code::MalformedPhysicalId), ("/hostedzone/", Code::MalformedPhysicalId), ("***", Code::MaskedAddress)]
    {
        assert_not_addressed(Bench::new("AWS::Route53::HostedZone", id, json!({})), code).await;
    }
}
