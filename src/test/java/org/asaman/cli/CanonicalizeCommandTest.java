package org.asaman.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.asaman.cli.ErrorOutputAssertions.assertOnlyErrors;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.apache.commons.compress.archivers.tar.TarConstants;
import org.apache.commons.compress.compressors.gzip.GzipCompressorInputStream;
import org.apache.commons.compress.compressors.gzip.GzipCompressorOutputStream;
import org.asaman.cli.terminal.Console;
import org.asaman.cli.terminal.ExitCode;
import org.asaman.testing.CliTestRunner;
import org.asaman.testing.CliTestRunner.Result;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CanonicalizeCommandTest {
  private static final String SDIST_FILE_NAME = "demo-1.0.tar.gz";
  private static final int RACE_ATTEMPTS = 200;
  private static final Path SAMPLE_WHEELS_DIR =
      Path.of("src/test/resources/org/asaman/formats/wheel/real").toAbsolutePath();

  /// A path that is too long for the name field of a tar header.
  private static final String LONG_PATH = "demo-1.0/" + "n".repeat(90) + "/" + "ä".repeat(90);

  @TempDir Path tempDir;

  private Result run(String... arguments) {
    List<String> allArguments = new ArrayList<>(List.of("canonicalize"));
    Collections.addAll(allArguments, arguments);
    return new CliTestRunner(
            tempDir,
            Optional.empty(),
            (environment, out, err, args) ->
                new CommandLineRunner("asaman", new Console(environment, out, err)).run(args))
        .runWithoutCacheOption(allArguments.toArray(String[]::new));
  }

  /// Writes an sdist with three files, a symlink and an empty directory.
  ///
  /// @param metadataSeed varies the timestamps, owners and file modes
  /// @param variesLayout whether to reverse the entry order and add an entry for the `src/`
  ///   directory
  private Path writeSdist(String directoryName, int metadataSeed, boolean variesLayout, String code)
      throws IOException {
    Path file = Files.createDirectories(tempDir.resolve(directoryName)).resolve(SDIST_FILE_NAME);
    List<TarArchiveEntry> entries = new ArrayList<>();
    Map<String, String> contents = new TreeMap<>(Map.of());
    contents.put("demo-1.0/PKG-INFO", "Metadata-Version: 2.1\nName: demo\nVersion: 1.0\n");
    contents.put("demo-1.0/src/demo.py", code);
    contents.put(LONG_PATH, "long");
    for (String name : contents.keySet()) {
      entries.add(new TarArchiveEntry(name));
    }
    TarArchiveEntry link = new TarArchiveEntry("demo-1.0/link.py", TarConstants.LF_SYMLINK);
    link.setLinkName("src/demo.py");
    entries.add(link);
    entries.add(new TarArchiveEntry("demo-1.0/empty/"));
    if (variesLayout) {
      entries.add(0, new TarArchiveEntry("demo-1.0/src/"));
      Collections.reverse(entries);
    }
    try (TarArchiveOutputStream out =
        new TarArchiveOutputStream(
            new GzipCompressorOutputStream(Files.newOutputStream(file)), UTF_8.name())) {
      out.setLongFileMode(TarArchiveOutputStream.LONGFILE_GNU);
      for (TarArchiveEntry entry : entries) {
        byte[] content = contents.getOrDefault(entry.getName(), "").getBytes(UTF_8);
        entry.setSize(content.length);
        entry.setModTime(1_700_000_000_000L + metadataSeed * 1000L);
        entry.setIds(metadataSeed, metadataSeed);
        entry.setNames("user" + metadataSeed, "group");
        entry.setMode(entry.isDirectory() ? 0755 : 0600 | metadataSeed % 8);
        out.putArchiveEntry(entry);
        out.write(content);
        out.closeArchiveEntry();
      }
    }
    return file;
  }

  @Test
  void makesSdistsWithSameFilesByteIdentical() throws IOException {
    Path firstSdist = writeSdist("one", 0, false, "answer = 42\n");
    Path secondSdist = writeSdist("other", 4, true, "answer = 42\n");
    assertThat(Files.mismatch(firstSdist, secondSdist)).isNotEqualTo(-1);
    Result result = run(firstSdist.toString(), secondSdist.toString());
    assertThat(result.exitCode()).as(result.toString()).isZero();
    assertThat(result.out())
        .contains("rewritten  " + firstSdist)
        .contains("normalized the timestamp of 5 members");
    assertThat(Files.mismatch(firstSdist, secondSdist)).isEqualTo(-1);
    assertThat(run("--check", firstSdist.toString()).out()).startsWith("canonical  " + firstSdist);
  }

  @Test
  void preservesFilesSymlinksAndEmptyDirectoriesInSdist() throws IOException {
    Path file = writeSdist("one", 4, true, "answer = 42\n");
    run(file.toString());
    List<String> members = new ArrayList<>();
    try (TarArchiveInputStream in =
        new TarArchiveInputStream(
            new GzipCompressorInputStream(Files.newInputStream(file)), UTF_8.name())) {
      for (TarArchiveEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
        members.add(
            entry.getName()
                + " "
                + entry.getLinkName()
                + Integer.toOctalString(entry.getMode())
                + " "
                + new String(in.readAllBytes(), UTF_8).lines().findFirst().orElse(""));
      }
    }
    assertThat(members)
        .containsExactly(
            "demo-1.0/PKG-INFO 644 Metadata-Version: 2.1",
            "demo-1.0/empty/ 755 ",
            "demo-1.0/link.py src/demo.py777 ",
            LONG_PATH + " 644 long",
            "demo-1.0/src/demo.py 644 answer = 42");
  }

  @Test
  void reportsNonCanonicalArchiveInCheckMode() throws IOException {
    Path file = writeSdist("one", 1, false, "answer = 42\n");
    byte[] originalBytes = Files.readAllBytes(file);
    Result result = run("--check", file.toString());
    assertThat(result.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(result.out()).startsWith("not canonical  " + file);
    assertThat(file).hasBinaryContent(originalBytes);
  }

  @Test
  void writesToOutputDirectoryWithoutChangingInputWheel() throws IOException {
    Path wheel;
    try (var files = Files.list(SAMPLE_WHEELS_DIR)) {
      wheel =
          files.filter(file -> file.toString().endsWith(".whl")).sorted().findFirst().orElseThrow();
    }
    byte[] originalBytes = Files.readAllBytes(wheel);
    Path output = tempDir.resolve("new/place");
    Result result =
        run(wheel.toString(), "-o", output.toString(), "--source-date-epoch", "2020-01-01");
    assertThat(result.exitCode()).as(result.toString()).isZero();
    assertThat(wheel).hasBinaryContent(originalBytes);
    Path outputWheel = output.resolve(wheel.getFileName());
    assertThat(
            run("--check", "--source-date-epoch", "2020-01-01", outputWheel.toString()).exitCode())
        .isZero();
    assertThat(
            run("--check", "--source-date-epoch", "2020-01-02", outputWheel.toString()).exitCode())
        .isOne();
  }

  /// An attacker could plant a symlink to trick a privileged user into overwriting the file that
  /// the link points to.
  @Test
  void refusesToRewriteFileThroughSymlink() throws IOException {
    Path file = writeSdist("one", 1, false, "answer = 42\n");
    byte[] originalBytes = Files.readAllBytes(file);
    Path link = Files.createSymbolicLink(tempDir.resolve(SDIST_FILE_NAME), file);
    Result result = run(link.toString());
    assertThat(result.exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(result.err())
        .contains(link + ": cannot rewrite a symbolic link", "pass the link's target");
    assertThat(file).hasBinaryContent(originalBytes);
    assertThat(run(link.toString(), "-o", tempDir.resolve("other").toString()).exitCode()).isZero();
  }

  /// Anyone with write access to the directory can replace the input with a symlink while asaman
  /// runs. The symlink's target may be secret, and must not be copied into the output.
  @Test
  void doesNotFollowSymlinkThatReplacesInputFileMidRun() throws Exception {
    Path inputSdist = writeSdist("given", 1, false, "answer = 42\n");
    Path secretSdist = writeSdist("secret", 1, false, "password = 42\n");
    String output = run(secretSdist.toString(), "-o", tempDir.resolve("out").toString()).out();
    String digest = output.substring(output.indexOf("sha256:"), output.indexOf('\n'));
    Path link = Files.createSymbolicLink(tempDir.resolve("link"), secretSdist);
    Path file = Files.createDirectory(tempDir.resolve("shared")).resolve(SDIST_FILE_NAME);
    replaceAtomically(file, inputSdist);
    Thread swapThread =
        Thread.ofPlatform()
            .start(() -> {
              while (!Thread.currentThread().isInterrupted()) {
                replaceAtomically(file, inputSdist);
                replaceAtomically(file, link);
              }
            });
    try {
      for (int round = 0; round < RACE_ATTEMPTS; round++) {
        assertThat(run(file.toString()).out()).doesNotContain(digest);
      }
    } finally {
      swapThread.interrupt();
      swapThread.join();
    }
  }

  private static void replaceAtomically(Path file, Path replacement) {
    try {
      Path tempFile = file.resolveSibling("next");
      Files.copy(replacement, tempFile, LinkOption.NOFOLLOW_LINKS);
      Files.move(tempFile, file, StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void continuesAfterInvalidArchive() throws IOException {
    Path corruptSdist = Files.writeString(tempDir.resolve("bad-1.0.tar.gz"), "no archive");
    Path textFile = Files.writeString(tempDir.resolve("notes.txt"), "notes");
    Path validSdist = writeSdist("one", 1, false, "answer = 42\n");
    Result result = run(corruptSdist.toString(), textFile.toString(), validSdist.toString());
    assertThat(result.exitCode()).isEqualTo(ExitCode.USAGE);
    assertOnlyErrors(2, result.err());
    assertThat(result.out()).startsWith("rewritten  " + validSdist);
  }

  @Test
  void rejectsTarballThatIsNotAnSdist() throws IOException {
    Path file = tempDir.resolve("backup.tar.gz");
    try (TarArchiveOutputStream out =
        new TarArchiveOutputStream(new GzipCompressorOutputStream(Files.newOutputStream(file)))) {
      out.putArchiveEntry(new TarArchiveEntry("backup/"));
      out.closeArchiveEntry();
    }
    byte[] originalBytes = Files.readAllBytes(file);
    Result result = run(file.toString());
    assertThat(result.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(result.err()).contains("is not an sdist: it has no PKG-INFO");
    assertThat(file).hasBinaryContent(originalBytes);
  }
}
