package org.asaman.check.input;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.check.result.DependencyToVerify;
import org.asaman.check.result.LoosenedVerificationSetting;
import org.asaman.formats.applock.DependencyFileReader;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.config.VerificationConfig;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.formats.project.ProjectDependencyFiles;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementsFileOptions;
import org.asaman.host.files.SettingsFiles;
import org.asaman.host.git.LocalGitRevision;
import org.asaman.host.index.http.Urls;
import org.asaman.host.index.settings.IndexUrl;
import org.asaman.host.packagemanager.PackageManagerSettings;
import org.asaman.host.project.InterpreterFilteredRequirements;

/// Finds the requirements that were added to lock files since a baseline (an earlier git revision
/// or file), in any group or extra and for any Python or platform. Unlike `verify --since`, it does
/// not treat an unchanged release as new when the settings change.
final class LockFileUpdateFinder {
  private final List<RequirementLine> earlierLines = new ArrayList<>();
  private final List<RequirementLine> gainedLines = new ArrayList<>();
  private final List<RequirementLine> currentLines = new ArrayList<>();
  private final List<RequirementLine> removedLines = new ArrayList<>();
  private final List<RequirementLine> linesUnderOtherRules = new ArrayList<>();
  private final ProjectComparer reader;

  LockFileUpdateFinder(List<InterpreterFilteredRequirements> inputs, ProjectComparer reader) {
    this.reader = reader;
    // Compare each project separately. A release must be reviewed for each project that adds it,
    // because projects accept different findings.
    Map<Path, List<InterpreterFilteredRequirements>> inputsByProject =
        inputs.stream()
            .collect(
                Collectors.groupingBy(
                    ProjectComparer::computeProjectKey, LinkedHashMap::new, Collectors.toList()));
    for (List<InterpreterFilteredRequirements> files : inputsByProject.values()) {
      List<RequirementLine> oldLines = new ArrayList<>();
      for (InterpreterFilteredRequirements file : files) {
        oldLines.addAll(
            reader.readAtMergeBase(
                file,
                _ -> {},
                (currentFile, snapshot) -> readEarlierLines(file, currentFile, snapshot)));
      }
      List<RequirementLine> lines = files.stream().flatMap(this::listLinesOnAllPlatforms).toList();
      List<RequirementLine> newLines = findUncovered(lines, oldLines);
      earlierLines.addAll(oldLines);
      currentLines.addAll(lines);
      List<RequirementLine> missingLines = ProjectDifference.findRemoved(oldLines, lines);
      if (!missingLines.isEmpty()) {
        removedLines.addAll(
            ProjectDifference.findRemoved(
                missingLines, readCurrentLinesOfOtherFiles(files.getFirst())));
      }
      if (!newLines.isEmpty()) {
        gainedLines.addAll(
            compareWithOtherFiles(
                newLines, oldLines, readEarlierLinesOfOtherFiles(files.getFirst())));
      }
    }
  }

  /// Removes from `newLines` the requirements that merely moved from another file of the project.
  ///
  /// A release that is in `ownLines` never counts as moved. Otherwise an old entry in a second file
  /// could hide a change to the locked hashes.
  ///
  /// @param ownLines the earlier requirements of the files that `newLines` come from
  /// @param otherLines the earlier requirements of the project's other files
  private List<RequirementLine> compareWithOtherFiles(
      List<RequirementLine> newLines,
      List<RequirementLine> ownLines,
      List<RequirementLine> otherLines) {
    Set<Optional<ProjectName>> ownNames =
        ownLines.stream().map(line -> line.target().name()).collect(Collectors.toSet());
    Set<Object> ownTargets =
        ownLines.stream().map(LockFileUpdateFinder::identify).collect(Collectors.toSet());
    Set<Object> newTargets =
        newLines.stream().map(LockFileUpdateFinder::identify).collect(Collectors.toSet());
    otherLines.stream()
        .filter(line ->
            !ownNames.contains(line.target().name())
                || (newTargets.contains(identify(line)) && !ownTargets.contains(identify(line))))
        .forEach(earlierLines::add);
    return findUncovered(
        newLines,
        otherLines.stream().filter(line -> !ownTargets.contains(identify(line))).toList());
  }

  private List<RequirementLine> findUncovered(
      List<RequirementLine> lines, List<RequirementLine> oldLines) {
    Map<Object, List<RequirementLine>> oldByTarget =
        oldLines.stream().collect(Collectors.groupingBy(LockFileUpdateFinder::identify));
    return lines.stream()
        .filter(line ->
            oldByTarget.getOrDefault(identify(line), List.of()).stream()
                .noneMatch(old -> covers(old, line)))
        .toList();
  }

  /// Returns a key for matching old and new lines: the pinned release, or the whole requirement if
  /// it is not pinned.
  private static Object identify(RequirementLine line) {
    return DependencyToVerify.of(line)
        .<Object>map(DependencyToVerify::release)
        .orElse(line.target());
  }

  /// Whether two lines for the same release allow exactly the same files. Removing a hash is a
  /// change too, because an installer may then build the sdist instead of using a wheel.
  private boolean covers(RequirementLine old, RequirementLine current) {
    return old.hashes().isEmpty()
        ? current.hashes().isEmpty()
            && old.index().equals(current.index())
            && !reader.loosenedSettings().hasOtherIndexes()
        : Set.copyOf(old.hashes()).equals(Set.copyOf(current.hashes()));
  }

  List<RequirementLine> gainedLines() {
    return gainedLines;
  }

  /// Returns the difference, in which no dependency may be skipped as unchanged.
  ProjectDifference toDifference() {
    return reader.toDifference(
        earlierLines, currentLines, removedLines, linesUnderOtherRules, UnchangedDependencies.NONE);
  }

  /// Returns the requirements of `input` at the baseline, for all platforms. Returns an empty list
  /// if the file did not exist then. If it existed but is unreadable, also prints a warning.
  private List<RequirementLine> readEarlierLines(
      InterpreterFilteredRequirements input, Path currentFile, ProjectSnapshot snapshot)
      throws IOException {
    if (snapshot.revision().isPresent()) {
      ProjectSettingsComparer.of(
              ExceptionTranslator.tryGet(snapshot::readSettings).orElse(ProjectConfig.NONE),
              SettingsFiles.forChecksOf(currentFile),
              snapshot)
          .loosenedSettingsOfSync(snapshot.file(), currentFile)
          .forEach(reader::addLoosenedSetting);
    }
    if (!snapshot.exists()) {
      return List.of();
    }
    try {
      InterpreterFilteredRequirements earlier = reader.parse(snapshot, reader.commandLineSelection);
      if (reader.rejectSharedInclude(earlier, input)) {
        return List.of();
      }
      Path earlierFile = snapshot.revision().isPresent() ? snapshot.file() : currentFile;
      var _ =
          reader.checkIndexesUnchanged(
              input,
              reader.listIndexes(earlierFile, earlier).map(snapshot::toWorkingTreePaths).toList(),
              reader.listIndexes(currentFile, input).toList());
      if (snapshot.revision().isPresent()) {
        compareNoBinary(earlier, input);
      }
      return listLinesOnAllPlatforms(earlier).toList();
    } catch (AsamanException e) {
      return reader.warnBaselineUnreadable(input, snapshot, e);
    }
  }

  /// Returns the requirements of the project's dependency files other than `input`, to which a pin
  /// may have moved. Skips unreadable files.
  private List<RequirementLine> readCurrentLinesOfOtherFiles(
      InterpreterFilteredRequirements input) {
    Path currentFile = PathCanonicalizer.resolveParent(input.path());
    return reader.baseline.findMergeBase(currentFile.resolveSibling("")).stream()
        .flatMap(revision -> revision.listCurrentFiles().stream())
        .filter(file -> !file.equals(currentFile) && isInProjectOf(currentFile, file))
        .flatMap(file ->
            ExceptionTranslator.tryGet(() -> DependencyFileReader.readAllEntries(file)).stream())
        .flatMap(List::stream)
        .toList();
  }

  private static boolean isInProjectOf(Path input, Path file) {
    return DependencyFileNames.isDependencyFile(file)
        && DependencyFileNames.findProject(file).equals(DependencyFileNames.findProject(input));
  }

  /// Returns the baseline's requirements from the project's dependency files other than `input`,
  /// and from those that the members of its workspace have given up. Skips unreadable files.
  private List<RequirementLine> readEarlierLinesOfOtherFiles(
      InterpreterFilteredRequirements input) {
    Path currentFile = PathCanonicalizer.resolveParent(input.path());
    LocalGitRevision revision =
        reader.baseline.findMergeBase(currentFile.resolveSibling("")).orElse(null);
    if (revision == null) {
      return List.of();
    }
    List<Path> files = revision.listFiles(ProjectDependencyFiles.projectFolderOf(currentFile));
    List<RequirementLine> lines = new ArrayList<>();
    Set<String> oldIndexes = new TreeSet<>();
    Set<Path> includedFiles = new HashSet<>();
    Map<Path, ProjectSnapshot> snapshots = new LinkedHashMap<>();
    for (Path file : files) {
      if (file.equals(currentFile)
          ? !DependencyFileReader.isLock(file)
          : isInProjectOf(currentFile, file)
              || DependencyManifest.hasTakenOver(currentFile, file)) {
        ProjectSnapshot snapshot = ProjectSnapshot.extract(revision, file, reader.store);
        snapshots.put(file, snapshot);
        includedFiles.addAll(snapshot.listIncludedFiles());
      }
    }
    for (Map.Entry<Path, ProjectSnapshot> entry : snapshots.entrySet()) {
      Path file = entry.getKey();
      ProjectSnapshot snapshot = entry.getValue();
      // A review reads an included file only through the file that includes it, which may not use
      // all its pins.
      if (file.equals(currentFile) || includedFiles.contains(file)) {
        continue;
      }
      Optional<InterpreterFilteredRequirements> earlier =
          ExceptionTranslator.tryGet(() -> reader.parse(snapshot, reader.commandLineSelection))
              .filter(
                  old -> snapshot.containsAll(old.file().files()) && hasUsableIndexes(old, input));
      if (earlier.isEmpty()) {
        continue;
      }
      boolean counts = isInProjectOf(currentFile, file) || hasRulesOf(currentFile, snapshot);
      ExceptionTranslator.tryGet(() -> listLinesOnAllPlatforms(earlier.get()).toList())
          .ifPresent((counts ? lines : linesUnderOtherRules)::addAll);
      if (counts) {
        reader
            .listIndexUrls(earlier.get())
            .forEach(index -> oldIndexes.add(snapshot.toWorkingTreePaths(index.toString())));
      }
    }
    if (!files.contains(currentFile)) {
      var _ =
          reader.checkIndexesUnchanged(
              input,
              List.copyOf(oldIndexes),
              reader.listIndexUrls(input).map(IndexUrl::toString).distinct().sorted().toList());
    }
    return List.copyOf(lines);
  }

  /// Whether the releases of another project passed under the rules of `file`'s project, and
  /// without a decision that only the other project has made.
  private static boolean hasRulesOf(Path file, ProjectSnapshot snapshot) {
    VerificationConfig rules = SettingsFiles.forChecksOf(file).verify();
    return ExceptionTranslator.tryGet(() -> snapshot.readSettings().verify())
        .filter(settings ->
            settings.allow().isEmpty()
                && settings.acceptedFindings().isEmpty()
                && settings.flags().equals(rules.flags())
                && settings.repository().equals(rules.repository()))
        .isPresent();
  }

  /// Whether the earlier file has the same options as `input`, or uses only valid HTTP indexes. If
  /// neither holds, `asaman review` would have skipped that file, so its releases must not be
  /// treated as already reviewed.
  private boolean hasUsableIndexes(
      InterpreterFilteredRequirements earlier, InterpreterFilteredRequirements input) {
    RequirementsFileOptions options = earlier.file().options();
    return options.equals(input.file().options())
        || (options.findLinks().isEmpty()
            && Stream.concat(options.indexUrl().stream(), options.extraIndexUrls().stream())
                .allMatch(url ->
                    ExceptionTranslator.tryParse(() -> IndexUrl.of(url).url())
                        .filter(Urls::isValidHttpUrl)
                        .isPresent()));
  }

  /// Reports the packages that were added to `--no-binary` since the baseline. Installers will
  /// build them from their sdists, which earlier reviews did not fully check.
  private void compareNoBinary(
      InterpreterFilteredRequirements earlier, InterpreterFilteredRequirements input) {
    List<String> names =
        input.file().lines().stream()
            .flatMap(line -> line.target().name().stream())
            .filter(
                PackageManagerSettings.noBinary(input.file())
                    .and(PackageManagerSettings.noBinary(earlier.file()).negate()))
            .map(ProjectName::value)
            .distinct()
            .toList();
    if (!names.isEmpty()) {
      reader.addLoosenedSetting(
          new LoosenedVerificationSetting(
              LoosenedVerificationSetting.Kind.OPTION,
              input.path().toString(),
              "",
              "",
              "--no-binary=" + ProblemFormatter.abbreviateList(names, 8)));
    }
  }

  private Stream<RequirementLine> listLinesOnAllPlatforms(InterpreterFilteredRequirements input) {
    return Stream.of(
            input.lines(),
            OtherPlatformRequirementFinder.findRequirements(input, reader.commandLineSelection),
            listIndirectPins(input))
        .flatMap(List::stream);
  }

  /// Returns the `==` pins in constraints files (`-c`) for packages that `input` does not require
  /// directly.
  static List<RequirementLine> listIndirectPins(InterpreterFilteredRequirements input) {
    Set<Optional<ProjectName>> names =
        input.file().lines().stream().map(RequirementLine::project).collect(Collectors.toSet());
    return input.file().constraints().stream()
        .filter(line -> !names.contains(line.project()) && DependencyToVerify.of(line).isPresent())
        .toList();
  }
}
