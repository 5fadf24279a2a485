package org.asaman.proof.check.rebuild;

import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.requirements.MetadataHeaders;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.proof.check.content.Content;
import org.asaman.proof.check.content.WheelFiles;
import org.asaman.proof.compare.CodeReport;
import org.asaman.proof.compare.MachineCode;
import org.asaman.proof.machine.CodeComparison;
import org.asaman.proof.machine.CodeProof;
import org.asaman.proof.model.Finding;
import org.asaman.proof.model.Rule;

/// A published wheel, its rebuild, and their source distribution.
final class WheelPair {
  static final long MOST_CODE = 256L << 20;

  final WheelFiles published;
  final WheelFiles rebuilt;
  final SdistContent sdist;
  private final String rebuiltInfo;
  private final String publishedInfo;

  WheelPair(WheelFiles published, WheelFiles rebuilt, SdistContent sdist) {
    this.published = published;
    this.rebuilt = rebuilt;
    this.sdist = sdist;
    rebuiltInfo = rebuilt.infoFolders().stream().findFirst().orElse(".dist-info/");
    // Backends spell the folder differently. A second one is never the package's own.
    List<String> folders = published.infoFolders();
    publishedInfo =
        folders.size() == 1 && project(folders.getFirst()).equals(project(rebuiltInfo))
            ? folders.getFirst()
            : rebuiltInfo;
  }

  private static String project(String folder) {
    return ProjectName.normalise(folder.replaceFirst("-[^-]*\\.dist-info/$", ""));
  }

  /// The path within the package's own `.dist-info`; empty for any other file.
  String infoName(String path) {
    return path.startsWith(publishedInfo) || path.startsWith(rebuiltInfo)
        ? path.substring(path.indexOf('/') + 1)
        : "";
  }

  /// Tests the published content of a file. A missing file is empty, and one that is too large
  /// fails.
  boolean publishedIs(String path, Predicate<byte[]> test) {
    return content(published, publishedInfo, path).filter(test).isPresent();
  }

  /// The same for the published and the rebuilt content together.
  boolean both(String path, BiPredicate<byte[], byte[]> test) {
    return publishedIs(
        path,
        left ->
            content(rebuilt, rebuiltInfo, path)
                .filter(right -> test.test(left, right))
                .isPresent());
  }

  private Optional<byte[]> content(WheelFiles wheel, String info, String path) {
    String own = infoName(path).isEmpty() ? path : info + infoName(path);
    return wheel.has(own) ? wheel.bytes(own) : Optional.of(new byte[0]);
  }

  boolean sameLines(String path) {
    return published.has(path) && rebuilt.has(path) && both(path, Content::sameLines);
  }

  boolean differsInType(String path) {
    return published.isLink(path) != rebuilt.isLink(path);
  }

  /// Whether both are ELF files, and the rebuilt one is no copy from the source distribution.
  boolean isCompiled(String path) {
    return isCompiledByRebuild(path)
        && published.bytes(path, MOST_CODE).filter(Content::isElf).isPresent();
  }

  boolean isCompiledByRebuild(String path) {
    return rebuilt
        .bytes(path, MOST_CODE)
        .filter(code -> Content.isElf(code) && !sdist.has(Digest.of(code).hash()))
        .isPresent();
  }

  /// Whether the published wheel has no extension module, and says that it is for every platform.
  boolean isPublishedPure() {
    List<String> tags =
        published
            .bytes(publishedInfo + "WHEEL")
            .map(content -> MetadataHeaders.parse(content).all("Tag"))
            .orElse(List.of());
    return !tags.isEmpty()
        && tags.stream().allMatch(tag -> tag.endsWith("-none-any"))
        && published.paths().noneMatch(WheelFacts::isMachineCode);
  }

  /// What the published machine code has and the rebuilt one does not explain.
  List<String> unexplainedCode(String path) {
    return MachineCode.unexplained(
        published.bytes(path, MOST_CODE).orElse(new byte[0]),
        rebuilt.bytes(path, MOST_CODE).orElse(new byte[0]));
  }

  /// Compares the instructions and data of a file that the rebuild compiled. Other findings stay as
  /// they are.
  Finding prove(Finding finding) {
    String path = finding.member();
    if (!finding.isMachineCode() || !isCompiled(path)) {
      return finding;
    }
    byte[] left = published.bytes(path, MOST_CODE).orElseThrow();
    byte[] right = rebuilt.bytes(path, MOST_CODE).orElseThrow();
    CodeComparison comparison = CodeProof.compare(left, right);
    return (comparison.proven()
            ? new Finding(Rule.EQUIVALENT_CODE, path, Optional.empty(), true, true, List.of())
            : finding)
        .with(CodeReport.of(comparison, left, right), CodeReport.listings(path, comparison));
  }
}
