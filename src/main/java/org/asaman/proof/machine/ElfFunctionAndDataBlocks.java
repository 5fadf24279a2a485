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
  record Block(String name, long start, long size, long alignment, boolean isCode) {
    long end() {
      return start + size;
    }

    /// Whether it is the rarely run part of a function, which GCC puts elsewhere.
    boolean isCold() {
      return name.matches(".*\\.cold(\\.\\d+)?");
    }
  }

  /// An address that the linker filled in.
  record LinkTimeRelocation(
      boolean isRelative, boolean isDirect, ElfSectionsAndSymbols.SymbolEntry target) {}

  private static final Set<String> METADATA_SECTION_NAMES =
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
  final NavigableMap<Long, Block> dataBlocks = new TreeMap<>();
  final NavigableMap<Long, LinkTimeRelocation> linkTimeRelocations = new TreeMap<>();

  /// Data whose end has a symbol, such as `__stop_hooks`. The next section can start there too.
  final Map<Long, Block> dataBlocksByEndSymbol = new HashMap<>();

  final ElfSectionsAndSymbols sections;
  private final Map<Integer, Block> dataBlocksBySectionIndex = new HashMap<>();
  private final BitSet pltAddresses = new BitSet();
  private final BitSet gotAddresses = new BitSet();
  private final BitSet codeAddresses = new BitSet();
  private final BitSet startupPaddingAddresses = new BitSet();
  private final ElfSharedLibrary library;
  private final ElfMemoryImage image;

  ElfFunctionAndDataBlocks(ElfSharedLibrary library) {
    this.library = library;
    image = library.image();
    sections = ElfSectionsAndSymbols.read(image);
    var headers = sections.headers();
    require(headers.size() <= 1000, UNSUPPORTED, "more than 1,000 sections");
    for (var header : headers) {
      if (header.type() == ElfSectionsAndSymbols.SHT_RELA
          && !header.isMapped()
          && header.info() < headers.size()) {
        var target = headers.get((int) header.info());
        if (target.isMapped() && !METADATA_SECTION_NAMES.contains(target.name())) {
          readLinkTimeRelocations(header);
        }
      }
    }
    require(!sections.symbols().isEmpty(), REBUILT_WITHOUT_STRUCTURE, "");
    for (int i = 0; i < headers.size(); i++) {
      var header = headers.get(i);
      if (!header.isMapped()
          || header.type() == ElfSectionsAndSymbols.SHT_NOTE
          || METADATA_SECTION_NAMES.contains(header.name())) {
        continue;
      }
      require(
          image.isMapped(
              header.start(),
              header.size(),
              header.isExecutable() ? ElfMemoryImage.EXECUTE : ElfMemoryImage.READ),
          MALFORMED,
          header.name());
      switch (header.name()) {
        case ".plt", ".plt.got", ".plt.sec" ->
            pltAddresses.set((int) header.start(), (int) header.end());
        case ".got", ".got.plt" -> gotAddresses.set((int) header.start(), (int) header.end());
        default -> {
          if (header.isExecutable()) {
            splitIntoFunctions(header, i);
          } else {
            addDataBlock(header, i);
          }
        }
      }
    }
  }

  private void readLinkTimeRelocations(ElfSectionsAndSymbols.SectionHeader table) {
    for (long entryOffset = table.fileOffset();
        entryOffset < table.fileOffset() + table.size();
        entryOffset += 24) {
      int type = (int) image.readAtOffset(entryOffset + 8, 4);
      long symbolIndex = image.readAtOffset(entryOffset + 12, 4);
      require(symbolIndex < sections.symbols().size(), REBUILT_WITHOUT_STRUCTURE, "");
      switch (type) {
        // Nothing, or an offset in thread-local storage, which must stay the same.
        case 0, 17, 21 -> {}
        // A pointer, or 32 bits relative to the place: direct, or through the PLT or the GOT.
        case 1, 2, 4, 9, 19, 20, 22, 41, 42 ->
            linkTimeRelocations.put(
                image.readAtOffset(entryOffset, 8),
                new LinkTimeRelocation(
                    type != 1, type <= 2, sections.symbols().get((int) symbolIndex)));
        default -> throw new ElfProofFailedException(UNSUPPORTED, "relocation of type " + type);
      }
    }
  }

  private void splitIntoFunctions(ElfSectionsAndSymbols.SectionHeader header, int sectionIndex) {
    codeAddresses.set((int) header.start(), (int) header.end());
    long nextAddress = header.start();
    for (var symbol :
        sections.symbols().stream()
            .filter(symbol ->
                symbol.sectionIndex() == sectionIndex && symbol.isFunction() && symbol.size() > 0)
            .sorted(Comparator.comparingLong(ElfSectionsAndSymbols.SymbolEntry::start))
            .toList()) {
      require(
          symbol.start() >= header.start() && symbol.size() <= header.end() - symbol.start(),
          MALFORMED,
          symbol.name());
      if (symbol.start() >= nextAddress && !image.accountedBytes.get((int) symbol.start())) {
        addUnnamedFunctions(header, nextAddress, symbol.start());
        addFunction(symbol.name(), header, symbol.start(), symbol.size());
        nextAddress = symbol.start() + symbol.size();
      }
    }
    addUnnamedFunctions(header, nextAddress, header.end());
  }

  private void addUnnamedFunctions(ElfSectionsAndSymbols.SectionHeader header, long from, long to) {
    BitSet accountedBytes = image.accountedBytes.get((int) from, (int) to);
    for (int offset = accountedBytes.nextClearBit(0); from + offset < to; ) {
      int nextAccountedOffset = accountedBytes.nextSetBit(offset);
      int end = nextAccountedOffset < 0 ? (int) (to - from) : nextAccountedOffset;
      if (ElfPaddingValidator.skipPadding(image, from + offset, from + end) < from + end) {
        addFunction(
            header.name() + "+0x" + Long.toHexString(from + offset - header.start()),
            header,
            from + offset,
            end - offset);
      }
      offset = accountedBytes.nextClearBit(end);
    }
  }

  private void addFunction(
      String name, ElfSectionsAndSymbols.SectionHeader header, long start, long size) {
    functions.put(start, new Block(name, start, size, Math.min(16, header.alignment()), true));
  }

  private void addDataBlock(ElfSectionsAndSymbols.SectionHeader header, int sectionIndex) {
    // Start-up code keeps its handle and its flag at the start of a section.
    long start = image.accountedBytes.nextClearBit((int) header.start());
    if (library.startupCode().rolesByAddress.containsKey(header.start())) {
      long startupDataEnd = start;
      long firstSymbolAddress =
          sections.symbols().stream()
              .filter(symbol ->
                  symbol.sectionIndex() == sectionIndex && symbol.start() >= startupDataEnd)
              .mapToLong(ElfSectionsAndSymbols.SymbolEntry::start)
              .min()
              .orElse(startupDataEnd);
      if (firstSymbolAddress - startupDataEnd
              < Math.min(header.alignment(), ElfMemoryImage.PAGE_BYTES)
          && firstSymbolAddress <= header.end()
          && isAllZeros(startupDataEnd, firstSymbolAddress)) {
        startupPaddingAddresses.set((int) startupDataEnd, (int) firstSymbolAddress);
        start = firstSymbolAddress;
      }
    }
    if (start < header.end()) {
      var block = new Block(header.name(), start, header.end() - start, header.alignment(), false);
      dataBlocks.put(start, block);
      dataBlocksBySectionIndex.put(sectionIndex, block);
      if (sections.symbols().stream()
          .anyMatch(
              symbol -> symbol.sectionIndex() == sectionIndex && symbol.start() == block.end())) {
        dataBlocksByEndSymbol.put(block.end(), block);
      }
    }
  }

  boolean isAllZeros(long from, long to) {
    for (long address = from; address < to; address++) {
      if (image.readUnsigned(address, 1) != 0) {
        return false;
      }
    }
    return !library.relocations().overlaps(from, to - from);
  }

  /// Whether the address is in the gap after the start-up code's data, which no block covers.
  boolean isStartupPadding(long address) {
    return containsAddress(startupPaddingAddresses, address);
  }

  /// Whether the linker filled in a distance there.
  boolean holdsRelativeOffset(long address) {
    LinkTimeRelocation relocation = linkTimeRelocations.get(address);
    return relocation != null && relocation.isRelative;
  }

  boolean isInPlt(long address) {
    return containsAddress(pltAddresses, address);
  }

  boolean isInGot(long address) {
    return containsAddress(gotAddresses, address);
  }

  private static boolean containsAddress(BitSet addresses, long address) {
    return address >= 0 && address < addresses.length() && addresses.get((int) address);
  }

  /// The data that a link names. The address itself can lie outside, as in `array - 1`.
  @Nullable Block findTargetDataBlock(@Nullable LinkTimeRelocation relocation) {
    return relocation == null
            || !relocation.isDirect
            || relocation.target.name().equals("__dso_handle")
        ? null
        : dataBlocksBySectionIndex.get(relocation.target.sectionIndex());
  }

  /// The block that holds the address or ends at it.
  @Nullable Block blockAt(long address) {
    var entry = dataBlocks.floorEntry(address);
    if (entry == null
        || address > entry.getValue().end()
        || containsAddress(codeAddresses, address)) {
      entry = functions.floorEntry(address);
    }
    return entry != null && address <= entry.getValue().end() ? entry.getValue() : null;
  }
}
