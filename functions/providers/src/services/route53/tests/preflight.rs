use ebb_model::{Code, Preflight};

use super::hosted_zones::{GET, bench, emptying, unsigned, zone};
use super::{LIST, apex, page, record};
use crate::testing::Script;

#[tokio::test]
async fn a_zone_of_another_service_is_refused_and_a_missing_one_is_not() {
    let linked = "<LinkedService><ServicePrincipal>servicediscovery.amazonaws.com</ServicePrincipal></LinkedService>";
    let refused = emptying().preflight(&Script::new().on(GET, 200, zone(linked))).await;
    assert!(
        matches!(&refused, Preflight::Refuses { reason: Code::NotEmpty, message } if message.contains("servicediscovery.amazonaws.com")),
        "{refused:?}"
    );
    let script = Script::new().query_error(GET, "NoSuchHostedZone", "no");
    assert_eq!(bench().preflight(&script).await, Preflight::Clear);
    assert_eq!(bench().preflight(&unsigned(Script::new().on(GET, 200, zone("")))).await, Preflight::Clear);
}

#[tokio::test]
async fn the_check_counts_the_records_of_every_page() {
    let first = page(&[&apex()[..], &[record("a.example.com.", "A", "10.0.0.1")]].concat(), Some(("b.example.com.", "A")));
    let second = page(&[record("b.example.com.", "A", "10.0.0.2")], None);
    for (own, is_clear) in [(1, false), (2, true)] {
        let mut bench = bench();
        bench.own_contents = Some(own);
        let script =
            Script::new().on(GET, 200, zone("")).on(LIST, 200, &first).on(&["name=b.example.com.", "type=A"], 200, &second);
        let checked = bench.preflight(&unsigned(script)).await;
        assert_eq!(checked == Preflight::Clear, is_clear, "{checked:?}");
        assert!(is_clear || matches!(checked, Preflight::Refuses { reason: Code::DataGuard, .. }));
    }
}
