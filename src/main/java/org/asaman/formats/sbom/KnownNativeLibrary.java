package org.asaman.formats.sbom;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.resource.ClasspathResources;
import org.asaman.formats.wheel.BundledLibrary;

/// The open-source project behind a shared library, such as OpenSSL for `libssl`. The known
/// projects are listed in `libraries.tsv`.
///
/// @param name the name that security advisories use
/// @param cpeProducts the project's `vendor:product` IDs in vulnerability databases, if any
/// @param condaPackages the conda-forge packages that contain the project
/// @param libraryStems the base names of its libraries, such as `libssl`
public record KnownNativeLibrary(
    String name, List<String> cpeProducts, List<String> condaPackages, List<String> libraryStems) {
  private static final List<KnownNativeLibrary> PROJECTS =
      ClasspathResources.lines("formats/sbom/libraries.tsv")
          .map(line -> line.split("\t", -1))
          .map(fields ->
              new KnownNativeLibrary(
                  fields[0], parseList(fields[1]), parseList(fields[2]), parseList(fields[3])))
          .toList();

  private static final Map<String, KnownNativeLibrary> BY_NAME = indexByName();

  private static Map<String, KnownNativeLibrary> indexByName() {
    Map<String, KnownNativeLibrary> projectsByName = new HashMap<>();
    for (KnownNativeLibrary project : PROJECTS) {
      project.condaPackages.forEach(
          name -> projectsByName.put(ProjectName.normalize(name), project));
      projectsByName.putIfAbsent(ProjectName.normalize(project.name), project);
    }
    return projectsByName;
  }

  private static List<String> parseList(String cell) {
    return cell.equals("-") ? List.of() : List.of(cell.split(",", -1));
  }

  /// Finds a project by its upstream name or the name of one of its conda packages.
  public static Optional<KnownNativeLibrary> findByName(String name) {
    return Optional.ofNullable(BY_NAME.get(ProjectName.normalize(name)));
  }

  /// Finds the upstream project that provides a library, such as OpenSSL for `libssl`.
  public static Optional<KnownNativeLibrary> findByLibrary(String stem) {
    return PROJECTS.stream()
        .filter(project ->
            project.libraryStems.stream()
                .map(library -> BundledLibrary.stemOf(library + ".so"))
                .anyMatch(stem::equals))
        .findFirst();
  }

  /// Finds a project by the name of a Linux distribution's package. Red Hat adds `-libs` to a
  /// project's name, and Debian adds a number to a library's, as in `libssl3` and `zlib1g`.
  static Optional<KnownNativeLibrary> findBySystemPackage(String packageName) {
    String name = packageName.replaceFirst("(-libs?|t64)$", "");
    String stem = name.replaceFirst("-?\\d[\\d.]*g?$", "");
    return findByName(name)
        .or(() ->
            stem.equals(name)
                ? Optional.empty()
                : findByName(stem).or(() -> findByLibrary(BundledLibrary.stemOf(stem + ".so"))));
  }

  /// Finds a project by any name that a user might type: its own (`openssl`), a conda package's, or
  /// a library's (`libssl`).
  public static Optional<KnownNativeLibrary> findByNameOrLibrary(ProjectName name) {
    return findByName(name.value()).or(() -> findByLibrary(name.value()));
  }

  /// Returns true if `requestedName` refers to the given conda or system package. The names need
  /// not be equal: `postgresql` matches the package `libpq`, `libxml2` matches `libxml2-16`, and
  /// `openssl` matches `openssl-libs`.
  public static boolean matchesPackage(ProjectName requestedName, String packageName) {
    return ProjectName.normalize(packageName)
            .matches("(lib)?" + Pattern.quote(requestedName.value()) + "\\d*(-(libs|devel|\\d+))?")
        || findByNameOrLibrary(requestedName)
            .filter(project -> project.condaPackages.contains(packageName))
            .isPresent();
  }

  /// Returns the IDs (CPE 2.3) under which vulnerability databases list this version of the
  /// project. The first is for scanners that read only one.
  public List<String> cpes(String version) {
    return cpeProducts.stream()
        .map(product ->
            "cpe:2.3:a:"
                + product
                + ":"
                + cpeVersion(product, version).replaceAll("[^\\w.-]", "\\\\$0")
                + ":*:*:*:*:*:*:*")
        .toList();
  }

  /// Since release 21, protobuf puts a major version for each language before the release's number.
  /// So release 33.5 of `google:protobuf` is version 6.33.5 of `google:protobuf-cpp`.
  private static String cpeVersion(String product, String version) {
    return product.equals("google:protobuf")
        ? version.replaceFirst("^\\d\\.(?=(2[1-9]|[3-9]\\d)\\.\\d)", "")
        : version;
  }
}
