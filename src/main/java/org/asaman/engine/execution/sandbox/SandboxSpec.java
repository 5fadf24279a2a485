package org.asaman.engine.execution.sandbox;

import org.asaman.engine.execution.action.ExecutionProperties;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.stream.Collectors;

/// What one build sees: the host's system folders, what is bound in beside them, and nothing else.
///
/// `system` are files of the system that are this box's own, `binds` lie below the working
/// directory. `workingDirectory` is absolute and made anew in the box, empty but for the binds
/// below it.
///
/// @param output the folder below the working directory whose files are sent out when the command
///   has succeeded; empty if there is none
record SandboxSpec(
    String workingDirectory,
    List<Bind> system,
    List<Bind> binds,
    SortedMap<String, String> environment,
    List<String> arguments,
    String output,
    ExecutionProperties conditions) {

  /// A file or folder of the host that is shown read-only at a path of the box.
  record Bind(Path source, String target) {}

  /// Returns a box without bind mounts and without an output directory.
  static SandboxSpec of(
      String workingDirectory,
      SortedMap<String, String> environment,
      List<String> arguments,
      ExecutionProperties conditions) {
    return new SandboxSpec(workingDirectory, List.of(), List.of(), environment, arguments, "", conditions);
  }

  SandboxSpec withSystem(List<Bind> system) {
    return new SandboxSpec(workingDirectory, system, binds, environment, arguments, output, conditions);
  }

  /// Each tar archive in this folder is unpacked into the working directory, under its own name.
  static final String ARCHIVES = "/run/inputs/";

  /// Runs the command. With an output folder, all that the command prints goes to standard error,
  /// and standard output is a tar archive of that folder, if the command succeeds: so nothing of
  /// the host need be writable.
  private static final String RUN =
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

  /// The words that run the command in its environment and send out its output.
  List<String> words() {
    String unpack =
        system.stream()
            .map(Bind::target)
            .filter(file -> file.startsWith(ARCHIVES))
            .map(file ->
                "mkdir %1$s && tar -C %1$s -xmf %2$s >&2 || exit\n"
                    .formatted(
                        UnshareSandbox.quote(file.substring(ARCHIVES.length())), UnshareSandbox.quote(file)))
            .collect(Collectors.joining());
    List<String> words =
        new ArrayList<>(List.of("sh", "-c", unpack + RUN, "sh", output, "env", "-i"));
    environment.forEach((name, value) -> words.add(name + "=" + value));
    words.addAll(arguments);
    return words;
  }

  /// The same within limits.
  List<String> words(SandboxLimits limits) {
    List<String> words = new ArrayList<>(limits.inside());
    words.addAll(words());
    return words;
  }
}
