package org.asaman.host.cache;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.SecureDirectoryStream;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.asaman.host.files.FilePermissions;
import org.asaman.host.files.RecursiveDeleter;

/// Simulates a malicious build that swaps a folder for a symlink while asaman is deleting the
/// folder. The symlink's target must survive.
///
/// Like a real build, the simulator holds an open handle to the parent folder. Renaming the parent
/// therefore does not stop the attack.
///
/// Tests run this class as another user, in a separate JVM. It may import only the Java packages
/// that [ChildJvmLauncher] puts on that JVM's class path.
public final class SymlinkRaceSimulator {
  private static final Path FOLDER_TO_DELETE = Path.of("real");
  private static final Path SYMLINK = Path.of("link");
  private static final Path MOVED_FOLDER = Path.of("aside");
  private static final String FILE_PREFIX = "file-";
  private static final int FILE_COUNT = 2000;

  private final Path victimFolder;

  private SymlinkRaceSimulator(Path folder) throws IOException {
    this.victimFolder = createFiles(folder.resolve("decoy"), FILE_COUNT);
    FilePermissions.makeTraversable(victimFolder);
  }

  /// Takes two arguments: a working directory and the number of rounds.
  static void main(String[] arguments) throws Exception {
    Path folder = Path.of(arguments[0]);
    swapRepeatedlyDuringDeletion(folder.resolve("open"), Integer.parseInt(arguments[1]));
    swapOnceDeletionStarts(folder.resolve("late"), /* deleteSubfolderOnly= */ false);
    swapOnceDeletionStarts(folder.resolve("beside"), /* deleteSubfolderOnly= */ true);
    checkPathologicalTreesAreDeleted(folder.resolve("hard"));
  }

  /// Deletes a temporary folder in each round, while another thread keeps swapping a subfolder with
  /// a symlink.
  static void swapRepeatedlyDuringDeletion(Path folder, int rounds) throws Exception {
    SymlinkRaceSimulator simulator = new SymlinkRaceSimulator(Files.createDirectories(folder));
    try (DiskCacheStore store = DiskCacheStore.open(folder.resolve("store"))) {
      for (int round = 0; round < rounds; round++) {
        Path tempFolder = store.createTempFolder("left");
        Path openFolder = Files.createDirectory(tempFolder.resolve("held"));
        Files.createSymbolicLink(openFolder.resolve(SYMLINK), simulator.victimFolder);
        Path _ = createFiles(openFolder.resolve(FOLDER_TO_DELETE), 3);
        try (SecureDirectoryStream<Path> handle = openHandle(openFolder)) {
          Thread swapThread = Thread.ofPlatform().start(() -> swapUntilInterrupted(handle));
          store.deleteTempFolder(tempFolder);
          swapThread.interrupt();
          swapThread.join();
        }
        simulator.requireVictimFolderIntact();
      }
    }
    requireEmpty(folder.resolve("store/tmp"));
  }

  /// Starts deleting a directory tree, and meanwhile replaces a subfolder with a symlink. Fails if
  /// the deletion follows the symlink.
  ///
  /// @param deleteSubfolderOnly true to start the deletion at that subfolder, false to start at its
  ///   parent
  static void swapOnceDeletionStarts(Path folder, boolean deleteSubfolderOnly) throws Exception {
    SymlinkRaceSimulator simulator = new SymlinkRaceSimulator(Files.createDirectories(folder));
    try (DiskCacheStore store = DiskCacheStore.open(folder.resolve("store"))) {
      Path tempFolder = store.createTempFolder("left");
      Path folderToDelete = createFiles(tempFolder.resolve(FOLDER_TO_DELETE), FILE_COUNT);
      Files.createSymbolicLink(tempFolder.resolve(SYMLINK), simulator.victimFolder);
      Path firstFile;
      try (Stream<Path> files = Files.list(folderToDelete)) {
        firstFile = files.findFirst().orElseThrow().getFileName();
      }
      try (SecureDirectoryStream<Path> parentHandle = openHandle(tempFolder);
          SecureDirectoryStream<Path> folderHandle = openHandle(folderToDelete)) {
        Thread swapThread =
            Thread.ofPlatform()
                .start(() -> {
                  while (exists(folderHandle, firstFile)) {
                    Thread.onSpinWait();
                  }
                  tryMove(parentHandle, FOLDER_TO_DELETE, MOVED_FOLDER);
                  tryMove(parentHandle, SYMLINK, FOLDER_TO_DELETE);
                });
        if (deleteSubfolderOnly) {
          RecursiveDeleter.delete(folderToDelete);
        } else {
          store.deleteTempFolder(tempFolder);
        }
        swapThread.join();
      }
      simulator.requireVictimFolderIntact();
    }
    requireEmpty(folder.resolve("store/tmp"));
  }

  /// Checks that difficult folders can be deleted: read-only ones, ones with names that are not
  /// UTF-8, and a tree 5,000 levels deep. That depth exceeds the limits on path length, stack size
  /// and open files.
  private static void checkPathologicalTreesAreDeleted(Path folder) throws Exception {
    try (DiskCacheStore store = DiskCacheStore.open(folder)) {
      Path tempFolder = store.createTempFolder("left");
      String script =
          """
          mkdir -p closed/within/closed "$(printf 'no\\377text')/$(printf '\\376')"
          touch closed/within/closed/file "$(printf 'no\\377text/\\375')"
          ln -s /nonexistent link
          chmod 555 closed/within/closed closed/within closed no* .
          """;
      Process shell =
          new ProcessBuilder("sh", "-euc", script)
              .directory(tempFolder.toFile())
              .inheritIO()
              .start();
      if (shell.waitFor() != 0) {
        throw new IllegalStateException("the shell failed");
      }
      store.deleteTempFolder(tempFolder);
      requireDeleted(tempFolder);
      tempFolder = store.createTempFolder("left");
      Path top = Files.createDirectory(tempFolder.resolve("0"));
      for (int i = 1; i < 5_000; i++) {
        Path wrapper = Files.createDirectory(tempFolder.resolve("" + i));
        Files.move(top, wrapper.resolve("n"));
        top = wrapper;
      }
      store.deleteTempFolder(tempFolder);
      requireDeleted(tempFolder);
    }
  }

  private static void requireDeleted(Path folder) {
    if (Files.exists(folder, LinkOption.NOFOLLOW_LINKS)) {
      throw new IllegalStateException("still there: " + folder);
    }
  }

  private static void swapUntilInterrupted(SecureDirectoryStream<Path> folder) {
    while (!Thread.currentThread().isInterrupted()) {
      tryMove(folder, FOLDER_TO_DELETE, MOVED_FOLDER);
      tryMove(folder, SYMLINK, FOLDER_TO_DELETE);
      tryMove(folder, FOLDER_TO_DELETE, SYMLINK);
      tryMove(folder, MOVED_FOLDER, FOLDER_TO_DELETE);
    }
  }

  private static boolean exists(SecureDirectoryStream<Path> folder, Path name) {
    try {
      var _ =
          folder
              .getFileAttributeView(name, BasicFileAttributeView.class, LinkOption.NOFOLLOW_LINKS)
              .readAttributes();
      return true;
    } catch (IOException _) {
      return false;
    }
  }

  private static void tryMove(SecureDirectoryStream<Path> folder, Path from, Path to) {
    try {
      folder.move(from, folder, to);
    } catch (IOException _) {
      // Failures are expected, because another thread is deleting these files.
    }
  }

  private static SecureDirectoryStream<Path> openHandle(Path folder) throws IOException {
    DirectoryStream<Path> handle = Files.newDirectoryStream(folder);
    return (SecureDirectoryStream<Path>) handle;
  }

  private static Path createFiles(Path folder, int count) throws IOException {
    Files.createDirectories(folder);
    for (int i = 0; i < count; i++) {
      Files.write(folder.resolve(FILE_PREFIX + i), new byte[0]);
    }
    return folder;
  }

  private void requireVictimFolderIntact() throws IOException {
    String mode = PosixFilePermissions.toString(Files.getPosixFilePermissions(victimFolder));
    int fileCount = Objects.requireNonNull(victimFolder.toFile().list()).length;
    if (fileCount != FILE_COUNT || !mode.equals("rwxr-xr-x")) {
      throw new IllegalStateException("the decoy has " + fileCount + " files and mode " + mode);
    }
  }

  private static void requireEmpty(Path folder) throws IOException {
    try (Stream<Path> entries = Files.list(folder)) {
      List<Path> leftovers = entries.toList();
      if (!leftovers.isEmpty()) {
        throw new IllegalStateException("left: " + leftovers);
      }
    }
  }
}
