//! CloudWatch: alarms, composite alarms, dashboards, anomaly detectors. Each call has one name: the error of a batch does not
//! say which name is unknown, and a batch may contain only one composite alarm.

use aws_sdk_cloudwatch::types::{Dimension, SingleMetricAnomalyDetector};

use crate::prelude::*;

/// Deletes a metric alarm or a composite alarm.
pub(crate) async fn alarm(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    cx.aws.cloudwatch().delete_alarms().alarm_names(any_name_of(r, "alarm:", cx)?).send().await.deleted()
}

/// Deletes a dashboard.
pub(crate) async fn dashboard(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    cx.aws.cloudwatch().delete_dashboards().dashboard_names(any_name_of(r, "dashboard/", cx)?).send().await.deleted()
}

/// Deletes an anomaly detector of a single metric, and skips one that uses metric math.
/// A detector has no name. Its address is the metric with all dimensions. Without one of these parts, Ebb would delete
/// another detector, so it skips a detector that is not recorded completely.
pub(crate) async fn anomaly_detector(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    if r.properties.contains_key("MetricMathAnomalyDetector") {
        return Err(ProviderError::skip(Code::NoProvider, "Ebb cannot delete an anomaly detector that uses metric math"));
    }
    let metric = match r.properties.get("SingleMetricAnomalyDetector") {
        None => Some(&r.properties),
        Some(metric) => metric.as_object(),
    };
    let detector = metric
        .and_then(detector)
        .ok_or_else(|| ProviderError::skip(Code::MissingAddress, "the state does not record the detector's whole metric"))?;
    cx.aws.cloudwatch().delete_anomaly_detector().single_metric_anomaly_detector(detector).send().await.deleted()
}

/// Builds a detector's address from its recorded metric.
/// Returns `None` if namespace, metric, statistic or a dimension is missing, masked or not a text.
fn detector(metric: &Map<String, Value>) -> Option<SingleMetricAnomalyDetector> {
    let text = |map: &Map<String, Value>, key: &str| {
        map.get(key).and_then(Value::as_str).filter(|t| !t.is_empty() && !is_masked(t)).map(str::to_owned)
    };
    let dimension = |entry: &Value| {
        let entry = entry.as_object()?;
        Some(Dimension::builder().name(text(entry, "Name")?).value(text(entry, "Value")?).build())
    };
    let dimensions = match metric.get("Dimensions") {
        None | Some(Value::Null) => None,
        Some(list) => Some(list.as_array()?.iter().map(dimension).collect::<Option<Vec<_>>>()?),
    };
    let account = match metric.get("AccountId") {
        None | Some(Value::Null) => None,
        Some(_) => Some(text(metric, "AccountId")?),
    };
    let detector = SingleMetricAnomalyDetector::builder().set_account_id(account).namespace(text(metric, "Namespace")?);
    Some(detector.metric_name(text(metric, "MetricName")?).stat(text(metric, "Stat")?).set_dimensions(dimensions).build())
}

#[cfg(test)]
mod tests {
    use ebb_model::{Code, Progress};
    use serde_json::{Value, json};

    use crate::testing::{Bench, Script};

    const ALARM: &str = "AWS::CloudWatch::Alarm";
    const COMPOSITE: &str = "AWS::CloudWatch::CompositeAlarm";
    const DASHBOARD: &str = "AWS::CloudWatch::Dashboard";
    const DETECTOR: &str = "AWS::CloudWatch::AnomalyDetector";

    async fn answer(resource_type: &str, id: &str, properties: Value, script: &Script) -> Result<Progress, String> {
        Bench::new(resource_type, id, properties).delete(script).await.map_err(|e| e.reason.to_string())
    }

    #[tokio::test]
    async fn alarms_and_dashboards_are_deleted_by_name() {
        let ids = [
            (ALARM, "errors", "DeleteAlarms"),
            (ALARM, "arn:aws:cloudwatch:us-east-1:123456789012:alarm:errors", "DeleteAlarms"),
            (COMPOSITE, "errors", "DeleteAlarms"),
            (COMPOSITE, "arn:aws:cloudwatch:us-east-1:123456789012:alarm:errors", "DeleteAlarms"),
            (DASHBOARD, "errors", "DeleteDashboards"),
            (DASHBOARD, "arn:aws:cloudwatch::123456789012:dashboard/errors", "DeleteDashboards"),
        ];
        for (name, id, operation) in ids {
            // In CBOR: a list with one text of six bytes.
            let script = Script::new().cbor(&[operation, "ferrors"]);
            assert_eq!(answer(name, id, json!({}), &script).await, Ok(Progress::DELETED), "{id}");
            script.assert_done();
            assert!(!script.seen()[0].contains("arn:"), "{id}");
        }
    }

    #[tokio::test]
    async fn a_missing_resource_counts_as_deleted() {
        for (name, code) in
            [(ALARM, "ResourceNotFound"), (COMPOSITE, "ResourceNotFoundException"), (DASHBOARD, "ResourceNotFound")]
        {
            let script = Script::new().cbor_error(&["Delete"], code, "no");
            assert_eq!(answer(name, "errors", json!({}), &script).await, Ok(Progress::AlreadyGone), "{name}");
        }
    }

    // A composite alarm still refers to the alarm. Ebb will delete it soon.
    #[tokio::test]
    async fn an_alarm_in_use_is_retried_for_two_minutes() {
        let script = Script::new()
            .cbor_error(&["DeleteAlarms"], "ResourceConflict", "in use")
            .cbor_error(&["DeleteAlarms"], "ValidationError", "used by a composite alarm")
            .cbor_error(&["DeleteAlarms"], "InternalServiceError", "")
            .cbor_error(&["DeleteAlarms"], "ResourceConflict", "in use")
            .cbor_error(&["DeleteAlarms"], "ResourceConflict", "in use");
        let mut bench = Bench::new(ALARM, "errors", json!({}));
        for _ in 0..4 {
            assert!(matches!(bench.delete(&script).await, Ok(Progress::InProgress { .. })));
        }
        bench.pass(121);
        assert_eq!(bench.delete(&script).await.map_err(|e| e.reason.to_string()), Err("ResourceConflict".into()));
    }

    #[tokio::test]
    async fn other_errors_are_final_and_dashboard_conflicts_are_retried() {
        let script = Script::new().cbor_error(&["DeleteAlarms"], "AccessDenied", "no");
        assert_eq!(answer(ALARM, "errors", json!({}), &script).await, Err("Denied".into()));
        for code in ["ConflictException", "InternalServiceError"] {
            let script = Script::new().cbor_error(&["DeleteDashboards"], code, "");
            assert!(matches!(answer(DASHBOARD, "d", json!({}), &script).await, Ok(Progress::InProgress { .. })));
        }
    }

    #[tokio::test]
    async fn another_region_or_kind_and_a_closed_fence_make_no_call() {
        let script = Script::new();
        let other_region = "arn:aws:cloudwatch:eu-west-1:123456789012:alarm:errors";
        assert_eq!(answer(ALARM, other_region, json!({}), &script).await, Err(Code::WrongRegion.to_string()));
        let other = "arn:aws:cloudwatch:us-east-1:123456789012:metric-stream/m";
        assert!(matches!(
            answer(ALARM, other, json!({}), &script).await,
            Ok(Progress::Skipped { reason: Code::MalformedPhysicalId, .. })
        ));
        let mut bench = Bench::new(ALARM, "errors", json!({}));
        bench.fence(false);
        assert_eq!(bench.delete(&script).await.map_err(|e| e.reason.to_string()), Err(Code::FenceClosed.to_string()));
        assert_eq!(script.seen(), Vec::<String>::new());
    }

    #[tokio::test]
    async fn a_detector_is_deleted_by_its_metric() {
        let metric = json!({
            "Namespace": "AWS/SQS", "MetricName": "Age", "Stat": "Average", "Dimensions": [{ "Name": "QueueName", "Value": "orders" }],
            "Configuration": { "MetricTimezone": "UTC" }
        });
        for properties in [metric.clone(), json!({ "SingleMetricAnomalyDetector": metric })] {
            let script = Script::new()
                .cbor(&["DeleteAnomalyDetector", "AWS/SQS", "Age", "Average", "QueueName", "orders"])
                .cbor_error(&["DeleteAnomalyDetector"], "ResourceNotFoundException", "no");
            assert_eq!(answer(DETECTOR, "opaque", properties.clone(), &script).await, Ok(Progress::DELETED));
            assert_eq!(answer(DETECTOR, "opaque", properties, &script).await, Ok(Progress::AlreadyGone));
            script.assert_done();
            assert!(!script.seen()[0].contains("UTC"));
        }
    }

    // Without one of the parts, Ebb would delete another detector.
    #[tokio::test]
    async fn an_incompletely_recorded_detector_is_skipped() {
        let whole = json!({ "Namespace": "N", "MetricName": "M", "Stat": "S" });
        let broken = |key: &str, value: Value| {
            let mut metric = whole.clone();
            metric[key] = value;
            metric
        };
        let incomplete = [
            json!({}),
            broken("Namespace", json!("***")),
            broken("Stat", Value::Null),
            broken("Dimensions", json!([{ "Name": "Queue", "Value": "***" }])),
            broken("Dimensions", json!("***")),
            broken("AccountId", json!("***")),
            json!({ "SingleMetricAnomalyDetector": "***" }),
            json!({ "MetricMathAnomalyDetector": { "MetricDataQueries": [] } }),
        ];
        for properties in incomplete {
            let script = Script::new();
            assert!(
                matches!(answer(DETECTOR, "opaque", properties.clone(), &script).await, Ok(Progress::Skipped { .. })),
                "{properties}"
            );
            assert_eq!(script.seen(), Vec::<String>::new());
        }
    }
}
