#!/usr/bin/env python3
"""Uses asaman where user namespaces are refused, as in a container: as an ordinary user, and as root with Docker's capabilities."""

import concurrent.futures
import hashlib
import io
import json
import os
import re
import shutil
import signal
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
NEEDS = """import mimetypes, os, pwd, shutil, subprocess
subprocess.run(["git", "config", "--list"], env={"PATH": os.environ["PATH"]}, check=True)
pool = "import multiprocessing as m; print([m.get_context(way).Pool(2).map(abs, [-1, -2]) for way in ('fork', 'spawn')])"
MADE = subprocess.check_output(["python", "-c", pool]), pwd.getpwuid(os.getuid()).pw_name, os.listdir()
os.makedirs("tree/branch")
shutil.rmtree("tree", **{"dir_fd": os.open(".", os.O_RDONLY)} if os.sys.version_info >= (3, 11) else {})
os.symlink("/etc/mime.types", "link")
MADE += shutil.rmtree.avoids_symlink_attacks, mimetypes.guess_type("a.planted"), shutil.which("node") and subprocess.call(["node", "-e", "1"])
MADE += ([(os.path.exists(path), os.path.lexists(path)) for path in ("link", "../../../.gitignore", "/usr/../var", "/sys", "/bin/sh")],)
subprocess.run("echo hello > /dev/stderr; echo hello > /dev/stdout", shell=True, check=True)
subprocess.run("for i in $(seq 200); do true & for j in 1 2 3 4 5; do [ -d /usr ] || exit; done; done; wait", shell=True, check=True)
"""
CLOSE = """import os
os.makedirs("a/b/c")
MADE = os.chmod("a/b", 0), os.chmod("a", 0)
"""
STAY = """import subprocess, time
child = subprocess.Popen(["sleep", "600"], start_new_session=True)
open("../started", "w").write(f"{os.getppid()} {child.pid}")
time.sleep(600)
"""
FILL = """import subprocess
MADE = subprocess.call("cat /dev/zero > big; sleep 5; rm big", shell=True)
"""


def say(good, name, output=""):
    if not good:
        print("".join(f"  | {line[:300]}\n" for line in str(output).splitlines()[-30:]), end="")
    print(f"{'ok' if good else 'not ok'} landlock: {name}", flush=True)


def command(user, *words, namespaces=False, mounts=None, capabilities=DOCKER):
    """Each user has a home of its own, and works there. `mounts` is a script that first runs in a mount namespace of its own."""
    home = SCRATCH / f"home-{user}{'-with-namespaces' * namespaces}"
    home.mkdir(exist_ok=True)
    os.chown(home, user, user)
    demotion = ["setpriv", f"--reuid={user}", f"--regid={user}", "--clear-groups"] if user else ["setpriv", f"--bounding-set={capabilities}"]
    variables = {**os.environ, "XDG_CACHE_HOME": str(home / "cache"), **({"HOME": str(home), "PATH": "/usr/bin:/bin"} if user else {})}
    before = ["unshare", "--mount", "sh", "-ec", f'{mounts}; exec "$@"', "sh"] if mounts else []
    before += [] if namespaces else [*DENY, *demotion]
    return {"args": [*before, CHECKOUT / "asaman", *words], "cwd": home, "env": variables, "umask": 0o077}


def private_tmp():
    """A new folder, and the script that makes it /tmp. The checkout stays where it is."""
    folder = Path(tempfile.mkdtemp(dir=SCRATCH))
    folder.chmod(0o1777)
    script = f"mount --rbind {folder} /tmp"
    if CHECKOUT.is_relative_to("/tmp"):
        inside = folder / CHECKOUT.relative_to("/tmp")
        inside.mkdir(parents=True)
        script = f"mount --rbind '{CHECKOUT}' '{inside}'; {script}"
    return folder, script


def eventually(condition):
    deadline = time.monotonic() + 60
    while not (value := condition()) and time.monotonic() < deadline:
        time.sleep(0.1)
    return value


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
    tmp, mounts = private_tmp()
    (tmp / USUAL_FOLDER.name).symlink_to(tempfile.mkdtemp(dir=SCRATCH))
    built, _, shown = build(54302, sdist("plain", "MADE = 1\n"), mounts=mounts)
    say(built, "a planted folder blocks no build", shown)
    _, _, shown = build(54302, sdist("telling", "import os\nMADE = hash(os.getcwd())\n"), mounts=mounts)
    say("changes with the folder of its build" in shown, "a planted folder never changes a wheel unnoticed", shown)


def what_mounts_give():
    """A private /etc has the settings that GitHub's runners have for git."""
    tmp, mounts = private_tmp()
    (tmp / ".gitignore").symlink_to(USUAL_FOLDER / "needy-1.0/src/a")
    (etc := SCRATCH / "etc").mkdir()
    (etc / "gitconfig").write_text("[safe]\ndirectory = *\n")
    (etc / "mime.types").write_text("text/planted planted\n")
    words = (sdist("needy", NEEDS, **dict.fromkeys("bfcgead", "")), "--python", "/usr/bin/python3")
    expected, _, first = build(0, *words, namespaces=True)
    for user in (0, 54304):
        built, _, shown = build(user, *words, mounts=f"{mounts}; mount -t overlay -o lowerdir={etc}:/etc none /etc")
        say(built and built == expected, f"user {user} has the files, tools, pipes, name and listings of bubblewrap", first + shown)


def refusals():
    plain, (_, mounts) = sdist("plain", "MADE = 1\n"), private_tmp()
    for file, change, cause in (
        (plain, "mount -o remount,bind,noexec /tmp", "/tmp is mounted noexec"),
        (plain, "mount -o remount,bind,ro /tmp", "mount it writable"),
        (sdist("fixed", "import os\nMADE = os.system('touch /tmp/fixed')\n"), ":", "the build writes '/tmp/fixed'"),
        (sdist("linked", "import os\nMADE = os.system('ln -s a /tmp/linked')\n"), ":", "the build writes '/tmp/linked'"),
        (sdist("big", FILL), f"mount -t tmpfs -o X-mount.mkdir,size=8m,mode=711,uid=54302 none {USUAL_FOLDER}", "No space left on device for"),
    ):
        built, _, shown = build(54302, file, "--cache-dir", "empty", mounts=f"{mounts}; {change}")
        say(not built and cause in shown, f"a build stops with: {cause}", shown)
    child = "import subprocess, sys\nMADE = subprocess.check_call([sys.executable, '-c', 'import tempfile; tempfile.mkstemp()'], env={})\n"
    built, _, shown = build(54302, sdist("bare", child), "--cache-dir", "empty", mounts=mounts)
    say(built, "a Python without variables still has a temporary folder", shown)
    mounts = "mount -t tmpfs -o X-mount.mkdir,noexec,mode=755 none disk"
    built, _, shown = build(0, plain, "--cache-dir", "disk/cache", namespaces=True, mounts=mounts)
    say(not built and "the cache is mounted noexec" in shown, "bubblewrap refuses a noexec cache", shown)


def interrupt(user, killed, tmp, *words, **options):
    """Kills these processes of a build that would go on. Returns whether the build has ended, and the output."""
    given = command(user, "build", sdist("stay", CLOSE + STAY), *words, **options)
    started = tmp / USUAL_FOLDER.name / "stay-1.0/started"
    with subprocess.Popen(**given, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True) as run:
        try:
            supervisor, child = map(int, eventually(lambda: started.exists() and started.read_text()).split())
            keeper = int(Path(f"/proc/{supervisor}/stat").read_text().split()[3])
            for number in (signal.SIGSTOP, signal.SIGKILL):
                for name in killed:
                    os.kill({"asaman": run.pid, "keeper": keeper, "supervisor": supervisor}[name], number)
            return eventually(lambda: not os.path.exists(f"/proc/{child}")), run.communicate(timeout=60)[0]
        finally:
            run.kill()


def nothing_is_left():
    tmp, mounts = private_tmp()
    folder, no_kill = tmp / USUAL_FOLDER.name, DOCKER.replace(",+kill", "")
    for user, name in ((54302, "supervisor"), (54302, "asaman"), (0, "asaman")):
        ended, shown = interrupt(user, [name], tmp, mounts=mounts, capabilities=no_kill)
        say(ended and eventually(lambda: not folder.exists()), f"a killed {name} of user {user} leaves no process and no file", shown)
    ended, shown = interrupt(0, [], tmp, "--timeout", "5", mounts=mounts, capabilities=no_kill)
    say(ended and not folder.exists(), "root without CAP_KILL ends a build when its time is up", shown)
    ended, shown = interrupt(54302, ["keeper", "asaman"], tmp, mounts=mounts)
    say(ended and folder.exists(), "a killed keeper leaves only files", shown)
    built, _, shown = build(54302, sdist("closed", CLOSE), mounts=mounts)
    say(built and not folder.exists(), "the next run removes those, and its own closed folders", shown)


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
    for test in (same_bytes, rust, folder_of_another_user, what_mounts_give, refusals, nothing_is_left, other_commands, serve):
        test()
