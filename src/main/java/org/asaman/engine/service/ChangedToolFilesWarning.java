package org.asaman.engine.service;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.asaman.engine.lock.file.BuildLock;
import org.asaman.engine.lock.file.MultiTargetBuildLock;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.ProblemFormatter;

/// Warns if `asaman lock` pins different files for the same version of a build tool. Such a change
/// shows only when the old lock is compared with the new one. A later `asaman sync` sees only the
/// new lock, so it would keep the outdated wheels.
final class ChangedToolFilesWarning {
  private static final int MAX_LISTED_PACKAGES = 20;

  private ChangedToolFilesWarning() {}

  static Optional<Message> between(MultiTargetBuildLock oldLock, MultiTargetBuildLock newLock) {
    Set<String> packages = new TreeSet<>();
    for (BuildLock lock : newLock.locks()) {
      oldLock
          .find(lock.interpreter().target())
          .ifPresent(old ->
              lock.releases().stream()
                  .filter(release -> old.hasOtherToolFiles(release, lock))
                  .forEach(release -> packages.add(release.name().value())));
    }
    return packages.isEmpty()
        ? Optional.empty()
        : Optional.of(
            Message.of("some wheels are out of date, but `asaman sync` will keep them")
                .withCause(
                    "the lock now pins other files for the same versions of their build tools")
                .withDetail(
                    ProblemFormatter.abbreviateList(List.copyOf(packages), MAX_LISTED_PACKAGES))
                .withHints(
                    Hint.of("delete those wheels, and their lines in the verified file"),
                    Hint.of(
                        "next time, upgrade with `asaman sync --upgrade`, which rebuilds them")));
  }
}
