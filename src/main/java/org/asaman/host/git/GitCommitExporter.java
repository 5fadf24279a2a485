package org.asaman.host.git;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import org.asaman.formats.problem.AsamanException;
import org.asaman.host.files.ExtractionDirectory;
import org.asaman.host.files.FilePermissions;
import org.asaman.host.git.GitCommitTree.Entry;
import org.asaman.host.git.GitCommitTree.Mode;
import org.asaman.host.process.OperatingSystem;

/// Writes a commit's files to a folder exactly as git stores them, without applying
/// `.gitattributes` or filters.
final class GitCommitExporter {
  private static final int BATCH_SIZE = 10_000;
  private static final int DISK_BLOCK_BYTES = 4096;
  private final GitCommitTree tree;
  private final Path target;
  private final long maxBytes;
  private final List<Entry> batch = new ArrayList<>();
  private long bytesWritten;

  GitCommitExporter(GitCommitTree tree, Path target, long maxBytes) {
    this.tree = tree;

    this.target = target;
    this.maxBytes = maxBytes;
  }

  void export() {
    tree.walk("", this::add);
    flush();
  }

  private void add(Entry entry) {
    if (!entry.isBlob()) {
      tree.walk(entry.path(), this::add);
      return;
    }
    batch.add(entry);
    if (batch.size() == BATCH_SIZE) {
      flush();
    }
  }

  private void flush() {
    tree.prefetch(batch);
    for (Entry entry : batch) {
      try {
        write(entry);
      } catch (IOException e) {
        throw GitCloneCache.withTerminalSummary(
            AsamanException.badFile(entry.path(), "cannot be exported", e),
            "failed to check out this file from git into " + target);
      } catch (InvalidPathException _) {
        throw tree.cloneContaining(entry)
            .contentError("has an invalid name or link at " + entry.path());
      }
    }
    batch.clear();
  }

  private void write(Entry entry) throws IOException {
    ExtractionDirectory.requireValidPath(entry.path());
    Path file = target;
    for (Path name : target.getFileSystem().getPath(entry.path())) {
      // Do not follow symlinks. On a case-insensitive file system, a symlink `A` could redirect the
      // file `a/b` out of the target folder.
      if (!Files.isDirectory(file, LinkOption.NOFOLLOW_LINKS)) {
        Files.createDirectory(file);
      }
      file = file.resolve(name);
    }
    bytesWritten += DISK_BLOCK_BYTES;
    // Create a real symlink, except on Windows. There, do as git does: write a regular file that
    // contains the target path.
    if (entry.mode() == Mode.LINK && !OperatingSystem.isWindows()) {
      byte[] linkTarget =
          tree.readBlob(entry, Math.clamp(maxBytes - bytesWritten, 0, DISK_BLOCK_BYTES))
              .orElseThrow(() -> tooLargeError(entry));
      Files.createSymbolicLink(file, Path.of(new String(linkTarget, UTF_8)));
      return;
    }
    try (OutputStream out = Files.newOutputStream(file, StandardOpenOption.CREATE_NEW)) {
      if (!tree.cloneContaining(entry)
          .copyObject(entry.id(), "blob", maxBytes - bytesWritten, out)) {
        throw tooLargeError(entry);
      }
    }
    bytesWritten += Files.size(file);
    FilePermissions.set(file, entry.mode() == Mode.EXECUTABLE ? "rwxr-xr-x" : "rw-r--r--");
  }

  private AsamanException tooLargeError(Entry entry) {
    return tree.cloneContaining(entry)
        .remote()
        .limitError("is too large to export, at " + entry.path());
  }
}
