"""What another stack needs is not deleted, and what stays, stays whole. The services' APIs judge."""

from app import error, message, outcome
from emulator import seed
from outcomes import DELETED


def test_a_network_stays_whole_for_a_function_of_another_stack(fast_app, name):
    network, prod = (seed.StackBuilder(fast_app.emulator, name(title)) for title in ("Network", "User"))
    seed.vpc_stack(network)
    seed.queue(network, "Jobs")
    (route,) = (row for row in network.rows.values() if row["resourceType"] == "AWS::EC2::Route" and "NatGatewayId" in row["properties"])
    associations = [row["properties"] for row in network.rows.values() if row["resourceType"] == "AWS::EC2::SubnetRouteTableAssociation"]
    subnet = next(one["SubnetId"] for one in associations if one["RouteTableId"] == route["properties"]["RouteTableId"])
    seed.function(prod, "Api", seed.role(prod, "Role"))
    prod.rows["Api"]["properties"]["VpcConfig"] = {"SubnetIds": [subnet]}
    network.write()
    prod.write()
    before = network.survivors()

    refused = fast_app.tear_down(network.name)
    assert error(refused) == ("FAILED", "ActiveImports") and f"Tear down {prod.name} first" in message(refused)
    assert network.survivors() == before and not refused["cause"].get("nextInputs")

    named = [logical for logical, row in network.rows.items() if row["physicalId"] == subnet]
    assert outcome(fast_app.tear_down(network.name, retainResources=named)) == DELETED
    ec2 = network.client("ec2")
    (table,) = ec2.describe_route_tables(Filters=[{"Name": "association.subnet-id", "Values": [subnet]}])["RouteTables"]
    (gateway,) = ec2.describe_nat_gateways(NatGatewayIds=[one["NatGatewayId"] for one in table["Routes"] if "NatGatewayId" in one])["NatGateways"]
    assert gateway["State"] == "available" and "Jobs" not in network.survivors()
    assert ec2.describe_internet_gateways(Filters=[{"Name": "attachment.vpc-id", "Values": [gateway["VpcId"]]}])["InternetGateways"]


def test_a_topic_with_the_subscription_of_another_stack_goes_only_if_it_is_confirmed(fast_app, name):
    news, reader = (seed.StackBuilder(fast_app.emulator, name(title)) for title in ("News", "Reader"))
    seed.subscription(news, "Subscription", seed.topic(news, "Topic"), seed.queue(news, "Inbox"))
    reader.rows = {logical: news.rows.pop(logical) | {"dependencies": []} for logical in ("Subscription", "Inbox")}
    news.write()
    reader.write()
    assert error(fast_app.tear_down(news.name)) == ("FAILED", "ActiveImports") and news.survivors() == ["Topic"]
    assert outcome(fast_app.tear_down(news.name, confirmResources=["Topic"])) == DELETED and news.survivors() == []


def test_no_handler_is_called_that_knows_a_retained_bucket_from_its_environment(fast_app, name):
    stack = seed.StackBuilder(fast_app.emulator, name("Cleaned"))
    bucket = stack.physical(seed.bucket(stack, "Photos", objects=3))
    seed.handler(stack, "Cleans", needs=["Photos"])
    stack.rows["Cleans"]["properties"]["Environment"] = {"Variables": {"BUCKET": bucket}}
    seed.custom_resource(stack, "Cleaner", "Cleans")
    seed.custom_resource(stack, "Other", seed.handler(stack))
    stack.write()
    assert outcome(fast_app.tear_down(stack.name, retainResources=["Photos"])) == DELETED
    assert stack.survivors() == ["Photos", "Cleaner"]


def test_a_retained_version_goes_with_its_function_unless_the_request_names_it(fast_app, name):
    for retained, left in (({}, []), ({"retainResources": ["Version"]}, ["Api", "Version"])):
        stack = seed.StackBuilder(fast_app.emulator, name("Versions"))
        function = stack.physical(seed.function(stack, "Api", seed.role(stack, "Role")))
        version = stack.client("lambda").publish_version(FunctionName=function)["FunctionArn"]
        stack.add("Version", "AWS::Lambda::Version", version, {"FunctionName": function}, needs=["Api"], deletionPolicy="Retain")
        stack.write()
        found = fast_app.tear_down(stack.name, **retained)
        assert outcome(found) == DELETED and found["output"]["counts"]["retained"] == len(left)
        names = [one["FunctionName"] for one in stack.client("lambda").list_functions()["Functions"]]
        assert (function in names) == bool(left)
