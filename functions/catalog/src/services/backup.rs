pub(super) const TYPES: &[Type] = &[
    Type::new("AWS::Backup::BackupVault")
        .calls(&["backup:DeleteRecoveryPoint", "backup:DescribeBackupVault", "backup:ListRecoveryPointsByBackupVault"])
        .guard(Guard::Contents)
        .holds_data()
        .gone(&["ResourceNotFoundException"])
        // AWS may still count points that it has just deleted.
        .retry(&[("~contains recovery points", 10, 2 * MINUTE), ("InvalidResourceStateException", 15, 10 * MINUTE)])
        .note("its recovery points are deleted with `deleteData` if `confirmResources` names the vault and it is not locked"),
    Type::new("AWS::Backup::LogicallyAirGappedBackupVault")
        .calls(&["backup:ListRecoveryPointsByBackupVault"])
        .guard(Guard::Contents)
        .holds_data()
        .gone(&["ResourceNotFoundException"]),
];
