"""The load test of a sync sees the packages of the lock that a wheel imports without declaring them."""

from harness.packages import IN_TREE_BACKEND, make_sdist, make_wheel

SYNC = "asaman sync --no-install --jobs 1"
UNTESTED = "could not confirm"


def release(name, files, more_metadata=""):
    """A published wheel, and an sdist that builds the same."""
    published = make_wheel(name, "1.0", files, more_metadata)
    ((file, content),) = published.items()
    backend = f"def build_wheel(folder, *_, **__):\n    open(folder + '/{file}', 'wb').write({content})\n    return '{file}'\n"
    return published | make_sdist(name, "1.0", files | {"pyproject.toml": IN_TREE_BACKEND, "backend.py": backend})


def test_the_other_package_may_be_built_later_published_or_kept(project, index):
    pins = {
        "first": index.publish(release("first", {"first.py": "import space.built, fetched"})),
        "middle": index.publish(release("middle", {"middle.py": "import fetched"})),
        "second": index.publish(release("second", {"second.py": "import middle, space.built"}, "Requires-Dist: middle\n")),
        "third": index.publish(release("third", {"third.py": "import space.built"})),
        "fetched": index.publish(release("fetched", {"fetched.py": ""})),
        "zone": index.publish(release("zone", {"space/built.py": ""})),
    }
    tested = "".join(f'packages.{name}.imports = ["{name}"]\n' for name in ("first", "second", "third"))
    project.write({"asaman.toml": f'index-url = "{index.url}"\n{tested}[sync."requirements.txt"]\nhermetic = false\n'})

    def sync(*names, options=""):
        return project.write({"requirements.txt": "".join(pins[name] for name in names)}).run(f"{SYNC} {options}")

    assert UNTESTED not in sync("first", "fetched", "zone", options="--only-binary fetched")
    assert UNTESTED not in sync("first", "fetched", "middle", "second", "zone")
    # The old wheel of a removed package is still in the output folder, but must not count.
    assert "does not find the module space" in sync("fetched", "third")
