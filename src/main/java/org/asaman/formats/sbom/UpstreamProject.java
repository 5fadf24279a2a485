package org.asaman.formats.sbom;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.resource.Resource;
import org.asaman.formats.wheel.BundledLibrary;

/// The project that a shared library comes from, under the names that advisories use. The table
/// `libraries.tsv` lists them.
///
/// @param products its `vendor:product` pairs in the CPE dictionary; empty if it has none
/// @param packages the packages of conda-forge that hold it
/// @param files the names of its libraries, without hash, version and `.so`
public record UpstreamProject(
    String name, List<String> products, List<String> packages, List<String> files) {
  private static final List<UpstreamProject> ALL =
      Resource.lines("formats/sbom/libraries.tsv")
          .map(line -> line.split("\t", -1))
          .map(row -> new UpstreamProject(row[0], list(row[1]), list(row[2]), list(row[3])))
          .toList();

  private static final Map<String, UpstreamProject> BY_NAME = byName();

  private static Map<String, UpstreamProject> byName() {
    Map<String, UpstreamProject> byName = new HashMap<>();
    for (UpstreamProject project : ALL) {
      project.packages.forEach(name -> byName.put(ProjectName.normalize(name), project));
      byName.putIfAbsent(ProjectName.normalize(project.name), project);
    }
    return byName;
  }

  private static List<String> list(String cell) {
    return cell.equals("-") ? List.of() : List.of(cell.split(",", -1));
  }

  /// Finds a project by its own name, or by that of one of its packages.
  public static Optional<UpstreamProject> named(String name) {
    return Optional.ofNullable(BY_NAME.get(ProjectName.normalize(name)));
  }

  /// Finds the project of a library such as `libssl`.
  public static Optional<UpstreamProject> ofFile(String stem) {
    return ALL.stream()
        .filter(project ->
            project.files.stream()
                .map(file -> BundledLibrary.stemOf(file + ".so"))
                .anyMatch(stem::equals))
        .findFirst();
  }

  /// Finds the project that a user means by its name, a package or a library file.
  public static Optional<UpstreamProject> meantBy(ProjectName name) {
    return named(name.value()).or(() -> ofFile(name.value()));
  }

  /// Whether a user who writes `wanted` means this package of a library. `libxml2` means
  /// `libxml2-16` too, `openssl` means `openssl-libs`, `postgresql` means `libpq`, and `libssl`
  /// means `openssl`.
  public static boolean isMeant(ProjectName wanted, String packageName) {
    return ProjectName.normalize(packageName)
            .matches("(lib)?" + Pattern.quote(wanted.value()) + "\\d*(-(libs|devel|\\d+))?")
        || meantBy(wanted).filter(project -> project.packages.contains(packageName)).isPresent();
  }

  /// Returns its CPE 2.3 names for a version, the current one first.
  public List<String> cpes(String version) {
    String escaped = version.replaceAll("[^\\w.-]", "\\\\$0");
    return products.stream()
        .map(product -> "cpe:2.3:a:" + product + ":" + escaped + ":*:*:*:*:*:*:*")
        .toList();
  }
}
