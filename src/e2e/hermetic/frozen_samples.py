"""Each kind of system keeps its locks, build records and action digests.

    RECORD=1 ./check -k frozen    writes src/test/frozen/KIND.*; -k "frozen and KIND" writes one kind

Only a hermetic action has one digest on every machine. ./check all compares the others with those of a released version.
"""

import json
import os
import re
import shutil

from harness import CHECKOUT
from harness.packages import sha256

RELEASED, FROZEN = CHECKOUT / "src/test/released", CHECKOUT / "src/test/frozen"
SDISTS = [RELEASED / "index/tiny-1.0.tar.gz", RELEASED / "58ef1363/hermetic/release/asaman_speedy-1.0.tar.gz"]
LOCK = "requirements.build.toml"


def build(project, kind, options):
    project.write({f"index/{file.name}": file.read_bytes() for file in [*SDISTS, RELEASED / "index/maker-1.0-py3-none-any.whl"]})
    project.write({"requirements.txt": "".join(f"./index/{file.name} --hash=sha256:{sha256(file)}\n" for file in SDISTS)})
    project.write({"uv.toml": 'build-constraint-dependencies = ["maker==1.0"]\nextra-build-variables = { tiny = { MODE = "small" } }\n'})
    if kind in ("hermetic", "compilers") and (FROZEN / f"{kind}.toml").exists():
        shutil.copy(FROZEN / f"{kind}.toml", project / LOCK)  # conda-forge's newest packages change
    for command in ("lock --upgrade tiny --exclude-newer 2024-01-01", "build"):
        project.run(f"asaman {command} -q --find-links index {options}")
    return [json.loads(file.read_text()) for file in sorted(project.path.glob("wheels/*.json"))]


def portable(kind, records):
    """Takes out what describes the machine, and what follows from that."""
    for record in records:
        run, inputs = record["run"], record["inputs"]
        del run["program"], run["sandbox"]
        if not record["wheel"]["pure"]:
            del run["raw-sha256"], run["changes"]  # its backend writes the time
        if kind != "hermetic":
            del run["interpreter"], run["path"], run["action"], inputs["python"]
            inputs.update(toolchain=bool(inputs["toolchain"]), root="root" in inputs)
            if not record["wheel"]["pure"]:
                del record["wheel"]["sha256"], record["wheel"]["size"]
    return records


def digests(project, kind, options):
    return [(record["run"]["action"], record["wheel"]) for record in build(project, kind, options)]


def assert_frozen(project, kind, options):
    found = {"records": portable(kind, build(project, kind, options))}
    lock = re.sub(r'(?m)^version = "3\..*', 'version = "3.11"', project.read(LOCK))
    if os.environ.get("RECORD"):
        (FROZEN / f"{kind}.json").write_text(json.dumps(found, indent=1) + "\n")
        (FROZEN / f"{kind}.toml").write_text(lock)
    sample = json.loads((FROZEN / f"{kind}.json").read_text())
    assert lock == (FROZEN / f"{kind}.toml").read_text(), lock
    assert found == sample, json.dumps(found, indent=1)
