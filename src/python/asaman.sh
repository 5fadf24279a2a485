#!/bin/bash -p
# The `asaman` command of a wheel for Linux or macOS. It starts Python with -E, so that variables such as PYTHONPATH reach only the
# command of `asaman run`. The installer has written Python's path into asaman-generate. Unlike dash, bash passes on every variable.
_asaman_self=$0
[ ! -L "$_asaman_self" ] || _asaman_self=$(command -p readlink -f -- "$_asaman_self")
[[ $_asaman_self == */* ]] || _asaman_self=./$_asaman_self
{ read -r _asaman_first && read -r _asaman_second; } < "${_asaman_self%/*}/asaman-generate" || exit 2
# shellcheck disable=SC2016  # These are the words of the installer's script.
case $_asaman_first in
  '#!/bin/sh') _asaman_start=${_asaman_second%'"$0" "$@"'} ;; # Python's path is too long for the first line, or has a space.
  *) _asaman_start='exec ${_asaman_first#??}' ;;
esac
# shellcheck disable=SC2034  # The last line uses it.
_asaman_code='import os, sys
sys.path[:] = [path for path in sys.path if path]
sys.argv[0] = "asaman"
try:
    import asaman
except ImportError:  # It was installed with --target or --prefix.
    sys.path += filter(None, os.environ.get("PYTHONPATH", "").split(os.pathsep))
from asaman.start import main
main()'
eval "$_asaman_start -E -c \"\$_asaman_code\" \"\$@\""
