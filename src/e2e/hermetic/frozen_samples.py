"""Builds two small sdists, and compares the build lock and each wheel's .build.json with the expected files in src/test/frozen.

    RECORD=1 ./check -k frozen    rewrites the expected files, src/test/frozen/KIND.*

KIND is the build environment: `host`, `image` (a Debian root), `compilers` (pinned compilers) or `hermetic` (all tools pinned).
Each .build.json has an `action` field: the hash of all build inputs. Only `hermetic` builds have the same hash on every machine.
For the other kinds, `./check all` runs an earlier asaman version on this machine and compares the wheels' hashes.
"""

import json
import os
import re
import shutil

from harness import CHECKOUT
from harness.packages import sha256

RELEASED_DIR, FROZEN_DIR = CHECKOUT / "src/test/released", CHECKOUT / "src/test/frozen"
SAMPLE_SDISTS = [RELEASED_DIR / "index/tiny-1.0.tar.gz", RELEASED_DIR / "58ef1363/hermetic/release/asaman_speedy-1.0.tar.gz"]
BUILD_LOCK = "requirements.build.toml"
PYTHON_VERSION_LINE = r'(?m)^version = "3\..*'


def lock_and_build_test_packages(project, kind, options):
    """Locks and builds one pure and one native test package, and returns the parsed .build.json file of each wheel."""
    project.write({f"index/{file.name}": file.read_bytes() for file in [*SAMPLE_SDISTS, RELEASED_DIR / "index/maker-1.0-py3-none-any.whl"]})
    project.write({"requirements.txt": "".join(f"./index/{file.name} --hash=sha256:{sha256(file)}\n" for file in SAMPLE_SDISTS)})
    project.write({"uv.toml": 'build-constraint-dependencies = ["maker==1.0"]\nextra-build-variables = { tiny = { MODE = "small" } }\n'})
    lock_command = "lock --upgrade tiny --exclude-newer 2024-01-01"
    if (FROZEN_DIR / f"{kind}.toml").exists():
        # Start from the stored lock file. A new one has today's format, and would change whenever conda-forge updates a package.
        shutil.copy(FROZEN_DIR / f"{kind}.toml", project / BUILD_LOCK)
        # The stored file lacks the exact version of Python, which the command fills in.
        stored = project.read(BUILD_LOCK)
        project.run(f"asaman {lock_command} -q --find-links index {options}")
        project.write({BUILD_LOCK: re.sub(PYTHON_VERSION_LINE, re.search(PYTHON_VERSION_LINE, project.read(BUILD_LOCK))[0], stored)})
    for command in (lock_command, "build"):
        project.run(f"asaman {command} -q --find-links index {options}")
    return [json.loads(file.read_text()) for file in sorted(project.path.glob("wheels/*.json"))]


def strip_machine_specific_fields(kind, records):
    """Removes machine-specific and run-specific fields from `records` (parsed .build.json files), and returns `records`."""
    for record in records:
        run, inputs = record["run"], record["inputs"]
        del run["program"], run["sandbox"]
        if not record["wheel"]["pure"]:
            del run["raw-sha256"], run["changes"]  # Both vary, because this package's build writes a timestamp into the wheel.
        if kind != "hermetic":
            del run["interpreter"], run["path"], run["action"], inputs["python"]
            inputs.update(toolchain=bool(inputs["toolchain"]), root="root" in inputs)
            if not record["wheel"]["pure"]:
                del record["wheel"]["sha256"], record["wheel"]["size"]
    return records


def build_test_packages_and_get_hashes(project, kind, options):
    """Builds the test packages. Returns the `wheel` section of each .build.json, which has the wheel's hash."""
    return [record["wheel"] for record in lock_and_build_test_packages(project, kind, options)]


def assert_build_output_matches_snapshots(project, kind, options):
    """Builds the test packages, and asserts that the build lock and the .build.json files equal the expected files in src/test/frozen.

    If the environment variable RECORD is set, the expected files are overwritten with the actual ones first.
    """
    actual = {"records": strip_machine_specific_fields(kind, lock_and_build_test_packages(project, kind, options))}
    lock = re.sub(PYTHON_VERSION_LINE, 'version = "3.11"', project.read(BUILD_LOCK))
    if os.environ.get("RECORD"):
        (FROZEN_DIR / f"{kind}.json").write_text(json.dumps(actual, indent=1) + "\n")
        (FROZEN_DIR / f"{kind}.toml").write_text(lock)
    expected = json.loads((FROZEN_DIR / f"{kind}.json").read_text())
    assert lock == (FROZEN_DIR / f"{kind}.toml").read_text(), lock
    assert actual == expected, json.dumps(actual, indent=1)
