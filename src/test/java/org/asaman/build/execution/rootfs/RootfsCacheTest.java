package org.asaman.build.execution.rootfs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import org.asaman.build.execution.sandbox.RootfsDirectory;
import org.asaman.formats.digest.Digest;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.cache.FileDependentResultCache;
import org.asaman.host.process.ChildProcess;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests copying root file systems from folders and tar archives into the cache.
class RootfsCacheTest {
  @TempDir Path folder;

  private DiskCacheStore store;
  private Path sourceFolder;

  @BeforeEach
  void setUp() throws IOException {
    store = DiskCacheStore.open(folder.resolve("store"));
    sourceFolder = Files.createDirectory(folder.resolve("tree"));
    write("usr/bin/tool", "#!/bin/sh\n", "rwxr-x---");
    Files.setAttribute(sourceFolder.resolve("usr/bin/tool"), "unix:mode", 04750);
    write("etc/shadow", "secret", "rw-------");
    write("usr/lib/a.h", "int a;", "rw-rw-r--");
    write("usr/lib/A.h", "int b;", "rw-r--r--");
    Files.createSymbolicLink(sourceFolder.resolve("bin"), Path.of("usr/bin"));
    Files.createSymbolicLink(sourceFolder.resolve("etc/out"), Path.of("/etc/passwd"));
    Files.createLink(sourceFolder.resolve("usr/bin/same"), sourceFolder.resolve("usr/bin/tool"));
    Files.createDirectory(sourceFolder.resolve("tmp"));
  }

  @AfterEach
  void closeStore() {
    store.close();
  }

  private void write(String path, String content, String mode) throws IOException {
    Path file = sourceFolder.resolve(path);
    Files.createDirectories(file.getParent());
    Files.writeString(file, content);
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(mode));
  }

  private Path createTar(String... options) throws IOException, TimeoutException {
    Path tar = folder.resolve("root.tar");
    List<String> command = new java.util.ArrayList<>(List.of("tar", "-C", sourceFolder.toString()));
    command.addAll(List.of(options));
    command.addAll(List.of("-cf", tar.toString(), "."));
    Map<String, String> environment = Map.of("PATH", "/usr/bin:/bin");
    ChildProcess.ProcessResult result =
        new ChildProcess(command, environment, folder, "", Duration.ofSeconds(20)).run();
    assertThat(result.exitCode()).as(result.stderr()).isZero();
    return tar;
  }

  private RootfsDirectory open(Path path) {
    return new RootfsCache(store).open(path.toString(), Map.of());
  }

  @Test
  void loadsSameRootFileSystemFromFolderAndFromTarArchive() throws Exception {
    RootfsDirectory folderRootfs = open(sourceFolder);
    assertThat(open(createTar())).isEqualTo(folderRootfs);
    assertThat(open(createTar("--format=pax", "--sort=name", "--owner=7", "--mtime=@1")))
        .isEqualTo(folderRootfs);
  }

  @Test
  void digestDependsOnContentAndExecutableBit() throws Exception {
    RootfsDirectory rootfs = open(sourceFolder);
    Files.writeString(sourceFolder.resolve("usr/lib/a.h"), "int c;");
    assertThat(open(sourceFolder).digest()).isNotEqualTo(rootfs.digest());
    Files.writeString(sourceFolder.resolve("usr/lib/a.h"), "int a;");
    assertThat(open(sourceFolder).digest()).isEqualTo(rootfs.digest());
    Files.setPosixFilePermissions(
        sourceFolder.resolve("usr/lib/a.h"), PosixFilePermissions.fromString("rwxr-xr-x"));
    assertThat(open(sourceFolder).digest()).isNotEqualTo(rootfs.digest());
  }

  @Test
  void cachedFilesAreWorldReadableAndLoseSetuidBit() throws Exception {
    Path copy = open(createTar()).folder();
    assertThat(Files.getAttribute(copy.resolve("usr/bin/tool"), "unix:mode")).isEqualTo(0100755);
    assertThat(mode(copy.resolve("usr/bin/same"))).isEqualTo("rwxr-xr-x");
    assertThat(mode(copy.resolve("etc/shadow"))).isEqualTo("rw-r--r--");
    assertThat(mode(copy.resolve("usr/lib"))).isEqualTo("rwxr-xr-x");
    assertThat(mode(copy)).isEqualTo("rwxr-xr-x");
    assertThat(copy.resolve("usr/lib/A.h")).hasContent("int b;");
    assertThat(Files.readSymbolicLink(copy.resolve("etc/out")).toString()).isEqualTo("/etc/passwd");
  }

  private static String mode(Path file) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
  }

  @Test
  void excludesContentsOfTmp() throws Exception {
    Digest digest = open(sourceFolder).digest();
    write("tmp/left/over", "now and then", "rw-r--r--");
    RootfsDirectory rootfs = open(sourceFolder);
    assertThat(rootfs.digest()).isEqualTo(digest);
    assertThat(open(createTar()).digest()).isEqualTo(digest);
    assertThat(rootfs.folder().resolve("tmp")).isEmptyDirectory();
  }

  @Test
  void normalizesTimestampsWithoutInvalidatingPycFiles() throws Exception {
    write("usr/lib/python3/m.py", "", "rw-r--r--");
    ByteBuffer header = ByteBuffer.allocate(16).order(ByteOrder.LITTLE_ENDIAN);
    byte[] bytecode = header.putInt(0x0a0d0da7).putInt(0).putInt(1_600_000_000).array();
    write("usr/lib/python3/__pycache__/m.cpython-311.pyc", "", "rw-r--r--");
    Files.write(sourceFolder.resolve("usr/lib/python3/__pycache__/m.cpython-311.pyc"), bytecode);
    Path copy = open(sourceFolder).folder();
    assertThat(modifiedSeconds(copy.resolve("usr/lib/python3/m.py"))).isEqualTo(1_600_000_000);
    assertThat(modifiedSeconds(copy.resolve("usr/bin/tool"))).isEqualTo(1_309_379_017);
    assertThat(modifiedSeconds(copy.resolve("usr"))).isEqualTo(1_309_379_017);
  }

  private static long modifiedSeconds(Path file) throws IOException {
    return Files.getLastModifiedTime(file, LinkOption.NOFOLLOW_LINKS).toInstant().getEpochSecond();
  }

  @Test
  void detectsTarChangeDespiteSameSizeAndMtime() throws Exception {
    Path tar = createTar();
    assertThat(FileDependentResultCache.fingerprint(tar))
        .as("a file of this very moment")
        .isEmpty();
    Optional<Digest> originalFingerprint = awaitFingerprint(tar);
    FileTime modifiedTime = Files.getLastModifiedTime(tar);
    byte[] bytes = Files.readAllBytes(tar);
    String content = new String(bytes, UTF_8).replace("int a;", "int z;");
    Files.writeString(tar, content);
    Files.setLastModifiedTime(tar, modifiedTime);
    assertThat(Files.size(tar)).isEqualTo(bytes.length);
    assertThat(awaitFingerprint(tar)).isNotEqualTo(originalFingerprint);
  }

  /// Waits for the file's fingerprint and returns it. A file that was just modified has none,
  /// because its timestamps cannot be trusted yet.
  private static Optional<Digest> awaitFingerprint(Path tar) throws Exception {
    Instant deadline = Instant.now().plusSeconds(10);
    while (FileDependentResultCache.fingerprint(tar).isEmpty()
        && Instant.now().isBefore(deadline)) {
      Thread.sleep(100);
    }
    assertThat(FileDependentResultCache.fingerprint(tar)).isPresent();
    return FileDependentResultCache.fingerprint(tar);
  }

  @Test
  void rejectsRootfsTarWithHardLinkIntoHomeDirectory() throws Exception {
    write("home/a", "content", "rw-r--r--");
    Files.createLink(sourceFolder.resolve("usr/z"), sourceFolder.resolve("home/a"));
    assertThat(open(sourceFolder).folder().resolve("usr/z")).hasContent("content");
    Path tar = createTar("--sort=name");
    assertThatThrownBy(() -> open(tar))
        .hasMessageContaining("usr/z is a hard link to home/a, which is missing or excluded");
  }

  @Test
  void rejectsRootfsThatDoesNotExist() {
    assertThatThrownBy(() -> open(folder.resolve("nowhere")))
        .hasMessageContaining("nowhere: the root file system to build in was not found");
  }

  @Test
  void rejectsNonUtf8FileNames() throws Exception {
    Path outsideFolder = Files.createDirectory(folder.resolve("elsewhere"));
    shell("ln -s ../elsewhere \"$(printf 'z\\200')\"");
    shell("mkdir \"$(printf 'z\\201')\" && echo > \"$(printf 'z\\201')/file\"");
    try {
      assertThatThrownBy(() -> open(sourceFolder))
          .hasMessageContaining("name or symlink target is not UTF-8");
      assertThat(outsideFolder).isEmptyDirectory();
    } finally {
      shell("rm -r z*"); // JUnit cannot delete files with non-UTF-8 names.
    }
  }

  private void shell(String script) throws IOException, TimeoutException {
    Map<String, String> environment = Map.of("PATH", "/usr/bin:/bin");
    ChildProcess.ProcessResult result =
        new ChildProcess(
                List.of("sh", "-c", script), environment, sourceFolder, "", Duration.ofSeconds(20))
            .run();
    assertThat(result.exitCode()).as(result.stderr()).isZero();
  }

  @Test
  void rejectsFolderThatExceedsSizeLimit() throws Exception {
    try (RandomAccessFile sparseFile =
        new RandomAccessFile(sourceFolder.resolve("usr/sparse").toFile(), "rw")) {
      sparseFile.setLength(15L << 40);
    }
    assertThatThrownBy(() -> open(sourceFolder))
        .hasMessageContaining("usr/sparse")
        .hasMessageContaining("limit");
  }
}
