"""Generates random projects and builds them with a real build backend, for BuildBackendSimulatorPropertyTest.

Usage: random_projects.py BACKEND SEED COUNT OUTPUT_DIRECTORY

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

# This table maps each build backend to its Python module. To add a backend NAME, also define a function `configure_NAME` below,
# which returns the backend's [tool] table for pyproject.toml.
BACKEND_MODULES = {
    "setuptools": "setuptools.build_meta",
    "hatchling": "hatchling.build",
    "flit": "flit_core.buildapi",
    "poetry": "poetry.core.masonry.api",
    "pdm": "pdm.backend",
    "uv": "uv_build",
    "maturin": "maturin",
}
PACKAGE_FILES = "a.py b.txt c.json .hidden sub/__init__.py sub/a.py sub/d.txt sub/deep/__init__.py loose/e.py data/f.txt data/g.json"
NON_PACKAGE_FILES = "tests/__init__.py tests/test_a.py tests/demo/a.py docs/h.txt LICENSE"
GLOB_PATTERNS = ["*.txt", "**/*.json", "sub", "sub/a.py", "data/*", "loose", "sub/**/*.py", "[ab].*"]
REQUIREMENTS = ["a>=1", "b~=1.2; python_version < '3.12'", "c[x]==2.*; sys_platform == 'win32' or os_name == 'nt'"]


def random_subset(items, max_count=2):
    return random.sample(items, random.randint(0, min(max_count, len(items))))


def format_toml_value(value):
    if isinstance(value, dict):
        return "{" + ", ".join(f"{json.dumps(key)} = {format_toml_value(item)}" for key, item in value.items()) + "}"
    return "[" + ", ".join(map(format_toml_value, value)) + "]" if isinstance(value, list) else json.dumps(value)


def pick_random_options(**all_options):
    """Returns a random subset of about half of the keyword arguments, as a dictionary whose keys have hyphens instead of underscores."""
    return {key.replace("_", "-"): value for key, value in all_options.items() if random.random() < 0.5}


def pick_package_globs(source_root):
    """Returns up to two random glob patterns for files in the `demo` package, relative to the project's root."""
    return [f"{source_root}demo/{pattern}" for pattern in random_subset(GLOB_PATTERNS)]


def configure_setuptools(files, source_root):
    """Adds random setuptools settings to `files`, and returns the [tool.setuptools] table. With setup.cfg or setup.py, the table is empty."""
    manifest_commands = [
        f"graft {source_root}demo/data",
        f"recursive-include {source_root}demo *.txt *.py",
        f"include {source_root}demo/*.json",
        "global-exclude g.*",
        f"prune {source_root}demo/loose",
        "graft tests",
    ]
    files["MANIFEST.in"] = "\n".join(random_subset(manifest_commands, 4))
    data_globs, excluded_data_globs = random_subset(GLOB_PATTERNS), random_subset(["*.json", "data/*"], 1)
    include_package_data = random.random() < 0.5
    excluded_packages = ["tests*", "docs*", "extra*", *random_subset(["demo.sub", "*.deep"], 1)]
    config_format = random.choice(["toml", "cfg", "py"])
    if config_format == "toml":
        return pick_random_options(
            packages={"find": {"where": [source_root or "."], "exclude": excluded_packages, "namespaces": random.random() < 0.5}},
            package_data={random.choice(["*", "demo"]): data_globs},
            exclude_package_data={"demo": excluded_data_globs},
            include_package_data=include_package_data,
            script_files=["extra/run"],
        ) | ({} if source_root else {"packages": ["demo"]})
    if config_format == "cfg":
        files["setup.cfg"] = (
            f"[options]\npackages = find:\npackage_dir =\n  = {source_root or '.'}\ninclude_package_data = {include_package_data}\n"
            f"[options.packages.find]\nwhere = {source_root or '.'}\nexclude = {', '.join(excluded_packages)}\n"
            f"[options.package_data]\ndemo = {', '.join(data_globs)}\n"
        )
    else:
        package_finder = random.choice(["find_packages", "find_namespace_packages", "PackageFinder.find", "PEP420PackageFinder.find"])
        files["setup.py"] = (
            f"import glob, os, setuptools\nroot = {source_root.strip('/') or '.'!r}\n"
            f"setuptools.setup(package_dir={{'': root}}, packages=setuptools.{package_finder}(root, {excluded_packages}),\n"
            f"  package_data={{'': {data_globs}}}, include_package_data={include_package_data},\n"
            "  data_files=[(os.path.join('share', 'demo'), glob.glob('extra/*.txt'))])\n"
        )
    return {}


def configure_hatchling(files, source_root):
    """Returns a random [tool.hatch] table, and adds a random .gitignore to `files`."""
    files[".gitignore"] = "\n".join(random_subset(["*.json", "data/", "!g.json", "/docs", "loose/*"], 3))
    wheel_target = random.choice(
        [
            {},
            {"packages": [source_root + "demo"]} | pick_random_options(sources=["."]),
            {"only-include": [source_root + "demo"], "sources": {source_root + "demo": "other"}},
            {"include": ["demo", "*.txt"], "sources": ["src"]},
        ]
    ) | pick_random_options(
        exclude=random_subset(GLOB_PATTERNS) + pick_package_globs(source_root),
        artifacts=random_subset(["*.json"]),
        only_packages=True,
        force_include={"extra/i.txt": "demo/forced.txt"},
        shared_data={"extra": "share/demo"},
    )
    return {"build": {"targets": {"wheel": wheel_target}} | pick_random_options(exclude=random_subset(["*.txt", "sub"], 1))}


def configure_flit(_files, source_root):
    return pick_random_options(external_data={"directory": "extra"}, sdist={"include": ["tests"], "exclude": pick_package_globs(source_root)})


def configure_poetry(_files, source_root):
    package = {"include": random.choice(["demo", "demo/**/*.py"]), "from": source_root or "."} | pick_random_options(to="outer")
    return pick_random_options(
        packages=[package],
        scripts={"a": "demo:a [x]", "b": {"reference": "demo:b", "type": "console", "extras": ["x"]}},
        exclude=pick_package_globs(source_root),
        include=[{"path": "extra/*.txt", "format": ["sdist", "wheel"]}, {"path": "tests", "format": "sdist"}],
    )


def configure_pdm(_files, source_root):
    return {
        "build": pick_random_options(
            includes=[source_root + "demo", *pick_package_globs(source_root), "extra/*.txt"],
            excludes=pick_package_globs(source_root),
            source_includes=["docs", "tests"],
        )
    }


def configure_uv(_files, source_root):
    return {
        "build-backend": {"module-root": source_root}
        | pick_random_options(
            wheel_exclude=random_subset(GLOB_PATTERNS[:-2]),
            source_exclude=["/" + pattern for pattern in pick_package_globs(source_root)],
            source_include=["tests/**"],
            data={random.choice(["data", "purelib", "headers"]): "extra"},
        )
    }


def configure_maturin(files, source_root):
    """Returns a random [tool.maturin] table, and adds a minimal Rust program to `files`."""
    files["Cargo.toml"] = '[package]\nname = "demo"\nversion = "1.0.0"\nedition = "2021"\n[[bin]]\nname = "tool"\npath = "main.rs"\n'
    files["Cargo.lock"] = '# This file is automatically @generated by Cargo.\n# It is not intended for manual editing.\n'
    files["Cargo.lock"] += 'version = 3\n\n[[package]]\nname = "demo"\nversion = "1.0.0"\n'
    files["main.rs"] = "fn main() {}\n"
    return {"bindings": "bin", "python-source": source_root or "."} | pick_random_options(
        exclude=random_subset(["*.txt", "**/*.json", "**/sub/a.py"]), include=[{"path": "extra/*.txt", "format": ["sdist", "wheel"]}]
    )


def generate_project(backend_name):
    """Returns the files of a random project that uses this build backend, as a map from path to text."""
    source_root = random.choice(["", "src/"])
    package_files = ["__init__.py", *random_subset(PACKAGE_FILES.split(), 11)]
    paths = [f"{source_root}demo/{path}" for path in package_files] + random_subset(NON_PACKAGE_FILES.split(), 5) + ["extra/i.txt", "extra/run"]
    # Each __init__.py gets real code, because asaman lets a wheel omit a namespace package's __init__.py that has only comments.
    files = {path: f"PATH = {path!r}\n" if path.endswith("__init__.py") else f"# {path}\n" for path in paths}
    tool_table_name = {"hatchling": "hatch"}.get(backend_name, backend_name)
    metadata = {"name": "demo", "version": "1.0", "description": "tiny"} | pick_random_options(
        dependencies=random_subset(REQUIREMENTS),
        optional_dependencies={"x": random_subset(REQUIREMENTS), "all": ["demo[x]"]},
        entry_points={"demo.plugins": {"a": "demo:a"}},
        requires_python=">=3.9",
    )
    tables = {
        "build-system": {"requires": [], "build-backend": BACKEND_MODULES[backend_name]},
        "project": metadata,
        "tool": {tool_table_name: globals()[f"configure_{backend_name}"](files, source_root)},
    }
    files["pyproject.toml"] = "".join(f"{key} = {format_toml_value(value)}\n" for key, value in tables.items())
    return files


def run_backend_hook(backend, hook_name, source_directory, output_directory):
    """Runs a build backend hook in a forked process, and returns True if the hook succeeded."""
    if os.fork() == 0:
        try:
            os.chdir(source_directory)
            log_descriptor = os.open(output_directory / "log", os.O_WRONLY | os.O_CREAT | os.O_APPEND)
            os.dup2(log_descriptor, 1)
            os.dup2(log_descriptor, 2)
            getattr(backend, hook_name)(str(output_directory))
            os._exit(0)
        finally:
            os._exit(1)
    return os.wait()[1] == 0


def build_wheel_from_sdist(backend, output_directory):
    """Builds a wheel from the sdist in `output_directory`, and returns True if the build succeeded."""
    with tarfile.open(output_directory / "demo-1.0.tar.gz") as sdist:
        sdist.extractall(output_directory, filter="data")
    return build_wheel_from_directory(backend, output_directory / "demo-1.0", output_directory)


def build_wheel_from_directory(backend, source_directory, output_directory):
    """Builds a wheel, and returns True if the build succeeded. Saves the wheel as `wheel.zip`, and its original filename in the file `name`."""
    if not run_backend_hook(backend, "build_wheel", source_directory, output_directory):
        return False
    wheel_path = next(output_directory.glob("*.whl"))
    (output_directory / "name").write_text(wheel_path.name)
    wheel_path.rename(output_directory / "wheel.zip")
    return True


def tamper_with_sdist(sdist_directory, project_files):
    """Tampers with an unpacked sdist by deleting, renaming, overwriting or adding a random file.

    If it adds a file, it also updates setuptools' file list SOURCES.txt: it either appends the new path or empties the list.
    """
    target_file = random.choice(sorted(target_file for target_file in sdist_directory.rglob("*") if target_file.is_file()))
    project_path = random.choice(sorted(project_files))
    change_kind = random.randrange(5)
    if change_kind == 0:
        target_file.unlink()
    elif change_kind == 1:
        target_file.rename(target_file.with_name("moved.py"))
    elif change_kind == 2:
        target_file.write_text(project_files[project_path])
    else:
        (sdist_directory / project_path).parent.mkdir(parents=True, exist_ok=True)
        (sdist_directory / project_path).write_text(project_files[project_path])
        for sources_txt in sdist_directory.glob("**/SOURCES.txt"):
            sources_txt.write_text(sources_txt.read_text() + "\n" + project_path if change_kind == 3 else "")


def build_distributions(backend, files, project_directory):
    """Writes a project's source tree, an untampered sdist and a tampered sdist, and builds a wheel from each of the three.

    Returns False if the backend cannot build the untampered project. The build of the tampered sdist is allowed to fail.
    """
    for path, text in files.items():
        (project_directory / "repository" / path).parent.mkdir(parents=True, exist_ok=True)
        (project_directory / "repository" / path).write_text(text)
    config_files = ["pyproject.toml", "setup.py", "setup.cfg", "MANIFEST.in", ".gitignore"]
    (project_directory / "settings").write_text("\n".join([" ".join(files), *(files.get(name, "") for name in config_files)]))
    untampered_output, tampered_output, commit_output = project_directory / "honest", project_directory / "changed", project_directory / "commit"
    tampered_output.mkdir()
    for output_directory in untampered_output, commit_output:
        shutil.copytree(project_directory / "repository", output_directory / "copy")
    if not run_backend_hook(backend, "build_sdist", untampered_output / "copy", untampered_output):
        return False
    if not build_wheel_from_sdist(backend, untampered_output):
        return False
    if not build_wheel_from_directory(backend, commit_output / "copy", commit_output):
        return False
    with tarfile.open(untampered_output / "demo-1.0.tar.gz") as sdist:
        sdist.extractall(project_directory, filter="data")
    tamper_with_sdist(project_directory / "demo-1.0", files)
    with tarfile.open(tampered_output / "demo-1.0.tar.gz", "w:gz") as sdist:
        sdist.add(project_directory / "demo-1.0", "demo-1.0")
    build_wheel_from_sdist(backend, tampered_output)
    return True


def main(backend_name, seed, count, output_directory):
    os.environ["PATH"] = f"{Path(sys.executable).parent}{os.pathsep}{os.environ['PATH']}"
    os.environ["CARGO_TARGET_DIR"] = f"{output_directory}/target"
    backend = importlib.import_module(BACKEND_MODULES[backend_name])
    for project_number in range(int(count)):
        project_directory = Path(output_directory, str(project_number))
        # The backend rejects some combinations of random settings, so retry with another project.
        for attempt in range(20):
            random.seed(f"{seed} {project_number} {attempt}")
            shutil.rmtree(project_directory, ignore_errors=True)
            if build_distributions(backend, generate_project(backend_name), project_directory):
                break
        else:
            sys.exit((project_directory / "honest/log").read_text())


if __name__ == "__main__":
    main(*sys.argv[1:])
