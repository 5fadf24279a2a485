"""The sandbox for containers, where user namespaces are refused: as an ordinary user, and as root with Docker's capabilities."""

import contextlib
import json
import os
import shlex
import signal
import time
from pathlib import Path
from urllib.request import urlopen

import pytest
from harness import CHECKOUT
from harness.packages import example_pins, file_hashes
from harness.project import ONE_ERROR, as_user, free_port, wait_for
from harness.scripted import scripted_sdist

pytestmark = [pytest.mark.root, pytest.mark.x86_64, pytest.mark.heavy]
ROOT, USER = 0, 54301
DOCKER = "-all,+chown,+dac_override,+fowner,+fsetid,+kill,+setgid,+setuid,+setpcap,+net_bind_service,+net_raw,+sys_chroot,+mknod,+setfcap"
REQUIREMENTS = {"requirements.txt": example_pins("six", "packaging", "pluggy", "markupsafe")}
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
FILL = "import os; os.system('cat /dev/zero > big; sleep 5; rm big')"


@pytest.fixture
def tmp(project):
    """What the containers of a test have as /tmp. Builds run in its folder pip-wheel-build."""
    folder = project.at(project.path.with_name("tmp")).path
    folder.chmod(0o1777)
    return folder


@pytest.fixture
def contained(project, workspace, tmp):
    """contained(USER, "build") is the command that runs asaman in a container. `mount` first changes its file systems."""
    project.path.chmod(0o777)
    visible = [folder for folder in (CHECKOUT, workspace.path.parent) if folder.is_relative_to("/tmp")]
    for folder in visible:
        (tmp / folder.relative_to("/tmp")).mkdir(parents=True, exist_ok=True)
    mounts = [shlex.join(["mount", "--bind", str(folder), str(tmp / folder.relative_to("/tmp"))]) for folder in visible]
    mounts.append(f"mount --rbind {tmp} /tmp")

    def command(user, line, mount="", capabilities=DOCKER):
        home = workspace.at(f"home-{user}")
        os.chown(home, user, user)
        demotion = f"setpriv --bounding-set={capabilities} env" if user == ROOT else f"{as_user(user)} env HOME={home} PATH=/usr/bin:/bin"
        deny = '/usr/bin/python3 "$CHECKOUT/src/test/python/deny.py" namespaces'
        script = [*mounts, mount, "umask 077", f'exec {deny} {demotion} XDG_CACHE_HOME={home}/cache "$CHECKOUT/asaman" {line}']
        return ["unshare", "--mount", "sh", "-ec", "\n".join(script)]

    return command


def test_two_users_at_once_get_the_bytes_of_bubblewrap(project, asaman, contained):
    """Only one of them can have the usual folder at a time."""
    project.write(REQUIREMENTS)
    build = "build requirements.txt --python /usr/bin/python3"
    asaman(build, umask=0o077)
    assert len(file_hashes(project / "wheels")) == 4
    with project.start(contained(ROOT, f"{build} -o root")) as other:
        project.run(contained(USER, f"{build} -o user --cache-dir empty"))
        assert other.wait() == 0
    for folder in (project / "root", project / "user"):
        assert file_hashes(folder) == file_hashes(project / "wheels")
        assert {json.loads(file.read_text())["run"]["sandbox"] for file in folder.glob("*.json")} == {"landlock"}


@pytest.mark.cargo
def test_cargo_fetches_crates_and_compiles_the_same_program(project, asaman, contained):
    files = {"Cargo.toml": CARGO, "src/main.rs": 'fn main() { println!("{}", itoa::Buffer::new().format(1)); }\n'}
    project.write(scripted_sdist("rusty", COMPILE, files, requires=["setuptools-rust==1.10.2"]))
    project.run(contained(ROOT, "build *.tar.gz -o contained"))
    asaman("build *.tar.gz", umask=0o077)
    assert file_hashes(project / "contained") == file_hashes(project / "wheels")


def test_a_planted_folder_blocks_no_build_and_changes_no_wheel_unnoticed(project, contained, tmp):
    (tmp / "pip-wheel-build").symlink_to(project.at("planted"))
    project.write(scripted_sdist("plain") | scripted_sdist("telling", "import os; MADE = hash(os.getcwd())"))
    project.run(contained(USER, "build plain-1.0.tar.gz"))
    assert file_hashes(project / "wheels")
    project.run(contained(USER, "build telling-1.0.tar.gz"), "depends on the build directory", code=1)


@pytest.mark.npm
def test_a_build_has_the_files_tools_pipes_name_and_listings_of_bubblewrap(project, asaman, contained, tmp):
    """The container's /etc has the settings that GitHub's runners have for git."""
    (tmp / ".gitignore").symlink_to("/tmp/pip-wheel-build/needy-1.0/src/a")
    project.write({"etc/gitconfig": "[safe]\ndirectory = *\n", "etc/mime.types": "text/planted planted\n"})
    project.write(scripted_sdist("needy", NEEDS, dict.fromkeys("bfcgead", "")))
    build = "build *.tar.gz --python /usr/bin/python3"
    asaman(build, umask=0o077)
    for user in (ROOT, USER):
        project.run(contained(user, f"{build} -o of-{user}", f"mount -t overlay -o lowerdir={project}/etc:/etc none /etc"))
        assert file_hashes(project / f"of-{user}") == file_hashes(project / "wheels")


STOPS = {
    "/tmp is mounted `noexec`": ("", "mount -o remount,bind,noexec /tmp"),
    "mount /tmp with the options `rw,exec`": ("", "mount -o remount,bind,ro /tmp"),
    "the build writes '/tmp/fixed'": ("import os; os.system('touch /tmp/fixed')", ""),
    "the build writes '/tmp/linked'": ("import os; os.system('ln -s a /tmp/linked')", ""),
    "No space left on device for": (FILL, f"mount -t tmpfs -o X-mount.mkdir,size=8m,mode=711,uid={USER} none /tmp/pip-wheel-build"),
}


@pytest.mark.parametrize("cause", STOPS)
def test_a_build_stops_with_its_cause(project, contained, cause):
    code, mount = STOPS[cause]
    project.write(scripted_sdist("stopped", code)).run(contained(USER, "build *.tar.gz --cache-dir empty", mount), cause, code=1)
    assert not list(project.path.glob("wheels/*.whl"))


def test_a_python_without_variables_still_has_a_temporary_folder(project, contained):
    code = "import subprocess, sys; subprocess.check_call([sys.executable, '-c', 'import tempfile; tempfile.mkstemp()'], env={})"
    project.write(scripted_sdist("bare", code)).run(contained(USER, "build *.tar.gz"))
    assert file_hashes(project / "wheels")


def test_bubblewrap_refuses_a_noexec_cache(project):
    script = "mount -t tmpfs -o X-mount.mkdir,noexec,mode=755 none disk; asaman build *.tar.gz --cache-dir disk/cache"
    project.write(scripted_sdist("plain")).run(["unshare", "--mount", "sh", "-ec", script], "the cache is mounted `noexec`", code=1)
    assert not list(project.path.glob("wheels/*.whl"))


@pytest.fixture
def interrupt(project, contained, tmp):
    """Kills these processes of a build that would go on, and waits for the end of the build's child. Root has no CAP_KILL."""
    project.write(scripted_sdist("stay", CLOSE + STAY))
    started = tmp / "pip-wheel-build/stay-1.0/started"

    def kill(user, names, options=""):
        run = runs.enter_context(project.start(contained(user, f"build stay-1.0.tar.gz {options}", capabilities=DOCKER.replace(",+kill", ""))))
        supervisor, child = map(int, wait_for(lambda: started.exists() and started.read_text()).split())
        processes = {"asaman": run.pid, "supervisor": supervisor, "keeper": int(Path(f"/proc/{supervisor}/stat").read_text().split()[3])}
        for number in (signal.SIGSTOP, signal.SIGKILL):
            for name in names:
                os.kill(processes[name], number)
        wait_for(lambda: not os.path.exists(f"/proc/{child}"))
        assert run.wait() == (-signal.SIGKILL if "asaman" in names else 1)

    with contextlib.ExitStack() as runs:  # what is left of a run lives until the test has looked
        yield kill


@pytest.mark.parametrize("user, name", [(USER, "supervisor"), (USER, "asaman"), (ROOT, "asaman")])
def test_a_killed_process_leaves_no_process_and_no_file(interrupt, tmp, user, name):
    interrupt(user, [name])
    wait_for(lambda: not (tmp / "pip-wheel-build").exists())


def test_root_without_cap_kill_ends_a_build_when_its_time_is_up(interrupt, tmp):
    interrupt(ROOT, [], "--timeout 10")
    assert not (tmp / "pip-wheel-build").exists()


def test_a_killed_keeper_leaves_only_files_which_the_next_run_removes_with_its_own_closed_folders(project, contained, interrupt, tmp):
    interrupt(USER, ["keeper", "asaman"])
    assert (tmp / "pip-wheel-build").exists()
    project.write(scripted_sdist("closed", CLOSE)).run(contained(USER, "build closed-1.0.tar.gz"))
    assert file_hashes(project / "wheels")
    assert not (tmp / "pip-wheel-build").exists()


def test_verify_rebuilds(project, contained):
    project.run(contained(USER, "verify idna==3.10"), "1 of 1 wheel match")


@pytest.mark.faketime
def test_stress_finds_a_wheel_that_depends_on_the_clock(project, contained):
    project.write(scripted_sdist("yearly", "import time; MADE = time.gmtime().tm_year"))
    project.run(contained(USER, "stress *.tar.gz --without-asaman"), "time", code=1)


def test_lock_asks_the_backends(project, contained):
    project.write({"requirements.txt": example_pins("six", "packaging")}).run(contained(USER, "lock requirements.txt"))


def test_a_root_is_refused_in_one_error(project, contained):
    command = contained(USER, "build requirements.txt --root absent.tar --sandbox landlock")
    project.write(REQUIREMENTS).run(command, "`--root` works only with the bubblewrap sandbox", ONE_ERROR, code=1)


def test_serve_verifies_a_wheel(project, contained):
    port = free_port()

    def matches():
        time.sleep(0.5)
        with contextlib.suppress(OSError):
            urlopen(f"http://127.0.0.1:{port}/simple/iniconfig/").close()
            return b">match<" in urlopen(f"http://127.0.0.1:{port}/project/iniconfig").read()

    with project.start(contained(USER, f"serve --port {port}"), port):
        wait_for(matches)
