package org.asaman.proof.project;

import java.util.stream.Stream;
import org.asaman.formats.toml.TomlTableReader;
import org.asaman.proof.model.FileRole;
import org.asaman.proof.tree.FilePaths;

/// scikit-build-core copies packages, and CMake installs whatever it likes: the plan is open.
final class ScikitBuild implements Backend {
  @Override
  public Metadata read(Build build) {
    TomlTableReader settings = build.pyproject().tableAt("tool.scikit-build");
    TomlTableReader wheel = settings.tableAt("wheel");
    Plan plan = build.plan();
    plan.open();
    if (wheel.isTable("packages")) {
      wheel
          .tableAt("packages")
          .toStringMap()
          .forEach((to, from) -> UsualLayout.install(build, from, to, true));
    } else {
      wheel
          .strings("packages")
          .forEach(from ->
              UsualLayout.install(build, from, FilePaths.name(FilePaths.normal(from)), true));
    }
    if (plan.files().isEmpty()) {
      UsualLayout.install(build);
    }
    plan.own(wheel.optionalString("install-dir").orElse(build.moduleName()), build.moduleName());
    IgnoreRules excluded = IgnoreRules.of(wheel.strings("exclude").stream(), build.folder());
    plan.remove((installed, source) -> excluded.matches(installed) || excluded.matches(source));
    plan.unpacked =
        IgnoreRules.of(
                Stream.concat(
                    settings.tableAt("sdist").strings("exclude").stream(),
                    build.folder().text(".gitignore").lines()),
                build.folder())
            ::matches;
    settings
        .tables("generate")
        .forEach(file -> plan.versionFiles.add(FilePaths.normal(file.string("path"))));
    build
        .code()
        .add(
            FilePaths.join(
                settings.tableAt("cmake").optionalString("source-dir").orElse(""),
                "CMakeLists.txt"));
    build.folder().tree.paths().stream()
        .filter(path -> path.endsWith("/CMakeLists.txt") && !FileRole.isTestOrSample(path))
        .forEach(build.code()::addHelper);
    plan.compiled.unnamed =
        !wheel.has("cmake") || wheel.isTrue("cmake") || settings.has("overrides");
    FromPython.byFiles(build);
    return Metadata.of(build.pyproject(), Metadata.UNKNOWN);
  }
}
