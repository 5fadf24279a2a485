"""Tests the complete output and exit code of each command against stored snapshots.

The expected text is in the directory `snapshots`. To update it, run `RECORD=1 ./check snapshots`.
These tests set `hermetic = false`, so that `asaman sync` builds with the machine's Python instead of downloading one.
"""

import gzip
import io
import os
import re

import pytest
from harness.packages import make_sdist, make_wheel, pack_wheel, read_archive, sha256
from harness.project import free_port, wait_for
from harness.snapshots import FOLDER, Snapshots

pytestmark = pytest.mark.empty_cache
# This is the source of the build backend that all test packages use. It packs one module, named after the package, into a wheel.
BACKEND = r"""
import base64, hashlib, pathlib, sys, tomllib, zipfile

def build_wheel(folder, config_settings=None, metadata_directory=None):
    project = tomllib.loads(pathlib.Path("pyproject.toml").read_text())["project"]
    module, release = project["name"] + ".py", "{name}-{version}".format(**project)
    if not pathlib.Path(module).exists():
        sys.exit(f"error: {module} is missing")
    files = {
        module: pathlib.Path(module).read_bytes(),
        f"{release}.dist-info/METADATA": pathlib.Path("PKG-INFO").read_bytes(),
        f"{release}.dist-info/WHEEL": b"Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: py3-none-any\n",
    }
    record = ""
    with zipfile.ZipFile(f"{folder}/{release}-py3-none-any.whl", "w") as archive:
        for path, content in files.items():
            archive.writestr(zipfile.ZipInfo(path), content)
            digest = base64.urlsafe_b64encode(hashlib.sha256(content).digest()).decode().rstrip("=")
            record += f"{path},sha256={digest},{len(content)}\n"
        archive.writestr(zipfile.ZipInfo(f"{release}.dist-info/RECORD"), f"{record}{release}.dist-info/RECORD,,\n")
    return f"{release}-py3-none-any.whl"
"""
BUILD_SYSTEM = '[build-system]\nrequires = ["packer"]\nbuild-backend = "packer"\n'
MODULE_CODE = "value = 1\n"
ALTERED_MODULE_CODE = "value = 2\n"
NON_HERMETIC_SETTINGS = '[sync."requirements.txt"]\nhermetic = false\n'
ALPHA_WHEEL = "alpha-1.0-py3-none-any.whl"
# This pattern matches commands, paths, URLs and hashes. They cannot be wrapped, so the line-length test ignores them.
UNWRAPPABLE_TEXT = re.compile(r"^(\$ | +(asaman|asaman-generate|pip|uv) ).*|\S*(/|\.whl|\.tar\.gz|[0-9a-f]{40})\S*")


def make_uncompressed_sdist(name, version, files):
    """Returns an sdist that is stored without compression, so that its hash does not depend on the version of zlib or Python."""
    pyproject = f'[project]\nname = "{name}"\nversion = "{version}"\n{BUILD_SYSTEM}'
    ((file, content),) = make_sdist(name, version, {"pyproject.toml": pyproject} | files).items()
    buffer = io.BytesIO()
    with gzip.GzipFile(fileobj=buffer, mode="w", compresslevel=0, mtime=0) as archive:
        archive.write(gzip.decompress(content))
    return {file: buffer.getvalue()}


def make_sdist_and_wheel(name, version="1.0", published_code=MODULE_CODE):
    return make_uncompressed_sdist(name, version, {f"{name}.py": MODULE_CODE}) | make_wheel(name, version, {f"{name}.py": published_code})


@pytest.fixture
def snapshot(project, index, subtests):
    """Returns a function that runs a command and compares its output with a stored snapshot file.

    The command gets an empty cache and home directory, so that the developer's settings cannot change the output.
    """
    index.publish(make_wheel("packer", "1.0", {"packer.py": BACKEND}), uploaded="2023-01-01T00:00:00Z")
    inherited_prefixes = ("PATH", "JAVA_HOME", "GIT_AUTHOR_", "GIT_COMMITTER_", "PIP_INDEX_URL", "UV_DEFAULT_INDEX", "UV_PYTHON_DOWNLOADS")
    project.env = {name: value for name, value in project.env.items() if name.startswith(inherited_prefixes)}
    home = project.path.parent
    project.env |= {"HOME": home, "XDG_CACHE_HOME": home / "cache", "LC_ALL": "C.UTF-8", "PIP_CONFIG_FILE": os.devnull}
    return Snapshots(project, subtests)


def test_messages_in_snapshots_are_wrapped_at_100_characters():
    lines = [(str(file.relative_to(FOLDER)), line) for file in sorted(FOLDER.rglob("*.txt")) for line in file.read_text("utf-8").splitlines()]
    assert lines
    assert [(name, line) for name, line in lines if len(UNWRAPPABLE_TEXT.sub("", line)) > 100] == []


def test_sync_output_matches_snapshots_as_requirements_change(project, index, snapshot):
    alpha, beta = index.publish(make_sdist_and_wheel("alpha")), index.publish(make_sdist_and_wheel("beta"))
    project.write({"asaman.toml": NON_HERMETIC_SETTINGS, "requirements.txt": alpha + beta})
    snapshot("sync/locked-without-lock", "asaman sync --locked", code=1)
    snapshot("sync/first", "asaman sync")
    snapshot("sync/nothing-changed", "asaman sync")
    project.write({"requirements.txt": alpha + index.publish(make_sdist_and_wheel("beta", "2.0"))})
    snapshot("sync/locked-outdated", "asaman sync --locked", code=1)
    snapshot("verify-wheels/outdated", "asaman verify wheels", code=1)
    snapshot("sync/dry-run", "asaman sync --dry-run")
    snapshot("sync/update", "asaman sync")
    project.write({"requirements.txt": alpha})
    snapshot("sync/removal", "asaman sync")
    project.run("rm -r .venv ../cache; mv wheels ../wheelhouse")
    snapshot("sync/no-build", "asaman sync --locked --no-build", code=1)
    snapshot("sync/wheels-from", "asaman sync --locked --wheels-from ../wheelhouse")


def test_sync_error_messages_match_snapshots(project, index, snapshot):
    snapshot("sync/empty-folder", "asaman sync", code=2)
    project.write({
        "asaman.toml": NON_HERMETIC_SETTINGS.replace("hermetic", "hermetik"),
        "requirements.txt": index.publish(make_sdist_and_wheel("alpha")),
    })
    snapshot("sync/bad-setting", "asaman sync", code=2)
    project.write({"asaman.toml": NON_HERMETIC_SETTINGS, "requirements.txt": "alpha==1.0\n"})
    snapshot("sync/no-hash", "asaman sync", code=2)
    project.write({"requirements.txt": f"alpha==1.0 --hash=sha256:{'0' * 64}\n"})
    snapshot("sync/bad-hash", "asaman sync", code=1)
    project.write({"requirements.txt": index.publish(make_uncompressed_sdist("broken", "1.0", {}))})
    snapshot("sync/failed-build", "asaman sync", code=1)
    project.write({"requirements.txt": index.publish(make_wheel("closed", "1.0", {"closed.py": MODULE_CODE}))})
    snapshot("sync/no-sdist", "asaman sync", code=1)
    snapshot("sync/only-binary", "asaman sync --only-binary closed")


def test_sync_output_matches_snapshots_in_project_with_uv_lock(project, index, snapshot):
    index.publish(make_sdist_and_wheel("alpha"))
    pyproject = '[project]\nname = "app"\nversion = "1.0"\nrequires-python = ">=3.11"\ndependencies = ["alpha==1.0"]\n'
    project.write({"asaman.toml": NON_HERMETIC_SETTINGS.replace("requirements.txt", "uv.lock"), "pyproject.toml": pyproject})
    project.run("uv lock --python python3")
    snapshot("sync/uv-first", "asaman sync")
    project.write({"pyproject.toml": pyproject.replace("alpha==1.0", "alpha==2.0")})
    snapshot("sync/uv-lock-outdated", "asaman sync --locked", code=1)


def test_snapshots_of_commands_that_inspect_locally_built_wheels(project, index, snapshot):
    project.write({"asaman.toml": NON_HERMETIC_SETTINGS, "requirements.txt": index.publish(make_sdist_and_wheel("alpha"))})
    snapshot("sync/no-install", "asaman sync --no-install")
    snapshot("verify-wheels/good", "asaman verify wheels")
    snapshot("sbom/synced", "asaman sbom", masks={r'("asaman",\s+"version" : ")[^"]+': r"\1[VERSION]"})
    snapshot("affected/build-tool", "asaman affected packer==1.0", code=1)
    wheel = project.find_one("wheels/*.whl")
    original_hash = sha256(wheel)
    wheel.write_bytes(pack_wheel(read_archive(wheel) | {"alpha.py": ALTERED_MODULE_CODE}))
    snapshot("verify-wheels/altered-wheel", "asaman verify wheels", code=1)
    project.run(f"sed -i s/{original_hash}/{sha256(wheel)}/ verified-requirements.txt")
    wheel.unlink()
    snapshot("verify-wheels/altered-hash-without-wheel", "asaman verify wheels", code=1)


def test_snapshots_of_commands_that_verify_published_wheels(project, index, snapshot):
    index.publish(make_sdist_and_wheel("altered", published_code=ALTERED_MODULE_CODE))
    project.write({"requirements.txt": index.publish(make_sdist_and_wheel("alpha"))})
    snapshot("verify/good", "asaman verify")
    snapshot("verify/quick-altered", "asaman verify --quick altered==1.0", code=1)
    snapshot("evidence/good", "asaman evidence -o evidence.zip")


def test_snapshots_of_build_lock_and_bundle_commands(project, index, snapshot):
    project.write({"requirements.txt": index.publish(make_sdist_and_wheel("alpha"))})
    snapshot("build/old-form", "asaman -r requirements.txt")
    snapshot("generate/first", "asaman-generate")
    snapshot("lock/first", "asaman lock")
    snapshot("bundle/first", "asaman bundle")
    snapshot("build/from-bundle", "asaman build --bundle bundle.tar -o offline --cache-dir ../empty")
    # `asaman stress` truncates the wheel's name to make room for the elapsed time. The time varies, so the snapshot masks the name.
    snapshot("stress/reproducible", "asaman stress requirements.txt --vary caller", masks={r"\.\.\.\S*(?=-none-any)": "[...]", "WHEEL +": "WHEEL  "})
    snapshot("cache/size", "asaman cache", masks={r"(^ +|(?<=takes ))[\d.]+ (bytes|kB|MB)": "[SIZE]"})
    project.write({"requirements.txt": index.publish(make_sdist_and_wheel("beta"))})
    snapshot("generate/outdated", "asaman-generate --check", code=1)


def test_snapshots_of_commands_that_need_no_project(project, snapshot):
    snapshot("usage/help", "asaman --help")
    snapshot("usage/unknown-option", "asaman sync --lockd", code=2)
    snapshot("completion/unknown-shell", "asaman completion csh", code=2)
    snapshot("key/new", "ASAMAN_KEY_PASSPHRASE=example asaman key new builder.pem", masks={r"^MFkw\S{120}$": "[PUBLIC KEY]"})
    project.at("old").write(make_wheel("alpha", "1.0", {"alpha.py": MODULE_CODE}))
    project.at("new").write(make_wheel("alpha", "1.0", {"alpha.py": ALTERED_MODULE_CODE}))
    snapshot("diff/different", f"asaman diff old/{ALPHA_WHEEL} new/{ALPHA_WHEEL}", code=1)
    snapshot("canonicalize/wheel", f"asaman canonicalize old/{ALPHA_WHEEL}")


def test_output_of_serve_command_matches_snapshot(project, snapshot):
    port = free_port()
    command = f"asaman serve --port {port}"
    with project.start(f"exec {command} >stdout 2>stderr", port) as server:
        wait_for(lambda: server.poll() is not None or project.read("stdout").endswith("\n"))
        server.terminate()
        server.wait()
    snapshot.compare("serve/start-and-stop", command, server.returncode, project.read("stdout"), project.read("stderr"))
