package org.asaman.formats.applock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementsFile;
import org.asaman.testing.Requirements;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests reading malformed locks, and real ones from uv and Poetry whose URLs were replaced.
final class DependencyFileReaderTest {
  @TempDir Path folder;

  private static Map<String, String> python39Markers() {
    Map<String, String> markers = new HashMap<>(Requirements.LINUX);
    markers.put("python_version", "3.9");
    markers.put("python_full_version", "3.9.1");
    return markers;
  }

  private Path copyFixture(String fileName) throws IOException {
    try (InputStream in = DependencyFileReaderTest.class.getResourceAsStream(fileName)) {
      return Files.write(
          folder.resolve(fileName), java.util.Objects.requireNonNull(in).readAllBytes());
    }
  }

  private static List<String> selectedNames(Path file, Map<String, String> markers) {
    return selectedNames(file, markers, DependencySelection.BUILD_DEFAULTS);
  }

  private static List<String> selectedNames(
      Path file, Map<String, String> markers, DependencySelection selection) {
    return readRequirements(file, markers, selection).stream()
        .map(line -> line.target().name().orElseThrow().value())
        .sorted()
        .toList();
  }

  private static List<RequirementLine> readRequirements(
      Path file, Map<String, String> markers, DependencySelection selection) {
    List<Problem> problems = new ArrayList<>();
    RequirementsFile requirementsFile =
        new DependencyFileReader(Map.of(), () -> markers, selection).read(file, problems);
    AsamanException.throwIfAny(problems);
    List<RequirementLine> lines = requirementsFile.applicableLines(markers);
    assertThat(lines).allSatisfy(line -> assertThat(line.hashes()).hasSize(1));
    return lines;
  }

  @Test
  void selectsUvDependenciesMatchingMarkers() throws IOException {
    Path lock = copyFixture("uv.lock");

    assertThat(selectedNames(lock, Requirements.LINUX))
        .containsExactly(
            "anyio",
            "certifi",
            "click",
            "h11",
            "h2",
            "hpack",
            "httpcore",
            "httpx",
            "hyperframe",
            "idna",
            "jinja2",
            "markupsafe",
            "sniffio",
            "typing-extensions");
    assertThat(selectedNames(lock, python39Markers()))
        .contains("tomli", "exceptiongroup")
        .doesNotContain("colorama");
  }

  @ParameterizedTest
  @ValueSource(strings = {"uv.lock", "poetry.lock"})
  void includesGroupsAndExtrasOnlyWhenSelected(String fileName) throws IOException {
    Path lock = copyFixture(fileName);
    List<String> defaultPackages = selectedNames(lock, Requirements.LINUX);
    DependencySelection withDevGroup = DependencySelection.toBuild(Set.of("dev"), Set.of());
    DependencySelection withExtra = DependencySelection.toBuild(Set.of(), Set.of("extra"));

    assertThat(defaultPackages).doesNotContain("iniconfig", "six");
    assertThat(
            selectedNames(
                lock, Requirements.LINUX, DependencySelection.BUILD_DEFAULTS.withAllGroups()))
        .isEqualTo(selectedNames(lock, Requirements.LINUX, withDevGroup));
    assertThat(
            selectedNames(
                lock, Requirements.LINUX, DependencySelection.BUILD_DEFAULTS.withAllExtras()))
        .isEqualTo(selectedNames(lock, Requirements.LINUX, withExtra));
    assertThat(selectedNames(lock, Requirements.LINUX, withDevGroup))
        .containsAll(defaultPackages)
        .contains("iniconfig");
    assertThat(selectedNames(lock, Requirements.LINUX, withDevGroup))
        .hasSize(defaultPackages.size() + 1);
    assertThat(selectedNames(lock, Requirements.LINUX, withExtra))
        .containsAll(defaultPackages)
        .contains("six");
    assertThat(selectedNames(lock, Requirements.LINUX, withExtra))
        .hasSize(defaultPackages.size() + 1);
    AsamanException error =
        catchThrowableOfType(
            AsamanException.class,
            () ->
                selectedNames(
                    lock,
                    Requirements.LINUX,
                    DependencySelection.toBuild(Set.of("docs"), Set.of())));
    assertThat(ProblemFormatter.oneLine(error.problem()))
        .contains("has no group 'docs'; it has dev");
  }

  /// uv encodes conflicting extras and groups in the markers of transitive dependencies.
  @ParameterizedTest
  @CsvSource({"'', '', 3.10", "old, '', 3.7", "new, '', 3.10", "'', dev, 3.6"})
  void appliesConflictMarkersToTransitiveDependencies(String extra, String group, String version)
      throws IOException {
    String idnaTemplate =
        """
        [[package]]
        name = "idna"
        version = "%1$s"
        source = { registry = "https://index.example/" }
        wheels = [{ url = "https://files.example/idna-%1$s-py3-none-any.whl", hash = "sha256:%2$s" }]
        """;
    Path lock =
        Files.writeString(
            folder.resolve("uv.lock"),
            """
            version = 1
            [[package]]
            name = "app"
            source = { virtual = "." }
            dependencies = [{ name = "requests" }]
            [package.optional-dependencies]
            new = [{ name = "idna", version = "3.10" }]
            old = [{ name = "idna", version = "3.7" }]
            [package.dev-dependencies]
            dev = [{ name = "idna", version = "3.6" }]
            [[package]]
            name = "requests"
            version = "2"
            source = { registry = "https://index.example/" }
            dependencies = [
              { name = "idna", version = "3.6", marker = "extra == 'group-3-app-dev'" },
              { name = "idna", version = "3.7", marker = "extra == 'extra-3-app-old'" },
              { name = "idna", version = "3.10", marker = "extra == 'extra-3-app-new' or (extra != 'extra-3-app-old' and extra != 'group-3-app-dev')" },
            ]
            wheels = [{ url = "https://files.example/requests-2-py3-none-any.whl", hash = "sha256:%s" }]
            """
                    .formatted("0".repeat(64))
                + Stream.of("3.6", "3.7", "3.10")
                    .map(idnaVersion -> idnaTemplate.formatted(idnaVersion, "0".repeat(64)))
                    .collect(Collectors.joining()));
    DependencySelection selection =
        DependencySelection.toInstall(
            group.isEmpty() ? Set.of() : Set.of(group), extra.isEmpty() ? Set.of() : Set.of(extra));
    assertThat(readRequirements(lock, Requirements.LINUX, selection))
        .extracting(line -> line.target().toString())
        .filteredOn(target -> target.startsWith("idna"))
        .containsExactly("idna==" + version);
    assertThat(
            readRequirements(lock, Requirements.LINUX, selection.withAllGroups().withAllExtras()))
        .extracting(line -> line.target().toString())
        .containsExactlyInAnyOrder("idna==3.6", "idna==3.7", "idna==3.10", "requests==2");
  }

  /// Installers download any package with a registry source, even if the lock also marks it as a
  /// workspace member or as virtual.
  @ParameterizedTest
  @ValueSource(
      strings = {
        "[manifest]\nmembers = ['p', 'q']\n|registry = 'https://index.example/'",
        "|registry = 'https://index.example/', virtual = 'q'"
      })
  void neverTreatsRegistryPackageAsWorkspaceMember(String manifestAndSource) throws IOException {
    String[] parts = manifestAndSource.split("\\|");
    Path lock =
        Files.writeString(
            folder.resolve("uv.lock"),
            """
            version = 1
            %s
            [[package]]
            name = "p"
            source = { virtual = "." }
            dependencies = [{ name = "q" }]
            [[package]]
            name = "q"
            version = "1"
            source = { %s }
            wheels = [{ url = "https://files.example/q-1-py3-none-any.whl", hash = "sha256:%s" }]
            """
                .formatted(parts[0], parts[1], "0".repeat(64)));
    assertThat(
            selectedNames(
                lock, Requirements.LINUX, DependencySelection.toInstall(Set.of(), Set.of())))
        .containsExactly("q");
  }

  @Test
  void selectsPylockDefaultGroupsMatchingMarkers() throws IOException {
    Path lock = copyFixture("pylock.toml");

    assertThat(selectedNames(lock, Requirements.LINUX))
        .contains("iniconfig", "h2")
        .doesNotContain("tomli", "six");
    assertThat(selectedNames(lock, python39Markers())).contains("tomli");
  }

  @Test
  void selectsPoetryMainGroupWithoutOptionalPackages() throws IOException {
    Path lock = copyFixture("poetry.lock");

    assertThat(selectedNames(lock, Requirements.LINUX))
        .containsExactly("click", "jinja2", "markupsafe");
    assertThat(selectedNames(lock, python39Markers()))
        .containsExactly("click", "jinja2", "markupsafe", "tomli");
  }

  @Test
  void omitsUnselectedPylockGroupsAndExtras() throws IOException {
    Path lock =
        Files.writeString(
            folder.resolve("pylock.dev.toml"),
            """
            lock-version = "1.0"
            created-by = "hand"
            extras = ["x"]
            dependency-groups = ["a", "b"]
            default-groups = ["a"]
            """
                + pylockEntry("one", "'a' in dependency_groups")
                + pylockEntry("two", "'b' in dependency_groups")
                + pylockEntry("three", "'x' in extras")
                + pylockEntry("four", "sys_platform == 'linux'"));

    assertThat(selectedNames(lock, Requirements.LINUX)).containsExactly("four", "one");
    assertThat(
            selectedNames(
                lock, Requirements.LINUX, DependencySelection.toBuild(Set.of("b"), Set.of("x"))))
        .containsExactly("four", "one", "three", "two");
  }

  private static String pylockEntry(String name, String marker) {
    return """
    [[packages]]
    name = "%s"
    version = "1.0"
    marker = "%s"
    sdist = { url = "https://h.invalid/%s-1.0.tar.gz", hashes = { sha256 = "%s", md5 = "x" } }
    """
        .formatted(name, marker, name, "ab".repeat(32));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '^',
      textBlock =
          """
          pylock.toml | lock-version = "2.0" | :1:1: pylock.toml of format 2.0 is not known
          pylock.toml | created-by = "x"     | :1:1: has no 'lock-version'
          pylock.toml | lock-version = "1.0"\\n[[packages]]\\nname = "a"\\nversion = "1"\\nsdist = {}        | :5:1: a file of a has no strong hash
          pylock.toml | lock-version = "1.0"\\n[[packages]]\\nname = "a b"                                   | :3:1: 'name': 'a b' is not a project name
          pylock.toml | lock-version = "1.0"\\npackages = 3                                                  | :2:1: 'packages' must be an array of tables
          uv.lock     | version = 2                                                                          | :1:1: uv.lock of format 2 is not known
          uv.lock     | version = 1                                                                          | :1:1: no package is the project that was locked
          uv.lock     | version = 1\\n[[package]]\\nname = "p"\\nsource = { virtual = "." }\\ndependencies = [{ name = "q" }] | :5:19: q is needed, and the lock has no such package
          pylock.toml | lock-version = "1.0"\\n[[packages]]\\nname = "a"\\n[packages.archive]\\nurl = "https:a.tar.gz"\\nhashes = { sha256 = "%s" } | :5:1: 'url': 'https:a.tar.gz' is not an http or https address
          poetry.lock | x = 1                                                                                | :1:1: has no 'metadata'
          poetry.lock | [metadata]\\nlock-version = "3.0"                                                    | :2:1: poetry.lock of format 3.0 is not known
          """)
  void rejectsInvalidLockWithLineAndColumn(String fileName, String text, String expectedError)
      throws IOException {
    Path file =
        Files.writeString(
            folder.resolve(fileName), text.replace("\\n", "\n").formatted("ab".repeat(32)) + "\n");

    AsamanException e =
        catchThrowableOfType(AsamanException.class, () -> selectedNames(file, Requirements.LINUX));

    assertThat(ProblemFormatter.lines(e.problem()))
        .singleElement()
        .asString()
        .startsWith(file + expectedError);
  }

  @ParameterizedTest
  @CsvSource({"uv.lock", "pylock.toml", "poetry.lock"})
  void doesNotCrashOnTruncatedLock(String fileName) throws IOException {
    String content = Files.readString(copyFixture(fileName));
    for (int end = 0; end < content.length(); end += 211) {
      Path truncatedLock = Files.writeString(folder.resolve(fileName), content.substring(0, end));
      try {
        List<Problem> problems = new ArrayList<>();
        var _ =
            new DependencyFileReader(
                    Map.of(), () -> Requirements.LINUX, DependencySelection.BUILD_DEFAULTS)
                .readWithOmissions(truncatedLock, problems);
        AsamanException.throwIfAny(problems);
      } catch (AsamanException e) {
        assertThat(e.getMessage()).startsWith(truncatedLock + ":");
      }
    }
  }

  @Test
  void treatsUnknownFileNameAsRequirementsFile() throws IOException {
    Path file =
        Files.writeString(
            folder.resolve("my-uv.lock"),
            "six==1.0 --hash=sha256:" + "ab".repeat(32),
            StandardCharsets.UTF_8);

    assertThat(selectedNames(file, Requirements.LINUX)).containsExactly("six");
    assertThat(DependencyFileReader.requiresPython(file)).isEmpty();
  }
}
