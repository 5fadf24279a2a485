package org.asaman.formats.requirements;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;

/// A parsed requirements file, merged with its `-r` and `-c` includes in the order in which pip
/// reads them.
///
/// @param files every file that was read, starting with `path`
/// @param lines all requirements, regardless of their markers
/// @param constraints the entries of `-c` files; each has a project name and specifiers, but no
///   extras
public record RequirementsFile(
    Path path,
    List<Path> files,
    List<RequirementLine> lines,
    List<RequirementLine> constraints,
    List<PipOptionLine> optionLines) {

  public RequirementsFileOptions options() {
    return RequirementsFileOptions.of(optionLines);
  }

  /// Returns the requirements whose markers match the environment, with constraints applied.
  ///
  /// @throws AsamanException listing every requirement that has an invalid marker or conflicts with
  ///   its constraints
  public List<RequirementLine> applicableLines(Map<String, String> markerEnvironment) {
    List<RequirementLine> applicableLines = new ArrayList<>();
    List<Problem> problems = new ArrayList<>();
    for (RequirementLine line : lines) {
      try {
        if (line.appliesTo(markerEnvironment)) {
          applicableLines.add(applyConstraints(line, markerEnvironment));
        }
      } catch (AsamanException e) {
        problems.add(e.problem());
      }
    }
    AsamanException.throwIfAny(problems);
    return applicableLines;
  }

  /// Applies the matching entries of constraints files (`-c`) to a requirement. Skips constraints
  /// whose marker is false.
  public RequirementLine applyConstraints(
      RequirementLine line, Map<String, String> markerEnvironment) {
    RequirementLine result = line;
    for (RequirementLine constraint : constraints) {
      if (constraint.target() instanceof RequirementTarget.Named(Requirement requirement)
          && line.target().name().filter(requirement.name()::equals).isPresent()
          && constraint.appliesTo(markerEnvironment)) {
        result = result.withConstraint(requirement, constraint.origin(), constraint.hashes());
      }
    }
    return result;
  }

  /// Returns a copy with each unusable requirement replaced by [RequirementTarget.Invalid]. A
  /// requirement is unusable if its marker is invalid or it conflicts with a constraint.
  public RequirementsFile markInvalidLines(Map<String, String> markerEnvironment) {
    return new RequirementsFile(
        path,
        files,
        lines.stream().map(line -> markIfInvalid(line, markerEnvironment)).toList(),
        constraints,
        optionLines);
  }

  private RequirementLine markIfInvalid(
      RequirementLine line, Map<String, String> markerEnvironment) {
    try {
      if (line.appliesTo(markerEnvironment)) {
        RequirementLine _ = applyConstraints(line, markerEnvironment);
      }
      return line;
    } catch (AsamanException e) {
      return new RequirementLine(
          line.origin(),
          new RequirementTarget.Invalid(line.target().name(), Optional.empty(), e.problem()));
    }
  }

  /// Whether the file lists nothing, and lacks the header of a resolver such as pip-compile, which
  /// would show that the project has no dependencies.
  public boolean isUnexpectedlyEmpty() {
    return lines.isEmpty() && files.stream().noneMatch(RequirementsReader::isGeneratedByResolver);
  }
}
