pub(super) const TYPES: &[Type] = &[
    Type::new("AWS::KMS::Alias").provider(&["kms:DeleteAlias"]).gone(&["NotFoundException"]).needed_while_used(),
    Type::new("AWS::KMS::Key")
        .holds_data()
        .provider(&["kms:ListGrants", "kms:ScheduleKeyDeletion"])
        .has_holders()
        .gone(&[
            "NotFoundException",
            "KMSInvalidStateException~pending deletion",
            "KMSInvalidStateException~PendingDeletion",
            "KMSInvalidStateException~pending replica deletion",
            "KMSInvalidStateException~PendingReplicaDeletion",
        ])
        .retry(&[("KMSInvalidStateException~creating", 5, 2 * MINUTE)])
        .needed_while_used()
        .note("scheduled for deletion after its recorded waiting period, or after 30 days"),
    Type::new("AWS::KMS::ReplicaKey")
        .calls(&["kms:ScheduleKeyDeletion"])
        .gone(&["NotFoundException", "KMSInvalidStateException~pending deletion", "KMSInvalidStateException~PendingDeletion"])
        .holds_data()
        .needed_while_used(),
];
