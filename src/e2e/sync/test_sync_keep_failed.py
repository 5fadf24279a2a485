"""Tests that `--keep-failed` keeps the directory of the failure that a command reports."""

import re
from pathlib import Path

from harness.packages import make_wheel
from harness.scripted import scripted_sdist

SETTINGS = '[sync."requirements.txt"]\nhermetic = false\n'
FAILING_CODE = """import os
open("generated.h", "w").write("#error broken")
open(os.environ["TMPDIR"] + "/config.log", "w").write("no luck")
raise SystemExit(1)
"""
# The first attempt lacks a build dependency, which `--fix` adds. The second attempt fails for good.
RETRIED_CODE = "import setuptools\n" + FAILING_CODE


def find_kept_directory(output):
    (path,) = re.findall(r"build directory: (\S+)", output)
    return Path(path)


def test_following_hint_keeps_generated_files(project, index):
    project.write({"asaman.toml": SETTINGS, "requirements.txt": index.publish(scripted_sdist("demo", FAILING_CODE))})
    project.run("asaman sync --no-install", "pass `--keep-failed`", code=1)
    for command in ("sync --no-install", "build -o dist"):
        output = project.run(f"asaman {command} --keep-failed --cache-dir ../cache-{command.split()[0]}", code=1)
        kept = find_kept_directory(output)
        assert "--keep-failed" not in output
        assert sorted(path.name for path in kept.iterdir()) == ["home", "out", "src", "tmp"]
        assert (kept / "src/generated.h").read_text() == "#error broken"
        assert (kept / "tmp/config.log").read_text() == "no luck"
    assert "keep" not in project.read("asaman.toml")
    project.run("asaman cache --cache-dir ../cache-sync", "directories of failed builds")


def test_fix_keeps_only_directory_of_last_attempt(project, index):
    index.publish(make_wheel("setuptools", "80.0", {"setuptools.py": ""}))
    project.write({"asaman.toml": SETTINGS, "requirements.txt": index.publish(scripted_sdist("demo", RETRIED_CODE))})
    kept = find_kept_directory(project.run("asaman sync --no-install --fix --keep-failed --cache-dir ../retried", "trying again", code=1))
    assert (kept / "src/generated.h").exists()
    assert list(kept.parent.iterdir()) == [kept]
