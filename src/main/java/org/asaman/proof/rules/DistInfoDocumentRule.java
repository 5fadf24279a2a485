package org.asaman.proof.rules;

import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.proof.model.FileExecutionRisk;
import org.asaman.proof.tree.ArchiveMemberPaths;
import org.asaman.proof.tree.FileContentClassifier;
import org.asaman.proof.tree.FileTree;

/// A text in `.dist-info`, such as a licence, that comes from the source or that the wheel leaves
/// out.
final class DistInfoDocumentRule implements HarmlessDifferenceRule {
  @Override
  public boolean explains(PublishedAndExpectedFileTrees sides, String path) {
    String name = DistInfoAndEggInfoFileRules.name(sides, path);
    return !name.isEmpty()
        && !DistInfoAndEggInfoFileRules.isReadByInstallers(name)
        && (sides.isDropped(path)
            ? FileExecutionRisk.of(path) == FileExecutionRisk.DATA
            : source(sides, path).isPresent());
  }

  /// Licences keep their path below `licenses/`. Older tools keep only the name.
  @Override
  public Optional<String> source(PublishedAndExpectedFileTrees sides, String path) {
    if (!sides.found.has(path)) {
      return Optional.empty();
    }
    FileTree files = sides.project().files();
    String lines = sides.found.fingerprint(path).lines();
    String name = ArchiveMemberPaths.name(path);
    Optional<String> kept =
        Optional.of(path.replaceFirst("^\\.dist-info/licenses/", ""))
            .filter(source -> files.has(source) && files.fingerprint(source).lines().equals(lines));
    if (FileExecutionRisk.of(path) != FileExecutionRisk.DATA
        || FileContentClassifier.isProgram(sides.found.head(path, 4))) {
      return kept.filter(source ->
          sides.project().isLicence(source)
              || source.matches("(LICEN[CS]E|COPYING|NOTICE|AUTHORS)[^/]*"));
    }
    return kept.or(() ->
        (name.equals("LICENSE.txt")
                ? Stream.of(name, "LICENSE", "LICENCE", "LICENSE.md", "LICENSE.rst")
                : Stream.of(name))
            .flatMap(one -> sides.sourcesLike(one, sides.found.fingerprint(path)))
            .findFirst());
  }
}
