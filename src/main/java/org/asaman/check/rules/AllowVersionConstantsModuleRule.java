package org.asaman.check.rules;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.python.PythonAstNode;
import org.asaman.formats.python.PythonParser;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.wheel.FileKind;

/// Accepts a version module that the project's build generates, if the module only defines
/// constants such as `__version__ = "1.2"`.
final class AllowVersionConstantsModuleRule implements HarmlessDifferenceRule {
  static final String NAME = "version-module";

  private static final int MAX_FILE_BYTES = 8192;

  /// Matches variable names that only describe a build, such as `__version__` or `git_hash`. Any
  /// other variable could be a flag that changes the package's behavior.
  static final Pattern BUILD_INFO_VARIABLE_PATTERN =
      Pattern.compile(
          "(?i)_*((full|short|base|raw|git|scm|vcs|build|release)_)?(version(_(str|string|tuple|info|full|major|minor|micro|patch))?|revision|commit(_(id|hash))?|release|branch|date|major|minor|micro|patch)_*|_*(git|build)_(hash|sha|tag|time|timestamp|describe)_*|is_released?|__all__");

  private static final Pattern SPECIAL_MODULE_ATTRIBUTE_PATTERN =
      Pattern.compile("__(path|builtins|class|loader|spec|package|name|file|getattr|dir|cached)__");
  private static final Pattern SAFE_LITERAL_PATTERN = Pattern.compile("[\\w .,:+/@=~!-]{0,200}");

  @Override
  public boolean isHarmless(PublishedAndExpectedFileTrees trees, String path) {
    if (!path.endsWith(".py") || FileKind.runsAtPythonStartup(ArchiveMemberPaths.fileName(path))) {
      return false;
    }
    Optional<Map<String, PythonAstNode>> publishedVariables =
        trees
            .published
            .readBytes(path, MAX_FILE_BYTES)
            .flatMap(AllowVersionConstantsModuleRule::parseModule)
            .flatMap(AllowVersionConstantsModuleRule::parseLiteralAssignments)
            .filter(variables -> declaresVersion(variables, trees.release().version()));
    if (publishedVariables.isEmpty()
        || AllowGeneratedVersionFileRule.hasCodeInNewComments(trees, path)
        || trees.shadowsModuleOrPackage(path)) {
      return false;
    }
    return trees.expected.hasFile(path)
        ? isAllowedReplacement(trees, path, publishedVariables.get())
        : isAllowedNewModule(trees, path, publishedVariables.get());
  }

  private static boolean isAllowedNewModule(
      PublishedAndExpectedFileTrees trees,
      String path,
      Map<String, PythonAstNode> publishedVariables) {
    boolean isConfiguredVersionFile =
        AllowGeneratedVersionFileRule.isConfiguredVersionFile(trees, path);
    if (trees.isSdist()) {
      // The build may read a module that was added to the sdist, so allow only variables such as
      // the version or commit hash.
      return isConfiguredVersionFile && hasOnlyBuildInfo(publishedVariables);
    }
    if (!trees.isInProjectPackage(path)
        || !(isConfiguredVersionFile
            || (trees.prediction().isIncomplete() && !path.endsWith("/__init__.py")))) {
      return false;
    }
    Set<String> importedNames = trees.expectedImports.get().findNamesImportedFrom(path);
    // An import justifies the new module only if it asks for build information, such as the
    // version. Any other import could be an optional hook for local settings.
    boolean isImportedOnlyForBuildInfo =
        trees.expectedImports.get().isImportedByAnotherFile(path)
            && (!importedNames.contains("") || hasOnlyBuildInfo(publishedVariables))
            && importedNames.stream()
                .allMatch(name ->
                    name.matches("\\*?") || BUILD_INFO_VARIABLE_PATTERN.matcher(name).matches());
    return (isConfiguredVersionFile
            || isImportedOnlyForBuildInfo
            || trees.buildScripts().referencesPathSegment(ArchiveMemberPaths.fileName(path)))
        && (!importedNames.contains("*") || hasOnlyBuildInfo(publishedVariables));
  }

  /// Returns true if the published copy of a module such as `_version.py` can safely replace the
  /// original. Only build information, such as the version or commit hash, may change. No name that
  /// another module imports may be removed.
  private static boolean isAllowedReplacement(
      PublishedAndExpectedFileTrees trees,
      String path,
      Map<String, PythonAstNode> publishedVariables) {
    Optional<PythonAstNode> expectedModule =
        trees.expected.readBytes(path).flatMap(AllowVersionConstantsModuleRule::parseModule);
    if (expectedModule.isEmpty()
        || !(AllowGeneratedVersionFileRule.isConfiguredVersionFile(trees, path)
            || trees.prediction().isIncomplete())) {
      return false;
    }
    Optional<Map<String, PythonAstNode>> expectedVariables =
        parseLiteralAssignments(expectedModule.get());
    if (expectedVariables.isPresent()) {
      return expectedVariables.get().keySet().stream()
              .anyMatch(AllowVersionConstantsModuleRule::isVersionName)
          && publishedVariables.keySet().containsAll(expectedVariables.get().keySet())
          && publishedVariables.keySet().stream()
              .allMatch(name ->
                  BUILD_INFO_VARIABLE_PATTERN.matcher(name).matches()
                      || Objects.equals(
                          publishedVariables.get(name), expectedVariables.get().get(name)));
    }
    // The source module computes the version at run time. A build script may replace such a module
    // with constants.
    return !trees.isSdist()
        && ArchiveMemberPaths.fileName(path).contains("version")
        && trees.prediction().isIncomplete()
        && trees.buildScripts().referencesPathSegment(ArchiveMemberPaths.fileName(path))
        && hasOnlyBuildInfo(publishedVariables)
        && expectedModule.get().children().stream()
            .noneMatch(statement -> statement.kind() == PythonAstNode.Kind.CALL)
        && trees.expectedImports.get().findNamesImportedFrom(path).stream()
            .filter(name -> !publishedVariables.containsKey(name))
            .noneMatch(collectImportableNames(expectedModule.get())::contains);
  }

  /// Returns every name that can follow `from module import`, including `*`.
  private static Set<String> collectImportableNames(PythonAstNode module) {
    Set<String> boundNames = new HashSet<>(Set.of("*"));
    for (PythonAstNode node : module.walk()) {
      switch (node.kind()) {
        case ASSIGN ->
            node.children()
                .subList(0, node.children().size() - 1)
                .forEach(target -> target.walk().forEach(part -> boundNames.add(part.text())));
        case IMPORT, FUNCTION, CLASS -> boundNames.add(node.text());
        default -> {}
      }
    }
    boundNames.remove("");
    return boundNames;
  }

  private static Optional<PythonAstNode> parseModule(byte[] content) {
    return PythonParser.parse(new String(content, UTF_8));
  }

  private static boolean hasOnlyBuildInfo(Map<String, PythonAstNode> variables) {
    return variables.keySet().stream().allMatch(BUILD_INFO_VARIABLE_PATTERN.asMatchPredicate());
  }

  private static boolean isVersionName(String name) {
    return name.matches("(?i)_*(full_)?version(_str(ing)?)?_*");
  }

  private static boolean declaresVersion(Map<String, PythonAstNode> variables, Version version) {
    List<Optional<Version>> declaredVersions =
        variables.entrySet().stream()
            .filter(entry ->
                isVersionName(entry.getKey())
                    && entry.getValue().kind() == PythonAstNode.Kind.STRING)
            .map(entry -> Version.tryParse(entry.getValue().text()))
            .distinct()
            .toList();
    return declaredVersions.equals(List.of(Optional.of(version)))
        && variables.values().stream()
            .flatMap(value -> value.walk().stream())
            .allMatch(node -> SAFE_LITERAL_PATTERN.matcher(node.text()).matches());
  }

  /// Returns the literal assigned to each variable. Returns empty if the module contains anything
  /// other than literal assignments, docstrings and imports for type annotations.
  private static Optional<Map<String, PythonAstNode>> parseLiteralAssignments(
      PythonAstNode module) {
    Map<String, PythonAstNode> variables = new HashMap<>();
    for (PythonAstNode statement : module.children()) {
      if (statement.kind() == PythonAstNode.Kind.STRING
          || (isImportForAnnotations(statement) && !variables.containsKey(statement.text()))) {
        continue;
      }
      if (!statement.is(PythonAstNode.Kind.ASSIGN, "")) {
        return Optional.empty();
      }
      PythonAstNode rightHandSide = statement.children().getLast();
      PythonAstNode value =
          rightHandSide.kind() == PythonAstNode.Kind.NAME
              ? variables.getOrDefault(rightHandSide.text(), rightHandSide)
              : rightHandSide;
      for (PythonAstNode target :
          statement.children().subList(0, statement.children().size() - 1)) {
        // Python evaluates type annotations, so an annotation could run code and must be checked
        // too.
        PythonAstNode nameNode =
            target.kind() == PythonAstNode.Kind.BLOCK
                    && target.child(1).walk().stream()
                        .allMatch(AllowVersionConstantsModuleRule::isSafeAnnotationNode)
                ? target.child(0)
                : target;
        if (nameNode.kind() != PythonAstNode.Kind.NAME
            || !nameNode.text().matches("\\w+")
            || SPECIAL_MODULE_ATTRIBUTE_PATTERN.matcher(nameNode.text()).matches()
            || !value.walk().stream().allMatch(AllowVersionConstantsModuleRule::isLiteral)) {
          return Optional.empty();
        }
        variables.put(nameNode.text(), value);
      }
    }
    return Optional.of(variables);
  }

  private static boolean isImportForAnnotations(PythonAstNode statement) {
    String name = statement.kind() == PythonAstNode.Kind.IMPORT ? statement.child(0).text() : "";
    return name.matches("__future__\\.annotations|typing\\.(Final|Tuple|Optional|Union)")
        && name.endsWith("." + statement.text());
  }

  private static boolean isSafeAnnotationNode(PythonAstNode node) {
    return switch (node.kind()) {
      case SUBSCRIPT, LIST -> true;
      case OPERATOR -> node.text().equals("|");
      case NAME -> node.text().matches("str|int|bool|tuple|None|Final|Tuple|Optional|Union");
      default -> false;
    };
  }

  private static boolean isLiteral(PythonAstNode node) {
    return switch (node.kind()) {
      case STRING, LIST, DICT, PAIR -> true;
      case NUMBER -> node.text().matches("\\d+(\\.\\d+)?");
      case NAME -> node.text().matches("True|False|None");
      default -> false;
    };
  }
}
