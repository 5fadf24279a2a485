package org.asaman.check.input;

import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.commons.io.function.IOBiFunction;
import org.asaman.check.result.LoosenedVerificationSetting;
import org.asaman.check.result.LoosenedVerificationSettingsReport;
import org.asaman.formats.applock.GroupAndExtraSelection;
import org.asaman.formats.config.AcceptedFindingsFile;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.MachineSetupException;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.formats.project.ProjectDependencyFiles;
import org.asaman.formats.requirements.PipOption;
import org.asaman.formats.requirements.PipOptionLine;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.snapshot.FileAccessTracker;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.index.settings.IndexUrl;
import org.asaman.host.packagemanager.PackageManagerSettings;
import org.asaman.host.project.InterpreterFilteredRequirements;
import org.asaman.host.python.PythonInterpreter;

/// Compares dependency files with their [ProjectSnapshot]s, and collects the [ProjectDifference].
/// [UnchangedDependencyFinder] and [LockFileUpdateFinder] decide which earlier requirements count.
final class ProjectComparer {
  /// The Git revision or older file given with `--since`.
  final SinceReference baseline;

  /// The dependency groups and extras given on the command line.
  final GroupAndExtraSelection commandLineSelection;

  final DiskCacheStore store;
  final ProgressListener listener;
  private final PythonInterpreter python;
  private final Set<LoosenedVerificationSetting> loosenedSettings = new LinkedHashSet<>();
  private final Set<IndexUrl> baselineIndexes = new LinkedHashSet<>();
  private final Set<IndexUrl> addedIndexes = new LinkedHashSet<>();

  ProjectComparer(
      SinceReference baseline,
      PythonInterpreter python,
      GroupAndExtraSelection commandLineSelection,
      DiskCacheStore store,
      ProgressListener listener) {
    this.baseline = baseline;
    this.python = python;
    this.commandLineSelection = commandLineSelection;
    this.store = store;
    this.listener = listener;
  }

  /// Extracts `input` from the merge base of `HEAD` and `--since`. Calls `action` with the current
  /// file's real path and the extracted snapshot.
  <T> T readAtMergeBase(
      InterpreterFilteredRequirements input,
      ProgressListener commitListener,
      IOBiFunction<Path, ProjectSnapshot, T> action) {
    Path currentFile = PathCanonicalizer.resolveParent(input.path());
    return ExceptionTranslator.read(
        baseline.reference(),
        () ->
            action.apply(
                currentFile, baseline.extractAtMergeBase(currentFile, store, commitListener)));
  }

  /// Parses an earlier version of a file. Saves its indexes, where old releases can be looked up.
  InterpreterFilteredRequirements parse(
      ProjectSnapshot snapshot, GroupAndExtraSelection selection) {
    InterpreterFilteredRequirements earlier =
        snapshot.select(baseline.environment(), python.markers(), selection);
    baselineIndexes.addAll(
        snapshot.listIndexes(earlier.file().options(), baseline.environment(), python.markers()));
    return earlier;
  }

  /// Returns the difference, with the settings and indexes of the files that were read so far.
  ProjectDifference toDifference(
      List<RequirementLine> before,
      List<RequirementLine> after,
      List<RequirementLine> removed,
      List<RequirementLine> underOtherRules,
      UnchangedDependencies unchanged) {
    return new ProjectDifference(
        before,
        after,
        removed,
        underOtherRules,
        loosenedSettings(),
        new ReleaseIndexFinder.IndexHistory(
            List.copyOf(baselineIndexes),
            List.copyOf(addedIndexes),
            loosenedSettings().hasOtherIndexes()),
        unchanged);
  }

  void addLoosenedSetting(LoosenedVerificationSetting setting) {
    loosenedSettings.add(setting);
  }

  /// Returns the settings that have become less strict, in the files that were read so far.
  LoosenedVerificationSettingsReport loosenedSettings() {
    return new LoosenedVerificationSettingsReport(
        baseline.reference(), List.copyOf(loosenedSettings));
  }

  /// Returns the index URLs configured in a dependency file or in its package manager's settings.
  Stream<IndexUrl> listIndexUrls(InterpreterFilteredRequirements input) {
    return ReleaseIndexFinder.listConfiguredIndexes(
        input.path(), input.file().options(), baseline.environment(), python.markers());
  }

  /// Warns and returns true if `earlier` and `current` include the same file on disk, as with `-r
  /// base.txt`. Changes to that file cannot be detected, because both sides read its present
  /// content.
  boolean rejectSharedInclude(
      InterpreterFilteredRequirements earlier, InterpreterFilteredRequirements current)
      throws IOException {
    for (Path file : earlier.file().files()) {
      for (Path currentFile : current.file().files()) {
        if (FileAccessTracker.exists(currentFile)
            && PathCanonicalizer.of(file).equals(PathCanonicalizer.of(currentFile))) {
          var _ = treatAllAsNew(current, baseline + " includes the current " + currentFile);
          return true;
        }
      }
    }
    return false;
  }

  static Path computeProjectKey(InterpreterFilteredRequirements input) {
    return AcceptedFindingsFile.pathFor(ProjectDependencyFiles.settingsLookupPath(input.path()))
        .toAbsolutePath()
        .normalize();
  }

  /// Returns true if a lock or requirements file uses the same package indexes as its earlier
  /// version. Otherwise reports the change for the user to review.
  boolean checkIndexesUnchanged(
      InterpreterFilteredRequirements input,
      List<String> baselineIndexes,
      List<String> currentIndexes) {
    if (!baselineIndexes.equals(currentIndexes)) {
      listIndexUrls(input)
          .filter(index -> !this.baselineIndexes.contains(index))
          .forEach(addedIndexes::add);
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

  Stream<String> listIndexes(Path file, InterpreterFilteredRequirements input) {
    // The file's path serves as a dummy for the default index URL, because comparing two lists of
    // indexes does not need the real URL.
    return Stream.concat(
        listIndexOptions(input),
        PackageManagerSettings.readIndexes(
                file, baseline.environment(), python.markers(), () -> IndexUrl.of(file.toString()))
            .stream()
            .flatMap(source ->
                source
                    .index()
                    .map(index -> index + " as " + source.role().name().toLowerCase(Locale.ROOT))
                    .stream()));
  }

  static Stream<String> listIndexOptions(InterpreterFilteredRequirements input) {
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

  <T> List<T> warnBaselineUnreadable(
      InterpreterFilteredRequirements input, ProjectSnapshot snapshot, AsamanException cause) {
    MachineSetupException.throwIfExhausted(cause);
    return treatAllAsNew(
        input,
        Message.of("failed to compare with " + baseline)
            .withCause(
                ProblemFormatter.message(cause.problem()).mapText(snapshot::toWorkingTreePaths)));
  }

  <T> List<T> treatAllAsNew(InterpreterFilteredRequirements input, String reason) {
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
