package org.asaman.engine.execution.sandbox;

import org.asaman.engine.execution.action.ActionResult;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.asaman.engine.execution.action.ActionResult.OutputFile;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.archive.ArchiveLimits;
import org.asaman.formats.archive.ZipArchive;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;

/// Refuses a wheel that depends on the random folder of its build: other machines build another. A
/// search for the name would miss its hash, as in a build ID.
final class BuildPathLeakCheck {
  private BuildPathLeakCheck() {}

  static boolean hasWheel(ActionResult result) {
    return wheel(result).isPresent();
  }

  /// The order and the times of the files do not count, as the canonical form drops them.
  static void requireSameWheel(ActionResult one, ActionResult other, CacheStore store)
      throws IOException {
    if (!hasWheel(other)) {
      return;
    }
    OutputFile wheel = wheel(one).orElseThrow();
    Map<String, Long> first = checksums(wheel, store);
    Map<String, Long> second = checksums(wheel(other).orElseThrow(), store);
    Optional<String> changed =
        Stream.concat(first.keySet().stream(), second.keySet().stream())
            .filter(name -> !name.endsWith(".dist-info/RECORD"))
            .filter(name -> !Objects.equals(first.get(name), second.get(name)))
            .findFirst();
    if (changed.isPresent()) {
      throw new AsamanException(
          new Problem.BadWheel(
              wheel.path().substring(wheel.path().indexOf('/') + 1),
              changed.get(),
              "changes with the folder of its build, and another user has the usual one, /tmp/pip-wheel-build; try again when that is gone"));
    }
  }

  private static Optional<OutputFile> wheel(ActionResult result) {
    return result.outputs().stream().filter(file -> file.path().endsWith(".whl")).findFirst();
  }

  private static Map<String, Long> checksums(OutputFile wheel, CacheStore store) throws IOException {
    try (ZipArchive archive = ZipArchive.open(store.verifiedPath(wheel.digest()), ArchiveLimits.DEFAULT)) {
      Map<String, Long> checksums = new TreeMap<>();
      archive.members().forEach(member -> checksums.put(member.name(), member.crc()));
      return checksums;
    }
  }
}
