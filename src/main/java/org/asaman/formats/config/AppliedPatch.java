package org.asaman.formats.config;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A patch that a wheel was built with.
///
/// @param name the path as written in the settings
/// @param fixes the advisories that the user says it fixes, sorted
public record AppliedPatch(String name, String sha256, List<String> fixes) {
  /// Matches the result of [PackageBuildConfig.Patch#lockLine].
  private static final Pattern LOCK_LINE = Pattern.compile("(?s)patch (.+) sha256:([0-9a-f]{64})");

  /// Returns the patch files of the current settings that a build used, by its `lockLines`.
  public static List<PackageBuildConfig.Patch> filesListedIn(
      List<String> lockLines, PackageBuildConfig config) {
    return config.patches().stream().filter(patch -> lockLines.contains(patch.lockLine())).toList();
  }

  /// Returns the patches of a build, in the order in which they were applied.
  ///
  /// @param lockLines the package's settings in the build lock or the build record, which say what
  ///   the build used
  /// @param config the package's current settings. They add the advisories, but only to a patch
  ///   whose name and content are still the same
  public static List<AppliedPatch> listedIn(List<String> lockLines, PackageBuildConfig config) {
    return lockLines.stream()
        .map(LOCK_LINE::matcher)
        .filter(Matcher::matches)
        .map(line ->
            new AppliedPatch(
                line.group(1),
                line.group(2),
                config.patches().stream()
                    .filter(patch -> patch.lockLine().equals(line.group()))
                    .flatMap(patch -> patch.fixes().stream())
                    .distinct()
                    .sorted()
                    .toList()))
        .toList();
  }
}
