//! Writes the steps of a restore as a POSIX shell script for a person to read and to run.
//!
//! Each step can be repeated, and the script asks Ebb what is imported. So it notes little, at the end of its own file: that its
//! checks have passed, and that it has finished.
//!
//! People edit the script, so each import is a command on a line of its own, which they can change or delete. The script saves the
//! data of those lines.
//!
//! A name is either quoted or in a comment, where [`text::display`] has removed its line breaks.

use std::collections::BTreeSet;

use ebb_engine::restore::ways_back::{Comeback, WaysBack};
use ebb_model::{Request, text};

use super::notes::NO_REPLACEMENT;
use super::{GUIDE, Restore, Summary};
use crate::command::{Check, Flag, Verb, quoted_whole};
use crate::restore::check::known_data;
use crate::restore::import_arguments;
use crate::restore::notes::names_in_the_way;
use crate::restore::ways_back::request_for_stack;

const NO_PUSH: &str =
    "Until it has succeeded, do not let your pipeline deploy, and never run `cdkd rollback`: both can lose data.";

impl Restore<'_> {
    /// Returns the shell script that restores the stacks. `context` has the values of `-c`. `None` if there is nothing to deploy,
    /// or if a name cannot be written into a command.
    pub fn script(&self, context: &[String]) -> Option<String> {
        if !self.is_possible() {
            return None;
        }
        let saves = String::from_iter(self.all_saves()?.iter().map(|command| format!("{command}\n")));
        let first = *self.coming().first()?;
        let summary = self.summary();
        let context = String::from_iter(context.iter().map(|value| format!(" -c {}", quoted_whole(value))));

        let mut stacks = Vec::new();
        let mut same_data = Vec::new();
        for ways in self.by_region().concat() {
            stacks.push(format!("set -- {} {}", quoted_whole(&ways.region), quoted_whole(&ways.stack)));
            for import in import_arguments(ways) {
                stacks.push(format!("set -- \"$@\" {}", quoted_whole(&import)));
            }
            stacks.push(r#""$step" "$@""#.to_owned());
            same_data.push(self.check_of(ways, Check::Data, &known_data(ways)));
        }
        let mut deployments = Vec::new();
        for in_region in self.by_region() {
            let names = Vec::from_iter(in_region.iter().map(|ways| ways.stack.clone()));
            let deployment = self.ebb.cdkd_deploy(&names, in_region[0]);
            let mut advice = Vec::from_iter(self.coming().iter().filter_map(|ways| names_in_the_way(ways)));
            advice.extend([NO_REPLACEMENT.to_owned(), format!("{GUIDE} says what helps instead.")]);
            deployments.push(format!("{deployment}{context} ||\n    stop {}", quoted_all(&advice, " \\\n      ", 1)));
        }
        let anywhere = Request { region: None, ..self.place.clone() };
        let names = BTreeSet::from_iter(self.coming().into_iter().map(|ways| &ways.stack));
        let again = self.ebb.write_at(Verb::Restore.alone().names(names), self.place);
        Some(format!(
            include_str!("script.sh"),
            header = self.header(&summary),
            stacks = indented(&stacks, "  "),
            ebb_restore = self.ebb.write_at(Verb::Restore.alone(), &anywhere),
            import_flags = self.ebb.cdkd_flags(first) + &context,
            list_flags = self.ebb.profile_flag(&first.account) + &context,
            write_again = quoted_whole(&format!("  {again} -c KEY=VALUE")),
            deployments = indented(&deployments, "  "),
            same_data = same_data.join("\n"),
            checks = indented(&self.checks(), "    "),
            saves = saves,
            ending = self.ending(&summary).join("\n"),
        ))
    }

    /// What a person needs to run the script.
    pub fn conditions(&self) -> Vec<String> {
        let coming = self.coming();
        let mut conditions = Vec::new();
        if coming.iter().any(|ways| ways.is_deployed() && ways.comeback != Comeback::Imported) {
            conditions.push("Check out today's CDK app, which must have the imported constructs.".to_owned());
        } else {
            conditions
                .push("Check out the CDK app as it was last deployed. Other stacks that it uses must be deployed.".to_owned());
        }
        if matches!(coming[..], [only] if self.names == [only.stack.as_str()]) {
            conditions.push(
                "If the stack belongs to a preview, restore all its stacks together: write the script with a pattern.".to_owned(),
            );
        }
        if let Some(variable) = coming.first().and_then(|ways| self.ebb.profile_variable(&ways.account)) {
            conditions.push(format!("Set the variable {variable} to your AWS profile for that account."));
        }
        conditions.push(format!("If the script stops, remove the cause and run it again. {NO_PUSH}"));
        conditions
    }

    /// Returns the comment at the top of the script: how to run it, what comes back, and the warnings.
    fn header(&self, summary: &Summary) -> String {
        let mut lines = vec![format!("Restores {}. Run it with sh, in the folder of the CDK app.", summary.stacks.join(", "))];
        lines.push("Without a terminal, as in CI, add --yes.".to_owned());
        lines.extend(self.conditions());
        for (label, names) in summary.lists() {
            lines.extend([String::new(), format!("{label}:")]);
            lines.extend(names.iter().map(|name| format!("- {name}")));
        }
        for warning in &summary.warnings {
            lines.extend([String::new(), format!("Warning: {warning}")]);
        }
        Vec::from_iter(lines.iter().map(|line| format!("# {}", text::display(line)).trim_end().to_owned())).join("\n")
    }

    /// Returns the `ebb restore --check` with which the script asks Ebb about one stack.
    fn check_of(&self, ways: &WaysBack, check: Check, values: &[String]) -> String {
        self.ebb.write_at(
            Verb::Restore.with_name(&ways.stack).flags([Flag::Check(check, values)]),
            &request_for_stack(ways, self.place),
        )
    }

    /// Returns the script's checks: that its steps are still current, that the app fits, and that no old log group is in the way.
    fn checks(&self) -> Vec<String> {
        let digest = [self.digest()];
        let is_current = Verb::Restore.alone().names(self.names).flags([Flag::Check(Check::Steps, &digest)]);
        let mut lines = vec![self.ebb.write_at(is_current, self.place), "for_each_stack check_app".to_owned()];
        let mut log_checks = Vec::new();
        for ways in self.coming() {
            for logs in ways.old_logs.iter().chain(&ways.held_logs) {
                let found = self.ebb.find_old_logs(logs, ways);
                let need = format!("The deployment needs the name of the old log group {}", text::display(&logs.name));
                let words = match &logs.why_it_stays {
                    None => [format!("{need}. To delete it:"), format!("  {}", self.ebb.delete_old_logs(logs, ways))],
                    Some(why) => [
                        format!("{need}, which stays: {}.", text::display(why)),
                        "End that, and write a new script. Or rename the function in the app, and remove this check.".to_owned(),
                    ],
                };
                log_checks.push(format!("groups=$({})", found.command));
                log_checks.push(format!("case $groups in *{}*)", found.quoted_arn));
                log_checks.push(format!("  in_the_way=yes; printf '%s\\n' {} ;;", quoted_all(&words, " \\\n        ", 1)));
                log_checks.push("esac".to_owned());
            }
        }
        if !log_checks.is_empty() {
            lines.push("in_the_way=".to_owned());
            lines.extend(log_checks);
            lines.push(
                r#"[ -z "$in_the_way" ] || stop 'Nothing was changed. Run this script again when these names are free.'"#
                    .to_owned(),
            );
        }
        lines
    }

    /// Returns the script's last lines, which say what is restored and what stays saved, and check the keys of buckets.
    fn ending(&self, summary: &Summary) -> Vec<String> {
        let restored = [String::new(), format!("Restored {}. Your pipeline can deploy again.", summary.stacks.join(", "))];
        let mut how = vec!["To see how to end that:".to_owned()];
        how.extend(self.names.iter().map(|name| format!("  {}", self.ebb.write_at(Verb::Leftovers.with_name(name), self.place))));
        let mut lines = vec![
            format!("printf '%s\\n' {}", quoted_all(&restored, " ", restored.len())),
            r#"[ -z "$stays_saved" ] && echo 'No data stays saved.' ||"#.to_owned(),
            r#"  printf '%s\n' "This data stays saved, with the keys that it needs:$stays_saved" \"#.to_owned(),
            format!("    {}", quoted_all(&how, " \\\n    ", 1)),
        ];
        for ways in self.coming() {
            lines.extend(self.checks_of_keys(ways));
        }
        lines
    }

    /// Returns the script's lines that warn if a bucket no longer has its old key, and that print the command to set it back.
    /// cdkd takes the template's key for the present one, so no deployment sets it back.
    fn checks_of_keys(&self, ways: &WaysBack) -> Vec<String> {
        let mut lines = Vec::new();
        for (bucket, key) in ways.with_data.iter().flat_map(|way| &way.old_keys) {
            let [read, write] = self.ebb.bucket_key_commands(bucket, key, ways);
            let warning = format!("Warning: the bucket {bucket} seems to have another key than before. To set it back:");
            let words = quoted_all(&[text::display(&warning), format!("  {write}")], " \\\n    ", 1);
            lines.push(format!("{read} | grep -qF -- {} ||\n  printf '%s\\n' {words}", quoted_whole(key)));
        }
        lines
    }
}

/// Quotes all `words` for a shell, and joins them. The `first` words stand in one line, and the `separator` comes before each
/// further one.
fn quoted_all(words: &[String], separator: &str, first: usize) -> String {
    let mut text = String::new();
    for (n, word) in words.iter().enumerate() {
        if n > 0 {
            text.push_str(if n < first { " " } else { separator });
        }
        text.push_str(&quoted_whole(word));
    }
    text
}

fn indented(lines: &[String], indent: &str) -> String {
    Vec::from_iter(lines.iter().map(|line| format!("{indent}{line}"))).join("\n")
}
