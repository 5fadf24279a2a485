"""One Python builds a pure wheel for another: because of `build-python`, or because they share the wheel."""

import re

import pytest
from harness import CHECKOUT
from harness.packages import IN_TREE_BACKEND, file_hashes, make_sdist, make_wheel, read_archive, tiny
from harness.project import wrapped_text

pytestmark = [pytest.mark.x86_64, pytest.mark.conda]
SYNC = "asaman sync --no-install"
LOCK = "requirements.build.toml"
FIELDS = (CHECKOUT / "src/test/resources/org/asaman/lock-fields.txt").read_text(encoding="utf-8")
ROWS = [line.split(" | ") for line in FIELDS.splitlines() if " | pythons | " in line]
NEEDS_3_11 = "import imp\n"


def source(name, script="", requires=(), **details):
    """An sdist whose backend runs `script`. Its module says whether Python 3.11 built it."""
    (file, old), (_, new) = (make_wheel(name, "1.0", {f"{name}.py": f"OLD = {old}"}, **details).popitem() for old in (True, False))
    content = f"{old} if sys.version_info < (3, 12) else {new}"
    backend = f"import sys\n{script}def build_wheel(folder, *_, **__):\n    open(folder + '/{file}', 'wb').write({content})\n    return '{file}'\n"
    return make_sdist(name, "1.0", {"pyproject.toml": IN_TREE_BACKEND.replace("[]", repr(list(requires))), "backend.py": backend})


def require(project, *sources, settings=""):
    files = {name: content for archive in sources for name, content in archive.items()}
    project.write(files | {"requirements.txt": "".join(f"./{name}\n" for name in files), "asaman.toml": f"no-hash = true\n{settings}"})


def build_python(name):
    return f'[packages.{name}]\nbuild-python = "3.11"\n'


def module(project, name):
    return read_archive(project.find_one(f"wheels/{name}-*.whl"))[f"{name}.py"].decode()


def test_a_first_sync_builds_an_old_package_with_an_older_python(project, asaman):
    require(project, source("old", NEEDS_3_11, more_metadata="Requires-Dist: absent\n"), source("new"))
    asaman("sync --no-install --python 3.14", 'build-python = "3.11"', "old 1.0 needs absent, which requirements.txt lacks", "2 wheels")
    assert (module(project, "old"), module(project, "new")) == ("OLD = True", "OLD = False")
    asaman("verify wheels --require match", "2 of 2 ")


@pytest.mark.heavy
def test_a_first_sync_builds_an_old_package_from_git_with_an_older_python(project, asaman, repository):
    checkout = repository("old").write(source("old", NEEDS_3_11))
    checkout.run("tar xf old-1.0.tar.gz --strip-components=1; rm old-1.0.tar.gz")
    project.write({"requirements.txt": f"old @ git+https://code.example/team/old@{checkout.commit()}\n"})
    asaman("sync --no-install --python 3.14", 'build-python = "3.11"')
    assert module(project, "old") == "OLD = True"


@pytest.mark.heavy
def test_the_other_commands_use_the_older_python_too(project, asaman):
    require(project, source("old", NEEDS_3_11), tiny("new"), settings=build_python("old"))
    project.run(f"{SYNC} --python 3.14")
    project.commit()
    built = file_hashes(project / "wheels")

    asaman("sync --no-install --upgrade", "2 kept")
    asaman("verify wheels --since HEAD")
    assert "3.11." in asaman("sbom")
    asaman("lock --graph text", "old 1.0 (requested)")
    asaman("bundle requirements.txt -o ../bundle.tar")
    asaman("build requirements.txt --bundle ../bundle.tar --cache-dir ../empty -o ../offline")
    assert file_hashes(project / "../offline") == built
    asaman("build requirements.txt --check -o ../checked")
    assert file_hashes(project / "../checked") == built
    assert not project.run("git status --porcelain").strip()

    project.write({"requirements.txt": "./new-1.0.tar.gz\n"})
    project.run(SYNC)
    assert "build-pythons" not in project.read(LOCK)


@pytest.mark.heavy
@pytest.mark.parametrize(
    ("details", "cause"),
    [
        ({"tag": "cp311-cp311-linux_x86_64"}, "is not a pure Python wheel"),
        ({"tag": "cp311-none-any"}, "Python 3.14 cannot install"),
        ({"more_metadata": "Requires-Python: <3.13\n"}, "the wheel requires Python <3.13"),
    ],
    ids=["native", "tag", "requires-python"],
)
def test_the_wheel_must_be_pure_and_fit_every_target(project, asaman, details, cause):
    require(project, source("old", **details), settings=build_python("old"))
    asaman("sync --no-install --python 3.14", "`build-python` needs a pure wheel", wrapped_text(cause), code=1)


@pytest.mark.heavy
def test_the_wheel_must_also_fit_a_python_that_is_added_later(project, asaman):
    require(project, source("old", more_metadata="Requires-Python: <3.13\n"), settings=build_python("old"))
    project.run(f"{SYNC} --python 3.11")
    asaman("sync --no-install --python 3.11 --python 3.14", wrapped_text("the wheel requires Python <3.13"), code=1)


@pytest.mark.heavy
def test_a_build_dependency_with_an_older_python_needs_it_for_its_user_too(project, asaman):
    require(project, source("old", NEEDS_3_11), source("new", requires=["old"]), settings=build_python("old"))
    asaman("sync --no-install --python 3.14", wrapped_text("set `build-python` for that one too"), code=1)
    project.write({"asaman.toml": project.read("asaman.toml") + build_python("new")})
    asaman("sync --no-install", "2 wheels")


@pytest.mark.heavy
def test_a_shared_wheel_runs_its_backend_only_on_the_python_that_builds_it(project, asaman):
    require(project, source("old", NEEDS_3_11))
    project.run(f"{SYNC} --python 3.11")
    built = file_hashes(project / "wheels")
    asaman("sync --no-install --python 3.11 --python 3.14", "1 wheel for Python 3.11, 3.14: 1 kept")
    lock = project.read(LOCK)
    assert 'built-with = "3.11"' in lock

    for change in (f"{SYNC} --upgrade", "asaman lock --upgrade", f"rm {LOCK}; {SYNC}", f"rm -r {LOCK} wheels verified-*; {SYNC}"):
        project.run(change)
        assert project.read(LOCK) == lock, change
    assert "build-python" not in project.read("asaman.toml")
    asaman("verify wheels --require match")
    asaman("build requirements.txt --python 3.14 -o ../alone")
    asaman("bundle requirements.txt --python 3.14 -o ../bundle.tar")
    asaman("build requirements.txt --bundle ../bundle.tar -o ../bundled")
    assert file_hashes(project / "../alone") == file_hashes(project / "../bundled") == built

    asaman("sync --no-install --python 3.14", "--fix", code=1)
    asaman("sync --no-install --fix", 'build-python = "3.11"')
    assert file_hashes(project / "wheels") == built


@pytest.mark.heavy
def test_a_shared_wheel_stays_shared_when_another_package_fails(project, asaman):
    require(project, source("old", NEEDS_3_11), source("broken", "raise SystemExit(1)\n"))
    printed = asaman("sync --no-install --python 3.11 --python 3.14", "cannot build broken", code=1)
    assert "old 1.0" not in printed and "build-python" not in project.read("asaman.toml")


@pytest.mark.heavy
def test_a_merge_keeps_the_old_packages_of_both_branches(project, asaman):
    require(project, source("one", NEEDS_3_11), source("two", NEEDS_3_11), tiny("new"), settings=build_python("one") + build_python("two"))
    project.run(f"{SYNC} --python 3.14")
    both, lock = project.read("requirements.txt"), project.read(LOCK)
    sides = []
    for name in ("one", "two"):
        project.write({"requirements.txt": f"./{name}-1.0.tar.gz\n./new-1.0.tar.gz\n"})
        project.run(SYNC)
        sides.append(project.read(LOCK))
    project.write({"requirements.txt": both, LOCK: "<<<<<<< ours\n{}=======\n{}>>>>>>> theirs\n".format(*sides)})
    project.run(SYNC)
    assert project.read(LOCK) == lock


@pytest.mark.heavy
@pytest.mark.slow
def test_only_the_settings_choose_the_python_that_builds_a_wheel(project, asaman):
    """The part of VerifyWheelsPropertyTest for `build-python`: no generated file can change the Python of a build."""
    require(project, source("old"), source("new"), settings=build_python("old"))
    project.run(f"{SYNC} --python 3.14")
    project.commit()
    asaman("verify wheels")
    honest, settings = project.read(LOCK), project.read("asaman.toml")

    def assert_fails(change):
        for options in ("", "--since HEAD"):
            assert "PASSED" not in project.run(f"asaman verify wheels {options} && echo PASSED || test $? -le 2"), change
        project.run("git reset -q --hard; git clean -qfd")

    for field, _, _, pattern, replacement in ROWS:
        changed = re.sub(pattern, replacement, honest, count=1)
        assert changed != honest, field
        project.write({LOCK: changed})
        assert_fails(field)

    # Sync with other settings, and then let the lock claim the reviewed ones.
    line = 'settings = [\n    "build-python 3.11",\n]\n'
    for other_settings, disguise in (
        (settings + build_python("new"), lambda lock: lock.replace(line, "", 1)),
        (settings.replace(build_python("old"), ""), lambda lock: lock + line),
        (settings.replace('build-python = "3.11"', 'build-python = "3.14"'), lambda lock: lock.replace("build-python 3.14", "build-python 3.11")),
    ):
        for change in (str, disguise):
            project.write({"asaman.toml": other_settings})
            project.run(SYNC)
            project.write({"asaman.toml": settings, LOCK: change(project.read(LOCK))})
            asaman("verify wheels", wrapped_text("do not match its `build-python` setting"), code=1)
            assert_fails(other_settings)


@pytest.mark.heavy
def test_a_lock_cannot_share_a_wheel_that_does_not_fit(project, asaman):
    (_, old), (_, new) = (make_wheel("own", "1.0", {"own.py": ""}, tag=f"cp{minor}-none-any").popitem() for minor in (311, 314))
    backend = f"""import sys
def build_wheel(folder, *_, **__):
    file = f"own-1.0-cp3{{sys.version_info[1]}}-none-any.whl"
    open(folder + "/" + file, "wb").write({old} if sys.version_info < (3, 12) else {new})
    return file
"""
    require(project, make_sdist("own", "1.0", {"pyproject.toml": IN_TREE_BACKEND, "backend.py": backend}))
    asaman("sync --no-install --python 3.11 --python 3.14", "2 wheels")
    project.commit()
    honest = project.read(LOCK)
    project.write({LOCK: honest[: honest.rindex("requested = true")] + 'built-with = "3.11"\n'})

    asaman("verify wheels", code=1)
    asaman("sync --no-install", wrapped_text("its wheel is locked as shared"), "asaman sync --upgrade own", code=2)
    project.run(f"{SYNC} --upgrade own")
    assert project.read(LOCK) == honest
