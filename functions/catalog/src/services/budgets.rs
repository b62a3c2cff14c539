pub(super) const TYPES: &[Type] =
    &[Type::new("AWS::Budgets::Budget").provider(&["budgets:ModifyBudget"]).duration(1, 3).gone(&["NotFoundException"])];
