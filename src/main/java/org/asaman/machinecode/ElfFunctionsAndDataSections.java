package org.asaman.machinecode;

import static org.asaman.gate.facts.ElfEquivalenceResult.Cause.MALFORMED;
import static org.asaman.gate.facts.ElfEquivalenceResult.Cause.REBUILT_WITHOUT_STRUCTURE;
import static org.asaman.gate.facts.ElfEquivalenceResult.Cause.UNSUPPORTED;
import static org.asaman.machinecode.ElfEquivalenceNotProvenException.require;

import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Splits the rebuilt ELF file into blocks, each of which is one function or one whole data
/// section. Each block may lie at a different address in the published file.
final class ElfFunctionsAndDataSections {
  record Block(String name, long start, long size, long alignment, boolean isCode) {
    long end() {
      return start + size;
    }

    /// Returns true if this block is the rarely run part of a function, which GCC moves out of line
    /// under a name such as `foo.cold`.
    boolean isCold() {
      return name.matches(".*\\.cold(\\.\\d+)?");
    }
  }

  /// A relocation that the linker has already applied, and kept in the ELF file because of
  /// `--emit-relocs`.
  ///
  /// @param isRelative true for a 32-bit relative offset, false for an absolute pointer
  /// @param isDirect true if `target` is reached directly, rather than through a dynamic linking
  ///   table (PLT or GOT)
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

  /// The data sections whose end is marked by a symbol, such as the linker's `__stop_<section>`,
  /// keyed by end address.
  final Map<Long, Block> dataBlocksByEndSymbolAddress = new HashMap<>();

  final ElfSectionsAndSymbols sections;
  private final Map<Integer, Block> dataBlocksBySectionIndex = new HashMap<>();
  private final BitSet pltAddresses = new BitSet();
  private final BitSet gotAddresses = new BitSet();
  private final BitSet codeAddresses = new BitSet();
  private final BitSet startupPaddingAddresses = new BitSet();
  private final ElfSharedLibrary library;
  private final ElfMemoryImage image;

  ElfFunctionsAndDataSections(ElfSharedLibrary library) {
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
        // Ignore R_X86_64_NONE and offsets into thread-local storage, whose bytes must be equal in
        // both files.
        case 0, 17, 21 -> {}
        // Store absolute pointers (type 1) and 32-bit relative offsets, which lead to the target
        // directly (type 2) or through the PLT or the GOT.
        case 1, 2, 4, 9, 19, 20, 22, 41, 42 ->
            linkTimeRelocations.put(
                image.readAtOffset(entryOffset, 8),
                new LinkTimeRelocation(
                    type != 1, type <= 2, sections.symbols().get((int) symbolIndex)));
        default ->
            throw new ElfEquivalenceNotProvenException(UNSUPPORTED, "relocation of type " + type);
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
    // A data section is never split into variables. A pointer to the end of one variable also
    // points to the next, so moving them apart could change the program's behaviour.
    //
    // Skip the C runtime's variables at the start of the section (`__dso_handle` and the
    // `completed` flag), which were already checked.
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
        // A pointer to this address is ambiguous: it can mean the end of this section or the start
        // of the next one.
        dataBlocksByEndSymbolAddress.put(block.end(), block);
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

  /// Returns true if the address is in the alignment padding after `__dso_handle`, a variable that
  /// the C runtime adds to shared libraries.
  boolean isPaddingAfterDsoHandle(long address) {
    return containsAddress(startupPaddingAddresses, address);
  }

  /// Returns true if the linker wrote a 32-bit relative offset at `address`, as in a jump table
  /// entry.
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

  /// Returns the data section that `relocation` refers to, or null if it does not refer directly to
  /// data.
  @Nullable Block findTargetDataBlock(@Nullable LinkTimeRelocation relocation) {
    // Look up the section by symbol, because the address itself can lie outside the section, as in
    // `array - 1`.
    return relocation == null
            || !relocation.isDirect
            || relocation.target.name().equals("__dso_handle")
        ? null
        : dataBlocksBySectionIndex.get(relocation.target.sectionIndex());
  }

  /// Returns the function or data section that contains `address` or ends exactly there, or null if
  /// there is none.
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
