package org.asaman.formats.wheel;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import org.asaman.formats.archive.ZipMember;
import org.asaman.formats.digest.Digest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class MachineCodeTest {
  @Test
  void hasFiveDefinitionsByName() {
    List<String> paths =
        List.of("a.so", "a.so.1", "a.so.1a", "a.SO", "a.dll", "a.dll.1", "a.a", "a.exe");
    assertThat(paths).filteredOn(MachineCode::isExtensionModule).containsExactly("a.so");
    assertThat(paths)
        .filteredOn(MachineCode::hasLibraryName)
        .containsExactly("a.so", "a.so.1", "a.dll", "a.dll.1");
    assertThat(paths)
        .filteredOn(MachineCode::hasUnversionedLibraryName)
        .containsExactly("a.so", "a.dll");
    assertThat(paths)
        .filteredOn(MachineCode::hasSharedOrStaticLibraryName)
        .containsExactly("a.so", "a.so.1", "a.dll", "a.a");
    assertThat(paths)
        .filteredOn(MachineCode::hasLibraryOrProgramName)
        .containsExactly("a.so", "a.dll", "a.exe");
  }

  @ParameterizedTest
  @CsvSource({
    "a.so, '\177ELF', true, true, true",
    "tool, '\177ELF', true, true, true",
    "a.txt, '\177ELF', false, true, true",
    "a.libs/a.py, '\177ELF', false, true, true",
    "a.so, text, false, true, true",
    "a.so.1, text, false, true, false",
    "a.dll, MZ, false, true, true",
    "tool, '\317\372\355\376', true, false, false",
    "a.a, '!<arch>\n', true, false, false",
  })
  void hasThreeDefinitionsByNameAndContent(
      String path,
      String magic,
      boolean hasBinaryNameAndHeader,
      boolean isElfOrLibrary,
      boolean isElfOrUnversionedLibrary)
      throws IOException {
    byte[] content = Arrays.copyOf(magic.getBytes(ISO_8859_1), 64);
    ZipMember entry = new ZipMember(path, false, 3, 0100755, 0, 0, 0, 0, 64, 64, false, 0, 0, 0);
    WheelMember member = WheelMember.read(entry, new ByteArrayInputStream(content));

    assertThat(MachineCode.hasBinaryNameAndHeader(path, _ -> content))
        .isEqualTo(hasBinaryNameAndHeader);
    assertThat(member.isElfOrLibrary()).isEqualTo(isElfOrLibrary);
    assertThat(member.isElfOrUnversionedLibrary()).isEqualTo(isElfOrUnversionedLibrary);
    assertThat(member.digest()).isEqualTo(Digest.of(content));
    assertThat(member.permissions()).isEqualTo(0755);
  }
}
