package org.asaman.build.conda;

import java.util.List;
import java.util.function.Function;
import org.asaman.host.pins.CondaPackage;

/// The result of running the conda solver for one build.
///
/// @param relaxedRequirements the requirements whose version constraints the solver had to ignore
/// @param droppedNames the requested packages that the solver had to omit
/// @param withdrawnNames the packages that an upgrade could not move, although the channel no
///   longer lists their pins
public record CondaSolverResult(
    List<CondaPackage> packages,
    List<String> relaxedRequirements,
    List<String> droppedNames,
    List<HeldBackPackage> heldBack,
    List<String> withdrawnNames) {
  /// A library for which the solver could not pick the newest version.
  ///
  /// @param requiredBy the conda package that requires an older version; empty if the build
  ///   requires it directly, for example through the `libraries` setting
  /// @param requirement the constraint that rules out the newest version, such as `libxml2 <2.14`;
  ///   empty if no single constraint is to blame
  /// @param isAfterCutoff true if the newest version was published after a cutoff date, such as the
  ///   `--exclude-newer` date
  public record HeldBackPackage(
      String name,
      String newestVersion,
      String requiredBy,
      String requirement,
      boolean isAfterCutoff) {
    /// Explains why the newest version was not selected, as in "libxslt requires libxml2 <2.14".
    ///
    /// @param libraries the build's direct requirements on conda libraries
    public String describeCause(List<CondaRequirement> libraries) {
      if (requirement.isEmpty()) {
        return isAfterCutoff
            ? "that version is too recent for your cooldown or `--exclude-newer`"
            : "no newer version is compatible with the other libraries";
      }
      String requiresClause = " requires " + requirement;
      if (!requiredBy.isEmpty()) {
        return requiredBy + requiresClause;
      }
      return libraries.contains(CondaRequirement.Kind.NAMED.of(requirement))
          ? "the `libraries` setting" + requiresClause
          : "the package's source, or conda-forge's build of it," + requiresClause;
    }
  }

  /// Parses the output of the solver script, `client.py`. Each line starts with a keyword such as
  /// `package` or `dropped`.
  static CondaSolverResult parse(List<String> lines) {
    Function<String, List<String>> linesWithPrefix =
        prefix ->
            lines.stream()
                .filter(line -> line.startsWith(prefix))
                .map(line -> line.substring(prefix.length()))
                .toList();
    return new CondaSolverResult(
        CondaPackage.parseAll(linesWithPrefix.apply("package ")),
        linesWithPrefix.apply("relaxed "),
        linesWithPrefix.apply("dropped "),
        linesWithPrefix.apply("behind ").stream()
            .map(line -> line.split(";", 4))
            .filter(fields -> fields.length == 4)
            .map(fields ->
                new HeldBackPackage(
                    fields[0],
                    fields[1],
                    fields[2],
                    fields[3],
                    linesWithPrefix.apply("too-new ").contains(fields[0])))
            .toList(),
        linesWithPrefix.apply("withdrawn "));
  }
}
