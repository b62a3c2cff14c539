pub(super) const TYPES: &[Type] = &[
    Type::new("AWS::FSx::Backup").holds_data(),
    Type::new("AWS::FSx::FileSystem")
        .contains(&["AWS::FSx::StorageVirtualMachine", "AWS::FSx::Volume"])
        .provider(&["fsx:CreateBackup", "fsx:DeleteFileSystem", "fsx:DescribeFileSystems", "fsx:TagResource"])
        .always()
        .duration(10 * MINUTE, 25 * MINUTE)
        .timeout(HOUR)
        .holds_data()
        .gone(&["FileSystemNotFound"])
        .retry(&[
            ("BadRequest~backup while", 30, 30 * MINUTE),
            ("BadRequest~backup in progress", 30, 30 * MINUTE),
            ("BadRequest~storage virtual machine", 30, 30 * MINUTE),
            ("BadRequest~volume", 30, 30 * MINUTE),
        ])
        .fatal(&["ServiceLimitExceeded", "IncompatibleParameterError"])
        .note("AWS takes a final backup of Windows and OpenZFS file systems, unless the request has `skipFinalSnapshot`"),
    Type::new("AWS::FSx::Snapshot").holds_data(),
    Type::new("AWS::FSx::StorageVirtualMachine").holds_data().contains(&["AWS::FSx::Volume"]),
    Type::new("AWS::FSx::Volume").holds_data().contains(&["AWS::FSx::Snapshot"]),
];
