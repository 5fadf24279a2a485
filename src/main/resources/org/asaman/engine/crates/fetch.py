"""Fetches the crates that a source locks, with Cargo and the network; nothing of the source is run.

The working directory holds `input` (the manifests and locks of the source, read-only), `request.json` and this file; the
`.crate` files go to `out`, and each Cargo.lock that had to be made to `out/NUMBER.lock`. What may hold passwords comes on
standard input: Cargo's configuration and the variables that name proxies.
"""

import json
import os
import re
import shutil
import subprocess
import sys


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


def lock(manifest, wanted):
    """Cargo chooses the other crates so that they fit the wanted ones. Then it drops those that the source does not need."""
    if wanted:
        with open(manifest, "rb") as file:
            own = file.read()
        pin = '\n[target."cfg(any())".dependencies.asaman-%d]\npackage = "%s"\nversion = "=%s"\ndefault-features = false\n'
        os.chmod(manifest, 0o644)
        with open(manifest, "ab") as file:
            file.writelines((pin % (number, *crate.split())).encode() for number, crate in enumerate(wanted))
        code = cargo("generate-lockfile", "--manifest-path", manifest)
        with open(manifest, "wb") as file:
            file.write(own)
        if not code:
            return cargo("update", "--workspace", "--manifest-path", manifest)
    return cargo("generate-lockfile", "--manifest-path", manifest)


def main():
    with open("request.json", encoding="utf-8") as file:
        request = json.load(file)
    way = json.loads(sys.stdin.buffer.read().decode("utf-8"))
    os.environ.update(way["environment"])
    os.mkdir(os.environ["CARGO_HOME"])
    with open(os.path.join(os.environ["CARGO_HOME"], "config.toml"), "w", encoding="utf-8") as file:
        file.write(way["configuration"])
    shutil.copytree("input", "src", symlinks=True)
    for number, manifest in enumerate(request["without_lock"]):
        code = lock("src/" + manifest, request["wanted"])
        if code:
            return code
        shutil.copyfile("src/" + os.path.dirname(manifest) + "/Cargo.lock", "out/%d.lock" % number)
    for manifest in request["manifests"]:
        code = cargo("fetch", "--locked", "--manifest-path", "src/" + manifest)
        if code:
            return code
    for folder, _, names in os.walk(os.path.join(os.environ["CARGO_HOME"], "registry", "cache")):
        for name in names:
            if name.endswith(".crate"):
                shutil.copyfile(os.path.join(folder, name), "out/" + name)
    return 0


if __name__ == "__main__":
    sys.exit(main())
