pub(super) const TYPES: &[Type] = &[Type::new("AWS::CDK::Metadata").method(Method::RecordOnly).note("exists only in the state")];
