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

/// The entries that a walk through the dependencies of a lock reached, and the faults on its way.
record ReachableEntries(Set<TomlTableReader> entries, List<RequirementLine> odd) {
  ReachableEntries() {
    this(new HashSet<>(), new ArrayList<>());
  }

  /// Runs a step, and records its fault as that of this entry.
  void attempt(TomlTableReader entry, Runnable step) {
    try {
      step.run();
    } catch (AsamanException e) {
      odd.add(RequirementLineFactory.odd(entry, e));
    }
  }

  /// The lines of those candidates that were reached, then the faults.
  List<RequirementLine> lines(List<TomlTableReader> candidates, Function<TomlTableReader, RequirementLine> reader) {
    return Stream.concat(
            RequirementLineFactory.each(
                candidates, entry -> Optional.of(entry).filter(entries::contains).map(reader))
                .stream(),
            odd.stream())
        .toList();
  }
}
