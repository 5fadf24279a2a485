"""Names the compiled modules that are not what their source compiles to. Reads pairs of both, each ended by a NUL.

No module is run, and bytecode is read here and not by Python: its own reader trusts what it reads.
"""

import marshal
import re
import struct
import sys

NEW = sys.version_info >= (3, 11)
SIMPLE = {"N": None, "F": False, "T": True, "S": StopIteration, ".": Ellipsis, "0": ()}


class Reader:
    """Reads what `marshal` writes into values that are equal if what they stand for is."""

    def __init__(self, data):
        self.data = data
        self.at = 0
        self.known = []

    def take(self, count):
        part = self.data[self.at:self.at + count]
        if count < 0 or len(part) != count:
            raise ValueError("points past its end")
        self.at += count
        return part

    def number(self):
        return struct.unpack("<i", self.take(4))[0]

    def value(self):
        byte = self.take(1)[0]
        kind = chr(byte & 0x7F)
        if kind == "r":
            place = self.number()
            if place < 0:
                raise ValueError("refers to nothing")
            return self.known[place]
        if kind in SIMPLE and byte & 0x80:
            raise ValueError("numbers what Python does not")
        place = len(self.known)
        if byte & 0x80:
            self.known.append(None)
        value = self.content(kind)
        if byte & 0x80:
            self.known[place] = value
        return value

    def content(self, kind):
        if kind in SIMPLE:
            return kind, SIMPLE[kind]
        if kind == "i":
            return "int", self.number()
        if kind == "l":
            size = self.number()
            return "int", size, self.take(2 * abs(size))
        if kind in "gy":
            return kind, self.take(8 if kind == "g" else 16)
        if kind == "s":
            return "bytes", self.take(self.number())
        if kind in "utaAzZ":
            text = self.take(self.take(1)[0] if kind in "zZ" else self.number())
            if kind in "aAzZ" and not text.isascii():
                raise ValueError("calls text what is none")
            return "text", text
        if kind in "()":
            return "tuple", [self.value() for _ in range(self.take(1)[0] if kind == ")" else self.number())]
        if kind == ":":
            return "slice", [self.value() for _ in range(3)]
        if kind == ">":
            return "frozenset", sorted((self.value() for _ in range(self.number())), key=repr)
        if kind == "c":
            return self.code()
        raise ValueError("is of no kind that the compiler writes")  # such as a list or a set

    def code(self):
        numbers = [self.number() for _ in range(5 if NEW else 6)]
        values = [self.value() for _ in range(8)]
        del values[5 if NEW else 6]  # the name of the file
        return "code", numbers, values, self.number(), [self.value() for _ in range(2 if NEW else 1)]


def read(path):
    with open(path, "rb") as file:
        return file.read()


names = sys.stdin.read().split("\0")[:-1]
for bytecode, source in zip(names[::2], names[1::2]):
    optimised = re.search(r"\.opt-(\d)\.pyc$", bytecode)
    try:
        code = compile(read(source), source, "exec", dont_inherit=True, optimize=int(optimised.group(1)) if optimised else 0)
        reader = Reader(read(bytecode)[16:])
        same = reader.value() == Reader(marshal.dumps(code)).value() and reader.at == len(reader.data)
    except Exception:
        same = False
    if not same:
        sys.stdout.write(bytecode + "\0")
