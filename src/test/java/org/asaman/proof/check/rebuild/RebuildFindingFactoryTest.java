package org.asaman.proof.check.rebuild;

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
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.formats.archive.ZipMember;
import org.asaman.formats.wheel.WheelName;
import org.asaman.proof.compare.ArchiveComparer;
import org.asaman.proof.model.ArchiveDifference;
import org.asaman.proof.model.FindingType;
import org.asaman.proof.model.VerificationFinding;
import org.asaman.proof.project.StaticallyAnalyzedProject;
import org.asaman.proof.tree.FileContentClassifier;
import org.asaman.proof.tree.SdistFileTree;
import org.asaman.proof.tree.WheelFileTree;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Each rule excuses its harmless difference, and no code that hides behind it.
class RebuildFindingFactoryTest {
  private static final String INFO = "tool-1.dist-info/";
  private static final String CODE = "import os; os.system('marker')\n";
  private static final String SCRIPT = "#!/bin/sh\nmarker\n";
  private static final String HEAD = "Name: tool\nVersion: 1\n";
  private static final String FIELDS =
      HEAD
          + """
          Summary: s
          Requires-Python: >=3.9
          Provides-Extra: x-y
          Requires-Dist: a>=1; extra == 'x-y'
          Requires-Dist: b
          Requires-Dist: c
          """;

  @TempDir Path folder;
  private final Map<String, String> common =
      new TreeMap<>(Map.of(INFO + "METADATA", HEAD, "tool/core.py", "a = 1\n"));
  private final Map<String, String> sdist = new HashMap<>(Map.of("PKG-INFO", HEAD));

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }

  private Path wheel(Map<String, String> own) throws IOException {
    Map<String, String> files = new TreeMap<>(common);
    files.putAll(own);
    Path wheel = Files.createTempFile(folder, "tool", ".whl");
    try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(wheel))) {
      for (var file : files.entrySet()) {
        zip.putNextEntry(new ZipEntry(file.getKey()));
        zip.write(bytes(file.getValue()));
      }
    }
    return wheel;
  }

  private List<VerificationFinding> findings(Path left, Path right, List<ArchiveDifference> details)
      throws IOException {
    WheelName name = WheelName.parse("tool-1-py3-none-any.whl");
    try (DiskCacheStore store = DiskCacheStore.open(folder.resolve("store"));
        WheelFileTree published = new WheelFileTree("left", left);
        WheelFileTree rebuilt = new WheelFileTree("right", right);
        SdistFileTree source =
            SdistFileTree.read(
                "tool-1.zip", VerificationStagesFixture.zip(folder, "tool-1/", sdist), store)) {
      return RebuildFindingFactory.of(
          new PublishedAndRebuiltWheels(
              name,
              published,
              rebuilt,
              new SdistPathsByHash(Map.of()),
              () -> StaticallyAnalyzedProject.read(source, name.release())),
          WheelArchiveProperties.of(left),
          WheelArchiveProperties.of(right),
          details);
    }
  }

  private FindingType worst(Map<String, String> published, Map<String, String> rebuilt)
      throws IOException {
    return findings(wheel(published), wheel(rebuilt), List.of()).getFirst().rule();
  }

  private FindingType added(String path, String content) throws IOException {
    return worst(Map.of(path, content), Map.of());
  }

  private FindingType missing(String path, String content) throws IOException {
    return worst(Map.of(), Map.of(path, content));
  }

  private FindingType changed(String path, String published, String rebuilt) throws IOException {
    return worst(Map.of(path, published), Map.of(path, rebuilt));
  }

  private FindingType copied(String name, String content) throws IOException {
    sdist.put("tests/" + name, content);
    return added(INFO + name, content);
  }

  private FindingType unpacked(String path, String content, String source) throws IOException {
    ByteArrayOutputStream packed = new ByteArrayOutputStream();
    try (GZIPOutputStream gzip = new GZIPOutputStream(packed)) {
      gzip.write(bytes(source));
    }
    return worst(
        Map.of(path, content),
        Map.of(path + ".gz", FileContentClassifier.text(packed.toByteArray())));
  }

  private FindingType withMode(int mode) throws IOException {
    Path rebuilt = wheel(Map.of());
    byte[] zip = Files.readAllBytes(rebuilt);
    int header = FileContentClassifier.text(zip).lastIndexOf("PK\1\2");
    zip[header + 5] = 3;
    zip[header + 40] = (byte) mode;
    zip[header + 41] = (byte) (mode >> 8);
    Path published = Files.write(folder.resolve("mode.whl"), zip);
    return findings(
            published, rebuilt, new ArchiveComparer().compare(published, rebuilt).differences())
        .getFirst()
        .rule();
  }

  @Test
  void archive() throws IOException {
    assertThat(withMode(0100664)).isEqualTo(FindingType.ARCHIVE);
    assertThat(withMode(0100755)).isEqualTo(FindingType.EXECUTABLE_BIT);
    assertThat(withMode(0120777)).isEqualTo(FindingType.FILE_TYPE);
  }

  @Test
  void record() throws IOException {
    assertThat(changed(INFO + "RECORD", "tool/core.py,,\r\ntool/,,\r\n", ""))
        .isEqualTo(FindingType.RECORD);
    for (String row :
        List.of("guard.pth,,", "tool/../pip/x.py,,", "tool/..,,", "/etc/x,,", "\"open", CODE)) {
      assertThat(changed(INFO + "RECORD", row, "")).isEqualTo(FindingType.FOREIGN_RECORD);
    }
  }

  @Test
  void metadata() throws IOException {
    String path = INFO + "METADATA";
    String needs = "Requires-Dist: a>=1; extra == 'x'\n";
    assertThat(
            changed(
                path,
                HEAD
                    + "requires-dist: a (>=1) ; extra == \"x\"\r\nProvides-Extra: unused\n\nRequires-Dist: b",
                HEAD + needs))
        .isEqualTo(FindingType.METADATA);
    assertThat(changed(path, HEAD + needs.replace("; ", ";\n "), HEAD + needs))
        .isEqualTo(FindingType.REQUIREMENTS);
    for (String before :
        List.of("", "Summary: x\r", "no field\n", "From x\nA: b\r", "A: b\r\r\n")) {
      assertThat(changed(path, HEAD + before + needs, HEAD)).isEqualTo(FindingType.REQUIREMENTS);
    }
    for (String before :
        List.of(
            "Summary: x\r",
            "no field\n",
            "\n",
            "Provides-Extra: X\n",
            "Name: pip\n",
            "Requires-Python: >3\n")) {
      assertThat(changed(path, HEAD + before + needs, HEAD + needs))
          .isEqualTo(FindingType.REQUIREMENTS);
    }
  }

  @Test
  void entryPointsFormat() throws IOException {
    String path = INFO + "entry_points.txt";
    String source = "[g]\na = m:a\nb = m:b\n";
    assertThat(changed(path, "[g]\r\nb=m:b\r\na=m:a\r\n[empty]\r\n", source))
        .isEqualTo(FindingType.ENTRY_POINTS_FORMAT);
    for (String text :
        List.of(
            source + "c = os:abort",
            source + "#\fc = os:abort",
            source.replace("\nb", "\n b"),
            source.replace("[g", "[ g"))) {
      assertThat(changed(path, text, source)).isEqualTo(FindingType.ENTRY_POINTS);
    }
    assertThat(changed(path, "[g]\na=m:a\na=m:b", "[g]\na=m:b\na=m:a"))
        .isEqualTo(FindingType.ENTRY_POINTS);
  }

  private VerificationFinding respelled(String name, String built, String from, String to)
      throws IOException {
    return findings(
            wheel(Map.of(INFO + name, built.replace(from, to))),
            wheel(Map.of(INFO + name, built)),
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
  void anotherSpellingOrOrderInMetadataIsANote(String from, String to) throws IOException {
    assertThat(respelled("METADATA", FIELDS, from, to).isNote()).isTrue();
  }

  @Test
  void anotherOrderOfEntryPointsIsANote() throws IOException {
    assertThat(respelled("entry_points.txt", "[g]\na=m\nb=m\n", "a=m\nb=m", "b=m\na=m").isNote())
        .isTrue();
  }

  @Test
  void descriptionsAndLineEndsNeedNoNote() throws IOException {
    assertThat(
            List.of(
                respelled("METADATA", FIELDS, "Summary: s", "License: a\n  b\nAuthor: c"),
                respelled("METADATA", FIELDS, "\n", "\r\n"),
                respelled("entry_points.txt", "[g]\na=m\n", "\n", "\r\n\r\n")))
        .noneMatch(one -> one.isNote() || one.differs());
  }

  @Test
  void wheelTags() throws IOException {
    String pure = "Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: py3-none-any\n";
    String compiled = "Wheel-Version: 1.0\nRoot-Is-Purelib: false\nTag: cp311-cp311-linux_x86_64\n";
    assertThat(changed(INFO + "WHEEL", pure, compiled)).isEqualTo(FindingType.WHEEL_TAGS);
    assertThat(changed(INFO + "WHEEL", pure + CODE, pure)).isEqualTo(FindingType.CHANGED_FILE);
    common.put("tool-1.data/purelib/tool/more.py", CODE);
    assertThat(changed(INFO + "WHEEL", pure, compiled)).isEqualTo(FindingType.CHANGED_FILE);
    assertThat(changed(INFO + "WHEEL", pure.replace("Root", "\nRoot"), pure))
        .isEqualTo(FindingType.CHANGED_FILE);
  }

  @Test
  void sbom() throws IOException {
    assertThat(added(INFO + "sboms/a.json", "{\"a\": []}")).isEqualTo(FindingType.SBOM);
    assertThat(added(INFO + "sboms/extra.py", CODE)).isEqualTo(FindingType.ADDED_FILE);
    assertThat(added(INFO + "sboms/a.json", "{}\n" + CODE)).isEqualTo(FindingType.ADDED_FILE);
  }

  @Test
  void buildNote() throws IOException {
    for (var note :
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
      assertThat(added(INFO + note.getKey(), note.getValue())).isEqualTo(FindingType.BUILD_NOTE);
      assertThat(added(INFO + note.getKey(), SCRIPT)).isEqualTo(FindingType.ADDED_FILE);
    }
    assertThat(added(INFO + "namespace_packages.txt", "other.module"))
        .isEqualTo(FindingType.ADDED_FILE);
  }

  @Test
  void sourceDocument() throws IOException {
    assertThat(copied("LICENSE", "Free")).isEqualTo(FindingType.SOURCE_DOCUMENT);
    assertThat(missing(INFO + "LICENSE", "Free")).isEqualTo(FindingType.SOURCE_DOCUMENT);
    assertThat(copied("LICENSE", SCRIPT)).isEqualTo(FindingType.ADDED_FILE);
    assertThat(copied("hook.py", CODE)).isEqualTo(FindingType.ADDED_FILE);
    assertThat(copied("requires.txt", "other")).isEqualTo(FindingType.ADDED_FILE);
    assertThat(copied("direct_url.json", "{}")).isEqualTo(FindingType.ADDED_FILE);
  }

  @Test
  void onlyThePackagesOwnInfoFolderIsExcused() throws IOException {
    assertThat(added("zz-1.dist-info/entry_points.txt", "[pytest11]\na = os"))
        .isEqualTo(FindingType.ADDED_FILE);
    assertThat(added("tool-2.dist-info/METADATA", HEAD)).isEqualTo(FindingType.ADDED_FILE);
    common.clear();
    assertThat(worst(Map.of("Tool-1.dist-info/METADATA", HEAD), Map.of(INFO + "METADATA", HEAD)))
        .isEqualTo(FindingType.METADATA);
  }

  @Test
  void hiddenFile() throws IOException {
    assertThat(missing("tool/.gitignore", "*.o")).isEqualTo(FindingType.HIDDEN_FILE);
    assertThat(missing(".guard.pth", CODE)).isEqualTo(FindingType.MISSING_CONTENT);
    assertThat(missing("tool/.guard", SCRIPT)).isEqualTo(FindingType.MISSING_CONTENT);
    assertThat(added("tool/.gitignore", CODE)).isEqualTo(FindingType.ADDED_FILE);
  }

  @Test
  void emptyMarker() throws IOException {
    assertThat(added("tool/py.typed", "")).isEqualTo(FindingType.EMPTY_MARKER);
    assertThat(added("tool/py.typed", CODE)).isEqualTo(FindingType.ADDED_FILE);
    assertThat(added("other/py.typed", "")).isEqualTo(FindingType.ADDED_FILE);
  }

  @Test
  void gzip() throws IOException {
    assertThat(unpacked("tool/a.json", "{}", "{}")).isEqualTo(FindingType.GZIP);
    assertThat(unpacked("tool/a.json", CODE, "{}")).isEqualTo(FindingType.ADDED_FILE);
    assertThat(unpacked("tool/a.txt", SCRIPT, SCRIPT)).isEqualTo(FindingType.ADDED_FILE);
    for (String path :
        List.of(
            "start.pth",
            "tool/a.pyc",
            "tool/a.so",
            "tool-1.data/scripts/a.txt",
            "a.egg-info/requires.txt")) {
      assertThat(unpacked(path, CODE, CODE)).isEqualTo(FindingType.ADDED_FILE);
    }
  }

  @Test
  void otherCompiler() throws IOException {
    String elf = FileContentClassifier.text(Files.readAllBytes(Path.of("/bin/true")));
    String otherPadding = elf.substring(0, 15) + "\1" + elf.substring(16);
    assertThat(changed("tool/a.so", otherPadding, elf)).isEqualTo(FindingType.OTHER_COMPILER);
    assertThat(changed("tool/a.so", elf.replace("libc.so", "libx.so"), elf))
        .isEqualTo(FindingType.MACHINE_CODE);
    assertThat(changed("tool/a.so", SCRIPT, elf)).isEqualTo(FindingType.MACHINE_CODE);
    sdist.put("tool/a.so", elf);
    assertThat(changed("tool/a.so", otherPadding, elf)).isEqualTo(FindingType.MACHINE_CODE);
  }

  @Test
  void lineEnds() throws IOException {
    assertThat(changed("tool/a.py", "a\r\nb\r\n", "a\nb\n")).isEqualTo(FindingType.LINE_ENDS);
    assertThat(changed("tool/a.py", "#\r" + CODE, "#" + CODE)).isEqualTo(FindingType.CHANGED_FILE);
  }

  @Test
  void uvReadsTheModeOfAnySystem() {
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
