package org.asaman.check.input;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.applock.DependencyFileReader;
import org.asaman.formats.applock.PackageManager;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.project.InlineScriptMetadata;
import org.asaman.formats.project.ProjectDependencyFiles;
import org.asaman.formats.toml.TomlTableReader;
import org.asaman.host.index.settings.PackageManagerConfigReader;
import org.asaman.host.packagemanager.UvConfigFiles;

/// A file that declares dependencies without locking them, such as `pyproject.toml`,
/// `requirements.in` or a script.
record DependencyManifest(Path file) {
  private static final Pattern NAME_PATTERN =
      Pattern.compile(
          "(?s).*/(setup\\.(py|cfg)|[^/]*(requirements|constraints)[^/]*\\.in)|requirements/.*\\.in");
  private static final Pattern SCRIPT_BLOCK_PATTERN =
      Pattern.compile("(?m)^# /// script$(\\R#.*+)*+");

  /// Matches the lines of `setup.py` and `setup.cfg` that may hold a requirement.
  private static final Pattern SETUP_LINE_PATTERN =
      Pattern.compile(".*(\\w *[<>=~!]= *\\d|_require).*|[\"']?[A-Za-z][\\w.,\\[\\]-]*+[\"']?,?");

  private static final Pattern PYPROJECT_KEY_PATTERN =
      Pattern.compile("(.*-)?dependencies|dependency-(groups|metadata)|sources");

  static Optional<DependencyManifest> of(Path file) {
    return Optional.of(new DependencyManifest(file))
        .filter(manifest ->
            manifest.hasStandardName()
                || (file.toString().endsWith(".py")
                    && !manifest
                        .readDeclarations(ProjectDependencyFiles.readText(file))
                        .isEmpty()));
  }

  static String findNameFor(Path lock) {
    return PackageManager.ofLockName(lock).orElse(PackageManager.PIP).lockAdapter().manifestName();
  }

  /// Whether `file` is a deleted dependency file of a project that `lock` now covers, as a member
  /// of its workspace.
  static boolean hasTakenOver(Path lock, Path file) {
    return DependencyFileNames.isDependencyFile(file)
        && DependencyFileReader.isLock(lock)
        && Files.notExists(file)
        && !new DependencyManifest(
                ProjectDependencyFiles.projectFolderOf(file).resolve("pyproject.toml"))
            .findLocks(List.of(lock))
            .isEmpty();
  }

  private boolean hasStandardName() {
    return PackageManager.lockAdapters().anyMatch(adapter -> file.endsWith(adapter.manifestName()))
        || NAME_PATTERN
            .matcher(file.resolveSibling("").getFileName() + "/" + file.getFileName())
            .matches();
  }

  /// Whether a dependency declaration was added or changed since `earlierText`, the file's old
  /// content.
  boolean hasNewDeclarations(String earlierText) {
    return !readDeclarations(earlierText)
        .containsAll(readDeclarations(ProjectDependencyFiles.readText(file)));
  }

  /// Whether `build-system.requires` has an entry that is not in `earlierText`. Installers run
  /// these packages when they build the project.
  boolean hasNewBuildRequirements(String earlierText) {
    Function<String, List<String>> read =
        text ->
            ExceptionTranslator.tryGet(() ->
                    TomlTableReader.parse(file.toString(), text)
                        .tableOrEmpty("build-system")
                        .strings("requires"))
                .orElse(List.of());
    return file.endsWith("pyproject.toml")
        && !Set.copyOf(read.apply(earlierText))
            .containsAll(read.apply(ProjectDependencyFiles.readText(file)));
  }

  /// Returns the declarations as opaque strings, which serve only to detect a change.
  private Set<String> readDeclarations(String text) {
    String name = String.valueOf(file.getFileName());
    Stream<String> lines =
        text.lines().map(String::strip).filter(line -> !line.isEmpty() && !line.startsWith("#"));
    if (!hasStandardName()) {
      lines =
          SCRIPT_BLOCK_PATTERN
              .matcher(text)
              .results()
              .flatMap(block -> block.group().strip().lines());
    } else if (name.startsWith("setup.")) {
      lines = lines.filter(SETUP_LINE_PATTERN.asMatchPredicate());
    } else if (name.equals("pyproject.toml")) {
      lines =
          ExceptionTranslator.tryGet(() -> TomlTableReader.parse(name, text).flatten())
              .map(values ->
                  values.entrySet().stream()
                      .filter(entry ->
                          entry.getKey().stream()
                              .anyMatch(PYPROJECT_KEY_PATTERN.asMatchPredicate()))
                      .filter(entry -> !entry.getValue().equals(List.of()))
                      .map(Object::toString))
              .orElse(lines);
    }
    return lines.collect(Collectors.toSet());
  }

  /// Returns the locks and compiled requirements files in `dependencyFiles` that were generated
  /// from this manifest.
  List<Path> findLocks(Collection<Path> dependencyFiles) {
    if (!hasStandardName()) {
      return dependencyFiles.stream()
          .filter(Path.of(file + InlineScriptMetadata.LOCK_SUFFIX)::equals)
          .toList();
    }
    String name = String.valueOf(file.getFileName());
    Path folder = ProjectDependencyFiles.projectFolderOf(file);
    Path workspace =
        ExceptionTranslator.tryGet(() ->
                new UvConfigFiles(PackageManagerConfigReader.forInputFile(file, Map.of(), Map.of()))
                    .workspaceProjects())
            .filter(folders -> folders.contains(folder))
            .map(List::getFirst)
            .orElse(folder);
    return dependencyFiles.stream()
        .filter(lock ->
            Stream.of(folder, workspace).anyMatch(DependencyFileNames.findProject(lock)::equals))
        .filter(lock ->
            DependencyFileReader.isLock(lock)
                ? name.equals(findNameFor(lock))
                : String.valueOf(lock.getFileName()).equals(name.replaceFirst("\\.in$", ".txt"))
                    || ProjectDependencyFiles.readText(lock).contains(name))
        .toList();
  }
}
