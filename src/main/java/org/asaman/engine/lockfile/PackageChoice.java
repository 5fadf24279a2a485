package org.asaman.engine.lockfile;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.config.Config;
import org.asaman.formats.otherlocks.Selection;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.RequirementLine;

/// Which packages of the user's lock are wanted, and which of them are not built.
///
/// @param onlyBinary those that the command line adds to the setting
/// @param synced whether `asaman sync` keeps the lock. Then all commands start from this choice
public record PackageChoice(Selection selection, Set<ProjectName> onlyBinary, boolean synced) {
  public static final PackageChoice DEFAULT =
      new PackageChoice(Selection.TO_BUILD, Set.of(), false);

  private static final String ONLY_BINARY = "--only-binary=";

  /// Reads what [#options] gives.
  static PackageChoice parse(List<String> options, boolean synced) {
    return new PackageChoice(
        Selection.parse(options.stream().filter(word -> !word.startsWith(ONLY_BINARY)).toList()),
        options.stream()
            .filter(word -> word.startsWith(ONLY_BINARY))
            .map(word -> ProjectName.of(word.substring(ONLY_BINARY.length())))
            .collect(Collectors.toSet()),
        synced);
  }

  /// The options that choose it.
  public List<String> options() {
    return Stream.concat(
            selection.options().stream(),
            onlyBinary.stream().sorted().map(name -> ONLY_BINARY + name))
        .toList();
  }

  /// Whether the published wheel of a line is taken.
  public boolean isBinary(RequirementLine line, Config config) {
    return line.project()
        .filter(name -> onlyBinary.contains(name) || config.onlyBinary().contains(name))
        .isPresent();
  }
}
