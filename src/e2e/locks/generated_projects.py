"""Generates random packages and projects, and the edits that a user makes to a project. No part of this depends on a package manager."""

import random
import re
from dataclasses import dataclass, field

from harness.packages import format_metadata, make_sdist, make_wheel

PACKAGES = ["alder", "birch", "cedar", "elm", "fir", "hazel", "larch", "maple", "oak", "red-pine", "willow", "yew"]
UPLOAD_TIMES = {"1.0": "2024-01-01T00:00:00Z", "2.0": "2025-01-01T00:00:00Z", "3.0": "2026-01-01T00:00:00Z"}
BOUNDS = ["", "", ">=1", ">=2", "<3", ">=1,<4", "!=2.0", ">=1.0,!=3.*"]
MARKERS = [
    "sys_platform == 'win32'",
    "sys_platform != 'win32'",
    "platform_system == 'Darwin'",
    "os_name == 'posix' and platform_machine != 'ppc64le'",
    "python_version < '3.14'",
    "python_version >= '3.13'",
    "python_full_version >= '3.12.4' or sys_platform == 'darwin'",
    "implementation_name == 'pypy'",
    "'linux' in sys_platform",
    "platform_release >= '2.6'",
    "platform_release < '2.6'",
    "sys_platform not in 'linux2 darwin'",
    "python_version in '3.14 3.15'",
]
PYTHONS = [">=3.12", ">=3.13", ">=3.12.2,<4", "==3.15.*"]
COOLDOWNS = ["7 days", "3 days", "2025-06-01T00:00:00Z", "2026-06-01T00:00:00Z", "2026-03-01"]
GROUPS, EXTRAS = ["dev", "test", "Lint_Tools"], ["fast", "db"]


def publish_packages(index, generator):
    """Publishes three releases of each package. A release requires only later packages, and has the extra `more`."""
    for number, name in enumerate(PACKAGES):
        for version, uploaded in UPLOAD_TIMES.items():
            later = generator.sample(PACKAGES[number + 1 :], min(generator.randrange(4), len(PACKAGES) - number - 1))
            conditions = [generator.choice(["", "", "extra == 'more'", generator.choice(MARKERS)]) for _ in later]
            lines = [f"{dependency}>=1{condition and '; '}{condition}" for dependency, condition in zip(later, conditions, strict=True)]
            metadata = "Provides-Extra: more\n" + "".join(f"Requires-Dist: {line}\n" for line in lines)
            module = name.replace("-", "_")
            sdist = make_sdist(module, version, {"PKG-INFO": format_metadata(name, version, metadata)})
            index.publish(make_wheel(module, version, {}, metadata) | sdist, uploaded)


@dataclass
class App:
    """A project's inputs. Each package manager writes those that it supports into its own files."""

    python: str
    dependencies: list
    extras: dict
    groups: dict  # An entry is a requirement, or a table that includes another group.
    overrides: list = field(default_factory=list)
    constraints: list = field(default_factory=list)
    excludes: list = field(default_factory=list)
    cooldown: str = ""
    systems: list = field(default_factory=list)  # Values of `sys_platform`. An empty list supports all.
    default_groups: list | None = None
    uv_settings: dict = field(default_factory=dict)
    member: list | None = None  # The dependencies of another member of a uv workspace.
    version: str = "1"
    description: str = "An application"
    index_host: str = "127.0.0.1"

    def requirement_lists(self):
        return [self.dependencies, *self.extras.values(), *self.groups.values()]

    def requirements(self):
        """Returns the list and the position of each requirement on another package."""
        places = [(entries, position) for entries in self.requirement_lists() for position in range(len(entries))]
        return [(entries, position) for entries, position in places if isinstance(entries[position], str) and name_of(entries[position]) != "app"]


def name_of(requirement):
    return re.match(r"[\w-]+", requirement)[0].lower()


def draw_requirements(generator, app, count):
    """Returns requirements on packages that the project does not name yet, because Pipenv allows one requirement on each."""
    names = [name for name in PACKAGES if name not in {name_of(entries[position]) for entries, position in app.requirements()}]
    return [
        name + generator.choice(["", "", "[more]"]) + generator.choice(BOUNDS) + generator.choice(["", f"; {generator.choice(MARKERS)}"])
        for name in generator.sample(names, min(count, len(names)))
    ]


def draw_pin(generator):
    return generator.choice(PACKAGES) + generator.choice(["==2.0", "<3", ">=2", "<9"])


def draw_app(generator):
    app = App(generator.choice(PYTHONS) if generator.random() < 0.95 else ">=3.12,<3.15", [], {}, {})
    app.dependencies += draw_requirements(generator, app, generator.randint(1, 3))
    for extra in generator.sample(EXTRAS, generator.randint(0, 2)):
        app.extras[extra] = draw_requirements(generator, app, 1) + [f"app[{other}]" for other in app.extras if generator.random() < 0.4]
    for group in generator.sample(GROUPS, generator.randint(0, 3)):
        included = [{"include-group": other} for other in app.groups if generator.random() < 0.5]
        app.groups[group] = draw_requirements(generator, app, generator.randint(0 if included else 1, 2)) + included
    for edit in (set_override, set_constraint, set_exclusion, set_cooldown, set_systems, set_default_groups, set_member, *[set_uv_setting] * 3):
        if generator.random() < 0.3:
            edit(app, generator)
    return app


def edit_requirement(app, generator, edit):
    """Replaces a random requirement with the result of `edit`, which gets its name, extras, bounds and marker."""
    entries, position = generator.choice(app.requirements())
    name, extras, bounds, marker = edit(*re.fullmatch(r"([\w-]+)(\[more\]|)([^;]*);? ?(.*)", entries[position]).groups())
    entries[position] = f"{name}{extras}{bounds}{marker and '; '}{marker}"


def add_dependency(app, generator):
    generator.choice(app.requirement_lists()).extend(draw_requirements(generator, app, 1))


def remove_dependency(app, generator):
    entries, position = generator.choice(app.requirements())
    del entries[position]


def move_dependency(app, generator):
    entries, position = generator.choice(app.requirements())
    generator.choice(app.requirement_lists()).append(entries.pop(position))


def reorder_dependencies(app, generator):
    generator.choice(app.requirement_lists()).reverse()


def change_bounds(app, generator):
    edit_requirement(app, generator, lambda name, extras, _, marker: (name, extras, generator.choice(BOUNDS), marker))


def change_marker(app, generator):
    edit_requirement(app, generator, lambda name, extras, bounds, _: (name, extras, bounds, generator.choice(["", *MARKERS])))


def toggle_extra_of_dependency(app, generator):
    edit_requirement(app, generator, lambda name, extras, bounds, marker: (name, "" if extras else "[more]", bounds, marker))


def respell_dependency(app, generator):
    edit_requirement(app, generator, lambda name, extras, bounds, marker: (name.title(), extras, bounds.replace(",", " , "), marker))


def add_group(app, generator):
    app.groups["docs"] = draw_requirements(generator, app, generator.randint(0, 1))


def toggle_included_group(app, generator):
    if len(app.groups) > 1:
        first, *_, last = app.groups
        entry, entries = {"include-group": first}, app.groups[last]
        entries.remove(entry) if entry in entries else entries.append(entry)


def add_extra(app, generator):
    app.extras["gui"] = draw_requirements(generator, app, generator.randint(0, 1))


def set_python(app, generator):
    app.python = generator.choice(PYTHONS)


def set_override(app, generator):
    app.overrides = [] if app.overrides and generator.random() < 0.5 else [(generator.choice([None, *PACKAGES[:4]]), draw_pin(generator))]


def set_constraint(app, generator):
    app.constraints = [] if app.constraints and generator.random() < 0.5 else [draw_pin(generator)]


def set_exclusion(app, generator):
    app.excludes = [] if app.excludes else [(generator.choice([None, *PACKAGES[:4]]), generator.choice(PACKAGES[4:]))]


def set_cooldown(app, generator):
    app.cooldown = generator.choice(["", *COOLDOWNS] if app.cooldown else COOLDOWNS)


def set_systems(app, generator):
    app.systems = generator.choice([[], ["linux"], ["linux", "darwin"], ["win32", "linux"], ["darwin"]])


def set_default_groups(app, generator):
    app.default_groups = generator.sample(list(app.groups), generator.randint(0, len(app.groups)))


def set_uv_setting(app, generator):
    name = generator.choice(PACKAGES)
    choices = {
        "resolution": ["lowest-direct", "highest"],
        "prerelease": ["allow", "if-necessary"],
        "fork-strategy": ["fewest"],
        "required-environments": [["sys_platform == 'linux'"], ["platform_system == 'Darwin' and python_version >= '3.9'"]],
        "build-constraint-dependencies": [[draw_pin(generator)]],
        "exclude-newer-package": [{name: False}, {name: generator.choice(COOLDOWNS)}],
        "dependency-metadata": [[{"name": name, "version": "3.0", "requires-dist": [draw_pin(generator)] * (name != PACKAGES[-1])}]],
        "conflicts": [[[{"extra": extra} for extra in EXTRAS]] if len(app.extras) == 2 else None],
        "dependency-groups": [{group: {"requires-python": generator.choice([">=3.14", ">=3.9"])} for group in list(app.groups)[:1]}],
    }
    key = generator.choice([*choices, *list(app.uv_settings) * 4])
    app.uv_settings[key] = generator.choice(choices[key] + [None] * (key in app.uv_settings))


def set_member(app, generator):
    app.member = [generator.choice(PACKAGES)] if app.member is None or generator.random() < 0.5 else None


def set_own_version(app, _):
    app.version = "2"


def set_description(app, _):
    app.description = "The application"


def move_index(app, _):
    app.index_host = "localhost"


EDITS = [
    add_dependency, remove_dependency, move_dependency, reorder_dependencies, change_bounds, change_marker, toggle_extra_of_dependency,
    respell_dependency, add_group, toggle_included_group, add_extra, set_python, set_override, set_constraint, set_exclusion, set_cooldown,
    set_systems, set_default_groups, set_member, *[set_uv_setting] * 3, set_own_version, set_description, move_index,
]


def create_generator(*names):
    return random.Random("-".join(map(str, names)))
