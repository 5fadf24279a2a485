package org.asaman.build.steps.repair;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.build.steps.frontend.BuildBackendResponse;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.problem.DisplayTextSanitizer;
import org.asaman.host.pins.BuildToolWheel;
import org.asaman.host.pins.WheelRepairSettings;

/// The result of running `auditwheel repair` on a wheel, or of stripping the symbols from its
/// binaries.
///
/// @param wheel the new wheel. It still has to be validated and repacked reproducibly
public record RepairedWheel(
    WheelRepairSettings settings,
    String originalFileName,
    BuildBackendResponse.Built wheel,
    List<BuildToolWheel> tools,
    List<String> strippedFiles,
    List<BuildRecord.Graft> graftedLibraries,
    List<BundledPackage> bundledPackages,
    boolean cached) {
  /// A conda package whose files were bundled into the wheel.
  ///
  /// @param hasLicenseText true if the package's license text was also copied into the wheel
  public record BundledPackage(BuildRecord.Owner owner, boolean hasLicenseText) {
    private static final Pattern INNERMOST_PARENTHESES = Pattern.compile("\\(([^()]*)\\)");
    private static final Pattern GPL_PATTERN =
        Pattern.compile("(?i)\\bA?GPL|GNU (Affero )?General");

    /// Returns true if the package can be used only under the GPL or AGPL. For example, `GPL-2.0
    /// AND MIT` counts, but `GPL-2.0 OR MIT` does not. Neither does the LGPL, or a GPL with an
    /// exception.
    public boolean isGpl() {
      String expression = DisplayTextSanitizer.truncate(owner.license().orElse(""), 2000);
      for (Matcher matcher = INNERMOST_PARENTHESES.matcher(expression);
          matcher.find();
          matcher.reset(expression)) {
        expression = matcher.replaceFirst(isGpl(matcher.group(1)) ? " GPL" : " other");
      }
      return isGpl(expression);
    }

    private static boolean isGpl(String flatExpression) {
      return Stream.of(flatExpression.split("(?i) or (?!later)"))
          .allMatch(alternative ->
              Stream.of(alternative.split("(?i) and "))
                  .anyMatch(license ->
                      GPL_PATTERN.matcher(license).find()
                          && !license.matches("(?i).*\\bwith\\b.*")));
    }

    /// Returns true if the wheel lacks the license text of this bundled package. Public domain
    /// code, such as SQLite, is exempt.
    public boolean isMissingLicenseText() {
      return !hasLicenseText
          && !owner.license().orElse("").matches("(?i)blessing|unlicense|.*public.domain.*");
    }

    public String displayName() {
      String license = owner.license().orElse("no licence stated");
      return owner.name() + " " + owner.version() + " (" + license + ")";
    }
  }
}
