"""Runs pairs of x86-64 functions in the Unicorn emulator, and reports whether the two behave identically.

Each input line has the machine code of two functions, in hexadecimal. For each line, the script prints `same` or the first difference.
Unicorn does not check alignment or track floating-point flags, so this script cannot detect differences in either.
"""

import functools
import random
import sys
from typing import Any

import unicorn
from unicorn import x86_const as x86

# X86FunctionFixture.java generates machine code for this memory layout, so the following three addresses must match the ones in that file.
CODE_ADDRESS = 0x7654_0000
HELPER_ADDRESS = CODE_ADDRESS + 0x2_0000
CONSTANT_ADDRESSES = range(CODE_ADDRESS + 0x3_0000, CODE_ADDRESS + 0x3_1000)
PAGE_BYTES = 0x1000
INITIAL_STACK_POINTER = 0x7FFC_1234_0008
INITIAL_STATE_COUNT = 24
MAX_INSTRUCTIONS = 150
BOUNDARY_VALUES = [0, 0, 1, 2, 3, 8, 31, 32, 64, 0x100] + [2**bits - decrement for bits in (7, 15, 31, 32, 63) for decrement in (0, 1)] + [2**64 - 1]
INSTRUCTION_PREFIXES = bytes([0x26, 0x2E, 0x36, 0x3E, *range(0x40, 0x50), *range(0x64, 0x68), 0xF0, 0xF2, 0xF3])

# An event is an observable effect of a function: a memory access, a call, a return or a fault.
Event = tuple[object, ...]


def get_register_ids(register_names: str) -> list[int]:
    """Returns Unicorn's IDs for a space-separated list of register names."""
    return [getattr(x86, "UC_X86_REG_" + name.upper()) for name in register_names.split()]


VECTOR_REGISTERS = get_register_ids(" ".join(f"xmm{number}" for number in range(16)))
CALLEE_SAVED_REGISTERS = get_register_ids("rbx rsp rbp r12 r13 r14 r15")
CALLER_SAVED_REGISTERS = get_register_ids("rax rcx rdx rsi rdi r8 r9 r10 r11 eflags") + VECTOR_REGISTERS
ARGUMENT_REGISTERS = get_register_ids("rdi rsi rdx rcx r8 r9 r10") + VECTOR_REGISTERS[:8]
RETURN_REGISTERS = get_register_ids("rax rdx xmm0 xmm1")


@functools.cache
def generate_random_64_bit_values(seed: int) -> list[int]:
    """Returns 251 random 64-bit values for filling registers and memory.

    The seed also selects the kind of values: integer boundary values, small numbers, arbitrary values, a mixture, or only two distinct values.
    """
    rng = random.Random(seed)
    value_pools = [BOUNDARY_VALUES, list(range(4)), [rng.getrandbits(64) for _ in range(251)]]
    value_pools += [value_pools[0] + value_pools[2][:20], [rng.choice(BOUNDARY_VALUES), rng.getrandbits(64)], value_pools[2]]
    return rng.choices(value_pools[seed % len(value_pools)], k=251)


class TracingEmulator:
    """An emulated x86-64 CPU that records the memory accesses, calls and returns of a function.

    All memory except the code is mapped as I/O with callbacks, so every address is valid and every access can be observed.
    """

    def __init__(self) -> None:
        self.cpu: Any = unicorn.Uc(unicorn.UC_ARCH_X86, unicorn.UC_MODE_64)
        self.cpu.ctl_set_cpu_model(x86.UC_CPU_X86_HASWELL)
        self.cpu.ctl_set_tlb_mode(unicorn.UC_TLB_VIRTUAL)
        self.cpu.mem_map(CODE_ADDRESS, PAGE_BYTES, unicorn.UC_PROT_EXEC)
        for start, end in (0, CODE_ADDRESS), (CODE_ADDRESS + PAGE_BYTES, 2**63), (2**63, 2**64):
            self.cpu.mmio_map(start, end - start, self.on_memory_read, start, self.on_memory_write, start)
        self.cpu.hook_add(unicorn.UC_HOOK_CODE, self.on_instruction)
        self.cpu.hook_add(unicorn.UC_HOOK_INTR, self.on_interrupt)
        self.cpu.reg_write(x86.UC_X86_REG_FS_BASE, 0x1111_0000_0000)
        self.cpu.reg_write(x86.UC_X86_REG_GS_BASE, 0x2222_0000_0000)
        self.initial_states = []
        for seed in range(INITIAL_STATE_COUNT):
            self.randomize_registers(CALLER_SAVED_REGISTERS + CALLEE_SAVED_REGISTERS, seed)
            self.cpu.reg_write(x86.UC_X86_REG_RSP, INITIAL_STACK_POINTER)
            self.initial_states.append(self.cpu.context_save())
        self.events: list[Event] = []
        self.written_bytes: dict[int, int] = {}
        self.seed = self.instruction_count = self.instruction_event_index = 0
        self.last_instruction = slice(0)

    def randomize_registers(self, registers: list[int], seed: int) -> None:
        words = iter(generate_random_64_bit_values(seed))
        for register in registers:
            if register == x86.UC_X86_REG_EFLAGS:
                self.cpu.reg_write(register, random.Random(seed).getrandbits(12) & 0x8D5)
            else:
                self.cpu.reg_write(register, next(words) | (next(words) << 64 if register in VECTOR_REGISTERS else 0))

    def read_registers_as_hex(self, registers: list[int]) -> list[str]:
        return [hex(self.cpu.reg_read(register)) for register in registers]

    def on_memory_read(self, _: object, offset: int, size: int, region_start: int) -> int:
        """Returns the value for an emulated memory read: the bytes last written to that address, or else pseudo-random bytes.

        Also records the read in `self.events`, except for reads of constants and reads within one page of the stack pointer.
        """
        address = region_start + offset
        if address not in CONSTANT_ADDRESSES and abs(address - self.cpu.reg_read(x86.UC_X86_REG_RSP)) > PAGE_BYTES:
            self.events.append(("read", hex(address), size))
        initial_words = generate_random_64_bit_values(0 if address in CONSTANT_ADDRESSES else self.seed)
        byte_addresses = range(address, address + size)
        content = [
            self.written_bytes.get(byte_address, initial_words[byte_address // 8 % len(initial_words)] >> byte_address % 8 * 8 & 255)
            for byte_address in byte_addresses
        ]
        return int.from_bytes(content, "little")

    def on_memory_write(self, _: object, offset: int, size: int, value: int, region_start: int) -> None:
        """Adds an emulated memory write to `self.events`, and saves the bytes for later reads. Writes to the region of constants are not saved."""
        address = region_start + offset
        self.events.append(("store", hex(address), size, hex(value)))
        self.written_bytes.update((address + i, value >> 8 * i & 255) for i in range(size) if address not in CONSTANT_ADDRESSES)

    def on_instruction(self, _: object, address: int, size: int, __: object) -> None:
        """Remembers the instruction that is about to run, and stops the emulation if the instruction limit is exceeded."""
        self.last_instruction = slice(address - CODE_ADDRESS, address - CODE_ADDRESS + size)
        self.instruction_count += 1
        self.instruction_event_index = len(self.events)
        if self.instruction_count > MAX_INSTRUCTIONS:
            self.cpu.emu_stop()

    def on_interrupt(self, _: object, interrupt_number: int, __: object) -> None:
        self.events.append(("fault", interrupt_number))
        self.cpu.emu_stop()

    def simulate_call(self, target: int) -> None:
        """Records a call to the address `target`. Then simulates the callee by randomizing all memory and the clobbered registers."""
        if target == HELPER_ADDRESS:
            input_registers, clobbered_registers = get_register_ids("rdi"), get_register_ids("rax rcx eflags")
        else:
            input_registers, clobbered_registers = ARGUMENT_REGISTERS, CALLER_SAVED_REGISTERS
        self.events.append(("call", hex(target), self.read_registers_as_hex(input_registers + get_register_ids("rsp"))))
        self.seed += INITIAL_STATE_COUNT
        self.written_bytes.clear()
        self.randomize_registers(clobbered_registers, self.seed)

    def trace_function(self, code: bytes, seed: int) -> tuple[list[Event], bool]:
        """Emulates the machine code `code`, starting from the random register values that `seed` selects.

        Returns the function's memory accesses, calls and returns, and whether it finished within the instruction limit.
        """
        self.cpu.context_restore(self.initial_states[seed])
        self.events, self.written_bytes, self.seed, self.instruction_count = [], {}, seed, 0
        resume_address = CODE_ADDRESS
        while True:
            try:
                self.cpu.emu_start(resume_address, CODE_ADDRESS + PAGE_BYTES - 1)
                return self.events, self.instruction_count <= MAX_INSTRUCTIONS
            except unicorn.UcError as error:
                if error.errno != unicorn.UC_ERR_FETCH_PROT:
                    return [*self.events, ("fault", str(error))], True
            # Unicorn failed to fetch an instruction. Only the function's own page is executable, so the function has called, jumped or
            # returned to an address outside itself. The last opcode tells which of the three happened.
            target = self.cpu.reg_read(x86.UC_X86_REG_RIP)
            opcode = code[self.last_instruction].lstrip(INSTRUCTION_PREFIXES)
            # The opcodes E8 and FF /2 are the direct and the indirect `call`.
            if opcode[0] == 0xE8 or (opcode[0] == 0xFF and opcode[1] >> 3 & 7 == 2):
                # Drop the memory write with which `call` pushed its return address. That address can differ between equivalent functions.
                self.events[self.instruction_event_index :] = [event for event in self.events[self.instruction_event_index :] if event[0] != "store"]
                self.simulate_call(target)
                if self.last_instruction.stop == len(code):
                    return self.events, True
                self.cpu.reg_write(x86.UC_X86_REG_RSP, (self.cpu.reg_read(x86.UC_X86_REG_RSP) + 8) % 2**64)
                resume_address = CODE_ADDRESS + self.last_instruction.stop
            else:
                # If the function left by a jump instead of `ret` (opcode C3), treat the jump as a tail call.
                if opcode[0] != 0xC3:
                    self.simulate_call(target)
                return [*self.events, ("return", hex(target), self.read_registers_as_hex(RETURN_REGISTERS + CALLEE_SAVED_REGISTERS))], True

    def trace_from_all_initial_states(self, code: bytes) -> list[tuple[list[Event], bool]]:
        self.cpu.mem_write(CODE_ADDRESS, code.ljust(PAGE_BYTES, b"\xcc"))
        self.cpu.ctl_remove_cache(CODE_ADDRESS, CODE_ADDRESS + PAGE_BYTES)
        return [self.trace_function(code, seed) for seed in range(INITIAL_STATE_COUNT)]


def compare_functions(emulator: TracingEmulator, first_code: bytes, second_code: bytes) -> str:
    """Emulates two functions on the same random inputs, and returns "same" or a description of the first difference in their behaviour.

    If a function exceeds the instruction limit, only its behaviour up to that limit is compared.
    """
    first_traces = emulator.trace_from_all_initial_states(first_code)
    second_traces = emulator.trace_from_all_initial_states(second_code)
    for seed, ((first_events, first_finished), (second_events, second_finished)) in enumerate(zip(first_traces, second_traces, strict=True)):
        for first_event, second_event in zip(first_events + [("end",)] * first_finished, second_events + [("end",)] * second_finished, strict=False):
            if first_event != second_event:
                return f"state {seed}: {first_event} against {second_event}"
    return "same"


def main() -> None:
    emulator = TracingEmulator()
    for line in sys.stdin:
        print(compare_functions(emulator, *map(bytes.fromhex, line.split())))


if __name__ == "__main__":
    main()
