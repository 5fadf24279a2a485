"""An sdist whose build runs the code of a test."""

from pathlib import Path

from harness import packages

BACKEND = """MADE = None
{code}
def build_wheel(folder, *_, **__):
    from harness.packages import Path, wheel
    ((file, content),) = wheel("{name}", "1.0", {{"{name}.py": repr(MADE)}}).items()
    Path(folder, file).write_bytes(content)
    return file
"""


def scripted(name, code="", files=(), requires=()):
    """NAME-1.0.tar.gz. Its wheel holds what the code calls MADE."""
    own = {
        "pyproject.toml": f'[project]\nname = "{name}"\nversion = "1.0"\n' + packages.OWN_BACKEND.replace("[]", str(list(requires))),
        "backend.py": BACKEND.format(name=name, code=code),
        "harness/__init__.py": "CHECKOUT = None\n",
        "harness/packages.py": Path(packages.__file__).read_text(),
    }
    return packages.sdist(name, "1.0", dict(files) | own)
