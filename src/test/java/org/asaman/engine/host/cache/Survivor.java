package org.asaman.engine.host.cache;

import org.asaman.engine.host.files.RecursiveDeleter;
import org.asaman.engine.host.files.FilePermissions;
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

/// What outlives its build and keeps writing to its folder, with a decoy for a host's files.
///
/// It holds the folder itself, as a process in a sandbox does: moving the folder does not shake it
/// off. A program of its own too, so that any user can be it; so it needs nothing but the store.
public final class Survivor {
  private static final Path REAL = Path.of("real");
  private static final Path LINK = Path.of("link");
  private static final Path ASIDE = Path.of("aside");
  private static final String FILE = "file-";
  private static final int FILES = 2000;

  private final Path decoy;

  private Survivor(Path folder) throws IOException {
    this.decoy = files(folder.resolve("decoy"), FILES);
    FilePermissions.enterable(decoy);
  }

  /// Usage: FOLDER ROUNDS.
  static void main(String[] arguments) throws Exception {
    Path folder = Path.of(arguments[0]);
    swapsWhileAllIsDeleted(folder.resolve("open"), Integer.parseInt(arguments[1]));
    swapsTheFolderThatIsBeingEmptied(folder.resolve("late"), /* alone= */ false);
    swapsTheFolderThatIsBeingEmptied(folder.resolve("beside"), /* alone= */ true);
    leavesWhatIsHardToDelete(folder.resolve("hard"));
  }

  /// Swaps a folder for a link and back, as fast as it can, in each of many folders that go.
  static void swapsWhileAllIsDeleted(Path folder, int rounds) throws Exception {
    Survivor survivor = new Survivor(Files.createDirectories(folder));
    try (CacheStore store = CacheStore.open(folder.resolve("store"))) {
      for (int round = 0; round < rounds; round++) {
        Path left = store.temporaryFolder("left");
        Path held = Files.createDirectory(left.resolve("held"));
        Files.createSymbolicLink(held.resolve(LINK), survivor.decoy);
        Path _ = files(held.resolve(REAL), 3);
        try (SecureDirectoryStream<Path> handle = handle(held)) {
          Thread swapping = Thread.ofPlatform().start(() -> swap(handle));
          store.discard(left);
          swapping.interrupt();
          swapping.join();
        }
        survivor.check();
      }
    }
    checkThatNothingIsLeft(folder.resolve("store/tmp"));
  }

  /// Waits until the folder's files begin to go, then puts a link in its place: who deletes them by
  /// their paths goes on in the decoy.
  ///
  /// @param alone whether only that folder is deleted, and not the one that it lies in
  static void swapsTheFolderThatIsBeingEmptied(Path folder, boolean alone) throws Exception {
    Survivor survivor = new Survivor(Files.createDirectories(folder));
    try (CacheStore store = CacheStore.open(folder.resolve("store"))) {
      Path left = store.temporaryFolder("left");
      Path real = files(left.resolve(REAL), FILES);
      Files.createSymbolicLink(left.resolve(LINK), survivor.decoy);
      Path first;
      try (Stream<Path> files = Files.list(real)) {
        first = files.findFirst().orElseThrow().getFileName();
      }
      try (SecureDirectoryStream<Path> outer = handle(left);
          SecureDirectoryStream<Path> inner = handle(real)) {
        Thread swapping =
            Thread.ofPlatform()
                .start(() -> {
                  while (isThere(inner, first)) {
                    Thread.onSpinWait();
                  }
                  move(outer, REAL, ASIDE);
                  move(outer, LINK, REAL);
                });
        if (alone) {
          RecursiveDeleter.of(real);
        } else {
          store.discard(left);
        }
        swapping.join();
      }
      survivor.check();
    }
    checkThatNothingIsLeft(folder.resolve("store/tmp"));
  }

  /// Folders that nobody may write to, names that are no text, and more levels than a path, a stack
  /// or the open files of a process can have.
  private static void leavesWhatIsHardToDelete(Path folder) throws Exception {
    try (CacheStore store = CacheStore.open(folder)) {
      Path left = store.temporaryFolder("left");
      String script =
          """
          mkdir -p closed/within/closed "$(printf 'no\\377text')/$(printf '\\376')"
          touch closed/within/closed/file "$(printf 'no\\377text/\\375')"
          ln -s /nonexistent link
          chmod 555 closed/within/closed closed/within closed no* .
          """;
      Process shell =
          new ProcessBuilder("sh", "-euc", script).directory(left.toFile()).inheritIO().start();
      if (shell.waitFor() != 0) {
        throw new IllegalStateException("the shell failed");
      }
      store.discard(left);
      checkThatItIsGone(left);
      left = store.temporaryFolder("left");
      Path top = Files.createDirectory(left.resolve("0"));
      for (int i = 1; i < 5_000; i++) {
        Path above = Files.createDirectory(left.resolve("" + i));
        Files.move(top, above.resolve("n"));
        top = above;
      }
      store.discard(left);
      checkThatItIsGone(left);
    }
  }

  private static void checkThatItIsGone(Path folder) {
    if (Files.exists(folder, LinkOption.NOFOLLOW_LINKS)) {
      throw new IllegalStateException("still there: " + folder);
    }
  }

  private static void swap(SecureDirectoryStream<Path> folder) {
    while (!Thread.currentThread().isInterrupted()) {
      move(folder, REAL, ASIDE);
      move(folder, LINK, REAL);
      move(folder, REAL, LINK);
      move(folder, ASIDE, REAL);
    }
  }

  private static boolean isThere(SecureDirectoryStream<Path> folder, Path name) {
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

  private static void move(SecureDirectoryStream<Path> folder, Path from, Path to) {
    try {
      folder.move(from, folder, to);
    } catch (IOException _) {
      // It is gone, or not there at this moment.
    }
  }

  private static SecureDirectoryStream<Path> handle(Path folder) throws IOException {
    DirectoryStream<Path> handle = Files.newDirectoryStream(folder);
    return (SecureDirectoryStream<Path>) handle;
  }

  private static Path files(Path folder, int count) throws IOException {
    Files.createDirectories(folder);
    for (int i = 0; i < count; i++) {
      Files.write(folder.resolve(FILE + i), new byte[0]);
    }
    return folder;
  }

  private void check() throws IOException {
    String mode = PosixFilePermissions.toString(Files.getPosixFilePermissions(decoy));
    int files = Objects.requireNonNull(decoy.toFile().list()).length;
    if (files != FILES || !mode.equals("rwxr-xr-x")) {
      throw new IllegalStateException("the decoy has " + files + " files and mode " + mode);
    }
  }

  private static void checkThatNothingIsLeft(Path folder) throws IOException {
    try (Stream<Path> left = Files.list(folder)) {
      List<Path> found = left.toList();
      if (!found.isEmpty()) {
        throw new IllegalStateException("left: " + found);
      }
    }
  }
}
