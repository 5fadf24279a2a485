package org.asaman.proof.check.rebuild;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.asaman.engine.source.crates.RegistryCrate;
import org.asaman.engine.source.sdist.CargoFilePaths;
import org.asaman.proof.compare.ElfCompilerInfo;
import org.asaman.proof.model.FindingHeadlineDetail;
import org.asaman.proof.model.FindingType;
import org.asaman.proof.model.VerificationFinding;
import org.asaman.proof.rules.FindingCollector;
import org.asaman.proof.rules.RebuiltMachineCodeRules;
import org.asaman.proof.tree.WheelFileTree;

/// The crates of a source without `Cargo.lock`: those that Cargo would have chosen around the
/// upload. A module never chooses, or its publisher could bring in an old release of their own
/// crate.
///
/// @param uploadTime as the user, the index or the lock states it; without one, crates are the
///   newest
record RustCrateCutoffDateSelector(CargoFilePaths cargoFiles, Optional<Instant> uploadTime) {
  private static final int MAX_REPORTED_CRATES = 5;

  /// A crate may have had a release between the publisher's build and the upload.
  Optional<Instant> dayBeforeUpload() {
    return uploadTime.map(time -> time.minus(Duration.ofDays(1)));
  }

  /// The published crates of which Cargo chose another version. Rust's own library names some too.
  static List<String> findMismatchedCrates(
      List<String> publishedCrates, List<String> rebuiltCrates, List<String> resolvedCrates) {
    Set<String> resolvedNames =
        resolvedCrates.stream()
            .map(RustCrateCutoffDateSelector::parseCrateName)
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

  /// Makes a finding of each unproven module that names one of these crates.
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
            .readBytes(finding.path(), RebuiltMachineCodeRules.MAX_BINARY_BYTES)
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
