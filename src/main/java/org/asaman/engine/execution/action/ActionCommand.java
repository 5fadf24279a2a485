package org.asaman.engine.execution.action;

import build.bazel.remote.execution.v2.Reapi;
import java.util.List;
import java.util.SortedMap;

/// A REAPI `Command`: the program that an action runs.
///
/// @param workingDirectory relative to the input root
/// @param outputPaths relative to the working directory
public record ActionCommand(
    List<String> arguments,
    SortedMap<String, String> environment,
    String workingDirectory,
    List<String> outputPaths) {

  public ActionCommand {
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
