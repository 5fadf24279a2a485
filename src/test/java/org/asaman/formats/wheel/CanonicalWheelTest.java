package org.asaman.formats.wheel;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.asaman.formats.wheel.TestWheelBuilder.INFO;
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
import org.asaman.testing.PathStyle;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class CanonicalWheelTest {
  private static final long EPOCH = 1309379017;

  @TempDir Path folder;

  private CanonicalWheel canonical(Path wheel, String outFolder, long epochSecond) {
    try (ValidatedWheel in = ValidatedWheel.open(wheel, ArchiveLimits.DEFAULT)) {
      return CanonicalWheel.write(in, folder.resolve(outFolder), epochSecond);
    }
  }

  private CanonicalWheel canonical(TestWheelBuilder wheel) {
    return canonical(wheel.in(folder), "out", EPOCH);
  }

  private List<ZipMember> members(CanonicalWheel wheel) {
    try (ValidatedWheel in = ValidatedWheel.open(wheel.file(), ArchiveLimits.DEFAULT)) {
      return in.members();
    }
  }

  /// A wheel with all that a wheel can hold.
  private static TestWheelBuilder rich() {
    return new TestWheelBuilder()
        .file("demo/z.py", "z = '" + "z".repeat(5000) + "'\n")
        .file("demo-1.0.data/scripts/tool", "#!python\n".getBytes(UTF_8), 0100755)
        .file("demo/\ud83d\ude00.txt", "a supplementary character")
        .file("demo/\uff5e.txt", "a character above the surrogates")
        .file("demo/a,b \"c\".txt", "quotes")
        .file(INFO + "licenses/LICENSE", "free\n")
        .file(INFO + "entry_points.txt", "[console_scripts]\ndemo = demo:main\n")
        .file("demo/empty.py", "");
  }

  @Test
  void writesTheSameBytesEverywhere() throws IOException {
    CanonicalWheel wheel = canonical(new TestWheelBuilder());

    assertThat(wheel.digest()).isEqualTo(Digest.of(Files.readAllBytes(wheel.file())));
    assertThat(wheel.digest().toString())
        .isEqualTo("6e2e52e87e97df052f228758aa77cbe3f73facb61748b603beae36400829258d/841");
  }

  @ParameterizedTest
  @EnumSource
  void writesTheSameBytesWithThePathsOfEverySystem(PathStyle style) throws IOException {
    Path other = style.newFolder();
    CanonicalWheel wheel;
    try (ValidatedWheel in = ValidatedWheel.open(rich().in(other), ArchiveLimits.DEFAULT)) {
      wheel = CanonicalWheel.write(in, other.resolve("out"), EPOCH);
    }

    assertThat(wheel.digest()).isEqualTo(canonical(rich()).digest());
    assertThat(Digest.of(Files.readAllBytes(wheel.file()))).isEqualTo(wheel.digest());
    try (ValidatedWheel in = ValidatedWheel.open(wheel.file(), ArchiveLimits.DEFAULT)) {
      assertThat(CanonicalWheel.write(in, other.resolve("out"), EPOCH).changes()).isEmpty();
    }
  }

  @Test
  void sortsFilesAndPutsDistInfoAndThenRecordLast() {
    assertThat(members(canonical(rich())))
        .extracting(ZipMember::name)
        .containsExactly(
            "demo-1.0.data/scripts/tool",
            "demo/__init__.py",
            "demo/a,b \"c\".txt",
            "demo/empty.py",
            "demo/z.py",
            "demo/\uff5e.txt",
            "demo/\ud83d\ude00.txt",
            INFO + "METADATA",
            INFO + "WHEEL",
            INFO + "entry_points.txt",
            INFO + "licenses/LICENSE",
            INFO + "RECORD");
  }

  @Test
  void writesRecordAnewAndSorted() throws IOException {
    CanonicalWheel wheel = canonical(new TestWheelBuilder().file("demo/a,b.txt", "x"));

    try (ValidatedWheel in = ValidatedWheel.open(wheel.file(), ArchiveLimits.DEFAULT)) {
      assertThat(new String(in.read(in.members().getLast()).readAllBytes(), UTF_8))
          .isEqualTo(
              recordLine(INFO + "METADATA", METADATA)
                  + INFO
                  + "RECORD,,\n"
                  + recordLine(INFO + "WHEEL", WHEEL)
                  + recordLine("demo/__init__.py", "answer = 42\n")
                  + recordLine("\"demo/a,b.txt\"", "x"));
    }
  }

  @Test
  void writesTheSameWhetherFilesWereKeptInMemoryOrNot() {
    TestWheelBuilder builder = rich().file("demo/program", "\177ELF".getBytes(UTF_8), 0100755);
    for (int i = 0; i < 4; i++) {
      byte[] content = new byte[3 << 20]; // only two of these are kept
      new Random(i).nextBytes(content);
      Arrays.fill(content, 1000, 2 << 20, (byte) i);
      builder = builder.file("demo/large-" + i, content, 0100644);
    }
    Path file = builder.in(folder);
    CanonicalWheel read = canonical(file, "read", EPOCH);

    try (ValidatedWheel wheel = ValidatedWheel.openToRewrite(file, ArchiveLimits.DEFAULT)) {
      CanonicalWheel kept = CanonicalWheel.write(wheel, folder.resolve("kept"), EPOCH);
      assertThat(kept.digest()).isEqualTo(read.digest());
      assertThat(kept.changes()).isEqualTo(read.changes());
      assertThat(wheel.isPure()).isFalse();
    }
  }

  @Test
  void changesNothingTheSecondTime() throws IOException {
    CanonicalWheel once = canonical(rich().folder("demo"));
    CanonicalWheel twice = canonical(once.file(), "again", EPOCH);

    assertThat(twice.changes()).isEmpty();
    assertThat(twice.digest()).isEqualTo(once.digest());
    assertThat(Files.mismatch(once.file(), twice.file())).isEqualTo(-1);
  }

  @Test
  void replacesAWheelInItsOwnFolder() throws IOException {
    Path wheel = rich().in(folder);
    CanonicalWheel elsewhere = canonical(wheel, "out", EPOCH);
    CanonicalWheel inPlace = canonical(wheel, ".", EPOCH);

    assertThat(inPlace.digest()).isEqualTo(elsewhere.digest());
    assertThat(Digest.of(Files.readAllBytes(wheel))).isEqualTo(elsewhere.digest());
  }

  @Test
  void givesTheSameBytesHoweverTheSameContentWasPacked() throws Exception {
    Path wheel = rich().in(folder);
    Path others = folder.resolve("others");
    assertThat(Python.run(Resources.text("same_content.py"), new byte[0], wheel, others)).isEmpty();

    Digest expected = canonical(wheel, "out", EPOCH).digest();
    try (Stream<Path> ways = Files.list(others)) {
      List<Path> folders = ways.toList();
      assertThat(folders).hasSize(12);
      assertThat(folders)
          .allSatisfy(way -> {
            Path other = way.resolve(wheel.getFileName());
            assertThat(Files.mismatch(wheel, other)).isNotEqualTo(-1);
            CanonicalWheel canonical = canonical(other, "out", EPOCH);
            assertThat(canonical.digest()).isEqualTo(expected);
            assertThat(canonical.changes()).isNotEmpty();
          });
    }
  }

  @Test
  void writesWhatAnIndexTakes() throws Exception {
    Path plain = canonical(new TestWheelBuilder()).file();
    Path rich = canonical(rich().folder("demo").in(folder), "rich", EPOCH).file();

    assertThat(Python.run(Resources.text("upload_rules.py"), new byte[0], plain, rich)).isEmpty();
  }

  @Test
  void hasAJudgeThatRefusesDataDescriptors() throws Exception {
    Path wheel = folder.resolve(TestWheelBuilder.FILE_NAME);
    try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(wheel))) {
      out.putNextEntry(new ZipEntry("demo/__init__.py"));
      out.write('x');
    }
    assertThat(Python.run(Resources.text("upload_rules.py"), new byte[0], wheel))
        .contains("a data descriptor", "local and central headers differ", "there is no RECORD");
  }

  @Test
  void givesEveryFileTheOneTime() {
    assertThat(members(canonical(rich())))
        .extracting(ZipMember::modifiedTime)
        .containsOnly(LocalDateTime.of(2011, 6, 29, 20, 23, 36));
  }

  @Test
  void knowsNoTimeBefore1980() {
    CanonicalWheel wheel = canonical(rich().in(folder), "out", 0);
    assertThat(members(wheel))
        .extracting(ZipMember::modifiedTime)
        .containsOnly(LocalDateTime.of(1980, 1, 1, 0, 0));
  }

  @Test
  void keepsExecutableFilesExecutable() {
    TestWheelBuilder wheel =
        new TestWheelBuilder()
            .file("demo/by-owner", new byte[0], 0100700)
            .file("demo/by-others", new byte[0], 0100645)
            .file("demo/setuid", new byte[0], 0104755)
            .file("demo/writable", new byte[0], 0100666)
            .file("demo/no-mode", new byte[0], 0);
    assertThat(members(canonical(wheel)).stream().filter(m -> m.name().startsWith("demo/")))
        .extracting(m -> m.name() + " " + Integer.toOctalString(m.unixMode()))
        .containsExactly(
            "demo/__init__.py 100644",
            "demo/by-others 100755",
            "demo/by-owner 100755",
            "demo/no-mode 100644",
            "demo/setuid 100755",
            "demo/writable 100644");
  }

  @Test
  void leavesOutSignaturesOfTheOldRecord() {
    CanonicalWheel wheel = canonical(new TestWheelBuilder().file(INFO + "RECORD.jws", "{}"));

    assertThat(wheel.changes())
        .contains(
            new CanonicalizationChange(
                "signatures",
                "left out 1 signature of the old RECORD: demo-1.0.dist-info/RECORD.jws"));
    assertThat(members(wheel)).extracting(ZipMember::name).doesNotContain(INFO + "RECORD.jws");
  }

  @Test
  void leavesNothingBesideTheWheel() throws IOException {
    CanonicalWheel wheel = canonical(rich());

    try (Stream<Path> files = Files.list(wheel.file().getParent())) {
      assertThat(files).containsExactly(wheel.file());
    }
    assertThat(Files.getPosixFilePermissions(wheel.file()))
        .isEqualTo(PosixFilePermissions.fromString("rw-------"));
  }

  @Test
  void leavesNothingBehindWhenTheWheelCannotBeReadToItsEnd() throws IOException {
    Path wheel = new TestWheelBuilder().uncompressed().in(folder);
    try (ValidatedWheel in = ValidatedWheel.open(wheel, ArchiveLimits.DEFAULT)) {
      byte[] bytes = Files.readAllBytes(wheel);
      Files.write(
          wheel,
          new String(bytes, "ISO-8859-1").replace("answer", "ANSWER").getBytes("ISO-8859-1"));

      assertThatThrownBy(() -> CanonicalWheel.write(in, folder.resolve("out"), EPOCH))
          .isInstanceOf(AsamanException.class)
          .hasMessageContaining("does not fit its CRC-32");
    }
    assertThat(folder.resolve("out")).isEmptyDirectory();
  }

  @Test
  void saysSoWhenTheFolderCannotBeWritten() throws IOException {
    Path notAFolder = Files.writeString(folder.resolve("file"), "");
    Path wheel = new TestWheelBuilder().in(folder);
    try (ValidatedWheel in = ValidatedWheel.open(wheel, ArchiveLimits.DEFAULT)) {
      assertThatThrownBy(() -> CanonicalWheel.write(in, notAFolder, EPOCH))
          .isInstanceOfSatisfying(
              AsamanException.class,
              e -> assertThat(e.problem()).isInstanceOf(Problem.BadFile.class));
    }
  }
}
