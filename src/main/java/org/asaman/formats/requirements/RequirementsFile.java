package org.asaman.formats.requirements;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;

/// A requirements file with all files that it names, in the order in which pip reads them.
///
/// @param files every file that was read, this one first
/// @param lines what is required, whether or not its marker holds anywhere
/// @param constraints what `-c` files allow; each names a project and its versions, without extras
public record RequirementsFile(
    Path path,
    List<Path> files,
    List<RequirementLine> lines,
    List<RequirementLine> constraints,
    List<OptionLine> optionLines) {

  public RequirementsFileOptions options() {
    return RequirementsFileOptions.of(optionLines);
  }

  /// The lines that count in this environment, each under the constraints on its project that count
  /// too.
  ///
  /// @throws AsamanException with all lines that contradict their constraints
  public List<RequirementLine> applying(Map<String, String> markerEnvironment) {
    List<RequirementLine> applying = new ArrayList<>();
    List<Problem> problems = new ArrayList<>();
    for (RequirementLine line : lines) {
      try {
        if (line.appliesTo(markerEnvironment)) {
          applying.add(constrained(line, markerEnvironment));
        }
      } catch (AsamanException e) {
        problems.add(e.problem());
      }
    }
    AsamanException.throwIfAny(problems);
    return applying;
  }

  /// The line under every constraint on its project that counts in this environment.
  public RequirementLine constrained(RequirementLine line, Map<String, String> markerEnvironment) {
    RequirementLine constrained = line;
    for (RequirementLine constraint : constraints) {
      if (constraint.target() instanceof RequirementTarget.Named(Requirement allowed)
          && line.target().name().filter(allowed.name()::equals).isPresent()
          && constraint.appliesTo(markerEnvironment)) {
        constrained = constrained.under(allowed, constraint.origin(), constraint.hashes());
      }
    }
    return constrained;
  }

  /// The same file, with an odd entry for each line whose marker or constraints cannot be applied.
  public RequirementsFile withOddEntries(Map<String, String> markerEnvironment) {
    return new RequirementsFile(
        path,
        files,
        lines.stream().map(line -> orOdd(line, markerEnvironment)).toList(),
        constraints,
        optionLines);
  }

  private RequirementLine orOdd(RequirementLine line, Map<String, String> markerEnvironment) {
    try {
      if (line.appliesTo(markerEnvironment)) {
        RequirementLine _ = constrained(line, markerEnvironment);
      }
      return line;
    } catch (AsamanException e) {
      return new RequirementLine(
          line.origin(),
          new RequirementTarget.Odd(line.target().name(), Optional.empty(), e.problem()),
          List.of(),
          Map.of());
    }
  }
}
