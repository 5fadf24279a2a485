package org.asaman.sync.check;

import static org.asaman.sync.check.WheelDifference.Kind.ADDED_ENTRY_POINT;
import static org.asaman.sync.check.WheelDifference.Kind.ADDED_EXTRA;
import static org.asaman.sync.check.WheelDifference.Kind.ADDED_REQUIREMENT;
import static org.asaman.sync.check.WheelDifference.Kind.CHANGED_FILE;
import static org.asaman.sync.check.WheelDifference.Kind.MISSING_ENTRY_POINT;
import static org.asaman.sync.check.WheelDifference.Kind.MISSING_EXTRA;
import static org.asaman.sync.check.WheelDifference.Kind.MISSING_REQUIREMENT;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.check.rules.RequirementAndEntryPointComparer;
import org.asaman.check.rules.RequirementAndEntryPointComparer.MetadataMismatch;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.requirements.PackageMetadataHeaders;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.wheel.InstalledLayout;

/// Lists the requirements, extras and entry points that differ between a built wheel and the
/// published wheel. Ignores their order and formatting, and descriptive fields such as `Summary`.
record WheelMetadataComparer(ComparedWheel published, ComparedWheel built) {
  private static final String METADATA = InstalledLayout.DIST_INFO + "METADATA";
  private static final String ENTRY_POINTS = InstalledLayout.DIST_INFO + "entry_points.txt";

  /// A wheel with more requirements than this has them compared as plain text, because a semantic
  /// comparison would take minutes.
  private static final int MAX_REQUIREMENTS = 1000;

  /// Returns the differences in entry points, requirements and extras.
  ///
  /// @param lostPackages the packages that the published wheel requires on this Python, but the
  ///   built wheel does not
  List<WheelDifference> findDifferences(Set<ProjectName> lostPackages) {
    return Stream.of(
            compareEntryPoints(),
            compareRequirements(lostPackages),
            findOwnExtras(published, built)
                .map(name -> new WheelDifference(MISSING_EXTRA, name, true)),
            findOwnExtras(built, published)
                .map(name -> new WheelDifference(ADDED_EXTRA, name, true)))
        .flatMap(differences -> differences)
        .toList();
  }

  private static Stream<String> findOwnExtras(ComparedWheel side, ComparedWheel other) {
    Set<String> otherExtras = readExtras(other);
    return readExtras(side).stream().filter(extra -> !otherExtras.contains(extra)).sorted();
  }

  private static Set<String> readExtras(ComparedWheel side) {
    return readField(side, "Provides-Extra").stream()
        .map(ProjectName::normalize)
        .collect(Collectors.toSet());
  }

  private static List<String> readField(ComparedWheel side, String field) {
    byte[] metadata = side.files().readMetadataFile(METADATA).orElse(new byte[0]);
    return PackageMetadataHeaders.parse(metadata).values(field);
  }

  private Stream<WheelDifference> compareEntryPoints() {
    return ExceptionTranslator.tryFind(() ->
            RequirementAndEntryPointComparer.compareEntryPoints(
                published.ruleInput(), ENTRY_POINTS))
        .map(mismatch ->
            Stream.concat(
                mismatch.unexpectedEntries().stream()
                    .map(line -> new WheelDifference(MISSING_ENTRY_POINT, line, false)),
                mismatch.missingEntries().stream()
                    .map(line -> new WheelDifference(ADDED_ENTRY_POINT, line, false))))
        .orElseGet(() -> Stream.of(new WheelDifference(CHANGED_FILE, ENTRY_POINTS, false)));
  }

  /// Compares the requirements of the two wheels. Only a dependency that the built wheel drops is a
  /// significant difference. Other changes are minor, because [LockedDependencyCheck] checks them
  /// against the application's lock.
  private Stream<WheelDifference> compareRequirements(Set<ProjectName> lostPackages) {
    if (Stream.of(published, built)
        .anyMatch(side -> readField(side, "Requires-Dist").size() > MAX_REQUIREMENTS)) {
      return Stream.of("Requires-Dist", "Requires-Python")
              .allMatch(field -> readField(published, field).equals(readField(built, field)))
          ? Stream.empty()
          : Stream.of(new WheelDifference(CHANGED_FILE, METADATA, lostPackages.isEmpty()));
    }
    Optional<List<String>> lost = findOwnRequirements(published);
    Optional<List<String>> added = findOwnRequirements(built);
    if (lost.isEmpty() || added.isEmpty()) {
      return Stream.of(new WheelDifference(CHANGED_FILE, METADATA, lostPackages.isEmpty()));
    }
    return Stream.concat(
        lost.get().stream()
            .map(text ->
                new WheelDifference(
                    MISSING_REQUIREMENT,
                    text,
                    Requirement.tryParse(text)
                        .filter(requirement -> lostPackages.contains(requirement.name()))
                        .isEmpty())),
        added.get().stream().map(text -> new WheelDifference(ADDED_REQUIREMENT, text, true)));
  }

  /// Returns the requirements that `side` has and the other wheel lacks, or empty if the metadata
  /// cannot be compared.
  private static Optional<List<String>> findOwnRequirements(ComparedWheel side) {
    return ExceptionTranslator.tryFind(
            () -> RequirementAndEntryPointComparer.compareRequirements(side.ruleInput(), METADATA))
        .map(MetadataMismatch::unexpectedEntries);
  }
}
