#!/bin/sh
# Makes a root file system of Debian 12 to build in: tools/make-root.sh FILE.tar PACKAGE...
# SUITE names another release of Debian.
# It needs mmdebstrap. The same versions of the packages give the same bytes.
set -eu
umask 022
target=$1
shift
new=${target%.tar}.$$.tar
trap 'rm -f "$new"' EXIT
trap 'exit 130' INT
trap 'exit 143' TERM
SOURCE_DATE_EPOCH=1309379017 mmdebstrap --variant=essential --dpkgopt=force-unsafe-io --include="$*" \
  --customize-hook='rm -f "$1/etc/hostname" "$1/etc/resolv.conf"' "${SUITE:-bookworm}" "$new"
mv "$new" "$target"
