package org.asaman.proof.machine;

import static org.asaman.proof.machine.ElfEquivalenceResult.Cause.LINKING;
import static org.asaman.proof.machine.ElfEquivalenceResult.Cause.START_UP_CODE;
import static org.asaman.proof.machine.ElfEquivalenceResult.Cause.UNSUPPORTED;
import static org.asaman.proof.machine.ElfEquivalenceResult.Cause.UNWIND_TABLES;
import static org.asaman.proof.machine.ElfProofFailedException.require;

import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.asaman.engine.toolchain.platform.LinuxTargetPlatform;
import org.asaman.proof.machine.ElfDynamicSymbolReader.Symbol;
import org.asaman.proof.machine.ElfFunctionAndDataBlocks.Block;
import org.asaman.proof.machine.ElfUnwindTableReader.Frame;

/// Compares what the files ask of the loader and the unwinder.
final class ElfDynamicLinkingComparer {
  /// Linkers differ in which parts of glibc they name. Each import keeps its version.
  private static final Set<String> GLIBC =
      Set.of(
          "libc.so.6",
          "libm.so.6",
          "libpthread.so.0",
          "libdl.so.2",
          "librt.so.1",
          "libutil.so.1",
          LinuxTargetPlatform.LINUX_X86_64.loader().replaceFirst(".*/", ""));

  private static final long DF_BIND_NOW = 8;
  private static final int MOST_OLD_TEXT = 4096;

  private ElfDynamicLinkingComparer() {}

  static void dynamic(PublishedToRebuiltAddressMap pair, AuditwheelBundledLibraries bundle) {
    ElfDynamicSection theirs = pair.published.dynamic();
    ElfDynamicSection ours = pair.rebuilt.dynamic();
    libraries(theirs, ours, bundle);
    for (var tag :
        List.of(
            ElfDynamicSection.Tag.INIT,
            ElfDynamicSection.Tag.FINI,
            ElfDynamicSection.Tag.INIT_ARRAY,
            ElfDynamicSection.Tag.FINI_ARRAY)) {
      require(
          ours.has(tag) == theirs.has(tag)
              && (!ours.has(tag) || pair.same(0, ours.get(tag), theirs.get(tag))),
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
          ours.has(tag) == theirs.has(tag) && ours.get(tag) == theirs.get(tag),
          LINKING,
          "DT_" + tag);
    }
    require(flags(ours) == flags(theirs), LINKING, "DT_FLAGS");
    require(
        ours.has(ElfDynamicSection.Tag.SONAME) == theirs.has(ElfDynamicSection.Tag.SONAME)
            && ours.text(ElfDynamicSection.Tag.SONAME)
                .equals(theirs.text(ElfDynamicSection.Tag.SONAME)),
        LINKING,
        "DT_SONAME");
    searchPaths(theirs, ours, bundle);
    // patchelf leaves the old address of the dynamic section, the old names and the old search
    // path.
    ElfMemoryImage image = pair.published.image();
    if (theirs.has(ElfDynamicSection.Tag.PLTGOT)) {
      long address = image.read(theirs.get(ElfDynamicSection.Tag.PLTGOT), 8);
      require(
          bundle.isEmpty()
              ? address == Objects.requireNonNull(image.segment(ElfMemoryImage.DYNAMIC)).start()
              : image.has(address, 1, ElfMemoryImage.WRITE),
          LINKING,
          "DT_PLTGOT");
    }
    theirs.checkTextUsed(bundle.isEmpty() ? 0 : MOST_OLD_TEXT);
  }

  private static void libraries(
      ElfDynamicSection theirs, ElfDynamicSection ours, AuditwheelBundledLibraries bundle) {
    List<String> own = libraries(ours);
    List<String> other = libraries(theirs);
    // On a search path, any file can have the name of a part of glibc. In the bundle, such a file
    // is a finding.
    boolean searches =
        Stream.of(ElfDynamicSection.Tag.RPATH, ElfDynamicSection.Tag.RUNPATH)
            .flatMap(tag -> folders(theirs, tag).stream())
            .anyMatch(folder -> folder.isEmpty() || !folder.equals(bundle.folder()));
    require(
        own.size() == other.size()
            && IntStream.range(0, own.size())
                .allMatch(i ->
                    own.get(i).equals(other.get(i)) || bundle.isRenamed(own.get(i), other.get(i)))
            && aheadOfOthers(theirs).equals(aheadOfOthers(ours))
            && (!searches
                || theirs.needed.stream().filter(GLIBC::contains).allMatch(ours.needed::contains)),
        LINKING,
        "needed libraries: " + String.join(", ", theirs.needed));
  }

  /// The parts of glibc, by position, that could hide a function of the project's libraries.
  private static Map<Integer, String> aheadOfOthers(ElfDynamicSection dynamic) {
    List<String> ahead =
        dynamic.needed.reversed().stream()
            .dropWhile(
                name -> GLIBC.contains(name) || name.matches("lib(gcc_s|stdc\\+\\+)\\.so\\.\\d"))
            .toList();
    return IntStream.range(0, ahead.size())
        .boxed()
        .filter(i -> GLIBC.contains(ahead.get(i)))
        .collect(Collectors.toMap(i -> i, ahead::get));
  }

  private static void searchPaths(
      ElfDynamicSection theirs, ElfDynamicSection ours, AuditwheelBundledLibraries bundle) {
    List<ElfDynamicSection.Tag> tags =
        List.of(ElfDynamicSection.Tag.RPATH, ElfDynamicSection.Tag.RUNPATH);
    if (!bundle.isEmpty()) {
      Stream<String> kept = tags.stream().flatMap(tag -> relative(folders(ours, tag)).stream());
      require(
          !theirs.has(ElfDynamicSection.Tag.RUNPATH)
              && folders(theirs, ElfDynamicSection.Tag.RPATH)
                  .equals(Stream.concat(kept, Stream.of(bundle.folder())).distinct().toList()),
          LINKING,
          "DT_RPATH");
      return;
    }
    for (var tag : tags) {
      List<String> own = folders(ours, tag);
      List<String> other = folders(theirs, tag);
      require(other.equals(own) || other.equals(relative(own)), LINKING, "DT_" + tag);
    }
  }

  /// The rebuild's compiler and Python add their own folders.
  private static List<String> relative(List<String> folders) {
    return folders.stream().filter(folder -> !folder.startsWith("/")).toList();
  }

  private static List<String> folders(ElfDynamicSection dynamic, ElfDynamicSection.Tag tag) {
    return dynamic.has(tag) ? List.of(dynamic.text(tag).split(":", -1)) : List.of();
  }

  private static long flags(ElfDynamicSection dynamic) {
    return dynamic.get(ElfDynamicSection.Tag.FLAGS)
        | (dynamic.has(ElfDynamicSection.Tag.BIND_NOW) ? DF_BIND_NOW : 0);
  }

  private static List<String> libraries(ElfDynamicSection dynamic) {
    return dynamic.needed.stream().filter(name -> !GLIBC.contains(name)).toList();
  }

  static void symbols(PublishedToRebuiltAddressMap pair) {
    NavigableMap<String, Symbol> left = new TreeMap<>();
    pair.rebuilt
        .symbols()
        .forEach(
            symbol -> require(left.put(symbol.key(), symbol) == null, UNSUPPORTED, symbol.key()));
    for (Symbol theirs : pair.published.symbols()) {
      // Its resolver runs between relocations, whose order is not compared.
      require(!theirs.hasResolver(), UNSUPPORTED, "indirect function " + theirs.key());
      Symbol ours = left.remove(theirs.key());
      require(
          ours != null
              && ours.attributes() == theirs.attributes()
              && ours.defined() == theirs.defined()
              && ours.findable() == theirs.findable()
              && publishedSize(pair, ours) == theirs.size()
              && ((ours.defined() && !ours.threadLocal())
                  ? pair.same(0, ours.value(), theirs.value())
                  : ours.value() == theirs.value()),
          LINKING,
          theirs.key());
    }
    if (!left.isEmpty()) {
      throw new ElfProofFailedException(LINKING, left.firstKey());
    }
  }

  private static long publishedSize(PublishedToRebuiltAddressMap pair, Symbol ours) {
    Block function =
        ours.defined() && !ours.threadLocal() ? pair.structure.functions.get(ours.value()) : null;
    return function != null && function.size() == ours.size()
        ? pair.publishedSize(function)
        : ours.size();
  }

  static void frames(PublishedToRebuiltAddressMap pair) {
    var theirs =
        pair.published.frames().stream()
            .filter(frame -> !pair.published.plt().owns(frame))
            .iterator();
    for (Frame ours : pair.rebuilt.frames()) {
      if (!pair.structure.isStub(ours.start())) {
        Block block = pair.structure.blockAt(ours.start());
        require(
            theirs.hasNext() && same(pair, ours, theirs.next()),
            UNWIND_TABLES,
            block == null ? ".eh_frame" : block.name());
      }
    }
    require(!theirs.hasNext(), UNWIND_TABLES, ".eh_frame");
  }

  private static boolean same(PublishedToRebuiltAddressMap pair, Frame ours, Frame theirs) {
    long last = Math.max(0, ours.size() - 1);
    Block function = pair.structure.functions.get(ours.start());
    // The proof of a rewritten function has compared the rules of these very frames.
    boolean sameCode =
        (function != null && pair.rewritten.containsKey(function))
            ? Objects.equals(pair.shifts.get(function), theirs.start() - ours.start())
            : ours.size() == theirs.size()
                && ours.rules().equals(theirs.rules())
                && pair.same(0, ours.start(), theirs.start())
                && pair.same(0, ours.start() + last, theirs.start() + last);
    return sameCode
        && ours.common().rules().equals(theirs.common().rules())
        && optional(pair, ours.handlers(), theirs.handlers())
        && optional(pair, ours.common().personality(), theirs.common().personality());
  }

  private static boolean optional(PublishedToRebuiltAddressMap pair, long ours, long theirs) {
    return ours == 0 ? theirs == 0 : pair.same(0, ours, theirs);
  }
}
