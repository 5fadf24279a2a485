package org.asaman.check.rules;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.check.compare.filetree.FileContentClassifier;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.python.PythonAstNode;
import org.asaman.formats.python.PythonParser;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.wheel.FileKind;

/// Accepts the version files, such as `_version.py`, that setuptools-scm, hatch, PDM and versioneer
/// generate. A version file is executable code, so every statement must match the tool's template
/// or the project's custom template.
public final class AllowGeneratedVersionFileRule implements HarmlessDifferenceRule {
  private static final int MAX_FILE_BYTES = 4096;
  private static final String VERSION_VARIABLE_REGEX =
      "(?:__)?(?:version|VERSION|version_tuple|version_info|commit_id)(?:__)?";
  private static final Pattern VERSION_ASSIGNMENT_PATTERN =
      Pattern.compile(
          "(?:(?:__version__|version|VERSION)(?:: str)? ?= ?){1,3}(['\"])([\\w.+!-]+)\\1(?:  # type: str)?");
  private static final Pattern TUPLE_ASSIGNMENT_PATTERN =
      Pattern.compile(
          "(?:(?:__)?version_(?:tuple|info)(?:__)? = ){1,2}\\(((?:(?:\\d++|'[\\w.+!]++'|\"[\\w.+]++\")(?:, ?)?){1,9})\\)"
              + "(?:  # type: [Tt]uple\\Q[int | str, ...]\\E)?");
  private static final Pattern VERSION_TARGET_PATTERN =
      Pattern.compile("\\b(_*(?:version\\w*|VERSION|commit_id_*))(?:: str)? ?=");
  private static final Pattern BOILERPLATE_LINE_PATTERN =
      Pattern.compile(
          String.join(
              "|",
              "from __future__ import annotations",
              "TYPE_CHECKING = False",
              "if TYPE_CHECKING:",
              "else:",
              " {4}from typing import (Tuple|Union|Tuple, Union)",
              " {4}(VERSION_TUPLE|COMMIT_ID) = (object|\\QTuple[Union[int, str], ...]\\E|Union\\[str, None])",
              VERSION_VARIABLE_REGEX
                  + ": (str|str \\| None|VERSION_TUPLE|COMMIT_ID|\\Qtuple[int | str, ...]\\E)",
              "__commit_id__ = commit_id = (None|'[gh]?[0-9a-f]{4,64}')"));
  private static final Pattern EXPORT_LIST_PATTERN =
      Pattern.compile("(?m)^__all__ = \\[(\\s*\"" + VERSION_VARIABLE_REGEX + "\",?){1,9}\\s*]$");
  private static final Pattern VERSIONEER_FILE_PATTERN =
      Pattern.compile(
          """
          import json
          version_json = '''
          \\{
          (?: "(?:date|dirty|error|full-revisionid)": (?:null|true|false|"[\\w:+-]{1,64}"),
          ){0,4} "version": "([\\w.+!-]+)"
          }
          '''  # END VERSION_JSON
          def get_versions\\(\\):
           {4}return json\\.loads\\(version_json\\)\
          """);

  private static final Pattern CODE_LIKE_TEXT_PATTERN =
      Pattern.compile("[=;]|\\((?!\\d+\\.[\\d.]+\\))|\\w\\(|(?m:^\\W*(from \\S+ )?import )");

  /// Matches text that could hide code in a Python file: characters other than printable ASCII, or
  /// a non-UTF-8 `coding:` declaration. In UTF-7, for example, `+AAo-` is a line break that ends a
  /// comment.
  private static final Pattern UNSAFE_ENCODING_PATTERN =
      Pattern.compile("[^ -~\n]|coding[:=](?! ?utf-8\\s)");

  /// Returns true if `path` is the project's configured version file and does nothing but state the
  /// release's version.
  @Override
  public boolean isHarmless(PublishedAndExpectedFileTrees trees, String path) {
    if (SetuptoolsScmTemplateMatcher.matchesRenderedTemplate(trees, path)) {
      return true;
    }
    String fileName = ArchiveMemberPaths.fileName(path);
    // Only a Python or plain text file may hold the version. Plain text must not contain `#`, which
    // starts a comment only in Python.
    if (!isConfiguredVersionFile(trees, path)
        || !fileName.matches("[^.]+(\\.(py|txt))?")
        || FileKind.runsAtPythonStartup(fileName)
        || !trees.publishedContentMatches(
            path,
            content ->
                parseVersionFile(content).equals(Optional.of(trees.release().version()))
                    && (fileName.endsWith(".py")
                        ? FileContentClassifier.decodeLatin1(content).contains("=")
                        : !FileContentClassifier.decodeLatin1(content).contains("#")))) {
      return false;
    }
    if (trees.shadowsModuleOrPackage(path) || hasCodeInNewComments(trees, path)) {
      return false;
    }
    if (!trees.expected.hasFile(path)) {
      return trees.isSdist()
          || trees.prediction().isInstalledPathInPackage(path)
          || path.matches("_\\w*version\\w*\\.py");
    }
    // A generated file that replaces a source file must keep all its version variables, or imports
    // of those variables would fail.
    return trees
        .expected
        .readBytes(path)
        .filter(replaced -> keepsVariables(trees.published.readText(path), replaced))
        .isPresent();
  }

  private static boolean keepsVariables(String text, byte[] replacedContent) {
    String replacedText = FileContentClassifier.decodeLatin1(replacedContent);
    return replacedText.contains("def git_versions_from_keywords(")
        ? text.contains("\ndef get_versions():")
        : parseVersionFile(replacedContent).isPresent()
            && findVersionVariableNames(text).containsAll(findVersionVariableNames(replacedText));
  }

  /// Returns true if two Python files do nothing but define the version number `version`, and
  /// `content` assigns every variable that `replacedContent` assigns.
  public static boolean canReplace(byte[] content, byte[] replacedContent, Version version) {
    String code = FileContentClassifier.decodeLatin1(content).replaceAll("#.*", "");
    String replacedCode = FileContentClassifier.decodeLatin1(replacedContent).replaceAll("#.*", "");
    return Stream.of(content, replacedContent)
            .map(AllowGeneratedVersionFileRule::parseVersionFile)
            .allMatch(Optional.of(version)::equals)
        && findAssignedNames(code).containsAll(findAssignedNames(replacedCode))
        && !findAssignedNames(replacedCode).isEmpty();
  }

  private static Set<String> findAssignedNames(String pythonCode) {
    return VERSION_TARGET_PATTERN
        .matcher(pythonCode)
        .results()
        .map(target -> target.group(1))
        .collect(Collectors.toSet());
  }

  /// Returns true if the published file adds a comment or docstring that looks like code. Some
  /// build scripts extract a line from the version file and execute it, so even a comment can run.
  static boolean hasCodeInNewComments(PublishedAndExpectedFileTrees trees, String path) {
    String publishedText = trees.published.readText(path);
    String expectedText = trees.expected.hasFile(path) ? trees.expected.readText(path) : "";
    Set<String> expectedLines = expectedText.lines().collect(Collectors.toSet());
    Stream<String> comments =
        publishedText
            .lines()
            .filter(line -> trees.isSdist() && line.contains("#") && !expectedLines.contains(line))
            .map(line -> line.substring(line.indexOf('#')));
    Stream<String> docstrings =
        PythonParser.parse(publishedText).stream()
            .flatMap(script -> script.children().stream())
            .filter(statement -> statement.kind() == PythonAstNode.Kind.STRING)
            .map(PythonAstNode::text);
    return Stream.concat(comments, docstrings)
        .filter(commentText -> !expectedText.contains(commentText))
        .anyMatch(CODE_LIKE_TEXT_PATTERN.asPredicate());
  }

  /// Returns true if the project's build configuration names `path` as a version file.
  static boolean isConfiguredVersionFile(PublishedAndExpectedFileTrees trees, String path) {
    Optional<String> otherPath =
        trees.isSdist()
            ? Optional.of(path.replaceFirst("^src/", ""))
            : trees.prediction().findSourcePath(path);
    return trees.prediction().isVersionFile(path)
        || otherPath.filter(trees.prediction()::isVersionFile).isPresent();
  }

  /// Returns the names of the variables, such as `__version__`, to which the Python code assigns a
  /// version string.
  private static Set<String> findVersionVariableNames(String pythonCode) {
    return VERSION_ASSIGNMENT_PATTERN
        .matcher(pythonCode.replaceAll("#.*", ""))
        .results()
        .flatMap(assignment -> Stream.of(assignment.group().replace(": str", "").split(" ?= ?")))
        .filter(name -> name.matches("\\w+"))
        .collect(Collectors.toSet());
  }

  /// Returns the version in a generated version file, or empty if the file contains anything
  /// besides the version and known boilerplate.
  private static Optional<Version> parseVersionFile(byte[] content) {
    String text = FileContentClassifier.decodeLatin1WithLf(content);
    if (content.length > MAX_FILE_BYTES || UNSAFE_ENCODING_PATTERN.matcher(text).find()) {
      return Optional.empty();
    }
    List<String> lines =
        EXPORT_LIST_PATTERN
            .matcher(text)
            .replaceFirst("")
            .lines()
            .filter(line ->
                !line.isBlank()
                    && !(line.startsWith("#") && !line.startsWith("#!") && !line.contains("'''")))
            .toList();
    Matcher versioneerMatcher = VERSIONEER_FILE_PATTERN.matcher(String.join("\n", lines));
    if (versioneerMatcher.matches()) {
      return Version.tryParse(versioneerMatcher.group(1));
    }
    Set<String> versions = new HashSet<>();
    List<String> tuples = new ArrayList<>();
    for (String line : lines) {
      Matcher versionMatcher = VERSION_ASSIGNMENT_PATTERN.matcher(line);
      Matcher tupleMatcher = TUPLE_ASSIGNMENT_PATTERN.matcher(line);
      if (versionMatcher.matches()) {
        versions.add(versionMatcher.group(2));
      } else if (tupleMatcher.matches()) {
        tuples.add(tupleMatcher.group(1));
      } else if (!BOILERPLATE_LINE_PATTERN.matcher(line).matches()) {
        return Version.tryParse(text.strip());
      }
    }
    if (versions.size() != 1) {
      return Optional.empty();
    }
    String version = versions.iterator().next();
    Predicate<String> matchesVersion =
        tuple ->
            version.replaceAll("\\W", "").startsWith(tuple.replaceAll("\\W", ""))
                || SetuptoolsScmTemplateMatcher.matchesVersionTuple(version, "(" + tuple + ")");
    return tuples.stream().allMatch(matchesVersion) ? Version.tryParse(version) : Optional.empty();
  }
}
