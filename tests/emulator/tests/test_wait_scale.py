"""The duration of a Wait state under a wait scale."""

import pytest

from emulator.wait_scale import scaled


@pytest.mark.parametrize(("looping", "lasts"), [(0, 2.4), (4, 2.4), (60, 30), (1000, 120)])
def test_a_loop_slows_down_to_its_real_wait(looping, lasts):
    assert scaled(120, 0.02, looping) == pytest.approx(lasts)


@pytest.mark.parametrize(("seconds", "lasts"), [(0, 0), (1, 1), (5, 1)])
def test_a_short_wait_does_not_spin(seconds, lasts):
    assert scaled(seconds, 0.02, 0) == lasts


@pytest.mark.parametrize("looping", [0, 1000])
def test_without_a_scale_a_wait_has_its_real_time(looping):
    assert scaled(120, 1, looping) == 120
