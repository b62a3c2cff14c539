//! A type that the last release deletes keeps its way. A target account can still have the roles of that release, so another
//! method or delete role would lack the rights there.

use std::fmt::Write;
use std::fs;

use crate::{Method, cannot_delete, extended_rights, find, registry, rights};

const FILE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../tests/released/types.txt");

/// Who deletes the type, and with which rights. `None` if the rights of an installation are not enough.
fn way(name: &str) -> Option<String> {
    let method = find(name).method;
    if method != Method::CloudControl {
        return Some(format!("{method:?}"));
    }
    if cannot_delete(name).is_some() {
        return None;
    }
    let role = rights::delete_role(name)?;
    let extended = if extended_rights::needed_by(name).is_some() { " ExtendedRights" } else { "" };
    Some(format!("DeleteRole{role}{extended}"))
}

fn recording() -> String {
    let mut text = String::new();
    for name in registry::names() {
        if let Some(way) = way(name) {
            writeln!(text, "{name} {way}").unwrap();
        }
    }
    text
}

#[test]
fn a_type_that_the_last_release_deletes_keeps_its_way() {
    if std::env::var_os("EBB_RECORD_TYPES").is_some() {
        fs::write(FILE, recording()).unwrap();
    }
    let recorded = fs::read_to_string(FILE).unwrap();
    assert!(recorded.lines().count() > 1_700);
    for line in recorded.lines() {
        let (name, released) = line.split_once(' ').unwrap();
        assert_eq!(way(name).as_deref(), Some(released), "{name}");
    }
}
