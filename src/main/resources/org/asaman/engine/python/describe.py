# Answers what this interpreter is, as one line of JSON. Has to run on any Python since 2.7, so
# that one that is too old can say so.
import io
import json
import os
import platform
import sys
import sysconfig

VARIABLES = """AR ARFLAGS CC CCSHARED CFLAGS CPPFLAGS CXX EXT_SUFFIX LDCXXSHARED LDFLAGS LDSHARED
    MULTIARCH OPT PY_CFLAGS Py_DEBUG Py_ENABLE_SHARED Py_GIL_DISABLED SHLIB_SUFFIX SOABI""".split()


def full_version(info):
    version = "%d.%d.%d" % info[:3]
    if info[3] != "final":
        version += info[3][0] + str(info[4])
    return version


def site_packages():
    scheme = "venv" if "venv" in sysconfig.get_scheme_names() else "nt" if os.name == "nt" else "posix_prefix"
    base = dict.fromkeys(("base", "platbase", "installed_base", "installed_platbase"), "")
    return sysconfig.get_path("purelib", scheme, vars=base).replace(os.sep, "/").lstrip("/")


# The shared library that holds the interpreter, if it is not in the binary. What the configuration says
# does not tell: some distributions install such a library beside a binary that does not use it.
def libraries():
    if not os.path.exists("/proc/self/maps"):
        return []
    with io.open("/proc/self/maps", encoding="utf-8", errors="surrogateescape") as maps:
        mapped = set(line.rstrip("\n").split(None, 5)[-1] for line in maps)
    return sorted(path for path in mapped if os.path.basename(path).startswith("libpython"))


def libc():
    try:
        return os.confstr("CS_GNU_LIBC_VERSION") or ""
    except (AttributeError, OSError, ValueError):
        return ""


def binary():
    # type: () -> str
    found = os.path.realpath(getattr(sys, "_base_executable", None) or sys.executable)
    # Before 3.11, an environment from `venv --copies` names its own copy.
    base = os.path.join(sys.base_prefix, "bin", "python%d.%d" % sys.version_info[:2])
    copied = sys.prefix != sys.base_prefix and os.path.dirname(found) == os.path.realpath(sys.prefix + "/bin")
    return os.path.realpath(base) if copied and os.path.exists(base) else found


# Python derives its prefix from the path that started it, so a linked folder gives it a second one.
def binary_prefix():
    # type: () -> str
    if os.path.realpath(sys.base_prefix) == sys.base_prefix:
        return sys.base_prefix
    import subprocess

    script = "import json, sys; print(); print(json.dumps(sys.base_prefix))"
    return json.loads(subprocess.check_output([binary(), "-IS", "-c", script]).splitlines()[-1])


# The binary may look for its libraries under this name of its folder.
def configured_prefix():
    # type: () -> str
    prefix = os.path.dirname(sysconfig.get_config_var("LIBDIR") or "")
    same = os.path.isabs(prefix) and os.path.realpath(prefix) == os.path.realpath(sys.base_prefix)
    return prefix if same else sys.base_prefix


# Before 3.14 the module site does this, and it is turned off so that no .pth file runs.
def enter_environment():
    # type: () -> None
    folder = os.path.dirname(os.path.abspath(sys.executable))
    prefix = os.path.dirname(folder)
    if any(os.path.isfile(os.path.join(place, "pyvenv.cfg")) for place in (folder, prefix)):
        sys.prefix = sys.exec_prefix = prefix


def describe():
    enter_environment()
    implementation = sys.implementation
    variables = sysconfig.get_config_vars()
    return {
        "executable": sys.executable,
        "binary": binary(),
        "binary_prefix": binary_prefix(),
        "configured_prefix": configured_prefix(),
        "prefix": sys.prefix,
        "base_prefix": sys.base_prefix,
        "site_packages": site_packages(),
        "platform": sysconfig.get_platform(),
        "libc": libc(),
        "cache_tag": implementation.cache_tag or "",
        "build": sys.version,
        "libraries": libraries(),
        "variables": dict((name, str(variables[name])) for name in VARIABLES if variables.get(name) is not None),
        "markers": {
            "implementation_name": implementation.name,
            "implementation_version": full_version(implementation.version),
            "os_name": os.name,
            "platform_machine": platform.machine(),
            "platform_python_implementation": platform.python_implementation(),
            "platform_release": platform.release(),
            "platform_system": platform.system(),
            "platform_version": platform.version(),
            "python_full_version": platform.python_version(),
            "python_version": ".".join(platform.python_version_tuple()[:2]),
            "sys_platform": sys.platform,
        },
    }


answer = {"version": list(sys.version_info[:2])}
if sys.version_info >= (3, 8):
    answer.update(describe())
print("\n" + json.dumps(answer))
