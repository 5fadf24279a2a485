package org.asaman.check.compare.diff;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.commons.compress.archivers.zip.Zip64Mode;
import org.apache.commons.compress.archivers.zip.ZipArchiveEntry;
import org.apache.commons.compress.archivers.zip.ZipArchiveOutputStream;
import org.asaman.formats.digest.Digest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ChangedFileFinderTest {
  @TempDir Path tempDir;

  /// Writes a zip archive. Each character of a text is one byte, and `*` after a path makes the
  /// file executable.
  private Path write(String fileName, Map<String, String> texts) throws IOException {
    Path file = tempDir.resolve(fileName);
    try (ZipArchiveOutputStream out = new ZipArchiveOutputStream(file)) {
      out.setUseZip64(Zip64Mode.Never);
      out.setLevel(0);
      for (Map.Entry<String, String> text : texts.entrySet()) {
        ZipArchiveEntry entry = new ZipArchiveEntry(text.getKey().replace("*", ""));
        entry.setUnixMode(text.getKey().endsWith("*") ? 0100755 : 0100644);
        out.putArchiveEntry(entry);
        out.write(text.getValue().getBytes(ISO_8859_1));
        out.closeArchiveEntry();
      }
    }
    return file;
  }

  private ChangedFiles compare(Map<String, String> left, Map<String, String> right)
      throws IOException {
    return ChangedFileFinder.find(write("old.whl", left), write("new.whl", right));
  }

  private ChangedFile compare(String path, String left, String right) throws IOException {
    return compare(Map.of(path, left), Map.of(path, right)).files().getFirst();
  }

  private static List<String> listHeadings(ChangedFiles changes) {
    return changes.files().stream().map(file -> file.status() + " " + file.path()).toList();
  }

  private static String numberLines(String prefix, int count) {
    return IntStream.range(0, count).mapToObj(i -> prefix + i + "\n").collect(Collectors.joining());
  }

  @Test
  void showsAllLinesOfAddedAndRemovedFiles() throws IOException {
    String longLine = " ".repeat(5000) + "hidden()";
    ChangedFiles changes =
        compare(Map.of("b.py", "gone\n"), Map.of("a.py", numberLines("x", 3000) + longLine));

    assertThat(listHeadings(changes)).containsExactly("added a.py", "removed b.py");
    assertThat(changes.files().getFirst().lines()).hasSize(3002).endsWith("+" + longLine);
    assertThat(changes.files().getLast().lines()).endsWith("-gone");
  }

  @Test
  void alignsChangesThatAreFarApart() throws IOException {
    String middle = numberLines("x", 20_000);
    ChangedFile file = compare("a.py", "a\n" + middle + "b\n", "c\n" + middle + "d\n");

    assertThat(file.lines().stream().filter(line -> line.matches("[-+].*")))
        .containsExactly("-a", "+c", "-b", "+d");
  }

  @Test
  void replacesLinesThatAreTooManyToAlign() throws IOException {
    ChangedFile file = compare("a.py", numberLines("x", 8000), numberLines("y", 8000));

    assertThat(file.countRemovedLines()).isEqualTo(8000);
    assertThat(file.countAddedLines()).isEqualTo(8000);
  }

  @Test
  void pairsDirectoriesOfDifferentVersions() throws IOException {
    ChangedFiles wheels =
        compare(
            Map.of("d-1.dist-info/WHEEL", "w", "d-1.dist-info/A", "1", "d-1.data/scripts/s", "1"),
            Map.of("d-2.dist-info/WHEEL", "w", "d-2.dist-info/A", "2", "d-2.data/scripts/s", "2"));
    ChangedFiles sdists =
        ChangedFileFinder.find(
            write("d-1.zip", Map.of("d-1/PKG-INFO", "1", "d-1/setup.py", "")),
            write("d-2.zip", Map.of("d-2/PKG-INFO", "2", "d-2/setup.py", "")));

    assertThat(listHeadings(wheels))
        .containsExactly("changed d-2.data/scripts/s", "changed d-2.dist-info/A");
    assertThat(wheels.grade()).isEqualTo(ArchiveSimilarityLevel.DIFFERENT);
    assertThat(listHeadings(sdists)).containsExactly("changed PKG-INFO");
    assertThat(sdists.grade()).isEqualTo(ArchiveSimilarityLevel.METADATA_ONLY);
  }

  @Test
  void doesNotHideFileInSecondDirectoryOfOneKind() throws IOException {
    ChangedFiles changes =
        compare(
            Map.of("d-1.data/scripts/s", "same"),
            Map.of("d-1.data/scripts/s", "same", "d-2.data/scripts/s", "hidden()"));

    assertThat(listHeadings(changes)).containsExactly("added d-2.data/scripts/s");
  }

  private static Map<String, String> withRecord(String code, String extraLines) {
    byte[] hash = HexFormat.of().parseHex(Digest.ofUtf8(code).hash());
    String encodedHash = Base64.getUrlEncoder().withoutPadding().encodeToString(hash);
    return Map.of(
        "a.py",
        code,
        "d-1.dist-info/RECORD",
        "a.py,sha256=%s,%d\r\nd-1.dist-info/RECORD,,\r\n%s"
            .formatted(encodedHash, code.length(), extraLines));
  }

  @Test
  void showsOnlyUnexpectedLinesOfRecord() throws IOException {
    assertThat(listHeadings(compare(withRecord("1", ""), withRecord("22", ""))))
        .containsExactly("changed a.py");
    assertThat(compare(withRecord("1", ""), withRecord("1", "hidden()\n")).files())
        .singleElement()
        .satisfies(file -> assertThat(file.lines()).endsWith("+hidden()"));
  }

  @Test
  void showsCodeBehindStrayBytes() throws IOException {
    assertThat(compare("a.sh", "", "# \377\nhidden\n").lines()).contains("+hidden");
    assertThat(compare("a.sh", "", "# \0\nhidden\n").lines()).contains("+hidden");
    assertThat(compare("a.pth", "", "# \0\377\nimport a\n").lines()).contains("+import a");
    assertThat(compare("a.txt", "\0\377", "hidden\n").lines()).contains("+hidden");
    assertThat(compare("a.py", "", "# a\rhidden()\n").lines()).endsWith("+# a\\u000d", "+hidden()");
    assertThat(compare("a.png", "\0\377", "\0\376").omission())
        .contains(ChangedFile.Omission.BINARY);
  }

  @Test
  void namesChangesThatNoLineShows() throws IOException {
    assertThat(compare("a.py", "a\n", "a\r\n").notes())
        .containsExactly("only the line endings or the encoding differ");
    assertThat(compare(Map.of("s", "a"), Map.of("s*", "a", "t", "")).files())
        .flatMap(ChangedFile::notes)
        .containsExactly("it is now executable", "it is empty");
  }

  @Test
  void listsFilesBeyondTheLimitsWithoutTheirLines() throws IOException {
    Map<String, String> texts = new HashMap<>();
    texts.put("a.py", "x".repeat(16_000_001));
    texts.put("b.py", "\n".repeat(500_001));
    List.of("c.py", "d.py", "e.py").forEach(path -> texts.put(path, "\n".repeat(500_000)));

    assertThat(compare(Map.of("f.py", ""), texts).files())
        .map(ChangedFile::omission)
        .startsWith(
            Optional.of(ChangedFile.Omission.FILE_LIMIT),
            Optional.of(ChangedFile.Omission.FILE_LIMIT),
            Optional.empty(),
            Optional.empty(),
            Optional.of(ChangedFile.Omission.TOTAL_LIMIT));
  }
}
