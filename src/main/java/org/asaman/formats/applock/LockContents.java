package org.asaman.formats.applock;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.SpecifierSet;

/// The contents of a lock file of one format. An entry that cannot be read becomes a [RequirementTarget.Odd].
interface LockContents {
  /// What the lock's tool installs. A line may still have a marker to evaluate.
  List<RequirementLine> select(DependencySelection selection, Supplier<Map<String, String>> markers);

  /// Every package with all its files, whatever its groups and markers are.
  List<RequirementLine> all();

  /// The groups that count only if they are selected.
  List<String> optionalGroups();

  Optional<SpecifierSet> requiresPython();

  /// Compares the lock with the file that it was made from, and records the differences in `drift`.
  void findDrift(Path lockFile, OutdatedLockCheck drift);
}
