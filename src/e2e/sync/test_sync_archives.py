"""Tests `asaman sync` on dependencies whose URL points to a source archive, such as a GitHub tarball.

Such an archive has no PKG-INFO, and is named after a tag, a branch, a commit or the repository.
"""

import json

import pytest
from harness import locktools
from harness.packages import IN_TREE_BACKEND, built_wheel_hashes, format_metadata, make_wheel, read_archive
from harness.project import wrapped_text

SYNC_NO_INSTALL = "asaman sync --no-install"
COMMIT = "0f1e2d3c4b5a69788796a5b4c3d2e1f00f1e2d3c"
# Maps each test package to (file name of its source archive, subdirectory of the package in that archive).
ARCHIVES = {
    "tag": ("v1.2.0.tar.gz", ""),
    "branch": ("main.zip", ""),
    "commit": (f"{COMMIT}.tar.gz", ""),
    "renamed": ("repo-2024.1.tar.gz", ""),
    "nested": ("mono.tar.gz", "python/nested"),
}
LOCK_FILES_AND_COMMANDS = {
    "uv": ("uv.lock", "uv lock"),
    "pylock": ("pylock.toml", "uv export -q --no-emit-project -o pylock.toml; rm uv.lock"),
    "pip": ("requirements.txt", "uv pip compile -q pyproject.toml --generate-hashes -o requirements.txt"),
    "poetry": ("poetry.lock", "poetry lock"),
    "pdm": ("pdm.lock", "pdm lock"),
    "pipenv": ("Pipfile.lock", "pipenv lock"),
}


def serve_git_archive(project, index, name, file, subdirectory=""):
    """Creates a package in a new git repository, serves its `git archive` from the mock index, and returns the archive's URL.

    The package's version, 1.2.0, is dynamic, so it is known only after a build.
    """
    ((wheel_name, content),) = make_wheel(name, "1.2.0", {f"{name}.py": ""}).items()
    backend = f"def build_wheel(folder, *_, **__):\n    open(folder + '/{wheel_name}', 'wb').write({content})\n    return '{wheel_name}'\n"
    repository = project.at(project.path.with_name(f"repository-{name}"))
    pyproject = f'[project]\nname = "{name}"\ndynamic = ["version"]\n{IN_TREE_BACKEND}'
    repository.at(subdirectory or ".").write({"pyproject.toml": pyproject, "backend.py": backend})
    if subdirectory:
        repository.write({"PKG-INFO": format_metadata("monorepo", "9")})
    repository.commit()
    repository.run(f"git archive --prefix=repo-main/ -o {file} HEAD")
    index.files[file] = (repository / file).read_bytes()
    return f"{index.root}/{file}" + (f"#subdirectory={subdirectory}" if subdirectory else "")


def lock_url_dependencies(project, index, tool, urls):
    file, command = LOCK_FILES_AND_COMMANDS[tool]
    requirements = [f"{name} @ {url}" for name, url in urls.items()]
    pyproject = f'[project]\nname = "app"\nversion = "1"\nrequires-python = ">=3.10"\ndependencies = {requirements}\n'
    pipfile = "[packages]\n" + "".join(f'{name} = {{file = "{url}"}}\n' for name, url in urls.items())
    project.write({"Pipfile": pipfile} if tool == "pipenv" else {"pyproject.toml": pyproject})
    project.write({"asaman.toml": f'index-url = "{index.url}"\n[sync."{file}"]\nhermetic = false\n'})
    project.run(command)


@pytest.mark.parametrize("tool", [pytest.param(tool, marks=[] if tool == "uv" else pytest.mark.heavy) for tool in LOCK_FILES_AND_COMMANDS])
def test_sync_builds_git_archives_listed_in_any_lock_file_format(shared, project, index, tool):
    if tool in ("poetry", "pdm", "pipenv"):
        project.env = locktools.tool_environment(shared, project, index) | {"VIRTUALENV_NO_SEED": "1"}
    # Leave out the package `nested` for Poetry, which cannot lock a package in a subdirectory of a git archive.
    names = [name for name in ARCHIVES if (tool, name) != ("poetry", "nested")]
    lock_url_dependencies(project, index, tool, {name: serve_git_archive(project, index, name, *ARCHIVES[name]) for name in names})
    if tool == "uv":
        project.run(f"{SYNC_NO_INSTALL} --dry-run", *(f" + {name}==1.2.0" for name in names))
    # Pipenv locks a URL dependency without a hash, which asaman accepts only with --no-hash.
    project.run(SYNC_NO_INSTALL + (" --no-hash" if tool == "pipenv" else ""))
    assert set(built_wheel_hashes(project)) == {f"{name}-1.2.0-py3-none-any.whl" for name in names}

    project.run(f"{SYNC_NO_INSTALL} --locked; asaman verify wheels")
    project.run("asaman sbom -o sbom.json")
    versions = {component["name"]: component.get("version") for component in json.loads(project.read("sbom.json"))["components"]}
    assert versions.items() >= dict.fromkeys(names, "1.2.0").items()


@pytest.mark.heavy
def test_uv_considers_venv_up_to_date_after_asaman_installs_git_archive_dependencies(project, index):
    lock_url_dependencies(project, index, "uv", {name: serve_git_archive(project, index, name, *ARCHIVES[name]) for name in ("renamed", "nested")})
    project.run("asaman sync; uv sync --check; asaman verify .venv --wheels wheels")


@pytest.mark.parametrize(
    ("edit", "cause"), [("s/1[.]2[.]0/1.3.0/", "is of version 1.2.0, not 1.3.0"), ('s/"branch"/"other"/', "is a wheel of branch, not other")]
)
def test_sync_rejects_built_wheel_whose_name_or_version_differs_from_lock_file(project, index, edit, cause):
    lock_url_dependencies(project, index, "pylock", {"branch": serve_git_archive(project, index, "branch", "main.zip")})
    project.run(f"rm pyproject.toml; sed -i '{edit}' pylock.toml")
    project.run(SYNC_NO_INSTALL, wrapped_text(cause), code=1)
    assert not built_wheel_hashes(project)


def test_verify_rejects_lock_file_with_wrong_version_for_source_archive(project, index):
    lock_url_dependencies(project, index, "pip", {"branch": serve_git_archive(project, index, "branch", "main.zip")})
    project.run(f"""{SYNC_NO_INSTALL}; sed -i 's/"1[.]2[.]0"/"1.2"/' requirements.build.toml""")
    project.run("asaman verify wheels", wrapped_text("main.zip has version 1.2.0 of branch, not 1.2 as locked"), code=1)


def test_verify_rejects_lock_file_with_forged_version_and_archive_name(project, index):
    lock_url_dependencies(project, index, "pip", {"nested": serve_git_archive(project, index, "nested", *ARCHIVES["nested"])})
    project.run(f"""{SYNC_NO_INSTALL}; sed -i 's/"1[.]2[.]0"/"1.2"/; s/name = "mono.tar.gz"/name = "nested-1.2.tar.gz"/' requirements.build.toml""")
    project.run("asaman verify wheels", wrapped_text("has version 1.2.0 of nested, not 1.2 as locked"), code=1)


def test_evidence_command_exports_both_source_archives_when_their_file_names_collide(project, index):
    urls = {}
    for name in ("first", "second"):
        serve_git_archive(project, index, name, "main.zip")
        index.files[f"{name}/main.zip"] = index.files.pop("main.zip")
        urls[name] = f"{index.root}/{name}/main.zip"
    lock_url_dependencies(project, index, "pip", urls)
    project.run(f"{SYNC_NO_INSTALL}; asaman evidence wheels")
    sources = {content for path, content in read_archive(project / "evidence.zip").items() if path.startswith("sources/")}
    assert sources == {index.files[f"{name}/main.zip"] for name in urls}
