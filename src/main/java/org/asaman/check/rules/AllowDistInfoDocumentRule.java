package org.asaman.check.rules;

import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.check.compare.filetree.FileContentClassifier;
import org.asaman.check.compare.filetree.FileTree;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.digest.FileContentFingerprint;
import org.asaman.gate.facts.FileExecutionRisk;

/// Accepts a document in `.dist-info`, such as a license, that was copied from the project's
/// source. Also accepts a wheel that omits such a document.
final class AllowDistInfoDocumentRule implements HarmlessDifferenceRule {
  @Override
  public boolean isHarmless(PublishedAndExpectedFileTrees trees, String path) {
    String fileName = AllowGeneratedMetadataRules.toMetadataFileName(trees, path);
    return !fileName.isEmpty()
        && !AllowGeneratedMetadataRules.isReadByInstallers(fileName)
        && (trees.isMissing(path)
            ? FileExecutionRisk.of(path) == FileExecutionRisk.DATA
            : findSourcePath(trees, path).isPresent());
  }

  /// Finds the source file that a `.dist-info` document was copied from. Current backends preserve
  /// the source path under `licenses/`; older backends preserve only the file name.
  @Override
  public Optional<String> findSourcePath(PublishedAndExpectedFileTrees trees, String path) {
    if (!trees.published.hasFile(path)) {
      return Optional.empty();
    }
    FileTree sourceFiles = trees.project().files();
    FileContentFingerprint content = trees.published.fingerprint(path);
    String fileName = ArchiveMemberPaths.fileName(path);
    Optional<String> sourceAtSamePath =
        Optional.of(path.replaceFirst("^\\.dist-info/licenses/", ""))
            .filter(sourceFiles::hasFile)
            .filter(source -> sourceFiles.fingerprint(source).equalsIgnoringLineEndings(content));
    if (FileExecutionRisk.of(path) != FileExecutionRisk.DATA
        || FileContentClassifier.isProgram(trees.published.readFirstBytes(path, 4))) {
      return sourceAtSamePath.filter(sourcePath ->
          trees.project().isDeclaredLicenseFile(sourcePath)
              || sourcePath.matches("(LICEN[CS]E|COPYING|NOTICE|AUTHORS)[^/]*"));
    }
    return sourceAtSamePath.or(() ->
        (fileName.equals("LICENSE.txt")
                ? Stream.of(fileName, "LICENSE", "LICENCE", "LICENSE.md", "LICENSE.rst")
                : Stream.of(fileName))
            .flatMap(candidateName -> trees.findSourcesByNameAndContent(candidateName, content))
            .findFirst());
  }
}
