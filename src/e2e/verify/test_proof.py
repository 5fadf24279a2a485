"""A proof rests on builds: of the commit, and with the tools that the source allows."""

import base64
import contextlib
import json
import runpy

import pytest
from harness import CHECKOUT, packages
from harness.project import wrapped_text

BACKEND = (CHECKOUT / "src/test/python/steered_backend.py").read_text()
FOR_LINUX = BACKEND.replace("py3-none-any", "py3-none-linux_x86_64")
AS_HATCHLING = BACKEND.replace("Generator: steered", "Generator: hatchling 1")
SETTINGS = packages.IN_TREE_BACKEND + '[project]\nname = "tool"\nversion = "1.0"\nscripts."tool3.11" = "tool:main"\n'
FIELDS = packages.format_metadata("tool", "1.0")
PATCH = "patches/strict.patch"
FILES = {"pyproject.toml": SETTINGS, "backend.py": BACKEND, "config.py.in": "DEBUG = @DEBUG@\n", "fields.txt": FIELDS,
         PATCH: "CHECK = True\n", "src/tool/__init__.py": "pass\n", "src/tool/strict.py": "CHECK = False\n"}
UNPATCHED = {"tool/strict.py": "CHECK = False\n"}
BROKEN_SDIST = {"backend.py": BACKEND.replace("    write(pathlib", "    assert not os.path.exists('PKG-INFO')\n    write(pathlib")}


class Release:
    """A tagged commit with its sdist and wheel, each with changes. None removes a file from the sdist."""

    def __init__(self, project, commit=(), sdist=(), wheel=(), version="1.0"):
        self.project = project
        files = {path: text.replace("tool-1.0", f"tool-{version}") if path == "backend.py" else text.replace("1.0", version)
                 for path, text in (FILES | dict(commit)).items()}
        # With one date, equal commits share their build.
        project.at("commit", GIT_AUTHOR_DATE="2024-01-01T00:00Z", GIT_COMMITTER_DATE="2024-01-01T00:00Z").write(files).commit(f"v{version}")
        project.write({"asaman.toml": '[verify.repositories]\ntool = "commit"\n', "requirements.txt": f"--no-index\n-f files\ntool=={version}\n"})
        files = {path: text for path, text in (files | {"PKG-INFO": files["fields.txt"]} | dict(sdist)).items() if text is not None}
        project.at("files").write(packages.make_sdist("tool", version, files))
        changed = {path: (text.encode(), 0o40755 if path.endswith("/") else 0o100644, 3) for path, text in dict(wheel).items()}
        with contextlib.chdir(project.at("source").write(files)):
            backend = runpy.run_path("backend.py")
            backend["write"](project / "files" / backend["NAME"], backend["collect"](project / "source") | changed)

    def without(self, pattern):
        self.project.find_one(f"files/{pattern}").unlink()
        return self

    def passes(self, options="", *expected, code=0):
        self.project.run(f"asaman verify requirements.txt --tries 4 {options}", *map(wrapped_text, expected), code=code)

    def fails(self, options="", *expected):
        self.passes(options, *expected, code=1)


@pytest.mark.heavy
def test_an_sdist_that_lacks_a_patch_builds_another_wheel_than_its_commit(project):
    steered = Release(project, sdist={PATCH: None})
    steered.fails("--repository", "not-built-from-commit", "CHECK = False")
    steered.without("*.whl").fails("--repository", "not-built-from-commit")


def test_a_second_build_that_fails_excuses_nothing(project):
    commit = {"backend.py": BACKEND + "assert 'SECOND_BUILD' not in os.environ\n"}
    Release(project, commit, sdist={PATCH: None}).fails("--repository", "not-built-from-commit")


@pytest.mark.parametrize("missing", ["*.whl", "*.gz"])
def test_an_honest_sdist_or_wheel_alone_passes_by_the_build_of_its_commit(project, missing):
    Release(project).without(missing).passes("--repository --strict")


def test_a_wheel_alone_fails_with_a_file_that_the_build_of_its_commit_replaces(project):
    Release(project, wheel=UNPATCHED).without("*.gz").fails("--repository")


@pytest.mark.heavy
def test_a_commit_that_does_not_build_is_a_note(project):
    broken = Release(project, {"backend.py": BACKEND + "assert not os.path.exists('.git')\n"})
    broken.passes("--repository -v", "no build of the commit confirms it")
    broken.fails("--repository --strict", "repository-unknown")


@pytest.mark.heavy
def test_an_sdist_that_does_not_build_is_a_finding_and_the_commit_takes_its_place(project):
    broken = Release(project, BROKEN_SDIST)
    broken.fails("", "unknown")
    broken.fails("--repository", "broken-sdist", "compared with a build of its commit")
    broken.passes("--repository --strict --accept --reason read", "added 1 accepted finding")
    Release(project.at("../changed"), BROKEN_SDIST, wheel=UNPATCHED).fails("--repository", "a rebuild changes it")
    Release(project.at("../alone"), BROKEN_SDIST).without("*.whl").fails("--repository", "broken-sdist")


def test_pkg_info_must_agree_with_the_build_because_uv_trusts_it(project):
    fields = FIELDS.replace("2.1", "2.4")
    commit = {"backend.py": BACKEND.replace('root / "PKG-INFO", root / "fields.txt"', 'root / "fields.txt",'),
              "fields.txt": fields + "Requires-Dist: guard\n", "pyproject.toml": SETTINGS + 'dependencies = ["guard"]\n'}
    Release(project, commit, sdist={"PKG-INFO": fields}).without("*.whl").fails("--repository", "guard")


def test_another_spelling_in_pkg_info_is_a_note(project):
    fields = FIELDS.replace("2.1", "2.4") + "Requires-Dist: guard\n"
    commit = {"backend.py": BACKEND.replace('root / "PKG-INFO", root / "fields.txt"', 'root / "fields.txt",'),
              "fields.txt": fields, "pyproject.toml": SETTINGS + 'dependencies = ["guard"]\n'}
    respelled = Release(project, commit, sdist={"PKG-INFO": fields.replace("guard", "Guard")}).without("*.whl")
    respelled.passes("--repository")
    respelled.fails("--repository --strict", "PKG-INFO")


@pytest.mark.heavy
def test_two_files_with_one_destination_fail_even_if_the_source_builds_both(project):
    commit = {"src/tool-1.0.data/purelib/tool/__init__.py": "other = 1\n"}
    Release(project.at("alone"), commit).without("*.whl").fails("--repository", "shared-destination")
    both = Release(project.at("both"), commit)
    both.fails("--repository", "shared-destination", "1 of 1 release verified")
    both.passes("--repository --accept --reason read", "1 finding of 1 package")


def test_a_file_that_differs_in_every_build_is_a_note(project):
    commit = {"backend.py": BACKEND.replace('(root / "debug").is_dir()', "os.urandom(8)")}
    Release(project, commit).without("*.whl").passes("--repository -v", "tool/config.py")


def test_an_unstable_file_excuses_only_the_lines_that_vary(project):
    commit = {"backend.py": BACKEND.replace("patch.read_text()", "patch.read_text() + f'# {os.urandom(8)}'"), "docs/strict.patch": "CHECK = False\n"}
    Release(project, commit, sdist={PATCH: None}).without("*.whl").fails("--repository", "not-built-from-commit")


@pytest.mark.heavy
def test_the_machine_code_of_the_sdist_must_equal_that_of_the_commit(project):
    compiling = FOR_LINUX.replace("    files = {}\n", """    files = {}
    os.system(f"cd {root} && cc -s core.c -o src/tool/core -DCHECK={len(list(root.glob('docs/*')))}")
""")
    commit = {"backend.py": compiling, "core.c": "int main(void) { return CHECK; }\n", "docs/index.md": "A page.\n"}
    Release(project.at("honest"), commit).passes("--repository --strict")
    Release(project.at("steered"), commit, sdist={"docs/index.md": None}).fails("--repository", "not-built-from-commit", "tool/core")


@pytest.mark.parametrize("form", [r'!= "\x70osix"', '!=\f"posix"', '!=\n "posix"'])
def test_a_marker_in_an_odd_form_equals_only_itself(project, form):
    fields = FIELDS + 'Requires-Dist: guard; os_name != "posix"\n'
    Release(project, {"fields.txt": fields}, wheel={"tool-1.0.dist-info/METADATA": fields.replace('!= "posix"', form)}).fails("--strict", "METADATA")


@pytest.mark.parametrize("folder", ["other/empty/", "tool-1.0.data/data/bin/other/"])
def test_an_empty_folder_adds_a_package(project, folder):
    Release(project, wheel={folder: ""}).fails("", "empty-folder")


def test_two_names_may_differ_only_in_case_and_both_files_count(project):
    twins = {"backend.py": FOR_LINUX, "src/tool/Name.txt": "1\n", "src/tool/name.txt": "2\n"}
    Release(project.at("honest"), twins).passes("--strict")
    Release(project.at("changed"), twins, wheel={"tool/Name.txt": "2\n"}).fails("", "tool/Name.txt")


def test_a_rule_makes_a_note_that_shows_the_lines_and_is_signed(project, asaman):
    noted = Release(project, wheel={"tool/config.py": "DEBUG = True\n"})
    project.env["ASAMAN_KEY_PASSPHRASE"] = "a phrase for the test"
    asaman("key new key.pem")
    noted.passes("-v --sign key.pem", "note: tool/config.py", "| DEBUG = True", "| DEBUG = False")
    noted.fails("--strict", "| DEBUG = True")
    bundle = json.loads(project.read("**/rebuild-*.sigstore.json"))
    said = json.loads(base64.b64decode(bundle["dsseEnvelope"]["payload"]))["predicate"]["runDetails"]["byproducts"][0]["annotations"]
    assert said["result"] == "differs" and "tool/config.py" in said["notes"][0] and said["rules"] >= 8


@pytest.mark.heavy
def test_an_accepted_difference_holds_while_the_build_writes_the_same(project):
    wheel = {"tool/strict.py": "CHECK = bool(1)\n"}
    Release(project.at("old"), wheel=wheel, version="0.9").passes("--accept --reason read", "added 1 accepted finding")
    decisions = {"asaman-accepted.toml": project.read("old/asaman-accepted.toml")}
    Release(project.at("same").write(decisions), wheel=wheel).passes()
    Release(project.at("other").write(decisions), {PATCH: "CHECK = 2\n"}, wheel=wheel).fails()


def test_a_tag_asks_the_build_for_the_stable_abi_which_is_a_note(project):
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
    stable = Release(project, {"backend.py": backend}, wheel={"tool/config.py": "DEBUG = ['cp39', 'cp39']\n"})
    stable.passes()
    stable.fails("--strict", "tool/config.py differs from what pip or uv would build")


def test_a_wheel_cannot_choose_a_backend_that_its_source_forbids(project):
    project.at("files").write(packages.make_wheel("hatchling", "1", {}) | packages.make_wheel("hatchling", "2", {}))
    commit = {"pyproject.toml": SETTINGS.replace("[]", '["hatchling>=2"]'), "backend.py": AS_HATCHLING}
    Release(project, commit).passes("--json -", "hatchling-2-py3-none-any.whl")


def test_a_wheel_cannot_add_a_tool_that_its_source_does_not_ask_for(project):
    project.at("files").write(packages.make_wheel("hatchling", "1", {}))
    absent = "import sys\nassert not any(pathlib.Path(one, 'hatchling-1.dist-info').exists() for one in sys.path)\n"
    Release(project, {"backend.py": AS_HATCHLING + absent}).passes("--repository --strict")
