"""Lists the steps of the reusable workflow and of GitLab's jobs. They work on a synced project, and need Python 3.11 or later."""

from pathlib import Path
from typing import Callable

import build_jobs
import commit
import gitlab
import package
import scan
import wheelhouse
from layout import Project

STEPS: dict[str, Callable[[Project, Path], None]] = {
    "package": lambda _, directory: package.package(directory),
    "fetch": wheelhouse.fetch,
    "complete": build_jobs.complete,
    "commit": commit.commit_and_push,
    "commit-on-gitlab": gitlab.download_and_commit,
    "prove": build_jobs.prove,
    "scan": lambda project, _: scan.scan(project),
    "test": lambda project, _: build_jobs.install_and_test(project),
    "upload": wheelhouse.upload,
}
