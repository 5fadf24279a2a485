package org.asaman.host.sdist;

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
import org.apache.commons.io.function.IOFunction;
import org.asaman.formats.archive.CanonicalTarGzWriter;
import org.asaman.formats.archive.CanonicalTarGzWriter.Item;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.requirements.PortablePath;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.cache.ScratchFolder;
import org.asaman.host.files.FilePermissions;

/// Packs the files of a git commit or a project folder into a `.tar.gz`. asaman can then read them
/// like an sdist, with the same safety checks.
///
/// @param epochSecond the modification time of every archive member
public record GitCommitArchiver(long epochSecond, Predicate<Path> excludedFolders) {

  /// A git commit that was packed into a `.tar.gz` in the cache.
  ///
  /// @param result the value that the `writer` of [#packCommit] returned
  public record PackedCommit<T>(Digest archive, T result) {}

  /// Selects whether the archive contains the top-level `.git` directory.
  public enum GitDirectory {
    INCLUDE,
    EXCLUDE
  }

  /// Checks out a commit into a temporary folder, and adds an archive of it to the cache.
  ///
  /// @param writer checks out the commit into the empty folder that it receives
  public static <T> PackedCommit<T> packCommit(
      DiskCacheStore store,
      long epochSecond,
      GitDirectory gitDirectory,
      IOFunction<Path, T> writer) {
    try (ScratchFolder scratch = store.createScratchFolder("commit")) {
      Path tree = Files.createDirectory(scratch.resolve("tree"));
      T result = writer.apply(tree);
      GitCommitArchiver archiver =
          new GitCommitArchiver(
              epochSecond,
              folder ->
                  gitDirectory == GitDirectory.EXCLUDE && folder.equals(tree.resolve(".git")));
      return new PackedCommit<>(
          store.putFile(archiver.pack(tree, scratch.path(), "commit.tar.gz")), result);
    } catch (IOException e) {
      throw store.ioError(e);
    }
  }

  public Path pack(Path project, Path outputFolder, String fileName) {
    Path archive = outputFolder.resolve(fileName);
    try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(archive))) {
      CanonicalTarGzWriter.write(
          out, collectMembers(project), outputFolder.resolve("members"), epochSecond);
      return archive;
    } catch (IOException e) {
      throw AsamanException.badFile(project, "cannot be read as a project", e);
    }
  }

  private SortedMap<String, Item> collectMembers(Path project) throws IOException {
    SortedMap<String, Item> members = new TreeMap<>();
    Files.walkFileTree(
        project,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) {
            return excludedFolders.test(folder) && !folder.equals(project)
                ? FileVisitResult.SKIP_SUBTREE
                : FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes)
              throws IOException {
            String name = "project/" + PortablePath.relativize(project, file);
            if (attributes.isRegularFile()) {
              members.put(name, new Item.File(file, FilePermissions.isExecutable(file)));
            } else if (attributes.isSymbolicLink() && !Files.readSymbolicLink(file).isAbsolute()) {
              members.put(name, new Item.Symlink(Files.readSymbolicLink(file).toString()));
            }
            return FileVisitResult.CONTINUE;
          }
        });
    return members;
  }
}
