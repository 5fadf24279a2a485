package org.asaman.proof.rules;

import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.formats.python.PythonToken;
import org.asaman.formats.python.PythonTokenizer;
import org.asaman.proof.model.FileExecutionRisk;
import org.asaman.proof.tree.ArchiveMemberPaths;
import org.asaman.proof.tree.FileContentClassifier;
import org.asaman.proof.tree.FileTree;

/// A file that the build fills in from a template of the source, such as `__config__.py.in`. No
/// value may leave its place: a literal in Python, and a single word in data.
final class TemplateGeneratedFileRule implements HarmlessDifferenceRule {
  private static final int MOST_BYTES = 256 << 10;
  private static final int MOST_CANDIDATES = 5;
  private static final Pattern PLACEHOLDER = Pattern.compile("@\\w+@|\\$\\{\\w+}");
  private static final Pattern WORD = Pattern.compile("(?:[\\w.+/\\\\-]|\\$\\{\\w+}){0,200}");
  private static final Pattern LINE = Pattern.compile("\\P{Cc}*");

  /// With one of these, a string can be a program or name one.
  private static final Set<String> RUNS_STRINGS =
      Set.of(
          "exec",
          "eval",
          "__import__",
          "importlib",
          "runpy",
          "subprocess",
          "system",
          "popen",
          "ctypes",
          "pickle",
          "__path__");

  @Override
  public boolean explains(PublishedAndExpectedFileTrees sides, String path) {
    return source(sides, path).isPresent();
  }

  @Override
  public Optional<String> source(PublishedAndExpectedFileTrees sides, String path) {
    boolean python = path.endsWith(".py");
    String name = ArchiveMemberPaths.name(path) + ".in";
    List<String> templates = sides.sourcesByName.get().getOrDefault(name, List.of());
    if (templates.isEmpty()
        || !sides.found.has(path)
        || !(python
            ? !FileExecutionRisk.runsAtStart(path)
            : FileExecutionRisk.of(path) == FileExecutionRisk.DATA)
        || !(sides.project().plan().isOpen() || sides.project().code().names(name))
        || sides.source(path).isPresent()
        || !sides.isOwn(path)
        || sides.shadows(path)) {
      return Optional.empty();
    }
    // The template of a module is beside it, or outside all packages.
    return Stream.concat(
            sides.source(path + ".in").stream(),
            templates.stream()
                .limit(MOST_CANDIDATES)
                .filter(template ->
                    CopiedSourceFileRule.mayBeInput(template)
                        && !(python && sides.project().plan().isInPackage(template))))
        .filter(template ->
            text(sides.project().files(), template)
                .flatMap(pattern ->
                    text(sides.found, path)
                        .filter(
                            text -> python ? isPython(pattern, text) : fits(pattern, text, WORD)))
                .isPresent())
        .findFirst();
  }

  private static Optional<String> text(FileTree tree, String path) {
    return tree.content(path, MOST_BYTES).map(FileContentClassifier::withLf);
  }

  private static boolean isPython(String template, String text) {
    if (!fits(template, text, LINE)) {
      return false;
    }
    try {
      List<PythonToken> expected = PythonTokenizer.tokenize(template);
      Iterator<PythonToken> found = PythonTokenizer.tokenize(text).iterator();
      int at = 0;
      while (at < expected.size() && found.hasNext()) {
        PythonToken token = expected.get(at);
        boolean bare = token.is("@") && at + 2 < expected.size() && expected.get(at + 2).is("@");
        if (!(bare ? isLiteral(found.next()) : isSame(token, found.next()))) {
          return false;
        }
        at += bare ? 3 : 1;
      }
      return at == expected.size();
    } catch (IllegalArgumentException _) {
      return false;
    }
  }

  private static boolean isLiteral(PythonToken token) {
    return token.kind() == PythonToken.Kind.STRING
        || (token.kind() == PythonToken.Kind.NUMBER && token.text().matches("\\d+(\\.\\d+)?"))
        || Stream.of("True", "False", "None").anyMatch(token::is);
  }

  private static boolean isSame(PythonToken expected, PythonToken found) {
    return expected.kind() == PythonToken.Kind.STRING
        ? found.kind() == PythonToken.Kind.STRING
            && fits(expected.text(), found.text(), Pattern.compile("(?s).*"))
        : expected.equals(found) && !RUNS_STRINGS.contains(expected.text());
  }

  /// Whether a text is the template with such a value for each placeholder. Each value ends where
  /// the template's next text first comes.
  private static boolean fits(String template, String text, Pattern value) {
    String[] fixed = PLACEHOLDER.split(template, -1);
    int at = fixed[0].length();
    if (!text.startsWith(fixed[0])) {
      return false;
    }
    for (int i = 1; i < fixed.length; i++) {
      int end =
          i == fixed.length - 1 ? text.length() - fixed[i].length() : text.indexOf(fixed[i], at);
      if (end < at
          || !text.startsWith(fixed[i], end)
          || !value.matcher(text).region(at, end).matches()) {
        return false;
      }
      at = end + fixed[i].length();
    }
    return at == text.length();
  }
}
