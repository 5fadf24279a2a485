package org.asaman.check.rules;

import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.check.compare.filetree.FileContentClassifier;
import org.asaman.check.compare.filetree.FileTree;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.python.PythonToken;
import org.asaman.formats.python.PythonTokenizer;
import org.asaman.formats.wheel.FileKind;
import org.asaman.gate.facts.FileExecutionRisk;
import org.jspecify.annotations.Nullable;

/// Accepts a file that the build generates from a template, such as `__config__.py` from
/// `__config__.py.in`. Placeholders may be replaced only with simple values, so that they cannot
/// inject code.
final class AllowTemplateGeneratedFileRule implements HarmlessDifferenceRule {
  static final String NAME = "filled-template";

  private static final int MAX_FILE_BYTES = 256 << 10;
  private static final int MAX_TEMPLATE_CANDIDATES = 5;
  private static final Pattern PLACEHOLDER_PATTERN = Pattern.compile("@\\w+@|\\$\\{\\w+}");
  private static final Pattern SINGLE_WORD_PATTERN =
      Pattern.compile("(?:[\\w.+/\\\\-]|\\$\\{\\w+}){0,200}");
  private static final Pattern SINGLE_LINE_PATTERN = Pattern.compile("\\P{Cc}*");

  /// Python identifiers that can run or load code from a string. A template that uses one is
  /// rejected, because a substituted string could become code.
  private static final Set<String> CODE_EXECUTION_IDENTIFIERS =
      Set.of(
          "exec",
          "eval",
          "__import__",
          "__lazy_import__",
          "importlib",
          "runpy",
          "subprocess",
          "system",
          "popen",
          "ctypes",
          "pickle",
          "__path__");

  @Override
  public boolean isHarmless(PublishedAndExpectedFileTrees trees, String path) {
    return findSourcePath(trees, path).isPresent();
  }

  @Override
  public Optional<String> findSourcePath(PublishedAndExpectedFileTrees trees, String path) {
    boolean isPythonFile = path.endsWith(".py");
    String templateFileName = ArchiveMemberPaths.fileName(path) + ".in";
    List<String> templatePaths = trees.findSourcesByName(templateFileName);
    if (templatePaths.isEmpty()
        || !trees.published.hasFile(path)
        || !(isPythonFile
            ? !FileKind.runsAtPythonStartup(path)
            : FileExecutionRisk.of(path) == FileExecutionRisk.DATA)
        || !(trees.prediction().isIncomplete()
            || trees.buildScripts().referencesPathSegment(templateFileName))
        || trees.findSourcePath(path).isPresent()
        || !trees.isInProjectPackage(path)
        || trees.shadowsModuleOrPackage(path)) {
      return Optional.empty();
    }
    // The template for a Python module must be in the module's directory, or outside every package.
    Stream<String> otherTemplates =
        templatePaths.stream()
            .limit(MAX_TEMPLATE_CANDIDATES)
            .filter(AllowCopiedSourceFileRule::isProductionSourceFile)
            .filter(
                template -> !(isPythonFile && trees.prediction().isSourcePathInPackage(template)));
    return Stream.concat(trees.findSourcePath(path + ".in").stream(), otherTemplates)
        .filter(templatePath -> isGeneratedFrom(trees, path, templatePath))
        .findFirst();
  }

  private static boolean isGeneratedFrom(
      PublishedAndExpectedFileTrees trees, String path, String templatePath) {
    String template = readText(trees.project().files(), templatePath);
    String text = template == null ? null : readText(trees.published, path);
    if (template == null || text == null) {
      return false;
    }
    return path.endsWith(".py")
        ? matchesPythonTemplate(template, text)
        : matchesTemplate(template, text, SINGLE_WORD_PATTERN);
  }

  static @Nullable String readText(FileTree tree, String path) {
    return tree.readBytes(path, MAX_FILE_BYTES)
        .map(FileContentClassifier::decodeLatin1WithLf)
        .orElse(null);
  }

  private static boolean matchesPythonTemplate(String template, String text) {
    if (!matchesTemplate(template, text, SINGLE_LINE_PATTERN)) {
      return false;
    }
    try {
      List<PythonToken> templateTokens = PythonTokenizer.tokenize(template);
      Iterator<PythonToken> publishedTokens = PythonTokenizer.tokenize(text).iterator();
      int tokenIndex = 0;
      while (tokenIndex < templateTokens.size() && publishedTokens.hasNext()) {
        PythonToken token = templateTokens.get(tokenIndex);
        boolean isUnquotedPlaceholder =
            token.is("@")
                && tokenIndex + 2 < templateTokens.size()
                && templateTokens.get(tokenIndex + 2).is("@");
        if (!(isUnquotedPlaceholder
            ? isLiteral(publishedTokens.next())
            : matchesTemplateToken(token, publishedTokens.next()))) {
          return false;
        }
        tokenIndex += isUnquotedPlaceholder ? 3 : 1;
      }
      return tokenIndex == templateTokens.size();
    } catch (IllegalArgumentException _) {
      return false;
    }
  }

  private static boolean isLiteral(PythonToken token) {
    return token.kind() == PythonToken.Kind.STRING
        || (token.kind() == PythonToken.Kind.NUMBER && token.text().matches("\\d+(\\.\\d+)?"))
        || Stream.of("True", "False", "None").anyMatch(token::is);
  }

  private static boolean matchesTemplateToken(
      PythonToken templateToken, PythonToken publishedToken) {
    return templateToken.kind() == PythonToken.Kind.STRING
        ? publishedToken.kind() == PythonToken.Kind.STRING
            && matchesTemplate(
                templateToken.text(), publishedToken.text(), Pattern.compile("(?s).*"))
        : templateToken.equals(publishedToken)
            && !CODE_EXECUTION_IDENTIFIERS.contains(templateToken.text());
  }

  /// Returns true if `text` equals the template with each placeholder replaced by a value that
  /// matches `valuePattern`.
  private static boolean matchesTemplate(String template, String text, Pattern valuePattern) {
    return findValues(template, text)
        .filter(values -> values.values().stream().allMatch(valuePattern.asMatchPredicate()))
        .isPresent();
  }

  /// Returns the value of each placeholder, by its offset in `text`. Returns empty if `text`
  /// differs from the template elsewhere.
  static Optional<Map<Integer, String>> findValues(String template, String text) {
    String[] literalSegments = PLACEHOLDER_PATTERN.split(template, -1);
    Map<Integer, String> values = new TreeMap<>();
    int offset = literalSegments[0].length();
    if (!text.startsWith(literalSegments[0])) {
      return Optional.empty();
    }
    for (int i = 1; i < literalSegments.length; i++) {
      // Do not backtrack: a value ends at the first occurrence of the text that follows its
      // placeholder.
      int valueEnd =
          i == literalSegments.length - 1
              ? text.length() - literalSegments[i].length()
              : text.indexOf(literalSegments[i], offset);
      if (valueEnd < offset || !text.startsWith(literalSegments[i], valueEnd)) {
        return Optional.empty();
      }
      values.put(offset, text.substring(offset, valueEnd));
      offset = valueEnd + literalSegments[i].length();
    }
    return offset == text.length() ? Optional.of(values) : Optional.empty();
  }
}
