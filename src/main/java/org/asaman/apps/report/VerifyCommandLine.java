package org.asaman.apps.report;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.requirements.Release;

/// The `asaman verify` command that produced a report. Hints suggest variations of this command.
///
/// @param arguments the targets, and the options that choose what is checked, by their long names
/// @param environment the virtual environment among the targets, if there is exactly one
/// @param isSynced true if the project uses `asaman sync`
public record VerifyCommandLine(
    List<String> arguments, Optional<Path> environment, boolean isSynced) {
  /// The command line for a report that does not come from `asaman verify`, as in `asaman serve`.
  public static final VerifyCommandLine PLAIN =
      new VerifyCommandLine(List.of(), Optional.empty(), false);

  boolean has(String flag) {
    return arguments.contains(flag);
  }

  VerifyCommandLine with(String... options) {
    return new VerifyCommandLine(
        Stream.concat(arguments.stream(), Stream.of(options)).toList(), environment, isSynced);
  }

  VerifyCommandLine withoutQuick() {
    return new VerifyCommandLine(
        arguments.stream().filter(argument -> !argument.equals("--quick")).toList(),
        environment,
        isSynced);
  }

  /// Returns a hint such as "to check more, run", followed by this command.
  Hint toHint(String text) {
    return Hint.command(
        text, Stream.concat(Stream.of("asaman", "verify"), arguments.stream()).toList());
  }

  /// Returns the command that restores a package's installed files, if the environment is known.
  ///
  /// @param wheelDirectory the directory that the package must come from, or empty for the index
  Optional<Hint> reinstallHint(Release release, Optional<Path> wheelDirectory) {
    String text = "then install it again with";
    if (isSynced) {
      return Optional.of(Hint.command(text, "asaman", "sync", "--locked"));
    }
    return environment.map(directory -> {
      // uv links installed files to its cache, so an edit may have changed the cached copy too.
      // That is why the command has `--no-cache`.
      List<String> command =
          new ArrayList<>(
              List.of(
                  "uv",
                  "pip",
                  "install",
                  "--reinstall",
                  "--no-deps",
                  "--no-cache",
                  "--python",
                  directory.toString()));
      wheelDirectory.ifPresent(
          wheels -> command.addAll(List.of("--no-index", "--find-links", wheels.toString())));
      command.add(release.toString());
      return Hint.command(text, command);
    });
  }
}
