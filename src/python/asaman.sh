#!/bin/sh
# Starts asaman, or asaman-generate by that name; the program lies in lib/asaman beside the folder of this file.
self=$0
program=${self##*/}
[ ! -L "$self" ] || self=$(readlink -f -- "$self")
case $self in */*) bin=${self%/*} ;; *) bin=. ;; esac
case $bin in /*) ;; *) bin=$PWD/$bin ;; esac
uv=$bin/uv
[ -x "$uv" ] || uv=uv
# uvx puts its own environment first on PATH. The Python to build for is that of the activated environment.
if [ -n "${UV-}" ] && [ -n "${VIRTUAL_ENV-}" ] && [ "${PATH%%:*}" -ef "$bin" ] && ! [ "$VIRTUAL_ENV/bin" -ef "$bin" ]; then
  PATH=$VIRTUAL_ENV/bin:$PATH
fi
# The caller's Java options are for the caller's programs. In one UTF-8 locale every path can be named.
unset JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS
export LC_ALL=C.UTF-8
short=$bin/../lib/asaman/short-runs
[ "${1-}" != serve ] && [ "$(ulimit -v)" = unlimited ] || short=
exec "$bin/../lib/asaman/bin/java" ${short:+"@$short.options" "-XX:CompilerDirectivesFile=$short.directives"} "-Dasaman.program=$program" "-Dasaman.uv=$uv" -m org.asaman/org.asaman.apps.cli.Main "$@"
