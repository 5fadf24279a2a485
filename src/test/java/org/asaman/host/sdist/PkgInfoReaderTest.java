package org.asaman.host.sdist;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Version;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.sdist.SourceTree.Entry;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PkgInfoReaderTest {
  @TempDir Path folder;

  private DiskCacheStore store;

  @BeforeEach
  void setUp() {
    store = DiskCacheStore.open(folder);
  }

  @AfterEach
  void tearDown() {
    store.close();
  }

  @Test
  void parsesSetuptoolsFormat() {
    assertThat(
            read(
                """
                Metadata-Version: 2.1
                Name: Some_Project
                Version: 1.0.post1
                Summary: Something: with a colon
                Classifier: Programming Language :: Python

                # Name: of another
                """))
        .contains(new Release(ProjectName.of("some-project"), Version.parse("1.0.post1")));
  }

  @Test
  void parsesLegacyDistutilsFormat() {
    assertThat(
            read(
                "Metadata-Version: 1.0\r\nName: old\r\nVersion: 0.1dev\r\nSummary: UNKNOWN\r\n"
                    + "Description: first\r\n        Version: 9\r\n        \r\n\tmore\r\n"
                    + "Platform: UNKNOWN\r\n"))
        .contains(new Release(ProjectName.of("old"), Version.parse("0.1.dev0")));
  }

  @Test
  void toleratesInvalidUtf8InAuthorField() {
    byte[] latin1Bytes =
        "Author: M\u00fcller\nName: a\nVersion: 1\n".getBytes(StandardCharsets.ISO_8859_1);

    assertThat(PkgInfoReader.readRelease(treeWithPkgInfo(latin1Bytes), store, "a.zip"))
        .contains(new Release(ProjectName.of("a"), Version.parse("1")));
  }

  @Test
  void findsVersionAfterVeryLongDescription() {
    assertThat(read("Name: a\nDescription: x\n" + " word\n".repeat(300_000) + "Version: 1\n"))
        .contains(new Release(ProjectName.of("a"), Version.parse("1")));
  }

  @Test
  void rejectsOverlongNameOrVersion() {
    String version = "1" + ".1".repeat(1_000_000);
    assertThatThrownBy(() -> read("Name: a\nVersion: " + version + "\n"))
        .hasMessageEndingWith("the version is longer than 1000 characters");
    assertThatThrownBy(() -> read("Name: " + "a".repeat(1_000_000) + "\nVersion: 1\n"))
        .message()
        .hasSizeLessThan(300);
  }

  @Test
  void returnsEmptyWithoutPkgInfo() {
    assertThat(PkgInfoReader.readRelease(new SourceTree(new TreeMap<>()), store, "a.zip"))
        .isEmpty();
  }

  @Test
  void rejectsMissingOrInvalidNameOrVersion() {
    assertThatThrownBy(() -> read("Name: a\n")).hasMessageContaining("Version is missing");
    assertThatThrownBy(() -> read("Version: 1\n")).hasMessageContaining("Name is missing");
    assertThatThrownBy(() -> read("Name: a\nName: b\nVersion: 1\n"))
        .hasMessageContaining("Name stands there 2 times");
    assertThatThrownBy(() -> read("Name: a\nVersion: one\n"))
        .hasMessageContaining("'one' is not a version");
    assertThatThrownBy(() -> read("Name: ../a\nVersion: 1\n"))
        .isInstanceOf(AsamanException.class)
        .hasMessageContaining("'../a' is not a project name");
    assertThatThrownBy(() -> read("\nName: a\nVersion: 1\n")).hasMessageContaining("missing");
  }

  private Optional<Release> read(String text) {
    return PkgInfoReader.readRelease(
        treeWithPkgInfo(text.getBytes(StandardCharsets.UTF_8)), store, "a.zip");
  }

  private SourceTree treeWithPkgInfo(byte[] content) {
    return new SourceTree(new TreeMap<>(Map.of("PKG-INFO", new Entry.File(store.put(content)))));
  }
}
