package org.asaman.machinecode;

import static org.asaman.gate.facts.ElfEquivalenceResult.Cause.LINKING;
import static org.asaman.gate.facts.ElfEquivalenceResult.Cause.START_UP_CODE;
import static org.asaman.gate.facts.ElfEquivalenceResult.Cause.UNSUPPORTED;
import static org.asaman.gate.facts.ElfEquivalenceResult.Cause.UNWIND_TABLES;
import static org.asaman.machinecode.ElfEquivalenceNotProvenException.require;

import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.asaman.check.compare.diff.AuditwheelBundledLibraries;
import org.asaman.host.platform.LinuxTargetPlatform;
import org.asaman.machinecode.ElfDynamicSymbolReader.DynamicSymbol;
import org.asaman.machinecode.ElfFunctionsAndDataSections.Block;
import org.asaman.machinecode.ElfUnwindTableReader.UnwindEntry;

/// Compares the dynamic sections, dynamic symbols and unwind tables of the published and the
/// rebuilt ELF file.
record ElfDynamicLinkingComparer(
    PublishedToRebuiltAddressMap addressMap, AuditwheelBundledLibraries bundledLibraries) {
  /// The file names of the shared libraries that make up glibc.
  private static final Set<String> GLIBC_LIBRARIES =
      Set.of(
          "libc.so.6",
          "libm.so.6",
          "libpthread.so.0",
          "libdl.so.2",
          "librt.so.1",
          "libutil.so.1",
          LinuxTargetPlatform.LINUX_X86_64.loader().replaceFirst(".*/", ""));

  private static final long DF_BIND_NOW = 8;
  private static final int MAX_STALE_STRING_BYTES = 4096;

  void checkDynamicSections() {
    ElfDynamicSection publishedSection = addressMap.publishedLibrary.dynamicSection();
    ElfDynamicSection rebuiltSection = addressMap.rebuiltLibrary.dynamicSection();
    checkNeededLibraries(publishedSection, rebuiltSection);
    for (var tag :
        List.of(
            ElfDynamicSection.Tag.INIT,
            ElfDynamicSection.Tag.FINI,
            ElfDynamicSection.Tag.INIT_ARRAY,
            ElfDynamicSection.Tag.FINI_ARRAY)) {
      require(
          rebuiltSection.has(tag) == publishedSection.has(tag)
              && (!rebuiltSection.has(tag)
                  || addressMap.addressesCorrespond(
                      0, rebuiltSection.get(tag), publishedSection.get(tag))),
          START_UP_CODE,
          "DT_" + tag);
    }
    for (var tag :
        List.of(
            ElfDynamicSection.Tag.INIT_ARRAYSZ,
            ElfDynamicSection.Tag.FINI_ARRAYSZ,
            ElfDynamicSection.Tag.SYMBOLIC,
            ElfDynamicSection.Tag.FLAGS_1)) {
      require(
          rebuiltSection.has(tag) == publishedSection.has(tag)
              && rebuiltSection.get(tag) == publishedSection.get(tag),
          LINKING,
          "DT_" + tag);
    }
    require(
        computeEffectiveFlags(rebuiltSection) == computeEffectiveFlags(publishedSection),
        LINKING,
        "DT_FLAGS");
    require(
        rebuiltSection.has(ElfDynamicSection.Tag.SONAME)
                == publishedSection.has(ElfDynamicSection.Tag.SONAME)
            && rebuiltSection
                .readString(ElfDynamicSection.Tag.SONAME)
                .equals(publishedSection.readString(ElfDynamicSection.Tag.SONAME)),
        LINKING,
        "DT_SONAME");
    checkSearchPaths(publishedSection, rebuiltSection);
    // When auditwheel bundles libraries, patchelf leaves stale data behind: the old address of the
    // dynamic section, the old library names and the old search path.
    ElfMemoryImage image = addressMap.publishedImage;
    if (publishedSection.has(ElfDynamicSection.Tag.PLTGOT)) {
      long address = image.readUnsigned(publishedSection.get(ElfDynamicSection.Tag.PLTGOT), 8);
      require(
          bundledLibraries.isEmpty()
              ? address
                  == Objects.requireNonNull(image.findSegment(ElfMemoryImage.PT_DYNAMIC)).start()
              : image.isMapped(address, 1, ElfMemoryImage.WRITE),
          LINKING,
          "DT_PLTGOT");
    }
    publishedSection.checkUnusedStringBytes(
        bundledLibraries.isEmpty() ? 0 : MAX_STALE_STRING_BYTES);
  }

  private void checkNeededLibraries(
      ElfDynamicSection publishedSection, ElfDynamicSection rebuiltSection) {
    // Linkers differ in which glibc libraries they list in DT_NEEDED, so the two files need not
    // list the same ones. The version of each imported symbol must still match.
    List<String> rebuiltLibraries = listNonGlibcLibraries(rebuiltSection);
    List<String> publishedLibraries = listNonGlibcLibraries(publishedSection);
    // A directory on the RPATH could hold a malicious file named like a glibc library. auditwheel's
    // directory is exempt, because every file in it is reported.
    boolean searchesOtherDirectories =
        Stream.of(ElfDynamicSection.Tag.RPATH, ElfDynamicSection.Tag.RUNPATH)
            .flatMap(tag -> readSearchPath(publishedSection, tag).stream())
            .anyMatch(directory ->
                directory.isEmpty() || !directory.equals(bundledLibraries.searchPathEntry()));
    require(
        rebuiltLibraries.size() == publishedLibraries.size()
            && IntStream.range(0, rebuiltLibraries.size())
                .allMatch(i ->
                    rebuiltLibraries.get(i).equals(publishedLibraries.get(i))
                        || bundledLibraries.isBundledCopy(
                            rebuiltLibraries.get(i), publishedLibraries.get(i)))
            && findShadowingGlibcLibraries(publishedSection)
                .equals(findShadowingGlibcLibraries(rebuiltSection))
            && (!searchesOtherDirectories
                || publishedSection.neededLibraries.stream()
                    .filter(GLIBC_LIBRARIES::contains)
                    .allMatch(rebuiltSection.neededLibraries::contains)),
        LINKING,
        "needed libraries: " + String.join(", ", publishedSection.neededLibraries));
  }

  /// Returns the glibc libraries that load before a third-party library and could therefore shadow
  /// its symbols. The map's keys are relative positions in the load order.
  private static Map<Integer, String> findShadowingGlibcLibraries(
      ElfDynamicSection dynamicSection) {
    // Count positions backwards from the last third-party library: the load order `libm.so.6,
    // libfoo.so` gives `{1: libm.so.6}`.
    List<String> precedingLibraries =
        dynamicSection.neededLibraries.reversed().stream()
            .dropWhile(name ->
                GLIBC_LIBRARIES.contains(name) || name.matches("lib(gcc_s|stdc\\+\\+)\\.so\\.\\d"))
            .toList();
    return IntStream.range(0, precedingLibraries.size())
        .boxed()
        .filter(i -> GLIBC_LIBRARIES.contains(precedingLibraries.get(i)))
        .collect(Collectors.toMap(i -> i, precedingLibraries::get));
  }

  private void checkSearchPaths(
      ElfDynamicSection publishedSection, ElfDynamicSection rebuiltSection) {
    List<ElfDynamicSection.Tag> tags =
        List.of(ElfDynamicSection.Tag.RPATH, ElfDynamicSection.Tag.RUNPATH);
    if (!bundledLibraries.isEmpty()) {
      Stream<String> relativeDirectories =
          tags.stream()
              .flatMap(
                  tag -> dropAbsoluteDirectories(readSearchPath(rebuiltSection, tag)).stream());
      require(
          !publishedSection.has(ElfDynamicSection.Tag.RUNPATH)
              && readSearchPath(publishedSection, ElfDynamicSection.Tag.RPATH)
                  .equals(
                      Stream.concat(
                              relativeDirectories, Stream.of(bundledLibraries.searchPathEntry()))
                          .distinct()
                          .toList()),
          LINKING,
          "DT_RPATH");
      return;
    }
    for (var tag : tags) {
      List<String> rebuiltPath = readSearchPath(rebuiltSection, tag);
      List<String> publishedPath = readSearchPath(publishedSection, tag);
      require(
          publishedPath.equals(rebuiltPath)
              || publishedPath.equals(dropAbsoluteDirectories(rebuiltPath)),
          LINKING,
          "DT_" + tag);
    }
  }

  /// Returns the entries of a library search path (RPATH) that are not absolute paths.
  private static List<String> dropAbsoluteDirectories(List<String> directories) {
    // The compiler and the Python used for the rebuild add their own installation directories as
    // absolute paths.
    return directories.stream().filter(directory -> !directory.startsWith("/")).toList();
  }

  private static List<String> readSearchPath(
      ElfDynamicSection dynamicSection, ElfDynamicSection.Tag tag) {
    return dynamicSection.has(tag)
        ? List.of(dynamicSection.readString(tag).split(":", -1))
        : List.of();
  }

  private static long computeEffectiveFlags(ElfDynamicSection dynamicSection) {
    return dynamicSection.get(ElfDynamicSection.Tag.FLAGS)
        | (dynamicSection.has(ElfDynamicSection.Tag.BIND_NOW) ? DF_BIND_NOW : 0);
  }

  private static List<String> listNonGlibcLibraries(ElfDynamicSection dynamicSection) {
    return dynamicSection.neededLibraries.stream()
        .filter(name -> !GLIBC_LIBRARIES.contains(name))
        .toList();
  }

  void checkSymbols() {
    NavigableMap<String, DynamicSymbol> unmatchedSymbols = new TreeMap<>();
    for (DynamicSymbol symbol : addressMap.rebuiltLibrary.symbols()) {
      String name = symbol.versionedName();
      require(unmatchedSymbols.put(name, symbol) == null, UNSUPPORTED, name);
    }
    for (DynamicSymbol publishedSymbol : addressMap.publishedLibrary.symbols()) {
      // Reject GNU indirect functions (IFUNC). Their resolvers run while relocations are applied,
      // and the order of relocations is not compared.
      require(
          !publishedSymbol.isIndirectFunction(),
          UNSUPPORTED,
          "indirect function " + publishedSymbol.versionedName());
      DynamicSymbol rebuiltSymbol = unmatchedSymbols.remove(publishedSymbol.versionedName());
      require(
          rebuiltSymbol != null
              && rebuiltSymbol.attributes() == publishedSymbol.attributes()
              && rebuiltSymbol.isDefined() == publishedSymbol.isDefined()
              && rebuiltSymbol.isFoundByDlsym() == publishedSymbol.isFoundByDlsym()
              && computeExpectedPublishedSize(rebuiltSymbol) == publishedSymbol.size()
              && ((rebuiltSymbol.isDefined() && !rebuiltSymbol.isThreadLocal())
                  ? addressMap.addressesCorrespond(
                      0, rebuiltSymbol.value(), publishedSymbol.value())
                  : rebuiltSymbol.value() == publishedSymbol.value()),
          LINKING,
          publishedSymbol.versionedName());
    }
    if (!unmatchedSymbols.isEmpty()) {
      throw new ElfEquivalenceNotProvenException(LINKING, unmatchedSymbols.firstKey());
    }
  }

  private long computeExpectedPublishedSize(DynamicSymbol rebuiltSymbol) {
    Block function =
        rebuiltSymbol.isDefined() && !rebuiltSymbol.isThreadLocal()
            ? addressMap.rebuiltBlocks.functions.get(rebuiltSymbol.value())
            : null;
    return function != null && function.size() == rebuiltSymbol.size()
        ? addressMap.publishedSize(function)
        : rebuiltSymbol.size();
  }

  void checkUnwindTables() {
    var publishedEntries =
        addressMap.publishedLibrary.unwindEntries().stream()
            .filter(unwindEntry -> !addressMap.publishedLibrary.plt().isPltUnwindEntry(unwindEntry))
            .iterator();
    for (UnwindEntry rebuiltEntry : addressMap.rebuiltLibrary.unwindEntries()) {
      if (!addressMap.rebuiltBlocks.isInPlt(rebuiltEntry.start())) {
        Block block = addressMap.rebuiltBlocks.blockAt(rebuiltEntry.start());
        require(
            publishedEntries.hasNext() && unwindEntriesMatch(rebuiltEntry, publishedEntries.next()),
            UNWIND_TABLES,
            block == null ? ".eh_frame" : block.name());
      }
    }
    require(!publishedEntries.hasNext(), UNWIND_TABLES, ".eh_frame");
  }

  private boolean unwindEntriesMatch(UnwindEntry rebuiltEntry, UnwindEntry publishedEntry) {
    long lastByteOffset = Math.max(0, rebuiltEntry.size() - 1);
    Block function = addressMap.rebuiltBlocks.functions.get(rebuiltEntry.start());
    // For a function with changed instructions, the equivalence proof has already compared the
    // unwind rules, so the same start address shows that both entries cover the same code.
    boolean coversSameCode =
        (function != null && addressMap.rewrittenFunctionSizes.containsKey(function))
            ? Objects.equals(
                addressMap.addressShifts.get(function),
                publishedEntry.start() - rebuiltEntry.start())
            : rebuiltEntry.size() == publishedEntry.size()
                && rebuiltEntry.rules().equals(publishedEntry.rules())
                && addressMap.addressesCorrespond(0, rebuiltEntry.start(), publishedEntry.start())
                && addressMap.addressesCorrespond(
                    0,
                    rebuiltEntry.start() + lastByteOffset,
                    publishedEntry.start() + lastByteOffset);
    return coversSameCode
        && rebuiltEntry.commonInfo().rules().equals(publishedEntry.commonInfo().rules())
        && optionalAddressesMatch(
            rebuiltEntry.exceptionTableAddress(), publishedEntry.exceptionTableAddress())
        && optionalAddressesMatch(
            rebuiltEntry.commonInfo().personalityAddress(),
            publishedEntry.commonInfo().personalityAddress());
  }

  private boolean optionalAddressesMatch(long rebuiltAddress, long publishedAddress) {
    return rebuiltAddress == 0
        ? publishedAddress == 0
        : addressMap.addressesCorrespond(0, rebuiltAddress, publishedAddress);
  }
}
