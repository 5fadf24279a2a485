#!/bin/sh
# Starts a program for Arm on one fixed processor, which has only what every Arm server has. Options of qemu may come first.
exec /usr/bin/qemu-execve-aarch64 -cpu cortex-a72 -U LD_PRELOAD "$@"
