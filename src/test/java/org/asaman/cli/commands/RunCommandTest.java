package org.asaman.cli.commands;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class RunCommandTest {
  /// The launcher must know where the options end, and does not start Java to find out.
  @Test
  void launcherKnowsEachOptionWithoutValue() throws IOException {
    Matcher flags =
        Pattern.compile("(?s)FLAGS = \"{3}(.*?)\"{3}")
            .matcher(Files.readString(Path.of("src/python/asaman/run_arguments.py")));
    assertThat(flags.find()).isTrue();
    RunCommand command = new RunCommand();
    assertThat(
            command.createCommandLine(command.console).getCommandSpec().options().stream()
                .filter(option -> option.arity().min() == 0)
                .flatMap(option -> Stream.of(option.names())))
        .containsExactlyInAnyOrder(flags.group(1).split("\\s+"));
  }
}
