package org.asaman.proof.rules;

import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.formats.archive.FileNameNormalizer;
import org.asaman.proof.model.FileExecutionRisk;
import org.asaman.proof.project.PredictedWheelContents;
import org.asaman.proof.tree.ArchiveMemberPaths;
import org.asaman.proof.tree.FileContentClassifier;
import org.asaman.proof.tree.WheelFileTree;

/// A file that nothing runs or loads. If no rule explains it, it is a note and no finding.
public final class NeverLoadedFileDetector {
  private static final Pattern FOR_DEVELOPERS =
      Pattern.compile(
          "(?s).*(\\.(pyi|pxd|pc|cmake|c|cc|cpp|cxx|h|hh|hpp|hxx|cuh|inl|ipp)|/CMakeLists\\.txt)");
  private static final Pattern BELOW_PREFIX =
      Pattern.compile("(?s)\\.data/data/(include|share|lib(64)?/(cmake|pkgconfig))/.*");

  private static final Map<String, String> LITTER =
      Map.of(
          "\\.DS_Store", "\0\0\0\1Bud1", "\\._.*", "\0\5\26\7", "Thumbs\\.db", "\320\317\21\340");

  private NeverLoadedFileDetector() {}

  public static boolean is(PublishedAndExpectedFileTrees sides, String path) {
    if (!sides.found.has(path) || sides.isDisguised(path)) {
      return false;
    }
    if (sides.isAdded(path) && isLitter(sides, path)) {
      return true;
    }
    if (sides.link == FileTreeComparisonKind.SOURCE && !sides.isAdded(path)) {
      // A release job may adapt the description's links for the index.
      return path.matches("README\\.(md|rst)")
          && isText(sides, path)
          && !sides.isInstalled(path)
          && !sides.project().code().mayUse(path)
          && sides.project().pyproject().tableAt("project").isString("readme");
    }
    String info = DistInfoAndEggInfoFileRules.name(sides, path);
    if (sides.link != FileTreeComparisonKind.SOURCE && !info.isEmpty()) {
      // pkg_resources runs what is in `scripts`.
      return !DistInfoAndEggInfoFileRules.isReadByInstallers(info)
          && !FileNameNormalizer.fold(info).startsWith("scripts/")
          && isText(sides, path);
    }
    return sides.isAdded(path)
        && isInPlace(sides, path)
        && ((isForDevelopers(path) && isText(sides, path)) || marksHeaders(sides, path));
  }

  /// What a file manager leaves beside other files. No parser takes such a start for its own
  /// format, but Python finds a zip file by its end, and imports any folder.
  private static boolean isLitter(PublishedAndExpectedFileTrees sides, String path) {
    String name = ArchiveMemberPaths.name(path);
    // Whatever reads all files with one suffix reads `._a.txt` too.
    return !(name.startsWith("._") && !name.endsWith(".py") && sides.isInstalled(path))
        && !FileExecutionRisk.runsAtStart(name)
        && !path.startsWith(WheelFileTree.DATA)
        && sides.expected.hasFolder(ArchiveMemberPaths.folder(path))
        && hasLitterName(name)
        && sides.foundIs(path, content -> hasLitterContent(name, content));
  }

  /// Whether a file is named like a type stub, a header or another input of a compiler.
  public static boolean isForDevelopers(String path) {
    return FOR_DEVELOPERS.matcher(path).matches();
  }

  public static boolean hasLitterName(String name) {
    return LITTER.keySet().stream().anyMatch(name::matches);
  }

  public static boolean hasLitterContent(String name, byte[] content) {
    String text = FileContentClassifier.text(content);
    return !text.contains("PK\5\6")
        && LITTER.entrySet().stream()
            .anyMatch(kind -> name.matches(kind.getKey()) && text.startsWith(kind.getValue()));
  }

  /// A header in the folder of another project could replace one of that project's.
  private static boolean isInPlace(PublishedAndExpectedFileTrees sides, String path) {
    if (sides.link == FileTreeComparisonKind.SOURCE) {
      // A build can read what an sdist adds. Only mypyc reads stubs.
      PredictedWheelContents plan = sides.project().plan();
      return plan.isInPackage(path)
          && (path.endsWith(".pyi")
              ? !plan.compiled().usesMypyc()
              : !plan.isOpen() && !plan.compiled().anything());
    }
    String top = ArchiveMemberPaths.topName(path).replaceFirst("-stubs$", "");
    return sides.isOwn(path)
        || path.startsWith(".data/headers/")
        || (path.endsWith(".pyi")
            && (sides.expected.has(top + ".py")
                || sides.expected.has(top + "/__init__.py")
                || sides.isProjectName(top)))
        || (BELOW_PREFIX.matcher(path).matches()
            && Stream.of(path.split("[/.]")).anyMatch(sides::isProjectName));
  }

  /// An empty `__init__.py`, in a new folder of headers.
  private static boolean marksHeaders(PublishedAndExpectedFileTrees sides, String path) {
    String folder = ArchiveMemberPaths.folder(path);
    return sides.link != FileTreeComparisonKind.SOURCE
        && path.endsWith("/__init__.py")
        && sides.found.fingerprint(path).size() == 0
        && !sides.expected.hasFolder(folder)
        && !sides.shadows(path)
        && sides.found.below(folder).stream().limit(100).anyMatch(other -> other.endsWith(".h"));
  }

  private static boolean isText(PublishedAndExpectedFileTrees sides, String path) {
    return FileExecutionRisk.of(path) == FileExecutionRisk.DATA
        && sides.found.fingerprint(path).text()
        && !FileContentClassifier.isProgram(sides.found.head(path, 4));
  }
}
