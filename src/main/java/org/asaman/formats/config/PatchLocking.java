package org.asaman.formats.config;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.asaman.formats.config.PackageBuildConfig.Patch;
import org.asaman.formats.toml.TomlValueFormatter;

/// How strictly a patch is applied and checked, according to the package's entry in the build lock.
///
/// The entry may be less strict than the settings, so adding `fixes` to a patch does not make the
/// build lock outdated. Verification of a wheel always follows the settings, not the entry.
public enum PatchLocking {
  /// The build lock entry has no `patch-rules 2` line. Patches are parsed leniently, and C files
  /// are not regenerated when a patch changes their Cython source.
  LENIENT,

  /// The patch is parsed strictly. The user can accept a wheel that lacks one of its changes.
  APPLIED,

  /// Like [#REQUIRED], but the build lock entry has no `patch-check 2` line. An older asaman
  /// checked the entry's wheels and could overlook a missing change, so those wheels must be
  /// checked again.
  WEAKLY_CHECKED,
  /// The patch is parsed strictly, and `asaman sync` rejects a wheel that lacks any of its changes.
  /// The build lock has a line such as `require-patch fix.patch except ["src/windows.c"]`.
  REQUIRED;

  private static final String RULES_LINE = "patch-rules 2";
  private static final String CHECK_LINE = "patch-check 2";

  static Stream<String> toLockLines(List<Patch> patches) {
    List<String> lines = new ArrayList<>(patches.stream().map(Patch::lockLine).toList());
    if (patches.stream().anyMatch(patch -> patch.locking() != LENIENT)) {
      lines.add(RULES_LINE);
    }
    patches.stream()
        .filter(patch -> patch.locking() == REQUIRED || patch.locking() == WEAKLY_CHECKED)
        .forEach(patch -> lines.add(requirementLine(patch)));
    if (patches.stream().anyMatch(patch -> patch.locking() == REQUIRED)) {
      lines.add(CHECK_LINE);
    }
    return lines.stream();
  }

  /// Reads a patch's strictness from the package's lines in the build lock. Never returns
  /// [#REQUIRED] for a patch without `fixes`.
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
