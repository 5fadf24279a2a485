package org.asaman.formats.wheel;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Version;
import org.junit.jupiter.api.Test;

final class InstalledLayoutTest {
  private static final InstalledLayout LAYOUT = new InstalledLayout("x-1");

  @Test
  void findsTheDistInfoDirectoryOfTheRelease() {
    Release release = new Release(ProjectName.of("a-b"), Version.parse("1"));
    assertThat(
            InstalledLayout.of(List.of("c-1.dist-info/WHEEL", "A.B-1.dist-info/WHEEL"), release)
                .distInfoDirectory())
        .isEqualTo("A.B-1.dist-info/");
    assertThat(InstalledLayout.of(List.of(), release).distInfoDirectory())
        .isEqualTo("a_b-1.dist-info/");
  }

  @Test
  void placesFilesWhereTheyAreInstalled() {
    Map<String, String> members =
        Map.of(
            "a.py", "a.py",
            "b/c.py", "x-1.data/purelib/b/c.py",
            ".data/purelib/.data/scripts/tool", "x-1.data/purelib/.data/scripts/tool",
            ".data/scripts/tool", "x-1.data/scripts/tool",
            ".dist-info/WHEEL", "x-1.dist-info/WHEEL");
    assertThat(LAYOUT.place(members.values().stream().sorted().toList())).isEqualTo(members);
  }

  @Test
  void omitsFilesThatInstallersPlaceDifferently() {
    assertThat(
            LAYOUT.place(
                List.of(
                    ".data/scripts/tool",
                    ".dist-info/WHEEL",
                    "X-1.data/purelib/c.py",
                    "a/b.py",
                    "x-1.DATA/purelib/d.py",
                    "x-1.data/platlib/a/c.py")))
        .containsOnlyKeys("a/b.py");
  }

  @Test
  void readsLayoutPaths() {
    assertThat(LAYOUT.withoutPrefix("x-1.data/scripts/tool")).isEqualTo(".data/scripts/tool");
    assertThat(LAYOUT.withoutPrefix("y-1.data/scripts/tool")).isEqualTo("y-1.data/scripts/tool");
    assertThat(InstalledLayout.withoutPurelibOrPlatlib(".data/platlib/a.py")).isEqualTo("a.py");
    assertThat(InstalledLayout.withoutScheme(".data/scripts/tool")).isEqualTo("tool");
    assertThat(List.of(".data/data/share/a", ".data/data/shared/a", "x.data/data/share/a"))
        .filteredOn(path -> InstalledLayout.isInEnvironmentDirectory(path, "etc", "share"))
        .containsExactly(".data/data/share/a");
  }
}
