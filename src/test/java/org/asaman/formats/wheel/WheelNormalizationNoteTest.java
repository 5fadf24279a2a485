package org.asaman.formats.wheel;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.asaman.formats.wheel.TestWheelBuilder.DIST_INFO;
import static org.asaman.formats.wheel.TestWheelBuilder.recordLine;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.asaman.formats.archive.ArchiveLimits;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests that repacking a wheel reports exactly the changes that it makes.
class WheelNormalizationNoteTest {
  private static final long EPOCH = 1309379017;

  private static final String TIMESTAMP_CHANGE =
      "times: set the time of 5 files from 2024-05-06 07:08:10 to 2011-06-29 20:23:36";
  private static final String COMPRESSION_CHANGE =
      "compression: packed 2 files again: 90 bytes became 87";

  @TempDir Path folder;

  private CanonicalWheel canonicalize(Path wheel) {
    try (ValidatedWheel validatedWheel = ValidatedWheel.open(wheel, ArchiveLimits.DEFAULT)) {
      return CanonicalWheel.write(validatedWheel, folder.resolve("out"), EPOCH);
    }
  }

  private List<String> describeChanges(Path wheel) {
    return canonicalize(wheel).changes().stream()
        .map(change -> change.id() + ": " + change.sentence())
        .toList();
  }

  private static TestWheelBuilder sampleWheel() {
    return new TestWheelBuilder().file("demo/z.txt", "z".repeat(1000));
  }

  /// Zips a sample wheel in a non-standard way, and then normalizes it. Returns the messages that
  /// describe what the normalization changed.
  ///
  /// @param zipStyle for example `reversed` for reverse file order, or `stored` for no compression
  private List<String> changesAfterRepacking(String zipStyle)
      throws IOException, InterruptedException {
    Path wheel = canonicalize(sampleWheel().writeTo(folder)).file();
    Path variantsFolder = folder.resolve("others");
    assertThat(
            TestPythonScriptRunner.run(
                WheelTestResources.text("same_content.py"), new byte[0], wheel, variantsFolder))
        .isEmpty();
    return describeChanges(variantsFolder.resolve(zipStyle).resolve(wheel.getFileName()));
  }

  @Test
  void reportsThatRepackingResetTimestampsAndSortedFiles() throws Exception {
    assertThat(changesAfterRepacking("reversed"))
        .containsExactly(
            "order: put the files in order: by name, .dist-info last, RECORD at the end",
            TIMESTAMP_CHANGE,
            COMPRESSION_CHANGE);
  }

  @Test
  void reportsSizeChangeFromRecompressingFiles() throws Exception {
    assertThat(changesAfterRepacking("stored"))
        .containsExactly(
            TIMESTAMP_CHANGE, "compression: packed 3 files again: 1373 bytes became 297");
  }

  @Test
  void reportsFileModeChanges() throws Exception {
    assertThat(changesAfterRepacking("group-writable"))
        .containsExactly(
            TIMESTAMP_CHANGE,
            "modes: set the mode of 5 files: demo/__init__.py had 100664, has 100644",
            COMPRESSION_CHANGE);
  }

  @Test
  void reportsThatRepackingRemovedZipFolderEntries() throws Exception {
    assertThat(changesAfterRepacking("folders"))
        .containsExactly(
            "folders: left out 2 folder entries: demo, demo-1.0.dist-info",
            TIMESTAMP_CHANGE,
            COMPRESSION_CHANGE);
  }

  @Test
  void reportsThatRepackingRemovedZipDataDescriptors() throws Exception {
    assertThat(changesAfterRepacking("descriptors"))
        .containsExactly(
            TIMESTAMP_CHANGE,
            COMPRESSION_CHANGE,
            "headers: left out the data descriptors of 5 files");
  }

  @Test
  void reportsThatRecordFileWasSortedAndConvertedToLf() throws Exception {
    assertThat(changesAfterRepacking("record-crlf"))
        .containsExactly(
            TIMESTAMP_CHANGE,
            COMPRESSION_CHANGE,
            "record: rewrote RECORD: lines sorted, lines end in a line feed");
  }

  @Test
  void listsEveryChangeMadeToRecordFile() {
    Path wheel =
        sampleWheel()
            .file(DIST_INFO + "RECORD.jws", "{}")
            .editRecord(text ->
                DIST_INFO
                    + "RECORD.jws,,\n"
                    + text.replace(
                        recordLine("demo/__init__.py", "answer = 42\n"),
                        "demo/__init__.py,sha384=lTR1QM759jYCrMD8d1YVUYTxWBQ2adFvUksessAF721RcFSAM4JMIKHQNFBlqn_g,\n"))
            .writeTo(folder);
    assertThat(describeChanges(wheel))
        .contains(
            "signatures: left out 1 signature of the old RECORD: demo-1.0.dist-info/RECORD.jws",
            "record: rewrote RECORD: lines sorted, signatures no longer listed, hashes by SHA-256,"
                + " sizes added");
  }

  @Test
  void reportsRewriteIfOnlyZipHeaderVersionFieldChanged() throws IOException {
    Path wheel = canonicalize(sampleWheel().writeTo(folder)).file();
    String bytes = Files.readString(wheel, ISO_8859_1);
    Files.writeString(wheel, bytes.replace("PK\1\2\24\3", "PK\1\2\36\3"), ISO_8859_1);

    assertThat(describeChanges(wheel))
        .containsExactly(
            "encoding: encoded the archive again; nothing that can be read from it changed");
  }

  @Test
  void listsAtMostThreeFileNamesInMessage() {
    assertThat(WheelRepackDiff.formatNames(List.of("a", "b", "c", "d", "e")))
        .isEqualTo(": a, b, c and 2 more");
  }
}
