"""asaman's own wheels, installed by an ordinary user who has no Java."""

import json
import os
import re
import shlex
import time

import pytest
from harness import CHECKOUT
from harness.packages import example_pins, file_hashes, read_archive
from harness.project import ONE_ERROR, Project, as_user, free_port
from installation.installations import check_build_on_a_terminal, check_verify_on_a_terminal, url_with_hash, with_front_ends, without_java

pytestmark = [pytest.mark.root, pytest.mark.patchelf, pytest.mark.curl, pytest.mark.slow, pytest.mark.heavy]

USER = f"{without_java()} {as_user()}"
REQUIREMENTS = {"requirements.txt": example_pins("six", "idna", "markupsafe")}
BUILD = "asaman -r requirements.txt --python /usr/bin/python3"
STARTS = ["asaman", "python -m asaman"]
PYPROJECT = """
[project]
name = "demo"
version = "1.0"
description = "A demonstration"
[build-system]
requires = ["flit_core"]
build-backend = "asaman.backend"
[tool.asaman]
backend = "flit_core.buildapi"
"""


def listing(folder):
    return sorted(str(path.relative_to(folder)) for path in folder.rglob("*") if "__pycache__" not in path.parts)


def text_in(wheel, part):
    return next(content.decode() for name, content in read_archive(wheel).items() if part in name)


@pytest.fixture(scope="module")
def wheel(shared):
    return shared.wheel_with_java()


@pytest.fixture(scope="module")
def portable(shared):
    return next(shared.dist().glob("asaman-*-any.whl"))


@pytest.fixture(scope="module")
def home(workspace, wheel):
    """pip has installed the wheel in a place that not every program can name. The user may not write to the installation."""
    network = re.compile("PIP_(INDEX_URL|CERT|PROXY|TRUSTED_HOST)|[a-z]*_proxy|SSL_CERT_FILE")
    folder = workspace / "us er/ö"
    home = Project(folder, {name: value for name, value in os.environ.items() if network.fullmatch(name)})
    home.env |= {"HOME": folder.parent, "PATH": f"{folder}/venv/bin:/usr/bin:/bin", "PIP_DISABLE_PIP_VERSION_CHECK": 1}
    home.run(f"chown -R 65534:65534 ~; {USER} /usr/bin/python3 -m venv venv")
    home.write({"empty-venv.json": json.dumps(listing(home / "venv"))})
    home.run(f"{USER} pip install -q {shlex.quote(str(wheel))}; chmod -R a-w venv")
    return home


@pytest.fixture
def user(home):
    """An empty folder in that home."""
    return home.at(home.run(f"{USER} mktemp -d -p .").strip())


@pytest.fixture(scope="module")
def by_checkout(workspace):
    """The wheels that the asaman of the checkout builds."""
    workspace.at("by-checkout").write(REQUIREMENTS).run(BUILD)
    return workspace.at("by-checkout/wheels")


def test_the_wheel_lists_what_it_is_made_of(wheel):
    parts = json.loads(text_in(wheel, "/sboms/"))["components"]
    assert len(parts) > 60
    assert {"openjdk", "picocli", "netty-handler", "jackson-databind"} <= {part["name"] for part in parts}


def test_only_the_wheel_with_a_java_has_its_licence(wheel, portable):
    gpl = re.compile("(?m)^License-Expression: .*GPL")
    assert gpl.search(text_in(wheel, "/METADATA")) and not gpl.search(text_in(portable, "/METADATA"))


def test_uv_is_required_on_every_system_without_an_upper_bound(portable):
    assert re.search(r"(?m)^Requires-Dist: uv>=[0-9.]*$", text_in(portable, "/METADATA"))


def test_the_user_has_no_java(user):
    user.run(f"{USER} java -version", code=127)


@pytest.mark.parametrize("start", STARTS)
def test_it_prints_its_version_alone_and_imports_nothing_from_the_current_folder(user, start):
    user.write({"subprocess.py": "raise SystemExit(9)"})
    assert user.run(f"{USER} {start} --version").count("\n") == 1


@pytest.mark.parametrize("start", STARTS)
def test_it_says_when_its_address_space_is_too_small(user, start):
    user.run(f"ulimit -v 1000000; {USER} {start} --version > /dev/null", "Could not reserve enough space", code=2)


def test_asaman_generate_starts(user):
    user.run(f"{USER} asaman-generate --help")


def test_it_imports_nothing_from_pythonpath(user):
    user.write({"planted/selectors.py": "raise SystemExit(1)"}).at(PYTHONPATH=user / "planted").run(f"{USER} asaman --version")


def test_it_starts_by_a_link(user, home):
    (user / "link").symlink_to(home / "venv/bin/asaman")
    user.run(f"{USER} ./link --version")


def test_serve_has_its_database_and_pages(user):
    port = free_port()
    with user.start(f"{USER} asaman serve --port {port}", port):
        user.run(f"curl -sSf http://127.0.0.1:{port}/", "No results for your wheels yet")


def test_it_builds_the_same_wheels_as_the_checkout_and_pip_takes_the_verified_file(user, by_checkout):
    user.write(REQUIREMENTS).run(f"{USER} {BUILD}; {USER} asaman-generate requirements.txt")
    assert file_hashes(user / "wheels") == file_hashes(by_checkout)
    user.run(f"{USER} pip install -q --target installed --no-index --find-links wheels --require-hashes -r verified-requirements.txt")


def test_uninstalling_leaves_nothing(user, home):
    user.run(f"cp -a ../venv copy; chmod -R u+w copy; {USER} copy/bin/python -m pip uninstall -q -y asaman uv")
    assert listing(user / "copy") == json.loads(home.read("empty-venv.json"))


def test_macos_gets_the_portable_wheel(user, portable):
    mac = "--only-binary :all: --platform macosx_14_0_arm64"
    user.at(DIST=portable.parent).run(f'{USER} pip download -q --no-deps {mac} --no-index --find-links "$DIST" asaman')
    assert user.find_one("*.whl").name == portable.name


def test_the_portable_wheel_is_only_a_backend_until_its_extra_brings_a_java(user, portable, by_checkout):
    user = user.at(WHEEL=portable).write(REQUIREMENTS | {"demo/pyproject.toml": PYPROJECT, "demo/demo.py": "\n"})
    pip = f"{USER} pip --python other -q"
    user.run(f'{USER} /usr/bin/python3 -m venv --without-pip other; {pip} install --no-deps "$WHEEL" flit_core==3.12.0 tomli')
    user.run(f"{pip} wheel --no-build-isolation --no-deps ./demo")
    user.run(f"{USER} other/bin/asaman --version > /dev/null", "found no Java 25", ONE_ERROR, code=2)

    user.run(f'{pip} install "$WHEEL[java]"; {USER} other/bin/{BUILD} --cache-dir cache')
    assert file_hashes(user / "wheels") == file_hashes(by_checkout)


def test_verify_shows_progress_and_colours_in_a_uv_project(project, shared):
    check_verify_on_a_terminal(with_front_ends(shared, project), "asaman")


def test_build_gives_the_known_hashes_and_suits_the_terminal(project, shared, pytestconfig):
    check_build_on_a_terminal(with_front_ends(shared, project), "asaman", pytestconfig.option.long)


def test_the_tag_is_what_auditwheel_finds(project, shared, wheel):
    shown = with_front_ends(shared, project).run(["auditwheel", "show", wheel])
    assert f'constrains the platform tag to "{wheel.stem.rpartition("-")[2]}"' in " ".join(shown.split())


def test_the_documented_command_for_cibuildwheel_makes_repaired_wheels_equal(project, shared, wheel, by_checkout):
    project = with_front_ends(shared, project).at(HOME=project)
    recipe = re.search(r'(?m)^export CIBW_REPAIR_WHEEL_COMMAND_LINUX="(.*)"$', (CHECKOUT / "docs/concepts/reproducible.md").read_text())[1]
    recipe = recipe.replace("WHEEL_URL#sha256=HASH", url_with_hash(wheel)).replace("{wheel}", str(by_checkout.find_one("MarkupSafe-*.whl")))
    project.run("umask 022; " + recipe.format(dest_dir="first"))
    time.sleep(2)  # the times in a zip file have steps of two seconds
    project.run("umask 077; " + recipe.format(dest_dir="second"))
    assert file_hashes(project / "first") == file_hashes(project / "second")
    project.run("asaman canonicalise --check first/*.whl")
