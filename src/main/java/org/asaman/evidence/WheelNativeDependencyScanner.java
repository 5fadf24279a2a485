package org.asaman.evidence;

import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.check.compare.diff.ElfSymbolAndStringComparer;
import org.asaman.formats.archive.ArchiveLimits;
import org.asaman.formats.archive.ZipArchive;
import org.asaman.formats.archive.ZipMember;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.DisplayTextSanitizer;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.sbom.KnownNativeLibrary;
import org.asaman.formats.sbom.SbomComponent;
import org.asaman.formats.sbom.WheelSbom;
import org.asaman.formats.wheel.BundledLibrary;
import org.asaman.formats.wheel.MachineCode;
import org.asaman.host.pins.MesonWrapArchive;

/// Finds the native libraries and Rust crates inside a wheel.
final class WheelNativeDependencyScanner {
  /// The size limit for files that are scanned for the identifying strings of known libraries.
  private static final long MAX_SCANNED_FILE_BYTES = 64L << 20;

  private static final Pattern NAME_AND_VERSION = Pattern.compile("(.+) (\\d\\S*)");
  private static final Pattern VERSIONED_ARCHIVE_NAME =
      Pattern.compile("(.+?)[-_]v?(\\d[\\w.]*?)\\.(tar\\.\\w+|tgz|zip)");

  /// The qualifier of a package URL that names the patched wheel in which a component is.
  private static final String PATCHED_WHEEL_QUALIFIER = "patched_in=sha256:";

  private final SbomWheelEntry wheel;
  private final WheelSbom sbom;
  private final List<SbomComponent> components = new ArrayList<>();
  private final List<LibraryOccurrence> occurrences = new ArrayList<>();

  /// Maps the path of each bundled library to the base names of the libraries that it loads, such
  /// as `libssl`.
  private final Map<String, List<String>> neededLibrariesByPath = new HashMap<>();

  /// The libraries that the SBOM lists for the wheel before its files are scanned.
  private final List<SbomComponent> declaredLibraries;

  private boolean mayContainMachineCode;

  /// A file in the wheel that contains a library.
  ///
  /// @param sha256 the file's hash; empty if the library is statically linked into a larger file
  record LibraryOccurrence(SbomComponent library, String path, Optional<String> sha256) {
    boolean isWholeFile() {
      return sha256.isPresent();
    }
  }

  WheelNativeDependencyScanner(SbomWheelEntry wheel) {
    this.wheel = wheel;
    this.sbom =
        wheel.wheel().file().map(WheelSbom::read).orElse(new WheelSbom(List.of(), Map.of()));
    sbom.components().stream()
        .filter(component -> !describesWheelItself(component))
        .map(this::withSystemPackageLicense)
        .map(this::enrichComponent)
        .forEach(components::add);
    Set<String> declaredCrates =
        components.stream()
            .filter(component -> component.hasPurlType("cargo"))
            .map(crate -> crate.name() + " " + crate.version())
            .collect(Collectors.toSet());
    Stream.concat(
            wheel.crates().stream().map(crate -> crateComponent(crate.name(), crate.version())),
            wheel.otherCrates().stream()
                .map(crate -> crateComponent(crate.name(), crate.version())))
        .filter(crate -> !declaredCrates.contains(crate.name() + " " + crate.version()))
        .distinct()
        .map(this::enrichComponent)
        .forEach(components::add);
    for (MesonWrapArchive wrap : wheel.mesonWraps()) {
      // Skip archives without a version in their name. They contain only Meson build files for
      // another archive.
      Matcher nameMatcher = VERSIONED_ARCHIVE_NAME.matcher(wrap.name());
      if (nameMatcher.matches()) {
        components.add(
            createLibraryComponent(nameMatcher.group(1), nameMatcher.group(2))
                .withHash("SHA-256", wrap.content().hash()));
      }
    }
    declaredLibraries =
        components.stream()
            .filter(component -> component.shipped() && !component.hasPurlType("cargo"))
            .toList();
    wheel.wheel().file().ifPresent(this::scanWheelFiles);
  }

  private static SbomComponent crateComponent(String name, String version) {
    return SbomComponent.of(name, version, SbomComponent.purl("cargo", name, version));
  }

  List<SbomComponent> components() {
    return components;
  }

  List<LibraryOccurrence> occurrences() {
    return occurrences;
  }

  /// Returns the components that the wheel's patches may have fixed.
  List<SbomComponent> patchableComponents() {
    return components.stream()
        .filter(component ->
            component.shipped()
                && component.purl().contains(PATCHED_WHEEL_QUALIFIER + wheel.wheel().sha256()))
        .toList();
  }

  /// Returns true if the component's package URL is unique to one patched wheel.
  static boolean isInPatchedWheel(SbomComponent component) {
    return component.purl().contains(PATCHED_WHEEL_QUALIFIER);
  }

  /// Gives a component of the wheel's own source a package URL of its own, if the patches fix an
  /// advisory. A VEX statement can then name this copy, and leave those in other wheels alone.
  private SbomComponent markIfPatchable(SbomComponent component) {
    return wheel.wheel().fixesAdvisories()
            && (component.hasPurlType("generic") || component.hasPurlType("cargo"))
        ? component.withPurlQualifier(PATCHED_WHEEL_QUALIFIER + wheel.wheel().sha256())
        : component;
  }

  /// Maps each Rust crate or native library in the wheel to the crates and libraries that it
  /// depends on.
  Map<SbomComponent, List<SbomComponent>> buildDependencyGraph() {
    Map<SbomComponent, List<SbomComponent>> edges = new LinkedHashMap<>();
    sbom.dependencies()
        .forEach((dependent, usedComponents) -> {
          if (!describesWheelItself(dependent)) {
            edges.put(
                enrichComponent(dependent),
                usedComponents.stream()
                    .filter(component -> !describesWheelItself(component))
                    .map(this::enrichComponent)
                    .collect(Collectors.toCollection(ArrayList::new)));
          }
        });
    for (LibraryOccurrence dependent : occurrences) {
      List<String> stems =
          dependent.isWholeFile()
              ? neededLibrariesByPath.getOrDefault(dependent.path(), List.of())
              : List.of();
      List<SbomComponent> usedComponents =
          occurrences.stream()
              .filter(occurrence ->
                  occurrence.isWholeFile()
                      && stems.contains(BundledLibrary.stemOf(occurrence.path())))
              .map(LibraryOccurrence::library)
              .toList();
      if (!usedComponents.isEmpty()) {
        edges.computeIfAbsent(dependent.library(), _ -> new ArrayList<>()).addAll(usedComponents);
      }
    }
    return edges;
  }

  /// Returns true if the wheel contains machine code, or if it is too corrupt to tell.
  boolean mayContainMachineCode() {
    return mayContainMachineCode;
  }

  private boolean describesWheelItself(SbomComponent component) {
    return (component.hasPurlType("pypi") || component.purl().isEmpty())
        && ProjectName.normalize(component.name())
            .equals(ProjectName.normalize(wheel.wheel().name()));
  }

  /// Returns the license of the system package that supplied a bundled library, or an empty list if
  /// the license is unknown.
  private static List<SbomComponent.License> toNamedLicenses(BuildRecord.Owner systemPackage) {
    // Use a license name rather than an SPDX expression, because consumers of the SBOM read
    // `license.name`.
    return systemPackage.license().map(SbomComponent.License::named).stream().toList();
  }

  private SbomComponent withSystemPackageLicense(SbomComponent library) {
    return wheel.bundledLibraries().stream()
        .flatMap(bundledLibrary -> bundledLibrary.owner().stream())
        .filter(systemPackage ->
            systemPackage.license().isPresent()
                && SlsaProvenance.toPackageUrl(systemPackage).equals(library.purl()))
        .findFirst()
        .map(systemPackage -> library.withLicenses(toNamedLicenses(systemPackage)))
        .orElse(library);
  }

  /// Returns a copy of an SBOM component with any known details added, such as its SHA-256 from the
  /// lock file.
  private SbomComponent enrichComponent(SbomComponent component) {
    if (component.hasPurlType("cargo")) {
      return wheel.crates().stream()
          .filter(crate ->
              crate.name().equals(component.name()) && crate.version().equals(component.version()))
          .findFirst()
          .map(crate -> component.withHash("SHA-256", crate.sha256()))
          // A patch cannot change a crate from a registry, because its hash is locked.
          .orElseGet(() -> markIfPatchable(component));
    }
    SbomComponent hashedComponent =
        wheel.toolchain().stream()
            .filter(condaPackage ->
                component.hasPurlType("conda")
                    && condaPackage.name().equals(component.name())
                    && condaPackage.version().equals(Optional.of(component.version())))
            // A cross-build may lock this package for both the build machine and the target
            // platform. Prefer the target's package.
            .max(
                Comparator.comparing(
                    condaPackage -> !condaPackage.qualifiedName().equals(condaPackage.name())))
            .map(condaPackage -> component.withHash("SHA-256", condaPackage.content().hash()))
            .orElse(component);

    return markIfPatchable(
        component
            .upstreamProject()
            .filter(_ -> component.lacksCpe())
            .map(hashedComponent::withUpstream)
            .orElse(hashedComponent));
  }

  private SbomComponent createLibraryComponent(String name, String version) {
    String purl =
        version.isEmpty()
            ? ""
            : SbomComponent.purl("generic", name.toLowerCase(Locale.ROOT), version);
    return enrichComponent(SbomComponent.of(name, version, purl));
  }

  /// Scans the wheel for bundled and statically linked libraries, and adds any that the wheel's
  /// SBOM does not list.
  private void scanWheelFiles(Path file) {
    try (ZipArchive archive = ZipArchive.open(file, ArchiveLimits.DEFAULT)) {
      for (ZipMember member : archive.members()) {
        Optional<BuildRecord.Graft> bundledLibrary =
            wheel.bundledLibraries().stream()
                .filter(candidate -> candidate.file().equals(member.name()))
                .findFirst();

        if (!member.isRegularFile()) {
          continue;
        }
        if (bundledLibrary.isPresent() || BundledLibrary.fromPath(member.name()).isPresent()) {
          mayContainMachineCode = true;
          addBundledLibrary(archive, member, bundledLibrary);
        } else if (archive.read(member, MachineCode::isElf)) {
          mayContainMachineCode = true;
          for (SbomComponent library : findStaticLibraries(readForScanning(archive, member))) {
            addStaticLibrary(library, member);
          }
        }
      }
    } catch (AsamanException _) {
      // A corrupt wheel cannot be scanned, so assume that it contains machine code.
      mayContainMachineCode = true;
    }
  }

  private void addStaticLibrary(SbomComponent library, ZipMember file) {
    addOccurrence(new LibraryOccurrence(library, file.name(), Optional.empty()), true);
  }

  /// States in the SBOM that one of the wheel's files contains a library.
  ///
  /// @param mayAddComponent true to add the library if it is not listed yet, false to ignore it in
  ///   that case
  private void addOccurrence(LibraryOccurrence occurrence, boolean mayAddComponent) {
    Optional<SbomComponent> declaredLibrary =
        declaredLibraries.stream()
            .filter(library -> mayBeSameLibrary(occurrence.library(), library))
            .findFirst();
    if (declaredLibrary.isPresent()) {
      occurrences.add(
          new LibraryOccurrence(declaredLibrary.get(), occurrence.path(), occurrence.sha256()));
    } else if (mayAddComponent) {
      components.add(occurrence.library());
      occurrences.add(occurrence);
    }
  }

  /// Returns true if a library that was found in a file may be the declared one. A different
  /// version shows a second copy, which has its own advisories.
  private static boolean mayBeSameLibrary(SbomComponent found, SbomComponent declared) {
    boolean isSameProject =
        (found.upstreamProject().isPresent()
                && found.upstreamProject().equals(declared.upstreamProject()))
            || ExceptionTranslator.tryParse(() -> ProjectName.of(found.name()))
                .filter(name -> KnownNativeLibrary.matchesPackage(name, declared.name()))
                .isPresent();
    return isSameProject
        && (found.version().isEmpty()
            || found.upstreamVersion().equals(declared.upstreamVersion()));
  }

  /// Returns the member's content, or an empty array if the member exceeds
  /// [#MAX_SCANNED_FILE_BYTES].
  private static byte[] readForScanning(ZipArchive archive, ZipMember member) {
    return member.size() > MAX_SCANNED_FILE_BYTES
        ? new byte[0]
        : archive.read(member, InputStream::readAllBytes);
  }

  private List<SbomComponent> findStaticLibraries(byte[] file) {
    return ElfSymbolAndStringComparer.findAllStaticLibraries(file).stream()
        .map(nameAndVersion -> {
          Matcher matcher = NAME_AND_VERSION.matcher(nameAndVersion);
          return matcher.matches()
              ? createLibraryComponent(matcher.group(1), matcher.group(2))
              : createLibraryComponent(nameAndVersion, "");
        })
        .toList();
  }

  /// Adds a shared library file from the wheel to the SBOM.
  ///
  /// @param libraryOrigin where the build copied the library from, if known
  private void addBundledLibrary(
      ZipArchive archive, ZipMember member, Optional<BuildRecord.Graft> libraryOrigin) {
    byte[] content = readForScanning(archive, member);
    List<String> neededLibraries =
        ElfSymbolAndStringComparer.findNeededLibraries(content).stream()
            .map(BundledLibrary::stemOf)
            .toList();
    neededLibrariesByPath.put(member.name(), neededLibraries);
    // Conda components indicate a hermetic build, whose SBOM already lists all bundled libraries.
    boolean mayAddComponent =
        declaredLibraries.stream().noneMatch(component -> component.hasPurlType("conda"));
    List<SbomComponent> detectedLibraries = findStaticLibraries(content);
    String stem = BundledLibrary.stemOf(member.name());
    String name =
        KnownNativeLibrary.findByLibrary(stem)
            .map(KnownNativeLibrary::name)
            .orElse(DisplayTextSanitizer.escape(stem));
    // Take the version from the system package that supplied the library, or else from strings in
    // the file.
    SbomComponent library =
        libraryOrigin
            .flatMap(BuildRecord.Graft::owner)
            .map(owner -> {
              String purl = SlsaProvenance.toPackageUrl(owner);
              return enrichComponent(SbomComponent.of(owner.name(), owner.version(), purl))
                  .withLicenses(toNamedLicenses(owner));
            })
            .or(() ->
                detectedLibraries.stream()
                    .filter(candidate -> candidate.name().equals(name))
                    .findFirst())
            .orElse(SbomComponent.of(name, "", ""));
    String sha256 = archive.read(member, Digest::ofStream).hash();
    addOccurrence(
        new LibraryOccurrence(
            library.withHash("SHA-256", sha256), member.name(), Optional.of(sha256)),
        mayAddComponent);
    // A library may have others linked in. Its own version text does not count, and neither does
    // that of a library that it loads, which comes from a header.
    List<String> loadedProjects =
        neededLibraries.stream()
            .flatMap(needed -> KnownNativeLibrary.findByLibrary(needed).stream())
            .map(KnownNativeLibrary::name)
            .toList();
    for (SbomComponent linked : detectedLibraries) {
      // zlib-ng has the version text of zlib, with its own number.
      boolean isItself = name.equals(linked.name()) || name.equals(linked.name() + "-ng");
      if (!linked.version().isEmpty() && !isItself && !loadedProjects.contains(linked.name())) {
        addStaticLibrary(linked, member);
      }
    }
  }
}
