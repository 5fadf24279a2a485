package org.asaman.proof.rules;

import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.asaman.formats.applock.LockFileAdapter;
import org.asaman.formats.applock.PackageManager;
import org.asaman.proof.model.FileExecutionRisk;
import org.asaman.proof.project.StaticallyAnalyzedProject;
import org.asaman.proof.tree.ArchiveMemberPaths;
import org.asaman.proof.tree.FileContentClassifier;

/// A file that can reach neither the build nor the installed code, such as a leftover among the
/// docs. Changed code never is one, not even a test.
final class HarmlessStrayFileRule implements HarmlessDifferenceRule {
  private static final Pattern DEVELOPMENT =
      Pattern.compile("\\.(\\w+_cache|idea|vscode|tox|nox|github|hypothesis)");

  /// Some version of an installer or a backend may read these.
  private static final Pattern SETTINGS =
      Pattern.compile(
          "(?is)[^/]*\\.(toml|cfg|conf|ini|in)(\\..*)?|(.*/)?(\\.(git|hg).*|PKG-INFO|\\.\\w*ignore)|build/.*");

  /// Backends and their plug-ins load these by name, in any case of letters.
  private static final Pattern LOADED =
      Pattern.compile(
          "(?iu)(-info|\\.eggs?|\\.egg-link)(/|$)|^\\.(pdm-build|cargo|(git|hg)(ignore|attributes|modules|_archival\\.txt)?)(/|$)");

  private static final Set<String> LOCKS =
      PackageManager.lockAdapters()
          .filter(LockFileAdapter::isLockIgnoredByBuilds)
          .map(LockFileAdapter::lockName)
          .collect(Collectors.toUnmodifiableSet());
  private static final Pattern PLAIN_TOOLS =
      Pattern.compile(
          "hatchling|hatch-vcs|hatch-fancy-pypi-readme|flit-core|poetry-core|pdm-backend|uv-build|setuptools(-scm)?|wheel");

  @Override
  public boolean explains(PublishedAndExpectedFileTrees sides, String path) {
    StaticallyAnalyzedProject project = sides.project();
    String top = path.split("/", 2)[0];
    if (!sides.found.has(path)
        || sides.isInstalled(path)
        || FileExecutionRisk.isSiteFile(path)
        || LOADED.matcher(path).find()
        || project.code().mayUse(top)) {
      return false;
    }
    boolean text = sides.foundIs(path, FileContentClassifier::isPlainText);
    boolean described =
        project.pyproject().tableAt("project").isString("readme")
            && ArchiveMemberPaths.normal(project.pyproject().tableAt("project").string("readme"))
                .equals(path);
    if (!sides.isAdded(path)
        && (described
            || !text
            || !(LOCKS.contains(path) || path.endsWith(".md") || path.endsWith(".rst")))) {
      return false;
    }
    if (ArchiveMemberPaths.isDocument(path)) {
      return text;
    }
    if (project.read().contains(path) || project.plan().isInPackage(path)) {
      return false;
    }
    // Only plug-ins read a lock or another tool's settings, and they must be build requirements.
    boolean plain =
        !project.plan().isOpen()
            && project.code().files().isEmpty()
            && project.tools().allMatch(PLAIN_TOOLS.asMatchPredicate());
    if (LOCKS.contains(path)) {
      return text && plain && !project.metadata().requirements().open();
    }
    return ((FileExecutionRisk.isTestOrSample(top + "/") || DEVELOPMENT.matcher(top).matches())
            && !top.equals(path))
        || (plain
            && ArchiveMemberPaths.name(path).contains(".")
            && FileExecutionRisk.of(path) == FileExecutionRisk.DATA
            && !project.plan().compiled().anything()
            && !SETTINGS.matcher(path).matches())
        || (plain && top.startsWith("."));
  }
}
