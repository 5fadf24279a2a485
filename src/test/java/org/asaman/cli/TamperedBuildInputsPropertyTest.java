package org.asaman.cli;

import static org.asaman.cli.UntrustedBuilderFixture.DEMO_WHEEL;
import static org.asaman.cli.UntrustedBuilderFixture.JSON;
import static org.asaman.cli.UntrustedBuilderFixture.LOCK_FILE;
import static org.asaman.cli.UntrustedBuilderFixture.assertPasses;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.asaman.cli.UntrustedBuilderFixture.BuildArtifacts;
import org.asaman.testing.RandomSeed;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.core.JsonPointer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// Randomly edits lock files and the `.build.json` files that describe each wheel's build, and
/// checks that asaman never accepts a tampered wheel.
///
/// Set the random seed with `-Dseed=N` and the number of cases with `-Dcases=N`.
final class TamperedBuildInputsPropertyTest {
  private static final long SEED = RandomSeed.VALUE;
  private static final int CASE_COUNT = Integer.getInteger("cases", 16);

  private final Random random = new Random(SEED);

  @TempDir Path tempDir;
  private UntrustedBuilderFixture fixture;

  @BeforeEach
  void setUp() throws IOException {
    fixture = new UntrustedBuilderFixture(tempDir);
  }

  @AfterEach
  void tearDown() {
    fixture.close();
  }

  /// Returns builds that each use one input that the project does not allow, such as an extra build
  /// dependency or a patch.
  private List<BuildArtifacts> createTamperedBuilds() throws IOException {
    return List.of(
        fixture.buildWithDependencies("tool", "lib", "helper"),
        fixture.buildWithDependencies("tool==0.5", "lib"),
        fixture.buildWithSettings(
            "[tool.uv]\nextra-build-variables = { demo = { MODE = 'marker' } }"),
        fixture.buildWithSettings("[tool.uv]\nconfig-settings = { mode = 'marker' }"),
        fixture.buildWithSettings("[tool.asaman.packages.demo]\npatches = ['fix.patch']"));
  }

  @Test
  void failsVerificationWhenRecordedBuildInputIsEdited() throws IOException {
    BuildArtifacts cleanBuild = fixture.buildWithSettings("");
    fixture.buildFixture.writeFile(LOCK_FILE, cleanBuild.lock());
    fixture.copyIntoProject(cleanBuild);
    assertPasses(fixture.verify());
    for (JsonPointer field : listLeafPointers(cleanBuild.record(), JsonPointer.empty()).toList()) {
      ObjectNode record = cleanBuild.record().deepCopy();
      setField(record, field, mutateValue(record.at(field)));
      fixture.copyIntoProject(cleanBuild.wheel(), record);
      // Edits to the fields excluded here may pass, because those fields only describe the
      // builder's machine or are already covered by a hash.
      boolean mustFail =
          field.toString().matches("/inputs/(?!python|toolchain|sdist/size|.*/from).*");
      assertThat(fixture.verify().exitCode())
          .as("seed %d: %s is %s", SEED, field, record.at(field))
          .isBetween(mustFail ? 1 : 0, 2);
    }
  }

  @Test
  void rejectsTamperedWheelDespiteForgedBuildMetadata() throws IOException {
    BuildArtifacts cleanBuild = fixture.buildWithSettings("");
    List<BuildArtifacts> builds = createTamperedBuilds();
    for (int i = 0; i < CASE_COUNT; i++) {
      if (i == CASE_COUNT / 2) {
        fixture.buildFixture.writeFile(LOCK_FILE, cleanBuild.lock());
      }
      BuildArtifacts tamperedBuild = pickRandom(builds);
      ObjectNode record = tamperedBuild.record().deepCopy();
      for (String field :
          List.of(
              "build-requirements",
              "environment",
              "build-system/settings",
              "build-system/config-settings")) {
        JsonPointer input = JsonPointer.compile("/inputs/" + field);
        setField(
            record,
            input,
            pickRandom(List.of(cleanBuild, tamperedBuild)).record().at(input).deepCopy());
      }
      if (random.nextBoolean()) {
        JsonPointer field = pickRandom(listLeafPointers(record, JsonPointer.empty()).toList());
        setField(record, field, mutateValue(record.at(field)));
      }
      fixture.copyIntoProject(tamperedBuild.wheel(), record);
      assertThat(fixture.verify().exitCode()).as("seed %d: %s", SEED, record).isBetween(1, 2);
    }
  }

  @Test
  void neverBuildsUnexpectedWheelAfterRandomLockFileEdits() throws IOException {
    BuildArtifacts cleanBuild = fixture.buildWithSettings("");
    BuildArtifacts olderToolBuild = fixture.buildWithDependencies("tool==1.0", "lib");
    List<BuildArtifacts> builds =
        Stream.concat(Stream.of(olderToolBuild), createTamperedBuilds().stream()).toList();
    List<String> lines = builds.stream().flatMap(build -> build.lock().lines()).distinct().toList();
    List<String> locks = new ArrayList<>(builds.stream().map(BuildArtifacts::lock).toList());
    IntStream.range(0, (int) cleanBuild.lock().lines().count())
        .forEach(lineIndex -> locks.add(mutateLockLine(cleanBuild.lock(), lineIndex, lines)));
    Stream.generate(() -> pickRandom(builds).lock())
        .limit(CASE_COUNT)
        .forEach(lock ->
            locks.add(mutateLockLine(lock, random.nextInt((int) lock.lines().count()), lines)));
    int successfulBuildCount = 0;
    for (String lock : locks) {
      fixture.buildFixture.writeFile(LOCK_FILE, lock);
      int exitCode = fixture.buildFixture.build().exitCode();
      assertThat(exitCode).as("seed %d: %s", SEED, lock).isBetween(0, 2);
      if (exitCode == 0) {
        successfulBuildCount++;
        assertThat(fixture.resolve(DEMO_WHEEL))
            .as("seed %d: %s", SEED, lock)
            .hasSameBinaryContentAs(
                (lock.contains("name = \"tool\"\nversion = \"1.0\"") ? olderToolBuild : cleanBuild)
                    .wheel());
      }
    }
    assertThat(successfulBuildCount).isBetween(2, locks.size() - builds.size());
  }

  /// Returns the lock file's text with a random edit to the line at `lineIndex`.
  ///
  /// @param candidateLines lines from other lock files that the edit may insert
  private String mutateLockLine(String lock, int lineIndex, List<String> candidateLines) {
    List<String> lines = new ArrayList<>(lock.lines().toList());
    String line = lines.get(lineIndex);
    String similarLine =
        pickRandom(
            candidateLines.stream()
                .filter(candidate ->
                    candidate.startsWith(line.substring(0, Math.min(5, line.length()))))
                .toList());
    lines.set(
        lineIndex,
        pickRandom(
            List.of(
                "",
                similarLine,
                line + "\n" + similarLine,
                line.replaceFirst("\\d(?=\\D*$)", String.valueOf(random.nextInt(10))),
                line.replaceFirst("url = .*", "")
                    + similarLine.replaceFirst(".*?(url = |$)", "$1"))));
    return String.join("\n", lines) + "\n";
  }

  private static Stream<JsonPointer> listLeafPointers(JsonNode node, JsonPointer pointer) {
    if (node.isEmpty()) {
      return Stream.of(pointer);
    }
    return node.isArray()
        ? IntStream.range(0, node.size())
            .boxed()
            .flatMap(i -> listLeafPointers(node.get(i), pointer.appendIndex(i)))
        : node.propertyStream()
            .flatMap(field ->
                listLeafPointers(field.getValue(), pointer.appendProperty(field.getKey())));
  }

  private static void setField(JsonNode root, JsonPointer field, JsonNode value) {
    if (root.at(field.head()) instanceof ArrayNode list) {
      list.set(field.last().getMatchingIndex(), value);
    } else {
      root.withObject(field.head()).set(field.last().getMatchingProperty(), value);
    }
  }

  private JsonNode mutateValue(JsonNode value) {
    return random.nextInt(8) == 0
        ? JSON.nullNode()
        : JSON.valueToTree(
            switch (value.getNodeType()) {
              case BOOLEAN -> !value.booleanValue();
              case NUMBER -> pickRandom(List.of(value.longValue() + 2, -1L));
              case ARRAY -> List.of("helper");
              case OBJECT -> Map.of("MODE", "marker");
              default ->
                  pickRandom(List.of("helper", value.asString() + "1", "ab".repeat(32), "../\n"));
            });
  }

  private <T> T pickRandom(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
