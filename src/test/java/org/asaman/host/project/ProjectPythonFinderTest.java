package org.asaman.host.project;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.host.python.PythonInterpreter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ProjectPythonFinderTest {
  @TempDir Path folder;
  private final PythonInterpreter python = PythonInterpreter.probe("python3", System.getenv());

  private Optional<PythonInterpreter> choose(String input, Map<String, String> environment) {
    return new ProjectPythonFinder(List.of(folder.resolve(input)), environment)
        .choose(List.of(python), /* onHost= */ true, _ -> {});
  }

  private Path createVenv(String name) throws IOException {
    Path bin = Files.createDirectories(folder.resolve(name + "/bin"));
    Files.writeString(
        bin.resolveSibling("pyvenv.cfg"),
        "home = " + python.binary().getParent() + "\nversion = " + python.version());
    return Files.createSymbolicLink(bin.resolve("python3"), python.binary());
  }

  @Test
  void choosesPythonFromVenvOrVersionFile() throws IOException {
    createVenv("other");
    assertThat(choose("uv.lock", Map.of())).isEmpty();
    assertThat(choose("uv.lock", Map.of("UV_PROJECT_ENVIRONMENT", "other"))).contains(python);
    createVenv(".venv");
    Files.writeString(folder.resolve(".python-version"), "# pinned\ncpython@3.99\n");
    assertThat(choose("requirements.txt", Map.of())).contains(python);
    assertThatThrownBy(() -> choose("uv.lock", Map.of()))
        .isInstanceOfSatisfying(
            AsamanException.class,
            e ->
                assertThat(ProblemFormatter.oneLine(e.problem()))
                    .contains("no interpreter found for the requested Python 3.99"));
  }

  @Test
  void distrustsPythonBinaryStoredInsideVenv() throws IOException {
    Path venvPython = createVenv(".venv");
    ProjectPythonFinder finder =
        new ProjectPythonFinder(List.of(), Map.of("PATH", venvPython.getParent() + ":.:/usr/bin"));
    assertThat(finder.trustedEnvironment()).containsEntry("PATH", "/usr/bin");
    assertThat(finder.defaultExecutable()).isEqualTo(python.binary().toString());
    Files.delete(venvPython);
    Files.copy(python.binary(), venvPython);
    assertThat(finder.defaultExecutable()).isEqualTo("python3");
    Path nestedPython =
        Files.createDirectories(folder.resolve(".venv/share/python/bin")).resolve("python3");
    Files.createSymbolicLink(venvPython, Files.move(venvPython, nestedPython));
    assertThat(finder.defaultExecutable()).isEqualTo("python3");
  }

  @Test
  void inspectingVenvPythonDoesNotRunPthFiles() throws IOException {
    Path venvPython = createVenv(".venv");
    Path sitePackages =
        Files.createDirectories(folder.resolve(".venv").resolve(python.sitePackages()));
    Files.writeString(
        sitePackages.resolve("start.pth"),
        "import os; os.mkdir('" + folder.resolve("ran") + "')\n");
    assertThat(PythonInterpreter.probe(venvPython.toString(), System.getenv()).prefix())
        .isEqualTo(folder.resolve(".venv"));
    assertThat(folder.resolve("ran")).doesNotExist();
  }
}
