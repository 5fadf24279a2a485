package org.asaman.build.toolchain.hermetic;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.build.conda.CondaRequirement;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.requirements.Requirement;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.cache.JsonCache;
import org.asaman.host.platform.DistroPackageLookup;
import org.asaman.host.sdist.SourceTextFileReader;

/// The compiled languages and system libraries found by scanning a source tree. Libraries that the
/// tree itself contains are left out.
///
/// Do not rename these fields: they are the JSON keys in the cache.
///
/// @param nativeCode true if the source has C, C++, Cython or Rust files
/// @param byHeaders the libraries whose headers the source includes outside any `#if`
/// @param byScripts the libraries that build scripts such as `setup.py` mention; some may be
///   optional
record NativeDependencyScanResult(
    boolean nativeCode,
    boolean fortran,
    List<CondaRequirement> byHeaders,
    List<CondaRequirement> byScripts) {
  private static final int MAX_SCRIPT_REQUIREMENTS = 30;
  private static final Pattern NATIVE_SOURCE_PATTERN =
      Pattern.compile(".*\\.(c|cc|cpp|cxx|pyx|rs)");
  private static final Pattern FORTRAN_SOURCE_PATTERN =
      Pattern.compile("(?i).*\\.(f|f77|f90|f95|f03)");
  private static final Pattern SCANNED_SOURCE_PATTERN =
      Pattern.compile(".*\\.(c|cc|cpp|cxx|h|hpp|i|pyx|pxd|pxi)");

  /// Matches folders such as `tests` and `docs`, whose code is not built into a wheel.
  private static final Pattern IGNORED_FOLDER_PATTERN =
      Pattern.compile(
          "(?:^|/)(?:\\.[^/]*|tests?|testing|test cases|docs?|examples?|bench(?:marks?)?)/");

  /// Matches folders such as `vendor` and `contrib`. Their files are not scanned for dependencies,
  /// because a build compiles only some of them.
  private static final Pattern OPTIONAL_FOLDER_PATTERN =
      Pattern.compile(
          "(?i)(?:^|/)_?(?:(?:third|3rd)[_-]?party|vendor[\\w-]*|bundled|subprojects|submodules|deps|extern(?:als?)?|contrib|plugins|tools|demos?|fuzz\\w*)/(\\w*)");

  private static final Pattern DIRECTIVE_PATTERN =
      Pattern.compile(
          "(?m)(?:^|['\"])[ \\t]*+(?:#[ \\t]*+(ifndef|if|el|endif)|(?:#[ \\t]*+include|cdef extern from)[ \\t]*+[<\"']{1,2}([\\w./+-]{1,100}))");

  static NativeDependencyScanResult of(SourcePackage source, DiskCacheStore store) {
    // The number is a cache version. Increment it after changing the scanner or the package names
    // in `system-packages.tsv`.
    Digest key = Digest.ofUtf8("source scan 4\n" + source.tree() + source.config().directory());
    return JsonCache.getOrCompute(
        store, key, NativeDependencyScanResult.class, () -> scan(source, store));
  }

  private static NativeDependencyScanResult scan(SourcePackage source, DiskCacheStore store) {
    List<String> paths = new ArrayList<>();
    NavigableSet<String> headers = new TreeSet<>();
    NavigableSet<CondaRequirement> scriptRequirements =
        new TreeSet<>(Comparator.comparing(CondaRequirement::toString));
    source.readTextFiles(
        new SourceTextFileReader(
            path ->
                !isInIgnoredFolder(path)
                    && paths.add(path)
                    && !OPTIONAL_FOLDER_PATTERN.matcher(path).find()
                    && (SCANNED_SOURCE_PATTERN.matcher(path).matches()
                        || BuildScriptScanner.isBuildScript(path)),
            (path, text) -> {
              findUnconditionalIncludes(text).stream()
                  .filter(header ->
                      DistroPackageLookup.findCondaPackage(DistroPackageLookup.Kind.HEADER, header)
                          .isPresent())
                  .forEach(header -> addBounded(headers, header, 100 * MAX_SCRIPT_REQUIREMENTS));
              if (BuildScriptScanner.isBuildScript(path)) {
                new BuildScriptScanner(text)
                    .findRequirements()
                    .forEach(requirement ->
                        addBounded(scriptRequirements, requirement, MAX_SCRIPT_REQUIREMENTS));
              }
            }),
        store);
    Set<String> sourceFileNames =
        paths.stream().map(NativeDependencyScanResult::fileName).collect(Collectors.toSet());
    // Skip libraries that the source tree already contains. For example, a `zlib.h` file or a
    // `vendor/zlib` folder shows that it contains zlib.
    findHeaderProviders(sourceFileNames.stream()).forEach(scriptRequirements::remove);
    Set<String> providedNames =
        paths.stream()
            .flatMap(path -> OPTIONAL_FOLDER_PATTERN.matcher(path).results())
            .map(match ->
                CondaLibraryConsistencyCheck.baseName(match.group(1).toLowerCase(Locale.ROOT)))
            .collect(Collectors.toCollection(HashSet::new));
    // A library such as numpy or pybind11 needs no conda package if `build-system.requires` already
    // installs it.
    for (String text : source.buildSystem().requires()) {
      providedNames.add(Requirement.parse(text).name().value());
    }
    scriptRequirements.removeIf(
        requirement -> CondaLibraryConsistencyCheck.hasBaseNameIn(requirement, providedNames));
    return new NativeDependencyScanResult(
        paths.stream().anyMatch(NATIVE_SOURCE_PATTERN.asMatchPredicate()),
        paths.stream().anyMatch(FORTRAN_SOURCE_PATTERN.asMatchPredicate()),
        findHeaderProviders(
            headers.stream()
                .filter(header ->
                    !sourceFileNames.contains(fileName(header))
                        || paths.stream().noneMatch(path -> ("/" + path).contains("/" + header)))),
        List.copyOf(scriptRequirements));
  }

  static boolean isInIgnoredFolder(String path) {
    return IGNORED_FOLDER_PATTERN.matcher(path).find();
  }

  private static <T> void addBounded(NavigableSet<T> set, T element, int maxSize) {
    if (set.add(element) && set.size() > maxSize) {
      set.removeLast();
    }
  }

  private static String fileName(String path) {
    return ArchiveMemberPaths.fileName(path).replaceFirst("\\.in$", "");
  }

  private static List<CondaRequirement> findHeaderProviders(Stream<String> headers) {
    return headers
        .flatMap(header ->
            DistroPackageLookup.findCondaPackage(DistroPackageLookup.Kind.HEADER, header).stream())
        .distinct()
        .map(CondaRequirement.Kind.FOUND::of)
        .toList();
  }

  /// Returns the headers that are included outside any `#if`. An `#ifndef` block is treated as
  /// unconditional, because its condition is usually true.
  private static List<String> findUnconditionalIncludes(String text) {
    List<String> headers = new ArrayList<>();
    BitSet conditionalDepths = new BitSet();
    int depth = 0;
    for (Matcher matcher = DIRECTIVE_PATTERN.matcher(text); matcher.find(); ) {
      switch (matcher.group(1)) {
        case "if", "ifndef" -> conditionalDepths.set(++depth, matcher.group(1).equals("if"));
        case "el" -> conditionalDepths.set(depth, depth > 0);
        case "endif" -> {
          conditionalDepths.clear(depth);
          depth = Math.max(0, depth - 1);
        }
        case null, default -> {
          if (conditionalDepths.isEmpty()) {
            headers.add(matcher.group(2));
          }
        }
      }
    }
    return headers;
  }
}
