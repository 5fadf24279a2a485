"""Builds the Java program and a run-time image around it, as part of building the wheel.

An sdist needs only a JDK 25 or later: its folder `java` holds the libraries and the generated sources.
The bytes of the image depend on these, on the program and on the JDK. A checkout also needs Maven, to make that folder.
With a JDK that cannot link an image, the wheel holds the program's jars, and is for all systems.
"""

import atexit
import json
import os
import re
import shutil
import subprocess
import sys
import sysconfig
import tempfile
import zipfile
from pathlib import Path
from platform import machine

from hatchling.builders.hooks.plugin.interface import BuildHookInterface

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(__file__))

import wheel_parts
from asaman.java import OLDEST as OLDEST_JDK
from asaman.java import tool
from asaman.launcher import MODULE, CannotStart, jvm
from asaman.messages import Hint, Message
from build_tools import CLASS_LIST

OPENJDK_LICENCE = "GPL-2.0-only WITH Classpath-exception-2.0"

# What libraries look up by reflection or load only where it is there is not required.
REQUIRES = ["java.logging", "java.naming", "java.net.http", "java.sql", "java.xml"]
REQUIRES += ["jdk.httpserver", "jdk.management", "jdk.net", "jdk.unsupported"]
REQUIRES_IF_THERE = ["java.desktop", "jdk.jfr"]
ADDED = ["jdk.crypto.ec"] + (["jdk.crypto.mscapi"] if os.name == "nt" else [])

# Trust is what the machine has at run time.
CERTIFICATES = "/java.base/lib/security/cacerts"

# What every Linux with glibc has, by PEP 600.
GLIBC = re.compile(r"(ld-linux.*|lib(c|dl|m|pthread|rt))\.so\.\d+$")
GLIBC_VERSION = re.compile(r"GLIBC_2\.(\d+)")

# Machine code for other systems, and for what the program does in Java; descriptions that are of single jars.
# SQLite has no Java of its own, and Helidon and JLine read their descriptions when they start.
PROCESSOR = {"amd64": "x86_64", "arm64": "aarch64"}.get(machine().lower(), machine())
SQLITE = "org/sqlite/native/%s/%s/" % ({"win32": "Windows", "darwin": "Mac"}.get(sys.platform, "Linux"), PROCESSOR)
LEFT_OUT = re.compile(r"META-INF/(?!services/|helidon/|jline/providers/)|module-info\.class$|(?!%s).*\.(so|dll|dylib|jnilib|proto)$" % SQLITE)
JOINED = "META-INF/helidon/manifest"
VERSIONED = re.compile(r"META-INF/versions/(\d+)/(.+)")
LICENCE = re.compile(r"(META-INF/)?(LICENSE|NOTICE|COPYING)[^/]*$", re.IGNORECASE)
SERVICE = "META-INF/services/"


def write(path, content):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_bytes(content)


def wanted_services(jars, javap, work):
    """The services that libraries look for, whether or not anybody provides them."""
    described = []
    for jar in jars:
        with zipfile.ZipFile(jar) as archive:
            described.append(work / "described" / jar.stem / "module-info.class")
            write(described[-1], archive.read("module-info.class"))
    return set(re.findall(r"^ *uses (\S+);", subprocess.check_output([javap, *described], text=True), re.MULTILINE))


def unpack(jar, classes, services, legal):
    """Adds what a jar gives to Java 25, the newest of its versions of each class, and its licence."""
    with zipfile.ZipFile(jar) as archive:
        members = []
        for name in archive.namelist():
            versioned = VERSIONED.match(name)
            version, target = (int(versioned.group(1)), versioned.group(2)) if versioned else (0, name)
            if version <= OLDEST_JDK and not target.endswith("/"):
                members.append((version, target, name))
        for _, target, name in sorted(members):
            content = archive.read(name)
            if target.startswith(SERVICE):
                lines = (line.partition("#")[0].strip() for line in content.decode().splitlines())
                services.setdefault(target[len(SERVICE):], []).extend(filter(None, lines))
            elif LICENCE.match(target):
                write(legal / jar.stem / Path(target).name, content)
            elif target == JOINED and (classes / target).exists():
                write(classes / target, (classes / target).read_bytes() + content)
            elif not LEFT_OUT.match(target):
                write(classes / target, content)


def module(classes, services, wanted):
    """One module of program and libraries: jlink takes no automatic ones, which some libraries are."""
    lines = ["requires %s;" % name for name in REQUIRES]
    lines += ["requires static %s;" % name for name in REQUIRES_IF_THERE]
    for service, providers in sorted(services.items()):
        if (classes / (service.replace(".", "/") + ".class")).exists():
            lines.append("uses %s;" % service)
            lines.append("provides %s with %s;" % (service, ", ".join(providers).replace("$", ".")))
    lines += ["uses %s;" % service for service in sorted(wanted - set(services))]
    return "open module %s {\n  %s\n}\n" % (MODULE, "\n  ".join(lines))


def platform(image):
    """The platform's tag: a manylinux one (PEP 600) if nothing but glibc is needed from the system."""
    if sys.platform == "darwin":  # Python's own tag may say universal2
        return "macosx_11_0_" + machine()
    from elftools.elf.elffile import ELFFile

    tag = re.sub(r"[^a-z0-9]", "_", sysconfig.get_platform().lower())
    binaries = [path for path in image.rglob("*") if path.is_file() and path.open("rb").read(4) == b"\x7fELF"]
    own = {path.name for path in binaries}
    newest = 0
    for path in binaries:
        with path.open("rb") as file:
            elf = ELFFile(file)
            for entry in elf.get_section_by_name(".dynamic").iter_tags("DT_NEEDED"):
                if entry.needed not in own and not GLIBC.match(entry.needed):
                    return tag
            for _, versions in elf.get_section_by_name(".gnu.version_r").iter_versions():
                for version in versions:
                    known = GLIBC_VERSION.match(version.name)
                    newest = max(newest, int(known.group(1)) if known else 0)
    return tag.replace("linux_", "manylinux_2_%d_" % newest, 1) if newest else tag


class RunTime(BuildHookInterface):
    PLUGIN_NAME = "custom"

    def initialize(self, version, build_data):
        if version == "editable":
            hint = Hint("run `./asaman` in the checkout, or install without `--editable`")
            raise SystemExit(Message("asaman does not support editable installs of itself", hint).format())
        try:
            if os.environ.get("ASAMAN_BUILT_PROGRAM"):  # ./package has the jars already
                self.add_jars(Path(os.environ["ASAMAN_BUILT_PROGRAM"]), build_data)
            else:
                self.build(build_data)
        except CannotStart as error:
            raise SystemExit(str(error))

    def add_jars(self, app, build_data):
        for jar in sorted(app.rglob("*.jar")):
            build_data["force_include"][str(jar)] = "asaman/program/" + jar.relative_to(app).as_posix()

    def add_sbom(self, file: Path, build_data: dict) -> None:
        # The hatchling of Python 3.9 and older knows no such files.
        build_data.get("sbom_files", []).append(str(file))

    def build(self, build_data):
        root = folder = Path(self.root)
        if not (root / "java/asaman.cdx.json").is_file():
            # Nothing is written into a checkout. The folder is removed when the build ends, even if it fails.
            folder = Path(tempfile.mkdtemp(prefix="asaman-build-")).resolve()
            atexit.register(shutil.rmtree, folder, ignore_errors=True)
            wheel_parts.collect(root, folder)
        java = folder / "java"
        if self.target_name == "sdist":
            build_data["force_include"][str(java)] = "java"
            return
        work = folder / "build/run-time"
        shutil.rmtree(work, ignore_errors=True)
        work.mkdir(parents=True)
        home = wheel_parts.TOOLS.jdk()
        if not wheel_parts.can_link(home):
            self.add_jars(wheel_parts.portable_program(home, root, java, work, self.metadata.version), build_data)
            self.add_sbom(java / "asaman.cdx.json", build_data)
            return
        image = self.link(home, root, java, work)
        # Hatchling has no public way to set a field for one wheel; pyproject.toml pins its version.
        self.metadata.core._license_expression = "%s AND %s" % (self.metadata.core.license_expression, OPENJDK_LICENCE)
        build_data["pure_python"] = False
        build_data["tag"] = "py3-none-" + platform(image)
        build_data["shared_data"][str(image)] = "lib/asaman"
        if os.name != "nt":
            del self.metadata.core.scripts["asaman"]
            build_data["shared_scripts"][str(root / "src/python/asaman.sh")] = "asaman"
        self.add_sbom(self.list_parts(java, work, image), build_data)

    def list_parts(self, java, work, image):
        """What the wheel is made of: the libraries as Maven lists them, and the Java."""
        parts = json.loads((java / "asaman.cdx.json").read_text(encoding="utf-8"))
        version = re.search(r'^JAVA_VERSION="([^"]+)', (image / "release").read_text(encoding="utf-8"), re.MULTILINE).group(1)
        parts["components"].append(
            {"type": "framework", "bom-ref": "openjdk", "name": "openjdk", "version": version, "purl": "pkg:generic/openjdk@" + version}
        )
        listed = work / "asaman.cdx.json"
        listed.write_text(json.dumps(parts, indent=1), encoding="utf-8")
        return listed

    def link(self, home, root, java, work):
        """An image of program, libraries and the parts of the JDK that they need."""
        classes, image = work / "classes", work / "image"
        wheel_parts.copy_resources(root, classes, self.metadata.version)
        services = {}
        jars = sorted((java / "lib").glob("*.jar"))
        for jar in jars:
            unpack(jar, classes, services, work / "legal")
        wanted = wanted_services([jar for jar in jars if jar.name.startswith("helidon")], tool(home, "javap"), work)
        (work / "module-info.java").write_text(module(classes, services, wanted))
        wheel_parts.compile_program(home, root, java, classes, [classes])
        wheel_parts.javac(home, classes, "--patch-module", "%s=%s" % (MODULE, classes), work / "module-info.java")
        wheel_parts.run(
            *(tool(home, "jlink"), "-J-XX:TieredStopAtLevel=1"),
            *("--module-path", classes, "--add-modules", ",".join([MODULE, *ADDED])),
            *("--exclude-files", CERTIFICATES),
            *("--no-header-files", "--no-man-pages", "--compress", "zip-0", "--output", image),
        )
        shutil.copytree(work / "legal", image / "legal" / MODULE)
        self.archive_classes(classes, image, work)
        return image

    def archive_classes(self, classes, image, work):
        """The classes as the JVM has them in memory, in the place where it looks, so that it starts sooner.

        Equal lists give equal archives. So this one holds what a plain start loads, which is always
        the same, and what ClassDataSharingListGenerator lists. What was resolved of each class (`@cp`) changes from run to run, and is left out.
        """
        wheel_parts.run(*jvm(image, None, "-Xshare:off", "-XX:DumpLoadedClassList=%s" % (work / "loaded")), "--help")
        loaded = (work / "loaded").read_text().splitlines()
        listed = {line.partition(" id: ")[0] for line in loaded if not line.startswith(("#", "@cp"))}
        wheel_parts.run(*jvm(image, None, main=CLASS_LIST), work / "more", classes)
        listed.update((work / "more").read_text().splitlines())
        (work / "archived").write_text("\n".join(sorted(listed)) + "\n")
        # A garbage collection drops Java's cached lambdas by their age, so a slow machine would write another archive.
        no_collection = ("-Xms2g", "-Xmn1800m", "-XX:MetaspaceSize=1g")
        wheel_parts.run(*jvm(image, None, *no_collection, "-Xshare:dump", "-XX:SharedClassListFile=%s" % (work / "archived")))
