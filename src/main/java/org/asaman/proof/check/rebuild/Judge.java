package org.asaman.proof.check.rebuild;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.asaman.engine.build.rebuild.PublishedWheelRebuilder;
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.wheel.WheelName;
import org.asaman.proof.compare.Comparer;
import org.asaman.proof.model.Cause;
import org.asaman.proof.model.Concern;
import org.asaman.proof.model.Finding;
import org.asaman.proof.model.SameArchive;
import org.asaman.proof.project.Project;
import org.asaman.proof.rules.Entries;
import org.asaman.proof.same.WheelComparison;
import org.asaman.proof.tree.WheelTree;

/// Holds wheels that were made against a hosted one.
record Judge(
    DiskCacheStore store, HostedWheel hosted, SdistContent sdist, Supplier<Project> source) {
  /// More files than these are not named by a grade.
  private static final int MOST_NAMED = 3;

  /// The same for another wheel of the release.
  Judge of(HostedWheel other) {
    return new Judge(store, other, sdist, source);
  }

  /// Grades a wheel of the store. One that is named otherwise is for other interpreters, whatever
  /// it holds, and never the same.
  Judged judge(PublishedWheelRebuilder.RebuiltWheel result) {
    return judge(result, false);
  }

  /// The same, with a proof of its machine code where one succeeds.
  Judged prove(PublishedWheelRebuilder.RebuiltWheel result) {
    return judge(result, true);
  }

  private Judged judge(PublishedWheelRebuilder.RebuiltWheel result, boolean proves) {
    Path folder = store.createTempFolder("reproduce");
    try {
      Path file = folder.resolve("made.whl");
      store.materialize(result.digest(), file);
      try (WheelTree published = new WheelTree(hosted.name().fileName(), hosted.file());
          WheelTree rebuilt = new WheelTree(result.fileName(), file)) {
        return judge(
            result, file, new WheelPair(hosted.name(), published, rebuilt, sdist, source), proves);
      }
    } catch (IOException e) {
      throw AsamanException.badFile(folder, "cannot be used", e);
    } finally {
      store.deleteTempFolder(folder);
    }
  }

  private Judged judge(
      PublishedWheelRebuilder.RebuiltWheel built, Path file, WheelPair wheels, boolean proves)
      throws IOException {
    // A hermetic release has the normalized name, whatever its backend called the wheel.
    PublishedWheelRebuilder.RebuiltWheel result =
        WheelName.tryParse(built.fileName())
            .map(name -> name.normalized().fileName())
            .filter(name ->
                name.equals(hosted.name().fileName()) && built.digest().equals(hosted.digest()))
            .map(built::withFileName)
            .orElse(built);
    boolean identical = result.digest().equals(hosted.digest());
    boolean sameButTimes =
        identical
            || WheelComparison.isSameButForTimes(
                hosted.file(), file, file.resolveSibling("clock.whl"));
    WheelFacts made = sameButTimes ? hosted.facts() : WheelFacts.of(file);
    // Equal bytes excuse no clash: the wheel chooses its recipe, and that may sort the members.
    List<Finding> members =
        identical
            ? Entries.sharedDestinations(wheels.published)
            : Findings.of(
                wheels,
                hosted.facts(),
                made,
                new Comparer().compare(hosted.file(), file).differences());
    if (proves) {
      List<String> libraries =
          members.stream().filter(Finding::isBundled).map(Finding::member).toList();
      members =
          members.stream()
              .map(one -> wheels.prove(one, libraries))
              .sorted(Finding.WORST_FIRST)
              .toList();
    }
    String hostedName = hosted.name().fileName();
    boolean sameName = result.fileName().equals(hostedName);
    List<Finding> likeness = Judged.likeness(members);
    SameArchive archive =
        !sameName || !sameButTimes
            ? SameArchive.NO
            : identical ? SameArchive.YES : SameArchive.EXCEPT_FOR_TIMES;
    Grade grade =
        switch (archive) {
          case YES -> Grade.IDENTICAL;
          case EXCEPT_FOR_TIMES -> Grade.IDENTICAL_WITH_CLOCK;
          case NO -> grade(likeness);
        };
    List<Cause> causes =
        new Causes(hosted.facts(), made, sdist, wheels)
            .of(grade, likeness, hostedName, result.fileName());
    boolean withAnyTools =
        members.stream()
            .anyMatch(member ->
                member.concern() == Concern.NOT_IN_SDIST
                    || member.concern() == Concern.ENTRY_POINTS
                    || (member.concern() == Concern.OTHER_CODE
                        && sdist.has(made.sha256(member.member()))));
    return new Judged(
        grade, archive, members, causes, result, sameName, made.hasMachineCode(), withAnyTools);
  }

  private static Grade grade(List<Finding> members) {
    Set<Concern> concerns = members.stream().map(Finding::concern).collect(Collectors.toSet());
    if (Set.of(Concern.RECORD, Concern.ARCHIVE, Concern.COMPRESSED).containsAll(concerns)) {
      return Grade.SAME_CONTENT;
    }
    if (concerns.contains(Concern.NOT_IN_SDIST)) {
      return Grade.NOT_FROM_SDIST;
    }
    if (concerns.contains(Concern.ENTRY_POINTS) || concerns.contains(Concern.REQUIREMENTS)) {
      return Grade.DIFFERENT;
    }
    List<Finding> installed =
        members.stream().filter(member -> member.isInstalled() && !member.isNote()).toList();
    if (installed.isEmpty()) {
      return concerns.stream().anyMatch(Concern::isGrave) ? Grade.DIFFERENT : Grade.METADATA_ONLY;
    }
    return installed.size() <= MOST_NAMED
            && installed.stream()
                .allMatch(member ->
                    member.published()
                        && member.expected()
                        && !WheelFacts.hasLibraryName(member.member()))
        ? Grade.SOURCE_ONLY_DIFFERS_IN
        : Grade.DIFFERENT;
  }
}
