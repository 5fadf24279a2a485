package org.asaman.formats.applock;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.toml.TomlTableReader;

/// The result of walking a lock's dependency graph: the packages reached, and any malformed entries
/// found on the way.
record DependencyWalkResult(Set<TomlTableReader> entries, List<RequirementLine> invalidEntries) {
  DependencyWalkResult() {
    this(new HashSet<>(), new ArrayList<>());
  }

  /// Runs one step of the dependency walk. If the step fails, marks `entry` as invalid instead of
  /// throwing.
  void runOrMarkInvalid(TomlTableReader entry, Runnable step) {
    try {
      step.run();
    } catch (AsamanException e) {
      invalidEntries.add(TomlLockEntryParser.invalid(entry, e));
    }
  }

  /// Converts lock entries to requirements, skipping those that the project does not depend on.
  /// Malformed entries are included at the end, so that they can be reported.
  List<RequirementLine> toRequirements(
      List<TomlTableReader> candidates, Function<TomlTableReader, RequirementLine> converter) {
    return Stream.concat(
            TomlLockEntryParser.convertMatching(candidates, entries::contains, converter).stream(),
            invalidEntries.stream())
        .toList();
  }
}
