"""Chooses asaman's own wheel for the whole run, before any package's code runs. It compiles one if it cannot download the release's."""

import tempfile
from pathlib import Path

import release_wheel
from artifact import hash_file
from runner import CHECKOUT, TEMP_DIRECTORY, get_input, run_outside_checkout, set_output

# GitLab's jobs read the pin from this file. There, no job can replace another job's artifact.
PIN_FILE = "pin.txt"


def download_or_compile(directory: Path) -> str:
    """Returns the wheel's pin: its URL, or its name in the directory, followed by `#sha256=HASH`."""
    # Later jobs download a release again, as 50 MB in each run's artifacts would soon use up a private repository's storage.
    with tempfile.TemporaryDirectory(dir=TEMP_DIRECTORY) as trial_directory:
        if release := release_wheel.download(Path(trial_directory)):
            return f"{release.wheel_url}#sha256={release.wheel_sha256}"
    run_outside_checkout(CHECKOUT / "package", "--portable", directory)
    (wheel,) = directory.glob("*.whl")
    return f"{wheel.name}#sha256={hash_file(wheel)}"


def package(directory: Path) -> None:
    """Fills the directory that later jobs get as an artifact, and reports the wheel's pin. The pin is empty if the user names a wheel."""
    directory.mkdir()
    pin = "" if get_input("WHEEL") else download_or_compile(directory)
    (directory / PIN_FILE).write_text(pin)
    set_output("wheel-pin", pin)
