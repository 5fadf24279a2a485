package org.asaman.check.compare.diff;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ElfCompilerInfoTest {
  @TempDir Path tempDir;

  @ParameterizedTest
  @ValueSource(strings = {"-gdwarf-4", "-gdwarf-5", "-gz=zlib"})
  void readsCompilerOptionsAndBuildPathsFromDebugInfo(String debugOption) throws Exception {
    Path includeDirectory =
        Files.createDirectories(tempDir.resolve("cpython-3.11.9/include/python3.11"));
    Files.writeString(includeDirectory.resolve("x.h"), "int one(void) { return 1; }\n");
    byte[] file =
        CompiledFileFixture.compileLibrary(
            tempDir.resolve("project"),
            "#include <x.h>\n",
            "-I" + includeDirectory,
            "-O2",
            "-fwrapv",
            debugOption);
    ElfCompilerInfo compilerInfo = ElfCompilerInfo.of(file).orElseThrow();
    assertThat(compilerInfo.gccVersion()).isPresent();
    assertThat(compilerInfo.gccOptions()).contains("-O2", "-fwrapv");
    assertThat(compilerInfo.compilationDirectory())
        .contains(tempDir.resolve("project").toRealPath().toString());
    assertThat(compilerInfo.pythonIncludeDirectory()).contains(includeDirectory.toString());
    assertThat(compilerInfo.pythonVersion()).contains("3.11.9");
    CompiledFileFixture.fuzzParser(
        file,
        42,
        1000,
        corruptedBytes -> {
          var _ = ElfCompilerInfo.of(corruptedBytes);
        });
  }

  @Test
  void readsCompilerVersionsAndCargoPathFromStrippedLibrary() throws Exception {
    byte[] file =
        CompiledFileFixture.compileLibrary(
            tempDir,
"""
#ident "rustc version 1.89.0 (29483883e 2025-08-04)"
const char text[] = "failed/root/.cargo/registry/src/index.example-12/one-1.0/src/lib.rs";
""",
            "-s");
    ElfCompilerInfo compilerInfo = ElfCompilerInfo.of(file).orElseThrow();
    assertThat(compilerInfo.gccVersion()).isPresent();
    assertThat(compilerInfo.rustVersion()).contains("1.89.0");
    assertThat(compilerInfo.cargoRegistryDirectory())
        .contains("/root/.cargo/registry/src/index.example-12");
    assertThat(compilerInfo.gccOptions()).isEmpty();

    file[18] = (byte) 183; // Set the ELF machine type to AArch64.
    assertThat(ElfCompilerInfo.of(file)).isEmpty();
  }
}
