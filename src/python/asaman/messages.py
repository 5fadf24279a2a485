"""Formats errors and warnings in the same layout as asaman's Java code: a summary, a cause, and one line for each hint."""

from __future__ import annotations


class Hint:
    """A suggestion that is printed below an error or warning. `lines` contains a command to run or text to paste."""

    def __init__(self, text: str, *lines: str) -> None:
        self.text, self.lines = text, lines

    def format(self) -> list[str]:
        return [f"hint: {self.text}{':' if self.lines else ''}", *("  " + line for line in self.lines)]


class Message:
    """An error or a warning for the user. `output` is the quoted output of a subprocess, and `detail` is an extra line, such as a log's path."""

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
        return "\n".join(map(escape_control_characters, lines))


def escape_control_characters(line: str) -> str:
    """Escapes control characters, such as newlines.

    Error messages quote paths and server responses. Without escaping, such text could start a new line that looks like asaman's own `hint:`.
    """
    return "".join(character if character.isprintable() else ascii(character)[1:-1] for character in line)
