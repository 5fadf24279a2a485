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
  private final SortedMap<Version, PublishedWheelRebuilder> byVersion = new TreeMap<>();
  private final String preferred;

  /// @param builds one for each interpreter, the preferred one first; of one minor version the
  ///   first counts
  public RebuildInterpreterSelector(List<PublishedWheelRebuilder> builds) {
    builds.forEach(b -> byVersion.putIfAbsent(Version.parse(b.interpreter().minorVersion()), b));
    this.preferred = builds.getFirst().interpreter().minorVersion();
  }

  Optional<PublishedWheelRebuilder> of(String minorVersion) {
    return Optional.ofNullable(byVersion.get(Version.parse(minorVersion)));
  }

  PublishedWheelRebuilder any() {
    return of(preferred).orElseThrow();
  }

  /// Refuses a wheel with machine code that nothing here can build: for another system, or for a
  /// version of Python that is not here.
  void requireFor(WheelName wheel) {
    if (wheel.tags().stream().anyMatch(tag -> tag.isAnyPlatform() && tag.abi().equals("none"))) {
      return;
    }
    String system = any().interpreter().platform();
    String machine = system.substring(system.lastIndexOf('-') + 1).replaceFirst(".*(?=x86_64)", "");
    List<WheelTag> ours =
        wheel.tags().stream()
            .filter(tag ->
                tag.isAnyPlatform()
                    || (tag.platform().endsWith(machine)
                        && tag.platform().contains(system.replaceFirst("-.*", ""))))
            .toList();
    if (ours.isEmpty()) {
      throw missing(
          wheel.fileName(), "is for another system", Hint.of("verify it on such a machine"));
    }
    List<String> versions =
        ours.stream()
            .filter(tag -> tag.abi().matches("cp3\\d+t?"))
            .map(tag -> tag.abi().replaceFirst("cp3", "3."))
            .distinct()
            .toList();
    if (versions.size() == 1 && of(versions.getFirst().replace("t", "")).isEmpty()) {
      throw missing(
          "Python " + versions.getFirst(),
          "is what the wheel was built for, and was not found",
          Hint.of("pass its path with --python"));
    }
  }

  static AsamanException missing(String what, String why, Hint... hints) {
    return new AsamanException(new Problem.BadInterpreter(what, why, hints));
  }

  /// All minor versions that may have built something at a moment, the likeliest first: the
  /// preferred one if it was released by then, then those of that time from the newest down, then
  /// newer ones. A wheel for one Python was built by it.
  List<String> likeliest(Instant moment, Optional<String> requiresPython, WheelName wheel) {
    List<String> all = likeliest(moment, requiresPython);
    List<String> own =
        all.stream()
            .filter(minor ->
                wheel.tags().stream()
                    .anyMatch(tag ->
                        tag.interpreter().equals("cp" + minor.replace(".", ""))
                            && tag.abi().startsWith(tag.interpreter())))
            .toList();
    return own.isEmpty() ? all : own;
  }

  private List<String> likeliest(Instant moment, Optional<String> requiresPython) {
    List<String> then = new ArrayList<>();
    List<String> later = new ArrayList<>();
    for (PublishedWheelRebuilder builds : byVersion.values()) {
      String minor = builds.interpreter().minorVersion();
      Version version = Version.parse(builds.interpreter().version());
      if (requiresPython.map(text -> SdistFinder.allowsPython(text, version)).orElse(true)) {
        if (PythonReleaseDates.releaseDate(minor)
            .filter(first -> first.isAfter(moment))
            .isEmpty()) {
          then.addFirst(minor);
        } else {
          later.add(minor);
        }
      }
    }
    if (then.remove(preferred)) {
      then.addFirst(preferred);
    }
    then.addAll(later);
    return then;
  }

  /// The Python of a moment, if all that are here are newer.
  Optional<String> missingAt(Instant moment) {
    return Optional.of(PythonReleaseDates.newestVersionAt(moment))
        .filter(minor -> Version.parse(minor).compareTo(byVersion.firstKey()) < 0);
  }
}
