package org.asaman.proof.project;

import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.proof.model.FileExecutionRisk;
import org.asaman.proof.tree.ArchiveMemberPaths;

/// Where projects usually keep their packages. An open plan starts from this, if the settings name
/// none.
final class ConventionalPackageLayout {
  private static final List<String> ROOTS = List.of("", "src", "lib", "Lib", "python");
  private static final Pattern DEVELOPMENT =
      Pattern.compile("tools|scripts|ci|setup|conftest|noxfile|");

  private ConventionalPackageLayout() {}

  static void install(BuildSimulationContext build) {
    install(build, ROOTS);
  }

  /// Takes the package that is named like the project, or else those of the first root that has
  /// any.
  static void install(BuildSimulationContext build, List<String> roots) {
    TrackingProjectFileReader folder = build.folder();
    String project = folder.release.name().value() + "-";
    Predicate<String> own =
        path ->
            project.startsWith(
                    ProjectName.normalize(ArchiveMemberPaths.topName(ArchiveMemberPaths.name(path)))
                        + "-")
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
              .forEach(
                  path -> install(build, path, ArchiveMemberPaths.name(path), wanted.test(path)));
          return;
        }
      }
    }
  }

  private static boolean isPython(TrackingProjectFileReader folder, String path) {
    String name = ArchiveMemberPaths.topName(ArchiveMemberPaths.name(path));
    return !DEVELOPMENT.matcher(name).matches()
        && (name.startsWith("_") || !FileExecutionRisk.isTestOrSample(name + "/"))
        && !FileExecutionRisk.runsAtStart(name + ".py")
        && folder.files(path).stream()
            .anyMatch(file -> file.endsWith(".py") || file.endsWith(".pyi"));
  }

  /// Installs a module or package. Whole folders of tests, and data, may be missing.
  static void install(
      BuildSimulationContext build, String source, String installed, boolean needed) {
    String from = ArchiveMemberPaths.normal(source);
    for (String path : build.folder().files(from)) {
      String rest = path.substring(from.length());
      boolean inPackage =
          ArchiveMemberPaths.above(path).stream()
              .filter(outer -> outer.length() > from.length())
              .allMatch(outer -> build.folder().has(outer + "__init__.py"));
      build
          .plan()
          .install(
              installed + rest,
              path,
              !path.endsWith(".py")
                      || ArchiveMemberPaths.name(path).equals("setup.py")
                      || (rest.isEmpty() && !needed)
                  ? PredictedWheelContents.Need.OPTIONAL
                  : needed && inPackage && !FileExecutionRisk.isTestOrSample(rest)
                      ? PredictedWheelContents.Need.ALWAYS
                      : PredictedWheelContents.Need.WITH_FOLDER);
    }
  }
}
