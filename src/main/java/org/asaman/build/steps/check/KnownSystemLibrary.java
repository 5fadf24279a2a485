package org.asaman.build.steps.check;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.resource.ClasspathResources;
import org.asaman.formats.sbom.KnownNativeLibrary;
import org.asaman.formats.wheel.BundledLibrary;

/// A library that behaves differently in a wheel than on a system, such as OpenSSL. `bundling.tsv`
/// lists them, with what it takes to use the copy of Debian 12 instead.
///
/// @param effect what changes for the user, as a sentence
/// @param sonames the files that Debian 12 has, such as `libssl.so.3`
/// @param newestSymbolVersion the newest that Debian 12 has, such as `OPENSSL_3.0`
/// @param requirement an entry of the `libraries` setting that selects Debian 12's version
/// @param flags the `CPPFLAGS` that a build for that version needs
/// @param variable a `NAME=VALUE` that makes the bundled copy read Debian's settings
record KnownSystemLibrary(
    String name,
    Kind kind,
    Optional<String> effect,
    List<String> sonames,
    Optional<String> newestSymbolVersion,
    Optional<String> requirement,
    Optional<String> flags,
    Optional<String> variable) {
  /// What is at stake, which decides where in a wheel the library matters.
  enum Kind {
    /// It ignores the system's crypto policy. That matters wherever it is used.
    POLICY,
    /// It misses other settings or plugins of the system.
    SETTINGS,
    /// Its objects do not fit another copy in the same process. That matters only if the wheel's
    /// own modules use it, as only they hand objects to other code.
    CLASH
  }

  static final List<KnownSystemLibrary> ALL =
      ClasspathResources.lines("engine/hermetic/bundling.tsv")
          .map(KnownSystemLibrary::parse)
          .toList();

  private static KnownSystemLibrary parse(String line) {
    List<Optional<String>> cells =
        Stream.of(line.split("\t", -1))
            .map(cell -> Optional.of(cell).filter(text -> !text.equals("-")))
            .toList();
    return new KnownSystemLibrary(
        cells.get(0).orElseThrow(),
        Kind.valueOf(cells.get(1).orElseThrow().toUpperCase(Locale.ROOT)),
        cells.get(2),
        cells.get(3).map(files -> List.of(files.split(",", -1))).orElse(List.of()),
        cells.get(4),
        cells.get(5),
        cells.get(6),
        cells.get(7));
  }

  /// Returns the library that a bundled file belongs to, unless the file is only one of its
  /// helpers.
  static Optional<KnownSystemLibrary> of(BuildRecord.Graft graft) {
    return graft
        .owner()
        .flatMap(owner -> KnownNativeLibrary.findByName(owner.name()))
        .flatMap(project ->
            ALL.stream().filter(library -> library.name.equals(project.name())).findFirst())
        .filter(library ->
            library.sonames.isEmpty()
                || library.sonames.stream()
                    .map(BundledLibrary::stemOf)
                    .anyMatch(BundledLibrary.stemOf(graft.file())::equals));
  }

  /// Returns true if code must be compiled for Debian 12's version to run with it.
  boolean needsBuildSettings() {
    return requirement.isPresent() || flags.isPresent();
  }

  /// Returns true for a version of this library's symbols that Debian 12 lacks, such as
  /// `OPENSSL_3.2.0`.
  boolean lacksSymbolVersion(String version) {
    return newestSymbolVersion
        .filter(newest -> version.startsWith(newest.substring(0, newest.indexOf('_') + 1)))
        .filter(newest -> Arrays.compare(majorAndMinor(version), majorAndMinor(newest)) > 0)
        .isPresent();
  }

  private static int[] majorAndMinor(String symbolVersion) {
    return Stream.of(symbolVersion.split("[._]", -1))
        .skip(1)
        .limit(2)
        .mapToInt(Integer::parseInt)
        .toArray();
  }
}
