package org.asaman.formats.wheel;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.asaman.formats.wheel.TestWheelBuilder.DIST_INFO;
import static org.asaman.formats.wheel.TestWheelBuilder.METADATA;
import static org.asaman.formats.wheel.TestWheelBuilder.WHEEL;
import static org.asaman.formats.wheel.TestWheelBuilder.recordLine;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.LocalDateTime;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.asaman.formats.archive.ArchiveLimits;
import org.asaman.formats.archive.ZipMember;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.testing.FileSystemStyle;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class CanonicalWheelTest {
  private static final long EPOCH = 1309379017;

  @TempDir Path folder;

  private CanonicalWheel canonicalize(Path wheel, String outFolder, long epochSecond) {
    try (ValidatedWheel validatedWheel = ValidatedWheel.open(wheel, ArchiveLimits.DEFAULT)) {
      return CanonicalWheel.write(validatedWheel, folder.resolve(outFolder), epochSecond);
    }
  }

  private CanonicalWheel canonicalize(TestWheelBuilder wheel) {
    return canonicalize(wheel.writeTo(folder), "out", EPOCH);
  }

  private List<ZipMember> readMembers(CanonicalWheel wheel) {
    try (ValidatedWheel validatedWheel = ValidatedWheel.open(wheel.file(), ArchiveLimits.DEFAULT)) {
      return validatedWheel.members();
    }
  }

  /// Returns a wheel with a script, entry points, a license, an empty file and unusual file names.
  private static TestWheelBuilder complexWheel() {
    return new TestWheelBuilder()
        .file("demo/z.py", "z = '" + "z".repeat(5000) + "'\n")
        .file("demo-1.0.data/scripts/tool", "#!python\n".getBytes(UTF_8), 0100755)
        .file("demo/\ud83d\ude00.txt", "a supplementary character")
        .file("demo/\uff5e.txt", "a character above the surrogates")
        .file("demo/a,b \"c\".txt", "quotes")
        .file(DIST_INFO + "licenses/LICENSE", "free\n")
        .file(DIST_INFO + "entry_points.txt", "[console_scripts]\ndemo = demo:main\n")
        .file("demo/empty.py", "");
  }

  @Test
  void repackedWheelHasExpectedSha256() throws IOException {
    CanonicalWheel wheel = canonicalize(new TestWheelBuilder());

    assertThat(wheel.digest()).isEqualTo(Digest.of(Files.readAllBytes(wheel.file())));
    assertThat(wheel.digest().toString())
        .isEqualTo("6e2e52e87e97df052f228758aa77cbe3f73facb61748b603beae36400829258d/841");
  }

  @ParameterizedTest
  @EnumSource
  void writesSameBytesOnUnixAndWindowsFileSystems(FileSystemStyle style) throws IOException {
    Path styledFolder = style.createInMemoryFolder();
    CanonicalWheel wheel;
    try (ValidatedWheel validatedWheel =
        ValidatedWheel.open(complexWheel().writeTo(styledFolder), ArchiveLimits.DEFAULT)) {
      wheel = CanonicalWheel.write(validatedWheel, styledFolder.resolve("out"), EPOCH);
    }

    assertThat(wheel.digest()).isEqualTo(canonicalize(complexWheel()).digest());
    assertThat(Digest.of(Files.readAllBytes(wheel.file()))).isEqualTo(wheel.digest());
    try (ValidatedWheel validatedWheel = ValidatedWheel.open(wheel.file(), ArchiveLimits.DEFAULT)) {
      assertThat(CanonicalWheel.write(validatedWheel, styledFolder.resolve("out"), EPOCH).changes())
          .isEmpty();
    }
  }

  @Test
  void sortsFilesWithDistInfoAndRecordLast() {
    assertThat(readMembers(canonicalize(complexWheel())))
        .extracting(ZipMember::name)
        .containsExactly(
            "demo-1.0.data/scripts/tool",
            "demo/__init__.py",
            "demo/a,b \"c\".txt",
            "demo/empty.py",
            "demo/z.py",
            "demo/\uff5e.txt",
            "demo/\ud83d\ude00.txt",
            DIST_INFO + "METADATA",
            DIST_INFO + "WHEEL",
            DIST_INFO + "entry_points.txt",
            DIST_INFO + "licenses/LICENSE",
            DIST_INFO + "RECORD");
  }

  @Test
  void rewritesRecordFileSortedByPath() throws IOException {
    CanonicalWheel wheel = canonicalize(new TestWheelBuilder().file("demo/a,b.txt", "x"));

    try (ValidatedWheel validatedWheel = ValidatedWheel.open(wheel.file(), ArchiveLimits.DEFAULT)) {
      assertThat(
              new String(
                  validatedWheel.read(validatedWheel.members().getLast()).readAllBytes(), UTF_8))
          .isEqualTo(
              recordLine(DIST_INFO + "METADATA", METADATA)
                  + DIST_INFO
                  + "RECORD,,\n"
                  + recordLine(DIST_INFO + "WHEEL", WHEEL)
                  + recordLine("demo/__init__.py", "answer = 42\n")
                  + recordLine("\"demo/a,b.txt\"", "x"));
    }
  }

  @Test
  void cachingFilesInMemoryDoesNotChangeOutput() {
    TestWheelBuilder builder =
        complexWheel().file("demo/program", "\177ELF".getBytes(UTF_8), 0100755);
    for (int i = 0; i < 4; i++) {
      // Only two of these four 3 MiB files fit into ValidatedWheel's 8 MiB cache, so the test
      // covers both cached and uncached files.
      byte[] content = new byte[3 << 20];
      new Random(i).nextBytes(content);
      Arrays.fill(content, 1000, 2 << 20, (byte) i);
      builder = builder.file("demo/large-" + i, content, 0100644);
    }
    Path file = builder.writeTo(folder);
    CanonicalWheel uncachedResult = canonicalize(file, "read", EPOCH);

    try (ValidatedWheel wheel = ValidatedWheel.openToRewrite(file, ArchiveLimits.DEFAULT)) {
      CanonicalWheel cachedResult = CanonicalWheel.write(wheel, folder.resolve("kept"), EPOCH);
      assertThat(cachedResult.digest()).isEqualTo(uncachedResult.digest());
      assertThat(cachedResult.changes()).isEqualTo(uncachedResult.changes());
      assertThat(wheel.isPure()).isFalse();
    }
  }

  @Test
  void canonicalizingTwiceChangesNothing() throws IOException {
    CanonicalWheel firstPass = canonicalize(complexWheel().folder("demo"));
    CanonicalWheel secondPass = canonicalize(firstPass.file(), "again", EPOCH);

    assertThat(secondPass.changes()).isEmpty();
    assertThat(secondPass.digest()).isEqualTo(firstPass.digest());
    assertThat(Files.mismatch(firstPass.file(), secondPass.file())).isEqualTo(-1);
  }

  @Test
  void rewritesWheelInPlace() throws IOException {
    Path wheel = complexWheel().writeTo(folder);
    CanonicalWheel copiedWheel = canonicalize(wheel, "out", EPOCH);
    CanonicalWheel replacedWheel = canonicalize(wheel, ".", EPOCH);

    assertThat(replacedWheel.digest()).isEqualTo(copiedWheel.digest());
    assertThat(Digest.of(Files.readAllBytes(wheel))).isEqualTo(copiedWheel.digest());
  }

  @Test
  void producesIdenticalOutputForDifferentlyZippedWheels() throws Exception {
    Path wheel = complexWheel().writeTo(folder);
    Path variantsFolder = folder.resolve("others");
    assertThat(
            TestPythonScriptRunner.run(
                WheelTestResources.text("same_content.py"), new byte[0], wheel, variantsFolder))
        .isEmpty();

    Digest expected = canonicalize(wheel, "out", EPOCH).digest();
    try (Stream<Path> listing = Files.list(variantsFolder)) {
      List<Path> folders = listing.toList();
      assertThat(folders).hasSize(12);
      assertThat(folders)
          .allSatisfy(variant -> {
            Path repackedWheel = variant.resolve(wheel.getFileName());
            assertThat(Files.mismatch(wheel, repackedWheel)).isNotEqualTo(-1);
            CanonicalWheel canonicalWheel = canonicalize(repackedWheel, "out", EPOCH);
            assertThat(canonicalWheel.digest()).isEqualTo(expected);
            assertThat(canonicalWheel.changes()).isNotEmpty();
          });
    }
  }

  @Test
  void outputPassesPackageIndexUploadChecks() throws Exception {
    Path minimalWheel = canonicalize(new TestWheelBuilder()).file();
    Path complexWheel =
        canonicalize(complexWheel().folder("demo").writeTo(folder), "rich", EPOCH).file();

    assertThat(
            TestPythonScriptRunner.run(
                WheelTestResources.text("upload_rules.py"),
                new byte[0],
                minimalWheel,
                complexWheel))
        .isEmpty();
  }

  @Test
  void pypiUploadCheckRejectsZipWithDataDescriptors() throws Exception {
    Path wheel = folder.resolve(TestWheelBuilder.FILE_NAME);
    try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(wheel))) {
      out.putNextEntry(new ZipEntry("demo/__init__.py"));
      out.write('x');
    }
    assertThat(
            TestPythonScriptRunner.run(
                WheelTestResources.text("upload_rules.py"), new byte[0], wheel))
        .contains("a data descriptor", "local and central headers differ", "there is no RECORD");
  }

  @Test
  void setsSameTimestampOnEveryFile() {
    assertThat(readMembers(canonicalize(complexWheel())))
        .extracting(ZipMember::modifiedTime)
        .containsOnly(LocalDateTime.of(2011, 6, 29, 20, 23, 36));
  }

  @Test
  void clampsTimestampsTo1980() {
    CanonicalWheel wheel = canonicalize(complexWheel().writeTo(folder), "out", 0);
    assertThat(readMembers(wheel))
        .extracting(ZipMember::modifiedTime)
        .containsOnly(LocalDateTime.of(1980, 1, 1, 0, 0));
  }

  @Test
  void normalizesModesButKeepsExecutableBit() {
    TestWheelBuilder wheel =
        new TestWheelBuilder()
            .file("demo/by-owner", new byte[0], 0100700)
            .file("demo/by-others", new byte[0], 0100645)
            .file("demo/setuid", new byte[0], 0104755)
            .file("demo/writable", new byte[0], 0100666)
            .file("demo/no-mode", new byte[0], 0);
    assertThat(
            readMembers(canonicalize(wheel)).stream()
                .filter(member -> member.name().startsWith("demo/")))
        .extracting(member -> member.name() + " " + Integer.toOctalString(member.unixMode()))
        .containsExactly(
            "demo/__init__.py 100644",
            "demo/by-others 100755",
            "demo/by-owner 100755",
            "demo/no-mode 100644",
            "demo/setuid 100755",
            "demo/writable 100644");
  }

  @Test
  void dropsRecordJwsSignatureFile() {
    CanonicalWheel wheel =
        canonicalize(new TestWheelBuilder().file(DIST_INFO + "RECORD.jws", "{}"));

    assertThat(wheel.changes())
        .contains(
            new WheelNormalization(
                "signatures",
                "left out 1 signature of the old RECORD: demo-1.0.dist-info/RECORD.jws"));
    assertThat(readMembers(wheel))
        .extracting(ZipMember::name)
        .doesNotContain(DIST_INFO + "RECORD.jws");
  }

  @Test
  void writesWheelWithMode600AndLeavesNoTempFiles() throws IOException {
    CanonicalWheel wheel = canonicalize(complexWheel());

    try (Stream<Path> files = Files.list(wheel.file().getParent())) {
      assertThat(files).containsExactly(wheel.file());
    }
    assertThat(Files.getPosixFilePermissions(wheel.file()))
        .isEqualTo(PosixFilePermissions.fromString("rw-------"));
  }

  @Test
  void leavesNoOutputAfterReadFailure() throws IOException {
    Path wheel = new TestWheelBuilder().uncompressed().writeTo(folder);
    try (ValidatedWheel validatedWheel = ValidatedWheel.open(wheel, ArchiveLimits.DEFAULT)) {
      byte[] bytes = Files.readAllBytes(wheel);
      Files.write(
          wheel,
          new String(bytes, "ISO-8859-1").replace("answer", "ANSWER").getBytes("ISO-8859-1"));

      assertThatThrownBy(() -> CanonicalWheel.write(validatedWheel, folder.resolve("out"), EPOCH))
          .isInstanceOf(AsamanException.class)
          .hasMessageContaining("does not fit its CRC-32");
    }
    assertThat(folder.resolve("out")).isEmptyDirectory();
  }

  @Test
  void reportsUnwritableOutputFolder() throws IOException {
    Path notAFolder = Files.writeString(folder.resolve("file"), "");
    Path wheel = new TestWheelBuilder().writeTo(folder);
    try (ValidatedWheel validatedWheel = ValidatedWheel.open(wheel, ArchiveLimits.DEFAULT)) {
      assertThatThrownBy(() -> CanonicalWheel.write(validatedWheel, notAFolder, EPOCH))
          .isInstanceOfSatisfying(
              AsamanException.class,
              e -> assertThat(e.problem()).isInstanceOf(Problem.BadFile.class));
    }
  }
}
