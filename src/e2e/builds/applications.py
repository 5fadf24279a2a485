"""Provides an index of tiny test packages whose sdists build wheels that differ from the published ones."""

from harness import locktools
from harness.packages import IN_TREE_BACKEND, make_sdist, make_wheel

# BACKEND is the source code of a build backend. For each wheel, it generates a module that records the installed
# build dependencies and the build settings. Tests read that module to check how the wheel was built.
BACKEND = '''
import base64, hashlib, importlib.metadata, os, subprocess, tarfile, tomllib, zipfile

def wheel(folder, name, version, files):
    info = f"{name}-{version}.dist-info"
    files[info + "/METADATA"] = f"Metadata-Version: 2.1\\nName: {name}\\nVersion: {version}\\n"
    files[info + "/WHEEL"] = "Wheel-Version: 1.0\\nGenerator: own\\nRoot-Is-Purelib: true\\nTag: py3-none-any\\n"
    sums = {path: base64.urlsafe_b64encode(hashlib.sha256(text.encode()).digest()).rstrip(b"=").decode() for path, text in files.items()}
    files[info + "/RECORD"] = "".join(f"{path},sha256={sums[path]},{len(files[path])}\\n" for path in sums) + info + "/RECORD,,\\n"
    with zipfile.ZipFile(f"{folder}/{name}-{version}-py3-none-any.whl", "w") as archive:
        for path, text in files.items():
            archive.writestr(path, text)
    return os.path.basename(archive.filename)

def release():
    stated = tomllib.load(open("pyproject.toml", "rb"))["project"]
    return stated["name"], stated.get("version") or subprocess.check_output(["git", "describe", "--tags", "--dirty"], text=True).strip("v\\n")

def build_wheel(folder, config_settings=None, metadata_directory=None):
    name, version = release()
    tools = sorted(f"{one.name} {one.version}" for one in importlib.metadata.distributions())
    tracked = subprocess.check_output(["git", "ls-files", "--recurse-submodules"], text=True).split() if name == "cloned" else []
    version += os.environ.get("LABEL", "")
    seen = tools, os.environ.get("MODE"), sorted((config_settings or {}).items()), tracked
    files = {name + ".py": f"ORIGIN = 'ours'\\nSEEN = {seen}\\n", f"{name}-{version}.data/scripts/{name}": "#!python\\npass\\n"}
    return wheel(folder, name, version, files)

def build_editable(folder, config_settings=None, metadata_directory=None):
    return wheel(folder, *release(), {"own.pth": os.getcwd()})

def build_sdist(folder, config_settings=None):
    name, version = release()
    open("PKG-INFO", "w").write(f"Metadata-Version: 2.2\\nName: {name}\\nVersion: {version}\\n")
    with tarfile.open(f"{folder}/{name}-{version}.tar.gz", "w:gz") as archive:
        for file in ("pyproject.toml", "PKG-INFO", "backend.py"):
            archive.add(file, f"{name}-{version}/{file}")
    return os.path.basename(archive.name)
'''
POETRY_SOURCE_TOML = '[[tool.poetry.source]]\nname = "local"\nurl = "INDEX"\n'
# This command prints 'ours' if the installed `web` package was built from source, and 'published' if it is the index's wheel.
PRINT_ORIGIN_COMMAND = "python -c 'import web; print(web.ORIGIN)'"
SITE_PACKAGES_GLOB = ".venv/lib/python3*/site-packages"


def make_source_files(name, requires=(), version='version = "1"', more=""):
    """Returns {file name: text} for a project that includes its own build backend. `requires` lists the project's build dependencies."""
    build_system = IN_TREE_BACKEND.replace("[]", str(list(requires)))
    return {"backend.py": BACKEND, "pyproject.toml": f'{build_system}[project]\nname = "{name}"\n{version}\n{more}'}


def make_published_wheel(name, version):
    """Creates the prebuilt wheel that the test index serves for a package version.

    The wheel contains one main module, which sets `ORIGIN = 'published'`. A wheel built from source sets `ORIGIN = 'ours'` instead.
    """
    files = {f"{name}.py": "ORIGIN = 'published'\n", f"{name}-{version}.data/scripts/{name}": "#!python\npass\n"}
    files |= {"test_web.py": ""} if name == "web" else {}
    return make_wheel(name, version, files, "Requires-Dist: member\n" if name == "wrapper" else "")


def set_up_application(shared, project, index):
    """Publishes tiny test packages on the index, puts package managers such as Poetry and PDM on the project's PATH, and returns the project."""
    index.html = True
    for release in "web-1 lint-1 closed-1 tool-1 tool-2 helper-1 helper-2 member-9 cloned-9 wrapper-1".split():
        index.publish(make_published_wheel(*release.split("-")))
    for name, requires in {"web": ["tool"], "lint": [], "helper": [], "user": ["cloned"]}.items():
        index.publish(make_sdist(name, "1", make_source_files(name, requires) | {"PKG-INFO": f"Metadata-Version: 2.2\nName: {name}\nVersion: 1\n"}))
    project.env = locktools.tool_environment(shared, project, index)
    return project


def write_pyproject(app, dependencies, more=""):
    text = f'[project]\nname = "app"\nversion = "1"\nrequires-python = ">=3.10"\ndependencies = {dependencies}\n{more}'
    app.write({"pyproject.toml": text.replace("INDEX", app.env["PIP_INDEX_URL"])})
