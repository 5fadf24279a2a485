"""Runs buildbox-casd, a remote build server that implements Bazel's Remote Execution API. One process stores files and runs builds."""

import contextlib

from harness import CHECKOUT
from harness.project import free_port

SOURCE_SCRIPT = '. "$CHECKOUT/tools/buildbox.sh"; '
# These server options mount the host's /usr into each build, so that builds can use its Python and compilers.
HOST_MOUNT_OPTIONS = [f"--runner-arg=--ro-bind-mount={mount}" for mount in ("/usr:/usr", "/usr/bin:/bin", "/usr/lib:/lib", "/usr/lib64:/lib64")]


@contextlib.contextmanager
def run_build_server(shared, project, *options, port=None):
    """Starts a build server that stores its data in `project`, and yields its URL. The server is killed when the `with` block ends."""
    programs = shared.create_once("buildbox", SOURCE_SCRIPT + 'buildbox_install "$PWD/bin"', (CHECKOUT / "tools/buildbox.sh").read_text()) / "bin"
    port = port or free_port()
    command = ["buildbox-casd", f"--bind=127.0.0.1:{port}", f"--buildbox-run={programs}/buildbox-run", "--jobs=2", "--log-level=warning"]
    try:
        with project.at(PATH=f"{programs}:{project.env['PATH']}").start([*command, *options, project], port):
            yield f"grpc://127.0.0.1:{port}"
    finally:
        project.run(SOURCE_SCRIPT + 'unmount "$PWD/"')
