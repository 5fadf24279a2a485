"""Tests asaman's warnings about compiler flags and bundled C libraries, and the fixes that the warnings suggest."""

import hashlib
import io
import json
import re
import tarfile

import pytest
from harness.packages import read_archive
from harness.project import Project
from hermetic.hermetic_projects import LOAD_LIBRARY, make_shell_script_sdist

pytestmark = [pytest.mark.x86_64, pytest.mark.conda, pytest.mark.heavy]
SYNC = "asaman sync --no-install --no-hash --python 3.11"
COMPILE_SCRIPT = "set -x; cc ${{CFLAGS--O2}} -fPIC -c a.c -o a.o; cc -shared a.o -o out/demo/libown.so {}"


def write_c_library_project(project: Project, code: str, options: str, settings: str) -> None:
    files = {"a.c": code, "out/demo/__init__.py": LOAD_LIBRARY.format("__path__[0] + '/libown.so'")}
    project.write(make_shell_script_sdist("demo", COMPILE_SCRIPT.format(options), files))
    project.write({"requirements.txt": "./demo-1.0.tar.gz\n", "asaman.toml": f"[packages.demo]\n{settings}\n"})


def apply_suggested_setting(project: Project, log: str, key: str) -> None:
    """Copies the value that the log suggests for `key` into the [packages.demo] table of asaman.toml."""
    (line,) = re.findall(rf"(?m)^  ({key} = .*)", log)
    settings = re.sub(rf"(?m)^{key} = .*\n", "", project.read("asaman.toml"))
    project.write({"asaman.toml": settings.replace("[packages.demo]\n", f"[packages.demo]\n{line}\n")})


def evaluate_with_wheel_c_library(project: Project, expression: str) -> str:
    """Evaluates `expression` in the system Python and returns the result as text. In it, `library` is the C library of the built wheel."""
    installed = project.at("installed").write(read_archive(project.find_one("wheels/demo-*.whl")))
    return installed.run(["/usr/bin/python3", "-c", f"from demo import library; print({expression})"]).strip()


def test_suggested_settings_fix_warnings_about_openssl_and_unoptimized_code(project: Project) -> None:
    code = "#include <openssl/crypto.h>\nint version(void) { return OpenSSL_version_num(); }\n"
    code += "#ifdef __OPTIMIZE__\nint optimized;\n#endif\n"
    write_c_library_project(project, code, "-lcrypto", 'libraries = ["openssl"]\nenvironment = { CFLAGS = "-g" }')

    log = project.run(SYNC, "demo: OpenSSL ignores your system's crypto policy", "compiled without optimization")
    assert evaluate_with_wheel_c_library(project, "hasattr(library, 'optimized')") == "False"
    assert "OpenSSL" not in project.run(SYNC, "1 kept")

    apply_suggested_setting(project, log, "environment")
    apply_suggested_setting(project, log, "system-libraries")
    assert not re.search("OpenSSL|optimization", project.run(SYNC))
    expression = "hasattr(library, 'optimized'), library.version() == __import__('ssl').OPENSSL_VERSION_NUMBER"
    assert evaluate_with_wheel_c_library(project, expression) == "True True"


def test_gpl_warning_suggests_setting_that_avoids_gpl_library(project: Project) -> None:
    code = "int archive_version_number(void); int version(void) { return archive_version_number(); }"
    write_c_library_project(project, code, "-larchive", 'libraries = ["libarchive=*=gpl*", "yaml"]\nsystem-libraries = []')

    log = project.run(SYNC, "under the GPL", 'libraries = ["yaml", "libarchive=*=lgpl*"]')
    assert "OpenSSL" not in log, "the empty list chose to bundle it"
    apply_suggested_setting(project, log, "libraries")
    assert "under the GPL" not in project.run(SYNC)
    assert int(evaluate_with_wheel_c_library(project, "library.version()")) >= 3_000_000


def test_upgrade_replaces_library_withdrawn_from_conda_channel(project: Project) -> None:
    """A local mirror simulates conda-forge withdrawing the locked libyaml. The mirror first lists no libyaml, then only a newer one."""
    code = "char *yaml_get_version_string(void); int version(void) { return *yaml_get_version_string(); }"
    write_c_library_project(project, code, "-lyaml", 'libraries = ["yaml"]')
    project.run(f"{SYNC}; asaman bundle requirements.txt -o bundle.tar")
    contents = {hashlib.sha256(content).hexdigest(): content for content in read_archive(project / "bundle.tar").values()}
    pins = re.findall(r'"(linux-64|noarch)/((\S+)-([^-]+)-([^-]+)\.(?:conda|tar\.bz2)) (\d+) sha256:(\w+)"', project.read("requirements.build.toml"))
    python_dependencies = sorted({pin[2] for pin in pins} - {"python", "yaml"})
    records: dict[str, dict[str, object]] = {"linux-64": {}, "noarch": {}}

    def add_to_repodata(subdir: str, file: str, name: str, version: str, build: str, size: int | str, digest: str) -> None:
        records[subdir][file] = {"name": name, "version": version, "build": build, "build_number": 0, "subdir": subdir,
                                 "size": int(size), "sha256": digest, "depends": python_dependencies if name == "python" else []}
        for folder, packages in records.items():
            project.write({f"mirror/{folder}/repodata.json": json.dumps({"info": {"subdir": folder}, "packages": packages})})

    for pin in pins:
        project.write({f"mirror/{pin[0]}/{pin[1]}": contents[pin[-1]]})
        if pin[2] != "yaml":
            add_to_repodata(*pin)
    upgrade_command = f"{SYNC} --toolchain-mirror {project / 'mirror'} --upgrade yaml"
    project.run(upgrade_command, "conda-forge has withdrawn the locked build of yaml", "1 kept")

    project.write({"new.c": 'char *yaml_get_version_string(void) { return "9"; }'})
    project.run("gcc -shared -fPIC -nostdlib -Wl,-soname,libyaml.so new.c -o libyaml.so")
    paths = {"paths": [{"_path": "lib/libyaml.so"}]}
    files = {"lib/libyaml.so": (project / "libyaml.so").read_bytes(), "info/paths.json": json.dumps(paths).encode(),
             "info/index.json": json.dumps({"name": "yaml", "version": "99"}).encode()}
    buffer = io.BytesIO()
    with tarfile.open(fileobj=buffer, mode="w:bz2") as archive:
        for path, content in files.items():
            member = tarfile.TarInfo(path)
            member.size = len(content)
            archive.addfile(member, io.BytesIO(content))
    package = buffer.getvalue()
    project.write({"mirror/linux-64/yaml-99-0.tar.bz2": package})
    add_to_repodata("linux-64", "yaml-99-0.tar.bz2", "yaml", "99", "0", len(package), hashlib.sha256(package).hexdigest())
    project.run(upgrade_command, re.compile(r"yaml \S+ -> 99"))
    assert evaluate_with_wheel_c_library(project, "chr(library.version())") == "9"
