package org.asaman.proof.check.source;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.build.rebuild.PublishedWheelRebuilder;
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.engine.host.cache.ScratchFolder;
import org.asaman.engine.host.concurrent.Lazy;
import org.asaman.engine.host.concurrent.ValueOrProblem;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.source.git.GitCommitTree;
import org.asaman.formats.config.InstallerBuildSettings;
import org.asaman.formats.config.PackageBuildConfig;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.wheel.WheelName;
import org.asaman.proof.check.rebuild.WheelByDigestComparer;
import org.asaman.proof.model.DistributionFileId;
import org.asaman.proof.model.FindingHeadlineDetail;
import org.asaman.proof.model.FindingType;
import org.asaman.proof.model.VerificationFinding;
import org.asaman.proof.project.StaticallyAnalyzedProject;
import org.asaman.proof.recipe.LocalRebuildSummary;
import org.asaman.proof.rules.FindingCollector;
import org.asaman.proof.same.WheelEquivalenceCheck;
import org.asaman.proof.tree.ArchiveMemberPaths;
import org.asaman.proof.tree.PathMappedFileTree;
import org.asaman.proof.tree.SdistFileTree;
import org.asaman.proof.tree.WheelFileTree;

/// Builds the commit's wheel, and compares it with the wheel that the release gives. Whatever in an
/// sdist steers its build shows here.
///
/// The commit's build takes from the release only the versions of its tools and the options of the
/// recipe.
///
/// @param file the sdist, or the wheel of a release without one
/// @param commit gives the commit as a source, or throws why it cannot
public record CommitAndReleaseWheelComparer(
    Release release,
    String file,
    Digest content,
    Supplier<SourcePackage> commit,
    AlreadyComparedReleaseFiles screened,
    List<PublishedWheelRebuilder> pythons,
    ProjectConfig config) {
  /// Reads a commit while its repository is open.
  public static Supplier<SourcePackage> read(
      GitCommitTree tree,
      String folder,
      Release release,
      PublishedWheelRebuilder builds,
      ProjectConfig config) {
    try {
      SourcePackage source =
          builds.readCommit(
              tree, release, BuildGeneratedFileVerifier.settings(config, release, folder));
      return () -> source;
    } catch (AsamanException e) {
      return () -> {
        throw e;
      };
    }
  }

  /// What the two wheels install differently. Only a commit that cannot be built at all is a note.
  ///
  /// @param attempt how the published wheel was rebuilt, if it was
  public List<VerificationFinding> compare(LocalRebuildSummary attempt)
      throws InterruptedException {
    try {
      SourcePackage source = commit.get();
      PreconfiguredPackageBuilder plain =
          PreconfiguredPackageBuilder.plain(source, pythons.getFirst());
      ReleaseWheelWithBuilder reference;
      try {
        reference = reference(attempt, plain, source);
      } catch (AsamanException e) {
        VerificationFinding broken = broken(e);
        Built _ = build(source, List.of(plain));
        return List.of(broken);
      }
      // No tool or recipe that the release names may keep the commit from being built.
      return compare(
          reference,
          source,
          build(
              source,
              Stream.of(reference.way(), reference.way().withAnyVersions(), plain)
                  .distinct()
                  .toList()));
    } catch (AsamanException e) {
      return notBuilt(ProblemFormatter.oneLine(unlessTemporary(e)));
    }
  }

  private record Built(
      PreconfiguredPackageBuilder way, PublishedWheelRebuilder.RebuiltWheel wheel) {}

  /// Takes the first way that gives a readable wheel of the release.
  private Built build(SourcePackage source, List<PreconfiguredPackageBuilder> ways)
      throws InterruptedException {
    try {
      PublishedWheelRebuilder.RebuiltWheel made = ways.getFirst().build(source);
      open(made).close();
      if (WheelName.tryParse(made.fileName())
          .filter(name -> name.release().isBuildOf(release))
          .isEmpty()) {
        throw AsamanException.badWheel(made.fileName(), "is not of this release");
      }
      return new Built(ways.getFirst(), made);
    } catch (AsamanException e) {
      if (e.problem().isTransient() || ways.size() == 1) {
        throw e;
      }
      return build(source, ways.subList(1, ways.size()));
    }
  }

  /// A failure from here on adds a finding, and removes none.
  private List<VerificationFinding> compare(
      ReleaseWheelWithBuilder reference, SourcePackage source, Built built)
      throws InterruptedException {
    List<VerificationFinding> found = new ArrayList<>();
    try (SdistFileTree tree =
        SdistFileTree.read(
            source.sdist().fileName(), store().verifiedPath(source.sdist().digest()), store())) {
      Supplier<StaticallyAnalyzedProject> project =
          new Lazy<>(() ->
              StaticallyAnalyzedProject.read(
                  PathMappedFileTree.below(
                      tree, ArchiveMemberPaths.asFolder(source.config().directory())),
                  release));
      found.addAll(differences(reference, built.wheel(), project));
      soften(found, () -> sameThroughSdist(reference, built.way(), source, project));
      soften(found, () -> unstable(reference, source, built));
      if (DistributionFileId.isSdist(file) && reference.way().recipe().isEmpty()) {
        try (SdistFileTree sdist =
                SdistFileTree.read(file, store().verifiedPath(content), store());
            WheelFileTree wheel = open(built.wheel())) {
          PkgInfoRequirementsCheck.compare(reference.name(), sdist, wheel, project)
              .ifPresent(found::add);
        }
      }
    } catch (AsamanException e) {
      found.add(broken(e));
    }
    return found;
  }

  /// Makes notes of the findings that a further build of the commit explains. One that fails
  /// explains nothing.
  private static void soften(
      List<VerificationFinding> found, ValueOrProblem.Step<Predicate<VerificationFinding>> further)
      throws InterruptedException {
    try {
      if (!found.stream().allMatch(VerificationFinding::isNote)) {
        Predicate<VerificationFinding> explained = further.run();
        found.replaceAll(one -> explained.test(one) ? one.asNote() : one);
      }
    } catch (AsamanException e) {
      Problem _ = unlessTemporary(e);
    }
  }

  private VerificationFinding broken(AsamanException e) {
    return VerificationFinding.of(FindingType.BROKEN_SDIST, file)
        .naming(
            new FindingHeadlineDetail.Remark(
                FindingCollector.shown(ProblemFormatter.oneLine(unlessTemporary(e)))));
  }

  /// The note that leaves the answer to the screen.
  public List<VerificationFinding> notBuilt(String why) {
    return List.of(
        VerificationFinding.of(FindingType.NOT_CHECKED, file)
            .naming(
                new FindingHeadlineDetail.Remark(
                    FindingCollector.shown("no build of the commit confirms it: " + why)))
            .asNote());
  }

  private ReleaseWheelWithBuilder reference(
      LocalRebuildSummary attempt, PreconfiguredPackageBuilder plain, SourcePackage source)
      throws InterruptedException {
    PublishedWheelRebuilder first = pythons.getFirst();
    if (!DistributionFileId.isSdist(file)) {
      return ReleaseWheelWithBuilder.ofWheel(file, content, source, plain);
    }
    return attempt.recipe().isEmpty()
        ? ReleaseWheelWithBuilder.ofSdist(sdist(file, content), plain)
        : ReleaseWheelWithBuilder.ofRebuild(
            attempt,
            first.readCachedSdist(file, content, release, PackageBuildConfig.NONE),
            plain,
            pythons);
  }

  private SourcePackage sdist(String name, Digest archive) {
    return pythons
        .getFirst()
        .readCachedSdist(
            name, archive, release, BuildGeneratedFileVerifier.settings(config, release, ""));
  }

  /// Most publishers build an sdist first, and the wheel from that. Such a wheel lacks what the
  /// settings leave out of the sdist.
  private Predicate<VerificationFinding> sameThroughSdist(
      ReleaseWheelWithBuilder reference,
      PreconfiguredPackageBuilder way,
      SourcePackage source,
      Supplier<StaticallyAnalyzedProject> project)
      throws InterruptedException {
    try (ScratchFolder work = store().createScratchFolder("commit")) {
      Path made = way.buildSdist(source, work.path());
      Set<String> differing =
          differences(
                  reference,
                  way.build(sdist(String.valueOf(made.getFileName()), store().putFile(made))),
                  project)
              .stream()
              .filter(one -> !one.isNote())
              .map(VerificationFinding::member)
              .collect(Collectors.toSet());
      return one -> !differing.contains(one.member());
    }
  }

  /// The files that differ only where two builds of the commit do, such as in a line with the time.
  private Predicate<VerificationFinding> unstable(
      ReleaseWheelWithBuilder reference, SourcePackage source, Built built)
      throws InterruptedException {
    // The variable keeps the cache from answering.
    SourcePackage again =
        source.with(
            source
                .installer()
                .plus(
                    InstallerBuildSettings.Kind.EXTRA_BUILD_VARIABLES, List.of("SECOND_BUILD=1")));
    try (WheelFileTree second = open(built.way().build(again));
        WheelFileTree first = open(built.wheel());
        WheelFileTree released =
            new WheelFileTree(
                reference.name().fileName(), store().verifiedPath(reference.wheel()))) {
      Set<String> paths =
          WheelEquivalenceCheck.mismatches(release, first, second).stream()
              .filter(one -> one.aspect() == WheelEquivalenceCheck.Aspect.CONTENT)
              .map(WheelEquivalenceCheck.Mismatch::path)
              .filter(path -> NondeterministicLineDetector.explains(first, second, released, path))
              .collect(Collectors.toSet());
      // The wheel chooses the recipe, and may choose one that makes the commit unstable.
      boolean excused =
          !paths.isEmpty()
              && (reference.way().recipe().isEmpty()
                  || compare(LocalRebuildSummary.NONE).stream()
                      .allMatch(VerificationFinding::isNote));
      return one -> excused && paths.contains(one.member());
    }
  }

  private WheelFileTree open(PublishedWheelRebuilder.RebuiltWheel made) {
    return new WheelFileTree(made.fileName(), store().verifiedPath(made.digest()));
  }

  private List<VerificationFinding> differences(
      ReleaseWheelWithBuilder reference,
      PublishedWheelRebuilder.RebuiltWheel made,
      Supplier<StaticallyAnalyzedProject> project) {
    return WheelByDigestComparer.compare(
            reference.name(), reference.wheel(), made, project, store())
        .stream()
        .filter(one -> !screened.reports(one, project.get().plan()))
        // The rebuild of the published wheel has reported it.
        .filter(one ->
            one.rule() != FindingType.SHARED_DESTINATION || reference.way().recipe().isEmpty())
        .map(this::restated)
        .toList();
  }

  /// Built machine code has no digest that holds on other machines, so a decision on it holds for
  /// the release's file.
  private VerificationFinding restated(VerificationFinding found) {
    if (found.rule().isAboutEntries()) {
      return found;
    }
    VerificationFinding restated =
        found
            .as(FindingType.NOT_BUILT_FROM_COMMIT)
            .identified(found.identity().filter(_ -> !found.isMachineCode()));
    // One compiler built both, unless the release has only its wheel.
    boolean differs =
        found.differs() || (found.isMachineCode() && DistributionFileId.isSdist(file));
    return differs && !screened.explains(found) ? restated : restated.asNote();
  }

  private static Problem unlessTemporary(AsamanException e) {
    if (e.problem().isTransient()) {
      throw e;
    }
    return e.problem();
  }

  private DiskCacheStore store() {
    return pythons.getFirst().store();
  }
}
