//! Hosted configuration versions. AWS does not delete a profile that has one (<https://github.com/aws/aws-cdk/issues/26804>).
//! CDK retains each version that a deployment replaces, and the console adds one for each change.

use crate::prelude::*;
use crate::unrecorded;

/// Returns the 50 newest hosted versions of a profile as blockers that Ebb can remove.
/// The delete asks again until there are none.
pub(crate) async fn blockers<'a>(r: &'a Resource, cx: &'a Cx<'a>) -> Blockers<'a> {
    if r.properties.get("LocationUri").is_none_or(|location| location != "hosted") {
        return Ok(Vec::new());
    }
    let (application, profile) = super::ids(r)?;
    let list = cx.aws.appconfig().list_hosted_configuration_versions().application_id(application);
    let page = list.configuration_profile_id(profile).max_results(50).send().await?;
    let mut found = Vec::new();
    for version in page.items().iter().filter(|version| version.configuration_profile_id() == Some(profile)) {
        let number = version.version_number();
        let blocker = FoundBlocker::new(unrecorded::added(cx).await?, format!("the hosted version {number}"));
        let blocker = blocker.resource("AWS::AppConfig::HostedConfigurationVersion", format!("{application}|{profile}|{number}"));
        found.push(blocker.removed_by(async move {
            let delete = cx.aws.appconfig().delete_hosted_configuration_version().application_id(application);
            delete.configuration_profile_id(profile).version_number(number).send().await.ignore(cx.known.gone)?;
            Ok(())
        }));
    }
    Ok(found)
}

/// Whether a retained version still exists. Cloud Control would read its content.
pub(crate) async fn exists(r: &Resource, cx: &Cx<'_>) -> Result<bool> {
    let (application, profile) = (required(r, "ApplicationId")?, required(r, "ConfigurationProfileId")?);
    let number = unmasked_id(r)?.rsplit('|').next().and_then(|number| number.parse::<i32>().ok());
    let number = if fits_path(application) && fits_path(profile) { number } else { None };
    let number = number.ok_or_else(|| ProviderError::malformed_id("a version's number, alone or after its profile's ID"))?;
    let list = cx.aws.appconfig().list_hosted_configuration_versions().application_id(application);
    let versions = list.configuration_profile_id(profile).into_paginator().items().send().try_collect().await;
    Ok(versions.ignore(&["ResourceNotFoundException"])?.iter().flatten().any(|version| version.version_number() == number))
}

#[cfg(test)]
mod tests {
    use ebb_model::provider::blockers::Course;

    use super::*;
    use crate::testing::{Bench, Script, in_progress};

    const VERSION: &str = "AWS::AppConfig::HostedConfigurationVersion";
    const PATH: &str = "/applications/app1/configurationprofiles/p1/hostedconfigurationversions";

    fn profile(check: &str) -> Bench {
        let properties = json!({"LocationUri": "hosted", "DeletionProtectionCheck": check});
        let mut bench = Bench::new("AWS::AppConfig::ConfigurationProfile", "app1|p1", properties);
        bench.inventory.add(VERSION, "app1|p1|2", Course::Goes);
        bench.inventory.add(VERSION, "app1|p2|1", Course::Goes);
        bench
    }

    fn versions(numbers: &[i32]) -> Script {
        let items = Vec::from_iter(numbers.iter().map(|number| json!({"ConfigurationProfileId": "p1", "VersionNumber": number})));
        Script::new().json(&["GET", PATH], 200, json!({"Items": items}))
    }

    #[tokio::test]
    async fn the_check_refuses_a_version_that_the_stack_does_not_record() {
        assert_eq!(profile("BYPASS").preflight(&versions(&[2])).await, Preflight::Clear);
        let Preflight::Refuses { reason, message } = profile("BYPASS").preflight(&versions(&[2, 1])).await else { panic!() };
        assert!(reason == Code::DataGuard && message.contains("version 1") && !message.contains("version 2"), "{message}");
    }

    /// With `BYPASS`, Ebb deletes the profile itself. Otherwise Cloud Control does.
    #[tokio::test]
    async fn only_delete_data_deletes_it_before_the_profile() {
        for check in ["BYPASS", "ACCOUNT_DEFAULT"] {
            let mut bench = profile(check);
            assert_eq!(bench.next(versions(&[1])).await.unwrap_err().reason, Code::DataGuard);
            bench.run.options.delete_data = true;
            in_progress(bench.next(versions(&[2, 1]).on(&["DELETE", &format!("{PATH}/1")], 204, "")).await);
        }
    }

    #[tokio::test]
    async fn a_retained_version_is_searched_among_those_of_its_profile() {
        let version = Bench::new(VERSION, "app1|p1|2", json!({"ApplicationId": "app1", "ConfigurationProfileId": "p1"}));
        assert_eq!(version.exists(&versions(&[2, 1])).await, Ok(true));
        assert_eq!(version.exists(&versions(&[1])).await, Ok(false));
        assert!(version.exists(&Script::fails("AccessDeniedException", "no")).await.is_err());
    }
}
