"""What was made for a resource while its stack was used, and what AWS then refuses to delete: one test for each service."""

from __future__ import annotations

import json
from collections.abc import Callable, Iterator
from typing import Any

import pytest

from app import REGION, App, error, message, outcome
from emulator import Emulator, seed
from emulator.seed.exists import CHECKS, read
from outcomes import DELETED, PARTIAL, REFUSED
from type_cases import CASES, databases, edge, network
from type_cases.case import made

ROLE = "arn:aws:iam::000000000000:role/any"

CHECKS.setdefault("AWS::ApiGateway::RestApi", ("apigateway", read("get_rest_api", "restApiId")))
CHECKS.setdefault("AWS::EKS::Cluster", ("eks", read("describe_cluster", "name")))
CHECKS.setdefault("AWS::IoT::Policy", ("iot", read("get_policy", "policyName")))


@pytest.fixture(scope="module")
def app() -> Iterator[App]:
    """The app on an emulator that evaluates policies, so that a missing right fails a test."""
    with Emulator(iam=True, wait_scale=0.02) as emulator:
        emulator.cloudcontrol_seconds(0)
        yield App.with_its_own_rights(emulator)


@pytest.fixture
def stack(app: App, name: Callable[[str], str]) -> seed.StackBuilder:
    return seed.StackBuilder(app.emulator, name("Used"))


def plan(app: App, stack: seed.StackBuilder, **options: Any) -> dict[str, Any]:
    """The output of a dry run, which must change nothing."""
    mark = app.emulator.mark()
    found = app.run({"stack": stack.name, "region": REGION, "dryRun": True, **options})
    assert outcome(found) == ("SUCCEEDED", "DryRun") and app.changes(mark) == []
    return found["output"]


def refusals(output: dict[str, Any]) -> dict[str, str]:
    return {row["id"].partition("/")[2]: row["code"] for row in output["plan"].get("guarded", [])}


def goes_only_with_delete_data(app: App, stack: seed.StackBuilder, holder: str, *held: str) -> None:
    """The check names the holder, nothing is deleted, and `deleteData` ends the stack."""
    stack.write()
    assert refusals(plan(app, stack)) == dict.fromkeys(held, "DataGuard")
    found = app.tear_down(stack.name)
    assert error(found) == REFUSED and holder in message(found) and "deleteData" in message(found)
    assert stack.survivors() == list(stack.rows)
    assert outcome(app.tear_down(stack.name, deleteData=True)) == DELETED
    assert stack.survivors() == []


def waiting_execution(stack: seed.StackBuilder, logical: str) -> str:
    """Adds a state machine, and starts an execution that waits for a year."""
    sfn, name = stack.client("stepfunctions"), stack.named(logical)
    wait = {"Type": "Wait", "Seconds": 31_000_000, "End": True}
    machine = sfn.create_state_machine(name=name, roleArn=ROLE, definition=json.dumps({"StartAt": "Approve", "States": {"Approve": wait}}))
    stack.add(logical, "AWS::StepFunctions::StateMachine", machine["stateMachineArn"], {"StateMachineName": name})
    return sfn.start_execution(stateMachineArn=machine["stateMachineArn"], name=f"{name}-order-17")["executionArn"]


def test_an_execution_is_named_in_the_plan_and_stopped_with_delete_data(app: App, stack: seed.StackBuilder, name: Callable[[str], str]) -> None:
    own, other = waiting_execution(stack, "Flow"), waiting_execution(seed.StackBuilder(app.emulator, name("Other")), "Flow")
    stack.write()
    output = plan(app, stack)
    assert refusals(output) == {} and own.rpartition(":")[2] in json.dumps(output)
    assert outcome(app.tear_down(stack.name, deleteData=True)) == DELETED
    sfn = stack.client("stepfunctions")
    assert stack.survivors() == [] and sfn.describe_execution(executionArn=other)["status"] == "RUNNING"
    sfn.stop_execution(executionArn=other)


def mapped_api(stack: seed.StackBuilder, kind: str, domain: str) -> None:
    """Adds an API with a stage, and maps the stage to the path of the stack's name."""
    if kind == "HTTP":
        stage = stack.rows[CASES["AWS::ApiGatewayV2::Stage"].make(stack)]
        stack.client("apigatewayv2").create_api_mapping(DomainName=domain, ApiId=stack.physical("Api"), Stage=stage["physicalId"],
                                                        ApiMappingKey=stack.name)
        return
    api = stack.rows[CASES["AWS::ApiGateway::Stage"].make(stack)]["properties"]["RestApiId"]
    made(stack, "AWS::ApiGateway::RestApi", api, {"Name": stack.named("Api")})
    for logical in ("Method", "Deployment", "Stage"):
        stack.rows[logical]["dependencies"].append("RestApi")
    stack.client("apigateway").create_base_path_mapping(domainName=domain, basePath=stack.name, restApiId=api, stage="prod")


def shared_domain(stack: seed.StackBuilder, endpoint: str) -> str:
    domain = f"{stack.name}.example.com".lower()
    stack.client("apigateway").create_domain_name(domainName=domain, endpointConfiguration={"types": [endpoint]})
    return domain


def paths(stack: seed.StackBuilder, domain: str) -> list[str]:
    return [one["basePath"] for one in stack.client("apigateway").get_base_path_mappings(domainName=domain).get("items", [])]


@pytest.mark.parametrize("kind, endpoint", [("REST", "EDGE"), ("HTTP", "REGIONAL")])
def test_a_mapping_goes_with_delete_data_and_its_domain_stays(app: App, stack: seed.StackBuilder, name: Callable[[str], str], kind: str,
                                                              endpoint: str) -> None:
    domain, other = shared_domain(stack, endpoint), seed.StackBuilder(app.emulator, name("Other"))
    for one in (stack, other):
        mapped_api(one, kind, domain)
    goes_only_with_delete_data(app, stack, domain, "Stage", "RestApi" if kind == "REST" else "Api")
    assert paths(stack, domain) == [other.name]


def record_mapping(stack: seed.StackBuilder, domain: str, of: seed.StackBuilder) -> None:
    properties = {"DomainName": domain, "BasePath": of.name, "RestApiId": of.physical("RestApi"), "Stage": "prod"}
    made(stack, "AWS::ApiGateway::BasePathMapping", f"{domain}|{of.name}", properties, by="cc-api")
    stack.write()


def test_a_mapping_that_the_stack_records_needs_no_option(app: App, stack: seed.StackBuilder) -> None:
    domain = shared_domain(stack, "REGIONAL")
    mapped_api(stack, "REST", domain)
    record_mapping(stack, domain, stack)
    assert outcome(app.tear_down(stack.name)) == DELETED
    assert paths(stack, domain) == []


def test_a_mapping_of_another_stack_stays_whatever_the_request_allows(app: App, stack: seed.StackBuilder, name: Callable[[str], str]) -> None:
    domain, other = shared_domain(stack, "REGIONAL"), seed.StackBuilder(app.emulator, name("Other"))
    mapped_api(stack, "REST", domain)
    stack.write()
    record_mapping(other, domain, stack)
    assert app.tear_down(stack.name, deleteData=True, removeProtection=True)["status"] == "FAILED"
    assert paths(stack, domain) == [stack.name] and "RestApi" in stack.survivors()


def test_the_domain_of_a_user_pool_is_named_before_the_table_goes(app: App, stack: seed.StackBuilder) -> None:
    edge.user_pool(stack)
    seed.table(stack, "Orders")
    goes_only_with_delete_data(app, stack, stack.named("login").lower(), "UserPool")


def controller_balancer(stack: seed.StackBuilder, cluster: str, name: str, subnets: list[str], vpc: str) -> None:
    """What the AWS Load Balancer Controller makes for an ingress."""
    elb, ec2 = stack.client("elbv2"), stack.client("ec2")
    tags = [{"Key": "elbv2.k8s.aws/cluster", "Value": cluster}, {"Key": "ingress.k8s.aws/stack", "Value": "default/web"}]
    group = ec2.create_security_group(GroupName=name, Description="[k8s] Managed SecurityGroup for LoadBalancer", VpcId=vpc)["GroupId"]
    ec2.create_tags(Resources=[group], Tags=tags)
    balancer = elb.create_load_balancer(Name=name, Subnets=subnets, SecurityGroups=[group], Tags=tags)["LoadBalancers"][0]
    targets = elb.create_target_group(Name=name, Protocol="HTTP", Port=80, VpcId=vpc, Tags=tags)["TargetGroups"][0]
    elb.create_listener(LoadBalancerArn=balancer["LoadBalancerArn"], Protocol="HTTP", Port=80,
                        DefaultActions=[{"Type": "forward", "TargetGroupArn": targets["TargetGroupArn"]}])


def test_what_the_controller_of_an_eks_cluster_made_goes_before_the_cluster(app: App, stack: seed.StackBuilder, name: Callable[[str], str]) -> None:
    cluster, elsewhere = stack.named("Cluster"), seed.StackBuilder(app.emulator, name("Other"))
    subnets, other_subnets = network.subnets(stack), network.subnets(elsewhere)
    seed.role(elsewhere, "Role", service="eks.amazonaws.com")
    stack.client("eks").create_cluster(name=cluster, roleArn=elsewhere.arn("Role"), resourcesVpcConfig={"subnetIds": subnets})
    made(stack, "AWS::EKS::Cluster", cluster, {"Name": cluster, "ResourcesVpcConfig": {"SubnetIds": subnets}}, by="cc-api")
    controller_balancer(stack, cluster, "k8s-default-web", subnets, stack.physical("VPC"))
    # A cluster that someone runs without EKS can have the same name.
    controller_balancer(elsewhere, cluster, "k8s-other-vpc", other_subnets, elsewhere.physical("VPC"))
    stack.write()
    output, mark = plan(app, stack), app.emulator.mark()
    assert refusals(output) == {} and "k8s-default-web" in json.dumps(output) and "k8s-other-vpc" not in json.dumps(output)
    assert outcome(app.tear_down(stack.name)) == DELETED
    elb, actions = stack.client("elbv2"), [call["action"] for call in app.changes(mark)]
    assert stack.survivors() == [] and actions.index("DeleteLoadBalancer") < actions.index("DeleteResource")
    assert [one["LoadBalancerName"] for one in elb.describe_load_balancers()["LoadBalancers"]] == ["k8s-other-vpc"]
    assert [one["TargetGroupName"] for one in elb.describe_target_groups()["TargetGroups"]] == ["k8s-other-vpc"]


def hosted_configuration(stack: seed.StackBuilder, versions: int, **of_version: str) -> Callable[[], list[int] | None]:
    """Adds CDK's `HostedConfiguration`, whose state has only the last version. The result lists the versions: `None` without the application."""
    client = stack.client("appconfig")
    application = client.create_application(Name=stack.name)["Id"]
    profile = client.create_configuration_profile(ApplicationId=application, Name="flags", LocationUri="hosted")["Id"]
    of = {"ApplicationId": application, "ConfigurationProfileId": profile}
    for _ in range(versions):
        client.create_hosted_configuration_version(**of, Content=b"{}", ContentType="application/json")
    stack.add("App", "AWS::AppConfig::Application", application, {"Name": stack.name}, by="cc-api")
    stack.add("Profile", "AWS::AppConfig::ConfigurationProfile", f"{application}|{profile}", {"ApplicationId": application, "LocationUri": "hosted"},
              needs=["App"], by="cc-api")
    stack.add("Version", "AWS::AppConfig::HostedConfigurationVersion", f"{application}|{profile}|{versions}", of, needs=["App", "Profile"],
              by="cc-api", **of_version)
    stack.write()

    def left() -> list[int] | None:
        if application not in [one["Id"] for one in client.list_applications()["Items"]]:
            return None
        return sorted(one["VersionNumber"] for one in client.list_hosted_configuration_versions(**of)["Items"])

    return left


def test_versions_that_no_state_records_need_delete_data(app: App, stack: seed.StackBuilder) -> None:
    left = hosted_configuration(stack, 3)
    assert refusals(plan(app, stack)) == {"Profile": "DataGuard"}
    assert error(app.tear_down(stack.name)) == REFUSED and left() == [1, 2, 3]
    assert outcome(app.tear_down(stack.name, deleteData=True)) == DELETED and left() is None


def test_a_retained_version_holds_its_profile_and_its_application(app: App, stack: seed.StackBuilder) -> None:
    left, mark = hosted_configuration(stack, 1, deletionPolicy="Retain"), app.emulator.mark()
    assert error(app.tear_down(stack.name, deleteData=True)) == PARTIAL
    assert left() == [1] and [call for call in app.changes(mark) if call["service"] in ("appconfig", "cloudcontrol")] == []
    stack.client("appconfig").delete_hosted_configuration_version(**stack.rows["Version"]["properties"], VersionNumber=1)
    assert outcome(app.tear_down(stack.name)) == DELETED and left() is None


def test_an_iot_policy_is_detached_with_delete_data_and_the_certificate_stays(app: App, stack: seed.StackBuilder) -> None:
    iot, policy = stack.client("iot"), stack.named("Devices")
    document = {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Action": "iot:Connect", "Resource": "*"}]}
    iot.create_policy(policyName=policy, policyDocument=json.dumps(document))
    certificate = iot.create_keys_and_certificate(setAsActive=True)
    iot.attach_policy(policyName=policy, target=certificate["certificateArn"])
    made(stack, "AWS::IoT::Policy", policy, {"PolicyName": policy}, by="cc-api")
    goes_only_with_delete_data(app, stack, certificate["certificateId"], "Policy")
    assert iot.describe_certificate(certificateId=certificate["certificateId"])["certificateDescription"]["status"] == "ACTIVE"


def test_instances_and_services_of_cloud_map_need_delete_data(app: App, stack: seed.StackBuilder) -> None:
    client, service = stack.client("servicediscovery"), stack.rows[CASES["AWS::ServiceDiscovery::Service"].make(stack)]
    space = service["properties"]["NamespaceId"]
    service["dependencies"] = [made(stack, "AWS::ServiceDiscovery::HttpNamespace", space, {"Name": stack.named("Space")})]
    by_hand = client.create_service(Name="payments", NamespaceId=space)["Service"]["Id"]
    client.register_instance(ServiceId=by_hand, InstanceId="two", Attributes={"AWS_INSTANCE_IPV4": "10.0.0.2"})
    goes_only_with_delete_data(app, stack, by_hand, "HttpNamespace")


def test_tables_in_a_namespace_need_delete_data(app: App, stack: seed.StackBuilder) -> None:
    tables, namespace = stack.client("s3tables"), stack.rows[CASES["AWS::S3Tables::Namespace"].make(stack)]
    bucket = namespace["properties"]["TableBucketARN"]
    tables.create_namespace(tableBucketARN=bucket, namespace=["stock"])
    for inside in ("sales", "stock"):
        tables.create_table(tableBucketARN=bucket, namespace=inside, name="by_hand", format="ICEBERG")
    goes_only_with_delete_data(app, stack, "by_hand", "Namespace")
    assert [one["namespace"] for one in tables.list_tables(tableBucketARN=bucket)["tables"]] == [["stock"]]


def test_the_consumers_of_a_stream_go_with_it(app: App, stack: seed.StackBuilder) -> None:
    kinesis, stream = stack.client("kinesis"), stack.physical(CASES["AWS::Kinesis::Stream"].make(stack))
    arn = kinesis.describe_stream_summary(StreamName=stream)["StreamDescriptionSummary"]["StreamARN"]
    kinesis.register_stream_consumer(StreamARN=arn, ConsumerName="of-an-application")
    stack.write()
    assert outcome(app.tear_down(stack.name)) == DELETED and stack.survivors() == []


def member(stack: seed.StackBuilder, cluster: str, name: str, **more: Any) -> dict[str, str]:
    properties = {"DBInstanceIdentifier": name, "DBClusterIdentifier": cluster, "Engine": "aurora-mysql", "DBInstanceClass": "db.t3.medium"}
    stack.client("rds").create_db_instance(**properties, **more)
    return properties


def aurora(stack: seed.StackBuilder) -> str:
    cluster = stack.physical(databases.cluster(stack, "RDS", policy="Snapshot"))
    made(stack, "AWS::RDS::DBInstance", f"{cluster}-1", member(stack, cluster, f"{cluster}-1"), deletionPolicy="Delete")
    return cluster


def test_a_reader_from_auto_scaling_goes_without_an_option(app: App, stack: seed.StackBuilder) -> None:
    cluster = aurora(stack)
    member(stack, cluster, "application-autoscaling-61aabbcc", Tags=[{"Key": "application-autoscaling:resourceId", "Value": f"cluster:{cluster}"}])
    stack.write()
    assert outcome(app.tear_down(stack.name)) == DELETED and stack.survivors() == []


def test_the_writer_of_an_express_cluster_is_deleted_without_an_option(app: App, stack: seed.StackBuilder) -> None:
    rds, cluster = stack.client("rds"), stack.named("express").lower()
    what = {"DBClusterIdentifier": cluster, "Engine": "aurora-postgresql", "WithExpressConfiguration": True}
    rds.create_db_cluster(**what)
    (writer,) = rds.describe_db_instances(DBInstanceIdentifier=f"{cluster}-instance-1")["DBInstances"]
    logical = made(stack, "AWS::RDS::DBCluster", cluster, what, deletionPolicy="Snapshot")
    stack.rows[logical]["attributes"] = {"cdkd:ExpressWriterResourceId": writer["DbiResourceId"]}
    stack.write()
    assert outcome(app.tear_down(stack.name)) == DELETED and stack.survivors() == []
    assert cluster not in str(rds.describe_db_instances()["DBInstances"])


def test_a_reader_that_a_person_added_needs_delete_data(app: App, stack: seed.StackBuilder) -> None:
    cluster = aurora(stack)
    member(stack, cluster, f"{cluster}-reports")
    goes_only_with_delete_data(app, stack, f"{cluster}-reports", "DBCluster")


def test_a_cluster_that_ebb_started_is_stopped_again_if_a_delete_fails(app: App, stack: seed.StackBuilder) -> None:
    rds, cluster = stack.client("rds"), aurora(stack)
    rds.stop_db_cluster(DBClusterIdentifier=cluster)
    stack.write()
    mark = app.emulator.mark()
    with app.emulator.hold(service="rds", action="StartDBCluster") as start:
        run = app.start({"stack": stack.name, "region": REGION, "confirm": stack.name})
        start.wait()
        app.emulator.add_faults({"service": "rds", "action": "DeleteDBCluster", "forever": True, "code": "AccessDenied", "status": 403})
    assert app.emulator.wait(run)["error"] == "Partial"
    assert [call["action"] for call in app.changes(mark) if call["action"].startswith("St")] == ["StartDBCluster", "StopDBCluster"]
    assert rds.describe_db_clusters(DBClusterIdentifier=cluster)["DBClusters"][0]["Status"] == "stopped"


def test_the_quota_must_have_room_for_all_final_snapshots(app: App, stack: seed.StackBuilder) -> None:
    rds = stack.client("rds")
    clusters = [stack.physical(databases.cluster(stack, family, policy="Snapshot")) for family in ("RDS", "Neptune")]
    seed.queue(stack, "Jobs")
    stack.write()
    old = [f"old-{n}" for n in range(len(rds.describe_db_cluster_snapshots()["DBClusterSnapshots"]), 99)]
    for snapshot in old:
        rds.create_db_cluster_snapshot(DBClusterIdentifier=clusters[0], DBClusterSnapshotIdentifier=snapshot)
    assert refusals(plan(app, stack)) == {"DBCluster": "SnapshotQuota", "DBClusterX": "SnapshotQuota"}
    assert refusals(plan(app, stack, skipFinalSnapshot=True)) == {}
    found = app.tear_down(stack.name, deleteData=True, removeProtection=True)
    assert error(found) == REFUSED and "delete 1 of the old snapshots" in message(found) and stack.survivors() == list(stack.rows)
    rds.delete_db_cluster_snapshot(DBClusterSnapshotIdentifier=old.pop())
    assert outcome(app.tear_down(stack.name)) == DELETED and stack.survivors() == []
    final = [one for one in rds.describe_db_cluster_snapshots()["DBClusterSnapshots"] if "-final-" in one["DBClusterSnapshotIdentifier"]]
    assert {one["DBClusterIdentifier"] for one in final} >= set(clusters)
    for snapshot in old:
        rds.delete_db_cluster_snapshot(DBClusterSnapshotIdentifier=snapshot)
