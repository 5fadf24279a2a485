package org.asaman.build.steps.frontend;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class UnoptimizedBuildDetectorTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          CFLAGS   | -g      | false | gcc -g -fPIC -c a.c -o a.o              | -O3 -fwrapv -DNDEBUG -g
          CFLAGS   | ''      | false | gcc -fPIC -c a.c -o a.o                 | -O3 -fwrapv -DNDEBUG
          CXXFLAGS | -g      | false | g++ -g -c src/a.cpp -o a.o              | -O3 -fwrapv -DNDEBUG -g
          CFLAGS   | -O0 -g  | false | gcc -O3 -O0 -g -c a.c -o a.o            | -O3 -g
          CPPFLAGS | -DX -O0 | false | gcc -O3 -DX -O0 -c a.c -o a.o           | -DX -O3
          FFLAGS   | -O0     | true  | [1/2] Compiling Fortran object a.f90.o  | -O3
          # The project adds a level, or an old setuptools keeps Python's.
          CFLAGS   | -g      | false | gcc -g -c a.c -o a.o -O2                |
          CFLAGS   | -g      | false | gcc -O3 -g -c a.c -o a.o                |
          # The variable is not the cause.
          CXXFLAGS | -g      | false | gcc -O3 -c a.c -o a.o                   |
          CFLAGS   | -g      | false | gcc -g -c a.c -o a.o -O0                |
          CPPFLAGS | -DX     | false | gcc -DX -c a.c -o a.o                   |
          # A test of the compiler, a link, a lower level, Meson and CMake.
          CFLAGS   | -g      | false | gcc -g -c /build/tmp/probe.c -o probe.o |
          CFLAGS   | -g      | false | gcc -shared -g a.o -o a.so              |
          CFLAGS   | -O0 -Os | false | gcc -O0 -Os -c a.c -o a.o               |
          CFLAGS   | -g      | true  | [1/2] Compiling C object a.c.o          |
          CFLAGS   | -O0     | false | [1/2] Building C object a.c.o           |
          """)
  void correctsOnlyAVariableThatTurnedOptimizationOff(
      String name, String value, boolean usesMeson, String log, @Nullable String correction) {
    assertThat(UnoptimizedBuildDetector.findCorrections(Map.of(name, value), usesMeson, () -> log))
        .isEqualTo(correction == null ? Map.of() : Map.of(name, correction));
  }
}
