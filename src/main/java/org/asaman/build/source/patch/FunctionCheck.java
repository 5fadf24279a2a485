package org.asaman.build.source.patch;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.asaman.build.source.patch.Definition.Kind;
import org.asaman.build.source.patch.Definition.Language;

/// Checks whether the lines that a hunk matches are in the function that the hunk was written for.
///
/// That function comes from a definition in the hunk's leading context lines, or else from its
/// heading, the text after the second `@@`. Only function names are compared, because signatures
/// change between versions.
///
/// The heading is weak evidence. By default, git uses the nearest earlier unindented line, which
/// for a Python method is its class. With a diff driver such as `diff=python`, git uses the nearest
/// earlier definition at any depth. Either way, that definition may end before the changed lines.
final class FunctionCheck {
  /// A hunk heading of this length may be truncated. `diff -p` truncates at 40 bytes and git at 80,
  /// and both then strip trailing white space.
  private static final int MIN_CUT_HEADING_CHARS = 38;

  /// Matches definitions that git's diff drivers do not recognize: Cython's `cdef`, and a Rust
  /// function with a semicolon or two qualifiers.
  private static final Pattern UNKNOWN_TO_DRIVERS_PATTERN =
      Pattern.compile("cp?def\\s|.*\\bfn .*;|.*\\b(const|async|unsafe) (unsafe|extern) ");

  sealed interface Verdict {}

  record Confirmed() implements Verdict {}

  /// The hunk names no function, or its change lies outside of functions.
  record Unknown() implements Verdict {}

  /// The matched lines are in a different function or class than the hunk was written for.
  ///
  /// @param expected the name in the hunk's heading or context lines
  /// @param actual the name of the function or class that encloses the matched lines
  record Contradicted(String expected, String actual) implements Verdict {
    static Contradicted of(Definition expected, Definition actual) {
      return new Contradicted(Hunk.decodeUtf8(expected.name()), Hunk.decodeUtf8(actual.name()));
    }
  }

  private final Language language;
  private final List<String> lines;
  private final List<Definition> definitions;

  private FunctionCheck(Language language, List<String> lines) {
    this.language = language;
    this.lines = lines;
    this.definitions =
        IntStream.range(0, lines.size())
            .mapToObj(index -> language.parse(lines.get(index), index))
            .flatMap(Optional::stream)
            .toList();
  }

  /// Returns empty if the file is in no known language.
  static Optional<FunctionCheck> of(String path, List<String> lines) {
    return Language.of(path).map(language -> new FunctionCheck(language, lines));
  }

  /// Checks whether the hunk would change the right function if its first line were at index
  /// `start` of the file. The outer context lines need not match there.
  Verdict judge(Hunk hunk, int start) {
    int contextLines = Hunk.commonLength(hunk.oldLines(), hunk.newLines());
    String changedLine =
        hunk.firstChangedLines().stream().filter(language::showsNesting).findFirst().orElse("");
    List<Definition> enclosing = language.findEnclosing(lines, start + contextLines, changedLine);
    if (enclosing.isEmpty()) {
      return new Unknown();
    }
    Definition innermost = enclosing.getFirst();
    List<Definition> inContext = language.findEnclosing(hunk.oldLines(), contextLines, changedLine);
    if (!inContext.isEmpty() && enclosing.stream().noneMatch(isSameAs(inContext.getFirst()))) {
      return Contradicted.of(inContext.getFirst(), innermost);
    }
    Optional<Definition> heading = parseHeading(hunk.heading());
    if (heading.isEmpty()) {
      return new Unknown();
    }
    Predicate<Definition> isHeading = isSameAs(heading.get());
    if (enclosing.stream().anyMatch(isHeading)
        || between(innermost.index(), start).stream().anyMatch(isHeading)) {
      return new Confirmed();
    }
    boolean isInSource = definitions.stream().anyMatch(isHeading);
    Optional<Definition> enclosingClass =
        enclosing.stream().filter(definition -> definition.kind() == Kind.CLASS).findFirst();
    if (heading.get().kind() == Kind.CLASS && isInSource && enclosingClass.isPresent()) {
      // The hunk's heading is a class. Check that the match is in that class, because another class
      // may have a method of the same name.
      Definition actual = enclosingClass.get();
      return actual.index() >= start || between(actual.index(), start).stream().anyMatch(isHeading)
          ? new Unknown()
          : Contradicted.of(heading.get(), actual);
    }
    boolean hasMoved = start != hunk.oldStart() - 1;
    if (!inContext.isEmpty()
        || (innermost.kind() == Kind.CLASS && heading.get().kind() == Kind.FUNCTION)
        || (!hasMoved && !isInSource)
        || isHeadingOfDriver(isHeading, start, hasMoved)) {
      return new Unknown();
    }
    return Contradicted.of(
        heading.get(),
        heading.get().kind() == Kind.CLASS ? enclosingClass.orElse(innermost) : innermost);
  }

  private Optional<Definition> parseHeading(String heading) {
    // A truncated heading may lack the end of the name, or the `(` that marks a function. So first
    // look for a definition in the file that starts with the heading.
    return definitions.stream()
        .filter(_ -> heading.length() >= MIN_CUT_HEADING_CHARS)
        .filter(definition -> definition.text().startsWith(heading))
        .findFirst()
        .map(definition -> new Definition(definition.kind(), definition.name(), heading, -1))
        .or(() -> language.parse(heading, -1));
  }

  /// Returns a test for definitions with the name of `expected`. If the file lacks that name,
  /// underscores are ignored, so that `parse` still matches after a rename to `_parse`.
  private Predicate<Definition> isSameAs(Definition expected) {
    boolean exists = definitions.stream().anyMatch(other -> other.name().equals(expected.name()));
    return other ->
        other.name().equals(expected.name())
            || (expected.text().length() >= MIN_CUT_HEADING_CHARS
                && other.text().startsWith(expected.text()))
            || (!exists && other.name().replace("_", "").equals(expected.name().replace("_", "")));
  }

  /// Returns true if a git diff driver could have written the heading for a hunk at `start`. That
  /// is so if the heading is the last definition before the hunk that drivers recognize. For a hunk
  /// that has moved, the definition must also be indented, because git's default never picks an
  /// indented line.
  private boolean isHeadingOfDriver(Predicate<Definition> isHeading, int start, boolean hasMoved) {
    return between(-1, start).reversed().stream()
        .filter(definition -> !UNKNOWN_TO_DRIVERS_PATTERN.matcher(definition.text()).lookingAt())
        .limit(1)
        .filter(isHeading)
        .anyMatch(definition ->
            !hasMoved || !lines.get(definition.index()).startsWith(definition.text()));
  }

  private List<Definition> between(int afterIndex, int beforeIndex) {
    return definitions.stream()
        .filter(definition -> definition.index() > afterIndex && definition.index() < beforeIndex)
        .toList();
  }
}
