pub(super) const TYPES: &[Type] = &[
    Type::new("AWS::Scheduler::Schedule")
        .physical_id(PhysicalId::UniqueWith(&["GroupName"]))
        .provider(&["scheduler:DeleteSchedule", "scheduler:GetSchedule", "scheduler:ListSchedules"])
        .compared()
        .always()
        .gone(&["ResourceNotFoundException"])
        .retry(&[("ConflictException", 2, MINUTE)]),
    Type::new("AWS::Scheduler::ScheduleGroup")
        .duration(10, 60)
        .guard(Guard::Data)
        .contains(&["AWS::Scheduler::Schedule"])
        .gone(&["ResourceNotFoundException"])
        .note("AWS deletes its schedules with it"),
];
