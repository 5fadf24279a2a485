package org.asaman.formats.wheel;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class FileKindTest {
  @ParameterizedTest
  @CsvSource({
    "hook.pth, STARTUP",
    "sitecustomize/__init__.py, STARTUP",
    "__pycache__/usercustomize.cpython-312.pyc, STARTUP",
    "x.data/platlib/hook.start, STARTUP",
    "x.data/data/lib/python3.12/site-packages/hook.pth, STARTUP",
    "a/b.PY, MODULE",
    "x.dist-info/a.py, MODULE",
    "a/b.pyo, BYTECODE",
    "a.libs/libz.so.1.3, MACHINE_CODE",
    "a/b.wasm, MACHINE_CODE",
    "hook.PTH, OTHER_CODE",
    "a/hook.pth, OTHER_CODE",
    ".data/data/hook.pth, OTHER_CODE",
    "x.DATA/scripts/tool, OTHER_CODE",
    "x.dist-info/entry_points.txt, OTHER_CODE",
    "x.dist-info/METADATA, METADATA",
    ".data/scripts/tool, DATA",
    "a/libz.a, DATA",
    "a/b.pyi, DATA",
  })
  void classifiesAFileByItsPath(String path, FileKind kind) {
    assertThat(FileKind.of(path)).isEqualTo(kind);
  }

  @Test
  void hasThreeDefinitionsOfStartup() {
    List<String> paths = List.of("a\nb.pth", "src/hook.pth", "_distutils_hack");
    assertThat(paths).filteredOn(FileKind::runsAtPythonStartup).containsExactly("a\nb.pth");
    assertThat(paths)
        .filteredOn(FileKind::mayRunAtPythonStartup)
        .containsExactly("a\nb.pth", "src/hook.pth");
    assertThat(paths)
        .filteredOn(FileKind::isImportedAtPythonStartup)
        .containsExactly("_distutils_hack");
  }

  @Test
  void recognizesTheBytecodeThatBackendsLeaveOut() {
    assertThat(List.of("a.pyc", "a.pyo", "a.PYC", "__pycache__/a.txt"))
        .filteredOn(FileKind::isPycOrInPycache)
        .containsExactly("a.pyc", "__pycache__/a.txt");
  }
}
