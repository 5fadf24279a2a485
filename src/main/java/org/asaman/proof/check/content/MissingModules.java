package org.asaman.proof.check.content;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.commons.io.FilenameUtils;

/// Finds modules that a wheel leaves out. That can change behaviour, as when an import falls back
/// to weaker code.
final class MissingModules {

  private final SdistFiles sdist;
  private final Layout layout;
  private final Set<String> installed;
  private final Set<String> folders = new HashSet<>();
  private final Set<String> compiled = new HashSet<>();
  private final List<String> excluded;
  private final List<String> listed;
  private final List<String> included;
  private final Set<String> namespaces;

  MissingModules(WheelFiles wheel, SdistFiles sdist, Layout layout) {
    this.sdist = sdist;
    this.layout = layout;
    installed = wheel.paths().map(Layout::installed).collect(Collectors.toSet());
    for (String path : installed) {
      if (path.endsWith(".py")) {
        folders.add(FilePaths.folder(path));
      } else if (path.endsWith(".so") || path.endsWith(".pyd")) {
        compiled.add(FilePaths.folder(path) + FilePaths.topName(FilePaths.name(path)) + ".py");
      }
    }
    BuildFiles build = sdist.buildFiles();
    excluded =
        Stream.concat(
                build.texts(
                    Layout.HATCH + "exclude",
                    Layout.HATCH_WHEEL + "exclude",
                    "tool.poetry.exclude",
                    "tool.pdm.build.excludes",
                    "tool.maturin.exclude",
                    "tool.scikit-build.wheel.exclude",
                    "tool.uv.build-backend.wheel-exclude"),
                packages(build, "tool.setuptools.packages.find.exclude", "exclude"))
            .map(glob -> FilePaths.normal(glob).replace("**/", "*"))
            .toList();
    included = build.texts("tool.setuptools.packages.find.include").toList();
    namespaces =
        build
            .eggInfo("namespace_packages.txt")
            .lines()
            .map(name -> name.replace('.', '/') + "/__init__.py")
            .collect(Collectors.toSet());
    listed = packages(build, "tool.setuptools.packages", "packages").filter(layout::owns).toList();
  }

  private static Stream<String> packages(BuildFiles build, String key, String option) {
    return Stream.concat(build.texts(key), build.setupValues(option).stream())
        .map(name -> name.replace('.', '/'));
  }

  Stream<String> paths() {
    return layout
        .modules()
        .filter(path -> !installed.contains(path) && !compiled.contains(path))
        .filter(path ->
            layout
                .source(path)
                .filter(source -> sdist.has(source) && isExpected(path, source))
                .isPresent());
  }

  private boolean isExpected(String path, String source) {
    String owner = FilePaths.normal(FilePaths.folder(path)).replace('/', '.');
    // setuptools leaves out its own script, namespace stubs, and what is no package or is not
    // included.
    if (source.equals("setup.py")
        || namespaces.contains(path)
        || owner.contains("-")
        || (!owner.isEmpty()
            && !included.isEmpty()
            && included.stream().noneMatch(glob -> FilenameUtils.wildcardMatch(owner, glob)))) {
      return false;
    }
    if (excluded.stream()
        .anyMatch(glob -> FilenameUtils.wildcardMatch("/" + source + "/", "*/" + glob + "/*"))) {
      return false;
    }
    String meson = sdist.settings(FilePaths.folder(source) + "meson.build");
    if (sdist.buildFiles().uses("mesonpy") && !meson.isEmpty()) {
      return BuildFiles.groups("(?:install_sources\\(|python_sources = \\[)([^\\])]*)", meson)
          .anyMatch(list -> list.contains("'" + FilePaths.name(source) + "'"));
    }
    String folder = FilePaths.folder(path);
    if (folder.isEmpty() || folders.contains(folder)) {
      return true;
    }
    // The whole folder is missing.
    if (!listed.isEmpty()) {
      return listed.contains(FilePaths.normal(folder));
    }
    String parent = FilePaths.folder(FilePaths.normal(folder));
    return (parent.isEmpty() || (folders.contains(parent) && !sdist.buildFiles().uses("mesonpy")))
        && sdist.has(FilePaths.folder(source) + "__init__.py")
        && !Layout.isTestOrSample(folder);
  }
}
