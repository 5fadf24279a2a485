package org.asaman.formats.wheel;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class WheelPathTest {
  @ParameterizedTest
  @CsvSource({
    "a/b.py, ROOT, a/b.py",
    "x-1.data/purelib/a/b.py, PURELIB, a/b.py",
    "other.data/platlib/a.so, PLATLIB, a.so",
    "x.data/scripts/tool, SCRIPTS, tool",
    "x.data/headers/a.h, HEADERS, a.h",
    "x.data/data/share/a, DATA, share/a",
    "x.data/Scripts/tool, UNKNOWN, tool",
    "x.data/purelib/y.data/scripts/tool, PURELIB, y.data/scripts/tool",
    "x.data/scripts, ROOT, x.data/scripts",
    "x.data//tool, ROOT, x.data//tool",
    "x.DATA/scripts/tool, ROOT, x.DATA/scripts/tool",
    ".data/scripts/tool, ROOT, .data/scripts/tool",
    "a/x.data/scripts/tool, ROOT, a/x.data/scripts/tool",
  })
  void findsSchemeAndInstalledPath(String path, WheelPath.Scheme scheme, String installedPath) {
    assertThat(WheelPath.of(path)).isEqualTo(new WheelPath(path, scheme, installedPath));
  }

  @ParameterizedTest
  @CsvSource({
    "a/b.py, a/b.py, a/b.py, a/",
    "a-b/c.py, a-b/c.py, a-b/c.py,",
    "x.data/platlib/a/b.py, a/b.py, a/b.py, x.data/platlib/a/",
    "x.data/scripts/a/b.py, , a/b.py,",
    "x.data/data/bin/a/b.py, , a/b.py,",
    "x.data/data/lib/python3/dist-packages/a/b.py, , a/b.py,",
    "x.data/data/share/a/b.py, , ,",
    "x.data/headers/a/b.py, , ,",
  })
  void findsWherePythonImportsAFileFrom(
      String path, String inSitePackages, String onImportPath, String packageDirectory) {
    WheelPath file = WheelPath.of(path);
    assertThat(file.inSitePackages().orElse(null)).isEqualTo(inSitePackages);
    assertThat(file.onImportPath().orElse(null)).isEqualTo(onImportPath);
    assertThat(file.packageDirectory().orElse(null)).isEqualTo(packageDirectory);
  }

  @ParameterizedTest
  @CsvSource({
    "a.py, purelib/a.py",
    "x.data/platlib/a.py, purelib/a.py",
    "x.data/data/lib64/python3.12/site-packages/a.py, purelib/a.py",
    "x.data/data/bin/tool, scripts/tool",
    ".data/scripts/tool, scripts/tool",
    "x.data/data/include/site/python3.12/x/a.h, headers/a.h",
  })
  void givesOneKeyToEachInstallLocation(String path, String key) {
    assertThat(WheelPath.installLocationKey(path)).isEqualTo(key);
  }

  @Test
  void hasWiderDefinitionsOfTheDataDirectory() {
    List<String> paths =
        List.of("x.data/scripts/python", "x.DATA/data/Bin/python3", "a/x.data/scripts/python");
    assertThat(paths)
        .filteredOn(WheelPath::mayReplaceInterpreter)
        .containsExactly("x.data/scripts/python", "x.DATA/data/Bin/python3");
    assertThat(paths)
        .filteredOn(WheelPath::mayBeScript)
        .containsExactly("x.data/scripts/python", "a/x.data/scripts/python");
    assertThat(paths)
        .filteredOn(WheelPath::mayBeInDataDirectory)
        .containsExactly("x.data/scripts/python", "a/x.data/scripts/python");
  }

  @Test
  void findsMetadataOnlyAtTheTopLevel() {
    List<String> paths =
        List.of(
            "x.dist-info/WHEEL",
            "x.dist-info/a/WHEEL",
            "a/x.dist-info/WHEEL",
            ".dist-info/WHEEL",
            "x.DIST-INFO/WHEEL");
    assertThat(paths)
        .filteredOn(WheelPath::isInDistInfo)
        .containsExactly("x.dist-info/WHEEL", "x.dist-info/a/WHEEL");
    assertThat(paths)
        .filteredOn(path -> WheelPath.isDistInfoFile(path, "WHEEL"))
        .containsExactly("x.dist-info/WHEEL");
  }
}
