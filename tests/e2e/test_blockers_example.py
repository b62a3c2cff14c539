"""The example at the beginning of docs/reference/blockers.md. The commands come from the page."""

from emulator import seed
from examples import Example


def test_a_domain_that_was_added_to_a_user_pool_needs_delete_data(fast_app, tmp_path):
    portal = seed.StackBuilder(fast_app.emulator, "Portal")
    cognito = portal.client("cognito-idp")
    pool = cognito.create_user_pool(PoolName="portal")["UserPool"]["Id"]
    portal.add("Users", "AWS::Cognito::UserPool", pool, {"UserPoolName": "portal"})
    seed.queue(portal, "Jobs")
    portal.write()
    cognito.create_user_pool_domain(Domain="portal-login", UserPoolId=pool)
    with Example("docs/reference/blockers.md", fast_app, tmp_path) as example:
        refused = example.run_next()
        assert refused.code == 1 and portal.survivors() == ["Users", "Jobs"]
        assert "portal-login" in refused.out + refused.err
        assert example.run_next().code == 0 and portal.survivors() == [] and fast_app.state("Portal") is None
    assert not cognito.describe_user_pool_domain(Domain="portal-login")["DomainDescription"]
