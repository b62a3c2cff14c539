use super::*;

#[test]
fn an_old_version_has_the_same_resources_as_a_state_of_today() {
    for (text, _) in ALL {
        let old = StateDoc::parse_old_version(text.as_bytes()).unwrap();
        let checked = StateDoc::parse_to_read(text.as_bytes(), Layout::Regional).unwrap();
        assert_eq!(Vec::from_iter(old.rows()), Vec::from_iter(checked.rows()));
    }
}

/// The other resources may name keys that their data still needs.
#[test]
fn an_old_version_loses_only_the_resource_that_cannot_be_read() {
    let (text, layout) = ALL[1];
    let whole = Vec::from_iter(doc(text, layout).rows());
    let nested = format!("{}{}", "[".repeat(100_000), "]".repeat(100_000));
    let too_deep = format!(r#"{{"resourceType": "AWS::S3::Bucket", "physicalId": "b", "properties": {{"Tags": {nested}}}}}"#);
    for damaged in ["7", "[]", r#"{"physicalId": "b"}"#, &too_deep] {
        let body = edit(text, |state| state["resources"]["Damaged"] = json!("here")).replace(r#""here""#, damaged);
        assert!(StateDoc::parse_to_read(body.as_bytes(), layout).is_err());
        assert_eq!(Vec::from_iter(StateDoc::parse_old_version(body.as_bytes()).unwrap().rows()), whole);
    }
}

#[test]
fn an_old_version_that_records_a_resource_twice_is_refused() {
    let body = br#"{"version": 10, "resources": {"A": {}, "B": {}, "A": {}}}"#;
    assert!(StateDoc::parse_old_version(body).unwrap_err().message.contains("is recorded twice"));
}

#[test]
fn the_last_of_two_equal_fields_counts() {
    let body = br#"{"version": 10, "resources": {"A": {
        "resourceType": "AWS::S3::Bucket", "properties": {}, "deletionPolicy": "Delete", "deletionPolicy": "Retain"}}}"#;
    assert_eq!(StateDoc::parse_old_version(body).unwrap().row("A").unwrap().policy(), Policy::Retain);
}

#[test]
fn an_old_version_that_is_no_state_is_refused() {
    for body in ["", "[]", r#"{"version": 10}"#, r#"{"version": 10, "resources": {"#] {
        assert!(StateDoc::parse_old_version(body.as_bytes()).is_err(), "{body}");
    }
}
