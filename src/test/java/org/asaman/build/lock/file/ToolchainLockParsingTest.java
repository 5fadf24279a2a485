package org.asaman.build.lock.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.requirements.Release;
import org.asaman.host.pins.CondaPackage;
import org.asaman.host.pins.HermeticBuildRules;
import org.junit.jupiter.api.Test;

public class ToolchainLockParsingTest {
  public static final String LOCK =
      """
      lock-version = "1.0"
      created-by = "asaman"
      build-deps = "binary"
      [interpreter]
      implementation = "cpython"
      version = "3.11.17"
      platform = "linux-x86_64"
      [toolchain]
      spec = "gcc=14.2,sysroot=2.28,python=3.11"
      packages = ["linux-64/python-3.11.17-0.conda @", "noarch/sysroot_linux-64-2.28-0.conda @", "linux-64/openssl-3.0-0.conda @"]
      [project]
      build-backend = "own"
      toolchain = ["linux-64/openssl-3.6-0.conda @"]
      switches = ["DEMO_USE_MYPYC"]
      """;

  public static BuildLock read(String text) {
    return BuildLockReader.readProject(text.replace("@", "1 sha256:" + "0".repeat(64))).first();
  }

  @Test
  void perPackageLibraryVersionOverridesToolchainVersion() {
    BuildLock lock = read(LOCK);
    assertThat(lock.hermeticToolchain().orElseThrow().with(lock.projectEntry().pins()).packages())
        .extracting(CondaPackage::displayName)
        .containsExactly("openssl 3.6", "python 3.11.17", "sysroot_linux-64 2.28");
    assertThat(BuildLockReader.readProject(BuildLockWriter.renderPortable(lock)).first())
        .isEqualTo(lock);
  }

  @Test
  void rejectsInvalidToolchainPins() {
    Map.of(
            LOCK.replace("DEMO_USE_MYPYC", "LD_PRELOAD"),
                "environment variable that enables extension modules",
            LOCK.replace("linux-64/openssl-3.6", "../other/openssl-3.6"), "must have the form",
            LOCK.replace("linux-64/openssl-3.6", "linux-64/python-3.12.1"),
                "no package for python 3.11",
            LOCK.replace("openssl-3.0", "python-3.11.1"), "two versions",
            LOCK.replaceAll("(?s)\\[toolchain].*\\[project]", "[project]"),
                "requires a Python in `[toolchain]`")
        .forEach((text, expectedMessage) ->
            assertThatThrownBy(() -> read(text))
                .isInstanceOf(AsamanException.class)
                .hasMessageContaining(expectedMessage));
  }

  @Test
  void acceptsOnlyValidVersion2LockFiles() {
    String text =
        LOCK.replace("\"1.0\"", "\"2.0\"")
                .replace("\n[", "\n[targets.")
                .replace("\"binary\"", "\"binary\"\nbuild-rules = 2\n[[targets]]")
            + """
            wraps = ["a.zip @"]
            [[targets.project.build-requirements]]
            name = "tool"
            version = "1"
            from-project = true
            """;
    BuildLock lock = read(text);
    assertThat(lock.rules()).isEqualTo(HermeticBuildRules.SECOND);
    assertThat(lock.projectEntry().buildRequirements()).containsExactly(Release.parse("tool==1"));
    assertThat(BuildLockReader.readProject(BuildLockWriter.renderPortable(lock)).first())
        .isEqualTo(lock);
    Map.of(
            text.replace("rules = 2", "rules = 99"),
            "revision 99 requires a newer asaman",
            text.replace("a.zip", "../a.zip"),
            "must have the form",
            text + text.substring(text.indexOf("[[targets]]")),
            "Python 3.11 is listed twice",
            text.replace("version = \"3.11", "version = \"3.12"),
            "does not match the Python in `toolchain`",
            text.replace(",python=3.11", ""),
            "only if it includes Python",
            LOCK + "wraps = [\"a.zip @\"]",
            "does not allow `wraps`")
        .forEach((invalidText, expectedMessage) ->
            assertThatThrownBy(() -> read(invalidText)).hasMessageContaining(expectedMessage));
  }
}
