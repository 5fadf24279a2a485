package org.asaman.proof.machine;

import static org.asaman.proof.machine.ElfEquivalenceResult.Cause.MALFORMED;
import static org.asaman.proof.machine.ElfEquivalenceResult.Cause.REBUILT_WITHOUT_STRUCTURE;
import static org.asaman.proof.machine.ElfEquivalenceResult.Cause.UNSUPPORTED;
import static org.asaman.proof.machine.ElfProofFailedException.require;

import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Cuts the rebuilt file into blocks that may move: functions, and whole sections of data.
///
/// Data is never cut into objects. A pointer to the end of one object is also a pointer to the
/// next, so moving them apart could change what the code does.
final class ElfFunctionAndDataBlocks {
  record Block(String name, long start, long size, long align, boolean code) {
    long end() {
      return start + size;
    }

    /// Whether it is the rarely run part of a function, which GCC puts elsewhere.
    boolean isCold() {
      return name.matches(".*\\.cold(\\.\\d+)?");
    }
  }

  /// An address that the linker filled in.
  record Link(boolean relative, boolean direct, ElfSectionsAndSymbols.Label target) {}

  private static final Set<String> TABLES =
      Set.of(
          ".hash",
          ".gnu.hash",
          ".dynsym",
          ".dynstr",
          ".gnu.version",
          ".gnu.version_r",
          ".rela.dyn",
          ".rela.plt",
          ".dynamic",
          ".eh_frame",
          ".eh_frame_hdr",
          ".relro_padding");

  final NavigableMap<Long, Block> functions = new TreeMap<>();
  final NavigableMap<Long, Block> data = new TreeMap<>();
  final NavigableMap<Long, Link> links = new TreeMap<>();

  /// Data whose end has a symbol, such as `__stop_hooks`. The next section can start there too.
  final Map<Long, Block> namedEnds = new HashMap<>();

  final ElfSectionsAndSymbols sections;
  private final Map<Integer, Block> dataOfSection = new HashMap<>();
  private final BitSet stubs = new BitSet();
  private final BitSet slots = new BitSet();
  private final BitSet code = new BitSet();
  private final BitSet skipped = new BitSet();
  private final ElfSharedLibrary library;
  private final ElfMemoryImage image;

  ElfFunctionAndDataBlocks(ElfSharedLibrary library) {
    this.library = library;
    image = library.image();
    sections = ElfSectionsAndSymbols.read(image);
    var headers = sections.headers();
    require(headers.size() <= 1000, UNSUPPORTED, "more than 1,000 sections");
    for (var header : headers) {
      if (header.type() == ElfSectionsAndSymbols.RELOCATIONS
          && !header.mapped()
          && header.info() < headers.size()) {
        var target = headers.get((int) header.info());
        if (target.mapped() && !TABLES.contains(target.name())) {
          readLinks(header);
        }
      }
    }
    require(!sections.labels().isEmpty(), REBUILT_WITHOUT_STRUCTURE, "");
    for (int i = 0; i < headers.size(); i++) {
      var header = headers.get(i);
      if (!header.mapped()
          || header.type() == ElfSectionsAndSymbols.NOTES
          || TABLES.contains(header.name())) {
        continue;
      }
      require(
          image.has(
              header.start(),
              header.size(),
              header.code() ? ElfMemoryImage.EXECUTE : ElfMemoryImage.READ),
          MALFORMED,
          header.name());
      switch (header.name()) {
        case ".plt", ".plt.got", ".plt.sec" -> stubs.set((int) header.start(), (int) header.end());
        case ".got", ".got.plt" -> slots.set((int) header.start(), (int) header.end());
        default -> {
          if (header.code()) {
            cutCode(header, i);
          } else {
            addData(header, i);
          }
        }
      }
    }
  }

  private void readLinks(ElfSectionsAndSymbols.Header table) {
    for (long at = table.offset(); at < table.offset() + table.size(); at += 24) {
      int type = (int) image.raw(at + 8, 4);
      long symbol = image.raw(at + 12, 4);
      require(symbol < sections.labels().size(), REBUILT_WITHOUT_STRUCTURE, "");
      switch (type) {
        // Nothing, or an offset in thread-local storage, which must stay the same.
        case 0, 17, 21 -> {}
        // A pointer, or 32 bits relative to the place: direct, or through the PLT or the GOT.
        case 1, 2, 4, 9, 19, 20, 22, 41, 42 ->
            links.put(
                image.raw(at, 8),
                new Link(type != 1, type <= 2, sections.labels().get((int) symbol)));
        default -> throw new ElfProofFailedException(UNSUPPORTED, "relocation of type " + type);
      }
    }
  }

  private void cutCode(ElfSectionsAndSymbols.Header header, int index) {
    code.set((int) header.start(), (int) header.end());
    long at = header.start();
    for (var label :
        sections.labels().stream()
            .filter(label -> label.section() == index && label.function() && label.size() > 0)
            .sorted(Comparator.comparingLong(ElfSectionsAndSymbols.Label::start))
            .toList()) {
      require(
          label.start() >= header.start() && label.size() <= header.end() - label.start(),
          MALFORMED,
          label.name());
      if (label.start() >= at && !image.explained.get((int) label.start())) {
        addUnnamed(header, at, label.start());
        addFunction(label.name(), header, label.start(), label.size());
        at = label.start() + label.size();
      }
    }
    addUnnamed(header, at, header.end());
  }

  private void addUnnamed(ElfSectionsAndSymbols.Header header, long from, long to) {
    BitSet known = image.explained.get((int) from, (int) to);
    for (int at = known.nextClearBit(0); from + at < to; ) {
      int next = known.nextSetBit(at);
      int end = next < 0 ? (int) (to - from) : next;
      if (ElfPaddingValidator.skip(image, from + at, from + end) < from + end) {
        addFunction(
            header.name() + "+0x" + Long.toHexString(from + at - header.start()),
            header,
            from + at,
            end - at);
      }
      at = known.nextClearBit(end);
    }
  }

  private void addFunction(
      String name, ElfSectionsAndSymbols.Header header, long start, long size) {
    functions.put(start, new Block(name, start, size, Math.min(16, header.align()), true));
  }

  private void addData(ElfSectionsAndSymbols.Header header, int index) {
    // Start-up code keeps its handle and its flag at the start of a section.
    long start = image.explained.nextClearBit((int) header.start());
    if (library.startUp().roles.containsKey(header.start())) {
      long after = start;
      long first =
          sections.labels().stream()
              .filter(label -> label.section() == index && label.start() >= after)
              .mapToLong(ElfSectionsAndSymbols.Label::start)
              .min()
              .orElse(after);
      if (first - after < Math.min(header.align(), ElfMemoryImage.PAGE)
          && first <= header.end()
          && blank(after, first)) {
        skipped.set((int) after, (int) first);
        start = first;
      }
    }
    if (start < header.end()) {
      var block = new Block(header.name(), start, header.end() - start, header.align(), false);
      data.put(start, block);
      dataOfSection.put(index, block);
      if (sections.labels().stream()
          .anyMatch(label -> label.section() == index && label.start() == block.end())) {
        namedEnds.put(block.end(), block);
      }
    }
  }

  boolean blank(long from, long to) {
    for (long at = from; at < to; at++) {
      if (image.read(at, 1) != 0) {
        return false;
      }
    }
    return !library.relocations().touches(from, to - from);
  }

  /// Whether the address is in the gap after the start-up code's data, which no block covers.
  boolean isSkipped(long address) {
    return in(skipped, address);
  }

  /// Whether the linker filled in a distance there.
  boolean isDistance(long address) {
    Link link = links.get(address);
    return link != null && link.relative;
  }

  boolean isStub(long address) {
    return in(stubs, address);
  }

  boolean isSlot(long address) {
    return in(slots, address);
  }

  private static boolean in(BitSet set, long address) {
    return address >= 0 && address < set.length() && set.get((int) address);
  }

  /// The data that a link names. The address itself can lie outside, as in `array - 1`.
  @Nullable Block namedData(@Nullable Link link) {
    return link == null || !link.direct || link.target.name().equals("__dso_handle")
        ? null
        : dataOfSection.get(link.target.section());
  }

  /// The block that holds the address or ends at it.
  @Nullable Block blockAt(long address) {
    var entry = data.floorEntry(address);
    if (entry == null || address > entry.getValue().end() || in(code, address)) {
      entry = functions.floorEntry(address);
    }
    return entry != null && address <= entry.getValue().end() ? entry.getValue() : null;
  }
}
