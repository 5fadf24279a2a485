"""Resolves and unpacks conda packages with the library py-rattler. Never runs code from a package.

The Java class `RattlerCondaClient` starts this script, and writes one JSON request per line to its stdin. The script prints one line of JSON
for each request. The script downloads the conda package index through a local proxy. The environment variable CHANNEL contains the proxy's URL.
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

CHANNEL_URL = os.environ.get("CHANNEL", "")
# conda's "virtual packages" describe the system. These versions describe the oldest Linux that asaman builds on.
# The conda solver uses them instead of the current machine's versions, so that every machine gets the same result.
DEFAULT_VIRTUAL_PACKAGES = {"__glibc": "2.17", "__linux": "4.18", "__unix": "0"}
# These conda packages are never bundled into a wheel, so asaman does not report them as outdated libraries.
UNBUNDLED_PACKAGE_PATTERN = re.compile(r"_.*|.*_linux-.*|cmake|perl|python|swig|tk")
# Matches the names of the conda packages for Python and the compilers. `asaman sync --upgrade LIBRARY` does not change their versions.
PYTHON_OR_COMPILER_PATTERN = re.compile(r"python|python_abi|rust|rust-std-.*|clang.*|.*_linux-.*")
MAX_FILE_BYTES = 1 << 30

sys.path.insert(0, sys.argv[1])
rattler: Any = importlib.import_module("rattler")
rattler_exceptions: Any = importlib.import_module("rattler.exceptions")
package_streaming: Any = importlib.import_module("rattler.package_streaming")
dependency_cache_by_platform: dict[str, dict[str, set[str]]] = {}


class PackageWithdrawnError(Exception):
    """Raised if the conda channel no longer offers the pinned version of a base package, such as Python or a compiler."""


@dataclass
class ChannelView:
    """A view of a conda channel (package index) that hides the packages published after the date `cutoff`.

    The conda solver can still select the packages in `pinned_records`, even if they are newer.
    """

    platform: str
    cutoff: datetime | None
    pinned_records: list[Any]

    def is_package_old_enough_for_exclude_newer(self, record: Any) -> bool:
        publish_time = self.cutoff and (record.indexed_timestamp or record.timestamp)
        return not publish_time or bool(publish_time <= self.cutoff)


@functools.cache
def get_conda_index_client() -> Any:
    """Returns py-rattler's client for downloading and caching a conda channel's index."""
    return rattler.Gateway(cache_dir=os.getcwd())


@functools.cache
def get_requirement_name(requirement: str) -> str:
    return re.split(r"[^\w.+-]", requirement)[0]


def group_strings_by_prefix(arguments: list[str], *prefixes: str) -> list[list[str]]:
    """Returns one list for each prefix. The list contains the arguments that start with that prefix, with the prefix removed."""
    return [[argument.removeprefix(prefix) for argument in arguments if argument.startswith(prefix)] for prefix in prefixes]


def does_conda_package_depend_on_python(record: Any) -> bool:
    return any(get_requirement_name(dependency) == "python" for dependency in record.depends)


def format_conda_package_path_size_and_hash(record: Any) -> str:
    return f"{record.subdir}/{record.file_name} {record.size} sha256:{(record.sha256 or b'').hex()}"


async def fetch_package_records(channel: ChannelView, *specs: str) -> list[Any]:
    """Returns the conda index record of each package build that matches one of the requirements in `specs`."""
    record_lists = await get_conda_index_client().query([CHANNEL_URL], [channel.platform, "noarch"], list(specs), recursive=False) if specs else []
    return [record for records in record_lists for record in records if channel.is_package_old_enough_for_exclude_newer(record)]


async def list_package_versions(channel: ChannelView, names: list[str]) -> set[str]:
    return {f"{record.name.normalized} {record.version}" for record in await fetch_package_records(channel, *names)}


async def list_dependencies_among_packages(channel: ChannelView, names: list[str]) -> set[str]:
    """Returns the dependencies between the conda packages in `names`.

    Each result has the form "A B", which means that at least one build of package A depends on package B.
    """
    dependency_cache = dependency_cache_by_platform.setdefault(channel.platform, {})
    for record in await fetch_package_records(channel, *(name for name in names if name not in dependency_cache)):
        dependency_cache.setdefault(record.name.normalized, set()).update(map(get_requirement_name, record.depends))
    return {f"{name} {dependency}" for name in names for dependency in dependency_cache.get(name, ()) if dependency in names}


async def find_native_dependencies(channel: ChannelView, name_and_version: list[str]) -> set[str]:
    """Returns the native dependencies of a Python project, such as libxml2 for lxml.

    The function finds the project's conda package, and selects the dependencies that are not Python packages.
    `name_and_version` is [name] or [name, version]. Without a version, the result combines the dependencies of all versions.
    """
    name = name_and_version[0]
    base_name = name.removesuffix("-binary")
    for conda_name in (name, name.replace("-", "_"), name.replace("-", "."), base_name, f"python-{base_name}", f"{base_name}-python"):
        records = sorted(filter(does_conda_package_depend_on_python, await fetch_package_records(channel, conda_name)),
                         key=lambda record: (record.version, record.build_number))
        if compiled_records := [record for record in records if record.subdir != "noarch"]:
            break
    else:
        return set()
    if name_and_version[1:]:
        version = rattler.Version(name_and_version[1])
        compiled_records = ([record for record in compiled_records if record.version <= version] or compiled_records[:1])[-1:]
    dependencies = {spec for record in compiled_records for spec in record.depends if not spec.startswith("_")}
    dependency_names = set(map(get_requirement_name, dependencies))
    dependency_records = await fetch_package_records(channel, *dependency_names)
    native_names = ({record.name.normalized for record in dependency_records}
                    - {record.name.normalized for record in dependency_records if does_conda_package_depend_on_python(record)})
    return {spec for spec in dependencies if get_requirement_name(spec) in native_names}


async def run_conda_solver(channel: ChannelView, specs: list[str], constraints: Sequence[str] = ()) -> dict[str, Any]:
    """Resolves the requirements in `specs`, and returns the selected package records by name.

    A spec that starts with two underscores, such as `__glibc 2.28`, is not a requirement. It declares what the target system provides.
    """
    declared_virtual_packages = dict(spec.split() for spec in specs if spec.startswith("__"))
    # Drop the requirement for libstdcxx, the C++ runtime library, if the conda channel lacks that package.
    # Pure Python builds then still work, because asaman needs libstdcxx only to test compiled wheels.
    if not await fetch_package_records(channel, "libstdcxx"):
        specs = [spec for spec in specs if spec != "libstdcxx"]
    # Parse leniently, because some published conda packages have requirements such as `cmdstan 2.37.0`, which the strict parser rejects.
    specs = [rattler.MatchSpec(spec, strict=False) for spec in specs if not spec.startswith("__")]
    virtual_packages = [
        rattler.GenericVirtualPackage(rattler.PackageName(name), rattler.Version(version), rattler.BuildString("0"))
        for name, version in (DEFAULT_VIRTUAL_PACKAGES | declared_virtual_packages).items()
    ]
    records = await rattler.solve(
        [CHANNEL_URL], specs, gateway=get_conda_index_client(), platforms=[channel.platform, "noarch"], virtual_packages=virtual_packages,
        exclude_newer=channel.cutoff, timestamp_policy="allow-missing", locked_packages=channel.pinned_records,
        constraints=[rattler.MatchSpec(spec, strict=False) for spec in constraints],
    )
    return {record.name.normalized: record for record in records}


async def resolve_requirements(channel: ChannelView, specs: list[str]) -> set[str]:
    return set(map(format_conda_package_path_size_and_hash, (await run_conda_solver(channel, specs)).values()))


async def select_packages_for_build(channel: ChannelView, arguments: list[str]) -> set[str]:
    """Selects the conda packages for one wheel build.

    Some requirements are optional, such as a library that asaman detected in the source code. If an optional requirement causes a conflict,
    the function removes its version limit. If the conflict remains, the function drops the requirement.
    Each argument starts with its kind, such as `tool`. The Java class `CondaRequirement` documents the kinds.
    The Java class `CondaSolverResult` documents the returned lines.
    """
    shared_specs, tool_specs, configured_specs, detected_specs, constraints, guesses = group_strings_by_prefix(
        arguments, "shared ", "tool ", "named ", "found ", "bound ", "guessed "
    )
    specs: list[str] = []
    solution: dict[str, Any] = {}
    output_lines = set()

    async def try_add_requirements(*new_specs: str) -> bool:
        """Adds `new_specs` to the requirements, unless that causes a conflict. Returns True if they were added."""
        nonlocal solution
        try:
            solution = await run_conda_solver(channel, [*specs, *new_specs])
        except rattler_exceptions.SolverError:
            return False
        specs.extend(new_specs)
        return True

    if not await try_add_requirements(*shared_specs, *tool_specs, *configured_specs, *detected_specs):
        if not await try_add_requirements(*shared_specs):
            raise PackageWithdrawnError(", ".join(spec for spec in shared_specs if "==" in spec))
        specs += [*tool_specs, *configured_specs]
        solution = await run_conda_solver(channel, specs)
        output_lines |= {
            f"dropped {name}" for name in dict.fromkeys(map(get_requirement_name, detected_specs)) if not await try_add_requirements(name)
        }
        output_lines |= {f"relaxed {spec}" for spec in detected_specs
                         if spec not in specs and get_requirement_name(spec) in specs and not await try_add_requirements(spec)}
    for alternatives in guesses:
        for name in alternatives.split("|"):
            candidates = await fetch_package_records(channel, name)
            if (
                candidates
                and not does_conda_package_depend_on_python(max(candidates, key=lambda record: record.version))
                and await try_add_requirements(name)
            ):
                detected_specs.append(name)
                break
    for constraint in constraints:
        await try_add_requirements(constraint)
    libraries = [name for name in dict.fromkeys(map(get_requirement_name, configured_specs + detected_specs)) if name in solution]
    for name in libraries:
        if await fetch_package_records(channel, f"{name}-devel") and not await try_add_requirements(f"{name}-devel =={solution[name].version}"):
            await try_add_requirements(f"{name}-devel {solution[name].version.segments()[0][0]}.*")
    for name, newest_version, _, constraint in await find_outdated_libraries(channel, libraries, specs, solution):
        # The conda solver chose an old version of this library. If no requirement excludes the newest version, try that version instead.
        if not constraint:
            await try_add_requirements(f"{name} =={newest_version}")
    output_lines |= {"behind " + ";".join(fields) for fields in await find_outdated_libraries(channel, libraries, specs, solution)}
    if "avoid icu" in arguments and "icu" not in map(get_requirement_name, configured_specs):
        solution = {name: await prefer_build_without_icu(channel, record) for name, record in solution.items()}
    return output_lines | {f"package {format_conda_package_path_size_and_hash(record)}" for record in solution.values()}


async def prefer_build_without_icu(channel: ChannelView, record: Any) -> Any:
    """Returns a build of the conda package `record` that does not depend on ICU, a 35 MB Unicode library.

    The returned build has the same version and ABI, so the headers of `record` also work with it.
    If no such build exists, the function returns `record`.
    """
    other_dependencies = {spec for spec in record.depends if get_requirement_name(spec) != "icu"}
    if len(other_dependencies) == len(set(record.depends)):
        return record
    variants = [variant for variant in await fetch_package_records(channel, record.name.normalized)
                if variant.version == record.version and variant.build_number >= record.build_number and set(variant.depends) == other_dependencies]
    return max(variants, key=lambda variant: variant.build_number, default=record)


def is_package_built_without_icu_unicode_library(record: Any) -> bool:
    return "icu" in map(get_requirement_name, record.constrains)


async def find_outdated_libraries(channel: ChannelView, libraries: list[str], specs: list[str], solution: dict[str, Any]) -> list[tuple[str, ...]]:
    """Finds the outdated packages among `libraries` and their dependencies.

    A package is outdated if the version in `solution` is at least one major version or two minor versions behind the newest.
    Each result has four strings: the package, its newest version, the package that blocks the upgrade, and the blocking requirement.
    """
    names, pending_names = set(), list(libraries)
    while pending_names:
        if (name := pending_names.pop()) in solution and name not in names and not UNBUNDLED_PACKAGE_PATTERN.fullmatch(name):
            names.add(name)
            pending_names += map(get_requirement_name, solution[name].depends)
    outdated_libraries: list[tuple[str, ...]] = []
    for name in sorted(names):
        newest_record = max([*await fetch_package_records(channel, name), solution[name]], key=lambda record: record.version)
        major, minor = solution[name].version.as_major_minor() or (sys.maxsize, 0)
        if (newest_record.version.as_major_minor() or (0, 0)) >= (major, minor + 2):
            outdated_libraries.append(
                (name, str(newest_record.version), *find_requirement_that_excludes_package_version(newest_record, specs, solution))
            )
    return outdated_libraries


def does_requirement_exclude_package_version(spec: str, record: Any) -> bool:
    return get_requirement_name(spec) == record.name.normalized and not rattler.MatchSpec(spec, strict=False).matches(record)


def find_requirement_that_excludes_package_version(record: Any, specs: list[str], solution: dict[str, Any]) -> tuple[str, str]:
    """Finds a requirement that excludes the conda package `record`. Searches `specs` first, and then the packages in `solution`.

    Returns two strings: the name of the package that declares the requirement, and the requirement itself.
    The name is empty if the requirement comes from `specs`. Both strings are empty if no requirement excludes `record`.
    """
    names = sorted(solution, key=lambda name: (not PYTHON_OR_COMPILER_PATTERN.fullmatch(name), name))
    requirements = [("", spec) for spec in specs] + [(name, spec) for name in names for spec in (*solution[name].depends, *solution[name].constrains)]
    return next((requirement for requirement in requirements if does_requirement_exclude_package_version(requirement[1], record)), ("", ""))


def format_conda_package_as_pinned_requirement(record: Any) -> str:
    """Returns a requirement that pins a conda package's version and build string.

    There is one exception. Some libraries have two builds: one uses the Unicode library ICU, and the other forbids installing ICU.
    A pin of the second build would block the upgrade of any package that needs ICU.
    So for that build, the requirement pins only the version. The conda solver can then switch to the first build.
    """
    return f"{record.name.normalized} =={record.version}" + ("" if is_package_built_without_icu_unicode_library(record) else f" {record.build}")


async def upgrade_package(channel: ChannelView, name: str, unlocked_names: list[str], specs: list[str], solution: dict[str, Any]) -> dict[str, Any]:
    """Upgrades the conda package `name` to the newest compatible version. Returns `solution` with the upgraded packages.

    The conda solver can freely change the packages in `unlocked_names`. It changes other packages only if the new version requires that.
    """
    locked_records = {other_name: record for other_name, record in solution.items() if other_name not in unlocked_names}
    toolchain_records = {other_name: record for other_name, record in locked_records.items() if PYTHON_OR_COMPILER_PATTERN.fullmatch(other_name)}
    current_build = solution[name].version, solution[name].build_number
    newer_records = [record for record in await fetch_package_records(channel, name) if (record.version, record.build_number) > current_build]
    newer_records = [record for record in newer_records if not any(find_requirement_that_excludes_package_version(record, specs, toolchain_records))]
    locked_channel = ChannelView(channel.platform, channel.cutoff, [record for other_name, record in solution.items() if other_name != name])
    # Require all pinned packages except the platform-independent (noarch) ones. A cross-compiled build pins packages for two platforms,
    # and a noarch package might belong to only the other platform.
    required_names = [other_name for other_name, record in solution.items() if record.subdir != "noarch"]
    for version in dict.fromkeys(str(record.version) for record in sorted(newer_records, key=lambda record: record.version, reverse=True)):
        is_same_version = version == str(current_build[0])
        upgrade_spec = f"{name}[version='=={version}', build_number='>={current_build[1] + 1 if is_same_version else 0}']"
        for unchanged_records in [locked_records] if is_same_version else [locked_records, toolchain_records]:
            with contextlib.suppress(rattler_exceptions.SolverError):
                return solution | await run_conda_solver(
                    locked_channel,
                    [*specs, *required_names, upgrade_spec],
                    list(map(format_conda_package_as_pinned_requirement, unchanged_records.values())),
                )
    return solution


def create_stub_record_for_delisted_conda_package(channel: ChannelView, pin: str) -> Any:
    """Creates a placeholder index record for a pinned package that the conda channel no longer lists.

    The record has no dependencies, because they are unknown. Its build number comes from the end of the pin's build string.
    """
    name, version, build = pin.replace("==", "").split()
    number_match = re.search(r"(?:^|_)(\d+)(?:_\D\w*)?$", build)
    record = rattler.PackageRecord(name, version, rattler.BuildString(build), int(number_match[1]) if number_match else 0, channel.platform)
    file_name = f"{name}-{version}-{build}.conda"
    return rattler.RepoDataRecord(record, file_name, f"{CHANNEL_URL.rstrip('/')}/{channel.platform}/{file_name}", CHANNEL_URL)


async def upgrade_pinned_packages(channel: ChannelView, arguments: list[str]) -> set[str]:
    """Upgrades pinned conda packages, and reports the ones that remain outdated.

    The argument `move NAME` upgrades the package NAME. The argument `check NAME` only checks whether NAME has a newer version.
    The returned lines list the changed packages and the outdated packages. The Java class `CondaSolverResult` parses them.
    """
    pins, constraints, names_to_upgrade, names_to_check = group_strings_by_prefix(arguments, "pin ", "bound ", "move ", "check ")
    old_solution = {record.name.normalized: record for record in (*await fetch_package_records(channel, *pins), *channel.pinned_records)}
    withdrawn_pins = {get_requirement_name(pin): pin for pin in pins if get_requirement_name(pin) not in old_solution}
    if withdrawn_toolchain_pins := [pin for name, pin in withdrawn_pins.items()
                                    if PYTHON_OR_COMPILER_PATTERN.fullmatch(name) and name not in names_to_upgrade + names_to_check]:
        raise PackageWithdrawnError(", ".join(withdrawn_toolchain_pins))
    old_solution |= {name: create_stub_record_for_delisted_conda_package(channel, pin)
                     for name, pin in withdrawn_pins.items() if name in names_to_upgrade + names_to_check}
    # Keep only the version constraints that the current pins satisfy. A constraint that is already violated could make every upgrade fail.
    # Also keep the entries that start with `__`, because they describe the target system, such as its glibc version.
    specs = [
        spec
        for spec in constraints
        if spec.startswith("__")
        or (
            get_requirement_name(spec) in old_solution
            and not does_requirement_exclude_package_version(spec, old_solution[get_requirement_name(spec)])
        )
    ]
    # The current pins leave out these dependencies. The result omits them too, so that an upgrade does not add them back.
    omitted_names = {get_requirement_name(spec) for record in old_solution.values() for spec in record.depends} - set(map(get_requirement_name, pins))
    solution = old_solution
    for index, name in enumerate(names_to_upgrade):
        solution = await upgrade_package(channel, name, names_to_upgrade[index:], specs, solution)
    for name, record in solution.items():
        if name in old_solution and is_package_built_without_icu_unicode_library(old_solution[name]):
            is_compatible = not any(
                does_requirement_exclude_package_version(spec, other) for spec in old_solution[name].depends for other in solution.values()
            )
            keep_old_build = is_compatible and record.version == old_solution[name].version and name not in names_to_upgrade
            solution[name] = old_solution[name] if keep_old_build else await prefer_build_without_icu(channel, record)
    changed_packages = ({format_conda_package_path_size_and_hash(record) for name, record in solution.items() if name not in omitted_names}
                        - set(map(format_conda_package_path_size_and_hash, old_solution.values())))
    output_lines = {f"package {package}" for package in changed_packages}
    output_lines |= {f"withdrawn {name}" for name in names_to_upgrade
                     if name in withdrawn_pins and format_conda_package_path_size_and_hash(solution[name]) not in changed_packages}
    toolchain_records = {name: record for name, record in solution.items() if PYTHON_OR_COMPILER_PATTERN.fullmatch(name)}
    for name in names_to_upgrade + names_to_check:
        newer_records = [record for record in await fetch_package_records(ChannelView(channel.platform, None, []), name)
                         if record.version > solution[name].version]
        # Find the compatible versions that are unavailable only because they were published after the `exclude-newer` date.
        # The report prefers them to incompatible versions, because the user can get them by changing that date.
        records_after_cutoff = [record for record in newer_records if not channel.is_package_old_enough_for_exclude_newer(record)
                                and not any(find_requirement_that_excludes_package_version(record, specs, toolchain_records))]
        if newer_records:
            newest_record = max(records_after_cutoff or newer_records, key=lambda record: record.version)
            output_lines.add("behind " + ";".join((
                name,
                str(newest_record.version),
                *find_requirement_that_excludes_package_version(newest_record, specs, toolchain_records if records_after_cutoff else solution),
            )))
            output_lines |= {f"too-new {name}"} if records_after_cutoff else set()
    return output_lines


async def find_unsatisfied_constraints(_: ChannelView, arguments: list[str]) -> set[str]:
    """Returns the version constraints that no pinned package satisfies.

    The function does not need the conda index, because each pin already states its package's version and build.
    """
    pins, constraints = group_strings_by_prefix(arguments, "pin ", "bound ")
    records = [rattler.PackageRecord(name, version.removeprefix("=="), rattler.BuildString(build), 0, "noarch")
               for name, version, build in map(str.split, pins)]
    return {spec for spec in constraints if not any(map(rattler.MatchSpec(spec, strict=False).matches, records))}


async def list_pins_published_after_cutoff(channel: ChannelView, _: list[str]) -> set[str]:
    """Returns the pinned packages that were published after the `exclude-newer` date.

    `handle_conda_request` has already collected exactly those packages in `channel.pinned_records`.
    """
    return {f"{record.name.normalized} =={record.version} {record.build}" for record in channel.pinned_records}


async def handle_conda_request(task: str, items: list[str]) -> set[str]:
    """Runs one task from the Java enum `RattlerCondaClient.Task`, and returns the lines of the response.

    Do not rename the parameters, because they are the keys of the JSON request.
    """
    if task == "unpack":
        package_streaming.extract(*items)
        return set()
    if task == "address":
        return {rattler.Channel(*items).base_url}
    cutoffs, pins, platforms = group_strings_by_prefix(items, "@before ", "@pinned ", "@platform ")
    channel = ChannelView(platforms[0] if platforms else sys.argv[2], datetime.fromtimestamp(int(cutoffs[0]), timezone.utc) if cutoffs else None, [])
    for record in await fetch_package_records(ChannelView(channel.platform, None, []), *pins):
        if not channel.is_package_old_enough_for_exclude_newer(record):
            # Clear this pinned package's timestamps, so that the conda solver does not reject it as newer than the `exclude-newer` date.
            record.timestamp = record.indexed_timestamp = None
            channel.pinned_records.append(record)
    task_handlers = {
        "solve": resolve_requirements,
        "choose": select_packages_for_build,
        "upgrade": upgrade_pinned_packages,
        "unmet": find_unsatisfied_constraints,
        "too_recent": list_pins_published_after_cutoff,
        "versions": list_package_versions,
        "libraries": find_native_dependencies,
        "dependencies": list_dependencies_among_packages,
    }
    return await task_handlers[task](channel, [item for item in items if not item.startswith("@")])


def main() -> None:
    resource.setrlimit(resource.RLIMIT_FSIZE, (MAX_FILE_BYTES, MAX_FILE_BYTES))
    loop = asyncio.new_event_loop()
    for request in sys.stdin:
        try:
            outcome, lines = "DONE", sorted(loop.run_until_complete(handle_conda_request(**json.loads(request))))
        except Exception as error:
            outcome = {"SolverError": "NO_SOLUTION", "PackageWithdrawnError": "WITHDRAWN"}.get(type(error).__name__, "FAILED")
            lines = [str(error).replace(CHANNEL_URL, "")]
        print(json.dumps({"outcome": outcome, "lines": lines}), flush=True)


if __name__ == "__main__":
    main()
    os._exit(0)  # Exit at once, without waiting for py-rattler's background threads.
