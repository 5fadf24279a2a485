package org.asaman.check.buildsystem;

import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.wheel.FileKind;
import org.asaman.formats.wheel.TestFiles;

/// Finds a project's packages in conventional locations such as `src`. Used to predict the wheel
/// contents when the build settings list no packages.
final class PythonPackageAutoDiscovery {
  private static final List<String> DEFAULT_SOURCE_ROOTS =
      List.of("", "src", "lib", "Lib", "python");
  private static final Pattern DEVELOPMENT_NAME_PATTERN =
      Pattern.compile("tools|scripts|ci|setup|conftest|noxfile|");

  private PythonPackageAutoDiscovery() {}

  static void addDiscoveredPackages(BuildSimulationContext context) {
    addDiscoveredPackages(context, DEFAULT_SOURCE_ROOTS);
  }

  /// Searches for the project's Python packages, and adds their files to the predicted wheel.
  ///
  /// @param sourceRoots the directories to search, such as `src`
  static void addDiscoveredPackages(BuildSimulationContext context, List<String> sourceRoots) {
    context.predictedContents().isLayoutGuessed = true;
    ProjectFileReader projectFiles = context.projectFiles();
    String projectNameWithDash = projectFiles.release.name().value() + "-";
    Predicate<String> matchesProjectName =
        path ->
            projectNameWithDash.startsWith(
                    ProjectName.normalize(
                            ArchiveMemberPaths.topLevelName(ArchiveMemberPaths.fileName(path)))
                        + "-")
                && !sourceRoots.contains(path);
    Predicate<String> isImportable =
        path -> path.contains("/") || projectFiles.hasFile(path + "/__init__.py");
    // Use only one source root. Prefer the root with a package named like the project, and fall
    // back to the first root with any package.
    for (Predicate<String> packageFilter : List.of(matchesProjectName, isImportable)) {
      if (packageFilter.equals(isImportable) && projectFiles.hasFile("__init__.py")) {
        addModuleOrPackage(
            context,
            "",
            projectFiles.release.name().value().replace('-', '/') + "/",
            true); // The project root is itself the package.
        return;
      }
      for (String root : sourceRoots) {
        List<String> candidates =
            projectFiles.listChildren(root).stream()
                .filter(path -> isPackageCandidate(projectFiles, path))
                .toList();
        if (candidates.stream().anyMatch(packageFilter)) {
          candidates.stream()
              .filter(packageFilter.or(isImportable))
              .forEach(path ->
                  addModuleOrPackage(
                      context, path, ArchiveMemberPaths.fileName(path), packageFilter.test(path)));
          return;
        }
      }
    }
  }

  private static boolean isPackageCandidate(ProjectFileReader projectFiles, String path) {
    String name = ArchiveMemberPaths.topLevelName(ArchiveMemberPaths.fileName(path));
    return !DEVELOPMENT_NAME_PATTERN.matcher(name).matches()
        && (name.startsWith("_") || !TestFiles.isTestOrSample(name + "/"))
        && !FileKind.runsAtPythonStartup(name + ".py")
        && projectFiles.listFiles(path).stream()
            .anyMatch(file -> file.endsWith(".py") || file.endsWith(".pyi"));
  }

  /// Adds the files of a Python module or package to the predicted wheel.
  ///
  /// @param isRequired false if the wheel may omit the whole module or package
  static void addModuleOrPackage(
      BuildSimulationContext context, String sourcePath, String wheelPath, boolean isRequired) {
    String normalizedSource = ArchiveMemberPaths.normalize(sourcePath);
    // The wheel may always omit data files and entire test directories.
    for (String path : context.projectFiles().listFiles(normalizedSource)) {
      String relativePath = path.substring(normalizedSource.length());
      boolean isInRegularPackage =
          ArchiveMemberPaths.ancestorDirectories(path).stream()
              .filter(parentDirectory -> parentDirectory.length() > normalizedSource.length())
              .allMatch(parentDirectory ->
                  context.projectFiles().hasFile(parentDirectory + "__init__.py"));
      context
          .predictedContents()
          .addFile(
              wheelPath + relativePath,
              path,
              !path.endsWith(".py")
                      || ArchiveMemberPaths.fileName(path).equals("setup.py")
                      || (relativePath.isEmpty() && !isRequired)
                  ? PredictedWheelContents.ExpectedPresence.OPTIONAL
                  : isRequired && isInRegularPackage && !TestFiles.isTestOrSample(relativePath)
                      ? PredictedWheelContents.ExpectedPresence.ALWAYS
                      : PredictedWheelContents.ExpectedPresence.WITH_FOLDER);
    }
  }
}
