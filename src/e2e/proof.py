#!/usr/bin/env python3
"""A proof rests on builds: of the commit, with the tools that the source allows, and whatever was accepted before."""

import base64
import json
import os
import pathlib
import runpy
import shutil
import subprocess
import tarfile
import tempfile
import zipfile

CHECKOUT = pathlib.Path(__file__).resolve().parents[2]
ASAMAN = os.environ.get("ASAMAN", CHECKOUT / "asaman")
BACKEND = (CHECKOUT / "src/test/python/steered_backend.py").read_text()
SETTINGS = '[build-system]\nrequires = []\nbuild-backend = "backend"\nbackend-path = ["."]\n[project]\nname = "tool"\nversion = "1.0"\n'
FILES = {"pyproject.toml": SETTINGS + 'scripts."tool3.11" = "tool:main"\n', "backend.py": BACKEND, "config.py.in": "DEBUG = @DEBUG@\n",
         "fields.txt": "Metadata-Version: 2.1\nName: tool\nVersion: 1.0\n", "patches/strict.patch": "CHECK = True\n",
         "src/tool/__init__.py": "pass\n", "src/tool/strict.py": "CHECK = False\n"}


def report(good, name):
    print(f"{'ok' if good else 'not ok'} proof: {name}", flush=True)


def write(folder, files):
    for path, text in files.items():
        if text is not None:
            (folder / path).parent.mkdir(parents=True, exist_ok=True)
            (folder / path).write_text(text)


class Release:
    """A tagged commit with its sdist and wheel, each with changes. None removes a file."""

    def __init__(self, commit=(), sdist=(), wheel=(), version="1.0"):
        self.folder, self.pin = pathlib.Path(tempfile.mkdtemp(dir=".")).resolve(), f"tool=={version}"
        files = {path: text.replace("tool-1.0", f"tool-{version}") if path == "backend.py" else text.replace("1.0", version)
                 for path, text in {**FILES, **dict(commit)}.items()}
        write(self.folder / "commit", files)
        for command in ("init -qb main", "add .", "commit -qm Release", f"tag v{version}"):
            subprocess.run(["git", "-c", "user.name=test", "-c", "user.email=test@example.invalid", *command.split()],
                           cwd=self.folder / "commit", check=True)
        write(self.folder, {"asaman.toml": '[verify.repositories]\ntool = "commit"\n', "requirements.txt": f"--no-index\n-f files\n{self.pin}\n"})
        source, self.files = self.folder / "source", self.folder / "files"
        write(source, {**files, "PKG-INFO": files["fields.txt"], **dict(sdist)})
        self.files.mkdir()
        with tarfile.open(self.files / f"tool-{version}.tar.gz", "w:gz") as archive:
            archive.add(source, f"tool-{version}")
        backend = runpy.run_path(str(source / "backend.py"))
        changed = {path: (text.encode(), 0o40755 if path.endswith("/") else 0o100644, 3) for path, text in dict(wheel).items()}
        backend["write"](self.files / backend["NAME"], {**backend["collect"](source), **changed})

    def without(self, pattern):
        next(self.files.glob(pattern)).unlink()
        return self

    def run(self, *words):
        return subprocess.run([ASAMAN, *words], cwd=self.folder, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)

    def gives(self, name, options, code, *texts):
        done = self.run("verify", "requirements.txt", "--tries", "4", "--cache-dir", self.folder.parent / "cache", *options.split())
        good = done.returncode == code and all(text in done.stdout for text in texts)
        print("" if good else "".join(f"  | {line}\n" for line in done.stdout.splitlines()), end="")
        report(good, name)


def check_commit():
    steered = Release(sdist={"patches/strict.patch": None})
    steered.gives("an sdist that lacks a patch builds another wheel than its commit", "--repository", 1, "not-built-from-commit", "CHECK = False")
    steered.without("*.whl").gives("also in a release without a wheel", "--repository", 1, "not-built-from-commit")
    once = Release({"backend.py": BACKEND + "assert 'SECOND_BUILD' not in os.environ\n"}, {"patches/strict.patch": None})
    once.gives("a second build that fails excuses nothing", "--repository", 1, "not-built-from-commit")
    Release().without("*.whl").gives("its honest twin passes", "--repository --strict", 0)
    Release().without("*.gz").gives("a wheel without an sdist passes by the commit's build", "--repository --strict", 0)
    Release(wheel={"tool/strict.py": "CHECK = False\n"}).without("*.gz").gives("and fails with what that build replaces", "--repository", 1)
    broken = Release(commit={"backend.py": BACKEND + "assert not os.path.exists('.git')\n"})
    broken.gives("a commit that does not build is a note", "--repository -v", 0, "no build of the commit confirms it")
    broken.gives("which a strict check fails", "--repository --strict", 1, "repository-unknown")


def check_broken_sdist():
    commit = {"backend.py": BACKEND.replace("    write(pathlib", "    assert not os.path.exists('PKG-INFO')\n    write(pathlib")}
    broken = Release(commit)
    broken.gives("an sdist that does not build is unknown", "", 1, "unknown")
    broken.gives("and a finding, as its commit builds", "--repository", 1, "broken-sdist", "compared with a build of its commit")
    broken.gives("once that is accepted, the commit takes its place", "--repository --strict --accept --reason read", 0, "added 1 decision")
    (broken.folder / "asaman-accepted.toml").unlink()
    Release(commit, wheel={"tool/strict.py": "CHECK = False\n"}).gives("which a changed wheel fails", "--repository", 1, "a rebuild changes it")
    broken.without("*.whl").gives("without a wheel, such an sdist is a finding", "--repository", 1, "broken-sdist")


def check_without_wheel():
    fields = FILES["fields.txt"].replace("2.1", "2.4")
    commit = {"backend.py": BACKEND.replace('root / "PKG-INFO", root / "fields.txt"', 'root / "fields.txt",'),
              "fields.txt": fields + "Requires-Dist: guard\n", "pyproject.toml": FILES["pyproject.toml"] + 'dependencies = ["guard"]\n'}
    Release(commit, {"PKG-INFO": fields}).without("*.whl").gives("uv trusts PKG-INFO, so it must agree with the build", "--repository", 1, "guard")
    stamped = Release({"backend.py": BACKEND.replace('(root / "debug").is_dir()', "os.urandom(8)")}).without("*.whl")
    stamped.gives("a file that differs in every build is a note", "--repository -v", 0, "tool/config.py")


def check_softened_commit():
    stamp = BACKEND.replace("patch.read_text()", "patch.read_text() + f'# {os.urandom(8)}'")
    steered = Release({"backend.py": stamp, "docs/strict.patch": "CHECK = False\n"}, {"patches/strict.patch": None}).without("*.whl")
    steered.gives("an unstable file excuses only the lines that vary", "--repository", 1, "not-built-from-commit")
    compiling = BACKEND.replace("py3-none-any", "py3-none-linux_x86_64").replace("    files = {}\n", """    files = {}
    os.system(f"cd {root} && cc -s core.c -o src/tool/core -DCHECK={len(list(root.glob('docs/*')))}")
""")
    commit = {"backend.py": compiling, "core.c": "int main(void) { return CHECK; }\n", "docs/index.md": "A page.\n"}
    Release(commit).gives("machine code of the sdist equals that of the commit", "--repository --strict", 0)
    Release(commit, {"docs/index.md": None}).gives("or is a finding", "--repository", 1, "not-built-from-commit", "tool/core")


def check_what_installers_read():
    fields = FILES["fields.txt"] + 'Requires-Dist: guard; os_name != "posix"\n'
    for form in (r'!= "\x70osix"', '!=\f"posix"', '!=\n "posix"'):
        other = Release({"fields.txt": fields}, wheel={"tool-1.0.dist-info/METADATA": fields.replace('!= "posix"', form)})
        other.gives(f"the marker {form!r} equals only itself", "--strict", 1, "METADATA")
    for folder in ("other/empty/", "tool-1.0.data/data/bin/other/"):
        Release(wheel={folder: ""}).gives(f"the empty folder {folder} adds a package", "", 1, "empty-folder")
    twins = {"backend.py": BACKEND.replace("py3-none-any", "py3-none-linux_x86_64"), "src/tool/Name.txt": "1\n", "src/tool/name.txt": "2\n"}
    Release(twins).gives("two names may differ only in case", "--strict", 0)
    Release(twins, wheel={"tool/Name.txt": "2\n"}).gives("and both files count", "", 1, "tool/Name.txt")


def check_notes():
    noted = Release(wheel={"tool/config.py": "DEBUG = True\n"})
    os.environ["ASAMAN_KEY_PASSPHRASE"] = "a phrase for the test"
    noted.run("key", "new", "key.pem")
    noted.gives("a rule makes a note that shows the lines", "-v --sign key.pem", 0, "note: tool/config.py", "| DEBUG = True", "| DEBUG = False")
    noted.gives("which a strict check fails", "--strict", 1, "| DEBUG = True")
    bundle = json.loads(next(noted.folder.rglob("rebuild-*.sigstore.json")).read_text())
    said = json.loads(base64.b64decode(bundle["dsseEnvelope"]["payload"]))["predicate"]["runDetails"]["byproducts"][0]["annotations"]
    report(said["result"] == "differs" and "tool/config.py" in said["notes"][0] and said["rules"] >= 8, "a signature has its notes and its rules")


def check_accepted():
    wheel = {"tool/strict.py": "CHECK = bool(1)\n"}
    old = Release(wheel=wheel, version="0.9")
    old.gives("a file that differs from the build can be accepted", "--accept --reason read", 0, "added 1 decision")
    for name, commit, code in (("that holds while the build writes the same", {}, 0), ("and no longer", {"patches/strict.patch": "CHECK = 2\n"}, 1)):
        new = Release(commit=commit, wheel=wheel)
        shutil.copy(old.folder / "asaman-accepted.toml", new.folder)
        new.gives(name, "", code)


def check_stable_abi():
    asked = '[os.environ.get(name) for name in ("EXTENSION_HELPERS_PY_LIMITED_API", "SKBUILD_WHEEL_PY_API")]'
    backend = BACKEND.replace("py3-none-any", "cp39-abi3-linux_x86_64").replace('(root / "debug").is_dir()', asked)
    backend += """
def get_requires_for_build_wheel(*_):
    if "EXTENSION_HELPERS_PY_LIMITED_API" in os.environ:
        os.environ["DIST_EXTRA_CONFIG"] = "as extension-helpers sets it"
    return []
def build_wheel(*arguments, build=build_wheel):
    assert "DIST_EXTRA_CONFIG" not in os.environ
    return build(*arguments)
"""
    stable = Release({"backend.py": backend}, wheel={"tool/config.py": "DEBUG = ['cp39', 'cp39']\n"})
    stable.gives("a wheel's tag asks its build for the stable ABI", "", 0)
    stable.gives("but what no installer would build is a note", "--strict", 1, "tool/config.py is not as pip or uv would build it")


def check_hint():
    hinted = Release(commit={"pyproject.toml": FILES["pyproject.toml"].replace("[]", '["hatchling>=2"]'),
                             "backend.py": BACKEND.replace("Generator: steered", "Generator: hatchling 1")})
    for version in (1, 2):
        with zipfile.ZipFile(hinted.files / f"hatchling-{version}-py3-none-any.whl", "w") as tool:
            for name, text in {"METADATA": f"Metadata-Version: 2.1\nName: hatchling\nVersion: {version}\n", "RECORD": "",
                               "WHEEL": "Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: py3-none-any\n"}.items():
                tool.writestr(f"hatchling-{version}.dist-info/{name}", text)
    hinted.gives("a wheel cannot choose a backend that its source forbids", "--json -", 0, "hatchling-2-py3-none-any.whl")
    backend = BACKEND.replace("Generator: steered", "Generator: hatchling 1")
    unasked = Release({"backend.py": backend.replace("def collect", "import sys\nassert not any(pathlib.Path(one, 'hatchling-1.dist-info').exists() "
                                                                    "for one in sys.path)\ndef collect")})
    shutil.copy(hinted.files / "hatchling-1-py3-none-any.whl", unasked.files)
    unasked.gives("nor add a tool that its source does not ask for", "--repository --strict", 0)


with tempfile.TemporaryDirectory(prefix="asaman-proof.") as scratch:
    os.chdir(scratch)
    check_commit()
    check_broken_sdist()
    check_without_wheel()
    check_softened_commit()
    check_what_installers_read()
    check_notes()
    check_accepted()
    check_stable_abi()
    check_hint()
