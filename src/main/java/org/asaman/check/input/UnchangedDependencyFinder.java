package org.asaman.check.input;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.asaman.check.result.DependencyToVerify;
import org.asaman.formats.applock.DependencyFileReader;
import org.asaman.formats.applock.GroupAndExtraSelection;
import org.asaman.formats.config.BooleanVerificationSetting;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.config.VerificationConfig;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.project.ProjectDependencyFiles;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.files.SettingsFiles;
import org.asaman.host.packagemanager.PackageManagerSettings;
import org.asaman.host.project.InterpreterFilteredRequirements;
import org.asaman.host.python.RequestedPythonVersion;

/// Compares lock and requirements files with their earlier versions, so that `verify --since` can
/// skip unchanged dependencies.
final class UnchangedDependencyFinder {
  private final ProjectComparer reader;
  private final SinceReference baseline;
  private final Set<Release> otherPlatformReleases;
  private final List<RequirementLine> baselineLines = new ArrayList<>();
  private final List<RequirementLine> baselineDirectLines = new ArrayList<>();

  /// @param otherPlatformReleases the releases to verify that are installed only on other platforms
  UnchangedDependencyFinder(ProjectComparer reader, Set<Release> otherPlatformReleases) {
    this.reader = reader;
    this.baseline = reader.baseline;
    this.otherPlatformReleases = otherPlatformReleases;
  }

  ProjectDifference compare(List<InterpreterFilteredRequirements> inputs) {
    List<DependencyToVerify> baselineDependencies = new ArrayList<>();
    Set<Release> releasesToRecheck = new HashSet<>();
    Map<Path, Set<List<?>>> baselineKeysByProject = new HashMap<>();
    ProgressListener deduplicatingListener = ProgressListener.withoutRepeats(reader.listener);
    for (InterpreterFilteredRequirements input : inputs) {
      List<DependencyToVerify> inputBaseline =
          reader.readAtMergeBase(
              input,
              deduplicatingListener,
              (currentFile, snapshot) ->
                  snapshot.revision().isPresent()
                      ? readBaselineFromRevision(input, currentFile, snapshot)
                      : readBaselineFromFile(input, snapshot));
      baselineDependencies.addAll(inputBaseline);
      baselineKeysByProject
          .computeIfAbsent(ProjectComparer.computeProjectKey(input), _ -> new HashSet<>())
          .addAll(inputBaseline.stream().map(DependencyToVerify::deduplicationKey).toList());
      if (inputBaseline.isEmpty()) {
        listDependenciesOnAllPlatforms(input)
            .forEach(dependency -> releasesToRecheck.add(dependency.release()));
      }
    }
    // Recheck a dependency that is new to one project even if another project already had it. It
    // may have passed there only because that project accepted its findings.
    for (InterpreterFilteredRequirements input : inputs) {
      listDependenciesOnAllPlatforms(input)
          .filter(dependency ->
              baselineKeysByProject.size() > 1
                  && !baselineKeysByProject
                      .getOrDefault(ProjectComparer.computeProjectKey(input), Set.of())
                      .contains(dependency.deduplicationKey()))
          .forEach(dependency -> releasesToRecheck.add(dependency.release()));
    }
    baselineDependencies.removeIf(dependency -> releasesToRecheck.contains(dependency.release()));
    List<RequirementLine> lines = new ArrayList<>();
    inputs.forEach(input -> lines.addAll(input.lines()));
    return reader.toDifference(
        baselineLines,
        lines,
        ProjectDifference.findRemoved(baselineLines, lines),
        /* underOtherRules= */ List.of(),
        new UnchangedDependencies(baselineDependencies, baselineDirectLines));
  }

  private Stream<DependencyToVerify> listDependenciesOnAllPlatforms(
      InterpreterFilteredRequirements input) {
    List<RequirementLine> otherPlatformLines =
        otherPlatformReleases.isEmpty()
            ? List.of()
            : OtherPlatformRequirementFinder.findRequirements(
                input, reader.commandLineSelection.withAllGroups().withAllExtras());
    return Stream.concat(
        DependencyToVerify.listPins(input.lines()),
        DependencyToVerify.listPins(otherPlatformLines));
  }

  private List<DependencyToVerify> readBaselineFromFile(
      InterpreterFilteredRequirements input, ProjectSnapshot snapshot) throws IOException {
    reader.listener.note(
        "settings are not compared, as " + baseline + " is a file and not a git revision",
        Hint.of("to detect changed settings too, compare with a git revision"));
    InterpreterFilteredRequirements baselineInput =
        readRequirements(
            snapshot,
            SettingsFiles.beside(ProjectDependencyFiles.settingsLookupPath(input.path())).verify());
    if (reader.rejectSharedInclude(baselineInput, input)) {
      return List.of();
    }
    baselineDirectLines.addAll(baselineInput.lines());
    return reader.checkIndexesUnchanged(
            input,
            ProjectComparer.listIndexOptions(baselineInput).toList(),
            ProjectComparer.listIndexOptions(input).toList())
        ? listDependenciesAllowingWheels(baselineInput).toList()
        : reader.treatAllAsNew(input, "the indexes changed since " + baseline);
  }

  private List<DependencyToVerify> readBaselineFromRevision(
      InterpreterFilteredRequirements input, Path currentFile, ProjectSnapshot snapshot)
      throws IOException {
    ProjectConfig currentConfig = SettingsFiles.forChecksOf(currentFile);
    ProjectConfig baselineConfig;
    try {
      baselineConfig = snapshot.readSettings();
    } catch (AsamanException e) {
      var _ = compareSettings(ProjectConfig.NONE, currentConfig, snapshot);
      return reader.warnBaselineUnreadable(input, snapshot, e);
    }
    ProjectSettingsComparer comparer = compareSettings(baselineConfig, currentConfig, snapshot);
    try {
      List<String> currentIndexes = reader.listIndexes(currentFile, input).toList();
      if (!snapshot.exists()) {
        var _ = reader.checkIndexesUnchanged(input, List.of(), currentIndexes);
        return reader.treatAllAsNew(input, baseline + " does not contain this file");
      }
      InterpreterFilteredRequirements baselineInput =
          readRequirements(snapshot, baselineConfig.verify());

      if (!reader.checkIndexesUnchanged(
          input,
          reader
              .listIndexes(snapshot.file(), baselineInput)
              .map(snapshot::toWorkingTreePaths)
              .toList(),
          currentIndexes)) {
        return reader.treatAllAsNew(input, "the indexes changed since " + baseline);
      }
      if (!snapshot.containsAll(baselineInput.file().files())) {
        return reader.treatAllAsNew(
            input, "in " + baseline + ", it includes a file outside the repository");
      }
      if (!readPythonConstraints(snapshot.file(), snapshot.root())
          .equals(
              readPythonConstraints(
                  currentFile, snapshot.revision().orElseThrow().git().folder()))) {
        return reader.treatAllAsNew(
            input, "the project's Python version changed since " + baseline);
      }
      baselineInput.lines().stream()
          .filter(line -> line.target().name().filter(comparer::hasLostExemption).isEmpty())
          .forEach(baselineDirectLines::add);
      return comparer.affectsAllPackages()
          ? reader.treatAllAsNew(input, "the settings changed since " + baseline)
          : listDependenciesAllowingWheels(baselineInput)
              .filter(dependency -> !comparer.affects(dependency.release()))
              .toList();
    } catch (AsamanException e) {
      return reader.warnBaselineUnreadable(input, snapshot, e);
    }
  }

  private ProjectSettingsComparer compareSettings(
      ProjectConfig baselineConfig, ProjectConfig currentConfig, ProjectSnapshot snapshot) {
    ProjectSettingsComparer comparer =
        ProjectSettingsComparer.of(baselineConfig, currentConfig, snapshot);
    comparer.loosenedSettings().forEach(reader::addLoosenedSetting);
    return comparer;
  }

  private InterpreterFilteredRequirements readRequirements(
      ProjectSnapshot snapshot, VerificationConfig settings) {
    // Select the groups and extras by the earlier `settings`. For this to work,
    // `commandLineSelection` must not include any that only the current settings select.
    GroupAndExtraSelection effectiveSelection =
        reader.commandLineSelection.withAll(
            settings.isEnabled(BooleanVerificationSetting.ALL_GROUPS),
            settings.isEnabled(BooleanVerificationSetting.ALL_EXTRAS));
    InterpreterFilteredRequirements input = reader.parse(snapshot, effectiveSelection);
    baselineLines.addAll(input.lines());
    if (otherPlatformReleases.isEmpty()) {
      return input;
    }
    List<RequirementLine> lines = new ArrayList<>(input.lines());
    OtherPlatformRequirementFinder.findRequirements(input, effectiveSelection).stream()
        .filter(this::isStillForOtherPlatform)
        .forEach(lines::add);
    return new InterpreterFilteredRequirements(
        input.path(), input.file(), lines, input.config(), input.omissions(), input.installer());
  }

  /// Returns true if a requirement from the earlier lock file is still locked, and still applies
  /// only to other platforms.
  private boolean isStillForOtherPlatform(RequirementLine earlierRequirement) {
    // A package that now applies to this platform counts as new, because it could not be rebuilt
    // here before.
    return DependencyToVerify.of(earlierRequirement)
        .filter(dependency -> otherPlatformReleases.contains(dependency.release()))
        .isPresent();
  }

  /// Returns the dependencies that may be installed from wheels, leaving out those marked
  /// `no-binary`.
  private static Stream<DependencyToVerify> listDependenciesAllowingWheels(
      InterpreterFilteredRequirements input) {
    // The wheels of a `no-binary` dependency were never verified, so they must not be skipped as
    // unchanged.
    Predicate<ProjectName> noBinary = PackageManagerSettings.noBinary(input.file());
    return DependencyToVerify.listPins(input.lines())
        .filter(dependency -> !noBinary.test(dependency.release().name()));
  }

  /// Returns the Python versions that the lock file and any `.python-version` files ask for. They
  /// matter because another Python installs different wheels from the same lock file.
  private static List<String> readPythonConstraints(Path file, Path repositoryRoot)
      throws IOException {
    List<String> constraints = new ArrayList<>();
    DependencyFileReader.requiresPython(file)
        .ifPresent(versions -> constraints.add(versions.toString()));
    DependencyFileReader.preferredPython(file).ifPresent(constraints::add);
    for (Path directory = file.getParent();
        directory != null && directory.startsWith(repositoryRoot);
        directory = directory.getParent()) {
      for (String name : RequestedPythonVersion.VERSION_FILE_NAMES) {
        Path versionFile = directory.resolve(name);
        if (Files.isRegularFile(versionFile)) {
          try (InputStream content = Files.newInputStream(versionFile)) {
            constraints.add(new String(content.readNBytes(1 << 16), UTF_8).strip());
          }
        }
      }
    }
    return constraints;
  }
}
