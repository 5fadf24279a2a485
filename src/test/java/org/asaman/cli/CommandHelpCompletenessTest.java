package org.asaman.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.OutputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.asaman.cli.terminal.Console;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/// Checks that every command's help has a summary, a description, a synopsis, exit codes and option
/// descriptions.
class CommandHelpCompletenessTest {

  static Stream<CommandSpec> commands() {
    PrintStream ignoredOutput = new PrintStream(OutputStream.nullOutputStream());
    Console console = new Console(Map.of(), ignoredOutput, ignoredOutput);
    return Stream.of(
            CommandLineRunner.createAsamanCommandLine(console),
            CommandLineRunner.createGenerateCommandLine(console))
        .map(CommandLine::getCommandSpec)
        .flatMap(program ->
            Stream.concat(
                Stream.of(program),
                program.subcommands().values().stream().map(CommandLine::getCommandSpec)));
  }

  @ParameterizedTest
  @MethodSource("commands")
  void documentsPurposeUsageAndExitCodesOfEveryCommand(CommandSpec command) {
    UsageMessageSpec usage = command.usageMessage();
    assertThat(usage.header()).hasSize(1).allMatch(text -> text.matches("[A-Z].*[.?]"));
    assertThat(usage.description()).isNotEmpty();
    assertThat(usage.customSynopsis())
        .isNotEmpty()
        .allMatch(line -> line.strip().startsWith(command.qualifiedName()));
    assertThat(usage.exitCodeList()).containsKeys("0", "2", "70");
  }

  @ParameterizedTest
  @MethodSource("commands")
  void endsEveryOptionDescriptionWithPeriod(CommandSpec command) {
    List<ArgSpec> args = command.args().stream().filter(arg -> !arg.hidden()).toList();
    assertThat(args)
        .allSatisfy(arg -> assertThat(String.join(" ", arg.description())).endsWith("."));
  }
}
