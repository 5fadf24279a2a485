"""Tests that `asaman sync` applies `git format-patch` output to the sdist of a dependency."""

import pytest
from harness.packages import file_hashes, read_archive, sha256
from harness.scripted import scripted_sdist

SYNC_NO_INSTALL = "asaman sync --no-install"
VULNERABLE_FILES = {"demo/core.py": "safe = False\n", "demo/test/client.py": "timeout = 1\n"}


def make_demo_sdist(files, version="1.0"):
    """Returns an sdist of the package `demo`, whose wheel contains every Python file under demo/.

    The layout deliberately differs from the package's git repository: the sdist has no src/ directory and no changelog.
    """
    code = 'import pathlib\nFILES = {str(path): path.read_text() for path in pathlib.Path("demo").rglob("*.py")}'
    return scripted_sdist("demo", code, files, version=version)


@pytest.fixture
def upstream_repository(project, index):
    settings = f'index-url = "{index.url}"\npackages.demo.patches = ["fix.patch"]\n[sync."requirements.txt"]\nhermetic = false\n'
    project.write({"asaman.toml": settings, "requirements.txt": index.publish(make_demo_sdist(VULNERABLE_FILES))})
    repository = project.at(project.path.with_name("upstream"))
    repository.write({f"src/{path}": text for path, text in VULNERABLE_FILES.items()} | {"CHANGES.rst": "1.0\n"})
    return repository


def test_sync_applies_upstream_patch_until_new_package_version_contains_the_fix(project, index, upstream_repository):
    upstream_repository.commit("base")
    upstream_repository.write({"src/demo/core.py": "safe = True\n", "CHANGES.rst": "1.1\n1.0\n"}).commit()
    upstream_repository.write({"src/demo/checks.py": "strict = True\n"}).commit()
    upstream_repository.run(f"git format-patch --stdout base > {project}/fix.patch")
    project.run(SYNC_NO_INSTALL, "skipped the changes of 'fix.patch'", "\n  CHANGES.rst\n")
    assert read_archive(project.find_one("wheels/*.whl")).items() >= {"demo/core.py": b"safe = True\n", "demo/checks.py": b"strict = True\n"}.items()

    project.commit()
    clone = project.at(project.path.with_name("colleague"))
    clone.run(f"git clone -q -c core.autocrlf=true {project} .; {SYNC_NO_INSTALL} --locked; asaman verify wheels")
    assert b"\r\n" in (clone / "fix.patch").read_bytes()

    fixed_files = VULNERABLE_FILES | {"demo/core.py": "safe = True\n", "demo/checks.py": "strict = True\n"}
    project.write({"requirements.txt": index.publish(make_demo_sdist(fixed_files, "1.1"))}).run(SYNC_NO_INSTALL, "so the patch can go", code=(1, 2))


def test_sync_fails_on_patch_conflict_in_test_module_that_the_wheel_contains(project, upstream_repository):
    upstream_repository.write({"src/demo/test/client.py": "timeout = 2\n"}).commit()
    upstream_repository.write({"src/demo/core.py": "safe = True\n", "src/demo/test/client.py": "timeout = 3\n"}).commit()
    upstream_repository.run(f"git format-patch --stdout -1 > {project}/fix.patch")
    project.run(SYNC_NO_INSTALL, "because the wheel installs demo/test/client.py", "- timeout = 2", "1 timeout = 1", code=1)
    assert not list(project.path.glob("wheels/*.whl"))


@pytest.mark.parametrize("encoding", ["utf-16-le", "utf-16-be"])
def test_utf16_patch_without_byte_order_mark_applies_only_if_the_lock_pins_it(project, upstream_repository, encoding):
    patch = "--- a/demo/core.py\n+++ b/demo/core.py\n@@ -1 +1 @@\n-safe = False\n+safe = '\u00e9'\n"
    unmarked, marked = patch.encode(encoding), ("\ufeff" + patch).encode(encoding)
    project.write({"fix.patch": unmarked}).run(SYNC_NO_INSTALL, "this line is not UTF-8 text", code=(1, 2))

    project.write({"fix.patch": marked}).run(SYNC_NO_INSTALL)
    assert read_archive(project.find_one("wheels/*.whl"))["demo/core.py"].decode() == "safe = '\u00e9'\n"
    wheels = file_hashes(project / "wheels")

    # asaman 1.2.0 accepted the patch without the mark, and wrote the same lock with that file's hash.
    lock, marked_hash = project.read("requirements.build.toml"), sha256(project / "fix.patch")
    assert marked_hash in lock
    project.write({"fix.patch": unmarked})
    project.write({"requirements.build.toml": lock.replace(marked_hash, sha256(project / "fix.patch"))})
    project.run(f"rm -r wheels; {SYNC_NO_INSTALL}; asaman verify wheels")
    assert file_hashes(project / "wheels") == wheels
