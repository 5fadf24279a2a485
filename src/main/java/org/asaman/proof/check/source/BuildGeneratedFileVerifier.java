package org.asaman.proof.check.source;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.build.frontend.BuildVariant;
import org.asaman.engine.build.rebuild.PublishedWheelRebuilder;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.formats.config.PackageBuildConfig;
import org.asaman.formats.config.PackageSettingDefinition;
import org.asaman.formats.config.PackageSettings;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.wheel.CoreMetadata;
import org.asaman.formats.wheel.EntryPoints;
import org.asaman.proof.model.FindingType;
import org.asaman.proof.model.VerificationFinding;
import org.asaman.proof.project.DeclaredRequirement;
import org.asaman.proof.tree.ArchiveMemberPaths;
import org.asaman.proof.tree.CommitFileTree;
import org.asaman.proof.tree.FileContentClassifier;
import org.asaman.proof.tree.FileContentFingerprint;
import org.asaman.proof.tree.FileTree;
import org.asaman.proof.tree.ReleaseFilesWithGitBlobIds;

/// Builds the commit in the sandbox, and clears the leftovers that the build gives too.
///
/// The release decides only two inputs of the build: its version, and the version of Cython.
record BuildGeneratedFileVerifier(
    Release release,
    ReleaseFilesWithGitBlobIds files,
    CommitFileTree project,
    PublishedWheelRebuilder builds,
    ReleaseToCommitFindingCollector left) {

  void run(ProjectConfig config) throws InterruptedException {
    Path work = builds.store().createTempFolder("commit");
    try {

      Set<String> built = Set.of();
      try (ReleaseFilesWithGitBlobIds made =
          build(
              builds.readCommit(
                  project.commit(), release, settings(config, release, project.folder())),
              work)) {
        built = made.files().paths();
        compare(made);
      } catch (AsamanException e) {
        failed(e);
      }
      try {
        new CythonGeneratedFileVerifier(release, files, project, builds, left).run(built, work);
      } catch (AsamanException e) {
        failed(e);
      }
    } catch (IOException e) {
      throw AsamanException.badFile(work, "cannot be written", e);
    } finally {
      builds.store().deleteTempFolder(work);
    }
  }

  private void failed(AsamanException e) {
    if (e.problem().isTransient()) {
      throw e;
    }
    left.buildFailed(ProblemFormatter.lines(e.problem()).getFirst());
  }

  private ReleaseFilesWithGitBlobIds build(SourcePackage source, Path work)
      throws InterruptedException {

    PublishedWheelRebuilder.ToolSelection.Resolved tools =
        new PublishedWheelRebuilder.ToolSelection.Resolved(
            Stream.concat(source.config().extraBuildRequires().stream(), cython().stream())
                .toList(),
            project.commit().time().plus(Duration.ofDays(1)));
    if (files.isWheel()) {
      PublishedWheelRebuilder.RebuiltWheel made = builds.build(source, tools, BuildVariant.NONE);
      return ReleaseFilesWithGitBlobIds.read(
          made.fileName(), builds.store().verifiedPath(made.digest()), builds.store());
    }
    Path made = builds.buildSdist(source, tools, BuildVariant.NONE, work);
    return ReleaseFilesWithGitBlobIds.read(
        String.valueOf(made.getFileName()), made, builds.store());
  }

  private Optional<String> cython() {
    return left.ledger.all().stream()
        .map(VerificationFinding::member)
        .filter(path -> CythonGeneratedFileDetector.hasSource(path, project))
        .flatMap(path ->
            files.files().content(path).flatMap(CythonGeneratedFileDetector::version).stream())
        .findFirst()
        .map(version -> "cython==" + version);
  }

  /// Keeps the user's tools and variables for the package. Patches and extra sources are not the
  /// commit's.
  static PackageBuildConfig settings(ProjectConfig config, Release release, String folder) {
    PackageBuildConfig own = config.forPackage(release.name(), release.version());
    return own.filterByStage(PackageSettingDefinition.Stage.BUILD)
        .with(PackageSettings.DIRECTORY, ArchiveMemberPaths.normal(folder));
  }

  private void compare(ReleaseFilesWithGitBlobIds made) {

    for (VerificationFinding found : left.ledger.all()) {
      String path = found.member();
      FileContentFingerprint file = made.files().has(path) ? made.files().fingerprint(path) : null;
      // An equal copy does not show that both builds install it.
      if (found.rule() == FindingType.EXECUTABLE_BIT
          || found.rule() == FindingType.SHARED_DESTINATION
          || (found.rule() == FindingType.NOT_DECLARED_IN_COMMIT
              && !isMetadata(path)
              && project.has(path))) {
        continue;
      }
      if (file == null
          ? !found.published()
          : files.files().has(path) && file.equals(files.files().fingerprint(path))) {
        left.explained(path);
      } else if (file != null
          && meaning(made.files(), path)
              .filter(one -> meaning(files.files(), path).equals(Optional.of(one)))
              .isPresent()) {
        left.explained(path);
      } else if (found.rule() == FindingType.NOT_CHECKED) {
        left.ledger.notChecked(
            path,
            file == null
                ? "a build of the commit does not make it"
                : "a build of the commit gives other content");
      }
    }
  }

  static boolean isMetadata(String path) {
    return path.matches("PKG-INFO|.*\\.egg-info/[^/]+") || VerificationFinding.isInfo(path);
  }

  /// What must be equal in two builds of a file of metadata.
  private static Optional<Object> meaning(FileTree tree, String path) {
    return tree.content(path).filter(_ -> isMetadata(path)).map(content -> meaning(path, content));
  }

  private static Object meaning(String path, byte[] content) {
    Digest exact = Digest.ofUtf8(FileContentClassifier.text(content));
    return switch (ArchiveMemberPaths.name(path)) {
      case "PKG-INFO", "METADATA" -> CoreMetadata.parse(content);
      case "requires.txt" ->
          DeclaredRequirement.ofEgg(FileContentClassifier.text(content)).stream()
              .map(DeclaredRequirement::text)
              .collect(Collectors.toSet());
      case "entry_points.txt" ->
          EntryPoints.parse(content).<Object>map(points -> points).orElse(exact);
      default -> exact;
    };
  }
}
