package org.asaman.proof.input;

import java.nio.file.Files;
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
import org.asaman.engine.source.git.LocalGitRevision;
import org.asaman.formats.applock.DependencyFileFinder;
import org.asaman.formats.applock.DependencyFileReader;
import org.asaman.formats.applock.PackageManager;
import org.asaman.formats.config.AcceptedFindingsFile;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.project.InlineScriptMetadata;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.formats.project.ProjectDependencyFiles;
import org.asaman.formats.requirements.ArchiveFileExtensions;
import org.asaman.proof.result.LoosenedVerificationSetting;
import org.asaman.proof.result.UnreviewedFile;
import org.asaman.proof.result.UnreviewedFile.Reason;

/// Compares the working tree with a commit, to find the [ChangedDependencyFiles].
public final class ChangedDependencyFileFinder {
  private static final int MAX_FILES = 200;
  private static final Set<String> SETTINGS_NAMES =
      Stream.concat(
              Stream.of("asaman.toml", AcceptedFindingsFile.FILE_NAME, "pyproject.toml"),
              PackageManager.lockAdapters().flatMap(adapter -> adapter.settingsFiles().stream()))
          .collect(Collectors.toSet());

  private final LocalGitRevision base;
  private final Set<Path> changedFiles;

  /// Each dependency file of the working tree, with the real paths of all that it includes.
  private final Map<Path, Set<Path>> includes = new TreeMap<>();

  private final Set<Path> affectedFiles = new TreeSet<>();
  private final Map<Path, UnreviewedFile> leftOut = new TreeMap<>();
  private final Set<Path> locksOfChangedManifests = new HashSet<>();

  /// @param mainFiles the files that the review reads in any case, whatever their names
  public ChangedDependencyFileFinder(LocalGitRevision base, List<Path> mainFiles) {
    this.base = base;
    this.changedFiles = base.listChangedFiles(ChangedDependencyFileFinder::mayHaveDependencies);
    Stream.of(
            base.listCurrentFiles().stream().filter(DependencyFileNames::isDependencyFile),
            changedFiles.stream().filter(DependencyFileNames::hasPins),
            mainFiles.stream().map(PathCanonicalizer::resolveParent))
        .flatMap(files -> files)
        .filter(Files::isRegularFile)
        .forEach(file -> includes.computeIfAbsent(file, ChangedDependencyFileFinder::listIncludes));
  }

  private static boolean mayHaveDependencies(Path file) {
    String name = String.valueOf(file.getFileName());
    return name.matches("(?s).*\\.(txt|in|pip|lock|toml)|setup\\.(py|cfg)")
        || SETTINGS_NAMES.contains(name)
        || DependencyFileNames.isDependencyFile(file)
        || (name.endsWith(".py") && Files.exists(Path.of(file + InlineScriptMetadata.LOCK_SUFFIX)));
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

  private static boolean isBelow(Path file, List<Path> roots) {
    return roots.stream().map(PathCanonicalizer::of).anyMatch(file::startsWith);
  }

  /// Finds the affected files below these folders.
  ///
  /// @param namesOthers whether to list the changed files outside `roots` as left out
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
            .flatMap(file -> compareSettings(file).stream())
            .toList());
  }

  /// Whether an affected file of the same project includes this one. It must then be read with that
  /// file's options, such as its index. A file of another project does not count, because that
  /// project may have other settings, or may have had the release before.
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
    return Optional.of(file)
        .filter(_ -> SETTINGS_NAMES.contains(String.valueOf(file.getFileName())))
        .flatMap(_ ->
            SettingsFileComparer.compare(
                toRelative(file),
                base.readText(file),
                readText(file),
                listFilesOf(DependencyFileNames.findProject(file)).isEmpty()));
  }

  private static String readText(Path file) {
    return ExceptionTranslator.tryGet(() -> ProjectDependencyFiles.readText(file)).orElse("");
  }

  /// Whether this is a wheel or sdist in a project that uses `--find-links` without hashes.
  private boolean mayBeUnhashedLink(Path file) {
    return (ArchiveFileExtensions.isWheel(file.toString())
            || ArchiveFileExtensions.isSdist(file.toString()))
        && Files.exists(file)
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
    if (SETTINGS_NAMES.contains(String.valueOf(file.getFileName()))) {
      affectedFiles.addAll(listFilesOf(project));
    }
    if (file.endsWith("uv.toml")) {
      // uv also reads this file for the folders below it.
      includes.keySet().stream()
          .filter(other -> other.startsWith(project))
          .forEach(affectedFiles::add);
    }
    if (mayBeUnhashedLink(file)) {
      leaveOut(file, Reason.NOT_LOCKED, "`--find-links` may install it, and no hash locks it");
    }
    if (Files.isDirectory(file) && !DependencyFileFinder.find(file).isEmpty()) {
      leaveOut(file, Reason.OUTSIDE, "it is a link or another repository");
    } else if (DependencyFileNames.isDependencyFile(file) && !includes.containsKey(file)) {
      // A removed file adds no release, but an installer may now resolve its manifest again.
      affectedFiles.addAll(listFilesOf(project));
      if (listFilesOf(project).isEmpty() && hasManifest(file)) {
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

  /// Checks for removed constraints. Without its constraint, an indirect dependency gets the newest
  /// release, which no file names.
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
        ? InlineScriptMetadata.scriptPath(lock).filter(Files::exists).isPresent()
        : Stream.of(DependencyManifest.findNameFor(lock), "requirements.in")
            .map(project::resolve)
            .anyMatch(Files::exists);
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
