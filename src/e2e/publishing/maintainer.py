"""Small projects for each build backend, and what their maintainer works with."""

import contextlib

from harness import packages
from harness.project import free_port

STATIC, DYNAMIC = 'version = "1.3"\n', 'dynamic = ["version"]\n'
BACKENDS = {
    "setuptools": (["setuptools"], "setuptools.build_meta", STATIC),
    "scm": (
        ["setuptools", "setuptools-scm"],
        "setuptools.build_meta",
        DYNAMIC + '[tool.setuptools_scm]\nsearch_parent_directories = true\nversion_file = "NAME/_version.py"\n',
    ),
    "hatch": (
        ["hatchling", "hatch-vcs"],
        "hatchling.build",
        DYNAMIC + '[tool.hatch.version]\nsource = "vcs"\n[tool.hatch.build.hooks.vcs]\nversion-file = "NAME/_version.py"\n',
    ),
    "flit": (["flit_core"], "flit_core.buildapi", STATIC),
    "poetry": (["poetry-core"], "poetry.core.masonry.api", STATIC),
    "pdm": (["pdm-backend"], "pdm.backend", DYNAMIC + '[tool.pdm.version]\nsource = "scm"\n'),
    "uv": (["uv_build"], "uv_build", STATIC + '[tool.uv.build-backend]\nmodule-root = ""\n'),
}
COMMIT_TIME = "2026-12-01T12:00:00Z"
TOOLS = "src/e2e/publishing/publishing.txt"


def write_sample_project(folder, kind, name="demo"):
    requires, backend, rest = BACKENDS[kind]
    settings = (
        f'[build-system]\nrequires = {requires}\nbuild-backend = "{backend}"\n[project]\nname = "{name}"\ndescription = "A demo"\n'
        f'readme = "README.md"\nurls.Source = "https://code.example/team/{name}"\n' + rest.replace("NAME", name)
    )
    return folder.write({f"{name}/__init__.py": "answer = 42\n", "README.md": "# Demo\n", "pyproject.toml": settings})


def commit_at_fixed_time(folder, tag, time=COMMIT_TIME):
    folder.at(GIT_AUTHOR_DATE=COMMIT_TIME, GIT_COMMITTER_DATE=time).commit(tag)


def visible_file_hashes(folder):
    """The hash of each file that is not hidden."""
    return packages.file_hashes(folder, "[!.]*")


@contextlib.contextmanager
def run_pypiserver(shared, project, options="-a . -P . --disable-fallback"):
    """Yields the address of an empty index that takes uploads."""
    port = free_port()
    server = project.at("../uploads", PYTHONPATH=shared.install_pinned(TOOLS))
    with server.start(f"python3 -m pypiserver run -i 127.0.0.1 -p {port} {options} .", port):
        yield f"http://127.0.0.1:{port}"
