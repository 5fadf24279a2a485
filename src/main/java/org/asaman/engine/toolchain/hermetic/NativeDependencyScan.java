package org.asaman.engine.toolchain.hermetic;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.toolchain.platform.DistroPackageNames;
import org.asaman.engine.source.sdist.SourceTextReader;
import org.asaman.engine.host.cache.JsonCache;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.engine.toolchain.conda.CondaRequirement;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.requirements.Requirement;

/// The languages of a source, and the libraries that its files ask the system for.
///
/// @param byHeaders the packages with the headers that its code always includes, and that it lacks
/// @param byScripts the packages that its build scripts name, perhaps only for an option
record NativeDependencyScan(
    boolean nativeCode,
    boolean fortran,
    List<CondaRequirement> byHeaders,
    List<CondaRequirement> byScripts) {
  private static final int MOST = 30;
  private static final Pattern NATIVE = Pattern.compile(".*\\.(c|cc|cpp|cxx|pyx|rs)");
  private static final Pattern FORTRAN = Pattern.compile("(?i).*\\.(f|f77|f90|f95|f03)");
  private static final Pattern CODE = Pattern.compile(".*\\.(c|cc|cpp|cxx|h|hpp|i|pyx|pxd|pxi)");

  /// Folders whose code is no part of a wheel.
  private static final Pattern NOT_BUILT =
      Pattern.compile(
          "(?:^|/)(?:\\.[^/]*|tests?|testing|test cases|docs?|examples?|bench(?:marks?)?)/");

  /// Folders with copies of other projects or with optional parts. A build uses only some of their
  /// files.
  private static final Pattern PARTLY_BUILT =
      Pattern.compile(
          "(?i)(?:^|/)_?(?:(?:third|3rd)[_-]?party|vendor[\\w-]*|bundled|subprojects|submodules|deps|extern(?:als?)?|contrib|plugins|tools|demos?|fuzz\\w*)/(\\w*)");

  private static final Pattern DIRECTIVE =
      Pattern.compile(
          "(?m)(?:^|['\"])[ \\t]*+(?:#[ \\t]*+(ifndef|if|el|endif)|(?:#[ \\t]*+include|cdef extern from)[ \\t]*+[<\"']{1,2}([\\w./+-]{1,100}))");

  static NativeDependencyScan of(SourcePackage source, CacheStore store) {
    // The number goes up when the scan or its table changes.
    Digest key = Digest.ofUtf8("source scan 4\n" + source.tree() + source.config().directory());
    return JsonCache.get(store, key, NativeDependencyScan.class, () -> read(source, store));
  }

  private static NativeDependencyScan read(SourcePackage source, CacheStore store) {
    List<String> paths = new ArrayList<>();
    NavigableSet<String> headers = new TreeSet<>();
    NavigableSet<CondaRequirement> named = new TreeSet<>(Comparator.comparing(CondaRequirement::toString));
    source.read(
        new SourceTextReader(
            path ->
                !NOT_BUILT.matcher(path).find()
                    && paths.add(path)
                    && !PARTLY_BUILT.matcher(path).find()
                    && (CODE.matcher(path).matches() || BuildScriptScanner.isAt(path)),
            (path, text) -> {
              included(text).stream()
                  .filter(header ->
                      DistroPackageNames.findCondaPackage(DistroPackageNames.Kind.HEADER, header).isPresent())
                  .forEach(header -> addFirstOnes(headers, header, 100 * MOST));
              if (BuildScriptScanner.isAt(path)) {
                new BuildScriptScanner(text)
                    .requests()
                    .forEach(request -> addFirstOnes(named, request, MOST));
              }
            }),
        store);
    Set<String> own = paths.stream().map(NativeDependencyScan::fileName).collect(Collectors.toSet());
    // A source brings a library if it has its main header, or a copy of the project.
    packages(own.stream()).forEach(named::remove);
    Set<String> copies =
        paths.stream()
            .flatMap(path -> PARTLY_BUILT.matcher(path).results())
            .map(found -> LibraryCompatibilityCheck.family(found.group(1).toLowerCase(Locale.ROOT)))
            .collect(Collectors.toSet());
    named.removeIf(one -> one.names().map(LibraryCompatibilityCheck::family).anyMatch(copies::contains));
    // Its build requirements bring libraries such as numpy and pybind11.
    source.buildSystem().requires().stream()
        .map(text -> Requirement.parse(text).name().value())
        .forEach(tool ->
            named.removeIf(one -> one.names().map(LibraryCompatibilityCheck::family).anyMatch(tool::equals)));
    return new NativeDependencyScan(
        paths.stream().anyMatch(NATIVE.asMatchPredicate()),
        paths.stream().anyMatch(FORTRAN.asMatchPredicate()),
        packages(
            headers.stream()
                .filter(header ->
                    !own.contains(fileName(header))
                        || paths.stream().noneMatch(path -> ("/" + path).contains("/" + header)))),
        List.copyOf(named));
  }

  private static <T> void addFirstOnes(NavigableSet<T> all, T one, int most) {
    if (all.add(one) && all.size() > most) {
      all.removeLast();
    }
  }

  private static String fileName(String path) {
    return path.substring(path.lastIndexOf('/') + 1).replaceFirst("\\.in$", "");
  }

  private static List<CondaRequirement> packages(Stream<String> headers) {
    return headers
        .flatMap(header -> DistroPackageNames.findCondaPackage(DistroPackageNames.Kind.HEADER, header).stream())
        .distinct()
        .map(CondaRequirement.Kind.FOUND::of)
        .toList();
  }

  /// The headers outside every `#if`. An `#ifndef` is mostly true, so it does not count.
  private static List<String> included(String text) {
    List<String> headers = new ArrayList<>();
    BitSet conditional = new BitSet();
    int depth = 0;
    for (Matcher found = DIRECTIVE.matcher(text); found.find(); ) {
      switch (found.group(1)) {
        case "if", "ifndef" -> conditional.set(++depth, found.group(1).equals("if"));
        case "el" -> conditional.set(depth, depth > 0);
        case "endif" -> {
          conditional.clear(depth);
          depth = Math.max(0, depth - 1);
        }
        case null, default -> {
          if (conditional.isEmpty()) {
            headers.add(found.group(2));
          }
        }
      }
    }
    return headers;
  }
}
