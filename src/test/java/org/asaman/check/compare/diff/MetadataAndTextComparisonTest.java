package org.asaman.check.compare.diff;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.asaman.gate.facts.ArchiveDifference;
import org.junit.jupiter.api.Test;

/// Tests the comparers for `METADATA`, `RECORD`, JSON and plain text files.
final class MetadataAndTextComparisonTest {

  private static List<ArchiveDifference> compareMetadata(String left, String right)
      throws IOException {
    return MetadataHeaderComparer.compare(
        "METADATA", ArchiveDifference.Kind.METADATA, left.getBytes(UTF_8), right.getBytes(UTF_8));
  }

  private static List<ArchiveDifference> compareJson(String left, String right) throws IOException {
    return JsonFieldComparer.compare("a.json", left.getBytes(UTF_8), right.getBytes(UTF_8));
  }

  private static List<ArchiveDifference> compareText(String left, String right) throws IOException {
    return TextLineComparer.compare("a.py", left.getBytes(UTF_8), right.getBytes(UTF_8));
  }

  @Test
  void reportsMetadataDifferencesPerField() throws IOException {
    List<ArchiveDifference> differences =
        compareMetadata(
            "Name: demo\nRequires-Dist: a\nRequires-Dist: b\n\nOne\nTwo\n",
            "Name: demo\nrequires-dist: b\nRequires-Dist: c\nSummary: s\n\nOne\n2\n");
    assertThat(differences.stream().map(ArchiveDifference::place))
        .containsExactly("field Requires-Dist", "field Summary", "description");
    assertThat(differences.get(0).lines()).containsExactly("-a", "+c");
    assertThat(differences.get(1).left()).isEmpty();
    assertThat(differences.get(2).lines()).contains("-Two", "+2");
  }

  @Test
  void reportsReorderedMetadataFieldsAndValues() throws IOException {
    ArchiveDifference difference =
        compareMetadata("Classifier: a\nClassifier: b\n", "Classifier: b\nClassifier: a\n")
            .getFirst();
    assertThat(difference.lines()).containsExactly("the same values in another order");
    assertThat(compareMetadata("A: 1\nB: 2\n", "B: 2\nA: 1\n").getFirst().place())
        .isEqualTo("field order");
  }

  @Test
  void reportsJsonPathOfEachDifferingField() throws IOException {
    List<ArchiveDifference> differences =
        compareJson(
            "{\"metadata\": {\"timestamp\": \"a\", \"x y\": [1, 2]}}",
            "{\"metadata\": {\"timestamp\": \"b\", \"x y\": [1, 3, {}]}}");
    assertThat(differences.stream().map(ArchiveDifference::place))
        .containsExactly(
            "field $.metadata.timestamp",
            "field $.metadata[\"x y\"][1]",
            "field $.metadata[\"x y\"][2]");
    assertThat(differences.getFirst().kind()).isEqualTo(ArchiveDifference.Kind.JSON);
  }

  @Test
  void comparesJsonByParsedValue() throws IOException {
    assertThat(compareJson("{\"a\":1}", "{ \"a\": 1 }")).isEmpty();
    assertThatThrownBy(() -> compareJson("{\"a\":1,\"a\":2}", "{}"))
        .isInstanceOf(IOException.class);
    assertThatThrownBy(() -> compareJson("[".repeat(100_000), "[]"))
        .isInstanceOf(IOException.class);
  }

  @Test
  void limitsReportTo50DifferencesPerFile() throws IOException {
    String longArray = "[" + "1,".repeat(5000) + "1]";
    List<ArchiveDifference> differences = compareJson(longArray, longArray.replace('1', '2'));
    assertThat(differences).hasSize(51);
    assertThat(differences.getLast().place()).isEqualTo("more fields");
    List<ArchiveDifference> lineDifferences = compareText("a\n".repeat(100), "b\n".repeat(100));
    assertThat(lineDifferences).hasSize(51);
    assertThat(lineDifferences.getLast().place()).isEqualTo("more lines");
  }

  @Test
  void reportsChangedLineWithLineNumber() throws IOException {
    List<ArchiveDifference> differences = compareText("a\nb\nc\n", "a\nB\nc\n");
    assertThat(differences)
        .containsExactly(
            new ArchiveDifference(
                "a.py", ArchiveDifference.Kind.TEXT, "line 2", "b", "B", List.of()));
  }

  @Test
  void reportsInsertedAndRemovedLinesAsUnifiedDiff() throws IOException {
    List<ArchiveDifference> differences = compareText("a\nb\nc\nd\n", "a\nx\ny\nz\nd\nend\n");
    assertThat(differences)
        .containsExactly(
            new ArchiveDifference(
                "a.py",
                ArchiveDifference.Kind.TEXT,
                "lines 2-4",
                "b",
                "x",
                List.of("@@ -1,5 +1,7 @@", " a", "-b", "-c", "+x", "+y", "+z", " d", "+end", " ")));
  }

  @Test
  void truncatesDiffOfLongUnrelatedTexts() throws IOException {
    StringBuilder left = new StringBuilder();
    StringBuilder right = new StringBuilder("one more\n");
    for (int i = 0; i < 50_000; i++) {
      left.append("left ").append(i).append('\n');
      right.append("right ").append(i).append('\n');
    }
    List<ArchiveDifference> differences = compareText(left.toString(), right.toString());
    assertThat(differences).hasSize(1);
    assertThat(differences.getFirst().place()).isEqualTo("lines 1-50000");
    assertThat(differences.getFirst().lines()).hasSizeLessThan(60);
  }

  @Test
  void escapesControlCharactersAndTruncatesLongLinesInDiff() throws IOException {
    ArchiveDifference escapedDifference = compareText("\u001b[31mred\n", "\u202eder\n").getFirst();
    assertThat(escapedDifference.left()).isEqualTo("\\u001b[31mred");
    assertThat(escapedDifference.right()).isEqualTo("\\u202eder");
    ArchiveDifference longLineDifference =
        compareText("x".repeat(5000) + "a\n", "x".repeat(5000) + "b\n").getFirst();
    assertThat(longLineDifference.left())
        .hasSizeLessThanOrEqualTo(200)
        .startsWith("…")
        .endsWith("a");
  }

  @Test
  void skipsWheelRecordRowsOfFilesAlreadyReportedAsChanged() {
    byte[] left = "a.py,sha256=1,1\nb.py,sha256=1,1\nd/RECORD,,\n".getBytes(UTF_8);
    byte[] right = "a.py,sha256=2,1\nb.py,sha256=1,1\nd/RECORD,,\n".getBytes(UTF_8);
    assertThat(WheelRecordFileComparer.compare("RECORD", left, right, Set.of("a.py", "d/RECORD")))
        .isEmpty();
    ArchiveDifference row =
        WheelRecordFileComparer.compare("RECORD", left, right, Set.of("d/RECORD")).getFirst();
    assertThat(row.place()).isEqualTo("row a.py");
    assertThat(row.left()).isEqualTo("sha256=1,1");
    byte[] reorderedRecord = "b.py,sha256=1,1\na.py,sha256=1,1\nd/RECORD,,\n".getBytes(UTF_8);
    assertThat(
            WheelRecordFileComparer.compare("RECORD", left, reorderedRecord, Set.of())
                .getFirst()
                .place())
        .isEqualTo("row order");
    byte[] crlfRecord = new String(left, UTF_8).replace("\n", "\r\n").getBytes(UTF_8);
    assertThat(
            WheelRecordFileComparer.compare("RECORD", left, crlfRecord, Set.of())
                .getFirst()
                .place())
        .isEqualTo("form");
  }
}
