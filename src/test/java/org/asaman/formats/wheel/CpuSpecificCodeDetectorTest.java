package org.asaman.formats.wheel;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.asaman.testing.TestPrerequisites;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CpuSpecificCodeDetectorTest {
  @TempDir Path folder;

  /// Compiles a shared library with GCC and debug information, and runs the detector on it.
  private Optional<String> compileAndDetect(String... flags) throws Exception {
    Path source = folder.resolve("a.c");
    Files.writeString(source, "int f(int x) { return x + 1; }\n");
    List<String> command =
        new ArrayList<>(List.of("/usr/bin/gcc", "-g", "-O2", "-fPIC", "-shared"));
    command.addAll(List.of(flags));
    command.addAll(List.of(source.toString(), "-o", folder.resolve("a.so").toString()));
    TestPrerequisites.require(Files.isExecutable(Path.of("/usr/bin/gcc")), "gcc");
    assertThat(new ProcessBuilder(command).inheritIO().start().waitFor()).isZero();
    try (InputStream in = Files.newInputStream(folder.resolve("a.so"))) {
      return CpuSpecificCodeDetector.detect(in);
    }
  }

  @Test
  void detectsMarchNativeAndMtuneNative() throws Exception {
    assertThat(compileAndDetect("-march=native")).isPresent();
    assertThat(compileAndDetect("-mtune=native")).isPresent();
  }

  @Test
  void ignoresCodeCompiledWithoutMarchNative() throws Exception {
    assertThat(compileAndDetect()).isEmpty();
    assertThat(compileAndDetect("-O3")).isEmpty();
    assertThat(compileAndDetect(System.getProperty("os.arch").equals("amd64") ? "-mavx2" : "-O1"))
        .isEmpty();
  }

  @Test
  void detectsMarchOptionOnlyInElfFilesBuiltByGcc() throws IOException {
    String producer = "GNU C17 12 --param=l1-cache-size=48 -march=znver3\0";
    assertThat(detect("\u007fELF" + producer)).contains("-march=znver3");
    assertThat(detect("\u007fELFGGNU GNU " + producer)).contains("-march=znver3");
    assertThat(detect("\u007fELF" + producer.replace("GNU ", ""))).isEmpty();
    assertThat(detect(producer)).isEmpty();
    assertThat(detect("")).isEmpty();
  }

  private static Optional<String> detect(String content) throws IOException {
    return CpuSpecificCodeDetector.detect(
        new ByteArrayInputStream(content.getBytes(StandardCharsets.ISO_8859_1)));
  }
}
