package org.asaman.build.lock.file;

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
import org.asaman.build.source.crates.OtherCrate;
import org.asaman.formats.config.InstallerBuildSettings;
import org.asaman.host.pins.CondaPackage;
import org.asaman.host.pins.MesonWrapArchive;
import org.asaman.host.pins.RegistryCrate;
import org.asaman.host.pins.ToolchainSpec;
import org.asaman.host.platform.LinuxTargetPlatform;
import org.asaman.testing.LockFileField;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks that the build lock's TOML keys are consistent in three places: the Java code, the test
/// data in `lock-fields.txt`, and the manual page `docs/concepts/trust.md`.
final class LockFieldsTest {
  @Test
  void lockFieldsTextFileListsEveryTomlKeyInSchema() throws IOException {
    Set<String> fields = new TreeSet<>();
    for (BuildLockTomlSchema table : BuildLockTomlSchema.values()) {
      for (String prefix : keyPrefixes(table)) {
        Stream.of(table.keys.split(" ")).map(prefix::concat).forEach(fields::add);
      }
    }
    fieldsEncodedInStrings()
        .forEach((key, parts) -> parts.forEach(part -> fields.add(key + "." + part)));
    List<String> leaves =
        fields.stream()
            .filter(field -> fields.stream().noneMatch(other -> other.startsWith(field + ".")))
            .toList();
    assertThat(LockFileField.readAll())
        .map(LockFileField::name)
        .containsExactlyInAnyOrderElementsOf(leaves);
  }

  private static List<String> keyPrefixes(BuildLockTomlSchema table) {
    return switch (table) {
      case TOP, TOP_OF_V1, TARGET, BUILD_PYTHON, PROJECT_TARGET -> List.of("");
      case INTERPRETER -> List.of("interpreter.");
      case TOOLCHAIN -> List.of("toolchain.");
      case PACKAGE, SHARED_PACKAGE -> List.of("packages.");
      case OWN_PROJECT -> List.of("projects.");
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

  private static Map<String, Stream<?>> fieldsEncodedInStrings() {
    Stream<?> spec =
        Stream.of(
                Stream.of(ToolchainSpec.Component.values()).map(String::valueOf),
                componentNames(ToolchainSpec.class).filter(name -> !name.equals("versions")),
                findAll(
                    "(\\w+)=",
                    ToolchainSpec.parse("python=3.11")
                        .with(LinuxTargetPlatform.LINUX_AARCH64)
                        .toString()))
            .flatMap(names -> names);
    return Map.of(
        "toolchain.spec",
        spec,
        "toolchain.packages",
        componentNames(CondaPackage.class),
        "packages.toolchain",
        componentNames(CondaPackage.class),
        "packages.crates",
        componentNames(RegistryCrate.class),
        "packages.other-crates",
        componentNames(OtherCrate.class),
        "packages.wraps",
        componentNames(MesonWrapArchive.class),
        "packages.installer-settings",
        Stream.of(InstallerBuildSettings.Kind.values()));
  }

  private static Stream<String> componentNames(Class<?> type) {
    return Stream.of(type.getRecordComponents()).map(RecordComponent::getName);
  }

  /// Searches the source code of each listed class for TOML keys, and checks that
  /// [BuildLockTomlSchema] declares them. String literals such as `"version"` or `"# options"`
  /// count as keys, except in a suggested command.
  @ParameterizedTest
  @ValueSource(
      strings = {"BuildLockReader", "BuildLockV1Converter", "BuildLockWriter", "BuildLockHeader"})
  void readerAndWriterUseOnlyKeysDeclaredInSchema(String className) throws IOException {
    String source =
        Files.readString(Path.of("src/main/java/org/asaman/build/lock/file", className + ".java"))
            .replaceAll("Hint\\.command\\([^()]*\\)", "");
    Set<String> allowedStrings =
        new HashSet<>(Set.of("source", "seed", "allowed", "true", "file", "python"));
    Stream.of(BuildLockTomlSchema.values())
        .forEach(table -> allowedStrings.addAll(List.of(table.keys.split(" "))));
    assertThat(findAll("\"(?:# )?([a-z][\\w-]*)(?:\"| = )", source))
        .isNotEmpty()
        .isSubsetOf(allowedStrings);
    assertThat(source).doesNotContainPattern("(?<!BuildLockTomlSchema)\\.rejectUnknownKeys");
  }

  @Test
  void securityDocsListAllFreelyEditableLockFileFields() throws IOException {
    String section =
        findAll(
                "(?s)### What the build lock can choose(.*?)\n#",
                Files.readString(Path.of("docs/concepts/trust.md")))
            .findFirst()
            .orElseThrow();
    List<String> documentedFields = new ArrayList<>();
    for (String row : section.lines().filter(line -> line.startsWith("|")).toList()) {
      String[] cells = row.split("\\|", -1);
      List<String> tables = findAll("`(.*?)`", cells[1]).map(table -> table + ".").toList();
      for (String table : tables.isEmpty() ? List.of("") : tables) {
        findAll("`(.*?)`", cells[2]).map(table::concat).forEach(documentedFields::add);
      }
    }
    assertThat(documentedFields)
        .containsExactlyInAnyOrderElementsOf(
            LockFileField.readAll().stream()
                .filter(LockFileField::free)
                .map(LockFileField::name)
                .toList());
  }

  private static Stream<String> findAll(String pattern, String text) {
    return Pattern.compile(pattern).matcher(text).results().map(match -> match.group(1));
  }
}
