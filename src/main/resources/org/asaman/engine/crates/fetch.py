"""Fetches the crates that a source locks, with Cargo and the network; nothing of the source is run.

The working directory holds `input` (the manifests and locks of the source, read-only), `request.json` and this file; the
`.crate` files go to `out`, and each Cargo.lock that had to be made to `out/NUMBER.lock`. What may hold passwords comes on
standard input: Cargo's configuration and the variables that name proxies.
"""

import glob
import json
import os
import re
import shutil
import subprocess
import sys
import tempfile

# A dependency that no platform has: it only takes part in the choice of versions.
PIN = '\n[target."cfg(any())".dependencies.asaman-%d]\npackage = "%s"\nversion = "=%s"\ndefault-features = false\n'
PACKAGE = b'[package]\nname = "asaman-listed"\nversion = "0.0.0"\n[lib]\npath = "none.rs"\n[workspace]\n'
# It stands in the place of a repository, which Cargo must not contact. The other crates are then fetched by their list.
FROM_GIT = "# from git"
LOCKED = re.compile(r'name = "([\w-]+)"\nversion = "(\d[^"+]*).*\nsource')


def cargo(*arguments):
    """Runs Cargo; its words are kept, so logins in addresses are cut out of them."""
    try:
        process = subprocess.Popen(
            ("cargo",) + arguments, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT
        )
    except OSError as e:
        print("asaman: cargo is not installed (%s)" % e.strerror, flush=True)
        return 127
    with process.stdout as lines:
        for line in lines:
            sys.stdout.buffer.write(re.sub(rb"://[^\s\"']*@", b"://", line))
            sys.stdout.buffer.flush()
    code = process.wait()
    remove(os.path.join(os.environ["CARGO_HOME"], "registry", "src"))
    return code


def remove(crates):
    """The next manifest may name folders here, and those of crates hold manifests that nobody has checked."""
    for folder, names, _ in os.walk(crates):
        for path in (os.path.join(folder, name) for name in names):
            if not os.path.islink(path):
                os.chmod(path, 0o700)  # a crate may have folders that nothing can be taken out of
    shutil.rmtree(crates, ignore_errors=True)
    if os.path.lexists(crates):
        sys.exit("asaman: what Cargo unpacked cannot be removed")


def lock_of(manifest):
    return os.path.join(os.path.dirname(manifest), "Cargo.lock")


def locked(manifest):
    with open(lock_of(manifest), encoding="utf-8") as file:
        return set(LOCKED.findall(file.read()))


def pinning(crates):
    return "".join(PIN % (number, *crate) for number, crate in enumerate(sorted(crates))).encode()


def fetch(manifest):
    """maturin leaves members of a workspace out of an sdist, but their crates stay in the lock. Only the listed crates are fetched."""
    with open(lock_of(manifest), encoding="utf-8") as file:
        from_git = FROM_GIT in file.read()
    code = 1 if from_git else cargo("fetch", "--locked", "--manifest-path", manifest)
    if not code:
        return 0
    listed = locked(manifest)
    whole = os.path.join(tempfile.mkdtemp(dir="."), "Cargo.toml")
    shutil.copyfile(lock_of(manifest), lock_of(whole))
    os.chmod(lock_of(manifest), 0o644)
    if not from_git and cargo("update", "--workspace", "--quiet", "--manifest-path", manifest):
        return code
    with open(whole, "wb") as file:
        file.write(PACKAGE + pinning(listed))
    return cargo("fetch", "--manifest-path", whole)


def lock(manifest, wanted, date):
    """Makes a lock with the wanted versions, and for other crates with those of the date, as far as Cargo finds that they fit."""
    with open(manifest, "rb") as file:
        own = file.read()
    os.chmod(manifest, 0o644)
    pins, tried = {tuple(crate.split()) for crate in wanted}, None
    if date and not re.search(rb"(?ms)^\[package](?:(?!^\[).)*^rust-version", own):
        # Or the Rust that a published module names would choose the crates that fit it.
        os.environ["CARGO_RESOLVER_INCOMPATIBLE_RUST_VERSIONS"] = "allow"
    pinned = False
    while pins != tried and (pins or date):
        tried = set(pins)
        with open(manifest, "wb") as file:
            file.write(own + pinning(pins))
        if cargo("generate-lockfile", "--manifest-path", manifest):
            break
        pinned = True
        older = {pin for crate in locked(manifest) - pins if date for pin in of_date(*crate, date)}
        # A release that is too new must not choose the versions of its dependencies, so these wait for the next round.
        waiting = needed_by(manifest, {name for name, _ in older})
        pins |= {pin for pin in older if pin[0] not in waiting} or older
    with open(manifest, "wb") as file:
        file.write(own)
    # An update drops the crates that only a pin asked for.
    return cargo(*(["update", "--workspace"] if pinned else ["generate-lockfile"]), "--manifest-path", manifest)


def needed_by(manifest, names):
    """The names of all crates that these depend on, also through others."""
    with open(lock_of(manifest), encoding="utf-8") as file:
        packages = [re.findall(r'(?m)^(?:name =)? "([\w-]+)', text) for text in file.read().split("[[package]]")[1:]]
    found = set()
    while names:
        names = {needed for name, *needs in packages if name in names for needed in needs} - found
        found |= names
    return found


def index_entries(name):
    """Returns a crate's releases from Cargo's copy of the index."""
    releases = []
    for path in glob.glob(os.path.join(os.environ["CARGO_HOME"], "registry/index/*/.cache/**", name.lower()), recursive=True):
        if os.path.isfile(path):
            with open(path, "rb") as file:
                releases += [json.loads(part) for part in file.read().split(b"\0") if part.startswith(b"{")]
    return releases


def of_date(name, version, date):
    """The newest release of that time in a crate's series, from Cargo's copy of the index. None if this version is old enough."""
    series = re.match(r"(0\.)*\d+", version).group() + "."
    releases = index_entries(name)
    old = [one["vers"].partition("+")[0] for one in releases if (one.get("pubtime") or "") <= date and not one.get("yanked")]
    fitting = [one for one in old if re.fullmatch(r"[\d.]+", one) and (one + ".").startswith(series)]
    fitting = [one for one in fitting if numbers(one) < numbers(version)]  # a requirement may forbid later ones
    return [] if version in old or not fitting else [(name, max(fitting, key=numbers))]


def numbers(version):
    return [int(part) for part in re.findall(r"\d+", version)[:3]]


def prepare():
    """Configures Cargo, copies the source to `src`, and returns the request."""
    with open("request.json", encoding="utf-8") as file:
        request = json.load(file)
    way = json.loads(sys.stdin.buffer.read().decode("utf-8"))
    os.environ.update(way["environment"])
    os.mkdir(os.environ["CARGO_HOME"])
    with open(os.path.join(os.environ["CARGO_HOME"], "config.toml"), "w", encoding="utf-8") as file:
        file.write(way["configuration"])
    shutil.copytree("input", "src", symlinks=True)
    return request


def main():
    request = prepare()
    for number, manifest in enumerate(request["without_lock"]):
        code = lock("src/" + manifest, request["wanted"], request["date"])
        if code:
            return code
        shutil.copyfile(lock_of("src/" + manifest), "out/%d.lock" % number)
    for manifest in request["manifests"]:
        code = fetch("src/" + manifest)
        if code:
            return code
    for folder, _, names in os.walk(os.path.join(os.environ["CARGO_HOME"], "registry", "cache")):
        for name in names:
            if name.endswith(".crate"):
                shutil.copyfile(os.path.join(folder, name), "out/" + name)
    return 0


if __name__ == "__main__":
    sys.exit(main())
