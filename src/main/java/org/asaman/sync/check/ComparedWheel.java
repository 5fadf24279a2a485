package org.asaman.sync.check;

import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.asaman.check.compare.filetree.FileTreeWithRenamedPaths;
import org.asaman.check.compare.filetree.WheelFileTree;
import org.asaman.check.rules.HarmlessDifferenceRuleRegistry;
import org.asaman.check.rules.PublishedAndExpectedFileTrees;
import org.asaman.formats.archive.ZipMember;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.wheel.MachineCode;
import org.asaman.formats.wheel.WheelName;
import org.asaman.gate.facts.FindingType;

/// One of the two wheels in a comparison of a built wheel with the published wheel.
///
/// @param files the wheel's files, with build-specific parts such as the Python tag removed from
///   their names
/// @param ruleInput this wheel paired with the other one, as input for the rules that recognize
///   harmless differences
record ComparedWheel(
    WheelFileTree archive,
    FileTreeWithRenamedPaths files,
    PublishedAndExpectedFileTrees ruleInput) {
  /// Matches the build-specific part of a file name, as in `demo-1.0-py3.9-nspkg.pth` or mypyc's
  /// shared library.
  private static final Pattern BUILD_LABEL_PATTERN =
      Pattern.compile("-py\\d\\.\\d{1,2}(?=-nspkg\\.pth$)|^[0-9a-f]{20}(?=__mypyc\\.so$)");

  /// Returns the wheel's files under their installed paths. Removes build-specific parts of the
  /// names, such as the `cpython-312` tag of an extension module, so that two builds can be
  /// compared.
  static FileTreeWithRenamedPaths layOut(WheelFileTree archive, Release release) {
    NavigableMap<String, String> members =
        new TreeMap<>(archive.toInstalledLayout(release).originalPaths());
    Set<String> placedMembers = Set.copyOf(members.values());
    archive.paths().stream()
        .filter(member -> !placedMembers.contains(member))
        .forEach(member -> members.put(member, member));
    for (String path : List.copyOf(members.keySet())) {
      String name = BUILD_LABEL_PATTERN.matcher(MachineCode.withoutAbiTag(path)).replaceFirst("");
      if (!members.containsKey(name)) {
        members.put(name, members.remove(path));
      }
    }
    return new FileTreeWithRenamedPaths(archive, members);
  }

  /// Prepares `archive` for a comparison with the files of the other wheel.
  ///
  /// @param files the result of [#layOut] for `archive`
  static ComparedWheel of(
      WheelFileTree archive,
      FileTreeWithRenamedPaths files,
      FileTreeWithRenamedPaths otherFiles,
      WheelName builtName,
      WheelSourceFiles source) {
    return new ComparedWheel(
        archive,
        files,
        PublishedAndExpectedFileTrees.forWheelAndRebuild(
            builtName, files, otherFiles, source::project));
  }

  boolean has(String path) {
    return files.hasFile(path);
  }

  ZipMember member(String path) {
    return archive.member(files.originalPath(path));
  }

  String displayPath(String path) {
    return WheelDifference.displayPath(files.originalPath(path));
  }

  /// Returns the kind of harmless difference at `path`, such as line endings, or empty if no rule
  /// explains the difference. Uses the rules of `asaman verify --quick`, and treats the other wheel
  /// as a rebuild of this one.
  Optional<FindingType> findHarmlessType(String path) {
    // The rules throw if they cannot analyze the sdist's build settings. Treat that as no match.
    return ExceptionTranslator.tryGet(
            () -> HarmlessDifferenceRuleRegistry.findMatchingRule(ruleInput, path))
        .flatMap(match -> match.map(HarmlessDifferenceRuleRegistry.RuleMatch::findingType));
  }
}
