package org.asaman.build.steps.loadtest;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.asaman.formats.config.InstallerBuildSettings;
import org.asaman.formats.config.PackageSettingsFile;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.SuggestedBuildSettings;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Version;

/// A package, such as numpy, whose version at run time differs from the one that a wheel was built
/// with.
///
/// @param built the version that the wheel was built with
/// @param locked the version that the wheel is imported with
/// @param workingWheel a wheel of `tool` with which the import should succeed, such as the one that
///   the build used; empty if none is available
record BuildToolMismatch(
    ProjectName tool, Version built, Version locked, Optional<Digest> workingWheel) {
  /// Returns the error for a wheel that fails to import because of these mismatches.
  ///
  /// @param installer the installer settings that the wheel was built with
  static Problem.BuildFailed toProblem(
      Release release,
      List<BuildToolMismatch> mismatches,
      WheelLoadFailure failure,
      InstallerBuildSettings installer,
      PackageSettingsFile settingsFile,
      String logPath) {
    Message message =
        Message.of("the built wheel does not load with your locked packages")
            .withCause(failure.toString());
    List<String> unmatchedTools = new ArrayList<>();
    for (BuildToolMismatch mismatch : mismatches) {
      message =
          message.withCause(
              "it was built with %s %s, but %s is locked"
                  .formatted(mismatch.tool, mismatch.built, mismatch.locked));
      Release lockedTool = new Release(mismatch.tool, mismatch.locked);
      if (installer.findRuntimeMatch(mismatch.tool).isPresent()) {
        message =
            message.withHints(
                Hint.of(
                    "lock " + lockedTool + " for every Python and platform that gets this wheel"));
      } else {
        unmatchedTools.add(mismatch.tool.value());
      }
    }
    Optional<SuggestedBuildSettings> suggestion =
        unmatchedTools.isEmpty()
            ? Optional.empty()
            : Optional.of(suggestMatch(release.name(), unmatchedTools));
    if (suggestion.isPresent()) {
      // Mention the setting in a detail too, because `asaman sync` replaces the hint with "run
      // `asaman sync --fix`".
      message =
          message
              .withDetail(
                  "`match-runtime` in `extra-build-requires` builds it with the locked version")
              .withHints(settingsFile.suggestionHint("to do that", suggestion.get()));
    }
    return new Problem.BuildFailed(release.displayName(), message, List.of(), logPath, suggestion);
  }

  private static SuggestedBuildSettings suggestMatch(ProjectName project, List<String> tools) {
    return new SuggestedBuildSettings(
        project.value(),
        "the wheel must be built with the locked version of " + String.join(" and ", tools),
        Map.of(SuggestedBuildSettings.Setting.MATCH_RUNTIME, tools),
        Map.of());
  }
}
