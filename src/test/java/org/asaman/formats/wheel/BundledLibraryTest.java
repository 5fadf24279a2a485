package org.asaman.formats.wheel;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class BundledLibraryTest {
  @ParameterizedTest
  @CsvSource({
    "libbz2-a273e504.so.1.0.6, libbz2, libbz2.so.1.0.6",
    "libcrypto-bdaed0ea.so.1.1.1k, libcrypto, libcrypto.so.1.1.1k",
    "libpq-d97d8807.so.private13-5.13, libpq, libpq.so.private13-5.13",
    "liblber-2-e320a0d9.4.so.2.10.7, liblber-2, liblber-2.4.so.2.10.7",
    "libopenblas64_p-r0-0cf96a72.3.23.dev.so, libopenblas64_p-r0, libopenblas64_p-r0.3.23.dev.so",
    "libgfortran-040039e1-0352e75f.so.5.0.0, libgfortran, libgfortran.so.5.0.0"
  })
  void parsesAuditwheelFileNames(String name, String stem, String originalName) {
    assertThat(BundledLibrary.fromPath("a.b.libs/" + name))
        .contains(new BundledLibrary("a.b", stem));
    assertThat(BundledLibrary.originalName(name)).isEqualTo(originalName);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "demo.libs/libz.so.1",
        "${PLATFORM}.libs/libz-a273e504.so.1",
        "demo.libs/$LIB-a273e504.so.1",
        "demo.libs/libz-a273e504.so.py",
        "demo.libs/libz-a273e504.so.1.pth",
        "demo.libs/more/libz-a273e504.so",
        "demo/demo.libs/libz-a273e504.so",
        "demo/libz-a273e504.so"
      })
  void ignoresPathsThatAreNotBundledLibraries(String path) {
    assertThat(BundledLibrary.fromPath(path)).isEmpty();
  }
}
