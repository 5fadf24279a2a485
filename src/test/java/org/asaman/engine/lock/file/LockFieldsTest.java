package org.asaman.engine.lock.file;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.engine.source.crates.Crate;
import org.asaman.engine.toolchain.platform.Platform;
import org.asaman.engine.toolchain.conda.CondaPackage;
import org.asaman.engine.toolchain.conda.ToolchainSpec;
import org.asaman.engine.toolchain.conda.WrapFile;
import org.asaman.formats.config.InstallerSettings;
import org.asaman.testing.LockField;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Keeps the lock's reader, its writer, `lock-fields.txt` and `docs/trust.md` in agreement.
final class LockFieldsTest {
  @Test
  void everyFieldThatTheReaderAcceptsIsClassified() throws IOException {
    Set<String> fields = new TreeSet<>();
    for (LockTableSchema table : LockTableSchema.values()) {
      for (String parent : parents(table)) {
        Stream.of(table.keys.split(" ")).map(parent::concat).forEach(fields::add);
      }
    }
    partsOfStrings().forEach((key, parts) -> parts.forEach(part -> fields.add(key + "." + part)));
    List<String> leaves =
        fields.stream()
            .filter(field -> fields.stream().noneMatch(other -> other.startsWith(field + ".")))
            .toList();
    assertThat(LockField.all()).map(LockField::name).containsExactlyInAnyOrderElementsOf(leaves);
  }

  private static List<String> parents(LockTableSchema table) {
    return switch (table) {
      case TOP, TOP_WITH_TARGETS, TOP_WITHOUT_TARGETS, TARGET, PROJECT_TARGET -> List.of("");
      case INTERPRETER -> List.of("interpreter.");
      case TOOLCHAIN -> List.of("toolchain.");
      case PACKAGE -> List.of("packages.");
      case CARGO_LOCK -> List.of("packages.cargo-locks.");
      case BUILD_REQUIREMENT -> List.of("build-requirements.");
      case FILE ->
          List.of(
              "only-binary.",
              "packages.sdist.",
              "build-requirements.sdist.",
              "build-requirements.wheels.");
    };
  }

  private static Map<String, Stream<?>> partsOfStrings() {
    Stream<?> spec =
        Stream.of(
                Stream.of(ToolchainSpec.Component.values()).map(String::valueOf),
                components(ToolchainSpec.class).filter(name -> !name.equals("versions")),
                matches(
                    "(\\w+)=",
                    ToolchainSpec.parse("python=3.11").with(Platform.LINUX_AARCH64).toString()))
            .flatMap(names -> names);
    return Map.of(
        "toolchain.spec",
        spec,
        "toolchain.packages",
        components(CondaPackage.class),
        "packages.toolchain",
        components(CondaPackage.class),
        "packages.crates",
        components(Crate.class),
        "packages.wraps",
        components(WrapFile.class),
        "packages.installer-settings",
        Stream.of(InstallerSettings.Kind.values()));
  }

  private static Stream<String> components(Class<?> type) {
    return Stream.of(type.getRecordComponents()).map(RecordComponent::getName);
  }

  /// Any one-word string in these classes may be a key, also if it is written as a comment.
  @ParameterizedTest
  @ValueSource(strings = {"BuildLockReader", "BuildLockWriter", "LockHeader"})
  void noClassUsesAKeyOutsideTheTables(String name) throws IOException {
    String source =
        Files.readString(Path.of("src/main/java/org/asaman/engine/lock/file", name + ".java"));
    Set<String> known =
        new HashSet<>(Set.of("source", "seed", "allowed", "true", "file", "python"));
    Stream.of(LockTableSchema.values()).forEach(table -> known.addAll(List.of(table.keys.split(" "))));
    assertThat(matches("\"(?:# )?([a-z][\\w-]*)(?:\"| = )", source)).isNotEmpty().isSubsetOf(known);
    assertThat(source).doesNotContain("allowOnly");
  }

  @Test
  void theManualListsExactlyTheFreeFields() throws IOException {
    String section =
        matches(
                "(?s)### What asaman's lock can choose(.*?)\n#",
                Files.readString(Path.of("docs/trust.md")))
            .findFirst()
            .orElseThrow();
    List<String> listed = new ArrayList<>();
    for (String row : section.lines().filter(line -> line.startsWith("|")).toList()) {
      String[] cells = row.split("\\|", -1);
      List<String> tables = matches("`(.*?)`", cells[1]).map(table -> table + ".").toList();
      for (String table : tables.isEmpty() ? List.of("") : tables) {
        matches("`(.*?)`", cells[2]).map(table::concat).forEach(listed::add);
      }
    }
    assertThat(listed)
        .containsExactlyInAnyOrderElementsOf(
            LockField.all().stream().filter(LockField::free).map(LockField::name).toList());
  }

  private static Stream<String> matches(String pattern, String text) {
    return Pattern.compile(pattern).matcher(text).results().map(match -> match.group(1));
  }
}
