package org.asaman.build.steps.frontend;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class MarchNativeDetectorTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "x86_64-linux-gnu-gcc -Wall -fPIC -march=native -c a.c -o a.o",
        "/usr/bin/c++ -Da -mtune=native -O3 -o x.o -c x.cpp",
        "[1/2] cc -Iinclude -mcpu=native -MD -o a.o -c ../a.c",
        "     Running `rustc --crate-name x --edition=2021 -C target-cpu=native src/lib.rs`"
      })
  void detectsNativeFlagInCompilerCommand(String logLine) {
    assertThat(MarchNativeDetector.findWarning("a\n" + logLine + "\nb", Map.of()))
        .hasValueSatisfying(
            warning -> assertThat(warning.recordedText()).contains("native", "processor"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "checking whether gcc accepts -march=native... no",
        "Compiler for C supports arguments -march=native: YES",
        "gcc -mavx2 -march=haswell -c a.c -o a.o",
        "gcc -DX=-march=natively -c a.c -o a.o",
        "use CFLAGS=-march=native to make it faster"
      })
  void ignoresLogLinesThatDoNotCompileWithMarchNative(String logLine) {
    assertThat(MarchNativeDetector.findWarning(logLine, Map.of())).isEmpty();
  }

  @Test
  void warnsIfCflagsContainsMarchNative() {
    assertThat(MarchNativeDetector.findWarning("", Map.of("CFLAGS", "-O3 -march=native")))
        .hasValueSatisfying(
            warning -> assertThat(warning.recordedText()).contains("-march=native in CFLAGS"));
  }

  @Test
  void scansVeryLongLogLineWithoutCrashing() {
    assertThat(MarchNativeDetector.findWarning("gcc -".repeat(4_000_000), Map.of())).isEmpty();
  }
}
