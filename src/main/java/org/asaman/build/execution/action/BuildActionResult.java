package org.asaman.build.execution.action;

import build.bazel.remote.execution.v2.Reapi;
import com.google.protobuf.Duration;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.FailedBuildDirectory;

/// The result of one sandboxed build step. It corresponds to `ActionResult` in Bazel's Remote
/// Execution API.
///
/// @param outputs the output files, with paths relative to the working directory
/// @param log the digest of the combined stdout and stderr
/// @param worker where the step ran: the name of a local sandbox, or [#REMOTE_WORKER]
/// @param seconds the run time, or 0 if unknown
/// @param directory where `--keep-failed` saved the working directory of a failed step, or why it
///   was not saved. This field is not stored in the cache
public record BuildActionResult(
    List<OutputFile> outputs,
    int exitCode,
    Digest log,
    String worker,
    long seconds,
    FailedBuildDirectory directory) {

  /// The value of [#worker] for a build step that ran on another machine.
  public static final String REMOTE_WORKER = "remote";

  public record OutputFile(String path, Digest digest, boolean executable) {}

  public BuildActionResult {
    outputs = outputs.stream().sorted(Comparator.comparing(OutputFile::path)).toList();
  }

  public BuildActionResult(
      List<OutputFile> outputs, int exitCode, Digest log, String worker, long seconds) {
    this(outputs, exitCode, log, worker, seconds, FailedBuildDirectory.NotKept.NOT_APPLICABLE);
  }

  public BuildActionResult withDirectory(FailedBuildDirectory newDirectory) {
    return new BuildActionResult(outputs, exitCode, log, worker, seconds, newDirectory);
  }

  public Optional<OutputFile> findOutput(String path) {
    return outputs.stream().filter(file -> file.path().equals(path)).findFirst();
  }

  /// Returns the protobuf message that is stored in local and shared caches.
  public Reapi.ActionResult toProto() {
    Reapi.ActionResult.Builder message =
        Reapi.ActionResult.newBuilder()
            .setExitCode(exitCode)
            .setStdoutDigest(DigestProtobufConverter.toProto(log))
            .setExecutionMetadata(
                Reapi.ExecutedActionMetadata.newBuilder()
                    .setWorker(worker)
                    .setVirtualExecutionDuration(Duration.newBuilder().setSeconds(seconds)));
    for (OutputFile file : outputs) {
      message.addOutputFiles(
          Reapi.OutputFile.newBuilder()
              .setPath(file.path())
              .setDigest(DigestProtobufConverter.toProto(file.digest()))
              .setIsExecutable(file.executable()));
    }
    return message.build();
  }

  public static BuildActionResult parse(byte[] bytes) throws IOException {
    Reapi.ActionResult message = Reapi.ActionResult.parseFrom(bytes);
    List<OutputFile> outputs = new ArrayList<>();
    for (Reapi.OutputFile file : message.getOutputFilesList()) {
      outputs.add(
          new OutputFile(
              file.getPath(),
              DigestProtobufConverter.fromProto(file.getDigest()),
              file.getIsExecutable()));
    }
    Reapi.ExecutedActionMetadata metadata = message.getExecutionMetadata();
    return new BuildActionResult(
        outputs,
        message.getExitCode(),
        DigestProtobufConverter.fromProto(message.getStdoutDigest()),
        metadata.getWorker(),
        metadata.getVirtualExecutionDuration().getSeconds());
  }
}
