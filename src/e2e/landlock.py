#!/usr/bin/env python3
"""Uses asaman where user namespaces are refused, as in a container: as an ordinary user, and as root with Docker's capabilities."""

import concurrent.futures
import hashlib
import io
import json
import os
import re
import shutil
import socket
import subprocess
import sys
import tarfile
import tempfile
import time
import urllib.request
from pathlib import Path

import index

CHECKOUT = Path(__file__).resolve().parents[2]
DENY = ["/usr/bin/python3", CHECKOUT / "src/test/python/deny.py", "namespaces"]
DOCKER = "-all,+chown,+dac_override,+fowner,+fsetid,+kill,+setgid,+setuid,+setpcap,+net_bind_service,+net_raw,+sys_chroot,+mknod,+setfcap"
USUAL_FOLDER = Path("/tmp/pip-wheel-build")
CARGO = '[package]\nname = "demo"\nversion = "1.0.0"\nedition = "2021"\n[dependencies]\nitoa = "=1.0.11"\n'
COMPILE = """import subprocess
subprocess.run(["cargo", "build", "--offline"], check=True)
MADE = __import__("hashlib").sha256(open("target/debug/demo", "rb").read()).hexdigest()
"""
NEEDS = """import os, pwd, subprocess
subprocess.run(["git", "config", "--list"], env={"PATH": os.environ["PATH"]}, check=True)
pool = "import multiprocessing as m; print([m.get_context(way).Pool(2).map(abs, [-1, -2]) for way in ('fork', 'spawn')])"
MADE = subprocess.check_output(["python", "-c", pool]), pwd.getpwuid(os.getuid()).pw_name, os.listdir()
"""


def say(good, name, output=""):
    if not good:
        print("".join(f"  | {line[:300]}\n" for line in str(output).splitlines()[-30:]), end="")
    print(f"{'ok' if good else 'not ok'} landlock: {name}", flush=True)


def command(user, *words, namespaces=False):
    """Each user has a home of its own, and works there."""
    home = SCRATCH / f"home-{user}{'-with-namespaces' * namespaces}"
    home.mkdir(exist_ok=True)
    os.chown(home, user, user)
    demotion = ["setpriv", f"--reuid={user}", f"--regid={user}", "--clear-groups"] if user else ["setpriv", f"--bounding-set={DOCKER}"]
    variables = {**os.environ, "XDG_CACHE_HOME": str(home / "cache"), **({"HOME": str(home), "PATH": "/usr/bin:/bin"} if user else {})}
    return {"args": [*([] if namespaces else [*DENY, *demotion]), CHECKOUT / "asaman", *words], "cwd": home, "env": variables, "umask": 0o077}


def asaman(user, *words, **options):
    given = command(user, *words, **options)
    ended = subprocess.run(**given, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=900, check=False)
    return ended.returncode, ended.stdout, given["cwd"]


def build(user, *words, **options):
    """Returns the hashes of the wheels, the sandboxes in their records, and the output."""
    shutil.rmtree(command(user, **options)["cwd"] / "wheels", ignore_errors=True)
    _, shown, home = asaman(user, "build", *words, **options)
    sandboxes = {json.loads(file.read_text())["run"]["sandbox"] for file in home.glob("wheels/*.json")}
    return {file.name: hashlib.sha256(file.read_bytes()).hexdigest() for file in home.glob("wheels/*.whl")}, sandboxes, shown


def sdist(name, code, **files):
    """Its wheel holds what the code calls MADE."""
    file = SCRATCH / f"{name}-1.0.tar.gz"
    backend = code + index.BACKEND.replace('"value = 1\\n"', "repr(MADE)")
    project = index.PROJECT.replace("requires = []", 'requires = ["setuptools-rust==1.10.2"]' if "Cargo.toml" in files else "requires = []")
    files |= {"PKG-INFO": "Metadata-Version: 2.1\nName: {name}\nVersion: 1.0\n", "pyproject.toml": project, "own.py": backend}
    with tarfile.open(file, "w:gz") as archive:
        for path, text in files.items():
            member, content = tarfile.TarInfo(f"{name}-1.0/{path}"), text.replace("{name}", name).encode()
            member.size = len(content)
            archive.addfile(member, io.BytesIO(content))
    return file


def same_bytes():
    examples = (CHECKOUT / "examples/requirements.txt").read_text()
    REQUIREMENTS.write_text("".join(re.findall(r"^(?:six|packaging|pluggy|markupsafe)==.*\n.*\n", examples, re.MULTILINE)))
    words = (REQUIREMENTS, "--python", "/usr/bin/python3")
    expected, _, _ = build(0, *words, namespaces=True)
    # Only one of them can have the usual folder at a time.
    with concurrent.futures.ThreadPoolExecutor() as pool:
        for user, (built, sandboxes, shown) in zip((0, 54301), pool.map(lambda user: build(user, *words), (0, 54301)), strict=True):
            say(len(built) == 4 and built == expected and sandboxes == {"landlock"}, f"user {user} gets the bytes of bubblewrap", shown)


def rust():
    file = sdist("rusty", COMPILE, **{"Cargo.toml": CARGO, "src/main.rs": 'fn main() { println!("{}", itoa::Buffer::new().format(1)); }\n'})
    built, _, shown = build(0, file)
    say(built and built == build(0, file, namespaces=True)[0], "Cargo fetches crates, and compiles the same program", shown)


def folder_of_another_user():
    """A private /tmp keeps the planted folder from other tests."""
    private = 'exec 3<"$0" && mount -t tmpfs none /tmp && mkdir -p "$0" && mount --no-canonicalize --rbind /proc/self/fd/3 "$0"'
    plant = ["unshare", "--mount", "sh", "-c", f'{private} && ln -s /etc {USUAL_FOLDER} && exec "$@"', CHECKOUT]
    for name, code, good in (("plain", "MADE = 1\n", True), ("telling", "import os\nMADE = hash(os.getcwd())\n", False)):
        given = command(54302, "build", sdist(name, code))
        given["args"] = plant + given["args"]
        ended = subprocess.run(**given, capture_output=True, text=True, check=False)
        say(ended.returncode == 0 if good else "changes with the folder of its build" in ended.stderr,
            "a planted folder " + ("blocks no build" if good else "never changes a wheel unnoticed"), ended.stderr)


def what_mounts_give():
    """A private /etc has the settings that GitHub's runners have for git."""
    plant = ["unshare", "--mount", "sh", "-c", 'mount -t overlay -o "lowerdir=$0:/etc" none /etc && exec "$@"', SCRATCH / "etc"]
    plant[-1].mkdir()
    (plant[-1] / "gitconfig").write_text("[safe]\ndirectory = *\n")
    file = sdist("needy", NEEDS, **dict.fromkeys("bfcgead", ""))
    given = command(54304, "build", file, "--python", "/usr/bin/python3")
    ended = subprocess.run(**given | {"args": plant + given["args"]}, capture_output=True, text=True, check=False)
    built = {wheel.name: hashlib.sha256(wheel.read_bytes()).hexdigest() for wheel in given["cwd"].glob("wheels/*.whl")}
    say(built and built == build(0, file, "--python", "/usr/bin/python3", namespaces=True)[0],
        "git, pools of processes, the user's name and listings are as with bubblewrap", ended.stderr)


def other_commands():
    code, shown, home = asaman(54301, "verify", "idna==3.10")
    say(code == 0 and "1 of 1 wheel match" in shown, "verify rebuilds", shown)
    code, shown, _ = asaman(54301, "stress", sdist("timely", "import time\nMADE = time.gmtime().tm_year\n"), "--without-asaman")
    say(code == 1 and "time" in shown, "stress finds a wheel that depends on the clock", shown)
    shutil.copy(REQUIREMENTS, home)
    code, shown, _ = asaman(54301, "lock", REQUIREMENTS.name)
    say(code == 0, "lock asks the backends", shown)
    code, shown, _ = asaman(54301, "build", REQUIREMENTS, "--root", "absent.tar", "--sandbox", "landlock")
    say(code != 0 and shown.count("\n") == 1 and "--root works only with bubblewrap" in shown, "--root is refused in one line", shown)


def serve():
    with socket.create_server(("127.0.0.1", 0)) as free:
        port = free.getsockname()[1]
    page = ""
    with subprocess.Popen(**command(54303, "serve", "--port", str(port)), stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as server:
        try:
            for _ in range(240):
                time.sleep(0.5)
                try:
                    urllib.request.urlopen(f"http://127.0.0.1:{port}/simple/iniconfig/").close()
                    page = urllib.request.urlopen(f"http://127.0.0.1:{port}/project/iniconfig").read().decode()
                except OSError:
                    continue
                if ">match<" in page:
                    break
        finally:
            server.terminate()
    say(">match<" in page, "serve verifies a wheel", page)


if os.getuid() != 0 or os.uname().machine != "x86_64":
    print("skip landlock: all tests (needs root on x86-64)")
    sys.exit()
subprocess.run([CHECKOUT / "asaman", "--version"], stdout=subprocess.DEVNULL, check=True)
os.umask(0o022)
with tempfile.TemporaryDirectory(prefix="asaman-landlock-", dir="/var/tmp") as name:
    SCRATCH = Path(name)
    SCRATCH.chmod(0o755)
    REQUIREMENTS = SCRATCH / "requirements.txt"
    for test in (same_bytes, rust, folder_of_another_user, what_mounts_give, other_commands, serve):
        test()
