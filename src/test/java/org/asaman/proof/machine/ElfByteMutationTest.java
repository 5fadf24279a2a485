package org.asaman.proof.machine;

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
import org.asaman.proof.machine.ElfMemoryImage.Segment;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Changes single bytes of a proven module. For a longer run on your own pair of files, give
/// `-Dcases=10000 -Dpublished=FILE -Drebuilt=FILE`.
final class ElfByteMutationTest {
  private static final long SEED = Long.getLong("seed", 1);
  private static final int CASES = Integer.getInteger("cases", 600);

  @TempDir Path folder;

  @Test
  void onlyExemptFieldsCanChange() throws Exception {
    boolean given = System.getProperty("published") != null;
    byte[] published =
        given
            ? Files.readAllBytes(Path.of(System.getProperty("published")))
            : ElfLibraryPairFixture.published(folder, ElfLibraryPairFixture.SOURCE);
    byte[] rebuilt =
        given
            ? Files.readAllBytes(Path.of(System.getProperty("rebuilt")))
            : ElfLibraryPairFixture.rebuilt(folder, ElfLibraryPairFixture.SOURCE);
    assertThat(ElfEquivalenceProver.compare(published, rebuilt).cause()).isNull();
    var image = new ElfMemoryImage(published, PublishedOrRebuilt.PUBLISHED);
    var sections = ElfSectionsAndSymbols.read(image);
    var mapped = new BitSet();
    image.loads.forEach(
        load -> mapped.set((int) load.offset(), (int) (load.offset() + load.stored())));
    int[] offsets = mapped.stream().toArray();
    var random = new Random(SEED);
    Map<String, Integer> survivors = new TreeMap<>();
    for (int i = 0; i < CASES; i++) {
      int at = offsets[random.nextInt(offsets.length)];
      byte[] changed = published.clone();
      changed[at] ^=
          (byte) (random.nextBoolean() ? 1 << random.nextInt(8) : random.nextInt(1, 256));
      if (ElfEquivalenceProver.compare(changed, rebuilt).proven()) {
        String field = field(image, sections, at, changed[at] & 255);
        boolean readsTheSame =
            field.startsWith(".text+") && listing(published).equals(listing(changed));
        survivors.merge(readsTheSame ? "encoding of an instruction" : field, 1, Integer::sum);
      }
    }
    if (given) {
      System.out.println(survivors);
    }
    String manual = Files.readString(Path.of("docs/machine-code.md"));
    assertThat(survivors.keySet().stream().filter(field -> !manual.contains("\n| " + field + " |")))
        .as("seed %d", SEED)
        .isEmpty();
  }

  @Test
  void damageToEitherFileEndsInAnAnswer() {
    var random = new Random(SEED);
    for (int i = 0; i < CASES; i++) {
      byte[] changes = new byte[4 * random.nextInt(1, 12)];
      random.nextBytes(changes);
      assertThatCode(() -> ElfEquivalenceFuzzTarget.read(changes))
          .as("seed %d, case %d", SEED, i)
          .doesNotThrowAnyException();
    }
  }

  private static String listing(byte[] file) {
    var text = ElfLibraryPairFixture.section(file, ".text");
    return RebuiltX86FunctionLayout.instructions(
            new ElfMemoryImage(file, PublishedOrRebuilt.PUBLISHED), text.start(), text.size())
        .toString();
  }

  /// Whether the byte lies between sections, or in what the decoder calls `nop` or `int3`.
  private static boolean idle(ElfMemoryImage image, ElfSectionsAndSymbols sections, int at) {
    for (var section : sections.headers()) {
      if (section.code() && at >= section.start() && at < section.end()) {
        var decoder = RebuiltX86FunctionLayout.decoder(image, section.start(), section.size());
        var instruction = decoder.decode();
        while (decoder.getIP() <= at) {
          decoder.decode(instruction);
        }
        return instruction.getMnemonic() == Mnemonic.NOP
            || instruction.getMnemonic() == Mnemonic.INT3;
      }
    }
    return true;
  }

  /// The row of the manual that exempts this change, or else a description of it.
  private static String field(
      ElfMemoryImage image, ElfSectionsAndSymbols sections, int at, int value) {
    if (at == 7 && (value == 0 || value == 3)) {
      return "OS ABI";
    }
    if (at >= 24 && at < 32) {
      return "entry point";
    }
    if ((at >= 40 && at < 48) || (at >= 58 && at < 64)) {
      return "place of the section headers";
    }
    if (at >= 64 && at < 64 + 56 * image.segments.size()) {
      Segment segment = image.segments.get((at - 64) / 56);
      int word = (at - 64) % 56 / 8;
      if (word == 6 && segment.type() != ElfMemoryImage.TLS) {
        return "alignment of a segment";
      }
      if ((word == 4 || word == 5)
          && segment.type() == ElfMemoryImage.LOAD
          && (segment.flags() & ElfMemoryImage.WRITE) != 0) {
        return "size of a segment";
      }
    }
    Set<Integer> padding = Set.of(0, 0x66, 0x90, 0xcc, 0x2e, 0x40, 0x44, 0x80, 0x84);
    if (image.has(at, 1, ElfMemoryImage.EXECUTE)
        && padding.contains(value)
        && idle(image, sections, at)
        && sections.labels().stream()
            .noneMatch(label -> at >= label.start() && at < label.start() + label.size())) {
      return "kind of padding";
    }
    for (var section : sections.headers()) {
      long inside = at - section.offset();
      if (section.mapped()
          && section.type() != ElfSectionsAndSymbols.ZEROS
          && inside >= 0
          && inside < section.size()) {
        return switch (section.name()) {
          case String name when name.equals(".note.gnu.build-id") && inside >= 16 -> "build ID";
          case String name when name.equals(".dynsym") && inside % 24 / 2 == 3 ->
              "section number of an export";
          case String name
              when name.equals(".gnu.version") && value <= 1 && image.raw(at, 1) <= 1 ->
              "mark of an import without a version";
          case String name when name.equals(".gnu.hash") && inside == 12 ->
              "layout of the loader's tables";
          case String name
              when (name.equals(".dynamic")
                      && image.raw(at - inside % 16, 8) == 1
                      && inside % 16 >= 8)
                  || (name.equals(".gnu.version_r") && inside % 16 / 4 == 1) ->
              "parts of glibc";
          case String name -> "%s+%x = %x".formatted(name, inside, value);
        };
      }
    }
    return "%x = %x".formatted(at, value);
  }
}
