package org.asaman.build.execution.action;

import build.bazel.remote.execution.v2.Reapi;
import java.util.List;
import java.util.SortedMap;

/// The command line and environment variables of one build step. Corresponds to the `Command`
/// message in Bazel's Remote Execution API.
///
/// @param workingDirectory the folder to run in, relative to the root of the input files
/// @param outputPaths the files or folders to collect afterwards, relative to the working directory
public record BuildActionCommand(
    List<String> arguments,
    SortedMap<String, String> environment,
    String workingDirectory,
    List<String> outputPaths) {

  public BuildActionCommand {
    outputPaths = outputPaths.stream().sorted().toList();
  }

  public byte[] toBytes() {
    Reapi.Command.Builder message =
        Reapi.Command.newBuilder()
            .addAllArguments(arguments)
            .setWorkingDirectory(workingDirectory)
            .addAllOutputPaths(outputPaths);
    environment.forEach((name, value) ->
        message.addEnvironmentVariables(
            Reapi.Command.EnvironmentVariable.newBuilder().setName(name).setValue(value)));
    return message.build().toByteArray();
  }
}
