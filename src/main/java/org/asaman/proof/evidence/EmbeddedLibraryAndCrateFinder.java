package org.asaman.proof.evidence;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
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
import org.asaman.engine.toolchain.conda.MesonWrapArchive;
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
import org.asaman.proof.compare.ElfSymbolAndStringComparer;
import org.asaman.proof.tree.FileContentClassifier;

/// Finds the libraries and crates inside a wheel: in its own SBOM, in the pins of its build, and in
/// its files.
final class EmbeddedLibraryAndCrateFinder {
  /// Larger files are not searched for the strings of known libraries.
  private static final long LARGEST_SEARCHED = 64L << 20;

  private static final Pattern NAME_AND_VERSION = Pattern.compile("(.+) (\\d\\S*)");
  private static final Pattern ARCHIVE =
      Pattern.compile("(.+?)[-_]v?(\\d[\\w.]*?)\\.(tar\\.\\w+|tgz|zip)");

  private final SbomWheelWithBuildInputs wheel;
  private final WheelSbom sbom;
  private final List<SbomComponent> components = new ArrayList<>();
  private final List<Occurrence> occurrences = new ArrayList<>();

  /// For each bundled file, the stems of the libraries that it loads.
  private final Map<String, List<String>> loaded = new HashMap<>();

  private boolean hasMachineCode;

  /// A file of the wheel that holds a library.
  ///
  /// @param sha256 of that file, if it is the library alone
  record Occurrence(SbomComponent library, String path, Optional<String> sha256) {}

  EmbeddedLibraryAndCrateFinder(SbomWheelWithBuildInputs wheel) {
    this.wheel = wheel;
    this.sbom =
        wheel.wheel().file().map(WheelSbom::read).orElse(new WheelSbom(List.of(), Map.of()));
    sbom.components().stream()
        .filter(component -> !isTheWheel(component))
        .map(this::withRecordedLicense)
        .map(this::complete)
        .forEach(components::add);
    Set<String> declared =
        components.stream()
            .filter(component -> component.hasPurlType("cargo"))
            .map(crate -> crate.name() + " " + crate.version())
            .collect(Collectors.toSet());
    wheel.crates().stream()
        .filter(crate -> !declared.contains(crate.name() + " " + crate.version()))
        .forEach(crate ->
            components.add(
                complete(
                    SbomComponent.of(
                        crate.name(),
                        crate.version(),
                        SbomComponent.purl("cargo", crate.name(), crate.version())))));
    for (MesonWrapArchive wrap : wheel.wraps()) {
      // An archive without a version holds only Meson's build files for another archive.
      Matcher name = ARCHIVE.matcher(wrap.name());
      if (name.matches()) {
        components.add(
            library(name.group(1), name.group(2)).withHash("SHA-256", wrap.content().hash()));
      }
    }
    wheel.wheel().file().ifPresent(this::searchFiles);
  }

  List<SbomComponent> all() {
    return components;
  }

  List<Occurrence> occurrences() {
    return occurrences;
  }

  /// The crates and libraries that each one uses, by the wheel's own SBOM and by what its bundled
  /// files load.
  Map<SbomComponent, List<SbomComponent>> dependencies() {
    Map<SbomComponent, List<SbomComponent>> edges = new LinkedHashMap<>();
    sbom.dependencies()
        .forEach((user, used) -> {
          if (!isTheWheel(user)) {
            edges.put(
                complete(user),
                used.stream()
                    .filter(component -> !isTheWheel(component))
                    .map(this::complete)
                    .toList());
          }
        });
    for (Occurrence user : occurrences) {
      List<String> stems = loaded.getOrDefault(user.path(), List.of());
      List<SbomComponent> used =
          occurrences.stream()
              .filter(file ->
                  loaded.containsKey(file.path())
                      && stems.contains(BundledLibrary.stemOf(file.path())))
              .map(Occurrence::library)
              .toList();
      if (!used.isEmpty()) {
        edges.merge(
            user.library(),
            used,
            (first, second) -> Stream.concat(first.stream(), second.stream()).toList());
      }
    }
    return edges;
  }

  /// Whether a build may have linked code into it that nothing names.
  boolean hasMachineCode() {
    return hasMachineCode;
  }

  private boolean isTheWheel(SbomComponent component) {
    return (component.hasPurlType("pypi") || component.purl().isEmpty())
        && ProjectName.normalize(component.name())
            .equals(ProjectName.normalize(wheel.wheel().name()));
  }

  /// Readers of evidence find the licence of a build record under `license.name`.
  private static List<SbomComponent.License> licenses(BuildRecord.Owner owner) {
    return owner.license().map(SbomComponent.License::named).stream().toList();
  }

  private SbomComponent withRecordedLicense(SbomComponent library) {
    return wheel.grafts().stream()
        .flatMap(graft -> graft.owner().stream())
        .filter(owner ->
            owner.license().isPresent() && SlsaProvenance.purl(owner).equals(library.purl()))
        .findFirst()
        .map(owner -> library.withLicenses(licenses(owner)))
        .orElse(library);
  }

  /// Adds the hash from the lock, and a library's upstream name and CPE.
  private SbomComponent complete(SbomComponent component) {
    if (component.hasPurlType("cargo")) {
      return wheel.crates().stream()
          .filter(crate ->
              crate.name().equals(component.name()) && crate.version().equals(component.version()))
          .findFirst()
          .map(crate -> component.withHash("SHA-256", crate.sha256()))
          .orElse(component);
    }
    SbomComponent pinned =
        wheel.toolchain().stream()
            .filter(pin ->
                component.hasPurlType("conda")
                    && pin.name().equals(component.name())
                    && pin.version().equals(Optional.of(component.version())))
            // A cross-build may have the package for the builder too.
            .max(Comparator.comparing(pin -> !pin.qualifiedName().equals(pin.name())))
            .map(pin -> component.withHash("SHA-256", pin.content().hash()))
            .orElse(component);

    return KnownNativeLibrary.findByName(component.name())
        .filter(_ -> component.lacksCpe())
        .map(pinned::withUpstream)
        .orElse(pinned);
  }

  private SbomComponent library(String name, String version) {
    return complete(
        SbomComponent.of(
            name,
            version,
            version.isEmpty()
                ? ""
                : SbomComponent.purl("generic", name.toLowerCase(Locale.ROOT), version)));
  }

  /// Adds the libraries that the wheel's SBOM does not name: bundled files, and known libraries
  /// that are linked into a module.
  private void searchFiles(Path file) {
    List<SbomComponent> declared =
        components.stream().filter(component -> !component.hasPurlType("cargo")).toList();
    try (ZipArchive archive = ZipArchive.open(file, ArchiveLimits.DEFAULT)) {
      for (ZipMember member : archive.members()) {
        Optional<BuildRecord.Graft> graft =
            wheel.grafts().stream()
                .filter(candidate -> candidate.file().equals(member.name()))
                .findFirst();

        if (!member.isRegularFile()) {
          continue;
        }
        if (graft.isPresent() || BundledLibrary.fromPath(member.name()).isPresent()) {
          hasMachineCode = true;
          addBundled(archive, member, graft, declared);
        } else if (isElf(archive, member)) {
          hasMachineCode = true;
          for (SbomComponent library : linkedInto(searchable(archive, member))) {
            add(new Occurrence(library, member.name(), Optional.empty()), declared, true);
          }
        }
      }
    } catch (IOException e) {
      throw AsamanException.unreadable(file, e);
    } catch (AsamanException _) {
      // Nothing is known of the content of a damaged wheel, so it may hide anything.
      hasMachineCode = true;
    }
  }

  private static boolean isElf(ZipArchive archive, ZipMember member) throws IOException {
    try (InputStream in = archive.read(member)) {
      return FileContentClassifier.isElf(in.readNBytes(4));
    }
  }

  /// Counts a file for the declared library of the same project, or else for a new component.
  private void add(Occurrence file, List<SbomComponent> declared, boolean mayBeNew) {
    Optional<SbomComponent> known =
        ExceptionTranslator.tryParse(() -> ProjectName.of(file.library().name()))
            .flatMap(name ->
                declared.stream()
                    .filter(library -> KnownNativeLibrary.matchesPackage(name, library.name()))
                    .findFirst());
    if (known.isPresent()) {
      occurrences.add(new Occurrence(known.get(), file.path(), file.sha256()));
    } else if (mayBeNew) {
      components.add(file.library());
      occurrences.add(file);
    }
  }

  /// Returns no bytes for a file that is too large to search.
  private static byte[] searchable(ZipArchive archive, ZipMember member) throws IOException {
    try (InputStream in = archive.read(member)) {
      return member.size() > LARGEST_SEARCHED ? new byte[0] : in.readAllBytes();
    }
  }

  private List<SbomComponent> linkedInto(byte[] file) {
    return ElfSymbolAndStringComparer.librariesIn(file).stream()
        .map(text -> {
          Matcher parts = NAME_AND_VERSION.matcher(text);
          return parts.matches() ? library(parts.group(1), parts.group(2)) : library(text, "");
        })
        .toList();
  }

  /// Adds a bundled file. Its version comes from the package that supplied it, or else from its own
  /// strings.
  private void addBundled(
      ZipArchive archive,
      ZipMember member,
      Optional<BuildRecord.Graft> graft,
      List<SbomComponent> declared)
      throws IOException {
    byte[] content = searchable(archive, member);
    loaded.put(
        member.name(),
        ElfSymbolAndStringComparer.neededBy(content).stream().map(BundledLibrary::stemOf).toList());
    // The SBOM of a hermetic build names all bundled libraries.
    boolean mayBeNew = declared.stream().noneMatch(component -> component.hasPurlType("conda"));
    List<SbomComponent> strings = mayBeNew ? linkedInto(content) : List.of();
    String stem = BundledLibrary.stemOf(member.name());
    String name =
        KnownNativeLibrary.findByLibrary(stem)
            .map(KnownNativeLibrary::name)
            .orElse(DisplayTextSanitizer.escape(stem));
    SbomComponent library =
        graft
            .flatMap(BuildRecord.Graft::owner)
            .map(owner ->
                complete(
                        SbomComponent.of(owner.name(), owner.version(), SlsaProvenance.purl(owner)))
                    .withLicenses(licenses(owner)))
            .or(() -> strings.stream().filter(found -> found.name().equals(name)).findFirst())
            .orElse(SbomComponent.of(name, "", ""));
    try (InputStream in = archive.read(member)) {
      String sha256 = Digest.copyAndHash(in, OutputStream.nullOutputStream()).hash();
      add(
          new Occurrence(library.withHash("SHA-256", sha256), member.name(), Optional.of(sha256)),
          declared,
          mayBeNew);
    }
  }
}
