package org.asaman.formats.project;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.formats.requirements.RequirementsReader;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class FirstPartyProjectDetectorTest {
  private static final String HEAD_COMMIT = "a".repeat(40);
  @TempDir Path folder;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          -e . | WorkspaceProject app
          .[fast] | WorkspaceProject app
          app @ ROOT | WorkspaceProject app
          -e file:. | WorkspaceProject app
          ./packages/one | WorkspaceProject one
          -e ./vendor/x ; os_name == "posix" | WorkspaceProject lib
          -e git+https://h.invalid/x@HEAD#egg=app | WorkspaceProject app
          -e git+https://h.invalid/x@main#egg=app | NonIndexDependency app
          ./vendor/x | NonIndexDependency lib 2
          -e src/clone | NonIndexDependency clone
          git+ssh://git@h.invalid/me/helper.git@fix/one | NonIndexDependency helper
          https://me:secret@h.invalid/a_b-1.0%2Bcpu-py3-none-any.whl | NonIndexDependency a-b 1.0+cpu
          b[x] @ https://h.invalid/main.zip#subdirectory=b | NonIndexDependency b
          ./missing-1.2.tar.gz | NonIndexDependency missing 1.2
          https://me:secret@h.invalid | Invalid unnamed entry
          six==1.0 -e . | Invalid six
          """)
  void distinguishesWorkspaceProjectsFromThirdPartyCode(String requirement, String expected)
      throws IOException {
    write(
        "pyproject.toml",
        "[project]\nname = 'app'\n[tool.uv.workspace]\nmembers = ['packages/*']\n");
    write("packages/one/pyproject.toml", "[project]\nname = 'one'\n");
    write("vendor/x/pyproject.toml", "[tool.poetry]\nname = 'lib'\nversion = '2'\n");
    write("src/clone/.git/HEAD", "");
    write(".git/HEAD", "ref: refs/heads/main\n");
    write(".git/packed-refs", HEAD_COMMIT + " refs/heads/main\n");
    Path file = folder.resolve("r.txt");
    RequirementTarget target =
        RequirementsReader.forInstallation(
                folder, new FirstPartyProjectDetector(folder, file)::identify)
            .parseLines(
                file,
                requirement.replace("HEAD", HEAD_COMMIT).replace("ROOT", folder.toUri().toString()))
            .getFirst()
            .target();
    assertThat(target.getClass().getSimpleName() + " " + target).isEqualTo(expected);
  }

  private void write(String name, String text) throws IOException {
    Files.createDirectories(folder.resolve(name).getParent());
    Files.writeString(folder.resolve(name), text);
  }
}
