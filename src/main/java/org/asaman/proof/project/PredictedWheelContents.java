package org.asaman.proof.project;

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
import org.asaman.engine.host.concurrent.Lazy;
import org.asaman.proof.tree.ArchiveMemberPaths;
import org.asaman.proof.tree.FileTree;
import org.asaman.proof.tree.PathMappedFileTree;

/// What a build of a project installs, and from which files. A [BuildBackendSimulator] fills it in.
///
/// Installed paths are those of [WheelFileTree#toInstalledLayout].
public final class PredictedWheelContents {
  /// Whether a wheel must have a file.
  public enum ExpectedPresence {
    ALWAYS,
    /// The settings select it, but the project's own commands may leave it out of the wheel.
    LISTED,
    /// If the wheel has any module of the same folder.
    WITH_FOLDER,
    /// It depends on build code, on the system, or on the version of the backend.
    OPTIONAL
  }

  /// One installed file.
  public record PredictedFile(String sourcePath, ExpectedPresence presence) {}

  private final NavigableMap<String, PredictedFile> files = new TreeMap<>();

  /// The source folder of each installed folder that holds a file of the project.
  private final Map<String, String> sourceDirByInstalledDir = new HashMap<>();

  private final Supplier<Set<String>> packageSourceDirectories =
      new Lazy<>(() ->
          sourceDirByInstalledDir.entrySet().stream()
              .filter(entry -> isInstalledPathInPackage(entry.getKey() + "file"))
              .map(Map.Entry::getValue)
              .collect(Collectors.toSet()));
  private boolean isIncomplete;
  final Set<String> legacyNamespacePackages = new TreeSet<>();
  final Set<String> versionFiles = new TreeSet<>();
  private final Map<String, String> versionTemplates = new HashMap<>();
  final Map<String, String> generatedTextByPath = new TreeMap<>();
  final DeclaredCompileTargets compileTargets = new DeclaredCompileTargets();

  /// The files of the source that its sdist may leave out, although a wheel has them.
  Predicate<String> sdistOmissionFilter = _ -> false;

  void addFile(String installedPath, String sourcePath) {
    addFile(installedPath, sourcePath, ExpectedPresence.ALWAYS);
  }

  /// A later file replaces an earlier one, unless the wheel needs it less.
  void addFile(String installedPath, String sourcePath, ExpectedPresence presence) {
    String path =
        ArchiveMemberPaths.normalize(installedPath).replaceFirst("^\\.data/(pure|plat)lib/", "");
    files.merge(
        path,
        new PredictedFile(sourcePath, presence),
        (existingFile, newFile) ->
            presence == ExpectedPresence.ALWAYS || presence.compareTo(existingFile.presence()) < 0
                ? newFile
                : existingFile);
    String directory = ArchiveMemberPaths.parentDirectory(path);
    if (ArchiveMemberPaths.fileName(path).equals("__init__.py")) {
      sourceDirByInstalledDir.put(directory, ArchiveMemberPaths.parentDirectory(sourcePath));
    } else {
      sourceDirByInstalledDir.putIfAbsent(
          directory, ArchiveMemberPaths.parentDirectory(sourcePath));
    }
  }

  /// Claims a folder that only the build fills.
  void addPackageDirectory(String installedDirectory, String sourceDirectory) {
    sourceDirByInstalledDir.putIfAbsent(
        ArchiveMemberPaths.toDirectoryPath(installedDirectory),
        ArchiveMemberPaths.toDirectoryPath(sourceDirectory));
  }

  void removeIf(BiPredicate<String, String> installedAndSourcePathFilter) {
    files
        .entrySet()
        .removeIf(
            file -> installedAndSourcePathFilter.test(file.getKey(), file.getValue().sourcePath()));
  }

  /// Notes that code decides what the build installs.
  void markIncomplete() {
    isIncomplete = true;
  }

  /// Allows those other files in the project's packages that build code may install.
  void addOptionalPackageFiles(
      TrackingProjectFileReader projectFiles, Predicate<String> sourceFilter) {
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

  /// A file that a build may leave out never takes the place of a module that it installs.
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

  /// The planned files of a source, by installed path.
  public PathMappedFileTree toInstalledTree(FileTree sourceTree) {
    NavigableMap<String, String> sourceByInstalledPath = new TreeMap<>();
    files.forEach((path, entry) -> sourceByInstalledPath.put(path, entry.sourcePath()));
    return new PathMappedFileTree(sourceTree, sourceByInstalledPath);
  }

  /// Whether code decides, so that the list of files is not the backend's own.
  public boolean isIncomplete() {
    return isIncomplete;
  }

  /// Whether a path is inside one of the project's own packages.
  public boolean isInstalledPathInPackage(String installedPath) {
    return !installedPath.startsWith(".")
        && ArchiveMemberPaths.ancestorDirectories(installedPath).stream()
            .anyMatch(directory ->
                !directory.isEmpty() && sourceDirByInstalledDir.containsKey(directory));
  }

  /// Where the source would have an installed file. It may not exist.
  public Optional<String> findSourcePath(String installedPath) {
    return Optional.ofNullable(files.get(installedPath))
        .map(PredictedFile::sourcePath)
        .or(() ->
            ArchiveMemberPaths.ancestorDirectories(installedPath).stream()
                .filter(directory ->
                    sourceDirByInstalledDir.containsKey(directory)
                        && (!directory.isEmpty() || !installedPath.contains("/")))
                .findFirst()
                .map(directory ->
                    sourceDirByInstalledDir.get(directory)
                        + installedPath.substring(directory.length())));
  }

  /// Whether a path of the source is inside one of the project's packages.
  public boolean isSourcePathInPackage(String sourcePath) {
    return ArchiveMemberPaths.ancestorDirectories(sourcePath).stream()
        .anyMatch(packageSourceDirectories.get()::contains);
  }

  /// Whether the settings let the sdist leave out a file that a wheel has.
  public boolean mayBeOmittedFromSdist(String sourcePath) {
    return sdistOmissionFilter.test(sourcePath);
  }

  /// Whether the settings name a path, in the source or installed, as a file for the version.
  public boolean isVersionFile(String path) {
    return versionFiles.contains(path);
  }

  void addVersionTemplate(Optional<String> sourcePath, Optional<String> template) {
    if (sourcePath.isPresent() && !template.orElse("").isEmpty()) {
      versionTemplates.put(ArchiveMemberPaths.normalize(sourcePath.get()), template.orElseThrow());
    }
  }

  /// The project's own template, from which setuptools-scm writes a path of the source.
  public Optional<String> findVersionTemplate(String sourcePath) {
    return Optional.ofNullable(versionTemplates.get(sourcePath));
  }

  /// The namespace packages of setuptools' old kind.
  public Set<String> legacyNamespacePackages() {
    return Collections.unmodifiableSet(legacyNamespacePackages);
  }

  /// The text that the build writes at an installed path.
  public Optional<String> findGeneratedText(String installedPath) {
    return Optional.ofNullable(generatedTextByPath.get(installedPath));
  }

  public DeclaredCompileTargets compileTargets() {
    return compileTargets;
  }
}
