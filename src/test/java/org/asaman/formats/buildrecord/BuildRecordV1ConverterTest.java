package org.asaman.formats.buildrecord;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BuildRecordV1ConverterTest {
  private static Path sampleRecordFile(String release) {
    return Path.of("src/test/released", release, "wheels/tiny-1.0-py3-none-any.whl.build.json");
  }

  @Test
  void convertsV1RecordToEquivalentV2Record() {
    BuildRecord v1Record = BuildRecord.read(sampleRecordFile("91e5e65"));
    BuildRecord v2Record = BuildRecord.read(sampleRecordFile("221d1b6"));
    assertThat(v1Record.inputs()).isEqualTo(v2Record.inputs());
    assertThat(v1Record.wheel()).isEqualTo(v2Record.wheel());
  }

  @Test
  void preservesNativeBuildDetailsWhenReadingOldFormat(@TempDir Path folder) throws IOException {
    String nativeFields =
        """
        {"network": true, "toolchain": ["packages: gcc 12", "packages: gcc-doc "],
         "root": {"digest": "ab/1", "packages": ["gcc 12"]},
         "crates": {"locked": ["libc 1.0.0 sha256:ab"], "made-locks": {"Cargo.lock": "text"}},
         "repair": {"strip": true, "built": "a.whl", "action": "ab/1", "stripped": ["a.so"],
          "tools": [{"name": "b", "version": "1", "installed": "b.whl", "sha256": "ab"}],
          "grafted": [{"file": "c.so", "sonames": [], "path": "/c.so", "sha256": "ab", "package":
           {"type": "deb", "distribution": "debian", "name": "libffi8", "version": "3"}}]},
        """;
    String text = nativeFields + Files.readString(sampleRecordFile("91e5e65")).substring(1);
    BuildRecord record = BuildRecord.read(Files.writeString(folder.resolve("record"), text));

    BuildRecord.Inputs inputs = record.inputs();
    assertThat(inputs.network()).isTrue();
    assertThat(inputs.toolchain()).containsExactly("packages: gcc 12");
    assertThat(inputs.root().orElseThrow().digest()).isEqualTo("ab/1");
    assertThat(inputs.crates()).containsExactly("libc 1.0.0 sha256:ab");
    assertThat(inputs.cargoLocks()).containsEntry("Cargo.lock", "text");
    BuildRecord.Repair repair = inputs.repair().orElseThrow();
    assertThat(repair.tools().getFirst().filename()).isEqualTo("b.whl");
    assertThat(repair.grafted().getFirst().owner().orElseThrow().name()).isEqualTo("libffi8");
    assertThat(record.run().stripped()).containsExactly("a.so");
  }
}
