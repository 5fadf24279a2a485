"""Crates from git come by their locked commit. Without a lock, the day of the upload chooses the versions."""

import pytest
from harness import CHECKOUT
from harness.crates import Registry
from harness.packages import IN_TREE_BACKEND, format_metadata, make_sdist, read_archive
from harness.project import Project, wrapped_text

pytestmark = [pytest.mark.cargo, pytest.mark.heavy]
WHEEL = "tool-1.0-py3-none-linux_x86_64.whl"
BACKEND = (CHECKOUT / "src/test/python/steered_backend.py").read_text() + f"""
def build_wheel(folder, *_, **__):
    assert os.system("cargo build --release") == 0
    files = {{"tool.so": next(pathlib.Path("target").rglob("libtool.so")).read_bytes(), INFO + "METADATA": {format_metadata("tool", "1.0").encode()!r},
             INFO + "WHEEL": b"Wheel-Version: 1.0\\nRoot-Is-Purelib: false\\nTag: py3-none-linux_x86_64\\n"}}
    write(pathlib.Path(folder, "{WHEEL}"), {{name: (content, 0o100644, 3) for name, content in files.items()}})
    return "{WHEEL}"
"""
# The large table keeps symbols off the last page of code, which the proof would refuse.
LIBRARY = """#![no_std]
#[panic_handler] fn stop(_: &core::panic::PanicInfo) -> ! { loop {} }
#[no_mangle] pub static mut TABLE: [usize; 1024] = [1; 1024];
#[no_mangle] pub extern "C" fn word() -> *const u8 { helper::word() }
"""
HELPER = '#![no_std] pub fn word() -> *const u8 { concat!("%s ", file!()).as_ptr() }'
VERIFY = "verify requirements.txt --machine-code --require equivalent -v"


def tool(dependencies):
    manifest = '[package]\nname = "tool"\nversion = "1.0.0"\nedition = "2021"\n[lib]\ncrate-type = ["cdylib"]\n'
    manifest += f'[profile.release]\npanic = "abort"\nlto = true\n[dependencies]\n{dependencies}\n'
    return {"backend.py": BACKEND, "src/lib.rs": LIBRARY, "pyproject.toml": IN_TREE_BACKEND.replace("[]", '["maturin"]'), "Cargo.toml": manifest}


def publish(project, source):
    """The folder `files` gets this source, and the wheel that Cargo builds in the folder `publisher`."""
    project.write({"requirements.txt": "-f files\ntool==1.0\n"}).at("files").write(make_sdist("tool", "1.0", source))
    publisher = project.at("publisher", RUSTFLAGS=f"--remap-path-prefix={project.env['CARGO_HOME']}=/root/.cargo")
    publisher.run(["python3", "-c", "import backend; backend.build_wheel('../files')"])


@pytest.fixture(scope="module")
def workspace(workspace, shared):
    """Cargo has a registry in which version 1.0.0 of a crate is of January 2025, 1.0.1 of February, and so on."""
    with Registry() as registry:
        # The last release of `other` is too new for any upload here, so it must not choose the version of `helper`.
        for name, patch, needs in [*(("helper", patch, {}) for patch in range(4)), ("other", 0, {}), ("other", 3, {"helper": "=1.0.0"})]:
            registry.add(name, f"1.0.{patch}", f"2025-0{patch + 1}-01", needs, HELPER % patch)
        config = "net.git-fetch-with-cli = true\n" + registry.cargo_config
        yield workspace.write({"cargo/config.toml": config}).at(CARGO_HOME=workspace / "cargo", XDG_CACHE_HOME=shared.conda_cache)


def test_a_crate_from_git_has_its_locked_commit_and_is_proven(project, asaman, repository):
    fork = repository("fork")
    # The address must be of a well-known host. Git takes the folder in its place.
    project.env["GIT_ALLOW_PROTOCOL"] = "file"
    project.run(f"git config --global --add url.file://{fork.path.parent}/.insteadOf https://codeberg.org/owner/")
    fork.write({
        "Cargo.toml": '[workspace]\nmembers = ["all/*"]\n[workspace.package]\nversion = "2.0.0"\n',
        "all/a/Cargo.toml": '[package]\nname = "fork"\nversion.workspace = true\n[dependencies]\nhelper = "1"\n',
        "all/a/src/lib.rs": HELPER % "locked",
    }).commit()
    source = tool('helper = { package = "fork", git = "https://codeberg.org/owner/fork", branch = "main" }')
    project.at("publisher").write(source).run("cargo generate-lockfile -q")
    fork.write({"all/a/src/lib.rs": HELPER % "later"}).commit()
    publish(project, source | {"Cargo.lock": project.read("publisher/Cargo.lock")})
    asaman("build files/tool-1.0.tar.gz -o built")
    assert b"locked /" in read_archive(project / "built" / WHEEL)["tool.so"]
    asaman(VERIFY)


@pytest.mark.parametrize(
    "version, code, text",
    [("1.0.2", 0, "Cargo chose helper-1.0.2"), ("1.0.1", 0, "Cargo chose helper-1.0.1"), ("1.0.0", 1, "at upload time: helper 1.0.0")],
)
def test_without_a_lock_only_the_versions_of_the_uploads_day_and_the_day_before_pass(project, asaman, version, code, text):
    source = tool('helper = "1"\nother = "1"')
    publisher = project.at("publisher").write(source)
    publisher.run(f"cargo generate-lockfile -q; cargo update -q other --precise 1.0.0; cargo update -q helper --precise {version}")
    publish(project, source)
    asaman(f"{VERIFY} --exclude-newer 2025-03-01T12:00:00Z", wrapped_text(text), code=code)


def verify_from_bundle(project: Project, source: dict[str, str]) -> str:
    settings = 'no-hash = true\n[sync."requirements.txt"]\nhermetic = false\n'
    project.write(make_sdist("tool", "1.0", source) | {"requirements.txt": "./tool-1.0.tar.gz\n", "asaman.toml": settings})
    project.run("asaman sync --no-install; asaman bundle")
    return project.run("unshare --map-current-user --net asaman verify wheels --bundle bundle.tar --cache-dir ../empty", "1 of 1 wheel matches")


def test_a_bundle_has_the_crates_of_a_cargo_lock_also_from_git(project, repository):
    fork = repository("fork")
    project.env["GIT_ALLOW_PROTOCOL"] = "file"
    project.run(f"git config --global --add url.file://{fork.path.parent}/.insteadOf https://codeberg.org/owner/")
    fork.write({"Cargo.toml": '[package]\nname = "fork"\nversion = "2.0.0"\n', "src/lib.rs": HELPER % "fork"}).commit()
    source = tool('helper = { package = "fork", git = "https://codeberg.org/owner/fork" }')
    project.at("publisher").write(source).run("cargo generate-lockfile -q")
    assert "Cargo.lock" not in verify_from_bundle(project, source | {"Cargo.lock": project.read("publisher/Cargo.lock")})


def test_nothing_confirms_the_crates_of_a_generated_cargo_lock_offline(project):
    assert wrapped_text("without a Cargo.lock are the published ones: tool 1.0").search(verify_from_bundle(project, tool('helper = "1"')))
