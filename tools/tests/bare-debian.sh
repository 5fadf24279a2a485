#!/bin/sh
# Runs this checkout's asaman in a minimal Debian chroot. Usage: tools/tests/bare-debian.sh ROOTFS PROJECT ARGUMENT...
# If the directory ROOTFS does not exist, the script creates it and installs Debian 13 with only Python.
# asaman runs in the directory PROJECT, as an unprivileged user who cannot create namespaces. The script needs root and mmdebstrap.
set -eu
checkout=$(CDPATH='' cd -P -- "$(dirname -- "$0")/../.." && pwd -P)
rootfs=$1
project=$2
shift 2
user_id=54321

if [ ! -d "$rootfs" ]; then
  SUITE=trixie "$checkout/tools/make-root.sh" "$rootfs.tar" python3 ca-certificates
  mkdir -p "$rootfs/opt/asaman" "$rootfs/opt/java" "$rootfs/home/user/project"
  tar -xf "$rootfs.tar" -C "$rootfs"
  rm "$rootfs.tar"
  cp -L /etc/resolv.conf /etc/hosts "$rootfs/etc"
  cp -L /etc/ssl/certs/ca-certificates.crt "$rootfs/etc/ssl/certs"
  cp "$checkout/src/test/python/deny.py" "$rootfs/opt"
  chown -R "$user_id:$user_id" "$rootfs/home/user"
fi
chown -R "$user_id:$user_id" "$project"
java_home=$("$checkout/tools/mvn" -B --version | sed -n 's/.*, runtime: //p')
# shellcheck disable=SC2016
exec unshare --mount sh -ec '
  mount --rbind /dev "$1/dev"
  mount --rbind /proc "$1/proc"
  mount --bind -o ro "$2" "$1/opt/asaman"
  mount --bind -o ro "$3" "$1/opt/java"
  mount --bind "$4" "$1/home/user/project"
  rootfs=$1 user_id=$5
  shift 5
  umask 077
  exec chroot "$rootfs" env -i -C /home/user/project PATH=/usr/bin HOME=/home/user JAVA_HOME=/opt/java LANG=C.UTF-8 TZ=Asia/Tokyo \
    python3 /opt/deny.py namespaces setpriv --reuid "$user_id" --regid "$user_id" --clear-groups /opt/asaman/asaman "$@"
' sh "$rootfs" "$checkout" "$java_home" "$project" "$user_id" "$@"
