package org.asaman.machinecode;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.asaman.check.compare.diff.AuditwheelBundledLibraries;
import org.asaman.gate.facts.ElfEquivalenceResult.Cause;
import org.asaman.host.process.ExecutableSearchPath;
import org.asaman.testing.TestPrerequisites;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests the machine code comparison on extension modules that are modified with patchelf, as
/// `auditwheel repair` does.
final class AuditwheelBundledLibrariesTest {
  private static final String LIBS_RPATH = "$ORIGIN/../demo.libs";
  private static final String BUNDLED_LIBRARY_NAME = "libfee-0123abcd.so.1.2";
  private static final AuditwheelBundledLibraries BUNDLED_LIBRARIES =
      new AuditwheelBundledLibraries(
          LIBS_RPATH, Set.of(BUNDLED_LIBRARY_NAME, "libother-0123abcd.so", "libc-0123abcd.so.6"));
  private static final String SOURCE =
      ElfLibraryPairFixture.C_SOURCE.replace("/* more */", "int rate(void); amount += rate();");

  @TempDir static Path tempDir;
  private static byte[] rebuiltModule;

  @BeforeAll
  static void compile() throws Exception {
    TestPrerequisites.require(
        ExecutableSearchPath.of(System.getenv()).find("patchelf").isPresent(), "patchelf");
    rebuiltModule =
        ElfLibraryPairFixture.compileAsRebuilt(tempDir, SOURCE, compileDependency(2, "FEE_1"));
  }

  private static String compileDependency(int sonameVersion, String symbolVersion)
      throws Exception {
    Files.writeString(tempDir.resolve("versions"), symbolVersion + " { global: rate; };");
    String name = "libfee.so." + sonameVersion;
    Files.write(
        tempDir.resolve(name),
        ElfLibraryPairFixture.compileAsPublished(
            tempDir,
            "int rate(void) { return 1; }",
            "-Wl,-soname," + name + ",--version-script=versions"));
    return "./" + name;
  }

  private static byte[] buildRepairedModule(String source, String extraPatchelfArguments)
      throws Exception {
    return buildRepairedModule(source, "FEE_1", extraPatchelfArguments);
  }

  private static byte[] buildRepairedModule(
      String source, String symbolVersion, String extraPatchelfArguments) throws Exception {
    Files.write(
        tempDir.resolve("module.so"),
        ElfLibraryPairFixture.compileAsPublished(
            tempDir, source, compileDependency(1, symbolVersion), "-Wl,-rpath,/usr/local/lib"));
    for (String patchelfArguments :
        List.of(
            "--replace-needed libfee.so.1 " + BUNDLED_LIBRARY_NAME,
            "--remove-rpath",
            "--force-rpath --set-rpath " + LIBS_RPATH,
            extraPatchelfArguments)) {
      List<String> command = new ArrayList<>(List.of(("patchelf " + patchelfArguments).split(" ")));
      command.add("module.so");
      assertThat(new ProcessBuilder(command).directory(tempDir.toFile()).start().waitFor())
          .isZero();
    }
    return Files.readAllBytes(tempDir.resolve("module.so"));
  }

  @Test
  void acceptsExtensionModuleRelinkedToBundledLibrary() throws Exception {
    byte[] published = buildRepairedModule(SOURCE, "");

    var result = ElfEquivalenceProver.compare(published, rebuiltModule, BUNDLED_LIBRARIES);
    assertThat(result.isProven()).as("%s", result).isTrue();
    assertThat(ElfEquivalenceProver.compare(published, rebuiltModule).isProven()).isFalse();
    assertThat(
            ElfEquivalenceProver.compare(
                    published,
                    rebuiltModule,
                    new AuditwheelBundledLibraries(LIBS_RPATH, Set.of("libfee-ffffffff.so.1.2")))
                .isProven())
        .isFalse();
  }

  @ParameterizedTest
  @CsvSource({
    "--add-needed libmarker.so",
    "--add-needed libother-0123abcd.so",
    "--replace-needed " + BUNDLED_LIBRARY_NAME + " libother-0123abcd.so",
    "--replace-needed libc.so.6 libc-0123abcd.so.6",
    "--add-needed /tmp/libother-0123abcd.so",
    "--force-rpath --set-rpath /tmp",
    "--force-rpath --set-rpath /tmp:" + LIBS_RPATH,
    "--force-rpath --set-rpath " + LIBS_RPATH + ":",
    "--force-rpath --set-rpath $ORIGIN/demo.libs",
    "--remove-rpath",
    "--set-soname libmarker.so"
  })
  void rejectsPatchelfChangesThatAuditwheelDoesNotMake(String patchelfArguments) throws Exception {
    assertThat(
            ElfEquivalenceProver.compare(
                    buildRepairedModule(SOURCE, patchelfArguments),
                    rebuiltModule,
                    BUNDLED_LIBRARIES)
                .cause())
        .isEqualTo(Cause.LINKING);
  }

  @Test
  void rejectsImportWithDifferentSymbolVersion() throws Exception {
    assertThat(
            ElfEquivalenceProver.compare(
                    buildRepairedModule(SOURCE, "FEE_0", ""), rebuiltModule, BUNDLED_LIBRARIES)
                .isProven())
        .isFalse();
  }

  @Test
  void rejectsAuditwheelPatchedModuleWithChangedCode() throws Exception {
    byte[] published = buildRepairedModule(SOURCE.replace("+= rate", "-= rate"), "");

    assertThat(ElfEquivalenceProver.compare(published, rebuiltModule, BUNDLED_LIBRARIES).cause())
        .isEqualTo(Cause.FUNCTIONS);
  }

  @Test
  void rejectsDataHiddenInPaddingLeftByPatchelf() throws Exception {
    String published = new String(buildRepairedModule(SOURCE, ""), ISO_8859_1);
    byte[] tamperedModule = published.replaceFirst("XXXXXX|ZZZZZZ", "marker").getBytes(ISO_8859_1);

    assertThat(
            ElfEquivalenceProver.compare(tamperedModule, rebuiltModule, BUNDLED_LIBRARIES).cause())
        .isEqualTo(Cause.UNEXPLAINED_BYTES);
  }

  @Test
  void rejectsLibsDirectoryContainingUnexpectedLibrary() {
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
