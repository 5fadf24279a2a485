"""Releases for `asaman verify --quick`, which builds nothing."""

from harness.packages import make_sdist, make_wheel


def release(name, version="1.0", added=()):
    """An sdist, and a wheel that has the added files more."""
    settings = f'[build-system]\nrequires = []\nbuild-backend = "flit_core.buildapi"\n[project]\nname = "{name}"\nversion = "{version}"\n'
    package = {f"{name}/__init__.py": ""}
    return make_sdist(name, version, package | {"pyproject.toml": settings}) | make_wheel(name, version, package | dict(added))
