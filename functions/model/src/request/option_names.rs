//! The names of a request's options: in JSON, as flags of `ebb`, and in the parameter `DenyOptions`.

use std::ops::{Index, IndexMut};

use serde_json::Value;

macro_rules! options {
    ($($name:ident: $field:literal, $flag:literal;)*) => {
        /// A field of a request that says what Ebb may do. It indexes the request: `request[RequestOption::LockWait]`.
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        pub enum RequestOption {
            $($name,)*
        }

        impl RequestOption {
            /// In the order in which a command has them.
            pub const ALL: &[RequestOption] = &[$(RequestOption::$name),*];

            /// Returns the option's name in the JSON of a request, such as `deleteData`.
            pub const fn field(self) -> &'static str {
                match self {
                    $(RequestOption::$name => $field,)*
                }
            }

            /// Returns the option's flag of `ebb`, such as `--delete-data`.
            pub const fn flag(self) -> &'static str {
                match self {
                    $(RequestOption::$name => $flag,)*
                }
            }
        }
    };
}

options! {
    OnlyLeftovers: "onlyLeftovers", "--only-leftovers";
    RemoveProtection: "removeProtection", "--remove-protection";
    DeleteData: "deleteData", "--delete-data";
    DeleteRetained: "deleteRetained", "--delete-retained";
    DeleteLogs: "deleteLogs", "--delete-logs";
    SkipGuarded: "skipGuarded", "--skip-guarded";
    SkipFinalSnapshot: "skipFinalSnapshot", "--skip-final-snapshot";
    PurgeEvents: "purgeEvents", "--purge-events";
    TrustRegion: "trustRegion", "--trust-region";
    AllowNestedChild: "allowNestedChild", "--allow-nested-child";
    LockWait: "lockWait", "--lock-wait";
    ResourceTimeout: "resourceTimeout", "--resource-timeout";
    RetainResources: "retainResources", "--retain-resource";
    ConfirmResources: "confirmResources", "--confirm-resource";
    GoesWith: "goesWith", "--goes-with";
    IfExists: "ifExists", "--if-exists";
    TotalLimit: "totalLimit", "--total-limit";
}

impl RequestOption {
    /// The options with which a request deletes more. `skipGuarded` and `retainResources` cannot be denied: they delete less, and
    /// with them a teardown can delete a stack's state whatever else is denied.
    pub const DENIABLE: &[RequestOption] = &[
        Self::RemoveProtection,
        Self::DeleteData,
        Self::DeleteRetained,
        Self::DeleteLogs,
        Self::SkipFinalSnapshot,
        Self::TrustRegion,
        Self::AllowNestedChild,
        Self::PurgeEvents,
        Self::OnlyLeftovers,
        Self::ConfirmResources,
    ];

    pub fn from_field(field: &str) -> Option<RequestOption> {
        Self::ALL.iter().copied().find(|option| option.field() == field)
    }

    /// Says whether the parameter `DenyOptions` can forbid this option.
    pub(crate) fn can_be_denied(self) -> bool {
        Self::DENIABLE.contains(&self)
    }
}

impl Index<RequestOption> for Value {
    type Output = Value;

    fn index(&self, option: RequestOption) -> &Value {
        &self[option.field()]
    }
}

impl IndexMut<RequestOption> for Value {
    fn index_mut(&mut self, option: RequestOption) -> &mut Value {
        &mut self[option.field()]
    }
}
