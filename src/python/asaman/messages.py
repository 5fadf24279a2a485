"""Formats errors and warnings like the Java program does: a summary, its cause, and one line for each hint."""

from __future__ import annotations


class Hint:
    """One thing that the user can do. `lines` is a command to run or text to paste."""

    def __init__(self, text: str, *lines: str) -> None:
        self.text, self.lines = text, lines

    def format(self) -> list[str]:
        return [f"hint: {self.text}{':' if self.lines else ''}", *("  " + line for line in self.lines)]


class Message:
    """The content of an error or a warning. `output` is quoted from another program, and `detail` is a further fact."""

    def __init__(self, summary: str, *hints: Hint, cause: str = "", output: str = "", detail: str = "") -> None:
        self.summary, self.hints, self.cause, self.output, self.detail = summary, hints, cause, output, detail

    def format(self, label: str = "error") -> str:
        lines = [f"{label}: {self.summary}"]
        if self.cause:
            lines.append("  cause: " + self.cause)
        lines += ["  | " + line for line in self.output.expandtabs().splitlines()]
        if self.detail:
            lines.append("  " + self.detail)
        lines += [line for hint in self.hints for line in hint.format()]
        return "\n".join(map(escape, lines))


def escape(line: str) -> str:
    """Escapes control characters, so that a path or a server's response cannot forge a `hint:` line."""
    return "".join(character if character.isprintable() else ascii(character)[1:-1] for character in line)
