package org.asaman.engine.source.sdist;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.asaman.engine.host.files.FilePermissions;
import org.asaman.engine.host.cache.ScratchFolder;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.archive.CanonicalTarGzWriter;
import org.asaman.formats.archive.CanonicalTarGzWriter.Item;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.requirements.PortablePath;

/// Packs the exported files of a commit, so that they are read with the checks of any archive.
///
/// @param leftOut the folders that are not packed
public record CommitArchive(long epoch, Predicate<Path> leftOut) {

  /// Writes a commit into an empty folder.
  public interface Writer<T> {
    T checkOut(Path folder) throws IOException;
  }

  /// An archive in the store, and what its [Writer] returned.
  public record Packed<T>(Digest archive, T result) {}

  /// Whether an archive contains the top-level `.git` directory.
  public enum GitDirectory {
    INCLUDE,
    EXCLUDE
  }

  /// Checks out a commit, and packs it into the store.
  public static <T> Packed<T> ofCommit(
      CacheStore store, long epoch, GitDirectory gitDirectory, Writer<T> writer) {
    try (ScratchFolder work = store.createScratchFolder("commit")) {
      Path tree = Files.createDirectory(work.resolve("tree"));
      T result = writer.checkOut(tree);
      CommitArchive packer =
          new CommitArchive(
              epoch,
              folder ->
                  gitDirectory == GitDirectory.EXCLUDE && folder.equals(tree.resolve(".git")));
      return new Packed<>(store.putFile(packer.pack(tree, work.path(), "commit.tar.gz")), result);
    } catch (IOException e) {
      throw store.ioError(e);
    }
  }

  public Path pack(Path project, Path folder, String name) {
    Path archive = folder.resolve(name);
    try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(archive))) {
      CanonicalTarGzWriter.write(out, members(project), folder.resolve("members"), epoch);
      return archive;
    } catch (IOException e) {
      throw AsamanException.badFile(project, "cannot be read as a project", e, "");
    }
  }

  private SortedMap<String, Item> members(Path project) throws IOException {
    SortedMap<String, Item> members = new TreeMap<>();
    Files.walkFileTree(
        project,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes facts) {
            return leftOut.test(folder) && !folder.equals(project)
                ? FileVisitResult.SKIP_SUBTREE
                : FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes facts)
              throws IOException {
            String name = "project/" + PortablePath.relativize(project, file);
            if (facts.isRegularFile()) {
              members.put(name, new Item.File(file, FilePermissions.isExecutable(file)));
            } else if (facts.isSymbolicLink() && !Files.readSymbolicLink(file).isAbsolute()) {
              members.put(name, new Item.Symlink(Files.readSymbolicLink(file).toString()));
            }
            return FileVisitResult.CONTINUE;
          }
        });
    return members;
  }
}
