//! Commands of cdkd and of the AWS CLI.

use super::{Ebb, flag, quoted};
use crate::tell::client::WaysBack;

impl Ebb {
    /// It names each resource, so cdkd neither guesses one nor overwrites a record.
    pub(crate) fn cdkd_import(&self, ways: &WaysBack) -> Option<String> {
        let import = ways.with_data.as_ref().map(|way| &way.import).filter(|import| !import.is_empty())?;
        let resources = import.iter().flat_map(|(logical, physical)| flag("--resource", Some(format!("{logical}={physical}"))));
        Some(self.cdkd("import", resources.collect(), ways))
    }

    pub(crate) fn cdkd_deploy(&self, ways: &WaysBack) -> String {
        self.cdkd("deploy", Vec::new(), ways)
    }

    /// For a stack without an `env`, cdkd takes the region from the environment.
    fn cdkd(&self, verb: &str, flags: Vec<String>, ways: &WaysBack) -> String {
        let bucket = flag("--state-bucket", Some(&ways.bucket).filter(|name| **name != format!("cdkd-state-{}", ways.account)));
        let prefix = flag("--state-prefix", Some(&ways.prefix).filter(|prefix| *prefix != "cdkd"));
        let words = [vec![ways.stack.clone()], flags, bucket, prefix, self.profile_in(&ways.account)].concat();
        format!("AWS_REGION={} cdkd {verb} {}", quoted(&ways.region), joined(&words))
    }

    /// A key is disabled after the first command, so its data would stay unreadable:
    /// <https://docs.aws.amazon.com/kms/latest/APIReference/API_CancelKeyDeletion.html>
    #[doc(hidden)]
    pub fn rescue_key(&self, id: &str, region: &str, account: &str) -> [String; 2] {
        let key = joined(&[flag("--key-id", Some(id)), flag("--region", Some(region)), self.profile_in(account)].concat());
        [format!("aws kms cancel-key-deletion {key}"), format!("aws kms enable-key {key}")]
    }

    /// The words for a label, if a person has to sign in to another account than Ebb's.
    #[doc(hidden)]
    pub fn signed_in_to(&self, account: &str) -> String {
        if account == self.home { String::new() } else { format!(", signed in to account {}", quoted(account)) }
    }

    fn profile_in(&self, account: &str) -> Vec<String> {
        flag("--profile", self.profile.as_ref().filter(|_| account == self.home))
    }
}

fn joined(words: &[String]) -> String {
    Vec::from_iter(words.iter().map(|word| quoted(word))).join(" ")
}
