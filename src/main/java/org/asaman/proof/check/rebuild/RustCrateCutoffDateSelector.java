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
/// @param upload as the user, the index or the lock states it; without one, crates are the newest
record RustCrateCutoffDateSelector(CargoFilePaths cargo, Optional<Instant> upload) {
  private static final int MOST_NAMED = 5;

  /// A crate may have had a release between the publisher's build and the upload.
  Optional<Instant> dayBefore() {
    return upload.map(time -> time.minus(Duration.ofDays(1)));
  }

  /// The published crates of which Cargo chose another version. Rust's own library names some too.
  static List<String> others(List<String> published, List<String> rebuilt, List<String> chosen) {
    Set<String> names =
        chosen.stream().map(RustCrateCutoffDateSelector::name).collect(Collectors.toSet());
    return published.stream()
        .filter(crate ->
            names.contains(name(crate)) && !chosen.contains(crate) && !rebuilt.contains(crate))
        .toList();
  }

  private static String name(String crate) {
    return crate.replaceFirst(RegistryCrate.FOLDER_REGEX, "$1");
  }

  /// Makes a finding of each unproven module that names one of these crates.
  static RebuildComparisonResult marked(
      RebuildComparisonResult judged, List<String> others, InspectedPublishedWheel wheel) {
    if (others.isEmpty()) {
      return judged;
    }
    try (WheelFileTree files = new WheelFileTree(wheel.name().fileName(), wheel.file())) {
      return judged.with(
          judged.members().stream()
              .map(one -> one.isMachineCode() ? marked(one, others, files) : one)
              .sorted(VerificationFinding.WORST_FIRST)
              .toList(),
          List.of());
    }
  }

  private static VerificationFinding marked(
      VerificationFinding module, List<String> others, WheelFileTree files) {
    String named =
        files
            .content(module.member(), RebuiltMachineCodeRules.MOST_BYTES)
            .flatMap(ElfCompilerInfo::of)
            .stream()
            .flatMap(traces -> traces.crateVersions().stream())
            .filter(others::contains)
            .limit(MOST_NAMED)
            .map(crate -> crate.replaceFirst(RegistryCrate.FOLDER_REGEX, "$1 $2"))
            .collect(Collectors.joining(", "));
    return named.isEmpty()
        ? module
        : FindingCollector.identify(
            module
                .as(FindingType.CRATE_VERSION)
                .naming(new FindingHeadlineDetail.Declaration(named)),
            files,
            module.member(),
            Optional.empty());
  }
}
