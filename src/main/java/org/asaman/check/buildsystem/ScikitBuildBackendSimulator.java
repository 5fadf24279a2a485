package org.asaman.check.buildsystem;

import java.util.List;
import java.util.stream.Stream;
import org.asaman.check.buildsystem.metadata.DeclaredProjectMetadata;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.toml.TomlTableReader;
import org.asaman.formats.wheel.TestFiles;

/// Predicts the Python packages that scikit-build-core copies into a wheel. The prediction is
/// incomplete, because CMake can install arbitrary files.
final class ScikitBuildBackendSimulator implements BuildBackendSimulator {
  @Override
  public DeclaredProjectMetadata simulate(BuildSimulationContext context) {
    TomlTableReader settings = context.pyproject().tableAt("tool.scikit-build");
    TomlTableReader wheelSettings = settings.tableAt("wheel");
    PredictedWheelContents predictedContents = context.predictedContents();
    predictedContents.markIncomplete();
    if (wheelSettings.isTable("packages")) {
      wheelSettings
          .tableAt("packages")
          .toStringMap()
          .forEach((wheelPath, sourcePath) ->
              PythonPackageAutoDiscovery.addModuleOrPackage(context, sourcePath, wheelPath, true));
    } else {
      for (String sourcePath : wheelSettings.strings("packages")) {
        String name = ArchiveMemberPaths.fileName(ArchiveMemberPaths.normalize(sourcePath));
        PythonPackageAutoDiscovery.addModuleOrPackage(context, sourcePath, name, true);
      }
    }
    if (predictedContents.files().isEmpty()) {
      PythonPackageAutoDiscovery.addDiscoveredPackages(context);
    }
    predictedContents.addPackageDirectory(
        wheelSettings.optionalString("install-dir").orElse(context.moduleName()),
        context.moduleName());
    GitignorePatterns excludePatterns =
        GitignorePatterns.parse(wheelSettings.strings("exclude").stream(), context.projectFiles());
    predictedContents.removeIf((wheelPath, sourcePath) ->
        excludePatterns.matches(wheelPath) || excludePatterns.matches(sourcePath));
    predictedContents.sdistOmissionFilter =
        GitignorePatterns.parse(
                Stream.concat(
                    settings.tableAt("sdist").strings("exclude").stream(),
                    context.projectFiles().readText(".gitignore").lines()),
                context.projectFiles())
            ::matches;
    for (TomlTableReader entry : settings.tables("generate")) {
      predictedContents.versionFiles.add(ArchiveMemberPaths.normalize(entry.string("path")));
    }
    String sourceDirectory = settings.tableAt("cmake").optionalString("source-dir").orElse("");
    context
        .buildScripts()
        .addEntryScript(ArchiveMemberPaths.join(sourceDirectory, "CMakeLists.txt"));
    context.projectFiles().tree.paths().stream()
        .filter(path -> path.endsWith("/CMakeLists.txt") && !TestFiles.isTestOrSample(path))
        .forEach(context.buildScripts()::addHelperScript);
    predictedContents.nativeBinaries.mayHaveUnknownBinaries =
        !wheelSettings.has("cmake") || wheelSettings.isTrue("cmake") || settings.has("overrides");
    CythonAndMypycModuleFinder.markCythonModules(context);
    return context.readProjectTable();
  }

  @Override
  public List<Hint> hintsToExclude(BuildSimulationContext context, UnwantedFolder folder) {
    return folder.filesInGit().stream().allMatch(context.predictedContents().sdistOmissionFilter)
        ? List.of()
        : List.of(
            folder.patternHint(context, "tool.scikit-build.sdist", "exclude", "/" + folder.path()));
  }
}
