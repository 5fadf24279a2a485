package org.asaman.rebuild.search;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.asaman.build.steps.frontend.BuildHints;
import org.asaman.build.steps.rebuild.PublishedWheelRebuilder;
import org.asaman.check.buildsystem.StaticallyAnalyzedProject;
import org.asaman.check.compare.diff.ArchiveComparer;
import org.asaman.check.compare.diff.MachineCodeProver;
import org.asaman.check.compare.equivalence.WheelEquivalenceCheck;
import org.asaman.check.compare.filetree.WheelFileTree;
import org.asaman.check.rules.ArchiveStructureFindingFactory;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.wheel.MachineCode;
import org.asaman.formats.wheel.WheelName;
import org.asaman.gate.facts.FindingCategory;
import org.asaman.gate.facts.RebuildSimilarityLevel;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.gate.facts.VerificationResultCause;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.cache.ScratchFolder;

/// Compares rebuilt wheels with one published wheel.
record PublishedToRebuiltWheelComparer(
    DiskCacheStore cache,
    PublishedWheelFile publishedWheel,
    SdistPathsByHash sdist,
    Supplier<StaticallyAnalyzedProject> source) {
  /// A rebuild with more changed files than this is ranked as [RebuildSimilarityLevel#DIFFERENT].
  private static final int MAX_FILES_FOR_NEAR_MATCH = 3;

  /// Returns a comparer for another published wheel of the same release.
  PublishedToRebuiltWheelComparer withPublishedWheel(PublishedWheelFile wheel) {
    return new PublishedToRebuiltWheelComparer(cache, wheel, sdist, source);
  }

  /// Compares a rebuilt wheel with the published wheel, without disassembling machine code.
  RebuildComparisonResult compare(PublishedWheelRebuilder.RebuiltWheel rebuiltWheel) {
    return compare(rebuiltWheel, Optional.empty());
  }

  /// Compares a rebuilt wheel with the published wheel, and also checks whether differing binaries
  /// have equivalent machine code.
  RebuildComparisonResult compareIncludingMachineCode(
      PublishedWheelRebuilder.RebuiltWheel rebuiltWheel, MachineCodeProver prover) {
    return compare(rebuiltWheel, Optional.of(prover));
  }

  private RebuildComparisonResult compare(
      PublishedWheelRebuilder.RebuiltWheel rebuiltWheel, Optional<MachineCodeProver> prover) {
    ScratchFolder tempDirectory = cache.createScratchFolder("reproduce");
    try (tempDirectory) {
      Path rebuiltFile = tempDirectory.resolve("made.whl");
      cache.materialize(rebuiltWheel.digest(), rebuiltFile);
      try (WheelFileTree published = publishedWheel.open();
          WheelFileTree rebuilt = new WheelFileTree(rebuiltWheel.fileName(), rebuiltFile)) {
        PublishedAndRebuiltWheels wheels =
            new PublishedAndRebuiltWheels(publishedWheel.name(), published, rebuilt, sdist, source);
        return compare(rebuiltWheel, rebuiltFile, wheels, prover);
      }
    } catch (IOException e) {
      throw AsamanException.badFile(
          tempDirectory.path(), "failed to write the wheels to compare", e, BuildHints.CHECK_CACHE);
    }
  }

  private RebuildComparisonResult compare(
      PublishedWheelRebuilder.RebuiltWheel buildOutput,
      Path rebuiltFile,
      PublishedAndRebuiltWheels wheels,
      Optional<MachineCodeProver> prover)
      throws IOException {
    String publishedName = publishedWheel.name().fileName();
    boolean isIdentical = buildOutput.digest().equals(publishedWheel.digest());
    // Hermetic releases are published under the normalized file name, which may differ from the
    // name that the backend chose.
    PublishedWheelRebuilder.RebuiltWheel rebuiltWheel =
        WheelName.tryParse(buildOutput.fileName())
            .map(name -> name.normalized().fileName())
            .filter(name -> isIdentical && name.equals(publishedName))
            .map(buildOutput::withFileName)
            .orElse(buildOutput);
    boolean isSameExceptTimestamps =
        isIdentical
            || WheelEquivalenceCheck.isIdenticalExceptForTimestamps(
                publishedWheel.file(), rebuiltFile, rebuiltFile.resolveSibling("clock.whl"));
    WheelArchiveProperties rebuiltProperties =
        isSameExceptTimestamps
            ? publishedWheel.properties()
            : WheelArchiveProperties.read(rebuiltFile);
    // Even for identical wheels, report members that install to the same path. Member order decides
    // which one wins, and the rebuild may have sorted its members to match the published wheel.
    List<VerificationFinding> findings =
        isIdentical
            ? ArchiveStructureFindingFactory.findInstallPathCollisions(wheels.published)
            : RebuildDifferenceClassifier.createFindings(
                wheels,
                publishedWheel.properties(),
                rebuiltProperties,
                new ArchiveComparer().compare(publishedWheel.file(), rebuiltFile).differences());
    if (prover.isPresent()) {
      List<String> libraries =
          findings.stream()
              .filter(VerificationFinding::isBundledLibrary)
              .map(VerificationFinding::path)
              .toList();
      findings =
          findings.stream()
              .map(finding -> wheels.compareMachineCode(prover.get(), finding, libraries))
              .sorted(VerificationFinding.WORST_FIRST)
              .toList();
    }
    boolean hasSameName = rebuiltWheel.fileName().equals(publishedName);
    List<VerificationFinding> rankingFindings =
        RebuildComparisonResult.selectFindingsForRanking(findings);
    // Wheels with different file names never count as identical, because their tags may select
    // different interpreters.
    RebuildSimilarityLevel similarity =
        !hasSameName || !isSameExceptTimestamps
            ? classifySimilarity(rankingFindings)
            : isIdentical
                ? RebuildSimilarityLevel.IDENTICAL
                : RebuildSimilarityLevel.IDENTICAL_WITH_CLOCK;
    List<VerificationResultCause> causes =
        new RebuildMismatchCauseFinder(publishedWheel.properties(), rebuiltProperties, wheels)
            .findCauses(similarity, rankingFindings, publishedName, rebuiltWheel.fileName());
    boolean differsWithAnyBuildDependencies =
        findings.stream()
            .anyMatch(finding ->
                finding.category() == FindingCategory.NOT_IN_SDIST
                    || finding.category() == FindingCategory.ENTRY_POINTS
                    || (finding.category() == FindingCategory.OTHER_CODE
                        && sdist.containsHash(rebuiltProperties.sha256(finding.path()))));
    return new RebuildComparisonResult(
        similarity,
        findings,
        causes,
        rebuiltWheel,
        hasSameName,
        rebuiltProperties.hasMachineCode(),
        differsWithAnyBuildDependencies);
  }

  private static RebuildSimilarityLevel classifySimilarity(List<VerificationFinding> findings) {
    Set<FindingCategory> categories =
        findings.stream().map(VerificationFinding::category).collect(Collectors.toSet());
    if (Set.of(FindingCategory.RECORD, FindingCategory.ARCHIVE, FindingCategory.COMPRESSED)
        .containsAll(categories)) {
      return RebuildSimilarityLevel.SAME_CONTENT;
    }
    if (categories.contains(FindingCategory.NOT_IN_SDIST)) {
      return RebuildSimilarityLevel.NOT_FROM_SDIST;
    }
    if (categories.contains(FindingCategory.ENTRY_POINTS)
        || categories.contains(FindingCategory.REQUIREMENTS)) {
      return RebuildSimilarityLevel.DIFFERENT;
    }
    List<VerificationFinding> installedFileFindings =
        findings.stream()
            .filter(finding -> finding.isFileOutsideDistInfo() && !finding.isMinor())
            .toList();
    if (installedFileFindings.isEmpty()) {
      return categories.stream().anyMatch(FindingCategory::isSevere)
          ? RebuildSimilarityLevel.DIFFERENT
          : RebuildSimilarityLevel.METADATA_ONLY;
    }
    return installedFileFindings.size() <= MAX_FILES_FOR_NEAR_MATCH
            && installedFileFindings.stream()
                .allMatch(finding ->
                    finding.existsInPublished()
                        && finding.existsInReference()
                        && !MachineCode.hasLibraryName(finding.path()))
        ? RebuildSimilarityLevel.SOURCE_ONLY_DIFFERS_IN
        : RebuildSimilarityLevel.DIFFERENT;
  }
}
