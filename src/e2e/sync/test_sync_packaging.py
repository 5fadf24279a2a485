"""The real build backends judge whether a sync warns that the project's own package gets the wheel folder."""

import re
import tarfile
import zipfile

import pytest
from harness import CHECKOUT, locktools
from sync.sample_projects import set_up_project

pytestmark = pytest.mark.heavy
MORE_BACKENDS = ["setuptools-scm", "meson-python", "ninja", "scikit-build-core"]
BUILD = "import importlib, sys; getattr(importlib.import_module(sys.argv[1]), 'build_' + sys.argv[2])(sys.argv[3])"
WARNING = re.compile(r"^warning: .*(your project's own sdist|wheels/ breaks)", re.M)
SNIPPET = re.compile(r"^hint: to keep wheels/ out of your own package, (?:set in `(.*)` of|add to(?: the end of)?) (\S+):\n((?:  .*\n)+)", re.M)
MODULES = {"hatchling": "hatchling.build", "setuptools": "setuptools.build_meta", "setuptools-scm": "setuptools.build_meta",
           "flit_core": "flit_core.buildapi",
           "poetry-core": "poetry.core.masonry.api", "pdm-backend": "pdm.backend", "uv_build": "uv_build", "meson-python": "mesonpy",
           "scikit-build-core": "scikit_build_core.build"}
SOURCE = {"src/app/__init__.py": ""}
FLAT = {"app/__init__.py": ""}
IGNORED = {".gitignore": "wheels/\n"}
# Each case has a backend, its settings, the project's files, and whether the backend packs the folder or stumbles over it.
CASES = {
    "hatch": ("hatchling", "", SOURCE, True),
    "hatch-ignored": ("hatchling", "", SOURCE | IGNORED, False),
    "hatch-include": ("hatchling", '[tool.hatch.build.targets.sdist]\ninclude = ["/src"]', SOURCE, False),
    "hatch-exclude": ("hatchling", '[tool.hatch.build.targets.sdist]\nexclude = ["/docs"]', SOURCE, True),
    "hatch-everything": ("hatchling", "", FLAT | {"hatch.toml": '[build]\ninclude = ["*"]\n'}, True),
    "scm": ("setuptools-scm", "[tool.setuptools_scm]", SOURCE, True),
    "scm-ignored": ("setuptools-scm", "[tool.setuptools_scm]", SOURCE | IGNORED, False),
    "scm-export-ignore": ("setuptools-scm", "[tool.setuptools_scm]", SOURCE | {".gitattributes": "/wheels export-ignore\n"}, False),
    "scm-namespaces": ("setuptools-scm", "[tool.setuptools_scm]\n[tool.setuptools.packages.find]", FLAT, True),
    "setuptools": ("setuptools", "", SOURCE, False),
    "setuptools-graft": ("setuptools", "", SOURCE | IGNORED | {"MANIFEST.in": "global-include *.json\n"}, True),
    "setuptools-flat": ("setuptools", "", FLAT | IGNORED, True),
    "setuptools-module": ("setuptools", "", {"app.py": ""}, True),
    "setuptools-named": ("setuptools", '[tool.setuptools]\npackages = ["app"]', FLAT, False),
    "flit": ("flit_core", "", FLAT, False),
    "flit-include": ("flit_core", '[tool.flit.sdist]\ninclude = ["**/*.json"]', FLAT | IGNORED, True),
    "poetry": ("poetry-core", "", FLAT, False),
    "poetry-packages": ("poetry-core", '[tool.poetry]\npackages = [{include = "**/*"}]\nexclude = [".git"]', FLAT, True),
    "pdm": ("pdm-backend", "", FLAT, False),
    "pdm-includes": ("pdm-backend", '[tool.pdm.build]\nsource-includes = ["**/*.json"]', FLAT | IGNORED, True),
    "uv": ("uv_build", "", SOURCE, False),
    "uv-include": ("uv_build", '[tool.uv.build-backend]\nsource-include = ["**/*.json"]', SOURCE | IGNORED, True),
    "meson": ("meson-python", "", FLAT | {"meson.build": "project('app')\n"}, True),
    "scikit-build": ("scikit-build-core", "", SOURCE, True),
    "scikit-build-ignored": ("scikit-build-core", "", SOURCE | IGNORED, False),
}


def library(shared, project, index, backend, settings, files):
    set_up_project(shared, project, index, "pip").run("rm app.py backend.py; git init -qb main")
    system = f'[build-system]\nrequires = ["{backend}"]\nbuild-backend = "{MODULES[backend]}"\n'
    project.write({"pyproject.toml": f'{system}[project]\nname = "app"\nversion = "1"\ndescription = ""\n{settings}\n'} | files)
    project.write({"requirements.in": "web==2\n"}).run("uv pip compile -q --generate-hashes requirements.in -o requirements.txt")
    return project


def is_affected(app, tools, backend):
    """Whether a build of a commit fails, lacks the project's code, or has files of the wheel folder."""
    app.commit()
    app.run("rm -rf ../copy ../dist; cp -a . ../copy; mkdir ../dist")
    copy = app.at("../copy", PATH=f"{tools}:{app.env['PATH']}")
    for kind in ["sdist"] if backend in ("meson-python", "scikit-build-core") else ["sdist", "wheel"]:
        if copy.run([tools / "python", "-c", BUILD, MODULES[backend], kind, app / "../dist"], code=(0, 1)).code:
            return True
    with tarfile.open(app.find_one("../dist/*.tar.gz")) as sdist:
        names = sdist.getnames()
    for wheel in app.path.glob("../dist/*.whl"):
        names += zipfile.ZipFile(wheel).namelist()
    return any("wheels/" in name for name in names) or not any(name.endswith(("app.py", "app/__init__.py")) for name in names)


def follow(app, output):
    for table, file, lines in SNIPPET.findall(output):
        old, new = (app / file).read_text() if (app / file).exists() else "", re.sub("(?m)^  ", "", lines)
        kept = re.sub(f"(?m)^{re.escape(new.split()[0])} = .*\n", "", old)
        app.write({file: kept.replace(f"{table}\n", f"{table}\n{new}") if table else old + new})


@pytest.mark.parametrize("case", CASES)
def test_a_sync_warns_exactly_if_the_backend_takes_the_wheels_and_its_advice_helps(shared, project, index, case):
    backend, settings, files, affected = CASES[case]
    pins = re.findall(r"(?m)^\S+==\S+", (CHECKOUT / "src/test/python/backends.txt").read_text())
    # setuptools finds setuptools-scm by itself, so the other cases need an environment without it.
    more = [] if backend == "setuptools" else MORE_BACKENDS
    tools = locktools.install_programs(shared, f"backends-{len(more)}", pins + more)
    app = library(shared, project, index, backend, settings, files)
    output = app.run("asaman sync --no-install")
    assert bool(WARNING.search(output)) == is_affected(app, tools, backend) == affected
    if affected:
        follow(app, output)
        assert not is_affected(app, tools, backend)
        assert not WARNING.search(app.run("asaman sync --no-install"))


@pytest.mark.heavy
def test_the_advice_repairs_an_editable_install_that_python_has_used(project):
    system = '[build-system]\nrequires = ["setuptools"]\nbuild-backend = "setuptools.build_meta"\n'
    project.write({"pyproject.toml": f'{system}[project]\nname = "app"\nversion = "1"\ndependencies = ["six"]\n', "app.py": ""})
    project.write({"asaman.toml": '[sync."uv.lock"]\nhermetic = false\n'})
    follow(project, project.run("uv lock; asaman sync", "wheels/ breaks the build and the installation"))
    project.run(".venv/bin/python -I -c 'import app'", code=1)
    assert "warning" not in project.run("asaman sync; .venv/bin/python -I -c 'import app'")


def test_the_warning_returns_only_after_a_change(shared, project, index):
    app = library(shared, project, index, "hatchling", "", SOURCE | IGNORED)
    assert not WARNING.search(app.run("asaman sync --no-install", "git ignores", 'exclude = ["/wheels"]'))
    app.write({".gitignore": ""}).run("asaman sync --no-install", WARNING)
    assert "warning" not in app.run("asaman sync --no-install; touch requirements.txt; asaman sync --no-install; asaman sync --no-install --locked")
    app.commit()
    app.run("asaman build . --output ../dist", WARNING, code=1)  # the index has no hatchling
    app.write({"pyproject.toml": app.read("pyproject.toml") + "[tool.uv]\npackage = false\n"})
    assert "warning" not in app.run("asaman sync --no-install")
