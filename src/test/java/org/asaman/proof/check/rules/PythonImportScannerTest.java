package org.asaman.proof.check.rules;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.asaman.proof.compare.filetree.DiskFileTree;
import org.asaman.proof.compare.filetree.FileTree;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PythonImportScannerTest {
  @TempDir Path tempDir;

  @Test
  void assumesThatOversizedModuleMayImportAnything() throws IOException {
    PythonImportScanner scanner = scanModule("#".repeat(FileTree.MAX_CONTENT_BYTES + 1));
    assertThat(scanner.mayImport("tests", "test", _ -> false)).isTrue();
    assertThat(scanner.findNamesImportedFrom("_version.py")).containsExactly("*");
    assertThat(scanner.hasKnownImportOf("_version.py")).isFalse();
  }

  @Test
  void findsNoImportInEmptyModule() throws IOException {
    assertThat(scanModule("").mayImport("tests", "test", _ -> false)).isFalse();
  }

  @Test
  void findsWildcardImport() throws IOException {
    assertThat(scanModule("from _version import *\n").hasKnownImportOf("_version.py")).isTrue();
  }

  private PythonImportScanner scanModule(String content) throws IOException {
    Files.writeString(tempDir.resolve("module.py"), content);
    return new PythonImportScanner(DiskFileTree.scanUntrusted(tempDir));
  }
}
