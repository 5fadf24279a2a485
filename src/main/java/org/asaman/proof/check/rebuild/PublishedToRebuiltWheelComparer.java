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
import org.asaman.proof.compare.ArchiveComparer;
import org.asaman.proof.model.ByteForByteMatchStatus;
import org.asaman.proof.model.FindingCategory;
import org.asaman.proof.model.MismatchOrFailureCause;
import org.asaman.proof.model.VerificationFinding;
import org.asaman.proof.project.StaticallyAnalyzedProject;
import org.asaman.proof.rules.ArchiveMemberFindingFactory;
import org.asaman.proof.same.WheelEquivalenceCheck;
import org.asaman.proof.tree.WheelFileTree;

/// Holds wheels that were made against a hosted one.
record PublishedToRebuiltWheelComparer(
    DiskCacheStore store,
    InspectedPublishedWheel hosted,
    SdistPathsByHash sdist,
    Supplier<StaticallyAnalyzedProject> source) {
  /// More files than these are not named by a grade.
  private static final int MOST_NAMED = 3;

  /// The same for another wheel of the release.
  PublishedToRebuiltWheelComparer of(InspectedPublishedWheel other) {
    return new PublishedToRebuiltWheelComparer(store, other, sdist, source);
  }

  /// Grades a wheel of the store. One that is named otherwise is for other interpreters, whatever
  /// it holds, and never the same.
  RebuildComparisonResult judge(PublishedWheelRebuilder.RebuiltWheel result) {
    return judge(result, false);
  }

  /// The same, with a proof of its machine code where one succeeds.
  RebuildComparisonResult prove(PublishedWheelRebuilder.RebuiltWheel result) {
    return judge(result, true);
  }

  private RebuildComparisonResult judge(
      PublishedWheelRebuilder.RebuiltWheel result, boolean proves) {
    Path folder = store.createTempFolder("reproduce");
    try {
      Path file = folder.resolve("made.whl");
      store.materialize(result.digest(), file);
      try (WheelFileTree published = new WheelFileTree(hosted.name().fileName(), hosted.file());
          WheelFileTree rebuilt = new WheelFileTree(result.fileName(), file)) {
        return judge(
            result,
            file,
            new PublishedAndRebuiltWheels(hosted.name(), published, rebuilt, sdist, source),
            proves);
      }
    } catch (IOException e) {
      throw AsamanException.badFile(folder, "cannot be used", e);
    } finally {
      store.deleteTempFolder(folder);
    }
  }

  private RebuildComparisonResult judge(
      PublishedWheelRebuilder.RebuiltWheel built,
      Path file,
      PublishedAndRebuiltWheels wheels,
      boolean proves)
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
            || WheelEquivalenceCheck.isSameButForTimes(
                hosted.file(), file, file.resolveSibling("clock.whl"));
    WheelArchiveProperties made = sameButTimes ? hosted.facts() : WheelArchiveProperties.of(file);
    // Equal bytes excuse no clash: the wheel chooses its recipe, and that may sort the members.
    List<VerificationFinding> members =
        identical
            ? ArchiveMemberFindingFactory.sharedDestinations(wheels.published)
            : RebuildFindingFactory.of(
                wheels,
                hosted.facts(),
                made,
                new ArchiveComparer().compare(hosted.file(), file).differences());
    if (proves) {
      List<String> libraries =
          members.stream()
              .filter(VerificationFinding::isBundled)
              .map(VerificationFinding::member)
              .toList();
      members =
          members.stream()
              .map(one -> wheels.prove(one, libraries))
              .sorted(VerificationFinding.WORST_FIRST)
              .toList();
    }
    String hostedName = hosted.name().fileName();
    boolean sameName = result.fileName().equals(hostedName);
    List<VerificationFinding> likeness = RebuildComparisonResult.likeness(members);
    ByteForByteMatchStatus archive =
        !sameName || !sameButTimes
            ? ByteForByteMatchStatus.NO
            : identical ? ByteForByteMatchStatus.YES : ByteForByteMatchStatus.EXCEPT_FOR_TIMES;
    RebuildSimilarityLevel grade =
        switch (archive) {
          case YES -> RebuildSimilarityLevel.IDENTICAL;
          case EXCEPT_FOR_TIMES -> RebuildSimilarityLevel.IDENTICAL_WITH_CLOCK;
          case NO -> grade(likeness);
        };
    List<MismatchOrFailureCause> causes =
        new RebuildMismatchCauseFinder(hosted.facts(), made, sdist, wheels)
            .of(grade, likeness, hostedName, result.fileName());
    boolean withAnyTools =
        members.stream()
            .anyMatch(member ->
                member.concern() == FindingCategory.NOT_IN_SDIST
                    || member.concern() == FindingCategory.ENTRY_POINTS
                    || (member.concern() == FindingCategory.OTHER_CODE
                        && sdist.has(made.sha256(member.member()))));
    return new RebuildComparisonResult(
        grade, archive, members, causes, result, sameName, made.hasMachineCode(), withAnyTools);
  }

  private static RebuildSimilarityLevel grade(List<VerificationFinding> members) {
    Set<FindingCategory> concerns =
        members.stream().map(VerificationFinding::concern).collect(Collectors.toSet());
    if (Set.of(FindingCategory.RECORD, FindingCategory.ARCHIVE, FindingCategory.COMPRESSED)
        .containsAll(concerns)) {
      return RebuildSimilarityLevel.SAME_CONTENT;
    }
    if (concerns.contains(FindingCategory.NOT_IN_SDIST)) {
      return RebuildSimilarityLevel.NOT_FROM_SDIST;
    }
    if (concerns.contains(FindingCategory.ENTRY_POINTS)
        || concerns.contains(FindingCategory.REQUIREMENTS)) {
      return RebuildSimilarityLevel.DIFFERENT;
    }
    List<VerificationFinding> installed =
        members.stream().filter(member -> member.isInstalled() && !member.isNote()).toList();
    if (installed.isEmpty()) {
      return concerns.stream().anyMatch(FindingCategory::isGrave)
          ? RebuildSimilarityLevel.DIFFERENT
          : RebuildSimilarityLevel.METADATA_ONLY;
    }
    return installed.size() <= MOST_NAMED
            && installed.stream()
                .allMatch(member ->
                    member.published()
                        && member.expected()
                        && !WheelArchiveProperties.hasLibraryName(member.member()))
        ? RebuildSimilarityLevel.SOURCE_ONLY_DIFFERS_IN
        : RebuildSimilarityLevel.DIFFERENT;
  }
}
