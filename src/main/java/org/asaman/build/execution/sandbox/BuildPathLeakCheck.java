package org.asaman.build.execution.sandbox;

import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.asaman.build.execution.action.BuildActionResult;
import org.asaman.build.execution.action.BuildActionResult.OutputFile;
import org.asaman.formats.archive.ArchiveLimits;
import org.asaman.formats.archive.ZipArchive;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.host.cache.DiskCacheStore;

/// Checks that a wheel's content does not depend on the path of its randomly named build directory.
/// Otherwise nobody could reproduce the wheel.
///
/// The check compares two wheels built in different directories. Searching one wheel for the path
/// is not enough, because a compiler may embed only a hash of the path.
final class BuildPathLeakCheck {
  private BuildPathLeakCheck() {}

  static boolean hasWheel(BuildActionResult result) {
    return findWheel(result).isPresent();
  }

  /// Throws if the wheels of two builds differ in content. File order and timestamps are ignored,
  /// because asaman normalizes both afterwards.
  static void requireSameWheel(
      BuildActionResult firstBuild, BuildActionResult secondBuild, DiskCacheStore store)
      throws IOException {
    if (!hasWheel(secondBuild)) {
      return;
    }
    OutputFile wheel = findWheel(firstBuild).orElseThrow();
    Map<String, Long> firstChecksums = readChecksums(wheel, store);
    Map<String, Long> secondChecksums = readChecksums(findWheel(secondBuild).orElseThrow(), store);
    Optional<String> changedFile =
        Stream.concat(firstChecksums.keySet().stream(), secondChecksums.keySet().stream())
            .filter(name -> !name.endsWith(".dist-info/RECORD"))
            .filter(name -> !Objects.equals(firstChecksums.get(name), secondChecksums.get(name)))
            .findFirst();
    if (changedFile.isPresent()) {
      String fileName = wheel.path().substring(wheel.path().indexOf('/') + 1);
      Message explanation =
          Message.of("cannot build " + fileName + " reproducibly")
              .withCause("its file '" + changedFile.get() + "' depends on the build directory")
              .withDetail("another user owns the usual build directory, /tmp/pip-wheel-build")
              .withHints(Hint.of("ask its owner to delete that directory, then try again"));
      throw new AsamanException(
          new Problem.BadWheel(
              fileName,
              changedFile.get(),
              "the file depends on the build directory, so it is not reproducible until another"
                  + " user's /tmp/pip-wheel-build is deleted",
              Optional.of(explanation)));
    }
  }

  private static Optional<OutputFile> findWheel(BuildActionResult result) {
    return result.outputs().stream().filter(file -> file.path().endsWith(".whl")).findFirst();
  }

  private static Map<String, Long> readChecksums(OutputFile wheel, DiskCacheStore store)
      throws IOException {
    try (ZipArchive archive =
        ZipArchive.open(store.verifiedPath(wheel.digest()), ArchiveLimits.DEFAULT)) {
      Map<String, Long> checksums = new TreeMap<>();
      archive.members().forEach(member -> checksums.put(member.name(), member.crc()));
      return checksums;
    }
  }
}
