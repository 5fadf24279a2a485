package org.asaman.sync.verified;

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
import org.asaman.engine.build.output.AvailableWheelInventory;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.RequirementsFile;
import org.asaman.testing.Requirements;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class VerifiedFileCheckTest {
  private static final String HEAD =
      "verified: is not up to date; see what changed, then run asaman-generate r.txt";

  @TempDir private Path folder;
  private TestWheels wheels;
  private OutputFormat format = OutputFormat.REQUIREMENTS;

  @BeforeEach
  void makeWheels() throws IOException {
    wheels = new TestWheels(folder.resolve("wheels"));
    wheels.add("foo", "1.0");
    wheels.add("foo", "2.0");
    wheels.add("bar", "1.0");
  }

  @ParameterizedTest
  @EnumSource
  void whatWasJustWrittenIsUpToDate(OutputFormat each) throws IOException {
    format = each;
    written("--pre\nfoo[x]==1.0 ; os_name == 'posix'\nbar>=1\n");

    assertThatNoException().isThrownBy(this::check);
  }

  @ParameterizedTest
  @EnumSource
  void everyProjectThatIsOtherIsNamedWithWhatIsOther(OutputFormat each) throws IOException {
    format = each;
    wheels.add("same", "1.0");
    wheels.add("marked", "1.0");
    Path changed = wheels.add("changed", "1.0");
    written("foo==1.0\nbar==1.0\nsame==1.0\nmarked==1.0\nchanged==1.0\n");

    Files.delete(changed);
    wheels.add("changed-1.0-1-py3-none-any.whl", "changed", "1.0");
    wheels.add("new", "3.0");
    requirements("foo==2.0\nnew==3.0\nsame==1.0\nmarked==1.0 ; os_name == 'posix'\nchanged==1.0\n");

    assertThat(problem())
        .containsExactly(
            HEAD,
            "  | changed==1.0 has different hashes than its wheels",
            "  | foo==1.0 must be foo==2.0",
            "  | marked==1.0 has a different marker",
            "  | new==3.0 is missing",
            "  | bar==1.0 is no longer listed");
  }

  @Test
  void whatDiffersInNothingButItsTextIsToldToo() throws IOException {
    written("foo==1.0\n");
    requirements("--pre\nfoo==1.0\n");

    assertThat(problem())
        .containsExactly(
            HEAD,
            "  | it lists the same wheels with other options or extras, or has text that pip and uv read differently");
  }

  @Test
  void aFileThatIsNotThereIsOutOfDate() throws IOException {
    requirements("foo==1.0\n");

    assertThat(problem()).containsExactly("verified: not found; run asaman-generate r.txt");
  }

  @Test
  void aFileThatCannotBeReadIsOutOfDate() throws IOException {
    written("foo==1.0\n");
    String text = Files.readString(target());
    Files.writeString(target(), text.replaceFirst("sha256:..", "sha256:"));

    assertThat(problem()).hasSize(2).first().isEqualTo(HEAD);
    assertThat(problem().getLast()).startsWith("  | verified:2: ").contains("64 hex digits");
    assertThat(problemWithoutWheels()).isEqualTo(problem());
  }

  @Test
  void ofManyDifferencesSomeAreToldAndTheOthersCounted() throws IOException {
    written("");
    StringBuilder lines = new StringBuilder();
    for (int i = 10; i < 25; i++) {
      wheels.add("p" + i, "1");
      lines.append("p").append(i).append("==1\n");
    }
    requirements(lines.toString());

    assertThat(problem()).hasSize(12).last().isEqualTo("  | and 5 more");
  }

  @Test
  void withoutWheelsAllButTheHashesIsChecked() throws IOException {
    written("--pre\nfoo[x]==1.0 ; os_name == 'posix'\nbar>=1\nfoo==1.0\n");
    assertThatNoException().isThrownBy(this::checkWithoutWheels);

    requirements("--pre\nfoo[x]==1.0 ; os_name == 'posix'\nbar>=1.5\nfoo==2.0\n");
    assertThat(problemWithoutWheels())
        .containsExactly(
            "r.txt:3: wheel of bar>=1.5: not found in verified; build it with asaman, then run"
                + " asaman-generate r.txt",
            "r.txt:4: wheel of foo==2.0: not found in verified; build it with asaman, then run"
                + " asaman-generate r.txt");

    requirements("--pre\nfoo[x]==1.0 ; os_name == 'nt'\nfoo==1.0\n");
    assertThat(problemWithoutWheels())
        .containsExactly(
            HEAD, "  | foo==1.0 has a different marker", "  | bar==1.0 is no longer listed");
  }

  @Test
  void withoutWheelsALineWithoutAHashIsNoWheel() throws IOException {
    requirements("foo==1.0\n");
    Files.writeString(target(), "foo==1.0\n");

    assertThat(problemWithoutWheels())
        .singleElement()
        .asString()
        .startsWith("r.txt:1: wheel of foo==1.0: not found in verified");
  }

  /// Nobody ever writes to the pipe, and the device never ends.
  @Test
  void whatIsNoRegularFileIsRefusedAtOnce() throws Exception {
    assertThat(new ProcessBuilder("mkfifo", target().toString()).start().waitFor()).isZero();
    assertThatThrownBy(this::there).hasMessageContaining("was not written by asaman;");
    Files.delete(target());
    Files.createSymbolicLink(target(), Path.of("/dev/zero"));
    assertThatThrownBy(this::there).hasMessageContaining("was not written by asaman;");
  }

  private Path target() {
    return folder.resolve("verified");
  }

  private void requirements(String content) throws IOException {
    Files.writeString(folder.resolve("r.txt"), content);
  }

  /// Generates the file of these requirements.
  private void written(String content) throws IOException {
    requirements(content);
    OutputFormat.write(target(), format.text(generated(folderOfWheels()), target()));
  }

  private AvailableWheelInventory folderOfWheels() {
    return AvailableWheelInventory.scan(
        folder.resolve("wheels"), folder.resolve("r.txt"), _ -> false);
  }

  private VerifiedFile generated(AvailableWheelInventory known) {
    RequirementsFile file = Requirements.read(folder.resolve("r.txt"), Map.of(), folder);
    return new VerifiedFileGenerator(known, Set.of(), () -> Map.of("os_name", "posix"), _ -> {})
        .generate(file, target());
  }

  private VerifiedFileCheck there() {
    return new VerifiedFileCheck(target(), format, "asaman-generate r.txt");
  }

  private void check() {
    check(folderOfWheels());
  }

  private void checkWithoutWheels() {
    check(there().listedWheels(_ -> true));
  }

  private List<String> problem() {
    return lines(catchThrowableOfType(AsamanException.class, this::check));
  }

  private List<String> problemWithoutWheels() {
    return lines(catchThrowableOfType(AsamanException.class, this::checkWithoutWheels));
  }

  private List<String> lines(AsamanException thrown) {
    return ProblemFormatter.lines(thrown.problem()).stream()
        .map(line -> line.replace(folder + "/", ""))
        .toList();
  }

  private void check(AvailableWheelInventory wheels) {
    VerifiedFileCheck check = there();
    String text = format.text(generated(wheels), target());
    String _ = check.check(text, () -> text);
  }
}
