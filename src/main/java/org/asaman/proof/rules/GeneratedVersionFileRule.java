package org.asaman.proof.rules;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.python.PythonAstNode;
import org.asaman.formats.python.PythonParser;
import org.asaman.formats.requirements.Version;
import org.asaman.proof.model.FileExecutionRisk;
import org.asaman.proof.project.PredictedWheelContents;
import org.asaman.proof.tree.ArchiveMemberPaths;
import org.asaman.proof.tree.FileContentClassifier;

/// Recognises the version files of setuptools-scm, hatch, PDM and versioneer. Such a file is code,
/// so every statement must come from their templates, or from the project's own.
final class GeneratedVersionFileRule implements HarmlessDifferenceRule {
  private static final int MOST_BYTES = 4096;
  private static final String NAMES =
      "(?:__)?(?:version|VERSION|version_tuple|version_info|commit_id)(?:__)?";
  private static final Pattern VERSION =
      Pattern.compile(
          "(?:(?:__version__|version|VERSION)(?:: str)? ?= ?){1,3}(['\"])([\\w.+!-]+)\\1(?:  # type: str)?");
  private static final Pattern TUPLE =
      Pattern.compile(
          "(?:(?:__)?version_(?:tuple|info)(?:__)? = ){1,2}\\(((?:(?:\\d++|'[\\w.+!]++'|\"[\\w.+]++\")(?:, ?)?){1,9})\\)"
              + "(?:  # type: [Tt]uple\\Q[int | str, ...]\\E)?");
  private static final Pattern FIXED =
      Pattern.compile(
          String.join(
              "|",
              "from __future__ import annotations",
              "TYPE_CHECKING = False",
              "if TYPE_CHECKING:",
              "else:",
              " {4}from typing import (Tuple|Union|Tuple, Union)",
              " {4}(VERSION_TUPLE|COMMIT_ID) = (object|\\QTuple[Union[int, str], ...]\\E|Union\\[str, None])",
              NAMES + ": (str|str \\| None|VERSION_TUPLE|COMMIT_ID|\\Qtuple[int | str, ...]\\E)",
              "__commit_id__ = commit_id = (None|'[gh]?[0-9a-f]{4,64}')"));
  private static final Pattern EXPORTS =
      Pattern.compile("(?m)^__all__ = \\[(\\s*\"" + NAMES + "\",?){1,9}\\s*]$");
  private static final Pattern VERSIONEER =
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

  private static final Pattern LIKE_CODE =
      Pattern.compile("[=;]|\\((?!\\d+\\.[\\d.]+\\))|\\w\\(|(?m:^\\W*(from \\S+ )?import )");

  /// Another encoding, such as UTF-7, can turn a comment into code.
  private static final Pattern UNSAFE = Pattern.compile("[^ -~\n]|coding[:=](?! ?utf-8\\s)");

  /// The trusted settings must name the file, and it must hide no other module. Only Python takes
  /// `#` for a comment, and only Python or a plain text may hold the version.
  @Override
  public boolean explains(PublishedAndExpectedFileTrees sides, String path) {
    if (SetuptoolsScmTemplateMatcher.gives(sides, path)) {
      return true;
    }
    String name = ArchiveMemberPaths.name(path);
    if (!name.matches("[^.]+(\\.(py|txt))?")
        || FileExecutionRisk.runsAtStart(name)
        || !sides.foundIs(
            path,
            content ->
                version(content).equals(Optional.of(sides.release().version()))
                    && (name.endsWith(".py")
                        ? FileContentClassifier.text(content).contains("=")
                        : !FileContentClassifier.text(content).contains("#")))) {
      return false;
    }
    PredictedWheelContents plan = sides.project().plan();
    if (!isNamed(sides, path) || sides.shadows(path) || hasFreeText(sides, path)) {
      return false;
    }
    return sides.expected.has(path)
        ? sides
            .expected
            .content(path)
            .filter(old ->
                FileContentClassifier.text(old).contains("def git_versions_from_keywords(")
                    ? sides.found.text(path).contains("\ndef get_versions():")
                    : version(old).isPresent()
                        && names(sides.found.text(path))
                            .containsAll(names(FileContentClassifier.text(old))))
            .isPresent()
        : sides.link == FileTreeComparisonKind.SOURCE
            || plan.owns(path)
            || path.matches("_\\w*version\\w*\\.py");
  }

  /// Whether a new comment or docstring holds more than prose. Build scripts cut a line out of such
  /// a file, and run it.
  static boolean hasFreeText(PublishedAndExpectedFileTrees sides, String path) {
    String text = sides.found.text(path);
    String old = sides.expected.has(path) ? sides.expected.text(path) : "";
    Set<String> known = old.lines().collect(Collectors.toSet());
    Stream<String> comments =
        text.lines()
            .filter(line ->
                sides.link == FileTreeComparisonKind.SOURCE
                    && line.contains("#")
                    && !known.contains(line))
            .map(line -> line.substring(line.indexOf('#')));
    Stream<String> docstrings =
        PythonParser.parse(text).stream()
            .flatMap(script -> script.children().stream())
            .filter(statement -> statement.kind() == PythonAstNode.Kind.STRING)
            .map(PythonAstNode::text);
    return Stream.concat(comments, docstrings)
        .filter(free -> !old.contains(free))
        .anyMatch(LIKE_CODE.asPredicate());
  }

  /// Whether the trusted settings name the file.
  static boolean isNamed(PublishedAndExpectedFileTrees sides, String path) {
    PredictedWheelContents plan = sides.project().plan();
    return Stream.of(
            Optional.of(path),
            sides.link == FileTreeComparisonKind.SOURCE
                ? Optional.of(path.replaceFirst("^src/", ""))
                : plan.source(path))
        .flatMap(Optional::stream)
        .anyMatch(plan::isVersionFile);
  }

  /// The names under which a module offers the version. Without one, an import fails.
  private static Set<String> names(String text) {
    return VERSION
        .matcher(text.replaceAll("#.*", ""))
        .results()
        .flatMap(found -> Stream.of(found.group().replace(": str", "").split(" ?= ?")))
        .filter(name -> name.matches("\\w+"))
        .collect(Collectors.toSet());
  }

  /// The version that a file states; empty if it holds anything else.
  private static Optional<Version> version(byte[] content) {
    String text = FileContentClassifier.withLf(content);
    if (content.length > MOST_BYTES || UNSAFE.matcher(text).find()) {
      return Optional.empty();
    }
    List<String> lines =
        EXPORTS
            .matcher(text)
            .replaceFirst("")
            .lines()
            .filter(line ->
                !line.isBlank()
                    && !(line.startsWith("#") && !line.startsWith("#!") && !line.contains("'''")))
            .toList();
    Matcher versioneer = VERSIONEER.matcher(String.join("\n", lines));
    if (versioneer.matches()) {
      return Version.tryParse(versioneer.group(1));
    }
    Set<String> versions = new HashSet<>();
    List<String> tuples = new ArrayList<>();
    for (String line : lines) {
      Matcher version = VERSION.matcher(line);
      Matcher tuple = TUPLE.matcher(line);
      if (version.matches()) {
        versions.add(version.group(2));
      } else if (tuple.matches()) {
        tuples.add(tuple.group(1));
      } else if (!FIXED.matcher(line).matches()) {
        return Version.tryParse(text.strip());
      }
    }
    return versions.stream()
        .filter(version ->
            versions.size() == 1
                && tuples.stream()
                    .allMatch(tuple ->
                        version.replaceAll("\\W", "").startsWith(tuple.replaceAll("\\W", ""))
                            || SetuptoolsScmTemplateMatcher.isTuple(version, "(" + tuple + ")")))
        .findFirst()
        .flatMap(Version::tryParse);
  }
}
