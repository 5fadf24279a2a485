package org.asaman.formats.wheel;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

final class WheelContentsTest {
  @Test
  void findsLibaecInsideLibsz() {
    WheelContents publishedPaths =
        WheelContents.ofPaths(List.of("a.libs/libaec-1a2b3c4d.so.0", "a.libs/libsz-1a2b3c4d.so.2"));
    assertThat(
            publishedPaths.librariesNotIn(
                WheelContents.ofPaths(List.of("a.libs/libsz-0a0b0c0d.so.2"))))
        .isEmpty();
    assertThat(publishedPaths.librariesNotIn(WheelContents.UNKNOWN))
        .containsExactly("libaec", "libsz");
  }

  @Test
  void findsSharedLibrariesMissingFromRebuiltWheel() {
    WheelContents publishedPaths =
        WheelContents.ofPaths(
            Stream.of(
                    "libbrotlidec-1a2b3c4d.so.1",
                    "libpng16-1a2b3c4d.so.16",
                    "libmvec-2-1a2b3c4d.28.so",
                    "libscipy_openblas64_-1a2b3c4d.so",
                    "libldap_r-2-1a2b3c4d.4.so.2")
                .map("a.libs/"::concat)
                .toList());
    assertThat(
            publishedPaths.librariesNotIn(
                WheelContents.ofPaths(
                    List.of(
                        "a/libpng.so",
                        "a.libs/libopenblasp-r0-0a0b0c0d.3.34.so",
                        "a.libs/libldap-0a0b0c0d.so.2"))))
        .containsExactly("libbrotlidec");
    assertThat(publishedPaths.hasLibrary("libopenblas64_p-r0-0a0b0c0d.3.33.so")).isTrue();
  }

  @Test
  void keepsItsJsonFormInTheCache() {
    assertThat(JsonMapper.shared().writeValueAsString(WheelContents.ofPaths(List.of("a.py"))))
        .isEqualTo("{\"size\":0,\"files\":{\"a.py\":{\"size\":0,\"crc\":0}},\"metadata\":null}");
  }

  @Test
  void hasTwoDefinitionsOfAModule() {
    WheelContents wheel =
        WheelContents.ofPaths(
            List.of("x.data/platlib/a.abi3.so", "b.pyd", "c/d.txt", "x.data/e.py"));
    List<String> names = List.of("a", "b", "c", "e", "f");
    assertThat(names).filteredOn(wheel::hasModule).containsExactly("a", "b", "e");
    assertThat(names).filteredOn(wheel::hasModuleOrNamespace).containsExactly("a", "c");
  }

  @Test
  void findsMachineCodeByNamesAlone() {
    assertThat(List.of("a.so", "a.pyd", "libz.so.1", "a.so.txt", "a.dll", "a.dylib", "a.exe"))
        .filteredOn(path -> WheelContents.ofPaths(List.of(path)).hasMachineCode())
        .containsExactly("a.so", "a.pyd", "libz.so.1", "a.so.txt");
  }
}
