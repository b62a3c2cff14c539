//! Asks SNS whether anyone gets the messages of a topic.

use async_trait::async_trait;
use aws_types::SdkConfig;
use ebb_model::{Result, RunResult};
use ebb_store::bucket::s3::code_and_message;

#[async_trait]
pub trait Topics: Send + Sync {
    /// Says whether the topic has a confirmed subscription. Returns `false` also if the topic does not exist.
    async fn has_confirmed_subscription(&self, topic_arn: &str) -> Result<bool>;
}

pub struct SnsTopics(aws_sdk_sns::Client);

impl SnsTopics {
    pub fn new(config: &SdkConfig) -> Self {
        SnsTopics(aws_sdk_sns::Client::new(config))
    }
}

#[async_trait]
impl Topics for SnsTopics {
    async fn has_confirmed_subscription(&self, topic_arn: &str) -> Result<bool> {
        let error = match self.0.get_topic_attributes().topic_arn(topic_arn).send().await {
            Ok(answer) => {
                let confirmed = answer.attributes().and_then(|attributes| attributes.get("SubscriptionsConfirmed"));
                return Ok(confirmed.is_some_and(|number| number != "0"));
            }
            Err(error) => error,
        };
        let message = format!("sns:GetTopicAttributes on {topic_arn}: {}", code_and_message(&error));
        match error.as_service_error() {
            Some(error) if error.is_not_found_exception() => Ok(false),
            Some(error) if error.is_authorization_error_exception() => Err(RunResult::AccessDenied.because(message)),
            _ => Err(RunResult::Error.because(message)),
        }
    }
}
