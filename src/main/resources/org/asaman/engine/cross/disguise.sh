#!/bin/sh
# Runs a command as if this machine were Arm. A package's own settings win.
native=x86_64-conda-linux-gnu
export HOSTTYPE=aarch64 MACHTYPE=aarch64-conda-linux-gnu
export _PYTHON_SYSCONFIGDATA_NAME=_sysconfigdata__linux_aarch64-linux-gnu

# Rust knows that it runs on x86-64, so it cross-builds in the usual way.
export CARGO_BUILD_TARGET=aarch64-unknown-linux-gnu PKG_CONFIG_ALLOW_CROSS=1
for folder in /usr/lib/python3.??; do export PYO3_CROSS_LIB_DIR="$folder"; done
export CARGO_TARGET_AARCH64_UNKNOWN_LINUX_GNU_LINKER=gcc CARGO_TARGET_X86_64_UNKNOWN_LINUX_GNU_LINKER=$native-gcc
export TARGET_CC="${TARGET_CC:-${CC:-gcc}}" TARGET_CXX="${TARGET_CXX:-${CXX:-g++}}" TARGET_AR=ar TARGET_RANLIB=ranlib
export HOST_CC=$native-gcc HOST_AR=$native-ar

if [ -e /usr/bin/$native-gcc ]; then
  TMPDIR=/tmp /usr/bin/$native-gcc -shared -fPIC -o /tmp/disguise.so /usr/libexec/asaman/disguise.c -ldl || exit
  export LD_PRELOAD="/tmp/disguise.so${LD_PRELOAD:+:$LD_PRELOAD}"
else
  # A build without compilers makes no program for Arm, but it may ask uname.
  mkdir -p /tmp/disguise && printf '#!/bin/sh\n/usr/bin/uname "$@" | sed s/x86_64/aarch64/g\n' > /tmp/disguise/uname || exit
  chmod +x /tmp/disguise/uname
  PATH=/tmp/disguise:$PATH
fi
exec "$@"
