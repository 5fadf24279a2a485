package org.asaman.check.rules;

import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.asaman.check.compare.filetree.FileContentClassifier;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.requirements.ProjectName;

/// Accepts the code that delvewheel inserts into a Python module so that Windows can find the
/// wheel's bundled DLLs.
final class AllowDelvewheelPatchRule implements HarmlessDifferenceRule {
  private static final String PATCH_START_MARKER = "# start delvewheel patch\n";
  private static final String PATCH_END_MARKER = "# end delvewheel patch\n";

  /// Matches the text that may precede the code that delvewheel inserts into a module: whitespace,
  /// comments, docstrings and `__future__` imports.
  private static final Pattern MODULE_PREAMBLE_PATTERN =
      Pattern.compile(
          "(?s)\\G(?:\\s+|#[^\n\r]*|[ru]?(\"{3}|'{3}).*?(?<!\\\\)\\1|from __future__ import [\\w, ]+)");

  /// The SHA-256 hashes of the DLL-loading code that known delvewheel versions insert into a
  /// module. Project-specific names and version numbers are removed before hashing.
  private static final Set<String> KNOWN_PATCH_HASHES =
      Set.of(
          // delvewheel 1.1.4, 1.2.0
          "37f1bb03dbbd951a5f9e12cd8d045faf19b5c00e28c6d8c5ec4e24e040b78787",
          // delvewheel 1.1.4, 1.2.0
          "93ced53fbdf66d70e1c29ca3d2b1d3aca84a840790155551daf56251b4e10659",
          // delvewheel 1.3.8
          "04c108f813c6b041131ae66b48d17287c4d1e631526870393591584573885550",
          // delvewheel 1.3.8
          "9ea39740c74cd775c6f7aa4bab0a50b9f41a26f73edbc0abef070c8b4f31fc45",
          // delvewheel 1.4.0, 1.5.1
          "834b9dd8328c217fe5bd1c34cad32992dc1456c9e3967444c5e14c1836332cdf",
          // delvewheel 1.4.0, 1.5.1, 1.5.4, 1.6.0, 1.8.1
          "bf68fdfa60547b50f2cff8ffe33cf49a5f3c33db6eafdec7a7483ee75548355b",
          // delvewheel 1.5.4, 1.6.0
          "2645680706c6498fce8e6b97a9aa8e76fe18b37e37a8d1c7839b185ffbdf2ec1",
          // delvewheel 1.8.1
          "176a5e0d76a4394c5d862028397a15bf4d468f2e5dbe42ff604c75850ecb3732",
          // delvewheel 1.9.0, 1.10.1
          "e06daf65a72e32c020a516d2a392cef46445686a509bd427dffc72736dff07a4",
          // delvewheel 1.9.0, 1.10.1, 1.13.2
          "e13644dee2c1cb89da49e34e695cc741fe26b5a3f34897f24ea6efbc7eb89b8f",
          // delvewheel 1.13.2
          "c2012e7e360a297196f64aa27f7d5375f5e819efb1766745d90642902432ac95");

  @Override
  public boolean isHarmless(PublishedAndExpectedFileTrees trees, String path) {
    ProjectName projectName = trees.release().name();
    if (AllowDeclaredNativeBinaryRule.isInBundledLibraryDirectory(trees.release(), path)) {
      Predicate<String> isBundledDll =
          line ->
              line.matches("(?i)[\\w.+-]+\\.dll")
                  && trees.published.hasFile(ArchiveMemberPaths.parentDirectory(path) + line);
      return ArchiveMemberPaths.fileName(path).matches("\\.load-order-.*\\d")
          && trees.publishedTextMatches(path, text -> text.lines().allMatch(isBundledDll));
    }
    if (!trees.isAdded(path)) {
      return path.endsWith(".py")
          && trees.testPublishedAndExpected(
              path, (module, source) -> isSourceWithKnownPatch(module, source, projectName));
    }
    // If a package has no `__init__.py`, delvewheel creates one that contains only the patch.
    return path.endsWith("/__init__.py")
        && trees.expected.hasDirectory(ArchiveMemberPaths.parentDirectory(path))
        && trees.prediction().isInstalledPathInPackage(path)
        && !trees.shadowsModuleOrPackage(path)
        && trees.publishedContentMatches(
            path, moduleContent -> isSourceWithKnownPatch(moduleContent, new byte[0], projectName));
  }

  /// Returns true if a wheel's module differs from its source only by the DLL-loading code that
  /// delvewheel inserts. That code must be a known patch that loads from the project's own `.libs`
  /// directory.
  static boolean isSourceWithKnownPatch(
      byte[] moduleContent, byte[] sourceContent, ProjectName projectName) {
    String moduleText = FileContentClassifier.decodeLatin1WithLf(moduleContent);
    int patchStart = moduleText.indexOf(PATCH_START_MARKER);
    int patchEnd = moduleText.indexOf(PATCH_END_MARKER);
    if (patchStart < 0
        || patchEnd < patchStart
        || !KNOWN_PATCH_HASHES.contains(
            Digest.ofUtf8(normalizePatch(moduleText.substring(patchStart, patchEnd), projectName))
                .hash())) {
      return false;
    }
    // The patch must be at the top of the module. If it were inside a string literal, its quotes
    // could end the literal and turn the remaining text into code.
    String textBeforePatch =
        moduleText.substring(0, patchStart).replaceFirst("(?m)^\"{6} {0,2}\\z", "");
    String textAfterPatch = moduleText.substring(patchEnd + PATCH_END_MARKER.length()).strip();
    if (!(textBeforePatch.isEmpty() || textBeforePatch.endsWith("\n"))
        || !MODULE_PREAMBLE_PATTERN.matcher(textBeforePatch).replaceAll("").isEmpty()) {
      return false;
    }
    String sourceText = FileContentClassifier.decodeLatin1WithLf(sourceContent);
    String preamble = textBeforePatch.stripTrailing();
    if (!sourceText.startsWith(preamble)) {
      return false;
    }
    // The patch must not split a source line, because that could turn the rest of a comment into
    // code.
    String sourceAfterPreamble = sourceText.substring(preamble.length());
    return (preamble.isEmpty() || sourceAfterPreamble.lines().findFirst().orElse("").isBlank())
        && sourceAfterPreamble.strip().equals(textAfterPatch);
  }

  /// Normalizes the DLL-loading code that delvewheel inserts into a module, by removing the version
  /// numbers, project name and DLL path.
  private static String normalizePatch(String patch, ProjectName projectName) {
    String projectNameRegex = "(?i:" + projectName.value().replace("-", "[_.]") + ")";
    return patch
        .replaceAll("(?<=_patch_)[\\d_]+", "")
        .replaceAll("(os\\.pardir, ){0,9}'" + projectNameRegex + "\\.libs'", "'\0'")
        .replaceAll("'\\.load-order-" + projectNameRegex + "-[\\w.+!]+'", "'\1'")
        .replaceAll("\n+", "\n");
  }
}
