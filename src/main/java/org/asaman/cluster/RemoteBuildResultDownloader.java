package org.asaman.cluster;

import build.bazel.remote.execution.v2.Reapi;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.asaman.build.execution.action.BuildActionResult;
import org.asaman.build.execution.action.BuildActionResult.OutputFile;
import org.asaman.build.execution.action.DigestProtobufConverter;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.host.cache.DiskCacheStore;

/// Validates the untrusted build results from a remote server, and downloads their files.
///
/// Subfolders and symlinks in an output folder are ignored, as in a local build.
record RemoteBuildResultDownloader(
    DiskCacheStore store, ContentAddressableStorageClient cas, GrpcRetrier retrier) {
  private static final long MAX_OUTPUT_BYTES = 4L << 30;
  private static final int MAX_OUTPUT_FILES = 4096;
  private static final int MAX_OUTPUT_FOLDERS = 16;
  private static final int MAX_LOG_BYTES = 16 << 20;
  private static final long MAX_TREE_BYTES = 16L << 20;
  private static final long MAX_DURATION_SECONDS = 31_536_000;

  /// Downloads the outputs and logs of a result into the local cache.
  ///
  /// @throws MissingBlobException if the server lacks one of the blobs
  BuildActionResult download(Reapi.ActionResult remoteResult) throws InterruptedException {
    if (remoteResult.getOutputDirectoriesCount() > MAX_OUTPUT_FOLDERS) {
      throw invalidResponse("it has more than " + MAX_OUTPUT_FOLDERS + " output directories");
    }
    Map<String, OutputFile> outputs = new TreeMap<>();
    for (Reapi.OutputFile file : remoteResult.getOutputFilesList()) {
      addOutput(outputs, file.getPath(), parseDigest(file.getDigest()), file.getIsExecutable());
    }
    for (Reapi.OutputDirectory folder : remoteResult.getOutputDirectoriesList()) {
      for (Reapi.FileNode file : downloadDirectoryListing(folder).getFilesList()) {
        String path = folder.getPath() + "/" + file.getName();
        addOutput(outputs, path, parseDigest(file.getDigest()), file.getIsExecutable());
      }
    }
    ByteString stdout =
        remoteResult.hasStdoutDigest()
            ? downloadLog(remoteResult.getStdoutDigest())
            : remoteResult.getStdoutRaw();
    ByteString stderr =
        remoteResult.hasStderrDigest()
            ? downloadLog(remoteResult.getStderrDigest())
            : remoteResult.getStderrRaw();
    cas.download(outputs.values().stream().map(OutputFile::digest).toList());
    return new BuildActionResult(
        List.copyOf(outputs.values()),
        remoteResult.getExitCode(),
        store.put(stdout.concat(stderr).toByteArray()),
        BuildActionResult.REMOTE_WORKER,
        durationSeconds(remoteResult.getExecutionMetadata()));
  }

  private void addOutput(
      Map<String, OutputFile> outputs, String path, Digest digest, boolean executable) {
    if (!ArchiveMemberPaths.hasOnlyPlainSegments(path) || path.indexOf('\0') >= 0) {
      throw invalidResponse("an output file has the unsafe path '" + path + "'");
    }
    outputs.put(path, new OutputFile(path, digest, executable));
    long totalBytes = outputs.values().stream().mapToLong(file -> file.digest().size()).sum();
    if (outputs.size() > MAX_OUTPUT_FILES
        || digest.size() > MAX_OUTPUT_BYTES
        || totalBytes > MAX_OUTPUT_BYTES) {
      throw invalidResponse(
          "the output exceeds the limit of %d files or %d MiB"
              .formatted(MAX_OUTPUT_FILES, MAX_OUTPUT_BYTES >> 20));
    }
  }

  private Reapi.Directory downloadDirectoryListing(Reapi.OutputDirectory folder)
      throws InterruptedException {
    Digest treeDigest = parseDigest(folder.getTreeDigest());
    if (treeDigest.size() > MAX_TREE_BYTES) {
      throw invalidResponse(
          "a directory listing is larger than " + (MAX_TREE_BYTES >> 20) + " MiB");
    }
    cas.download(List.of(treeDigest));
    try {
      return Reapi.Tree.parseFrom(store.read(treeDigest)).getRoot();
    } catch (InvalidProtocolBufferException _) {
      throw invalidResponse("the listing of the directory '" + folder.getPath() + "' is malformed");
    }
  }

  /// Downloads the stdout or stderr of a remote build. Keeps only the last [#MAX_LOG_BYTES] bytes.
  private ByteString downloadLog(Reapi.Digest digestProto) throws InterruptedException {
    Digest digest = parseDigest(digestProto);
    if (digest.size() > MAX_LOG_BYTES) {
      return ByteString.copyFrom(cas.byteStreamClient().readTail(digest, MAX_LOG_BYTES));
    }
    cas.download(List.of(digest));
    return ByteString.copyFrom(store.read(digest));
  }

  private static long durationSeconds(Reapi.ExecutedActionMetadata metadata) {
    long seconds =
        metadata.hasVirtualExecutionDuration()
            ? metadata.getVirtualExecutionDuration().getSeconds()
            : metadata.getExecutionCompletedTimestamp().getSeconds()
                - metadata.getExecutionStartTimestamp().getSeconds();
    return Math.clamp(seconds, 0, MAX_DURATION_SECONDS);
  }

  private Digest parseDigest(Reapi.Digest digestProto) {
    try {
      return DigestProtobufConverter.fromProto(digestProto);
    } catch (InvalidProtocolBufferException _) {
      throw invalidResponse("a file's hash or size is malformed");
    }
  }

  private RuntimeException invalidResponse(String cause) {
    return retrier.serverError(
        Message.of("the server sent an invalid build result")
            .withCause(cause)
            .withHints(Hint.of("do not use this server until its administrator has checked it")));
  }
}
