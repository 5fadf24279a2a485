"""Tells whether the next sync would install a package, after a command such as `uv add` has changed the lock."""

from __future__ import annotations

import codecs
import collections
import functools
import json
import os
import re
import sys
from collections.abc import Iterable
from typing import Any

from . import Sync, normalize, read


def is_synced(sync: Sync, name: str) -> bool:
    return name in (sync.synced if sync.has_same_lock() else list_synced(sync))


@functools.lru_cache(maxsize=16)
def list_synced(sync: Sync) -> set[str]:
    """If the lock does not say which group needs a package, every package counts unless the last sync left it out.

    If the lock is damaged, the packages of the last sync count too.
    """
    text = "\n".join(decode(read(path)) for path in sync["files"])
    is_toml = re.search(r"(?m)^\[\[packages?]]", text)
    try:
        if text.lstrip().startswith("{"):
            return select_from_pipenv(sync, json.loads(text))
        if is_toml and sys.version_info >= (3, 11):
            import tomllib

            lock = tomllib.loads(text)
            return select_by_groups(sync, lock["package"]) if "metadata" in lock else select_from_uv(sync, lock)
        is_damaged = "\0" in text or "\ufffd" in text or (not is_toml and sync["files"][0].endswith((".lock", ".toml")))
    except Exception:
        is_damaged = True  # A merge conflict is one cause, and deep nesting another.
    folder = os.path.dirname(sync["files"][0])
    for path in re.findall(r"(?m)^(?:-r|--requirement)[ =]*(\S+)", text):
        text += "\n" + decode(read(os.path.join(folder, path)))
    pattern = r'(?m)^name = "(.+)"' if is_toml else r'(?m)(?:^[ \t]*"?|egg=)(\w[\w.-]*)'
    return set(map(normalize, re.findall(pattern, text))).difference(sync["unsynced"]).union(sync.synced if is_damaged else ())


def decode(content: bytes) -> str:
    return content.decode("utf-16" if content.startswith((codecs.BOM_LE, codecs.BOM_BE)) else "utf-8-sig", "replace")


def selects(choice: list[str], names: Iterable[str]) -> bool:
    return any("*" in choice or normalize(name) in choice for name in names)


def select_from_pipenv(sync: Sync, lock: dict[str, Any]) -> set[str]:
    sections = [key for key in lock if key == "default" or (key != "_meta" and selects(sync["groups"], [key, key.replace("develop", "dev")]))]
    return {normalize(name) for key in sections for name in lock[key]}


def select_by_groups(sync: Sync, packages: list[dict[str, Any]]) -> set[str]:
    """Reads a lock of Poetry or PDM. PDM lists an extra as a group, and Poetry in a marker."""
    return {
        normalize(package["name"])
        for package in packages
        if selects(["main", "default", *sync["groups"], *sync["extras"]], package["groups"])
        and (not package.get("optional") or selects(sync["extras"], re.findall(r'extra == "(.+?)"', str(package["markers"]))))
    }


def select_from_uv(sync: Sync, lock: dict[str, Any]) -> set[str]:
    """Follows the dependencies from the workspace's members. It ignores markers, as the package in question is installed."""

    def list_selected(choice: list[str], table: dict[str, list[dict[str, Any]]]) -> list[dict[str, Any]]:
        return [dependency for name, dependencies in table.items() if selects(choice, [name]) for dependency in dependencies]

    manifest, packages = lock.get("manifest", {}), lock["package"]
    pending = manifest.get("requirements", []) + list_selected(sync["groups"], manifest.get("dependency-groups", {}))
    members, by_name = set(manifest.get("members", [])), collections.defaultdict(list)
    for package in packages:
        by_name[package["name"]].append(package)
        if package["name"] in members or "." in package["source"].values():
            pending += [{"name": package["name"], "extra": sync["extras"]}, *list_selected(sync["groups"], package.get("dev-dependencies", {}))]
    seen = set()
    while pending:
        dependency = pending.pop()
        name, extras = dependency["name"], dependency.get("extra") or dependency.get("extras", [])
        if (name, *extras) not in seen:
            seen.add((name, *extras))
            for package in by_name[name]:
                pending += package.get("dependencies", []) + list_selected(extras, package.get("optional-dependencies", {}))
    return {key[0] for key in seen}
