package org.asaman.proof.project;

import java.util.stream.Stream;
import org.asaman.formats.toml.TomlTableReader;
import org.asaman.proof.model.FileExecutionRisk;
import org.asaman.proof.tree.ArchiveMemberPaths;

/// scikit-build-core copies packages, and CMake installs whatever it likes: the plan is open.
final class ScikitBuildBackendSimulator implements BuildBackendSimulator {
  @Override
  public DeclaredProjectMetadata read(BuildSimulationContext build) {
    TomlTableReader settings = build.pyproject().tableAt("tool.scikit-build");
    TomlTableReader wheel = settings.tableAt("wheel");
    PredictedWheelContents plan = build.plan();
    plan.open();
    if (wheel.isTable("packages")) {
      wheel
          .tableAt("packages")
          .toStringMap()
          .forEach((to, from) -> ConventionalPackageLayout.install(build, from, to, true));
    } else {
      wheel
          .strings("packages")
          .forEach(from ->
              ConventionalPackageLayout.install(
                  build, from, ArchiveMemberPaths.name(ArchiveMemberPaths.normal(from)), true));
    }
    if (plan.files().isEmpty()) {
      ConventionalPackageLayout.install(build);
    }
    plan.own(wheel.optionalString("install-dir").orElse(build.moduleName()), build.moduleName());
    GitignorePatterns excluded =
        GitignorePatterns.of(wheel.strings("exclude").stream(), build.folder());
    plan.remove((installed, source) -> excluded.matches(installed) || excluded.matches(source));
    plan.unpacked =
        GitignorePatterns.of(
                Stream.concat(
                    settings.tableAt("sdist").strings("exclude").stream(),
                    build.folder().text(".gitignore").lines()),
                build.folder())
            ::matches;
    settings
        .tables("generate")
        .forEach(file -> plan.versionFiles.add(ArchiveMemberPaths.normal(file.string("path"))));
    build
        .code()
        .add(
            ArchiveMemberPaths.join(
                settings.tableAt("cmake").optionalString("source-dir").orElse(""),
                "CMakeLists.txt"));
    build.folder().tree.paths().stream()
        .filter(path -> path.endsWith("/CMakeLists.txt") && !FileExecutionRisk.isTestOrSample(path))
        .forEach(build.code()::addHelper);
    plan.compiled.unnamed =
        !wheel.has("cmake") || wheel.isTrue("cmake") || settings.has("overrides");
    CompiledPythonModuleFinder.byFiles(build);
    return DeclaredProjectMetadata.of(build.pyproject(), DeclaredProjectMetadata.UNKNOWN);
  }
}
