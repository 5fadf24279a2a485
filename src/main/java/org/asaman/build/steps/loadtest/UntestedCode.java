package org.asaman.build.steps.loadtest;

import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// The code in which a built wheel differs from the published wheel. Nobody has run this code yet,
/// so the import test imports it.
///
/// @param generatedModules the Python files of a pure wheel that match neither the published wheel
///   nor the sdist, as paths in the wheel
/// @param changedFiles the code files that were changed, added or removed, as paths in
///   `site-packages`. A directory entry such as `demo/` triggers the import test, but adds no
///   module of this wheel to it
public record UntestedCode(List<String> generatedModules, List<String> changedFiles) {
  static final UntestedCode NONE = new UntestedCode(List.of(), List.of());

  boolean isEmpty() {
    return generatedModules.isEmpty() && changedFiles.isEmpty();
  }

  /// Returns the top-level packages of the changed files. Such a package may be a namespace that
  /// other wheels share, such as `azure`.
  SortedSet<String> changedPackages() {
    return changedFiles.stream()
        .filter(path -> path.contains("/"))
        .map(path -> path.substring(0, path.indexOf('/')))
        .collect(Collectors.toCollection(TreeSet::new));
  }
}
