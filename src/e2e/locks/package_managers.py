"""Writes a generated project for each package manager, and has the commands that lock it, check its lock and install it."""

import json
import re

from locks.generated_projects import PACKAGES, name_of


def to_toml(value):
    if isinstance(value, dict):
        return "{ " + ", ".join(f"{json.dumps(key)} = {to_toml(item)}" for key, item in value.items() if item is not None) + " }"
    return "[" + ", ".join(map(to_toml, value)) + "]" if isinstance(value, list) else json.dumps(value)


def format_tables(tables):
    """Returns a TOML document with these tables. It leaves out the keys whose value is None."""
    return "".join(
        f"[{name}]\n" + "".join(f"{json.dumps(key)} = {to_toml(value)}\n" for key, value in table.items() if value is not None)
        for name, table in tables.items()
    )


def format_pyproject(app, tool, settings):
    project = {"name": "app", "version": app.version, "description": app.description, "requires-python": app.python}
    project |= {"dependencies": app.dependencies, "optional-dependencies": app.extras or None}
    return format_tables({"project": project, "dependency-groups": app.groups, f"tool.{tool}": settings})


class PackageManager:
    """A package manager that keeps its lock in `lock_file`. It needs the URL of the test's index."""

    lock_file = check_command = None

    def __init__(self, url):
        self.url = url

    def index_url(self, app):
        return self.url.replace("127.0.0.1", app.index_host)


class Uv(PackageManager):
    lock_file, check_command = "uv.lock", "uv lock --check"

    def files(self, app):
        def scope(entries):
            return [{"package": {"name": owner}, "dependencies": [text]} if owner else text for owner, text in entries] or None

        settings = {
            "index": [{"url": self.index_url(app), "default": True}],
            "override-dependencies": scope(app.overrides),
            "exclude-dependencies": scope(app.excludes),
            "constraint-dependencies": app.constraints or None,
            "exclude-newer": app.cooldown or None,
            "environments": [f"sys_platform == '{system}'" for system in app.systems] or None,
            "default-groups": app.default_groups,
            "workspace": None if app.member is None else {"members": ["member"]},
        }
        member = format_tables({"project": {"name": "member", "version": "1", "dependencies": app.member}})
        return {"pyproject.toml": format_pyproject(app, "uv", settings | app.uv_settings), "member/pyproject.toml": member}

    def lock_command(self, app):
        return "uv lock"

    def install_command(self, app, groups, extras):
        options = " --no-default-groups" * (groups is not None) + format_options("--group", groups or []) + format_options("--extra", extras)
        return "uv sync --locked --all-packages" + options


class UvExport(Uv):
    """uv cannot tell whether an exported file is up to date."""

    lock_file, check_command = "pylock.toml", None

    def lock_command(self, app):
        return "uv export -q --no-emit-project -o pylock.toml; rm uv.lock"

    def install_command(self, app, groups, extras):
        return "uv pip sync --python .venv --no-config pylock.toml --allow-empty-requirements"


class Poetry(PackageManager):
    lock_file, check_command = "poetry.lock", "poetry check --lock"

    def files(self, app):
        optional_groups = [] if app.default_groups is None else [name for name in app.groups if name not in app.default_groups]
        settings = {"package-mode": False, "source": [{"name": "local", "url": self.index_url(app)}]}
        settings["group"] = {name: {"optional": True} for name in optional_groups} or None
        config = format_tables({"solver": {"min-release-age": days_of(app.cooldown)}})
        return {"pyproject.toml": format_pyproject(app, "poetry", settings), "poetry.toml": config}

    def lock_command(self, app):
        return "poetry lock"

    def install_command(self, app, groups, extras):
        return "poetry install" + ("" if groups is None else " --only " + ",".join(["main", *groups])) + format_options("--extras", extras)


class Pdm(PackageManager):
    lock_file, check_command = "pdm.lock", "pdm lock --check"
    lock_inputs, lock_options = None, ""

    def files(self, app):
        resolution = {
            "overrides": {name_of(text): text.removeprefix(name_of(text)) for _, text in app.overrides} or None,
            "excludes": [name for _, name in app.excludes] or None,
            "exclude-newer": app.cooldown.replace(" days", "d") or None,
            "lock_inputs": self.lock_inputs,
        }
        settings = {"distribution": False, "source": [{"name": "pypi", "url": self.index_url(app)}], "resolution": resolution}
        config = format_tables({"lock": {"format": "pylock" if self.lock_file == "pylock.toml" else "pdm"}})
        return {"pyproject.toml": format_pyproject(app, "pdm", settings), "pdm.toml": config}

    def lock_command(self, app):
        platforms = [f" --platform {dict(darwin='macos', win32='windows').get(system, system)}" for system in app.systems] or [""]
        return "; ".join(f"pdm lock -G :all{self.lock_options}{option}" + " --append" * (number > 0) for number, option in enumerate(platforms))

    def install_command(self, app, groups, extras):
        unselected = [] if groups is None else [name for name in [*app.groups, *app.extras] if name not in [*groups, *extras]]
        return "pdm install --frozen-lockfile" + " -G :all" * bool(unselected) + format_options("--without", unselected)


class PdmWithLockInputs(Pdm):
    lock_inputs = True


class PdmWithoutMarkers(Pdm):
    lock_options = " -S no_inherit_metadata"


class PdmPylock(Pdm):
    lock_file = "pylock.toml"


class Pipenv(PackageManager):
    lock_file, check_command = "pylock.toml", "pipenv verify"

    def settings(self, app):
        return {"cool-down-period": days_of(app.cooldown) and f"{days_of(app.cooldown)}d"}

    def source(self, app):
        return {"name": "local", "url": self.index_url(app), "verify_ssl": False}

    def files(self, app):
        return {"pyproject.toml": format_pyproject(app, "pipenv", self.settings(app) | {"source": [self.source(app)]})}

    def lock_command(self, app):
        return "pipenv lock"

    def install_command(self, app, groups, extras):
        categories = ["packages", *("dev-packages" if name == "dev" else name for name in groups or [])]
        return f"pipenv sync --categories '{' '.join(categories)}'" + format_options("--extras", [",".join(extras)] if extras else [])


class PipenvPipfile(Pipenv):
    """A Pipfile has no extras, and its categories include no others."""

    lock_file = "Pipfile.lock"

    def files(self, app):
        def convert(entries):
            parts = [re.fullmatch(r"([\w-]+)(\[more\]|)([^;]*);? ?(.*)", text).groups() for text in entries if isinstance(text, str)]
            return {name: {"version": bounds or "*", "extras": ["more"] if extra else None, "markers": marker or None}
                    for name, extra, bounds, marker in parts}

        groups = {"dev-packages" if name == "dev" else name: convert(entries) for name, entries in app.groups.items()}
        tables = {"[source]": self.source(app), "pipenv": self.settings(app), "packages": convert(app.dependencies)}
        return {"Pipfile": format_tables(tables | groups)}

    def install_command(self, app, groups, extras):
        return super().install_command(app, groups, [])


class Pip(PackageManager):
    """pip cannot tell whether its lock is up to date. It locks only wheels, and for no other system than this one."""

    lock_file = "pylock.toml"

    def files(self, app):
        requirements = {"requirements.in": "\n".join(app.dependencies), "constraints.in": "\n".join(app.constraints)}
        groups = format_tables({"dependency-groups": app.groups})
        return requirements | {"groups/pyproject.toml": groups, "asaman.toml": f"only-binary = {PACKAGES}\n"}

    def lock_command(self, app):
        groups = format_options("--group", [f"groups/pyproject.toml:{name}" for name in app.groups])
        cutoff = f" --uploaded-prior-to {f'P{days_of(app.cooldown)}D' if days_of(app.cooldown) else app.cooldown}" * bool(app.cooldown)
        environments = to_toml([f'sys_platform == "{system}"' for system in app.systems]).replace("\\", "\\\\")
        limit = f"; sed -i '1a environments = {environments}' pylock.toml" * bool(app.systems)
        return f'"$TOOLS/pip" lock -i {self.url} -r requirements.in -c constraints.in{groups}{cutoff}{limit}'

    def install_command(self, app, groups, extras):
        return '"$TOOLS/pip" --python .venv install -r pylock.toml'


def days_of(cooldown):
    return int(cooldown.removesuffix(" days")) if cooldown.endswith("days") else None


def format_options(option, values):
    return "".join(f" {option} {value}" for value in values)
