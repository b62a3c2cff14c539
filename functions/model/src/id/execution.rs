//! The ARN of an execution, and the ID of the run that it is.

use jiff::civil::DateTime;
use jiff::tz::Offset;

use crate::{Arn, Instant, text};

/// The parts of an execution's ARN: `arn:{partition}:states:{region}:{account}:execution:{machine}:{name}`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ExecutionArn<'a> {
    pub partition: &'a str,
    pub region: &'a str,
    pub account: &'a str,
    pub machine: &'a str,
    pub name: &'a str,
}

impl<'a> ExecutionArn<'a> {
    /// `None` when the text is not an execution's ARN.
    pub fn parse(arn: &'a str) -> Option<Self> {
        let Arn { partition, service: "states", region, account, resource } = Arn::parse(arn)? else { return None };
        let ["execution", machine, name] = Vec::from_iter(resource.split(':'))[..] else { return None };
        (!machine.is_empty() && !name.is_empty()).then_some(ExecutionArn { partition, region, account, machine, name })
    }

    /// The ARN of the keeper that a teardown starts: it has the same name.
    pub fn keeper(&self) -> String {
        let ExecutionArn { partition, region, account, machine, name } = self;
        let app = machine.strip_suffix("-teardown").unwrap_or(machine);
        format!("arn:{partition}:states:{region}:{account}:execution:{app}-keeper:{name}")
    }

    /// The field `owner` of this execution's locks: `ebb@{account}:{region}/{machine}/{name}`, unchanged by the sanitiser.
    pub fn owner(&self) -> String {
        let owner = format!("ebb@{}:{}/{}/{}", self.account, self.region, self.machine, self.name);
        text::cut(&owner.chars().filter(|c| c.is_ascii_alphanumeric() || "@:/._-".contains(*c)).collect::<String>(), 256)
    }
}

/// Makes the ID of a run from its start and a hash of its execution's ARN. IDs sort by time, and two executions never share one.
pub fn run_id(execution_arn: &str, started_at: Instant) -> String {
    let hex = &text::digest(execution_arn.as_bytes())[..8];
    let instant: String = text::iso(started_at).chars().filter(|c| !"-:.".contains(*c)).collect();
    format!("{instant}-{hex}")
}

/// When the run with this ID started.
pub fn start_of_run(id: &str) -> Option<Instant> {
    let start = DateTime::strptime("%Y%m%dT%H%M%S%3fZ", id.split_once('-')?.0).ok()?;
    Instant::from_timestamp(Offset::UTC.to_timestamp(start).ok()?)
}

/// Whether `id` has the format of cdkd's run IDs, which sort by time. Files with other names are never deleted for their age.
pub fn is_run_id(id: &str) -> bool {
    let form = |text: &str, mask: &str| {
        text.len() == mask.len()
            && text.bytes().zip(mask.bytes()).all(|(c, m)| if m == b'0' { c.is_ascii_digit() } else { c == m })
    };
    let hex = |text: &str| text.len() == 8 && text.bytes().all(|c| c.is_ascii_hexdigit());
    id.split_once('-').is_some_and(|(instant, suffix)| form(instant, "00000000T000000000Z") && hex(suffix))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_id_of_a_run_tells_its_start() {
        assert_eq!(start_of_run("20261130T180000013Z-0a1b2c3d"), Some(Instant::from_millis(1_796_061_600_013)));
        assert_eq!(start_of_run("Preview-1"), None);
    }
}
