package org.asaman.check.rules;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.asaman.check.compare.filetree.DiskFileTree;
import org.asaman.check.compare.filetree.FileTree;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PythonImportScannerTest {
  @TempDir Path tempDir;

  @Test
  void assumesThatOversizedModuleMayImportAnything() throws IOException {
    PythonImportScanner scanner = scanModule("#".repeat(FileTree.MAX_CONTENT_BYTES + 1));
    assertThat(scanner.mayImport("tests", "test", _ -> false)).isTrue();
    assertThat(scanner.findNamesImportedFrom("_version.py")).containsExactly("*");
    assertThat(scanner.isImportedByAnotherFile("_version.py")).isFalse();
  }

  @Test
  void findsNoImportInEmptyModule() throws IOException {
    assertThat(scanModule("").mayImport("tests", "test", _ -> false)).isFalse();
  }

  @Test
  void findsCallOfLazyImportFunction() throws IOException {
    assertThat(scanModule("__lazy_import__('tests')\n").mayImport("tests", "test", _ -> false))
        .isTrue();
  }

  @Test
  void findsWildcardImport() throws IOException {
    assertThat(scanModule("from _version import *\n").isImportedByAnotherFile("_version.py"))
        .isTrue();
  }

  @Test
  void ignoresImportsInFilesThatCallerExcludes() throws IOException {
    Path directory = Files.createDirectory(tempDir.resolve("a"));
    Files.writeString(directory.resolve("_version.py"), "from b._version import hook\n");
    PythonImportScanner scanner = scanModule("");
    assertThat(scanner.findNamesImportedFrom("a/_version.py")).isEmpty();
    assertThat(scanner.findNamesImportedFrom("b/_version.py")).containsExactly("hook");
    assertThat(scanner.mayImport("_version", "_version", path -> path.startsWith("a/"))).isFalse();
    assertThat(scanner.mayImport("_version", "_version", path -> path.startsWith("b/"))).isTrue();
  }

  @Test
  void ignoresImportStatementsInTestFiles() throws IOException {
    Path directory = Files.createDirectory(tempDir.resolve("tests"));
    Files.writeString(directory.resolve("test_a.py"), "import tests\n");
    assertThat(scanModule("").mayImportFromNonTestFile("tests")).isFalse();
    assertThat(scanModule("import tests\n").mayImportFromNonTestFile("tests")).isTrue();
  }

  private PythonImportScanner scanModule(String content) throws IOException {
    Files.writeString(tempDir.resolve("module.py"), content);
    return new PythonImportScanner(DiskFileTree.scanUntrusted(tempDir));
  }
}
