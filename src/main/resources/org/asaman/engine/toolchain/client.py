"""Resolves, downloads and unpacks conda packages with py-rattler. Runs no code of a package.

The request comes on standard input, because a mirror's address may hold a password. The answer is a list of lines.
"""

import asyncio
import importlib
import json
import os
import re
import resource
import shutil
import sys
from typing import Any
from urllib.parse import unquote, urlsplit

PLATFORMS = [sys.argv[2], "noarch"]
# The oldest system that asaman builds on. The answer must not depend on this machine.
SYSTEM = {"__glibc": "2.17", "__linux": "4.18", "__unix": "0"}
LARGEST_FILE = 1 << 30
NO_SOLUTION = 3

sys.path.insert(0, sys.argv[1])
rattler: Any = importlib.import_module("rattler")
archives: Any = importlib.import_module("rattler.package_streaming")


async def versions(channel: Any, gateway: Any, names: list[str]) -> set[str]:
    found = await gateway.query([channel], PLATFORMS, names, recursive=False)
    return {f"{one.name.normalized} {one.version}" for part in found for one in part}


async def dependencies(channel: Any, gateway: Any, names: list[str]) -> set[str]:
    """Pairs of a package and one of the others that any build of it depends on."""
    found = await gateway.query([channel], PLATFORMS, names, recursive=False)
    needs = {(one.name.normalized, needed) for part in found for one in part for needed in one.depends}
    pairs = {(name, re.split(r"[^\w.+-]", needed)[0]) for name, needed in needs}
    return {f"{name} {needed}" for name, needed in pairs if needed in names}


async def libraries(channel: Any, gateway: Any, release: list[str]) -> set[str]:
    """What the channel's build of a project depends on, without Python packages. It adds packages that hold the headers.

    Without a version, every build of the project counts.
    """

    async def builds(*names: str) -> list[Any]:
        return [one for part in await gateway.query([channel], PLATFORMS, list(names), recursive=False) for one in part] if names else []

    def is_for_python(one: Any) -> bool:
        return any(needed.split()[0] == "python" for needed in one.depends)

    name = release[0]
    plain = name.removesuffix("-binary")
    for spelling in (name, name.replace("-", "_"), name.replace("-", "."), plain, f"python-{plain}", f"{plain}-python"):
        found = sorted((one for one in await builds(spelling) if is_for_python(one)), key=lambda one: (one.version, one.build_number))
        if compiled := [one for one in found if one.subdir != "noarch"]:
            break
    else:
        return set()
    if release[1:]:
        version = rattler.Version(release[1])
        compiled = ([one for one in compiled if one.version <= version] or compiled[:1])[-1:]
    needs = {needed for one in compiled for needed in one.depends if not needed.startswith("_")}
    names = {needed.split()[0] for needed in needs}
    others = await builds(*names, *(f"{one}-devel" for one in names))
    known = {one.name.normalized for one in others} - {one.name.normalized for one in others if is_for_python(one)}
    return {needed for needed in needs if needed.split()[0] in known} | {f"{one}-devel" for one in names & known if f"{one}-devel" in known}


async def solve(channel: Any, gateway: Any, specs: list[str]) -> set[str]:
    """A requirement of a virtual package, such as `__glibc 2.28`, states what the system has."""
    stated = dict(spec.split() for spec in specs if spec.startswith("__"))
    # The channel's own packages have requirements such as `cmdstan 2.37.0`, which the strict reader refuses.
    specs = [rattler.MatchSpec(spec, strict=False) for spec in specs if not spec.startswith("__")]
    system = [
        rattler.GenericVirtualPackage(rattler.PackageName(name), rattler.Version(version), rattler.BuildString("0"))
        for name, version in (SYSTEM | stated).items()
    ]
    found = await rattler.solve([channel], specs, gateway=gateway, platforms=PLATFORMS, virtual_packages=system)
    return {f"{one.subdir}/{one.file_name} {one.size} sha256:{(one.sha256 or b'').hex()}" for one in found}


async def download(client: Any, url: str, target: str) -> None:
    if url.startswith("file:"):
        shutil.copyfile(unquote(urlsplit(url).path), target)
    else:
        await archives.download_to_path(client, url, target)


async def answer(task: str, items: list[str], source: str, cache: str) -> set[str]:
    if task == "unpack":
        archives.extract(*items)
        return set()
    channel = rattler.Channel(source)
    client = rattler.Client.default_client()
    if task == "download":
        await asyncio.gather(*(download(client, channel.base_url + path, str(n)) for n, path in enumerate(items)))
        return set()
    gateway = rattler.Gateway(cache_dir=cache, client=client)
    tasks = {"solve": solve, "versions": versions, "libraries": libraries, "dependencies": dependencies}
    return await tasks[task](channel, gateway, items)


def main() -> int:
    request = json.load(sys.stdin)
    resource.setrlimit(resource.RLIMIT_FSIZE, (LARGEST_FILE, LARGEST_FILE))
    try:
        lines = asyncio.new_event_loop().run_until_complete(answer(**request))
    except Exception as error:
        print(re.sub(r"(?<=://)[^\s/]*@|/t/[^\s/]+", "", str(error)), file=sys.stderr, flush=True)
        return NO_SOLUTION if type(error).__name__ == "SolverError" else 1
    print("\n".join(sorted(lines)), flush=True)
    return 0


if __name__ == "__main__":
    os._exit(main())  # do not wait for the client's threads
