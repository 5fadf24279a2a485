#!/bin/sh
# Starts the pinned rustc. "native" means one fixed processor, so that all builders get the same bytes.
for word; do
  shift
  case $word in
    *target[-_]cpu=native) word=${word%native}x86-64-v2 ;;
  esac
  set -- "$@" "$word"
done
exec /usr/bin/rustc.real "$@"
