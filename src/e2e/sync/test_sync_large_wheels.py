"""Tests that `asaman sync` warns of a wheel that is too large to commit."""

import random

from harness.packages import make_wheel


def test_sync_warns_of_large_wheel_only_when_it_adds_it(project, index):
    settings = '[sync."requirements.txt"]\nhermetic = false\nonly-binary = ["large"]\n'
    pin = index.publish(make_wheel("large", "1", {"large/data": random.Random(0).randbytes(50 << 20)}))
    project.write({"requirements.txt": pin, "asaman.toml": settings})
    project.run("asaman sync --no-install", "warning: large-1-py3-none-any.whl is 51 MiB", "git lfs track")
    project.write({"requirements.txt": pin + index.publish(make_wheel("small", "1", {"small.py": ""}))})
    assert "GitHub rejects" not in project.run("asaman sync --no-install --only-binary small")
