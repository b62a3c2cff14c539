//! The attributes in which cdkd records what tells a resource from a later one with the same name. Most of them are in
//! <https://github.com/go-to-k/cdkd/blob/d878c70b/src/deployment/recorded-identity-attributes.ts>. Those of DocumentDB and Neptune
//! are in its providers of these services.

/// Returns the attribute that tells a resource of the type from a later one with the same name, or `None` if there is none.
/// A provider returns the value that AWS has now, in the form that cdkd records.
pub fn attribute(resource_type: &str) -> Option<&'static str> {
    Some(match resource_type {
        "AWS::DocDB::DBCluster" | "AWS::Neptune::DBCluster" => "ClusterResourceId",
        "AWS::DynamoDB::GlobalTable" | "AWS::DynamoDB::Table" => "TableId",
        "AWS::ECR::Repository" => "CreatedAt",
        "AWS::IAM::Group" => "GroupId",
        "AWS::IAM::InstanceProfile" => "InstanceProfileId",
        "AWS::IAM::ManagedPolicy" => "PolicyId",
        "AWS::IAM::Role" => "RoleId",
        "AWS::IAM::User" => "UserId",
        "AWS::Logs::LogGroup" => "LogGroupIdentity",
        "AWS::RDS::DBCluster" => "DBClusterResourceId",
        "AWS::DocDB::DBInstance" | "AWS::Neptune::DBInstance" | "AWS::RDS::DBInstance" => "DbiResourceId",
        "AWS::StepFunctions::StateMachine" => "CreationDate",
        _ => return None,
    })
}
