"""The part of VerifyWheelsPropertyTest that changes the fields of a hermetic lock."""

import re

import pytest
from harness import CHECKOUT
from harness.packages import IN_TREE_BACKEND, make_sdist, make_wheel
from harness.project import wrapped_text

pytestmark = [pytest.mark.x86_64, pytest.mark.slow, pytest.mark.conda, pytest.mark.heavy]
SYNC = "asaman sync --no-install"
LOCK = "requirements.build.toml"
FIELDS = (CHECKOUT / "src/test/resources/org/asaman/lock-fields.txt").read_text(encoding="utf-8")
ROWS = [line.split(" | ") for line in FIELDS.splitlines() if " | hermetic | " in line]


def source(requires=()):
    """An sdist whose wheel shows whether its build saw an old SQLite."""
    (file, new), (_, old) = (make_wheel("demo", "1.0", {"demo.py": text}).popitem() for text in ("", "OLD = 1"))
    content = f"{old} if '\"3.37.0\"' in open('/usr/include/sqlite3.h').read() else {new}"
    backend = f"def build_wheel(folder, *_, **__):\n    open(folder + '/{file}', 'wb').write({content})\n    return '{file}'\n"
    return make_sdist("demo", "1.0", {"pyproject.toml": IN_TREE_BACKEND.replace("[]", repr(list(requires))), "backend.py": backend})


@pytest.fixture(autouse=True)
def synced(project):
    settings = 'no-hash = true\n[packages.demo]\nlibraries = ["libsqlite>=3.50"]\n'
    project.write(source() | {"requirements.txt": "./demo-1.0.tar.gz\n", "asaman.toml": settings})
    project.run(f"{SYNC} --python 3.11")
    project.commit()


def test_a_changed_field_fails_or_is_free_and_gives_the_honest_wheel(project, asaman):
    asaman("verify wheels")
    honest = project.read(LOCK)
    for field, kind, _, pattern, replacement in ROWS:
        changed = re.sub(pattern, replacement, honest, count=1)
        assert changed != honest, field
        project.write({LOCK: changed})
        project.run(f"rm -r wheels verified-*; {SYNC} || git checkout -q -- .")
        project.write({LOCK: changed})
        if "PASSED" in project.run("asaman verify wheels && echo PASSED || test $? -le 2"):
            assert kind == "free", field
            assert not project.run("git status --porcelain '*.whl'").strip(), field
        project.run("git reset -q --hard")


def test_the_pins_must_have_the_named_compiler_python_and_date(project, asaman):
    project.run(f"sed -i s/gcc=14.2/gcc=13/ {LOCK}; {SYNC}")
    asaman("verify wheels", wrapped_text("does not satisfy gxx_impl_linux-64 13.*"), code=1)
    project.run(f"git reset -q --hard; sed -Ei 's/^version = \"3.11.*/version = \"3.11.0\"/' {LOCK}")
    asaman("verify wheels", wrapped_text("names two different Pythons"), wrapped_text("`interpreter`: cpython 3.11.0"), code=1)
    project.run("git reset -q --hard; sed -i '1i exclude-newer = \"2024-01-01\"' asaman.toml")
    asaman("verify wheels", wrapped_text("conda-forge packages are newer than `exclude-newer` allows"), wrapped_text("demo 1.0 uses"), code=1)


def test_only_the_settings_let_a_patch_release_of_python_drop_a_build_requirement(project, asaman):
    version = re.search(r'version = "(3\.11\.\d+)"', project.read(LOCK))[1]
    project.write(source([f"packaging; python_full_version > '{version}'"]))
    project.run(SYNC)
    asaman("verify wheels", wrapped_text(f'change `python` in your asaman settings: python = "{version}"'), code=1)
    project.run(f"sed -i 's/\"3.11\"/\"{version}\"/' asaman.toml")
    asaman("verify wheels")


def test_a_published_wheel_that_two_pythons_share_must_be_the_best_for_both(project, asaman, index):
    ((file, content),) = make_wheel("closed", "1.0", {"closed.py": ""}).items()
    project.write({"requirements.txt": index.publish({file: content}), "asaman.toml": 'only-binary = ["closed"]\n'})
    project.run(f"{SYNC} --python 3.11 --python 3.12")
    asaman("verify wheels")
    better = make_wheel("closed", "1.0", {"closed.py": "FIXED = 1"}, tag="py312-none-any")
    project.write({"requirements.txt": index.publish({file: content} | better)})
    asaman("verify wheels", wrapped_text("closed-1.0-py312-none-any.whl is a better match"), "asaman sync --upgrade closed", code=1)
    project.run(f"{SYNC} --upgrade closed")
    asaman("verify wheels")
