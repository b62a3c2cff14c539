"""The packages, the changelog and the installer agree on the releases."""

from __future__ import annotations

import json
import re
import sys
import tomllib

from app import ROOT
from changelog import CHANGELOG, NEWEST
from templates import Evaluated

sys.path.append(str(ROOT / "infra"))
import render
from upgrade_steps import steps_in


def test_the_packages_have_the_version_of_the_changelog() -> None:
    assert tomllib.loads((ROOT / "Cargo.toml").read_text())["workspace"]["package"]["version"] == NEWEST
    for name in ("package.json", "package-lock.json"):
        assert json.loads((ROOT / "infra/cdk" / name).read_text())["version"] == NEWEST


def test_the_steps_of_a_version_end_at_its_next_heading_and_have_no_links() -> None:
    changelog = ("# Changelog\n\n## 3.0.0\n\n### Other changes\n\n- no\n\n"
                 "## 2.0.0\n\nNo.\n\n### Upgrade steps\n\n- Read [this](docs/a.md#b).\n\n#### More\n\n- See [below](#c).\n\n### Other\n\n- no\n\n"
                 "## 1.0.0\n\n### Upgrade steps\n\n- One.\n\n## 0.1.0\n\n- no\n")
    assert steps_in(changelog) == {"2.0.0": ["- Read this (docs/a.md).", "#### More", "- See below."], "1.0.0": ["- One."]}


def test_the_installer_finds_every_list_of_steps_in_the_changelog() -> None:
    assert len(steps_in(CHANGELOG)) == len(re.findall(r"^#+ *upgrade", CHANGELOG, re.MULTILINE | re.IGNORECASE)) > 0


def test_an_installation_says_its_version() -> None:
    assert Evaluated(render.render("template.yaml")).outputs()["EbbVersion"] == NEWEST


def test_the_generated_files_fit_their_sources() -> None:
    assert render.outdated() == [], "run `make templates`"


def test_an_update_replaces_none_of_the_policies_of_a_target_role() -> None:
    """These are the logical IDs and names that they have in 0.9.0."""
    role = Evaluated(render.render("target-role.yaml"))
    assert {key: role.name(key) for key in role.policies_of("TargetRole")} == {
        "DeleteAnalyticsPolicy": "ebb-target-delete-analytics",
        "DeleteApplicationsPolicy": "ebb-target-delete-applications",
        "DeleteComputePolicy": "ebb-target-delete-compute",
    }
