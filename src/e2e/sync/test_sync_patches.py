"""An upstream commit is a patch of a synced project, from the advisory to the release that has the fix."""

import pytest
from harness.packages import read_archive
from harness.scripted import scripted_sdist

SYNC = "asaman sync --no-install"
VULNERABLE = {"demo/core.py": "safe = False\n", "demo/test/client.py": "timeout = 1\n"}


def release(files, version="1.0"):
    """An sdist without `src/` or a changelog, whose wheel installs all of `demo`."""
    code = 'import pathlib\nFILES = {str(path): path.read_text() for path in pathlib.Path("demo").rglob("*.py")}'
    return scripted_sdist("demo", code, files, version=version)


@pytest.fixture
def upstream(project, index):
    settings = f'index-url = "{index.url}"\npackages.demo.patches = ["fix.patch"]\n[sync."requirements.txt"]\nhermetic = false\n'
    project.write({"asaman.toml": settings, "requirements.txt": index.publish(release(VULNERABLE))})
    repository = project.at(project.path.with_name("upstream"))
    repository.write({f"src/{path}": text for path, text in VULNERABLE.items()} | {"CHANGES.rst": "1.0\n"})
    return repository


def test_a_fix_lasts_until_a_release_has_it(project, index, upstream):
    upstream.commit("base")
    upstream.write({"src/demo/core.py": "safe = True\n", "CHANGES.rst": "1.1\n1.0\n"}).commit()
    upstream.write({"src/demo/checks.py": "strict = True\n"}).commit()
    upstream.run(f"git format-patch --stdout base > {project}/fix.patch")
    project.run(SYNC, "skipped the changes of 'fix.patch'", "\n  CHANGES.rst\n")
    assert read_archive(project.find_one("wheels/*.whl")).items() >= {"demo/core.py": b"safe = True\n", "demo/checks.py": b"strict = True\n"}.items()

    project.commit()
    colleague = project.at(project.path.with_name("colleague"))
    colleague.run(f"git clone -q -c core.autocrlf=true {project} .; {SYNC} --locked; asaman verify wheels")
    assert b"\r\n" in (colleague / "fix.patch").read_bytes()

    fixed = VULNERABLE | {"demo/core.py": "safe = True\n", "demo/checks.py": "strict = True\n"}
    project.write({"requirements.txt": index.publish(release(fixed, "1.1"))}).run(SYNC, "so the patch can go", code=(1, 2))


def test_a_test_that_the_wheel_installs_is_never_skipped(project, upstream):
    upstream.write({"src/demo/test/client.py": "timeout = 2\n"}).commit()
    upstream.write({"src/demo/core.py": "safe = True\n", "src/demo/test/client.py": "timeout = 3\n"}).commit()
    upstream.run(f"git format-patch --stdout -1 > {project}/fix.patch")
    project.run(SYNC, "because the wheel installs demo/test/client.py", "- timeout = 2", "1 timeout = 1", code=1)
    assert not list(project.path.glob("wheels/*.whl"))
