package org.asaman.build.toolchain.hermetic;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.asaman.build.conda.CondaToolchainProvider;
import org.asaman.build.conda.cross.NativeOrCrossBuildStrategy;
import org.asaman.formats.config.PackageBuildConfig;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Version;
import org.asaman.host.platform.LinuxTargetPlatform;

/// Checks that conda-forge has the libraries whose version must match that of a Python package. For
/// example, pyarrow 25.0 needs libarrow 25.0, which may be published later.
public record MatchingLibraryCheck(CondaToolchainProvider channel, LinuxTargetPlatform platform) {

  /// Lists the names of the libraries that the settings require in the release's own version.
  public static List<String> listLibraries(Release release, PackageBuildConfig settings) {
    return settings.libraries().orElse(List.of()).stream()
        .filter(library -> library.endsWith("==" + release.version().withoutLocal()))
        .map(PackageBuildConfig::libraryName)
        .toList();
  }

  public Optional<Problem> findProblem(Release release, PackageBuildConfig settings) {
    Version version = release.version().withoutLocal();
    NativeOrCrossBuildStrategy strategy = NativeOrCrossBuildStrategy.of(platform);
    for (String library : listLibraries(release, settings)) {
      List<Version> availableVersions = channel.listVersions(library, platform);
      if (!availableVersions.contains(version)) {
        List<Hint> hints = new ArrayList<>();
        if (!availableVersions.isEmpty()) {
          hints.add(
              Hint.of(
                  "require %s==%s, which matches the newest %s on conda-forge"
                      .formatted(release.name(), availableVersions.getLast(), library)));
        }
        hints.add(strategy.onlyBinaryHint(release.name()));
        String summary =
            "it needs %s %s, which is not on conda-forge%s"
                .formatted(library, version, channel.describeCutoff());
        return Optional.of(
            new Problem.BuildFailed(
                release.displayName(),
                Message.of(strategy.describeFailure(summary)).withHints(hints)));
      }
    }
    return Optional.empty();
  }
}
