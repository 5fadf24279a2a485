"""Creates a small Debian root file system with a C compiler. Removing unused files halves its size, which speeds up the tests."""

UNUSED_FILES = [
    *("./usr/share/doc", "./usr/share/info", "./usr/share/locale", "./usr/share/man", "./var/cache/*"),
    *("perl*", "gconv", "lto1", "*lto-dump*", "lib*san.*", "libpython3*.a"),
]


def create_small_rootfs(shared):
    def remove_unused_files(folder):
        folder.at("files").run(["tar", "-xf", shared.debian_root("c"), *(f"--exclude={pattern}" for pattern in UNUSED_FILES)])
        folder.run("tar -cf root.tar -C files .; rm -r files")

    return shared.create_once("small-root", remove_unused_files) / "root.tar"
