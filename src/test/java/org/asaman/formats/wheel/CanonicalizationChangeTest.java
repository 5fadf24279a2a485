package org.asaman.formats.wheel;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.asaman.formats.wheel.TestWheelBuilder.INFO;
import static org.asaman.formats.wheel.TestWheelBuilder.recordLine;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.asaman.formats.archive.ArchiveLimits;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What canonical writing changes is told, and nothing else.
class CanonicalizationChangeTest {
  private static final long EPOCH = 1309379017;

  private static final String TIMES =
      "times: set the time of 5 files from 2024-05-06 07:08:10 to 2011-06-29 20:23:36";
  private static final String COMPRESSION = "compression: packed 2 files again: 90 bytes became 87";

  @TempDir Path folder;

  private CanonicalWheel canonical(Path wheel) {
    try (ValidatedWheel in = ValidatedWheel.open(wheel, ArchiveLimits.DEFAULT)) {
      return CanonicalWheel.write(in, folder.resolve("out"), EPOCH);
    }
  }

  private List<String> changes(Path wheel) {
    return canonical(wheel).changes().stream()
        .map(change -> change.id() + ": " + change.sentence())
        .toList();
  }

  private static TestWheelBuilder wheel() {
    return new TestWheelBuilder().file("demo/z.txt", "z".repeat(1000));
  }

  /// The changes of a canonical wheel whose content Python packed in another way.
  private List<String> changesOf(String way) throws IOException, InterruptedException {
    Path wheel = canonical(wheel().in(folder)).file();
    Path others = folder.resolve("others");
    assertThat(Python.run(Resources.text("same_content.py"), new byte[0], wheel, others)).isEmpty();
    return changes(others.resolve(way).resolve(wheel.getFileName()));
  }

  @Test
  void tellsTimesAndOrder() throws Exception {
    assertThat(changesOf("reversed"))
        .containsExactly(
            "order: put the files in order: by name, .dist-info last, RECORD at the end",
            TIMES,
            COMPRESSION);
  }

  @Test
  void tellsCompression() throws Exception {
    assertThat(changesOf("stored"))
        .containsExactly(TIMES, "compression: packed 3 files again: 1373 bytes became 297");
  }

  @Test
  void tellsModes() throws Exception {
    assertThat(changesOf("group-writable"))
        .containsExactly(
            TIMES,
            "modes: set the mode of 5 files: demo/__init__.py had 100664, has 100644",
            COMPRESSION);
  }

  @Test
  void tellsFolders() throws Exception {
    assertThat(changesOf("folders"))
        .containsExactly(
            "folders: left out 2 folder entries: demo, demo-1.0.dist-info", TIMES, COMPRESSION);
  }

  @Test
  void tellsDataDescriptors() throws Exception {
    assertThat(changesOf("descriptors"))
        .containsExactly(TIMES, COMPRESSION, "headers: left out the data descriptors of 5 files");
  }

  @Test
  void tellsHowRecordWasRewritten() throws Exception {
    assertThat(changesOf("record-crlf"))
        .containsExactly(
            TIMES, COMPRESSION, "record: rewrote RECORD: lines sorted, lines end in a line feed");
  }

  @Test
  void tellsHashesAndSizesAndSignaturesOfRecord() {
    Path wheel =
        wheel()
            .file(INFO + "RECORD.jws", "{}")
            .editRecord(text ->
                INFO
                    + "RECORD.jws,,\n"
                    + text.replace(
                        recordLine("demo/__init__.py", "answer = 42\n"),
                        "demo/__init__.py,sha384=lTR1QM759jYCrMD8d1YVUYTxWBQ2adFvUksessAF721RcFSAM4JMIKHQNFBlqn_g,\n"))
            .in(folder);
    assertThat(changes(wheel))
        .contains(
            "signatures: left out 1 signature of the old RECORD: demo-1.0.dist-info/RECORD.jws",
            "record: rewrote RECORD: lines sorted, signatures no longer listed, hashes by SHA-256,"
                + " sizes added");
  }

  @Test
  void tellsThatHeadersDiffer() throws IOException {
    Path wheel = canonical(wheel().in(folder)).file();
    String bytes = Files.readString(wheel, ISO_8859_1);
    Files.writeString(wheel, bytes.replace("PK\1\2\24\3", "PK\1\2\36\3"), ISO_8859_1);

    assertThat(changes(wheel))
        .containsExactly(
            "encoding: encoded the archive again; nothing that can be read from it changed");
  }

  @Test
  void wordsAFewOfManyNames() {
    assertThat(CanonicalizationDiff.shown(List.of("a", "b", "c", "d", "e"))).isEqualTo(": a, b, c and 2 more");
  }
}
