package org.asaman.build.execution.failedbuild;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PushbackInputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.commons.io.function.IOSupplier;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.FailedBuildDirectory;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.resource.ClasspathResources;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.cache.ScratchFolder;

/// Copies what one build wrote into its working directory. The build's inputs, such as its virtual
/// environment, compilers and crates, are left out.
public final class FailedBuildCapture implements AutoCloseable {
  private final DiskCacheStore store;
  private final String label;
  private final Set<String> inputNames;
  private final ScratchFolder folder;

  /// Whether the build's files were copied. After a successful copy, this is a `Kept` value with
  /// the path of the temporary `folder`.
  private volatile FailedBuildDirectory outcome =
      new FailedBuildDirectory.Lost("the sandbox ended before its files could be copied");

  /// @param label the start of the name of the directory that receives the files, such as
  ///   `demo-1.0`
  /// @param inputNames the top-level files and directories that were inputs of the build. They are
  ///   not copied
  public FailedBuildCapture(DiskCacheStore store, String label, Set<String> inputNames) {
    this.store = store;
    this.label = label;
    this.inputNames = inputNames;
    this.folder = store.createScratchFolder("failed");
  }

  /// Returns the command that runs `file_server.py` in a sandbox. [#copyFromSandbox] reads the
  /// sandbox's files through that script.
  ///
  /// @param buildCommand a command that starts Python, with a script as its last argument
  public static List<String> fileServerCommand(List<String> buildCommand) {
    return Stream.concat(
            buildCommand.stream().limit(buildCommand.size() - 1L),
            Stream.of("-ISc", ClasspathResources.text("engine/exec/file_server.py")))
        .toList();
  }

  /// Copies the files of a failed build out of its sandbox, and returns true. The first byte of
  /// `stdout` shows whether the build failed: `file_server.py` then runs and sends a greeting byte.
  /// Any other byte is pushed back, and this method returns false.
  public boolean copyFromSandbox(OutputStream stdin, PushbackInputStream stdout)
      throws IOException {
    int firstByte = stdout.read();
    if (firstByte != SandboxFileClient.GREETING) {
      if (firstByte >= 0) {
        stdout.unread(firstByte);
      }
      return false;
    }
    copy(new SandboxFileClient(stdin, stdout)::workingDirectory);
    // The file server exits when its input ends.
    ExceptionTranslator.runQuietly(stdin::close);
    return true;
  }

  /// Copies a working directory on the host, after every process of the build has ended.
  ///
  /// @param root the outermost directory that the build could write to
  public void copyFromHost(Path root, Path workingDirectory) {
    copy(() -> HostBuildFile.openDirectory(root, workingDirectory));
  }

  private void copy(IOSupplier<BuildFile> directory) {
    try {
      outcome =
          new FailedBuildDirectory.Kept(
              folder.path(),
              FailedBuildCopier.copy(
                  directory.get(), inputNames, folder.path(), FailedBuildCopier.Limits.DEFAULT));
    } catch (IOException e) {
      outcome = new FailedBuildDirectory.Lost(ProblemFormatter.describe(e));
    }
  }

  /// Hands the copied files to `FailedBuildCache`, which keeps them if this failure is later
  /// reported to the user. The directory's name ends with a hash of the action and the log, so that
  /// different failures get different directories.
  public FailedBuildDirectory stage(Digest action, Digest log) {
    FailedBuildDirectory directory = outcome;
    if (!(directory instanceof FailedBuildDirectory.Kept copy)) {
      return directory;
    }
    String hash = Digest.ofLines(action.toString(), log.toString()).hash().substring(0, 8);
    try {
      return new FailedBuildDirectory.Kept(
          store.failedBuilds().stage(copy.path(), label + "-" + hash), copy.omissions());
    } catch (IOException e) {
      return new FailedBuildDirectory.Lost(ProblemFormatter.describe(e));
    }
  }

  /// Deletes the copy, unless [#stage] has moved it.
  @Override
  public void close() {
    folder.close();
  }
}
