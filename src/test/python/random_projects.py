"""Generates random projects and builds them with a real build backend, for BuildBackendSimulatorPropertyTest.

Usage: random_projects.py BACKEND SEED COUNT FOLDER

For each project, the script writes the source tree, an unmodified sdist, a tampered sdist, and a wheel built from each of the three.
"""

import importlib
import json
import os
import random
import shutil
import sys
import tarfile
from pathlib import Path

MODULES = {
    "setuptools": "setuptools.build_meta",
    "hatchling": "hatchling.build",
    "flit": "flit_core.buildapi",
    "poetry": "poetry.core.masonry.api",
    "pdm": "pdm.backend",
    "uv": "uv_build",
    "maturin": "maturin",
}
INSIDE = "a.py b.txt c.json .hidden sub/__init__.py sub/a.py sub/d.txt sub/deep/__init__.py loose/e.py data/f.txt data/g.json"
OUTSIDE = "tests/__init__.py tests/test_a.py tests/demo/a.py docs/h.txt LICENSE"
PATTERNS = ["*.txt", "**/*.json", "sub", "sub/a.py", "data/*", "loose", "sub/**/*.py", "[ab].*"]
REQUIREMENTS = ["a>=1", "b~=1.2; python_version < '3.12'", "c[x]==2.*; sys_platform == 'win32' or os_name == 'nt'"]


def some(items, most=2):
    return random.sample(items, random.randint(0, min(most, len(items))))


def toml(value):
    if isinstance(value, dict):
        return "{" + ", ".join(f"{json.dumps(key)} = {toml(inner)}" for key, inner in value.items()) + "}"
    return "[" + ", ".join(map(toml, value)) + "]" if isinstance(value, list) else json.dumps(value)


def options(**all_options):
    """Returns a random subset of about half of the options, with hyphens instead of underscores in their names."""
    return {key.replace("_", "-"): value for key, value in all_options.items() if random.random() < 0.5}


def within(root):
    return [f"{root}demo/{pattern}" for pattern in some(PATTERNS)]


def setuptools(files, root):
    commands = [
        f"graft {root}demo/data",
        f"recursive-include {root}demo *.txt *.py",
        f"include {root}demo/*.json",
        "global-exclude g.*",
        f"prune {root}demo/loose",
        "graft tests",
    ]
    files["MANIFEST.in"] = "\n".join(some(commands, 4))
    data, unwanted, listed = some(PATTERNS), some(["*.json", "data/*"], 1), random.random() < 0.5
    exclude = ["tests*", "docs*", "extra*", *some(["demo.sub", "*.deep"], 1)]
    form = random.choice(["toml", "cfg", "py"])
    if form == "toml":
        return options(
            packages={"find": {"where": [root or "."], "exclude": exclude, "namespaces": random.random() < 0.5}},
            package_data={random.choice(["*", "demo"]): data},
            exclude_package_data={"demo": unwanted},
            include_package_data=listed,
            script_files=["extra/run"],
        ) | ({} if root else {"packages": ["demo"]})
    if form == "cfg":
        files["setup.cfg"] = (
            f"[options]\npackages = find:\npackage_dir =\n  = {root or '.'}\ninclude_package_data = {listed}\n"
            f"[options.packages.find]\nwhere = {root or '.'}\nexclude = {', '.join(exclude)}\n"
            f"[options.package_data]\ndemo = {', '.join(data)}\n"
        )
    else:
        finder = random.choice(["find_packages", "find_namespace_packages", "PackageFinder.find", "PEP420PackageFinder.find"])
        files["setup.py"] = (
            f"import glob, os, setuptools\nroot = {root.strip('/') or '.'!r}\n"
            f"setuptools.setup(package_dir={{'': root}}, packages=setuptools.{finder}(root, {exclude}),\n"
            f"  package_data={{'': {data}}}, include_package_data={listed},\n"
            "  data_files=[(os.path.join('share', 'demo'), glob.glob('extra/*.txt'))])\n"
        )
    return {}


def hatchling(files, root):
    files[".gitignore"] = "\n".join(some(["*.json", "data/", "!g.json", "/docs", "loose/*"], 3))
    wheel = random.choice(
        [
            {},
            {"packages": [root + "demo"]} | options(sources=["."]),
            {"only-include": [root + "demo"], "sources": {root + "demo": "other"}},
            {"include": ["demo", "*.txt"], "sources": ["src"]},
        ]
    ) | options(
        exclude=some(PATTERNS) + within(root),
        artifacts=some(["*.json"]),
        only_packages=True,
        force_include={"extra/i.txt": "demo/forced.txt"},
        shared_data={"extra": "share/demo"},
    )
    return {"build": {"targets": {"wheel": wheel}} | options(exclude=some(["*.txt", "sub"], 1))}


def flit(_files, root):
    return options(external_data={"directory": "extra"}, sdist={"include": ["tests"], "exclude": within(root)})


def poetry(_files, root):
    package = {"include": random.choice(["demo", "demo/**/*.py"]), "from": root or "."} | options(to="outer")
    return options(
        packages=[package],
        scripts={"a": "demo:a [x]", "b": {"reference": "demo:b", "type": "console", "extras": ["x"]}},
        exclude=within(root),
        include=[{"path": "extra/*.txt", "format": ["sdist", "wheel"]}, {"path": "tests", "format": "sdist"}],
    )


def pdm(_files, root):
    return {
        "build": options(
            includes=[root + "demo", *within(root), "extra/*.txt"],
            excludes=within(root),
            source_includes=["docs", "tests"],
        )
    }


def uv(_files, root):
    return {
        "build-backend": {"module-root": root}
        | options(
            wheel_exclude=some(PATTERNS[:-2]),
            source_exclude=["/" + pattern for pattern in within(root)],
            source_include=["tests/**"],
            data={random.choice(["data", "purelib", "headers"]): "extra"},
        )
    }


def maturin(files, root):
    files["Cargo.toml"] = '[package]\nname = "demo"\nversion = "1.0.0"\nedition = "2021"\n[[bin]]\nname = "tool"\npath = "main.rs"\n'
    files["Cargo.lock"] = '# This file is automatically @generated by Cargo.\n# It is not intended for manual editing.\n'
    files["Cargo.lock"] += 'version = 3\n\n[[package]]\nname = "demo"\nversion = "1.0.0"\n'
    files["main.rs"] = "fn main() {}\n"
    return {"bindings": "bin", "python-source": root or "."} | options(
        exclude=some(["*.txt", "**/*.json", "**/sub/a.py"]), include=[{"path": "extra/*.txt", "format": ["sdist", "wheel"]}]
    )


def project(backend):
    root = random.choice(["", "src/"])
    inside = ["__init__.py", *some(INSIDE.split(), 11)]
    paths = [f"{root}demo/{path}" for path in inside] + some(OUTSIDE.split(), 5) + ["extra/i.txt", "extra/run"]
    files = {path: f"# {path}\n" for path in paths}
    tool = {"hatchling": "hatch"}.get(backend, backend)
    metadata = {"name": "demo", "version": "1.0", "description": "tiny"} | options(
        dependencies=some(REQUIREMENTS),
        optional_dependencies={"x": some(REQUIREMENTS), "all": ["demo[x]"]},
        entry_points={"demo.plugins": {"a": "demo:a"}},
        requires_python=">=3.9",
    )
    tables = {
        "build-system": {"requires": [], "build-backend": MODULES[backend]},
        "project": metadata,
        "tool": {tool: globals()[backend](files, root)},
    }
    files["pyproject.toml"] = "".join(f"{key} = {toml(value)}\n" for key, value in tables.items())
    return files


def call(backend, hook, source, out):
    """Runs a build backend hook in a forked process, and returns True if the hook succeeded."""
    if os.fork() == 0:
        try:
            os.chdir(source)
            log = os.open(out / "log", os.O_WRONLY | os.O_CREAT | os.O_APPEND)
            os.dup2(log, 1)
            os.dup2(log, 2)
            getattr(backend, hook)(str(out))
            os._exit(0)
        finally:
            os._exit(1)
    return os.wait()[1] == 0


def wheel(backend, out):
    with tarfile.open(out / "demo-1.0.tar.gz") as sdist:
        sdist.extractall(out, filter="data")
    return build(backend, out / "demo-1.0", out)


def build(backend, source, out):
    if not call(backend, "build_wheel", source, out):
        return False
    made = next(out.glob("*.whl"))
    (out / "name").write_text(made.name)
    made.rename(out / "wheel.zip")
    return True


def change(tree, files):
    """Tampers with an unpacked sdist: deletes, renames, overwrites or adds a random file. Adding a file also rewrites SOURCES.txt."""
    path = random.choice(sorted(path for path in tree.rglob("*") if path.is_file()))
    other = random.choice(sorted(files))
    how = random.randrange(5)
    if how == 0:
        path.unlink()
    elif how == 1:
        path.rename(path.with_name("moved.py"))
    elif how == 2:
        path.write_text(files[other])
    else:
        (tree / other).parent.mkdir(parents=True, exist_ok=True)
        (tree / other).write_text(files[other])
        for listing in tree.glob("**/SOURCES.txt"):
            listing.write_text(listing.read_text() + "\n" + other if how == 3 else "")


def release(backend, files, folder):
    for path, text in files.items():
        (folder / "repository" / path).parent.mkdir(parents=True, exist_ok=True)
        (folder / "repository" / path).write_text(text)
    settings = ["pyproject.toml", "setup.py", "setup.cfg", "MANIFEST.in", ".gitignore"]
    (folder / "settings").write_text("\n".join([" ".join(files), *(files.get(name, "") for name in settings)]))
    honest, changed, commit = folder / "honest", folder / "changed", folder / "commit"
    changed.mkdir()
    for out in honest, commit:
        shutil.copytree(folder / "repository", out / "copy")
    if not (call(backend, "build_sdist", honest / "copy", honest) and wheel(backend, honest)):
        return False
    if not build(backend, commit / "copy", commit):
        return False
    with tarfile.open(honest / "demo-1.0.tar.gz") as sdist:
        sdist.extractall(folder, filter="data")
    change(folder / "demo-1.0", files)
    with tarfile.open(changed / "demo-1.0.tar.gz", "w:gz") as sdist:
        sdist.add(folder / "demo-1.0", "demo-1.0")
    wheel(backend, changed)
    return True


def main(name, seed, count, out):
    os.environ["PATH"] = f"{Path(sys.executable).parent}{os.pathsep}{os.environ['PATH']}"
    os.environ["CARGO_TARGET_DIR"] = f"{out}/target"
    backend = importlib.import_module(MODULES[name])
    for number in range(int(count)):
        folder = Path(out, str(number))
        # The backend rejects some combinations of random settings, so retry with another project.
        for attempt in range(20):
            random.seed(f"{seed} {number} {attempt}")
            shutil.rmtree(folder, ignore_errors=True)
            if release(backend, project(name), folder):
                break
        else:
            sys.exit((folder / "honest/log").read_text())


if __name__ == "__main__":
    main(*sys.argv[1:])
