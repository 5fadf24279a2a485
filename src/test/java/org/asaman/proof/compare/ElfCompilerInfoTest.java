package org.asaman.proof.compare;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ElfCompilerInfoTest {
  @TempDir Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"-gdwarf-4", "-gdwarf-5", "-gz=zlib"})
  void readsCompilerOptionsAndFolders(String format) throws Exception {
    Path headers = Files.createDirectories(folder.resolve("cpython-3.11.9/include/python3.11"));
    Files.writeString(headers.resolve("x.h"), "int one(void) { return 1; }\n");
    byte[] file =
        CompiledFileFixture.compiled(
            folder.resolve("project"),
            "#include <x.h>\n",
            "-I" + headers,
            "-O2",
            "-fwrapv",
            format);
    ElfCompilerInfo traces = ElfCompilerInfo.of(file).orElseThrow();
    assertThat(traces.gcc()).isPresent();
    assertThat(traces.options()).contains("-O2", "-fwrapv");
    assertThat(traces.source()).contains(folder.resolve("project").toRealPath().toString());
    assertThat(traces.headers()).contains(headers.toString());
    assertThat(traces.python()).contains("3.11.9");
    CompiledFileFixture.spoil(
        file,
        42,
        1000,
        spoiled -> {
          var _ = ElfCompilerInfo.of(spoiled);
        });
  }

  @Test
  void aStrippedFileStillNamesItsCompilersAndCrates() throws Exception {
    byte[] file =
        CompiledFileFixture.compiled(
            folder,
"""
#ident "rustc version 1.89.0 (29483883e 2025-08-04)"
const char text[] = "failed/root/.cargo/registry/src/index.example-12/one-1.0/src/lib.rs";
""",
            "-s");
    ElfCompilerInfo traces = ElfCompilerInfo.of(file).orElseThrow();
    assertThat(traces.gcc()).isPresent();
    assertThat(traces.rust()).contains("1.89.0");
    assertThat(traces.crates()).contains("/root/.cargo/registry/src/index.example-12");
    assertThat(traces.options()).isEmpty();

    file[18] = (byte) 183; // AArch64
    assertThat(ElfCompilerInfo.of(file)).isEmpty();
  }
}
