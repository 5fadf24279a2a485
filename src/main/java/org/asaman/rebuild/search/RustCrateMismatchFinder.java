package org.asaman.rebuild.search;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.asaman.check.compare.filetree.WheelFileTree;
import org.asaman.check.rules.FindingCollector;
import org.asaman.gate.facts.FindingType;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.gate.facts.VerificationFindingDetail;
import org.asaman.host.pins.RegistryCrate;

/// Finds and reports the Rust crates of which a rebuild used another version than the publisher, as
/// can happen if the sdist has no `Cargo.lock`.
final class RustCrateMismatchFinder {
  private static final int MAX_REPORTED_CRATES = 5;

  private RustCrateMismatchFinder() {}

  /// Returns the Rust crates, such as `serde-1.0.200`, for which the published wheel and the
  /// rebuild use different versions.
  static List<String> findMismatchedCrates(
      List<String> cratesInPublishedBinaries,
      List<String> cratesInRebuiltBinaries,
      List<String> cratesResolvedByCargo) {
    // A version found in the rebuilt binaries is no mismatch, even if Cargo did not resolve it:
    // Rust's standard library includes crates of its own.
    Set<String> resolvedNames =
        cratesResolvedByCargo.stream()
            .map(RustCrateMismatchFinder::parseCrateName)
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

  /// Returns a copy of `comparison` that reports mismatched Rust crate versions as the reason why
  /// binaries differ.
  ///
  /// @param mismatchedCrates the crates for which the publisher and the rebuild used different
  ///   versions
  static RebuildComparisonResult reportMismatchedCrates(
      RebuildComparisonResult comparison, List<String> mismatchedCrates, PublishedWheelFile wheel) {
    // Report the mismatch instead of rebuilding with the publisher's crate versions, because the
    // publisher could have picked an old, malicious version.
    if (mismatchedCrates.isEmpty()) {
      return comparison;
    }
    try (WheelFileTree files = wheel.open()) {
      return comparison.withSortedFindings(
          comparison.findings().stream()
              .map(finding ->
                  finding.isUnprovenMachineCode()
                      ? reportMismatchedCrates(finding, mismatchedCrates, files)
                      : finding));
    }
  }

  private static VerificationFinding reportMismatchedCrates(
      VerificationFinding finding, List<String> mismatchedCrates, WheelFileTree files) {
    String crateList =
        PublisherCompilerGuesser.readCompilerInfo(files, finding.path()).stream()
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
