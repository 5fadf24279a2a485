"""Runs a command under a seccomp filter that disables namespaces or Landlock, without changing any system setting.

Usage: deny.py namespaces|landlock COMMAND...

The filter blocks namespaces as Docker's default seccomp profile does. The system call numbers are for x86-64.
"""

import ctypes
import errno
import os
import struct
import sys

# These are opcodes of classic BPF, the bytecode in which seccomp filters are written.
BPF_LOAD_WORD, BPF_JUMP_IF_EQUAL, BPF_JUMP_IF_ANY_BIT_SET, BPF_RETURN = 0x20, 0x15, 0x45, 0x06
BPF_INSTRUCTION_BYTES = 8
# These are byte offsets in the kernel's `struct seccomp_data`, which describes a system call to the filter.
SYSCALL_NUMBER_OFFSET, FIRST_ARGUMENT_OFFSET = 0, 16
SECCOMP_RET_ERRNO, SECCOMP_RET_ALLOW = 0x50000, 0x7FFF0000
PR_SET_NO_NEW_PRIVS, PR_SET_SECCOMP, SECCOMP_MODE_FILTER = 38, 22, 2
SYS_CLONE, SYS_PIVOT_ROOT, SYS_MOUNT, SYS_UNSHARE, SYS_SETNS, SYS_CLONE3, SYS_LANDLOCK_CREATE_RULESET = 56, 155, 165, 272, 308, 435, 444
CLONE_NAMESPACE_FLAGS = 0x7E020000


def encode_bpf_instruction(opcode, operand, skip_if_true=0, skip_if_false=0):
    return struct.pack("HBBI", opcode, skip_if_true, skip_if_false, operand)


def encode_deny_rule(syscall_number, error_number):
    """Returns the BPF instructions that make a system call fail with this errno value."""
    return encode_bpf_instruction(BPF_JUMP_IF_EQUAL, syscall_number, 0, 1) + encode_bpf_instruction(BPF_RETURN, SECCOMP_RET_ERRNO | error_number)


NAMESPACE_RULES = b"".join([
    encode_deny_rule(SYS_CLONE3, errno.ENOSYS),
    *(encode_deny_rule(syscall_number, errno.EPERM) for syscall_number in (SYS_UNSHARE, SYS_MOUNT, SYS_SETNS, SYS_PIVOT_ROOT)),
    # The clone system call is denied only if its flags request a new namespace.
    encode_bpf_instruction(BPF_JUMP_IF_EQUAL, SYS_CLONE, 0, 3),
    encode_bpf_instruction(BPF_LOAD_WORD, FIRST_ARGUMENT_OFFSET),
    encode_bpf_instruction(BPF_JUMP_IF_ANY_BIT_SET, CLONE_NAMESPACE_FLAGS, 0, 1),
    encode_bpf_instruction(BPF_RETURN, SECCOMP_RET_ERRNO | errno.EPERM),
])
LANDLOCK_RULES = encode_deny_rule(SYS_LANDLOCK_CREATE_RULESET, errno.ENOSYS)

deny_rules = {"namespaces": NAMESPACE_RULES, "landlock": LANDLOCK_RULES}[sys.argv[1]]
program = encode_bpf_instruction(BPF_LOAD_WORD, SYSCALL_NUMBER_OFFSET) + deny_rules + encode_bpf_instruction(BPF_RETURN, SECCOMP_RET_ALLOW)
program_buffer = ctypes.create_string_buffer(program)
program_header = struct.pack("HP", len(program) // BPF_INSTRUCTION_BYTES, ctypes.addressof(program_buffer))
libc = ctypes.CDLL(None)
zero = ctypes.c_long(0)
assert libc.prctl(PR_SET_NO_NEW_PRIVS, ctypes.c_long(1), zero, zero, zero) == 0
assert libc.prctl(PR_SET_SECCOMP, ctypes.c_long(SECCOMP_MODE_FILTER), program_header, zero, zero) == 0
os.execvp(sys.argv[2], sys.argv[2:])
