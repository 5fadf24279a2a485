package org.asaman.proof.project;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.asaman.proof.tree.ArchiveMemberPaths;

/// How setuptools finds packages that the settings do not list.
final class SetuptoolsPackageDiscovery {
  private static final List<String> NO_PACKAGES =
      Stream.of(
              "ci bin debian doc docs documentation manpages news newsfragments changelog test tests unit_test unit_tests example examples scripts tools util utils python build dist venv env requirements tasks fabfile site_scons benchmark benchmarks exercise exercises htmlcov [._]*"
                  .split(" "))
          .flatMap(name -> Stream.of(name, name + ".*"))
          .toList();
  private static final List<String> NO_MODULES =
      List.of(
          "setup conftest test tests example examples build toxfile noxfile pavement dodo tasks fabfile [Ss][Cc]onstruct conanfile manage benchmark benchmarks exercise exercises [._]*"
              .split(" "));
  private static final String IDENTIFIER = "(?U)[^\\W\\d]\\w*";

  private SetuptoolsPackageDiscovery() {}

  /// Dotted names of packages and of single modules.
  record Found(List<String> packages, List<String> modules) {}

  /// An sdist lacks the `__init__.py` of an excluded package, so the packages inside it are
  /// doubtful.
  static List<SetupPyExpressionValue> found(
      TrackingProjectFileReader folder,
      String root,
      boolean namespaces,
      List<String> include,
      List<String> exclude) {
    Set<String> names = new TreeSet<>(packages(folder, root, namespaces, include, exclude));
    List<String> gaps =
        namespaces ? List.of() : exclude.stream().filter(name -> name.matches("[\\w.]+")).toList();
    for (String gap : gaps) {
      packages(folder, root + "/" + gap.replace('.', '/'), false, List.of("*"), List.of()).stream()
          .map(inner -> gap + "." + inner)
          .filter(name -> folder.matchesAny(include, name) && !folder.matchesAny(exclude, name))
          .forEach(names::add);
    }
    List<String> inGaps = gaps.stream().map(gap -> gap + ".*").toList();
    return names.stream()
        .map(name ->
            folder.matchesAny(inGaps, name)
                ? new SetupPyExpressionValue.Text(name).maybe()
                : new SetupPyExpressionValue.Text(name))
        .toList();
  }

  static List<String> packages(
      TrackingProjectFileReader folder,
      String root,
      boolean namespaces,
      List<String> include,
      List<String> exclude) {
    List<String> packages = new ArrayList<>();
    Deque<String> rest = new ArrayDeque<>(folder.children(root));
    while (!rest.isEmpty()) {
      String path = rest.pop();
      String name = TrackingProjectFileReader.inside(root, path).replace('/', '.');
      if (!folder.has(path)
          && !ArchiveMemberPaths.name(path).contains(".")
          && (namespaces || folder.has(path + "/__init__.py"))) {
        if (folder.matchesAny(include, name)
            && !folder.matchesAny(exclude, name)
            && !name.equals("ez_setup")
            && !name.endsWith("__pycache__")) {
          packages.add(name);
        }
        rest.addAll(folder.children(path));
      }
    }
    return packages;
  }

  /// The automatic discovery. It adds `src` to the folders if that decides.
  static Found automatic(TrackingProjectFileReader folder, Map<String, String> folders) {
    List<String> named =
        folders.keySet().stream()
            .filter(name -> !name.isEmpty())
            .flatMap(name ->
                Stream.concat(
                    Stream.of(name),
                    packages(folder, folders.getOrDefault(name, ""), true, List.of("*"), List.of())
                        .stream()
                        .map(inner -> name + "." + inner)))
            .toList();
    if (!named.isEmpty()) {
      return new Found(named, List.of());
    }
    String source = folders.getOrDefault("", "src");
    if (folder.hasFolder(source)) {
      folders.put("", source);
      return new Found(
          packages(folder, source, true, List.of("*"), List.of()),
          modules(folder, source, List.of()));
    }
    List<String> flat =
        packages(folder, "", true, List.of("*"), NO_PACKAGES).stream()
            .filter(name ->
                Stream.of(name.replaceFirst("^(\\w+)-stubs", "$1").split("\\."))
                    .allMatch(part -> part.matches(IDENTIFIER)))
            .toList();
    return new Found(flat, flat.isEmpty() ? modules(folder, "", NO_MODULES) : List.of());
  }

  private static List<String> modules(
      TrackingProjectFileReader folder, String root, List<String> exclude) {
    return folder.globFiles(root + "/*.py", false).stream()
        .map(path -> ArchiveMemberPaths.name(path).replaceFirst("\\.py$", ""))
        .filter(name -> name.matches(IDENTIFIER) && !folder.matchesAny(exclude, name))
        .toList();
  }
}
