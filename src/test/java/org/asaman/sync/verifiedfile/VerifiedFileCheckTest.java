package org.asaman.sync.verifiedfile;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.asaman.check.input.AvailableWheelInventory;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.RequirementsFile;
import org.asaman.testing.RequirementsFixture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class VerifiedFileCheckTest {
  private static final String OUTDATED_MESSAGE =
      "verified: the file is not up to date; see what changed, then run `asaman-generate r.txt`";

  @TempDir private Path tempDir;
  private TestWheelWriter wheelWriter;
  private OutputFormat format = OutputFormat.REQUIREMENTS;

  @BeforeEach
  void makeWheels() throws IOException {
    wheelWriter = new TestWheelWriter(tempDir.resolve("wheels"));
    wheelWriter.add("foo", "1.0");
    wheelWriter.add("foo", "2.0");
    wheelWriter.add("bar", "1.0");
  }

  @ParameterizedTest
  @EnumSource
  void acceptsFreshlyGeneratedRequirementsAsUpToDate(OutputFormat outputFormat) throws IOException {
    format = outputFormat;
    writeRequirementsAndGenerate("--pre\nfoo[x]==1.0 ; os_name == 'posix'\nbar>=1\n");

    assertThatNoException().isThrownBy(this::check);
  }

  @ParameterizedTest
  @EnumSource
  void listsEachOutdatedRequirementWithReason(OutputFormat outputFormat) throws IOException {
    format = outputFormat;
    wheelWriter.add("same", "1.0");
    wheelWriter.add("marked", "1.0");
    Path changedWheel = wheelWriter.add("changed", "1.0");
    writeRequirementsAndGenerate("foo==1.0\nbar==1.0\nsame==1.0\nmarked==1.0\nchanged==1.0\n");

    Files.delete(changedWheel);
    wheelWriter.add("changed-1.0-1-py3-none-any.whl", "changed", "1.0");
    wheelWriter.add("new", "3.0");
    writeRequirements(
        "foo==2.0\nnew==3.0\nsame==1.0\nmarked==1.0 ; os_name == 'posix'\nchanged==1.0\n");

    assertThat(captureErrorLines())
        .containsExactly(
            OUTDATED_MESSAGE,
            "  | changed==1.0 has different hashes than its wheels",
            "  | foo==1.0 must be foo==2.0",
            "  | marked==1.0 has a different marker",
            "  | new==3.0 is missing",
            "  | bar==1.0 is listed, but not required");
  }

  @Test
  void reportsFileAsOutdatedWhenOnlyPipOptionsDiffer() throws IOException {
    writeRequirementsAndGenerate("foo==1.0\n");
    writeRequirements("--pre\nfoo==1.0\n");

    assertThat(captureErrorLines())
        .containsExactly(
            OUTDATED_MESSAGE,
            "  | its options or extras differ, or it has text that pip and uv read differently");
  }

  @Test
  void failsWhenPinnedRequirementsFileIsMissing() throws IOException {
    writeRequirements("foo==1.0\n");

    assertThat(captureErrorLines())
        .containsExactly("verified: the file was not found; run `asaman-generate r.txt`");
  }

  @Test
  void reportsFileWithMalformedHashAsOutdated() throws IOException {
    writeRequirementsAndGenerate("foo==1.0\n");
    String text = Files.readString(outputPath());
    Files.writeString(outputPath(), text.replaceFirst("sha256:..", "sha256:"));

    assertThat(captureErrorLines()).hasSize(2).first().isEqualTo(OUTDATED_MESSAGE);
    assertThat(captureErrorLines().getLast())
        .startsWith("  | verified:2: ")
        .contains("64 hex digits");
    assertThat(captureErrorLinesWithoutWheels()).isEqualTo(captureErrorLines());
  }

  @Test
  void listsFirstTenDifferencesAndCountsRemainder() throws IOException {
    writeRequirementsAndGenerate("");
    StringBuilder lines = new StringBuilder();
    for (int i = 10; i < 25; i++) {
      wheelWriter.add("p" + i, "1");
      lines.append("p").append(i).append("==1\n");
    }
    writeRequirements(lines.toString());

    assertThat(captureErrorLines()).hasSize(12).last().isEqualTo("  | and 5 more");
  }

  @Test
  void checksVersionsAndMarkersWhenWheelsAreUnavailable() throws IOException {
    writeRequirementsAndGenerate("--pre\nfoo[x]==1.0 ; os_name == 'posix'\nbar>=1\nfoo==1.0\n");
    assertThatNoException().isThrownBy(this::checkWithoutWheels);

    writeRequirements("--pre\nfoo[x]==1.0 ; os_name == 'posix'\nbar>=1.5\nfoo==2.0\n");
    assertThat(captureErrorLinesWithoutWheels())
        .containsExactly(
            "r.txt:3: wheel of bar>=1.5: not found in verified; build the wheel with asaman,"
                + " then run `asaman-generate r.txt`",
            "r.txt:4: wheel of foo==2.0: not found in verified; build the wheel with asaman,"
                + " then run `asaman-generate r.txt`");

    writeRequirements("--pre\nfoo[x]==1.0 ; os_name == 'nt'\nfoo==1.0\n");
    assertThat(captureErrorLinesWithoutWheels())
        .containsExactly(
            OUTDATED_MESSAGE,
            "  | foo==1.0 has a different marker",
            "  | bar==1.0 is listed, but not required");
  }

  @Test
  void rejectsPinnedRequirementWithoutHash() throws IOException {
    writeRequirements("foo==1.0\n");
    Files.writeString(outputPath(), "foo==1.0\n");

    assertThat(captureErrorLinesWithoutWheels())
        .singleElement()
        .asString()
        .startsWith("r.txt:1: wheel of foo==1.0: not found in verified");
  }

  /// Tests that a named pipe or `/dev/zero` in place of the requirements file is rejected without
  /// being read. Reading either would never finish.
  @Test
  void rejectsNamedPipeAndDeviceFileWithoutBlocking() throws Exception {
    assertThat(new ProcessBuilder("mkfifo", outputPath().toString()).start().waitFor()).isZero();
    assertThatThrownBy(this::createCheck).hasMessageContaining("was not written by asaman;");
    Files.delete(outputPath());
    Files.createSymbolicLink(outputPath(), Path.of("/dev/zero"));
    assertThatThrownBy(this::createCheck).hasMessageContaining("was not written by asaman;");
  }

  private Path outputPath() {
    return tempDir.resolve("verified");
  }

  private void writeRequirements(String content) throws IOException {
    Files.writeString(tempDir.resolve("r.txt"), content);
  }

  /// Writes `content` to the input file `r.txt`, and generates the hash-pinned output file from
  /// that input.
  private void writeRequirementsAndGenerate(String content) throws IOException {
    writeRequirements(content);
    OutputFormat.write(
        outputPath(), format.text(generateVerifiedFile(scanWheelDirectory()), outputPath()));
  }

  private AvailableWheelInventory scanWheelDirectory() {
    return AvailableWheelInventory.scan(
        tempDir.resolve("wheels"), tempDir.resolve("r.txt"), _ -> false);
  }

  private VerifiedFile generateVerifiedFile(AvailableWheelInventory inventory) {
    RequirementsFile file = RequirementsFixture.read(tempDir.resolve("r.txt"), Map.of(), tempDir);
    return new VerifiedFileGenerator(inventory, Set.of(), () -> Map.of("os_name", "posix"), _ -> {})
        .generate(file, outputPath());
  }

  private VerifiedFileCheck createCheck() {
    return new VerifiedFileCheck(outputPath(), format, "asaman-generate r.txt");
  }

  private void check() {
    check(scanWheelDirectory());
  }

  private void checkWithoutWheels() {
    check(createCheck().listedWheels(_ -> true));
  }

  private List<String> captureErrorLines() {
    return formatErrorLines(catchThrowableOfType(AsamanException.class, this::check));
  }

  private List<String> captureErrorLinesWithoutWheels() {
    return formatErrorLines(catchThrowableOfType(AsamanException.class, this::checkWithoutWheels));
  }

  private List<String> formatErrorLines(AsamanException exception) {
    return ProblemFormatter.lines(exception.problem()).stream()
        .map(line -> line.replace(tempDir + "/", ""))
        .toList();
  }

  private void check(AvailableWheelInventory wheels) {
    VerifiedFileCheck check = createCheck();
    String text = format.text(generateVerifiedFile(wheels), outputPath());
    if (!check.matches(text)) {
      throw check.mismatch(text);
    }
  }
}
