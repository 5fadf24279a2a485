package org.asaman.rebuild.commit;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.build.buildenv.BuildVariant;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.build.steps.frontend.BuildHints;
import org.asaman.build.steps.rebuild.PublishedWheelRebuilder;
import org.asaman.check.buildsystem.metadata.DeclaredRequirement;
import org.asaman.check.commit.ReleaseToCommitComparer;
import org.asaman.check.commit.ReleaseToCommitDifferenceCollector;
import org.asaman.check.compare.filetree.CommitFileTree;
import org.asaman.check.compare.filetree.FileContentClassifier;
import org.asaman.check.compare.filetree.FileTree;
import org.asaman.check.compare.filetree.SdistOrWheelWithGitBlobIds;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.config.PackageBuildConfig;
import org.asaman.formats.config.PackageSettingDefinition;
import org.asaman.formats.config.PackageSettings;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.python.CythonOutput;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.wheel.CoreMetadata;
import org.asaman.formats.wheel.EntryPoints;
import org.asaman.gate.facts.FindingType;
import org.asaman.gate.facts.VerificationFinding;

/// Verifies published files that are generated at build time, such as `_version.py`, by building
/// the Git commit in a sandbox and comparing the output.
public record GeneratedSourceFileVerifier(
    Release release,
    SdistOrWheelWithGitBlobIds releaseFiles,
    CommitFileTree commitFiles,
    PublishedWheelRebuilder rebuilder,
    ReleaseToCommitDifferenceCollector collector) {

  void run(ProjectConfig config) throws InterruptedException {
    Path workDirectory = rebuilder.store().createTempFolder("commit");
    try {

      Set<String> builtPaths = Set.of();
      try (SdistOrWheelWithGitBlobIds builtFiles =
          build(
              rebuilder.readCommit(
                  commitFiles.commit(),
                  release,
                  createBuildConfig(config, release, commitFiles.projectDirectory())),
              workDirectory)) {
        builtPaths = builtFiles.files().paths();
        clearReproducedFindings(builtFiles);
      } catch (AsamanException e) {
        reportBuildFailure(e);
      }
      try {
        new CythonGeneratedFileVerifier(release, releaseFiles, commitFiles, rebuilder, collector)
            .verify(builtPaths, workDirectory);
      } catch (AsamanException e) {
        reportBuildFailure(e);
      }
    } catch (IOException e) {
      throw AsamanException.badFile(
          workDirectory, "failed to write temporary files to the cache", e, BuildHints.CHECK_CACHE);
    } finally {
      rebuilder.store().deleteTempFolder(workDirectory);
    }
  }

  private void reportBuildFailure(AsamanException e) {
    e.rethrowIfTransient();
    collector.reportBuildFailure(ProblemFormatter.lines(e.problem()).getFirst());
  }

  private SdistOrWheelWithGitBlobIds build(SourcePackage source, Path workDirectory)
      throws InterruptedException {

    // The published release is untrusted. Only its project version and its Cython version may
    // influence this build.
    PublishedWheelRebuilder.ToolSelection.Resolved buildDependencies =
        new PublishedWheelRebuilder.ToolSelection.Resolved(
            Stream.concat(
                    source.config().extraBuildRequires().stream(), findCythonRequirement().stream())
                .toList(),
            commitFiles.commit().time().plus(Duration.ofDays(1)));
    if (releaseFiles.isWheel()) {
      PublishedWheelRebuilder.RebuiltWheel builtWheel =
          rebuilder.build(source, buildDependencies, BuildVariant.NONE);
      return SdistOrWheelWithGitBlobIds.read(
          builtWheel.fileName(),
          rebuilder.store().verifiedPath(builtWheel.digest()),
          rebuilder.store());
    }
    Path builtSdist =
        rebuilder.buildSdist(source, buildDependencies, BuildVariant.NONE, workDirectory);
    return SdistOrWheelWithGitBlobIds.read(
        String.valueOf(builtSdist.getFileName()), builtSdist, rebuilder.store());
  }

  private Optional<String> findCythonRequirement() {
    return collector.findings.sortedFindings().stream()
        .map(VerificationFinding::path)
        .filter(path -> ReleaseToCommitComparer.hasCythonSource(path, commitFiles))
        .flatMap(path ->
            releaseFiles.files().readBytes(path).flatMap(CythonOutput::parseVersion).stream())
        .findFirst()
        .map(version -> "cython==" + version);
  }

  /// Returns the user's settings that apply when building a package's Git commit, such as
  /// environment variables.
  static PackageBuildConfig createBuildConfig(
      ProjectConfig config, Release release, String projectDirectory) {
    // Drop patches and extra sources, which are not part of the commit.
    PackageBuildConfig packageConfig = config.forPackage(release.name(), release.version());
    return packageConfig
        .filterByStage(PackageSettingDefinition.Stage.BUILD)
        .with(PackageSettings.DIRECTORY, ArchiveMemberPaths.normalize(projectDirectory));
  }

  private void clearReproducedFindings(SdistOrWheelWithGitBlobIds builtFiles) {

    for (VerificationFinding finding : collector.findings.sortedFindings()) {
      String path = finding.path();
      boolean isBuilt = builtFiles.files().hasFile(path);
      // Keep findings about how or whether a file is installed. Equal content does not resolve
      // them.
      if (finding.type() == FindingType.EXECUTABLE_BIT
          || finding.type() == FindingType.SHARED_DESTINATION
          || (finding.type() == FindingType.NOT_DECLARED_IN_COMMIT
              && !ReleaseToCommitComparer.isMetadata(path)
              && commitFiles.hasFile(path))) {
        continue;
      }
      if (isBuilt ? matchesRelease(builtFiles.files(), path) : !finding.existsInPublished()) {
        collector.markHarmless(path);
      } else if (finding.type() == FindingType.NOT_CHECKED) {
        collector.findings.addUncheckedFile(
            path,
            isBuilt
                ? "a build of the commit gives other content"
                : "a build of the commit does not make it");
      }
    }
  }

  /// Returns true if the file at `path` is identical in the release and in `built`, the build's
  /// output. A metadata file such as `PKG-INFO` needs only the same meaning.
  private boolean matchesRelease(FileTree built, String path) {
    FileTree published = releaseFiles.files();
    return (published.hasFile(path) && built.fingerprint(path).equals(published.fingerprint(path)))
        || readComparableMetadata(built, path)
            .filter(
                metadata -> readComparableMetadata(published, path).equals(Optional.of(metadata)))
            .isPresent();
  }

  /// Parses a package metadata file, such as `PKG-INFO`, into a value that can be compared with
  /// `equals`. Returns empty if the file is missing or is not package metadata.
  private static Optional<Object> readComparableMetadata(FileTree tree, String path) {
    return tree.readBytes(path)
        .filter(_ -> ReleaseToCommitComparer.isMetadata(path))
        .map(content -> parseComparableMetadata(path, content));
  }

  private static Object parseComparableMetadata(String path, byte[] content) {
    Digest contentDigest = Digest.ofUtf8(FileContentClassifier.decodeLatin1(content));
    return switch (ArchiveMemberPaths.fileName(path)) {
      case "PKG-INFO", "METADATA" -> CoreMetadata.parse(content);
      case "requires.txt" ->
          DeclaredRequirement.parseEggRequiresTxt(FileContentClassifier.decodeLatin1(content))
              .stream()
              .map(DeclaredRequirement::text)
              .collect(Collectors.toSet());
      case "entry_points.txt" ->
          EntryPoints.parse(content).<Object>map(entryPoints -> entryPoints).orElse(contentDigest);
      default -> contentDigest;
    };
  }
}
