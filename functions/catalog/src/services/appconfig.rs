const VERSION: &str = "AWS::AppConfig::HostedConfigurationVersion";

/// Returns the entry of a type with AppConfig's deletion protection, for which the worker calls `actions`.
const fn protected(name: &'static str, actions: &'static [&'static str]) -> Type {
    Type::new(name)
        .calls(actions)
        .guard(Guard::DeletionProtection)
        .gone(&["ResourceNotFoundException"])
        .retry(&[("ConflictException", 10, 10 * MINUTE)])
        .protected(&["~is actively being used"])
        .note("protected if `DeletionProtectionCheck` is `APPLY`, or if it is not `BYPASS` and the account's protection is on")
}

pub(super) const TYPES: &[Type] = &[
    Type::new("AWS::AppConfig::Application").contains(&["AWS::AppConfig::ConfigurationProfile", VERSION]),
    protected(
        "AWS::AppConfig::ConfigurationProfile",
        &[
            "appconfig:DeleteConfigurationProfile",
            "appconfig:DeleteHostedConfigurationVersion",
            "appconfig:GetAccountSettings",
            "appconfig:ListHostedConfigurationVersions",
        ],
    )
    .has_blockers()
    .contains(&[VERSION]),
    protected("AWS::AppConfig::Environment", &["appconfig:DeleteEnvironment", "appconfig:GetAccountSettings"]),
];
