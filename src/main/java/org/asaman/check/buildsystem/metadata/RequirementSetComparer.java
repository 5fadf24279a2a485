package org.asaman.check.buildsystem.metadata;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.requirements.BoundaryVersions;
import org.asaman.formats.requirements.Marker;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.requirements.VersionSpecifierSet;

/// Compares sets of requirements by meaning rather than by text. For example, a build backend may
/// rewrite `foo~=1.2` as the equivalent `foo>=1.2,<2`.
public final class RequirementSetComparer {
  private static final int MAX_STEPS = 4_000_000;
  private static final int MAX_CANDIDATES_PER_PACKAGE = 200;
  private static final int MAX_EXPANDED_REQUIREMENTS = 20_000;
  private static final int MAX_EXTRA_NESTING_DEPTH = 6;

  private static final Marker ALWAYS_TRUE_MARKER = Marker.parse("python_version >= '0'");
  private static final Marker ALWAYS_FALSE_MARKER = Marker.parse("python_version < '0'");

  private final String projectName;
  private final Optional<VersionSpecifierSet> requiresPython;
  private final List<DeclaredRequirement> requirements;
  private final Map<DeclaredRequirement.RequiredPackage, List<DeclaredRequirement>>
      requirementsByPackage;
  private long stepCount;

  /// Creates a comparer for a project's requirements.
  ///
  /// @param requiresPython the project's supported Python versions; environment markers are
  ///   compared only for these versions, because a backend may drop a marker that is always true
  public RequirementSetComparer(
      Collection<DeclaredRequirement> requirements,
      ProjectName projectName,
      Optional<VersionSpecifierSet> requiresPython) {
    this.projectName = projectName.value();
    this.requiresPython = requiresPython;
    this.requirements = List.copyOf(requirements);
    requirementsByPackage =
        expandSelfReferences(this.requirements).stream()
            .collect(Collectors.groupingBy(DeclaredRequirement::requiredPackage));
  }

  /// Returns the given requirements that have no equivalent among the project's own requirements.
  public List<DeclaredRequirement> findWithoutEquivalent(
      List<DeclaredRequirement> otherRequirements) {
    return otherRequirements.stream()
        .filter(requirement ->
            !covers(requirement)
                && !(isSelfReference(requirement)
                    && resolveSelfReference(requirement, requirements).allMatch(this::covers)
                    && resolveSelfReference(requirement, otherRequirements).allMatch(this::covers)))
        .toList();
  }

  /// Returns the requirements in the published metadata that the project's source does not declare.
  public List<DeclaredRequirement> findUndeclared(List<DeclaredRequirement> publishedRequirements) {
    // `findWithoutEquivalent` accepts any requirement whose marker matches no supported Python.
    // Backends never add such a requirement, so also report every package that the project does not
    // name at all.
    Set<DeclaredRequirement> uncoveredRequirements =
        new HashSet<>(findWithoutEquivalent(publishedRequirements));
    return publishedRequirements.stream()
        .filter(requirement ->
            uncoveredRequirements.contains(requirement)
                || (!isSelfReference(requirement)
                    && !requirementsByPackage.containsKey(requirement.requiredPackage())))
        .toList();
  }

  private boolean isSelfReference(DeclaredRequirement requirement) {
    return requirement.requiredPackage().name().equals(projectName)
        && requirement.requiredPackage().url().isEmpty()
        && !requirement.mayApplyWithoutExtras();
  }

  /// Returns the given requirements, plus those that they pull in through the project's own extras.
  /// For example, `myproject[test]` adds the requirements of the `test` extra.
  private List<DeclaredRequirement> expandSelfReferences(
      List<DeclaredRequirement> declaredRequirements) {
    // hatchling performs this expansion when it writes a wheel's metadata.
    List<DeclaredRequirement> expandedRequirements = new ArrayList<>(declaredRequirements);
    declaredRequirements.stream()
        .filter(this::isSelfReference)
        .flatMap(selfReference -> resolveSelfReference(selfReference, declaredRequirements))
        .limit(MAX_EXPANDED_REQUIREMENTS)
        .forEach(expandedRequirements::add);
    return expandedRequirements;
  }

  private Stream<DeclaredRequirement> resolveSelfReference(
      DeclaredRequirement selfReference, List<DeclaredRequirement> declaredRequirements) {
    List<DeclaredRequirement> expandedRequirements = new ArrayList<>();
    List<DeclaredRequirement> currentLevel = List.of(selfReference);
    for (int depth = 0; depth < MAX_EXTRA_NESTING_DEPTH && !currentLevel.isEmpty(); depth++) {
      List<DeclaredRequirement> nextLevel = new ArrayList<>();
      for (DeclaredRequirement parentReference : currentLevel) {
        stepCount +=
            (long) declaredRequirements.size() * parentReference.requiredPackage().extras().size();
        if (isStepLimitExceeded()) {
          return Stream.of(selfReference);
        }
        for (DeclaredRequirement requirement : declaredRequirements) {
          for (String extra : parentReference.requiredPackage().extras()) {
            if (requirement.findExtraNames().anyMatch(extra::equals)) {
              stepCount += 100;
              List<Marker> markers = new ArrayList<>(parentReference.markers());
              requirement.markers().forEach(marker -> markers.add(substituteExtra(marker, extra)));
              (isSelfReference(requirement) ? nextLevel : expandedRequirements)
                  .add(
                      new DeclaredRequirement(
                          requirement.text(),
                          requirement.requiredPackage(),
                          requirement.versionAlternatives(),
                          markers));
            }
          }
        }
      }
      currentLevel = nextLevel;
    }
    return expandedRequirements.stream();
  }

  private boolean isStepLimitExceeded() {
    // Beyond this limit, requirements are compared only by a cheap equality check.
    return stepCount > MAX_STEPS;
  }

  private static Marker substituteExtra(Marker marker, String extra) {
    return switch (marker) {
      case Marker.Compound(List<Marker> operands, List<String> operators) ->
          new Marker.Compound(
              operands.stream().map(operand -> substituteExtra(operand, extra)).toList(),
              operators);
      case Marker.Comparison comparison
          when comparison.variable().equals("extra") && comparison.operator().matches("==|!=") ->
          comparison.literal().equals(extra) == comparison.operator().equals("==")
              ? ALWAYS_TRUE_MARKER
              : ALWAYS_FALSE_MARKER;
      // This comparison tests the extra being expanded, not the extra that the user requested.
      // Replace it with a placeholder that cannot match an ordinary `extra` comparison.
      case Marker.Comparison comparison when comparison.variable().equals("extra") ->
          new Marker.Comparison(
              Marker.Operand.variable("extra " + extra),
              "==",
              Marker.Operand.literal(comparison.toString()));
      case Marker.Comparison comparison -> comparison;
    };
  }

  private boolean covers(DeclaredRequirement requirement) {
    List<DeclaredRequirement> candidates =
        requirementsByPackage.getOrDefault(requirement.requiredPackage(), List.of()).stream()
            .limit(MAX_CANDIDATES_PER_PACKAGE)
            .filter(candidate ->
                candidate.versionAlternatives().equals(requirement.versionAlternatives())
                    || (!isStepLimitExceeded()
                        && allowSameVersions(
                            candidate.versionAlternatives(), requirement.versionAlternatives())))
            .toList();
    if (candidates.stream()
        .map(DeclaredRequirement::markers)
        .anyMatch(requirement.markers()::equals)) {
      return true;
    }
    EnvironmentMarkerSolver solver = new EnvironmentMarkerSolver(requiresPython);
    boolean isImplied = !isStepLimitExceeded() && solver.implies(requirement, candidates);
    stepCount += solver.stepCount();
    return isImplied;
  }

  /// Returns true if both lists allow the same versions. A list allows a version if any of its
  /// specifier sets does.
  public static boolean allowSameVersions(
      List<VersionSpecifierSet> first, List<VersionSpecifierSet> second) {
    String combinedText = first + " " + second;
    return first.isEmpty() == second.isEmpty()
        && combinedText.length() < 2000
        && mentionsPrerelease(first) == mentionsPrerelease(second)
        && BoundaryVersions.of(combinedText)
            .flatMap(text -> Version.tryParse(text).stream())
            .allMatch(version ->
                first.stream().anyMatch(specifiers -> specifiers.contains(version))
                    == second.stream().anyMatch(specifiers -> specifiers.contains(version)));
  }

  /// Returns true if any specifier contains a pre-release version, which makes installers accept
  /// pre-releases.
  private static boolean mentionsPrerelease(List<VersionSpecifierSet> specifierSets) {
    return BoundaryVersions.VERSION_PATTERN
        .matcher(specifierSets.toString())
        .results()
        .flatMap(match -> Version.tryParse(match.group()).stream())
        .anyMatch(Version::isPrerelease);
  }
}
