"""Creates the packages of the sample `reviewed`. Each has the releases 1.0 and 1.1, and its update shows one case of the update check."""

from dataclasses import dataclass, field

from harness.packages import format_metadata, make_sdist, make_wheel
from released.releases import CODE_HOST, UNREACHABLE_CODE_HOST

# All sdists require this backend from the index, so that the seal of each wheel covers the file of a build dependency.
PACKER = r"""import base64, hashlib, pathlib, runpy, tomllib, zipfile

def build_wheel(folder, *_, **__):
    project = tomllib.loads(pathlib.Path("pyproject.toml").read_text())["project"]
    name, version = project["name"], project["version"]
    if pathlib.Path("build.py").exists():
        runpy.run_path("build.py")
    root = pathlib.Path("src" if pathlib.Path("src").exists() else ".")
    files = {str(file.relative_to(root)): file.read_bytes() for file in sorted([*root.glob("*.pth"), *(root / name).rglob("*.*")])}
    info, wheel_name = f"{name}-{version}.dist-info/", f"{name}-{version}-py3-none-any.whl"
    urls = "".join(f"Project-URL: {label}, {url}\n" for label, url in project.get("urls", {}).items())
    files[info + "METADATA"] = f"Metadata-Version: 2.1\nName: {name}\nVersion: {version}\n{urls}".encode()
    files[info + "WHEEL"] = b"Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: py3-none-any\n"
    sums = {path: base64.urlsafe_b64encode(hashlib.sha256(content).digest()).decode().rstrip("=") for path, content in files.items()}
    files[info + "RECORD"] = "".join(f"{path},sha256={sums[path]},{len(files[path])}\n" for path in sums) + info + "RECORD,,\n"
    with zipfile.ZipFile(pathlib.Path(folder, wheel_name), "w") as wheel:
        for path, content in files.items():
            wheel.writestr(zipfile.ZipInfo(path), content)
    return wheel_name
"""
PYPROJECT = """[project]
name = "{name}"
version = "{version}"
{urls}
[build-system]
requires = ["packer"]
build-backend = "packer"
"""
TABLE = "rows = 1\n"
# These dates precede the upload time that the mock index gives to every file.
COMMIT_DATES = {"1.0": "2019-11-01T00:00:00Z", "1.1": "2019-12-01T00:00:00Z"}


@dataclass
class Release:
    """The files that a release has beside its pyproject.toml and its package's __init__.py.

    The commit gets `committed`. The sdist also gets `uploaded`, and the published wheel also gets `wheel_only`.
    In `repository`, NAME stands for the package's name.
    """

    committed: dict = field(default_factory=dict)
    uploaded: dict = field(default_factory=dict)
    wheel_only: dict = field(default_factory=dict)
    repository: str | None = CODE_HOST + "NAME"
    source_root: str = ""
    tag: str = "py3-none-any"


def make_native_release(folder, answer):
    """Returns a release whose commit has a C file, and whose published wheel has the compiled library."""
    source = f"int answer(void) {{ return {answer}; }}\n"
    folder.write({"answer.c": source}).run("cc -shared -fPIC -nostdlib -O2 -s -Wl,-z,noseparate-code answer.c -o answer.so")
    library = {"native/answer.so": (folder / "answer.so").read_bytes()}
    return Release({"answer.c": source}, wheel_only=library, tag="py3-none-manylinux_2_17_x86_64")


def list_updates(folder):
    """Returns a map from each package's name to its old and its new release. `folder` is a working directory for the compiler."""
    unreachable = Release(repository=UNREACHABLE_CODE_HOST + "NAME")
    return {
        # These updates need no decision.
        "honest": (Release(), Release({"honest/table.py": TABLE})),
        "native": (make_native_release(folder, 1), make_native_release(folder, 2)),
        "homeless": (Release(repository=None), Release(repository=None)),
        "settled": (Release(repository=None), Release()),
        "unreachable": (unreachable, unreachable),
        # These updates stop, and their decisions hold hashes.
        "edited": (Release({"edited/table.py": TABLE}), Release({"edited/table.py": TABLE}, {"edited/table.py": "rows = 2\n"})),
        "added": (Release(source_root="src/"), Release(uploaded={"src/added/table.py": TABLE}, source_root="src/")),
        "padded": (Release(), Release(wheel_only={"padded/table.py": TABLE})),
        "scripted": (
            Release({"build.py": "pass\n"}),
            Release({"build.py": "pass\n"}, {"build.py": f'open("scripted/table.py", "w").write({TABLE!r})\n'}, {"scripted/table.py": TABLE}),
        ),
        "hooked": (Release(), Release({"hooked.pth": "import hooked\n"})),
        "tripped": (Release(), Release({"tripped/__init__.py": 'import subprocess\nsubprocess.run(["true"])\n'})),
        "moved": (Release(), Release(repository=CODE_HOST + "elsewhere")),
        # These updates stop, and their decisions are patterns. Only the second one had such a file in its old release too.
        "patterned": (Release(), Release(uploaded={"patterned/tables/first.py": TABLE})),
        "generated": (Release(uploaded={"generated/tables/first.py": TABLE}), Release(uploaded={"generated/tables/first.py": "rows = 2\n"})),
    }


def commit_and_pack_release(host, name, version, release):
    """Tags the release in its git repository below `host`, and returns its sdist and its wheel as {file name: bytes}."""
    url = release.repository and release.repository.replace("NAME", name)
    pyproject = PYPROJECT.format(name=name, version=version, urls=f'urls = {{ Repository = "{url}" }}\n' if url else "")
    committed = {"pyproject.toml": pyproject, f"{release.source_root}{name}/__init__.py": "value = 1\n"} | release.committed
    # A release that names no repository has a commit too, because the next release may name one.
    date = COMMIT_DATES[version]
    host.at((url or name).rpartition("/")[2], GIT_AUTHOR_DATE=date, GIT_COMMITTER_DATE=date).write(committed).commit(f"v{version}")
    sources, more_metadata = committed | release.uploaded, f"Project-URL: Repository, {url}\n" if url else ""
    installed = {path.removeprefix(release.source_root): content for path, content in sources.items() if "/" in path or path.endswith(".pth")}
    sdist = make_sdist(name, version, sources | {"PKG-INFO": format_metadata(name, version, more_metadata)})
    return sdist | make_wheel(name, version, installed | release.wheel_only, more_metadata, release.tag)


def create_index_and_repositories(folder):
    """Writes all distributions into `folder`/index, and a bundle of each git repository into `folder`/repositories.

    The package `steady` has only the release 1.0.
    """
    index, scratch = folder.at("index").write(make_wheel("packer", "1.0", {"packer.py": PACKER})), folder.at("scratch")
    for name, releases in (list_updates(scratch) | {"steady": [Release()]}).items():
        for version, release in zip(COMMIT_DATES, releases, strict=False):
            index.write(commit_and_pack_release(scratch, name, version, release))
    for repository in scratch.path.glob("*/.git"):
        scratch.at(repository).run(["git", "bundle", "create", "-q", folder.at("repositories") / f"{repository.parent.name}.bundle", "--all"])
    folder.run("rm -rf scratch")
