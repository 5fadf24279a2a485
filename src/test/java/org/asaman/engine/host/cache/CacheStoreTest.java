package org.asaman.engine.host.cache;

import org.asaman.engine.host.files.RecursiveDeleter;
import org.asaman.engine.host.files.FilePermissions;
import org.asaman.engine.host.files.AtomicFile;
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
import org.asaman.testing.OtherUser;
import org.asaman.testing.PathStyle;
import org.asaman.testing.Writable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

final class CacheStoreTest {
  @TempDir Path folder;

  @Test
  void contentIsFoundUnderItsSha256InTheLayoutOfADiskCache() throws IOException {
    try (CacheStore store = CacheStore.open(folder)) {
      Digest digest = store.put("hello".getBytes(UTF_8));
      assertThat(digest.hash())
          .isEqualTo("2cf24dba5fb0a30e26e83b2ac5b9e29e1b161e5c1fa7425e73043362938b9824");
      assertThat(store.path(digest)).isEqualTo(folder.resolve("cas/2c/" + digest.hash()));
      assertThat(store.read(digest)).asString().isEqualTo("hello");
      assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(store.path(digest))))
          .isEqualTo("r--r--r--");
    }
  }

  @ParameterizedTest
  @EnumSource
  void contentAndAnswersAreKeptWithThePathsOfEverySystem(PathStyle style) throws IOException {
    Path root = style.newFolder().resolve("store");
    Digest key = Digest.ofUtf8("question");
    try (CacheStore store = CacheStore.open(root)) {
      Path file = Files.writeString(store.temporaryFolder("made").resolve("file"), "hello");
      Digest digest = store.putFile(file);
      store.cache(key, digest);
      store.cache(key, digest);
    }
    assertThat(root.resolve("tmp")).isEmptyDirectory();
    try (CacheStore store = CacheStore.open(root)) {
      Digest digest = store.cachedDigest(key).orElseThrow();
      assertThat(store.read(digest)).asString().isEqualTo("hello");
      Path folder = store.temporaryFolder("placed");
      store.place(digest, folder.resolve("plain"));
      store.place(digest, folder.resolve("program"), /* executable= */ true);
      assertThat(folder.resolve("plain")).content().isEqualTo("hello");
      assertThat(folder.resolve("program")).content().isEqualTo("hello");
      assertThat(FilePermissions.isExecutable(folder.resolve("program")))
          .isEqualTo(style != PathStyle.WINDOWS);
    }
  }

  @ParameterizedTest
  @EnumSource
  void aWholeFileTakesThePlaceOfAnotherOnEverySystem(PathStyle style) throws IOException {
    Path file = Files.writeString(style.newFolder().resolve("file"), "old");
    AtomicFile.write(file, out -> out.write("new".getBytes(UTF_8)));
    assertThat(file).content().isEqualTo("new");
    assertThat(file.getParent()).isDirectoryNotContaining("glob:*.tmp");
  }

  @Test
  void aLinkInThePlaceOfAnUnfinishedFileIsNotFollowed() throws IOException {
    Path secret = Files.createFile(folder.resolve("secret"));
    FilePermissions.set(secret, "rw-------");
    Path shared = Writable.folder(folder.resolve("shared"));
    try {
      AtomicFile.publish(
          shared.resolve("file"),
          _ -> {
            Path unfinished = only(only(shared));
            Files.delete(unfinished);
            Files.createSymbolicLink(unfinished, secret);
          });
    } catch (IOException _) {
      // Some systems refuse to change a link's mode, others change the link's own.
    }
    assertThat(mode(secret)).isEqualTo("rw-------");
  }

  /// Whoever may write to the folder can do so at any moment, also while the content is written.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void whatOthersPutInThePlaceOfAnUnfinishedFileIsNotLookedAt(boolean link) throws IOException {
    Path secret = Files.createFile(folder.resolve("secret"));
    FilePermissions.set(secret, "rw-------");
    Path shared = Writable.folder(folder.resolve("shared"));
    AtomicFile.publish(
        shared.resolve("file"),
        out -> {
          Path closed = only(shared);
          Path unfinished = only(closed);
          Files.move(closed, folder.resolve("aside"));
          Files.createDirectory(closed);
          Path _ =
              link
                  ? Files.createSymbolicLink(unfinished, secret)
                  : Files.createLink(unfinished, secret);
          out.write("content".getBytes(UTF_8));
        });
    assertThat(mode(secret)).isEqualTo("rw-------");
    assertThat(shared.resolve("file")).hasContent("content");
    assertThat(mode(shared.resolve("file"))).isEqualTo("rw-r--r--");
  }

  @Test
  void aFolderThatOthersPutInThePlaceOfAnUnfinishedFileStays() throws IOException {
    Path shared = Files.createDirectory(folder.resolve("shared"));
    FilePermissions.set(shared, "rwxrwxrwx");
    Path work = Files.createDirectory(shared.resolve("work"));
    Files.writeString(work.resolve("thesis"), "years of work");
    AtomicFile.publish(
        shared.resolve("file"),
        out -> {
          Path closed;
          try (Stream<Path> entries = Files.list(shared)) {
            closed = entries.filter(entry -> !entry.equals(work)).findFirst().orElseThrow();
          }
          Files.move(closed, folder.resolve("aside"));
          Files.move(work, closed);
          out.write("content".getBytes(UTF_8));
        });
    assertThat(shared.resolve("file")).hasContent("content");
    try (Stream<Path> files = Files.walk(shared)) {
      assertThat(files).anyMatch(file -> file.endsWith("thesis"));
    }
    assertThat(folder.resolve("aside")).isEmptyDirectory();
  }

  /// The file system in memory has an owner of its own.
  @Test
  void noModeIsSetInAFolderThatIsNotSurelyTheWritersOwn() throws IOException {
    Path file = Files.createFile(PathStyle.LINUX.newFolder().resolve("file"));
    Writable.make(file);
    AtomicFile.replace(file, out -> out.write("new".getBytes(UTF_8)));
    assertThat(file).content().isEqualTo("new");
    assertThat(mode(file)).isEqualTo("rw-r--r--");
  }

  @Test
  void aLinkIsNeitherFollowedNorTakenForTheFileThatIsReplaced() throws IOException {
    Path secret = Files.writeString(folder.resolve("secret"), "secret");
    Path link = Files.createSymbolicLink(folder.resolve("link"), secret);
    assertThatThrownBy(() -> AtomicFile.replace(link, out -> out.write(1)))
        .hasMessageContaining("something else was put in its place");
    assertThat(link).isSymbolicLink();
    assertThat(secret).content().isEqualTo("secret");
  }

  private static Path only(Path folder) throws IOException {
    try (Stream<Path> entries = Files.list(folder)) {
      return entries.toList().getFirst();
    }
  }

  @Test
  void alteredContentIsRefusedAndRemoved() throws IOException {
    try (CacheStore store = CacheStore.open(folder)) {
      Digest digest = store.put("hello".getBytes(UTF_8));
      Path path = store.path(digest);
      Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rw-r--r--"));
      Files.writeString(path, "jello");
      assertThatThrownBy(() -> store.read(digest))
          .isInstanceOf(AsamanException.class)
          .hasMessageContaining("was changed in the cache");
      assertThat(store.has(digest)).isFalse();
    }
  }

  /// The contents share the first two digits of their hashes, so that all need the same new folder.
  @Test
  void manyThreadsMayStoreIntoOneNewFolderAtOnce() throws Exception {
    List<byte[]> contents =
        IntStream.range(0, 100_000)
            .mapToObj(n -> Integer.toString(n).getBytes(UTF_8))
            .filter(content -> Digest.of(content).hash().startsWith("00"))
            .limit(16)
            .toList();
    for (int round = 0; round < 50; round++) {
      try (CacheStore store = CacheStore.open(folder.resolve("store-" + round));
          ExecutorService threads = Executors.newFixedThreadPool(contents.size())) {
        CyclicBarrier start = new CyclicBarrier(contents.size());
        List<Callable<Digest>> puts =
            contents.stream()
                .<Callable<Digest>>map(content ->
                    () -> {
                      start.await();
                      return store.put(content);
                    })
                .toList();
        for (Future<Digest> put : threads.invokeAll(puts)) {
          assertThat(store.has(put.get())).isTrue();
        }
      }
    }
  }

  @Test
  void rememberedValuesAreReplacedWhole() {
    try (CacheStore store = CacheStore.open(folder)) {
      Digest key = Digest.ofUtf8("question");
      assertThat(store.cached(key)).isEmpty();
      store.cache(key, "one".getBytes(UTF_8));
      store.cache(key, "two".getBytes(UTF_8));
      assertThat(store.cached(key))
          .hasValueSatisfying(v -> assertThat(v).asString().isEqualTo("two"));
    }
  }

  @Test
  void whatAKilledRunLeftIsSweptAndWhatALiveRunUsesIsKept() throws IOException {
    CacheStore.open(folder).close();
    Path left = Files.createDirectories(folder.resolve("tmp/dead/some/where"));
    Files.writeString(left.resolve("half-written"), "x");
    Files.createFile(folder.resolve("tmp/dead.lock"));
    try (CacheStore first = CacheStore.open(folder)) {
      Path used = first.temporaryFolder("build");
      try (CacheStore second = CacheStore.open(folder)) {
        assertThat(second.root()).isEqualTo(first.root());
        assertThat(folder.resolve("tmp/dead")).doesNotExist();
        assertThat(used).isDirectory();
      }
    }
    assertThat(List.of(folder.resolve("tmp").toFile().list())).isEmpty();
  }

  @Test
  void foldersDeeperThanAPathCanBeLongAreRemoved() throws IOException {
    try (CacheStore store = CacheStore.open(folder)) {
      Path left = store.temporaryFolder("build");
      nest(left, 50);
      store.discard(left);
      assertThat(left).doesNotExist();
    }
  }

  @Test
  void foldersThatForbidToChangeThemAreRemoved() throws IOException {
    try (CacheStore store = CacheStore.open(folder)) {
      Path left = store.temporaryFolder("build");
      Path hidden = Files.createDirectories(left.resolve("a/b/c"));
      Files.createFile(hidden.resolve("file"));
      for (Path path : List.of(hidden, left.resolve("a/b"), left.resolve("a"), left)) {
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("r-xr-xr-x"));
      }
      store.discard(left);
      assertThat(left).doesNotExist();
    }
  }

  @Test
  void whateverAKilledRunLeftTheStoreCanBeOpened() throws IOException {
    CacheStore.open(folder).close();
    nest(Files.createDirectories(folder.resolve("tmp/dead")), 50);
    Files.createFile(folder.resolve("tmp/dead.lock"));
    try (CacheStore _ = CacheStore.open(folder)) {
      assertThat(folder.resolve("tmp/dead")).doesNotExist();
    }
  }

  /// Nobody ever writes to the pipe: whoever opens it waits for ever.
  @Test
  void whatIsNoRegularFileIsRefusedAtOnce() throws Exception {
    Path pipe = folder.resolve("pipe");
    assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor()).isZero();
    Path socket = folder.resolve("socket");
    try (CacheStore store = CacheStore.open(folder.resolve("store"));
        ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      server.bind(UnixDomainSocketAddress.of(socket));
      Path link =
          Files.createSymbolicLink(
              folder.resolve("link"), store.path(store.put(folder.toString().getBytes(UTF_8))));
      for (Path path : List.of(pipe, socket, link, Path.of("/dev/zero"), folder)) {
        assertTimeoutPreemptively(
            Duration.ofMinutes(1),
            () ->
                assertThatThrownBy(() -> store.putFile(path))
                    .isInstanceOf(AsamanException.class)
                    .hasMessageContaining(path + ": is not a regular file"));
      }
    }
  }

  @Test
  void onlyItsOwnerMayEnterAStoreWhateverTheUmaskIs() throws Exception {
    Path made = folder.resolve("made");
    Path was = Writable.folder(folder.resolve("was"));
    for (Path store : List.of(made, was)) {
      CacheStore.open(store).close();
      assertThat(mode(store)).isEqualTo("rwx------");
      try (Stream<Path> parts = Files.list(store)) {
        for (Path part : parts.filter(Files::isDirectory).toList()) {
          assertThat(mode(part)).as(part.toString()).isEqualTo("rwx------");
        }
      }
      assertThat(store.resolve("trees")).isDirectory();
    }
  }

  /// `--store PROJECT` once deleted what a project had in its own `tmp`. Other programs mark their
  /// caches too.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aFolderThatAsamanDidNotMakeIsRefusedUntouched(boolean marked) throws Exception {
    Path project = FilePermissions.folder(folder.resolve("project"));
    Path planted = plantedIn(project.resolve("tmp"));
    if (marked) {
      Files.writeString(
          project.resolve("CACHEDIR.TAG"), "Signature: 8a477f597d28d172789f06886806bc55\n");
    }
    assertRefused(project, "it is not empty, and asaman did not make it); choose a new folder");
    assertThat(planted).exists();
    assertThat(mode(project)).isEqualTo("rwxr-xr-x");
    assertThat(mode(project.resolve("tmp"))).isNotEqualTo("rwx------");
  }

  @Test
  void aStoreOfTheFirstVersionIsNeitherBelievedNorDeleted() throws Exception {
    Path old = folder.resolve("any-name");
    Digest key = Digest.ofUtf8("question");
    try (CacheStore first = CacheStore.open(old)) {
      first.cache(key, new byte[] {1});
    }
    try (var entries = Files.newDirectoryStream(old, Files::isRegularFile)) {
      for (Path file : entries) {
        Files.delete(file); // the first version had only folders here
      }
    }
    FilePermissions.set(old, "rwxrwxrwx");
    try (CacheStore upgraded = CacheStore.open(old)) {
      assertThat(upgraded.cached(key)).isEmpty();
      upgraded.cache(key, new byte[] {2});
    }
    assertThat(mode(old)).isEqualTo("rwx------");
    assertThat(old.resolve("ac")).isNotEmptyDirectory();

    RecursiveDeleter.of(old.resolve("ac"));
    RecursiveDeleter.of(old.resolve("cas"));
    try (CacheStore tidied = CacheStore.open(old)) {
      assertThat(tidied.cached(key).orElseThrow()).containsExactly(2);
    }
  }

  @Test
  void aStoreThatTheFirstVersionOnlyOpenedIsUsed() throws Exception {
    Path old = folder.resolve("unused");
    Files.createDirectories(old.resolve("tmp"));
    try (CacheStore upgraded = CacheStore.open(old)) {
      assertThat(upgraded.root()).hasParent(old);
    }
  }

  /// As a new disk has it, and a folder that Git is to keep.
  @Test
  void aFolderThatIsMeantToBeEmptyBecomesAStore() throws Exception {
    Files.createDirectory(folder.resolve("lost+found"));
    Files.createFile(folder.resolve(".gitkeep"));
    CacheStore.open(folder).close();
    assertThat(folder.resolve("CACHEDIR.TAG")).exists();
  }

  @Test
  void aStoreThatOthersMayWriteToIsRefusedUntouched() throws Exception {
    Path store = folder.resolve("store");
    CacheStore.open(store).close();
    Path planted = plantedIn(store.resolve("tmp"));
    for (int mode : new int[] {0777, 01777, 02777}) {
      Files.setAttribute(store, "unix:mode", mode);
      assertRefused(
          store, "other users can write to it); if you trust them, run chmod go-w " + store + ";");
    }
    assertThat(planted).exists();
  }

  @Test
  void aTemporaryFolderThatIsALinkIsRefusedUntouched() throws Exception {
    Path store = folder.resolve("store");
    CacheStore.open(store).close();
    Path planted = plantedIn(folder.resolve("private"));
    Files.delete(store.resolve("tmp"));
    Files.createSymbolicLink(store.resolve("tmp"), folder.resolve("private"));
    assertRefused(store, "tmp in it is a link");
    assertThat(planted).exists();
  }

  @Test
  void aStoreOfAnotherUserIsRefusedUntouched() throws Exception {
    Path theirs = folder.resolve("theirs");
    CacheStore.open(theirs).close();
    Path planted = plantedIn(theirs.resolve("tmp"));
    OtherUser.owns(theirs);
    assertRefused(
        theirs,
        "it belongs to another user); choose a new folder with --cache-dir or XDG_CACHE_HOME");
    assertThat(planted).exists();
  }

  @Test
  void aLinkLeadsToAStoreIfItIsNotAnotherUsers() throws Exception {
    Path store = Files.createDirectory(folder.resolve("store"));
    Path link = Files.createSymbolicLink(folder.resolve("link"), store);
    try (CacheStore opened = CacheStore.open(link)) {
      assertThat(opened.root()).isEqualTo(store);
    }
    OtherUser.owns(link);
    assertRefused(link, "it is another user's link");
  }

  /// CI systems make such folders, so they are told and not refused.
  @Test
  void whereOthersCanExchangeANewStoreIsKnown() throws Exception {
    Path above = Writable.folder(folder.resolve("above"));
    assertThat(exposed(folder.resolve("store"))).isEmpty();
    assertThat(exposed(above.resolve("one/store"))).contains(above);
    assertThat(exposed(above.resolve("one/store"))).as("it is no new one").isEmpty();
    Files.setAttribute(above, "unix:mode", 01777);
    assertThat(exposed(above.resolve("two/store"))).isEmpty();
    OtherUser.owns(above);
    assertThat(exposed(above.resolve("three/store"))).contains(above);
  }

  private static Optional<Path> exposed(Path store) {
    try (CacheStore opened = CacheStore.open(store)) {
      return opened.exposed();
    }
  }

  /// What looks like a killed run's, and so is deleted where a store is opened.
  private static Path plantedIn(Path temporary) throws IOException {
    Path planted = Files.createDirectories(temporary.resolve("x"));
    Files.createFile(temporary.resolve("x.lock"));
    return Files.createFile(planted.resolve("file"));
  }

  private static void assertRefused(Path store, String why) {
    assertThatThrownBy(() -> CacheStore.open(store))
        .isInstanceOf(AsamanException.class)
        .hasMessageContaining(why);
  }

  private static String mode(Path path) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
  }

  /// Makes so many folders within each other, each of a long name.
  private static void nest(Path parent, int depth) throws IOException {
    Path top = Files.createDirectory(parent.resolve("0"));
    for (int i = 1; i < depth; i++) {
      Path above = Files.createDirectory(parent.resolve("" + i));
      Files.move(top, above.resolve("n".repeat(200)));
      top = above;
    }
  }

  @Test
  void aRunCanWaitUntilADiscardedFolderHasGivenUpItsLinks(@TempDir Path work) throws IOException {
    try (CacheStore store = CacheStore.open(folder)) {
      Path installed = Files.createFile(work.resolve("installed"));
      Path cache = store.temporaryFolder("uv");
      for (int link = 0; link < 500; link++) {
        Files.createLink(cache.resolve("link" + link), installed);
      }
      store.discardLater(cache);
      store.awaitDiscards();
      assertThat(Files.getAttribute(installed, "unix:nlink")).isEqualTo(1);
    }
  }

  @Test
  void eachUseOfABlobGetsItsOwnMode(@TempDir Path work) throws IOException {
    try (CacheStore own = CacheStore.open(work.resolve("store"))) {
      // Older caches have executable blobs.
      Digest executable = own.put(new byte[5000]);
      FilePermissions.readOnly(own.path(executable), /* executable= */ true);
      for (Digest program : List.of(executable, own.put(new byte[6000]))) {
        Path uses = own.temporaryFolder("uses");
        own.place(program, uses.resolve("before"));
        own.place(program, uses.resolve("program"), /* executable= */ true);
        own.place(program, uses.resolve("after"));
        for (String name : List.of("before", "program", "after")) {
          assertThat(FilePermissions.isExecutable(uses.resolve(name)))
              .isEqualTo(name.equals("program"));
        }
      }
    }
  }
}
