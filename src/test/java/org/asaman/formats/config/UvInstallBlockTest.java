package org.asaman.formats.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.toml.TomlTableReader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class UvInstallBlockTest {
  private static final String PYPROJECT = "pyproject.toml";
  private static final ProjectName DEMO = ProjectName.of("demo");

  private static UvInstallBlock read(String file, String text) {
    TomlTableReader root = TomlTableReader.parse(file, text);
    return new UvInstallBlock(file.equals(PYPROJECT) ? root.tableAt("tool.uv") : root);
  }

  private static String block(String file, String text, String... names) {
    Set<ProjectName> wanted = Stream.of(names).map(ProjectName::of).collect(Collectors.toSet());
    return read(file, text).edit(text, wanted);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "[project]\nname = 'app'\n",
        "[project]\r\nname = 'app' # mine\r\n\r\n[tool.asaman]\r\noutput = 'w'\r\n",
        "[project]\nname = 'app'\n\n[[tool.uv.index]]\nurl = 'x'\n\n[tool.ruff]\nfix = true\n",
        "[tool.uv]\n# why\nno-binary-package = ['demo', 'Other'] # mine\n",
        "[tool.uv]\r\nno-binary-package = [\r\n  'lxml', # mine\r\n]\r\n",
        "[tool.uv]\nextra-build-dependencies = { Demo = ['cython'] } # mine\n",
        "[tool.uv]\nextra-build-dependencies.lxml = ['cython']\n",
        "[tool]\nuv = { package = false }\n",
        "[tool.uv]\npackage = false\n\n[tool.uv.extra-build-dependencies]\n# why\n"
            + "demo = [{ requirement = 'numpy', match-runtime = true }]\n"
      })
  void restoresTheFileWhenTheLastBlockIsRemoved(String original) {
    String blocked = block(PYPROJECT, original, "demo", "other");

    assertThat(read(PYPROJECT, blocked).packages()).containsExactly(DEMO, ProjectName.of("other"));
    assertThat(read(PYPROJECT, blocked).ownNoBinaryPackages())
        .containsExactlyInAnyOrderElementsOf(read(PYPROJECT, original).ownNoBinaryPackages());
    assertThat(blocked.replace("\r\n", "").contains("\n")).isEqualTo(!original.contains("\r"));
    assertThat(blocked).startsWith("[");
    assertThat(read(PYPROJECT, blocked).blocksExactly(Set.of(DEMO, ProjectName.of("other"))))
        .isTrue();
    assertThat(block(PYPROJECT, block(PYPROJECT, blocked, "other"))).isEqualTo(original);
  }

  @Test
  void keepsCommentsThatTheUserPutsOnItsEntries() {
    String text =
        """
        no-binary-package = ["demo"] # first
        [extra-build-dependencies]
        # second
        demo = [
          "run-asaman-sync-first<0", # third
        ]
        """;

    String edited = block("uv.toml", text);

    assertThat(edited).contains("# first", "# second", "# third").doesNotContain("\"demo\"", "<0");
  }

  @Test
  void restoresADeletedHalfOfABlock() {
    String edited =
        block("uv.toml", "extra-build-dependencies.demo = ['run-asaman-sync-first<0']\n", "demo");

    assertThat(read("uv.toml", edited).settings().strings("no-binary-package"))
        .isEqualTo(List.of("demo"));
    assertThat(edited).containsOnlyOnce("<0");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "no-binary = false",
        "no-build-isolation = true",
        "no-build-package = ['Demo']",
        "no-build-isolation-package = ['demo']"
      })
  void cannotBlockAgainstTheUsersSettings(String setting) {
    assertThat(read("uv.toml", setting).canBlock(DEMO)).isFalse();
    assertThat(read("uv.toml", "no-build-package = ['other']").canBlock(DEMO)).isTrue();
  }
}
