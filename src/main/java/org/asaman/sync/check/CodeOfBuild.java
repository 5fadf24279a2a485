package org.asaman.sync.check;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.check.compare.filetree.FileTree;
import org.asaman.check.compare.filetree.FileTreeWithRenamedPaths;
import org.asaman.check.compare.filetree.WheelFileTree;
import org.asaman.check.rules.AllowGeneratedVersionFileRule;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.wheel.EntryPoints;
import org.asaman.formats.wheel.FileKind;
import org.asaman.formats.wheel.InstalledLayout;
import org.asaman.formats.wheel.WheelContentsComparison;
import org.asaman.formats.wheel.WheelName;
import org.asaman.formats.wheel.WheelPath;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.cache.FactCache;
import org.asaman.sync.read.WheelFile;

/// Finds the code in a built wheel that only its build can have put there: a file that the
/// published wheel has as in the source, or a module that neither of them has.
///
/// It cannot judge a file that both builds generate, unless the published one only states the
/// version.
///
/// @param mayCompile whether a wheel of the release is expected to have machine code
record CodeOfBuild(SourcePackage source, DiskCacheStore store, boolean mayCompile) {
  static final int MAX_LINES = 20;
  private static final Pattern NATIVE_SOURCE_PATTERN =
      Pattern.compile("(?is).*\\.(c|cc|cpp|cxx|pyx|rs|go|zig|f|f\\d\\d|s|cu)");

  /// A file that the build has changed or added.
  ///
  /// @param newLines its first lines that the published wheel's copy lacks, to show in the report
  record File(String sha256, List<String> newLines) {}

  private record Suspects(Set<String> members) {}

  private record Found(SortedMap<String, File> files) {}

  /// Returns each such file by its installed path.
  ///
  /// @param publishedFile downloads the published wheel into the cache, which few comparisons need
  SortedMap<String, File> find(
      WheelFile wheel, WheelContentsComparison listings, Supplier<Path> publishedFile) {
    // Cache results only for a wheel in the cache. Git could replace one in the project midway.
    FactCache facts = store.has(wheel.digest()) ? store.facts() : FactCache.NONE;
    Supplier<WheelFileTree> opener =
        () -> new WheelFileTree(wheel.fileName(), wheel.preferBlob(store), store);
    List<?> inputs =
        List.of(
            wheel.fileName(),
            wheel.digest(),
            WheelSourceFiles.identify(source),
            mayCompile,
            Digest.ofUtf8(String.join("\0", listings.changedFiles().keySet())));
    try (WheelSourceFiles sources = new WheelSourceFiles(source, store)) {
      Set<String> suspects =
          facts
              .get(Suspects.class, inputs, () -> findSuspects(opener, listings, sources))
              .members();
      if (suspects.isEmpty()) {
        return new TreeMap<>();
      }
      Path published = publishedFile.get();
      return facts
          .get(
              Found.class,
              List.of(inputs, store.identify(published).orElseThrow()),
              () -> new Found(compare(suspects, wheel.name(), opener, published, sources)))
          .files();
    }
  }

  private Suspects findSuspects(
      Supplier<WheelFileTree> opener, WheelContentsComparison listings, WheelSourceFiles sources) {
    try (WheelFileTree archive = opener.get()) {
      boolean compiles =
          mayCompile
              || sources.fileNames().stream().anyMatch(NATIVE_SOURCE_PATTERN.asMatchPredicate());
      // The listings have only checksums, which a build tool could keep as they are.
      return new Suspects(
          archive.paths().stream()
              .filter(member -> isCode(member, compiles))
              .filter(member ->
                  listings.changedFiles().containsKey(member)
                      || sources.findOriginals(member, archive).isEmpty())
              .collect(Collectors.toSet()));
    }
  }

  private static boolean isCode(String member, boolean compiles) {
    return (!WheelPath.isInDistInfo(member) || member.endsWith("/entry_points.txt"))
        && switch (FileKind.of(member)) {
          case STARTUP, MODULE, BYTECODE, OTHER_CODE -> true;
          case MACHINE_CODE -> !compiles;
          case METADATA, DATA -> false;
        };
  }

  private SortedMap<String, File> compare(
      Set<String> suspects,
      WheelName name,
      Supplier<WheelFileTree> opener,
      Path publishedFile,
      WheelSourceFiles sources) {
    try (WheelFileTree archive = opener.get();
        WheelFileTree publishedArchive =
            new WheelFileTree("the published wheel", publishedFile, store)) {
      FileTreeWithRenamedPaths published = ComparedWheel.layOut(publishedArchive, source.release());
      ComparedWheel built =
          ComparedWheel.of(
              archive, ComparedWheel.layOut(archive, name.release()), published, name, sources);
      SortedMap<String, File> found = new TreeMap<>();
      for (String path : built.files().paths()) {
        if (suspects.contains(built.files().originalPath(path))
            && isFromBuild(path, built, published, sources)) {
          List<String> newLines =
              readLines(built.files(), path)
                  .filter(
                      Predicate.not(
                          readLines(published, path).collect(Collectors.toSet())::contains))
                  .limit(MAX_LINES)
                  .toList();
          found.put(
              built.displayPath(path),
              new File(built.files().fingerprint(path).sha256(), newLines));
        }
      }
      return found;
    }
  }

  private boolean isFromBuild(
      String path, ComparedWheel built, FileTree published, WheelSourceFiles sources) {
    if (path.equals(InstalledLayout.DIST_INFO + "entry_points.txt")) {
      return hasUndeclaredEntryPoint(path, built.files(), published, sources);
    }
    return published.hasFile(path)
        ? isChanged(path, built, published, sources)
        : isAdded(path, built, sources);
  }

  /// Whether the built wheel has an entry point that neither the published wheel nor the source
  /// declares. Returns false for a patched package, whose patch may add entry points.
  private static boolean hasUndeclaredEntryPoint(
      String path, FileTree built, FileTree published, WheelSourceFiles sources) {
    Function<FileTree, Optional<List<String>>> read =
        wheel ->
            wheel
                .readMetadataFile(path)
                .flatMap(EntryPoints::parse)
                .map(EntryPoints::lines)
                .map(lines -> lines.stream().map(EntryPoints::maskPythonMinorVersion).toList());
    if (sources.isPatched() || (published.hasFile(path) && built.hasSameLines(published, path))) {
      return false;
    }
    // Installers may read an ambiguous file in different ways.
    List<String> added = new ArrayList<>(read.apply(built).orElse(List.of("?")));
    added.removeAll(read.apply(published).orElse(List.of()));
    return !added.isEmpty()
        && !ExceptionTranslator.tryGet(
                () -> sources.project().metadata().entryPoints().possibleItems())
            .orElse(List.of())
            .containsAll(added);
  }

  private static Stream<String> readLines(FileTree wheel, String path) {
    return Optional.of(path)
        .filter(wheel::hasFile)
        .flatMap(wheel::readBytes)
        .map(content -> new String(content, StandardCharsets.UTF_8))
        .filter(text -> text.indexOf('\0') < 0)
        .stream()
        .flatMap(String::lines)
        .filter(line -> !line.isBlank());
  }

  /// A build may copy a source file to another name, unless Python then runs it at every start.
  private boolean isAdded(String path, ComparedWheel built, WheelSourceFiles sources) {
    return sources.findOriginals(path, built.files()).isEmpty()
        && !sources.isAddedByPatch(path, built.files())
        && (sources.isGenerated(path, built.files()) || FileKind.runsAtPythonStartup(path))
        && !isSameCode(path, built, Optional.of(new byte[0]))
        && !statesOnlyVersion(built.files(), path)
        && built.findHarmlessType(path).isEmpty();
  }

  private boolean isChanged(
      String path, ComparedWheel built, FileTree published, WheelSourceFiles sources) {
    if (built.files().hasSameLines(published, path)
        || sources.findOriginals(path, built.files()).stream()
            .anyMatch(
                original -> ("/" + original).matches("(/src|/lib)?/" + Pattern.quote(path)))) {
      return false;
    }
    List<String> originals = sources.findOriginalsOfAnyName(path, published);
    if (originals.isEmpty()) {
      boolean isKnown =
          FileKind.runsAtPythonStartup(path)
              || (statesOnlyVersion(published, path)
                  && !PythonCode.isSame(published.readBytes(path), Optional.of(new byte[0])));
      return isKnown
          && !isSameCode(path, built, published.readBytes(path))
          && isAdded(path, built, sources);
    }
    String hash = built.files().fingerprint(path).sha256();
    return originals.stream()
            .noneMatch(original ->
                sources.hashPatched(original).equals(hash)
                    || isSameCode(path, built, sources.readPatched(original)))
        && !(statesOnlyVersion(published, path) && statesOnlyVersion(built.files(), path))
        && built.findHarmlessType(path).isEmpty();
  }

  private static boolean isSameCode(String path, ComparedWheel built, Optional<byte[]> expected) {
    return path.startsWith(InstalledLayout.SCRIPTS)
        ? PythonCode.isSameScript(built.files().readBytes(path), expected)
        : path.endsWith(".py")
            && PythonCode.isSameButForVersion(built.files().readBytes(path), expected);
  }

  private boolean statesOnlyVersion(FileTree wheel, String path) {
    return FileKind.of(path) == FileKind.MODULE
        && wheel
            .readBytes(path)
            .filter(text -> AllowGeneratedVersionFileRule.canReplace(text, text, source.version()))
            .isPresent();
  }
}
