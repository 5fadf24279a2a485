package org.asaman.build.steps.patch;

import java.util.List;
import java.util.Optional;
import org.asaman.build.source.patch.OutdatedCythonFiles;
import org.asaman.formats.config.PackageBuildConfig.Patch;

/// The patch changes that are missing from a wheel. Do not rename these fields or constants: they
/// are stored as JSON in the cache.
public record PatchCheckResult(List<Finding> findings) {
  /// One change that is missing from the wheel, or that could not be checked.
  ///
  /// @param patch the patch's path, as written in the settings
  /// @param path the file in the source; empty if the finding is about the whole patch
  /// @param details extra lines for the message
  /// @param outdatedFile the generated file that the build may have compiled instead of `path`
  public record Finding(
      String patch,
      Reason reason,
      String path,
      List<String> details,
      Optional<OutdatedCythonFiles.Output> outdatedFile) {}

  public enum Reason {
    /// The build gives the same wheel without the change.
    UNUSED,
    /// The build is not reproducible, so a comparison cannot show whether it uses the change.
    NOT_REPRODUCIBLE,
    /// The wheel contains an unpatched copy of the code, which may run instead of the patched file.
    OLD_COPY,
    /// Like [#OLD_COPY], but the patch's `allow-unused` setting lists the file. The wheel passes,
    /// but asaman's VEX (vulnerability status) report does not mark the advisories as fixed.
    ALLOWED_OLD_COPY,
    /// A later patch has undone some of the change.
    REVERTED,
    /// The change did not apply and was skipped, but the wheel depends on the file.
    SKIPPED,
    /// With the change, the build leaves out an extension module that it otherwise produces.
    BREAKS_EXTENSION,
    /// The change was not checked, because the patch changes too many files to run one build
    /// without each file's change.
    TOO_MANY,
    /// The change was not checked, because that would mean running an unpatched build script, which
    /// may be harmful, with network access.
    UNSAFE,
    /// An old lock entry selects the lenient patch parser, which applies this patch incorrectly.
    MISREAD,
    /// The patch lists advisories in `fixes`, but none of the files that it changes affects the
    /// wheel.
    NO_CODE,
    /// Like [#NO_CODE], but the patch's `allow-unused` setting permits it. The wheel passes, but
    /// asaman's VEX (vulnerability status) report does not mark the advisories as fixed.
    ALLOWED_TO_BE_UNUSED
  }

  public List<Finding> findingsOf(Patch patch) {
    return findings.stream().filter(finding -> finding.patch().equals(patch.name())).toList();
  }
}
