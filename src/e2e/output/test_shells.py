"""Completion in real shells, and docs/reference/commands.md."""

import pytest
from harness import CHECKOUT

# What is typed, and what Tab adds.
LINES = {
    "asaman ver": "ify",
    "asaman --sand": "box",
    "asaman --sandbox b": "wrap",
    "asaman --build-deps s": "ource",
    "asaman -r requirements.txt --keep": "-sources",
    r"asaman -r odd\ n": "ame.txt",
    "asaman --json no": "tes.md",
    "asaman lock --graph j": "son",
    "asaman stress -q n": "otes.md",
    "asaman verify n": "otes.md",
    "asaman completion z": "sh",
    "asaman-generate --format p": "ylock",
    "asaman-generate re": "quirements.txt",
}
# Ctrl-T writes down what the line has become.
BASH = r"""answer() { echo "${READLINE_LINE% }" >> answers; READLINE_LINE=; }; bind -x '"\C-t": answer'"""
ZSH = 'autoload -Uz compinit; compinit -D -u; answer() { print -r -- "${BUFFER% }" >> answers; BUFFER=; }; zle -N answer; bindkey "^T" answer'


@pytest.mark.parametrize(("shell", "setup"), [
    pytest.param("bash --norc --noprofile -i", f"source <(asaman completion bash); {BASH}", id="bash"),
    pytest.param("zsh -f -i", f"{ZSH}; source <(asaman completion zsh)", id="zsh", marks=pytest.mark.zsh),
    pytest.param("zsh -f -i", f"asaman completion zsh > _asaman; fpath=(~ $fpath); {ZSH}", id="zsh-fpath", marks=pytest.mark.zsh),
])
def test_the_shell_completes(project, shell, setup):
    project.write({"setup": setup, "requirements.txt": "", "odd name.txt": "", "notes.md": ""})
    keys = "".join(f"{typed}\t\x14" for typed in LINES)
    project.at(HOME=project, TERM="dumb").run(["script", "-qec", shell, "/dev/null"], input=f" . ./setup\r{keys}exit\r")
    assert project.read("answers").splitlines() == [typed + added for typed, added in LINES.items()]


def test_the_page_of_commands_is_what_tools_commands_writes(project):
    project.run('"$CHECKOUT/tools/commands" > commands.md')
    assert project.read("commands.md") == (CHECKOUT / "docs/reference/commands.md").read_text()
