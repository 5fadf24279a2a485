"""Creates a project for the cross-compilation tests, and builds its wheels for x86-64 and Arm."""

import hashlib

from harness.packages import make_sdist, tiny

BOTH_PLATFORMS = "--platform linux-x86_64 --platform linux-aarch64"
# This setup.py is hard to cross-compile, like many real ones: it queries the CPU type, runs a compiled program, and imports its own extension.
SETUP = r"""import os, platform, subprocess, sys, sysconfig
from setuptools import Extension, setup
from setuptools.command.build_ext import build_ext

class Build(build_ext):
    def run(self):
        assert os.environ.get("JEMALLOC_SYS_WITH_LG_PAGE") == {"aarch64": "16"}.get(platform.machine())
        assert "-O2" not in sysconfig.get_config_var("CFLAGS")
        open("probe.c", "w").write("int main(void) { return (char) -1 < 0; }")
        subprocess.run("cc probe.c -o probe", shell=True, check=True)
        facts = [platform.machine(), subprocess.getoutput("uname -m"), sysconfig.get_platform()]
        facts += [subprocess.call("./probe"), os.system("./probe") >> 8]
        self.extensions[0].define_macros.append(("SEEN", '"%s"' % " ".join(map(str, facts))))
        super().run()
        for options in [], ["-IS"]:
            subprocess.run([sys.executable, *options, "-c", f"import sys; sys.path.append('{self.build_lib}'); import fast"], check=True)

setup(cmdclass={"build_ext": Build}, ext_modules=[Extension("fast", ["fast.c"], libraries=["yaml"], extra_compile_args=["-march=native"])])
"""
MODULE = """#include <Python.h>
#include <yaml.h>
static PyModuleDef module = {PyModuleDef_HEAD_INIT, "fast"};
PyMODINIT_FUNC PyInit_fast(void) {
  char text[200];
  sprintf(text, "%s, libyaml %s", SEEN, yaml_get_version_string());
  PyObject *made = PyModule_Create(&module);
  PyModule_AddStringConstant(made, "text", text);
  return made;
}
"""
OUTPUT_ON_ARM = "aarch64 aarch64 linux-aarch64 0 0, libyaml 0."


def project_files(name, setup=SETUP):
    project = f'[project]\nname = "{name}"\nversion = "1.0"\n[external]\nhost-requires = ["dep:generic/libyaml"]\n'
    return {"pyproject.toml": '[build-system]\nrequires = ["setuptools==80.9.0"]\n' + project, "setup.py": setup, "fast.c": MODULE}


def format_requirements(archives, marker=""):
    return "".join(f"./{name} {marker} --hash=sha256:{hashlib.sha256(content).hexdigest()}\n" for name, content in archives.items())


def cross_built_project(shared):
    """Creates a project, runs `asaman sync` for x86-64 and Arm, and returns the directory. Saves asaman's output in first-sync.log.

    The project requires three packages: `fast` has a C extension that links libyaml, `plain` is pure Python, and `armonly` is only for Arm.
    """

    def sync_project(folder):
        common_sdists, arm_sdists = make_sdist("fast", "1.0", project_files("fast")) | tiny("plain"), tiny("armonly")
        requirements = format_requirements(common_sdists) + format_requirements(arm_sdists, "; platform_machine == 'aarch64'")
        folder.write(common_sdists | arm_sdists | {"requirements.txt": requirements})
        output = folder.at(XDG_CACHE_HOME=shared.conda_cache).run(f"asaman sync {BOTH_PLATFORMS} --python 3.11 --no-install")
        folder.write({"first-sync.log": output})

    return shared.create_once("cross-project", sync_project)
