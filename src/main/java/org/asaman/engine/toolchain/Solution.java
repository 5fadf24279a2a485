package org.asaman.engine.toolchain;

import java.util.List;
import java.util.function.Function;

/// What conda's solver chose for one build.
///
/// @param relaxed the requirements whose version bounds it dropped
/// @param dropped those that it left out
public record Solution(
    List<CondaPackage> packages,
    List<String> relaxed,
    List<String> dropped,
    List<HeldBack> heldBack) {
  /// A library that is far behind the channel's newest version.
  ///
  /// @param holder the package with that requirement; empty if the request had it
  /// @param requirement what excludes the newest version; empty if no single one does
  public record HeldBack(String name, String newest, String holder, String requirement) {}

  /// Each line of `client.py` starts with its kind.
  static Solution parse(List<String> lines) {
    Function<String, List<String>> of =
        kind ->
            lines.stream()
                .filter(line -> line.startsWith(kind))
                .map(line -> line.substring(kind.length()))
                .toList();
    return new Solution(
        CondaPackage.parseAll(of.apply("package ")),
        of.apply("relaxed "),
        of.apply("dropped "),
        of.apply("behind ").stream()
            .map(line -> line.split(";", 4))
            .filter(parts -> parts.length == 4)
            .map(parts -> new HeldBack(parts[0], parts[1], parts[2], parts[3]))
            .toList());
  }
}
