"""Creates sdists whose build backend runs Python code that a test supplies."""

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
    """Returns {file name: bytes} for an sdist that runs `code` when it is built.

    The code can set FILES to choose the wheel's files. Otherwise the wheel has one module, whose text is the value of the variable MADE.
    """
    backend_files = {
        "pyproject.toml": f'[project]\nname = "{name}"\nversion = "{version}"\n' + packages.IN_TREE_BACKEND.replace("[]", str(list(requires))),
        "backend.py": BACKEND.format(name=name, version=version, code=code),
        "harness/__init__.py": "CHECKOUT = None\n",
        "harness/packages.py": Path(packages.__file__).read_text(),
    }
    return packages.make_sdist(name, version, dict(files) | backend_files)
