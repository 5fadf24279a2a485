package org.asaman.host.sdist;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.sdist.SourceTree.Entry;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PyprojectBuildSystemTest {
  private static final String LEGACY_BACKEND = "setuptools.build_meta:__legacy__";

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
  void readsUnderlyingBuildBackendFromToolAsamanTable() {
    PyprojectBuildSystem buildSystem =
        read(
            """
            [build-system]
            requires = ["Asaman >= 1", "hatchling"]
            build-backend = "asaman.backend"

            [tool.asaman]
            backend = "local:backend"
            backend-path = ["tools"]
            """);

    assertThat(buildSystem)
        .isEqualTo(
            new PyprojectBuildSystem(
                List.of("hatchling"), "local:backend", List.of("tools"), /* canonical= */ true));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "[tool.asaman]", "[tool.asaman]\nbackend = 1", "[tool]\nasaman = 1"})
  void rejectsWrapperBackendIfRealBackendIsNotConfigured(String toolTable) {
    String text = "[build-system]\nrequires = []\nbuild-backend = \"asaman.backend\"\n" + toolTable;
    assertThat(catchThrowableOfType(AsamanException.class, () -> read(text)).problem())
        .isInstanceOf(Problem.BadArchive.class);
  }

  @Test
  void parsesRequirementsAndBackend() {
    PyprojectBuildSystem buildSystem =
        read(
            """
            [project]
            name = "p"

            [build-system]
            requires = [
              "hatchling>=1.5", # the backend
              'hatch-vcs; python_version < "4"',
            ]
            build-backend = "hatchling.build"
            """);

    assertThat(buildSystem.requires())
        .containsExactly("hatchling>=1.5", "hatch-vcs; python_version < \"4\"");
    assertThat(buildSystem.backend()).isEqualTo("hatchling.build");
    assertThat(buildSystem.backendPath()).isEmpty();
  }

  @Test
  void parsesBackendPathOfInTreeBackend() {
    PyprojectBuildSystem buildSystem =
        read(
            """
            [build-system]
            requires = []
            build-backend = "backend.api:Backend.object"
            backend-path = [".", "tools/build"]
            """);

    assertThat(buildSystem.requires()).isEmpty();
    assertThat(buildSystem.backend()).isEqualTo("backend.api:Backend.object");
    assertThat(buildSystem.backendPath()).containsExactly(".", "tools/build");
  }

  @Test
  void defaultsToLegacySetuptoolsWithoutBackend() {
    PyprojectBuildSystem buildSystem =
        read("[build-system]\nrequires = ['setuptools', 'Cython']\n");

    assertThat(buildSystem.backend()).isEqualTo(LEGACY_BACKEND);
    assertThat(buildSystem.requires()).containsExactly("setuptools", "Cython");
  }

  @Test
  void defaultsToLegacySetuptoolsWithoutBuildSystem() {
    assertThat(read("[tool.black]\nline-length = 88\n")).isEqualTo(PyprojectBuildSystem.LEGACY);
    assertThat(read("")).isEqualTo(PyprojectBuildSystem.LEGACY);
    assertThat(PyprojectBuildSystem.read(treeWithFile("setup.py", "x"), store, "p.zip"))
        .isEqualTo(PyprojectBuildSystem.LEGACY);
    assertThat(PyprojectBuildSystem.LEGACY.backend()).isEqualTo(LEGACY_BACKEND);
    assertThat(PyprojectBuildSystem.LEGACY.requires()).containsExactly("setuptools >= 40.8.0");
  }

  @Test
  void rejectsSourceWithoutPyprojectOrSetupPy() {
    assertRejected(treeWithFile("README", "x"), "", "neither pyproject.toml nor setup.py");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          [build-system]                                         | :1:1 | has no 'requires'
          build-system = 1                                       | :1:1 | must be a table
          [[build-system]]                                       | :1:1 | must be a table
          [build-system]\\nrequires = 'a'                         | :2:1 | must be an array of strings
          [build-system]\\nrequires = ['a', 1]                    | :2:18 | must hold strings
          [build-system]\\nrequires = [['a']]                     | :2:13 | must hold strings
          [build-system]\\nrequires = {a = 1}                     | :2:1 | must be an array of strings
          [build-system]\\nrequires = ['a', 'b c']                | :2:1 | 'b c'
          [build-system]\\nrequires = ['']                        | :2:1 | a project name
          [build-system]\\nrequires = []\\nbuild-backend = 1       | :3:1 | must be a string
          [build-system]\\nrequires = []\\nbuild-backend = ''      | :3:1 | is not a build backend
          [build-system]\\nrequires = []\\nbuild-backend = 'a b'   | :3:1 | is not a build backend
          [build-system]\\nrequires = []\\nbuild-backend = '../a'  | :3:1 | is not a build backend
          [build-system]\\nrequires = []\\nbackend-path = ['a']    | :3:1 | needs a build-backend
          [build-system]\\nrequires = []\\nbackend-path = 'a'      | :3:1 | must be an array
          [build-system]\\nrequires = []\\nother = 'a'             | :3:1 | unknown key 'other'
          [build-system\\nrequires = []                           | :1:14 | ']'
          [build-system]\\nrequires = ['a'                        | :2:16 | ']'
          a = 1\\na = 2                                           | :2:1 | a
          """)
  void reportsLineAndColumnOfErrors(String text, String location, String message) {
    assertRejected(
        treeWithFile("pyproject.toml", text.replace("\\n", "\n")),
        "pyproject.toml" + location,
        message);
  }

  @ParameterizedTest
  @ValueSource(strings = {"/tmp", "..", "a/../..", "../p", "a\\\\..\\\\..", "a\\u0000"})
  void rejectsBackendPathOutsideSourceTree(String path) {
    assertRejected(
        treeWithFile(
            "pyproject.toml",
            "[build-system]\nrequires = []\nbuild-backend = 'b'\nbackend-path = [\""
                + path
                + "\"]\n"),
        "pyproject.toml:4:1",
        "leads out of the source");
  }

  @Test
  void rejectsInvalidUtf8() {
    TreeMap<String, Entry> entries = new TreeMap<>();
    entries.put("pyproject.toml", new Entry.File(store.put(new byte[] {'#', (byte) 0xfc})));

    assertRejected(new SourceTree(entries), "pyproject.toml", "is not UTF-8");
  }

  @Test
  void rejectsOversizedOrDeeplyNestedToml() {
    assertRejected(
        treeWithFile("pyproject.toml", "#".repeat((1 << 20) + 1)),
        "pyproject.toml",
        "larger than 1 MiB");
    assertRejected(
        treeWithFile("pyproject.toml", "a = " + "[".repeat(100_000)),
        "pyproject.toml:1:134",
        "deep");
  }

  private void assertRejected(SourceTree tree, String member, String message) {
    AsamanException error =
        catchThrowableOfType(
            AsamanException.class, () -> PyprojectBuildSystem.read(tree, store, "p-1.tar.gz"));
    assertThat(error).isNotNull();
    assertThat(error.problem())
        .isInstanceOfSatisfying(
            Problem.BadArchive.class,
            problem -> {
              assertThat(problem.archive()).isEqualTo("p-1.tar.gz");
              assertThat(problem.member()).isEqualTo(member);
              assertThat(problem.message()).contains(message);
            });
  }

  private PyprojectBuildSystem read(String text) {
    return PyprojectBuildSystem.read(treeWithFile("pyproject.toml", text), store, "p-1.tar.gz");
  }

  private SourceTree treeWithFile(String path, String text) {
    TreeMap<String, Entry> entries = new TreeMap<>();
    entries.put(path, new Entry.File(store.put(text.getBytes(StandardCharsets.UTF_8))));
    return new SourceTree(entries);
  }
}
