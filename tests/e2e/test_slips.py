"""A slip of the hand in a command deletes nothing. The services' APIs judge."""

from __future__ import annotations

import pytest

from emulator import seed


@pytest.fixture
def with_tables(fast_app, name):
    def make(title, *tables):
        stack = seed.StackBuilder(fast_app.emulator, name(title))
        for table in tables:
            seed.table(stack, table)
        stack.write()
        return stack

    return make


def test_a_second_id_without_a_comma_is_refused_and_with_one_it_is_retained(ebb, with_tables):
    shop = with_tables("Shop", "Orders", "Carts", "Cache")
    slip = ebb("destroy", shop.name, "--retain-resource", "Orders", "Carts", "--yes")
    assert (slip.code, shop.survivors()) == (1, ["Orders", "Carts", "Cache"])
    assert "--retain-resource Orders,Carts" in " ".join(slip.err.split())
    assert ebb("destroy", shop.name, "--retain-resource", "Orders,Carts", "--yes").code == 0
    assert shop.survivors() == ["Orders", "Carts"]


def test_stacks_after_a_list_flag_still_go(ebb, with_tables):
    first, second = with_tables("First", "Orders", "Cache"), with_tables("Second", "Orders", "Cache")
    assert ebb("destroy", "--yes", "--retain-resource", "Orders", first.name, second.name).code == 0
    assert first.survivors() == second.survivors() == ["Orders"]


def test_an_id_that_one_stack_lacks_refuses_all_of_them(ebb, with_tables):
    first, second = with_tables("First", "Orders", "Cache"), with_tables("Second", "Cache")
    refused = ebb("destroy", first.name, second.name, "--retain-resource", "Orders", "--yes")
    assert (refused.code, first.survivors(), second.survivors()) == (1, ["Orders", "Cache"], ["Cache"])
    assert second.name in refused.err
    assert ebb("destroy", second.name, "--yes").code == 0
    assert second.survivors() == []


def test_a_second_exclusion_without_a_comma_is_refused_and_with_one_it_stays(ebb, with_tables):
    demo, staging, old = (with_tables(title, "Orders") for title in ("SlipDemo", "SlipStaging", "SlipOld"))
    assert ebb("sweep", "--exclude", demo.name, staging.name, "--yes").code == 1
    assert ebb("sweep", "Slip*", "--exclude", demo.name, staging.name, "--yes").code == 1
    assert ebb("sweep", "SlipDemo*", "--exclude", demo.name, staging.name, "--yes").code == 1
    assert ebb("sweep", "Slip*", "--exclude", f"{demo.name},{staging.name}", "--yes").code == 0
    assert [stack.survivors() for stack in (demo, staging, old)] == [["Orders"], ["Orders"], []]
