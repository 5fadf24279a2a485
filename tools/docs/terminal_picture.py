# /// script
# requires-python = ">=3.15"
# dependencies = ["pyte==0.8.2"]
# ///
"""Runs asaman in a temporary project, and draws the terminal output as the SVG image for the README.

    uv run tools/docs/terminal_picture.py [PROGRAM]

PROGRAM is the asaman executable, and defaults to ./asaman in this checkout. uv and Python 3.15 must be on the PATH.
The script takes a few minutes, because asaman starts with an empty cache and must download compilers.
"""

import argparse
import errno
import itertools
import os
import pty
import shlex
import shutil
import subprocess
import sys
import tempfile
from dataclasses import dataclass
from pathlib import Path
from xml.sax.saxutils import escape

import pyte  # type: ignore[import-not-found, unused-ignore]

CHECKOUT = Path(__file__).resolve().parents[2]
OUTPUT_SVG = CHECKOUT / "docs/images/terminal.svg"
SETUP_COMMANDS = ["uv init -q --bare --python 3.15", "uv add -q --python 3.15 jinja2==3.1.6 markupsafe==3.0.3"]
DEMO_COMMANDS = ["asaman sync", "asaman verify wheels"]
SVG_TITLE = "A terminal in which asaman sync builds and installs two wheels, and asaman verify wheels rebuilds them and finds that both match"

COLUMNS, ROWS = 80, 100
FONT_SIZE, CELL_WIDTH, LINE_HEIGHT, MARGIN = 15, 9, 21, 18  # All four sizes are in pixels.
BACKGROUND_COLOUR = "#161b22"
# The keys are the colour names of the terminal emulator pyte, which calls yellow "brown".
HEX_COLOURS_BY_NAME = {
    "default": "#e6edf3", "black": "#6e7681", "red": "#ff7b72", "green": "#56d364", "brown": "#e3b341",
    "blue": "#79c0ff", "magenta": "#d2a8ff", "cyan": "#56d4dd", "white": "#e6edf3",
}


@dataclass(frozen=True)
class StyledSpan:
    """Adjacent characters of one line that have the same style."""

    column: int
    text: str
    colour: str
    bold: bool


def run_command_in_pseudo_terminal(command: str, project: Path, environment: dict[str, str]) -> bytes:
    """Runs a command in a pseudo-terminal, and returns a prompt line followed by the command's raw output. Exits if the command fails."""
    reader, terminal = pty.openpty()
    subprocess.run(["stty", "cols", str(COLUMNS), "rows", str(ROWS)], stdin=terminal, check=True)
    output = f"\x1b[34m$\x1b[0m \x1b[1m{command}\x1b[0m\r\n".encode()
    with subprocess.Popen(shlex.split(command), cwd=project, env=environment, stdin=terminal, stdout=terminal, stderr=terminal) as process:
        os.close(terminal)
        try:
            while chunk := os.read(reader, 65536):
                output += chunk
        except OSError as error:
            if error.errno != errno.EIO:  # Linux reports the end of a terminal's output as EIO.
                raise
        finally:
            os.close(reader)
    if process.returncode:
        sys.exit(f"{output.decode(errors='replace')}\nterminal_picture: `{command}` exited with {process.returncode}")
    return output


def record_terminal_output_of_readme_example(program: Path) -> bytes:
    """Runs the README's example commands in a new project, and returns their terminal output, separated by empty lines."""
    with tempfile.TemporaryDirectory() as temporary:
        project, bin_directory = Path(temporary, "demo"), Path(temporary, "bin")
        project.mkdir()
        bin_directory.mkdir()
        (bin_directory / "asaman").symlink_to(program)
        environment = {name: value for name, value in os.environ.items() if name not in ("CI", "NO_COLOR", "VIRTUAL_ENV")}
        environment |= {
            "PATH": f"{bin_directory}{os.pathsep}{os.environ['PATH']}",
            "TERM": "xterm-256color",
            "COLUMNS": str(COLUMNS),
            "XDG_CACHE_HOME": f"{temporary}/cache",
        }
        for command in SETUP_COMMANDS:
            run_command_in_pseudo_terminal(command, project, environment)
        return b"\r\n".join(run_command_in_pseudo_terminal(command, project, environment) for command in DEMO_COMMANDS)


def parse_terminal_output_into_styled_lines(output: bytes) -> list[list[StyledSpan]]:
    """Replays `output` in a terminal emulator, and returns the lines on the final screen. Overwritten progress lines are omitted."""
    screen = pyte.Screen(COLUMNS, ROWS)
    pyte.ByteStream(screen).feed(output)
    lines = []
    for row in range(screen.cursor.y):
        cells = [(column, screen.buffer[row][column]) for column in range(COLUMNS)]
        spans = []
        for (colour, bold), group in itertools.groupby(cells, lambda cell: (cell[1].fg, cell[1].bold)):
            columns, characters = zip(*group, strict=True)
            if text := "".join(character.data for character in characters).rstrip():
                spans.append(StyledSpan(columns[0], text, HEX_COLOURS_BY_NAME[colour.removeprefix("bright")], bold))
        lines.append(spans)
    return lines


def render_terminal_lines_as_svg(lines: list[list[StyledSpan]]) -> str:
    """Returns an SVG image of the terminal lines. Each text span has a fixed position and width, so the columns align in any font."""
    width, height = COLUMNS * CELL_WIDTH + 2 * MARGIN, len(lines) * LINE_HEIGHT + 2 * MARGIN
    elements = [
        f'<svg xmlns="http://www.w3.org/2000/svg" width="{width}" viewBox="0 0 {width} {height}" role="img" '
        f'font-family="ui-monospace, Menlo, Consolas, monospace" font-size="{FONT_SIZE}">',
        f"<title>{SVG_TITLE}</title>",
        f'<rect x="0.5" y="0.5" width="{width - 1}" height="{height - 1}" rx="8" fill="{BACKGROUND_COLOUR}" stroke="#57606a"/>',
    ]
    for row, spans in enumerate(lines):
        for span in spans:
            position = f'x="{MARGIN + span.column * CELL_WIDTH}" y="{MARGIN + FONT_SIZE + row * LINE_HEIGHT}"'
            style = f'fill="{span.colour}"' + (' font-weight="bold"' if span.bold else "")
            text = escape(span.text).replace(" ", "\N{NO-BREAK SPACE}")  # SVG would collapse consecutive ordinary spaces.
            elements.append(f'<text {position} textLength="{len(span.text) * CELL_WIDTH}" {style}>{text}</text>')
    return "\n".join([*elements, "</svg>\n"])


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("program", metavar="PROGRAM", nargs="?", default=str(CHECKOUT / "asaman"))
    name = parser.parse_args().program
    program = Path(shutil.which(name) or sys.exit(f"terminal_picture: cannot run {name}")).absolute()
    lines = parse_terminal_output_into_styled_lines(record_terminal_output_of_readme_example(program))
    text = "\n".join("".join(span.text for span in spans) for spans in lines)
    for directory in (Path(tempfile.gettempdir()), Path.home(), program.parent):
        if f"{directory}/" in text:
            sys.exit(f"{text}\nterminal_picture: the screen shows a path in {directory}")
    OUTPUT_SVG.write_text(render_terminal_lines_as_svg(lines), encoding="utf-8")


if __name__ == "__main__":
    main()
