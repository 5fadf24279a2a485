package org.asaman.host.cache;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.host.files.AtomicFile;
import org.asaman.host.files.FilePermissions;
import org.asaman.testing.FileOwnerChanger;
import org.asaman.testing.FileSystemStyle;
import org.asaman.testing.WorldWritableFiles;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

final class DiskCacheStoreTest {
  @TempDir Path folder;

  @Test
  void storesBlobsBySha256InBazelLayout() throws IOException {
    try (DiskCacheStore store = DiskCacheStore.open(folder)) {
      Digest digest = store.put("hello".getBytes(UTF_8));
      assertThat(digest.hash())
          .isEqualTo("2cf24dba5fb0a30e26e83b2ac5b9e29e1b161e5c1fa7425e73043362938b9824");
      assertThat(store.verifiedPath(digest)).isEqualTo(folder.resolve("cas/2c/" + digest.hash()));
      assertThat(store.read(digest)).asString().isEqualTo("hello");
      assertThat(
              PosixFilePermissions.toString(
                  Files.getPosixFilePermissions(store.verifiedPath(digest))))
          .isEqualTo("r--r--r--");
    }
  }

  @ParameterizedTest
  @EnumSource
  void keepsEntriesAfterReopeningOnWindowsAndUnix(FileSystemStyle style) throws IOException {
    Path root = style.createInMemoryFolder().resolve("store");
    Digest key = Digest.ofUtf8("question");
    try (DiskCacheStore store = DiskCacheStore.open(root)) {
      Path file = Files.writeString(store.createTempFolder("made").resolve("file"), "hello");
      Digest digest = store.putFile(file);
      store.putValue(key, digest);
      store.putValue(key, digest);
    }
    assertThat(root.resolve("tmp")).isEmptyDirectory();
    try (DiskCacheStore store = DiskCacheStore.open(root)) {
      Digest digest = store.findDigest(key).orElseThrow();
      assertThat(store.read(digest)).asString().isEqualTo("hello");
      Path folder = store.createTempFolder("placed");
      store.materialize(digest, folder.resolve("plain"));
      store.materialize(digest, folder.resolve("program"), /* executable= */ true);
      assertThat(folder.resolve("plain")).content().isEqualTo("hello");
      assertThat(folder.resolve("program")).content().isEqualTo("hello");
      assertThat(FilePermissions.isExecutable(folder.resolve("program")))
          .isEqualTo(style != FileSystemStyle.WINDOWS);
    }
  }

  @ParameterizedTest
  @EnumSource
  void atomicWriteReplacesFileOnEveryOs(FileSystemStyle style) throws IOException {
    Path file = Files.writeString(style.createInMemoryFolder().resolve("file"), "old");
    AtomicFile.write(file, out -> out.write("new".getBytes(UTF_8)));
    assertThat(file).content().isEqualTo("new");
    assertThat(file.getParent()).isDirectoryNotContaining("glob:*.tmp");
  }

  @Test
  void atomicWriteIsSafeIfTempFileIsReplacedBySymlink() throws IOException {
    Path secret = Files.createFile(folder.resolve("secret"));
    FilePermissions.set(secret, "rw-------");
    Path sharedFolder = WorldWritableFiles.createFolder(folder.resolve("shared"));
    try {
      AtomicFile.writeWorldReadable(
          sharedFolder.resolve("file"),
          _ -> {
            Path tempFile = onlyChild(onlyChild(sharedFolder));
            Files.delete(tempFile);
            Files.createSymbolicLink(tempFile, secret);
          });
    } catch (IOException _) {
      // The write may fail, because some systems reject chmod on a symlink. All that matters is
      // that the secret file keeps its permissions.
    }
    assertThat(mode(secret)).isEqualTo("rw-------");
  }

  /// Simulates an attacker who replaces the temporary folder during a write, to trick asaman into
  /// making a secret file world-readable.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void atomicWriteIsSafeIfAttackerReplacesTempFolder(boolean useSymlink) throws IOException {
    Path secret = Files.createFile(folder.resolve("secret"));
    FilePermissions.set(secret, "rw-------");
    Path sharedFolder = WorldWritableFiles.createFolder(folder.resolve("shared"));
    AtomicFile.writeWorldReadable(
        sharedFolder.resolve("file"),
        out -> {
          Path tempFolder = onlyChild(sharedFolder);
          Path tempFile = onlyChild(tempFolder);
          Files.move(tempFolder, folder.resolve("aside"));
          Files.createDirectory(tempFolder);
          Path _ =
              useSymlink
                  ? Files.createSymbolicLink(tempFile, secret)
                  : Files.createLink(tempFile, secret);
          out.write("content".getBytes(UTF_8));
        });
    assertThat(mode(secret)).isEqualTo("rw-------");
    assertThat(sharedFolder.resolve("file")).hasContent("content");
    assertThat(mode(sharedFolder.resolve("file"))).isEqualTo("rw-r--r--");
  }

  @Test
  void atomicWriteDoesNotDeleteFolderThatReplacedItsTempFolder() throws IOException {
    Path sharedFolder = Files.createDirectory(folder.resolve("shared"));
    FilePermissions.set(sharedFolder, "rwxrwxrwx");
    Path victimFolder = Files.createDirectory(sharedFolder.resolve("work"));
    Files.writeString(victimFolder.resolve("thesis"), "years of work");
    AtomicFile.writeWorldReadable(
        sharedFolder.resolve("file"),
        out -> {
          Path tempFolder;
          try (Stream<Path> entries = Files.list(sharedFolder)) {
            tempFolder =
                entries.filter(entry -> !entry.equals(victimFolder)).findFirst().orElseThrow();
          }
          Files.move(tempFolder, folder.resolve("aside"));
          Files.move(victimFolder, tempFolder);
          out.write("content".getBytes(UTF_8));
        });
    assertThat(sharedFolder.resolve("file")).hasContent("content");
    try (Stream<Path> files = Files.walk(sharedFolder)) {
      assertThat(files).anyMatch(file -> file.endsWith("thesis"));
    }
    assertThat(folder.resolve("aside")).isEmptyDirectory();
  }

  /// `AtomicFile.replace` normally copies the old file's permissions with `chmod`. That is unsafe
  /// in another user's folder, because that user could swap the file for a symlink.
  ///
  /// This test uses an in-memory file system where every folder belongs to another user.
  @Test
  void atomicReplaceSkipsChmodInFolderOwnedByAnotherUser() throws IOException {
    Path file = Files.createFile(FileSystemStyle.LINUX.createInMemoryFolder().resolve("file"));
    WorldWritableFiles.makeWorldWritable(file);
    AtomicFile.replace(file, out -> out.write("new".getBytes(UTF_8)));
    assertThat(file).content().isEqualTo("new");
    assertThat(mode(file)).isEqualTo("rw-r--r--");
  }

  @Test
  void atomicReplaceRejectsSymlink() throws IOException {
    Path secret = Files.writeString(folder.resolve("secret"), "secret");
    Path link = Files.createSymbolicLink(folder.resolve("link"), secret);
    assertThatThrownBy(() -> AtomicFile.replace(link, out -> out.write(1)))
        .hasMessageContaining("no longer a regular file");
    assertThat(link).isSymbolicLink();
    assertThat(secret).content().isEqualTo("secret");
  }

  private static Path onlyChild(Path folder) throws IOException {
    try (Stream<Path> entries = Files.list(folder)) {
      return entries.toList().getFirst();
    }
  }

  @Test
  void rejectsAndDeletesCorruptBlob() throws IOException {
    try (DiskCacheStore store = DiskCacheStore.open(folder)) {
      Digest digest = store.put("hello".getBytes(UTF_8));
      Path path = store.verifiedPath(digest);
      Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rw-r--r--"));
      Files.writeString(path, "jello");
      assertThatThrownBy(() -> store.read(digest))
          .isInstanceOf(AsamanException.class)
          .hasMessageContaining("was changed in the cache");
      assertThat(store.has(digest)).isFalse();
    }
  }

  /// All blobs have hashes starting with `00`, so the threads race to create the same subfolder.
  @Test
  void storesAllBlobsWhenThreadsRaceToCreateSameFolder() throws Exception {
    List<byte[]> contents =
        IntStream.range(0, 100_000)
            .mapToObj(n -> Integer.toString(n).getBytes(UTF_8))
            .filter(content -> Digest.of(content).hash().startsWith("00"))
            .limit(16)
            .toList();
    for (int round = 0; round < 50; round++) {
      try (DiskCacheStore store = DiskCacheStore.open(folder.resolve("store-" + round));
          ExecutorService executor = Executors.newFixedThreadPool(contents.size())) {
        CyclicBarrier barrier = new CyclicBarrier(contents.size());
        List<Callable<Digest>> puts =
            contents.stream()
                .<Callable<Digest>>map(content ->
                    () -> {
                      barrier.await();
                      return store.put(content);
                    })
                .toList();
        for (Future<Digest> put : executor.invokeAll(puts)) {
          assertThat(store.has(put.get())).isTrue();
        }
      }
    }
  }

  @Test
  void overwritesCachedValue() {
    try (DiskCacheStore store = DiskCacheStore.open(folder)) {
      Digest key = Digest.ofUtf8("question");
      assertThat(store.findValue(key)).isEmpty();
      store.putValue(key, "one".getBytes(UTF_8));
      store.putValue(key, "two".getBytes(UTF_8));
      assertThat(store.findValue(key))
          .hasValueSatisfying(value -> assertThat(value).asString().isEqualTo("two"));
    }
  }

  @Test
  void deletesTempFoldersOfKilledRunsOnly() throws IOException {
    DiskCacheStore.open(folder).close();
    Path abandonedFolder = Files.createDirectories(folder.resolve("tmp/dead/some/where"));
    Files.writeString(abandonedFolder.resolve("half-written"), "x");
    Files.createFile(folder.resolve("tmp/dead.lock"));
    try (DiskCacheStore first = DiskCacheStore.open(folder)) {
      Path activeFolder = first.createTempFolder("build");
      try (DiskCacheStore second = DiskCacheStore.open(folder)) {
        assertThat(second.root()).isEqualTo(first.root());
        assertThat(folder.resolve("tmp/dead")).doesNotExist();
        assertThat(activeFolder).isDirectory();
      }
    }
    assertThat(List.of(folder.resolve("tmp").toFile().list())).isEmpty();
  }

  @Test
  void deletesTreeDeeperThanMaxPathLength() throws IOException {
    try (DiskCacheStore store = DiskCacheStore.open(folder)) {
      Path tempFolder = store.createTempFolder("build");
      createDeepTree(tempFolder, 50);
      store.deleteTempFolder(tempFolder);
      assertThat(tempFolder).doesNotExist();
    }
  }

  @Test
  void deletesReadOnlyFolders() throws IOException {
    try (DiskCacheStore store = DiskCacheStore.open(folder)) {
      Path tempFolder = store.createTempFolder("build");
      Path nestedFolder = Files.createDirectories(tempFolder.resolve("a/b/c"));
      Files.createFile(nestedFolder.resolve("file"));
      for (Path path :
          List.of(nestedFolder, tempFolder.resolve("a/b"), tempFolder.resolve("a"), tempFolder)) {
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("r-xr-xr-x"));
      }
      store.deleteTempFolder(tempFolder);
      assertThat(tempFolder).doesNotExist();
    }
  }

  @Test
  void deletesDeeplyNestedTempFolderLeftByKilledProcess() throws IOException {
    DiskCacheStore.open(folder).close();
    createDeepTree(Files.createDirectories(folder.resolve("tmp/dead")), 50);
    Files.createFile(folder.resolve("tmp/dead.lock"));
    try (DiskCacheStore _ = DiskCacheStore.open(folder)) {
      assertThat(folder.resolve("tmp/dead")).doesNotExist();
    }
  }

  /// The FIFO has no writer, so opening it would block forever.
  @Test
  void rejectsNonRegularFilesWithoutBlocking() throws Exception {
    Path pipe = folder.resolve("pipe");
    assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor()).isZero();
    Path socket = folder.resolve("socket");
    try (DiskCacheStore store = DiskCacheStore.open(folder.resolve("store"));
        ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      server.bind(UnixDomainSocketAddress.of(socket));
      Path link =
          Files.createSymbolicLink(
              folder.resolve("link"),
              store.verifiedPath(store.put(folder.toString().getBytes(UTF_8))));
      for (Path path : List.of(pipe, socket, link, Path.of("/dev/zero"), folder)) {
        assertTimeoutPreemptively(
            Duration.ofMinutes(1),
            () ->
                assertThatThrownBy(() -> store.putFile(path))
                    .isInstanceOf(AsamanException.class)
                    .hasMessageContaining(path + ": the path is not a regular file"));
      }
    }
  }

  @Test
  void makesCacheFoldersOwnerOnly() throws Exception {
    Path newFolder = folder.resolve("made");
    Path existingFolder = WorldWritableFiles.createFolder(folder.resolve("was"));
    for (Path cacheRoot : List.of(newFolder, existingFolder)) {
      DiskCacheStore.open(cacheRoot).close();
      assertThat(mode(cacheRoot)).isEqualTo("rwx------");
      try (Stream<Path> sections = Files.list(cacheRoot)) {
        for (Path section : sections.filter(Files::isDirectory).toList()) {
          assertThat(mode(section)).as(section.toString()).isEqualTo("rwx------");
        }
      }
      assertThat(cacheRoot.resolve("trees")).isDirectory();
    }
  }

  /// A user may pass a project folder as the cache by mistake. Cache cleanup would then delete the
  /// project's `tmp` files. A `CACHEDIR.TAG` from another program must not make the folder count as
  /// asaman's cache.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void rejectsNonCacheFolderWithoutModifyingIt(boolean hasForeignTag) throws Exception {
    Path project = FilePermissions.createPublicFolder(folder.resolve("project"));
    Path canaryFile = createAbandonedRunFile(project.resolve("tmp"));
    if (hasForeignTag) {
      Files.writeString(
          project.resolve("CACHEDIR.TAG"), "Signature: 8a477f597d28d172789f06886806bc55\n");
    }
    assertRejected(
        project, "it is not empty, and asaman did not create it; choose a new directory");
    assertThat(canaryFile).exists();
    assertThat(mode(project)).isEqualTo("rwxr-xr-x");
    assertThat(mode(project.resolve("tmp"))).isNotEqualTo("rwx------");
  }

  /// A new cache needs an empty folder. A folder with only `lost+found` or `.gitkeep` must count as
  /// empty.
  @Test
  void createsCacheInFolderContainingOnlyGitkeepAndLostFound() throws Exception {
    Files.createDirectory(folder.resolve("lost+found"));
    Files.createFile(folder.resolve(".gitkeep"));
    DiskCacheStore.open(folder).close();
    assertThat(folder.resolve("CACHEDIR.TAG")).exists();
  }

  @Test
  void rejectsCacheWritableByOtherUsers() throws Exception {
    Path cacheRoot = folder.resolve("store");
    DiskCacheStore.open(cacheRoot).close();
    Path canaryFile = createAbandonedRunFile(cacheRoot.resolve("tmp"));
    for (int mode : new int[] {0777, 01777, 02777}) {
      Files.setAttribute(cacheRoot, "unix:mode", mode);
      assertRejected(
          cacheRoot,
          "other users can write to it;",
          "if you trust those users, run `chmod go-w " + cacheRoot + "`");
    }
    assertThat(canaryFile).exists();
  }

  @Test
  void rejectsSymlinkedTmpFolder() throws Exception {
    Path cacheRoot = folder.resolve("store");
    DiskCacheStore.open(cacheRoot).close();
    Path canaryFile = createAbandonedRunFile(folder.resolve("private"));
    Files.delete(cacheRoot.resolve("tmp"));
    Files.createSymbolicLink(cacheRoot.resolve("tmp"), folder.resolve("private"));
    assertRejected(cacheRoot, "its subdirectory 'tmp' is a symlink");
    assertThat(canaryFile).exists();
  }

  @Test
  void rejectsCacheOwnedByAnotherUser() throws Exception {
    Path otherUsersCache = folder.resolve("theirs");
    DiskCacheStore.open(otherUsersCache).close();
    Path canaryFile = createAbandonedRunFile(otherUsersCache.resolve("tmp"));
    FileOwnerChanger.assignToOtherUser(otherUsersCache);
    assertRejected(
        otherUsersCache,
        "it belongs to another user;",
        "choose a new directory with `--cache-dir` or `XDG_CACHE_HOME`");
    assertThat(canaryFile).exists();
  }

  @Test
  void followsCacheSymlinkUnlessOwnedByAnotherUser() throws Exception {
    Path cacheRoot = Files.createDirectory(folder.resolve("store"));
    Path link = Files.createSymbolicLink(folder.resolve("link"), cacheRoot);
    try (DiskCacheStore store = DiskCacheStore.open(link)) {
      assertThat(store.root()).isEqualTo(cacheRoot);
    }
    FileOwnerChanger.assignToOtherUser(link);
    assertRejected(link, "it is another user's symlink");
  }

  /// A parent folder that other users can write to is reported, but is not an error, because such
  /// folders are common on CI systems.
  @Test
  void reportsParentFolderThatOtherUsersCanModify() throws Exception {
    Path ancestor = WorldWritableFiles.createFolder(folder.resolve("above"));
    assertThat(unsafeAncestorOf(folder.resolve("store"))).isEmpty();
    assertThat(unsafeAncestorOf(ancestor.resolve("one/store"))).contains(ancestor);
    assertThat(unsafeAncestorOf(ancestor.resolve("one/store"))).as("it is no new one").isEmpty();
    Files.setAttribute(ancestor, "unix:mode", 01777);
    assertThat(unsafeAncestorOf(ancestor.resolve("two/store"))).isEmpty();
    FileOwnerChanger.assignToOtherUser(ancestor);
    assertThat(unsafeAncestorOf(ancestor.resolve("three/store"))).contains(ancestor);
  }

  private static Optional<Path> unsafeAncestorOf(Path cacheRoot) {
    try (DiskCacheStore store = DiskCacheStore.open(cacheRoot)) {
      return store.unsafeAncestor();
    }
  }

  /// Creates a leftover temporary file, as a killed asaman process would. If the file still exists
  /// at the end of a test, the cache cleanup did not run.
  private static Path createAbandonedRunFile(Path tempRoot) throws IOException {
    Path runFolder = Files.createDirectories(tempRoot.resolve("x"));
    Files.createFile(tempRoot.resolve("x.lock"));
    return Files.createFile(runFolder.resolve("file"));
  }

  private static void assertRejected(Path cacheRoot, String... messageParts) {
    assertThatThrownBy(() -> DiskCacheStore.open(cacheRoot))
        .isInstanceOf(AsamanException.class)
        .hasMessageContainingAll(messageParts);
  }

  private static String mode(Path path) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
  }

  /// Creates `depth` nested folders with long names.
  private static void createDeepTree(Path parent, int depth) throws IOException {
    Path top = Files.createDirectory(parent.resolve("0"));
    for (int i = 1; i < depth; i++) {
      Path wrapper = Files.createDirectory(parent.resolve("" + i));
      Files.move(top, wrapper.resolve("n".repeat(200)));
      top = wrapper;
    }
  }

  @Test
  void waitsForBackgroundDeletionToFinish(@TempDir Path workFolder) throws IOException {
    try (DiskCacheStore store = DiskCacheStore.open(folder)) {
      Path installedFile = Files.createFile(workFolder.resolve("installed"));
      Path cache = store.createTempFolder("uv");
      for (int i = 0; i < 500; i++) {
        Files.createLink(cache.resolve("link" + i), installedFile);
      }
      store.deleteTempFolderAsync(cache);
      store.awaitAsyncDeletions();
      assertThat(Files.getAttribute(installedFile, "unix:nlink")).isEqualTo(1);
    }
  }

  @Test
  void makingOneCopyOfBlobExecutableDoesNotAffectOthers(@TempDir Path workFolder)
      throws IOException {
    try (DiskCacheStore store = DiskCacheStore.open(workFolder.resolve("store"))) {
      // Older asaman versions stored some blobs with the executable bit set. Test such a blob too.
      Digest executableBlob = store.put(new byte[5000]);
      FilePermissions.makeReadOnly(store.verifiedPath(executableBlob), /* executable= */ true);
      for (Digest digest : List.of(executableBlob, store.put(new byte[6000]))) {
        Path targetFolder = store.createTempFolder("uses");
        store.materialize(digest, targetFolder.resolve("before"));
        store.materialize(digest, targetFolder.resolve("program"), /* executable= */ true);
        store.materialize(digest, targetFolder.resolve("after"));
        for (String name : List.of("before", "program", "after")) {
          assertThat(FilePermissions.isExecutable(targetFolder.resolve(name)))
              .isEqualTo(name.equals("program"));
        }
      }
    }
  }
}
