"""Runs pairs of x86-64 functions in the Unicorn emulator, and reports whether the two behave identically.

Each line of input has two functions in hexadecimal. Each line of output is `same`, or the first difference.
Unicorn does not check alignment or track floating-point flags, so this script cannot detect differences in either.
"""

import functools
import random
import sys
from typing import Any

import unicorn
from unicorn import x86_const as x86

# These addresses must match those in X86FunctionFixture.java.
CODE = 0x7654_0000
HELPER = CODE + 0x2_0000
CONSTANTS = range(CODE + 0x3_0000, CODE + 0x3_1000)
PAGE = 0x1000
STACK = 0x7FFC_1234_0008
STATES = 24
MOST_STEPS = 150
EDGES = [0, 0, 1, 2, 3, 8, 31, 32, 64, 0x100] + [2**bits - less for bits in (7, 15, 31, 32, 63) for less in (0, 1)] + [2**64 - 1]
PREFIXES = bytes([0x26, 0x2E, 0x36, 0x3E, *range(0x40, 0x50), *range(0x64, 0x68), 0xF0, 0xF2, 0xF3])

Event = tuple[object, ...]


def named(names: str) -> list[int]:
    return [getattr(x86, "UC_X86_REG_" + name.upper()) for name in names.split()]


VECTORS = named(" ".join(f"xmm{number}" for number in range(16)))
PRESERVED = named("rbx rsp rbp r12 r13 r14 r15")
SCRATCH = named("rax rcx rdx rsi rdi r8 r9 r10 r11 eflags") + VECTORS
ARGUMENTS = named("rdi rsi rdx rcx r8 r9 r10") + VECTORS[:8]
RESULTS = named("rax rdx xmm0 xmm1")


@functools.cache
def numbers(seed: int) -> list[int]:
    """Depending on the seed: a few numbers that repeat, small ones, edges, or any."""
    chance = random.Random(seed)
    pools = [EDGES, list(range(4)), [chance.getrandbits(64) for _ in range(251)]]
    pools += [pools[0] + pools[2][:20], [chance.choice(EDGES), chance.getrandbits(64)], pools[2]]
    return chance.choices(pools[seed % len(pools)], k=251)


class Machine:
    """An emulated CPU. All memory except the code is memory-mapped I/O, so every address is valid and every access can be recorded."""

    def __init__(self) -> None:
        self.cpu: Any = unicorn.Uc(unicorn.UC_ARCH_X86, unicorn.UC_MODE_64)
        self.cpu.ctl_set_cpu_model(x86.UC_CPU_X86_HASWELL)
        self.cpu.ctl_set_tlb_mode(unicorn.UC_TLB_VIRTUAL)
        self.cpu.mem_map(CODE, PAGE, unicorn.UC_PROT_EXEC)
        for start, end in (0, CODE), (CODE + PAGE, 2**63), (2**63, 2**64):
            self.cpu.mmio_map(start, end - start, self.load, start, self.store, start)
        self.cpu.hook_add(unicorn.UC_HOOK_CODE, self.step)
        self.cpu.hook_add(unicorn.UC_HOOK_INTR, self.interrupt)
        self.cpu.reg_write(x86.UC_X86_REG_FS_BASE, 0x1111_0000_0000)
        self.cpu.reg_write(x86.UC_X86_REG_GS_BASE, 0x2222_0000_0000)
        self.states = []
        for seed in range(STATES):
            self.fill(SCRATCH + PRESERVED, seed)
            self.cpu.reg_write(x86.UC_X86_REG_RSP, STACK)
            self.states.append(self.cpu.context_save())
        self.events: list[Event] = []
        self.memory: dict[int, int] = {}
        self.seed = self.steps = self.before = 0
        self.last = slice(0)

    def fill(self, registers: list[int], seed: int) -> None:
        values = iter(numbers(seed))
        for register in registers:
            if register == x86.UC_X86_REG_EFLAGS:
                self.cpu.reg_write(register, random.Random(seed).getrandbits(12) & 0x8D5)
            else:
                self.cpu.reg_write(register, next(values) | (next(values) << 64 if register in VECTORS else 0))

    def values(self, registers: list[int]) -> list[str]:
        return [hex(self.cpu.reg_read(register)) for register in registers]

    def load(self, _: object, offset: int, size: int, start: int) -> int:
        address = start + offset
        if address not in CONSTANTS and abs(address - self.cpu.reg_read(x86.UC_X86_REG_RSP)) > PAGE:
            self.events.append(("read", hex(address), size))
        content = numbers(0 if address in CONSTANTS else self.seed)
        places = range(address, address + size)
        return int.from_bytes([self.memory.get(at, content[at // 8 % len(content)] >> at % 8 * 8 & 255) for at in places], "little")

    def store(self, _: object, offset: int, size: int, value: int, start: int) -> None:
        self.events.append(("store", hex(start + offset), size, hex(value)))
        self.memory.update((start + offset + i, value >> 8 * i & 255) for i in range(size) if start + offset not in CONSTANTS)

    def step(self, _: object, address: int, size: int, __: object) -> None:
        self.last = slice(address - CODE, address - CODE + size)
        self.steps += 1
        self.before = len(self.events)
        if self.steps > MOST_STEPS:
            self.cpu.emu_stop()

    def interrupt(self, _: object, number: int, __: object) -> None:
        self.events.append(("fault", number))
        self.cpu.emu_stop()

    def call(self, target: int) -> None:
        """Simulates a function call that overwrites all memory and every register that the callee may clobber."""
        reads, writes = (named("rdi"), named("rax rcx eflags")) if target == HELPER else (ARGUMENTS, SCRATCH)
        self.events.append(("call", hex(target), self.values(reads + named("rsp"))))
        self.seed += STATES
        self.memory.clear()
        self.fill(writes, self.seed)

    def run(self, code: bytes, seed: int) -> tuple[list[Event], bool]:
        """Runs a function, and returns the recorded events and whether the function finished within the step limit."""
        self.cpu.context_restore(self.states[seed])
        self.events, self.memory, self.seed, self.steps = [], {}, seed, 0
        start = CODE
        while True:
            try:
                self.cpu.emu_start(start, CODE + PAGE - 1)
                return self.events, self.steps <= MOST_STEPS
            except unicorn.UcError as error:
                if error.errno != unicorn.UC_ERR_FETCH_PROT:
                    return [*self.events, ("fault", str(error))], True
            target = self.cpu.reg_read(x86.UC_X86_REG_RIP)
            opcode = code[self.last].lstrip(PREFIXES)
            if opcode[0] == 0xE8 or (opcode[0] == 0xFF and opcode[1] >> 3 & 7 == 2):
                # Ignore the call's push of the return address, which differs between the two functions.
                self.events[self.before :] = [event for event in self.events[self.before :] if event[0] != "store"]
                self.call(target)
                if self.last.stop == len(code):
                    return self.events, True
                self.cpu.reg_write(x86.UC_X86_REG_RSP, (self.cpu.reg_read(x86.UC_X86_REG_RSP) + 8) % 2**64)
                start = CODE + self.last.stop
            else:
                if opcode[0] != 0xC3:
                    self.call(target)
                return [*self.events, ("return", hex(target), self.values(RESULTS + PRESERVED))], True

    def runs(self, code: bytes) -> list[tuple[list[Event], bool]]:
        self.cpu.mem_write(CODE, code.ljust(PAGE, b"\xcc"))
        self.cpu.ctl_remove_cache(CODE, CODE + PAGE)
        return [self.run(code, seed) for seed in range(STATES)]


def verdict(machine: Machine, one: bytes, other: bytes) -> str:
    """Returns `same`, or the first difference between two functions. A run that hits the step limit is compared only up to that point."""
    for seed, ((ours, we_end), (theirs, they_end)) in enumerate(zip(machine.runs(one), machine.runs(other), strict=True)):
        for our, their in zip(ours + [("end",)] * we_end, theirs + [("end",)] * they_end, strict=False):
            if our != their:
                return f"state {seed}: {our} against {their}"
    return "same"


def main() -> None:
    machine = Machine()
    for line in sys.stdin:
        print(verdict(machine, *map(bytes.fromhex, line.split())))


if __name__ == "__main__":
    main()
