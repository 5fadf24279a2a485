package org.asaman.formats.sbom;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.resource.Resource;
import org.asaman.formats.wheel.BundledLibrary;

/// The upstream project of a shared library, with the names that security advisories use. The known
/// projects are listed in `libraries.tsv`.
///
/// @param cpeProducts the project's `vendor:product` pairs in the CPE dictionary, if any
/// @param condaPackages the conda-forge packages that contain the project
/// @param libraryStems the file names of its libraries, without hash, version and `.so`
public record UpstreamProject(
    String name, List<String> cpeProducts, List<String> condaPackages, List<String> libraryStems) {
  private static final List<UpstreamProject> PROJECTS =
      Resource.lines("formats/sbom/libraries.tsv")
          .map(line -> line.split("\t", -1))
          .map(row ->
              new UpstreamProject(row[0], parseList(row[1]), parseList(row[2]), parseList(row[3])))
          .toList();

  private static final Map<String, UpstreamProject> BY_NAME = indexByName();

  private static Map<String, UpstreamProject> indexByName() {
    Map<String, UpstreamProject> projectsByName = new HashMap<>();
    for (UpstreamProject project : PROJECTS) {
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
  public static Optional<UpstreamProject> findByName(String name) {
    return Optional.ofNullable(BY_NAME.get(ProjectName.normalize(name)));
  }

  /// Finds the project of a library such as `libssl`.
  public static Optional<UpstreamProject> findByLibrary(String stem) {
    return PROJECTS.stream()
        .filter(project ->
            project.libraryStems.stream()
                .map(library -> BundledLibrary.stemOf(library + ".so"))
                .anyMatch(stem::equals))
        .findFirst();
  }

  /// Finds a project by a user-supplied project, package or library name.
  public static Optional<UpstreamProject> findByNameOrLibrary(ProjectName name) {
    return findByName(name.value()).or(() -> findByLibrary(name.value()));
  }

  /// Returns true if a user-supplied name refers to this library package. For example, `libxml2`
  /// matches `libxml2-16`, `openssl` matches `openssl-libs`, `postgresql` matches `libpq`, and
  /// `libssl` matches `openssl`.
  public static boolean matchesPackage(ProjectName requestedName, String packageName) {
    return ProjectName.normalize(packageName)
            .matches("(lib)?" + Pattern.quote(requestedName.value()) + "\\d*(-(libs|devel|\\d+))?")
        || findByNameOrLibrary(requestedName)
            .filter(project -> project.condaPackages.contains(packageName))
            .isPresent();
  }

  /// Returns the project's CPE 2.3 names for a version, with the name in current use first.
  public List<String> cpes(String version) {
    String escapedVersion = version.replaceAll("[^\\w.-]", "\\\\$0");
    return cpeProducts.stream()
        .map(product -> "cpe:2.3:a:" + product + ":" + escapedVersion + ":*:*:*:*:*:*:*")
        .toList();
  }
}
