"""Tests that an x86-64 machine can cross-compile wheels for Arm and verify them."""

import json
import re

import pytest
from harness.cross_projects import BOTH_PLATFORMS, OUTPUT_ON_ARM, cross_built_project, format_requirements, project_files
from harness.packages import file_hashes, make_sdist, make_wheel, pack_wheel, read_archive, sha256

pytestmark = [pytest.mark.x86_64, pytest.mark.slow, pytest.mark.conda]
ARM_WHEEL = "wheels/fast-*aarch64.whl"


@pytest.fixture
def project_synced_for_x86_and_arm(project, shared):
    project.run(f"cp -r {cross_built_project(shared)}/. .")


def test_sync_for_two_platforms_builds_only_native_packages_twice(project_synced_for_x86_and_arm, project, asaman):
    assert "4 wheels for Python 3.11 on linux-x86_64 and linux-aarch64: 4 built" in project.read("first-sync.log")
    assert 'platform = ["linux-x86_64", "linux-aarch64"]' in project.read("asaman.toml")
    assert "platform=linux-aarch64,builder=linux-x86_64" in project.read("requirements.build.toml")
    asaman("sync --locked", "4 kept\ninstalled and verified in .venv")
    project.run(".venv/bin/python -c 'import fast, plain; print(fast.text); import armonly'", "x86_64 x86_64 linux-x86_64 1 1,", "armonly", code=1)


def test_sync_with_unusable_platform_fails_without_changing_files(project_synced_for_x86_and_arm, project, asaman):
    original_state = project.read("asaman.toml"), file_hashes(project / "wheels")
    asaman("sync --platform linux-aarch64", "pass `--no-install`", "asaman sync --platform linux-x86_64 --platform linux-aarch64", code=2)
    asaman("sync --only-binary plain:linux-arm64", "unsupported platform 'linux-arm64'", code=2)
    assert (project.read("asaman.toml"), file_hashes(project / "wheels")) == original_state


def test_cross_compiled_wheel_contains_hardened_aarch64_binaries(project_synced_for_x86_and_arm, project):
    installed = project.at("../installed").write(read_archive(project.find_one(ARM_WHEEL)))
    assert b"aarch64 aarch64 linux-aarch64 0 0\0" in installed.find_one("fast.cpython-311-aarch64-linux-gnu.so").read_bytes()
    assert installed.find_one("fast-1.0.dist-info/licenses/bundled/yaml/*").stat().st_size
    installed.run("readelf -W --dyn-syms fast.*.so", "__stack_chk_fail", "__sprintf_chk")
    # Segments must be aligned to 64 KiB, which is the page size of some Arm kernels.
    assert set(re.findall(r"LOAD .* (0x\w+)\n", installed.run("readelf -hlW fast.*.so fast.libs/libyaml*", "AArch64"))) == {"0x10000"}


@pytest.mark.heavy
def test_adding_arm_platform_does_not_change_x86_64_wheel(project_synced_for_x86_and_arm, project, asaman):
    original_hashes = file_hashes(project / "wheels", "fast*x86_64.whl")
    project.run("rm -r wheels requirements.build.toml verified-requirements.txt")
    asaman("sync --platform linux-x86_64 --no-install", "2 wheels for Python 3.11: ")
    assert file_hashes(project / "wheels", "fast*.whl") == original_hashes
    asaman(f"sync {BOTH_PLATFORMS} --no-install", "platform linux-x86_64 -> linux-x86_64, linux-aarch64", "2 kept")


def test_verify_rejects_tampered_arm_wheel_even_if_recorded_hashes_match(project_synced_for_x86_and_arm, project, asaman):
    asaman("verify wheels", "4 of 4 wheels match")
    wheel = project.find_one(ARM_WHEEL)
    original_hash, members = sha256(wheel), read_archive(wheel)
    wheel.write_bytes(pack_wheel(members | {"marker.py": "print('marker')\n"}))
    for name in "verified-requirements.txt", f"wheels/{wheel.name}.build.json":
        project.write({name: project.read(name).replace(original_hash, sha256(wheel))})
    asaman("verify wheels", "marker.py", code=1)


def test_build_rejects_lock_that_pins_unneeded_arm_library(project_synced_for_x86_and_arm, project, asaman):
    lock = project.read("requirements.build.toml")
    start, _, end = lock.rpartition('    "linux-aarch64/yaml-')
    gmp_pin = re.search(r'    "linux-64/gmp-.*\n', lock)[0].replace("linux-64", "linux-aarch64")
    project.write({"requirements.build.toml": f'{start}{gmp_pin}    "linux-aarch64/yaml-{end}'})
    asaman("build --platform linux-aarch64 -o other", "no requirement or setting needs conda-forge's gmp:linux-aarch64", code=1)


def test_sync_rejects_x86_program_included_in_arm_wheel(project_synced_for_x86_and_arm, project, asaman):
    project.write({"asaman.toml": project.read("asaman.toml") + '[packages.fast]\ninclude = { "bin/bzip2" = "fast_tools/bzip2" }\n'})
    asaman("sync --platform linux-aarch64 --no-install", "fast_tools/bzip2 was compiled for x86", code=1)


@pytest.mark.heavy
def test_build_from_offline_bundle_reproduces_arm_wheel_in_landlock_sandbox(project_synced_for_x86_and_arm, project, asaman):
    asaman("bundle --platform linux-aarch64")
    asaman("build --platform linux-aarch64 --bundle bundle.tar --sandbox landlock --cache-dir ../empty -o other --json report.json")
    assert file_hashes(project / "other", "fast*.whl") == file_hashes(project / "wheels", "fast*aarch64.whl")
    assert json.loads(project.read("report.json"))["wheels"][0]["load"] == {"status": "loads", "reason": "", "imported": ["fast"]}


@pytest.mark.heavy
@pytest.mark.parametrize(("setup", "cause"), [
    ("import os; os.environ.update(CC='x86_64-conda-linux-gnu-gcc', LDSHARED='x86_64-conda-linux-gnu-gcc -shared')\n"
     "open('fast.c', 'w').write('int value;')", "was compiled for x86"),
    ("open('fast.c', 'w').write('int absent(void); int PyInit_fast(void) { return absent(); }')", "has the undefined symbol absent"),
    ("open('fast.c', 'a').write('#include <immintrin.h>')", "the build failed"),
], ids=["x86-code", "no-load", "x86-source"])
def test_failed_cross_compilation_reports_its_cause(project, asaman, setup, cause):
    setup += "\nfrom setuptools import Extension, setup\nsetup(ext_modules=[Extension('fast', ['fast.c'], define_macros=[('SEEN', '0')])])"
    source = make_sdist("fast", "1.0", project_files("fast", setup))
    project.write(source | {"requirements.txt": format_requirements(source)})
    asaman("sync --platform linux-aarch64 --python 3.11 --no-install", "(cross-compiling for linux-aarch64)", cause, code=1)
    assert not list(project.path.glob("wheels/*.whl"))


@pytest.mark.heavy
def test_failed_arm_build_suggests_using_published_wheel_for_arm_only(project, asaman):
    setup = "import platform, setuptools, subprocess\nassert 'x86_64' in (platform.machine(), subprocess.getoutput('uname -m'))\n"
    setup += "setuptools.setup(py_modules=['picky'], has_ext_modules=lambda: True)"
    links = project.at("links").write(make_sdist("picky", "1.0", project_files("picky", setup) | {"picky.py": ""}))
    pure_wheel = project.at("../plain").write(make_wheel("picky", "1.0", {"picky.py": ""})).find_one("*.whl")
    arm_members = {path: text.replace(b"none-any", b"none-manylinux_2_17_aarch64") for path, text in read_archive(pure_wheel).items()}
    links.write({"picky-1.0-py3-none-manylinux_2_17_aarch64.whl": pack_wheel(arm_members)})
    project.write({"requirements.txt": "-f links\npicky==1.0" + "".join(f" --hash=sha256:{digest}" for digest in file_hashes(links, "*").values())})

    output = asaman(f"sync {BOTH_PLATFORMS} --python 3.11", code=1)
    assert output.count("--only-binary picky:linux-aarch64") == 1
    command = output.splitlines()[-1]
    project.run(command, "1 downloaded", "not built from source: picky")
    assert 'only-binary = ["picky:linux-aarch64"]' in project.read("asaman.toml")
    assert json.loads(project.read("wheels/*x86_64.whl.build.json"))["inputs"]["name"] == "picky"
    asaman("verify wheels", "1 of 1 wheel matches", "published wheels: 1 of 1 wheel traced")


@pytest.mark.heavy
def test_verify_reproduces_package_published_with_x86_and_arm_wheels(project, asaman):
    project.at("fast").write(project_files("asaman-cross-demo") | {"MANIFEST.in": "include fast.c\n"}).commit()
    asaman(f"build fast --release {BOTH_PLATFORMS} --python 3.11 -o dist")
    project.run("mkdir published; cp dist/*.whl dist/*.tar.gz published")
    asaman("verify dist --require match", "2 of 2 wheels match")
    asaman("verify published/*aarch64.whl --find-links published --require match --strict")
    assert OUTPUT_ON_ARM.partition(",")[0].encode() in b"".join(read_archive(project.find_one("dist/*aarch64.whl")).values())
