"""Tests asaman's warning that a build backend would include the wheels/ directory in the user's own sdist or wheel."""

import re
import tarfile
import zipfile

import pytest
from harness import CHECKOUT, locktools
from sync.sample_projects import set_up_project_and_index

pytestmark = pytest.mark.heavy
EXTRA_BUILD_TOOLS = ["setuptools-scm", "meson-python", "ninja", "scikit-build-core"]
CALL_BACKEND_SCRIPT = "import importlib, sys; getattr(importlib.import_module(sys.argv[1]), 'build_' + sys.argv[2])(sys.argv[3])"
PACKAGING_WARNING = re.compile(r"^warning: .*(your project's own sdist|wheels/ breaks)", re.M)
HINT_SNIPPET = re.compile(r"^hint: to keep wheels/ out of your own package, (?:set in `(.*)` of|add to(?: the end of)?) (\S+):\n((?:  .*\n)+)", re.M)
BACKEND_MODULES = {"hatchling": "hatchling.build", "setuptools": "setuptools.build_meta", "setuptools-scm": "setuptools.build_meta",
           "flit_core": "flit_core.buildapi",
           "poetry-core": "poetry.core.masonry.api", "pdm-backend": "pdm.backend", "uv_build": "uv_build", "meson-python": "mesonpy",
           "scikit-build-core": "scikit_build_core.build"}
SRC_LAYOUT = {"src/app/__init__.py": ""}
FLAT_LAYOUT = {"app/__init__.py": ""}
GITIGNORE = {".gitignore": "wheels/\n"}
# Each value is (build backend, extra pyproject.toml text, project files, whether asaman should warn).
# asaman should warn if its wheels/ directory would end up in the project's own package or break the project's build.
CASES = {
    "hatch": ("hatchling", "", SRC_LAYOUT, True),
    "hatch-ignored": ("hatchling", "", SRC_LAYOUT | GITIGNORE, False),
    "hatch-include": ("hatchling", '[tool.hatch.build.targets.sdist]\ninclude = ["/src"]', SRC_LAYOUT, False),
    "hatch-exclude": ("hatchling", '[tool.hatch.build.targets.sdist]\nexclude = ["/docs"]', SRC_LAYOUT, True),
    "hatch-everything": ("hatchling", "", FLAT_LAYOUT | {"hatch.toml": '[build]\ninclude = ["*"]\n'}, True),
    "scm": ("setuptools-scm", "[tool.setuptools_scm]", SRC_LAYOUT, True),
    "scm-ignored": ("setuptools-scm", "[tool.setuptools_scm]", SRC_LAYOUT | GITIGNORE, False),
    "scm-export-ignore": ("setuptools-scm", "[tool.setuptools_scm]", SRC_LAYOUT | {".gitattributes": "/wheels export-ignore\n"}, False),
    "scm-namespaces": ("setuptools-scm", "[tool.setuptools_scm]\n[tool.setuptools.packages.find]", FLAT_LAYOUT, True),
    "setuptools": ("setuptools", "", SRC_LAYOUT, False),
    "setuptools-graft": ("setuptools", "", SRC_LAYOUT | GITIGNORE | {"MANIFEST.in": "global-include *.json\n"}, True),
    "setuptools-flat": ("setuptools", "", FLAT_LAYOUT | GITIGNORE, True),
    "setuptools-module": ("setuptools", "", {"app.py": ""}, True),
    "setuptools-named": ("setuptools", '[tool.setuptools]\npackages = ["app"]', FLAT_LAYOUT, False),
    "flit": ("flit_core", "", FLAT_LAYOUT, False),
    "flit-include": ("flit_core", '[tool.flit.sdist]\ninclude = ["**/*.json"]', FLAT_LAYOUT | GITIGNORE, True),
    "poetry": ("poetry-core", "", FLAT_LAYOUT, False),
    "poetry-packages": ("poetry-core", '[tool.poetry]\npackages = [{include = "**/*"}]\nexclude = [".git"]', FLAT_LAYOUT, True),
    "pdm": ("pdm-backend", "", FLAT_LAYOUT, False),
    "pdm-includes": ("pdm-backend", '[tool.pdm.build]\nsource-includes = ["**/*.json"]', FLAT_LAYOUT | GITIGNORE, True),
    "uv": ("uv_build", "", SRC_LAYOUT, False),
    "uv-include": ("uv_build", '[tool.uv.build-backend]\nsource-include = ["**/*.json"]', SRC_LAYOUT | GITIGNORE, True),
    "meson": ("meson-python", "", FLAT_LAYOUT | {"meson.build": "project('app')\n"}, True),
    "scikit-build": ("scikit-build-core", "", SRC_LAYOUT, True),
    "scikit-build-ignored": ("scikit-build-core", "", SRC_LAYOUT | GITIGNORE, False),
}


def set_up_library_project(shared, project, index, backend, settings, files):
    set_up_project_and_index(shared, project, index, "pip").run("rm app.py backend.py; git init -qb main")
    build_system = f'[build-system]\nrequires = ["{backend}"]\nbuild-backend = "{BACKEND_MODULES[backend]}"\n'
    project.write({"pyproject.toml": f'{build_system}[project]\nname = "app"\nversion = "1"\ndescription = ""\n{settings}\n'} | files)
    project.write({"requirements.in": "web==2\n"}).run("uv pip compile -q --generate-hashes requirements.in -o requirements.txt")
    return project


def wheels_directory_breaks_packaging(app, tools, backend):
    """Commits and builds the project. Returns True if the build fails, omits the project's code, or includes files from wheels/."""
    app.commit()
    app.run("rm -rf ../copy ../dist; cp -a . ../copy; mkdir ../dist")
    copy = app.at("../copy", PATH=f"{tools}:{app.env['PATH']}")
    for kind in ["sdist"] if backend in ("meson-python", "scikit-build-core") else ["sdist", "wheel"]:
        if copy.run([tools / "python", "-c", CALL_BACKEND_SCRIPT, BACKEND_MODULES[backend], kind, app / "../dist"], code=(0, 1)).code:
            return True
    with tarfile.open(app.find_one("../dist/*.tar.gz")) as sdist:
        names = sdist.getnames()
    for wheel in app.path.glob("../dist/*.whl"):
        names += zipfile.ZipFile(wheel).namelist()
    return any("wheels/" in name for name in names) or not any(name.endswith(("app.py", "app/__init__.py")) for name in names)


def apply_settings_suggested_in_hints(app, output):
    """Edits the project's configuration files as the hints in asaman's `output` suggest."""
    for table, file, lines in HINT_SNIPPET.findall(output):
        old_text, snippet = (app / file).read_text() if (app / file).exists() else "", re.sub("(?m)^  ", "", lines)
        remaining_text = re.sub(f"(?m)^{re.escape(snippet.split()[0])} = .*\n", "", old_text)
        app.write({file: remaining_text.replace(f"{table}\n", f"{table}\n{snippet}") if table else old_text + snippet})


@pytest.mark.parametrize("case", CASES)
def test_sync_warns_only_when_wheels_directory_breaks_packaging_of_the_project(shared, project, index, case):
    backend, settings, files, affected = CASES[case]
    pins = re.findall(r"(?m)^\S+==\S+", (CHECKOUT / "src/test/python/backends.txt").read_text())
    # setuptools loads setuptools-scm whenever it is installed, so the plain setuptools cases need an environment without it.
    extra_tools = [] if backend == "setuptools" else EXTRA_BUILD_TOOLS
    tools = locktools.install_programs(shared, f"backends-{len(extra_tools)}", pins + extra_tools)
    app = set_up_library_project(shared, project, index, backend, settings, files)
    output = app.run("asaman sync --no-install")
    assert bool(PACKAGING_WARNING.search(output)) == wheels_directory_breaks_packaging(app, tools, backend) == affected
    if affected:
        apply_settings_suggested_in_hints(app, output)
        assert not wheels_directory_breaks_packaging(app, tools, backend)
        assert not PACKAGING_WARNING.search(app.run("asaman sync --no-install"))


@pytest.mark.heavy
def test_following_hint_stops_wheels_directory_from_breaking_editable_install(project):
    build_system = '[build-system]\nrequires = ["setuptools"]\nbuild-backend = "setuptools.build_meta"\n'
    project.write({"pyproject.toml": f'{build_system}[project]\nname = "app"\nversion = "1"\ndependencies = ["six"]\n', "app.py": ""})
    project.write({"asaman.toml": '[sync."uv.lock"]\nhermetic = false\n'})
    apply_settings_suggested_in_hints(project, project.run("uv lock; asaman sync", "wheels/ breaks the build and the installation"))
    project.run(".venv/bin/python -I -c 'import app'", code=1)
    assert "warning" not in project.run("asaman sync; .venv/bin/python -I -c 'import app'")


def test_sync_repeats_packaging_warning_only_if_project_has_changed(shared, project, index):
    app = set_up_library_project(shared, project, index, "hatchling", "", SRC_LAYOUT | GITIGNORE)
    assert not PACKAGING_WARNING.search(app.run("asaman sync --no-install", "git ignores", 'exclude = ["/wheels"]'))
    app.write({".gitignore": ""}).run("asaman sync --no-install", PACKAGING_WARNING)
    assert "warning" not in app.run("asaman sync --no-install; touch requirements.txt; asaman sync --no-install; asaman sync --no-install --locked")
    app.commit()
    app.run("asaman build . --output ../dist", PACKAGING_WARNING, code=1)  # The build fails because the index has no hatchling.
    app.write({"pyproject.toml": app.read("pyproject.toml") + "[tool.uv]\npackage = false\n"})
    assert "warning" not in app.run("asaman sync --no-install")
