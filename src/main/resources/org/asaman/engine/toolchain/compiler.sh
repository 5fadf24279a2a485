#!/bin/sh
# Starts the pinned compiler. Its C library comes before the system's, also when a build names the system's folders.
top=${0%/path/*}
target=$top/@TRIPLE@
for word; do
  shift
  case $word in
    -I/usr/include | -I/usr/include/ | -I/usr/include/@MULTIARCH@) word=-idirafter${word#-I} ;;
  esac
  set -- "$@" "$word"
done
case $0 in
  *++) program=g++ ;;
  *) program=gcc ;;
esac
set -- -L"$target/lib" -L"$target/sysroot/usr/lib64" -L"$target/sysroot/lib64" "$@"
[ -e "$top/bin/clang" ] || exec "$top/bin/@TRIPLE@-$program" "$@"
# Its own settings would name the folder in which conda-forge built it.
export CLANG_NO_DEFAULT_CONFIG=1
exec "$top/bin/clang" --driver-mode=$program --target=@TRIPLE@ --sysroot="$target/sysroot" --gcc-toolchain="$top" -Qunused-arguments "$@"
