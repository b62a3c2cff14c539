//! Writes the answer to an account that asked by event. A failure is only logged: neither the teardown nor its notification may
//! depend on the sender's bucket.

use std::time::Duration;

use ebb_api::answer::{Answer, AnswerAddress};
use ebb_model::aws::Services;
use ebb_model::{Caller, Put, Refusal, Result, RunResult, When};

const TRIES: u32 = 3;
/// A function ends after a minute, and has more to do than this.
const LONGEST: Duration = Duration::from_secs(25);

/// Writes `answer` in a session that is named `run_id`. The answer about the end replaces the one about the start, never the
/// other way round.
pub async fn send(services: &Services, to: &AnswerAddress, run_id: &str, answer: &Answer) {
    let tries = async {
        for tried in 1..TRIES {
            match write(services, to, run_id, answer).await {
                Err(error) if error.run_result == RunResult::Error => {
                    services.clock.sleep(Duration::from_secs(tried.into())).await
                }
                written => return written,
            }
        }
        write(services, to, run_id, answer).await
    };
    let too_late = |_| Err(RunResult::Error.because("the sender's bucket did not answer in time"));
    if let Err(error) = tokio::time::timeout(LONGEST, tries).await.unwrap_or_else(too_late) {
        tracing::warn!(run = run_id, account = %to.account, error = %error.run_result, cause = %error.message, "answer not written");
    }
}

/// Tries once to write `answer` into the sender's state bucket. Fails if the role belongs to another account than the sender.
async fn write(services: &Services, to: &AnswerAddress, run_id: &str, answer: &Answer) -> Result<()> {
    let target = Some(&to.target);
    if services.accounts.account(target, run_id).await? != to.account {
        return Err(Refusal::WrongAccount.because("STS says that the role belongs to another account than the sender"));
    }
    // Each call names the sender as the account that has to own the bucket.
    let at = Caller { target, run_id, account: &to.account };
    let found = services.accounts.find_bucket(at, to.bucket.as_deref(), to.region.as_deref()).await?;
    let bucket = services.accounts.open_bucket(at, &found.name, &found.region).await?;
    let body = serde_json::to_vec(answer).map_err(|error| RunResult::Error.because(error.to_string()))?;
    let when = if answer.output.is_some() || answer.objection.is_some() { When::Always } else { When::Absent };
    match bucket.put(&to.key, Put::json(body), when.clone()).await {
        Err(error) if !(when == When::Absent && error.kind.is_race()) => Err(error.into()),
        _ => Ok(()),
    }
}
