package org.asaman.rebuild.search;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.asaman.build.buildenv.resolver.PythonReleaseDates;
import org.asaman.build.steps.rebuild.PublishedWheelRebuilder;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.wheel.WheelName;
import org.asaman.formats.wheel.WheelTag;
import org.asaman.host.index.SdistFinder;

/// Selects which installed Python interpreter to rebuild a wheel with.
public final class RebuildInterpreterSelector {
  private final SortedMap<Version, PublishedWheelRebuilder> rebuildersByVersion = new TreeMap<>();
  private final String preferredVersion;

  /// Creates a selector for the installed Python interpreters.
  ///
  /// @param rebuilders one wheel rebuilder per interpreter, with the preferred interpreter first
  public RebuildInterpreterSelector(List<PublishedWheelRebuilder> rebuilders) {
    // Keep only the first interpreter of each minor Python version.
    rebuilders.forEach(rebuilder ->
        rebuildersByVersion.putIfAbsent(
            Version.parse(rebuilder.interpreter().minorVersion()), rebuilder));
    this.preferredVersion = rebuilders.getFirst().interpreter().minorVersion();
  }

  Optional<PublishedWheelRebuilder> findRebuilder(String minorVersion) {
    return Optional.ofNullable(rebuildersByVersion.get(Version.parse(minorVersion)));
  }

  /// Returns the rebuilder for a Python version that is known to be installed.
  PublishedWheelRebuilder rebuilder(String minorVersion) {
    return findRebuilder(minorVersion).orElseThrow();
  }

  PublishedWheelRebuilder preferredRebuilder() {
    return rebuilder(preferredVersion);
  }

  /// Throws if a native wheel cannot be rebuilt on this machine, because the wheel targets another
  /// platform or a Python version that is not installed.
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
          wheel.fileName(),
          "the wheel is for another platform than this Python's (" + hostPlatform + ")",
          Hint.of("verify it on a machine of the platform in its file name"));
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
          "the wheel requires this version, which was not found",
          Hint.of("install it, or pass its path with `--python`"));
    }
  }

  static AsamanException missingInterpreterError(String subject, String message, Hint... hints) {
    return new AsamanException(new Problem.BadInterpreter(subject, message, hints));
  }

  /// Returns the installed Python versions that may have built the wheel, most likely first. For a
  /// version-specific tag such as `cp312-cp312`, returns only that version.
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
    // Versions that existed at the build time come first: the preferred version, and then newest to
    // oldest.
    List<String> candidates = new ArrayList<>();
    List<String> newerVersions = new ArrayList<>();
    for (PublishedWheelRebuilder rebuilder : rebuildersByVersion.values()) {
      String minorVersion = rebuilder.interpreter().minorVersion();
      Version version = Version.parse(rebuilder.interpreter().version());
      if (requiresPython.isPresent() && !SdistFinder.allowsPython(requiresPython.get(), version)) {
        continue;
      }
      if (PythonReleaseDates.releaseDate(minorVersion).filter(buildTime::isBefore).isEmpty()) {
        candidates.addFirst(minorVersion);
      } else {
        newerVersions.add(minorVersion);
      }
    }
    if (candidates.remove(preferredVersion)) {
      candidates.addFirst(preferredVersion);
    }
    candidates.addAll(newerVersions);
    return candidates;
  }

  /// Returns the Python version that was current when the wheel was built, if every installed
  /// Python is newer.
  Optional<String> suggestOlderPython(Instant buildTime) {
    return Optional.of(PythonReleaseDates.newestVersionAt(buildTime))
        .filter(minorVersion ->
            Version.parse(minorVersion).compareTo(rebuildersByVersion.firstKey()) < 0);
  }
}
