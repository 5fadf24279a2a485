package org.asaman.proof.check.rebuild;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.asaman.engine.build.rebuild.PublishedWheelRebuilder;
import org.asaman.engine.buildenv.resolver.PythonReleaseDates;
import org.asaman.engine.index.SdistFinder;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.wheel.WheelName;
import org.asaman.formats.wheel.WheelTag;

/// The interpreters that wheels can be made again with, each with what builds for it.
public final class RebuildInterpreterSelector {
  private final SortedMap<Version, PublishedWheelRebuilder> rebuildersByVersion = new TreeMap<>();
  private final String preferredVersion;

  /// @param rebuilders one for each interpreter, the preferred one first; of one minor version the
  ///   first counts
  public RebuildInterpreterSelector(List<PublishedWheelRebuilder> rebuilders) {
    rebuilders.forEach(rebuilder ->
        rebuildersByVersion.putIfAbsent(
            Version.parse(rebuilder.interpreter().minorVersion()), rebuilder));
    this.preferredVersion = rebuilders.getFirst().interpreter().minorVersion();
  }

  Optional<PublishedWheelRebuilder> findRebuilder(String minorVersion) {
    return Optional.ofNullable(rebuildersByVersion.get(Version.parse(minorVersion)));
  }

  PublishedWheelRebuilder preferredRebuilder() {
    return findRebuilder(preferredVersion).orElseThrow();
  }

  /// Refuses a wheel with machine code that nothing here can build: for another system, or for a
  /// version of Python that is not here.
  void requireCompatibleInterpreter(WheelName wheel) {
    if (wheel.tags().stream().anyMatch(tag -> tag.isAnyPlatform() && tag.abi().equals("none"))) {
      return;
    }
    String hostPlatform = preferredRebuilder().interpreter().platform();
    String architecture =
        hostPlatform.substring(hostPlatform.lastIndexOf('-') + 1).replaceFirst(".*(?=x86_64)", "");
    List<WheelTag> compatibleTags =
        wheel.tags().stream()
            .filter(tag ->
                tag.isAnyPlatform()
                    || (tag.platform().endsWith(architecture)
                        && tag.platform().contains(hostPlatform.replaceFirst("-.*", ""))))
            .toList();
    if (compatibleTags.isEmpty()) {
      throw missingInterpreterError(
          wheel.fileName(), "is for another system", Hint.of("verify it on such a machine"));
    }
    List<String> versions =
        compatibleTags.stream()
            .filter(tag -> tag.abi().matches("cp3\\d+t?"))
            .map(tag -> tag.abi().replaceFirst("cp3", "3."))
            .distinct()
            .toList();
    if (versions.size() == 1 && findRebuilder(versions.getFirst().replace("t", "")).isEmpty()) {
      throw missingInterpreterError(
          "Python " + versions.getFirst(),
          "is what the wheel was built for, and was not found",
          Hint.of("pass its path with --python"));
    }
  }

  static AsamanException missingInterpreterError(String subject, String message, Hint... hints) {
    return new AsamanException(new Problem.BadInterpreter(subject, message, hints));
  }

  /// All minor versions that may have built something at a moment, the likeliest first: the
  /// preferred one if it was released by then, then those of that time from the newest down, then
  /// newer ones. A wheel for one Python was built by it.
  List<String> rankPythonVersions(
      Instant buildTime, Optional<String> requiresPython, WheelName wheel) {
    List<String> rankedVersions = rankPythonVersions(buildTime, requiresPython);
    List<String> versionsMatchingTag =
        rankedVersions.stream()
            .filter(minorVersion ->
                wheel.tags().stream()
                    .anyMatch(tag ->
                        tag.interpreter().equals("cp" + minorVersion.replace(".", ""))
                            && tag.abi().startsWith(tag.interpreter())))
            .toList();
    return versionsMatchingTag.isEmpty() ? rankedVersions : versionsMatchingTag;
  }

  private List<String> rankPythonVersions(Instant buildTime, Optional<String> requiresPython) {
    List<String> candidates = new ArrayList<>();
    List<String> newerVersions = new ArrayList<>();
    for (PublishedWheelRebuilder rebuilder : rebuildersByVersion.values()) {
      String minorVersion = rebuilder.interpreter().minorVersion();
      Version version = Version.parse(rebuilder.interpreter().version());
      if (requiresPython
          .map(specifiers -> SdistFinder.allowsPython(specifiers, version))
          .orElse(true)) {
        if (PythonReleaseDates.releaseDate(minorVersion)
            .filter(releaseDate -> releaseDate.isAfter(buildTime))
            .isEmpty()) {
          candidates.addFirst(minorVersion);
        } else {
          newerVersions.add(minorVersion);
        }
      }
    }
    if (candidates.remove(preferredVersion)) {
      candidates.addFirst(preferredVersion);
    }
    candidates.addAll(newerVersions);
    return candidates;
  }

  /// The Python of a moment, if all that are here are newer.
  Optional<String> findMissingOlderVersion(Instant buildTime) {
    return Optional.of(PythonReleaseDates.newestVersionAt(buildTime))
        .filter(minorVersion ->
            Version.parse(minorVersion).compareTo(rebuildersByVersion.firstKey()) < 0);
  }
}
