#!/usr/bin/env python3
"""Each kind of system keeps its locks, build records and action digests. toolchain.sh and hermetic.sh call this with their caches.

    frozen.py KIND [OPTION]...    the options are those of asaman; RECORD=1 writes src/test/frozen/KIND.*

Only a hermetic action has one digest on every machine. The others are compared where Python and compilers are those of the sample.
"""

import hashlib
import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

CHECKOUT = Path(__file__).resolve().parents[2]
RELEASED, FROZEN = CHECKOUT / "src/test/released", CHECKOUT / "src/test/frozen"
SDISTS = [RELEASED / "index/tiny-1.0.tar.gz", RELEASED / "58ef1363/hermetic/release/asaman_speedy-1.0.tar.gz"]
LOCK = Path("requirements.build.toml")


def asaman(*words):
    subprocess.run([os.environ.get("ASAMAN", CHECKOUT / "asaman"), *words, "-q", "--find-links", "index", *OPTIONS], check=True)


def without_python(lock):
    return re.sub(r'(?m)^version = "3\..*', 'version = "3.11"', lock)


def build():
    Path("index").mkdir()
    for file in [*SDISTS, RELEASED / "index/maker-1.0-py3-none-any.whl"]:
        shutil.copy(file, "index")
    lines = [f"./index/{file.name} --hash=sha256:{hashlib.sha256(file.read_bytes()).hexdigest()}\n" for file in SDISTS]
    Path("requirements.txt").write_text("".join(lines))
    Path("uv.toml").write_text('build-constraint-dependencies = ["maker==1.0"]\nextra-build-variables = { tiny = { MODE = "small" } }\n')
    if KIND in ("hermetic", "compilers") and (FROZEN / f"{KIND}.toml").exists():
        shutil.copy(FROZEN / f"{KIND}.toml", LOCK)  # conda-forge's newest packages change
    asaman("lock", "--upgrade", "tiny", "--exclude-newer", "2024-01-01")
    asaman("build")
    return [json.loads(file.read_text()) for file in sorted(Path("wheels").glob("*.json"))]


def split(records):
    """Takes out what describes the machine, and what follows from that."""
    machine, digests = [], []
    for record in records:
        run, inputs = record["run"], record["inputs"]
        del run["program"], run["sandbox"]
        if not record["wheel"]["pure"]:
            del run["raw-sha256"], run["changes"]  # its backend writes the time
        if KIND != "hermetic":
            machine += [run.pop("interpreter"), run.pop("path"), inputs.pop("python"), inputs["toolchain"], inputs.get("root")]
            inputs.update(toolchain=bool(inputs["toolchain"]), root="root" in inputs)
            digests += [run.pop("action"), record["wheel"].pop("sha256"), record["wheel"].pop("size")]
    if KIND == "compilers":  # their digests also cover the system's compilers and libraries, which their records leave out
        machine.append(subprocess.getoutput("cc --version; c++ --version; ld --version; rustc --version; dpkg-query -W"))
    return {"records": records, "machine": hashlib.sha256(json.dumps(machine).encode()).hexdigest(), "digests": digests}


KIND, *OPTIONS = sys.argv[1:]
with tempfile.TemporaryDirectory(prefix="asaman-frozen.") as folder:
    os.chdir(folder)
    now, lock = split(build()), without_python(LOCK.read_text())
if os.environ.get("RECORD"):
    (FROZEN / f"{KIND}.json").write_text(json.dumps(now, indent=1) + "\n")
    (FROZEN / f"{KIND}.toml").write_text(lock)
before = json.loads((FROZEN / f"{KIND}.json").read_text())
assert lock == (FROZEN / f"{KIND}.toml").read_text(), lock
assert now["records"] == before["records"], json.dumps(now["records"], indent=1)
assert now["machine"] != before["machine"] or now["digests"] == before["digests"], now["digests"]
print(KIND, "is unchanged,", "with its digests" if now["machine"] == before["machine"] else "but this machine has other digests")
