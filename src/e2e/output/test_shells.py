"""Tests shell tab completion and docs/reference/commands.md. Both are generated from asaman's option definitions."""

import pytest
from harness import CHECKOUT

# Each entry maps a partly typed command line to the text that pressing Tab must append.
EXPECTED_COMPLETIONS = {
    "asaman ver": "ify",
    "asaman --sand": "box",
    "asaman --sandbox b": "wrap",
    "asaman --build-deps s": "ource",
    "asaman -r requirements.txt --keep-s": "ources",
    r"asaman -r odd\ n": "ame.txt",
    "asaman --json no": "tes.md",
    "asaman lock --graph j": "son",
    "asaman stress -q n": "otes.md",
    "asaman verify n": "otes.md",
    "asaman completion z": "sh",
    "asaman-generate --format p": "ylock",
    "asaman-generate re": "quirements.txt",
}
# These snippets bind Ctrl-T to append the command line to the file `answers` and then clear it. The test reads completions from that file.
BASH_SETUP = r"""answer() { echo "${READLINE_LINE% }" >> answers; READLINE_LINE=; }; bind -x '"\C-t": answer'"""
ZSH_SETUP = 'autoload -Uz compinit; compinit -D -u; answer() { print -r -- "${BUFFER% }" >> answers; BUFFER=; }; zle -N answer; bindkey "^T" answer'


@pytest.mark.parametrize(("shell", "setup"), [
    pytest.param("bash --norc --noprofile -i", f"source <(asaman completion bash); {BASH_SETUP}", id="bash"),
    pytest.param("zsh -f -i", f"{ZSH_SETUP}; source <(asaman completion zsh)", id="zsh", marks=pytest.mark.zsh),
    pytest.param("zsh -f -i", f"asaman completion zsh > _asaman; fpath=(~ $fpath); {ZSH_SETUP}", id="zsh-fpath", marks=pytest.mark.zsh),
])
def test_tab_completes_commands_options_and_file_names(project, shell, setup):
    project.write({"setup": setup, "requirements.txt": "", "odd name.txt": "", "notes.md": ""})
    keys = "".join(f"{typed}\t\x14" for typed in EXPECTED_COMPLETIONS)
    project.at(HOME=project, TERM="dumb").run(["script", "-qec", shell, "/dev/null"], input=f" . ./setup\r{keys}exit\r")
    assert project.read("answers").splitlines() == [typed + completion for typed, completion in EXPECTED_COMPLETIONS.items()]


def test_command_reference_page_is_up_to_date(project):
    project.run('"$CHECKOUT/tools/commands" > commands.md')
    assert project.read("commands.md") == (CHECKOUT / "docs/reference/commands.md").read_text()
