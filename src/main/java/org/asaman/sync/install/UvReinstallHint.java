package org.asaman.sync.install;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.asaman.engine.event.ProgressEvent;
import org.asaman.formats.applock.DependencyFileReader;
import org.asaman.formats.applock.PackageInstallFilter;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.proof.result.DependencyToVerify;
import org.asaman.sync.read.UvSettings;
import org.asaman.sync.read.WheelFile;

/// Warns that uv could replace built wheels with published ones, even if the lock is unchanged.
///
/// @param planned all wheels that belong in the environment
/// @param installed the wheels that this run installs
record UvReinstallHint(UvSettings settings, List<WheelFile> planned, WheelsToInstall installed) {
  /// Returns the warning, unless it was already shown for these packages. `uv sync` removes the
  /// packages that it does not select, and `uv run` installs any that are missing or outdated.
  Optional<ProgressEvent> showOnce(
      DependencyFileReader.ParsedFile input,
      Map<String, String> markers,
      InstallManifest manifest) {
    if (!settings.runSyncs()) {
      return Optional.empty();
    }
    Set<ProjectName> uvDefaults =
        PackageInstallFilter.uvSyncRequirements(input, markers).stream()
            .flatMap(line -> line.project().stream())
            .collect(Collectors.toSet());
    List<String> names =
        planned.stream()
            .filter(WheelFile::isOwn)
            .map(wheel -> wheel.name().name())
            .filter(name ->
                installed.has(name)
                    ? (!uvDefaults.contains(name)
                        || settings.reinstalls(name)
                        || hasOtherVersion(name))
                    : uvDefaults.contains(name))
            .map(ProjectName::value)
            .distinct()
            .toList();
    return manifest.markHintShown(names)
        ? Optional.of(
            new ProgressEvent.Note(
                "`uv sync` and `uv run` may install published wheels over yours: "
                    + ProblemFormatter.abbreviateList(names, 3),
                Hint.of("set UV_NO_SYNC=1, and run `asaman sync` instead of `uv sync`")))
        : Optional.empty();
  }

  /// Whether the built version differs from the locked one, for example by a local version label.
  private boolean hasOtherVersion(ProjectName name) {
    return Optional.ofNullable(installed.byName().get(name))
        .flatMap(entry ->
            DependencyToVerify.of(entry.line())
                .filter(pin -> !pin.release().equals(entry.release())))
        .isPresent();
  }
}
