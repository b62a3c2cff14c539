//! The protocol number. The command, the installer, the state machines and the functions understand each other only if they have the
//! same one. So no side has to guess how old the other one is, and their private messages can change freely.
//!
//! The documented requests have no number, because programs can rely on their form.

use ebb_model::text;
use serde_json::Value;

/// Raise it once in each release that changes a private message, together with `x-protocol` in `infra/parts.yaml`.
pub const PROTOCOL: u64 = 2;
pub const VERSION: &str = env!("CARGO_PKG_VERSION");

/// How messages name the version of a program that sends no protocol number.
const WITHOUT_NUMBER: &str = "0.9.0 or older";

/// Adds this program's number and version to a message, which is an object.
pub fn signed(mut message: Value) -> Value {
    message["protocol"] = PROTOCOL.into();
    message["version"] = VERSION.into();
    message
}

/// Removes the number and the version from a message. It is an error if the number is another one, or missing.
pub fn verify(message: &mut Value) -> Result<(), OtherProtocol> {
    let Some(members) = message.as_object_mut() else { return Err(OtherProtocol::default()) };
    let protocol = members.shift_remove("protocol").and_then(|number| number.as_u64());
    let version = members.shift_remove("version");
    if protocol == Some(PROTOCOL) {
        return Ok(());
    }
    Err(OtherProtocol { protocol, version: version.as_ref().and_then(Value::as_str).map(|version| text::brief(version, 40)) })
}

/// What the other side has said of itself.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct OtherProtocol {
    protocol: Option<u64>,
    version: Option<String>,
}

impl OtherProtocol {
    /// The installation's words for a command. Every older command prints them.
    pub fn message_about_command(&self) -> String {
        mismatch(self.version(), VERSION, self.protocol > Some(PROTOCOL))
    }

    /// The command's words for an installation that has not refused it, because it knows no number.
    pub fn message_about_installation(&self) -> String {
        mismatch(VERSION, self.version(), self.protocol < Some(PROTOCOL))
    }

    /// A function's words for a state machine.
    pub fn message_about_execution(&self) -> String {
        format!(
            "this execution began with another version of Ebb than the installed {VERSION}, so it deletes nothing more. Start it \
             again when its lock is released or has expired: the new execution deletes the rest"
        )
    }

    /// Returns the other side's version, or words for an old one if it has named none.
    fn version(&self) -> &str {
        self.version.as_deref().unwrap_or(WITHOUT_NUMBER)
    }
}

/// Returns the message that the command and the installation have different protocols, with what to update.
fn mismatch(command: &str, installation: &str, is_command_newer: bool) -> String {
    let fix = if is_command_newer {
        format!("Update the installation with `infra/deploy` of {command}, or use the command of its version")
    } else {
        format!(
            "Install the command of {installation}, as docs/upgrading.md says. For a job, `infra/configure` prints a workflow that gets it"
        )
    };
    format!(
        "this command is Ebb {command}, and the installation is Ebb {installation}. Their protocol numbers differ, so the \
         installation does nothing for this command. {fix}. `ebb stop` works with every version"
    )
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_signed_message_is_accepted_and_reads_as_before() {
        let mut message = signed(json!({"question": "installation"}));
        assert_eq!(verify(&mut message), Ok(()));
        assert_eq!(message, json!({"question": "installation"}));
    }

    #[test]
    fn the_refusal_names_both_versions_and_which_side_to_update() {
        let newer = json!({"protocol": PROTOCOL + 1, "version": "7.0.0"});
        for (mut message, version, fix) in [
            (json!({}), "0.9.0 or older", format!("Install the command of {VERSION}")),
            (json!({"protocol": PROTOCOL.to_string()}), "0.9.0 or older", format!("Install the command of {VERSION}")),
            (newer, "7.0.0", "Update the installation with `infra/deploy` of 7.0.0".to_owned()),
        ] {
            let refusal = verify(&mut message).unwrap_err().message_about_command();
            assert!(
                refusal.starts_with(&format!("this command is Ebb {version}, and the installation is Ebb {VERSION}.")),
                "{refusal}"
            );
            assert!(refusal.contains(&fix), "{refusal}");
        }
        let refusal = verify(&mut json!("<html>")).unwrap_err().message_about_installation();
        assert!(
            refusal.contains("the installation is Ebb 0.9.0 or older") && refusal.contains("Update the installation"),
            "{refusal}"
        );
    }

    #[test]
    fn the_templates_have_the_same_number_and_version() {
        let interface: Value = serde_json::from_str(include_str!("../../../infra/interface.json")).unwrap();
        assert_eq!((&interface["protocol"], &interface["version"]), (&json!(PROTOCOL), &json!(VERSION)));
    }
}
