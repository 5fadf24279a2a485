package org.asaman.build.steps.patch;

import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.build.source.patch.PatchReport;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.wheel.WheelName;
import org.asaman.formats.wheel.WheelPath;
import org.asaman.host.comparison.WheelDigests;
import org.asaman.host.sdist.AuxiliaryFiles;
import org.asaman.host.sdist.SourceTree;
import org.asaman.host.sdist.SourceTree.Entry;

/// Matches the files of a wheel to files in the source.
public record WheelFiles(SortedMap<String, Digest> files, SortedMap<String, Digest> machineCode) {
  public static WheelFiles read(Path file, WheelName name) {
    WheelDigests digests = WheelDigests.read(file, name);
    return new WheelFiles(digests.files(), digests.machineCode());
  }

  /// Returns the wheel's copy of a source file, found by content. If the file is empty, or another
  /// source file has the same content, the paths must match too.
  Optional<String> findCopy(String path, SourceTree source) {
    Optional<Digest> content = source.findFile(path);
    List<String> copies =
        files.keySet().stream()
            .filter(name -> content.equals(Optional.ofNullable(files.get(name))))
            .toList();
    return copies.stream()
        .filter(copy -> ("/" + path).endsWith("/" + installedPath(copy)))
        .findFirst()
        .or(() -> copies.stream().findFirst().filter(_ -> isUnique(content.orElseThrow(), source)));
  }

  private static boolean isUnique(Digest content, SourceTree source) {
    return content.size() > 0
        && source.entries().values().stream()
                .filter(entry -> entry instanceof Entry.File file && file.content().equals(content))
                .count()
            == 1;
  }

  /// Whether Python would import an extension module instead of this file of the wheel.
  boolean isShadowed(String path) {
    return path.endsWith(".py")
        && machineCode.keySet().stream()
            .anyMatch(binary ->
                withoutExtension(installedPath(binary))
                    .equals(withoutExtension(installedPath(path))));
  }

  /// Returns the extension module that has the name of this source file.
  Optional<String> findCompiledModule(String sourcePath) {
    return machineCode.keySet().stream()
        .filter(binary ->
            endsWith(withoutExtension(sourcePath), withoutExtension(installedPath(binary))))
        .findFirst();
  }

  /// Returns the `__init__` file of a package that Python would import instead of this module.
  Optional<String> findHidingPackage(String path) {
    String initModule = installedPath(path).replaceFirst("\\.py$", "/__init__");
    return installedFiles()
        .filter(name ->
            path.endsWith(".py") && withoutExtension(installedPath(name)).equals(initModule))
        .findFirst();
  }

  /// Whether this file of the wheel has the content of one of these source files.
  boolean isCopyOfAny(String wheelPath, Collection<String> paths, SourceTree source) {
    return paths.stream()
        .flatMap(path -> source.findFile(path).stream())
        .anyMatch(content -> content.equals(files.get(wheelPath)));
  }

  boolean hasOnlyCopiesFrom(SourceTree source) {
    Set<Digest> contents =
        source.entries().keySet().stream()
            .flatMap(path -> source.findFile(path).stream())
            .collect(Collectors.toSet());
    return installedFiles().allMatch(name -> contents.contains(files.get(name)));
  }

  /// Returns the paths in the wheel, except those in `.dist-info`.
  Stream<String> installedFiles() {
    return files.keySet().stream().filter(name -> !WheelPath.isInDistInfo(name));
  }

  /// Returns the wheel's file that may come from the source file `path`. That is a module with the
  /// same name, possibly compiled, or a file in any directory with the same name and `content`.
  Optional<String> findCounterpart(String path, Digest content) {
    return findInstalled(name ->
        endsWith(withoutExtension(path), withoutExtension(installedPath(name)))
            || (ArchiveMemberPaths.fileName(path).equals(ArchiveMemberPaths.fileName(name))
                && content.size() > 0
                && content.equals(files.get(name))));
  }

  /// Returns the installed file that a skipped part of a patch would have changed. If the sdist
  /// lacks the target file, returns any installed file in the directory where it belongs.
  public Optional<String> findSkipped(PatchReport.SkippedFile file) {
    if (file.sourceFiles().isEmpty()) {
      return findInstalled(name ->
          AuxiliaryFiles.isPython(file.path())
              && installedPath(name).contains("/")
              && endsWith(
                  ArchiveMemberPaths.parent(file.path()),
                  ArchiveMemberPaths.parent(installedPath(name))));
    }
    return file.sourceFiles().entrySet().stream()
        .flatMap(source -> findCounterpart(source.getKey(), source.getValue()).stream())
        .findFirst();
  }

  private Optional<String> findInstalled(Predicate<String> filter) {
    return installedFiles().filter(filter).map(WheelFiles::installedPath).findFirst();
  }

  private static String installedPath(String path) {
    return WheelPath.of(path).installedPath();
  }

  /// Whether `path` is `installedPath` below a directory such as `src`. One such as `tests` does
  /// not count.
  private static boolean endsWith(String path, String installedPath) {
    return ("/" + path).endsWith("/" + installedPath)
        && !AuxiliaryFiles.isInAuxiliaryDirectory(
            path.substring(0, path.length() - installedPath.length()));
  }

  private static String withoutExtension(String path) {
    return path.replaceFirst("\\.(py|pyx|pyc|pyd|so|[^./]+\\.(so|pyd))$", "");
  }
}
