package org.asaman.engine.host.cache;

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
import org.asaman.engine.host.files.FilePermissions;
import org.asaman.engine.host.files.RecursiveDeleter;

/// Simulates a process that outlives its build and swaps folders for symlinks while they are being
/// deleted. The symlinks point to a decoy folder, which stands in for host files and must stay
/// intact.
///
/// Like a sandboxed process, it holds an open directory handle, so renaming the folder does not
/// stop it. It runs in its own JVM so that it can run as any user, and may therefore depend only on
/// the cache code.
public final class SymlinkRaceSimulator {
  private static final Path REAL_FOLDER = Path.of("real");
  private static final Path SYMLINK = Path.of("link");
  private static final Path MOVED_FOLDER = Path.of("aside");
  private static final String FILE_PREFIX = "file-";
  private static final int FILE_COUNT = 2000;

  private final Path decoy;

  private SymlinkRaceSimulator(Path folder) throws IOException {
    this.decoy = createFiles(folder.resolve("decoy"), FILE_COUNT);
    FilePermissions.makeTraversable(decoy);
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
    try (CacheStore store = CacheStore.open(folder.resolve("store"))) {
      for (int round = 0; round < rounds; round++) {
        Path tempFolder = store.createTempFolder("left");
        Path openFolder = Files.createDirectory(tempFolder.resolve("held"));
        Files.createSymbolicLink(openFolder.resolve(SYMLINK), simulator.decoy);
        Path _ = createFiles(openFolder.resolve(REAL_FOLDER), 3);
        try (SecureDirectoryStream<Path> handle = openHandle(openFolder)) {
          Thread swapThread = Thread.ofPlatform().start(() -> swapUntilInterrupted(handle));
          store.discard(tempFolder);
          swapThread.interrupt();
          swapThread.join();
        }
        simulator.requireDecoyIntact();
      }
    }
    requireEmpty(folder.resolve("store/tmp"));
  }

  /// Replaces a folder with a symlink as soon as its first file is deleted. A path-based deleter
  /// would then continue in the decoy folder.
  ///
  /// @param deleteSubfolderOnly true to delete only the swapped folder, false to delete its parent
  static void swapOnceDeletionStarts(Path folder, boolean deleteSubfolderOnly) throws Exception {
    SymlinkRaceSimulator simulator = new SymlinkRaceSimulator(Files.createDirectories(folder));
    try (CacheStore store = CacheStore.open(folder.resolve("store"))) {
      Path tempFolder = store.createTempFolder("left");
      Path realFolder = createFiles(tempFolder.resolve(REAL_FOLDER), FILE_COUNT);
      Files.createSymbolicLink(tempFolder.resolve(SYMLINK), simulator.decoy);
      Path firstFile;
      try (Stream<Path> files = Files.list(realFolder)) {
        firstFile = files.findFirst().orElseThrow().getFileName();
      }
      try (SecureDirectoryStream<Path> parentHandle = openHandle(tempFolder);
          SecureDirectoryStream<Path> folderHandle = openHandle(realFolder)) {
        Thread swapThread =
            Thread.ofPlatform()
                .start(() -> {
                  while (exists(folderHandle, firstFile)) {
                    Thread.onSpinWait();
                  }
                  tryMove(parentHandle, REAL_FOLDER, MOVED_FOLDER);
                  tryMove(parentHandle, SYMLINK, REAL_FOLDER);
                });
        if (deleteSubfolderOnly) {
          RecursiveDeleter.delete(realFolder);
        } else {
          store.discard(tempFolder);
        }
        swapThread.join();
      }
      simulator.requireDecoyIntact();
    }
    requireEmpty(folder.resolve("store/tmp"));
  }

  /// Checks the deletion of read-only folders, of names that are not valid UTF-8, and of a tree too
  /// deep for the limits on path length, stack size and open files.
  private static void checkPathologicalTreesAreDeleted(Path folder) throws Exception {
    try (CacheStore store = CacheStore.open(folder)) {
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
      store.discard(tempFolder);
      requireDeleted(tempFolder);
      tempFolder = store.createTempFolder("left");
      Path top = Files.createDirectory(tempFolder.resolve("0"));
      for (int i = 1; i < 5_000; i++) {
        Path wrapper = Files.createDirectory(tempFolder.resolve("" + i));
        Files.move(top, wrapper.resolve("n"));
        top = wrapper;
      }
      store.discard(tempFolder);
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
      tryMove(folder, REAL_FOLDER, MOVED_FOLDER);
      tryMove(folder, SYMLINK, REAL_FOLDER);
      tryMove(folder, REAL_FOLDER, SYMLINK);
      tryMove(folder, MOVED_FOLDER, REAL_FOLDER);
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
      // The entry has been deleted or is currently renamed.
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

  private void requireDecoyIntact() throws IOException {
    String mode = PosixFilePermissions.toString(Files.getPosixFilePermissions(decoy));
    int fileCount = Objects.requireNonNull(decoy.toFile().list()).length;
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
