"""Tests how asaman selects Rust crate versions: from Cargo.lock if there is one, or else by the wheel's upload date."""

import pytest
from harness import CHECKOUT
from harness.crates import Registry
from harness.packages import IN_TREE_BACKEND, format_metadata, make_sdist, read_archive
from harness.project import Project, offline_command, wrapped_text

pytestmark = [pytest.mark.cargo]
WHEEL = "tool-1.0-py3-none-linux_x86_64.whl"
METADATA = format_metadata("tool", "1.0").encode()
BACKEND = (CHECKOUT / "src/test/python/steered_backend.py").read_text() + f"""
def build_wheel(folder, *_, **__):
    assert os.system("cargo build --release") == 0
    files = {{"tool.so": next(pathlib.Path("target").rglob("libtool.so")).read_bytes(), INFO + "METADATA": {METADATA!r},
             INFO + "WHEEL": b"Wheel-Version: 1.0\\nRoot-Is-Purelib: false\\nTag: py3-none-linux_x86_64\\n"}}
    write(pathlib.Path(folder, "{WHEEL}"), {{name: (content, 0o100644, 3) for name, content in files.items()}})
    return "{WHEEL}"
"""
# The Rust array `TABLE` below is only padding. Without it, the library's symbol table would share a memory page with executable code,
# and `asaman verify --machine-code` would reject the library.
TOOL_CRATE_SOURCE = """#![no_std]
#[panic_handler] fn stop(_: &core::panic::PanicInfo) -> ! { loop {} }
#[no_mangle] pub static mut TABLE: [usize; 1024] = [1; 1024];
#[no_mangle] pub extern "C" fn word() -> *const u8 { helper::word() }
"""
HELPER_CRATE_TEMPLATE = '#![no_std] pub fn word() -> *const u8 { concat!("%s ", file!()).as_ptr() }'
VERIFY_MACHINE_CODE = "verify requirements.txt --machine-code --require equivalent -v"


def make_rust_source_files(dependencies):
    """Returns the source files of a Python package written in Rust. `dependencies` is the text of its [dependencies] table in Cargo.toml."""
    manifest = '[package]\nname = "tool"\nversion = "1.0.0"\nedition = "2021"\n[lib]\ncrate-type = ["cdylib"]\n'
    manifest += f'[profile.release]\npanic = "abort"\nlto = true\n[dependencies]\n{dependencies}\n'
    return {
        "backend.py": BACKEND,
        "src/lib.rs": TOOL_CRATE_SOURCE,
        "pyproject.toml": IN_TREE_BACKEND.replace("[]", '["maturin"]'),
        "Cargo.toml": manifest,
    }


def write_sdist_and_cargo_built_wheel(project, source):
    """Simulates a published package: writes an sdist of `source` to files/, next to a wheel that is built with Cargo and without asaman."""
    project.write({"requirements.txt": "-f files\ntool==1.0\n"}).at("files").write(make_sdist("tool", "1.0", source))
    publisher = project.at("publisher", RUSTFLAGS=f"--remap-path-prefix={project.env['CARGO_HOME']}=/root/.cargo")
    publisher.run(["python3", "-c", "import backend; backend.build_wheel('../files')"])


@pytest.fixture(scope="module")
def workspace(workspace, shared):
    """Adds a local Cargo registry to `workspace`. Each crate's version 1.0.0 dates from January 2025, 1.0.1 from February, and so on."""
    with Registry() as registry:
        # The crate `other` 1.0.3 would force an old version of the crate `helper`. It is newer than the wheels, so asaman must ignore it.
        for name, patch, dependencies in [*(("helper", patch, {}) for patch in range(4)), ("other", 0, {}), ("other", 3, {"helper": "=1.0.0"})]:
            registry.add(name, f"1.0.{patch}", f"2025-0{patch + 1}-01", dependencies, HELPER_CRATE_TEMPLATE % patch)
        config = "net.git-fetch-with-cli = true\n" + registry.cargo_config
        yield workspace.write({"cargo/config.toml": config}).at(CARGO_HOME=workspace / "cargo", XDG_CACHE_HOME=shared.conda_cache)


def test_crate_from_git_is_built_at_commit_pinned_in_cargo_lock(project, asaman, repository):
    fork = repository("fork")
    # asaman fetches a crate's git repository only from well-known hosts. So the test uses a codeberg.org URL, which git redirects to a local path.
    project.env["GIT_ALLOW_PROTOCOL"] = "file"
    project.run(f"git config --global --add url.file://{fork.path.parent}/.insteadOf https://codeberg.org/owner/")
    fork.write({
        "Cargo.toml": '[workspace]\nmembers = ["all/*"]\n[workspace.package]\nversion = "2.0.0"\n',
        "all/a/Cargo.toml": '[package]\nname = "fork"\nversion.workspace = true\n[dependencies]\nhelper = "1"\n',
        "all/a/src/lib.rs": HELPER_CRATE_TEMPLATE % "locked",
    }).commit()
    source = make_rust_source_files('helper = { package = "fork", git = "https://codeberg.org/owner/fork", branch = "main" }')
    project.at("publisher").write(source).run("cargo generate-lockfile -q")
    fork.write({"all/a/src/lib.rs": HELPER_CRATE_TEMPLATE % "later"}).commit()
    write_sdist_and_cargo_built_wheel(project, source | {"Cargo.lock": project.read("publisher/Cargo.lock")})
    asaman("build files/tool-1.0.tar.gz -o built")
    assert b"locked /" in read_archive(project / "built" / WHEEL)["tool.so"]
    asaman(VERIFY_MACHINE_CODE)


@pytest.mark.parametrize(
    "version, code, text",
    [("1.0.2", 0, "Cargo chose helper-1.0.2"), ("1.0.1", 0, "Cargo chose helper-1.0.1"), ("1.0.0", 1, "at upload time: helper 1.0.0")],
)
def test_verify_rejects_outdated_crate_version_if_sdist_has_no_cargo_lock(project, asaman, version, code, text):
    source = make_rust_source_files('helper = "1"\nother = "1"')
    publisher = project.at("publisher").write(source)
    publisher.run(f"cargo generate-lockfile -q; cargo update -q other --precise 1.0.0; cargo update -q helper --precise {version}")
    write_sdist_and_cargo_built_wheel(project, source)
    asaman(f"{VERIFY_MACHINE_CODE} --exclude-newer 2025-03-01T12:00:00Z", wrapped_text(text), code=code)


def build_wheel_then_verify_it_offline(project: Project, source: dict[str, str]) -> str:
    settings = 'no-hash = true\n[sync."requirements.txt"]\nhermetic = false\n'
    project.write(make_sdist("tool", "1.0", source) | {"requirements.txt": "./tool-1.0.tar.gz\n", "asaman.toml": settings})
    project.run("asaman sync --no-install; asaman bundle; mv bundle.tar ..")
    return project.run(offline_command("verify wheels"), "1 of 1 wheel matches")


@pytest.mark.heavy
def test_offline_bundle_includes_git_crates_from_cargo_lock(project, repository):
    fork = repository("fork")
    project.env["GIT_ALLOW_PROTOCOL"] = "file"
    project.run(f"git config --global --add url.file://{fork.path.parent}/.insteadOf https://codeberg.org/owner/")
    fork.write({"Cargo.toml": '[package]\nname = "fork"\nversion = "2.0.0"\n', "src/lib.rs": HELPER_CRATE_TEMPLATE % "fork"}).commit()
    source = make_rust_source_files('helper = { package = "fork", git = "https://codeberg.org/owner/fork" }')
    project.at("publisher").write(source).run("cargo generate-lockfile -q")
    assert "Cargo.lock" not in build_wheel_then_verify_it_offline(project, source | {"Cargo.lock": project.read("publisher/Cargo.lock")})


def test_offline_verify_warns_that_crates_are_unchecked_if_sdist_has_no_cargo_lock(project):
    assert wrapped_text("without a Cargo.lock are the published ones: tool 1.0").search(
        build_wheel_then_verify_it_offline(project, make_rust_source_files('helper = "1"'))
    )
