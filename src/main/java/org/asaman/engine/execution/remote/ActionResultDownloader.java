package org.asaman.engine.execution.remote;

import build.bazel.remote.execution.v2.Reapi;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.asaman.engine.execution.action.ActionResult;
import org.asaman.engine.execution.action.ActionResult.OutputFile;
import org.asaman.engine.execution.action.DigestProtos;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.digest.Digest;

/// Takes results as servers have them, which are untrusted.
///
/// Of an output folder the regular files directly in it count, as they do of a build here.
record ActionResultDownloader(CacheStore store, CasClient cas, GrpcRetrier retry) {
  private static final long OUTPUT_LIMIT = 4L << 30;
  private static final int OUTPUT_FILES = 4096;
  private static final int OUTPUT_FOLDERS = 16;
  private static final int KEPT_LOG = 16 << 20;
  private static final long TREE_LIMIT = 16L << 20;
  private static final long LONGEST = 31_536_000;

  /// Brings all that a result names into the store.
  ///
  /// @throws MissingBlob when the server does not have some of it
  ActionResult take(Reapi.ActionResult told) throws InterruptedException {
    if (told.getOutputDirectoriesCount() > OUTPUT_FOLDERS) {
      throw nonsense("more output than a build may write");
    }
    Map<String, OutputFile> outputs = new TreeMap<>();
    for (Reapi.OutputFile file : told.getOutputFilesList()) {
      add(outputs, file.getPath(), digest(file.getDigest()), file.getIsExecutable());
    }
    for (Reapi.OutputDirectory folder : told.getOutputDirectoriesList()) {
      for (Reapi.FileNode file : directory(folder).getFilesList()) {
        String path = folder.getPath() + "/" + file.getName();
        add(outputs, path, digest(file.getDigest()), file.getIsExecutable());
      }
    }
    ByteString output = told.hasStdoutDigest() ? log(told.getStdoutDigest()) : told.getStdoutRaw();
    ByteString errors = told.hasStderrDigest() ? log(told.getStderrDigest()) : told.getStderrRaw();
    cas.fetch(outputs.values().stream().map(OutputFile::digest).toList());
    return new ActionResult(
        List.copyOf(outputs.values()),
        told.getExitCode(),
        store.put(output.concat(errors).toByteArray()),
        ActionResult.ELSEWHERE,
        seconds(told.getExecutionMetadata()));
  }

  private void add(
      Map<String, OutputFile> outputs, String path, Digest digest, boolean executable) {
    for (String name : path.split("/", -1)) {
      if (name.isEmpty() || name.equals(".") || name.equals("..") || name.indexOf('\0') >= 0) {
        throw nonsense("an output file that lies nowhere: " + path);
      }
    }
    outputs.put(path, new OutputFile(path, digest, executable));
    long size = outputs.values().stream().mapToLong(file -> file.digest().size()).sum();
    if (outputs.size() > OUTPUT_FILES || digest.size() > OUTPUT_LIMIT || size > OUTPUT_LIMIT) {
      throw nonsense("more output than a build may write");
    }
  }

  private Reapi.Directory directory(Reapi.OutputDirectory folder) throws InterruptedException {
    Digest tree = digest(folder.getTreeDigest());
    if (tree.size() > TREE_LIMIT) {
      throw nonsense("more output than a build may write");
    }
    cas.fetch(List.of(tree));
    try {
      return Reapi.Tree.parseFrom(store.read(tree)).getRoot();
    } catch (InvalidProtocolBufferException _) {
      throw nonsense("an output folder that is none: " + folder.getPath());
    }
  }

  /// What went to standard output or error; of much the end.
  private ByteString log(Reapi.Digest message) throws InterruptedException {
    Digest digest = digest(message);
    if (digest.size() > KEPT_LOG) {
      return ByteString.copyFrom(cas.streams().end(digest, KEPT_LOG));
    }
    cas.fetch(List.of(digest));
    return ByteString.copyFrom(store.read(digest));
  }

  private static long seconds(Reapi.ExecutedActionMetadata metadata) {
    long seconds =
        metadata.hasVirtualExecutionDuration()
            ? metadata.getVirtualExecutionDuration().getSeconds()
            : metadata.getExecutionCompletedTimestamp().getSeconds()
                - metadata.getExecutionStartTimestamp().getSeconds();
    return Math.clamp(seconds, 0, LONGEST);
  }

  private Digest digest(Reapi.Digest message) {
    try {
      return DigestProtos.digest(message);
    } catch (InvalidProtocolBufferException _) {
      throw nonsense("a digest that is none");
    }
  }

  private RuntimeException nonsense(String what) {
    return retry.problem("answers with " + what, "do not use this server");
  }
}
