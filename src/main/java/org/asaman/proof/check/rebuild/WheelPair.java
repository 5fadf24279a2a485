package org.asaman.proof.check.rebuild;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.wheel.WheelName;
import org.asaman.proof.compare.CodeReports;
import org.asaman.proof.compare.Heap;
import org.asaman.proof.machine.Bundle;
import org.asaman.proof.machine.CodeComparison;
import org.asaman.proof.machine.CodeProof;
import org.asaman.proof.model.Finding;
import org.asaman.proof.model.Rule;
import org.asaman.proof.project.Project;
import org.asaman.proof.rules.DeclaredCode;
import org.asaman.proof.rules.FileRules;
import org.asaman.proof.rules.InertFile;
import org.asaman.proof.rules.RebuiltCode;
import org.asaman.proof.rules.Sides;
import org.asaman.proof.same.WheelComparison;
import org.asaman.proof.tree.FilePaths;
import org.asaman.proof.tree.MappedTree;
import org.asaman.proof.tree.WheelTree;

/// A published wheel, its rebuild, and their source distribution.
final class WheelPair {

  final WheelTree published;
  final WheelTree rebuilt;
  final SdistContent sdist;
  private final Sides sides;
  private final Release release;
  private final List<String> infoFolders;

  /// Where each file gets installed. One whose place is not clear has no entry.
  private final Map<String, String> places = new HashMap<>();

  WheelPair(
      WheelName name,
      WheelTree published,
      WheelTree rebuilt,
      SdistContent sdist,
      Supplier<Project> source) {
    this.published = published;
    this.rebuilt = rebuilt;
    this.sdist = sdist;
    release = name.release();
    MappedTree found = published.installed(name.release());
    MappedTree expected = rebuilt.installed(name.release());
    sides = Sides.ofRebuild(name, found, expected, source);
    infoFolders = List.of(published.infoFolder(name.release()), rebuilt.infoFolder(name.release()));
    expected.origins().forEach((path, member) -> places.put(member, path));
    places.keySet().removeIf(published::has);
    found.origins().forEach((path, member) -> places.put(member, path));
  }

  Set<WheelComparison.Mismatch> mismatches() {
    return WheelComparison.mismatches(release, published, rebuilt);
  }

  boolean rebuildsFolder(String top) {
    return rebuilt.installed(release).hasFolder(top)
        || rebuilt.emptyFolders().stream().anyMatch(folder -> folder.startsWith(top));
  }

  boolean isForLibraries(String folder) {
    return DeclaredCode.isLibrary(release, folder);
  }

  /// The rule that makes a difference a note.
  Optional<FileRules.Explanation> excuse(String member) {
    return Optional.ofNullable(places.get(member)).flatMap(path -> FileRules.explain(sides, path));
  }

  Finding identify(Finding finding) {
    String place = places.getOrDefault(finding.member(), finding.member());
    return sides.identify(sides.withNamesake(finding, place), published, place);
  }

  boolean isInert(String member) {
    return places.containsKey(member)
        && !differsInType(member)
        && InertFile.is(sides, places.getOrDefault(member, ""));
  }

  /// The path within the package's own `.dist-info`; empty for any other file.
  String infoName(String path) {
    return infoFolders.contains(FilePaths.top(path)) ? path.substring(path.indexOf('/') + 1) : "";
  }

  boolean sameLines(String path) {
    return published.has(path)
        && rebuilt.has(path)
        && published.fingerprint(path).sameLines(rebuilt.fingerprint(path));
  }

  boolean differsInType(String path) {
    return published.isLink(path) != rebuilt.isLink(path);
  }

  /// What the published machine code has and the rebuilt one does not explain.
  List<String> unexplainedCode(String path) {
    return RebuiltCode.unexplained(sides, places.getOrDefault(path, ""));
  }

  /// Compares the instructions and data of a file that the rebuild compiled. Other findings stay as
  /// they are.
  ///
  /// @param libraries the bundled libraries that are findings of their own
  Finding prove(Finding finding, List<String> libraries) {
    String path = finding.member();
    if (!finding.isMachineCode()
        || !published.has(path)
        || !rebuilt.has(path)
        || !RebuiltCode.isCompiled(sides, places.getOrDefault(path, ""))) {
      return finding;
    }
    Heap.trim();
    byte[] left = published.content(path, RebuiltCode.MOST_BYTES).orElseThrow();
    byte[] right = rebuilt.content(path, RebuiltCode.MOST_BYTES).orElseThrow();
    Bundle bundle =
        path.equals(places.get(path))
            ? Bundle.of(
                path,
                libraries,
                published.paths().stream().map(one -> places.getOrDefault(one, one)).toList())
            : Bundle.NONE;
    CodeComparison comparison = CodeProof.compare(left, right, bundle);
    return (comparison.proven()
            ? new Finding(Rule.EQUIVALENT_CODE, path, true, true, List.of())
            : finding)
        .with(CodeReports.of(comparison, left, right), CodeReports.listings(path, comparison));
  }
}
