"""Tests `--hermetic` lock files from earlier asaman versions: they must reproduce their wheels, and fail if edited."""

import re

import pytest
from harness.packages import IN_TREE_BACKEND, format_metadata, read_archive
from hermetic.frozen_samples import BUILD_LOCK, FROZEN_DIR, RELEASED_DIR, assert_build_output_matches_snapshots
from hermetic.hermetic_projects import HERMETIC_OPTIONS, build_demo_package_for_publishing

pytestmark = [pytest.mark.x86_64, pytest.mark.conda]
# The wheel's module lists three source files from old to new, counts their different times, and lists the earlier hooks of the process.
REPORTING_BACKEND = """
import base64, hashlib, os, zipfile
calls = []
def get_requires_for_build_wheel(settings):
    calls.append("requires")
    return []
def build_wheel(folder, *_):
    paths, info = ["bundle", "patched", "source"], "demo-1.0.dist-info/"
    files = {"demo.py": repr((sorted(paths, key=os.path.getmtime), len(set(map(os.path.getmtime, paths))), calls)),
             info + "METADATA": open("PKG-INFO").read(), info + "WHEEL": "Wheel-Version: 1.0\\nRoot-Is-Purelib: true\\nTag: py3-none-any\\n"}
    sums = {path: base64.urlsafe_b64encode(hashlib.sha256(text.encode()).digest()).decode().rstrip("=") for path, text in files.items()}
    files[info + "RECORD"] = "".join(f"{path},sha256={sums[path]},{len(files[path])}\\n" for path in sums) + info + "RECORD,,\\n"
    with zipfile.ZipFile(folder + "/demo-1.0-py3-none-any.whl", "w") as wheel:
        for path, text in files.items():
            wheel.writestr(path, text)
    return "demo-1.0-py3-none-any.whl"
"""


@pytest.fixture
def lock_from_earlier_asaman(project):
    """Copies a project that an earlier asaman version (commit 58ef1363) locked and built, and returns the path of its build lock.

    The copy omits the project's native wheel, but has that wheel's hash in wheels.sha256 and its .build.json file in `records/`.
    """
    project.run(f"cp -r '{RELEASED_DIR}'/58ef1363/hermetic/. .; mv wheels records")
    return project / BUILD_LOCK


def test_hermetic_lock_and_build_metadata_match_frozen_snapshots(project):
    assert_build_output_matches_snapshots(project, "hermetic", HERMETIC_OPTIONS)


def test_lock_from_earlier_asaman_version_reproduces_identical_wheel(lock_from_earlier_asaman, project, asaman):
    asaman("build --locked", re.compile("older build defaults.*\nhint: .*\n  asaman .*--upgrade"))
    project.run("sha256sum -c wheels.sha256; cp records/* wheels")
    asaman("verify wheels --strict")
    lock_from_earlier_asaman.write_text(lock_from_earlier_asaman.read_text().replace("/openssl-3", "/openssl-4"))
    project.run("asaman-generate", "conda package openssl", code=1)


@pytest.mark.parametrize("key", ["packages", "toolchain"])
def test_build_rejects_pinned_package_that_nothing_requires(lock_from_earlier_asaman, asaman, shared, key):
    perl_pin = re.search(".*/perl-.*\n", (build_demo_package_for_publishing(shared) / "demo/pyproject.build.toml").read_text())[0]
    lock_from_earlier_asaman.write_text(lock_from_earlier_asaman.read_text().replace(f"\n{key} = [\n", f"\n{key} = [\n{perl_pin}"))
    asaman("build", "no requirement or setting needs conda-forge's perl", code=1)


def test_build_rejects_unknown_build_option_in_lock(lock_from_earlier_asaman, asaman):
    lock_from_earlier_asaman.write_text(
        lock_from_earlier_asaman.read_text().replace("\ntoolchain = ", '\nswitches = ["USE_EXTENSIONS"]\ntoolchain = ')
    )
    asaman("build", "USE_EXTENSIONS, but the source has no such build option", code=1)


def test_verify_reproduces_wheel_published_with_earlier_asaman_version(lock_from_earlier_asaman, asaman):
    asaman("verify release/*.whl --find-links release --require match --strict")


@pytest.mark.parametrize("rules", [2, 3])
def test_lock_with_build_rules_version_2_or_3_builds_wheel_with_expected_hash(lock_from_earlier_asaman, project, asaman, rules):
    """The lock's `build-rules` field selects a version of asaman's build defaults.

    Both versions compile this small package to identical bytes, so one file of expected hashes serves both cases.
    """
    lock_from_earlier_asaman.write_text((FROZEN_DIR / "second-rules.toml").read_text().replace("build-rules = 2", f"build-rules = {rules}"))
    asaman("build --locked")
    project.run(["sha256sum", "-c", FROZEN_DIR / "second-rules.sha256"])


@pytest.mark.parametrize(
    ("rules", "expected"), [(3, "['bundle', 'patched', 'source'], 1, ['requires']"), (4, "['source', 'bundle', 'patched'], 3, []")]
)
def test_only_build_rules_4_keep_order_of_file_times_and_isolate_hooks(project, asaman, rules, expected):
    project.write({
        "demo-1.0/PKG-INFO": format_metadata("demo", "1.0"),
        "demo-1.0/pyproject.toml": IN_TREE_BACKEND,
        "demo-1.0/backend.py": REPORTING_BACKEND,
        "fix.patch": "--- a/patched\n+++ b/patched\n@@ -1 +1 @@\n-old\n+new\n",
        "requirements.txt": "./demo-1.0.tar.gz\n",
        "asaman.toml": f'no-hash = true\n[sync."requirements.txt"]\npython = ["3.11"]\nbuild-rules = {rules}\n'
        '[packages.demo]\npatches = [{ path = "fix.patch", allow-unused = ["patched"] }]\n',
    })
    project.run("cd demo-1.0; echo old > patched; touch -d 2020-01-01 patched; touch -d 2021-01-01 source; touch -d 2199-01-01 bundle")
    project.run("tar czf demo-1.0.tar.gz demo-1.0")
    asaman("sync --no-install")
    assert read_archive(project.find_one("wheels/demo-*.whl"))["demo.py"].decode() == f"({expected})"
