package org.asaman.engine.build.patch;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.asaman.engine.host.concurrent.Lazy;
import org.asaman.engine.source.patch.AuxiliaryFiles;

/// Recognizes the code of a patched file inside another file, such as a bundle or a vendored copy.
final class CopyMatcher {
  /// Shorter code occurs in unrelated files too, unless it defines a function.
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

  /// Which version of the patched file another file holds, from best to worst.
  enum Version {
    PATCHED,
    UNKNOWN,
    OLD
  }

  /// A file's text, prepared for matching.
  ///
  /// @param code the tokens, each between spaces. Imports are left out, as vendoring rewrites them
  /// @param namePairs the adjacent names that survive minification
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

  /// Returns empty if `other` does not seem to be made from the patched file.
  Optional<Version> match(Content other) {
    if (BOILERPLATE_PATTERN.matcher(oldContent.code()).matches()) {
      // In a module that has only imports, the imports are the code. A relative one means something
      // else in another directory.
      return Optional.of(Version.OLD)
          .filter(_ ->
              other.text().equals(oldContent.text())
                  && oldContent
                      .text()
                      .lines()
                      .anyMatch(line -> line.matches("(import|from) +\\w.*")));
    }
    // The old code can be a part of the new code, as when a patch only appends lines.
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

  /// Two thirds of the pairs suffice, because a minifier also reorders and drops code.
  private boolean isMinifiedInto(Content other) {
    Set<List<String>> pairs = oldContent.namePairs().get();
    return definesFunction
        && other.isMinified()
        && pairs.size() >= MIN_NAME_PAIRS
        && 3 * pairs.stream().filter(other.namePairs().get()::contains).count()
            >= 2L * pairs.size();
  }
}
