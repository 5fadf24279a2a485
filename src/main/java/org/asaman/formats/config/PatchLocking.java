package org.asaman.formats.config;

import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.asaman.formats.config.PackageBuildConfig.Patch;
import org.asaman.formats.toml.TomlValueFormatter;

/// How strictly a patch is applied and checked, as recorded in a package's entry in the build lock.
///
/// The lock may be less strict than the settings. A user can therefore add `fixes` without running
/// a sync, and the entry stays unchanged until the user updates it. Checks of a wheel always follow
/// the current settings.
public enum PatchLocking {
  /// The entry lacks the line `patch-rules 2`. Its patches are parsed leniently, and C files are
  /// not regenerated when a patch changes their Cython source.
  LENIENT,

  /// The patch is parsed strictly. A sync only warns if one of its changes is not in the wheel.
  APPLIED,

  /// Like [#REQUIRED], but the entry lacks the line `patch-check 2`. Its wheels passed an older
  /// check that could overlook a missing change, so they must be checked again.
  WEAKLY_CHECKED,
  /// The patch is parsed strictly, and a sync adds a wheel to the lock only if it has every change.
  /// The entry has a line such as `require-patch fix.patch except ["src/windows.c"]`.
  REQUIRED;

  private static final String RULES_LINE = "patch-rules 2";
  private static final String CHECK_LINE = "patch-check 2";

  static Stream<String> toLockLines(List<Patch> patches) {
    return Stream.of(
            patches.stream().map(Patch::lockLine),
            patches.stream()
                .filter(patch -> patch.locking() != LENIENT)
                .limit(1)
                .map(_ -> RULES_LINE),
            patches.stream()
                .filter(patch -> patch.locking() == REQUIRED || patch.locking() == WEAKLY_CHECKED)
                .map(PatchLocking::requirementLine),
            patches.stream()
                .filter(patch -> patch.locking() == REQUIRED)
                .limit(1)
                .map(_ -> CHECK_LINE))
        .flatMap(Function.identity());
  }

  /// Returns the strictness that `lockLines` record for a patch. A patch whose settings have no
  /// `fixes` is never [#REQUIRED].
  static PatchLocking read(Patch patch, List<String> lockLines) {
    if (!lockLines.contains(RULES_LINE)) {
      return LENIENT;
    }
    if (patch.fixes().isEmpty() || !lockLines.contains(requirementLine(patch))) {
      return APPLIED;
    }
    return lockLines.contains(CHECK_LINE) ? REQUIRED : WEAKLY_CHECKED;
  }

  private static String requirementLine(Patch patch) {
    return "require-patch "
        + patch.name()
        + (patch.allowUnused().isEmpty()
            ? ""
            : " except " + TomlValueFormatter.array(patch.allowUnused()));
  }
}
