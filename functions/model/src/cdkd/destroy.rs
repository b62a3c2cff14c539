//! How Ebb sends people to cdkd for a stack that it cannot delete. A newer `cdkd destroy` also takes each stack of the app that
//! depends on the named one, and knows no keep and no saved data (cdkd #6115).

/// A macro, so that constant texts can include it.
#[macro_export]
macro_rules! destroy_one_stack {
    () => {
        "`cdkd state destroy` with --stack-region and --state-bucket"
    };
}

/// The command that deletes just one stack, and needs no CDK app. The bucket ties it to the account.
pub const ONE_STACK: &str = destroy_one_stack!();
/// Only the CDK app has these values. A cdkd without that flag takes one stack anyway.
pub const WITH_NO_ECHO: &str = "`cdkd destroy --exclusively` has NoEcho values (an older cdkd needs no flag)";
