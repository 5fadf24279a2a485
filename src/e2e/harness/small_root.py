"""The root for C at half of its size, for tests that copy, compress or upload a root."""

UNUSED = [
    *("./usr/share/doc", "./usr/share/info", "./usr/share/locale", "./usr/share/man", "./var/cache/*"),
    *("perl*", "gconv", "lto1", "*lto-dump*", "lib*san.*", "libpython3*.a"),
]


def small_root(shared):
    def make(folder):
        folder.at("files").run(["tar", "-xf", shared.debian_root("c"), *(f"--exclude={pattern}" for pattern in UNUSED)])
        folder.run("tar -cf root.tar -C files .; rm -r files")

    return shared.create_once("small-root", make) / "root.tar"
