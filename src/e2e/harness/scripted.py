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
    """Returns {file name: bytes} for an sdist whose build backend runs the Python snippet `code` and then writes a wheel.

    The snippet runs whenever the backend is imported, which is once for each hook.
    If the snippet sets the global FILES to {path: content}, the wheel contains those files.
    Otherwise the wheel contains one module with the text `repr(MADE)`. The snippet can set the global MADE to any value.
    """
    backend_files = {
        "pyproject.toml": f'[project]\nname = "{name}"\nversion = "{version}"\n' + packages.IN_TREE_BACKEND.replace("[]", str(list(requires))),
        "backend.py": BACKEND.format(name=name, version=version, code=code),
        "harness/__init__.py": "CHECKOUT = None\n",
        "harness/packages.py": Path(packages.__file__).read_text(),
    }
    return packages.make_sdist(name, version, dict(files) | backend_files)
