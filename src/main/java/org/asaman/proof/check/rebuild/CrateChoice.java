package org.asaman.proof.check.rebuild;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.asaman.engine.source.crates.RegistryCrate;
import org.asaman.engine.source.sdist.CargoFilePaths;
import org.asaman.proof.compare.BuildTraces;
import org.asaman.proof.model.Fact;
import org.asaman.proof.model.Finding;
import org.asaman.proof.model.Rule;
import org.asaman.proof.rules.Ledger;
import org.asaman.proof.rules.RebuiltCode;
import org.asaman.proof.tree.WheelTree;

/// The crates of a source without `Cargo.lock`: those that Cargo would have chosen around the
/// upload. A module never chooses, or its publisher could bring in an old release of their own
/// crate.
///
/// @param upload as the user, the index or the lock states it; without one, crates are the newest
record CrateChoice(CargoFilePaths cargo, Optional<Instant> upload) {
  private static final int MOST_NAMED = 5;

  /// A crate may have had a release between the publisher's build and the upload.
  Optional<Instant> dayBefore() {
    return upload.map(time -> time.minus(Duration.ofDays(1)));
  }

  /// The published crates of which Cargo chose another version. Rust's own library names some too.
  static List<String> others(List<String> published, List<String> rebuilt, List<String> chosen) {
    Set<String> names = chosen.stream().map(CrateChoice::name).collect(Collectors.toSet());
    return published.stream()
        .filter(crate ->
            names.contains(name(crate)) && !chosen.contains(crate) && !rebuilt.contains(crate))
        .toList();
  }

  private static String name(String crate) {
    return crate.replaceFirst(RegistryCrate.FOLDER_REGEX, "$1");
  }

  /// Makes a finding of each unproven module that names one of these crates.
  static Judged marked(Judged judged, List<String> others, HostedWheel wheel) {
    if (others.isEmpty()) {
      return judged;
    }
    try (WheelTree files = new WheelTree(wheel.name().fileName(), wheel.file())) {
      return judged.with(
          judged.members().stream()
              .map(one -> one.isMachineCode() ? marked(one, others, files) : one)
              .sorted(Finding.WORST_FIRST)
              .toList(),
          List.of());
    }
  }

  private static Finding marked(Finding module, List<String> others, WheelTree files) {
    String named =
        files.content(module.member(), RebuiltCode.MOST_BYTES).flatMap(BuildTraces::of).stream()
            .flatMap(traces -> traces.crateVersions().stream())
            .filter(others::contains)
            .limit(MOST_NAMED)
            .map(crate -> crate.replaceFirst(RegistryCrate.FOLDER_REGEX, "$1 $2"))
            .collect(Collectors.joining(", "));
    return named.isEmpty()
        ? module
        : Ledger.identify(
            module.as(Rule.CRATE_VERSION).naming(new Fact.Declaration(named)),
            files,
            module.member(),
            Optional.empty());
  }
}
