package org.asaman.proof.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.asaman.proof.model.ArchiveDifference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ElfSectionComparerTest {
  @TempDir Path folder;

  private static List<String> places(List<ArchiveDifference> differences) {
    return differences.stream().map(ArchiveDifference::place).toList();
  }

  private static ArchiveDifference at(List<ArchiveDifference> differences, String place) {
    return differences.stream().filter(d -> d.place().equals(place)).findFirst().orElseThrow();
  }

  @Test
  void readsTheSeedsOfTheFuzzer() throws Exception {
    assertThat(ElfFuzzSeedGenerator.compile(folder))
        .hasSize(3)
        .allSatisfy(
            seed -> assertThat(ElfSectionReader.sections(seed)).containsKeys(".text", ".rodata"));
  }

  @Test
  void showsTheBuildPathOfDebugInformationBeforeTheBuildIdThatFollowsFromIt() throws Exception {
    Path one = folder.resolve("one");
    Path two = folder.resolve("two");
    List<ArchiveDifference> found =
        ElfSectionComparer.compare(
            "x.so",
            CompiledFileFixture.library(one, "text"),
            CompiledFileFixture.library(two, "text"));
    assertThat(found.getFirst().place()).startsWith("section .debug_");
    assertThat(found.getFirst().left()).contains(one.toString());
    assertThat(found.getFirst().right()).contains(two.toString());
    ArchiveDifference id = at(found, "section .note.gnu.build-id");
    assertThat(id.left()).matches("[0-9a-f]{40}").isNotEqualTo(id.right());
    assertThat(places(found).getLast()).isEqualTo("section .note.gnu.build-id");
    assertThat(places(found)).doesNotContain("section .text", "section .rodata");
  }

  @Test
  void showsTheFirstTextThatDiffersInConstants() throws Exception {
    List<ArchiveDifference> found =
        ElfSectionComparer.compare(
            "x.so",
            CompiledFileFixture.library(folder, "built on Monday"),
            CompiledFileFixture.library(folder, "built on Sunday"));
    ArchiveDifference constants = at(found, "section .rodata");
    assertThat(constants.left()).isEqualTo("built on Monday");
    assertThat(constants.right()).isEqualTo("built on Sunday");
    assertThat(constants.kind()).isEqualTo(ArchiveDifference.Kind.ELF);
  }

  @Test
  void looksIntoDebugSectionsThatArePacked() throws Exception {
    Path one = folder.resolve("one");
    List<ArchiveDifference> found =
        ElfSectionComparer.compare(
            "x.so",
            CompiledFileFixture.library(one, "text", "-gz=zlib"),
            CompiledFileFixture.library(folder.resolve("two"), "text", "-gz=zlib"));
    assertThat(found)
        .anyMatch(
            d -> d.place().startsWith("section .debug_") && d.left().contains(one.toString()));
  }

  @Test
  void tellsASectionThatOnlyOneSideHas() throws Exception {
    byte[] full = CompiledFileFixture.library(folder, "text");
    byte[] bare = CompiledFileFixture.library(folder, "text", "-s");
    ArchiveDifference table = at(ElfSectionComparer.compare("x.so", full, bare), "section .symtab");
    assertThat(table.left()).contains("bytes");
    assertThat(table.right()).isEmpty();
  }

  @Test
  void readsNarrowFilesOfTheOtherByteOrder() throws Exception {
    List<ArchiveDifference> found =
        ElfSectionComparer.compare("x.so", narrowBig("GCC: 1.0"), narrowBig("GCC: 2.0"));
    assertThat(found).hasSize(1);
    assertThat(found.getFirst().place()).isEqualTo("section .comment");
    assertThat(found.getFirst().right()).isEqualTo("GCC: 2.0");
  }

  /// A 32-bit big-endian file of three sections: none, `.comment` and the names.
  private static byte[] narrowBig(String comment) {
    byte[] names = "\0.comment\0.shstrtab\0".getBytes(StandardCharsets.US_ASCII);
    byte[] text = comment.getBytes(StandardCharsets.US_ASCII);
    int namesAt = 52 + text.length;
    int tableAt = namesAt + names.length;
    ByteBuffer out = ByteBuffer.allocate(tableAt + 3 * 40).order(ByteOrder.BIG_ENDIAN);
    out.put(new byte[] {0x7f, 'E', 'L', 'F', 1, 2, 1});
    out.putShort(16, (short) 3).putShort(18, (short) 8).putInt(20, 1).putInt(32, tableAt);
    out.putShort(46, (short) 40).putShort(48, (short) 3).putShort(50, (short) 2);
    out.position(52).put(text).put(names);
    out.putInt(tableAt + 40, 1).putInt(tableAt + 44, 1);
    out.putInt(tableAt + 56, 52).putInt(tableAt + 60, text.length);
    out.putInt(tableAt + 80, 10).putInt(tableAt + 84, 3);
    out.putInt(tableAt + 96, namesAt).putInt(tableAt + 100, names.length);
    return out.array();
  }

  @Test
  void refusesWhatIsNoElfFileOrHasNoSections() {
    assertThatThrownBy(
            () -> ElfSectionReader.sections("\u007fELF".getBytes(StandardCharsets.US_ASCII)))
        .isInstanceOf(IOException.class);
    assertThatThrownBy(() -> ElfSectionReader.sections(new byte[100]))
        .isInstanceOf(IOException.class);
    byte[] none = narrowBig("x");
    ByteBuffer.wrap(none).putInt(32, 0);
    assertThatThrownBy(() -> ElfSectionReader.sections(none)).isInstanceOf(IOException.class);
  }

  @Test
  void neitherThrowsNorHangsWhateverTheBytesAre() throws Exception {
    byte[] right = CompiledFileFixture.library(folder, "text");
    CompiledFileFixture.spoil(
        right, 4711, 3000, spoiled -> ElfSectionComparer.compare("x.so", spoiled, right));
    byte[] narrow = narrowBig("comment");
    CompiledFileFixture.spoil(
        narrow, 4712, 5000, spoiled -> ElfSectionComparer.compare("x.so", narrow, spoiled));
  }
}
