package org.asaman.proof.check.rebuild;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.asaman.engine.source.crates.RegistryCrate;
import org.asaman.engine.source.sdist.CargoFilePaths;
import org.asaman.proof.check.rules.AllowRebuiltBinaryDifferenceRules;
import org.asaman.proof.check.rules.FindingCollector;
import org.asaman.proof.compare.diff.ElfCompilerInfo;
import org.asaman.proof.compare.filetree.WheelFileTree;
import org.asaman.proof.result.FindingHeadlineDetail;
import org.asaman.proof.result.FindingType;
import org.asaman.proof.result.VerificationFinding;

/// Selects the cutoff date for resolving Rust crates when a project has no `Cargo.lock`. Versions
/// are never taken from the published binary, because a publisher could then bring in an old
/// release of their own crate.
///
/// @param uploadTime the wheel's upload time or the user's cutoff; empty to use the newest crates
record RustDependencyVersionPolicy(CargoFilePaths cargoFiles, Optional<Instant> uploadTime) {
  private static final int MAX_REPORTED_CRATES = 5;

  /// Returns a cutoff one day before the upload, in case a crate was released between the
  /// publisher's build and the upload.
  Optional<Instant> dayBeforeUpload() {
    return uploadTime.map(time -> time.minus(Duration.ofDays(1)));
  }

  /// Returns the crates in the published binaries for which Cargo resolved a different version.
  /// Ignores versions that the rebuilt binaries also contain, because Rust's standard library
  /// brings its own crates.
  static List<String> findMismatchedCrates(
      List<String> publishedCrates, List<String> rebuiltCrates, List<String> resolvedCrates) {
    Set<String> resolvedNames =
        resolvedCrates.stream()
            .map(RustDependencyVersionPolicy::parseCrateName)
            .collect(Collectors.toSet());
    return publishedCrates.stream()
        .filter(crate ->
            resolvedNames.contains(parseCrateName(crate))
                && !resolvedCrates.contains(crate)
                && !rebuiltCrates.contains(crate))
        .toList();
  }

  private static String parseCrateName(String crate) {
    return crate.replaceFirst(RegistryCrate.FOLDER_REGEX, "$1");
  }

  /// Returns `comparison` with a crate version finding for each unverified binary that contains one
  /// of `mismatchedCrates`.
  static RebuildComparisonResult flagMismatchedCrates(
      RebuildComparisonResult comparison,
      List<String> mismatchedCrates,
      InspectedPublishedWheel wheel) {
    if (mismatchedCrates.isEmpty()) {
      return comparison;
    }
    try (WheelFileTree files = new WheelFileTree(wheel.name().fileName(), wheel.file())) {
      return comparison.withFindings(
          comparison.findings().stream()
              .map(finding ->
                  finding.isUnprovenMachineCode()
                      ? flagMismatchedCrates(finding, mismatchedCrates, files)
                      : finding)
              .sorted(VerificationFinding.WORST_FIRST)
              .toList(),
          List.of());
    }
  }

  private static VerificationFinding flagMismatchedCrates(
      VerificationFinding finding, List<String> mismatchedCrates, WheelFileTree files) {
    String crateList =
        files
            .readBytes(finding.path(), AllowRebuiltBinaryDifferenceRules.MAX_BINARY_BYTES)
            .flatMap(ElfCompilerInfo::of)
            .stream()
            .flatMap(compilerInfo -> compilerInfo.crateVersions().stream())
            .filter(mismatchedCrates::contains)
            .limit(MAX_REPORTED_CRATES)
            .map(crate -> crate.replaceFirst(RegistryCrate.FOLDER_REGEX, "$1 $2"))
            .collect(Collectors.joining(", "));
    return crateList.isEmpty()
        ? finding
        : FindingCollector.attachFingerprint(
            finding
                .withType(FindingType.CRATE_VERSION)
                .withHeadlineDetail(new FindingHeadlineDetail.ChangedDeclaration(crateList)),
            files,
            finding.path(),
            Optional.empty());
  }
}
