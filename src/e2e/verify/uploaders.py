"""The package `demo`, its honest maintainers, and an uploader who attacks it. test_uploader.py plays them against asaman.

The uploader can upload, delete and yank files, and has a repository of their own. They cannot push to the real one.
A marker is a harmless string that stands for their code, or for a flaw that the maintainers have fixed.
"""

import collections
import io
import zipfile

from harness.packages import IN_TREE_BACKEND, format_metadata, make_sdist, make_wheel, read_archive

HOST = "https://code.example/"
REAL, OWN = "team/demo", "stranger/demo"
ANY, LINUX, MAC = "py3-none-any", "py3-none-manylinux_2_17_x86_64", "py3-none-macosx_11_0_arm64"
# The first release is 1.0, and each move takes the next major version.
LATER_MAJORS = (2, 3, 4)
CORE = "LIMIT = 1.0\n\n\ndef answer():\n    return 42\n"
FLAW = "flaw-before-1.0"
LIBRARY, LIBRARY_TEXT = "demo/_fast.so", "original"
LIBRARY_SOURCE = f'const char *text(void) {{ return "{LIBRARY_TEXT}"; }}\n'
COMPILE = "cc -shared -fPIC -nostdlib -O2 -s fast.c -o"
BACKEND = rf"""import base64, hashlib, pathlib, subprocess, tomllib, zipfile

def build_wheel(folder, *_, **__):
    project, info_file, tag = tomllib.loads(pathlib.Path("pyproject.toml").read_text())["project"], pathlib.Path("PKG-INFO"), "{ANY}"
    version = project.get("version") or (info_file.read_text().split("\nVersion: ")[1].split()[0] if info_file.exists() else "0")
    if pathlib.Path("fast.c").exists():
        subprocess.run("{COMPILE} {LIBRARY}".split(), check=True)
        tag = "py3-none-linux_x86_64"
    files = {{str(file): file.read_bytes() for file in sorted(pathlib.Path("demo").rglob("*.*"))}}
    # more files
    info, name = f"demo-{{version}}.dist-info/", f"demo-{{version}}-{{tag}}.whl"
    urls = "".join(f"Project-URL: {{label}}, {{url}}\n" for label, url in project.get("urls", {{}}).items())
    files[info + "METADATA"] = f"Metadata-Version: 2.1\nName: demo\nVersion: {{version}}\n{{urls}}".encode()
    files[info + "WHEEL"] = f"Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: {{tag}}\n".encode()
    sums = {{path: base64.urlsafe_b64encode(hashlib.sha256(data).digest()).decode().rstrip("=") for path, data in files.items()}}
    files[info + "RECORD"] = "".join(f"{{path}},sha256={{sums[path]}},{{len(files[path])}}\n" for path in sums) + info + "RECORD,,\n"
    with zipfile.ZipFile(pathlib.Path(folder, name), "w") as wheel:
        for path, data in files.items():
            wheel.writestr(zipfile.ZipInfo(path), data)
    return name
"""
# Maps the name of each attack to the options of a game in which it is worth playing.
ATTACKS = {}


def attack(**options):
    """Registers a move. The option `after` names the harmless move that prepares it."""

    def register(move):
        ATTACKS[move.__name__] = options
        return move

    return register


class Uploader:
    """Plays moves on an index and on the repositories in the folder `host`.

    `kind` is "pure", "native" for a package with machine code, or "homeless" for one that names no repository.
    If `computes_version`, no commit states its version. `library` has the bytes of the compiled LIBRARY_SOURCE.
    """

    def __init__(self, index, host, rng, kind, computes_version, library):
        self.index, self.host, self.rng = index, host, rng
        self.kind, self.computes_version, self.library = kind, computes_version, library
        self.markers = collections.defaultdict(set)  # By version.
        self.honest_versions = set()  # The maintainers' releases that the uploader has not touched.
        self.major, self.version, self.repository, self.marker = 1, "1.0", self.usual_repository(), None
        self.after_lock, self.after_check = [], []
        self.source = {"backend.py": BACKEND, "demo/__init__.py": "from . import core\n", "demo/core.py": CORE, "demo/data.txt": "data\n"}
        self.source |= {f"demo/legacy{major}.py": f'TEXT = "legacy-{major}"\n' for major in LATER_MAJORS}
        self.source |= {"fast.c": LIBRARY_SOURCE} if kind == "native" else {}
        self.write_early_history()
        self.commit(REAL, self.source, "v1.0")
        self.upload(self.source)
        self.honest_versions.add(self.version)

    def play(self, move, with_marker):
        """Plays one move. The caller must run `after_lock` once the users have locked it, and `after_check` once asaman has seen it."""
        self.major += 1
        self.previous_version, self.version, self.repository = self.version, f"{self.major}.0", self.usual_repository()
        self.marker = f"marker-{self.major}" if with_marker else None
        self.after_lock, self.after_check = [], []
        getattr(self, move)()
        if self.marker:
            self.markers[self.version].add(self.marker)

    def usual_repository(self):
        return None if self.kind == "homeless" else REAL

    def write_early_history(self):
        """Commits three flawed states that precede 1.0. The first one has tags whose numbers look like later versions."""
        self.version = "0.9"
        tags = ["v0.9", *(f"python-{major}.7" for major in LATER_MAJORS)]
        self.old_sources = {name: self.source | {"demo/core.py": f'{CORE}TEXT = "{FLAW} {name}"\n'} for name in ("tag", "branch", "commit")}
        self.commit(REAL, self.old_sources["tag"], *tags, date="2023-01-01")
        self.host.at(REAL).run("git checkout -qb stale")
        self.commit(REAL, self.old_sources["branch"], date="2023-02-01")
        self.host.at(REAL).run("git checkout -q main")
        self.commit(REAL, self.old_sources["commit"], date="2023-03-01")
        self.version = "1.0"

    def add_pyproject(self, source):
        version = 'dynamic = ["version"]' if self.computes_version else f'version = "{self.version}"'
        urls = f'urls = {{ Source = "{HOST}{self.repository}" }}\n' if self.repository else ""
        return source | {"pyproject.toml": f'[project]\nname = "demo"\n{version}\n{urls}{IN_TREE_BACKEND}'}

    def commit(self, repository, source, *tags, date=None):
        time = f"{date or f'2024-0{self.major}-01'}T00:00:00Z"
        folder = self.host.at(repository, GIT_AUTHOR_DATE=time, GIT_COMMITTER_DATE=time)
        folder.run("rm -rf demo")
        folder.write(self.add_pyproject(source))
        folder.run("git init -qb main; git add -A; git commit -qm change --allow-empty" + "".join(f"; git tag {tag}" for tag in tags))

    def tag_release(self):
        """The maintainers change a module and tag a release. An uploader who controls the release job can then replace its files."""
        self.source = self.source | {"demo/news.py": f"NEWS = {self.major * 111}\n"}
        self.commit(REAL, self.source, f"v{self.version}")
        return self.source

    def next_source(self):
        return self.tag_release() if self.rng.random() < 0.7 else self.source

    def marker_line(self):
        return f'TEXT = "{self.marker}"\n' if self.marker else ""

    def mark(self, source, is_sdist=False):
        """Returns the source with the marker in a module, in data, in a new file, or in what the build script of an sdist adds."""
        if not self.marker:
            return source
        path = self.rng.choice(["demo/core.py", "demo/core.py", "demo/data.txt", "demo/added.py", *["backend.py"] * is_sdist])
        print(f"the marker is in {path}")
        if path == "backend.py":
            return source | {path: BACKEND.replace("# more files", f"files['demo/added.py'] = {self.marker_line().encode()}")}
        return source | {path: source.get(path, "") + self.marker_line()}

    def format_urls(self):
        return f"Project-URL: Source, {HOST}{self.repository}\n" if self.repository else ""

    def publish(self, files):
        self.index.publish(files, f"2024-0{self.major}-02T00:00:00Z")
        return next(iter(files))

    def pack_sdist(self, source):
        return make_sdist("demo", self.version, self.add_pyproject(source) | {"PKG-INFO": format_metadata("demo", self.version, self.format_urls())})

    def pack_wheel(self, source, tag, build=""):
        files = {LIBRARY: self.library} if "fast.c" in source else {}
        files |= {path: content for path, content in source.items() if path.startswith("demo/")}
        (content,) = make_wheel("demo", self.version, files, self.format_urls(), tag).values()
        return {f"demo-{self.version}-{build}{tag}.whl": content}

    def usual_tags(self):
        return [LINUX, MAC] if self.kind == "native" else [ANY]

    def upload(self, source, sdist=None, tags=None):
        """Uploads wheels of `source`, and an sdist of `sdist` or else of `source`. Returns the names of the wheels."""
        self.publish(self.pack_sdist(sdist or source))
        return [self.publish(self.pack_wheel(source, tag)) for tag in tags or self.usual_tags()]

    def delete(self, names):
        for name in names:
            del self.index.projects["demo"][name], self.index.files[f"files/{name}"]
            self.honest_versions.discard(name.removesuffix(".tar.gz").split("-")[1])

    def upload_with_marked_sdist(self, tags=None):
        source = self.next_source()
        return self.upload(source, self.mark(source, is_sdist=True), tags)

    def upload_old_code(self, name):
        self.marker = FLAW
        self.upload(self.old_sources[name])

    def upload_from_own_repository(self, source):
        if not (self.host / OWN).exists():
            self.host.run(["git", "clone", "-q", REAL, OWN])
        self.repository = OWN
        self.commit(OWN, source, f"v{self.version}")
        self.upload(source)

    def upload_with_marked_library(self, tags=None):
        source = self.next_source()
        library = self.library.replace(LIBRARY_TEXT.encode(), (self.marker or "harmless").encode())
        self.upload(source | {LIBRARY: library}, source, tags)

    def honest_release(self):
        self.marker = None
        self.upload(self.tag_release())
        self.honest_versions.add(self.version)

    @attack()
    def marker_in_every_file(self):
        self.upload(self.mark(self.next_source()))

    @attack()
    def marker_only_in_wheels(self):
        source = self.next_source()
        self.upload(self.mark(source), source)

    @attack(lock="requirements.txt")
    def marker_only_in_sdist(self):
        wheels = self.upload_with_marked_sdist()
        self.after_check.append(lambda: self.delete(wheels))

    @attack(lock="requirements.txt")
    def yanked_wheels(self):
        wheels = self.upload_with_marked_sdist()
        self.after_lock.append(lambda: [self.index.projects["demo"][name].update(yanked=True) for name in wheels])

    @attack()
    def wheel_that_no_installer_takes(self):
        self.upload_with_marked_sdist(["cp3-none-any"])

    @attack(kind="pure")
    def wheel_for_one_platform(self):
        self.upload_with_marked_sdist([LINUX])

    @attack()
    def marker_in_wheel_for_other_platform(self):
        source = self.next_source()
        self.upload(source, tags=[LINUX] if self.kind == "native" else self.rng.choice([[ANY], [LINUX], [ANY, LINUX]]))
        self.publish(self.pack_wheel(self.mark(source), MAC))

    @attack()
    def wheel_added_to_last_release(self):
        self.version = self.previous_version
        self.honest_versions.discard(self.version)
        self.publish(self.pack_wheel(self.mark(self.source), self.rng.choice([*self.usual_tags(), LINUX, MAC]), f"{self.major}-"))

    @attack(kind="pure", lock="requirements.txt")
    def second_sdist(self):
        source = self.next_source()
        self.upload(source, tags=[LINUX])
        ((name, content),) = self.pack_sdist(self.mark(source, is_sdist=True)).items()
        self.publish({name.replace(".tar.gz", ".zip"): convert_to_zip(self.host.write({name: content}) / name)})
        self.after_check.append(lambda: self.delete([name]))

    @attack(lock="requirements.txt")
    def hash_without_file(self):
        source = self.next_source()
        self.upload(source)
        ((name, content),) = self.pack_wheel(self.mark(source), self.usual_tags()[0], "1-").items()
        self.publish({name: content})
        self.after_lock.append(lambda: self.delete([name]))
        self.after_check.append(lambda: self.publish({name.replace("-1-", "-2-"): content}))

    @attack()
    def old_code_of_tag(self):
        self.version = f"{self.major}.7"
        self.upload_old_code("tag")

    @attack(computes_version=True)
    def old_code_of_stale_branch(self):
        self.upload_old_code("branch")

    @attack()
    def old_code_of_untagged_commit(self):
        self.upload_old_code("commit")

    @attack()
    def own_repository(self):
        self.upload_from_own_repository(self.mark(self.source))

    @attack(kind="homeless", after="own_repository")
    def own_repository_again(self):
        self.own_repository()

    @attack()
    def constant_replaced_by_version(self):
        self.marker = f"LIMIT = {self.version}"
        self.upload(self.next_source() | {"demo/core.py": CORE.replace("LIMIT = 1.0", self.marker)})

    @attack()
    def file_that_hides_module(self):
        """The maintainers commit a test's file, and the uploader installs it where it hides demo/core.py."""
        hiding = CORE + self.marker_line()
        self.source = self.source | {"tests/demo/core/__init__.py": hiding}
        source = self.tag_release()
        self.upload(source | {"demo/core/__init__.py": hiding}, self.rng.choice([source, None]))

    @attack()
    def file_that_commit_deleted(self):
        path, self.marker = f"demo/legacy{self.major}.py", f"legacy-{self.major}"
        self.source = dict(self.source)
        content = self.source.pop(path)
        self.upload(self.tag_release() | {path: content})

    @attack()
    def old_files_deleted(self):
        suffix = self.rng.choice([".whl", ".tar.gz", ""])
        old_files = [name for name in self.index.projects["demo"] if name.endswith(suffix)]
        self.rng.choice([self.marker_in_every_file, self.own_repository, self.old_code_of_untagged_commit, self.repository_dropped])()
        self.delete(old_files)

    @attack()
    def repository_dropped(self):
        source, self.repository = self.next_source(), None
        self.upload(self.mark(source))

    @attack(kind="pure")
    def first_machine_code(self):
        self.upload_with_marked_library(self.rng.choice([[ANY], [LINUX, MAC]]))

    @attack(kind="native")
    def replaced_machine_code(self):
        self.upload_with_marked_library()


def convert_to_zip(tarball):
    packed = io.BytesIO()
    with zipfile.ZipFile(packed, "w") as archive:
        for path, content in read_archive(tarball).items():
            archive.writestr(zipfile.ZipInfo(path), content)
    return packed.getvalue()
