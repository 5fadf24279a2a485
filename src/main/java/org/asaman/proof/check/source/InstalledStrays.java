package org.asaman.proof.check.source;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.asaman.proof.model.Finding;
import org.asaman.proof.model.Rule;
import org.asaman.proof.rules.Excerpts;
import org.asaman.proof.rules.Ledger;
import org.asaman.proof.tree.FilePaths;
import org.asaman.proof.tree.FileTree;
import org.asaman.proof.tree.WheelTree;

/// A stray file passes by the build settings. This checks that judgement against a wheel.
///
/// @param byContent the strays with content that the commit has nowhere in the release
public record InstalledStrays(Map<String, Finding> byContent) {
  public static final InstalledStrays NONE = new InstalledStrays(Map.of());

  static InstalledStrays of(Set<String> strays, FileTree release, FileTree commit) {
    Map<String, Finding> found = new HashMap<>();
    Excerpts.attach(
            strays.stream()
                .map(path -> Ledger.identify(Finding.of(Rule.NOT_IN_COMMIT, path), release, commit))
                .toList(),
            release)
        .stream()
        .filter(stray -> release.fingerprint(stray.member()).size() > 0)
        .forEach(stray -> found.putIfAbsent(release.fingerprint(stray.member()).lines(), stray));
    release.paths().stream()
        .filter(path ->
            !strays.contains(path)
                && commit.has(path)
                && commit.fingerprint(path).sameLines(release.fingerprint(path)))
        .forEach(path -> found.remove(release.fingerprint(path).lines()));
    return new InstalledStrays(found);
  }

  /// Those whose content the wheel installs. A licence may be in `.dist-info`.
  public List<Finding> in(WheelTree wheel) {
    return wheel.paths().stream()
        .flatMap(path ->
            Stream.ofNullable(byContent.get(wheel.fingerprint(path).lines()))
                .filter(stray -> !(Finding.isInfo(path) && FilePaths.isDocument(stray.member()))))
        .distinct()
        .toList();
  }
}
