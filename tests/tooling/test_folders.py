"""No script removes a folder of the user's choice, unless Ebb or Cargo has made it. Each test has a home folder of its own."""

import os
import shutil
import subprocess
import sys
import tomllib

import pytest
from scripts import ROOT, run, script

# Now, because the end-to-end tests put a cargo that refuses to build into the PATH of this process.
CARGO = shutil.which("cargo") or "cargo"
PATH = os.environ["PATH"]
VERSION = tomllib.loads((ROOT / "Cargo.toml").read_text())["workspace"]["package"]["version"]
DEFAULTS = {"CARGO_TARGET_DIR": ".cache/ebb/target", "EBB_VENV": ".cache/ebb/venv"}
# It makes environments and releases, and does nothing else.
PYTHON = """case "$1 $2" in
    "-m venv") mkdir -p "$3/bin" && [ -z "$INTERRUPTED" ] && cp "$0" "$3/bin/python" ;;
    "-B infra/package.py") mkdir -p "$3" && touch "$3/SHA256SUMS" ;;
    "-B infra/bundle.py") touch "$3/SHA256SUMS-all" ;;
esac"""


@pytest.fixture
def user(tmp_path):
    script(tmp_path / "tools/cargo", "echo cargo 9.0.0")
    own = {name: tmp_path / place for name, place in DEFAULTS.items()}
    own |= {"HOME": tmp_path, "PYTHON": script(tmp_path / "tools/chosen", PYTHON), "PATH": f"{tmp_path}/tools:{os.environ['PATH']}",
            "EBB_PROFILE": "dev", "EBB_PREBUILT": "1"}
    return lambda *command, **variables: run(*command, **{name: str(value) for name, value in (own | variables).items()})


def notes_in(folder):
    folder.mkdir(parents=True, exist_ok=True)
    (folder / ".notes").touch()
    return folder / ".notes"


def refuses(done, variable):
    return done.returncode != 0 and f"set {variable} to a folder that does not exist yet" in done.stderr


@pytest.mark.parametrize("is_environment", [False, True])
def test_setup_refuses_a_folder_without_pip_and_both_ways_out_work(user, tmp_path, is_environment):
    mine = notes_in(tmp_path / "my files").parent
    if is_environment:
        # As uv makes it.
        subprocess.run([sys.executable, "-m", "venv", "--without-pip", mine], check=True)
        (mine / "CACHEDIR.TAG").write_text("Signature: 8a477f597d28d172789f06886806bc55")
    before = set(mine.rglob("*"))
    assert refuses(user("make", "setup", EBB_VENV=mine), "EBB_VENV") and set(mine.rglob("*")) == before
    shutil.rmtree(mine)
    for venv in (tmp_path / "new", mine):
        assert user("make", "setup", EBB_VENV=venv).returncode == 0 and (venv / "installed").exists()
        assert user("make", "clean", EBB_VENV=venv).returncode == 0 and not venv.exists()


@pytest.mark.parametrize("has_pip", [False, True])
def test_an_empty_folder_or_an_environment_of_the_user_is_used_and_stays(user, tmp_path, has_pip):
    mine = tmp_path / "mine"
    mine.mkdir()
    if has_pip:
        script(mine / "bin/python", "true")
    assert user("make", "setup", EBB_VENV=mine).returncode == 0
    assert refuses(user("make", "clean", EBB_VENV=mine), "EBB_VENV")
    (mine / "bin/python").unlink()
    assert refuses(user("make", "setup", EBB_VENV=mine), "EBB_VENV") and (mine / "installed").exists()


def test_an_interrupted_environment_is_made_again(user, tmp_path):
    venv = tmp_path / "new"
    assert user("make", "setup", EBB_VENV=venv, INTERRUPTED=1).returncode != 0
    rest = notes_in(venv / "bin")
    assert user("make", "setup", EBB_VENV=venv).returncode == 0 and (venv / "bin/python").exists() and not rest.exists()


def test_the_default_places_need_no_tag(user, tmp_path):
    target, venv = (notes_in(tmp_path / place) for place in DEFAULTS.values())
    assert user("make", "setup").returncode == 0 and target.exists() and not venv.exists()
    (venv.parent / "CACHEDIR.TAG").unlink()
    for _ in range(2):
        assert user("make", "clean").returncode == 0 and list((tmp_path / ".cache/ebb").iterdir()) == []


@pytest.mark.parametrize("variable", DEFAULTS)
def test_clean_refuses_one_folder_and_removes_the_other(user, tmp_path, variable):
    mine = notes_in(tmp_path / "mine")
    (other,) = (notes_in(tmp_path / place) for name, place in DEFAULTS.items() if name != variable)
    for value in (mine.parent, mine, ""):
        assert refuses(user("make", "clean", f"{variable}={value}"), variable) and mine.exists() and not other.parent.exists()
    assert user("make", "clean", f"{variable}={tmp_path}/new").returncode == 0


def test_clean_does_not_follow_a_link_in_the_default_place(user, tmp_path):
    mine, link = notes_in(tmp_path / "mine"), tmp_path / DEFAULTS["CARGO_TARGET_DIR"]
    link.parent.mkdir(parents=True)
    link.symlink_to(mine.parent)
    assert user("make", "clean", CARGO_TARGET_DIR=f"{link}/").returncode == 0 and mine.exists() and not link.exists()


@pytest.mark.parametrize("writer", ["cargo", "ebb"])
def test_a_target_folder_is_removed_only_if_its_writer_has_created_it(user, tmp_path, writer):
    mine, new = notes_in(tmp_path / "mine"), tmp_path / "new"
    (tmp_path / "Cargo.toml").write_text('[package]\nname = "tiny"\nedition = "2024"\n[lib]\npath = "lib.rs"\n')
    (tmp_path / "lib.rs").touch()
    for target in (mine.parent, new):
        if writer == "cargo":
            done = run(CARGO, "check", "--offline", "--manifest-path", tmp_path / "Cargo.toml", CARGO_TARGET_DIR=str(target))
        else:
            done = user("infra/build", "templates", CARGO_TARGET_DIR=target)
        assert done.returncode == 0, done.stderr
    assert refuses(user("make", "clean", CARGO_TARGET_DIR=mine.parent), "CARGO_TARGET_DIR") and mine.exists()
    assert refuses(user("make", "setup", EBB_VENV=new), "EBB_VENV") and new.exists()
    assert user("make", "clean", CARGO_TARGET_DIR=new).returncode == 0 and not new.exists()


def test_a_release_replaces_only_a_release(user, tmp_path):
    target = tmp_path / "mine"
    notes = notes_in(target / f"dist/ebb-{VERSION}-dev")
    assert refuses(user("infra/build", "release", CARGO_TARGET_DIR=target), "CARGO_TARGET_DIR") and notes.exists()
    shutil.rmtree(notes.parent)
    for _ in range(2):
        assert user("infra/build", "release", CARGO_TARGET_DIR=target).returncode == 0 and not notes.exists()
        notes.touch()


def test_an_interrupted_release_is_replaced_in_a_target_folder_of_the_user(user, tmp_path):
    mine = notes_in(tmp_path / "mine")
    assert user("infra/build", "templates", CARGO_TARGET_DIR=mine.parent).returncode == 0
    rest = notes_in(mine.parent / f"dist/ebb-{VERSION}-dev")
    assert user("infra/build", "release", CARGO_TARGET_DIR=mine.parent).returncode == 0 and mine.exists() and not rest.exists()


def test_a_build_removes_only_the_zips_of_an_earlier_build(tmp_path):
    mine, earlier = tmp_path / "photos.zip", tmp_path / "worker-arm64.zip"
    mine.touch()
    earlier.touch()
    done = run(sys.executable, "-B", "infra/package.py", tmp_path)
    assert done.returncode == 1 and f"Ebb has not made {mine}. Move" in done.stderr and mine.exists() and earlier.exists()
    mine.unlink()
    assert run(sys.executable, "-B", "infra/package.py", tmp_path, PATH=PATH).returncode == 0 and not earlier.exists()


def test_the_mutants_empty_only_their_own_folder(user, tmp_path):
    target = tmp_path / "mine"
    notes = notes_in(target / "mutants/tree")
    # An unknown commit stops the program when it has its folder, before it compiles.
    mutants = (sys.executable, "-B", "tests/mutants", "--revision", "no-such-commit")
    assert refuses(user(*mutants, CARGO_TARGET_DIR=target), "CARGO_TARGET_DIR") and notes.exists()
    shutil.rmtree(target / "mutants")
    for _ in range(2):
        assert "no-such-commit" in user(*mutants, CARGO_TARGET_DIR=target).stderr and (target / "mutants/lock").exists()
