package org.asaman.check.buildsystem;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.asaman.formats.archive.ArchiveMemberPaths;

/// Emulates setuptools' package discovery: `find_packages()` and the automatic detection of src and
/// flat layouts.
record SetuptoolsPackageDiscovery(ProjectFileReader projectFiles) {
  private static final List<String> FLAT_LAYOUT_EXCLUDED_PACKAGES =
      Stream.of(
              "ci bin debian doc docs documentation manpages news newsfragments changelog test tests unit_test unit_tests example examples scripts tools util utils python build dist venv env requirements tasks fabfile site_scons benchmark benchmarks exercise exercises htmlcov [._]*"
                  .split(" "))
          .flatMap(name -> Stream.of(name, name + ".*"))
          .toList();
  private static final List<String> FLAT_LAYOUT_EXCLUDED_MODULES =
      List.of(
          "setup conftest test tests example examples build toxfile noxfile pavement dodo tasks fabfile [Ss][Cc]onstruct conanfile manage benchmark benchmarks exercise exercises [._]*"
              .split(" "));
  private static final String IDENTIFIER_REGEX = "(?U)[^\\W\\d]\\w*";

  /// The dotted names of the discovered packages and single-file modules.
  record DiscoveryResult(List<String> packages, List<String> modules) {}

  /// Returns the package names that setuptools' `find_packages()` would return for the given
  /// arguments.
  List<SetupPyExpressionValue> evaluateFindPackages(
      String root,
      boolean includeNamespaces,
      List<String> includePatterns,
      List<String> excludePatterns) {
    Set<String> names =
        new TreeSet<>(findPackages(root, includeNamespaces, includePatterns, excludePatterns));
    // An sdist lacks the `__init__.py` of an excluded package, so a build from the sdist does not
    // find that package's subpackages. A build from the repository does. Mark such subpackages as
    // possibly absent.
    List<String> excludedPackages =
        includeNamespaces
            ? List.of()
            : excludePatterns.stream().filter(name -> name.matches("[\\w.]+")).toList();
    for (String excludedPackage : excludedPackages) {
      findAllPackages(root + "/" + excludedPackage.replace('.', '/'), false).stream()
          .map(subpackage -> excludedPackage + "." + subpackage)
          .filter(name ->
              projectFiles.matchesAny(includePatterns, name)
                  && !projectFiles.matchesAny(excludePatterns, name))
          .forEach(names::add);
    }
    List<String> uncertainSubpackagePatterns =
        excludedPackages.stream().map(excludedPackage -> excludedPackage + ".*").toList();
    return names.stream()
        .map(name ->
            projectFiles.matchesAny(uncertainSubpackagePatterns, name)
                ? new SetupPyExpressionValue.StringValue(name).orAbsent()
                : new SetupPyExpressionValue.StringValue(name))
        .toList();
  }

  private List<String> findPackages(
      String root,
      boolean includeNamespaces,
      List<String> includePatterns,
      List<String> excludePatterns) {
    List<String> packages = new ArrayList<>();
    Deque<String> pendingPaths = new ArrayDeque<>(projectFiles.listChildren(root));
    while (!pendingPaths.isEmpty()) {
      String path = pendingPaths.pop();
      String name = ProjectFileReader.relativize(root, path).replace('/', '.');
      if (!projectFiles.hasFile(path)
          && !ArchiveMemberPaths.fileName(path).contains(".")
          && (includeNamespaces || projectFiles.hasFile(path + "/__init__.py"))) {
        if (projectFiles.matchesAny(includePatterns, name)
            && !projectFiles.matchesAny(excludePatterns, name)
            && !name.equals("ez_setup")
            && !name.endsWith("__pycache__")) {
          packages.add(name);
        }
        pendingPaths.addAll(projectFiles.listChildren(path));
      }
    }
    return packages;
  }

  private List<String> findAllPackages(String root, boolean includeNamespaces) {
    return findPackages(root, includeNamespaces, List.of("*"), List.of());
  }

  /// Emulates setuptools' automatic discovery of packages and modules. If a src layout is detected,
  /// adds `src` to `packageDirs`.
  DiscoveryResult discoverAutomatically(Map<String, String> packageDirs) {
    List<String> explicitPackages = new ArrayList<>();
    packageDirs.forEach((name, directory) -> {
      if (!name.isEmpty()) {
        explicitPackages.add(name);
        findAllPackages(directory, true)
            .forEach(subpackage -> explicitPackages.add(name + "." + subpackage));
      }
    });
    if (!explicitPackages.isEmpty()) {
      return new DiscoveryResult(explicitPackages, List.of());
    }
    String sourceRoot = packageDirs.getOrDefault("", "src");
    if (projectFiles.hasDirectory(sourceRoot)) {
      packageDirs.put("", sourceRoot);
      return new DiscoveryResult(
          findAllPackages(sourceRoot, true), findModules(sourceRoot, List.of()));
    }
    List<String> flatLayoutPackages =
        findPackages("", true, List.of("*"), FLAT_LAYOUT_EXCLUDED_PACKAGES).stream()
            .filter(name ->
                Stream.of(name.replaceFirst("^(\\w+)-stubs", "$1").split("\\."))
                    .allMatch(part -> part.matches(IDENTIFIER_REGEX)))
            .toList();
    return new DiscoveryResult(
        flatLayoutPackages, flatLayoutPackages.isEmpty() ? findFlatLayoutModules() : List.of());
  }

  List<String> findFlatLayoutModules() {
    return findModules("", FLAT_LAYOUT_EXCLUDED_MODULES);
  }

  private List<String> findModules(String root, List<String> excludePatterns) {
    return projectFiles.globFiles(root + "/*.py", false).stream()
        .map(path -> ArchiveMemberPaths.fileName(path).replaceFirst("\\.py$", ""))
        .filter(name ->
            name.matches(IDENTIFIER_REGEX) && !projectFiles.matchesAny(excludePatterns, name))
        .toList();
  }
}
