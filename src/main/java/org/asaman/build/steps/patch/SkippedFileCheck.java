package org.asaman.build.steps.patch;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.asaman.formats.wheel.FileKind;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.comparison.ComparisonBuild;
import org.asaman.host.sdist.AuxiliaryFiles;
import org.asaman.host.sdist.SourceTree;

/// Finds out whether the wheel depends on files whose patch changes did not apply and were skipped.
/// It builds the package without those files, and compares the wheels.
record SkippedFileCheck(ComparisonBuild comparison, DiskCacheStore store) {
  /// Returns those of `paths` that may affect the wheel. First builds without all of them, and
  /// tests them one by one only if the wheel changes.
  List<String> findUsed(List<String> paths) throws InterruptedException {
    if (isUnused(paths)) {
      return List.of();
    }
    List<String> usedPaths = new ArrayList<>();
    for (String path : paths.stream().limit(SinglePatchCheck.MAX_COMPARED_FILES).toList()) {
      if (!isUnused(List.of(path))) {
        usedPaths.add(path);
      }
    }
    return usedPaths.isEmpty() ? paths : usedPaths;
  }

  private boolean isUnused(List<String> paths) throws InterruptedException {
    // Delete the files, but replace a document with an empty one. Many builds copy a changelog into
    // the package's description, and fail if the file is missing.
    SortedMap<String, SourceTree.Entry> entries = new TreeMap<>(comparison.source().entries());
    paths.forEach(path -> entries.remove(path));
    paths.stream()
        .filter(AuxiliaryFiles::isDocument)
        .forEach(
            path -> entries.put(path, new SourceTree.Entry.File(store.put(new byte[] {'\n'}))));
    if (comparison.compare(new SourceTree(entries)) instanceof ComparisonBuild.Built result) {
      return result.wheel().requirements().equals(comparison.wheel().requirements())
          && comparison.wheel().changesFrom(result.wheel()).stream()
              .allMatch(path -> FileKind.of(path) == FileKind.METADATA);
    }
    // The build failed, perhaps because it parses a document that is empty in this tree. Treat the
    // documents as unused if every file in the wheel is a verbatim copy of some other source file.
    List<String> otherPaths =
        paths.stream().filter(path -> !AuxiliaryFiles.isDocument(path)).toList();
    WheelFiles wheel = new WheelFiles(comparison.wheel().files(), comparison.wheel().machineCode());
    return !otherPaths.equals(paths)
        && wheel.hasOnlyCopiesFrom(new SourceTree(entries))
        && isUnused(otherPaths);
  }
}
