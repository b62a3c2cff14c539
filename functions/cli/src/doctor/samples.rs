//! The resources of the trial. All are free. Ebb deletes the schedule group through Cloud Control, which proves its delete roles, and
//! the others with their services' own calls.

use aws_config::SdkConfig;
use aws_sdk_ssm::types::ParameterType;
use serde_json::{Value, json};

use crate::aws::failed;
use crate::error::{Error, Result};

pub(super) const GRANT: &str = "--teardown makes its stack with your permissions, so allow that, or use another profile";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Sample {
    Queue,
    First,
    Second,
    Group,
}

/// In the order of their creation.
pub(super) const SAMPLES: [Sample; 4] = [Sample::Queue, Sample::First, Sample::Second, Sample::Group];

pub(super) struct Samples {
    stack: String,
    sqs: aws_sdk_sqs::Client,
    ssm: aws_sdk_ssm::Client,
    scheduler: aws_sdk_scheduler::Client,
}

impl Samples {
    pub(super) fn new(stack: &str, config: &SdkConfig) -> Samples {
        let (sqs, ssm) = (aws_sdk_sqs::Client::new(config), aws_sdk_ssm::Client::new(config));
        Samples { stack: stack.to_owned(), sqs, ssm, scheduler: aws_sdk_scheduler::Client::new(config) }
    }

    fn name(&self, sample: Sample) -> String {
        format!("{}-{sample:?}", self.stack)
    }

    /// `the queue EbbDoctor-1a2b-Queue`.
    pub(super) fn title(&self, sample: Sample) -> String {
        let kind = match sample {
            Sample::Queue => "SQS queue",
            Sample::First | Sample::Second => "SSM parameter",
            Sample::Group => "schedule group",
        };
        format!("the {kind} {}", self.name(sample))
    }

    /// Creates the resource in AWS, and returns its entry in the state.
    pub(super) async fn create(&self, sample: Sample) -> Result<Value> {
        let name = self.name(sample);
        let (kind, id, properties) = match sample {
            Sample::Queue => {
                let made = self.sqs.create_queue().queue_name(&name).send().await;
                let url = made.map_err(|error| failed("sqs:CreateQueue", GRANT, &error))?.queue_url.unwrap_or_default();
                ("AWS::SQS::Queue", url, json!({ "QueueName": name }))
            }
            Sample::First | Sample::Second => {
                let made = self.ssm.put_parameter().name(&name).r#type(ParameterType::String).value("ebb doctor").send().await;
                made.map_err(|error| failed("ssm:PutParameter", GRANT, &error))?;
                ("AWS::SSM::Parameter", name.clone(), json!({"Name": name, "Type": "String", "Value": "ebb doctor"}))
            }
            Sample::Group => {
                let made = self.scheduler.create_schedule_group().name(&name).send().await;
                made.map_err(|error| failed("scheduler:CreateScheduleGroup", GRANT, &error))?;
                ("AWS::Scheduler::ScheduleGroup", name.clone(), json!({ "Name": name }))
            }
        };
        // A chain, so that the teardown needs several waves.
        let needs: &[&str] = match sample {
            Sample::First => &["Queue"],
            Sample::Second => &["First"],
            Sample::Queue | Sample::Group => &[],
        };
        Ok(json!({"physicalId": id, "resourceType": kind, "properties": properties, "dependencies": needs}))
    }

    pub(super) async fn exists(&self, sample: Sample) -> Result<bool> {
        let name = self.name(sample);
        found(match sample {
            Sample::Queue => self.queue_url(&name).await.map(drop),
            Sample::First | Sample::Second => self
                .ssm
                .get_parameter()
                .name(name)
                .send()
                .await
                .map(drop)
                .map_err(|error| failed("ssm:GetParameter", GRANT, &error)),
            Sample::Group => {
                let answer = self.scheduler.get_schedule_group().name(name).send().await;
                answer.map(drop).map_err(|error| failed("scheduler:GetScheduleGroup", GRANT, &error))
            }
        })
    }

    /// Deletes the resource in AWS. Succeeds if it is gone, too.
    pub(super) async fn delete(&self, sample: Sample) -> Result<()> {
        let name = self.name(sample);
        let deleted = async {
            match sample {
                Sample::Queue => {
                    let answer = self.sqs.delete_queue().queue_url(self.queue_url(&name).await?).send().await;
                    answer.map(drop).map_err(|error| failed("sqs:DeleteQueue", GRANT, &error))
                }
                Sample::First | Sample::Second => {
                    let answer = self.ssm.delete_parameter().name(&name).send().await;
                    answer.map(drop).map_err(|error| failed("ssm:DeleteParameter", GRANT, &error))
                }
                Sample::Group => {
                    let answer = self.scheduler.delete_schedule_group().name(&name).send().await;
                    answer.map(drop).map_err(|error| failed("scheduler:DeleteScheduleGroup", GRANT, &error))
                }
            }
        };
        found(deleted.await).map(drop)
    }

    async fn queue_url(&self, name: &str) -> Result<String> {
        let answer = self.sqs.get_queue_url().queue_name(name).send().await;
        Ok(answer.map_err(|error| failed("sqs:GetQueueUrl", GRANT, &error))?.queue_url.unwrap_or_default())
    }
}

/// Turns a success into `true`, and an error that says that the resource does not exist into `false`.
fn found(answer: Result<()>) -> Result<bool> {
    let gone = ["AWS.SimpleQueueService.NonExistentQueue", "QueueDoesNotExist", "ParameterNotFound", "ResourceNotFoundException"];
    answer.map(|()| true).or_else(|error: Error| if gone.iter().any(|code| error.is(code)) { Ok(false) } else { Err(error) })
}
