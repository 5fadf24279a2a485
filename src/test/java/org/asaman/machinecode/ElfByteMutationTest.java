package org.asaman.machinecode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import com.github.icedland.iced.x86.Mnemonic;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.asaman.gate.facts.ElfComparisonSide;
import org.asaman.machinecode.ElfMemoryImage.Segment;
import org.asaman.testing.RandomSeed;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests that the ELF equivalence prover detects random single-byte changes to a library. For a
/// longer run on your own files, pass `-Dcases=10000 -Dpublished=FILE -Drebuilt=FILE`.
final class ElfByteMutationTest {
  private static final long SEED = RandomSeed.VALUE;
  private static final int CASE_COUNT = Integer.getInteger("cases", 600);

  @TempDir Path tempDir;

  @Test
  void detectsRandomByteChangesThatCouldAffectBehavior() throws Exception {
    boolean hasCustomFiles = System.getProperty("published") != null;
    byte[] publishedElf =
        hasCustomFiles
            ? Files.readAllBytes(Path.of(System.getProperty("published")))
            : ElfLibraryPairFixture.compileAsPublished(tempDir, ElfLibraryPairFixture.C_SOURCE);
    byte[] rebuiltElf =
        hasCustomFiles
            ? Files.readAllBytes(Path.of(System.getProperty("rebuilt")))
            : ElfLibraryPairFixture.compileAsRebuilt(tempDir, ElfLibraryPairFixture.C_SOURCE);
    assertThat(ElfEquivalenceProver.compare(publishedElf, rebuiltElf).cause()).isNull();
    var image = new ElfMemoryImage(publishedElf, ElfComparisonSide.PUBLISHED);
    var sections = ElfSectionsAndSymbols.read(image);
    var mappedOffsets = new BitSet();
    image.loadSegments.forEach(segment ->
        mappedOffsets.set(
            (int) segment.fileOffset(), (int) (segment.fileOffset() + segment.fileSize())));
    int[] offsets = mappedOffsets.stream().toArray();
    var random = new Random(SEED);
    Map<String, Integer> undetectedCountByField = new TreeMap<>();
    for (int i = 0; i < CASE_COUNT; i++) {
      int offset = offsets[random.nextInt(offsets.length)];
      byte[] mutatedElf = publishedElf.clone();
      mutatedElf[offset] ^=
          (byte) (random.nextBoolean() ? 1 << random.nextInt(8) : random.nextInt(1, 256));
      if (ElfEquivalenceProver.compare(mutatedElf, rebuiltElf).isProven()) {
        String field = describeMutatedField(image, sections, offset, mutatedElf[offset] & 255);
        boolean hasSameDisassembly =
            field.startsWith(".text+") && disassemble(publishedElf).equals(disassemble(mutatedElf));
        undetectedCountByField.merge(
            hasSameDisassembly ? "encoding of an instruction" : field, 1, Integer::sum);
      }
    }
    if (hasCustomFiles) {
      System.out.println(undetectedCountByField);
    }
    String manual = Files.readString(Path.of("bench/machine-code.md"));
    assertThat(
            undetectedCountByField.keySet().stream()
                .filter(field -> !manual.contains("\n| " + field + " |")))
        .as("seed %d", SEED)
        .isEmpty();
  }

  @Test
  void doesNotThrowWhenEitherElfFileIsCorrupted() {
    var random = new Random(SEED);
    for (int i = 0; i < CASE_COUNT; i++) {
      byte[] changes = new byte[4 * random.nextInt(1, 12)];
      random.nextBytes(changes);
      assertThatCode(() -> ElfEquivalenceFuzzTarget.read(changes))
          .as("seed %d, case %d", SEED, i)
          .doesNotThrowAnyException();
    }
  }

  private static String disassemble(byte[] file) {
    var textSection = ElfLibraryPairFixture.findSection(file, ".text");
    return RebuiltX86FunctionLayout.decodeInstructions(
            new ElfMemoryImage(file, ElfComparisonSide.PUBLISHED),
            textSection.start(),
            textSection.size())
        .toString();
  }

  /// Returns true if the byte at `offset` is outside all code sections, or is part of a `nop` or
  /// `int3` instruction.
  private static boolean isPadding(
      ElfMemoryImage image, ElfSectionsAndSymbols sections, int offset) {
    for (var section : sections.headers()) {
      if (section.isExecutable() && offset >= section.start() && offset < section.end()) {
        var decoder =
            RebuiltX86FunctionLayout.createDecoder(image, section.start(), section.size());
        var instruction = decoder.decode();
        while (decoder.getIP() <= offset) {
          decoder.decode(instruction);
        }
        return instruction.getMnemonic() == Mnemonic.NOP
            || instruction.getMnemonic() == Mnemonic.INT3;
      }
    }
    return true;
  }

  /// Describes the ELF field that contains the byte at `offset`. If the comparison ignores that
  /// field on purpose, returns the field's name in `bench/machine-code.md`, such as `build ID`.
  /// Otherwise returns the byte's location and its new `value`.
  private static String describeMutatedField(
      ElfMemoryImage image, ElfSectionsAndSymbols sections, int offset, int value) {
    if (offset == 7 && (value == 0 || value == 3)) {
      return "OS ABI";
    }
    if (offset >= 24 && offset < 32) {
      return "entry point";
    }
    if ((offset >= 40 && offset < 48) || (offset >= 58 && offset < 64)) {
      return "place of the section headers";
    }
    if (offset >= 64 && offset < 64 + 56 * image.segments.size()) {
      Segment segment = image.segments.get((offset - 64) / 56);
      int wordIndex = (offset - 64) % 56 / 8;
      if (wordIndex == 6 && segment.type() != ElfMemoryImage.PT_TLS) {
        return "alignment of a segment";
      }
      if ((wordIndex == 4 || wordIndex == 5)
          && segment.type() == ElfMemoryImage.PT_LOAD
          && (segment.flags() & ElfMemoryImage.WRITE) != 0) {
        return "size of a segment";
      }
    }
    Set<Integer> padding = Set.of(0, 0x66, 0x90, 0xcc, 0x2e, 0x40, 0x44, 0x80, 0x84);
    if (image.isMapped(offset, 1, ElfMemoryImage.EXECUTE)
        && padding.contains(value)
        && isPadding(image, sections, offset)
        && sections.symbols().stream()
            .noneMatch(
                symbol -> offset >= symbol.start() && offset < symbol.start() + symbol.size())) {
      return "kind of padding";
    }
    for (var section : sections.headers()) {
      long offsetInSection = offset - section.fileOffset();
      if (section.isMapped()
          && section.type() != ElfSectionsAndSymbols.SHT_NOBITS
          && offsetInSection >= 0
          && offsetInSection < section.size()) {
        return switch (section.name()) {
          case String name when name.equals(".note.gnu.build-id") && offsetInSection >= 16 ->
              "build ID";
          case String name when name.equals(".dynsym") && offsetInSection % 24 / 2 == 3 ->
              "section number of an export";
          case String name
              when name.equals(".gnu.version")
                  && value <= 1
                  && image.readAtOffset(offset, 1) <= 1 ->
              "mark of an import without a version";
          case String name when name.equals(".gnu.hash") && offsetInSection == 12 ->
              "layout of the loader's tables";
          case String name
              when (name.equals(".dynamic")
                      && image.readAtOffset(offset - offsetInSection % 16, 8) == 1
                      && offsetInSection % 16 >= 8)
                  || (name.equals(".gnu.version_r") && offsetInSection % 16 / 4 == 1) ->
              "parts of glibc";
          case String name -> "%s+%x = %x".formatted(name, offsetInSection, value);
        };
      }
    }
    return "%x = %x".formatted(offset, value);
  }
}
