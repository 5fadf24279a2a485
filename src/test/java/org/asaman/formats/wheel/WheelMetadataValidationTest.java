package org.asaman.formats.wheel;

import static java.util.stream.Collectors.joining;
import static org.asaman.formats.wheel.TestWheelBuilder.DIST_INFO;
import static org.asaman.formats.wheel.TestWheelBuilder.METADATA;
import static org.asaman.formats.wheel.TestWheelBuilder.WHEEL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the validation of METADATA, WHEEL and entry points that are malformed or contradict the
/// wheel's file name.
class WheelMetadataValidationTest {
  private static final String METADATA_PATH = DIST_INFO + "METADATA";
  private static final String WHEEL_PATH = DIST_INFO + "WHEEL";
  private static final String ENTRY_POINTS_PATH = DIST_INFO + "entry_points.txt";

  @TempDir Path folder;

  private List<String> validationErrors(TestWheelBuilder wheel) {
    return WheelValidationErrors.collect(wheel.writeTo(folder));
  }

  private List<String> metadataErrors(String content) {
    return validationErrors(new TestWheelBuilder().file(METADATA_PATH, content));
  }

  private List<String> wheelFileErrors(String content) {
    return validationErrors(new TestWheelBuilder().file(WHEEL_PATH, content));
  }

  private List<String> entryPointErrors(String content) {
    return validationErrors(new TestWheelBuilder().file(ENTRY_POINTS_PATH, content));
  }

  @Test
  void rejectsInvalidFileName() {
    assertThat(validationErrors(new TestWheelBuilder().named("demo-py3-none-any.whl")))
        .containsExactly(
            "'demo-py3-none-any.whl' is not NAME-VERSION[-BUILD]-PYTHON-ABI-PLATFORM.whl");
  }

  @Test
  void rejectsProjectNameThatDiffersFromFileName() {
    assertThat(metadataErrors(METADATA.replace("demo", "evil")))
        .containsExactly(METADATA_PATH + ": gives as name evil, but the file name says demo");
  }

  @Test
  void rejectsVersionThatDiffersFromFileName() {
    assertThat(metadataErrors(METADATA.replace("1.0", "1.0.post1")))
        .containsExactly(
            METADATA_PATH + ": gives as version 1.0.post1, but the file name says 1.0");
  }

  @Test
  void acceptsUnnormalizedNameAndVersion() {
    assertThat(metadataErrors("Metadata-Version: 2.4\nName: DEMO\nVersion: v1.0.0\n")).isEmpty();
  }

  @Test
  void rejectsMetadataWithoutName() {
    assertThat(metadataErrors("Metadata-Version: 2.1\nVersion: 1.0\n"))
        .containsExactly(METADATA_PATH + ": the field Name is missing");
  }

  @Test
  void rejectsMetadataWithoutVersion() {
    assertThat(metadataErrors("Metadata-Version: 2.1\nName: demo\n"))
        .containsExactly(METADATA_PATH + ": the field Version is missing");
  }

  @Test
  void rejectsNameFieldPlacedAfterHeaders() {
    assertThat(metadataErrors("Metadata-Version: 2.1\n\nName: demo\nVersion: 1.0\n"))
        .containsExactly(METADATA_PATH + ": the field Name is missing");
  }

  @Test
  void rejectsDuplicateNameField() {
    assertThat(metadataErrors(METADATA + "name: evil\n"))
        .containsExactly(METADATA_PATH + ": the field Name stands there 2 times");
  }

  @Test
  void rejectsDuplicateVersionField() {
    assertThat(metadataErrors(METADATA + "VERSION: 1.0\n"))
        .containsExactly(METADATA_PATH + ": the field Version stands there 2 times");
  }

  @Test
  void rejectsDuplicateRequiresPython() {
    assertThat(metadataErrors(METADATA + "Requires-Python: >=3\nRequires-Python: >=2\n"))
        .containsExactly(METADATA_PATH + ": the field Requires-Python stands there 2 times");
  }

  @Test
  void rejectsUnsupportedMetadataVersion() {
    assertThat(metadataErrors(METADATA.replace("2.1", "3.0")))
        .containsExactly(METADATA_PATH + ": Metadata-Version '3.0' is none that is known");
  }

  @Test
  void rejectsMissingMetadataVersionField() {
    assertThat(metadataErrors("Name: demo\nVersion: 1.0\n"))
        .containsExactly(METADATA_PATH + ": the field Metadata-Version is missing");
  }

  @Test
  void rejectsInvalidVersion() {
    assertThat(metadataErrors(METADATA.replace("1.0", "1.0-x")))
        .containsExactly(METADATA_PATH + ": '1.0-x' is not a version (PEP 440)");
  }

  @Test
  void rejectsPathAsProjectName() {
    assertThat(metadataErrors(METADATA.replace("demo", "../demo")))
        .containsExactly(METADATA_PATH + ": '../demo' is not a project name (PEP 508)");
  }

  @Test
  void rejectsOversizedMetadata() {
    byte[] oversizedContent = new byte[(16 << 20) + 1];
    Arrays.fill(oversizedContent, (byte) 'a');
    TestWheelBuilder wheel =
        new TestWheelBuilder().uncompressed().file(METADATA_PATH, oversizedContent, 0100644);
    assertThat(validationErrors(wheel))
        .containsExactly(METADATA_PATH + ": is of 16777217 bytes; more than 16777216 are not read");
  }

  @Test
  void rejectsTagThatDiffersFromFileName() {
    assertThat(wheelFileErrors(WHEEL.replace("py3-none", "py2-none")))
        .containsExactly(
            WHEEL_PATH + ": gives as tags [py2-none-any], but the file name says [py3-none-any]");
  }

  @Test
  void rejectsMetadataWithFewerTagsThanFileName() {
    TestWheelBuilder wheel = new TestWheelBuilder().named("demo-1.0-py2.py3-none-any.whl");
    assertThat(validationErrors(wheel))
        .containsExactly(
            WHEEL_PATH
                + ": gives as tags [py3-none-any], but the file name says"
                + " [py2-none-any, py3-none-any]");
  }

  @Test
  void rejectsMoreTagsThanInFileName() {
    assertThat(wheelFileErrors(WHEEL + "Tag: cp39-abi3-win32\n"))
        .containsExactly(
            WHEEL_PATH
                + ": gives as tags [cp39-abi3-win32, py3-none-any], but the file name says"
                + " [py3-none-any]");
  }

  @Test
  void acceptsMultipleTagsOnOneLineOrSeparateLines() {
    for (String tags : List.of("Tag: py2-none-any\nTag: py3-none-any", "Tag: py2.py3-none-any")) {
      TestWheelBuilder wheel =
          new TestWheelBuilder()
              .named("demo-1.0-py2.py3-none-any.whl")
              .file(WHEEL_PATH, WHEEL.replace("Tag: py3-none-any", tags));
      assertThat(validationErrors(wheel)).isEmpty();
    }
  }

  /// The limit of 10,000 tags applies to the whole WHEEL file, not to each line.
  @Test
  void rejectsTooManyTags() {
    String compressedTagLine = "Tag: " + "a.".repeat(20) + "a-none-any\n";
    String distinctTagLines =
        IntStream.range(0, 10_001).mapToObj(i -> "Tag: py3-none-p" + i + "\n").collect(joining());
    assertThat(wheelFileErrors(WHEEL + distinctTagLines + compressedTagLine))
        .containsExactly(WHEEL_PATH + ": it has more than 10000 tags");
  }

  @Test
  void rejectsMissingTagField() {
    assertThat(wheelFileErrors(WHEEL.replace("Tag:", "Note:")))
        .containsExactly(WHEEL_PATH + ": the field Tag is missing");
  }

  @Test
  void rejectsMalformedTag() {
    assertThat(wheelFileErrors(WHEEL.replace("py3-none-any", "py3-none")))
        .containsExactly(WHEEL_PATH + ": 'py3-none' is not a tag of three parts");
  }

  @Test
  void rejectsBuildTagInMetadataButNotInFileName() {
    assertThat(wheelFileErrors(WHEEL + "Build: 1\n"))
        .containsExactly(WHEEL_PATH + ": gives as build number 1, but the file name says none");
  }

  @Test
  void rejectsBuildTagInFileNameButNotInMetadata() {
    assertThat(validationErrors(new TestWheelBuilder().named("demo-1.0-1a-py3-none-any.whl")))
        .containsExactly(WHEEL_PATH + ": gives as build number none, but the file name says 1a");
  }

  @Test
  void acceptsBuildTagThatMatchesFileName() {
    TestWheelBuilder wheel =
        new TestWheelBuilder()
            .named("demo-1.0-1a-py3-none-any.whl")
            .file(WHEEL_PATH, WHEEL + "Build: 1a\n");
    assertThat(validationErrors(wheel)).isEmpty();
  }

  @Test
  void rejectsUnsupportedWheelVersion() {
    assertThat(wheelFileErrors(WHEEL.replace("1.0", "2.0")))
        .containsExactly(
            WHEEL_PATH + ": Wheel-Version '2.0' is not 1.0 or one that is compatible with it");
  }

  @Test
  void rejectsDuplicateWheelVersionField() {
    assertThat(wheelFileErrors(WHEEL + "Wheel-Version: 1.0\n"))
        .containsExactly(WHEEL_PATH + ": the field Wheel-Version stands there 2 times");
  }

  @Test
  void rejectsMissingRootIsPurelib() {
    assertThat(wheelFileErrors(WHEEL.replace("Root-Is-Purelib: true\n", "")))
        .containsExactly(WHEEL_PATH + ": the field Root-Is-Purelib is missing");
  }

  @Test
  void rejectsPurelibFieldThatIsNeitherTrueNorFalse() {
    assertThat(wheelFileErrors(WHEEL.replace("true", "perhaps")))
        .containsExactly(WHEEL_PATH + ": Root-Is-Purelib is 'perhaps', neither true nor false");
  }

  @Test
  void rejectsPathTraversalInScriptName() {
    assertThat(entryPointErrors("[console_scripts]\n../../bin/sh = demo:main\n"))
        .containsExactly(ENTRY_POINTS_PATH + ": names a script '../../bin/sh': not a file name");
  }

  @Test
  void rejectsBackslashTraversalInScriptName() {
    assertThat(entryPointErrors("[gui_scripts]\n..\\sh = demo:main\n"))
        .containsExactly(ENTRY_POINTS_PATH + ": names a script '..\\sh': not a file name");
  }

  @Test
  void rejectsAbsolutePathAsScriptName() {
    assertThat(entryPointErrors("[console_scripts]\n/usr/bin/sh = demo:main\n"))
        .containsExactly(ENTRY_POINTS_PATH + ": names a script '/usr/bin/sh': not a file name");
  }

  @Test
  void rejectsDriveLetterInScriptName() {
    assertThat(entryPointErrors("[console_scripts]\nC:sh = demo:main\n"))
        .containsExactly(ENTRY_POINTS_PATH + ": names a script 'C:sh': not a file name");
  }

  @Test
  void rejectsDotDotAsScriptName() {
    assertThat(entryPointErrors("[console_scripts]\n.. = demo:main\n"))
        .containsExactly(ENTRY_POINTS_PATH + ": names a script '..': not a file name");
  }

  @Test
  void rejectsEmptyScriptName() {
    assertThat(entryPointErrors("[console_scripts]\n = demo:main\n"))
        .containsExactly(ENTRY_POINTS_PATH + ": names a script '': not a file name");
  }

  @Test
  void rejectsNulInScriptName() {
    assertThat(entryPointErrors("[console_scripts]\na\0b = demo:main\n"))
        .containsExactly(ENTRY_POINTS_PATH + ": names a script 'a\0b': not a file name");
  }

  @Test
  void rejectsPathTraversalInIndentedEntryPoint() {
    assertThat(entryPointErrors("[console_scripts]\na = demo:main\n  ../b = demo:main\n"))
        .containsExactly(ENTRY_POINTS_PATH + ": names a script '../b': not a file name");
  }

  @Test
  void rejectsUnsafeScriptNameHiddenByUnicodeLineBreak() {
    assertThat(entryPointErrors("[console_scripts]\na = demo:main\u0085../b = demo:main\n"))
        .containsExactly(ENTRY_POINTS_PATH + ": names a script '../b': not a file name");
  }

  @Test
  void rejectsTextAfterEntryPointsSectionHeader() {
    assertThat(entryPointErrors("[console_scripts] x\n../b = demo:main\n"))
        .containsExactly(ENTRY_POINTS_PATH + ": '[console_scripts] x' is not a section");
  }

  @Test
  void rejectsPathTraversalInDoubleBracketedConsoleScriptsSection() {
    assertThat(entryPointErrors("[[console_scripts]]\n../b = demo:main\n"))
        .containsExactly(ENTRY_POINTS_PATH + ": names a script '../b': not a file name");
  }

  @Test
  void rejectsPathTraversalInEntryPointThatLooksLikeComment() {
    assertThat(entryPointErrors("[console_scripts]\n;/../b = demo:main\n"))
        .containsExactly(ENTRY_POINTS_PATH + ": names a script ';/../b': not a file name");
  }

  @Test
  void doesNotHangOnManyBracketsInEntryPoints() {
    String line = "[" + "]".repeat(1_000_000) + "x]";
    assertTimeoutPreemptively(
        Duration.ofMinutes(1), () -> assertThat(entryPointErrors(line)).isEmpty());
  }

  @Test
  void acceptsSlashesInNonScriptEntryPoints() {
    assertThat(
            entryPointErrors(
                "# made\n[other]\na/b = demo\n\n[console_scripts]\ndemo.tool-1 = demo:main [x]\n"))
        .isEmpty();
  }

  @Test
  void reportsAllProblemsTogether() {
    TestWheelBuilder wheel =
        new TestWheelBuilder()
            .file(METADATA_PATH, METADATA.replace("demo", "evil").replace("1.0", "2.0"))
            .file(WHEEL_PATH, WHEEL.replace("1.0", "9.9"))
            .file(ENTRY_POINTS_PATH, "[console_scripts]\na/b = demo:main\n")
            .replaceInRecord("demo/__init__.py", "demo/other.py");
    assertThat(validationErrors(wheel))
        .containsExactly(
            METADATA_PATH + ": gives as name evil, but the file name says demo",
            METADATA_PATH + ": gives as version 2.0, but the file name says 1.0",
            WHEEL_PATH + ": Wheel-Version '9.9' is not 1.0 or one that is compatible with it",
            ENTRY_POINTS_PATH + ": names a script 'a/b': not a file name",
            DIST_INFO + "RECORD: line 1 lists 'demo/other.py', which is not a file of the wheel",
            "demo/__init__.py: is not listed in RECORD");
  }
}
