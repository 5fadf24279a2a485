package org.asaman.check.input;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.check.result.LoosenedVerificationSetting;
import org.asaman.check.result.UnreviewedFile;
import org.asaman.check.result.UnreviewedFile.Reason;
import org.asaman.formats.applock.DependencyFileFinder;
import org.asaman.formats.applock.DependencyFileReader;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.project.InlineScriptMetadata;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.formats.project.ProjectDependencyFiles;
import org.asaman.formats.requirements.ArchiveFileExtensions;
import org.asaman.formats.snapshot.FileAccessTracker;
import org.asaman.formats.snapshot.InputFile;
import org.asaman.host.git.LocalGitRevision;
import org.asaman.host.python.RequestedPythonVersion;

/// Compares the working tree with a commit, to find the [ChangedDependencyFiles].
public final class ChangedDependencyFileFinder {
  private static final int MAX_FILES = 200;

  private final LocalGitRevision base;
  private final Set<Path> changedFiles;
  private final List<Path> currentFiles;

  /// Maps each dependency file in the working tree to the real paths of itself and its `-r` and
  /// `-c` includes.
  private final Map<Path, Set<Path>> includes = new TreeMap<>();

  private final Set<Path> affectedFiles = new TreeSet<>();
  private final Map<Path, UnreviewedFile> leftOut = new TreeMap<>();
  private final Set<Path> locksOfChangedManifests = new HashSet<>();

  /// @param mainFiles files to treat as dependency files even if their names are unusual
  public ChangedDependencyFileFinder(LocalGitRevision base, List<Path> mainFiles) {
    this.base = base;
    this.changedFiles = base.listChangedFiles(ChangedDependencyFileFinder::mayHaveDependencies);
    this.currentFiles = base.listCurrentFiles();
    Stream.of(
            currentFiles.stream().filter(DependencyFileNames::isDependencyFile),
            changedFiles.stream().filter(DependencyFileNames::hasPins),
            mainFiles.stream().map(PathCanonicalizer::resolveParent))
        .flatMap(files -> files)
        .filter(FileAccessTracker::isRegularFile)
        .forEach(file -> includes.computeIfAbsent(file, ChangedDependencyFileFinder::listIncludes));
  }

  private static boolean mayHaveDependencies(Path file) {
    String name = String.valueOf(file.getFileName());
    return name.matches("(?s).*\\.(txt|in|pip|lock|toml)|setup\\.(py|cfg)")
        || isSettingsFile(file)
        || RequestedPythonVersion.VERSION_FILE_NAMES.contains(name)
        || DependencyFileNames.isDependencyFile(file)
        || (name.endsWith(".py")
            && FileAccessTracker.exists(Path.of(file + InlineScriptMetadata.LOCK_SUFFIX)));
  }

  private static boolean isSettingsFile(Path file) {
    return ProjectSnapshot.SETTINGS_FILE_NAMES.contains(String.valueOf(file.getFileName()));
  }

  private static Set<Path> listIncludes(Path file) {
    return ExceptionTranslator.tryGet(() ->
            DependencyFileReader.isLock(file)
                ? List.of(file)
                : new DependencyFileReader(
                        Map.of(), Map::of, LockedReleaseFinder.ALL_GROUPS_AND_EXTRAS)
                    .parse(file)
                    .requirements()
                    .orElseThrow()
                    .files())
        .orElse(List.of(file))
        .stream()
        .map(PathCanonicalizer::of)
        .collect(Collectors.toSet());
  }

  /// Whether the working tree has any dependency file below one of the folders.
  public boolean hasFilesIn(List<Path> roots) {
    return Stream.concat(
            includes.keySet().stream(),
            changedFiles.stream().filter(DependencyFileNames::isDependencyFile))
        .anyMatch(file -> isBelow(file, roots));
  }

  /// Whether the change cannot affect what the `locks` install: they have the same text as in the
  /// base commit, and no manifest or settings file has changed anywhere in the repository.
  public boolean leavesUntouched(List<Path> locks) {
    return changedFiles.stream().noneMatch(ChangedDependencyFileFinder::mayHaveDependencies)
        // A link may lead to a changed file of any name.
        && currentFiles.stream()
            .noneMatch(file -> mayHaveDependencies(file) && InputFile.peek(file).isSymlink())
        && locks.stream()
            .map(PathCanonicalizer::resolveParent)
            // Compare the text, because git lists no changes of a file that it ignores.
            .allMatch(lock -> DependencyFileReader.isLock(lock) && base.hasSameContent(lock));
  }

  private static boolean isBelow(Path file, List<Path> roots) {
    return roots.stream().map(PathCanonicalizer::of).anyMatch(file::startsWith);
  }

  /// Finds the dependency files under `roots` that are affected by the changes since the base
  /// commit.
  ///
  /// @param namesOthers true to also report changed files outside `roots`, as unreviewed
  public ChangedDependencyFiles find(List<Path> roots, boolean namesOthers) {
    includes.forEach((file, parts) -> {
      if (changedFiles.contains(file) || !Collections.disjoint(parts, changedFiles)) {
        affectedFiles.add(file);
      }
    });
    changedFiles.forEach(this::addEffectsOf);
    List<Path> files = new ArrayList<>();
    for (Path file : affectedFiles) {
      if (!isBelow(file, roots)) {
        leaveOut(file, Reason.OUTSIDE, "it belongs to another project");
      } else if (files.size() == MAX_FILES) {
        leaveOut(
            file,
            Reason.UNREADABLE,
            "the change affects more than " + MAX_FILES + " dependency files");
      } else if (!isPartOfAnother(file, roots)) {
        files.add(toRelative(file));
      }
    }
    leftOut.keySet().removeIf(file -> !namesOthers && !isBelow(file, roots));
    return new ChangedDependencyFiles(
        files,
        List.copyOf(leftOut.values()),
        locksOfChangedManifests,
        changedFiles.stream()
            .filter(file -> isBelow(file, roots) || isAbove(file, roots))
            .filter(ChangedDependencyFileFinder::isSettingsFile)
            .flatMap(file -> compareSettings(file).stream())
            .toList());
  }

  /// Whether another affected file of the same project includes `file` with `-r` or `-c`. `file` is
  /// then reviewed through that file, whose options (such as the index) apply to it.
  ///
  /// Includes from other projects are ignored, because their settings and earlier pins may differ.
  private boolean isPartOfAnother(Path file, List<Path> roots) {
    Path realFile = PathCanonicalizer.of(file);
    return affectedFiles.stream()
        .anyMatch(other ->
            isBelow(other, roots)
                && DependencyFileNames.findProject(other)
                    .equals(DependencyFileNames.findProject(file))
                && Objects.requireNonNull(includes.get(other)).contains(realFile)
                && !Objects.requireNonNull(includes.get(file)).contains(PathCanonicalizer.of(other))
                && isReadable(other));
  }

  private static boolean isAbove(Path file, List<Path> roots) {
    return roots.stream()
        .anyMatch(root -> PathCanonicalizer.of(root).startsWith(file.resolveSibling("")));
  }

  private Optional<LoosenedVerificationSetting> compareSettings(Path file) {
    boolean includesAsaman = listFilesOf(DependencyFileNames.findProject(file)).isEmpty();
    return SettingsFileComparer.compare(
        toRelative(file), base.readText(file), readText(file), includesAsaman);
  }

  private static String readText(Path file) {
    return ExceptionTranslator.tryGet(() -> ProjectDependencyFiles.readText(file)).orElse("");
  }

  /// Whether this is a wheel or sdist in a project that uses `--find-links` without hashes.
  private boolean mayBeUnhashedLink(Path file) {
    return (ArchiveFileExtensions.isWheel(file.toString())
            || ArchiveFileExtensions.isSdist(file.toString()))
        && FileAccessTracker.exists(file)
        && includes.keySet().stream()
            .filter(other ->
                !DependencyFileReader.isLock(other)
                    && file.startsWith(DependencyFileNames.findProject(other)))
            .map(ChangedDependencyFileFinder::readText)
            .anyMatch(text ->
                !text.contains("--hash")
                    && text.lines().anyMatch(line -> line.matches("\\s*(-f|--find-links).*")));
  }

  private static boolean isReadable(Path file) {
    return ExceptionTranslator.tryGet(() -> DependencyFileReader.readAllEntries(file)).isPresent();
  }

  private void addEffectsOf(Path file) {
    Path project = DependencyFileNames.findProject(file);
    if (isSettingsFile(file)) {
      affectedFiles.addAll(listFilesOf(project));
    }
    if (file.endsWith("uv.toml")) {
      // A `uv.toml` also applies to projects in its subdirectories.
      includes.keySet().stream()
          .filter(other -> other.startsWith(project))
          .forEach(affectedFiles::add);
    }
    if (mayBeUnhashedLink(file)) {
      leaveOut(file, Reason.NOT_LOCKED, "`--find-links` may install it, and no hash locks it");
    }
    if (FileAccessTracker.isDirectory(file) && !DependencyFileFinder.find(file).isEmpty()) {
      leaveOut(file, Reason.OUTSIDE, "it is a link or another repository");
    } else if (DependencyFileNames.isDependencyFile(file) && !includes.containsKey(file)) {
      // The dependency file was deleted. Installers may fall back to the project's other dependency
      // files, or resolve its manifest without any pins.
      List<Path> fallbacks =
          Stream.concat(
                  listFilesOf(project).stream(),
                  includes.keySet().stream()
                      .filter(lock -> DependencyManifest.hasTakenOver(lock, file)))
              .toList();
      affectedFiles.addAll(fallbacks);
      if (fallbacks.isEmpty() && hasManifest(file)) {
        leaveOut(file, Reason.NOT_LOCKED, "it was removed, and nothing else locks the project");
      }
    }
    if (includes.containsKey(file) && !DependencyFileReader.isLock(file)) {
      checkConstraints(file);
    }
    ExceptionTranslator.tryFind(() -> DependencyManifest.of(file)).ifPresent(this::addEffectsOf);
  }

  private void addEffectsOf(DependencyManifest manifest) {
    List<Path> locks = manifest.findLocks(includes.keySet());
    affectedFiles.addAll(locks);
    String earlierText = base.readText(manifest.file());
    if (manifest.hasNewDeclarations(earlierText)) {
      if (locks.isEmpty()) {
        leaveOut(
            manifest.file(), Reason.NOT_LOCKED, "its dependencies changed, and it has no lock");
      }
      locksOfChangedManifests.addAll(locks);
    }
    if (manifest.hasNewBuildRequirements(earlierText)) {
      leaveOut(
          manifest.file(),
          Reason.NOT_LOCKED,
          "its build requirements changed, which no lock lists");
    }
  }

  /// Reports `file` as unreviewed if a constraint was removed from it. Installers may then pick the
  /// newest release of that package, and no file shows which release that is.
  private void checkConstraints(Path file) {
    Set<String> lost =
        new TreeSet<>(DependencyFileNames.listConstraints(file, base.readText(file)));
    lost.removeAll(DependencyFileNames.listConstraints(file, readText(file)));
    if (!lost.isEmpty()) {
      leaveOut(
          file,
          Reason.NOT_LOCKED,
          "without its constraints ("
              + ProblemFormatter.abbreviateList(List.copyOf(lost), 8)
              + "), an installer may take other releases");
    }
  }

  private static boolean hasManifest(Path lock) {
    Path project = DependencyFileNames.findProject(lock);
    return project.equals(lock)
        ? InlineScriptMetadata.scriptPath(lock).filter(FileAccessTracker::exists).isPresent()
        : Stream.of(DependencyManifest.findNameFor(lock), "requirements.in")
            .map(project::resolve)
            .anyMatch(FileAccessTracker::exists);
  }

  private List<Path> listFilesOf(Path project) {
    return includes.keySet().stream()
        .filter(file -> DependencyFileNames.findProject(file).equals(project))
        .toList();
  }

  private void leaveOut(Path file, Reason reason, String detail) {
    leftOut.put(file, new UnreviewedFile(toRelative(file).toString(), reason, detail));
  }

  private static Path toRelative(Path file) {
    return PathCanonicalizer.of(Path.of("")).relativize(file);
  }
}
