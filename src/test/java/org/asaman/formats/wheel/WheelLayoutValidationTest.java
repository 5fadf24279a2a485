package org.asaman.formats.wheel;

import static org.asaman.formats.wheel.TestWheelBuilder.DIST_INFO;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CancellationException;
import org.asaman.formats.archive.ArchiveLimits;
import org.asaman.formats.archive.ZipArchive;
import org.asaman.formats.archive.ZipMember;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the validation of wheels with misplaced, missing or corrupt entries.
class WheelLayoutValidationTest {
  @TempDir Path folder;

  private List<String> validationErrors(TestWheelBuilder wheel) {
    return WheelValidationErrors.collect(wheel.writeTo(folder));
  }

  @Test
  void rejectsMissingDistInfo() {
    TestWheelBuilder wheel =
        new TestWheelBuilder()
            .without(DIST_INFO + "METADATA")
            .without(DIST_INFO + "WHEEL")
            .editRecord(_ -> "");
    assertThat(validationErrors(wheel)).containsExactly("has no .dist-info folder");
  }

  @Test
  void rejectsSecondDistInfo() {
    assertThat(validationErrors(new TestWheelBuilder().file("evil-1.0.dist-info/METADATA", "")))
        .containsExactly(
            "has more than one .dist-info folder: demo-1.0.dist-info, evil-1.0.dist-info");
  }

  @Test
  void rejectsSecondDistInfoOfSameProject() {
    assertThat(validationErrors(new TestWheelBuilder().file("demo-1.0.0.dist-info/METADATA", "")))
        .containsExactly(
            "has more than one .dist-info folder: demo-1.0.0.dist-info, demo-1.0.dist-info");
  }

  @Test
  void rejectsSecondDistInfoFolderEvenIfEmpty() {
    assertThat(validationErrors(new TestWheelBuilder().folder("evil-1.0.dist-info")))
        .containsExactly(
            "has more than one .dist-info folder: demo-1.0.dist-info, evil-1.0.dist-info");
  }

  @Test
  void rejectsExtraDistInfoFolderEvenIfNameIsUpperCase() {
    assertThat(validationErrors(new TestWheelBuilder().file("evil-1.0.DIST-INFO/METADATA", "")))
        .containsExactly(
            "has more than one .dist-info folder: demo-1.0.dist-info, evil-1.0.DIST-INFO");
  }

  @Test
  void rejectsDistInfoInsideDataFolder() {
    assertThat(
            validationErrors(
                new TestWheelBuilder().file("demo-1.0.data/purelib/evil-1.dist-info/RECORD", "")))
        .containsExactly(
            "demo-1.0.data/purelib/evil-1.dist-info/RECORD:"
                + " would be installed as a second .dist-info");
  }

  @Test
  void rejectsDistInfoOfAnotherProject() {
    assertThat(validationErrors(new TestWheelBuilder().named("other-1.0-py3-none-any.whl")))
        .startsWith("demo-1.0.dist-info: is not the .dist-info of other 1.0");
  }

  @Test
  void rejectsDistInfoOfAnotherVersion() {
    assertThat(validationErrors(new TestWheelBuilder().named("demo-1.0.1-py3-none-any.whl")))
        .startsWith("demo-1.0.dist-info: is not the .dist-info of demo 1.0.1");
  }

  @Test
  void rejectsMissingMetadata() {
    assertThat(validationErrors(new TestWheelBuilder().without(DIST_INFO + "METADATA")))
        .containsExactly(DIST_INFO + "METADATA: is missing");
  }

  @Test
  void rejectsDistInfoWithoutWheelMetadataFile() {
    assertThat(validationErrors(new TestWheelBuilder().without(DIST_INFO + "WHEEL")))
        .containsExactly(DIST_INFO + "WHEEL: is missing");
  }

  @Test
  void rejectsWheelWhoseMetadataFileIsADirectory() {
    assertThat(
            validationErrors(
                new TestWheelBuilder()
                    .without(DIST_INFO + "METADATA")
                    .folder(DIST_INFO + "METADATA")))
        .containsExactly(DIST_INFO + "METADATA: is missing");
  }

  @Test
  void rejectsSymlink() {
    assertThat(validationErrors(new TestWheelBuilder().symlink("demo/link", "__init__.py")))
        .startsWith("demo/link: is a symbolic link; a wheel holds none");
  }

  @Test
  void rejectsSymlinkPointingOutsideWheel() {
    assertThat(validationErrors(new TestWheelBuilder().symlink("demo/link", "/etc/passwd")))
        .isNotEmpty();
  }

  @Test
  void rejectsPathTraversal() {
    assertThat(validationErrors(new TestWheelBuilder().file("demo/../../evil.py", "")))
        .singleElement()
        .asString()
        .startsWith("demo/../../evil.py: ");
  }

  @Test
  void rejectsAbsolutePath() {
    assertThat(validationErrors(new TestWheelBuilder().file("/evil.py", "")))
        .singleElement()
        .asString()
        .startsWith("/evil.py: ");
  }

  @Test
  void rejectsFileNameCaseCollisionsExceptInLinuxWheels() {
    Path wheel = new TestWheelBuilder().file("demo/__INIT__.py", "").writeTo(folder);
    assertThat(WheelValidationErrors.collect(wheel))
        .singleElement()
        .asString()
        .contains("only in case");
    try (ZipArchive linuxArchive =
        ZipArchive.open("demo-1.0-py3-none-linux_x86_64.whl", wheel, ArchiveLimits.DEFAULT)) {
      assertThat(linuxArchive.members())
          .map(ZipMember::name)
          .contains("demo/__init__.py", "demo/__INIT__.py");
    }
  }

  @Test
  void rejectsDataFolderOfAnotherProject() {
    assertThat(validationErrors(new TestWheelBuilder().file("evil-1.0.data/purelib/x.py", "")))
        .containsExactly(
            "evil-1.0.data/purelib/x.py: lies in a .data folder that is not this wheel's");
  }

  @Test
  void rejectsDataFolderWithWrongVersionInName() {
    assertThat(validationErrors(new TestWheelBuilder().file("demo-2.0.data/purelib/x.py", "")))
        .containsExactly(
            "demo-2.0.data/purelib/x.py: lies in a .data folder that is not this wheel's");
  }

  @Test
  void rejectsUnknownDataSubfolder() {
    assertThat(validationErrors(new TestWheelBuilder().file("demo-1.0.data/stdlib/os.py", "")))
        .containsExactly(
            "demo-1.0.data/stdlib/os.py: lies in no known part of .data:"
                + " [data, headers, platlib, purelib, scripts]");
  }

  @Test
  void rejectsRegularFileNamedScriptsInDataFolder() {
    assertThat(validationErrors(new TestWheelBuilder().file("demo-1.0.data/scripts", "")))
        .containsExactly("demo-1.0.data/scripts: takes the place of a folder of .data");
  }

  @Test
  void rejectsRegularFileNamedLikeWheelDataFolder() {
    assertThat(validationErrors(new TestWheelBuilder().file("demo-1.0.data", "")))
        .containsExactly("demo-1.0.data: takes the place of a folder of .data");
  }

  @Test
  void acceptsAllStandardDataSubfolders() {
    TestWheelBuilder wheel = new TestWheelBuilder();
    for (String key : List.of("purelib", "platlib", "scripts", "headers", "data")) {
      wheel.folder("demo-1.0.data/" + key).file("demo-1.0.data/" + key + "/a/b", key);
    }
    assertThat(validationErrors(wheel)).isEmpty();
  }

  @Test
  void acceptsFolderEntriesMissingFromRecord() {
    assertThat(validationErrors(new TestWheelBuilder().folder("demo").folder("demo-1.0.dist-info")))
        .isEmpty();
  }

  @Test
  void matchesDistInfoByNormalizedNameAndVersion() {
    TestWheelBuilder wheel = new TestWheelBuilder().named("Demo-1.0.0-py3-none-any.whl");
    assertThat(validationErrors(wheel)).isEmpty();
  }

  @Test
  void rejectsNonZipFile() throws IOException {
    Path wheel = Files.writeString(folder.resolve("demo-1.0-py3-none-any.whl"), "no zip");
    assertThat(WheelValidationErrors.collect(wheel)).hasSize(1);
  }

  @Test
  void rejectsCrcMismatch() throws IOException {
    Path wheel = new TestWheelBuilder().uncompressed().writeTo(folder);
    byte[] bytes = Files.readAllBytes(wheel);
    int offset = new String(bytes, java.nio.charset.StandardCharsets.ISO_8859_1).indexOf("answer");
    bytes[offset] = 'A';
    Files.write(wheel, bytes);
    assertThat(WheelValidationErrors.collect(wheel))
        .containsExactly("demo/__init__.py: has a content that does not fit its CRC-32");
  }

  @Test
  void rejectsTruncatedWheel() throws IOException {
    Path wheel = new TestWheelBuilder().writeTo(folder);
    byte[] bytes = Files.readAllBytes(wheel);
    Files.write(wheel, Arrays.copyOf(bytes, bytes.length - 30));
    assertThat(WheelValidationErrors.collect(wheel)).hasSize(1);
  }

  @Test
  void rejectsDataPrependedToArchive() throws IOException {
    Path wheel = new TestWheelBuilder().writeTo(folder);
    byte[] bytes = Files.readAllBytes(wheel);
    byte[] prefixedBytes = new byte[bytes.length + 16];
    System.arraycopy(bytes, 0, prefixedBytes, 16, bytes.length);
    Files.write(wheel, prefixedBytes);
    assertThat(WheelValidationErrors.collect(wheel)).hasSize(1);
  }

  @Test
  void reportsInterruptedReadAsCancellation() {
    try (ZipArchive wheel =
        ZipArchive.open("demo", new TestWheelBuilder().writeTo(folder), ArchiveLimits.DEFAULT)) {
      Thread.currentThread().interrupt();
      assertThatThrownBy(() -> wheel.read(wheel.members().getFirst()).readAllBytes())
          .isInstanceOf(CancellationException.class);
    } finally {
      Thread.interrupted();
    }
  }
}
