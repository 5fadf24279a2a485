package org.asaman.check.rules;

import java.util.regex.Pattern;
import org.asaman.check.compare.filetree.FileContentClassifier;
import org.asaman.formats.archive.ArchiveMemberPaths;

/// Accepts a text file that differs only in line endings (CRLF or LF), unless the line endings
/// could change the file's behavior.
final class AllowLineEndingChangeRule implements HarmlessDifferenceRule {
  /// Matches the file types, such as `.py` and `.json`, whose meaning is the same with CRLF and LF
  /// line endings.
  private static final Pattern CRLF_TOLERANT_FILE_PATTERN =
      Pattern.compile(
          "(?is).*\\.(py[iwx]?|px[di]|[ch](pp|xx)?|cc|rs|f|f90|java|go|[cm]?js|[jt]sx?|map|s?css|html?|xml|svg|md|rst|txt|json|toml|ya?ml|cfg|ini|pot?|csv|tex|ipynb|bat|ps1|j2|jinja2?)");

  private static final Pattern SHELL_SCRIPT_PATTERN =
      Pattern.compile("(?s).*\\.(ba|z|k|c|tc|fi|da)?sh");
  private static final Pattern CONTINUATION_OR_HEREDOC_PATTERN = Pattern.compile("\\\\\r?\n|<<");

  static boolean isLineEndingInsensitive(String path) {
    // Unlike a shell, the parsers of these files treat CRLF and LF alike even after a
    // line-continuation backslash.
    return CRLF_TOLERANT_FILE_PATTERN.matcher(path).matches();
  }

  @Override
  public boolean isHarmless(PublishedAndExpectedFileTrees trees, String path) {
    if (!trees.published.hasSameLines(trees.expected, path)) {
      return false;
    }
    String firstLine =
        FileContentClassifier.decodeLatin1(trees.published.readFirstBytes(path, 100))
            .lines()
            .findFirst()
            .orElse("");
    boolean isShellScript =
        SHELL_SCRIPT_PATTERN.matcher(path).matches() || firstLine.matches("#!.*sh\\b.*");
    if (trees.published.hasSameFile(trees.expected, path)
        || (!isShellScript && isLineEndingInsensitive(path))) {
      return true;
    }
    // Git on Windows converts every line of a file to CRLF. This is harmless even for a script, if
    // the script is neither installed nor run by the build.
    if (!trees.isInstalled(path)
        && !trees.prediction().isIncomplete()
        && !trees.prediction().nativeBinaries().mayHaveBinaries()
        && !trees.buildScripts().mentionsInCodeOrDocs(ArchiveMemberPaths.fileName(path))
        && trees.publishedTextMatches(path, text -> !text.replace("\r\n", "").contains("\n"))) {
      return true;
    }
    boolean isWindowsWheel =
        trees
            .wheelName
            .filter(wheelName ->
                wheelName.tags().stream().allMatch(tag -> tag.platform().startsWith("win")))
            .isPresent();
    // CRLF changes how a shell script runs: a backslash no longer continues a line, and `exit`
    // followed by CR is an unknown command.
    boolean mustUseLf = isShellScript && trees.isInstalled(path) && !isWindowsWheel;
    return trees.publishedTextMatches(
        path,
        text ->
            !CONTINUATION_OR_HEREDOC_PATTERN.matcher(text).find()
                && !(mustUseLf && text.contains("\r")));
  }
}
