package org.asaman.engine.execution.action;

import build.bazel.remote.execution.v2.Reapi;
import com.google.protobuf.Duration;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.asaman.formats.digest.Digest;

/// What an action gave, as REAPI's `ActionResult`: output files, exit code and the log.
///
/// An output file's path is relative to the working directory; `log` is standard output and error
/// as they came.
///
/// @param seconds how long it ran; 0 where that is not known
public record ActionResult(
    List<OutputFile> outputs, int exitCode, Digest log, String worker, long seconds) {

  /// The worker of what came about elsewhere: what closed its box is for others to know.
  public static final String ELSEWHERE = "remote";

  /// A regular file that the action left in an output path.
  public record OutputFile(String path, Digest digest, boolean executable) {}

  public ActionResult {
    outputs = outputs.stream().sorted(Comparator.comparing(OutputFile::path)).toList();
  }

  public Optional<OutputFile> output(String path) {
    return outputs.stream().filter(o -> o.path().equals(path)).findFirst();
  }

  /// The form in which it is remembered, and shared with others.
  public Reapi.ActionResult toMessage() {
    Reapi.ActionResult.Builder message =
        Reapi.ActionResult.newBuilder()
            .setExitCode(exitCode)
            .setStdoutDigest(DigestProtos.message(log))
            .setExecutionMetadata(
                Reapi.ExecutedActionMetadata.newBuilder()
                    .setWorker(worker)
                    .setVirtualExecutionDuration(Duration.newBuilder().setSeconds(seconds)));
    for (OutputFile file : outputs) {
      message.addOutputFiles(
          Reapi.OutputFile.newBuilder()
              .setPath(file.path())
              .setDigest(DigestProtos.message(file.digest()))
              .setIsExecutable(file.executable()));
    }
    return message.build();
  }

  public static ActionResult read(byte[] bytes) throws IOException {
    Reapi.ActionResult message = Reapi.ActionResult.parseFrom(bytes);
    List<OutputFile> outputs = new ArrayList<>();
    for (Reapi.OutputFile file : message.getOutputFilesList()) {
      outputs.add(
          new OutputFile(
              file.getPath(), DigestProtos.digest(file.getDigest()), file.getIsExecutable()));
    }
    Reapi.ExecutedActionMetadata metadata = message.getExecutionMetadata();
    return new ActionResult(
        outputs,
        message.getExitCode(),
        DigestProtos.digest(message.getStdoutDigest()),
        metadata.getWorker(),
        metadata.getVirtualExecutionDuration().getSeconds());
  }
}
