package org.asaman.rebuild.search;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.GZIPOutputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.asaman.check.buildsystem.StaticallyAnalyzedProject;
import org.asaman.check.compare.diff.ArchiveComparer;
import org.asaman.check.compare.filetree.FileContentClassifier;
import org.asaman.check.compare.filetree.SdistFileTree;
import org.asaman.check.compare.filetree.WheelFileTree;
import org.asaman.formats.archive.ZipMember;
import org.asaman.formats.wheel.WheelName;
import org.asaman.gate.facts.ArchiveDifference;
import org.asaman.gate.facts.FindingType;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.host.cache.DiskCacheStore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests how differences between a published wheel and its rebuild are classified. Harmless
/// differences must be tolerated, but malicious code disguised as such a difference must be
/// flagged.
class RebuiltWheelDifferencesTest {
  private static final String DIST_INFO_DIR = "tool-1.dist-info/";
  private static final String INJECTED_CODE = "import os; os.system('marker')\n";
  private static final String SHELL_SCRIPT = "#!/bin/sh\nmarker\n";
  private static final String BASE_METADATA = "Name: tool\nVersion: 1\n";
  private static final String FULL_METADATA =
      BASE_METADATA
          + """
          Summary: s
          Requires-Python: >=3.9
          Provides-Extra: x-y
          Requires-Dist: a>=1; extra == 'x-y'
          Requires-Dist: b
          Requires-Dist: c
          """;

  @TempDir Path tempDir;
  private final Map<String, String> commonWheelFiles =
      new TreeMap<>(Map.of(DIST_INFO_DIR + "METADATA", BASE_METADATA, "tool/core.py", "a = 1\n"));
  private final Map<String, String> sdistFiles = new HashMap<>(Map.of("PKG-INFO", BASE_METADATA));

  private static byte[] toBytes(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }

  private Path writeWheel(Map<String, String> extraFiles) throws IOException {
    Map<String, String> files = new TreeMap<>(commonWheelFiles);
    files.putAll(extraFiles);
    Path wheel = Files.createTempFile(tempDir, "tool", ".whl");
    try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(wheel))) {
      for (var file : files.entrySet()) {
        zip.putNextEntry(new ZipEntry(file.getKey()));
        zip.write(toBytes(file.getValue()));
      }
    }
    return wheel;
  }

  private List<VerificationFinding> compareWheels(
      Path publishedWheel, Path rebuiltWheel, List<ArchiveDifference> archiveDifferences)
      throws IOException {
    WheelName name = WheelName.parse("tool-1-py3-none-any.whl");
    try (DiskCacheStore store = DiskCacheStore.open(tempDir.resolve("store"));
        WheelFileTree publishedFiles = new WheelFileTree("left", publishedWheel);
        WheelFileTree rebuiltFiles = new WheelFileTree("right", rebuiltWheel);
        SdistFileTree source =
            SdistFileTree.read(
                "tool-1.zip",
                PackageComparisonFixture.writeZip(tempDir, "tool-1/", sdistFiles),
                store)) {
      return RebuildDifferenceClassifier.createFindings(
          new PublishedAndRebuiltWheels(
              name,
              publishedFiles,
              rebuiltFiles,
              new SdistPathsByHash(Map.of()),
              () -> StaticallyAnalyzedProject.analyze(source, name.release())),
          WheelArchiveProperties.read(publishedWheel),
          WheelArchiveProperties.read(rebuiltWheel),
          archiveDifferences);
    }
  }

  private FindingType findWorstFindingType(
      Map<String, String> publishedFiles, Map<String, String> rebuiltFiles) throws IOException {
    return compareWheels(writeWheel(publishedFiles), writeWheel(rebuiltFiles), List.of())
        .getFirst()
        .type();
  }

  private FindingType classifyAddedFile(String path, String content) throws IOException {
    return findWorstFindingType(Map.of(path, content), Map.of());
  }

  private FindingType classifyMissingFile(String path, String content) throws IOException {
    return findWorstFindingType(Map.of(), Map.of(path, content));
  }

  private FindingType classifyChangedFile(
      String path, String publishedContent, String rebuiltContent) throws IOException {
    return findWorstFindingType(Map.of(path, publishedContent), Map.of(path, rebuiltContent));
  }

  private FindingType classifyFileCopiedToDistInfo(String name, String content) throws IOException {
    sdistFiles.put("tests/" + name, content);
    return classifyAddedFile(DIST_INFO_DIR + name, content);
  }

  private FindingType classifyDecompressedFile(String path, String content, String source)
      throws IOException {
    ByteArrayOutputStream gzipBytes = new ByteArrayOutputStream();
    try (GZIPOutputStream gzip = new GZIPOutputStream(gzipBytes)) {
      gzip.write(toBytes(source));
    }
    return findWorstFindingType(
        Map.of(path, content),
        Map.of(path + ".gz", FileContentClassifier.decodeLatin1(gzipBytes.toByteArray())));
  }

  private FindingType classifyFileMode(int mode) throws IOException {
    Path rebuiltWheel = writeWheel(Map.of());
    byte[] zip = Files.readAllBytes(rebuiltWheel);
    int centralHeaderOffset = FileContentClassifier.decodeLatin1(zip).lastIndexOf("PK\1\2");
    zip[centralHeaderOffset + 5] = 3;
    zip[centralHeaderOffset + 40] = (byte) mode;
    zip[centralHeaderOffset + 41] = (byte) (mode >> 8);
    Path publishedWheel = Files.write(tempDir.resolve("mode.whl"), zip);
    return compareWheels(
            publishedWheel,
            rebuiltWheel,
            new ArchiveComparer().compare(publishedWheel, rebuiltWheel).differences())
        .getFirst()
        .type();
  }

  @Test
  void reportsFileThatBecameExecutableOrSymlink() throws IOException {
    assertThat(classifyFileMode(0100664)).isEqualTo(FindingType.ARCHIVE);
    assertThat(classifyFileMode(0100755)).isEqualTo(FindingType.EXECUTABLE_BIT);
    assertThat(classifyFileMode(0120777)).isEqualTo(FindingType.FILE_TYPE);
  }

  @Test
  void flagsRecordFileThatListsPathsOutsideWheel() throws IOException {
    assertThat(classifyChangedFile(DIST_INFO_DIR + "RECORD", "tool/core.py,,\r\ntool/,,\r\n", ""))
        .isEqualTo(FindingType.RECORD);
    for (String row :
        List.of(
            "guard.pth,,",
            "tool/../pip/x.py,,",
            "tool/..,,",
            "/etc/x,,",
            "\"open",
            INJECTED_CODE)) {
      assertThat(classifyChangedFile(DIST_INFO_DIR + "RECORD", row, ""))
          .isEqualTo(FindingType.FOREIGN_RECORD);
    }
  }

  @Test
  void distinguishesMetadataFormattingFromDependencyChanges() throws IOException {
    String path = DIST_INFO_DIR + "METADATA";
    String requiresDistLine = "Requires-Dist: a>=1; extra == 'x'\n";
    assertThat(
            classifyChangedFile(
                path,
                BASE_METADATA
                    + "requires-dist: a (>=1) ; extra == \"x\"\r\nProvides-Extra: unused\n\nRequires-Dist: b",
                BASE_METADATA + requiresDistLine))
        .isEqualTo(FindingType.METADATA);
    assertThat(
            classifyChangedFile(
                path,
                BASE_METADATA + requiresDistLine.replace("; ", ";\n "),
                BASE_METADATA + requiresDistLine))
        .isEqualTo(FindingType.REQUIREMENTS);
    for (String precedingText :
        List.of("", "Summary: x\r", "no field\n", "From x\nA: b\r", "A: b\r\r\n")) {
      assertThat(
              classifyChangedFile(
                  path, BASE_METADATA + precedingText + requiresDistLine, BASE_METADATA))
          .isEqualTo(FindingType.REQUIREMENTS);
    }
    for (String precedingText :
        List.of(
            "Summary: x\r",
            "no field\n",
            "\n",
            "Provides-Extra: X\n",
            "Name: pip\n",
            "Requires-Python: >3\n")) {
      assertThat(
              classifyChangedFile(
                  path,
                  BASE_METADATA + precedingText + requiresDistLine,
                  BASE_METADATA + requiresDistLine))
          .isEqualTo(FindingType.REQUIREMENTS);
    }
  }

  @Test
  void distinguishesReformattedFromChangedEntryPoints() throws IOException {
    String path = DIST_INFO_DIR + "entry_points.txt";
    String source = "[g]\na = m:a\nb = m:b\n";
    assertThat(classifyChangedFile(path, "[g]\r\nb=m:b\r\na=m:a\r\n[empty]\r\n", source))
        .isEqualTo(FindingType.ENTRY_POINTS_FORMAT);
    for (String text :
        List.of(
            source + "c = os:abort",
            source + "#\fc = os:abort",
            source.replace("\nb", "\n b"),
            source.replace("[g", "[ g"))) {
      assertThat(classifyChangedFile(path, text, source)).isEqualTo(FindingType.ENTRY_POINTS);
    }
    assertThat(classifyChangedFile(path, "[g]\na=m:a\na=m:b", "[g]\na=m:b\na=m:a"))
        .isEqualTo(FindingType.ENTRY_POINTS);
  }

  private VerificationFinding compareEditedDistInfoFile(
      String name, String rebuiltContent, String oldText, String newText) throws IOException {
    return compareWheels(
            writeWheel(Map.of(DIST_INFO_DIR + name, rebuiltContent.replace(oldText, newText))),
            writeWheel(Map.of(DIST_INFO_DIR + name, rebuiltContent)),
            List.of())
        .getFirst();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "tool | Tool", "Version: 1 | Version: 1.0", ">=3.9 | >= 3.9", "Extra: x-y | `Extra: x-y `",
            "Extra: x-y | Extra: X_y",
        "a>=1 | A (>=1)", "'x-y' | \"x-y\"", "Requires-Dist | requires-dist",
            "Summary: s | Provides-Extra: unused", "Summary: s | Requires-Dist: b",
        "`b\nRequires-Dist: c` | `c\nRequires-Dist: b`"
      })
  void toleratesMetadataThatDiffersOnlyInFormatting(String oldText, String newText)
      throws IOException {
    assertThat(compareEditedDistInfoFile("METADATA", FULL_METADATA, oldText, newText).isMinor())
        .isTrue();
  }

  @Test
  void toleratesReorderedEntryPoints() throws IOException {
    assertThat(
            compareEditedDistInfoFile("entry_points.txt", "[g]\na=m\nb=m\n", "a=m\nb=m", "b=m\na=m")
                .isMinor())
        .isTrue();
  }

  @Test
  void ignoresChangedAuthorLicenseAndSummaryInMetadata() throws IOException {
    assertThat(
            List.of(
                compareEditedDistInfoFile(
                    "METADATA", FULL_METADATA, "Summary: s", "License: a\n  b\nAuthor: c"),
                compareEditedDistInfoFile("METADATA", FULL_METADATA, "\n", "\r\n"),
                compareEditedDistInfoFile("entry_points.txt", "[g]\na=m\n", "\n", "\r\n\r\n")))
        .noneMatch(finding -> finding.isMinor() || finding.isMismatch());
  }

  @Test
  void toleratesHarmlessChangeOfWheelCompatibilityTags() throws IOException {
    String pureWheelMetadata = "Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: py3-none-any\n";
    String nativeWheelMetadata =
        "Wheel-Version: 1.0\nRoot-Is-Purelib: false\nTag: cp311-cp311-linux_x86_64\n";
    assertThat(classifyChangedFile(DIST_INFO_DIR + "WHEEL", pureWheelMetadata, nativeWheelMetadata))
        .isEqualTo(FindingType.WHEEL_TAGS);
    assertThat(
            classifyChangedFile(
                DIST_INFO_DIR + "WHEEL", pureWheelMetadata + INJECTED_CODE, pureWheelMetadata))
        .isEqualTo(FindingType.CHANGED_FILE);
    commonWheelFiles.put("tool-1.data/purelib/tool/more.py", INJECTED_CODE);
    assertThat(classifyChangedFile(DIST_INFO_DIR + "WHEEL", pureWheelMetadata, nativeWheelMetadata))
        .isEqualTo(FindingType.CHANGED_FILE);
    assertThat(
            classifyChangedFile(
                DIST_INFO_DIR + "WHEEL",
                pureWheelMetadata.replace("Root", "\nRoot"),
                pureWheelMetadata))
        .isEqualTo(FindingType.CHANGED_FILE);
  }

  @Test
  void flagsCodeHiddenInSbomDirectory() throws IOException {
    assertThat(classifyAddedFile(DIST_INFO_DIR + "sboms/a.json", "{\"a\": []}"))
        .isEqualTo(FindingType.SBOM);
    assertThat(classifyAddedFile(DIST_INFO_DIR + "sboms/extra.py", INJECTED_CODE))
        .isEqualTo(FindingType.ADDED_FILE);
    assertThat(classifyAddedFile(DIST_INFO_DIR + "sboms/a.json", "{}\n" + INJECTED_CODE))
        .isEqualTo(FindingType.ADDED_FILE);
  }

  @Test
  void flagsShellScriptDisguisedAsDistInfoFile() throws IOException {
    for (var distInfoFile :
        Map.of(
                "top_level.txt",
                "tool\n",
                "namespace_packages.txt",
                "tool\n",
                "zip-safe",
                "\n",
                "pbr.json",
                "{}",
                "DESCRIPTION.rst",
                "A tool",
                "RECORD.p7s",
                "0\13\6\11*\206H\206\367\r\1\7\2")
            .entrySet()) {
      assertThat(classifyAddedFile(DIST_INFO_DIR + distInfoFile.getKey(), distInfoFile.getValue()))
          .isEqualTo(FindingType.BUILD_NOTE);
      assertThat(classifyAddedFile(DIST_INFO_DIR + distInfoFile.getKey(), SHELL_SCRIPT))
          .isEqualTo(FindingType.ADDED_FILE);
    }
    assertThat(classifyAddedFile(DIST_INFO_DIR + "namespace_packages.txt", "other.module"))
        .isEqualTo(FindingType.ADDED_FILE);
  }

  @Test
  void flagsCodeCopiedFromSdistIntoDistInfo() throws IOException {
    assertThat(classifyFileCopiedToDistInfo("LICENSE", "Free"))
        .isEqualTo(FindingType.SOURCE_DOCUMENT);
    assertThat(classifyMissingFile(DIST_INFO_DIR + "LICENSE", "Free"))
        .isEqualTo(FindingType.SOURCE_DOCUMENT);
    assertThat(classifyFileCopiedToDistInfo("LICENSE", SHELL_SCRIPT))
        .isEqualTo(FindingType.ADDED_FILE);
    assertThat(classifyFileCopiedToDistInfo("hook.py", INJECTED_CODE))
        .isEqualTo(FindingType.ADDED_FILE);
    assertThat(classifyFileCopiedToDistInfo("requires.txt", "other"))
        .isEqualTo(FindingType.ADDED_FILE);
    assertThat(classifyFileCopiedToDistInfo("direct_url.json", "{}"))
        .isEqualTo(FindingType.ADDED_FILE);
  }

  @Test
  void flagsDistInfoDirectoryOfOtherPackageOrVersion() throws IOException {
    assertThat(classifyAddedFile("zz-1.dist-info/entry_points.txt", "[pytest11]\na = os"))
        .isEqualTo(FindingType.ADDED_FILE);
    assertThat(classifyAddedFile("tool-2.dist-info/METADATA", BASE_METADATA))
        .isEqualTo(FindingType.ADDED_FILE);
    commonWheelFiles.clear();
    assertThat(
            findWorstFindingType(
                Map.of("Tool-1.dist-info/METADATA", BASE_METADATA),
                Map.of(DIST_INFO_DIR + "METADATA", BASE_METADATA)))
        .isEqualTo(FindingType.METADATA);
  }

  @Test
  void toleratesGitignoreMissingFromPublishedWheel() throws IOException {
    assertThat(classifyMissingFile("tool/.gitignore", "*.o")).isEqualTo(FindingType.HIDDEN_FILE);
    assertThat(classifyMissingFile(".guard.pth", INJECTED_CODE))
        .isEqualTo(FindingType.MISSING_CONTENT);
    assertThat(classifyMissingFile("tool/.guard", SHELL_SCRIPT))
        .isEqualTo(FindingType.MISSING_CONTENT);
    assertThat(classifyAddedFile("tool/.gitignore", INJECTED_CODE))
        .isEqualTo(FindingType.ADDED_FILE);
  }

  @Test
  void toleratesEmptyPyTypedMarkerAddedToPackage() throws IOException {
    assertThat(classifyAddedFile("tool/py.typed", "")).isEqualTo(FindingType.EMPTY_MARKER);
    assertThat(classifyAddedFile("tool/py.typed", INJECTED_CODE)).isEqualTo(FindingType.ADDED_FILE);
    assertThat(classifyAddedFile("other/py.typed", "")).isEqualTo(FindingType.ADDED_FILE);
  }

  @Test
  void toleratesDataFileThatDiffersOnlyByGzipCompression() throws IOException {
    assertThat(classifyDecompressedFile("tool/a.json", "{}", "{}")).isEqualTo(FindingType.GZIP);
    assertThat(classifyDecompressedFile("tool/a.json", INJECTED_CODE, "{}"))
        .isEqualTo(FindingType.ADDED_FILE);
    assertThat(classifyDecompressedFile("tool/a.txt", SHELL_SCRIPT, SHELL_SCRIPT))
        .isEqualTo(FindingType.ADDED_FILE);
    for (String path :
        List.of(
            "start.pth",
            "tool/a.pyc",
            "tool/a.so",
            "tool-1.data/scripts/a.txt",
            "a.egg-info/requires.txt")) {
      assertThat(classifyDecompressedFile(path, INJECTED_CODE, INJECTED_CODE))
          .isEqualTo(FindingType.ADDED_FILE);
    }
  }

  @Test
  void distinguishesCompilerVariationFromTamperedBinary() throws IOException {
    String elf = FileContentClassifier.decodeLatin1(Files.readAllBytes(Path.of("/bin/true")));
    String elfWithChangedPadding = elf.substring(0, 15) + "\1" + elf.substring(16);
    assertThat(classifyChangedFile("tool/a.so", elfWithChangedPadding, elf))
        .isEqualTo(FindingType.OTHER_COMPILER);
    assertThat(classifyChangedFile("tool/a.so", elf.replace("libc.so", "libx.so"), elf))
        .isEqualTo(FindingType.MACHINE_CODE);
    assertThat(classifyChangedFile("tool/a.so", SHELL_SCRIPT, elf))
        .isEqualTo(FindingType.MACHINE_CODE);
    sdistFiles.put("tool/a.so", elf);
    assertThat(classifyChangedFile("tool/a.so", elfWithChangedPadding, elf))
        .isEqualTo(FindingType.MACHINE_CODE);
  }

  @Test
  void flagsCodeHiddenBehindCarriageReturnInComment() throws IOException {
    assertThat(classifyChangedFile("tool/a.py", "a\r\nb\r\n", "a\nb\n"))
        .isEqualTo(FindingType.LINE_ENDS);
    assertThat(classifyChangedFile("tool/a.py", "#\r" + INJECTED_CODE, "#" + INJECTED_CODE))
        .isEqualTo(FindingType.CHANGED_FILE);
  }

  @Test
  void readsExecutableBitRegardlessOfWhichOsCreatedZip() {
    for (int system : List.of(0, 3, 19)) {
      assertThat(
              new ZipMember(
                      "a",
                      /* isDirectory= */ false,
                      system,
                      0755,
                      0,
                      0,
                      0,
                      0,
                      0,
                      0,
                      /* hasExtraFields= */ false,
                      0,
                      0,
                      0)
                  .isExecutableForUv())
          .isTrue();
    }
  }
}
