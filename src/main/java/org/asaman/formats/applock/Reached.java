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
import org.asaman.formats.toml.Table;

/// The entries that a walk through the dependencies of a lock reached, and the faults on its way.
record Reached(Set<Table> entries, List<RequirementLine> odd) {
  Reached() {
    this(new HashSet<>(), new ArrayList<>());
  }

  /// Runs a step, and records its fault as that of this entry.
  void attempt(Table entry, Runnable step) {
    try {
      step.run();
    } catch (AsamanException e) {
      odd.add(LockedLines.odd(entry, e));
    }
  }

  /// The lines of those candidates that were reached, then the faults.
  List<RequirementLine> lines(List<Table> candidates, Function<Table, RequirementLine> reader) {
    return Stream.concat(
            LockedLines.each(
                candidates, entry -> Optional.of(entry).filter(entries::contains).map(reader))
                .stream(),
            odd.stream())
        .toList();
  }
}
