package org.asaman.check.rules;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import org.asaman.check.compare.diff.ElfSymbolAndStringComparer;
import org.asaman.check.compare.filetree.FileTree;
import org.asaman.formats.requirements.PackageMetadataHeaders;
import org.asaman.formats.wheel.InstalledLayout;
import org.asaman.formats.wheel.MachineCode;

/// Accepts ordinary differences between the native binaries of a published wheel and a rebuilt
/// wheel, such as those caused by using different compilers.
public final class AllowRebuiltBinaryDifferenceRules {
  public static final int MAX_BINARY_BYTES = 256 << 20;

  private AllowRebuiltBinaryDifferenceRules() {}

  /// Returns true if the rebuild compiled a binary at `path`, but the published wheel is pure
  /// Python (`none-any`) and contains no binaries.
  static boolean isOmittedFromPureWheel(PublishedAndExpectedFileTrees trees, String path) {
    if (!trees.isMissing(path) || !isCompiledByRebuild(trees, path)) {
      return false;
    }
    List<String> tags =
        PackageMetadataHeaders.parse(
                trees.published.readText(InstalledLayout.DIST_INFO + "WHEEL").getBytes(UTF_8))
            .values("Tag");
    return !tags.isEmpty()
        && tags.stream().allMatch(tag -> tag.endsWith("-none-any"))
        && trees.published.paths().stream().noneMatch(trees.published::isMachineCode);
  }

  /// Returns true if every suspicious symbol or string in the published binary also occurs in the
  /// rebuilt binary.
  static boolean mayDifferOnlyByCompiler(PublishedAndExpectedFileTrees trees, String path) {
    // This suggests, but does not prove, that only the compiler differs.
    return isCompiledElfInBothWheels(trees, path) && findSuspiciousAdditions(trees, path).isEmpty();
  }

  /// Returns true if the published wheel and the rebuilt wheel both have a compiled ELF binary at
  /// `path`. A binary that the rebuild merely copied from the sdist does not count as compiled.
  public static boolean isCompiledElfInBothWheels(
      PublishedAndExpectedFileTrees trees, String path) {
    return isElf(trees.published, path) && isCompiledByRebuild(trees, path);
  }

  private static boolean isCompiledByRebuild(PublishedAndExpectedFileTrees trees, String path) {
    if (!isElf(trees.expected, path)) {
      return false;
    }
    FileTree sourceFiles = trees.project().files();
    return sourceFiles.paths().stream()
        .map(sourceFiles::fingerprint)
        .noneMatch(trees.expected.fingerprint(path)::equals);
  }

  private static boolean isElf(FileTree tree, String path) {
    return tree.hasFile(path)
        && MachineCode.isElf(tree.readFirstBytes(path, 4))
        && tree.fingerprint(path).size() <= MAX_BINARY_BYTES;
  }

  /// Returns descriptions of the suspicious symbols and strings that the published binary has and
  /// the rebuilt binary lacks.
  public static List<String> findSuspiciousAdditions(
      PublishedAndExpectedFileTrees trees, String path) {
    return ElfSymbolAndStringComparer.findAdditions(
        trees.published.readBytes(path, MAX_BINARY_BYTES).orElse(new byte[0]),
        trees.expected.readBytes(path, MAX_BINARY_BYTES).orElse(new byte[0]));
  }
}
