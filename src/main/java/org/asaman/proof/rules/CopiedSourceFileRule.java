package org.asaman.proof.rules;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.commons.io.FilenameUtils;
import org.asaman.proof.model.FileExecutionRisk;
import org.asaman.proof.project.ProjectBuildScripts;
import org.asaman.proof.tree.ArchiveMemberPaths;
import org.asaman.proof.tree.FileContentFingerprint;
import org.asaman.proof.tree.FileTree;
import org.asaman.proof.tree.WheelFileTree;

/// A copy of another file of the source, where build code chooses the files. It goes into the
/// project's own folders, and takes the place of nothing.
final class CopiedSourceFileRule implements HarmlessDifferenceRule {
  private static final Pattern GENERATED =
      Pattern.compile("(?i)-info/|^(\\.|(build|dist)/)|(^|/)(PKG-INFO|setup\\.(py|cfg))$");
  private static final Pattern BELOW_PREFIX =
      Pattern.compile("(?s)\\.data/(headers|data/(share|etc|include|man))/.*");

  @Override
  public boolean explains(PublishedAndExpectedFileTrees sides, String path) {
    return source(sides, path).isPresent();
  }

  @Override
  public Optional<String> source(PublishedAndExpectedFileTrees sides, String path) {
    if (!sides.project().plan().isOpen()
        || !sides.isAdded(path)
        || FileExecutionRisk.runsAtStart(path)
        || path.startsWith(WheelFileTree.INFO)
        || sides.shadows(path)) {
      return Optional.empty();
    }
    String name = ArchiveMemberPaths.name(path);
    FileTree files = sides.project().files();
    FileContentFingerprint content = sides.found.fingerprint(path);
    return Stream.concat(
            sides.sourcesLike(name, content),
            sides.namedSourcesLike(content).filter(source -> mayBeRenamed(source, path)))
        .filter(source -> isForInstalling(sides, source) && mayGoTo(sides, source, path))
        .filter(source ->
            files.fingerprint(source).equals(content)
                || LineEndingDifferenceRule.isIndifferent(path))
        .filter(source -> isWhole(sides, source, path))
        .findFirst();
  }

  /// A new name must not turn a text into code.
  private static boolean mayBeRenamed(String source, String path) {
    return path.startsWith(".data/scripts/")
        ? ArchiveMemberPaths.topName(ArchiveMemberPaths.name(source))
            .equals(ArchiveMemberPaths.name(path))
        : !path.startsWith(WheelFileTree.DATA)
            && FilenameUtils.getExtension(source).equals(FilenameUtils.getExtension(path));
  }

  /// Whether a file is outside tests, samples and what the uploader generates.
  static boolean mayBeInput(String source) {
    return !FileExecutionRisk.mayBeTestOrSample(source) && !GENERATED.matcher(source).find();
  }

  /// What is in a package and not in the plan is left out on purpose.
  private static boolean isForInstalling(PublishedAndExpectedFileTrees sides, String source) {
    return mayBeInput(source)
        && (sides.isPlanned(source) || !sides.project().plan().isInPackage(source));
  }

  private static boolean mayGoTo(PublishedAndExpectedFileTrees sides, String source, String path) {
    ProjectBuildScripts code = sides.project().code();
    if (path.startsWith(".data/scripts/")) {
      return source.matches("(bin|scripts)/[^/]+") || code.names(ArchiveMemberPaths.name(source));
    }
    // A further package at the top keeps its name, and the build code must know it. setuptools
    // lists its packages, and `setup.py` may name one only to exclude it.
    return sides.isOwn(path)
        || BELOW_PREFIX.matcher(path).matches()
        || (source.replaceFirst("^(src|lib|python)/", "").equals(path)
            && !sides.project().uses("setuptools")
            && code.names(path.split("/", 2)[0]));
  }

  /// The copy of a package has all of its modules. Without one, an import may fall back to weaker
  /// code.
  private static boolean isWhole(PublishedAndExpectedFileTrees sides, String source, String path) {
    String from = ArchiveMemberPaths.folder(source);
    String to = ArchiveMemberPaths.folder(path);
    FileTree files = sides.project().files();
    if (!path.endsWith(".py")
        || !files.has(from + "__init__.py")
        || (sides.expected.hasFolder(to) && !path.endsWith("/__init__.py"))) {
      return true;
    }
    return sides.wholeCopies.computeIfAbsent(
        List.of(from, to),
        _ ->
            files.below(from).stream()
                .filter(module -> module.endsWith(".py") && isForInstalling(sides, module))
                .map(module -> module.substring(from.length()))
                .filter(inner -> inner.matches("[^/]+(/__init__\\.py)?"))
                .allMatch(inner ->
                    sides.found.has(to + inner)
                        && sides
                            .found
                            .fingerprint(to + inner)
                            .sameLines(files.fingerprint(from + inner))));
  }
}
