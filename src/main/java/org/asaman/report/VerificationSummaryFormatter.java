package org.asaman.report;

import static org.asaman.formats.problem.ProblemFormatter.pluralize;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.check.result.TrustedBuilderResults;
import org.asaman.check.result.VerificationScope;
import org.asaman.check.result.WheelPublisherIdentity;
import org.asaman.check.result.WheelVerificationResult;
import org.asaman.check.result.policy.PolicyDecisionStatus;
import org.asaman.check.result.policy.VerificationRunResult;
import org.asaman.check.result.policy.WheelVerificationVerdict;
import org.asaman.check.result.recipe.BuildInputOrigin;
import org.asaman.check.result.recipe.RebuildRecipe;
import org.asaman.formats.config.AcceptedFinding;
import org.asaman.formats.config.AcceptedFindingsFile;
import org.asaman.formats.config.VerificationConfig;
import org.asaman.formats.config.VerificationResultLabel;
import org.asaman.formats.problem.DisplayTextSanitizer;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.problem.ShellQuoter;
import org.asaman.formats.problem.SkippedOnlineChecks;
import org.asaman.gate.Reason;
import org.asaman.gate.facts.DistributionFileId;
import org.asaman.gate.facts.Fact;
import org.asaman.gate.facts.FindingCategory;
import org.asaman.gate.facts.GitRepositoryCheckResult;
import org.asaman.gate.facts.QuickVerificationResult;
import org.asaman.gate.facts.RebuildCheckResult;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.gate.facts.VerificationResultCause;
import org.asaman.gate.facts.WheelMatchLevel;

/// Formats the summary at the top of a verification report, such as how many wheels match and what
/// was not checked.
record VerificationSummaryFormatter(
    VerificationRunResult run,
    VerificationResultCounts counts,
    List<String> outputLines,
    Set<Hint> outputHints,
    VerifyCommandLine command) {

  private static final int MAX_LISTED_CAPABILITIES = 12;

  private static final Hint BUILD_YOURSELF_HINT =
      Hint.command("to build these wheels from source instead, run", "asaman", "sync");

  static VerificationSummaryFormatter summarize(
      VerificationRunResult run,
      VerificationResultCounts counts,
      List<WheelsWithSameFindings> repositoryComparisons,
      VerifyCommandLine command) {
    VerificationSummaryFormatter formatter =
        new VerificationSummaryFormatter(
            run, counts, new ArrayList<>(), new LinkedHashSet<>(), command);
    run.coverage()
        .wheelDirectory()
        .ifPresentOrElse(
            formatter::addLocalWheelSummary,
            () -> formatter.addSourceComparisonSummary(repositoryComparisons));
    return formatter;
  }

  private void addLocalWheelSummary(Path wheelDirectory) {
    outputLines.add(
        "%s of %s matched the wheels in '%s' file by file (no source was compared)%s"
            .formatted(
                resultsWithStatus(PolicyDecisionStatus.PASSES).count(),
                pluralize(counts.wheels(), "installed package"),
                wheelDirectory,
                formatNonPackageFailures()));
    addReleaseList("not built by asaman: ", resultsWithCause(VerificationResultCause.NO_RECORD));
    addCoverage();
  }

  private void addSourceComparisonSummary(List<WheelsWithSameFindings> repositoryComparisons) {
    List<WheelVerificationResult> unprovenWheels =
        passingResults().filter(VerificationSummaryFormatter::hasUnprovenMachineCode).toList();
    if (run.coverage().offline().filter(SkippedOnlineChecks::hasUntrustedInputs).isPresent()) {
      outputLines.add("no wheel is verified, as the hash of the bundle is not known");
    } else {
      addTotals();
    }
    outputLines.addAll(formatUnreviewedFiles("not verified", run.coverage()));
    run.coverage().offline().ifPresent(this::addSkippedOnlineChecks);
    outputLines.addAll(BuildInputOriginFormatter.formatLines(run.results()));
    addWheelCountLine(
        unprovenWheels.size(),
        "the machine code of %s is not proven to match the source",
        Hint.of("to see why machine code is not proven, pass `-v`"),
        Hint.of("to fail on unproven machine code, pass `--require equivalent`"));
    addReleaseList(
        "source distribution not in the index: ",
        allResults().filter(wheel -> DistributionFileId.isSdist(wheel.artifact().filename())));
    addNoteCount();
    addAcceptedFindingCount();
    addUncheckedMachineCode();
    addReleaseList(
        "not rebuilt, as the source distribution does not build here (`-v` says why): ",
        allResults()
            .filter(wheel ->
                wheel.wheelComparison() instanceof QuickVerificationResult quickCheck
                    && quickCheck.failedRebuild().isPresent()));
    addReleaseList(
        "passes because of a cached rebuild, and may fail on other machines: ",
        passingResults()
            .filter(wheel ->
                run.coverage().isQuickCheck()
                    && wheel.wheelComparison() instanceof RebuildCheckResult
                    && wheel
                        .builderResults()
                        .map(TrustedBuilderResults::includesLocalRebuild)
                        .orElse(true)));
    addReleaseList(
        "rebuilt with the conda-forge packages that its source locks (`-v` lists them): ",
        allResults()
            .filter(wheel ->
                wheel.localRebuild().recipe().flatMap(RebuildRecipe::hermetic).isPresent()));
    addUncheckedFileSelection();
    addRepositoryResults(repositoryComparisons);
    addTrustedBuilderResults();
    addCoverage();
    addUncountedReleases();
    allResults()
        .flatMap(wheel -> wheel.publication().localSdist().stream())
        .forEach(sdist ->
            addLineIfAbsent(
                (sdist.named() ? "" : "not on the index, so ")
                    + "compared with the local source distribution "
                    + sdist.path()));
    addReleaseList(
        "compared with a build of its commit, as its source distribution does not build: ",
        resultsWithCause(VerificationResultCause.FROM_COMMIT));
    addReleaseList(
        "compiled differently, so not proven to match the source: ",
        passingResults().filter(wheel -> wheel.matchLevel() == WheelMatchLevel.COMPILED));
    for (WheelVerificationResult wheel : unprovenWheels) {
      String reason =
          wheel.wheelComparison().remarks().stream().findFirst().orElse(wheel.summary());
      addLineIfAbsent("  " + wheel.displayName() + ": " + reason);
    }
    addMachineCodeHints();
    allResults().forEach(this::addPublisherChange);
    allResults()
        .filter(wheel -> wheel.isAltered() && !VerificationResultCounts.isNonPackageFailure(wheel))
        .forEach(wheel -> outputLines.add("not the published file: " + wheel.displayName()));
    for (WheelVerificationVerdict entry : run.evaluatedWheels()) {
      for (VerificationConfig.AllowEntry allowEntry : entry.wheelDecision().allowEntries()) {
        addAllowEntryLine(entry.result(), entry.result().wheelComparison().label(), allowEntry);
      }
    }
    allResults().forEach(this::addYankedNotice);
    WheelsWithSameFindings.groupBy(allResults(), WheelVerificationResult::displayName)
        .forEach(this::addNewCapabilities);
  }

  private void addSkippedOnlineChecks(SkippedOnlineChecks skippedChecks) {
    outputLines.add(
        skippedChecks.weakensProof()
            ? "not a full proof, as an offline run cannot confirm:"
            : "an offline run cannot confirm:");
    skippedChecks.describe().forEach(line -> outputLines.add("  " + line));
    if (skippedChecks.hasUntrustedInputs()) {
      outputLines.add(
          "whoever wrote both the build lock and the bundle could have put other code into the wheels");
      outputHints.add(SkippedOnlineChecks.BUNDLE_HASH_HINT);
    } else if (run.inputVerdicts()
        .anyMatch(verdict -> verdict.fails() && verdict.reason() == Reason.OFFLINE)) {
      outputLines.add("a strict verification needs checks that cannot run offline");
      outputHints.add(
          Hint.of(
              "verify online, or run `asaman verify` without `--strict` and the `strict` setting"));
    }
  }

  /// Adds a summary line for the wheels that could not be checked for missing or extra files. A
  /// build script chooses their files, so only a rebuild shows which files to expect.
  private void addUncheckedFileSelection() {
    List<WheelVerificationResult> wheels =
        allResults()
            .filter(wheel ->
                wheel.wheelComparison() instanceof QuickVerificationResult quickCheck
                    && quickCheck.isExplainedBySdist()
                    && quickCheck.hasDynamicFileList())
            .toList();
    String purpose = "to find missing or extra files with a rebuild, run";
    if (run.coverage().isQuickCheck()) {
      addWheelCountLine(
          wheels.size(),
          "only a rebuild shows if files are missing or extra in %s, where a script picks them",
          command.withoutQuick().toHint(purpose));
      return;
    }
    addReleaseList(
        "only a rebuild shows if files are missing or extra, as a script picks them: ",
        wheels.stream());
    if (run.coverage().offline().isEmpty()
        && wheels.stream()
            .anyMatch(wheel ->
                wheel.hasLockStatus(BuildInputOrigin.LockStatus.PUBLISHED)
                    && VerificationFailureHints.isBuildableHere(wheel))) {
      outputHints.add(command.with("--require", "compiled").toHint(purpose));
    }
  }

  /// Adds lines that list the packages whose machine code was not checked.
  private void addUncheckedMachineCode() {
    List<WheelVerificationResult> uncheckedWheels =
        allResults()
            .filter(wheel ->
                wheel.effectiveWheelComparison() instanceof QuickVerificationResult quickCheck
                    && quickCheck.hasMachineCode())
            .toList();
    Predicate<WheelVerificationResult> isOnlyBinary =
        wheel -> wheel.hasLockStatus(BuildInputOrigin.LockStatus.PUBLISHED);
    addReleaseList(
        "machine code and bundled libraries are not proven, only checked by hash: ",
        uncheckedWheels.stream().filter(isOnlyBinary));
    List<WheelVerificationResult> wheelsWithSdist =
        uncheckedWheels.stream().filter(isOnlyBinary.negate()).toList();
    if (!wheelsWithSdist.isEmpty()) {
      outputLines.add(
          "%s hold%s machine code, which was not checked: %s"
              .formatted(
                  pluralize(wheelsWithSdist.size(), "wheel"),
                  wheelsWithSdist.size() == 1 ? "s" : "",
                  formatPackageNames(wheelsWithSdist.stream())));
      if (!command.has("--machine-code")
          && wheelsWithSdist.stream().anyMatch(VerificationFailureHints::isBuildableHere)) {
        outputHints.add(
            command.withoutQuick().with("--machine-code").toHint("to check machine code, run"));
      }
      outputHints.add(BUILD_YOURSELF_HINT);
    }
    // Assume that a wheel without an sdist contains machine code if it has a platform tag.
    String packagesWithoutSdist =
        formatPackageNames(
            resultsWithCause(VerificationResultCause.NO_SDIST)
                .filter(wheel -> wheel.artifact().isPlatformSpecificWheel()));
    if (!packagesWithoutSdist.isEmpty()) {
      outputLines.add(
          "machine code without a source distribution was not checked: " + packagesWithoutSdist);
      outputHints.add(
          Hint.of("build such a package from its repository, unless you trust its publisher"));
    }
  }

  private static String formatPackageNames(Stream<WheelVerificationResult> wheels) {
    return wheels
        .map(wheel -> wheel.artifact().name())
        .distinct()
        .sorted()
        .collect(Collectors.joining(", "));
  }

  private void addMachineCodeHints() {
    for (WheelVerificationResult wheel : run.results()) {
      wheel.localRebuild().manylinuxImage().ifPresent(image -> addImageHint(wheel, image));
    }
    if (hasCause(VerificationResultCause.NOT_PROVEN)) {
      outputHints.add(BUILD_YOURSELF_HINT);
    }
  }

  private void addImageHint(WheelVerificationResult wheel, String image) {
    addLineIfAbsent(
        wheel.displayName() + " reports the same compiler as the container image " + image);
    outputHints.add(
        Hint.snippet(
            "to rebuild in such an image, fill in its REGISTRY and DIGEST and run",
            List.of(
                "asaman verify "
                    + ShellQuoter.quote(wheel.displayName().replace(" ", "=="))
                    + " --machine-code --root oci://REGISTRY/pypa/"
                    + image
                    + "_x86_64@sha256:DIGEST")));
  }

  /// Adds a totals line such as `3 of 4 wheels match their source distribution`.
  private void addTotals() {
    // Downloaded wheels in a directory of locally built wheels get a separate line.
    for (boolean isPublished : List.of(false, true)) {
      List<WheelVerificationVerdict> entries =
          run.evaluatedWheels().stream()
              .filter(entry ->
                  entry.result().hasLockStatus(BuildInputOrigin.LockStatus.PUBLISHED)
                      == isPublished)
              .toList();
      VerificationRunResult partialRun = new VerificationRunResult(entries, run.coverage());
      VerificationSummaryFormatter formatter =
          new VerificationSummaryFormatter(
              partialRun,
              VerificationResultCounts.of(partialRun),
              outputLines,
              outputHints,
              command);
      if (formatter.counts.wheels() > 0 || !formatter.formatNonPackageFailures().isEmpty()) {
        outputLines.add((isPublished ? "published wheels: " : "") + formatter.formatTotal());
      }
    }
    if (outputLines.isEmpty()) {
      outputLines.add(formatNothingVerified());
    }
    if (run.coverage().facts().contains(Fact.VERIFIED_NOTHING)) {
      outputHints.add(
          Hint.of("to verify other wheels, pass `--python`, `--all-groups` or `--all-extras`"));
      if (hasCause(VerificationResultCause.NO_WHEEL)) {
        outputHints.add(
            Hint.command("to build and check the wheels yourself, run", "asaman", "sync"));
      }
    }
  }

  private String formatNothingVerified() {
    return run.coverage().hasNoDependencies()
        ? "nothing to verify: the project has no dependencies"
        : run.coverage()
            .loosenedSettings()
            .map(baseline -> "no new wheel since " + baseline.reference())
            .orElse("no wheel was verified");
  }

  private String formatTotal() {
    if (counts.wheels() == 0 && hasCause(VerificationResultCause.NOT_IN_PLAN)) {
      return "no wheel was rebuilt" + formatNonPackageFailures();
    }
    boolean isSingleWheel = counts.wheels() == 1;
    VerificationResultLabel bestLabel =
        counts.screened() > 0 || run.coverage().isQuickCheck()
            ? VerificationResultLabel.TRACED
            : VerificationResultLabel.MATCH;
    long bestResultCount = counts.countWithResult(bestLabel);
    long copiedTimestampCount =
        allResults().filter(wheel -> wheel.wheelComparison().timestampsCopied()).count();
    String timestampRemark =
        copiedTimestampCount == 0 ? "" : " (" + copiedTimestampCount + " except for timestamps)";
    String ofTotalText = " of " + pluralize(counts.wheels(), "wheel");
    String otherCounts =
        counts.results().keySet().stream()
            .filter(label -> label != bestLabel)
            .sorted(Comparator.comparing(label -> label != VerificationResultLabel.UNEXPLAINED))
            .map(label -> formatResultCount(label, counts.countWithResult(label)))
            .collect(Collectors.joining(", "));
    String suffix = (otherCounts.isEmpty() ? "" : "; " + otherCounts) + formatNonPackageFailures();
    if (bestLabel == VerificationResultLabel.TRACED) {
      return "%s%s traced to %s source distribution, without a build%s"
          .formatted(bestResultCount, ofTotalText, isSingleWheel ? "its" : "their", suffix);
    }
    if (bestResultCount < counts.wheels()
        && resultsWithStatus(PolicyDecisionStatus.PASSES).count() == counts.wheels()
        && formatNonPackageFailures().isEmpty()) {
      String matches = bestResultCount + (bestResultCount == 1 ? " matches" : " match");
      String matchCountText = bestResultCount == 0 ? "" : matches + timestampRemark + ", ";
      String verb = isSingleWheel ? " passes" : " pass";
      return counts.wheels()
          + ofTotalText
          + verb
          + " verification: "
          + matchCountText
          + otherCounts;
    }
    String timestampSuffix =
        copiedTimestampCount > 0 && copiedTimestampCount == bestResultCount
            ? ", except for timestamps"
            : timestampRemark;
    return bestResultCount
        + ofTotalText
        + (isSingleWheel ? " matches its" : " match their")
        + (hasCause(VerificationResultCause.FROM_COMMIT) ? " source" : " source distribution")
        + timestampSuffix
        + suffix;
  }

  private static String formatResultCount(VerificationResultLabel label, long count) {
    return switch (label) {
      case DIFFERS -> count + (count == 1 ? " differs" : " differ");
      case MATCH -> count + (count == 1 ? " matches a rebuild" : " match a rebuild");
      default -> count + " " + label;
    };
  }

  private String formatNonPackageFailures() {
    return allResults()
        .filter(VerificationResultCounts::isNonPackageFailure)
        .map(failure ->
            failure.hasCause(VerificationResultCause.NOT_IN_PLAN)
                ? "; some generated files do not match the project"
                : failure.matchLevel() == WheelMatchLevel.DIFFERS
                    ? "; some files belong to no package"
                    : "; pyvenv.cfg lets Python load code that was not checked")
        .distinct()
        .collect(Collectors.joining());
  }

  /// Returns true if `--machine-code` could not prove that all of the wheel's binaries come from
  /// the source.
  private static boolean hasUnprovenMachineCode(WheelVerificationResult wheel) {
    return wheel.hasCause(VerificationResultCause.NOT_PROVEN)
        && (wheel.matchLevel() == WheelMatchLevel.COMPILED
            || wheel.wheelComparison().findings().stream()
                .anyMatch(finding -> finding.category() == FindingCategory.COMPILED));
  }

  private void addNoteCount() {
    Set<List<String>> filesWithMinorFindings = new HashSet<>();
    for (WheelVerificationResult wheel : run.results()) {
      for (VerificationFinding finding : wheel.minorFindings()) {
        filesWithMinorFindings.add(List.of(wheel.displayName(), finding.path()));
      }
    }
    addWheelCountLine(
        allResults().filter(wheel -> !wheel.minorFindings().isEmpty()).count(),
        pluralize(filesWithMinorFindings.size(), "note")
            + " on %s: differences that look harmless, or checks that did not run",
        Hint.of(
            command.has("--verbose")
                ? "pass `--strict` to fail on the notes"
                : "pass `-v` to list the notes, or `--strict` to fail on them"));
  }

  private void addAcceptedFindingCount() {
    Set<List<?>> findings = new HashSet<>();
    Set<AcceptedFinding> usedEntries = new HashSet<>();
    for (var entry :
        run.evaluatedWheels().stream().flatMap(WheelVerificationVerdict::accepted).toList()) {
      findings.add(List.of(entry.getValue().name(), entry.getKey().subject()));
      usedEntries.add(entry.getValue());
    }
    long patternCount =
        usedEntries.stream()
            .filter(finding -> finding.subject() instanceof AcceptedFinding.Paths)
            .count();
    long packageCount = usedEntries.stream().map(AcceptedFinding::name).distinct().count();
    if (packageCount > 0) {
      String countText =
          pluralize(findings.size(), "finding") + " of " + pluralize(packageCount, "package");
      String patternSuffix =
          patternCount == 0
              ? ""
              : ", with " + pluralize(patternCount, "pattern") + " for any content";
      outputLines.add(
          "accepted in " + AcceptedFindingsFile.FILE_NAME + ": " + countText + patternSuffix);
    }
  }

  private void addRepositoryResults(List<WheelsWithSameFindings> groups) {
    Map<String, GitRepositoryCheckResult.Status> statusByRelease = new HashMap<>();
    BinaryOperator<GitRepositoryCheckResult.Status> worse =
        BinaryOperator.maxBy(Comparator.naturalOrder());
    for (WheelsWithSameFindings group : groups) {
      group
          .firstResult()
          .repositoryCheck()
          .ifPresent(check -> statusByRelease.merge(group.subject(), check.status(), worse));
    }
    int differingCount =
        Collections.frequency(statusByRelease.values(), GitRepositoryCheckResult.Status.DIFFERS);
    int unknownCount =
        Collections.frequency(statusByRelease.values(), GitRepositoryCheckResult.Status.UNKNOWN);
    if (!statusByRelease.isEmpty()) {
      outputLines.add(
          "%s of %s verified against %s repository%s%s"
              .formatted(
                  statusByRelease.size() - differingCount - unknownCount,
                  pluralize(statusByRelease.size(), "release"),
                  statusByRelease.size() == 1 ? "its" : "their",
                  differingCount == 0
                      ? ""
                      : "; " + formatResultCount(VerificationResultLabel.DIFFERS, differingCount),
                  unknownCount == 0
                      ? ""
                      : "; " + formatResultCount(VerificationResultLabel.UNKNOWN, unknownCount)));
    }
    for (WheelsWithSameFindings group : groups) {
      if (group.firstResult().isComparedWithCommit()
          && group.decision().status() == PolicyDecisionStatus.PASSES) {
        addLineIfAbsent(
            "no source distribution, but the commit explains the wheel: " + group.subject());
      }
      for (VerificationConfig.AllowEntry allowEntry : group.decision().allowEntries()) {
        addAllowEntryLine(group.firstResult(), allowEntry.result(), allowEntry);
      }
    }
  }

  private void addAllowEntryLine(
      WheelVerificationResult wheel,
      VerificationResultLabel label,
      VerificationConfig.AllowEntry allowEntry) {
    addLineIfAbsent(
        "allowed: %s: %s (%s)".formatted(wheel.displayName(), label, allowEntry.reason()));
  }

  /// Adds summary lines about the rebuilds that trusted third parties reported, such as which
  /// parties disagreed.
  private void addTrustedBuilderResults() {
    Set<String> agreeingBuilders = new TreeSet<>();
    int attestedOnlyCount = 0;
    Map<String, String> releasesByDisagreement = new TreeMap<>();
    for (var wheel :
        resultsWithStatus(PolicyDecisionStatus.PASSES)
            .filter(result -> result.builderResults().isPresent())
            .toList()) {
      TrustedBuilderResults builderResults = wheel.builderResults().orElseThrow();
      if (!builderResults.includesLocalRebuild()) {
        attestedOnlyCount++;
        builderResults
            .confirmingResults()
            .forEach(builderResult -> agreeingBuilders.add(builderResult.builder()));
      }
      for (boolean refused : List.of(true, false)) {
        String prefix = refused ? "not counted: builder " : "outvoted: builder ";
        builderResults
            .groupDisagreeingBuildersByReason(builderResult -> builderResult.refused() == refused)
            .forEach((description, builderNames) ->
                releasesByDisagreement.merge(
                    prefix + builderNames + " (" + description + ")",
                    wheel.displayName(),
                    "%s, %s"::formatted));
      }
    }
    if (attestedOnlyCount > 0) {
      outputLines.add(
          attestedOnlyCount
              + " of them not rebuilt here: "
              + String.join(", ", agreeingBuilders)
              + " signed the result");
    }
    long unconfirmedCount = resultsWithStatus(PolicyDecisionStatus.UNCONFIRMED).count();
    if (unconfirmedCount > 0) {
      outputLines.add(
          "too few of the builders that you trust confirm " + unconfirmedCount + " of them");
    }
    releasesByDisagreement.forEach(
        (disagreement, wheels) -> outputLines.add(disagreement + " on " + wheels));
  }

  private void addCoverage() {
    String skippedItems =
        String.join(", ", SkippedPackagesFormatter.describeSkippedItems(run.coverage()).values());
    String suffix = skippedItems.isEmpty() ? "" : "; skipped: " + skippedItems;
    run.coverage()
        .pythonVersion()
        .ifPresent(python -> outputLines.add("for Python " + python + suffix));
    PackageChangeFormatter.formatRemovals(run.coverage().changes()).ifPresent(outputLines::add);
    outputLines.addAll(formatLoosenedSettings(run.coverage()));
  }

  /// Returns a line such as `not reviewed: uv.lock: it is out of date` for each file that the run
  /// does not cover.
  static List<String> formatUnreviewedFiles(String label, VerificationScope coverage) {
    return coverage.unreviewedFiles().stream()
        .map(file -> DisplayTextSanitizer.escape(label + ": " + file.file() + ": " + file.detail()))
        .toList();
  }

  static List<String> formatLoosenedSettings(VerificationScope coverage) {
    return coverage.loosenedSettings().stream()
        .flatMap(report -> report.settings().stream())
        .map(change -> "review " + change.file() + ": " + change.describe())
        .toList();
  }

  private void addUncountedReleases() {
    Set<String> noBinaryPackages =
        run.coverage().skippedItems().stream()
            .filter(skippedItem -> skippedItem.reason() == VerificationScope.SkipReason.NO_BINARY)
            .map(VerificationScope.SkippedItem::normalizedName)
            .collect(Collectors.toSet());
    Predicate<WheelVerificationResult> isBuiltByInstaller =
        wheel -> noBinaryPackages.contains(wheel.artifact().name());
    addReleaseList(
        "not counted, as no such wheel is published: ",
        resultsWithStatus(PolicyDecisionStatus.NOT_COUNTED)
            .filter(wheel -> wheel.hasCause(VerificationResultCause.NO_WHEEL))
            .filter(isBuiltByInstaller.negate()));
    addReleaseList(
        "not counted, as your installer builds the sdist: ",
        resultsWithStatus(PolicyDecisionStatus.NOT_COUNTED).filter(isBuiltByInstaller));
  }

  private void addPublisherChange(WheelVerificationResult wheel) {
    wheel
        .publication()
        .publisher()
        .filter(WheelPublisherIdentity::hasChanged)
        .ifPresent(currentPublisher ->
            addLineIfAbsent(
                "publisher changed: %s was published by %s, the release before by %s"
                    .formatted(wheel.displayName(), currentPublisher, currentPublisher.before())));
  }

  private void addYankedNotice(WheelVerificationResult wheel) {
    wheel
        .publication()
        .yankReason()
        .map(reason -> reason.isEmpty() ? "the index gives no reason" : reason)
        .ifPresent(reason ->
            addLineIfAbsent("yanked: " + wheel.artifact().filename() + " (" + reason + ")"));
  }

  /// Adds a summary line for each capability, such as network access, that is new in a release.
  private void addNewCapabilities(List<WheelVerificationResult> releaseWheels) {
    Set<String> headlines = new LinkedHashSet<>();
    releaseWheels.forEach(wheel ->
        wheel.publication().newCapabilities().stream()
            .map(VerificationFindingFormatter::formatHeadline)
            .forEach(headlines::add));
    if (!headlines.isEmpty()) {
      outputLines.add(
          "new in "
              + releaseWheels.getFirst().displayName()
              + " (worth a review, but not necessarily harmful):");
      ProblemFormatter.abbreviateLines(List.copyOf(headlines), MAX_LISTED_CAPABILITIES)
          .forEach(line -> outputLines.add("  " + line));
    }
    if (headlines.size() > MAX_LISTED_CAPABILITIES) {
      outputHints.add(Hint.of("to list everything that is new, pass `--json` with a file name"));
    }
  }

  private Stream<WheelVerificationResult> allResults() {
    return run.results().stream();
  }

  private boolean hasCause(VerificationResultCause cause) {
    return allResults().anyMatch(wheel -> wheel.hasCause(cause));
  }

  private Stream<WheelVerificationResult> resultsWithCause(VerificationResultCause cause) {
    return allResults().filter(wheel -> wheel.hasCause(cause));
  }

  private Stream<WheelVerificationResult> passingResults() {
    return run.evaluatedWheels().stream()
        .filter(entry -> !entry.wheelDecision().fails())
        .map(WheelVerificationVerdict::result);
  }

  private Stream<WheelVerificationResult> resultsWithStatus(PolicyDecisionStatus status) {
    return run.evaluatedWheels().stream()
        .filter(entry -> entry.wheelDecision().status() == status)
        .map(WheelVerificationVerdict::result);
  }

  /// Adds `template` with `%s` replaced by a count such as `3 wheels`. Adds nothing if `wheelCount`
  /// is 0.
  private void addWheelCountLine(long wheelCount, String template, Hint... lineHints) {
    if (wheelCount > 0) {
      outputHints.addAll(List.of(lineHints));
      outputLines.add(template.replace("%s", pluralize(wheelCount, "wheel")));
    }
  }

  private void addReleaseList(String label, Stream<WheelVerificationResult> wheels) {
    List<String> names = wheels.map(WheelVerificationResult::displayName).distinct().toList();
    if (!names.isEmpty()) {
      outputLines.add(label + String.join(", ", names));
    }
  }

  private void addLineIfAbsent(String line) {
    if (!outputLines.contains(line)) {
      outputLines.add(line);
    }
  }
}
