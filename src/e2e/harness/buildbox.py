"""buildbox-casd, a server of the Remote Execution API with storage, action cache and execution in one process."""

import contextlib

from harness import CHECKOUT
from harness.project import free_port

FUNCTIONS = '. "$CHECKOUT/tools/buildbox.sh"; '
# With these options an action sees the programs of this machine.
HOST = [f"--runner-arg=--ro-bind-mount={mount}" for mount in ("/usr:/usr", "/usr/bin:/bin", "/usr/lib:/lib", "/usr/lib64:/lib64")]


@contextlib.contextmanager
def build_server(shared, project, *options, port=None):
    """Yields the address. The server stores everything in the folder of `project`, and is killed at the end."""
    programs = shared.create_once("buildbox", FUNCTIONS + 'buildbox_install "$PWD/bin"', (CHECKOUT / "tools/buildbox.sh").read_text()) / "bin"
    port = port or free_port()
    words = ["buildbox-casd", f"--bind=127.0.0.1:{port}", f"--buildbox-run={programs}/buildbox-run", "--jobs=2", "--log-level=warning"]
    try:
        with project.at(PATH=f"{programs}:{project.env['PATH']}").start([*words, *options, project], port):
            yield f"grpc://127.0.0.1:{port}"
    finally:
        project.run(FUNCTIONS + 'unmount "$PWD/"')
