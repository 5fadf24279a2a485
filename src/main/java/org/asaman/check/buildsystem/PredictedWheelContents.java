package org.asaman.check.buildsystem;

import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.asaman.check.compare.filetree.FileTree;
import org.asaman.check.compare.filetree.FileTreeWithRenamedPaths;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.wheel.InstalledLayout;
import org.asaman.host.concurrent.Lazy;

/// The files that a project's wheel should install according to the build settings, each mapped to
/// the source file that it is copied from.
public final class PredictedWheelContents {
  /// Specifies whether a predicted file must be present in the wheel.
  public enum ExpectedPresence {
    ALWAYS,
    /// The build settings list the file, but custom code in `setup.py` may still leave it out of
    /// the wheel.
    LISTED,
    /// The file must be in the wheel, unless the wheel omits all Python modules of the file's
    /// directory.
    WITH_FOLDER,
    /// The file may be absent, depending on build code, the platform or the backend version.
    OPTIONAL
  }

  /// A file that the wheel is predicted to contain, with the path of its source file.
  public record PredictedFile(String sourcePath, ExpectedPresence presence) {}

  /// The predicted files, keyed by installed path, such as `pkg/a.py` or `.data/scripts/run`.
  private final NavigableMap<String, PredictedFile> files = new TreeMap<>();

  /// Maps each directory in the wheel to its source directory, such as `pkg/` to `src/pkg/`.
  private final Map<String, String> sourceDirByInstalledDir = new HashMap<>();

  private final Supplier<Set<String>> packageSourceDirectories =
      new Lazy<>(() ->
          sourceDirByInstalledDir.entrySet().stream()
              .filter(entry -> isInstalledPathInPackage(entry.getKey() + "file"))
              .map(Map.Entry::getValue)
              .collect(Collectors.toSet()));
  private boolean isIncomplete;

  /// True if the packages were guessed from directory names, because the build settings do not say
  /// which packages to install or where they are.
  boolean isLayoutGuessed;

  final Set<String> legacyNamespacePackages = new TreeSet<>();
  final Set<String> versionFiles = new TreeSet<>();
  private final Map<String, String> versionTemplates = new HashMap<>();
  final Map<String, String> generatedTextByPath = new TreeMap<>();
  final ExpectedNativeBinaries nativeBinaries = new ExpectedNativeBinaries();

  /// Tests whether the build settings, such as an `exclude` pattern, allow a source file to be
  /// missing from the sdist.
  Predicate<String> sdistOmissionFilter = _ -> false;

  void addFile(String installedPath, String sourcePath) {
    addFile(installedPath, sourcePath, ExpectedPresence.ALWAYS);
  }

  void addOptionalFile(String installedPath, String sourcePath) {
    addFile(installedPath, sourcePath, ExpectedPresence.OPTIONAL);
  }

  /// Predicts that the build copies the file at `sourcePath` into the wheel at `installedPath`. If
  /// that path already has a prediction, replaces it only if `presence` is `ALWAYS` or is stricter
  /// than the existing one.
  ///
  /// @param presence whether the file is required or optional in the wheel
  void addFile(String installedPath, String sourcePath, ExpectedPresence presence) {
    String path =
        InstalledLayout.withoutPurelibOrPlatlib(ArchiveMemberPaths.normalize(installedPath));
    PredictedFile existingFile = files.get(path);
    if (existingFile == null
        || presence == ExpectedPresence.ALWAYS
        || presence.compareTo(existingFile.presence()) < 0) {
      files.put(path, new PredictedFile(sourcePath, presence));
    }
    String directory = ArchiveMemberPaths.parentDirectory(path);
    if (ArchiveMemberPaths.fileName(path).equals("__init__.py")) {
      sourceDirByInstalledDir.put(directory, ArchiveMemberPaths.parentDirectory(sourcePath));
    } else {
      sourceDirByInstalledDir.putIfAbsent(
          directory, ArchiveMemberPaths.parentDirectory(sourcePath));
    }
  }

  /// Sets the source directory of a package in the wheel, such as `src/pkg` for `pkg`.
  void addPackageDirectory(String installedDirectory, String sourceDirectory) {
    sourceDirByInstalledDir.putIfAbsent(
        ArchiveMemberPaths.toDirectoryPath(installedDirectory),
        ArchiveMemberPaths.toDirectoryPath(sourceDirectory));
  }

  /// Predicts that the modules which the filter selects may be compiled into native extensions.
  void markCompiledIf(BiPredicate<String, String> installedAndSourcePathFilter) {
    files.forEach((path, file) ->
        ArchiveMemberPaths.toModulePath(path)
            .filter(_ -> installedAndSourcePathFilter.test(path, file.sourcePath()))
            .ifPresent(nativeBinaries.compiledPythonModules::add));
  }

  void removeIf(BiPredicate<String, String> installedAndSourcePathFilter) {
    files
        .entrySet()
        .removeIf(
            file -> installedAndSourcePathFilter.test(file.getKey(), file.getValue().sourcePath()));
  }

  /// Marks the prediction as possibly differing from the wheel's file list, for example because a
  /// custom build script runs.
  void markIncomplete() {
    isIncomplete = true;
  }

  /// Adds the remaining files in the project's package directories to the predicted wheel, as
  /// optional files.
  ///
  /// @param sourceFilter selects the files by source path
  void addOptionalPackageFiles(ProjectFileReader projectFiles, Predicate<String> sourceFilter) {
    Map<String, String> installedDirBySourceDir = new HashMap<>();
    new TreeMap<>(sourceDirByInstalledDir)
        .forEach((installedDirectory, sourceDirectory) -> {
          if (isInstalledPathInPackage(installedDirectory + "file")) {
            installedDirBySourceDir.putIfAbsent(sourceDirectory, installedDirectory);
          }
        });
    for (String path : projectFiles.tree.paths()) {
      ArchiveMemberPaths.ancestorDirectories(path).stream()
          .filter(installedDirBySourceDir::containsKey)
          .findFirst()
          .filter(_ -> sourceFilter.test(path))
          .ifPresent(sourceDirectory ->
              files.putIfAbsent(
                  installedDirBySourceDir.get(sourceDirectory)
                      + path.substring(sourceDirectory.length()),
                  new PredictedFile(path, ExpectedPresence.OPTIONAL)));
    }
  }

  /// Removes optional files that would shadow a required module, as `foo/__init__.py` shadows
  /// `foo.py`. Otherwise a wheel could replace that module's code and still match the prediction.
  void removeShadowingFiles() {
    Set<String> requiredModules = new HashSet<>();
    files.forEach((path, entry) ->
        ArchiveMemberPaths.toModulePath(path)
            .filter(_ -> entry.presence() == ExpectedPresence.ALWAYS)
            .ifPresent(requiredModules::add));
    files
        .entrySet()
        .removeIf(file ->
            file.getValue().presence() != ExpectedPresence.ALWAYS
                && ArchiveMemberPaths.toModulePath(file.getKey())
                    .filter(requiredModules::contains)
                    .isPresent());
  }

  public NavigableMap<String, PredictedFile> files() {
    return Collections.unmodifiableNavigableMap(files);
  }

  /// Returns a view of the source tree in which each predicted file appears at its installed path.
  public FileTreeWithRenamedPaths toInstalledTree(FileTree sourceTree) {
    NavigableMap<String, String> sourceByInstalledPath = new TreeMap<>();
    files.forEach((path, entry) -> sourceByInstalledPath.put(path, entry.sourcePath()));
    return new FileTreeWithRenamedPaths(sourceTree, sourceByInstalledPath);
  }

  /// Returns true if the wheel's file list may differ from the prediction, for example because a
  /// custom build script runs.
  public boolean isIncomplete() {
    return isIncomplete;
  }

  public boolean isLayoutGuessed() {
    return isLayoutGuessed;
  }

  /// Returns true if a path in the wheel, such as `pkg/a.py`, is inside one of the project's Python
  /// packages.
  public boolean isInstalledPathInPackage(String installedPath) {
    return !installedPath.startsWith(".")
        && ArchiveMemberPaths.ancestorDirectories(installedPath).stream()
            .anyMatch(directory ->
                !directory.isEmpty() && sourceDirByInstalledDir.containsKey(directory));
  }

  /// Maps a path in the wheel to the matching path in the project, such as `pkg/a.py` to
  /// `src/pkg/a.py`. Does not check that the file exists.
  public Optional<String> findSourcePath(String installedPath) {
    PredictedFile file = files.get(installedPath);
    if (file != null) {
      return Optional.of(file.sourcePath());
    }
    return ArchiveMemberPaths.ancestorDirectories(installedPath).stream()
        .filter(sourceDirByInstalledDir::containsKey)
        .filter(directory -> !directory.isEmpty() || !installedPath.contains("/"))
        .findFirst()
        .map(directory ->
            sourceDirByInstalledDir.get(directory) + installedPath.substring(directory.length()));
  }

  /// Returns true if the source path is inside one of the project's packages.
  public boolean isSourcePathInPackage(String sourcePath) {
    return ArchiveMemberPaths.ancestorDirectories(sourcePath).stream()
        .anyMatch(packageSourceDirectories.get()::contains);
  }

  /// Returns true if the build settings, such as an `exclude` pattern, allow the file to be missing
  /// from the sdist.
  public boolean mayBeOmittedFromSdist(String sourcePath) {
    return sdistOmissionFilter.test(sourcePath);
  }

  /// Returns true if the build writes the package version into this file, as setuptools-scm does
  /// with `_version.py`.
  ///
  /// @param path the file's path in either the project or the wheel
  public boolean isVersionFile(String path) {
    return versionFiles.contains(path);
  }

  void addVersionTemplate(Optional<String> sourcePath, Optional<String> template) {
    if (sourcePath.isPresent() && !template.orElse("").isEmpty()) {
      versionTemplates.put(ArchiveMemberPaths.normalize(sourcePath.get()), template.orElseThrow());
    }
  }

  /// Returns the custom template from which setuptools-scm generates the given version file, if one
  /// is configured.
  public Optional<String> findVersionTemplate(String sourcePath) {
    return Optional.ofNullable(versionTemplates.get(sourcePath));
  }

  /// Returns the packages listed in setuptools' legacy `namespace_packages` option.
  public Set<String> legacyNamespacePackages() {
    return Collections.unmodifiableSet(legacyNamespacePackages);
  }

  /// Returns the content of the file that the build generates at the given path, if known.
  public Optional<String> findGeneratedText(String installedPath) {
    return Optional.ofNullable(generatedTextByPath.get(installedPath));
  }

  public ExpectedNativeBinaries nativeBinaries() {
    return nativeBinaries;
  }
}
