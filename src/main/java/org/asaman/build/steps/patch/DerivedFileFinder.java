package org.asaman.build.steps.patch;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import org.asaman.build.source.fetch.PatchedSource;
import org.asaman.build.steps.patch.CopyMatcher.Version;
import org.asaman.host.sdist.SourceTree;

/// Finds files in a wheel that may still contain the unpatched code of a patched file, such as a
/// minified or vendored copy.
///
/// @param tree the source after all patches
record DerivedFileFinder(
    PatchedSource.Step step, SourceTree tree, WheelFiles wheel, WheelTextReader texts) {
  /// A file in the wheel that was generated or copied from `sourcePath`, or that Python would
  /// import instead of it.
  ///
  /// @param isOutdated true if the file certainly lacks the patch. False if the build generated the
  ///   file, so that only a build without the patch can show whether the patch affects it
  record DerivedFile(String sourcePath, String wheelPath, boolean isOutdated) {}

  List<DerivedFile> find(List<PatchedFile> files) {
    Map<String, CopyMatcher> matchers = new TreeMap<>();
    files.forEach(file -> matchers.put(file.path(), new CopyMatcher(file)));
    Map<String, Map<String, Version>> matches = new TreeMap<>();
    matchers.keySet().forEach(path -> matches.put(path, new TreeMap<>()));
    BinaryOperator<Version> worst = BinaryOperator.maxBy(Comparator.naturalOrder());
    texts.forEach((wheelPath, content) ->
        matches.forEach((path, versions) ->
            Objects.requireNonNull(matchers.get(path))
                .match(content)
                .ifPresent(version -> versions.merge(wheelPath, version, worst))));
    List<DerivedFile> derivedFiles = new ArrayList<>();
    matches.forEach((path, versions) -> derivedFiles.addAll(findFor(path, versions)));
    return derivedFiles;
  }

  /// Returns the files in the wheel that derive from the source file `path` and may lack its patch.
  ///
  /// @param matches the files in the wheel that contain code of `path`, with the version they
  ///   contain
  private List<DerivedFile> findFor(String path, Map<String, Version> matches) {
    Map<String, Version> versions = new TreeMap<>(matches);
    new OutputNames(wheel, tree)
        .findOutputs(path)
        .forEach(output -> versions.putIfAbsent(output, Version.UNKNOWN));
    wheel
        .findCopy(path, tree)
        .flatMap(wheel::findHidingPackage)
        .ifPresent(file -> versions.put(file, Version.OLD));
    if (tree.findFile(path).isEmpty()) {
      wheel.findCompiledModule(path).ifPresent(file -> versions.putIfAbsent(file, Version.UNKNOWN));
    }
    List<DerivedFile> files = new ArrayList<>();
    versions.forEach((wheelPath, version) -> {
      if (version != Version.PATCHED && !isUpdatedByPatch(wheelPath, version)) {
        boolean isOutdated =
            version == Version.OLD || wheel.isCopyOfAny(wheelPath, tree.entries().keySet(), tree);
        files.add(new DerivedFile(path, wheelPath, isOutdated));
      }
    });
    return files;
  }

  /// Whether `wheelPath` is a copy of a file that this patch or a later one changes, and so is not
  /// stale. If it contains the old code, it counts only if this patch created the file, as when the
  /// patch moves code to a new file.
  private boolean isUpdatedByPatch(String wheelPath, Version version) {
    Collection<String> paths =
        version == Version.OLD
            ? step.changedPaths().stream()
                .filter(path -> step.before().findFile(path).isEmpty())
                .toList()
            : tree.changesFrom(step.before());
    return wheel.isCopyOfAny(wheelPath, paths, tree);
  }
}
