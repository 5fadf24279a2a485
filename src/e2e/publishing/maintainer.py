"""Helps tests act as a package maintainer: write a demo project, commit it to git, and start a local index to upload to."""

import contextlib

from harness import packages
from harness.project import free_port

STATIC_VERSION, DYNAMIC_VERSION = 'version = "1.3"\n', 'dynamic = ["version"]\n'
BACKENDS = {
    "setuptools": (["setuptools"], "setuptools.build_meta", STATIC_VERSION),
    "scm": (
        ["setuptools", "setuptools-scm"],
        "setuptools.build_meta",
        DYNAMIC_VERSION + '[tool.setuptools_scm]\nsearch_parent_directories = true\nversion_file = "NAME/_version.py"\n',
    ),
    "hatch": (
        ["hatchling", "hatch-vcs"],
        "hatchling.build",
        DYNAMIC_VERSION + '[tool.hatch.version]\nsource = "vcs"\n[tool.hatch.build.hooks.vcs]\nversion-file = "NAME/_version.py"\n',
    ),
    "flit": (["flit_core"], "flit_core.buildapi", STATIC_VERSION),
    "poetry": (["poetry-core"], "poetry.core.masonry.api", STATIC_VERSION),
    "pdm": (["pdm-backend"], "pdm.backend", DYNAMIC_VERSION + '[tool.pdm.version]\nsource = "scm"\n'),
    "uv": (["uv_build"], "uv_build", STATIC_VERSION + '[tool.uv.build-backend]\nmodule-root = ""\n'),
}
COMMIT_TIME = "2026-12-01T12:00:00Z"
PUBLISHING_REQUIREMENTS = "src/e2e/publishing/publishing.txt"


def write_demo_project(folder, kind, name="demo"):
    requires, backend, extra_settings = BACKENDS[kind]
    pyproject = (
        f'[build-system]\nrequires = {requires}\nbuild-backend = "{backend}"\n[project]\nname = "{name}"\ndescription = "A demo"\n'
        f'readme = "README.md"\nurls.Source = "https://code.example/team/{name}"\n' + extra_settings.replace("NAME", name)
    )
    return folder.write({f"{name}/__init__.py": "answer = 42\n", "README.md": "# Demo\n", "pyproject.toml": pyproject})


def commit_at_fixed_time(folder, tag, time=COMMIT_TIME):
    folder.at(GIT_AUTHOR_DATE=COMMIT_TIME, GIT_COMMITTER_DATE=time).commit(tag)


def hash_non_hidden_files(folder):
    """Returns the hash of each file in the directory, except for files whose names start with a dot."""
    return packages.file_hashes(folder, "[!.]*")


@contextlib.contextmanager
def run_pypiserver(shared, project, options="-a . -P . --disable-fallback"):
    """Starts an empty pypiserver that accepts uploads, and yields its URL."""
    port = free_port()
    server = project.at("../uploads", PYTHONPATH=shared.install_pinned(PUBLISHING_REQUIREMENTS))
    with server.start(f"python3 -m pypiserver run -i 127.0.0.1 -p {port} {options} .", port):
        yield f"http://127.0.0.1:{port}"
