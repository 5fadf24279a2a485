"""Tests upgrading a Rust crate with `asaman sync --upgrade`, and tracking vendored crates and crates from git."""

import ast
import json

import pytest
from harness.crates import Registry
from harness.packages import built_wheel_hashes, make_sdist, make_wheel, read_archive
from harness.scripted import scripted_sdist

pytestmark = pytest.mark.cargo
SYNC_NO_INSTALL = "asaman sync --no-install"
# This script replaces the build of each Rust test package. It skips the slow compilation, and only records the crate list in the wheel.
# As with maturin, Cargo runs only in the hook that builds the wheel.
LIST_CRATES_SCRIPT = """import subprocess
class Crates:
    def __repr__(self):
        lines = subprocess.check_output("cargo tree --prefix none".split(), text=True).splitlines()
        return repr(sorted({" ".join(line.split()[:2]) for line in lines[1:]}))
MADE = Crates()"""


@pytest.fixture
def crate_registry(project):
    with Registry() as server:
        for name in ("leaf", "other"):
            server.add(name, "1.0.0", "2025-01-01")
        server.add("small-vec", "1.0.0", "2025-01-01", {"leaf": "1"})
        project.env["CARGO_HOME"] = project.at(project.path.with_name("cargo")).write({"config.toml": server.cargo_config}).path
        yield server


def make_rust_sdist(project, name, dependencies, files=None, prepare="cargo generate-lockfile -q"):
    """Returns the sdist of a Rust package, including the files that the `prepare` command generates, such as Cargo.lock."""
    manifest = f'[package]\nname = "{name}"\nversion = "1.0.0"\nedition = "2021"\n[dependencies]\n{dependencies}\n'
    source = project.at(project.path.with_name(name)).write({"Cargo.toml": manifest, "src/lib.rs": ""} | (files or {}))
    source.run(prepare)
    paths = [path for path in source.path.rglob("*") if path.is_file()]
    return scripted_sdist(name, LIST_CRATES_SCRIPT, {str(path.relative_to(source.path)): path.read_bytes() for path in paths}, ["maturin"])


def publish_packages_and_write_project(project, index, packages, settings=""):
    index.publish(make_wheel("maturin", "1.0", {"maturin.py": ""}), uploaded="2023-01-01T00:00:00Z")
    settings = f'index-url = "{index.url}"\n{settings}\n[sync."requirements.txt"]\nhermetic = false\n'
    project.write({"requirements.txt": index.publish(packages), "asaman.toml": settings})


def list_rust_crates_used_by_wheel(project, name):
    return ast.literal_eval(read_archive(project.find_one(f"wheels/{name}-*.whl"))[f"{name}.py"].decode())


def test_upgrading_rust_crate_rebuilds_only_wheels_that_use_that_crate(project, index, crate_registry):
    publish_packages_and_write_project(
        project, index, make_rust_sdist(project, "demo", 'small-vec = "1"\nother = "1"') | make_rust_sdist(project, "bystander", 'other = "1"')
    )
    for name, version in [("leaf", "1.1.0"), ("other", "1.1.0"), ("small-vec", "1.1.0"), ("small-vec", "2.0.0")]:
        crate_registry.add(name, version, "2025-02-01", {"leaf": "1"} if name == "small-vec" else {})
    project.run(SYNC_NO_INSTALL)
    project.commit()
    bystander_hash = built_wheel_hashes(project)["bystander-1.0-py3-none-any.whl"]

    patch = "patches/demo-1.0-small-vec-1.1.0.patch"
    project.run(
        f"{SYNC_NO_INSTALL} --upgrade small_vec --dry-run", f"would write {patch}\n   small-vec 1.0.0 -> 1.1.0 in demo", "would build\n + demo==1.0\n"
    )
    assert not project.run("git status --porcelain").strip()
    output = project.run(f"{SYNC_NO_INSTALL} --upgrade small_vec", f"wrote {patch}", "although 2.0.0 exists", "1 built, 1 kept")
    assert "warning" not in output
    assert list_rust_crates_used_by_wheel(project, "demo") == ["leaf v1.0.0", "other v1.0.0", "small-vec v1.1.0"]
    assert built_wheel_hashes(project)["bystander-1.0-py3-none-any.whl"] == bystander_hash
    assert f'patches = ["{patch}"]' in project.read("asaman.toml")
    project.run("asaman verify wheels --since HEAD; asaman affected 'small-vec<1.1'", "same    demo 1.0")


def test_fix_patches_cargo_lock_that_lacks_a_crate_and_keeps_the_locked_ones(project, index, crate_registry):
    prepare = """cargo generate-lockfile -q; echo 'other = "1"' >> Cargo.toml"""
    publish_packages_and_write_project(project, index, make_rust_sdist(project, "demo", 'leaf = "1"', prepare=prepare))
    crate_registry.add("leaf", "1.1.0", "2025-02-01")
    project.write({"verified-requirements.txt": ""})  # A first sync would apply the fix by itself.
    assert "allow-network" not in project.run(SYNC_NO_INSTALL, "its Cargo.lock is out of date", "`asaman sync --fix`", code=1)

    project.run(f"{SYNC_NO_INSTALL} --fix; asaman verify wheels", "wrote patches/demo-1.0-crates.patch", "same    demo 1.0")
    assert list_rust_crates_used_by_wheel(project, "demo") == ["leaf v1.0.0", "other v1.0.0"]


@pytest.mark.heavy
def test_repeated_rust_crate_upgrades_each_pick_newest_allowed_version(project, index, crate_registry):
    publish_packages_and_write_project(project, index, make_rust_sdist(project, "demo", 'small-vec = "1"'))
    project.write({"uv.toml": 'exclude-newer = "2025-06-01T00:00:00Z"\n'})
    crate_registry.add("leaf", "1.1.0", "2025-02-01")
    crate_registry.add("leaf", "1.2.0", "2025-07-01")
    crate_registry.add("small-vec", "1.1.0", "2025-02-01", {"leaf": "1.1"})
    crate_registry.add("small-vec", "1.1.1", "2025-03-01", {"leaf": "1.1"}, yanked=True)
    crate_registry.add("small-vec", "1.2.0", "2025-04-01", {"leaf": "1.2"})
    crate_registry.add("small-vec", "1.3.0", "2025-07-01", {"leaf": "1.2"})
    # --upgrade must work even on the first sync, when no crate version is locked yet.
    project.run(f"{SYNC_NO_INSTALL} --upgrade small-vec", "the crate small-vec is at 1.1.0, although 1.3.0 exists", "too recent for your cooldown")
    assert list_rust_crates_used_by_wheel(project, "demo") == ["leaf v1.1.0", "small-vec v1.1.0"]

    crate_registry.add("small-vec", "1.4.0", "2025-08-01", {"leaf": "1.2"}, rust_version="1.999")
    project.run(f"rm uv.toml; {SYNC_NO_INSTALL} --upgrade small-vec", "needs a newer Rust")
    assert list_rust_crates_used_by_wheel(project, "demo") == ["leaf v1.2.0", "small-vec v1.3.0"]
    project.run(f"{SYNC_NO_INSTALL} --upgrade leaf; asaman verify wheels", "already has the newest release", "1 kept")
    assert len(list(project.path.glob("patches/*"))) == 2
    project.run("asaman lock requirements.txt --upgrade leaf", "does not upgrade the Rust crate leaf")


@pytest.mark.heavy
@pytest.mark.parametrize(
    ("bound", "locked", "allowed", "too_new"), [(">=0.22, <0.25", "0.22.1", "0.22.5", "0.24.0"), ("1.0.0-rc.1", "1.0.0-rc.1", "1.0.0", "1.0.1")]
)
def test_rust_crate_upgrade_skips_versions_published_after_exclude_newer_date(project, index, crate_registry, bound, locked, allowed, too_new):
    crate_registry.add("wide", locked, "2025-01-01")
    publish_packages_and_write_project(project, index, make_rust_sdist(project, "demo", f'wide = "{bound}"'), 'exclude-newer = "2025-06-01"')
    crate_registry.add("wide", allowed, "2025-02-01")
    crate_registry.add("wide", too_new, "2025-07-01")
    project.run(f"{SYNC_NO_INSTALL} --upgrade wide", f"wide {locked} -> {allowed} in demo", "too recent for your cooldown")


def test_rust_sdist_without_cargo_lock_uses_only_crates_older_than_exclude_newer_date(project, index, crate_registry):
    crate_registry.add("small-vec", "1.1.0", "2025-07-01", {"leaf": "1"})
    crate_registry.add("leaf", "1.1.0", "2025-07-01")
    publish_packages_and_write_project(project, index, make_rust_sdist(project, "demo", 'small-vec = "1"', prepare="true"))
    project.write({"uv.toml": 'exclude-newer = "2025-06-01T00:00:00Z"\n'}).run(SYNC_NO_INSTALL)
    assert list_rust_crates_used_by_wheel(project, "demo") == ["leaf v1.0.0", "small-vec v1.0.0"]

    crate_registry.add("small-vec", "1.0.1", "2025-05-01", {"leaf": "1"})
    crate_registry.add("leaf", "1.0.1", "2025-05-01")
    project.run(f"{SYNC_NO_INSTALL} --upgrade small-vec; asaman verify wheels")
    assert list_rust_crates_used_by_wheel(project, "demo") == ["leaf v1.0.0", "small-vec v1.0.1"]
    assert "cargo-locks" not in project.read("requirements.build.toml")


def test_sbom_lists_rust_crates_that_are_vendored_or_come_from_git(project, index, crate_registry, repository):
    fork = repository("fork").write({"Cargo.toml": '[package]\nname = "fork"\nversion = "2.0.0"\n', "src/lib.rs": ""})
    fork.commit()
    # asaman accepts git dependencies of crates only from well-known hosts. So use a codeberg.org URL, and have git redirect it to a local path.
    project.env |= {"GIT_ALLOW_PROTOCOL": "file", "CARGO_NET_GIT_FETCH_WITH_CLI": "true"}
    project.run(f"git config --global --add url.file://{fork.path.parent}/.insteadOf https://codeberg.org/owner/")
    vendor_command = "mkdir .cargo; cargo vendor --respect-source-config > config; mv config .cargo/config.toml"
    packages = make_rust_sdist(project, "copied", 'small-vec = "1"', prepare=vendor_command)
    publish_packages_and_write_project(
        project, index, packages | make_rust_sdist(project, "forked", 'fork = { git = "https://codeberg.org/owner/fork" }\nleaf = "1"')
    )
    project.run(f"{SYNC_NO_INSTALL}; asaman sbom -o sbom.json")
    purls = {component.get("purl") for component in json.loads(project.read("sbom.json"))["components"]}
    assert purls >= {"pkg:cargo/small-vec@1.0.0", "pkg:cargo/fork@2.0.0"}
    assert "forked" not in project.run("asaman affected 'small-vec<2'", "copied-1.0", code=1)
    assert "copied" not in project.run("asaman affected fork", "forked-1.0", code=1)
    project.run(f"{SYNC_NO_INSTALL} --upgrade leaf", "has its own copy of it", "other crates come from git", "2 kept")

    project.run("sed -i 's/fork 2.0.0 git/fork 2.0.1 git/' requirements.build.toml; asaman verify wheels", "locked Rust crates", code=1)
    project.run("sed -i '/fork 2.0.1 git/d' requirements.build.toml; asaman verify wheels", "asaman sync --upgrade forked", code=(0, 1))
    project.run(f"{SYNC_NO_INSTALL} --upgrade forked; asaman affected fork", "forked-1.0", code=1)


@pytest.mark.heavy
@pytest.mark.conda
def test_build_script_that_runs_cargo_itself_gets_rust_and_its_crates(project):
    script = (
        "import subprocess, setuptools\n"
        'subprocess.run(["cargo", "run", "--quiet"], stdout=open("demo.py", "w"), check=True)\n'
        'setuptools.setup(name="demo", version="1.0", py_modules=["demo"])\n'
    )
    manifest = '[package]\nname = "demo"\nversion = "1.0.0"\nedition = "2021"\n[dependencies]\nitoa = "=1.0.11"\n'
    main = 'fn main() { println!("answer = {}", itoa::Buffer::new().format(42)); }'
    ((name, content),) = make_sdist("demo", "1.0", {"setup.py": script, "Cargo.toml": manifest, "src/main.rs": main}).items()
    project.write({name: content, "requirements.txt": f"./{name}\n"})

    project.run("asaman build --hermetic --no-hash requirements.txt")

    assert read_archive(project.find_one("wheels/demo-*.whl"))["demo.py"] == b"answer = 42\n"
