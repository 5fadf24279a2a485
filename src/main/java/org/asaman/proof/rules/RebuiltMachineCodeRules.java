package org.asaman.proof.rules;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import org.asaman.formats.requirements.PackageMetadataHeaders;
import org.asaman.proof.compare.ElfSymbolAndStringComparer;
import org.asaman.proof.tree.FileContentClassifier;
import org.asaman.proof.tree.FileTree;
import org.asaman.proof.tree.WheelFileTree;

/// Machine code that a rebuild compiled.
public final class RebuiltMachineCodeRules {
  public static final int MOST_BYTES = 256 << 20;

  private RebuiltMachineCodeRules() {}

  /// A wheel for every platform lacks it.
  static boolean isLeftOutOfPureWheel(PublishedAndExpectedFileTrees sides, String path) {
    if (!sides.isDropped(path) || !isCompiledByRebuild(sides, path)) {
      return false;
    }
    List<String> tags =
        PackageMetadataHeaders.parse(sides.found.text(WheelFileTree.INFO + "WHEEL").getBytes(UTF_8))
            .values("Tag");
    return !tags.isEmpty()
        && tags.stream().allMatch(tag -> tag.endsWith("-none-any"))
        && sides.found.paths().stream()
            .noneMatch(other -> DeclaredMachineCodeRule.isMachineCode(sides.found, other));
  }

  /// Nothing shows in the published code that the rebuilt code lacks.
  static boolean isOfOtherCompiler(PublishedAndExpectedFileTrees sides, String path) {
    return isCompiled(sides, path) && unexplained(sides, path).isEmpty();
  }

  /// Whether both are ELF files, and the rebuilt one is no copy from the source distribution.
  public static boolean isCompiled(PublishedAndExpectedFileTrees sides, String path) {
    return isElf(sides.found, path) && isCompiledByRebuild(sides, path);
  }

  private static boolean isCompiledByRebuild(PublishedAndExpectedFileTrees sides, String path) {
    if (!isElf(sides.expected, path)) {
      return false;
    }
    FileTree source = sides.project().files();
    return source.paths().stream()
        .map(source::fingerprint)
        .noneMatch(sides.expected.fingerprint(path)::equals);
  }

  private static boolean isElf(FileTree tree, String path) {
    return tree.has(path)
        && FileContentClassifier.isElf(tree.head(path, 4))
        && tree.fingerprint(path).size() <= MOST_BYTES;
  }

  /// What the published machine code has and the rebuilt one does not explain.
  public static List<String> unexplained(PublishedAndExpectedFileTrees sides, String path) {
    return ElfSymbolAndStringComparer.unexplained(
        sides.found.content(path, MOST_BYTES).orElse(new byte[0]),
        sides.expected.content(path, MOST_BYTES).orElse(new byte[0]));
  }
}
