"""Provides shared projects for the `--hermetic` tests. A hermetic build uses pinned conda-forge tools instead of the host's tools."""

from harness.packages import IN_TREE_BACKEND, example_pins, make_sdist

HERMETIC_OPTIONS = "--hermetic --python 3.11"
# The test package asaman-demo has a C++ extension that links OpenSSL and libyaml.
# Its setup.py writes details of the build environment into the wheel, so any difference between environments changes the wheel's hash.
DEMO_PYPROJECT = """[build-system]
requires = ["setuptools==80.9.0"]
[project]
name = "asaman-demo"
version = "1.0"
[external]
host-requires = ["dep:generic/libyaml", "dep:generic/openssl"]
"""
DEMO_SETUP_PY = r"""import ctypes, os, platform, subprocess, sys, tempfile
from setuptools import Extension, setup
with tempfile.NamedTemporaryFile() as file:  # CMake sets times with these calls
    assert ctypes.CDLL(None).utime(file.name.encode(), (ctypes.c_long * 2)(1, 2)) == 0 and os.stat(file.name).st_mtime == 2
    assert ctypes.CDLL(None).utimes(file.name.encode(), (ctypes.c_long * 4)(1, 0, 3, 0)) == 0 and os.stat(file.name).st_mtime == 3
shell = subprocess.check_output("pwd; realpath /bin/sh; readlink /proc/self/exe; ls /usr/bin | cksum", shell=True)
seen = sys.version, sys.base_prefix, platform.libc_ver(), os.path.exists("/etc/debian_version"), os.listdir("/usr/lib"), shell
open("asaman_demo/__init__.py", "w").write(f"SEEN = {seen!r}\n" if os.path.exists("PKG-INFO") else "")
module = Extension("asaman_demo.fast", ["fast.cpp"], libraries=["yaml", "crypto"], runtime_library_dirs=[os.getcwd()])
setup(packages=["asaman_demo"], ext_modules=[module])
"""
DEMO_CPP_SOURCE = """#include <Python.h>
#include <iostream>
#include <openssl/provider.h>
#include <openssl/x509.h>
#include <sstream>
#include <yaml.h>
static PyModuleDef module = {PyModuleDef_HEAD_INIT, "fast"};
PyMODINIT_FUNC PyInit_fast() {
  std::ostringstream text;
  text << yaml_get_version_string()[0] << ' ' << X509_get_default_cert_dir() << ' ' << 1.5 << ' ' << !!OSSL_PROVIDER_load(0, "legacy");
  PyObject *made = PyModule_Create(&module);
  PyModule_AddStringConstant(made, "text", text.str().c_str());
  return made;
}
"""
DEMO_FILES = {"pyproject.toml": DEMO_PYPROJECT, "setup.py": DEMO_SETUP_PY, "fast.cpp": DEMO_CPP_SOURCE, "asaman_demo/__init__.py": ""}
# This build backend runs build.sh and packs the directory `out` into a wheel.
BACKEND = """
import base64, hashlib, pathlib, subprocess, zipfile
def build_wheel(folder, config_settings=None, metadata_directory=None):
    name = pathlib.Path("name").read_text()
    subprocess.run(["sh", "-e", "build.sh"], check=True)
    files = {str(file.relative_to("out")): file.read_bytes() for file in pathlib.Path("out").rglob("*") if file.is_file()}
    files[f"{name}-1.0.dist-info/METADATA"] = pathlib.Path("PKG-INFO").read_bytes()
    files[f"{name}-1.0.dist-info/WHEEL"] = b"Wheel-Version: 1.0\\nRoot-Is-Purelib: true\\nTag: py3-none-any\\n"
    record = f"{name}-1.0.dist-info/RECORD,,\\n"
    with zipfile.ZipFile(f"{folder}/{name}-1.0-py3-none-any.whl", "w") as wheel:
        for path, data in files.items():
            wheel.writestr(path, data)
            record += f"{path},sha256={base64.urlsafe_b64encode(hashlib.sha256(data).digest()).decode()[:-1]},{len(data)}\\n"
        wheel.writestr(f"{name}-1.0.dist-info/RECORD", record)
    return f"{name}-1.0-py3-none-any.whl"
"""
LOAD_LIBRARY = "import ctypes; library = ctypes.CDLL({})"


def make_shell_script_sdist(name, script, files):
    """Returns an sdist whose build runs the shell script and packs the directory `out` into the wheel."""
    return make_sdist(name, "1.0", files | {"name": name, "build.sh": script, "backend.py": BACKEND, "pyproject.toml": IN_TREE_BACKEND})


def create_locked_pure_python_project(shared):
    """Locks and builds the pure Python package six with `--hermetic`, once per test run. Returns the directory with the results.

    `app/` contains requirements.txt and the build lock, and `pure/` contains the wheel.
    The lock stores the `--hermetic` and `--python` options, so later builds can omit them.
    """

    def populate(folder):
        folder.env["XDG_CACHE_HOME"] = shared.conda_cache
        folder.write({"app/requirements.txt": example_pins("six")})
        folder.run(f"asaman lock app/requirements.txt {HERMETIC_OPTIONS}; asaman build app/requirements.txt -o pure")

    return shared.create_once("hermetic-app", populate)


def build_demo_package_for_publishing(shared):
    """Builds the package asaman-demo with `--release --hermetic`, once per test run. Returns the directory with the results.

    `demo/` contains the source and the build lock, and `dist/` contains the sdist and the wheel.
    """

    def populate(folder):
        folder.at("demo").write(DEMO_FILES).commit()
        folder.at(XDG_CACHE_HOME=shared.conda_cache).run(f"asaman build demo --release {HERMETIC_OPTIONS} -o dist")

    return shared.create_once("hermetic-release", populate)
