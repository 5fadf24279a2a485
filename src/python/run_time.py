"""Builds the Java program and a run-time image around it, as part of building the wheel.

An sdist needs only a JDK 25 or later: its folder `java` holds the libraries and the generated sources.
The bytes of the image depend on these, on the program and on the JDK. A checkout also needs Maven, to make that folder.
"""

import atexit
import json
import os
import re
import shutil
import subprocess
import sysconfig
import tempfile
import zipfile
from pathlib import Path

from hatchling.builders.hooks.plugin.interface import BuildHookInterface

OLDEST_JDK = 25
MODULE = "org.asaman"
MAIN = "org.asaman.apps.cli.Main"

CLASS_LIST = "org.asaman.apps.cli.ArchivedClasses"

# What libraries look up by reflection or load only where it is there is not required.
REQUIRES = ["java.logging", "java.naming", "java.net.http", "java.sql", "java.xml", "jdk.httpserver", "jdk.management", "jdk.unsupported"]
REQUIRES_IF_THERE = ["java.desktop", "jdk.jfr"]
ADDED = ["jdk.crypto.ec", "jdk.net"]

# Trust is what the machine has at run time.
CERTIFICATES = "/java.base/lib/security/cacerts"

# A fixed bound for the heap: with one derived from a very large memory the class archive would not be used. Most runs end
# before the optimising compiler has earned its own time, so that it waits for what is ten times as hot as usual.
OPTIONS = [
    "-XX:+UseSerialGC",
    "-Xms48m",
    "-Xmx2g",
    "-XX:Tier4InvocationThreshold=50000",
    "-XX:Tier4MinInvocationThreshold=6000",
    "-XX:Tier4CompileThreshold=150000",
    "-XX:Tier4BackEdgeThreshold=400000",
    "-XX:-UsePerfData",
    "-Xlog:disable",
    "-Djava.util.logging.config.file=/dev/null",
    "--enable-native-access=" + MODULE,
    "--sun-misc-unsafe-memory-access=allow",
    "-Dstdout.encoding=UTF-8",
    "-Dstderr.encoding=UTF-8",
]

# What every Linux with glibc has, by PEP 600.
GLIBC = re.compile(r"(ld-linux.*|lib(c|dl|m|pthread|rt))\.so\.\d+$")
GLIBC_VERSION = re.compile(r"GLIBC_2\.(\d+)")

# Machine code for other systems, and for what the program does in Java; descriptions that are of single jars.
# SQLite has no Java of its own, and Helidon and JLine read their descriptions when they start.
LEFT_OUT = re.compile(
    r"META-INF/(?!services/|helidon/|jline/providers/)|module-info\.class$|(?!org/sqlite/native/Linux/%s/).*\.(so|dll|dylib|jnilib|proto)$" % os.uname().machine
)
JOINED = "META-INF/helidon/manifest"
VERSIONED = re.compile(r"META-INF/versions/(\d+)/(.+)")
LICENCE = re.compile(r"(META-INF/)?(LICENSE|NOTICE|COPYING)[^/]*$", re.IGNORECASE)
SERVICE = "META-INF/services/"


def jdk():
    """The home of the first JDK that is new enough: JAVA_HOME, PATH, the usual folders."""
    on_path = shutil.which("javac")
    candidates = [os.environ.get("JAVA_HOME"), on_path and Path(on_path).resolve().parent.parent]
    for parent in ("/usr/lib/jvm", "/usr/lib64/jvm", "/Library/Java/JavaVirtualMachines"):
        if os.path.isdir(parent):
            candidates += [Path(parent, name) for name in sorted(os.listdir(parent))]
    for home in candidates:
        for home in filter(None, (home, home and Path(home, "Contents/Home"))):
            release = Path(home, "release")
            if release.is_file() and shutil.which("javac", path=str(Path(home, "bin"))):
                version = re.search(r'^JAVA_VERSION="(\d+)', release.read_text(encoding="utf-8"), re.MULTILINE)
                if version and int(version.group(1)) >= OLDEST_JDK:
                    return Path(home)
    raise SystemExit("asaman is built with a JDK %d or later; install one or set JAVA_HOME" % OLDEST_JDK)


def collect_parts(root: Path, folder: Path) -> Path:
    """Makes `folder/java` from a checkout, and returns the home of the JDK."""
    ended = subprocess.run(["sh", str(root / "tools/java-parts.sh"), str(folder)], stdout=subprocess.PIPE)
    if ended.returncode != 0:
        raise SystemExit(ended.returncode)  # the script has printed why
    return Path(os.fsdecode(ended.stdout.rstrip(b"\n")))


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
            raise SystemExit("asaman's own wheel has no editable form; use ./asaman of the checkout")
        if os.environ.get("ASAMAN_WITHOUT_PROGRAM"):
            return  # the wheel for all other systems, where asaman.backend must not be in the way
        root = Path(self.root)
        folder, home = root, None
        if not (root / "java/asaman.cdx.json").is_file():
            # Nothing is written into a checkout. The folder is removed when the build ends, even if it fails.
            folder = Path(tempfile.mkdtemp(prefix="asaman-build-")).resolve()
            atexit.register(shutil.rmtree, folder, ignore_errors=True)
            home = collect_parts(root, folder)
        java = folder / "java"
        if self.target_name == "sdist":
            build_data["force_include"][str(java)] = "java"
            return
        work = folder / "build/run-time"
        shutil.rmtree(work, ignore_errors=True)
        work.mkdir(parents=True)
        image = self.link(home or jdk(), root, java, work)
        build_data["pure_python"] = False
        build_data["tag"] = "py3-none-" + platform(image)
        build_data["shared_data"][str(image)] = "lib/asaman"
        build_data["sbom_files"].append(str(self.list_parts(java, work, image)))
        for name in ("asaman", "asaman-generate"):
            script = shutil.copy(root / "src/python/asaman.sh", work / name)
            build_data["shared_scripts"][str(script)] = name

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

    def run(self, *command):
        environment = dict(os.environ, LC_ALL="C.UTF-8")
        for name in ("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"):
            environment.pop(name, None)
        subprocess.run([str(word) for word in command], check=True, env=environment, stdout=subprocess.DEVNULL)

    def link(self, home, root, java, work):
        """An image of program, libraries and the parts of the JDK that they need."""
        classes, image = work / "classes", work / "image"
        shutil.copytree(root / "src/main/resources", classes)
        properties = classes / "org/asaman/apps/cli/version.properties"
        properties.write_text("version=%s\n" % self.metadata.version)
        services = {}
        jars = sorted((java / "lib").glob("*.jar"))
        for jar in jars:
            unpack(jar, classes, services, work / "legal")
        wanted = wanted_services([jar for jar in jars if jar.name.startswith("helidon")], home / "bin/javap", work)
        (work / "module-info.java").write_text(module(classes, services, wanted))
        sources = [*(java / "sources").rglob("*.java"), *(root / "src/main/java").rglob("*.java")]
        (work / "sources").write_text("\n".join('"%s"' % path for path in sorted(sources)))
        javac = [home / "bin/javac", "-J-XX:TieredStopAtLevel=1", "-nowarn", "-Xlint:none", "-XDstringConcat=inline", "-proc:none", "--release", OLDEST_JDK, "-d", classes]
        self.run(*javac, "-cp", classes, "@%s" % (work / "sources"))
        self.run(*javac, "--patch-module", "%s=%s" % (MODULE, classes), work / "module-info.java")
        self.run(
            *(home / "bin/jlink", "-J-XX:TieredStopAtLevel=1"),
            *("--module-path", classes, "--add-modules", ",".join([MODULE, *ADDED])),
            *("--add-options", " ".join(OPTIONS), "--exclude-files", CERTIFICATES),
            *("--no-header-files", "--no-man-pages", "--compress", "zip-0", "--output", image),
        )
        shutil.copytree(work / "legal", image / "legal" / MODULE)
        for name in ("short-runs.options", "short-runs.directives"):
            shutil.copy(classes / name, image)
        self.archive_classes(classes, image, work)
        return image

    def archive_classes(self, classes, image, work):
        """The classes as the JVM has them in memory, in the place where it looks: a start takes half the time.

        Equal lists give equal archives. So this one holds what a plain start loads, which is always
        the same, and what ArchivedClasses lists. What was resolved of each class (`@cp`) changes from run to run, and is left out.
        """
        java = [image / "bin/java", "-Xshare:off", "-XX:DumpLoadedClassList=%s" % (work / "loaded"), "-m", MODULE + "/" + MAIN]
        self.run(*java, "--help")
        loaded = (work / "loaded").read_text().splitlines()
        listed = {line.partition(" id: ")[0] for line in loaded if not line.startswith(("#", "@cp"))}
        self.run(image / "bin/java", "-m", MODULE + "/" + CLASS_LIST, work / "more", classes)
        listed.update((work / "more").read_text().splitlines())
        (work / "archived").write_text("\n".join(sorted(listed)) + "\n")
        self.run(image / "bin/java", "-Xshare:dump", "-XX:SharedClassListFile=%s" % (work / "archived"), "-m", MODULE + "/" + MAIN)
