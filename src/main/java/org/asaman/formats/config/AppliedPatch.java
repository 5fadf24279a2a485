package org.asaman.formats.config;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.asaman.formats.problem.ExceptionTranslator;

/// A patch that a wheel was built with.
///
/// @param name the path as written in the settings
/// @param fixes the advisories that the user says it fixes, sorted
public record AppliedPatch(String name, String sha256, List<String> fixes) {
  /// Matches the result of [PackageBuildConfig.Patch#lockLine].
  private static final Pattern LOCK_LINE = Pattern.compile("(?s)patch (.+) sha256:([0-9a-f]{64})");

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

  /// Like [#listedIn], but omits the advisories of each `allow-unused` patch that `isConfirmed`
  /// rejects. Such a patch may be absent from the wheel, so it may fix nothing.
  ///
  /// @param isConfirmed tests whether the patch's changes were found in the wheel
  public static List<AppliedPatch> confirmedIn(
      List<String> lockLines,
      PackageBuildConfig config,
      Predicate<PackageBuildConfig.Patch> isConfirmed) {
    Set<String> unconfirmedFixes =
        config.patches().stream()
            .filter(patch -> !patch.allowUnused().isEmpty() && !isConfirmed.test(patch))
            .flatMap(patch -> patch.fixes().stream())
            .collect(Collectors.toSet());
    return listedIn(lockLines, config).stream()
        .map(patch -> patch.withoutFixes(unconfirmedFixes))
        .toList();
  }

  public AppliedPatch withoutFixes(Set<String> advisories) {
    return new AppliedPatch(
        name, sha256, fixes.stream().filter(advisory -> !advisories.contains(advisory)).toList());
  }

  /// Reads this patch from the file that `config` names. Returns empty if `config` lacks the patch,
  /// or if the file has changed since the build.
  public Optional<byte[]> readContent(PackageBuildConfig config) {
    return config.patches().stream()
        .filter(
            patch -> patch.digest().hash().equals(sha256) || patch.content().hash().equals(sha256))
        .findFirst()
        .flatMap(
            patch -> ExceptionTranslator.tryGet(patch::readIfUnchanged).orElse(Optional.empty()));
  }
}
