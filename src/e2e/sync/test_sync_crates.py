"""`asaman sync --upgrade CRATE` writes a patch of Cargo.lock. Vendored crates, and those from git, can be found."""

import ast
import json

import pytest
from harness.crates import Registry
from harness.packages import built_wheel_hashes, make_wheel, read_archive
from harness.scripted import scripted_sdist

pytestmark = pytest.mark.cargo
SYNC = "asaman sync --no-install"
# The wheel holds the crates that Cargo would compile, which is quicker than compiling them.
LIST_CRATES = """import subprocess
MADE = sorted({" ".join(line.split()[:2]) for line in subprocess.check_output("cargo tree --prefix none".split(), text=True).splitlines()[1:]})"""


@pytest.fixture
def registry(project):
    with Registry() as server:
        for name in ("leaf", "other"):
            server.add(name, "1.0.0", "2025-01-01")
        server.add("small-vec", "1.0.0", "2025-01-01", {"leaf": "1"})
        project.env["CARGO_HOME"] = project.at(project.path.with_name("cargo")).write({"config.toml": server.cargo_config}).path
        yield server


def rust_package(project, name, dependencies, files=None, prepare="cargo generate-lockfile -q"):
    """An sdist with all that `prepare` makes of its manifest."""
    manifest = f'[package]\nname = "{name}"\nversion = "1.0.0"\nedition = "2021"\n[dependencies]\n{dependencies}\n'
    source = project.at(project.path.with_name(name)).write({"Cargo.toml": manifest, "src/lib.rs": ""} | (files or {}))
    source.run(prepare)
    paths = [path for path in source.path.rglob("*") if path.is_file()]
    return scripted_sdist(name, LIST_CRATES, {str(path.relative_to(source.path)): path.read_bytes() for path in paths}, ["maturin"])


def create(project, index, packages, settings=""):
    index.publish(make_wheel("maturin", "1.0", {"maturin.py": ""}), uploaded="2023-01-01T00:00:00Z")
    settings = f'index-url = "{index.url}"\n{settings}\n[sync."requirements.txt"]\nhermetic = false\n'
    project.write({"requirements.txt": index.publish(packages), "asaman.toml": settings})


def crates(project, name):
    return ast.literal_eval(read_archive(project.find_one(f"wheels/{name}-*.whl"))[f"{name}.py"].decode())


def test_only_the_named_crate_moves_in_the_wheels_that_have_it(project, index, registry):
    create(project, index, rust_package(project, "demo", 'small-vec = "1"\nother = "1"') | rust_package(project, "bystander", 'other = "1"'))
    for name, version in [("leaf", "1.1.0"), ("other", "1.1.0"), ("small-vec", "1.1.0"), ("small-vec", "2.0.0")]:
        registry.add(name, version, "2025-02-01", {"leaf": "1"} if name == "small-vec" else {})
    project.run(SYNC)
    project.commit()
    kept = built_wheel_hashes(project)["bystander-1.0-py3-none-any.whl"]

    patch = "patches/demo-1.0-small-vec-1.1.0.patch"
    project.run(f"{SYNC} --upgrade small_vec --dry-run", f"would write {patch}\n   small-vec 1.0.0 -> 1.1.0 in demo", "would build\n + demo==1.0\n")
    assert not project.run("git status --porcelain").strip()
    output = project.run(f"{SYNC} --upgrade small_vec", f"wrote {patch}", "although 2.0.0 exists", "1 built, 1 kept")
    assert "warning" not in output
    assert crates(project, "demo") == ["leaf v1.0.0", "other v1.0.0", "small-vec v1.1.0"]
    assert built_wheel_hashes(project)["bystander-1.0-py3-none-any.whl"] == kept
    assert f'patches = ["{patch}"]' in project.read("asaman.toml")
    project.run("asaman verify wheels --since HEAD; asaman affected 'small-vec<1.1'", "same    demo 1.0")


@pytest.mark.heavy
def test_an_upgrade_obeys_the_cooldown_and_the_next_one_builds_on_it(project, index, registry):
    create(project, index, rust_package(project, "demo", 'small-vec = "1"'))
    project.write({"uv.toml": 'exclude-newer = "2025-06-01T00:00:00Z"\n'})
    registry.add("leaf", "1.1.0", "2025-02-01")
    registry.add("leaf", "1.2.0", "2025-07-01")
    registry.add("small-vec", "1.1.0", "2025-02-01", {"leaf": "1.1"})
    registry.add("small-vec", "1.1.1", "2025-03-01", {"leaf": "1.1"}, yanked=True)
    registry.add("small-vec", "1.2.0", "2025-04-01", {"leaf": "1.2"})
    registry.add("small-vec", "1.3.0", "2025-07-01", {"leaf": "1.2"})
    # Even a first sync can upgrade, although no lock names the crate yet.
    project.run(f"{SYNC} --upgrade small-vec", "the crate small-vec is at 1.1.0, although 1.3.0 exists", "too recent for your cooldown")
    assert crates(project, "demo") == ["leaf v1.1.0", "small-vec v1.1.0"]

    registry.add("small-vec", "1.4.0", "2025-08-01", {"leaf": "1.2"}, rust_version="1.999")
    project.run(f"rm uv.toml; {SYNC} --upgrade small-vec", "needs a newer Rust")
    assert crates(project, "demo") == ["leaf v1.2.0", "small-vec v1.3.0"]
    project.run(f"{SYNC} --upgrade leaf; asaman verify wheels", "already has the newest release", "1 kept")
    assert len(list(project.path.glob("patches/*"))) == 2
    project.run("asaman lock requirements.txt --upgrade leaf", "does not upgrade the Rust crate leaf")


@pytest.mark.heavy
@pytest.mark.parametrize(
    ("bound", "locked", "allowed", "too_new"), [(">=0.22, <0.25", "0.22.1", "0.22.5", "0.24.0"), ("1.0.0-rc.1", "1.0.0-rc.1", "1.0.0", "1.0.1")]
)
def test_the_cooldown_leads_to_an_older_series_or_from_a_prerelease(project, index, registry, bound, locked, allowed, too_new):
    registry.add("wide", locked, "2025-01-01")
    create(project, index, rust_package(project, "demo", f'wide = "{bound}"'), 'exclude-newer = "2025-06-01"')
    registry.add("wide", allowed, "2025-02-01")
    registry.add("wide", too_new, "2025-07-01")
    project.run(f"{SYNC} --upgrade wide", f"wide {locked} -> {allowed} in demo", "too recent for your cooldown")


@pytest.mark.heavy
def test_a_source_without_a_lock_obeys_the_cooldown_and_gets_its_lock_as_a_patch(project, index, registry):
    registry.add("small-vec", "1.1.0", "2025-07-01", {"leaf": "1"})
    registry.add("leaf", "1.1.0", "2025-07-01")
    create(project, index, rust_package(project, "demo", 'small-vec = "1"', prepare="true"))
    project.write({"uv.toml": 'exclude-newer = "2025-06-01T00:00:00Z"\n'}).run(SYNC)
    assert crates(project, "demo") == ["leaf v1.0.0", "small-vec v1.0.0"]

    registry.add("small-vec", "1.0.1", "2025-05-01", {"leaf": "1"})
    registry.add("leaf", "1.0.1", "2025-05-01")
    project.run(f"{SYNC} --upgrade small-vec; asaman verify wheels")
    assert crates(project, "demo") == ["leaf v1.0.0", "small-vec v1.0.1"]
    assert "cargo-locks" not in project.read("requirements.build.toml")


@pytest.mark.heavy
def test_vendored_crates_and_those_from_git_can_be_found(project, index, registry, repository):
    fork = repository("fork").write({"Cargo.toml": '[package]\nname = "fork"\nversion = "2.0.0"\n', "src/lib.rs": ""})
    fork.commit()
    # The address must be of a well-known host. Git takes the folder in its place.
    project.env |= {"GIT_ALLOW_PROTOCOL": "file", "CARGO_NET_GIT_FETCH_WITH_CLI": "true"}
    project.run(f"git config --global --add url.file://{fork.path.parent}/.insteadOf https://codeberg.org/owner/")
    vendor = "mkdir .cargo; cargo vendor --respect-source-config > config; mv config .cargo/config.toml"
    packages = rust_package(project, "copied", 'small-vec = "1"', prepare=vendor)
    create(project, index, packages | rust_package(project, "forked", 'fork = { git = "https://codeberg.org/owner/fork" }\nleaf = "1"'))
    project.run(f"{SYNC}; asaman sbom -o sbom.json")
    purls = {component.get("purl") for component in json.loads(project.read("sbom.json"))["components"]}
    assert purls >= {"pkg:cargo/small-vec@1.0.0", "pkg:cargo/fork@2.0.0"}
    assert "forked" not in project.run("asaman affected 'small-vec<2'", "copied-1.0", code=1)
    assert "copied" not in project.run("asaman affected fork", "forked-1.0", code=1)
    project.run(f"{SYNC} --upgrade leaf", "has its own copy of it", "other crates come from git", "2 kept")

    project.run("sed -i 's/fork 2.0.0 git/fork 2.0.1 git/' requirements.build.toml; asaman verify wheels", "locked Rust crates", code=1)
    project.run("sed -i '/fork 2.0.1 git/d' requirements.build.toml; asaman verify wheels", "asaman sync --upgrade forked", code=(0, 1))
    project.run(f"{SYNC} --upgrade forked; asaman affected fork", "forked-1.0", code=1)
