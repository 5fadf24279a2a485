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
import org.asaman.proof.result.FindingType;
import org.asaman.proof.result.VerificationFinding;
import org.asaman.proof.result.VerificationFindingDetail;

/// Limits a rebuild without a `Cargo.lock` to the Rust crate versions that existed when the wheel
/// was uploaded. Reusing the publisher's versions would be unsafe, because the publisher could pick
/// an old, malicious one.
///
/// @param uploadTime the time after which crate releases are ignored; empty for no limit
record RustCrateVersionLimiter(CargoFilePaths cargoFiles, Optional<Instant> uploadTime) {
  private static final int MAX_REPORTED_CRATES = 5;

  /// Returns the time one day before the wheel's upload. Resolving crates as of that time skips
  /// versions released between the publisher's build and the upload.
  Optional<Instant> dayBeforeUpload() {
    return uploadTime.map(time -> time.minus(Duration.ofDays(1)));
  }

  /// Returns the crates whose version in the published binaries differs from the version that Cargo
  /// resolved for the rebuild.
  static List<String> findMismatchedCrates(
      List<String> cratesInPublishedBinaries,
      List<String> cratesInRebuiltBinaries,
      List<String> cratesResolvedByCargo) {
    // A version found in the rebuilt binaries is no mismatch, even if Cargo did not resolve it:
    // Rust's standard library includes crates of its own.
    Set<String> resolvedNames =
        cratesResolvedByCargo.stream()
            .map(RustCrateVersionLimiter::parseCrateName)
            .collect(Collectors.toSet());
    return cratesInPublishedBinaries.stream()
        .filter(crate ->
            resolvedNames.contains(parseCrateName(crate))
                && !cratesResolvedByCargo.contains(crate)
                && !cratesInRebuiltBinaries.contains(crate))
        .toList();
  }

  private static String parseCrateName(String crate) {
    return crate.replaceFirst(RegistryCrate.FOLDER_REGEX, "$1");
  }

  /// Returns a copy of `comparison` that blames differing binaries on their Rust crate versions.
  ///
  /// @param mismatchedCrates the crates for which the publisher and the rebuild used different
  ///   versions
  static RebuildComparisonResult reportMismatchedCrates(
      RebuildComparisonResult comparison, List<String> mismatchedCrates, PublishedWheelFile wheel) {
    if (mismatchedCrates.isEmpty()) {
      return comparison;
    }
    try (WheelFileTree files = new WheelFileTree(wheel.name().fileName(), wheel.file())) {
      return comparison.withFindings(
          comparison.findings().stream()
              .map(finding ->
                  finding.isUnprovenMachineCode()
                      ? reportMismatchedCrates(finding, mismatchedCrates, files)
                      : finding)
              .sorted(VerificationFinding.WORST_FIRST)
              .toList(),
          List.of());
    }
  }

  private static VerificationFinding reportMismatchedCrates(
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
                .withMessageDetail(new VerificationFindingDetail.ChangedDeclaration(crateList)),
            files,
            finding.path(),
            Optional.empty());
  }
}
