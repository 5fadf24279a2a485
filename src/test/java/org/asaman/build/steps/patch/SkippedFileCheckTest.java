package org.asaman.build.steps.patch;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SkippedFileCheckTest extends PatchCheckFixture {
  private static final String TABLE = "tests/table.txt";
  private static final String CHANGES = "CHANGES.md";

  @BeforeEach
  void skipFiles() {
    sdist.put(TABLE, "Requires-Dist: a\n");
    sdist.put(CHANGES, "\nVersion 1.0\n");
    skippedPaths = List.of(CHANGES, TABLE, "docs/absent.rst");
  }

  @Test
  void acceptsFilesThatChangeAtMostTheDescription() throws Exception {
    failureCondition = files -> !files.containsKey(CHANGES);
    assertThat(check(Map.of(CORE, NEW))).isEmpty();
    assertThat(buildCount).isEqualTo(1);
    generate(METADATA, CHANGES);
    assertThat(check(Map.of(CORE, NEW))).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"src/demo/rules.py", BINARY, METADATA})
  void refusesInputOfBuild(String output) throws Exception {
    generate(output, TABLE);
    assertThat(check(Map.of(CORE, NEW))).containsExactly("SKIPPED " + TABLE);
  }

  @Test
  void refusesFileThatBuildNeeds() throws Exception {
    failureCondition = files -> !files.containsKey(TABLE);
    assertThat(check(Map.of(CORE, NEW))).containsExactly("SKIPPED " + TABLE);
  }

  @Test
  void acceptsParsedDocumentOnlyIfBuildGeneratesNothing() throws Exception {
    failureCondition = files -> files.getOrDefault(CHANGES, "").isBlank();
    assertThat(check(Map.of(CORE, NEW))).isEmpty();
    generate("src/demo/rules.py", CHANGES);
    assertThat(check(Map.of(CORE, NEW))).containsExactly("SKIPPED " + CHANGES);
  }

  @Test
  void refusesFilesThatReplaceEachOther() throws Exception {
    script =
        files ->
            files.put(
                BINARY,
                "" + (files.containsKey(TABLE) || !files.getOrDefault(CHANGES, "").isBlank()));
    assertThat(check(Map.of(CORE, NEW))).containsExactly("SKIPPED " + CHANGES, "SKIPPED " + TABLE);
  }

  @Test
  void refusesAllIfBuildIsNotReproducible() throws Exception {
    script = files -> files.put(BINARY, "" + buildCount);
    assertThat(check(Map.of(CORE, NEW))).containsExactly("SKIPPED " + CHANGES, "SKIPPED " + TABLE);
  }

  @Test
  void refusesTemplateWhoseOutputTheSdistHas() throws Exception {
    sdist.put("src/demo/testing/client.py", "limit = 1\n");
    skippedPaths = List.of("src/demo/testing/client.py.in");
    assertThat(check(Map.of(CORE, NEW))).containsExactly("SKIPPED src/demo/testing/client.py.in");
  }

  @Test
  void refusesFileWhoseCopyTheSdistHasInThePackage() throws Exception {
    sdist.put("src/demo/table.txt", "other\n");
    assertThat(check(Map.of(CORE, NEW))).isEmpty();
    sdist.put("src/demo/table.txt", "Requires-Dist: a\n");
    assertThat(check(Map.of(CORE, NEW))).containsExactly("SKIPPED " + TABLE);
    sdist.put("src/demo/table.txt", "");
    sdist.put(TABLE, "");
    assertThat(check(Map.of(CORE, NEW))).isEmpty();
  }

  @Test
  void takesNoUnrelatedFileForSkippedOne() throws Exception {
    sdist.put("src/single.py", "Requires-Dist: a\n");
    skippedPaths = List.of(TABLE, "test_single.py");
    assertThat(check(Map.of(CORE, NEW))).isEmpty();
  }
}
