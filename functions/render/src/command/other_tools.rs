//! Commands of cdkd, of the installer and of the AWS CLI.

use std::collections::BTreeMap;

use ebb_engine::restore::ways_back::{OldLogs, WaysBack};
use ebb_model::{StackKey, is_stack_name, text};
use serde_json::json;

use super::{DEFAULT_APP, Ebb, quoted};
use crate::command::flags::flag;

/// A command that prints ARNs, and the part of the ARN that shows the wanted log group among them.
pub(crate) struct LogSearch {
    pub(crate) command: String,
    pub(crate) quoted_arn: String,
}

impl Ebb {
    /// Returns the `cdkd import` for these logical and physical IDs, or `None` if there are none. It names each resource, so cdkd
    /// neither guesses one nor overwrites a record.
    pub(crate) fn cdkd_import(&self, import: &BTreeMap<String, String>, ways: &WaysBack) -> Option<String> {
        if import.is_empty() {
            return None;
        }
        let resources = import.iter().flat_map(|(logical, physical)| flag("--resource", Some(format!("{logical}={physical}"))));
        Some(self.cdkd("import", [ways.stack.clone()].into_iter().chain(resources).collect(), ways))
    }

    /// Returns the `cdkd deploy` of only these stacks, without a rollback. The `stacks` are at the place of `ways`, and cdkd
    /// finds their order. Without `--exclusively`, it would also deploy the stacks that they use, with new and empty data stores.
    /// A rollback would call the handler that empties an imported bucket.
    pub(crate) fn cdkd_deploy(&self, stacks: &[String], ways: &WaysBack) -> String {
        self.cdkd("deploy", [stacks, &["--exclusively".to_owned(), "--no-rollback".to_owned()]].concat(), ways)
    }

    /// Returns a command of cdkd for the region and the state of `ways`. For a stack without an `env`, cdkd takes the region from
    /// the environment. It refuses the bucket of another account.
    fn cdkd(&self, verb: &str, arguments: Vec<String>, ways: &WaysBack) -> String {
        format!("AWS_REGION={} cdkd {verb} {} {}", quoted(&ways.region), joined(&arguments), self.cdkd_flags(ways))
    }

    /// The flags with which cdkd finds the state.
    pub(crate) fn cdkd_flags(&self, ways: &WaysBack) -> String {
        let bucket = flag("--state-bucket", Some(&ways.bucket));
        let prefix = flag("--state-prefix", Some(&ways.prefix).filter(|prefix| *prefix != "cdkd"));
        joined(&[bucket, prefix].concat()) + &self.profile_flag(&ways.account)
    }

    /// Returns the command of the AWS CLI that searches for the log group that a teardown has left. It finds nothing in another
    /// account, and not the group of a later deployment:
    /// <https://docs.aws.amazon.com/AmazonCloudWatchLogs/latest/APIReference/API_LogGroup.html>
    pub(crate) fn find_old_logs(&self, logs: &OldLogs, ways: &WaysBack) -> LogSearch {
        let (name, place) = (quoted(&logs.name), self.aws_flags(ways));
        let query = quoted_whole(&format!("logGroups[?creationTime<`{}`].[arn]", logs.left_at.as_millis()));
        LogSearch {
            command: format!("aws logs describe-log-groups --log-group-name-prefix {name} {place} --query {query} --output text"),
            quoted_arn: quoted_whole(&format!(":{}:log-group:{}:", ways.account, logs.name)),
        }
    }

    /// Returns the shell command that deletes the log group that a teardown has left. The delete takes only a name, so it runs
    /// only if the search has found the old group.
    pub(crate) fn delete_old_logs(&self, logs: &OldLogs, ways: &WaysBack) -> String {
        let LogSearch { command, quoted_arn } = self.find_old_logs(logs, ways);
        let delete = format!("aws logs delete-log-group --log-group-name {} {}", quoted(&logs.name), self.aws_flags(ways));
        format!("{command} | grep -F {quoted_arn} && {delete}")
    }

    /// The commands that read the default encryption of a bucket, and that set it to this key:
    /// <https://docs.aws.amazon.com/AmazonS3/latest/API/API_PutBucketEncryption.html>
    pub(crate) fn bucket_key_commands(&self, bucket: &str, key: &str, ways: &WaysBack) -> [String; 2] {
        let place = format!("--bucket {} {}", quoted(bucket), self.aws_flags(ways));
        let rule = json!({"ApplyServerSideEncryptionByDefault": {"SSEAlgorithm": "aws:kms", "KMSMasterKeyID": key}});
        let configuration = quoted_whole(&json!({"Rules": [rule]}).to_string());
        [
            format!("aws s3api get-bucket-encryption {place}"),
            format!("aws s3api put-bucket-encryption {place} --server-side-encryption-configuration {configuration}"),
        ]
    }

    /// Returns `--region`, and any `--profile`, for a command of the AWS CLI at the place of `ways`.
    fn aws_flags(&self, ways: &WaysBack) -> String {
        joined(&flag("--region", Some(&ways.region))) + &self.profile_flag(&ways.account)
    }

    /// Returns the name of the shell variable with the profile for `account`, or `None` for Ebb's own account. In one script,
    /// `ebb` needs its own account and cdkd that of the stack.
    pub(crate) fn profile_variable(&self, account: &str) -> Option<String> {
        (account != self.home).then(|| format!("PROFILE_{}", account.replace(|c: char| !c.is_ascii_digit(), "")))
    }

    /// Returns `--profile` for a command in `account`: the reader's profile in Ebb's account, and a shell variable in any other.
    /// It begins with a space, unless it is empty. The shell stops if the variable is not set.
    pub(crate) fn profile_flag(&self, account: &str) -> String {
        match self.profile_variable(account) {
            Some(variable) => format!(" --profile \"${{{variable}:?}}\""),
            None => String::from_iter(self.profile_in(account).iter().map(|word| format!(" {}", quoted(word)))),
        }
    }

    /// Returns the two commands of the AWS CLI that cancel the deletion of a key, and enable it. A key is disabled after the
    /// first command, so its data would stay unreadable:
    /// <https://docs.aws.amazon.com/kms/latest/APIReference/API_CancelKeyDeletion.html>
    pub fn rescue_key(&self, id: &str, region: &str, account: &str) -> [String; 2] {
        let key = joined(&[flag("--key-id", Some(id)), flag("--region", Some(region)), self.profile_in(account)].concat());
        [format!("aws kms cancel-key-deletion {key}"), format!("aws kms enable-key {key}")]
    }

    /// Returns the command of the AWS CLI that subscribes to the mails of `topic`. Its last word is an example of an address.
    pub fn subscribe(&self, topic: &str, region: &str) -> String {
        let place = [flag("--region", Some(region)), flag("--profile", self.profile.as_ref()), flag("--topic-arn", Some(topic))];
        format!("aws sns subscribe {} --protocol email --notification-endpoint you@example.com", joined(&place.concat()))
    }

    /// Returns the commands that download the installation's own `ebb` to `file`, and make it executable only if it has this SHA-256.
    pub fn download_command(&self, url: &str, sum: &str, file: &str) -> String {
        let place = [flag("--profile", self.profile.as_ref()), flag("--region", self.region.as_ref())].concat();
        let arguments = joined(&[vec![url.to_owned(), file.to_owned()], place].concat());
        let line = quoted_whole(&format!("{sum}  {file}"));
        format!("rm -f {file} && aws s3 cp {arguments} && echo {line} | sha256sum --check && chmod +x {file}")
    }

    /// Returns a command of the AWS CLI for IAM, which has no region. The `words` must need no quotes.
    pub fn aws_iam(&self, words: &str) -> String {
        format!("aws iam {words} {}", joined(&flag("--profile", self.profile.as_ref()))).trim_end().to_owned()
    }

    /// Returns the `cdkd state destroy` for a stack. It needs no CDK app.
    pub fn cdkd_state_destroy(&self, bucket: &str, key: &StackKey) -> String {
        let place = [flag("--state-bucket", Some(bucket)), flag("--state-prefix", Some(&key.prefix))].concat();
        let words = [vec![key.stack.clone()], place, flag("--profile", self.profile.as_ref())].concat();
        format!("AWS_REGION={} cdkd state destroy {}", quoted(&key.region), joined(&words))
    }

    /// Returns the `cdkd state orphan` for these `stacks`, or `None` if a name cannot be printed as it is. cdkd removes only the
    /// states that it is given, so `stacks` needs the nested ones, too. Without `--stack-region`, it would remove those of every
    /// region: <https://github.com/go-to-k/cdkd/blob/main/docs/cli-state.md#cdkd-state-orphan>
    pub(crate) fn cdkd_state_orphan(&self, stacks: &[String], bucket: &str, key: &StackKey, account: &str) -> Option<String> {
        let place = [
            flag("--stack-region", Some(&key.region)),
            flag("--state-bucket", Some(bucket)),
            flag("--state-prefix", Some(&key.prefix)),
        ];
        let words = [stacks.to_vec(), place.concat(), self.profile_in(account)].concat();
        let is_printable =
            stacks.iter().all(|stack| is_stack_name(stack)) && words.iter().all(|word| text::display(word) == *word);
        is_printable.then(|| format!("cdkd state orphan {}", joined(&words)))
    }

    /// Returns the `infra/configure` command that sets parameters of the installation, each written as `Name=value`. A schedule's
    /// input can be longer than a message.
    pub fn configure(&self, settings: &[String]) -> String {
        let name = Some(&self.name).filter(|name| *name != DEFAULT_APP);
        let mut words = Vec::new();
        for (variable, value) in [("AWS_PROFILE", self.profile.as_ref()), ("AWS_REGION", self.region.as_ref()), ("APP", name)] {
            words.extend(value.map(|value| format!("{variable}={}", quoted_whole(value))));
        }
        words.push("infra/configure".to_owned());
        for setting in settings {
            // shlex quotes each `=`, which a shell reads only before the command.
            let is_plain = setting.split('=').all(|part| quoted_whole(part) == part);
            words.push(if is_plain { setting.clone() } else { quoted_whole(setting) });
        }
        words.join(" ")
    }

    /// The words for a label, if a person has to sign in to another account than Ebb's.
    pub fn signed_in_to(&self, account: &str) -> String {
        if account == self.home { String::new() } else { format!(", signed in to account {}", quoted(account)) }
    }

    /// Returns the reader's `--profile` if `account` is Ebb's own, and otherwise no words.
    fn profile_in(&self, account: &str) -> Vec<String> {
        if account == self.home { flag("--profile", self.profile.as_ref()) } else { Vec::new() }
    }
}

/// Quotes each word for a shell, and joins them with spaces.
fn joined(words: &[String]) -> String {
    Vec::from_iter(words.iter().map(|word| quoted(word))).join(" ")
}

/// One word for a shell, with all its characters.
pub fn quoted_whole(word: &str) -> String {
    shlex::try_quote(word).map(Into::into).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_command_that_sets_parameters_is_the_one_that_the_installer_prints() {
        let cases: Vec<serde_json::Value> =
            serde_json::from_str(include_str!("../../../../tests/configure-commands.json")).unwrap();
        for case in cases {
            let text = |name: &str| case[name].as_str().map(str::to_owned);
            let ebb = Ebb { name: text("app").unwrap(), profile: text("profile"), region: text("region"), ..Ebb::default() };
            let settings: Vec<String> = serde_json::from_value(case["settings"].clone()).unwrap();
            assert_eq!(ebb.configure(&settings), text("command").unwrap());
        }
    }
}
