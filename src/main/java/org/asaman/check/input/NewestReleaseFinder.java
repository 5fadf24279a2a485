package org.asaman.check.input;

import java.util.List;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.requirements.PrereleaseMode;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.requirements.VersionSpecifierSet;
import org.asaman.host.index.PackageIndexClient;
import org.asaman.host.python.PythonInterpreter;

/// Finds the newest release of a project that the user named without a version.
final class NewestReleaseFinder {
  private NewestReleaseFinder() {}

  /// Returns the newest release that supports `python` and is not yanked. Picks a pre-release only
  /// if no final release qualifies.
  static Release find(ProjectName name, PackageIndexClient index, PythonInterpreter python) {
    InstallableWheelNameMatcher nameMatcher = new InstallableWheelNameMatcher(python);
    Version pythonVersion = Version.parse(python.version());
    List<Version> versions =
        index.listFilesFromAllIndexes(name).stream()
            .filter(file -> file.yanked().isEmpty() && file.supportsPython(pythonVersion))
            .filter(file -> !file.isWheel() || nameMatcher.isInstallable(file))
            .flatMap(file -> file.version(name).stream())
            .toList();
    return new Release(
        name,
        VersionSpecifierSet.ANY
            .selectNewest(versions, PrereleaseMode.IF_NEEDED)
            .orElseThrow(() ->
                AsamanException.usage(
                    "'"
                        + name
                        + "' is neither a file nor a project with a release for Python "
                        + python.minorVersion(),
                    Hint.of("check the spelling and the index URL, or pass another `--python`"))));
  }
}
