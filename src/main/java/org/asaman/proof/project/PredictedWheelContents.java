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
/// Installed paths are those of [WheelFileTree#installed].
public final class PredictedWheelContents {
  /// Whether a wheel must have a file.
  public enum Need {
    ALWAYS,
    /// The settings select it, but the project's own commands may leave it out of the wheel.
    LISTED,
    /// If the wheel has any module of the same folder.
    WITH_FOLDER,
    /// It depends on build code, on the system, or on the version of the backend.
    OPTIONAL
  }

  /// One installed file.
  public record Entry(String source, Need need) {}

  private final NavigableMap<String, Entry> files = new TreeMap<>();

  /// The source folder of each installed folder that holds a file of the project.
  private final Map<String, String> folders = new HashMap<>();

  private final Supplier<Set<String>> sourceFolders =
      new Lazy<>(() ->
          folders.entrySet().stream()
              .filter(folder -> owns(folder.getKey() + "file"))
              .map(Map.Entry::getValue)
              .collect(Collectors.toSet()));
  private boolean open;
  final Set<String> namespaces = new TreeSet<>();
  final Set<String> versionFiles = new TreeSet<>();
  private final Map<String, String> versionTemplates = new HashMap<>();
  final Map<String, String> written = new TreeMap<>();
  final DeclaredCompileTargets compiled = new DeclaredCompileTargets();

  /// The files of the source that its sdist may leave out, although a wheel has them.
  Predicate<String> unpacked = _ -> false;

  void install(String installed, String source) {
    install(installed, source, Need.ALWAYS);
  }

  /// A later file replaces an earlier one, unless the wheel needs it less.
  void install(String installed, String source, Need need) {
    String path = ArchiveMemberPaths.normal(installed).replaceFirst("^\\.data/(pure|plat)lib/", "");
    files.merge(
        path,
        new Entry(source, need),
        (old, next) -> need == Need.ALWAYS || need.compareTo(old.need()) < 0 ? next : old);
    String folder = ArchiveMemberPaths.folder(path);
    if (ArchiveMemberPaths.name(path).equals("__init__.py")) {
      folders.put(folder, ArchiveMemberPaths.folder(source));
    } else {
      folders.putIfAbsent(folder, ArchiveMemberPaths.folder(source));
    }
  }

  /// Claims a folder that only the build fills.
  void own(String installed, String source) {
    folders.putIfAbsent(
        ArchiveMemberPaths.asFolder(installed), ArchiveMemberPaths.asFolder(source));
  }

  void remove(BiPredicate<String, String> installedAndSource) {
    files
        .entrySet()
        .removeIf(file -> installedAndSource.test(file.getKey(), file.getValue().source()));
  }

  /// Notes that code decides what the build installs.
  void open() {
    open = true;
  }

  /// Allows those other files in the project's packages that build code may install.
  void widen(TrackingProjectFileReader project, Predicate<String> allowed) {
    Map<String, String> bySource = new HashMap<>();
    new TreeMap<>(folders)
        .forEach((installed, source) -> {
          if (owns(installed + "file")) {
            bySource.putIfAbsent(source, installed);
          }
        });
    for (String path : project.tree.paths()) {
      ArchiveMemberPaths.above(path).stream()
          .filter(bySource::containsKey)
          .findFirst()
          .filter(_ -> allowed.test(path))
          .ifPresent(source ->
              files.putIfAbsent(
                  bySource.get(source) + path.substring(source.length()),
                  new Entry(path, Need.OPTIONAL)));
    }
  }

  /// A file that a build may leave out never takes the place of a module that it installs.
  void dropShadows() {
    Set<String> modules = new HashSet<>();
    files.forEach((path, entry) ->
        ArchiveMemberPaths.module(path)
            .filter(_ -> entry.need() == Need.ALWAYS)
            .ifPresent(modules::add));
    files
        .entrySet()
        .removeIf(file ->
            file.getValue().need() != Need.ALWAYS
                && ArchiveMemberPaths.module(file.getKey()).filter(modules::contains).isPresent());
  }

  public NavigableMap<String, Entry> files() {
    return Collections.unmodifiableNavigableMap(files);
  }

  /// The planned files of a source, by installed path.
  public PathMappedFileTree applyTo(FileTree source) {
    NavigableMap<String, String> origins = new TreeMap<>();
    files.forEach((path, entry) -> origins.put(path, entry.source()));
    return new PathMappedFileTree(source, origins);
  }

  /// Whether code decides, so that the list of files is not the backend's own.
  public boolean isOpen() {
    return open;
  }

  /// Whether a path is inside one of the project's own packages.
  public boolean owns(String installed) {
    return !installed.startsWith(".")
        && ArchiveMemberPaths.above(installed).stream()
            .anyMatch(folder -> !folder.isEmpty() && folders.containsKey(folder));
  }

  /// Where the source would have an installed file. It may not exist.
  public Optional<String> source(String installed) {
    return Optional.ofNullable(files.get(installed))
        .map(Entry::source)
        .or(() ->
            ArchiveMemberPaths.above(installed).stream()
                .filter(folder ->
                    folders.containsKey(folder) && (!folder.isEmpty() || !installed.contains("/")))
                .findFirst()
                .map(folder -> folders.get(folder) + installed.substring(folder.length())));
  }

  /// Whether a path of the source is inside one of the project's packages.
  public boolean isInPackage(String source) {
    return ArchiveMemberPaths.above(source).stream().anyMatch(sourceFolders.get()::contains);
  }

  /// Whether the settings let the sdist leave out a file that a wheel has.
  public boolean isUnpacked(String source) {
    return unpacked.test(source);
  }

  /// Whether the settings name a path, in the source or installed, as a file for the version.
  public boolean isVersionFile(String path) {
    return versionFiles.contains(path);
  }

  void addVersionTemplate(Optional<String> source, Optional<String> template) {
    if (source.isPresent() && !template.orElse("").isEmpty()) {
      versionTemplates.put(ArchiveMemberPaths.normal(source.get()), template.orElseThrow());
    }
  }

  /// The project's own template, from which setuptools-scm writes a path of the source.
  public Optional<String> versionTemplate(String source) {
    return Optional.ofNullable(versionTemplates.get(source));
  }

  /// The namespace packages of setuptools' old kind.
  public Set<String> namespaces() {
    return Collections.unmodifiableSet(namespaces);
  }

  /// The text that the build writes at an installed path.
  public Optional<String> written(String installed) {
    return Optional.ofNullable(written.get(installed));
  }

  public DeclaredCompileTargets compiled() {
    return compiled;
  }
}
