"""Updates some crates in the Cargo.lock files of a source, as `cargo update NAME` does. Nothing of the source is run.
If it gets no crate, it adds those that the manifests need and a lock lacks.

It runs beside fetch.py, with the same `input` and standard input. `request.json` lists the `manifests`, the `crates` and the
latest publication `date`, which may be empty. Each new lock goes to `out/NUMBER.lock`. `out/held-back.json` lists the crates
that have a newer release which could not be used, and the new ones whose age is unknown.
"""

from __future__ import annotations

import json
import os
import re
import subprocess
import sys
from pathlib import Path
from typing import NamedTuple

import fetch

MAX_ATTEMPTS = 30


class Release(NamedTuple):
    version: str
    published: str
    rust_version: str


def numbers(version: str) -> list[int]:
    return [int(part) for part in re.findall(r"\d+", version)[:3]]


def order(version: str) -> tuple[list[int], bool, list[tuple[bool, int, str]]]:
    """Sorts versions as Cargo does: a pre-release such as 1.0.0-rc.1 comes before its release."""
    parts = version.partition("-")[2].split(".")
    return numbers(version), "-" not in version, [(not part.isdigit(), int(part) if part.isdigit() else 0, part) for part in parts]


def releases(name: str) -> list[Release]:
    """Returns the releases that are not yanked, newest first."""
    found = [
        Release(entry["vers"].partition("+")[0], entry.get("pubtime") or "", entry.get("rust_version") or "")
        for entry in fetch.index_entries(name)
        if not entry.get("yanked")
    ]
    return sorted(found, key=lambda release: order(release.version), reverse=True)


class Updater:
    def __init__(self, manifest: str, date: str) -> None:
        self.manifest, self.date = manifest, date
        self.lock = Path(fetch.lock_of(manifest))
        self.rust_version = subprocess.check_output(["rustc", "--version"], text=True)
        self.lock.chmod(0o644)
        self.original = self.crates()

    def crates(self) -> set[tuple[str, str]]:
        return set(fetch.locked(self.manifest))

    def cargo_update(self, name: str, version: str, *options: str) -> bool:
        return not fetch.cargo("update", "--manifest-path", self.manifest, "--package", f"{name}:{version}", *options)

    def obstacle(self, release: Release) -> str:
        if self.date and release.published > self.date:
            return "COOLDOWN"
        return "RUST_VERSION" if numbers(release.rust_version) > numbers(self.rust_version) else ""

    def usable_versions(self, name: str, limit: str) -> list[str]:
        """Returns the versions up to `limit`, newest first, that the date and this Rust allow. Cargo checks the bounds."""
        has_prerelease = any(crate == name and "-" in version for crate, version in self.original)
        return [
            release.version
            for release in releases(name)
            if order(release.version) <= order(limit) and (has_prerelease or "-" not in release.version) and not self.obstacle(release)
        ][:MAX_ATTEMPTS]

    def unusable_additions(self) -> list[tuple[str, str]]:
        return [
            (name, version)
            for name, version in sorted(self.crates() - self.original)
            if any(release.version == version and self.obstacle(release) for release in releases(name))
        ]

    def lower_additions(self) -> bool:
        """Replaces each new dependency that is too new with an older release. Returns whether that worked for all."""
        for _ in range(MAX_ATTEMPTS):
            additions = self.unusable_additions()
            if not additions:
                return True
            # One crate may need the new release of another, so any of them that can go down is progress.
            steps = ((name, version, older) for name, version in additions for older in self.usable_versions(name, version))
            if not any(self.cargo_update(name, version, "--precise", older) for name, version, older in steps):
                break
        return False

    def update(self, name: str, version: str) -> str:
        """Moves one locked version as far as it can go. Returns the newest version that the manifests allow."""
        text, before = self.lock.read_bytes(), self.crates()
        if not self.cargo_update(name, version):
            sys.exit(1)
        after = self.crates()
        allowed = max((new for crate, new in after - before if crate == name), key=order, default=version)
        if (name, version) in after:
            self.lock.write_bytes(text)
        elif self.unusable_additions():
            for candidate in self.usable_versions(name, allowed):
                self.lock.write_bytes(text)
                if order(candidate) > order(version) and self.cargo_update(name, version, "--precise", candidate) and self.lower_additions():
                    return allowed
            self.lock.write_bytes(text)
        return allowed

    def complete(self) -> None:
        """Adds the missing crates. A lock that only has too many stays as it is, because it builds."""
        text = self.lock.read_bytes()
        if fetch.cargo("update", "--workspace", "--manifest-path", self.manifest) or self.crates() <= self.original or not self.lower_additions():
            self.lock.write_bytes(text)

    def dependents(self, name: str, version: str) -> list[str]:
        dependency = re.compile(rf'(?m)^ "{re.escape(name)}( {re.escape(version)}\b.*)?",$')
        return [entry.split('"')[1] for entry in self.lock.read_text("utf-8").split("[[package]]")[1:] if dependency.search(entry)]

    def held_back(self, name: str, version: str, allowed: str) -> list[dict[str, object]]:
        """Says why a locked version is not the newest release, unless it is."""
        newer = [
            release for release in releases(name) if order(release.version) > order(version) and ("-" in version or "-" not in release.version)
        ]
        if not newer:
            return []
        release = next((release for release in newer if release.version == allowed), None)
        reason = (self.obstacle(release) or "DEPENDENCY") if release else "BOUNDS"
        newest = (release or newer[0]).version
        return [{"name": name, "version": version, "newest": newest, "reason": reason, "dependents": self.dependents(name, version)}]

    def run(self, names: list[str]) -> list[dict[str, object]]:
        if not names:
            self.complete()
        allowed = []
        for name, version in sorted(self.original):
            # The update of another crate may already have moved this one.
            if name in names and (name, version) in self.crates():
                allowed.append((name, self.update(name, version)))
        notices = []
        for name, version in sorted(self.crates()):
            if name in names:
                limits = [limit for crate, limit in allowed if crate == name and order(limit) >= order(version)]
                notices += self.held_back(name, version, min(limits, key=order, default=version))
            is_undated = any(release.version == version and not release.published for release in releases(name)) if self.date else False
            if is_undated and (name, version) not in self.original:
                notices.append({"name": name, "version": version, "newest": version, "reason": "UNDATED", "dependents": []})
        return notices


def main() -> None:
    request = fetch.prepare()
    # The Rust that builds the wheel sets the limit, and not the oldest one that the package supports.
    os.environ["CARGO_RESOLVER_INCOMPATIBLE_RUST_VERSIONS"] = "allow"
    held_back = []
    for number, manifest in enumerate(request["manifests"]):
        updater = Updater("src/" + manifest, request["date"])
        held_back += updater.run(request["crates"])
        if updater.crates() != updater.original:
            Path(f"out/{number}.lock").write_bytes(updater.lock.read_bytes())
    Path("out/held-back.json").write_text(json.dumps(held_back))


if __name__ == "__main__":
    main()
