"""Hermetic wheels work, and are fit to ship."""

import hashlib
import json
import re

import pytest
from harness.index import Index
from harness.packages import file_hashes, make_wheel, read_archive
from hermetic.hermetic_projects import HERMETIC, LOAD, shell_sdist

pytestmark = pytest.mark.x86_64
HARDENED = """
#if defined __AVX__ || !defined __SSE4_2__ || _FORTIFY_SOURCE != 2 || !__SSP_STRONG__
#error
#endif
#include <yaml.h>
#include <zlib.h>
int starts(void) { z_stream stream = {0}; return inflateInit(&stream) == Z_OK && inflateEnd(&stream) == Z_OK; }
int major(void) { return *yaml_get_version_string(); }
"""
WRAPPED = b"an archive for Meson"


def wrap(server, name, content):
    addresses = f"source_url = {server.root}/gone\nsource_fallback_url = {server.root}/{name}"
    text = f"[wrap-file]\n{addresses}\nsource_filename = {name}.zip\nsource_hash = {hashlib.sha256(content).hexdigest()}\n"
    return {f"subprojects/{name}.wrap": text}


def names_in(archive):
    return "\n".join(read_archive(archive))


@pytest.fixture(scope="module")
def built(workspace, shared):
    """A build of five packages has failed for three. The file `log` has what it printed."""
    built = workspace.at("built", XDG_CACHE_HOME=shared.conda_cache)
    script = "echo 'void _start(void) {}' | cc -static -nostdlib -xc - -o out/good/static\n"
    script += "python -c 'import sysconfig; print(sysconfig.get_config_var(\"CFLAGS\"))' > out/good/flags\n"
    script += "cc -O2 -march=native -shared -fPIC -I/usr/include/zlib-ng a.c -o out/good/libown.so -lyaml -lz-ng -Wl,--no-as-needed -lreadline"
    built.write(shell_sdist("Good.One", script, {"a.c": HARDENED, "out/good/__init__.py": LOAD.format("__path__[0] + '/libown.so'")}))
    built.write(shell_sdist("opens", "", {"a.c": "#include <yaml.h>", "out/opens/__init__.py": LOAD.format("__path__[0] + '/libyaml-0.so.2'")}))
    built.write(shell_sdist("borrows", "", {"out/borrows.py": LOAD.format("'libssl.so.3'")}))
    script = "mkdir -p out/embeds-1.0.data/scripts; cc a.c -o out/embeds-1.0.data/scripts/server -lpython3.11"
    built.write(shell_sdist("embeds", script, {"a.c": "#include <yaml.h>\nvoid Py_Initialize(void); int main(void) { Py_Initialize(); }"}))
    with Index() as server:
        server.files["part"] = WRAPPED
        wraps = wrap(server, "part", WRAPPED) | wrap(server, "spare", b"an archive that no server has")
        built.write(shell_sdist("wraps", "cp -r subprojects/packagecache out", {"meson.build": ""} | wraps))
        pins = "".join(f"./{file} --hash=sha256:{digest}\n" for file, digest in sorted(file_hashes(built, "*.tar.gz").items()))
        imports = "".join(f"[packages.{name}]\nimports = ['{name}']\n" for name in ("borrows", "opens"))
        built.write({"requirements.txt": pins, "asaman.toml": "[packages.good-one]\nbuild-tag = '7'\nlibraries = ['zlib-ng']\n" + imports})
        yield built.write({"log": built.run(f"asaman build {HERMETIC}", code=1)})


def test_only_wheels_that_load_are_handed_out_with_true_and_normal_names(built):
    assert re.fullmatch(r"good_one-1.0-7-py3-none-many\S+ wraps\S+", " ".join(sorted(file_hashes(built / "wheels"))))
    causes = "  cause: the built wheel does not load\n  cause: import borrows does not find the library libssl"
    assert f"error: cannot build borrows 1.0\n{causes}" in built.read("log"), "Python's own OpenSSL counted"
    assert re.search("error: cannot build embeds.*(\n  cause: .*)+embeds Python", built.read("log"))


def test_a_library_under_the_gpl_is_named(built):
    assert re.search(r"under the GPL\n  readline \S+ \(GPL[^,]*\n", built.read("log"))


def test_a_header_brings_its_library_which_the_wheel_lists_with_its_licence(built):
    good = built.find_one("wheels/good_one-*.whl")
    assert "licenses/bundled/yaml/" in names_in(good)
    bill = next(json.loads(content) for name, content in read_archive(good).items() if "/sboms/" in name)
    yaml = next(one for one in bill["components"] if one["name"] == "yaml")
    assert re.fullmatch(r"pkg:conda/yaml@[\d.]+\?channel=conda-forge", yaml["purl"])
    assert "MIT" in str(yaml["licenses"])


def test_extensions_are_optimized_like_published_ones_and_can_use_zlib_ng(built):
    good = built.find_one("wheels/good_one-*.whl")
    assert set(re.findall(rb"-O\d", read_archive(good)["good/flags"])) == {b"-O3"}
    assert b"zng_inflateEnd" in read_archive(good)["good/libown.so"]
    assert "licenses/bundled/zlib-ng/" in names_in(good)


@pytest.mark.heavy
def test_a_wide_blas_has_its_usual_name_and_each_missing_library_gets_a_hint_that_helps(shared, project, asaman):
    project.env["XDG_CACHE_HOME"] = shared.conda_cache
    code = 'char *openblas_get_config64_(void); int is_wide(void) { return !!__builtin_strstr(openblas_get_config64_(), "USE64BITINT"); }'
    files = {"a.c": code, "out/maths/__init__.py": LOAD.format("__path__[0] + '/libown.so'") + "; assert library.is_wide()"}
    offered = shell_sdist("asaman_maths", "cc -shared -fPIC a.c -o out/maths/libown.so -lopenblas64 -Wl,--no-as-needed -lfreetype", files)
    bundled = {f"maths.libs/lib{name}-1a2b3c4d.so.1": "" for name in ("scipy_openblas64_", "brotlidec", "yaml", "other")}
    offered |= make_wheel("asaman_maths", "1.0", {"maths/__init__.py": ""} | bundled)
    project.write({"asaman.toml": "[packages.asaman-maths]\nlibraries = ['openblas-ilp64', 'freetype', 'yaml']\n"})
    hints = [
        r"cause: conda-forge's FreeType.*\n.*: libbrotlidec\nhint: .*--only-binary",
        r"cause: they were available, but.*\n.*: libyaml\nhint: .*--only-binary",
        r"cause: they were not available.*\n.*: libother\nhint: .*\n  \[packages.asaman-maths\]\n  libraries = ",
    ]
    with Index() as server:
        project.write({"requirements.txt": server.publish(offered)})
        log = asaman(f"build {HERMETIC} --extra-index-url {server.url}", *map(re.compile, hints))
    assert "scipy_openblas" not in log
    assert "not tried" not in log and "could not confirm" not in log


def test_meson_gets_the_archives_that_can_be_had(built):
    assert "part.zip" in names_in(built.find_one("wheels/wraps-*.whl"))
    assert "failed to download and lock the Meson subproject spare.zip" in built.read("log")


@pytest.mark.heavy
def test_the_advice_gives_wheels_that_work_and_a_lock_that_takes_no_other_archive(built, project, asaman):
    project.env = built.env
    project.run(f"cp -r {built}/. .")
    advice = dict(re.findall(r"into the wheel, add to asaman.toml.*\n +\[packages.(\w+)\]\n +(.*)", built.read("log")))
    settings = built.read("asaman.toml").replace("['borrows']", "[]")
    project.write({"asaman.toml": f"{settings}{advice['opens']}\n[packages.embeds]\nsystem-libraries = ['libpython3*']\n"})
    project.run("asaman lock; asaman build", "embeds Python (libpython3.11", code=1)
    opens = project.find_one("wheels/opens-*.whl")
    assert "licenses/bundled/yaml/" in names_in(opens)
    installed = project.at("installed").write(read_archive(built.find_one("wheels/good_one-*.whl")) | read_archive(opens))
    installed.run(["/usr/bin/python3", "-c", "import good, opens; assert good.library.major() == 48 and good.library.starts()"])
    asaman("verify wheels/opens-*.whl wheels/wraps-*.whl --strict")

    project.write({"requirements.build.toml": project.read("requirements.build.toml").replace('"part.zip ', '"other.zip ')})
    asaman("build", "no .wrap file that names", code=1)


@pytest.mark.heavy
def test_a_first_sync_fixes_c_code_and_a_terminal_breaks_no_word(shared, project):
    project.env["XDG_CACHE_HOME"] = shared.conda_cache
    # No scan finds this header. It also brings conda's iconv.h, whose functions need their library.
    code = "#if 1\n#include <libxml/parser.h>\n#endif\n#include <iconv.h>\n"
    code += 'int works(void) { return getpid() && iconv_open("UTF-8", "ASCII") != (iconv_t)-1; }'
    files = {"a.c": code, "out/old/__init__.py": LOAD.format("__path__[0] + '/libold.so'")}
    offered = shell_sdist("old", "cc $CPPFLAGS $CFLAGS $LDFLAGS -shared -fPIC a.c -o out/old/libold.so", files)
    offered |= shell_sdist("broken", "false", {}) | make_wheel("broken", "1.0", {"broken.py": "", "broken.abi3.so": "no library"})
    project.write({"requirements.txt": "old==1.0\nbroken==1.0\n"}).at("a-folder-with-a-long-name").write(offered)
    typed = "stty cols 80 rows 24; asaman sync --python 3.11 --no-hash --find-links a-folder-with-a-long-name"
    screen = project.at(TERM="xterm").run(["script", "-qec", typed, "/dev/null"], "reading requirements.txt", "old 1.0: trying again", code=1)
    lines = re.split(r"[\r\n]", re.sub(r"\x1b\[[0-9;?]*[A-Za-z]", "\r", screen))
    assert not [line for line in lines if len(line) > 80 and " " in line[8:].strip()]
    hint = next(number for number, line in enumerate(lines) if line.endswith("to use the published wheel instead, run:"))
    command = "\n".join(filter(None, lines[hint + 1 :]))
    project.run(command, "broken 1.0: the published wheel does not load", "wheel: broken-1.0-py3-none-any.whl")
    assert re.findall(r"-I\S+libxml2|-fpermissive|-liconv", project.read("asaman.toml")) == ["-I/usr/include/libxml2", "-fpermissive", "-liconv"]
    project.run([".venv/bin/python", "-c", "import old; assert old.library.works()"])
