"""A build backend that only runs Cython, and packs its output as an sdist."""

import subprocess
import sys
import tarfile
from pathlib import Path


def build_sdist(sdist_directory: str, config_settings: object = None) -> str:
    project = Path("tree", Path("folder").read_text(encoding="utf-8"))
    name = Path("name").read_text(encoding="utf-8")
    with tarfile.open(Path(sdist_directory, f"{name}.tar.gz"), "w:gz", compresslevel=1) as sdist:
        sdist.add("PKG-INFO", f"{name}/PKG-INFO")
        for job in Path("jobs").read_text(encoding="utf-8").splitlines():
            output, *arguments = job.split()
            done = subprocess.run([sys.executable, "-m", *arguments], cwd=project, check=False)
            if done.returncode == 0 and (project / output).is_file():
                sdist.add(project / output, f"{name}/{output}")
    return f"{name}.tar.gz"
