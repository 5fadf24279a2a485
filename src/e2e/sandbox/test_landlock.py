"""Tests the Landlock sandbox, which asaman uses for builds in containers that forbid user namespaces.

The tests simulate such a container. They run asaman as a normal user, or as root with only Docker's default capabilities.
"""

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

pytestmark = [pytest.mark.root, pytest.mark.x86_64]
ROOT, USER = 0, 54301
DOCKER_CAPABILITIES = (
    "-all,+chown,+dac_override,+fowner,+fsetid,+kill,+setgid,+setuid,+setpcap,+net_bind_service,+net_raw,+sys_chroot,+mknod,+setfcap"
)
REQUIREMENTS = {"requirements.txt": example_pins("six", "packaging", "pluggy", "markupsafe")}
CARGO_TOML = '[package]\nname = "demo"\nversion = "1.0.0"\nedition = "2021"\n[dependencies]\nitoa = "=1.0.11"\n'
CARGO_BUILD_CODE = """import subprocess
subprocess.run(["cargo", "build", "--offline"], check=True)
MADE = __import__("hashlib").sha256(open("target/debug/demo", "rb").read()).hexdigest()
"""
PROBE_SANDBOX_CODE = """import mimetypes, os, pwd, shutil, subprocess
subprocess.run(["git", "config", "--list"], env={"PATH": os.environ["PATH"]}, check=True)
pool = "import multiprocessing as m; print([m.get_context(way).Pool(2).map(abs, [-1, -2]) for way in ('fork', 'spawn')])"
MADE = subprocess.check_output(["python", "-c", pool]), pwd.getpwuid(os.getuid()).pw_name, os.listdir()
os.makedirs("tree/branch")
shutil.rmtree("tree", **{"dir_fd": os.open(".", os.O_RDONLY)} if os.sys.version_info >= (3, 11) else {})
os.symlink("/etc/mime.types", "link")
MADE += shutil.rmtree.avoids_symlink_attacks, mimetypes.guess_type("a.planted"), shutil.which("node") and subprocess.call(["node", "-e", "1"])
MADE += ([(os.path.exists(path), os.path.lexists(path)) for path in ("link", "../../../.gitignore", "/usr/../var", "/sys", "/bin/sh")],)
os.remove("link")
subprocess.run("echo hello > /dev/stderr; echo hello > /dev/stdout", shell=True, check=True)
subprocess.run("for i in $(seq 200); do true & for j in 1 2 3 4 5; do [ -d /usr ] || exit; done; done; wait", shell=True, check=True)
"""
UNREADABLE_DIRECTORIES_CODE = """import os
if not os.path.exists("a"):
    os.makedirs("a/b/c")
    os.chmod("a/b", 0), os.chmod("a", 0)
"""
# This code hangs only in the second hook, whose process is a direct child of the sandbox's supervisor.
HANGING_BUILD_CODE = """import subprocess, time
if os.path.exists("asked"):
    child = subprocess.Popen(["sleep", "600"], start_new_session=True)
    open("../started", "w").write(f"{os.getppid()} {child.pid}")
    time.sleep(600)
open("asked", "w").close()
"""
FILL_DISK_CODE = "import os; os.system('cat /dev/zero > big; sleep 5; rm big')"


@pytest.fixture
def container_tmp_dir(project):
    """Returns the host directory that the simulated containers mount as /tmp. asaman builds packages in its subdirectory pip-wheel-build."""
    folder = project.at(project.path.with_name("tmp")).path
    folder.chmod(0o1777)
    return folder


@pytest.fixture
def container_command(project, workspace, container_tmp_dir):
    """Returns a function that creates the command line for running asaman as a given user in a simulated container.

    The container is a mount namespace with its own /tmp, in which user namespaces are forbidden.
    The function's optional `mount` argument is a shell command that changes the container's mounts before asaman starts.
    """
    project.path.chmod(0o777)
    folders_under_tmp = [folder for folder in (CHECKOUT, workspace.path.parent) if folder.is_relative_to("/tmp")]
    for folder in folders_under_tmp:
        (container_tmp_dir / folder.relative_to("/tmp")).mkdir(parents=True, exist_ok=True)
    mounts = [shlex.join(["mount", "--bind", str(folder), str(container_tmp_dir / folder.relative_to("/tmp"))]) for folder in folders_under_tmp]
    mounts.append(f"mount --rbind {container_tmp_dir} /tmp")

    def make_container_command(user, arguments, mount="", capabilities=DOCKER_CAPABILITIES):
        home = workspace.at(f"home-{user}")
        os.chown(home, user, user)
        drop_privileges = f"setpriv --bounding-set={capabilities} env" if user == ROOT else f"{as_user(user)} env HOME={home} PATH=/usr/bin:/bin"
        deny_namespaces = '/usr/bin/python3 "$CHECKOUT/src/test/python/deny.py" namespaces'
        script = [*mounts, mount, "umask 077", f'exec {deny_namespaces} {drop_privileges} XDG_CACHE_HOME={home}/cache "$CHECKOUT/asaman" {arguments}']
        return ["unshare", "--mount", "sh", "-ec", "\n".join(script)]

    return make_container_command


@pytest.mark.heavy
def test_concurrent_landlock_builds_by_two_users_match_bubblewrap_build(project, asaman, container_command):
    """The two users compete for the build directory /tmp/pip-wheel-build, because only one user can own it at a time."""
    project.write(REQUIREMENTS)
    build_arguments = "build requirements.txt --python /usr/bin/python3"
    asaman(build_arguments, umask=0o077)
    assert len(file_hashes(project / "wheels")) == 4
    with project.start(container_command(ROOT, f"{build_arguments} -o root")) as root_build:
        project.run(container_command(USER, f"{build_arguments} -o user --cache-dir empty"))
        assert root_build.wait() == 0
    for folder in (project / "root", project / "user"):
        assert file_hashes(folder) == file_hashes(project / "wheels")
        assert {json.loads(file.read_text())["run"]["sandbox"] for file in folder.glob("*.json")} == {"landlock"}


@pytest.mark.heavy
@pytest.mark.cargo
def test_landlock_cargo_build_matches_bubblewrap_build(project, asaman, container_command):
    files = {"Cargo.toml": CARGO_TOML, "src/main.rs": 'fn main() { println!("{}", itoa::Buffer::new().format(1)); }\n'}
    project.write(scripted_sdist("rusty", CARGO_BUILD_CODE, files, requires=["setuptools-rust==1.10.2"]))
    project.run(container_command(ROOT, "build *.tar.gz -o contained"))
    asaman("build *.tar.gz", umask=0o077)
    assert file_hashes(project / "contained") == file_hashes(project / "wheels")


def test_only_path_dependent_builds_fail_when_build_directory_is_a_symlink(project, container_command, container_tmp_dir):
    (container_tmp_dir / "pip-wheel-build").symlink_to(project.at("planted"))
    project.write(scripted_sdist("plain") | scripted_sdist("telling", "import os; MADE = hash(os.getcwd())"))
    project.run(container_command(USER, "build plain-1.0.tar.gz"))
    assert file_hashes(project / "wheels")
    project.run(container_command(USER, "build telling-1.0.tar.gz"), "depends on the build directory", code=1)


@pytest.mark.npm
def test_landlock_build_sees_same_environment_as_bubblewrap_build(project, asaman, container_command, container_tmp_dir):
    """The test adds files to the container that must not affect the build, such as an /etc/gitconfig like the one on GitHub's runners."""
    (container_tmp_dir / ".gitignore").symlink_to("/tmp/pip-wheel-build/needy-1.0/src/a")
    project.write({"etc/gitconfig": "[safe]\ndirectory = *\n", "etc/mime.types": "text/planted planted\n"})
    project.write(scripted_sdist("needy", PROBE_SANDBOX_CODE, dict.fromkeys("bfcgead", "")))
    build_arguments = "build *.tar.gz --python /usr/bin/python3"
    asaman(build_arguments, umask=0o077)
    for user in (ROOT, USER):
        project.run(container_command(user, f"{build_arguments} -o of-{user}", f"mount -t overlay -o lowerdir={project}/etc:/etc none /etc"))
        assert file_hashes(project / f"of-{user}") == file_hashes(project / "wheels")


# Maps each expected error message to its cause: (Python code to run in the build, mount command to run in the container).
FAILURE_CASES = {
    "/tmp is mounted `noexec`": ("", "mount -o remount,bind,noexec /tmp"),
    "mount /tmp with the options `rw,exec`": ("", "mount -o remount,bind,ro /tmp"),
    "the build writes '/tmp/fixed'": ("import os; os.system('touch /tmp/fixed')", ""),
    "the build writes '/tmp/linked'": ("import os; os.system('ln -s a /tmp/linked')", ""),
    "No space left on device for": (FILL_DISK_CODE, f"mount -t tmpfs -o X-mount.mkdir,size=8m,mode=711,uid={USER} none /tmp/pip-wheel-build"),
}


@pytest.mark.heavy
@pytest.mark.parametrize("cause", FAILURE_CASES)
def test_landlock_build_reports_cause_of_file_system_failure(project, container_command, cause):
    code, mount = FAILURE_CASES[cause]
    project.write(scripted_sdist("stopped", code)).run(container_command(USER, "build *.tar.gz --cache-dir empty", mount), cause, code=1)
    assert not list(project.path.glob("wheels/*.whl"))


@pytest.mark.heavy
def test_landlock_allows_tempfile_in_subprocess_with_empty_environment(project, container_command):
    code = "import subprocess, sys; subprocess.check_call([sys.executable, '-c', 'import tempfile; tempfile.mkstemp()'], env={})"
    project.write(scripted_sdist("bare", code)).run(container_command(USER, "build *.tar.gz"))
    assert file_hashes(project / "wheels")


@pytest.mark.heavy
def test_bubblewrap_rejects_cache_on_noexec_mount(project):
    script = "mount -t tmpfs -o X-mount.mkdir,noexec,mode=755 none disk; asaman build *.tar.gz --cache-dir disk/cache"
    project.write(scripted_sdist("plain")).run(["unshare", "--mount", "sh", "-ec", script], "the cache is mounted `noexec`", code=1)
    assert not list(project.path.glob("wheels/*.whl"))


@pytest.fixture
def hanging_build_killer(project, container_command, container_tmp_dir):
    """Yields a function that starts a hanging build and kills some of asaman's processes. It then waits for the build's subprocess to exit.

    The function's `names` argument lists the processes to kill:
    - `asaman` is the main process. As root, it runs without the capability CAP_KILL.
    - `supervisor` is the build's parent process.
    - `keeper` is the supervisor's parent process, which cleans up after a kill.
    """
    project.write(scripted_sdist("stay", UNREADABLE_DIRECTORIES_CODE + HANGING_BUILD_CODE))
    started = container_tmp_dir / "pip-wheel-build/stay-1.0/started"

    def start_hanging_build_and_kill_processes(user, names, options=""):
        build_process = exit_stack.enter_context(
            project.start(container_command(user, f"build stay-1.0.tar.gz {options}", capabilities=DOCKER_CAPABILITIES.replace(",+kill", "")))
        )
        supervisor, child = map(int, wait_for(lambda: started.exists() and started.read_text()).split())
        pids = {"asaman": build_process.pid, "supervisor": supervisor, "keeper": int(Path(f"/proc/{supervisor}/stat").read_text().split()[3])}
        for signal_number in (signal.SIGSTOP, signal.SIGKILL):
            for name in names:
                os.kill(pids[name], signal_number)
        wait_for(lambda: not os.path.exists(f"/proc/{child}"))
        assert build_process.wait() == (-signal.SIGKILL if "asaman" in names else 1)

    # The exit stack kills leftover processes only when the test ends, so that the test can first check whether asaman cleaned up by itself.
    with contextlib.ExitStack() as exit_stack:
        yield start_hanging_build_and_kill_processes


@pytest.mark.parametrize("user, name", [(USER, "supervisor"), (USER, "asaman"), (ROOT, "asaman")])
def test_killed_landlock_build_leaves_no_processes_or_files(hanging_build_killer, container_tmp_dir, user, name):
    hanging_build_killer(user, [name])
    wait_for(lambda: not (container_tmp_dir / "pip-wheel-build").exists())


def test_timeout_stops_build_even_when_root_lacks_kill_capability(hanging_build_killer, container_tmp_dir):
    hanging_build_killer(ROOT, [], "--timeout 10")
    assert not (container_tmp_dir / "pip-wheel-build").exists()


def test_next_build_removes_files_left_by_killed_sandbox(project, container_command, hanging_build_killer, container_tmp_dir):
    hanging_build_killer(USER, ["keeper", "asaman"])
    assert (container_tmp_dir / "pip-wheel-build").exists()
    project.write(scripted_sdist("closed", UNREADABLE_DIRECTORIES_CODE)).run(container_command(USER, "build closed-1.0.tar.gz"))
    assert file_hashes(project / "wheels")
    assert not (container_tmp_dir / "pip-wheel-build").exists()


@pytest.mark.heavy
def test_verify_rebuilds_wheel_in_landlock_sandbox(project, container_command):
    project.run(container_command(USER, "verify idna==3.10"), "1 of 1 wheel match")


@pytest.mark.heavy
@pytest.mark.faketime
def test_stress_command_detects_clock_dependent_wheel_in_landlock_sandbox(project, container_command):
    project.write(scripted_sdist("yearly", "import time; MADE = time.gmtime().tm_year"))
    project.run(container_command(USER, "stress *.tar.gz --without-asaman"), "time", code=1)


@pytest.mark.heavy
def test_lock_command_works_in_landlock_sandbox(project, container_command):
    project.write({"requirements.txt": example_pins("six", "packaging")}).run(container_command(USER, "lock requirements.txt"))


@pytest.mark.heavy
def test_landlock_sandbox_rejects_root_file_system_option(project, container_command):
    command = container_command(USER, "build requirements.txt --root absent.tar --sandbox landlock")
    project.write(REQUIREMENTS).run(command, "`--root` works only with the bubblewrap sandbox", ONE_ERROR, code=1)


@pytest.mark.heavy
def test_serve_command_verifies_wheel_in_landlock_sandbox(project, container_command):
    port = free_port()

    def has_server_verified_wheel():
        time.sleep(0.5)
        with contextlib.suppress(OSError):
            urlopen(f"http://127.0.0.1:{port}/simple/iniconfig/").close()
            return b">match<" in urlopen(f"http://127.0.0.1:{port}/project/iniconfig").read()

    with project.start(container_command(USER, f"serve --port {port}"), port):
        wait_for(has_server_verified_wheel)
