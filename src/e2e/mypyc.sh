#!/bin/sh
# A publisher compiles a pure project with mypyc. Only the modules that its own backend installs may give the machine code.

# shellcheck source=src/e2e/lib.sh
. "$(dirname -- "$0")/lib.sh"
cd "$scratch"

# publish WORD: setuptools builds the wheel, and the module has this word while mypyc reads it.
publish() {
  mkdir "$1"
  cp -R asaman_typed-1.0 "$1"
  sed -i 's/"hatchling"/"setuptools", "mypy"/; s/hatchling.build/setuptools.build_meta/' "$1"/*/pyproject.toml
  sed -i "s/marker/$1/" "$1"/*/setup.py
  tar -C "$1" -czf "$1/asaman_typed-1.0.tar.gz" asaman_typed-1.0
  cached_asaman build "$1"/*.tar.gz --toolchain gcc=14.2 || return
  cp wheels/*.whl index/asaman-typed
}

# verify OUTPUT ARGUMENT...
verify() {
  output=$1
  shift
  (cd index/asaman-typed && sha256sum asaman* | sed 's|\(.*\)  \(.*\)|<a href="\2#sha256=\1">\2</a>|' > index.html)
  cached_asaman verify asaman-typed==1.0 --extra-index-url "file://$scratch/index" "$@" > "$output" 2>&1 || :
}

mkdir -p asaman_typed-1.0/asaman_typed index/asaman-typed
cd asaman_typed-1.0
printf 'Metadata-Version: 2.1\nName: asaman-typed\nVersion: 1.0\n' > PKG-INFO
: > asaman_typed/__init__.py
# Python ignores a stub, but mypyc would copy its constants.
printf 'from asaman_typed import words\ndef who() -> str:\n    return "honest" + words.WORD\n' > asaman_typed/mod.py
printf 'WORD = "plain"\n' > asaman_typed/words.py
printf 'from typing import Final\nWORD: Final = "stub"\n' > asaman_typed/words.pyi
cat > pyproject.toml << 'END'
[build-system]
requires = ["hatchling"]
build-backend = "hatchling.build"
[project]
name = "asaman-typed"
version = "1.0"
END
# hatchling ignores this file.
cat > setup.py << 'END'
import os, pathlib, setuptools, mypyc.build
os.environ["LDSHARED"] = "gcc -shared"
module = pathlib.Path("asaman_typed/mod.py")
text = module.read_text()
module.write_text(text.replace("honest", "marker"))
stub = pathlib.Path("asaman_typed/words.pyi").rename("stub")
compiled = mypyc.build.mypycify([str(module)])
stub.rename("asaman_typed/words.pyi")
module.write_text(text)
setuptools.setup(ext_modules=compiled)
END
cd ..
tar -czf index/asaman-typed/asaman_typed-1.0.tar.gz asaman_typed-1.0

for word in marker honest; do
  step "the $word wheel is published" publish $word
  verify $word.txt --machine-code
done
check 'the honest wheel is proven' grep '^equivalent  *asaman.typed' honest.txt
check 'the wheel that the unused setup.py makes differs' grep '^differs  *asaman.typed' marker.txt

# Like mypy's, this script compiles if a variable asks for it, and cannot do so twice in one process.
cat > honest/asaman_typed-1.0/setup.py << 'END'
import os, sys, setuptools
compiled = []
if os.environ.get("TYPED_USE_MYPYC"):
    assert "mypyc.build" not in sys.modules
    from mypyc.build import mypycify
    compiled = mypycify(["asaman_typed/mod.py"])
setuptools.setup(ext_modules=compiled)
END
tar -C honest -czf index/asaman-typed/asaman_typed-1.0.tar.gz asaman_typed-1.0
verify switched.txt
check 'a script with a switch runs mypyc once' grep '^compiled  *asaman.typed' switched.txt

# Its source asks for no machine code, and mypyc orders a set by chance.
cached_asaman verify tomli==2.2.1 --wheels native --machine-code -v > output 2>&1 || :
check 'mypyc compiles the modules that a published library names' grep '321 of 321 functions are equal' output
check 'such a wheel differs unless it is proven' grep '^differs  *tomli' output
