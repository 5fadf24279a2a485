package org.asaman.report;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.asaman.check.result.WheelVerificationResult;
import org.asaman.formats.config.AcceptedFindingsFile;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.requirements.Release;

/// The command that produced a report. Hints suggest variations of this command.
///
/// @param arguments the targets, followed by the options that affect what is checked, in long form
/// @param environment the virtual environment among the targets, if there is exactly one
/// @param isSynced true if the project uses `asaman sync`
/// @param acceptedFindingsFile returns the `asaman-accepted.toml` of the project that a wheel
///   belongs to
/// @param diffOptions the options with which `asaman diff` finds the same lock file and indexes
public record VerifyCommandLine(
    Subcommand subcommand,
    List<String> arguments,
    Optional<Path> environment,
    boolean isSynced,
    Function<WheelVerificationResult, Path> acceptedFindingsFile,
    List<String> diffOptions) {
  /// The asaman subcommands that produce a verification report.
  public enum Subcommand {
    VERIFY,
    REVIEW;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /// The command line for a report that does not come from `asaman verify`, as in `asaman serve`.
  public static final VerifyCommandLine PLAIN =
      forProject(Path.of(AcceptedFindingsFile.FILE_NAME), List.of());

  /// Returns the command `asaman verify` without arguments, for the project whose
  /// `asaman-accepted.toml` is `acceptedFindingsFile`.
  public static VerifyCommandLine forProject(Path acceptedFindingsFile, List<String> diffOptions) {
    return new VerifyCommandLine(
        Subcommand.VERIFY,
        List.of(),
        Optional.empty(),
        false,
        _ -> acceptedFindingsFile,
        diffOptions);
  }

  boolean has(String flag) {
    return arguments.contains(flag);
  }

  VerifyCommandLine with(String... options) {
    return withArguments(Stream.concat(arguments.stream(), Stream.of(options)));
  }

  VerifyCommandLine withoutQuick() {
    return withArguments(arguments.stream().filter(argument -> !argument.equals("--quick")));
  }

  private VerifyCommandLine withArguments(Stream<String> newArguments) {
    return new VerifyCommandLine(
        subcommand,
        newArguments.toList(),
        environment,
        isSynced,
        acceptedFindingsFile,
        diffOptions);
  }

  /// Returns a hint such as "to check more, run", followed by this command.
  Hint toHint(String text) {
    return Hint.command(
        text,
        Stream.concat(Stream.of("asaman", subcommand.toString()), arguments.stream()).toList());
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
      // Pass `--no-cache`: uv hard-links installed files to its cache, so whoever edited an
      // installed file may have changed the cached copy too.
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
