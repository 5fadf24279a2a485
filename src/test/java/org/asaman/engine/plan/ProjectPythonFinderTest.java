package org.asaman.engine.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.asaman.engine.toolchain.python.Interpreter;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ProblemFormatter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ProjectPythonFinderTest {
  @TempDir Path folder;
  private final Interpreter python = Interpreter.probe("python3", System.getenv());

  private Optional<Interpreter> choose(String input, Map<String, String> environment) {
    return new ProjectPythonFinder(List.of(folder.resolve(input)), environment)
        .choose(List.of(python), /* onHost= */ true, _ -> {});
  }

  private Path environment(String name) throws IOException {
    Path bin = Files.createDirectories(folder.resolve(name + "/bin"));
    Files.writeString(
        bin.resolveSibling("pyvenv.cfg"),
        "home = " + python.binary().getParent() + "\nversion = " + python.version());
    return Files.createSymbolicLink(bin.resolve("python3"), python.binary());
  }

  @Test
  void theFilesOfTheProjectDecide() throws IOException {
    environment("other");
    assertThat(choose("uv.lock", Map.of())).isEmpty();
    assertThat(choose("uv.lock", Map.of("UV_PROJECT_ENVIRONMENT", "other"))).contains(python);
    environment(".venv");
    Files.writeString(folder.resolve(".python-version"), "# pinned\ncpython@3.99\n");
    assertThat(choose("requirements.txt", Map.of())).contains(python);
    assertThatThrownBy(() -> choose("uv.lock", Map.of()))
        .isInstanceOfSatisfying(
            AsamanException.class,
            e -> assertThat(ProblemFormatter.oneLine(e.problem())).contains("asks for Python 3.99"));
  }

  @Test
  void anActivatedEnvironmentGivesNoProgram() throws IOException {
    Path program = environment(".venv");
    ProjectPythonFinder project =
        new ProjectPythonFinder(List.of(), Map.of("PATH", program.getParent() + ":.:/usr/bin"));
    assertThat(project.trustedEnvironment()).containsEntry("PATH", "/usr/bin");
    assertThat(project.defaultProgram()).isEqualTo(python.binary().toString());
    Files.delete(program);
    Files.copy(python.binary(), program);
    assertThat(project.defaultProgram()).isEqualTo("python3");
    Path deep =
        Files.createDirectories(folder.resolve(".venv/share/python/bin")).resolve("python3");
    Files.createSymbolicLink(program, Files.move(program, deep));
    assertThat(project.defaultProgram()).isEqualTo("python3");
  }

  @Test
  void probingRunsNoPthFile() throws IOException {
    Path program = environment(".venv");
    Path packages = Files.createDirectories(folder.resolve(".venv").resolve(python.sitePackages()));
    Files.writeString(
        packages.resolve("start.pth"), "import os; os.mkdir('" + folder.resolve("ran") + "')\n");
    assertThat(Interpreter.probe(program.toString(), System.getenv()).prefix())
        .isEqualTo(folder.resolve(".venv"));
    assertThat(folder.resolve("ran")).doesNotExist();
  }
}
