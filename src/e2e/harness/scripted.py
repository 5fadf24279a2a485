"""An sdist whose build runs the code of a test."""

from pathlib import Path

from harness import packages

BACKEND = """MADE = None
FILES = {{}}
{code}
def build_wheel(folder, *_, **__):
    from harness.packages import Path, make_wheel
    ((file, content),) = make_wheel("{name}", "{version}", FILES or {{"{name}.py": repr(MADE)}}).items()
    Path(folder, file).write_bytes(content)
    return file
"""


def scripted_sdist(name, code="", files=(), requires=(), version="1.0"):
    """NAME-VERSION.tar.gz. Its wheel holds what the code calls MADE, or else has the FILES that the code sets."""
    own = {
        "pyproject.toml": f'[project]\nname = "{name}"\nversion = "{version}"\n' + packages.IN_TREE_BACKEND.replace("[]", str(list(requires))),
        "backend.py": BACKEND.format(name=name, version=version, code=code),
        "harness/__init__.py": "CHECKOUT = None\n",
        "harness/packages.py": Path(packages.__file__).read_text(),
    }
    return packages.make_sdist(name, version, dict(files) | own)
