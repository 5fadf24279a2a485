package org.asaman.sync.read;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.asaman.build.plan.ParsedProjectFileCache;
import org.asaman.formats.applock.DependencyFileReader;
import org.asaman.formats.applock.GroupAndExtraSelection;
import org.asaman.formats.applock.PackageInstallFilter;
import org.asaman.formats.problem.Message;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class UvSettingsTest {
  private static final Path SYSTEM = Path.of("/usr/bin/python3.14");
  private static final Path MANAGED =
      Path.of("/uv/python/cpython-3.14.0+freethreaded-linux-x86_64-gnu/bin/python3.14");

  @TempDir Path project;
  private String morePackages = "";

  @ParameterizedTest
  @CsvSource({
    "UV_PROXY_INDEX, corp=https://proxy.example.org/simple",
    "UV_DEFAULT_INDEX_IS_PROXY, 1"
  })
  void warnsOfProxyVariable(String name, String value) throws IOException {
    assertThat(warnings("", Map.of(name, value), SYSTEM))
        .containsExactly("the environment: asaman does not apply `" + name + "`");
  }

  @ParameterizedTest
  @CsvSource({
    "managed,      0, 0",
    "only-managed, 1, 0",
    "system,       0, 1",
    "only-system,  0, 1"
  })
  void warnsOfPythonPreferenceOnlyIfThePythonDoesNotFit(String value, int ifSystem, int ifManaged)
      throws IOException {
    String setting = "python-preference = '" + value + "'";
    assertThat(warnings(setting, Map.of(), SYSTEM)).hasSize(ifSystem);
    assertThat(warnings(setting, Map.of(), MANAGED)).hasSize(ifManaged);

    Map<String, String> variable = Map.of("UV_PYTHON_PREFERENCE", value);
    String overridden = "python-preference = 'only-managed'";
    assertThat(warnings(overridden, variable, SYSTEM)).hasSize(ifSystem);
    assertThat(warnings(overridden, variable, MANAGED)).hasSize(ifManaged);
  }

  @Test
  void warnsOfManagedPythonVariableOnlyIfThePythonDoesNotFit() throws IOException {
    assertThat(warnings("", Map.of("UV_MANAGED_PYTHON", "1"), MANAGED)).isEmpty();
    assertThat(warnings("", Map.of("UV_MANAGED_PYTHON", "1"), SYSTEM)).hasSize(1);
    assertThat(warnings("", Map.of("UV_NO_MANAGED_PYTHON", "1"), SYSTEM)).isEmpty();
    assertThat(warnings("", Map.of("UV_NO_MANAGED_PYTHON", "1"), MANAGED)).hasSize(1);
  }

  @Test
  void warnsOfGitLfsOnlyIfAPackageComesFromGit() throws IOException {
    Map<String, String> variable = Map.of("UV_GIT_LFS", "1");
    assertThat(warnings("upgrade-package = []", variable, SYSTEM)).isEmpty();

    morePackages =
        """
        dependencies = [{ name = 'lib' }]
        [[package]]
        name = 'lib'
        version = '1'
        source = { git = 'https://git.invalid/lib#%s' }
        """
            .formatted("a".repeat(40));
    assertThat(warnings("", variable, SYSTEM)).hasSize(1);
  }

  private List<String> warnings(String settings, Map<String, String> variables, Path python)
      throws IOException {
    Files.writeString(
        project.resolve("pyproject.toml"),
        "[project]\nname = 'app'\nversion = '1'\n[tool.uv]\n" + settings);
    Path lock =
        Files.writeString(
            project.resolve("uv.lock"),
            "version = 1\n[[package]]\nname = 'app'\nversion = '1'\nsource = { virtual = '.' }\n"
                + morePackages);
    GroupAndExtraSelection selection = GroupAndExtraSelection.BUILD_DEFAULTS;
    DependencyFileReader.ParsedFile input =
        new ParsedProjectFileCache(Map.of(), selection).parse(lock);
    PackageInstallFilter part = PackageInstallFilter.ALL;
    return UvSettings.of(lock, variables)
        .warnings(
            selection, part.selectRequirements(input, selection, Map.of()), Optional.of(python))
        .stream()
        .map(Message::summary)
        .toList();
  }
}
