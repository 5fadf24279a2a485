"""Compares build locks, build records and action digests with the frozen samples for each kind of build system.

    RECORD=1 ./check -k frozen    writes src/test/frozen/KIND.*

Only hermetic actions have the same digest on every machine. For the other kinds, ./check all compares digests with a released asaman.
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


def build_sample_packages(project, kind, options):
    """Locks and builds the sample sdists, and returns their build records."""
    project.write({f"index/{file.name}": file.read_bytes() for file in [*SAMPLE_SDISTS, RELEASED_DIR / "index/maker-1.0-py3-none-any.whl"]})
    project.write({"requirements.txt": "".join(f"./index/{file.name} --hash=sha256:{sha256(file)}\n" for file in SAMPLE_SDISTS)})
    project.write({"uv.toml": 'build-constraint-dependencies = ["maker==1.0"]\nextra-build-variables = { tiny = { MODE = "small" } }\n'})
    if kind in ("hermetic", "compilers") and (FROZEN_DIR / f"{kind}.toml").exists():
        shutil.copy(FROZEN_DIR / f"{kind}.toml", project / BUILD_LOCK)  # A new lock would change with each conda-forge update.
    for command in ("lock --upgrade tiny --exclude-newer 2024-01-01", "build"):
        project.run(f"asaman {command} -q --find-links index {options}")
    return [json.loads(file.read_text()) for file in sorted(project.path.glob("wheels/*.json"))]


def strip_machine_specific_fields(kind, records):
    """Removes the fields of build records that describe the machine or depend on it, and returns the records."""
    for record in records:
        run, inputs = record["run"], record["inputs"]
        del run["program"], run["sandbox"]
        if not record["wheel"]["pure"]:
            del run["raw-sha256"], run["changes"]  # The native package's backend writes a timestamp into the raw wheel.
        if kind != "hermetic":
            del run["interpreter"], run["path"], run["action"], inputs["python"]
            inputs.update(toolchain=bool(inputs["toolchain"]), root="root" in inputs)
            if not record["wheel"]["pure"]:
                del record["wheel"]["sha256"], record["wheel"]["size"]
    return records


def build_and_read_digests(project, kind, options):
    """Builds the sample sdists, and returns the action digest and the wheel description from each build record."""
    return [(record["run"]["action"], record["wheel"]) for record in build_sample_packages(project, kind, options)]


def assert_matches_frozen_sample(project, kind, options):
    """Builds the sample sdists and compares the lock and the records with src/test/frozen. RECORD=1 rewrites those files first."""
    actual = {"records": strip_machine_specific_fields(kind, build_sample_packages(project, kind, options))}
    lock = re.sub(r'(?m)^version = "3\..*', 'version = "3.11"', project.read(BUILD_LOCK))
    if os.environ.get("RECORD"):
        (FROZEN_DIR / f"{kind}.json").write_text(json.dumps(actual, indent=1) + "\n")
        (FROZEN_DIR / f"{kind}.toml").write_text(lock)
    expected = json.loads((FROZEN_DIR / f"{kind}.json").read_text())
    assert lock == (FROZEN_DIR / f"{kind}.toml").read_text(), lock
    assert actual == expected, json.dumps(actual, indent=1)
