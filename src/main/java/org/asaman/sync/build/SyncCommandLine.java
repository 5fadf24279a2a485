package org.asaman.sync.build;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import org.asaman.formats.config.OnlyBinaryOptionValue;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.requirements.ProjectName;

/// The command that the user typed, from which hints make the next one to run.
record SyncCommandLine(List<String> arguments) {
  SyncCommandLine without(String... flags) {
    return new SyncCommandLine(
        arguments.stream()
            .filter(argument -> !List.of(flags).contains(argument.split("=", 2)[0]))
            .toList());
  }

  /// Returns a copy without `--locked` and `--dry-run`, which prevent a sync from saving settings.
  SyncCommandLine unlocked() {
    return without("--locked", "--dry-run");
  }

  SyncCommandLine with(List<String> options) {
    List<String> command = new ArrayList<>(arguments);
    command.addAll(command.contains("--") ? command.indexOf("--") : command.size(), options);
    return new SyncCommandLine(command);
  }

  /// Returns a copy that names exactly these Pythons.
  SyncCommandLine withPythons(List<String> pythons) {
    List<String> command = new ArrayList<>();
    for (Iterator<String> rest = arguments.iterator(); rest.hasNext(); ) {
      String argument = rest.next();
      if (argument.equals("--python")) {
        rest.next();
      } else if (!argument.startsWith("--python=")) {
        command.add(argument);
      }
      if (argument.equals("--")) {
        rest.forEachRemaining(command::add);
      }
    }
    return new SyncCommandLine(command)
        .with(pythons.stream().flatMap(python -> Stream.of("--python", python)).toList());
  }

  SyncCommandLine withOnlyBinary(List<OnlyBinaryOptionValue> entries) {
    return withoutNoBinary(entries)
        .with(
            OnlyBinaryOptionValue.formatOptions(entries).stream()
                .flatMap(option -> Stream.of(option.split(" ", 2)))
                .toList());
  }

  /// Returns a copy whose `--no-binary` options do not contradict these entries.
  private SyncCommandLine withoutNoBinary(List<OnlyBinaryOptionValue> entries) {
    List<String> names = entries.stream().map(OnlyBinaryOptionValue::toString).toList();
    List<String> command = new ArrayList<>();
    for (Iterator<String> rest = arguments.iterator(); rest.hasNext(); ) {
      String argument = rest.next();
      String[] parts = argument.split("=", 2);
      if (!parts[0].equals("--no-binary")) {
        command.add(argument);
        continue;
      }
      Stream.of((parts.length == 2 ? parts[1] : rest.next()).split(",", -1))
          .filter(name -> !names.contains(ProjectName.normalize(name)))
          .forEach(name -> command.addAll(List.of(parts[0], name)));
    }
    return new SyncCommandLine(command);
  }

  /// Suggests this command with `--only-binary` for each entry. Omits `--locked` and `--dry-run`,
  /// which would keep the sync from saving that choice.
  ///
  /// @param instruction the words that introduce the command, such as `run`
  Hint onlyBinaryHint(List<OnlyBinaryOptionValue> entries, String instruction) {
    String wheels = entries.size() == 1 ? "wheel" : "wheels";
    return Hint.command(
        "to use the published " + wheels + " instead, " + instruction,
        unlocked().withOnlyBinary(entries).arguments());
  }
}
