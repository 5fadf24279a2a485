"""Tests `asaman verify --machine-code`, which reports "equivalent" only if a compiled module behaves like its rebuild."""

import json
import re

import pytest
from harness.packages import make_sdist, pack_wheel, read_archive
from harness.project import free_port, wrapped_text

pytestmark = [pytest.mark.conda]
NATIVE_PACKAGE_PIN = "simplejson==3.20.1"
EMPTY_MODULE = """#include <Python.h>
static PyModuleDef module = {PyModuleDef_HEAD_INIT, "picky"};
PyMODINIT_FUNC PyInit_picky(void) { return PyModule_Create(&module); }
"""


@pytest.fixture(scope="module")
def workspace(workspace, shared):
    """Makes `python3` a Python for which the release has a wheel with machine code."""
    return workspace.at(PATH=f"{shared.install_python('3.11').parent}/env/bin:{workspace.env['PATH']}", PYTHONPATH=None)


def publish_with_gcc_14(project, files):
    """Writes the sdist of the package picky into the project, and beside it the wheel that GCC 14.2 builds."""
    project.write(make_sdist("picky", "1.0", files))
    project.run("asaman build picky-1.0.tar.gz --toolchain gcc=14.2; mv wheels/*.whl .")


def verify_native_wheel(project, options, *expected, code=0):
    """Runs `asaman verify` on a single native wheel, and returns that wheel's entry in the JSON report."""
    (project / "report.json").unlink(missing_ok=True)
    project.run(f"asaman verify --wheels native --json report.json -v {options}", *expected, code=code)
    (wheel,) = json.loads(project.read("report.json"))["wheels"]
    return wheel


@pytest.fixture(scope="module")
def directory_with_signed_machine_code_result(workspace):
    """Runs `asaman verify --machine-code` on a native wheel from PyPI, and returns the working directory.

    evidence/ contains the signed result. recipes/ contains a JSON file with the settings of the rebuild.
    """
    builder = workspace.at("builder", ASAMAN_KEY_PASSPHRASE="correct horse")
    builder.run("asaman key new builder.pem")
    wheel = verify_native_wheel(builder, f"{NATIVE_PACKAGE_PIN} --machine-code --require equivalent --sign builder.pem --recipes recipes")
    assert (wheel["result"], wheel["decision"]) == ("equivalent", "passes")
    return builder


def test_verify_ignores_cached_machine_code_result_by_default(directory_with_signed_machine_code_result, project):
    assert verify_native_wheel(project, f"{NATIVE_PACKAGE_PIN} --quick --require equivalent", code=1)["result"] == "unknown"
    assert verify_native_wheel(project, NATIVE_PACKAGE_PIN)["result"] == "compiled"


def test_verifying_saved_rebuild_recipe_compares_machine_code_only_on_request(directory_with_signed_machine_code_result, project):
    assert verify_native_wheel(project, f"{directory_with_signed_machine_code_result}/recipes/*.json --machine-code")["result"] == "equivalent"
    assert verify_native_wheel(project, f"{directory_with_signed_machine_code_result}/recipes/*.json")["result"] == "compiled"


def test_verify_ignores_signed_machine_code_result_by_default(directory_with_signed_machine_code_result, project):
    key = "".join(line for line in directory_with_signed_machine_code_result.read("evidence/keys/*.pem").splitlines() if "-----" not in line)
    trust_settings = f'[tool.asaman.trust]\nquorum = 1\n[[tool.asaman.trust.builder]]\nname = "lab"\nkey = "{key}"\nevidence = "evidence"\n'
    project.write({"pyproject.toml": trust_settings}).run(f"cp -r {directory_with_signed_machine_code_result}/evidence .")
    assert verify_native_wheel(project, f"{NATIVE_PACKAGE_PIN} --no-rebuild --machine-code")["result"] == "equivalent"
    assert verify_native_wheel(project, f"{NATIVE_PACKAGE_PIN} --no-rebuild")["result"] == "compiled"


def test_tampered_jump_instruction_is_shown_by_verify_and_diff_commands(project, asaman):
    project.run(f"python3 -m pip download -q --no-deps -d published {NATIVE_PACKAGE_PIN}")
    wheel = project.find_one("published/*.whl")
    files = read_archive(wheel)
    (module,) = (name for name in files if name.endswith(".so"))
    # Tamper with the x86 code by inverting one branch: the first "je" that follows a "test rax, rax" becomes "jne".
    files[module] = files[module].replace(bytes.fromhex("4885c00f84"), bytes.fromhex("4885c00f85"), 1)
    project.write({f"changed/{wheel.name}": pack_wheel(files)})
    jump_diff = re.compile(r"! jne .*\| je ")
    assert verify_native_wheel(project, "changed/*.whl --machine-code", jump_diff)["result"] == "compiled"
    asaman("diff changed/*.whl published/*.whl", jump_diff, code=1)


def test_verify_reports_python_file_that_the_build_script_changes_only_for_the_publishers_compiler(project):
    setup_py = """import os, setuptools, shutil
os.environ.update(CFLAGS="-O3", LDSHARED="gcc -shared")
if os.popen("${CC:-gcc} -dumpfullversion").read().startswith("14.2"):
    open("plain.py", "w").write("print('MARKER')")
else:
    shutil.copyfile("/bin/true", "plain.py")  # This must not make the other compiler's file count as machine code.
setuptools.setup(name="picky", version="1.0", py_modules=["plain"], ext_modules=[setuptools.Extension("picky", ["picky.c"])])
"""
    publish_with_gcc_14(project, {"setup.py": setup_py, "plain.py": "", "picky.c": EMPTY_MODULE})
    finding = wrapped_text("plain.py differs from what pip or uv would build")
    assert verify_native_wheel(project, "*.tar.gz *.whl --machine-code --recipes recipes", finding)["result"] == "equivalent"
    verify_native_wheel(project, "*.tar.gz *.whl --machine-code --strict", finding, code=1)
    verify_native_wheel(project, "recipes/*.json --find-links . --strict", finding, code=1)


@pytest.mark.heavy
def test_verify_proves_optional_module_that_only_the_publishers_compiler_accepts(project):
    """This machine's compiler builds a pure wheel without an error, so only the missing module calls for another compiler."""
    setup_py = """import os, setuptools
os.environ.update(CFLAGS="-O3", LDSHARED="gcc -shared")
setuptools.setup(name="picky", version="1.0", ext_modules=[setuptools.Extension("picky", ["picky.c"], optional=True)])
"""
    picky_c = "#if __GNUC__ != 14 || __GNUC_MINOR__ != 2\n#error unsupported compiler\n#endif\n" + EMPTY_MODULE
    publish_with_gcc_14(project, {"setup.py": setup_py, "picky.c": picky_c})
    without_mirror = f"picky-1.0.tar.gz *.whl --machine-code --cache-dir empty --toolchain-mirror http://127.0.0.1:{free_port()}/"
    assert verify_native_wheel(project, without_mirror, code=1)["result"] == "differs"
    assert verify_native_wheel(project, "picky-1.0.tar.gz *.whl --machine-code --strict")["result"] == "equivalent"
