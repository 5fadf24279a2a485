package org.asaman.formats.applock;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class DirectDependenciesTest {
  private static final String PYPROJECT = "[project]\nname = 'app'\ndependencies = ['demo[big]']\n";
  private static final String PACKAGE = "[[package]]\nname = 'helper'\nversion = '1'\nfiles = []\n";
  private static final String POETRY_LOCK = "[metadata]\nlock-version = '2.1'\n" + PACKAGE;

  @TempDir Path directory;

  @Test
  void readsEveryRootOfUvLock() throws IOException {
    assertThat(
            read(
                "uv.lock",
                """
                version = 1
                [manifest]
                requirements = [{ name = "script" }]
                overrides = [{ name = "override", extras = ["x"] }]
                dependency-groups = { dev = [{ name = "root" }] }
                dependency-metadata = [{ name = "demo", requires-dist = ["stated"] }]
                [[package]]
                name = "app"
                source = { virtual = "." }
                dependencies = [{ name = "demo", extra = ["big"] }]
                optional-dependencies = { more = [{ name = "optional" }] }
                dev-dependencies = { dev = [{ name = "group" }] }
                [[package]]
                name = "demo"
                version = "1"
                source = { registry = "https://example.org/simple" }
                dependencies = [{ name = "helper" }]
                """))
        .isEqualTo(
            "{demo=[big], group=[], optional=[], override=[x], root=[], script=[], stated=[]}");
  }

  @Test
  void trustsPyprojectOnlyIfItDeclaresEverything() throws IOException {
    assertThat(read("poetry.lock", POETRY_LOCK)).isEqualTo("{} or [helper], any extras");
    write("pyproject.toml", PYPROJECT);
    assertThat(read("poetry.lock", POETRY_LOCK)).isEqualTo("{demo=[big]}");
    assertThat(read("pdm.lock", "[metadata]\nlock_version = '4.5.0'\n" + PACKAGE))
        .isEqualTo("{demo=[big]}");

    String partial = "{demo=[big]} or [helper], any extras";
    assertThat(read("pylock.toml", "lock-version = '1.0'\n[[packages]]\nname = 'helper'\n"))
        .isEqualTo(partial);
    assertThat(
            read(
                "poetry.lock",
                POETRY_LOCK + "source = { type = 'directory', url = 'lib' }\ndevelop = true"))
        .isEqualTo(partial);
    write("pyproject.toml", PYPROJECT + "dynamic = ['optional-dependencies']\n");
    assertThat(read("poetry.lock", POETRY_LOCK)).isEqualTo(partial);
    write("pyproject.toml", PYPROJECT.replace("[big]", "["));
    assertThat(read("poetry.lock", POETRY_LOCK)).isEqualTo("{} or [helper], any extras");
  }

  @Test
  void readsEveryCategoryOfPipfile() throws IOException {
    String lock =
        """
        {"_meta": {"pipfile-spec": 6}, "default": {"helper": {"version": "==1"}}}
        """;
    assertThat(read("Pipfile.lock", lock)).isEqualTo("{} or [helper], any extras");
    write(
        "Pipfile",
        "[packages]\nDemo = { extras = ['big'] }\n[docs]\ntool = '*'\n[scripts]\nrun = 'x'\n");
    assertThat(read("Pipfile.lock", lock)).isEqualTo("{demo=[big], tool=[]}");
  }

  @ParameterizedTest
  @ValueSource(strings = {"\n", "\r\n"})
  void readsViaCommentsAndKeepsHandwrittenLines(String lineEnd) throws IOException {
    String compiled =
        """
        added==1
        demo==1
            # via -r requirements.in
        helper==1 \\
            --hash=sha256:%s
            # via
            #   -c constraints.txt
            #   demo
        leaf==1  # via demo, helper
        """
            .formatted("0".repeat(64))
            .replace("\n", lineEnd);
    assertThat(read("requirements.txt", compiled)).isEqualTo("{demo=[]} or [added], any extras");
    write("requirements.in", "demo[big]\n");
    assertThat(read("requirements.txt", compiled)).isEqualTo("{demo=[big]} or [added]");
    assertThat(read("requirements.txt", compiled + "tool==1  # via app\n"))
        .isEqualTo("{demo=[big], tool=[]} or [added], any extras");
    assertThat(
            read(
                "requirements.txt",
                compiled + "tool @ git+https://example.org/tool@" + "0".repeat(40)))
        .endsWith("any extras");
    write("pyproject.toml", PYPROJECT);
    assertThat(read("requirements.txt", "-e .\ndemo==1  # via app\n"))
        .isEqualTo("{demo=[]}, any extras");
    write("requirements.in", "demo[big]\n-r missing.in\n");
    assertThat(read("requirements.txt", compiled)).endsWith("any extras");
  }

  private void write(String name, String text) throws IOException {
    Files.writeString(directory.resolve(name), text);
  }

  private String read(String name, String text) throws IOException {
    write(name, text);
    DirectDependencies direct =
        DirectDependencies.of(
            new DependencyFileReader(Map.of(), Map::of, GroupAndExtraSelection.BUILD_DEFAULTS)
                .parse(directory.resolve(name), directory));
    return new TreeMap<>(direct.extrasByName())
        + (direct.undetermined().isEmpty() ? "" : " or " + new TreeSet<>(direct.undetermined()))
        + (direct.knowsAllExtras() ? "" : ", any extras");
  }
}
