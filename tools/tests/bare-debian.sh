#!/bin/sh
# Runs this checkout's asaman on a second system: tools/tests/bare-debian.sh SYSTEM PROJECT ARGUMENT...
# SYSTEM is a folder, which gets Debian 13 with only Python if it is not there. asaman runs in the folder PROJECT, as an ordinary
# user who can make no namespaces. This needs root and mmdebstrap.
set -eu
checkout=$(CDPATH='' cd -P -- "$(dirname -- "$0")/../.." && pwd -P)
system=$1
project=$2
shift 2
user=54321

if [ ! -d "$system" ]; then
  SUITE=trixie "$checkout/tools/make-root.sh" "$system.tar" python3 ca-certificates
  mkdir -p "$system/opt/asaman" "$system/opt/java" "$system/home/user/project"
  tar -xf "$system.tar" -C "$system"
  rm "$system.tar"
  cp -L /etc/resolv.conf /etc/hosts "$system/etc"
  cp -L /etc/ssl/certs/ca-certificates.crt "$system/etc/ssl/certs"
  cp "$checkout/src/test/python/deny.py" "$system/opt"
  chown -R "$user:$user" "$system/home/user"
fi
chown -R "$user:$user" "$project"
java=$("$checkout/tools/mvn" -B --version | sed -n 's/.*, runtime: //p')
# shellcheck disable=SC2016
exec unshare --mount sh -ec '
  mount --rbind /dev "$1/dev"
  mount --rbind /proc "$1/proc"
  mount --bind -o ro "$2" "$1/opt/asaman"
  mount --bind -o ro "$3" "$1/opt/java"
  mount --bind "$4" "$1/home/user/project"
  system=$1 user=$5
  shift 5
  umask 077
  exec chroot "$system" env -i -C /home/user/project PATH=/usr/bin HOME=/home/user JAVA_HOME=/opt/java LANG=C.UTF-8 TZ=Asia/Tokyo \
    python3 /opt/deny.py namespaces setpriv --reuid "$user" --regid "$user" --clear-groups /opt/asaman/asaman "$@"
' sh "$system" "$checkout" "$java" "$project" "$user" "$@"
