"""The packages, the changelog and the installer agree on the releases."""

from __future__ import annotations

import hashlib
import json
import re
import sys
import tomllib

from app import ROOT
from changelog import NEWEST, RELEASED
from templates import Evaluated

sys.path.append(str(ROOT / "infra"))
import render
from upgrade_notice import NOTICES, entries, readable


def test_the_packages_have_the_version_of_the_changelog() -> None:
    assert tomllib.loads((ROOT / "Cargo.toml").read_text())["workspace"]["package"]["version"] == NEWEST
    assert json.loads((ROOT / "infra/cdk/package.json").read_text())["version"] == NEWEST


def test_the_page_about_upgrades_has_steps_and_a_list_for_each_release() -> None:
    page = (ROOT / "docs/upgrading.md").read_text() + (ROOT / "docs/reference/older-versions.md").read_text()
    assert re.findall(r"^## From (.+)$", page, re.MULTILINE) == RELEASED
    assert re.findall(r"^### Since (.+)$", NOTICES.read_text(), re.MULTILINE) == RELEASED[::-1]


def test_the_notices_of_0_3_0_have_the_words_that_it_has_uploaded() -> None:
    """The hash is that of the entries in docs/upgrading.md at dc5b215."""
    released = entries(NOTICES.read_text().partition("### Since 0.3.0")[0], "cfb42a1")
    assert hashlib.sha256("\n".join(released).encode()).hexdigest() == "921f4b3737fc384af03c80084ff077834f6d24bcbb5992d84f4e78fe5b938f56"


def test_the_notices_of_0_4_0_have_the_words_that_it_has_uploaded() -> None:
    """The hash is that of the list "Since 0.3.0" at 5835f0a."""
    released = entries(NOTICES.read_text().partition("### Since 0.4.0")[0], "0.3.0")
    assert hashlib.sha256("\n".join(released).encode()).hexdigest() == "bae9e1354641ec7ac65f8f84ee6fce315624458ff0db074d48f856b23ac8dc0e"


def test_the_notices_of_0_5_0_have_the_words_that_it_has_uploaded() -> None:
    """The hash is that of the list "Since 0.4.0" at f4f3730."""
    released = entries(NOTICES.read_text().partition("### Since 0.5.0")[0], "0.4.0")
    assert hashlib.sha256("\n".join(released).encode()).hexdigest() == "f4d8bc6d4af2d05f395d6b20cfecd8c283cc5da8072e9afb4405ad65c4f46988"


def test_the_notices_of_0_6_0_have_the_words_that_it_has_uploaded() -> None:
    """The hash is that of the list "Since 0.5.0" at 9f4a7f7."""
    released = entries(NOTICES.read_text().partition("### Since 0.6.0")[0], "0.5.0")
    assert hashlib.sha256("\n".join(released).encode()).hexdigest() == "8ffcc968fbd1f6658f14aeef5dcc2cbe8c1a18f8deae940268bf99b4be15a01a"


def test_the_notices_of_0_7_0_have_the_words_that_it_has_uploaded() -> None:
    """The hash is that of the list "Since 0.6.0" at c2ee4aa."""
    released = entries(NOTICES.read_text().partition("### Since 0.7.0")[0], "0.6.0")
    assert hashlib.sha256("\n".join(released).encode()).hexdigest() == "8f84be7132831f61ae36f28fa6d8bd318928fe39dc503bf9fea0658e03440cae"


def test_the_notices_of_0_8_0_have_the_words_that_it_has_uploaded() -> None:
    """The hash is that of the list "Since 0.7.0" at 9b44c52."""
    released = entries(NOTICES.read_text().partition("### Since 0.8.0")[0], "0.7.0")
    assert hashlib.sha256("\n".join(released).encode()).hexdigest() == "6202e088097d7b3989a870da934be269da6af7a0b80cec922fd19ad4ccfeac46"


def test_a_printed_notice_names_only_pages_that_exist() -> None:
    pages = re.findall(r"[\w/-]+\.md", " ".join(map(readable, entries(NOTICES.read_text(), "cfb42a1"))))
    assert pages and [page for page in pages if not (ROOT / page).exists()] == []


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
