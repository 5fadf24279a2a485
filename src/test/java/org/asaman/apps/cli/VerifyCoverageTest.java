package org.asaman.apps.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.problem.AsamanException;
import org.asaman.proof.input.VerifyTargets;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class VerifyCoverageTest {
  @TempDir Path folder;
  private HostedWorld world;

  @BeforeEach
  void open() {
    world = new HostedWorld(folder);
  }

  @AfterEach
  void close() {
    world.close();
  }

  private String write(String name, String text) throws IOException {
    return Files.writeString(folder.resolve(name), text).toString();
  }

  @Test
  void skippedGroupsAreNamedAndCanBeSelected() throws IOException {
    String lock =
        write(
            "uv.lock",
            """
            version = 1
            conflicts = [[{ package = "app", group = "dev" }, { package = "app", group = "docs" }]]
            [[package]]
            name = "app"
            source = { virtual = "." }
            dependencies = [{ name = "win", marker = "os_name == 'nt' or (extra == 'group-3-app-dev' and extra == 'group-3-app-docs')" }]
            optional-dependencies = { fast = [{ name = "speed" }] }
            dev-dependencies = { dev = [{ name = "lint" }], docs = [{ name = "lint" }] }
            """
                + Stream.of("win", "speed", "lint")
                    .map(name -> "[[package]]\nname = '" + name + "'\nsource = { git = 'x' }\n")
                    .collect(Collectors.joining()));
    write("pyproject.toml", "[tool.uv]\ndefault-groups = ['docs']\n");
    var plain = world.verify(lock);
    assertThat(plain.exitCode()).as(plain.err()).isZero();
    assertThat(plain.err()).contains("not verified: dev, docs (uv sync installs docs)");
    assertThat(plain.out())
        .contains("for Python 3.", "markers\n  win", "(dev, docs)\n  lint", "extras\n  speed");
    assertThat(world.verify(lock, "--all-groups").out()).contains("; 1 unknown");
    write("pyproject.toml", "[tool.asaman.verify]\nall-groups = true\nall-extras = true\n");
    assertThat(world.verify(lock).out()).contains("; 2 unknown");
  }

  @Test
  void emptyInputFailsAndAProjectWithoutDependenciesPasses() throws IOException {
    assertThatThrownBy(() -> new VerifyTargets(List.of("-"), InputStream.nullInputStream()))
        .isInstanceOf(AsamanException.class);
    var empty = world.verify(write("requirements.txt", "\n"));
    assertThat(empty.exitCode()).isNotZero();
    assertThat(empty.err()).contains("lists no package");
    var none = world.verify(write("pylock.toml", "lock-version = '1.0'\npackages = []\n"));
    assertThat(none.exitCode()).isZero();
    assertThat(none.out()).contains("the project has no dependencies");
  }

  @Test
  void aDependencyThatIsNotListedIsNamed() throws IOException {
    String metadata =
        """
        Metadata-Version: 2.1
        Name: tool
        Version: 1.0
        Requires-Dist: needed; extra == 'a'
        Requires-Dist: unused; extra == 'b'
        """;
    world.hosting(
        world.tampered(
            files -> files.put("tool-1.0.dist-info/METADATA", metadata.getBytes(UTF_8))));
    assertThat(world.verify(write("requirements.txt", "tool[a]==1.0\n"), "--tries", "1").err())
        .contains("not verified: needed (for tool);");
  }
}
