package org.asaman.check.result;

import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.asaman.formats.problem.SkippedOnlineChecks;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.gate.facts.Fact;
import org.asaman.gate.facts.Observation;

/// Describes what a verification run covered and what it skipped.
///
/// @param pythonVersion the Python version for which the wheels were selected
/// @param skippedGroups the dependency groups that were not selected
/// @param hasNoDependencies true if the input is valid but lists no packages
/// @param loosenedSettings the settings that are less strict than in the revision given with
///   `--since`
/// @param wheelDirectory the directory of wheels, if the run only compared a virtual environment
///   with those wheels
/// @param isQuickCheck true if the run compared files without building
/// @param offline the checks that were skipped because they need the network; present only with
///   `--bundle`
/// @param unreviewedFiles the dependency files that the run does not fully cover
/// @param facts what else the gate must know about the run, such as that it compared nothing
/// @param changes how the locked packages have changed, if the run compares them with earlier ones
public record VerificationScope(
    Optional<String> pythonVersion,
    List<SkippedItem> skippedItems,
    List<String> skippedGroups,
    boolean hasNoDependencies,
    Optional<LoosenedVerificationSettingsReport> loosenedSettings,
    Optional<Path> wheelDirectory,
    boolean isQuickCheck,
    Optional<SkippedOnlineChecks> offline,
    List<UnreviewedFile> unreviewedFiles,
    Set<Fact> facts,
    List<PackageChange> changes) {
  public static final VerificationScope NONE =
      new VerificationScope(Optional.empty(), List.of(), List.of(), false);

  public VerificationScope(
      Optional<String> pythonVersion,
      List<SkippedItem> skippedItems,
      List<String> skippedGroups,
      boolean hasNoDependencies) {
    this(
        pythonVersion,
        skippedItems,
        skippedGroups,
        hasNoDependencies,
        Optional.empty(),
        Optional.empty(),
        false,
        Optional.empty(),
        List.of(),
        Set.of(),
        List.of());
  }

  public VerificationScope withLoosenedSettingsAndQuickMode(
      Optional<LoosenedVerificationSettingsReport> newLoosenedSettings, boolean isQuickMode) {
    return copyWith(newLoosenedSettings, isQuickMode, offline, unreviewedFiles, facts, changes);
  }

  public VerificationScope withChanges(List<PackageChange> newChanges) {
    return copyWith(loosenedSettings, isQuickCheck, offline, unreviewedFiles, facts, newChanges);
  }

  public VerificationScope withOffline(SkippedOnlineChecks skippedChecks) {
    return copyWith(
        loosenedSettings,
        isQuickCheck,
        Optional.of(skippedChecks),
        unreviewedFiles,
        facts,
        changes);
  }

  /// Returns a copy with these files added to the unreviewed ones.
  public VerificationScope withUnreviewedFiles(List<UnreviewedFile> files) {
    return copyWith(
        loosenedSettings,
        isQuickCheck,
        offline,
        Stream.concat(unreviewedFiles.stream(), files.stream()).toList(),
        facts,
        changes);
  }

  public VerificationScope withOnlyFact(Fact fact) {
    return copyWith(
        loosenedSettings, isQuickCheck, offline, unreviewedFiles, Set.of(fact), changes);
  }

  private VerificationScope copyWith(
      Optional<LoosenedVerificationSettingsReport> loosenedSettings,
      boolean isQuickCheck,
      Optional<SkippedOnlineChecks> offline,
      List<UnreviewedFile> unreviewedFiles,
      Set<Fact> facts,
      List<PackageChange> changes) {
    return new VerificationScope(
        pythonVersion,
        skippedItems,
        skippedGroups,
        hasNoDependencies,
        loosenedSettings,
        wheelDirectory,
        isQuickCheck,
        offline,
        unreviewedFiles,
        facts,
        changes);
  }

  /// Returns the facts on the run's inputs that need a verdict.
  public Stream<Observation> observations() {
    Set<Fact> facts = new TreeSet<>(this.facts);
    Fact.HAS_UNTRUSTED_INPUTS.addIf(
        offline.filter(SkippedOnlineChecks::hasUntrustedInputs).isPresent(), facts);
    Fact.SKIPPED_ONLINE_CHECKS.addIf(
        offline.filter(SkippedOnlineChecks::weakensProof).isPresent(), facts);
    return Stream.concat(
        facts.stream().map(fact -> Observation.of(Set.of(fact))),
        unreviewedFiles.stream().map(UnreviewedFile::toObservation));
  }

  public List<String> skippedNames(SkipReason reason) {
    return skippedItems.stream()
        .filter(item -> item.reason() == reason)
        .map(SkippedItem::name)
        .toList();
  }

  /// A file or package that was not verified, with the reason for skipping it.
  public record SkippedItem(SkipReason reason, String name) {
    /// Returns the normalized package name, extracted from the skipped file name or requirement.
    public String normalizedName() {
      return ProjectName.normalize(
          name.replaceFirst("[^\\w.-].*", "")
              .replaceFirst(
                  name.endsWith(".whl") ? "-.*" : reason == SkipReason.SDIST ? "-[^-]*$" : "$",
                  ""));
    }
  }

  /// The reason why a file or package was not verified.
  public enum SkipReason {
    /// A wheel that is incompatible with the target Python version or platform.
    PLATFORM,
    /// A wheel of a kind that the user excluded, such as a platform-specific wheel under `--wheels
    /// pure`.
    KIND,
    /// A wheel that is never installed because of the installer's `no-binary` setting.
    NO_BINARY,
    /// A seed package (pip or setuptools) that was installed when the virtual environment was
    /// created.
    SEED,
    /// A package whose environment marker excludes the target Python version or platform.
    MARKER,
    /// A package required only by an unselected dependency group.
    GROUP,
    /// A package required only by an unselected extra.
    EXTRA,
    /// A transitive dependency that the requirements files do not list.
    UNLISTED,
    /// A package whose locked version and files are the same as in the earlier revision given with
    /// `--since`.
    UNCHANGED,
    /// A single wheel that was already locked in the earlier revision given with `--since`. Other
    /// wheels of the package may have changed.
    UNCHANGED_WHEEL,
    /// The user's own project, listed in a requirements file or installed in a virtual environment.
    OWN_PROJECT,
    /// A second sdist of the same release. It is skipped because asaman compares wheels with only
    /// one sdist.
    SDIST,
    /// A hash in the lock or requirements file that matches no file on the configured indexes.
    HASH,
    /// A virtual environment whose package versions were not checked, because the project has no
    /// lock file.
    NO_LOCK,
    /// A shell script that activates a virtual environment.
    ACTIVATION_SCRIPT,
    /// A Windows executable in `Scripts` that launches Python or an entry point.
    WINDOWS_LAUNCHER,
    /// A native binary that is built from the user's own project.
    OWN_MACHINE_CODE,
    /// A `.pyc` file that pytest wrote for its own use, which cannot be compared with its source.
    PYTEST_BYTECODE,
    /// A file created by a desktop file manager, such as `.DS_Store`.
    FILE_MANAGER,
    /// A directory outside the virtual environment that a wheel's `.pth` file adds to `sys.path`.
    OUTSIDE_PATH,
    /// An installed file outside the virtual environment's module and script directories, such as a
    /// C header.
    NOT_IMPORTED;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }
}
