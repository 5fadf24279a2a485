"""Resolves and unpacks conda packages with py-rattler. Runs no code of a package.

It answers each line of its input with a line of JSON. The variable CHANNEL names asaman's relay of the channel's index.
"""

import asyncio
import contextlib
import functools
import importlib
import json
import os
import re
import resource
import sys
from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime, timezone
from typing import Any

ADDRESS = os.environ.get("CHANNEL", "")
# The oldest system that asaman builds on. The answer must not depend on this machine.
SYSTEM = {"__glibc": "2.17", "__linux": "4.18", "__unix": "0"}
NOT_BUNDLED = re.compile(r"_.*|.*_linux-.*|cmake|perl|python|swig|tk")
# The upgrade of a library keeps a build's Python and compilers.
NEVER_MOVED = re.compile(r"python|python_abi|rust|rust-std-.*|clang.*|.*_linux-.*")
LARGEST_FILE = 1 << 30

sys.path.insert(0, sys.argv[1])
rattler: Any = importlib.import_module("rattler")
errors: Any = importlib.import_module("rattler.exceptions")
archives: Any = importlib.import_module("rattler.package_streaming")
known_dependencies: dict[str, dict[str, set[str]]] = {}


class Withdrawn(Exception):
    """The channel no longer has what all builds of a lock share."""


@dataclass
class Channel:
    """The channel as one request sees it: without what is newer than the cutoff, unless it is already pinned."""

    platform: str
    cutoff: datetime | None
    pinned: list[Any]

    def allows(self, one: Any) -> bool:
        published = self.cutoff and (one.indexed_timestamp or one.timestamp)
        return not published or bool(published <= self.cutoff)


@functools.cache
def gateway() -> Any:
    return rattler.Gateway(cache_dir=os.getcwd())


@functools.cache
def name_in(requirement: str) -> str:
    return re.split(r"[^\w.+-]", requirement)[0]


def by_prefix(items: list[str], *prefixes: str) -> list[list[str]]:
    """For each prefix, the rest of the items that start with it."""
    return [[text.removeprefix(prefix) for text in items if text.startswith(prefix)] for prefix in prefixes]


def is_for_python(one: Any) -> bool:
    return any(name_in(needed) == "python" for needed in one.depends)


def line(one: Any) -> str:
    return f"{one.subdir}/{one.file_name} {one.size} sha256:{(one.sha256 or b'').hex()}"


async def builds(channel: Channel, *names: str) -> list[Any]:
    parts = await gateway().query([ADDRESS], [channel.platform, "noarch"], list(names), recursive=False) if names else []
    return [one for part in parts for one in part if channel.allows(one)]


async def versions(channel: Channel, names: list[str]) -> set[str]:
    return {f"{one.name.normalized} {one.version}" for one in await builds(channel, *names)}


async def dependencies(channel: Channel, names: list[str]) -> set[str]:
    """Pairs of a package and one of the others that any build of it depends on."""
    known = known_dependencies.setdefault(channel.platform, {})
    for one in await builds(channel, *(name for name in names if name not in known)):
        known.setdefault(one.name.normalized, set()).update(map(name_in, one.depends))
    return {f"{name} {needed}" for name in names for needed in known.get(name, ()) if needed in names}


async def libraries(channel: Channel, release: list[str]) -> set[str]:
    """What the channel's build of a project depends on, without Python packages.

    Without a version, every build of the project counts.
    """
    name = release[0]
    plain = name.removesuffix("-binary")
    for spelling in (name, name.replace("-", "_"), name.replace("-", "."), plain, f"python-{plain}", f"{plain}-python"):
        found = sorted(filter(is_for_python, await builds(channel, spelling)), key=lambda one: (one.version, one.build_number))
        if compiled := [one for one in found if one.subdir != "noarch"]:
            break
    else:
        return set()
    if release[1:]:
        version = rattler.Version(release[1])
        compiled = ([one for one in compiled if one.version <= version] or compiled[:1])[-1:]
    needs = {needed for one in compiled for needed in one.depends if not needed.startswith("_")}
    names = {needed.split()[0] for needed in needs}
    others = await builds(channel, *names)
    known = {one.name.normalized for one in others} - {one.name.normalized for one in others if is_for_python(one)}
    return {needed for needed in needs if needed.split()[0] in known}


async def solution(channel: Channel, specs: list[str], constraints: Sequence[str] = ()) -> dict[str, Any]:
    """A requirement of a virtual package, such as `__glibc 2.28`, states what the system has."""
    stated = dict(spec.split() for spec in specs if spec.startswith("__"))
    if not await builds(channel, "libstdcxx"):  # only the load test needs it, so pure packages get by without
        specs = [spec for spec in specs if spec != "libstdcxx"]
    # The channel's own packages have requirements such as `cmdstan 2.37.0`, which the strict reader refuses.
    specs = [rattler.MatchSpec(spec, strict=False) for spec in specs if not spec.startswith("__")]
    system = [
        rattler.GenericVirtualPackage(rattler.PackageName(name), rattler.Version(version), rattler.BuildString("0"))
        for name, version in (SYSTEM | stated).items()
    ]
    found = await rattler.solve([ADDRESS], specs, gateway=gateway(), platforms=[channel.platform, "noarch"], virtual_packages=system,
                                exclude_newer=channel.cutoff, timestamp_policy="allow-missing", locked_packages=channel.pinned,
                                constraints=[rattler.MatchSpec(spec, strict=False) for spec in constraints])
    return {one.name.normalized: one for one in found}


async def solve(channel: Channel, specs: list[str]) -> set[str]:
    return set(map(line, (await solution(channel, specs)).values()))


async def choose(channel: Channel, requests: list[str]) -> set[str]:
    """Solves for one build. `CondaRequirement` explains the kinds of requests, and `CondaSolverResult` those of the answer."""
    shared, tools, named, found, bounds, guessed = by_prefix(requests, "shared ", "tool ", "named ", "found ", "bound ", "guessed ")
    specs: list[str] = []
    chosen: dict[str, Any] = {}
    answer = set()

    async def add(*more: str) -> bool:
        """Keeps these requirements if they fit those so far."""
        nonlocal chosen
        try:
            chosen = await solution(channel, [*specs, *more])
        except errors.SolverError:
            return False
        specs.extend(more)
        return True

    if not await add(*shared, *tools, *named, *found):
        if not await add(*shared):
            raise Withdrawn(", ".join(spec for spec in shared if "==" in spec))
        specs += [*tools, *named]
        chosen = await solution(channel, specs)
        answer |= {f"dropped {name}" for name in dict.fromkeys(map(name_in, found)) if not await add(name)}
        answer |= {f"relaxed {spec}" for spec in found if spec not in specs and name_in(spec) in specs and not await add(spec)}
    for names in guessed:
        for name in names.split("|"):
            offered = await builds(channel, name)
            if offered and not is_for_python(max(offered, key=lambda one: one.version)) and await add(name):
                found.append(name)
                break
    for bound in bounds:
        await add(bound)
    wanted = [name for name in dict.fromkeys(map(name_in, named + found)) if name in chosen]
    for name in wanted:
        if await builds(channel, f"{name}-devel") and not await add(f"{name}-devel =={chosen[name].version}"):
            await add(f"{name}-devel {chosen[name].version.segments()[0][0]}.*")
    for name, newest, _, bound in await held_back(channel, wanted, specs, chosen):
        if not bound:  # the solver may only have preferred something else
            await add(f"{name} =={newest}")
    answer |= {"behind " + ";".join(one) for one in await held_back(channel, wanted, specs, chosen)}
    if "avoid icu" in requests and "icu" not in map(name_in, named):
        chosen = {name: await without_icu(channel, record) for name, record in chosen.items()}
    return answer | {f"package {line(record)}" for record in chosen.values()}


async def without_icu(channel: Channel, record: Any) -> Any:
    """The same version of a library without ICU and its 35 MB, if the channel has that. Both builds have one ABI, so either's headers fit."""
    others = {spec for spec in record.depends if name_in(spec) != "icu"}
    if len(others) == len(set(record.depends)):
        return record
    twins = [twin for twin in await builds(channel, record.name.normalized)
             if twin.version == record.version and twin.build_number >= record.build_number and set(twin.depends) == others]
    return max(twins, key=lambda twin: twin.build_number, default=record)


def lacks_icu(record: Any) -> bool:
    return "icu" in map(name_in, record.constrains)


async def held_back(channel: Channel, wanted: list[str], specs: list[str], chosen: dict[str, Any]) -> list[tuple[str, ...]]:
    """Those of the wanted libraries and their dependencies that are a major version, or two minor ones, behind the newest."""
    names, left = set(), list(wanted)
    while left:
        if (name := left.pop()) in chosen and name not in names and not NOT_BUNDLED.fullmatch(name):
            names.add(name)
            left += map(name_in, chosen[name].depends)
    behind: list[tuple[str, ...]] = []
    for name in sorted(names):
        newest = max([*await builds(channel, name), chosen[name]], key=lambda one: one.version)
        major, minor = chosen[name].version.as_major_minor() or (sys.maxsize, 0)
        if (newest.version.as_major_minor() or (0, 0)) >= (major, minor + 2):
            behind.append((name, str(newest.version), *holder(newest, specs, chosen)))
    return behind


def excludes(spec: str, record: Any) -> bool:
    return name_in(spec) == record.name.normalized and not rattler.MatchSpec(spec, strict=False).matches(record)


def holder(record: Any, specs: list[str], chosen: dict[str, Any]) -> tuple[str, str]:
    """The package and the requirement that exclude a record. The package is empty for one of `specs`, and both are if nothing does."""
    names = sorted(chosen, key=lambda name: (not NEVER_MOVED.fullmatch(name), name))
    bounds = [("", spec) for spec in specs] + [(name, spec) for name in names for spec in (*chosen[name].depends, *chosen[name].constrains)]
    return next((bound for bound in bounds if excludes(bound[1], record)), ("", ""))


def exactly(record: Any) -> str:
    """The other pins may ask for the build with ICU that `without_icu` has replaced."""
    return f"{record.name.normalized} =={record.version}" + ("" if lacks_icu(record) else f" {record.build}")


async def move(channel: Channel, name: str, free: list[str], specs: list[str], chosen: dict[str, Any]) -> dict[str, Any]:
    """Moves a package to the newest version that fits. Packages that are not `free` move only if that version needs it."""
    others = {other: record for other, record in chosen.items() if other not in free}
    fixed = {other: record for other, record in others.items() if NEVER_MOVED.fullmatch(other)}
    present = chosen[name].version, chosen[name].build_number
    newer = [record for record in await builds(channel, name) if (record.version, record.build_number) > present]
    newer = [record for record in newer if not any(holder(record, specs, fixed))]
    locked = Channel(channel.platform, channel.cutoff, [record for other, record in chosen.items() if other != name])
    # A package for all platforms may be in the root of a cross-build only for the other platform's sake.
    needed = [other for other, record in chosen.items() if record.subdir != "noarch"]
    for version in dict.fromkeys(str(record.version) for record in sorted(newer, key=lambda record: record.version, reverse=True)):
        same = version == str(present[0])
        wanted = f"{name}[version='=={version}', build_number='>={present[1] + 1 if same else 0}']"
        for kept in [others] if same else [others, fixed]:
            with contextlib.suppress(errors.SolverError):
                return chosen | await solution(locked, [*specs, *needed, wanted], list(map(exactly, kept.values())))
    return chosen


def unlisted(channel: Channel, pin: str) -> Any:
    """A record for a pin that the channel has withdrawn. Its dependencies are unknown, and its build ends with the build number."""
    name, version, build = pin.replace("==", "").split()
    number = re.search(r"(?:^|_)(\d+)(?:_\D\w*)?$", build)
    record = rattler.PackageRecord(name, version, rattler.BuildString(build), int(number[1]) if number else 0, channel.platform)
    file = f"{name}-{version}-{build}.conda"
    return rattler.RepoDataRecord(record, file, f"{ADDRESS.rstrip('/')}/{channel.platform}/{file}", ADDRESS)


async def upgrade(channel: Channel, requests: list[str]) -> set[str]:
    """Moves some of a build's pins, or only checks them. The answer has the packages that change, and those that are behind."""
    pins, bounds, moving, checked = by_prefix(requests, "pin ", "bound ", "move ", "check ")
    old = {record.name.normalized: record for record in (*await builds(channel, *pins), *channel.pinned)}
    withdrawn = {name_in(pin): pin for pin in pins if name_in(pin) not in old}
    if lost := [pin for name, pin in withdrawn.items() if NEVER_MOVED.fullmatch(name) and name not in moving + checked]:
        raise Withdrawn(", ".join(lost))
    old |= {name: unlisted(channel, pin) for name, pin in withdrawn.items() if name in moving + checked}
    # The build may have dropped a bound or a dependency when it was first pinned.
    specs = [spec for spec in bounds if spec.startswith("__") or (name_in(spec) in old and not excludes(spec, old[name_in(spec)]))]
    left_out = {name_in(spec) for record in old.values() for spec in record.depends} - set(map(name_in, pins))
    chosen = old
    for index, name in enumerate(moving):
        chosen = await move(channel, name, moving[index:], specs, chosen)
    for name, record in chosen.items():
        if name in old and lacks_icu(old[name]):
            fits = not any(excludes(spec, other) for spec in old[name].depends for other in chosen.values())
            stays = fits and record.version == old[name].version and name not in moving
            chosen[name] = old[name] if stays else await without_icu(channel, record)
    changed = {line(record) for name, record in chosen.items() if name not in left_out} - set(map(line, old.values()))
    answer = {f"package {text}" for text in changed}
    answer |= {f"withdrawn {name}" for name in moving if name in withdrawn and line(chosen[name]) not in changed}
    fixed = {name: record for name, record in chosen.items() if NEVER_MOVED.fullmatch(name)}
    for name in moving + checked:
        newer = [record for record in await builds(Channel(channel.platform, None, []), name) if record.version > chosen[name].version]
        # A fix that only the cutoff excludes matters more than a later version that does not fit.
        too_new = [record for record in newer if not channel.allows(record) and not any(holder(record, specs, fixed))]
        if newer:
            newest = max(too_new or newer, key=lambda record: record.version)
            answer.add("behind " + ";".join((name, str(newest.version), *holder(newest, specs, fixed if too_new else chosen))))
            answer |= {f"too-new {name}"} if too_new else set()
    return answer


async def unmet(_: Channel, requests: list[str]) -> set[str]:
    """The bounds that no pin meets. This needs no index, as a pin states its version and build."""
    pins, bounds = by_prefix(requests, "pin ", "bound ")
    records = [rattler.PackageRecord(name, version.removeprefix("=="), rattler.BuildString(build), 0, "noarch")
               for name, version, build in map(str.split, pins)]
    return {spec for spec in bounds if not any(map(rattler.MatchSpec(spec, strict=False).matches, records))}


async def too_recent(channel: Channel, _: list[str]) -> set[str]:
    """The pinned builds that were published after the cutoff."""
    return {f"{record.name.normalized} =={record.version} {record.build}" for record in channel.pinned}


async def answer(task: str, items: list[str]) -> set[str]:
    if task == "unpack":
        archives.extract(*items)
        return set()
    if task == "address":
        return {rattler.Channel(*items).base_url}
    cutoffs, pins, platforms = by_prefix(items, "@before ", "@pinned ", "@platform ")
    channel = Channel(platforms[0] if platforms else sys.argv[2], datetime.fromtimestamp(int(cutoffs[0]), timezone.utc) if cutoffs else None, [])
    for one in await builds(Channel(channel.platform, None, []), *pins):
        if not channel.allows(one):
            one.timestamp = one.indexed_timestamp = None  # the solver applies the cutoff to locked packages too
            channel.pinned.append(one)
    tasks = {function.__name__: function for function in (solve, choose, upgrade, unmet, too_recent, versions, libraries, dependencies)}
    return await tasks[task](channel, [text for text in items if not text.startswith("@")])


def main() -> None:
    resource.setrlimit(resource.RLIMIT_FSIZE, (LARGEST_FILE, LARGEST_FILE))
    loop = asyncio.new_event_loop()
    for request in sys.stdin:
        try:
            outcome, lines = "DONE", sorted(loop.run_until_complete(answer(**json.loads(request))))
        except Exception as error:
            outcome = {"SolverError": "NO_SOLUTION", "Withdrawn": "WITHDRAWN"}.get(type(error).__name__, "FAILED")
            lines = [str(error).replace(ADDRESS, "")]
        print(json.dumps({"outcome": outcome, "lines": lines}), flush=True)


if __name__ == "__main__":
    main()
    os._exit(0)  # do not wait for the client's threads
