//! The resource that the name of a log group refers to.

use super::{FUNCTION, writer_of};
use crate::Row;
use crate::cdkd::state::bare_row;

/// The resource for which AWS makes a log group, by the group's name.
#[derive(Clone, Copy, Debug, PartialEq, Eq, derive_more::Display)]
pub enum LogOwner<'a> {
    #[display("the function {_0}")]
    Function(&'a str),
    #[display("the project {_0}")]
    Project(&'a str),
    #[display("the stage {stage} of the API {api}")]
    RestStage { api: &'a str, stage: &'a str },
    #[display("the stage {stage} of the API {api}")]
    WebSocketStage { api: &'a str, stage: &'a str },
    #[display("the API {_0}")]
    AppSyncApi(&'a str),
    #[display("the ECS cluster {_0}")]
    EcsCluster(&'a str),
    /// A cluster of RDS, DocumentDB or Neptune.
    #[display("the database cluster {name}")]
    DbCluster { resource_type: &'static str, name: &'a str },
    #[display("the database {_0}")]
    DbInstance(&'a str),
    #[display("the database proxy {_0}")]
    DbProxy(&'a str),
    #[display("the EKS cluster {_0}")]
    EksCluster(&'a str),
    #[display("the Airflow environment {_0}")]
    Airflow(&'a str),
}

impl<'a> LogOwner<'a> {
    /// Returns the resource for which AWS makes a log group with this name, or `None` if the name is none of AWS's.
    pub fn from_group_name(group: &'a str) -> Option<Self> {
        writer_of(group).and_then(|(writer, end)| (writer.owner)(end))
    }

    /// What a state would record of it.
    pub fn row(self) -> Row {
        let (resource_type, id) = match self {
            LogOwner::Function(name) => (FUNCTION, name.to_owned()),
            LogOwner::Project(name) => ("AWS::CodeBuild::Project", name.to_owned()),
            LogOwner::RestStage { api, stage } => ("AWS::ApiGateway::Stage", format!("{api}|{stage}")),
            LogOwner::WebSocketStage { api, stage } => ("AWS::ApiGatewayV2::Stage", format!("{api}|{stage}")),
            LogOwner::AppSyncApi(api) => ("AWS::AppSync::GraphQLApi", api.to_owned()),
            LogOwner::EcsCluster(name) => ("AWS::ECS::Cluster", name.to_owned()),
            LogOwner::DbCluster { resource_type, name } => (resource_type, name.to_owned()),
            LogOwner::DbInstance(name) => ("AWS::RDS::DBInstance", name.to_owned()),
            LogOwner::DbProxy(name) => ("AWS::RDS::DBProxy", name.to_owned()),
            LogOwner::EksCluster(name) => ("AWS::EKS::Cluster", name.to_owned()),
            LogOwner::Airflow(name) => ("AWS::MWAA::Environment", name.to_owned()),
        };
        bare_row("", resource_type, &id)
    }
}
