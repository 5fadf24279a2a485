package org.asaman.proof.check.source;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.asaman.engine.git.CommitTree;
import org.asaman.engine.git.CommitTree.Entry;
import org.asaman.formats.requirements.Release;
import org.asaman.proof.check.content.Content;
import org.asaman.proof.check.content.FilePaths;
import org.asaman.proof.check.content.MessageCatalog;
import org.asaman.proof.check.content.SdistFiles;
import org.asaman.proof.check.content.VersionFile;
import org.asaman.proof.model.FileRole;
import org.asaman.proof.model.Finding;
import org.asaman.proof.model.Rule;

/// Compares a source distribution with a commit, without a build.
///
/// The rules read the build settings of the source distribution. That is safe, because settings
/// that differ from the commit's are a finding themselves.
final class SdistComparison {
  private final Release release;
  private final ReleaseFiles files;
  private final SdistFiles sdist;
  private final ProjectTree project;
  private final Leftovers left;
  private final BuildReach reach;
  private final GeneratedMetadata metadata;

  SdistComparison(Release release, ReleaseFiles files, ProjectTree project, Leftovers left) {
    this.release = release;
    this.files = files;
    this.project = project;
    this.left = left;
    sdist = files.sdist();
    reach = new BuildReach(release, sdist, project);
    metadata = new GeneratedMetadata(release, sdist, project, left);
  }

  void run() {
    Set<String> others = new TreeSet<>();
    files
        .blobIds()
        .forEach((path, id) -> {
          if (!isCopy(path, id)) {
            project
                .tree()
                .submodule(project.folder() + path)
                .filter(module -> module.unavailable().isPresent())
                .ifPresentOrElse(left::unavailable, () -> others.add(path));
          }
        });
    project
        .tree()
        .prefetch(
            others.stream()
                .flatMap(path -> project.file(path).or(() -> project.file(catalog(path))).stream())
                .toList());
    others.forEach(this::suspect);
    sdist.visit(others, this::explain);
    sdist.links().forEach(this::checkLink);
    reach.missing().forEach(left::missing);
  }

  private boolean isCopy(String path, String id) {
    Predicate<Entry> same = entry -> entry.isBlob() && entry.id().equals(id);
    // On Windows, git checks out a link as a file that holds the target.
    return project.entry(path).filter(same).isPresent()
        || project.file(path).filter(same).isPresent()
        // uv_build rewrites pyproject.toml, and keeps the original.
        || (path.equals("pyproject.toml.orig") && isCopy("pyproject.toml", id))
        || (BuildReach.isDocument(path) && project.above(path).stream().anyMatch(same));
  }

  /// What holds for a file unless its content explains it. Files above 4 MiB are not read.
  private void suspect(String path) {
    if (project.file(path).isPresent()) {
      left.add(
          new Finding(Rule.CHANGED_SINCE_COMMIT, path, Optional.empty(), true, true, List.of()));
    } else if (CythonOutput.hasSource(path, project)) {
      left.add(Rule.NOT_CHECKED, path, "it may be Cython's output, which only a build can confirm");
    } else {
      left.add(Finding.of(Rule.NOT_IN_COMMIT, path, Optional.empty()));
    }
  }

  private void explain(String path, byte[] content) {
    Optional<Entry> entry = project.file(path);
    Optional<byte[]> original = entry.flatMap(project::content);
    if (entry.isPresent() && original.isEmpty()) {
      return;
    }
    if (original.isPresent()
        ? isRewritten(path, content, original.get())
        : isGenerated(path, content)) {
      left.explained(path);
    } else if (GeneratedMetadata.covers(path)) {
      metadata.check(path, content);
    } else if (original.isPresent() && reach.isIdleText(path, content)) {
      left.stray(path);
    } else if (original.isPresent()) {
      left.changed(path, content, original.get());
    } else if (reach.isStray(path, content)) {
      left.stray(path);
    } else if (!CythonOutput.hasSource(path, project) || CythonOutput.version(content).isEmpty()) {
      left.added(path, content);
    }
  }

  private boolean isRewritten(String path, byte[] content, byte[] original) {
    return differsInLineEnds(path, content, original)
        || switch (FilePaths.name(path)) {
          case "setup.cfg" -> SetupConfig.isRewritten(content, original, release.version());
          case "pyproject.toml", "Cargo.toml" ->
              Manifests.isRewritten(path, content, original, release.version());
          default ->
              isVersionFile(path, content)
                  && (VersionFile.version(original).isPresent()
                      || Content.text(original).contains("def git_versions_from_keywords("));
        };
  }

  private boolean isGenerated(String path, byte[] content) {
    return switch (path) {
      case "setup.cfg" -> SetupConfig.isRewritten(content, new byte[0], release.version());
      case "setup.py" -> new GeneratedSetup(release, sdist, metadata).explains(content);
      default ->
          path.endsWith(".mo")
              ? project
                  .file(catalog(path))
                  .flatMap(project::content)
                  .filter(po -> MessageCatalog.isCompiledFrom(content, po))
                  .isPresent()
              : isVersionFile(path, content) || isSubmodulePointer(path, content);
    };
  }

  /// The settings must name the file, or it could shadow a module.
  private boolean isVersionFile(String path, byte[] content) {
    return VersionFile.states(content, release.version())
        && !FileRole.runsAtStart(FilePaths.name(path))
        && (path.contains("/") || path.toLowerCase(Locale.ROOT).contains("version"))
        && (isNamed(path) || isNamed(path.replaceFirst("^src/", "")));
  }

  /// The uploader writes the text of a generated `setup.py`.
  private boolean isNamed(String path) {
    return (sdist.has("setup.py") && project.file("setup.py").isEmpty())
        ? sdist.buildFiles().projectMentions(path)
        : sdist.buildFiles().mentions(path);
  }

  /// Git writes this file into each submodule. It must lead to nothing in the release.
  private boolean isSubmodulePointer(String path, byte[] content) {
    return path.endsWith("/.git")
        && project
            .entry(FilePaths.normal(FilePaths.folder(path)))
            .filter(entry -> entry.mode() == CommitTree.Mode.SUBMODULE)
            .isPresent()
        && Content.text(content).matches("gitdir: (\\.\\./)++\\.git/modules(/\\w[\\w.-]*+)++\r?\n?")
        && sdist.below("").noneMatch(other -> ("/" + other).contains("/.git/"));
  }

  private void checkLink(String path, String target) {
    if (!sdist.has(path)
        && !project
            .entry(path)
            .flatMap(project::target)
            .equals(Optional.of(FilePaths.normal(project.folder() + target)))) {
      left.add(Rule.NOT_DECLARED_IN_COMMIT, path, "a link to " + target);
    }
  }

  /// In a shell script, a backslash continues a line before LF but not before CRLF.
  private static boolean differsInLineEnds(String path, byte[] content, byte[] original) {
    String text = Content.text(content);
    boolean shell =
        path.endsWith(".sh") || text.lines().limit(1).anyMatch(line -> line.matches("#!.*sh\\b.*"));
    return Content.sameLines(content, original)
        && !(shell && text.lines().anyMatch(line -> line.endsWith("\\") || line.contains("<<")));
  }

  private static String catalog(String path) {
    return path.replaceFirst("\\.mo$", ".po");
  }
}
