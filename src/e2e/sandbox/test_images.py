"""Tests verifying wheels by rebuilding them in the container image that their publisher used."""

import pytest
from harness.project import free_port
from harness.small_root import create_small_rootfs

pytestmark = [pytest.mark.root, pytest.mark.mmdebstrap, pytest.mark.micromamba(optional=True), pytest.mark.patchelf, pytest.mark.zstd]
pytestmark += [pytest.mark.heavy]
PUBLISHER_BUILD_SCRIPT = """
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
def published_wheels(workspace, shared):
    """Builds markupsafe four times in a chroot, the way a package's maintainer would before uploading it to PyPI.

    Each build runs in a different directory, such as /project or /io. The returned directory has the wheels in `project`, `io` and so on.
    """
    workspace.at("system").run(["tar", "-xf", create_small_rootfs(shared)])
    workspace.run("uv venv -q --seed --python python3 venv")
    download_command = "venv/bin/pip --python venv download -q -d system/downloads"
    platform_options = "--python-version 3.11 --platform manylinux_2_17_x86_64 --platform manylinux2014_x86_64"
    workspace.run(f"{download_command} --only-binary :all: {platform_options} auditwheel patchelf setuptools wheel")
    workspace.run(f"{download_command} --no-binary markupsafe --no-deps markupsafe==3.0.2")
    workspace.run(["chroot", "system", "env", "-i", "PATH=/usr/local/bin:/usr/bin:/bin", "HOME=/root", "sh", "-euc", PUBLISHER_BUILD_SCRIPT])
    return workspace / "system/published"


@pytest.fixture(scope="module")
def crane_program(shared):
    """Returns the path of `crane`, a command-line tool that creates container images and can run a local registry."""
    return shared.install_program("crane", "0.21.6", "github.com/google/go-containerregistry/cmd/crane")


@pytest.fixture(scope="module")
def container_image_tag(workspace, crane_program, published_wheels):
    """Pushes an image to a local container registry, and yields its tag. The image contains the chroot that built the test wheels.

    The image has one gzip layer and one zstd layer, so the tests cover both compression formats.
    """
    workspace.run("tar --exclude=usr/share --exclude=usr/local -c -C system etc usr bin lib lib64 sbin | gzip -1 > system.tar.gz")
    workspace.run("tar --zstd -cf tools.tar.zst -C system opt usr/local")
    port = free_port()
    image_name = f"127.0.0.1:{port}/wheels"
    with workspace.start(f"{crane_program} registry serve --address 127.0.0.1:{port} 2> registry.log", port):
        workspace.run(f"{crane_program} append --insecure --oci-empty-base -f system.tar.gz -f tools.tar.zst -t {image_name}:new")
        workspace.run(
            f"{crane_program} mutate --insecure {image_name}:new --env PATH=/usr/local/bin:/usr/bin:/bin --set-platform linux/amd64 -t {image_name}:1"
        )
        yield f"{image_name}:1"


@pytest.fixture(scope="module")
def image_url_with_digest(workspace, crane_program, container_image_tag):
    digest = workspace.run(f"{crane_program} digest --insecure {container_image_tag}").split()[-1]
    return f"oci://{container_image_tag.removesuffix(':1')}@{digest}"


def test_verify_rebuilds_identical_wheel_in_container_image_from_registry(project, asaman, published_wheels, image_url_with_digest):
    asaman(f"verify {published_wheels}/project/*.whl --root {image_url_with_digest} --require match --json result.json")
    assert '"times-copied" : false' in project.read("result.json")


def test_verify_rejects_container_image_referenced_by_tag_instead_of_digest(asaman, published_wheels, container_image_tag, image_url_with_digest):
    asaman(
        f"verify {published_wheels}/project/*.whl --root oci://{container_image_tag}",
        f"use this reference instead:\n  {image_url_with_digest}",
        code=2,
    )


@pytest.mark.parametrize("image_format, name", [("tarball", "image.tar"), ("oci", "layout")])
def test_verify_accepts_image_as_docker_tarball_or_oci_layout(
    project, asaman, published_wheels, crane_program, container_image_tag, image_format, name
):
    project.run(f"{crane_program} pull --insecure --format {image_format} {container_image_tag} {name}")
    asaman(f"verify {published_wheels}/project/*.whl --root {name} --require match")


def test_verify_reproduces_wheel_whose_publisher_built_it_in_a_directory_named_io(asaman, published_wheels, image_url_with_digest):
    asaman(f"verify {published_wheels}/io/*.whl --root {image_url_with_digest} --require match")


def test_verify_compares_machine_code_using_compiler_from_container_image(project, asaman, published_wheels, image_url_with_digest):
    asaman(f"verify {published_wheels}/elsewhere/*.whl --root {image_url_with_digest} --machine-code --require equivalent --json result.json")
    assert '"toolchain" : "image"' in project.read("result.json")


def test_verify_suggests_building_from_source_when_c_extension_is_tampered(project, asaman, published_wheels, image_url_with_digest):
    """The test uses a tampered wheel from the directory `marked`. That wheel was compiled from C code that differs from the sdist."""
    asaman(
        f"verify {published_wheels}/marked/*.whl --root {image_url_with_digest} --machine-code --json result.json",
        "from source instead, run:\n  asaman sync",
    )
    assert '"not-proven"' in project.read("result.json")


def test_verify_cannot_confirm_compiled_code_without_container_image_used_by_publisher(project, asaman, published_wheels):
    asaman(f"verify {published_wheels}/project/*.whl --json result.json")
    assert '"result" : "compiled"' in project.read("result.json")
