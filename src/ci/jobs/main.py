"""Runs one step of asaman's CI jobs. Usage: asaman-ci STEP [DIRECTORY] | asaman-ci git ARGUMENT...

Run it in the root of the user's repository. DIRECTORY has the files that one job passes to the next.
Variables that start with ASAMAN_CI_ carry the inputs and secrets of action.yml, .github/workflows/sync.yml and tools/action/gitlab.yml.

The action runs on Python 3.8 or later, so action.py and the modules that it imports must too.
"""

import subprocess
import sys
from pathlib import Path

sys.path += [str(Path(__file__).resolve().parents[2] / name) for name in ("ci", "python")]

import variables  # noqa: E402

# This precedes the other imports, because some read variables, as `ssl` reads OPENSSL_CONF.
variables.ignore_checkout_paths(step=sys.argv[1])

import action  # noqa: E402
from runner import JobError  # noqa: E402

from asaman.launcher import CannotStart  # noqa: E402


def run_step(step: str, directory: str = ".") -> int:
    if step in action.STEPS:
        return action.STEPS[step]()

    import project_steps
    from layout import read_project

    project_steps.STEPS[step](read_project(), Path(directory).resolve())
    return 0


def main(step: str, *arguments: str) -> int:
    try:
        return subprocess.call(["git", *arguments]) if step == "git" else run_step(step, *arguments)
    except (JobError, CannotStart) as error:
        print(error.message.format(), file=sys.stderr)
        return 2
    except subprocess.CalledProcessError as error:
        # The program has printed its own error. Its command line may have a password, so it is not shown.
        return error.returncode


sys.exit(main(*sys.argv[1:]))
