"""Runs uv, pip, Poetry, PDM and Pipenv, and asks asaman what it selects from their locks."""

import json
import os
import re
import subprocess
import sys
from pathlib import Path

CHECKOUT = Path(__file__).resolve().parents[2]
# This PDM does not work with hishel 2.
PINS = {"new": ["poetry==2.5.3", "pdm==2.29.4", "hishel==1.4.0", "pipenv==2026.14.2", "pip==26.3.1"], "old": ["poetry==1.8.5"]}


def run(command, **options):
    ended = subprocess.run(command, capture_output=True, text=True, **options)
    if ended.returncode:
        raise RuntimeError(f"{command}: {ended.stdout}{ended.stderr}")
    return ended.stdout + ended.stderr


def pins(pairs):
    return {re.sub(r"[-_.]+", "-", name).lower() + "==" + version for name, version in pairs}


class Tools:
    """ASAMAN_CLASSES and LOCK_TOOLS name a class path and a folder of tools to use again."""

    def __init__(self, scratch):
        self.classes = os.environ.get("ASAMAN_CLASSES")
        if self.classes:
            self.java = os.environ["JAVA_HOME"] + "/bin/java"
        else:
            run([CHECKOUT / "asaman", "--version"])
            app, _, java = (CHECKOUT / ".tools/current").read_text().splitlines()[:3]
            self.classes, self.java = f"{CHECKOUT}/.tools/{app}/asaman.jar:{CHECKOUT}/.tools/{app}/lib/*", java + "/bin/java"
        uv = next(CHECKOUT.glob(".tools/uv-*/uv"))
        folder = Path(os.environ.get("LOCK_TOOLS", scratch))
        for name, packages in PINS.items():
            if not (folder / name).exists():
                run([uv, "venv", "-p", sys.executable, folder / name])
                run([uv, "pip", "install", "-p", folder / name, *packages])
        self.programs = {name: folder / "new/bin" / name for name in ("poetry", "pdm", "pipenv", "pip", "python")}
        self.programs.update(uv=uv, poetry1=folder / "old/bin/poetry")
        self.environment = {
            "PATH": os.environ["PATH"], "HOME": str(scratch), "LC_ALL": "C.UTF-8", "COLUMNS": "200", "PIP_CONFIG_FILE": os.devnull,
            "PIP_DISABLE_PIP_VERSION_CHECK": "1", "PDM_CHECK_UPDATE": "false", "UV_PYTHON": str(self.programs["python"].resolve()),
            "PYTHON_KEYRING_BACKEND": "keyring.backends.null.Keyring",
        }
        self.markers = json.loads(self.python("print(json.dumps(default_environment()))"))

    def python(self, code, text=""):
        return run([self.programs["python"], "-c", "import json, sys\nfrom packaging.markers import *\n" + code], input=text)

    def run(self, folder, line):
        program, *words = line.split()
        return run([self.programs[program], *words], cwd=folder, env=self.environment, stdin=subprocess.DEVNULL)

    def query(self, lock, groups=(), extras=(), everything=False):
        return json.dumps({"lock": str(lock), "markers": self.markers, "groups": groups, "extras": extras, "all": everything})

    def select(self, queries):
        source = CHECKOUT / "src/test/java/org/asaman/formats/otherlocks/LockSelection.java"
        command = [self.java, "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xmx512m", "-cp", self.classes, source]
        return [json.loads(line) for line in run(command, input="\n".join(queries)).splitlines() if line.startswith("{")]
