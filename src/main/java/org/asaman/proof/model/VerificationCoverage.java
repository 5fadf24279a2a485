package org.asaman.proof.model;

import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.asaman.formats.requirements.ProjectName;

/// What a run was for, and what it did not verify.
///
/// @param pythonVersion the version of the interpreter that the wheels are for
/// @param hasNoDependencies whether the input is valid and names no package at all
/// @param wheelDirectory what an environment was compared with, in place of any source
/// @param isQuickCheck whether the run built nothing
public record VerificationCoverage(
    Optional<String> pythonVersion,
    List<SkippedItem> skippedItems,
    List<String> skippedGroups,
    boolean hasNoDependencies,
    Optional<SettingsLoosenedSinceBaseline> baseline,
    Optional<Path> wheelDirectory,
    boolean isQuickCheck) {
  public static final VerificationCoverage NONE =
      new VerificationCoverage(Optional.empty(), List.of(), List.of(), false);

  public VerificationCoverage(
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
        false);
  }

  public VerificationCoverage withBaselineAndQuickMode(
      Optional<SettingsLoosenedSinceBaseline> newBaseline, boolean isQuickMode) {
    return new VerificationCoverage(
        pythonVersion,
        skippedItems,
        skippedGroups,
        hasNoDependencies,
        newBaseline,
        wheelDirectory,
        isQuickMode);
  }

  public List<String> skippedNames(SkipReason reason) {
    return skippedItems.stream()
        .filter(item -> item.reason() == reason)
        .map(SkippedItem::name)
        .toList();
  }

  /// A file or package that the input permits and that was not verified.
  public record SkippedItem(SkipReason reason, String name) {
    /// The normalised name of its package.
    public String normalizedName() {
      return ProjectName.normalize(
          name.replaceFirst("[^\\w.-].*", "")
              .replaceFirst(
                  name.endsWith(".whl") ? "-.*" : reason == SkipReason.SDIST ? "-[^-]*$" : "$",
                  ""));
    }
  }

  /// Why something was left out.
  public enum SkipReason {
    /// A wheel that no installer takes for this Python and machine.
    PLATFORM,
    /// A variant of a wheel, which installers take only on request.
    VARIANT,
    /// A wheel that `--wheels` excludes.
    KIND,
    /// A wheel that the installer never takes, because of `no-binary`.
    NO_BINARY,
    /// pip or setuptools, as a new environment has them.
    SEED,
    /// A package whose marker excludes this Python or machine.
    MARKER,
    /// A package that only a dependency group needs that is not selected.
    GROUP,
    /// A package that only an extra needs that is not selected.
    EXTRA,
    /// A package that a wheel needs and the requirements files do not list.
    UNLISTED,
    /// A package whose files were all there before `--since`.
    UNCHANGED,
    /// Such a wheel of a package that also has new files.
    UNCHANGED_WHEEL,
    /// The user's own project, in a requirements file or a virtual environment.
    OWN_PROJECT,
    /// A further source distribution that the input permits. The wheels were compared with another.
    SDIST,
    /// A hash without a file name that no configured index has a file for.
    HASH,
    /// An environment whose project has no lock to compare its versions with.
    NO_LOCK,
    /// A script that a shell runs to activate an environment.
    ACTIVATION_SCRIPT,
    /// A program in `Scripts` that starts Python or an entry point.
    WINDOWS_LAUNCHER,
    /// Installed machine code that the user's own project declares.
    OWN_MACHINE_CODE,
    /// Bytecode that only pytest loads.
    PYTEST_BYTECODE,
    /// A file such as `.DS_Store`.
    FILE_MANAGER,
    /// A folder outside the environment that a wheel's `.pth` file adds to the path.
    OUTSIDE_PATH,
    /// A file of an environment that is in no folder of modules or commands, such as a C header.
    NOT_IMPORTED;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }
}
