package org.asaman.proof.rules;

import java.util.regex.Pattern;
import org.asaman.proof.tree.ArchiveMemberPaths;
import org.asaman.proof.tree.FileContentClassifier;

/// A text with CRLF for LF, or the reverse, where that changes nothing.
final class LineEndingDifferenceRule implements HarmlessDifferenceRule {
  /// The readers of these take both line ends alike, also after a backslash.
  private static final Pattern INDIFFERENT =
      Pattern.compile(
          "(?is).*\\.(py[iwx]?|px[di]|[ch](pp|xx)?|cc|rs|f|f90|java|go|[cm]?js|[jt]sx?|map|s?css|html?|xml|svg|md|rst|txt|json|toml|ya?ml|cfg|ini|pot?|csv|tex|ipynb|bat|ps1|j2|jinja2?)");

  private static final Pattern SHELL = Pattern.compile("(?s).*\\.(ba|z|k|c|tc|fi|da)?sh");
  private static final Pattern CONTINUED = Pattern.compile("\\\\\r?\n|<<");

  static boolean isIndifferent(String path) {
    return INDIFFERENT.matcher(path).matches();
  }

  @Override
  public boolean explains(PublishedAndExpectedFileTrees sides, String path) {
    if (!sides.found.has(path)
        || !sides.expected.has(path)
        || !sides.found.fingerprint(path).sameLines(sides.expected.fingerprint(path))) {
      return false;
    }
    String first =
        FileContentClassifier.text(sides.found.head(path, 100)).lines().findFirst().orElse("");
    boolean shell = SHELL.matcher(path).matches() || first.matches("#!.*sh\\b.*");
    if (sides.found.fingerprint(path).equals(sides.expected.fingerprint(path))
        || (!shell && isIndifferent(path))) {
      return true;
    }
    // Git on Windows converts whole files, also the scripts that no build or user runs.
    if (!sides.isInstalled(path)
        && !sides.project().plan().isOpen()
        && !sides.project().plan().compiled().anything()
        && !sides.project().code().mayUse(ArchiveMemberPaths.name(path))
        && sides.foundIs(
            path,
            content -> !FileContentClassifier.text(content).replace("\r\n", "").contains("\n"))) {
      return true;
    }
    // In a shell, a backslash continues a line only before LF, and `exit` with a CR is no command.
    boolean windows =
        sides
            .wheel
            .filter(name -> name.tags().stream().allMatch(tag -> tag.platform().startsWith("win")))
            .isPresent();
    return sides.foundIs(
        path,
        content -> {
          String text = FileContentClassifier.text(content);
          return !CONTINUED.matcher(text).find()
              && !(shell && text.contains("\r") && sides.isInstalled(path) && !windows);
        });
  }
}
