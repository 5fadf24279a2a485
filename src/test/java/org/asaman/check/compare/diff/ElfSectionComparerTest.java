package org.asaman.check.compare.diff;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.asaman.formats.wheel.ElfSectionReader;
import org.asaman.gate.facts.ArchiveDifference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ElfSectionComparerTest {
  @TempDir Path tempDir;

  private static List<String> listLocations(List<ArchiveDifference> differences) {
    return differences.stream().map(ArchiveDifference::place).toList();
  }

  private static ArchiveDifference findDifferenceAt(
      List<ArchiveDifference> differences, String location) {
    return differences.stream()
        .filter(difference -> difference.place().equals(location))
        .findFirst()
        .orElseThrow();
  }

  @Test
  void readsSectionsOfDebugAndStrippedLibraries() throws Exception {
    assertThat(ElfFuzzSeedGenerator.compileSeeds(tempDir))
        .hasSize(3)
        .allSatisfy(seed ->
            assertThat(ElfSectionReader.readSections(seed)).containsKeys(".text", ".rodata"));
  }

  @Test
  void reportsDifferentBuildDirectoryInDebugInfo() throws Exception {
    Path leftDirectory = tempDir.resolve("one");
    Path rightDirectory = tempDir.resolve("two");
    List<ArchiveDifference> differences =
        ElfSectionComparer.compare(
            "x.so",
            CompiledFileFixture.compileLibraryWithString(leftDirectory, "text"),
            CompiledFileFixture.compileLibraryWithString(rightDirectory, "text"));
    assertThat(differences.getFirst().place()).startsWith("section .debug_");
    assertThat(differences.getFirst().left()).contains(leftDirectory.toString());
    assertThat(differences.getFirst().right()).contains(rightDirectory.toString());
    ArchiveDifference buildIdDifference =
        findDifferenceAt(differences, "section .note.gnu.build-id");
    assertThat(buildIdDifference.left())
        .matches("[0-9a-f]{40}")
        .isNotEqualTo(buildIdDifference.right());
    assertThat(listLocations(differences).getLast()).isEqualTo("section .note.gnu.build-id");
    assertThat(listLocations(differences)).doesNotContain("section .text", "section .rodata");
  }

  @Test
  void showsDifferingStringInRodataSection() throws Exception {
    List<ArchiveDifference> differences =
        ElfSectionComparer.compare(
            "x.so",
            CompiledFileFixture.compileLibraryWithString(tempDir, "built on Monday"),
            CompiledFileFixture.compileLibraryWithString(tempDir, "built on Sunday"));
    ArchiveDifference rodataDifference = findDifferenceAt(differences, "section .rodata");
    assertThat(rodataDifference.left()).isEqualTo("built on Monday");
    assertThat(rodataDifference.right()).isEqualTo("built on Sunday");
    assertThat(rodataDifference.kind()).isEqualTo(ArchiveDifference.Kind.ELF);
  }

  @Test
  void findsDifferencesInCompressedDebugSections() throws Exception {
    Path leftDirectory = tempDir.resolve("one");
    List<ArchiveDifference> differences =
        ElfSectionComparer.compare(
            "x.so",
            CompiledFileFixture.compileLibraryWithString(leftDirectory, "text", "-gz=zlib"),
            CompiledFileFixture.compileLibraryWithString(
                tempDir.resolve("two"), "text", "-gz=zlib"));
    assertThat(differences)
        .anyMatch(difference ->
            difference.place().startsWith("section .debug_")
                && difference.left().contains(leftDirectory.toString()));
  }

  @Test
  void reportsElfSectionPresentInOnlyOneFile() throws Exception {
    byte[] unstrippedLibrary = CompiledFileFixture.compileLibraryWithString(tempDir, "text");
    byte[] strippedLibrary = CompiledFileFixture.compileLibraryWithString(tempDir, "text", "-s");
    ArchiveDifference symtabDifference =
        findDifferenceAt(
            ElfSectionComparer.compare("x.so", unstrippedLibrary, strippedLibrary),
            "section .symtab");
    assertThat(symtabDifference.left()).contains("bytes");
    assertThat(symtabDifference.right()).isEmpty();
  }

  @Test
  void compares32BitBigEndianElfFiles() throws Exception {
    List<ArchiveDifference> differences =
        ElfSectionComparer.compare(
            "x.so", createBigEndianElf32("GCC: 1.0"), createBigEndianElf32("GCC: 2.0"));
    assertThat(differences).hasSize(1);
    assertThat(differences.getFirst().place()).isEqualTo("section .comment");
    assertThat(differences.getFirst().right()).isEqualTo("GCC: 2.0");
  }

  /// Creates a 32-bit big-endian ELF file with three sections: the null section, `.comment` and
  /// `.shstrtab`.
  private static byte[] createBigEndianElf32(String comment) {
    byte[] sectionNames = "\0.comment\0.shstrtab\0".getBytes(StandardCharsets.US_ASCII);
    byte[] text = comment.getBytes(StandardCharsets.US_ASCII);
    int namesOffset = 52 + text.length;
    int sectionTableOffset = namesOffset + sectionNames.length;
    ByteBuffer out = ByteBuffer.allocate(sectionTableOffset + 3 * 40).order(ByteOrder.BIG_ENDIAN);
    out.put(new byte[] {0x7f, 'E', 'L', 'F', 1, 2, 1});
    out.putShort(16, (short) 3)
        .putShort(18, (short) 8)
        .putInt(20, 1)
        .putInt(32, sectionTableOffset);
    out.putShort(46, (short) 40).putShort(48, (short) 3).putShort(50, (short) 2);
    out.position(52).put(text).put(sectionNames);
    out.putInt(sectionTableOffset + 40, 1).putInt(sectionTableOffset + 44, 1);
    out.putInt(sectionTableOffset + 56, 52).putInt(sectionTableOffset + 60, text.length);
    out.putInt(sectionTableOffset + 80, 10).putInt(sectionTableOffset + 84, 3);
    out.putInt(sectionTableOffset + 96, namesOffset)
        .putInt(sectionTableOffset + 100, sectionNames.length);
    return out.array();
  }

  @Test
  void rejectsNonElfFileAndElfFileWithoutSections() {
    assertThatThrownBy(
            () -> ElfSectionReader.readSections("\u007fELF".getBytes(StandardCharsets.US_ASCII)))
        .isInstanceOf(IOException.class);
    assertThatThrownBy(() -> ElfSectionReader.readSections(new byte[100]))
        .isInstanceOf(IOException.class);
    byte[] elfWithoutSections = createBigEndianElf32("x");
    ByteBuffer.wrap(elfWithoutSections).putInt(32, 0);
    assertThatThrownBy(() -> ElfSectionReader.readSections(elfWithoutSections))
        .isInstanceOf(IOException.class);
  }

  @Test
  void doesNotCrashOrHangOnCorruptedElfFiles() throws Exception {
    byte[] right = CompiledFileFixture.compileLibraryWithString(tempDir, "text");
    CompiledFileFixture.fuzzParser(
        right,
        4711,
        3000,
        corruptedBytes -> ElfSectionComparer.compare("x.so", corruptedBytes, right));
    byte[] elf32 = createBigEndianElf32("comment");
    CompiledFileFixture.fuzzParser(
        elf32,
        4712,
        5000,
        corruptedBytes -> ElfSectionComparer.compare("x.so", elf32, corruptedBytes));
  }
}
