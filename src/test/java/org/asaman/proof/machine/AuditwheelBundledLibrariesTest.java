package org.asaman.proof.machine;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.asaman.engine.host.process.ExecutableSearchPath;
import org.asaman.proof.machine.ElfEquivalenceResult.Cause;
import org.asaman.testing.Needed;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Patches modules with patchelf, as auditwheel does.
final class AuditwheelBundledLibrariesTest {
  private static final String FOLDER = "$ORIGIN/../demo.libs";
  private static final String LIBRARY = "libfee-0123abcd.so.1.2";
  private static final AuditwheelBundledLibraries BUNDLE =
      new AuditwheelBundledLibraries(
          FOLDER, Set.of(LIBRARY, "libother-0123abcd.so", "libc-0123abcd.so.6"));
  private static final String SOURCE =
      ElfLibraryPairFixture.SOURCE.replace("/* more */", "int rate(void); amount += rate();");

  @TempDir static Path folder;
  private static byte[] rebuilt;

  @BeforeAll
  static void compile() throws Exception {
    Needed.require(
        ExecutableSearchPath.of(System.getenv()).find("patchelf").isPresent(), "patchelf");
    rebuilt = ElfLibraryPairFixture.rebuilt(folder, SOURCE, library(2, "FEE_1"));
  }

  private static String library(int release, String version) throws Exception {
    Files.writeString(folder.resolve("versions"), version + " { global: rate; };");
    String name = "libfee.so." + release;
    Files.write(
        folder.resolve(name),
        ElfLibraryPairFixture.published(
            folder,
            "int rate(void) { return 1; }",
            "-Wl,-soname," + name + ",--version-script=versions"));
    return "./" + name;
  }

  private static byte[] repaired(String source, String more) throws Exception {
    return repaired(source, "FEE_1", more);
  }

  private static byte[] repaired(String source, String version, String more) throws Exception {
    Files.write(
        folder.resolve("module.so"),
        ElfLibraryPairFixture.published(
            folder, source, library(1, version), "-Wl,-rpath,/usr/local/lib"));
    for (String patch :
        List.of(
            "--replace-needed libfee.so.1 " + LIBRARY,
            "--remove-rpath",
            "--force-rpath --set-rpath " + FOLDER,
            more)) {
      List<String> command = new ArrayList<>(List.of(("patchelf " + patch).split(" ")));
      command.add("module.so");
      assertThat(new ProcessBuilder(command).directory(folder.toFile()).start().waitFor()).isZero();
    }
    return Files.readAllBytes(folder.resolve("module.so"));
  }

  @Test
  void provesAModuleOnlyBesideItsLibrary() throws Exception {
    byte[] published = repaired(SOURCE, "");

    var result = ElfEquivalenceProver.compare(published, rebuilt, BUNDLE);
    assertThat(result.proven()).as("%s", result).isTrue();
    assertThat(ElfEquivalenceProver.compare(published, rebuilt).proven()).isFalse();
    assertThat(
            ElfEquivalenceProver.compare(
                    published,
                    rebuilt,
                    new AuditwheelBundledLibraries(FOLDER, Set.of("libfee-ffffffff.so.1.2")))
                .proven())
        .isFalse();
  }

  @ParameterizedTest
  @CsvSource({
    "--add-needed libmarker.so",
    "--add-needed libother-0123abcd.so",
    "--replace-needed " + LIBRARY + " libother-0123abcd.so",
    "--replace-needed libc.so.6 libc-0123abcd.so.6",
    "--add-needed /tmp/libother-0123abcd.so",
    "--force-rpath --set-rpath /tmp",
    "--force-rpath --set-rpath /tmp:" + FOLDER,
    "--force-rpath --set-rpath " + FOLDER + ":",
    "--force-rpath --set-rpath $ORIGIN/demo.libs",
    "--remove-rpath",
    "--set-soname libmarker.so"
  })
  void refusesAnotherPatch(String patch) throws Exception {
    assertThat(ElfEquivalenceProver.compare(repaired(SOURCE, patch), rebuilt, BUNDLE).cause())
        .isEqualTo(Cause.LINKING);
  }

  @Test
  void refusesAnotherVersionOfAnImport() throws Exception {
    assertThat(
            ElfEquivalenceProver.compare(repaired(SOURCE, "FEE_0", ""), rebuilt, BUNDLE).proven())
        .isFalse();
  }

  @Test
  void refusesOtherCode() throws Exception {
    byte[] published = repaired(SOURCE.replace("+= rate", "-= rate"), "");

    assertThat(ElfEquivalenceProver.compare(published, rebuilt, BUNDLE).cause())
        .isEqualTo(Cause.FUNCTIONS);
  }

  @Test
  void refusesBytesWhereATableWas() throws Exception {
    String published = new String(repaired(SOURCE, ""), ISO_8859_1);
    byte[] marked = published.replaceFirst("XXXXXX|ZZZZZZ", "marker").getBytes(ISO_8859_1);

    assertThat(ElfEquivalenceProver.compare(marked, rebuilt, BUNDLE).cause())
        .isEqualTo(Cause.UNEXPLAINED_BYTES);
  }

  @Test
  void aFolderWithAnyOtherFileIsNoBundle() {
    String library = "demo.libs/libz-1a2b3c4d.so.1";
    assertThat(
            AuditwheelBundledLibraries.of(
                "demo/_m.so", List.of(library), List.of("demo/_m.so", library)))
        .isEqualTo(
            new AuditwheelBundledLibraries("$ORIGIN/../demo.libs", Set.of("libz-1a2b3c4d.so.1")));
    assertThat(
            AuditwheelBundledLibraries.of(
                "demo/_m.so", List.of(library), List.of("demo.libs/libutil.so.1", library)))
        .isEqualTo(AuditwheelBundledLibraries.NONE);
  }
}
