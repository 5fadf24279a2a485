package org.asaman.rebuild.commit;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.build.steps.rebuild.PublishedWheelRebuilder;
import org.asaman.check.buildsystem.StaticallyAnalyzedProject;
import org.asaman.check.commit.FilesKnownToDifferFromCommit;
import org.asaman.check.commit.PkgInfoRequirementsCheck;
import org.asaman.check.compare.equivalence.WheelEquivalenceCheck;
import org.asaman.check.compare.filetree.FileTreeWithRenamedPaths;
import org.asaman.check.compare.filetree.SdistFileTree;
import org.asaman.check.compare.filetree.WheelFileTree;
import org.asaman.check.result.recipe.LocalRebuildSummary;
import org.asaman.check.rules.FindingCollector;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.config.InstallerBuildSettings;
import org.asaman.formats.config.PackageBuildConfig;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.wheel.WheelName;
import org.asaman.gate.facts.DistributionFileId;
import org.asaman.gate.facts.FindingType;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.cache.ScratchFolder;
import org.asaman.host.concurrent.Lazy;
import org.asaman.host.concurrent.ValueOrProblem;
import org.asaman.host.git.GitCommitTree;
import org.asaman.rebuild.search.CachedWheelComparer;

/// Checks that building a release's Git commit reproduces the release's wheel. This detects an
/// sdist that was modified to build differently.
///
/// @param fileName the name of the release's sdist, or of its wheel if there is no sdist
/// @param knownDifferences the differences already found by comparing the release's files with the
///   commit
public record WheelBuiltFromCommitCheck(
    Release release,
    String fileName,
    Digest fileDigest,
    Supplier<SourcePackage> commitSource,
    FilesKnownToDifferFromCommit knownDifferences,
    List<PublishedWheelRebuilder> rebuilders,
    ProjectConfig config) {
  /// Reads a Git commit's source code for a later build. A read error is deferred until that build
  /// calls the returned supplier.
  public static Supplier<SourcePackage> readCommitSource(
      GitCommitTree tree,
      String projectDirectory,
      Release release,
      PublishedWheelRebuilder rebuilder,
      ProjectConfig config) {
    // Read the commit now, while the repository is still open.
    try {
      SourcePackage source =
          rebuilder.readCommit(
              tree,
              release,
              GeneratedSourceFileVerifier.createBuildConfig(config, release, projectDirectory));
      return () -> source;
    } catch (AsamanException e) {
      return () -> {
        throw e;
      };
    }
  }

  /// Builds a wheel from the Git commit and returns its differences from the release's wheel.
  ///
  /// @param rebuildSummary supplies the build settings, if the wheel was already rebuilt from the
  ///   sdist
  public List<VerificationFinding> compare(LocalRebuildSummary rebuildSummary)
      throws InterruptedException {
    try {
      SourcePackage source = commitSource.get();
      WheelAndSdistBuilder defaultBuilder =
          WheelAndSdistBuilder.createDefault(source, rebuilders.getFirst());
      WheelWithBuildSettings releaseWheel;
      try {
        releaseWheel = resolveReleaseWheel(rebuildSummary, defaultBuilder, source);
      } catch (AsamanException e) {
        VerificationFinding brokenSdistFinding = createBrokenSdistFinding(e);
        CommitBuild _ = buildWithFallback(source, List.of(defaultBuilder));
        return List.of(brokenSdistFinding);
      }
      // The untrusted release influences this build only through build dependency versions and
      // build options. Fall back to the default builder, so that a release cannot evade the check
      // by choosing values that fail.
      return compareWheels(
          releaseWheel,
          source,
          buildWithFallback(
              source,
              Stream.of(
                      releaseWheel.builder(),
                      releaseWheel.builder().withUnpinnedBuildDependencies(),
                      defaultBuilder)
                  .distinct()
                  .toList()));
    } catch (AsamanException e) {
      // A commit that fails to build gives only a minor finding.
      e.rethrowIfTransient();
      return createNotBuiltFinding(ProblemFormatter.oneLine(e.problem()));
    }
  }

  private record CommitBuild(
      WheelAndSdistBuilder builder, PublishedWheelRebuilder.RebuiltWheel wheel) {}

  /// Tries the builders in order until one produces a readable wheel with the release's name and
  /// version.
  private CommitBuild buildWithFallback(SourcePackage source, List<WheelAndSdistBuilder> builders)
      throws InterruptedException {
    try {
      PublishedWheelRebuilder.RebuiltWheel builtWheel = builders.getFirst().build(source);
      openWheel(builtWheel).close();
      if (WheelName.tryParse(builtWheel.fileName())
          .filter(name -> name.release().isBuildOf(release))
          .isEmpty()) {
        Message explanation =
            Message.of("cannot verify " + release.displayName() + " against its git commit")
                .withCause("the commit builds another name or version: " + builtWheel.fileName())
                .withHints(Hint.of("ask the maintainers which commit the release was built from"));
        throw new AsamanException(
            new Problem.BadWheel(
                builtWheel.fileName(), "", "is not of this release", Optional.of(explanation)));
      }
      return new CommitBuild(builders.getFirst(), builtWheel);
    } catch (AsamanException e) {
      if (e.problem().isTransient() || builders.size() == 1) {
        throw e;
      }
      return buildWithFallback(source, builders.subList(1, builders.size()));
    }
  }

  /// Returns the differences between the wheel built from the Git commit and the release's wheel.
  private List<VerificationFinding> compareWheels(
      WheelWithBuildSettings releaseWheel, SourcePackage source, CommitBuild commitBuild)
      throws InterruptedException {
    List<VerificationFinding> findings = new ArrayList<>();
    try (SdistFileTree tree =
        SdistFileTree.read(
            source.sdist().fileName(), store().verifiedPath(source.sdist().digest()), store())) {
      Supplier<StaticallyAnalyzedProject> project =
          new Lazy<>(() ->
              StaticallyAnalyzedProject.analyze(
                  FileTreeWithRenamedPaths.ofSubdirectory(
                      tree, ArchiveMemberPaths.toDirectoryPath(source.config().directory())),
                  release));
      findings.addAll(findDifferences(releaseWheel, commitBuild.wheel(), project));
      downgradeHarmlessFindings(
          findings,
          () -> recheckByBuildingViaSdist(releaseWheel, commitBuild.builder(), source, project));
      downgradeHarmlessFindings(
          findings, () -> explainByNondeterminism(releaseWheel, source, commitBuild));
      if (DistributionFileId.isSdist(fileName) && releaseWheel.builder().recipe().isEmpty()) {
        try (SdistFileTree sdist =
                SdistFileTree.read(fileName, store().verifiedPath(fileDigest), store());
            WheelFileTree wheel = openWheel(commitBuild.wheel())) {
          PkgInfoRequirementsCheck.compare(releaseWheel.name(), sdist, wheel, project)
              .ifPresent(findings::add);
        }
      }
    } catch (AsamanException e) {
      // Report the error as one more finding. Throwing would hide the findings collected so far.
      findings.add(createBrokenSdistFinding(e));
    }
    return findings;
  }

  /// Marks each harmless finding in `findings` as minor.
  ///
  /// @param harmlessnessCheck determines which findings are harmless, such as those caused by a
  ///   timestamp
  private static void downgradeHarmlessFindings(
      List<VerificationFinding> findings,
      ValueOrProblem.Step<Predicate<VerificationFinding>> harmlessnessCheck)
      throws InterruptedException {
    try {
      // Run the check only if needed, because it builds the commit again.
      if (!findings.stream().allMatch(VerificationFinding::isMinor)) {
        Predicate<VerificationFinding> isExplained = harmlessnessCheck.run();
        findings.replaceAll(finding -> isExplained.test(finding) ? finding.asMinor() : finding);
      }
    } catch (AsamanException e) {
      // If the extra build fails, the findings stay unchanged.
      e.rethrowIfTransient();
    }
  }

  private VerificationFinding createBrokenSdistFinding(AsamanException e) {
    e.rethrowIfTransient();
    return FindingCollector.createRemark(
        FindingType.BROKEN_SDIST, fileName, ProblemFormatter.oneLine(e.problem()));
  }

  /// Returns a list with one minor finding, which tells the user why the Git commit was not built.
  public List<VerificationFinding> createNotBuiltFinding(String reason) {
    return List.of(
        FindingCollector.createRemark(
                FindingType.NOT_CHECKED, fileName, "no build of the commit confirms it: " + reason)
            .asMinor());
  }

  private WheelWithBuildSettings resolveReleaseWheel(
      LocalRebuildSummary rebuildSummary, WheelAndSdistBuilder defaultBuilder, SourcePackage source)
      throws InterruptedException {
    PublishedWheelRebuilder preferredRebuilder = rebuilders.getFirst();
    if (!DistributionFileId.isSdist(fileName)) {
      return WheelWithBuildSettings.ofPublishedWheel(fileName, fileDigest, source, defaultBuilder);
    }
    return rebuildSummary.recipe().isEmpty()
        ? WheelWithBuildSettings.ofSdist(readCachedSdist(fileName, fileDigest), defaultBuilder)
        : WheelWithBuildSettings.ofRebuild(
            rebuildSummary,
            preferredRebuilder.readCachedSdist(
                fileName, fileDigest, release, PackageBuildConfig.NONE),
            defaultBuilder,
            rebuilders);
  }

  private SourcePackage readCachedSdist(String name, Digest sdistDigest) {
    return rebuilders
        .getFirst()
        .readCachedSdist(
            name,
            sdistDigest,
            release,
            GeneratedSourceFileVerifier.createBuildConfig(config, release, ""));
  }

  /// Builds the commit into an sdist and then into a wheel, as most publishers do, and compares the
  /// result with `releaseWheel`.
  ///
  /// @return a predicate that is true for a finding whose file now matches
  private Predicate<VerificationFinding> recheckByBuildingViaSdist(
      WheelWithBuildSettings releaseWheel,
      WheelAndSdistBuilder builder,
      SourcePackage source,
      Supplier<StaticallyAnalyzedProject> project)
      throws InterruptedException {
    // Unlike a wheel built directly from the commit, this wheel lacks the files that the sdist
    // excludes.
    try (ScratchFolder workDirectory = store().createScratchFolder("commit")) {
      Path builtSdist = builder.buildSdist(source, workDirectory.path());
      Set<String> differingPaths =
          findDifferences(
                  releaseWheel,
                  builder.build(
                      readCachedSdist(
                          String.valueOf(builtSdist.getFileName()), store().putFile(builtSdist))),
                  project)
              .stream()
              .filter(finding -> !finding.isMinor())
              .map(VerificationFinding::path)
              .collect(Collectors.toSet());
      return finding -> !differingPaths.contains(finding.path());
    }
  }

  /// Builds the commit a second time to detect nondeterministic output, such as a timestamp.
  ///
  /// @return a predicate that matches the findings caused only by such output
  private Predicate<VerificationFinding> explainByNondeterminism(
      WheelWithBuildSettings releaseWheel, SourcePackage source, CommitBuild commitBuild)
      throws InterruptedException {
    // The dummy variable changes the cache key, which forces a real second build.
    SourcePackage cacheBypassingSource =
        source.with(
            source
                .installer()
                .plus(
                    InstallerBuildSettings.Kind.EXTRA_BUILD_VARIABLES, List.of("SECOND_BUILD=1")));
    try (WheelFileTree secondBuild = openWheel(commitBuild.builder().build(cacheBypassingSource));
        WheelFileTree firstBuild = openWheel(commitBuild.wheel());
        WheelFileTree releaseFiles =
            new WheelFileTree(
                releaseWheel.name().fileName(), store().verifiedPath(releaseWheel.wheelDigest()))) {
      Set<String> nondeterministicPaths =
          WheelEquivalenceCheck.findMismatches(release, firstBuild, secondBuild).stream()
              .filter(mismatch -> mismatch.kind() == WheelEquivalenceCheck.MismatchKind.CONTENT)
              .map(WheelEquivalenceCheck.InstallMismatch::path)
              .filter(path ->
                  BuildNondeterminismDetector.differsOnlyInVaryingLines(
                      firstBuild, secondBuild, releaseFiles, path))
              .collect(Collectors.toSet());
      // The rebuild options are derived from the published wheel, so an attacker could pick options
      // that make the build nondeterministic. The comparison must therefore also pass without those
      // options.
      boolean isNondeterminismAccepted =
          !nondeterministicPaths.isEmpty()
              && (releaseWheel.builder().recipe().isEmpty()
                  || compare(LocalRebuildSummary.NONE).stream()
                      .allMatch(VerificationFinding::isMinor));
      return finding -> isNondeterminismAccepted && nondeterministicPaths.contains(finding.path());
    }
  }

  private WheelFileTree openWheel(PublishedWheelRebuilder.RebuiltWheel builtWheel) {
    return new WheelFileTree(builtWheel.fileName(), store().verifiedPath(builtWheel.digest()));
  }

  private List<VerificationFinding> findDifferences(
      WheelWithBuildSettings releaseWheel,
      PublishedWheelRebuilder.RebuiltWheel builtWheel,
      Supplier<StaticallyAnalyzedProject> project) {
    return CachedWheelComparer.compare(
            releaseWheel.name(), releaseWheel.wheelDigest(), builtWheel, project, store())
        .stream()
        .filter(finding ->
            !knownDifferences.isAlreadyReported(finding, project.get().predictedContents()))
        // If the published wheel was rebuilt, that rebuild has already reported any
        // SHARED_DESTINATION finding.
        .filter(finding ->
            finding.type() != FindingType.SHARED_DESTINATION
                || releaseWheel.builder().recipe().isEmpty())
        .map(this::toCommitFinding)
        .toList();
  }

  /// Converts a generic finding, such as "file changed", into a finding that the file was not built
  /// from the Git commit.
  private VerificationFinding toCommitFinding(VerificationFinding finding) {
    if (finding.type().isAboutArchiveStructure()) {
      return finding;
    }
    // Drop the fingerprint of machine code, because locally compiled bytes vary between machines. A
    // user who accepts such a finding accepts the published file instead.
    VerificationFinding commitFinding =
        finding
            .withType(FindingType.NOT_BUILT_FROM_COMMIT)
            .withFingerprint(finding.fingerprint().filter(_ -> !finding.isUnprovenMachineCode()));
    // If the release has an sdist, both wheels were built locally with one compiler, so their
    // machine code must match.
    boolean differs =
        finding.isMismatch()
            || (finding.isUnprovenMachineCode() && DistributionFileId.isSdist(fileName));
    return differs && !knownDifferences.isAlreadyAccepted(finding)
        ? commitFinding
        : commitFinding.asMinor();
  }

  private DiskCacheStore store() {
    return rebuilders.getFirst().store();
  }
}
