package org.asaman.engine.toolchain.conda;

import java.util.List;
import java.util.function.Function;

/// What conda's solver chose for one build.
///
/// @param relaxed the requirements whose version bounds it dropped
/// @param dropped those that it left out
public record CondaSolution(
    List<CondaPackage> packages,
    List<String> relaxed,
    List<String> dropped,
    List<HeldBack> heldBack) {
  /// A library that is behind the channel's newest version.
  ///
  /// @param holder the package with that requirement; empty if the request had it
  /// @param requirement what excludes the newest version; empty if no single one does
  /// @param isTooNew whether that version is newer than the user's cutoff date allows
  public record HeldBack(
      String name, String newest, String holder, String requirement, boolean isTooNew) {
    /// Returns the reason, as a clause of a message.
    ///
    /// @param libraries what the build's source and settings ask for
    public String cause(List<CondaRequirement> libraries) {
      if (requirement.isEmpty()) {
        return isTooNew
            ? "your cooldown or --exclude-newer excludes it"
            : "no newer one fits the other libraries";
      }
      String requires = " requires " + requirement;
      if (!holder.isEmpty()) {
        return holder + requires;
      }
      return libraries.contains(CondaRequirement.Kind.NAMED.of(requirement))
          ? "the setting 'libraries'" + requires
          : "its source, or conda-forge's build of it," + requires;
    }
  }

  /// Each line of `client.py` starts with its kind.
  static CondaSolution parse(List<String> lines) {
    Function<String, List<String>> of =
        kind ->
            lines.stream()
                .filter(line -> line.startsWith(kind))
                .map(line -> line.substring(kind.length()))
                .toList();
    return new CondaSolution(
        CondaPackage.parseAll(of.apply("package ")),
        of.apply("relaxed "),
        of.apply("dropped "),
        of.apply("behind ").stream()
            .map(line -> line.split(";", 4))
            .filter(parts -> parts.length == 4)
            .map(parts ->
                new HeldBack(
                    parts[0],
                    parts[1],
                    parts[2],
                    parts[3],
                    of.apply("too-new ").contains(parts[0])))
            .toList());
  }
}
