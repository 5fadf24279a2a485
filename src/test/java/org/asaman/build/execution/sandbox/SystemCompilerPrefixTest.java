package org.asaman.build.execution.sandbox;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SystemCompilerPrefixTest {
  @TempDir Path folder;

  @Test
  void findsGccBehindAScriptThatStartsItFromAnotherFolder() throws IOException {
    // GCC derives its installation from the path of its driver, and from the folder `lib/gcc`.
    Path prefix = folder.toRealPath().resolve("my gcc");
    Path driver = Files.createDirectories(prefix.resolve("bin")).resolve("gcc");
    Files.copy(Path.of("/usr/bin/gcc"), driver);
    Files.createSymbolicLink(prefix.resolve("lib"), Path.of("/usr/lib"));
    Path script =
        Files.writeString(folder.resolve("cc"), "#!/bin/sh\nexec '" + driver + "' \"$@\"");
    assertThat(script.toFile().setExecutable(true)).isTrue();

    assertThat(SystemToolchain.findCompilerPrefix(Map.of("PATH", folder.toString())))
        .contains(prefix);
  }

  @Test
  void findsNothingWithoutACompiler() {
    assertThat(SystemToolchain.findCompilerPrefix(Map.of("PATH", folder.toString()))).isEmpty();
  }
}
