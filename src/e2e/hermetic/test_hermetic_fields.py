"""Tests that `verify wheels` detects edits to requirements.build.toml, the generated lock file of a `--hermetic` build.

VerifyWheelsPropertyTest does the same for builds without `--hermetic`.
"""

import re

import pytest
from harness import CHECKOUT
from harness.packages import IN_TREE_BACKEND, make_sdist, make_wheel
from harness.project import wrapped_text

pytestmark = [pytest.mark.x86_64, pytest.mark.slow, pytest.mark.conda]
SYNC = "asaman sync --no-install"
BUILD_LOCK = "requirements.build.toml"
LOCK_FIELDS_TABLE = (CHECKOUT / "src/test/resources/org/asaman/lock-fields.txt").read_text(encoding="utf-8")
HERMETIC_FIELD_EDITS = [line.split(" | ") for line in LOCK_FIELDS_TABLE.splitlines() if " | hermetic | " in line]


def make_sdist_that_detects_old_sqlite(requires=()):
    """Returns an sdist that builds a different wheel if the build sees the old SQLite 3.37.0."""
    (wheel_name, new_sqlite_wheel), (_, old_sqlite_wheel) = (make_wheel("demo", "1.0", {"demo.py": text}).popitem() for text in ("", "OLD = 1"))
    wheel_expression = f"{old_sqlite_wheel} if '\"3.37.0\"' in open('/usr/include/sqlite3.h').read() else {new_sqlite_wheel}"
    backend = f"def build_wheel(folder, *_, **__):\n    open(folder + '/{wheel_name}', 'wb').write({wheel_expression})\n    return '{wheel_name}'\n"
    return make_sdist("demo", "1.0", {"pyproject.toml": IN_TREE_BACKEND.replace("[]", repr(list(requires))), "backend.py": backend})


@pytest.fixture(autouse=True)
def synced_project(project):
    settings = 'no-hash = true\n[packages.demo]\nlibraries = ["libsqlite>=3.50"]\n'
    project.write(make_sdist_that_detects_old_sqlite() | {"requirements.txt": "./demo-1.0.tar.gz\n", "asaman.toml": settings})
    project.run(f"{SYNC} --python 3.11")
    project.commit()


def test_verify_accepts_edited_lock_field_only_if_wheel_is_unchanged(project, asaman):
    """Edits each lock field in turn. lock-fields.txt marks each field as "derived" (the project's files determine it) or "free".

    An edited derived field must fail verification. An edited free field is allowed to pass only if the wheel is unchanged.
    """
    asaman("verify wheels")
    original_lock = project.read(BUILD_LOCK)
    for field, kind, _, pattern, replacement in HERMETIC_FIELD_EDITS:
        edited_lock = re.sub(pattern, replacement, original_lock, count=1)
        assert edited_lock != original_lock, field
        project.write({BUILD_LOCK: edited_lock})
        project.run(f"rm -r wheels verified-*; {SYNC} || git checkout -q -- .")
        project.write({BUILD_LOCK: edited_lock})
        if "PASSED" in project.run("asaman verify wheels && echo PASSED || test $? -le 2"):
            assert kind == "free", field
            assert not project.run("git status --porcelain '*.whl'").strip(), field
        project.run("git reset -q --hard")


def test_verify_rejects_conda_packages_that_violate_version_or_date_constraints(project, asaman):
    project.run(f"sed -i s/gcc=14.2/gcc=13/ {BUILD_LOCK}; {SYNC}")
    asaman("verify wheels", wrapped_text("does not satisfy gxx_impl_linux-64 13.*"), code=1)
    project.run(f"git reset -q --hard; sed -Ei 's/^version = \"3.11.*/version = \"3.11.0\"/' {BUILD_LOCK}")
    asaman("verify wheels", wrapped_text("names two different Pythons"), wrapped_text("`interpreter`: cpython 3.11.0"), code=1)
    project.run("git reset -q --hard; sed -i '1i exclude-newer = \"2024-01-01\"' asaman.toml")
    asaman("verify wheels", wrapped_text("conda-forge packages are newer than `exclude-newer` allows"), wrapped_text("demo 1.0 uses"), code=1)


def test_added_exclude_newer_pins_conda_packages_again_only_if_they_are_newer(project):
    project.run(f"echo \"exclude-newer = '$(date -u +%FT%TZ)'\" > uv.toml; {SYNC}; git diff --exit-code", "1 kept")
    project.write({"uv.toml": 'exclude-newer = "2024-01-01T00:00:00Z"\n'})
    project.run(SYNC, wrapped_text("conda-forge before 2024-01-01"), code=1)


def test_verify_requires_exact_python_pin_if_dependency_has_python_full_version_marker(project, asaman):
    """An attacker could change Python's patch version in the unreviewed lock. A `python_full_version` marker would then drop a dependency."""
    version = re.search(r'version = "(3\.11\.\d+)"', project.read(BUILD_LOCK))[1]
    project.write(make_sdist_that_detects_old_sqlite([f"packaging; python_full_version > '{version}'"]))
    project.run(SYNC)
    asaman("verify wheels", wrapped_text(f'change `python` in your asaman settings: python = "{version}"'), code=1)
    project.run(f"sed -i 's/\"3.11\"/\"{version}\"/' asaman.toml")
    asaman("verify wheels")


def test_verify_rejects_prebuilt_wheel_if_index_has_more_specific_wheel(project, asaman, index):
    ((file, content),) = make_wheel("closed", "1.0", {"closed.py": ""}).items()
    project.write({"requirements.txt": index.publish({file: content}), "asaman.toml": 'only-binary = ["closed"]\n'})
    project.run(f"{SYNC} --python 3.11 --python 3.12")
    asaman("verify wheels")
    better_wheel = make_wheel("closed", "1.0", {"closed.py": "FIXED = 1"}, tag="py312-none-any")
    project.write({"requirements.txt": index.publish({file: content} | better_wheel)})
    asaman("verify wheels", wrapped_text("closed-1.0-py312-none-any.whl is a better match"), "asaman sync --upgrade closed", code=1)
    project.run(SYNC)
    asaman("verify wheels")
