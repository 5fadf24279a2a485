package org.asaman.formats.applock;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.toml.TomlTableReader;

/// The lock entries that a walk of the dependency graph reached, and the invalid entries that it
/// encountered.
record ReachableEntries(Set<TomlTableReader> entries, List<RequirementLine> invalidEntries) {
  ReachableEntries() {
    this(new HashSet<>(), new ArrayList<>());
  }

  /// Runs one step of the dependency walk. If the step fails, records `entry` as invalid instead of
  /// throwing.
  void runRecordingError(TomlTableReader entry, Runnable step) {
    try {
      step.run();
    } catch (AsamanException e) {
      invalidEntries.add(RequirementLineFactory.invalid(entry, e));
    }
  }

  /// Converts the reachable candidates to requirements, in order, and appends the invalid entries.
  List<RequirementLine> toRequirements(
      List<TomlTableReader> candidates, Function<TomlTableReader, RequirementLine> converter) {
    return Stream.concat(
            RequirementLineFactory.convertEntries(
                candidates, entry -> Optional.of(entry).filter(entries::contains).map(converter))
                .stream(),
            invalidEntries.stream())
        .toList();
  }
}
