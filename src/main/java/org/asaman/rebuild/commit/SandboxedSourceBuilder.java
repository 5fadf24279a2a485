package org.asaman.rebuild.commit;

import java.time.Instant;
import java.util.List;
import java.util.function.Supplier;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.build.steps.rebuild.PublishedWheelRebuilder;
import org.asaman.check.commit.ReleaseToCommitDifferenceCollector;
import org.asaman.check.commit.SourceBuilder;
import org.asaman.check.compare.filetree.CommitFileTree;
import org.asaman.check.compare.filetree.SdistOrWheelWithGitBlobIds;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.requirements.Release;
import org.asaman.host.git.GitCommitTree;
import org.asaman.host.index.DistributionFile;

/// The [SourceBuilder] that runs the build engine.
public record SandboxedSourceBuilder(PublishedWheelRebuilder rebuilder, ProjectConfig config)
    implements SourceBuilder {
  public static List<SourceBuilder> listFor(
      List<PublishedWheelRebuilder> rebuilders, ProjectConfig config) {
    return rebuilders.stream()
        .<SourceBuilder>map(rebuilder -> new SandboxedSourceBuilder(rebuilder, config))
        .toList();
  }

  @Override
  public void explainGeneratedFiles(
      Release release,
      SdistOrWheelWithGitBlobIds releaseFiles,
      CommitFileTree commit,
      ReleaseToCommitDifferenceCollector collector)
      throws InterruptedException {
    new GeneratedSourceFileVerifier(release, releaseFiles, commit, rebuilder, collector)
        .run(config);
  }

  @Override
  public Wheel buildWheelFromSdist(Release release, DistributionFile sdist, Digest content)
      throws InterruptedException {
    SourcePackage source =
        rebuilder.readCachedSdist(
            sdist.filename(),
            content,
            release,
            GeneratedSourceFileVerifier.createBuildConfig(config, release, ""));
    return build(
        WheelAndSdistBuilder.createFor(sdist.uploadTime().orElseGet(Instant::now), rebuilder),
        source);
  }

  @Override
  public PreparedBuild prepareCommit(
      Release release, GitCommitTree commit, String projectDirectory) {
    Supplier<SourcePackage> source =
        WheelBuiltFromCommitCheck.readCommitSource(
            commit, projectDirectory, release, rebuilder, config);
    return () -> build(WheelAndSdistBuilder.createDefault(source.get(), rebuilder), source.get());
  }

  private static Wheel build(WheelAndSdistBuilder builder, SourcePackage source)
      throws InterruptedException {
    PublishedWheelRebuilder.RebuiltWheel wheel = builder.build(source);
    return new Wheel(wheel.fileName(), wheel.digest());
  }
}
