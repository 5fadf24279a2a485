"""Tests that wheels built with `--hermetic` are importable, optimized and hardened, and list the C libraries they contain."""

import hashlib
import json
import re

import pytest
from harness.index import Index
from harness.packages import file_hashes, make_wheel, read_archive
from hermetic.hermetic_projects import HERMETIC_OPTIONS, LOAD_LIBRARY, make_shell_script_sdist

pytestmark = pytest.mark.x86_64
HARDENING_CHECK_SOURCE = """
#if defined __AVX__ || !defined __SSE4_2__ || _FORTIFY_SOURCE != 2 || !__SSP_STRONG__
#error
#endif
#include <yaml.h>
#include <zlib.h>
int starts(void) { z_stream stream = {0}; return inflateInit(&stream) == Z_OK && inflateEnd(&stream) == Z_OK; }
int major(void) { return *yaml_get_version_string(); }
"""
SUBPROJECT_ARCHIVE = b"an archive for Meson"


def make_meson_wrap_file(server, name, content):
    """Returns a Meson .wrap file whose primary URL is dead and whose fallback URL is /NAME on the server."""
    urls = f"source_url = {server.root}/gone\nsource_fallback_url = {server.root}/{name}"
    text = f"[wrap-file]\n{urls}\nsource_filename = {name}.zip\nsource_hash = {hashlib.sha256(content).hexdigest()}\n"
    return {f"subprojects/{name}.wrap": text}


def list_archive_members(archive):
    """Returns the member names of the archive, one per line."""
    return "\n".join(read_archive(archive))


@pytest.fixture(scope="module")
def partly_failed_build(workspace, shared):
    """Runs `asaman build` on five packages, and returns the project directory. Three builds fail. The file `log` contains the output."""
    build_dir = workspace.at("built", XDG_CACHE_HOME=shared.conda_cache)
    script = "echo 'void _start(void) {}' | cc -static -nostdlib -xc - -o out/good/static\n"
    script += "python -c 'import sysconfig; print(sysconfig.get_config_var(\"CFLAGS\"))' > out/good/flags\n"
    script += "cc -O2 -march=native -shared -fPIC -I/usr/include/zlib-ng a.c -o out/good/libown.so -lyaml -lz-ng -Wl,--no-as-needed -lreadline"
    build_dir.write(make_shell_script_sdist("Good.One", script,
                                     {"a.c": HARDENING_CHECK_SOURCE, "out/good/__init__.py": LOAD_LIBRARY.format("__path__[0] + '/libown.so'")}))
    build_dir.write(
        make_shell_script_sdist("opens", "",
                                {"a.c": "#include <yaml.h>", "out/opens/__init__.py": LOAD_LIBRARY.format("__path__[0] + '/libyaml-0.so.2'")})
    )
    build_dir.write(make_shell_script_sdist("borrows", "", {"out/borrows.py": LOAD_LIBRARY.format("'libssl.so.3'")}))
    script = "mkdir -p out/embeds-1.0.data/scripts; cc a.c -o out/embeds-1.0.data/scripts/server -lpython3.11"
    build_dir.write(make_shell_script_sdist("embeds", script,
                                            {"a.c": "#include <yaml.h>\nvoid Py_Initialize(void); int main(void) { Py_Initialize(); }"}))
    with Index() as server:
        server.files["part"] = SUBPROJECT_ARCHIVE
        wraps = make_meson_wrap_file(server, "part", SUBPROJECT_ARCHIVE) | make_meson_wrap_file(server, "spare", b"an archive that no server has")
        build_dir.write(make_shell_script_sdist("wraps", "cp -r subprojects/packagecache out", {"meson.build": ""} | wraps))
        pins = "".join(f"./{file} --hash=sha256:{digest}\n" for file, digest in sorted(file_hashes(build_dir, "*.tar.gz").items()))
        imports = "".join(f"[packages.{name}]\nimports = ['{name}']\n" for name in ("borrows", "opens"))
        build_dir.write({"requirements.txt": pins, "asaman.toml": "[packages.good-one]\nbuild-tag = '7'\nlibraries = ['zlib-ng']\n" + imports})
        yield build_dir.write({"log": build_dir.run(f"asaman build {HERMETIC_OPTIONS}", code=1)})


def test_build_rejects_wheels_that_fail_to_load(partly_failed_build):
    assert re.fullmatch(r"good_one-1.0-7-py3-none-many\S+ wraps\S+", " ".join(sorted(file_hashes(partly_failed_build / "wheels"))))
    causes = "  cause: the built wheel does not load\n  cause: import borrows does not find the library libssl"
    assert f"error: cannot build borrows 1.0\n{causes}" in partly_failed_build.read("log"), "Python's own OpenSSL counted"
    assert re.search("error: cannot build embeds.*(\n  cause: .*)+embeds Python", partly_failed_build.read("log"))


def test_build_warns_about_gpl_library_copied_into_wheel(partly_failed_build):
    assert re.search(r"under the GPL\n  readline \S+ \(GPL[^,]*\n", partly_failed_build.read("log"))


def test_wheel_sbom_lists_c_library_detected_from_include_directive(partly_failed_build):
    good_wheel = partly_failed_build.find_one("wheels/good_one-*.whl")
    assert "licenses/bundled/yaml/" in list_archive_members(good_wheel)
    sbom = next(json.loads(content) for name, content in read_archive(good_wheel).items() if "/sboms/" in name)
    yaml = next(component for component in sbom["components"] if component["name"] == "yaml")
    assert re.fullmatch(r"pkg:conda/yaml@[\d.]+\?channel=conda-forge", yaml["purl"])
    assert "MIT" in str(yaml["licenses"])


def test_build_environment_provides_o3_optimization_flag_and_zlib_ng_library(partly_failed_build):
    good_wheel = partly_failed_build.find_one("wheels/good_one-*.whl")
    assert set(re.findall(rb"-O\d", read_archive(good_wheel)["good/flags"])) == {b"-O3"}
    assert b"zng_inflateEnd" in read_archive(good_wheel)["good/libown.so"]
    assert "licenses/bundled/zlib-ng/" in list_archive_members(good_wheel)


@pytest.mark.heavy
def test_build_explains_why_wheel_has_fewer_c_libraries_than_published_wheel(shared, project, asaman):
    project.env["XDG_CACHE_HOME"] = shared.conda_cache
    code = 'char *openblas_get_config64_(void); int is_wide(void) { return !!__builtin_strstr(openblas_get_config64_(), "USE64BITINT"); }'
    files = {"a.c": code, "out/maths/__init__.py": LOAD_LIBRARY.format("__path__[0] + '/libown.so'") + "; assert library.is_wide()"}
    distributions = make_shell_script_sdist(
        "asaman_maths", "cc -shared -fPIC a.c -o out/maths/libown.so -lopenblas64 -Wl,--no-as-needed -lfreetype", files
    )
    bundled = {f"maths.libs/lib{name}-1a2b3c4d.so.1": "" for name in ("scipy_openblas64_", "brotlidec", "yaml", "geos")}
    distributions |= make_wheel("asaman_maths", "1.0", {"maths/__init__.py": ""} | bundled)
    project.write({"asaman.toml": "[packages.asaman-maths]\nlibraries = ['openblas-ilp64', 'freetype', 'yaml']\n"})
    hints = [
        r"cause: conda-forge's FreeType.*\n.*: libbrotlidec\nhint: .*--only-binary",
        r"cause: they were available, but.*\n.*: libyaml\nhint: .*--only-binary",
        r"cause: they were not available.*\n.*: libgeos\nhint: .*\n  \[packages.asaman-maths\]\n  libraries = \[.*yaml.*geos",
    ]
    with Index() as server:
        project.write({"requirements.txt": server.publish(distributions)})
        log = asaman(f"build {HERMETIC_OPTIONS} --extra-index-url {server.url}", *map(re.compile, hints))
    assert not re.search(r"1\.0: lib.*openblas", log)
    assert "not tried" not in log and "could not confirm" not in log


def test_build_downloads_meson_subproject_archives_or_reports_failure(partly_failed_build):
    assert "part.zip" in list_archive_members(partly_failed_build.find_one("wheels/wraps-*.whl"))
    assert "failed to download and lock the Meson subproject spare.zip" in partly_failed_build.read("log")


def test_suggested_setting_adds_missing_shared_library_to_wheel(partly_failed_build, project, asaman):
    project.env = partly_failed_build.env
    project.run(f"cp -r {partly_failed_build}/. .")
    suggested_settings = dict(re.findall(r"into the wheel, add to asaman.toml.*\n +\[packages.(\w+)\]\n +(.*)", partly_failed_build.read("log")))
    settings = partly_failed_build.read("asaman.toml").replace("['borrows']", "[]")
    project.write({"asaman.toml": f"{settings}{suggested_settings['opens']}\n[packages.embeds]\nsystem-libraries = ['libpython3*']\n"})
    project.run("asaman lock; asaman build", "embeds Python (libpython3.11", code=1)
    opens_wheel = project.find_one("wheels/opens-*.whl")
    assert "licenses/bundled/yaml/" in list_archive_members(opens_wheel)
    installed = project.at("installed").write(read_archive(partly_failed_build.find_one("wheels/good_one-*.whl")) | read_archive(opens_wheel))
    installed.run(["/usr/bin/python3", "-c", "import good, opens; assert good.library.major() == 48 and good.library.starts()"])
    asaman("verify wheels/opens-*.whl wheels/wraps-*.whl --strict")

    project.write({"requirements.build.toml": project.read("requirements.build.toml").replace('"part.zip ', '"other.zip ')})
    asaman("build", "no .wrap file that names", code=1)


@pytest.mark.heavy
def test_first_sync_adds_missing_compiler_flags_and_retries_build(shared, project):
    project.env["XDG_CACHE_HOME"] = shared.conda_cache
    # This C code builds only after sync adds three flags: -I for libxml2 (asaman's header scan misses this include),
    # -liconv for conda's iconv.h (installed with libxml2), and -fpermissive for the undeclared getpid().
    code = "#if 1\n#include <libxml/parser.h>\n#endif\n#include <iconv.h>\n"
    code += 'int works(void) { return getpid() && iconv_open("UTF-8", "ASCII") != (iconv_t)-1; }'
    files = {"a.c": code, "out/old/__init__.py": LOAD_LIBRARY.format("__path__[0] + '/libold.so'")}
    distributions = make_shell_script_sdist("old", "cc $CPPFLAGS $CFLAGS $LDFLAGS -shared -fPIC a.c -o out/old/libold.so", files)
    broken_files = {"broken/__init__.py": "import broken.fast\n", "broken/fast.abi3.so": "no library"}
    distributions |= make_shell_script_sdist("broken", "false", broken_files) | make_wheel("broken", "1.0", broken_files)
    project.write({"requirements.txt": "old==1.0\nbroken==1.0\n"}).at("a-folder-with-a-long-name").write(distributions)
    sync_command = "stty cols 80 rows 24; asaman sync --python 3.11 --no-hash --find-links a-folder-with-a-long-name"
    screen = project.at(TERM="xterm").run(["script", "-qec", sync_command, "/dev/null"], "reading requirements.txt", "old 1.0: trying again", code=1)
    lines = re.split(r"[\r\n]", re.sub(r"\x1b\[[0-9;?]*[A-Za-z]", "\r", screen))
    assert not [line for line in lines if len(line) > 80 and " " in line[8:].strip()]
    hint_index = next(number for number, line in enumerate(lines) if line.endswith("to use the published wheel instead, run:"))
    command = "\n".join(filter(None, lines[hint_index + 1 :]))
    project.run(command, "broken 1.0: the published wheel does not load", "wheel: broken-1.0-py3-none-any.whl")
    assert re.findall(r"-I\S+libxml2|-fpermissive|-liconv", project.read("asaman.toml")) == ["-I/usr/include/libxml2", "-fpermissive", "-liconv"]
    project.run([".venv/bin/python", "-c", "import old; assert old.library.works()"])
