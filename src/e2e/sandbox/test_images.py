"""Wheels that were built in a container image, as publishers do it, are rebuilt there."""

import pytest
from harness.project import free_port
from harness.small_root import small_root

pytestmark = [pytest.mark.root, pytest.mark.mmdebstrap, pytest.mark.micromamba(optional=True), pytest.mark.patchelf, pytest.mark.zstd]
pytestmark += [pytest.mark.heavy]
PUBLISH = """
export PIP_NO_INDEX=1 PIP_FIND_LINKS=/downloads PIP_BREAK_SYSTEM_PACKAGES=1
python3.11 -m pip install -q auditwheel patchelf
# As in pypa/manylinux, each Python is in /opt/_internal, behind an absolute link.
prefix=/opt/_internal/cpython-3.11
mkdir -p /opt/python $prefix/bin $prefix/lib $prefix/include
cp /usr/bin/python3.11 $prefix/bin
cp -Rp /usr/lib/python3.11 /usr/lib/python3 $prefix/lib
cp -R /usr/include/python3.11 $prefix/include
ln -s python3.11 $prefix/bin/python3
ln -s python3 $prefix/bin/python
ln -s $prefix /opt/python/cp311-cp311
# cibuildwheel builds in /project, and other publishers elsewhere. The marked twin leaves ">" as it is.
for folder in project io elsewhere marked; do
  mkdir /$folder
  cd /$folder
  tar -xf /downloads/*.tar.gz --strip-components 1
  if [ $folder = marked ]; then
    sed "s/case .>.:/case 63:/" src/markupsafe/_speedups.c > twin.c
    sed -i s,src/markupsafe/_speedups.c,twin.c, setup.py
  fi
  /opt/python/cp311-cp311/bin/python -m pip wheel -q --no-deps -w /built/$folder .
  auditwheel repair --plat manylinux_2_28_x86_64 -w /published/$folder /built/$folder/*.whl
done
rm /usr/bin/python3
"""


@pytest.fixture(scope="module")
def published(workspace, shared):
    """Has a folder with a wheel for each folder that the publisher built in."""
    workspace.at("system").run(["tar", "-xf", small_root(shared)])
    workspace.run("uv venv -q --seed --python python3 venv")
    download = "venv/bin/pip --python venv download -q -d system/downloads"
    platform = "--python-version 3.11 --platform manylinux_2_17_x86_64 --platform manylinux2014_x86_64"
    workspace.run(f"{download} --only-binary :all: {platform} auditwheel patchelf setuptools wheel")
    workspace.run(f"{download} --no-binary markupsafe --no-deps markupsafe==3.0.2")
    workspace.run(["chroot", "system", "env", "-i", "PATH=/usr/local/bin:/usr/bin:/bin", "HOME=/root", "sh", "-euc", PUBLISH])
    return workspace / "system/published"


@pytest.fixture(scope="module")
def crane(shared):
    return shared.install_program("crane", "0.21.6", "github.com/google/go-containerregistry/cmd/crane")


@pytest.fixture(scope="module")
def tag(workspace, crane, published):
    """The publisher's system in a registry, with one layer in gzip and one in zstd."""
    workspace.run("tar --exclude=usr/share --exclude=usr/local -c -C system etc usr bin lib lib64 sbin | gzip -1 > system.tar.gz")
    workspace.run("tar --zstd -cf tools.tar.zst -C system opt usr/local")
    port = free_port()
    name = f"127.0.0.1:{port}/wheels"
    with workspace.start(f"{crane} registry serve --address 127.0.0.1:{port} 2> registry.log", port):
        workspace.run(f"{crane} append --insecure --oci-empty-base -f system.tar.gz -f tools.tar.zst -t {name}:new")
        workspace.run(f"{crane} mutate --insecure {name}:new --env PATH=/usr/local/bin:/usr/bin:/bin --set-platform linux/amd64 -t {name}:1")
        yield f"{name}:1"


@pytest.fixture(scope="module")
def image(workspace, crane, tag):
    digest = workspace.run(f"{crane} digest --insecure {tag}").split()[-1]
    return f"oci://{tag.removesuffix(':1')}@{digest}"


def test_a_wheel_is_rebuilt_to_the_byte_in_the_image_of_a_registry(project, asaman, published, image):
    asaman(f"verify {published}/project/*.whl --root {image} --require match --json result.json")
    assert '"times-copied" : false' in project.read("result.json")


def test_a_tag_alone_is_refused_with_the_address_to_write(asaman, published, tag, image):
    asaman(f"verify {published}/project/*.whl --root oci://{tag}", f"use this reference instead:\n  {image}", code=2)


@pytest.mark.parametrize("form, name", [("tarball", "image.tar"), ("oci", "layout")])
def test_docker_save_and_an_oci_layout_give_the_same_image(project, asaman, published, crane, tag, form, name):
    project.run(f"{crane} pull --insecure --format {form} {tag} {name}")
    asaman(f"verify {published}/project/*.whl --root {name} --require match")


def test_a_wheel_that_was_built_in_io_matches_too(asaman, published, image):
    asaman(f"verify {published}/io/*.whl --root {image} --require match")


def test_machine_code_from_any_other_folder_is_proven_with_the_compiler_of_the_image(project, asaman, published, image):
    asaman(f"verify {published}/elsewhere/*.whl --root {image} --machine-code --require equivalent --json result.json")
    assert '"toolchain" : "image"' in project.read("result.json")


def test_a_twin_with_a_marker_is_not_proven_and_gets_a_way_forward(project, asaman, published, image):
    asaman(f"verify {published}/marked/*.whl --root {image} --machine-code --json result.json", "from source instead, run:\n  asaman sync")
    assert '"not-proven"' in project.read("result.json")


def test_outside_the_image_the_wheel_is_only_compiled(project, asaman, published):
    asaman(f"verify {published}/project/*.whl --json result.json")
    assert '"result" : "compiled"' in project.read("result.json")
