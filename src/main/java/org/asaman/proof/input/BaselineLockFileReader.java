package org.asaman.proof.input;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.event.ProgressListener;
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.engine.host.cache.ScratchFolder;
import org.asaman.engine.host.files.UnixFileOwnership;
import org.asaman.engine.index.http.Urls;
import org.asaman.engine.index.settings.IndexUrl;
import org.asaman.engine.plan.InterpreterFilteredRequirements;
import org.asaman.engine.plan.ParsedProjectFileCache;
import org.asaman.engine.plan.packagemanager.PackageManagerSettings;
import org.asaman.engine.python.PythonInterpreter;
import org.asaman.engine.python.RequestedPythonVersion;
import org.asaman.engine.service.WheelBuildService;
import org.asaman.engine.source.git.LocalGitRevision;
import org.asaman.formats.applock.DependencyFileReader;
import org.asaman.formats.applock.GroupAndExtraSelection;
import org.asaman.formats.config.AcceptedFindingsFile;
import org.asaman.formats.config.BooleanVerificationSetting;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.config.VerificationConfig;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.project.ProjectDependencyFiles;
import org.asaman.formats.requirements.PipOption;
import org.asaman.formats.requirements.PipOptionLine;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementsFileOptions;
import org.asaman.proof.result.DependencyToVerify;
import org.asaman.proof.result.LoosenedVerificationSetting;
import org.asaman.proof.result.LoosenedVerificationSettingsReport;

/// Reads the earlier versions of the lock and requirements files, so that `verify --since` can skip
/// unchanged dependencies.
public final class BaselineLockFileReader {
  private final LockFileBaseline baseline;
  private final PythonInterpreter python;
  private final GroupAndExtraSelection commandLineSelection;
  private final Set<Release> otherPlatformReleases;
  private final ProgressListener listener;
  private final Set<LoosenedVerificationSetting> loosenedSettings = new LinkedHashSet<>();
  private final List<RequirementLine> baselineLines = new ArrayList<>();
  private final List<RequirementLine> baselineDirectLines = new ArrayList<>();
  private final Set<IndexUrl> baselineIndexes = new LinkedHashSet<>();

  /// Creates a reader for the earlier versions of the lock files.
  ///
  /// @param baseline the Git revision or older file given with `--since`
  /// @param commandLineSelection the dependency groups and extras given on the command line
  /// @param otherPlatformReleases the releases to verify that are installed only on other platforms
  public BaselineLockFileReader(
      LockFileBaseline baseline,
      PythonInterpreter python,
      GroupAndExtraSelection commandLineSelection,
      Set<Release> otherPlatformReleases,
      ProgressListener listener) {
    this.otherPlatformReleases = otherPlatformReleases;
    this.baseline = baseline;
    this.python = python;
    this.commandLineSelection = commandLineSelection;
    this.listener = listener;
  }

  public LockFileChangeDetector compare(
      List<InterpreterFilteredRequirements> inputs, DiskCacheStore store) {
    List<DependencyToVerify> baselineDependencies = new ArrayList<>();
    Set<Release> releasesToRecheck = new HashSet<>();
    Map<Path, Set<List<?>>> baselineKeysByProject = new HashMap<>();
    ProgressListener deduplicatingListener = WheelBuildService.deduplicateMessages(listener);
    for (InterpreterFilteredRequirements input : inputs) {
      try (ScratchFolder scratch = store.createScratchFolder("since")) {
        Path currentFile = resolveDirectory(input.path());
        LockFileBaseline.FileSnapshot snapshot =
            baseline.extractAtMergeBase(
                currentFile, scratch.path().toRealPath(), deduplicatingListener);
        List<DependencyToVerify> inputBaseline =
            snapshot.revision().isPresent()
                ? readBaselineFromRevision(input, currentFile, snapshot)
                : readBaselineFromFile(input, snapshot.file());
        baselineDependencies.addAll(inputBaseline);
        baselineKeysByProject
            .computeIfAbsent(computeProjectKey(input), _ -> new HashSet<>())
            .addAll(inputBaseline.stream().map(DependencyToVerify::deduplicationKey).toList());
        if (inputBaseline.isEmpty()) {
          listDependenciesOnAllPlatforms(input)
              .forEach(dependency -> releasesToRecheck.add(dependency.release()));
        }
      } catch (IOException e) {
        throw AsamanException.unreadable(baseline.reference(), e);
      }
    }
    // Recheck a dependency that is new to one project even if another project already had it. It
    // may have passed there only because that project accepted its findings.
    for (InterpreterFilteredRequirements input : inputs) {
      listDependenciesOnAllPlatforms(input)
          .filter(dependency ->
              baselineKeysByProject.size() > 1
                  && !baselineKeysByProject
                      .getOrDefault(computeProjectKey(input), Set.of())
                      .contains(dependency.deduplicationKey()))
          .forEach(dependency -> releasesToRecheck.add(dependency.release()));
    }
    baselineDependencies.removeIf(dependency -> releasesToRecheck.contains(dependency.release()));
    return new LockFileChangeDetector(
        loosenedSettings(),
        baselineDependencies,
        baselineLines,
        baselineDirectLines,
        baselineIndexes());
  }

  /// Returns the settings that have become less strict, in the files that were read so far.
  LoosenedVerificationSettingsReport loosenedSettings() {
    return new LoosenedVerificationSettingsReport(
        baseline.reference(), List.copyOf(loosenedSettings));
  }

  /// Returns the file's absolute path, with symlinks resolved in its parent directories only.
  private static Path resolveDirectory(Path file) throws IOException {
    Path absolutePath = file.toAbsolutePath();
    return absolutePath
        .resolveSibling("")
        .toRealPath()
        .resolve(String.valueOf(absolutePath.getFileName()));
  }

  List<IndexUrl> baselineIndexes() {
    return List.copyOf(baselineIndexes);
  }

  /// Returns the requirements of `input` at the baseline, for all platforms. Returns an empty list
  /// if the file did not exist then. If it existed but is unreadable, also prints a warning.
  List<RequirementLine> readEarlierLines(
      InterpreterFilteredRequirements input, DiskCacheStore store) {
    try (ScratchFolder scratch = store.createScratchFolder("since")) {
      Path currentFile = resolveDirectory(input.path());
      LockFileBaseline.FileSnapshot snapshot =
          baseline.extractAtMergeBase(currentFile, scratch.path().toRealPath(), _ -> {});
      if (snapshot.revision().isPresent()) {
        loosenedSettings.addAll(
            ProjectSettingsComparer.of(
                    ExceptionTranslator.tryGet(snapshot::readSettings).orElse(ProjectConfig.NONE),
                    UnixFileOwnership.readVerifyConfig(
                        ProjectDependencyFiles.settingsLookupPath(currentFile)),
                    snapshot)
                .loosenedSettingsOfSync(snapshot.file(), currentFile));
      }
      try {
        return Files.isRegularFile(snapshot.file())
            ? readEarlierLines(input, currentFile, snapshot)
            : List.of();
      } catch (AsamanException e) {
        return warnBaselineUnreadable(input, snapshot, e);
      }
    } catch (IOException e) {
      throw AsamanException.unreadable(baseline.reference(), e);
    }
  }

  private List<RequirementLine> readEarlierLines(
      InterpreterFilteredRequirements input,
      Path currentFile,
      LockFileBaseline.FileSnapshot snapshot)
      throws IOException {
    InterpreterFilteredRequirements earlier = readSnapshot(snapshot);
    Optional<Path> sharedFile = findSharedFile(earlier, input);
    if (sharedFile.isPresent()) {
      return treatAllAsNew(input, baseline + " includes the current " + sharedFile.get());
    }
    var _ =
        checkIndexesUnchanged(
            input,
            listIndexes(
                    snapshot.revision().isPresent() ? snapshot.file() : currentFile,
                    listIndexOptions(earlier))
                .map(snapshot::toWorkingTreePaths)
                .toList(),
            listIndexes(currentFile, listIndexOptions(input)).toList());
    if (snapshot.revision().isPresent()) {
      compareNoBinary(earlier, input);
    }
    return listLinesOnAllPlatforms(earlier).toList();
  }

  private InterpreterFilteredRequirements readSnapshot(LockFileBaseline.FileSnapshot snapshot) {
    snapshot.extractIncludedFiles(
        new DependencyFileReader(baseline.environment(), python::markers, commandLineSelection));
    InterpreterFilteredRequirements earlier =
        new ParsedProjectFileCache(baseline.environment(), commandLineSelection)
            .selectAllowingUnhashed(snapshot.file(), python.markers());
    rememberIndexes(earlier, snapshot);
    return earlier;
  }

  /// Returns the baseline's requirements from the project's dependency files other than `input`.
  /// Skips unreadable files.
  List<RequirementLine> readEarlierLinesOfOtherFiles(
      InterpreterFilteredRequirements input, DiskCacheStore store) {
    List<RequirementLine> lines = new ArrayList<>();
    try {
      Path currentFile = resolveDirectory(input.path());
      LocalGitRevision revision =
          baseline.findMergeBase(currentFile.resolveSibling("")).orElse(null);
      if (revision == null) {
        return List.of();
      }
      List<Path> files =
          revision.listFiles(ProjectDependencyFiles.projectFolderOf(currentFile)).stream()
              .filter(file ->
                  (file.equals(currentFile) || DependencyFileNames.isDependencyFile(file))
                      && DependencyFileNames.findProject(file)
                          .equals(DependencyFileNames.findProject(currentFile)))
              .toList();
      Set<String> oldIndexes = new TreeSet<>();
      for (Path file : files.stream().filter(file -> !file.equals(currentFile)).toList()) {
        try (ScratchFolder scratch = store.createScratchFolder("since")) {
          LockFileBaseline.FileSnapshot snapshot =
              LockFileBaseline.extract(revision, file, scratch.path().toRealPath());
          ExceptionTranslator.tryGet(() -> readSnapshot(snapshot))
              .filter(earlier ->
                  earlier.file().files().stream()
                      .allMatch(path -> path.normalize().startsWith(snapshot.root())))
              .filter(earlier -> hasUsableIndexes(earlier, input))
              .ifPresent(earlier -> {
                lines.addAll(
                    ExceptionTranslator.tryGet(() -> listLinesOnAllPlatforms(earlier).toList())
                        .orElse(List.of()));
                listIndexUrls(earlier)
                    .forEach(
                        index -> oldIndexes.add(snapshot.toWorkingTreePaths(index.toString())));
              });
        }
      }
      if (!files.contains(currentFile)) {
        var _ =
            checkIndexesUnchanged(
                input,
                List.copyOf(oldIndexes),
                listIndexUrls(input).map(IndexUrl::toString).distinct().sorted().toList());
      }
    } catch (IOException e) {
      throw AsamanException.unreadable(baseline.reference(), e);
    }
    return lines;
  }

  /// Whether the earlier file has the same options as `input`, or uses only valid HTTP indexes.
  /// `asaman review` skips any other file, so its releases must not be treated as already reviewed.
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
      loosenedSettings.add(
          new LoosenedVerificationSetting(
              LoosenedVerificationSetting.Kind.OPTION,
              input.path().toString(),
              "",
              "",
              "--no-binary=" + ProblemFormatter.abbreviateList(names, 8)));
    }
  }

  /// Saves the baseline's index URLs, so that old releases can be looked up there. Does nothing if
  /// `--since` is a file instead of a git revision, because the URLs in such a file are untrusted.
  private void rememberIndexes(
      InterpreterFilteredRequirements earlier, LockFileBaseline.FileSnapshot snapshot) {
    if (snapshot.revision().isPresent()) {
      listIndexUrls(earlier)
          .filter(index -> Urls.isValidHttpUrl(index.url()))
          .forEach(baselineIndexes::add);
    }
  }

  /// Returns the index URLs configured in a dependency file or in its package manager's settings.
  private Stream<IndexUrl> listIndexUrls(InterpreterFilteredRequirements input) {
    RequirementsFileOptions options = input.file().options();
    IndexUrl placeholder = IndexUrl.of(input.path().toString());
    return Stream.concat(
        Stream.concat(options.indexUrl().stream(), options.extraIndexUrls().stream())
            .flatMap(url -> ExceptionTranslator.tryParse(() -> IndexUrl.of(url)).stream()),
        PackageManagerSettings.readIndexes(
                input.path(), baseline.environment(), python.markers(), () -> placeholder)
            .stream()
            .flatMap(source -> source.index().stream())
            .filter(index -> !index.equals(placeholder)));
  }

  Stream<RequirementLine> listLinesOnAllPlatforms(InterpreterFilteredRequirements input) {
    return Stream.of(
            input.lines(),
            OtherPlatformRequirementFinder.findRequirements(input, commandLineSelection),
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

  /// Finds a file on disk that both `earlier` and `current` include, as with `-r base.txt`. Changes
  /// to that file cannot be detected, because both sides read its present content.
  private static Optional<Path> findSharedFile(
      InterpreterFilteredRequirements earlier, InterpreterFilteredRequirements current)
      throws IOException {
    for (Path file : earlier.file().files()) {
      for (Path currentFile : current.file().files()) {
        if (Files.exists(currentFile) && Files.isSameFile(file, currentFile)) {
          return Optional.of(currentFile);
        }
      }
    }
    return Optional.empty();
  }

  static Path computeProjectKey(InterpreterFilteredRequirements input) {
    return AcceptedFindingsFile.pathFor(ProjectDependencyFiles.settingsLookupPath(input.path()))
        .toAbsolutePath()
        .normalize();
  }

  private Stream<DependencyToVerify> listDependenciesOnAllPlatforms(
      InterpreterFilteredRequirements input) {
    List<RequirementLine> otherPlatformLines =
        otherPlatformReleases.isEmpty()
            ? List.of()
            : OtherPlatformRequirementFinder.findRequirements(
                input, commandLineSelection.withAllGroups().withAllExtras());
    return Stream.concat(
        listDependencies(input),
        otherPlatformLines.stream().flatMap(line -> DependencyToVerify.of(line).stream()));
  }

  private List<DependencyToVerify> readBaselineFromFile(
      InterpreterFilteredRequirements input, Path baselineFile) throws IOException {
    listener.note(
        "settings are not compared, as " + baseline + " is a file and not a git revision",
        Hint.of("to detect changed settings too, compare with a git revision"));
    InterpreterFilteredRequirements baselineInput =
        readRequirements(
            baselineFile,
            UnixFileOwnership.readConfigBeside(
                    ProjectDependencyFiles.settingsLookupPath(input.path()))
                .verify());
    Optional<Path> sharedFile = findSharedFile(baselineInput, input);
    if (sharedFile.isPresent()) {
      return treatAllAsNew(input, baseline + " includes the current " + sharedFile.get());
    }
    baselineDirectLines.addAll(baselineInput.lines());
    return checkIndexesUnchanged(
            input, listIndexOptions(baselineInput).toList(), listIndexOptions(input).toList())
        ? listDependenciesAllowingWheels(baselineInput).toList()
        : treatAllAsNew(input, "the indexes changed since " + baseline);
  }

  private List<DependencyToVerify> readBaselineFromRevision(
      InterpreterFilteredRequirements input,
      Path currentFile,
      LockFileBaseline.FileSnapshot snapshot)
      throws IOException {
    ProjectConfig currentConfig =
        UnixFileOwnership.readVerifyConfig(ProjectDependencyFiles.settingsLookupPath(currentFile));
    ProjectConfig baselineConfig;
    try {
      baselineConfig = snapshot.readSettings();
    } catch (AsamanException e) {
      var _ = compareSettings(ProjectConfig.NONE, currentConfig, snapshot);
      return warnBaselineUnreadable(input, snapshot, e);
    }
    ProjectSettingsComparer comparer = compareSettings(baselineConfig, currentConfig, snapshot);
    try {
      List<String> currentIndexes = listIndexes(currentFile, listIndexOptions(input)).toList();
      if (!Files.isRegularFile(snapshot.file())) {
        var _ = checkIndexesUnchanged(input, List.of(), currentIndexes);
        return treatAllAsNew(input, baseline + " does not contain this file");
      }
      snapshot.extractIncludedFiles(
          new DependencyFileReader(baseline.environment(), python::markers, commandLineSelection));
      InterpreterFilteredRequirements baselineInput =
          readRequirements(snapshot.file(), baselineConfig.verify());
      rememberIndexes(baselineInput, snapshot);
      if (!checkIndexesUnchanged(
          input,
          listIndexes(snapshot.file(), listIndexOptions(baselineInput))
              .map(snapshot::toWorkingTreePaths)
              .toList(),
          currentIndexes)) {
        return treatAllAsNew(input, "the indexes changed since " + baseline);
      }
      if (baselineInput.file().files().stream()
          .anyMatch(file -> !file.normalize().startsWith(snapshot.root()))) {
        return treatAllAsNew(
            input, "in " + baseline + ", it includes a file outside the repository");
      }
      if (!readPythonConstraints(snapshot.file(), snapshot.root())
          .equals(
              readPythonConstraints(
                  currentFile, snapshot.revision().orElseThrow().git().folder()))) {
        return treatAllAsNew(input, "the project's Python version changed since " + baseline);
      }
      baselineInput.lines().stream()
          .filter(line -> line.target().name().filter(comparer::hasLostExemption).isEmpty())
          .forEach(baselineDirectLines::add);
      return comparer.affectsAllPackages()
          ? treatAllAsNew(input, "the settings changed since " + baseline)
          : listDependenciesAllowingWheels(baselineInput)
              .filter(dependency -> !comparer.affects(dependency.release()))
              .toList();
    } catch (AsamanException e) {
      return warnBaselineUnreadable(input, snapshot, e);
    }
  }

  private ProjectSettingsComparer compareSettings(
      ProjectConfig baselineConfig,
      ProjectConfig currentConfig,
      LockFileBaseline.FileSnapshot snapshot) {
    ProjectSettingsComparer comparer =
        ProjectSettingsComparer.of(baselineConfig, currentConfig, snapshot);
    loosenedSettings.addAll(comparer.loosenedSettings());
    return comparer;
  }

  private InterpreterFilteredRequirements readRequirements(Path file, VerificationConfig settings) {
    // The baseline's own settings add groups and extras here, so `commandLineSelection` must not
    // include any from the current settings.
    GroupAndExtraSelection effectiveSelection =
        commandLineSelection.withAll(
            settings.isEnabled(BooleanVerificationSetting.ALL_GROUPS),
            settings.isEnabled(BooleanVerificationSetting.ALL_EXTRAS));
    InterpreterFilteredRequirements input =
        new ParsedProjectFileCache(baseline.environment(), effectiveSelection)
            .selectAllowingUnhashed(file, python.markers());
    baselineLines.addAll(input.lines());
    return !otherPlatformReleases.isEmpty()
        ? new InterpreterFilteredRequirements(
            input.path(),
            input.file(),
            Stream.concat(
                    input.lines().stream(),
                    OtherPlatformRequirementFinder.findRequirements(input, effectiveSelection)
                        .stream()
                        .filter(this::isStillForOtherPlatform))
                .toList(),
            input.config(),
            input.omissions(),
            input.installer())
        : input;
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

  private static Stream<DependencyToVerify> listDependencies(
      InterpreterFilteredRequirements input) {
    return input.lines().stream().flatMap(line -> DependencyToVerify.of(line).stream());
  }

  /// Returns the dependencies that may be installed from wheels, leaving out those marked
  /// `no-binary`.
  private static Stream<DependencyToVerify> listDependenciesAllowingWheels(
      InterpreterFilteredRequirements input) {
    // The wheels of a `no-binary` dependency were never verified, so they must not be skipped as
    // unchanged.
    Predicate<ProjectName> noBinary = PackageManagerSettings.noBinary(input.file());
    return listDependencies(input)
        .filter(dependency -> !noBinary.test(dependency.release().name()));
  }

  /// Returns true if a lock or requirements file uses the same package indexes as its earlier
  /// version. Otherwise reports the change for the user to review.
  private boolean checkIndexesUnchanged(
      InterpreterFilteredRequirements input,
      List<String> baselineIndexes,
      List<String> currentIndexes) {
    if (!baselineIndexes.equals(currentIndexes)) {
      loosenedSettings.add(
          new LoosenedVerificationSetting(
              LoosenedVerificationSetting.Kind.INDEX,
              input.path().toString(),
              "",
              formatIndexes(baselineIndexes),
              formatIndexes(currentIndexes)));
    }
    return baselineIndexes.equals(currentIndexes);
  }

  private static String formatIndexes(List<String> indexes) {
    return indexes.isEmpty()
        ? "the default"
        : indexes.stream()
            .map(ProjectSettingsComparer::stripCredentials)
            .collect(Collectors.joining(", "));
  }

  private Stream<String> listIndexes(Path file, Stream<String> options) {
    // The file's path serves as a dummy for the default index URL, because comparing two lists of
    // indexes does not need the real URL.
    return Stream.concat(
        options,
        PackageManagerSettings.readIndexes(
                file, baseline.environment(), python.markers(), () -> IndexUrl.of(file.toString()))
            .stream()
            .flatMap(source ->
                source
                    .index()
                    .map(index -> index + " as " + source.role().name().toLowerCase(Locale.ROOT))
                    .stream()));
  }

  private static Stream<String> listIndexOptions(InterpreterFilteredRequirements input) {
    Set<PipOption> indexOptions =
        Set.of(
            PipOption.INDEX_URL,
            PipOption.EXTRA_INDEX_URL,
            PipOption.NO_INDEX,
            PipOption.FIND_LINKS,
            PipOption.TRUSTED_HOST);
    return input.file().optionLines().stream()
        .filter(line ->
            line.options().stream()
                .anyMatch(optionUse -> indexOptions.contains(optionUse.option())))
        .map(PipOptionLine::rawText);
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

  private <T> List<T> warnBaselineUnreadable(
      InterpreterFilteredRequirements input,
      LockFileBaseline.FileSnapshot snapshot,
      AsamanException cause) {
    return treatAllAsNew(
        input,
        Message.of("failed to compare with " + baseline)
            .withCause(
                ProblemFormatter.message(cause.problem()).mapText(snapshot::toWorkingTreePaths)));
  }

  private <T> List<T> treatAllAsNew(InterpreterFilteredRequirements input, String reason) {
    return treatAllAsNew(input, Message.of(reason));
  }

  private <T> List<T> treatAllAsNew(InterpreterFilteredRequirements input, Message reason) {
    // The file cannot be compared reliably with its earlier version, so none of its dependencies
    // may be skipped.
    listener.warn(
        Message.of("verifying all packages in " + input.path() + ", not only the changed ones")
            .withCause(reason));
    return List.of();
  }
}
