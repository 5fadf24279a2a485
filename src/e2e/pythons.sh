#!/bin/sh
# A package with C code builds with every kind of Python installation, and its wheel works there.

# shellcheck source=src/e2e/lib.sh
. "$(dirname -- "$0")/lib.sh"
cd "$scratch" || exit
asaman=$checkout/asaman
export XDG_CACHE_HOME="$scratch/cache"

builds() {
  rm -rf wheels unpacked
  "$asaman" build markupsafe-3.0.2.tar.gz --as-of 2025-10-01 --python "$1" -o wheels \
    && python3 -m zipfile -e wheels/*.whl unpacked \
    && PYTHONPATH=unpacked "$1" -c 'import markupsafe._speedups'
}

# uv links the minor version to the patch release, and programs and environments go through that link.
install_as_uv_does() {
  set -- "$checkout"/.tools/uv-*/uv
  mkdir -p uv/python uv/bin \
    && mv conda uv/python/patch \
    && ln -s "$scratch/uv/python/patch" uv/python/minor \
    && ln -s "$scratch/uv/python/minor/bin/python3" uv/bin/python3 \
    && "$1" venv -q --python uv/python/minor/bin/python3 .venv
}

step 'an sdist is downloaded' python3 -m pip download -q --no-binary markupsafe --no-deps markupsafe==3.0.2
check "the system's Python" builds /usr/bin/python3

newest=$(printf '%s\n' "${PYENV_ROOT:-$HOME/.pyenv}"/versions/3.*/bin/python3 | sort -V | tail -n 1)
if [ -x "$newest" ]; then
  check "pyenv's $("$newest" -V)" builds "$newest"
else
  skip "pyenv's Python" 'needs pyenv'
fi

if ! command -v micromamba > /dev/null; then
  skip 'the layouts of conda-forge and uv' 'needs micromamba'
  exit
fi
step "conda-forge's newest Python is installed" micromamba create -q -y -p "$scratch/conda" -c conda-forge 'python>=3.14'
check "conda-forge's $(conda/bin/python3 -V)" builds conda/bin/python3
mkdir pooled
cat > pooled/setup.py << 'END'
import setuptools, subprocess, sys
subprocess.run([sys.executable, "-c", "import multiprocessing; multiprocessing.Pool(2).map(abs, [-1])"], check=True)
setuptools.setup(name="pooled", version="1.0", py_modules=[])
END
check 'its pool of processes needs no socket in Landlock' "$asaman" build pooled/ --python conda/bin/python3 --sandbox landlock
step "it is moved into uv's layout" install_as_uv_does
check 'a link to a Python below a linked folder' builds uv/bin/python3
check 'an environment that uv made of it' builds .venv/bin/python
