package org.asaman.build.steps.patch;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.asaman.host.concurrent.Lazy;
import org.asaman.host.sdist.AuxiliaryFiles;

/// Recognizes the code of a patched file inside another file, such as a bundle or a vendored copy.
final class CopyMatcher {
  /// The minimum length at which code is assumed to be unique to its file. Shorter code is
  /// distinctive only if it defines a function.
  private static final int MIN_DISTINCTIVE_LENGTH = 300;

  private static final int MIN_MINIFIED_LINE_LENGTH = 200;
  private static final int MIN_NAME_PAIRS = 8;

  private static final Pattern FUNCTION_PATTERN = Pattern.compile("\\bdef \\w+\\(|\\)\\s*(=>|\\{)");
  private static final Pattern IMPORT_PATTERN = Pattern.compile(" *(import|from) ");

  /// Matches content that is too common to identify a file, such as `{}` or `__version__ = "1.0"`.
  private static final Pattern BOILERPLATE_PATTERN =
      Pattern.compile("( __\\w+__  = [\\W\\d]*|\\W*)");

  /// Matches what a JavaScript minifier cannot rename: a property, or the first word of a string.
  private static final Pattern STABLE_NAME_PATTERN = Pattern.compile("(?<=[.\"'])[A-Za-z_]\\w{2,}");

  /// The version of the code that a copy contains, ordered from best to worst.
  enum Version {
    PATCHED,
    UNKNOWN,
    OLD
  }

  /// A file's text, prepared for matching.
  ///
  /// @param code the file's tokens, separated by spaces. Python imports are left out, because
  ///   vendoring rewrites them
  /// @param namePairs the pairs of consecutive names that a minifier cannot rename
  record Content(
      String text, String code, boolean isMinified, Supplier<Set<List<String>>> namePairs) {
    static Content of(String path, String text) {
      List<String> lines = CodeLines.of(path, text);
      String code =
          lines.stream()
              .filter(line ->
                  !AuxiliaryFiles.isPython(path) || !IMPORT_PATTERN.matcher(line).lookingAt())
              .collect(Collectors.joining("\n"));
      return new Content(
          text,
          CodeLines.tokenize(code.replace('\'', '"').replace(';', ' '))
              .map(token -> " " + token + " ")
              .collect(Collectors.joining()),
          code.length() > lines.size() * (long) MIN_MINIFIED_LINE_LENGTH,
          new Lazy<>(() ->
              CodeLines.adjacentPairs(
                  STABLE_NAME_PATTERN.matcher(code).results().map(MatchResult::group).toList())));
    }
  }

  private final Content oldContent;
  private final Content finalContent;
  private final boolean definesFunction;

  CopyMatcher(PatchedFile file) {
    oldContent = Content.of(file.path(), file.before());
    finalContent = Content.of(file.path(), file.finalText());
    definesFunction = FUNCTION_PATTERN.matcher(file.before()).find();
  }

  /// Returns which version of the patched file `other` contains, or empty if `other` seems
  /// unrelated to that file.
  Optional<Version> match(Content other) {
    if (BOILERPLATE_PATTERN.matcher(oldContent.code()).matches()) {
      // The file has no distinctive code besides its imports. Treat an identical file as a copy
      // only if it has an absolute import, because a relative import refers to other modules in
      // another directory.
      boolean isCopy =
          other.text().equals(oldContent.text())
              && other.text().lines().anyMatch(line -> line.matches("(import|from) +\\w.*"));
      return isCopy ? Optional.of(Version.OLD) : Optional.empty();
    }
    // A patched copy can contain the old code too, as when the patch only appends lines. Such a
    // copy is not reported as old.
    boolean hasPatchedCode = contains(other, finalContent);
    if (other.text().equals(oldContent.text())
        || (contains(other, oldContent)
            && !(hasPatchedCode && contains(finalContent, oldContent)))) {
      return Optional.of(Version.OLD);
    }
    return hasPatchedCode
        ? Optional.of(Version.PATCHED)
        : Optional.of(Version.UNKNOWN).filter(_ -> isMinifiedInto(other));
  }

  boolean hasDistinctiveCode() {
    return isDistinctive(oldContent);
  }

  private boolean isDistinctive(Content content) {
    return definesFunction || content.code().length() >= MIN_DISTINCTIVE_LENGTH;
  }

  private boolean contains(Content whole, Content part) {
    return !part.code().isEmpty()
        && (isDistinctive(part)
            ? whole.code().contains(part.code()) || whole.text().contains(part.text())
            : whole.code().equals(part.code()));
  }

  /// Whether `other` looks like a minified form of the unpatched file. Only two thirds of the name
  /// pairs must match, because a minifier also reorders and drops code.
  private boolean isMinifiedInto(Content other) {
    Set<List<String>> pairs = oldContent.namePairs().get();
    return definesFunction
        && other.isMinified()
        && pairs.size() >= MIN_NAME_PAIRS
        && 3 * pairs.stream().filter(other.namePairs().get()::contains).count()
            >= 2L * pairs.size();
  }
}
