"""Tests that a wheel fits the locked version of a package that it was built with."""

from harness.packages import make_sdist, make_wheel

SYNC = "asaman sync --no-install --only-binary core"
PYPROJECT = '[build-system]\nrequires = ["core<2"]\nbuild-backend = "backend"\nbackend-path = ["."]\n'


def publish_extension(index, name, code):
    """Publishes an sdist whose module runs `code`, which sees the version of `core` from its build as `BUILT`."""
    wheels = {
        version: make_wheel(name, "1.0", {f"{name}.py": f"import core\nBUILT = {version}\n{code}\n"}, "Requires-Dist: core\n")
        for version in (1, 2, 3)
    }
    backend = (
        "import core\ndef build_wheel(folder, *_, **__):\n"
        f"    ((file, content),) = {wheels}[core.VERSION].items()\n"
        "    open(folder + '/' + file, 'wb').write(content)\n    return file\n"
    )
    return index.publish(make_sdist(name, "1.0", {"pyproject.toml": PYPROJECT, "backend.py": backend}))


def test_wheel_follows_locked_version_of_its_build_dependency(project, index):
    core = {
        version: index.publish(make_wheel("core", f"{version}.0", {"core.py": f"VERSION = {version}\n"}), f"2023-0{version}-01T00:00:00Z")
        for version in (1, 2, 3)
    }
    pins = publish_extension(index, "picky", "assert BUILT == core.VERSION, 'no good'") + publish_extension(index, "gpu", "raise OSError('no GPU')")
    project.write({"asaman.toml": f'index-url = "{index.url}"\n[sync."requirements.txt"]\nhermetic = false\n'})
    project.write({"requirements.txt": pins + core[1]}).run(SYNC)

    project.write({"requirements.txt": pins + core[2]})
    for _ in range(2):
        output = project.run(SYNC, "cannot build picky", "it was built with core 1.0, but 2.0 is locked", "match-runtime", code=1)
        assert "cannot build gpu" not in output
    project.run(f"rm -r wheels; {SYNC}", "it was built with core 1.0, but 2.0 is locked", code=1)
    project.run(f"{SYNC} --fix -v", 'trying extra-build-requires = [{ match-runtime = true, requirement = "core" }]')
    project.run("cat asaman.toml", 'extra-build-requires = [{ requirement = "core", match-runtime = true }]')

    project.write({"requirements.txt": pins + core[3]}).run(SYNC, "1 built")
    project.run("asaman verify wheels")
    project.run("sed -i 's/match-runtime core==3.0/match-runtime core==2.0/' requirements.build.toml; asaman verify wheels", "match-runtime", code=1)
