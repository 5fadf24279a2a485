package org.asaman.proof.check.source;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.asaman.engine.fetch.SourcePackage;
import org.asaman.engine.git.CommitTree;
import org.asaman.engine.index.Lazy;
import org.asaman.engine.rebuild.RecipeBuilds;
import org.asaman.engine.store.Store;
import org.asaman.formats.config.Config;
import org.asaman.formats.config.InstallerSettings;
import org.asaman.formats.config.PackageConfig;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.Wording;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.wheel.WheelName;
import org.asaman.proof.check.rebuild.TwoWheels;
import org.asaman.proof.model.Artifact;
import org.asaman.proof.model.Fact;
import org.asaman.proof.model.Finding;
import org.asaman.proof.model.Rule;
import org.asaman.proof.project.Project;
import org.asaman.proof.recipe.RebuildAttempt;
import org.asaman.proof.rules.Ledger;
import org.asaman.proof.same.WheelComparison;
import org.asaman.proof.tree.FilePaths;
import org.asaman.proof.tree.MappedTree;
import org.asaman.proof.tree.SdistTree;
import org.asaman.proof.tree.WheelTree;

/// Builds the commit's wheel, and compares it with the wheel that the release gives. Whatever in an
/// sdist steers its build shows here.
///
/// The commit's build takes from the release only the versions of its tools and the options of the
/// recipe.
///
/// @param file the sdist, or the wheel of a release without one
/// @param commit gives the commit as a source, or throws why it cannot
public record CommitProof(
    Release release,
    String file,
    Digest content,
    Supplier<SourcePackage> commit,
    ScreenedFiles screened,
    List<RecipeBuilds> pythons,
    Config config) {
  /// Reads a commit while its repository is open.
  public static Supplier<SourcePackage> read(
      CommitTree tree, String folder, Release release, RecipeBuilds builds, Config config) {
    try {
      SourcePackage source =
          builds.source(tree, release, CommitBuild.settings(config, release, folder));
      return () -> source;
    } catch (AsamanException e) {
      return () -> {
        throw e;
      };
    }
  }

  /// What the two wheels install differently. If either cannot be built, that is a note.
  ///
  /// @param attempt how the published wheel was rebuilt, if it was
  public List<Finding> compare(RebuildAttempt attempt) throws InterruptedException {
    try {
      SourcePackage source = commit.get();
      ReleaseBuild reference = reference(attempt, source);
      try {
        return compare(reference, source);
      } catch (AsamanException e) {
        if (e.problem().mayPass() || reference.tools().pins().isEmpty()) {
          throw e;
        }
        // A version that the release names must not keep the commit from being built.
        return compare(reference.withAnyVersions(), source);
      }
    } catch (AsamanException e) {
      return notBuilt(Wording.lines(unlessTemporary(e)).getFirst());
    }
  }

  private List<Finding> compare(ReleaseBuild reference, SourcePackage source)
      throws InterruptedException {
    RecipeBuilds.Made made = reference.build(source);
    if (!WheelName.tryParse(made.fileName()).map(WheelName::release).equals(Optional.of(release))) {
      return notBuilt("it gives " + made.fileName());
    }
    try (SdistTree tree =
        SdistTree.read(source.sdist().fileName(), store().path(source.sdist().digest()), store())) {
      Supplier<Project> project =
          new Lazy<>(() ->
              Project.read(
                  MappedTree.below(tree, FilePaths.asFolder(source.config().directory())),
                  release));
      List<Finding> found = new ArrayList<>(differences(reference, made, project));
      if (!found.stream().allMatch(Finding::isNote)) {
        Set<String> serious =
            throughSdist(reference, source)
                .map(other -> differences(reference, other, project))
                .orElse(found)
                .stream()
                .filter(one -> !one.isNote())
                .map(Finding::member)
                .collect(Collectors.toCollection(HashSet::new));
        if (!serious.isEmpty()) {
          unstable(reference, source, made).forEach(serious::remove);
        }
        found.replaceAll(one -> serious.contains(one.member()) ? one : one.asNote());
      }
      if (Artifact.isSdist(file) && reference.recipe().isEmpty()) {
        try (SdistTree sdist = SdistTree.read(file, store().path(content), store());
            WheelTree built = open(made)) {
          StaticMetadata.compare(reference.name(), sdist, built, project).ifPresent(found::add);
        }
      }
      return found;
    }
  }

  /// The note that leaves the answer to the screen.
  public List<Finding> notBuilt(String why) {
    return List.of(
        Finding.of(Rule.NOT_CHECKED, file)
            .naming(new Fact.Remark(Ledger.shown("no build of the commit confirms it: " + why)))
            .asNote());
  }

  private ReleaseBuild reference(RebuildAttempt attempt, SourcePackage source)
      throws InterruptedException {
    RecipeBuilds first = pythons.getFirst();
    if (!Artifact.isSdist(file)) {
      return ReleaseBuild.ofWheel(file, content, source, first);
    }
    return attempt.recipe().isEmpty()
        ? ReleaseBuild.ofSdist(sdist(file, content), source, first)
        : ReleaseBuild.ofRebuild(
            attempt, first.source(file, content, release, PackageConfig.NONE), source, pythons);
  }

  private SourcePackage sdist(String name, Digest archive) {
    return pythons
        .getFirst()
        .source(name, archive, release, CommitBuild.settings(config, release, ""));
  }

  /// Most publishers build an sdist first, and the wheel from that. Such a wheel lacks what the
  /// settings leave out of the sdist.
  private Optional<RecipeBuilds.Made> throughSdist(ReleaseBuild reference, SourcePackage source)
      throws InterruptedException {
    Path work = store().temporaryFolder("commit");
    try {
      Path made = reference.buildSdist(source, work);
      return Optional.of(
          reference.build(sdist(String.valueOf(made.getFileName()), store().putFile(made))));
    } catch (AsamanException e) {
      Problem _ = unlessTemporary(e);
      return Optional.empty();
    } finally {
      store().discard(work);
    }
  }

  /// The files that differ between two builds of the commit, such as one that holds the time.
  private List<String> unstable(
      ReleaseBuild reference, SourcePackage source, RecipeBuilds.Made made)
      throws InterruptedException {
    // The variable keeps the cache from answering.
    SourcePackage again =
        source.with(
            source
                .installer()
                .plus(InstallerSettings.Kind.EXTRA_BUILD_VARIABLES, List.of("SECOND_BUILD=1")));
    try (WheelTree second = open(reference.build(again));
        WheelTree first = open(made)) {
      return WheelComparison.mismatches(release, first, second).stream()
          .map(WheelComparison.Mismatch::path)
          .toList();
    } catch (AsamanException e) {
      Problem _ = unlessTemporary(e);
      return List.of();
    }
  }

  private WheelTree open(RecipeBuilds.Made made) {
    return new WheelTree(made.fileName(), store().path(made.wheel()));
  }

  private List<Finding> differences(
      ReleaseBuild reference, RecipeBuilds.Made made, Supplier<Project> project) {
    return TwoWheels.compare(reference.name(), reference.wheel(), made, project, store()).stream()
        .filter(one -> !screened.reports(one, project.get().plan()))
        .map(this::restated)
        .toList();
  }

  /// Built machine code has no digest that holds on other machines, so a decision on it holds for
  /// the release's file.
  private Finding restated(Finding found) {
    if (found.rule() == Rule.EXECUTABLE_BIT || found.rule() == Rule.EMPTY_FOLDER) {
      return found;
    }
    Finding restated =
        found
            .as(Rule.NOT_BUILT_FROM_COMMIT)
            .identified(found.identity().filter(_ -> !found.isMachineCode()));
    return found.differs() && !screened.explains(found) ? restated : restated.asNote();
  }

  private static Problem unlessTemporary(AsamanException e) {
    if (e.problem().mayPass()) {
      throw e;
    }
    return e.problem();
  }

  private Store store() {
    return pythons.getFirst().store();
  }
}
