package org.asaman.build.source.patch;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.formats.problem.Hint;
import org.asaman.host.sdist.AuxiliaryFiles;

/// Checks the lines that [PatchParser] skipped, and rejects the patch if they describe a change.
/// That change would otherwise be dropped silently.
final class UnreadLineCheck {
  private static final Hint UNIFIED_HINT =
      Hint.of("create the patch again, with `git diff` or `diff -ruN`");
  private static final Hint NO_SUCH_CHANGE_HINT =
      Hint.of("create a patch without that change, and add other files with `sources`");

  /// A reason to reject a skipped line. `pattern` is matched from the start of the line, and may
  /// extend into the next line.
  private record Rule(Pattern pattern, String cause, Hint hint) {
    Rule(String regex, String cause, Hint hint) {
      this(Pattern.compile(regex, Pattern.UNIX_LINES), cause, hint);
    }

    boolean matches(PatchSection text, int index) {
      return pattern.matcher(text.line(index) + text.line(index + 1)).lookingAt();
    }
  }

  /// Rules for changes in a format that asaman cannot apply, such as a context diff.
  private static final List<Rule> FORMAT_RULES =
      List.of(
          new Rule(
              "\\*{15}.*\n\\*\\*\\* \\d|\\*\\*\\* .*\n--- ",
              "this is a context diff, and not a unified diff",
              UNIFIED_HINT),
          new Rule(
              "\\d+(,\\d+)?[acd](\\d+(,\\d+)?\r?\n[<>]|\r?\n)",
              "this is not a unified diff",
              UNIFIED_HINT),
          new Rule(
              "diff -{2}(cc|combined) |@@@+ -\\d",
              "this is the combined diff of a merge, which lacks most of its changes",
              Hint.of("save the changes of the merge with `git diff --binary COMMIT~ COMMIT`")),
          new Rule(
              "Property changes on: ",
              "this changes Subversion properties, which a patch cannot do",
              Hint.of("delete the property changes from the patch")),
          new Rule(
              "(Files .* and .* differ|Binary file .* has changed)\r?\n|Cannot display: file marked",
              "the patch names a changed file, but lacks its content",
              Hint.of("create the patch again, with `git diff --binary`")),
          new Rule(
              "Common subdirectories: ",
              "the patch lacks the changes in this directory",
              UNIFIED_HINT),
          new Rule(
              "File .* is an? .* while file ",
              "the patch lacks this change, which replaces a file with one of another type",
              Hint.of("create the patch again, with `git diff`")),
          new Rule(
              "Symbolic links .* differ|Submodule \\S+ (\\p{XDigit}+\\.\\.|contains )",
              "a patch cannot change a symbolic link or a git submodule",
              NO_SUCH_CHANGE_HINT));

  /// Rules that detect fragments of a damaged unified diff. [#startsChange] does not use them,
  /// because a commit message may contain similar lines.
  private static final List<Rule> DAMAGE_RULES =
      List.of(
          new Rule(
              ".*\\x00",
              "this line is not UTF-8 text",
              Hint.of("save the whole patch as plain text in UTF-8")),
          new Rule(
              "([ \t>|#]|\\xc2\\xa0)++(diff -{2}git |@@+ -\\d[-+\\d, ]* @@|\\*{15}\\s+\\W*\\*{3} \\d|\\d+[acd]\\d+\\s+[<>])",
              "this diff is indented or quoted",
              Hint.of(
                  "remove what precedes each of its lines, or delete it if it is only a quote")),
          new Rule(
              "@@ -\\d|\\+\\+\\+ \\S|index \\p{XDigit}+\\.\\.|(old|new|new file|deleted file) mode \\d|rename from .*\nrename to |GIT binary patch",
              "this part of a diff lacks the lines that name its file",
              UNIFIED_HINT),
          new Rule(
              "diff: .*: |\\* Unmerged path ",
              "the program that wrote the patch could not compare this file",
              UNIFIED_HINT));

  /// What `diff -r` writes for a new or a deleted file.
  private static final Pattern ONLY_IN_PATTERN = Pattern.compile("(?s)Only in (.+?): (.+)");

  private static final Pattern RECURSIVE_COMMAND_PATTERN =
      Pattern.compile("diff .*? ([^\\s/]+)/(\\S+) ([^\\s/]+)/\\2\\s");

  /// Matches a `diff` command line, even if the patch is truncated in the middle of the word
  /// `diff`.
  private static final Pattern COMMAND_PATTERN = Pattern.compile("diff -|(d|di|dif|diff ?)\r?\n");

  private static final Pattern LIST_ITEM_OR_RULER_PATTERN = Pattern.compile("- \\S|-{3,}\\s*$");
  private static final String MIME_BOUNDARY = "-".repeat(12);

  private final PatchSection text;
  private final BitSet readLines;
  private final List<Integer> unreadLines;

  /// @param readLines the indexes of the lines that the parser has understood
  UnreadLineCheck(PatchSection text, BitSet readLines) {
    this.text = text;
    this.readLines = readLines;
    this.unreadLines = text.indexes().filter(index -> !readLines.get(index)).boxed().toList();
  }

  /// Whether this line starts a change that is not a complete unified diff, such as `Only in ...`.
  static boolean startsChange(PatchSection text, int index) {
    return FORMAT_RULES.stream().anyMatch(rule -> rule.matches(text, index))
        || Stream.of("Binary files ", "@@ -", "+++ ").anyMatch(text.line(index)::startsWith)
        || ONLY_IN_PATTERN.matcher(text.line(index)).matches();
  }

  /// Checks the skipped lines. Returns the tests and documents that the patch mentions only in an
  /// `Only in` line of `diff -r`, without their content.
  ///
  /// @throws PatchException if a skipped line describes any other change
  List<String> run() {
    for (List<Rule> rules : List.of(FORMAT_RULES, DAMAGE_RULES)) {
      for (int index : unreadLines) {
        for (Rule rule : rules) {
          if (rule.matches(text, index)) {
            throw PatchException.atLine(index, rule.cause(), rule.hint());
          }
        }
      }
    }
    unreadLines.forEach(this::requireDiffAfterHeader);
    requireNoHunkLines();
    return findOmittedFiles();
  }

  private void requireDiffAfterHeader(int index) {
    boolean lacksDiff;
    if (text.line(index).startsWith("Index: ")) {
      int next =
          text.from(index + 1).find(i -> readLines.get(i) || text.line(i).startsWith("Index: "));
      lacksDiff = !readLines.get(next) || next == text.end();
    } else {
      lacksDiff =
          COMMAND_PATTERN.matcher(text.line(index)).lookingAt() && !readLines.get(index + 1);
    }
    if (lacksDiff) {
      throw PatchException.atLine(index, "no diff follows this header", UNIFIED_HINT);
    }
  }

  /// Throws if a skipped line after the first diff looks like part of a hunk. List items (`- item`)
  /// and rulers (`---`) are allowed in the prose between diffs.
  private void requireNoHunkLines() {
    boolean isInDescription = false;
    for (int index = text.find(readLines::get); index < text.end(); index++) {
      String line = text.line(index);
      if (readLines.get(index)) {
        isInDescription = false;
      } else if (Hunk.isChangedLine(line) || line.startsWith("@")) {
        if (!text.isSignature(index)
            && !(line.startsWith(MIME_BOUNDARY) && text.line(index - 1).isBlank())
            && !(isInDescription && LIST_ITEM_OR_RULER_PATTERN.matcher(line).lookingAt())) {
          throw PatchException.atLine(
              index,
              "this line looks like a change, but no '@@' header counts it",
              UNIFIED_HINT,
              Hint.of("if the line is only a comment, delete it"));
        }
      } else if (!line.isBlank() && !Hunk.isHunkLine(line)) {
        isInDescription = true;
      }
    }
  }

  private List<String> findOmittedFiles() {
    List<Pattern> patterns = new ArrayList<>(List.of(ONLY_IN_PATTERN));
    findTranslatedOnlyInPattern().ifPresent(patterns::add);
    List<String> paths = new ArrayList<>();
    for (int index : unreadLines) {
      patterns.stream()
          .map(pattern -> pattern.matcher(text.line(index).stripTrailing()))
          .filter(Matcher::matches)
          .findFirst()
          .map(line -> (line.group(1) + "/" + line.group(2)).replaceAll("[/\\\\]+", "/"))
          .map(name -> Hunk.decodeUtf8(name).replaceFirst("^[^/]*/", ""))
          .filter(path -> !PatchPaths.isByProduct(path))
          .ifPresent(path -> paths.add(requireAuxiliary(path, index)));
    }
    return paths;
  }

  /// Returns a pattern for `Only in` lines in another language, such as `Nur in b/demo: safe.py`.
  /// The line must name one of the two directories that the `diff` command compared.
  private Optional<Pattern> findTranslatedOnlyInPattern() {
    return unreadLines.stream()
        .map(index -> RECURSIVE_COMMAND_PATTERN.matcher(text.line(index)))
        .filter(Matcher::lookingAt)
        .findFirst()
        .map(command ->
            Pattern.compile(
                "(?s)(?:\\S+ ){0,4}((?:%s|%s)(?:/[^\\s:]*)?)(?: \\S+)?(?: |\\xc2\\xa0)?: (.+)"
                    .formatted(Pattern.quote(command.group(1)), Pattern.quote(command.group(3)))));
  }

  private static String requireAuxiliary(String path, int index) {
    // The line does not say whether the path is a file or a directory.
    if (AuxiliaryFiles.mayBeCode(path) && AuxiliaryFiles.mayBeCode(path + "/__init__.py")) {
      throw PatchException.atLine(
          index,
          "the patch lacks the content of '" + path + "', which is new or deleted",
          Hint.of("create the patch again with `diff -ruN`, which includes such files"),
          Hint.of("if that file is no part of the change, delete this line"));
    }
    return path;
  }
}
