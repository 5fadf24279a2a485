"""Tests with random projects that asaman agrees with the tool that wrote a lock: on what it installs, and on when it is outdated or unfit."""

import copy
import re

import pytest
from harness import CHECKOUT, locktools, seed
from locks import generated_projects as generated
from locks import package_managers as managers

# The number of projects for each kind of lock: in CI, in the heavy tests, and with --long.
COUNTS = {
    managers.Uv: (5, 10, 220),
    managers.UvExport: (1, 3, 40),
    managers.Poetry: (1, 2, 60),
    managers.Pdm: (1, 2, 40),
    managers.PdmWithLockInputs: (0, 1, 20),
    managers.PdmWithoutMarkers: (1, 2, 15),
    managers.PdmPylock: (1, 2, 15),
    managers.Pipenv: (1, 2, 40),
    managers.PipenvPipfile: (1, 2, 15),
    managers.Pip: (1, 2, 35),
}
CASES = [pytest.param(kind, count, id=f"{kind.__name__}-short") for kind, (count, _, _) in COUNTS.items() if count]
CASES += [pytest.param(kind, count, id=kind.__name__, marks=pytest.mark.heavy) for kind, (_, count, _) in COUNTS.items()]
EDITS_PER_PROJECT = 3
# After these edits the tool calls its lock outdated, and asaman must not. The manual lists all exceptions, with these words.
EXCEPTIONS = {
    (managers.Uv, generated.set_own_version): "your own project has a new version",
    (managers.Uv, generated.move_index): "an index has moved",
    (managers.PdmWithLockInputs, generated.respell_dependency): "only the spelling of a name has changed",
}
REFUSED = "refused"
UNFIT = re.compile(r"(?i)compatible|not supported|not allowed by|does not satisfy|environments?\b.*\block")


def ask_tool(folder, manager, app, groups, extras):
    """Returns the packages that the tool installs, or REFUSED. Returns None if the tool fails on its own lock for another reason."""
    output = folder.run(manager.install_command(app, groups, extras), code=(0, 1, 2))
    if output.code:
        return REFUSED if UNFIT.search(output) else None
    # If the project excludes Python 3.15, a tool may look for another one.
    if not (site_packages := folder / ".venv/lib/python3.15/site-packages").exists():
        return REFUSED
    return locktools.normalize_pins(info.stem.split("-") for info in site_packages.glob("*.dist-info"))


def plan_sync(folder, manager):
    return folder.run(f"asaman sync {manager.lock_file} --dry-run --no-install --python 3.15", code=(0, 1, 2))


def ask_asaman(folder, manager, groups, extras):
    """Returns the packages that a sync would install, or REFUSED."""
    if groups is not None:
        folder.write({"asaman.toml": managers.format_tables({f'sync."{manager.lock_file}"': {"groups": groups, "extras": extras}})})
    output = plan_sync(folder, manager)
    return REFUSED if output.code else locktools.normalize_pins(re.findall(r"(?m)^ \+ ([\w-]+)==(\S+)", output))


def choose_selection(manager, app, generator):
    """Returns the groups and extras to install. The groups are None for the tool's default."""
    if isinstance(manager, managers.UvExport | managers.Pip) or generator.random() < 0.4:
        return None, []
    groups, extras = ([name for name in names if generator.random() < 0.5] for names in (app.groups, app.extras))
    # asaman builds the wheels of conflicting extras, and refuses only to install them together.
    return groups, [] if isinstance(manager, managers.PipenvPipfile) else extras[: 1 if app.uv_settings.get("conflicts") else None]


def raise_minor_version(lock):
    """Returns the lock with a newer version of its format, such as `revision = 95`. asaman must then know all of its keys."""
    return re.sub(r'(?m)^(revision = |lock[-_]version = "[\d.]*\.)(?=\d)', r"\g<1>9", lock)


def list_differences(folder, manager, app, generator, selection, expected):
    """Compares the tool's selection with asaman's, and then their verdicts after each of some edits."""
    groups, extras = selection
    actual = ask_asaman(folder, manager, groups, extras)
    if expected != actual:
        yield f"with the groups {groups} and the extras {extras}, the tool gives {expected} and asaman {actual}"
    lock = folder.read(manager.lock_file)
    folder.write({manager.lock_file: raise_minor_version(lock)})
    if ask_asaman(folder, manager, groups, extras) != actual:
        yield "asaman does not read the lock with the number of a newer minor format"
    folder.write({manager.lock_file: lock})
    if expected == REFUSED or not manager.check_command:
        return
    edited_apps = []
    for edit in generator.sample(generated.EDITS, len(generated.EDITS)):
        edit(edited := copy.deepcopy(app), generator)
        if manager.files(edited) != manager.files(app):
            edited_apps.append((edit, edited))
    for edit, edited in edited_apps[:EDITS_PER_PROJECT]:
        copied = folder.at(f"../{folder.path.name}-{edit.__name__}")
        copied.run(f"cp -a '{folder}'/{{.venv,{manager.lock_file}}} .")
        copied.write(manager.files(edited))
        is_current = copied.run(manager.check_command, code=(0, 1, 2)).code == 0 or (type(manager), edit) in EXCEPTIONS
        output = plan_sync(copied, manager)
        agrees = output.code == 0 if is_current else re.search("the lock file is out of date|missing from the lock file", output)
        # With some markers, PDM calls even the lock that it has just written outdated. Its verdict then says nothing about the edit.
        if not agrees and folder.run(manager.check_command, code=(0, 1, 2)).code == 0:
            yield f"after {edit.__name__}, the lock is {'current' if is_current else 'outdated'}, but asaman says:\n{output[-600:]}"


@pytest.mark.parametrize(("kind", "count"), CASES)
def test_asaman_agrees_with_the_tool_that_wrote_the_lock(shared, project, index, request, kind, count):
    if request.config.option.long and request.node.get_closest_marker("heavy"):
        count = COUNTS[kind][-1]
    manager = kind(index.url)
    generated.publish_packages(index, generated.create_generator(seed()))
    project.env = locktools.tool_environment(shared, project) | {"PIPENV_VENV_IN_PROJECT": "1"}
    differences, locked, number = [], 0, 0
    while locked < count:
        number += 1
        assert number < 3 * count + 10, "the tool can lock and install too few of the projects"
        generator = generated.create_generator(seed(), kind.__name__, number)
        app = generated.draw_app(generator)
        folder = project.at(f"../app{number}").write(manager.files(app))
        # Some projects have no solution, such as one whose constraint contradicts a dependency.
        if folder.run(f"uv venv -q --no-project --no-config; {manager.lock_command(app)}", code=(0, 1, 2)).code:
            continue
        selection = choose_selection(manager, app, generator)
        if (expected := ask_tool(folder, manager, app, *selection)) is not None:
            locked += 1
            differences += [f"{folder}: {difference}" for difference in list_differences(folder, manager, app, generator, selection, expected)]
    if differences:
        pytest.fail("\n".join(differences), pytrace=False)


def test_manual_lists_each_exception():
    page = (CHECKOUT / "docs/reference/input-files.md").read_text()
    assert [words for words in EXCEPTIONS.values() if words not in page] == []
