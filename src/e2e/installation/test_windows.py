"""Tests the installed asaman wheel under Wine, with Windows builds of Python, uv and Java."""

import os
import re
import shlex
import shutil
import zipfile

import pytest
from harness.packages import example_pins, file_hashes, format_metadata, read_archive
from harness.project import Project, wrapped_text
from installation.emulation import (
    NETWORK_ENV,
    PACKAGES_FLAGGED_BY_VERIFY,
    WEB_APP_REQUIREMENTS,
    assert_expected_findings_in_verify_report,
    collect_asaman_and_dependency_wheels,
    extract_debian_packages,
)
from installation.installations import EXAMPLE_REQUIREMENTS

pytestmark = [pytest.mark.mmdebstrap, pytest.mark.micromamba, pytest.mark.x86_64, pytest.mark.slow, pytest.mark.heavy, pytest.mark.empty_cache]

# Wine runs in a Debian container, which needs these files from the host. Wine reads its trusted certificates from ca-certificates.crt.
HOST_FILES = ("/etc/passwd", "/etc/hosts", "/etc/resolv.conf", "/etc/ssl/certs/ca-certificates.crt")
RUN_IN_DEBIAN = 'bwrap --bind ~/debian / --dev-bind /dev /dev --bind /proc /proc --bind /sys /sys --bind ~ ~ --chdir "$PWD"'
RUN_IN_DEBIAN += "".join(f" --ro-bind {file} {file}" for file in HOST_FILES)
CONTENT_STORE_GLOB = "prefix/drive_c/users/*/AppData/Local/asaman/cas"
IDNA_WHEEL = "idna-3.10-py3-none-any.whl"
BACKENDS = {"flit_core.buildapi": "flit_core==3.12.0", "hatchling.build": "hatchling==1.27.0", "setuptools.build_meta": "setuptools==80.9.0"}
BUILD_DEMO = "build demo-1.0.tar.gz --exclude-newer 2026-12-01"


def quote_wine_path(path):
    """Returns the path as a Windows path on Wine's drive Z:, quoted for the shell."""
    return shlex.quote("Z:" + str(path).replace("/", "\\"))


def to_crlf(text):
    return text.replace("\n", "\r\n")


@pytest.fixture(scope="module")
def wine_installation(workspace, shared):
    """Installs the asaman wheel with uv in a new Wine prefix, and returns the home directory.

    In commands run from that directory, `asaman`, `asaman-generate` and `uv` are the Windows programs. Git for Windows is not installed.
    """
    root = extract_debian_packages(workspace.at("debian"), "trixie", "wine,wine64,libgnutls30t64,libc-bin,base-files")
    # Write the "Wine builtin DLL" signature into zlib1.dll. Debian's libwine install script normally does this, but it was not run.
    zlib = (root / "usr/x86_64-w64-mingw32/lib/zlib1.dll").read_bytes()
    root.write({"usr/lib/x86_64-linux-gnu/wine/x86_64-windows/zlib1.dll": zlib[:64] + b"Wine builtin DLL" + bytes(16) + zlib[96:]})
    shared.directory.run(f"micromamba create -q -y --no-pyc -p {workspace}/python --platform win-64 -c conda-forge python=3.11")
    # Delete the `lib` directory that micromamba creates for pip, because case-insensitive Wine would confuse it with Python's `Lib`.
    shutil.rmtree(workspace / "python/lib", ignore_errors=True)
    wheel = collect_asaman_and_dependency_wheels(shared, workspace, "win_amd64")
    uv_members = read_archive(workspace.find_one("wheels/uv-*.whl"))
    workspace.write({"uv.exe": next(uv_members[name] for name in uv_members if name.endswith("/uv.exe"))})

    commands = {"wine": "wine64", "wineserver": "wineserver64", "uv": f"wine64 {quote_wine_path(workspace / 'uv.exe')}"}
    commands |= {name: f"wine64 {quote_wine_path(workspace / 'bin' / name)}.exe" for name in ("asaman", "asaman-generate")}
    workspace.write({f"commands/{name}": f'#!/bin/sh\nexec {RUN_IN_DEBIAN} /usr/lib/wine/{line} "$@"\n' for name, line in commands.items()})
    wine = Project(workspace, NETWORK_ENV | {"PATH": f"{workspace}/commands:{os.defpath}", "LC_ALL": "C.UTF-8", "HOME": workspace})
    wine.env |= {"WINEPREFIX": wine / "prefix", "WINEDEBUG": "-all", "WINEDLLOVERRIDES": "mscoree,mshtml=", "UV_PYTHON_DOWNLOADS": "never"}
    wine.run("chmod +x commands/*; mkdir prefix; wineserver -p600")
    try:
        wine.run("wine wineboot -i")
        options = f"--python {quote_wine_path(wine / 'python/python.exe')} --no-index --find-links {quote_wine_path(wheel.parent)}"
        wine.run(f"UV_TOOL_BIN_DIR={quote_wine_path(wine / 'bin')} uv tool install {options} {quote_wine_path(wheel)}'[java]'")
        yield wine
    finally:
        wine.run("wineserver -k; wineserver -w")  # This stops only the Wine server and the programs of this prefix.


@pytest.fixture
def wine_project(wine_installation, project):
    """Returns the test's project directory, with an environment in which commands run under Wine."""
    return wine_installation.at(project)


@pytest.fixture(scope="module")
def project_built_on_windows(wine_installation, pytestconfig):
    """Runs `asaman build` under Wine, and returns the directory with the resulting `wheels` and `log`.

    The packages cover several build backends; --long builds all of examples/requirements.txt.
    The command exits with 1, because asaman cannot build markupsafe's C extension on Windows.
    """
    pins = EXAMPLE_REQUIREMENTS if pytestconfig.option.long else example_pins("six", "idna", "attrs", "backoff", "typer", "markupsafe")
    folder = wine_installation.at("built").write({"requirements.txt": to_crlf(pins)})
    return folder.write({"log": folder.run(f"asaman build {quote_wine_path(folder / 'requirements.txt')} --sandbox none", code=1)})


def make_pyproject(backend):
    build_system = f'[build-system]\nrequires = ["{BACKENDS[backend]}"]\nbuild-backend = "{backend}"\n'
    return {"pyproject.toml": '[project]\nname = "demo"\nversion = "1.0"\ndescription = "Größe ✓"\n' + build_system}


def create_sdist_with_script_and_symlink(project, files):
    """Creates demo-1.0.tar.gz from the given files, plus an executable script, a symlink and a batch file with CRLF line endings."""
    source = project.at("demo-1.0").write(files | {"PKG-INFO": format_metadata("demo", "1.0"), "MANIFEST.in": "graft demo\n"})
    source.at("demo").write({"__init__.py": "", "run.sh": "echo\n", "run.bat": "echo\r\n"}).run("chmod +x run.sh; ln -s run.sh link.sh")
    project.run("tar --remove-files --sort=name -czf demo-1.0.tar.gz demo-1.0")


def create_long_non_ascii_directory(project):
    return project.at(project / "проект ✓ 100%" / ("long " * 30).strip() / ("path " * 30).strip())


def test_version_option_prints_only_version_on_windows(wine_project):
    # Ignore Java's warning about a process affinity call that Wine does not implement.
    assert re.fullmatch(r"asaman [\d.]+\n", re.sub(r".*process group affinity failed.*\n", "", wine_project.run("asaman --version")))


def test_verify_flags_same_packages_on_windows_as_on_linux(wine_project, wine_installation):
    folder = create_long_non_ascii_directory(wine_project).write({"web-app.txt": to_crlf(WEB_APP_REQUIREMENTS.read_text())})
    wine_project.run(f"asaman verify --quick {quote_wine_path(folder / 'web-app.txt')} --json {quote_wine_path(folder / 'report.json')}", code=1)
    assert_expected_findings_in_verify_report(folder / "report.json", "win_amd64")
    assert wine_installation.find_one(CONTENT_STORE_GLOB).is_dir()


def test_verify_reads_file_of_accepted_findings_with_crlf_line_endings(wine_project):
    folder = create_long_non_ascii_directory(wine_project).write(
        {"pins.txt": to_crlf(example_pins(*PACKAGES_FLAGGED_BY_VERIFY, file=WEB_APP_REQUIREMENTS))}
    )
    verify_command = f"asaman verify --quick {quote_wine_path(folder / 'pins.txt')}"
    wine_project.run(f"""{verify_command} --accept --reason 'read by Zoë, "twice" ✓'""")
    accepted = folder.read("asaman-accepted.toml")
    assert "Zoë" in accepted and "✓" in accepted
    folder.write({"asaman-accepted.toml": to_crlf(accepted)})
    wine_project.run(verify_command)


def test_verify_with_all_platforms_option_checks_every_published_wheel(wine_project):
    wine_project.run("asaman verify --quick --all-platforms markupsafe==2.1.5 --python 3.11", re.compile(r"\b59 of 59 wheels"))


def test_verify_with_repository_option_reports_that_git_is_not_installed(wine_project):
    wine_project.run("asaman verify --quick --repository six==1.17.0", wrapped_text("git: the program is required"), code=2)


def test_build_on_windows_fails_unless_sandbox_is_explicitly_disabled(wine_project):
    wine_project.write({"requirements.txt": to_crlf(example_pins("idna"))})
    wine_project.run("asaman build requirements.txt --cache-dir cache", "pass `--sandbox none`", code=1)


@pytest.mark.usefixtures("python311")
def test_wheels_built_on_windows_match_linux_hashes(project, asaman, project_built_on_windows, pytestconfig):
    """Both builds use Python 3.11, because asaman takes no build tools from before the release of the build's Python."""
    project.write({"requirements.txt": project_built_on_windows.read("requirements.txt")})
    asaman("build requirements.txt")
    assert len(file_hashes(project_built_on_windows / "wheels")) == (31 if pytestconfig.option.long else 5)
    assert file_hashes(project_built_on_windows / "wheels").items() <= file_hashes(project / "wheels").items()


def test_build_on_windows_rejects_package_with_native_code(project_built_on_windows):
    assert "cannot build markupsafe 3.0.2\n  cause: it has native code" in project_built_on_windows.read("log")


def test_build_json_file_has_lf_line_endings_on_windows(project_built_on_windows):
    assert b"\r" not in project_built_on_windows.find_one("wheels/idna-*.build.json").read_bytes()


def test_generated_requirements_file_contains_wheel_hashes_on_windows(wine_project, project_built_on_windows):
    shutil.copytree(project_built_on_windows / "wheels", wine_project / "wheels")
    wine_project.write({"pure.txt": to_crlf(example_pins("six", "idna"))}).run(f"asaman-generate {quote_wine_path(wine_project / 'pure.txt')}")
    assert file_hashes(project_built_on_windows / "wheels")[IDNA_WHEEL] in wine_project.read("verified-pure.txt")


def test_verify_on_windows_reproduces_published_wheels_that_were_built_on_linux(wine_project):
    wine_project.run("asaman verify idna==3.10 attrs==24.3.0 --sandbox none", "2 of 2 wheels match")


@pytest.mark.parametrize("backend", BACKENDS)
def test_sdist_with_script_and_symlink_builds_identically_on_windows_and_linux(wine_project, project, backend):
    create_sdist_with_script_and_symlink(project, make_pyproject(backend))
    project.run(f"asaman {BUILD_DEMO} -o linux")
    wine_project.run(f"asaman {BUILD_DEMO} -o {quote_wine_path(project / 'windows')} --sandbox none")
    assert file_hashes(project / "windows") == file_hashes(project / "linux")


def test_build_rejects_file_name_reserved_on_windows(wine_project):
    create_sdist_with_script_and_symlink(wine_project, make_pyproject("flit_core.buildapi") | {"demo/aux.py": ""})
    wine_project.run(f"asaman {BUILD_DEMO} --sandbox none", "demo/aux.py: this file name is not allowed on Windows", code=1)


def test_stress_command_reports_project_as_reproducible_on_windows(wine_project):
    wine_project.write(make_pyproject("flit_core.buildapi") | {"demo.py": ""}).run("asaman stress . --sandbox none", "reproducible")


def test_canonicalize_command_restores_original_bytes_of_rezipped_wheel_on_windows(wine_project, project_built_on_windows):
    wheel, repacked = project_built_on_windows / "wheels" / IDNA_WHEEL, wine_project.at("packed") / IDNA_WHEEL
    with zipfile.ZipFile(repacked, "w") as archive:
        for name, content in read_archive(wheel).items():
            archive.writestr(name, content)
    wine_project.run(f"asaman diff {quote_wine_path(wheel)} {quote_wine_path(repacked)}", "same files", code=1)
    wine_project.run(r"asaman canonicalize 'packed\*.whl'")
    assert repacked.read_bytes() == wheel.read_bytes()


def test_verify_detects_tampered_files_in_windows_venv(wine_project, wine_installation, project_built_on_windows):
    shutil.copytree(project_built_on_windows / "wheels", wine_project / "wheels")
    wine_project.run(f"uv venv --python {quote_wine_path(wine_installation / 'python/python.exe')}")
    wine_project.run("uv pip install --python .venv --link-mode=copy --compile-bytecode --no-index --find-links=wheels idna")
    wine_project.run("asaman verify .venv --wheels wheels", wrapped_text("launchers in Scripts"))
    wine_project.write({".venv/Lib/site-packages/idna/core.py": "MARKER = 1\n", ".venv/marker.pth": "\n"})
    wine_project.run("asaman verify --quick .venv", "MARKER = 1", "marker.pth", code=1)


def test_cache_command_with_max_size_option_evicts_entries_on_windows(wine_installation, project_built_on_windows):
    entries_before = len(list(wine_installation.find_one(CONTENT_STORE_GLOB).glob("*/*")))
    project_built_on_windows.run("asaman cache --max-size 1MB")
    assert len(list(wine_installation.find_one(CONTENT_STORE_GLOB).glob("*/*"))) < entries_before
