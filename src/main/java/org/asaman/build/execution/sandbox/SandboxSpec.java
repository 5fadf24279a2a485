package org.asaman.build.execution.sandbox;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.stream.Collectors;
import org.asaman.build.execution.action.SandboxExecutionSettings;

/// Describes a command to run in a sandbox. The command sees only the given bind mounts and system
/// directories such as `/usr`.
///
/// @param workingDirectory the absolute path where the command runs. This directory is created in
///   the sandbox
/// @param systemBinds extra mounts outside the working directory
/// @param inputBinds mounts inside the working directory
/// @param outputDirectory where the command writes its output files, relative to the working
///   directory; an empty string if there are no output files
/// @param fileServer the command that lets asaman read the working directory if the build fails or
///   times out; empty if the directory is not kept
record SandboxSpec(
    String workingDirectory,
    List<BindMount> systemBinds,
    List<BindMount> inputBinds,
    SortedMap<String, String> environment,
    List<String> arguments,
    String outputDirectory,
    SandboxExecutionSettings settings,
    List<String> fileServer) {

  /// Mounts the host file or directory `source` read-only at `target` in the sandbox.
  record BindMount(Path source, String target) {}

  /// Creates a spec without inputs and without an output directory.
  static SandboxSpec of(
      String workingDirectory,
      List<BindMount> systemBinds,
      SortedMap<String, String> environment,
      List<String> arguments,
      SandboxExecutionSettings settings) {
    return new SandboxSpec(
        workingDirectory, systemBinds, List.of(), environment, arguments, "", settings, List.of());
  }

  /// The sandbox directory for inputs that are tar archives. Before the command starts,
  /// `/run/inputs/NAME` is extracted to `NAME` in the working directory.
  static final String ARCHIVE_DIRECTORY = "/run/inputs/";

  /// A shell script that runs the command and, on success, writes its output directory to stdout as
  /// a tar archive. The command's log is redirected to stderr. This way the sandbox needs no write
  /// access to the host.
  ///
  /// Without an output directory, the script only runs the command.
  private static final String RUN_SCRIPT =
      """
      output=$1
      shift
      if [ -z "$output" ]; then
        "$@"
        exit
      fi
      mkdir -p "$output"
      "$@" >&2 || exit
      tar -C "$output" -cf - .
      exit 0
      """;

  /// Like [#RUN_SCRIPT], but calls the shell function `serve` if the command fails. A line on stdin
  /// calls that function at once, which is how asaman reads the files of a build that timed out.
  private static final String RUN_OR_SERVE_SCRIPT =
      """
      output=$1
      shift
      mkdir -p "$output"
      exec 3<&0
      { read -r line && trap '' TERM && serve; } <&3 &
      exec 3<&-
      : | "$@" >&2
      status=$?
      { kill $!; wait $!; } 2> /dev/null
      if [ $status != 0 ]; then
        serve
        exit $status
      fi
      tar -C "$output" -cf - .
      exit 0
      """;

  /// Returns the shell command to run inside the sandbox. The shell extracts the input archives,
  /// runs the build, and writes the output files to stdout as a tar archive.
  List<String> innerCommand() {
    String extractScript =
        systemBinds.stream()
            .map(BindMount::target)
            .filter(archive -> archive.startsWith(ARCHIVE_DIRECTORY))
            .map(archive ->
                "mkdir %1$s && tar -C %1$s -xmf %2$s >&2 || exit\n"
                    .formatted(
                        UnshareSandbox.quote(archive.substring(ARCHIVE_DIRECTORY.length())),
                        UnshareSandbox.quote(archive)))
            .collect(Collectors.joining());
    String runScript =
        fileServer.isEmpty()
            ? RUN_SCRIPT
            : "serve() { %s 2> /dev/null; }\n"
                    .formatted(UnshareSandbox.quote(withEnvironment(fileServer)))
                + RUN_OR_SERVE_SCRIPT;
    List<String> command =
        new ArrayList<>(List.of("sh", "-c", extractScript + runScript, "sh", outputDirectory));
    command.addAll(withEnvironment(arguments));
    return command;
  }

  private List<String> withEnvironment(List<String> program) {
    List<String> command = new ArrayList<>(List.of("env", "-i"));
    environment.forEach((name, value) -> command.add(name + "=" + value));
    command.addAll(program);
    return command;
  }

  /// Returns the command line to run inside the sandbox, with the process count limit applied.
  List<String> innerCommand(SandboxLimits limits) {
    List<String> command = new ArrayList<>(limits.ulimitPrefix());
    command.addAll(innerCommand());
    return command;
  }
}
