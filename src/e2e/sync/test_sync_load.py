"""Tests the import check that `asaman sync` runs after a build. The check must find undeclared but locked packages."""

from harness.packages import IN_TREE_BACKEND, make_sdist, make_wheel

SYNC_NO_INSTALL = "asaman sync --no-install --jobs 1"
UNCONFIRMED_IMPORT_MESSAGE = "could not confirm"


def make_wheel_and_sdist(name, files, more_metadata=""):
    """Returns a wheel, and an sdist that builds an identical wheel."""
    published = make_wheel(name, "1.0", files, more_metadata)
    ((file, content),) = published.items()
    backend = f"def build_wheel(folder, *_, **__):\n    open(folder + '/{file}', 'wb').write({content})\n    return '{file}'\n"
    return published | make_sdist(name, "1.0", files | {"pyproject.toml": IN_TREE_BACKEND, "backend.py": backend})


def test_import_check_finds_dependencies_that_are_locked_but_undeclared(project, index):
    pins = {
        "first": index.publish(make_wheel_and_sdist("first", {"first.py": "import space.built, fetched"})),
        "middle": index.publish(make_wheel_and_sdist("middle", {"middle.py": "import fetched"})),
        "second": index.publish(make_wheel_and_sdist("second", {"second.py": "import middle, space.built"}, "Requires-Dist: middle\n")),
        "third": index.publish(make_wheel_and_sdist("third", {"third.py": "import space.built"})),
        "fetched": index.publish(make_wheel_and_sdist("fetched", {"fetched.py": ""})),
        "zone": index.publish(make_wheel_and_sdist("zone", {"space/built.py": ""})),
    }
    import_settings = "".join(f'packages.{name}.imports = ["{name}"]\n' for name in ("first", "second", "third"))
    project.write({"asaman.toml": f'index-url = "{index.url}"\n{import_settings}[sync."requirements.txt"]\nhermetic = false\n'})

    def sync_with_requirements(*names, options=""):
        return project.write({"requirements.txt": "".join(pins[name] for name in names)}).run(f"{SYNC_NO_INSTALL} {options}")

    assert UNCONFIRMED_IMPORT_MESSAGE not in sync_with_requirements("first", "fetched", "zone", options="--only-binary fetched")
    assert UNCONFIRMED_IMPORT_MESSAGE not in sync_with_requirements("first", "fetched", "middle", "second", "zone")
    # The package `third` imports the module `space`, which belongs to the package `zone`.
    # `zone` is no longer required, so the import must fail, although an earlier sync left its wheel on disk.
    assert "does not find the module space" in sync_with_requirements("fetched", "third")
