package org.asaman.engine.source.git;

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
import java.util.function.Function;
import org.asaman.engine.source.git.CommitTree.Entry;
import org.asaman.engine.source.git.CommitTree.Mode;
import org.asaman.engine.host.process.OperatingSystem;
import org.asaman.engine.host.files.ConfinedDirectory;
import org.asaman.engine.host.files.FilePermissions;
import org.asaman.formats.problem.AsamanException;

/// Writes a commit's files exactly as they are stored: no attribute or filter applies.
final class CommitExporter {
  private static final int BATCH = 10_000;
  private static final int BLOCK = 4096;
  private final CommitTree tree;
  private final Function<Entry, CachedClone> owner;
  private final Path target;
  private final long mostBytes;
  private final List<Entry> batch = new ArrayList<>();
  private long written;

  CommitExporter(CommitTree tree, Function<Entry, CachedClone> owner, Path target, long mostBytes) {
    this.tree = tree;
    this.owner = owner;
    this.target = target;
    this.mostBytes = mostBytes;
  }

  void run() {
    tree.walk("", this::add);
    flush();
  }

  private void add(Entry entry) {
    if (!entry.isBlob()) {
      tree.walk(entry.path(), this::add);
      return;
    }
    batch.add(entry);
    if (batch.size() == BATCH) {
      flush();
    }
  }

  private void flush() {
    tree.prefetch(batch);
    for (Entry entry : batch) {
      try {
        write(entry);
      } catch (IOException e) {
        throw AsamanException.badFile(entry.path(), "cannot be exported", e, "");
      } catch (InvalidPathException _) {
        throw owner.apply(entry).refusal("has an invalid name or link at " + entry.path());
      }
    }
    batch.clear();
  }

  private void write(Entry entry) throws IOException {
    ConfinedDirectory.requireName(entry.path());
    Path file = target;
    for (Path name : target.getFileSystem().getPath(entry.path())) {
      // Where case is ignored, a link could already have the name of this folder.
      if (!Files.isDirectory(file, LinkOption.NOFOLLOW_LINKS)) {
        Files.createDirectory(file);
      }
      file = file.resolve(name);
    }
    written += BLOCK;
    // On Windows a link becomes a file with its target, as in git's own checkouts.
    if (entry.mode() == Mode.LINK && !OperatingSystem.isWindows()) {
      byte[] link =
          tree.content(entry, Math.clamp(mostBytes - written, 0, BLOCK))
              .orElseThrow(() -> tooLarge(entry));
      Files.createSymbolicLink(file, Path.of(new String(link, UTF_8)));
      return;
    }
    try (OutputStream out = Files.newOutputStream(file, StandardOpenOption.CREATE_NEW)) {
      if (!owner.apply(entry).copy(entry.id(), "blob", mostBytes - written, out)) {
        throw tooLarge(entry);
      }
    }
    written += Files.size(file);
    FilePermissions.set(file, entry.mode() == Mode.EXECUTABLE ? "rwxr-xr-x" : "rw-r--r--");
  }

  private AsamanException tooLarge(Entry entry) {
    return owner.apply(entry).remote().overLimit("is too large to export, at " + entry.path());
  }
}
