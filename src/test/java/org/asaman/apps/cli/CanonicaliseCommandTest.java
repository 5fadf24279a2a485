package org.asaman.apps.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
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
import org.asaman.apps.cli.terminal.Console;
import org.asaman.apps.cli.terminal.ExitCode;
import org.asaman.testing.Commands;
import org.asaman.testing.Commands.Result;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CanonicaliseCommandTest {
  private static final String SDIST = "demo-1.0.tar.gz";
  private static final int ROUNDS = 200;
  private static final Path WHEEL =
      Path.of("src/test/resources/org/asaman/formats/wheel/real").toAbsolutePath();

  /// Longer than the header of a tar member holds.
  private static final String LONG = "demo-1.0/" + "n".repeat(90) + "/" + "ä".repeat(90);

  @TempDir Path folder;

  private Result run(String... arguments) {
    List<String> all = new ArrayList<>(List.of("canonicalise"));
    Collections.addAll(all, arguments);
    return new Commands(
            folder,
            Optional.empty(),
            (environment, out, err, args) ->
                new CommandLineRunner("asaman", new Console(environment, out, err)).run(args))
        .runWithoutStore(all.toArray(String[]::new));
  }

  /// An sdist of three files, one with a long name, a link and an empty folder.
  private Path sdist(String in, int salt, boolean folders, String code) throws IOException {
    Path file = Files.createDirectories(folder.resolve(in)).resolve(SDIST);
    List<TarArchiveEntry> entries = new ArrayList<>();
    Map<String, String> contents = new TreeMap<>(Map.of());
    contents.put("demo-1.0/PKG-INFO", "Metadata-Version: 2.1\nName: demo\nVersion: 1.0\n");
    contents.put("demo-1.0/src/demo.py", code);
    contents.put(LONG, "long");
    for (String name : contents.keySet()) {
      entries.add(new TarArchiveEntry(name));
    }
    TarArchiveEntry link = new TarArchiveEntry("demo-1.0/link.py", TarConstants.LF_SYMLINK);
    link.setLinkName("src/demo.py");
    entries.add(link);
    entries.add(new TarArchiveEntry("demo-1.0/empty/"));
    if (folders) {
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
        entry.setModTime(1_700_000_000_000L + salt * 1000L);
        entry.setIds(salt, salt);
        entry.setNames("user" + salt, "group");
        entry.setMode(entry.isDirectory() ? 0755 : 0600 | salt % 8);
        out.putArchiveEntry(entry);
        out.write(content);
        out.closeArchiveEntry();
      }
    }
    return file;
  }

  @Test
  void sdistsOfEqualFilesGetEqualBytes() throws IOException {
    Path one = sdist("one", 0, false, "answer = 42\n");
    Path other = sdist("other", 4, true, "answer = 42\n");
    assertThat(Files.mismatch(one, other)).isNotEqualTo(-1);
    Result result = run(one.toString(), other.toString());
    assertThat(result.exitCode()).as(result.toString()).isZero();
    assertThat(result.out()).contains("rewritten  " + one).contains("set the time of 5 members");
    assertThat(Files.mismatch(one, other)).isEqualTo(-1);
    assertThat(run("--check", one.toString()).out()).startsWith("canonical  " + one);
  }

  @Test
  void anSdistKeepsWhatItHolds() throws IOException {
    Path file = sdist("one", 4, true, "answer = 42\n");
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
            LONG + " 644 long",
            "demo-1.0/src/demo.py 644 answer = 42");
  }

  @Test
  void checkWritesNothingAndFailsWhereAFileIsNotCanonical() throws IOException {
    Path file = sdist("one", 1, false, "answer = 42\n");
    byte[] before = Files.readAllBytes(file);
    Result result = run("--check", file.toString());
    assertThat(result.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(result.out()).startsWith("not canonical  " + file);
    assertThat(file).hasBinaryContent(before);
  }

  @Test
  void writesWheelsIntoAFolderAndLeavesTheirOwnPlaceAlone() throws IOException {
    Path wheel;
    try (var files = Files.list(WHEEL)) {
      wheel = files.filter(f -> f.toString().endsWith(".whl")).sorted().findFirst().orElseThrow();
    }
    byte[] before = Files.readAllBytes(wheel);
    Path output = folder.resolve("new/place");
    Result result = run(wheel.toString(), "-o", output.toString(), "--sde", "2020-01-01");
    assertThat(result.exitCode()).as(result.toString()).isZero();
    assertThat(wheel).hasBinaryContent(before);
    Path written = output.resolve(wheel.getFileName());
    assertThat(run("--check", "--sde", "2020-01-01", written.toString()).exitCode()).isZero();
    assertThat(run("--check", "--sde", "2020-01-02", written.toString()).exitCode()).isOne();
  }

  /// Root may canonicalise what lies in a folder of somebody else, who has a link there.
  @Test
  void noFileIsReplacedThroughALink() throws IOException {
    Path file = sdist("one", 1, false, "answer = 42\n");
    byte[] before = Files.readAllBytes(file);
    Path link = Files.createSymbolicLink(folder.resolve(SDIST), file);
    Result result = run(link.toString());
    assertThat(result.exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(result.err()).contains(link + ": is a link; name the file itself");
    assertThat(file).hasBinaryContent(before);
    assertThat(run(link.toString(), "-o", folder.resolve("other").toString()).exitCode()).isZero();
  }

  /// Whoever may write to the folder can swap the file for a link while asaman looks at it.
  @Test
  void whatALinkLeadsToIsNeverWrittenIntoTheFilesPlace() throws Exception {
    Path given = sdist("given", 1, false, "answer = 42\n");
    Path secret = sdist("secret", 1, false, "password = 42\n");
    String told = run(secret.toString(), "-o", folder.resolve("out").toString()).out();
    String digest = told.substring(told.indexOf("sha256:"), told.indexOf('\n'));
    Path link = Files.createSymbolicLink(folder.resolve("link"), secret);
    Path file = Files.createDirectory(folder.resolve("shared")).resolve(SDIST);
    replace(file, given);
    Thread swapping =
        Thread.ofPlatform()
            .start(() -> {
              while (!Thread.currentThread().isInterrupted()) {
                replace(file, given);
                replace(file, link);
              }
            });
    try {
      for (int round = 0; round < ROUNDS; round++) {
        assertThat(run(file.toString()).out()).doesNotContain(digest);
      }
    } finally {
      swapping.interrupt();
      swapping.join();
    }
  }

  private static void replace(Path file, Path by) {
    try {
      Path next = file.resolveSibling("next");
      Files.copy(by, next, LinkOption.NOFOLLOW_LINKS);
      Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void goesOnAfterAFileThatIsNoArchive() throws IOException {
    Path bad = Files.writeString(folder.resolve("bad-1.0.tar.gz"), "no archive");
    Path other = Files.writeString(folder.resolve("notes.txt"), "notes");
    Path good = sdist("one", 1, false, "answer = 42\n");
    Result result = run(bad.toString(), other.toString(), good.toString());
    assertThat(result.exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(result.err().lines()).hasSize(2).allMatch(line -> line.startsWith("error: "));
    assertThat(result.out()).startsWith("rewritten  " + good);
  }

  @Test
  void aTarThatIsNoSdistIsLeftAlone() throws IOException {
    Path file = folder.resolve("backup.tar.gz");
    try (TarArchiveOutputStream out =
        new TarArchiveOutputStream(new GzipCompressorOutputStream(Files.newOutputStream(file)))) {
      out.putArchiveEntry(new TarArchiveEntry("backup/"));
      out.closeArchiveEntry();
    }
    byte[] before = Files.readAllBytes(file);
    Result result = run(file.toString());
    assertThat(result.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(result.err()).contains("is not an sdist: it has no PKG-INFO");
    assertThat(file).hasBinaryContent(before);
  }
}
