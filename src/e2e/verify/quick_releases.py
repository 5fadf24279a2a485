"""Creates test packages for `asaman verify --quick`, which compares a wheel with its sdist without building."""

from harness.packages import make_sdist, make_wheel


def make_sdist_and_wheel(name, version="1.0", extra_wheel_files=()):
    """Returns an sdist and a wheel, keyed by file name. Only the wheel contains `extra_wheel_files`."""
    pyproject = f'[build-system]\nrequires = []\nbuild-backend = "flit_core.buildapi"\n[project]\nname = "{name}"\nversion = "{version}"\n'
    files = {f"{name}/__init__.py": ""}
    return make_sdist(name, version, files | {"pyproject.toml": pyproject}) | make_wheel(name, version, files | dict(extra_wheel_files))
