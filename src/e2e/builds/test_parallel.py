"""Tests that a setuptools build compiles in parallel, and that neither its script nor its wheel can tell."""

import os

import pytest
from harness.packages import make_sdist

pytestmark = pytest.mark.skipif(len(os.sched_getaffinity(0)) < 2, reason="needs two processors")
MODULE = """#include <Python.h>
int value(void);
static struct PyModuleDef module = {PyModuleDef_HEAD_INIT, "NAME", 0, -1};
PyMODINIT_FUNC PyInit_NAME(void) { PyObject *m = PyModule_Create(&module); PyModule_AddIntConstant(m, "value", value()); return m; }
"""
# This compiler succeeds only if the other file's compiler starts before it ends.
MEETING_COMPILER = """#!/bin/sh
case "$*" in *"-c one.c"*) own=one other=value ;; *"-c value.c"*) own=value other=one ;; *) exec gcc "$@" ;; esac
touch $own.started
for attempt in $(seq 300); do [ ! -e $other.started ] || exec gcc "$@"; sleep 0.1; done
rm $own.started; exit 1
"""
DIFFICULT_SCRIPT = """
import os, sys
from setuptools import Extension, setup
from setuptools.command.build_ext import build_ext

class Build(build_ext):
    def build_extension(self, extension):
        print(extension.name, file=ORDER, flush=True)
        if extension.name == "generated":
            os.mkdir("include")
        if extension.name.startswith("generated"):
            with open("include/number.h", "w") as header:
                header.write("#define NUMBER %d" % len(extension.name))
        if extension.name == "changed":
            extension.define_macros = [("NUMBER", "7")]
        super().build_extension(extension)

    def run(self):
        super().run()
        with open(os.path.join(self.build_lib, "order.py"), "w") as module:
            module.write("names = %r" % open("order").read().split())

assert sys.stdin.read() == ""
ORDER = open("order", "w")
setup(name="demo", version="1.0", cmdclass={"build_ext": Build}, ext_modules=[
    Extension("one", ["one.c", "shared.c"], define_macros=[("NUMBER", "1")]),
    Extension("broken", ["broken.c", "shared.c"], optional=True),
    Extension("two", ["two.c", "shared.c"], define_macros=[("NUMBER", "2")]),
    Extension("changed", ["changed.c", "shared.c"], define_macros=[("NUMBER", "3")]),
    Extension("generated", ["generated.c", "included.c"], include_dirs=["include"]),
    Extension("generated_again", ["generated_again.c", "included.c"], include_dirs=["include"]),
])
"""
CYTHON_SCRIPTS = {
    "cythonize": 'from Cython.Build import cythonize\nmodules = cythonize("*.pyx", nthreads=2)',
    "build_ext": 'modules = [Extension(name, [name + ".pyx"]) for name in ("one", "two")]',
}
# Only hermetic builds run Cython in parallel.
BUILD_HERMETICALLY = "asaman build -s demo-1.0.tar.gz --hermetic --python 3.15"


def write_sdist(project, files, requires=("setuptools",)):
    pyproject = f'[build-system]\nrequires = {list(requires)}\nbuild-backend = "setuptools.build_meta"\n'
    return project.write(make_sdist("demo", "1.0", files | {"pyproject.toml": pyproject}))


def build_on_all_processors_and_on_one(project):
    """Asserts that both builds give the same wheel, and unpacks it into `site`."""
    project.run("asaman build -s demo-1.0.tar.gz -o all; asaman stress -s demo-1.0.tar.gz --vary cpu-count", "1 of 1 wheel is reproducible")
    project.run("python3 -m zipfile -e all/*.whl site")
    return project.at("site")


def test_files_of_an_extension_compile_at_the_same_time(project):
    script = (
        "import os, setuptools\nos.chmod('tools/gcc', 0o755)\nos.environ['CC'] = os.path.abspath('tools/gcc')\n"
        "setuptools.setup(name='demo', version='1.0', packages=[], ext_modules=[setuptools.Extension('one', ['one.c', 'value.c'])])\n"
    )
    sources = {"one.c": MODULE.replace("NAME", "one"), "value.c": "int value(void) { return 1; }"}
    write_sdist(project, sources | {"setup.py": script, "tools/gcc": MEETING_COMPILER}).run("asaman build -s demo-1.0.tar.gz", "built")


def test_script_that_relies_on_the_order_of_its_compilers_gets_that_order(project):
    names = ["one", "broken", "two", "changed", "generated", "generated_again"]
    sources = {f"{name}.c": MODULE.replace("NAME", name) for name in names} | {"broken.c": "#error broken"}
    sources |= {"shared.c": "int value(void) { return NUMBER; }", "included.c": '#include "number.h"\nint value(void) { return NUMBER; }'}
    site = build_on_all_processors_and_on_one(write_sdist(project, sources | {"setup.py": DIFFICULT_SCRIPT}))

    code = "import one, two, changed, generated as a, generated_again as b, order; print([m.value for m in (one, two, changed, a, b)], order.names)"
    site.run(["python3", "-c", code], f"[1, 2, 7, 9, 15] {names}")


@pytest.mark.heavy
def test_extensions_that_share_a_source_keep_their_own_macros(project):
    extensions = "[Extension(name, [name + '.c', 'shared.c'], define_macros=[('NUMBER', str(len(name)))]) for name in ('a', 'bb', 'ccc')]"
    sources = {f"{name}.c": MODULE.replace("NAME", name) for name in ("a", "bb", "ccc")} | {"shared.c": "int value(void) { return NUMBER; }"}
    script = f"from setuptools import Extension, setup\nsetup(name='demo', version='1.0', ext_modules={extensions})"
    site = build_on_all_processors_and_on_one(write_sdist(project, sources | {"setup.py": script}))

    site.run("python3 -c 'import a, bb, ccc; print(a.value, bb.value, ccc.value)'", "1 2 3")


def test_script_that_depends_on_the_results_of_its_compilers_sees_those(project):
    script = """
import itertools, os, setuptools, subprocess, sys
if "bdist_wheel" not in sys.argv:
    setuptools.setup(name="demo", version="1.0", packages=[])
    sys.exit()
def compile(name, *options):
    return subprocess.call(["gcc", *options, "-c", name + ".c", "-o", name + ".o"])
header = open("fast.h", "w")
compile("first")
if os.path.exists("first.o"):
    print("#define FAST", file=header, flush=True)
assert compile("second") == 0 and b"is_fast" in open("second.o", "rb").read()
assert next(size for size in itertools.count() if compile("probe", f"-DSIZE={size}")) == 4
setuptools.setup(name="demo", version="1.0", packages=[])
"""
    sources = {"first.c": "int first;", "second.c": '#include "fast.h"\n#ifdef FAST\nint is_fast;\n#endif\n'}
    sources["probe.c"] = "char probe[sizeof(int) > SIZE ? 1 : -1];"
    write_sdist(project, sources | {"setup.py": script}).run("asaman build -s demo-1.0.tar.gz", "built")


@pytest.mark.conda
@pytest.mark.parametrize("kind", ["cythonize", pytest.param("build_ext", marks=pytest.mark.heavy)])
def test_each_cython_module_gets_a_fresh_process_with_the_options_of_the_script(project, kind):
    script = (
        "import os, Cython.Compiler.Options\nfrom setuptools import Extension, setup\nos.environ['CFLAGS'] = '-O0'\n"
        "Cython.Compiler.Options.docstrings = False\n"
        "import Cython.Compiler.Main as main\nplain = main.run_pipeline\n"
        "def run_once(*arguments):\n    main.run_pipeline = None\n    return plain(*arguments)\nmain.run_pipeline = run_once\n"
        f"{CYTHON_SCRIPTS[kind]}\nsetup(name='demo', version='1.0', ext_modules=modules)\n"
    )
    sources = {f"{name}.pyx": f'def name():\n    "A docstring."\n    return "{name}"\n' for name in ("one", "two")}
    write_sdist(project, sources | {"setup.py": script}, ["setuptools", "cython==3.1.4"])
    project.run(f"{BUILD_HERMETICALLY}; python3 -m zipfile -e wheels/*.whl site")

    project.at("site").run("python3 -c 'import one, two; print(one.name(), two.name(), two.name.__doc__)'", "one two None")


@pytest.mark.conda
def test_error_of_a_cython_module_reaches_the_script_after_all_others_are_translated(project):
    script = (
        "import os\nfrom Cython.Build import cythonize\nfrom Cython.Compiler.Errors import CompileError\nfrom setuptools import setup\n"
        "try:\n    cythonize('*.pyx')\nexcept CompileError:\n    assert all(os.path.exists(name + '.c') for name in 'xyz')\n"
        "    setup(name='demo', version='1.0', py_modules=['fallback'])\n"
    )
    sources = {"setup.py": script, "bad.pyx": "def", "x.pyx": "", "y.pyx": "", "z.pyx": "", "fallback.py": ""}
    write_sdist(project, sources, ["setuptools", "cython==3.1.4"])
    project.run(f"{BUILD_HERMETICALLY}; python3 -m zipfile -l wheels/*.whl", "fallback.py")
