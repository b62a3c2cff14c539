//! One event as cdkd writes it: metadata and errors only, never properties, outputs or resolved values. The fields have cdkd's
//! order. Texts are made safe to display here.

use serde::Serialize;

use super::VERSION;
use crate::json::is_default;
use crate::{Instant, StackKey, text};

/// What happened. Ebb never writes cdkd's events of a rollback.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "SCREAMING_SNAKE_CASE")]
pub enum EventType {
    #[default]
    RunStarted,
    RunFinished,
    ResourceStarted,
    ResourceSucceeded,
    ResourceFailed,
    ResourceRetained,
    ResourceSkipped,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "SCREAMING_SNAKE_CASE")]
pub enum EventResult {
    Succeeded,
    Failed,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Counts {
    /// Always 0: a teardown creates nothing.
    pub created: u32,
    /// Always 0.
    pub updated: u32,
    /// Deleted by this run, or already before it.
    pub deleted: u32,
    /// With the blocked ones.
    #[serde(skip_serializing_if = "is_default")]
    pub failed: u32,
    #[serde(skip_serializing_if = "is_default")]
    pub skipped: u32,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct EventError {
    pub name: String,
    /// What happened. The caller removes secrets; here the text is shortened and made safe to display.
    pub message: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub aws_error_code: Option<String>,
}

impl EventError {
    /// An error whose texts are safe to display.
    pub fn new(name: &str, message: &str, aws_error_code: Option<&str>) -> Self {
        EventError {
            name: text::display(name),
            message: text::display(message),
            aws_error_code: aws_error_code.map(text::display),
        }
    }
}

#[serde_with::skip_serializing_none]
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Event {
    timestamp: String,
    event_type: EventType,
    stack_name: String,
    command: Option<&'static str>,
    region: Option<String>,
    cdkd_version: Option<&'static str>,
    result: Option<EventResult>,
    counts: Option<Counts>,
    operation: Option<&'static str>,
    logical_id: Option<String>,
    resource_type: Option<String>,
    physical_id: Option<String>,
    duration_ms: Option<u64>,
    reason: Option<String>,
    error: Option<EventError>,
}

impl Event {
    fn new(at: Instant, event_type: EventType, stack: &str) -> Self {
        Event { timestamp: text::iso(at), event_type, stack_name: text::display(stack), ..Event::default() }
    }

    pub fn run_started(at: Instant, key: &StackKey) -> Self {
        let event = Event::new(at, EventType::RunStarted, &key.stack);
        Event { command: Some("destroy"), region: Some(text::display(&key.region)), cdkd_version: Some(VERSION), ..event }
    }

    pub fn run_finished(at: Instant, stack: &str, result: EventResult, counts: Counts, error: Option<EventError>) -> Self {
        Event { result: Some(result), counts: Some(counts), error, ..Event::new(at, EventType::RunFinished, stack) }
    }

    /// Returns the event that says what happened to a resource in its delete. `event_type` is one of the `Resource…` types.
    pub fn resource(at: Instant, event_type: EventType, stack: &str, logical_id: &str, resource_type: &str) -> Self {
        let [logical_id, resource_type] = [logical_id, resource_type].map(|name| Some(text::display(name)));
        Event { operation: Some("DELETE"), logical_id, resource_type, ..Event::new(at, event_type, stack) }
    }

    pub fn physical_id(self, id: &str) -> Self {
        Event { physical_id: Some(text::display(id)), ..self }
    }

    /// Adds how many milliseconds the step took.
    pub fn took(self, ms: u64) -> Self {
        Event { duration_ms: Some(ms), ..self }
    }

    pub fn reason(self, reason: &str) -> Self {
        Event { reason: Some(text::display(reason)), ..self }
    }

    pub fn failed_with(self, error: EventError) -> Self {
        Event { error: Some(error), ..self }
    }
}
