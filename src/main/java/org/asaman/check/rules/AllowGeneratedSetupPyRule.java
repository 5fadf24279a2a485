package org.asaman.check.rules;

import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.check.buildsystem.metadata.DeclaredProjectMetadata;
import org.asaman.check.buildsystem.metadata.DeclaredRequirement;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.python.PythonAstNode;
import org.asaman.formats.python.PythonAstNode.Kind;
import org.asaman.formats.python.PythonParser;
import org.asaman.formats.requirements.Version;

/// Accepts the `setup.py` that older Poetry and flit versions add to an sdist, if the script only
/// passes literals to `setup()`.
final class AllowGeneratedSetupPyRule implements HarmlessDifferenceRule {
  private static final Pattern ALLOWED_KEYWORD_PATTERN =
      Pattern.compile(
          "name|version|description|long_description|author|author_email|maintainer|maintainer_email|url|packages|package_data|package_dir|py_modules|modules|install_requires|extras_require|entry_points|python_requires");
  private static final Set<Kind> LITERAL_NODE_KINDS =
      EnumSet.of(Kind.STRING, Kind.LIST, Kind.DICT, Kind.PAIR);

  @Override
  public boolean isHarmless(PublishedAndExpectedFileTrees trees, String path) {
    // Neither backend runs this file, unless the project has a custom build script.
    if (!path.equals("setup.py")
        || !trees.isAdded(path)
        || trees.isInstalled(path)
        || trees.prediction().isIncomplete()
        || !trees.project().usesAnyBackend("poetry-core", "flit-core")) {
      return false;
    }
    String text = trees.published.readText(path);
    return PythonParser.parse(text)
        .filter(_ -> !text.replace("\r\n", "\n").contains("\r"))
        .flatMap(script -> parseSetupArguments(script.children()))
        .filter(arguments ->
            arguments.entrySet().stream()
                .allMatch(argument ->
                    isAllowedSetupArgument(trees, argument.getKey(), argument.getValue())))
        .isPresent();
  }

  /// Returns the keyword arguments of the `setup()` call. Returns empty unless the script consists
  /// of one import, simple assignments and that call.
  private static Optional<Map<String, PythonAstNode>> parseSetupArguments(
      List<PythonAstNode> statements) {
    if (statements.size() < 2
        || statements.getFirst().kind() != Kind.IMPORT
        || !(statements.getFirst().text() + " " + statements.getFirst().child(0).text())
            .matches("setup (setuptools|distutils\\.core)\\.setup")) {
      return Optional.empty();
    }
    Map<String, PythonAstNode> variables = new HashMap<>();
    for (PythonAstNode statement : statements.subList(1, statements.size() - 1)) {
      if (!statement.is(Kind.ASSIGN, "")
          || statement.children().size() != 2
          || statement.child(0).kind() != Kind.NAME
          || !statement.child(1).walk().stream()
              .allMatch(
                  node -> LITERAL_NODE_KINDS.contains(node.kind()) || node.kind() == Kind.NAME)
          || statement.child(0).text().equals("setup")
          || variables.put(statement.child(0).text(), statement.child(1)) != null) {
        return Optional.empty();
      }
    }
    PythonAstNode call = statements.getLast();
    if (call.kind() != Kind.CALL || !call.child(0).is(Kind.NAME, "setup")) {
      return Optional.empty();
    }
    UnaryOperator<PythonAstNode> resolveVariable =
        node -> node.kind() == Kind.NAME ? variables.getOrDefault(node.text(), node) : node;
    Map<String, PythonAstNode> arguments = new HashMap<>();
    for (PythonAstNode argument : call.children().subList(1, call.children().size())) {
      if (argument.kind() == Kind.KEYWORD) {
        arguments.put(argument.text(), resolveVariable.apply(argument.child(0)));
      } else if (argument.kind() == Kind.UNPACK
          && call.children().size() == 2
          && argument.child(0).kind() == Kind.NAME
          && resolveVariable.apply(argument.child(0)).kind() == Kind.DICT) {
        for (PythonAstNode pair : resolveVariable.apply(argument.child(0)).children()) {
          String keyword = pair.child(0).kind() == Kind.STRING ? pair.child(0).text() : "";
          arguments.put(keyword, resolveVariable.apply(pair.child(1)));
        }
      } else {
        return Optional.empty();
      }
    }
    return Optional.of(arguments);
  }

  /// Returns true if a `setup()` argument is a literal that agrees with the project metadata in the
  /// Git commit.
  private static boolean isAllowedSetupArgument(
      PublishedAndExpectedFileTrees trees, String keyword, PythonAstNode value) {
    if (!ALLOWED_KEYWORD_PATTERN.matcher(keyword).matches()
        || !(value.walk().stream().allMatch(node -> LITERAL_NODE_KINDS.contains(node.kind()))
            || value.is(Kind.NAME, "None"))) {
      return false;
    }
    // The build backend ignores this `setup.py`, but a user could run it by hand. So the script may
    // install only what the commit declares.
    DeclaredProjectMetadata declaredMetadata = trees.project().metadata();
    Stream<String> stringLiterals =
        (value.kind() == Kind.DICT && !keyword.equals("install_requires")
                ? value.children().stream().map(pair -> pair.child(1))
                : Stream.of(value))
            .flatMap(node -> node.walk().stream())
            .filter(node -> node.kind() == Kind.STRING)
            .map(PythonAstNode::text);
    return switch (keyword) {
      case "install_requires", "extras_require" ->
          areAllAmong(
              stringLiterals.map(line -> DeclaredRequirement.parse(line).requiredPackage()),
              declaredMetadata.requirements().possibleItems().stream()
                  .map(DeclaredRequirement::requiredPackage));
      case "entry_points" ->
          areAllAmong(
              stringLiterals.map(line -> line.replace(" ", "")),
              declaredMetadata.entryPoints().possibleItems().stream()
                  .map(line -> line.substring(line.indexOf(']') + 1).replace(" ", "")));
      case "package_dir" ->
          areAllAmong(
              stringLiterals.map(ArchiveMemberPaths::toDirectoryPath),
              trees.prediction().files().values().stream()
                  .flatMap(
                      file -> ArchiveMemberPaths.ancestorDirectories(file.sourcePath()).stream()));
      case "version" ->
          stringLiterals.allMatch(
              version -> Version.tryParse(version).equals(Optional.of(trees.release().version())));
      default -> true;
    };
  }

  private static <T> boolean areAllAmong(Stream<T> values, Stream<T> allowedValues) {
    return values.allMatch(allowedValues.collect(Collectors.toSet())::contains);
  }
}
