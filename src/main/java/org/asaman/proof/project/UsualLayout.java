package org.asaman.proof.project;

import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.proof.model.FileRole;
import org.asaman.proof.tree.FilePaths;

/// Where projects usually keep their packages. An open plan starts from this, if the settings name
/// none.
final class UsualLayout {
  private static final List<String> ROOTS = List.of("", "src", "lib", "Lib", "python");
  private static final Pattern DEVELOPMENT =
      Pattern.compile("tools|scripts|ci|setup|conftest|noxfile|");

  private UsualLayout() {}

  static void install(Build build) {
    install(build, ROOTS);
  }

  /// Takes the package that is named like the project, or else those of the first root that has
  /// any.
  static void install(Build build, List<String> roots) {
    ProjectFolder folder = build.folder();
    String project = folder.release.name().value() + "-";
    Predicate<String> own =
        path ->
            project.startsWith(ProjectName.normalize(FilePaths.topName(FilePaths.name(path))) + "-")
                && !roots.contains(path);
    Predicate<String> importable = path -> path.contains("/") || folder.has(path + "/__init__.py");
    for (Predicate<String> wanted : List.of(own, importable)) {
      if (wanted.equals(importable) && folder.has("__init__.py")) {
        install(
            build,
            "",
            folder.release.name().value().replace('-', '/') + "/",
            true); // The top folder is the package.
        return;
      }
      for (String root : roots) {
        List<String> found =
            folder.children(root).stream().filter(path -> isPython(folder, path)).toList();
        if (found.stream().anyMatch(wanted)) {
          found.stream()
              .filter(wanted.or(importable))
              .forEach(path -> install(build, path, FilePaths.name(path), wanted.test(path)));
          return;
        }
      }
    }
  }

  private static boolean isPython(ProjectFolder folder, String path) {
    String name = FilePaths.topName(FilePaths.name(path));
    return !DEVELOPMENT.matcher(name).matches()
        && (name.startsWith("_") || !FileRole.isTestOrSample(name + "/"))
        && !FileRole.runsAtStart(name + ".py")
        && folder.files(path).stream()
            .anyMatch(file -> file.endsWith(".py") || file.endsWith(".pyi"));
  }

  /// Installs a module or package. Whole folders of tests, and data, may be missing.
  static void install(Build build, String source, String installed, boolean needed) {
    String from = FilePaths.normal(source);
    for (String path : build.folder().files(from)) {
      String rest = path.substring(from.length());
      boolean inPackage =
          FilePaths.above(path).stream()
              .filter(outer -> outer.length() > from.length())
              .allMatch(outer -> build.folder().has(outer + "__init__.py"));
      build
          .plan()
          .install(
              installed + rest,
              path,
              !path.endsWith(".py")
                      || FilePaths.name(path).equals("setup.py")
                      || (rest.isEmpty() && !needed)
                  ? Plan.Need.OPTIONAL
                  : needed && inPackage && !FileRole.isTestOrSample(rest)
                      ? Plan.Need.ALWAYS
                      : Plan.Need.WITH_FOLDER);
    }
  }
}
