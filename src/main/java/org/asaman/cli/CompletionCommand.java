package org.asaman.cli;

import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.asaman.cli.commands.AbstractCliCommand;
import org.asaman.cli.commands.BuildCommand;
import org.asaman.cli.terminal.ExitCode;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;

/// Implements `asaman completion`, which prints a shell completion script for `asaman` and
/// `asaman-generate`.
@Command(
    name = "completion",
    customSynopsis = "asaman completion bash|zsh",
    header = "Print a shell completion script.",
    description = "To enable completion in this shell, run `source <(asaman completion bash)`.",
    exitCodeList = "0:the script was printed")
final class CompletionCommand extends AbstractCliCommand {
  /// The supported shells. Bash and zsh get an identical completion script.
  enum Shell {
    BASH,
    ZSH;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /// Matches the lines to remove from picocli's generated completion script. Those lines have side
  /// effects, such as turning off file name completion or changing zsh's alias settings.
  private static final Pattern UNWANTED_SCRIPT_LINES =
      Pattern.compile("(?m)^.*(compopt \\+o default|COMPLETE_ALIASES$|alias ).*\n");

  /// Shell code that makes `--option=value` complete like `--option value`. Bash would otherwise
  /// treat the `=` as a separate argument.
  private static final String OPTION_EQUALS_VALUE_SNIPPET =
      """
        local at=$COMP_CWORD
        [ "${COMP_WORDS[at]}" != = ] || COMP_WORDS[at]=
        [ "${COMP_WORDS[at-1]}" != = ] || COMP_WORDS[at-1]=${COMP_WORDS[at-2]}
      """;

  /// Shell code that makes completion work on the first Tab press in zsh. Without this code, the
  /// first press only loads the completion script.
  private static final String ZSH_AUTOLOAD_SNIPPET =
      "[ \"${funcstack[1]-}\" != _asaman ] || _bash_complete -o default -F _complete_$service";

  @Parameters(paramLabel = "SHELL", description = "The shell: bash or zsh.")
  Shell shell = Shell.BASH;

  @Override
  public Integer call() {
    console.printLine("#compdef asaman asaman-generate");
    CommandLine rootCommand = CommandLineRunner.createAsamanCommandLine(console);
    CommandSpec buildSpec = new BuildCommand().createCommandLine(console).getCommandSpec();
    buildSpec.options().stream()
        .filter(option -> rootCommand.getCommandSpec().findOption(option.longestName()) == null)
        .forEach(option -> rootCommand.getCommandSpec().addOption(option.toBuilder().build()));
    for (CommandLine program :
        List.of(rootCommand, CommandLineRunner.createGenerateCommandLine(console))) {
      String name = program.getCommandName();
      String functionHeader = "function _complete_" + name + "() {\n";
      String script =
          UNWANTED_SCRIPT_LINES.matcher(AutoComplete.bash(name, program)).replaceAll("");
      console.printLines(
          script.replace(functionHeader, functionHeader + OPTION_EQUALS_VALUE_SNIPPET));
    }
    console.printLine(ZSH_AUTOLOAD_SNIPPET);
    return ExitCode.OK;
  }
}
