package org.asaman.engine.build.patch;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import org.asaman.engine.build.patch.CopyMatcher.Version;
import org.asaman.engine.source.fetch.PatchedSource;
import org.asaman.engine.source.sdist.SourceTree;

/// Finds the files of a wheel that may run in place of a patched file, and may lack its change.
///
/// @param tree the source after all patches
record DerivedFileFinder(
    PatchedSource.Step step, SourceTree tree, WheelFiles wheel, WheelTextReader texts) {
  /// A file of the wheel that was made from `sourcePath`, or that hides it.
  ///
  /// @param isOutdated false if the build generated the file. Only a rebuild then shows whether it
  ///   has the change
  record DerivedFile(String sourcePath, String wheelPath, boolean isOutdated) {}

  List<DerivedFile> find(List<PatchedFile> files) {
    Map<String, CopyMatcher> matchers = new TreeMap<>();
    files.forEach(file -> matchers.put(file.path(), new CopyMatcher(file)));
    Map<String, Map<String, Version>> matches = new HashMap<>();
    texts.forEach((wheelPath, content) ->
        matchers.forEach((path, matcher) ->
            matcher
                .match(content)
                .ifPresent(version ->
                    matches
                        .computeIfAbsent(path, _ -> new HashMap<>())
                        .merge(
                            wheelPath, version, BinaryOperator.maxBy(Comparator.naturalOrder())))));
    return matchers.keySet().stream()
        .flatMap(path -> findFor(path, matches.getOrDefault(path, Map.of())).stream())
        .toList();
  }

  /// @param matches the wheel's files that have the code of `path`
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
        files.add(
            new DerivedFile(
                path,
                wheelPath,
                version == Version.OLD
                    || wheel.isCopyOfAny(wheelPath, tree.entries().keySet(), tree)));
      }
    });
    return files;
  }

  /// Whether this patch or a later one also supplies a new version of the wheel's file. A file that
  /// still has the old code counts only if this patch has moved that code there.
  private boolean isUpdatedByPatch(String wheelPath, Version version) {
    return version == Version.OLD
        ? wheel.isCopyOfAny(
            wheelPath,
            step.changedPaths().stream()
                .filter(changed -> step.before().findFile(changed).isEmpty())
                .toList(),
            tree)
        : wheel.isCopyOfAny(wheelPath, tree.changesFrom(step.before()), tree);
  }
}
