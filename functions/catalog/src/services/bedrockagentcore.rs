pub(super) const TYPES: &[Type] = &[
    Type::new("AWS::BedrockAgentCore::Browser").physical_id(PhysicalId::Nothing).method(Method::RecordOnly).note("AWS owns it"),
    Type::new("AWS::BedrockAgentCore::CodeInterpreter")
        .physical_id(PhysicalId::Nothing)
        .method(Method::RecordOnly)
        .note("AWS owns it"),
    Type::new("AWS::BedrockAgentCore::Dataset").holds_data(),
    Type::new("AWS::BedrockAgentCore::Memory").holds_data(),
    Type::new("AWS::BedrockAgentCore::Runtime").duration(15, MINUTE),
];
