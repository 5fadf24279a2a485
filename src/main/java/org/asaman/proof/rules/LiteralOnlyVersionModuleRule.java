package org.asaman.proof.rules;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.asaman.formats.python.PythonAstNode;
import org.asaman.formats.python.PythonParser;
import org.asaman.formats.requirements.Version;
import org.asaman.proof.model.FileExecutionRisk;
import org.asaman.proof.project.PredictedWheelContents;
import org.asaman.proof.tree.ArchiveMemberPaths;

/// A module that only assigns literals and states the wheel's version, where the project expects
/// one.
final class LiteralOnlyVersionModuleRule implements HarmlessDifferenceRule {
  private static final int MOST_BYTES = 8192;

  /// These say which build this is. Any other name may be a switch.
  private static final Pattern DESCRIBES =
      Pattern.compile(
          "(?i)_*((full|short|base|raw|git|scm|vcs|build|release)_)?(version(_(str|string|tuple|info|full|major|minor|micro|patch))?|revision|commit(_(id|hash))?|release|branch|date|major|minor|micro|patch)_*|_*(git|build)_(hash|sha|tag|time|timestamp|describe)_*|is_released?|__all__");

  private static final Pattern READ_BY_PYTHON =
      Pattern.compile("__(path|builtins|class|loader|spec|package|name|file|getattr|dir|cached)__");
  private static final Pattern PLAIN = Pattern.compile("[\\w .,:+/@=~!-]{0,200}");

  @Override
  public boolean explains(PublishedAndExpectedFileTrees sides, String path) {
    Optional<Map<String, PythonAstNode>> found =
        Optional.of(path)
            .filter(_ ->
                path.endsWith(".py")
                    && !FileExecutionRisk.runsAtStart(ArchiveMemberPaths.name(path)))
            .flatMap(_ -> sides.found.content(path, MOST_BYTES))
            .flatMap(LiteralOnlyVersionModuleRule::script)
            .flatMap(LiteralOnlyVersionModuleRule::literals)
            .filter(names -> statesVersion(names, sides.release().version()));
    if (found.isEmpty()
        || GeneratedVersionFileRule.hasFreeText(sides, path)
        || sides.shadows(path)) {
      return false;
    }
    return sides.expected.has(path)
        ? mayReplace(sides, path, found.get())
        : mayAdd(sides, path, found.get());
  }

  private static boolean mayAdd(
      PublishedAndExpectedFileTrees sides, String path, Map<String, PythonAstNode> found) {
    PredictedWheelContents plan = sides.project().plan();
    boolean named = GeneratedVersionFileRule.isNamed(sides, path);
    if (sides.link == FileTreeComparisonKind.SOURCE) {
      // The build may read it.
      return named && found.keySet().stream().allMatch(DESCRIBES.asMatchPredicate());
    }
    if (!sides.isOwn(path) || !(named || (plan.isOpen() && !path.endsWith("/__init__.py")))) {
      return false;
    }
    Set<String> taken = sides.imports.get().takenFrom(path);
    // An optional import of anything else may be one of local settings.
    boolean imported =
        !taken.isEmpty()
            && (!taken.contains("")
                || found.keySet().stream().allMatch(DESCRIBES.asMatchPredicate()))
            && taken.stream()
                .allMatch(name -> name.matches("\\*?") || DESCRIBES.matcher(name).matches());
    return (named || imported || sides.project().code().names(ArchiveMemberPaths.name(path)))
        && (!taken.contains("*") || found.keySet().stream().allMatch(DESCRIBES.asMatchPredicate()));
  }

  /// Only what describes the build may change, and no name that another module uses may go.
  private static boolean mayReplace(
      PublishedAndExpectedFileTrees sides, String path, Map<String, PythonAstNode> found) {
    Optional<PythonAstNode> old =
        sides.expected.content(path).flatMap(LiteralOnlyVersionModuleRule::script);
    if (old.isEmpty()
        || !(GeneratedVersionFileRule.isNamed(sides, path) || sides.project().plan().isOpen())) {
      return false;
    }
    Optional<Map<String, PythonAstNode>> before = literals(old.get());
    if (before.isPresent()) {
      return before.get().keySet().stream().anyMatch(LiteralOnlyVersionModuleRule::isVersionName)
          && found.keySet().containsAll(before.get().keySet())
          && found.keySet().stream()
              .allMatch(name ->
                  DESCRIBES.matcher(name).matches()
                      || Objects.equals(found.get(name), before.get().get(name)));
    }
    // The build pins a module that works out the version each time.
    return sides.link != FileTreeComparisonKind.SOURCE
        && ArchiveMemberPaths.name(path).contains("version")
        && sides.project().plan().isOpen()
        && sides.project().code().names(ArchiveMemberPaths.name(path))
        && found.keySet().stream().allMatch(DESCRIBES.asMatchPredicate())
        && old.get().children().stream()
            .noneMatch(statement -> statement.kind() == PythonAstNode.Kind.CALL)
        && sides.imports.get().takenFrom(path).stream()
            .filter(name -> !found.containsKey(name))
            .noneMatch(bound(old.get())::contains);
  }

  /// The names that a module sets, and `*`.
  private static Set<String> bound(PythonAstNode script) {
    Set<String> names = new HashSet<>(Set.of("*"));
    for (PythonAstNode node : script.walk()) {
      switch (node.kind()) {
        case ASSIGN ->
            node.children()
                .subList(0, node.children().size() - 1)
                .forEach(target -> target.walk().forEach(part -> names.add(part.text())));
        case IMPORT, FUNCTION, CLASS -> names.add(node.text());
        default -> {}
      }
    }
    names.remove("");
    return names;
  }

  private static Optional<PythonAstNode> script(byte[] content) {
    return PythonParser.parse(new String(content, UTF_8));
  }

  private static boolean isVersionName(String name) {
    return name.matches("(?i)_*(full_)?version(_str(ing)?)?_*");
  }

  private static boolean statesVersion(Map<String, PythonAstNode> names, Version version) {
    List<Optional<Version>> stated =
        names.entrySet().stream()
            .filter(entry ->
                isVersionName(entry.getKey())
                    && entry.getValue().kind() == PythonAstNode.Kind.STRING)
            .map(entry -> Version.tryParse(entry.getValue().text()))
            .distinct()
            .toList();
    return stated.equals(List.of(Optional.of(version)))
        && names.values().stream()
            .flatMap(value -> value.walk().stream())
            .allMatch(node -> PLAIN.matcher(node.text()).matches());
  }

  /// The value of each name; empty if the module does anything else.
  private static Optional<Map<String, PythonAstNode>> literals(PythonAstNode script) {
    Map<String, PythonAstNode> names = new HashMap<>();
    for (PythonAstNode statement : script.children()) {
      if (statement.kind() == PythonAstNode.Kind.STRING) {
        continue;
      }
      if (statement.kind() == PythonAstNode.Kind.IMPORT
          && statement
              .child(0)
              .text()
              .matches("__future__\\.annotations|typing\\.(Final|Tuple|Optional|Union)")
          && statement.child(0).text().endsWith("." + statement.text())
          && !names.containsKey(statement.text())) {
        continue;
      }
      if (statement.kind() != PythonAstNode.Kind.ASSIGN || !statement.text().isEmpty()) {
        return Optional.empty();
      }
      PythonAstNode last = statement.children().getLast();
      PythonAstNode value =
          last.kind() == PythonAstNode.Kind.NAME ? names.getOrDefault(last.text(), last) : last;
      for (PythonAstNode target :
          statement.children().subList(0, statement.children().size() - 1)) {
        // Python evaluates an annotation too.
        PythonAstNode name =
            target.kind() == PythonAstNode.Kind.BLOCK
                    && target.child(1).walk().stream()
                        .allMatch(LiteralOnlyVersionModuleRule::isOfType)
                ? target.child(0)
                : target;
        if (name.kind() != PythonAstNode.Kind.NAME
            || !name.text().matches("\\w+")
            || READ_BY_PYTHON.matcher(name.text()).matches()
            || !value.walk().stream().allMatch(LiteralOnlyVersionModuleRule::isLiteral)) {
          return Optional.empty();
        }
        names.put(name.text(), value);
      }
    }
    return Optional.of(names);
  }

  private static boolean isOfType(PythonAstNode node) {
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
