package org.asaman.proof.check.source;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.asaman.proof.model.FindingType;
import org.asaman.proof.model.VerificationFinding;
import org.asaman.proof.rules.FindingCollector;
import org.asaman.proof.rules.FindingExcerptLoader;
import org.asaman.proof.tree.ArchiveMemberPaths;
import org.asaman.proof.tree.FileTree;
import org.asaman.proof.tree.WheelFileTree;

/// A stray file passes by the build settings. This checks that judgement against a wheel.
///
/// @param byContent the strays with content that the commit has nowhere in the release
public record StraySdistFileInWheelDetector(Map<String, VerificationFinding> byContent) {
  public static final StraySdistFileInWheelDetector NONE =
      new StraySdistFileInWheelDetector(Map.of());

  static StraySdistFileInWheelDetector of(Set<String> strays, FileTree release, FileTree commit) {
    Map<String, VerificationFinding> found = new HashMap<>();
    FindingExcerptLoader.attach(
            strays.stream()
                .map(path ->
                    FindingCollector.identify(
                        VerificationFinding.of(FindingType.NOT_IN_COMMIT, path), release, commit))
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
    return new StraySdistFileInWheelDetector(found);
  }

  /// Those whose content the wheel installs. A licence may be in `.dist-info`.
  public List<VerificationFinding> in(WheelFileTree wheel) {
    return wheel.paths().stream()
        .flatMap(path ->
            Stream.ofNullable(byContent.get(wheel.fingerprint(path).lines()))
                .filter(stray ->
                    !(VerificationFinding.isInfo(path)
                        && ArchiveMemberPaths.isDocument(stray.member()))))
        .distinct()
        .toList();
  }
}
