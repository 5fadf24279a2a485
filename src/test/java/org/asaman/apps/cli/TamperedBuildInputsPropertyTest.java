package org.asaman.apps.cli;

import static org.asaman.apps.cli.UntrustedBuilderFixture.JSON;
import static org.asaman.apps.cli.UntrustedBuilderFixture.LOCK;
import static org.asaman.apps.cli.UntrustedBuilderFixture.WHEEL;
import static org.asaman.apps.cli.UntrustedBuilderFixture.passes;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.asaman.apps.cli.UntrustedBuilderFixture.Delivery;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.core.JsonPointer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// Changes any field of a record, and any line of a lock. `-Dseed=N` and `-Dcases=N` choose the
/// cases.
final class TamperedBuildInputsPropertyTest {
  private static final long SEED = Long.getLong("seed", 1);
  private static final int CASES = Integer.getInteger("cases", 40);

  private final Random random = new Random(SEED);

  @TempDir Path folder;
  private UntrustedBuilderFixture world;

  @BeforeEach
  void open() throws IOException {
    world = new UntrustedBuilderFixture(folder);
  }

  @AfterEach
  void close() {
    world.close();
  }

  /// Builds with one more tool, a forbidden version, a variable, a config setting and a patch.
  private List<Delivery> dishonest() throws IOException {
    return List.of(
        world.builtWithTools("tool", "lib", "helper"),
        world.builtWithTools("tool==0.5", "lib"),
        world.builtWith("[tool.uv]\nextra-build-variables = { demo = { MODE = 'marker' } }"),
        world.builtWith("[tool.uv]\nconfig-settings = { mode = 'marker' }"),
        world.builtWith("[tool.asaman.packages.demo]\npatches = ['fix.patch']"));
  }

  @Test
  void aChangedInputOfARecordFails() throws IOException {
    Delivery honest = world.builtWith("");
    world.files.file(LOCK, honest.lock());
    world.deliver(honest);
    passes(world.verify());
    for (JsonPointer field : fields(honest.record(), JsonPointer.empty()).toList()) {
      ObjectNode record = honest.record().deepCopy();
      set(record, field, other(record.at(field)));
      world.deliver(honest.wheel(), record);
      // The rest describes the builder's machine, or repeats what a hash says.
      boolean chosen =
          field.toString().matches("/inputs/(?!python|toolchain|sdist/size|.*/from).*");
      assertThat(world.verify().exitCode())
          .as("seed %d: %s is %s", SEED, field, record.at(field))
          .isBetween(chosen ? 1 : 0, 2);
    }
  }

  @Test
  void noRecordLetsAChangedWheelPass() throws IOException {
    Delivery honest = world.builtWith("");
    List<Delivery> all = dishonest();
    for (int i = 0; i < CASES; i++) {
      if (i == CASES / 2) {
        world.files.file(LOCK, honest.lock());
      }
      Delivery changed = any(all);
      ObjectNode record = changed.record().deepCopy();
      for (String field :
          List.of(
              "build-requirements",
              "environment",
              "build-system/settings",
              "build-system/config-settings")) {
        JsonPointer input = JsonPointer.compile("/inputs/" + field);
        set(record, input, any(List.of(honest, changed)).record().at(input).deepCopy());
      }
      if (random.nextBoolean()) {
        JsonPointer field = any(fields(record, JsonPointer.empty()).toList());
        set(record, field, other(record.at(field)));
      }
      world.deliver(changed.wheel(), record);
      assertThat(world.verify().exitCode()).as("seed %d: %s", SEED, record).isBetween(1, 2);
    }
  }

  @Test
  void aChangedLockFailsOrGivesTheHonestWheelOrShowsAnotherVersion() throws IOException {
    Delivery honest = world.builtWith("");
    Delivery older = world.builtWithTools("tool==1.0", "lib");
    List<Delivery> all = Stream.concat(Stream.of(older), dishonest().stream()).toList();
    List<String> lines = all.stream().flatMap(one -> one.lock().lines()).distinct().toList();
    List<String> locks = new ArrayList<>(all.stream().map(Delivery::lock).toList());
    IntStream.range(0, (int) honest.lock().lines().count())
        .forEach(line -> locks.add(changed(honest.lock(), line, lines)));
    Stream.generate(() -> any(all).lock())
        .limit(CASES)
        .forEach(
            lock -> locks.add(changed(lock, random.nextInt((int) lock.lines().count()), lines)));
    int built = 0;
    for (String lock : locks) {
      world.files.file(LOCK, lock);
      int exitCode = world.files.build().exitCode();
      assertThat(exitCode).as("seed %d: %s", SEED, lock).isBetween(0, 2);
      if (exitCode == 0) {
        built++;
        assertThat(world.path(WHEEL))
            .as("seed %d: %s", SEED, lock)
            .hasSameBinaryContentAs((lock.contains("\"tool==1.0\"") ? older : honest).wheel());
      }
    }
    assertThat(built).isBetween(2, locks.size() - all.size());
  }

  /// Deletes a line, changes one of its values, or takes a line of the same kind from another lock.
  private String changed(String lock, int number, List<String> others) {
    List<String> lines = new ArrayList<>(lock.lines().toList());
    String line = lines.get(number);
    String other =
        any(
            others.stream()
                .filter(one -> one.startsWith(line.substring(0, Math.min(5, line.length()))))
                .toList());
    lines.set(
        number,
        any(
            List.of(
                "",
                other,
                line + "\n" + other,
                line.replaceFirst("\\d(?=\\D*$)", String.valueOf(random.nextInt(10))),
                line.replaceFirst("url = .*", "") + other.replaceFirst(".*?(url = |$)", "$1"))));
    return String.join("\n", lines) + "\n";
  }

  private static Stream<JsonPointer> fields(JsonNode node, JsonPointer at) {
    if (node.isEmpty()) {
      return Stream.of(at);
    }
    return node.isArray()
        ? IntStream.range(0, node.size())
            .boxed()
            .flatMap(i -> fields(node.get(i), at.appendIndex(i)))
        : node.propertyStream()
            .flatMap(field -> fields(field.getValue(), at.appendProperty(field.getKey())));
  }

  private static void set(JsonNode root, JsonPointer field, JsonNode value) {
    if (root.at(field.head()) instanceof ArrayNode list) {
      list.set(field.last().getMatchingIndex(), value);
    } else {
      root.withObject(field.head()).set(field.last().getMatchingProperty(), value);
    }
  }

  private JsonNode other(JsonNode value) {
    return random.nextInt(8) == 0
        ? JSON.nullNode()
        : JSON.valueToTree(
            switch (value.getNodeType()) {
              case BOOLEAN -> !value.booleanValue();
              case NUMBER -> any(List.of(value.longValue() + 2, -1L));
              case ARRAY -> List.of("helper");
              case OBJECT -> Map.of("MODE", "marker");
              default -> any(List.of("helper", value.asString() + "1", "ab".repeat(32), "../\n"));
            });
  }

  private <T> T any(List<T> all) {
    return all.get(random.nextInt(all.size()));
  }
}
