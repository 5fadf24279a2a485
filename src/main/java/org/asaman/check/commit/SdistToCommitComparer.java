package org.asaman.check.commit;

import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.check.buildsystem.EggInfoMetadata;
import org.asaman.check.buildsystem.PredictedWheelContents;
import org.asaman.check.buildsystem.StaticallyAnalyzedProject;
import org.asaman.check.buildsystem.metadata.DeclaredProjectMetadata;
import org.asaman.check.buildsystem.metadata.RequirementSetComparer;
import org.asaman.check.compare.filetree.CommitFileTree;
import org.asaman.check.compare.filetree.SdistFileTree;
import org.asaman.check.rules.ArchiveStructureFindingFactory;
import org.asaman.check.rules.HarmlessDifferenceRuleRegistry;
import org.asaman.check.rules.PublishedAndExpectedFileTrees;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.CodedReason;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.problem.ReasonCode;
import org.asaman.formats.project.BuildLockPaths;
import org.asaman.formats.python.CythonOutput;
import org.asaman.formats.toml.TomlTableReader;
import org.asaman.formats.wheel.TestFiles;
import org.asaman.gate.facts.FindingType;
import org.asaman.host.pins.HermeticLockDetector;

/// Compares an sdist with its Git commit file by file, without running a build.
///
/// The sdist may have been tampered with, so only the commit's build settings decide which
/// differences are harmless.
record SdistToCommitComparer(
    SdistFileTree sdist,
    CommitFileTree commit,
    StaticallyAnalyzedProject commitProject,
    ReleaseToCommitDifferenceCollector collector) {

  void compare() {
    StaticallyAnalyzedProject sdistProject = analyzeSdist();
    PublishedAndExpectedFileTrees fileTrees =
        PublishedAndExpectedFileTrees.forSdistAndCommit(sdistProject, commitProject);
    commit.prefetch(
        sdist.paths().stream()
            .flatMap(path -> Stream.of(path, path.replaceFirst("\\.mo$", ".po")))
            .toList());
    for (String path : sdist.paths()) {
      if (commit.hasSameFile(sdist, path)) {
        collector.addEqualFile(path);
      } else {
        commit
            .findUnavailableSubmodule(path)
            .ifPresentOrElse(
                submodule -> collector.reportUnavailableSubmodule(submodule, path),
                () -> classifyDifference(fileTrees, path));
      }
    }
    sdist.linkTargets().forEach(this::checkLink);
    comparePredictedWheelContents(fileTrees, sdistProject.predictedContents());
    reportMissingBuildFiles(sdistProject);
    reportMissingBuildLock();
    checkModesAndEmptyDirectories(fileTrees);
    collector.findings.attachMissingFingerprints(
        finding -> fileTrees.attachFingerprint(finding, sdist, finding.path()));
  }

  /// Reads the sdist's build configuration. If that fails, reports a finding and falls back to the
  /// commit's configuration.
  private StaticallyAnalyzedProject analyzeSdist() {
    try {
      return StaticallyAnalyzedProject.analyze(sdist, commitProject.release());
    } catch (AsamanException e) {
      collector.findings.addUndeclaredInCommit(
          "pyproject.toml",
          ReasonCode.UNREADABLE_PROJECT.with(CodedReason.of(e.problem())),
          ProblemFormatter.oneLine(e.problem()));
      return commitProject.withFiles(sdist);
    }
  }

  private void classifyDifference(PublishedAndExpectedFileTrees fileTrees, String path) {
    Optional<HarmlessDifferenceRuleRegistry.RuleMatch> rule =
        HarmlessDifferenceRuleRegistry.findMatchingRule(fileTrees, path);
    if (rule.isPresent() && rule.get().findingType() == FindingType.STRAY_FILE) {
      collector.addStrayFile(path);
    } else if (rule.isPresent()) {
      collector.markHarmless(path);
      collector.addRuleName(path, rule.get().ruleName());
    } else if (collector.findings.addMetadataMismatch(fileTrees, path, path)) {
      return;
    } else if (commit.hasFile(path)) {
      collector.findings.addChangedFile(FindingType.CHANGED_SINCE_COMMIT, fileTrees, path, path);
      collector.findings.downgradeIfNeverLoaded(fileTrees, path, path);
    } else if (ReleaseToCommitComparer.hasCythonSource(path, commit)
        && sdist
            .readBytes(path)
            .map(content -> CythonOutput.parseVersion(content).isPresent())
            .orElse(true)) {
      collector.findings.addUncheckedFile(
          path, "it may be Cython's output, which only a build can confirm");
    } else {
      collector.findings.add(FindingType.NOT_IN_COMMIT, path);
      collector.findings.downgradeIfNeverLoaded(fileTrees, path, path);
    }
  }

  private void checkLink(String path, String target) {
    // A symlink must match the commit even if the content is equal, because code that resolves its
    // own path sees the link's target.
    if (sdist.isSymlink(path)
        && !collector.isStray(path)
        && !commit
            .findSymlinkTarget(path)
            .map(linkTarget ->
                ArchiveMemberPaths.join(ArchiveMemberPaths.parentDirectory(path), linkTarget))
            .equals(Optional.of(target))) {
      reportUndeclared(path, ReasonCode.LINK.with(target), "a link to " + target);
    }
  }

  private void checkModesAndEmptyDirectories(PublishedAndExpectedFileTrees fileTrees) {
    sdist.paths().stream()
        .filter(path ->
            !collector.findings.hasFinding(path)
                && ArchiveStructureFindingFactory.becameExecutable(fileTrees, path))
        .forEach(path ->
            collector.findings.add(
                ArchiveStructureFindingFactory.createExecutableBitFinding(path, true)));
    for (String directory : sdist.emptyDirectories()) {
      String path = ArchiveMemberPaths.normalize(directory);
      if (!commit.hasDirectory(directory)
          && !commit.isSubmodule(path)
          && commitProject.buildScripts().mentionsInCodeOrDocs(ArchiveMemberPaths.fileName(path))) {
        collector.findings.add(
            ArchiveStructureFindingFactory.createEmptyDirectoryFinding(directory, true, _ -> true));
      }
    }
  }

  private void comparePredictedWheelContents(
      PublishedAndExpectedFileTrees fileTrees, PredictedWheelContents sdistContents) {
    PredictedWheelContents commitContents = commitProject.predictedContents();
    sdistContents
        .files()
        .forEach((installedPath, entry) -> {
          PredictedWheelContents.PredictedFile commitEntry =
              commitContents.files().get(installedPath);
          if (commitEntry == null
              ? commit.hasFile(entry.sourcePath())
              : !commitEntry.sourcePath().equals(entry.sourcePath())) {
            reportUndeclared(
                entry.sourcePath(),
                ReasonCode.OTHER_INSTALL_PATH.with(installedPath),
                "the source distribution installs it as " + installedPath);
          }
        });
    commitContents
        .nativeBinaries()
        .findSourcesMissingFrom(sdistContents.nativeBinaries())
        .filter(path -> commit.hasFile(path) && !sdist.hasFile(path))
        .forEach(path -> collector.findings.addMissingFile(FindingType.ONLY_IN_COMMIT, path));
    commitContents
        .files()
        .forEach((installedPath, entry) -> {
          String sourcePath = entry.sourcePath();
          PredictedWheelContents.PredictedFile sdistEntry =
              sdistContents.files().get(installedPath);
          if (!sdist.hasFile(sourcePath)) {
            if (isExpectedInSdist(installedPath, entry)
                && !commitContents.mayBeOmittedFromSdist(sourcePath)
                && HarmlessDifferenceRuleRegistry.findMatchingRule(fileTrees, sourcePath)
                    .isEmpty()) {
              collector.findings.addMissingFile(FindingType.ONLY_IN_COMMIT, sourcePath);
            }
          } else if (isSelectedForWheel(entry)
              && (sdistEntry == null
                  || (!isSelectedForWheel(sdistEntry)
                      && !TestFiles.isTestOrSample(installedPath)))) {
            reportUndeclared(
                sourcePath,
                ReasonCode.NOT_INSTALLED.with(),
                "the source distribution does not install it");
          }
        });
  }

  private static boolean isSelectedForWheel(PredictedWheelContents.PredictedFile entry) {
    return entry.presence() == PredictedWheelContents.ExpectedPresence.ALWAYS
        || entry.presence() == PredictedWheelContents.ExpectedPresence.LISTED;
  }

  /// Returns true if a file from the Git commit should also be in the sdist, because the wheel is
  /// likely to need it.
  private boolean isExpectedInSdist(
      String pathInWheel, PredictedWheelContents.PredictedFile commitFile) {
    // If a build script selects the data files, as with Meson, expect the data files of every
    // package.
    return isSelectedForWheel(commitFile)
        || (commitProject.predictedContents().isInstalledPathInPackage(pathInWheel)
            && !TestFiles.isTestOrSample(pathInWheel)
            && ((pathInWheel.endsWith(".py") && !isSetuptoolsDataFile(commitFile))
                || (commitProject.usesAnyBackend("meson-python", "scikit-build-core", "unknown")
                    && !pathInWheel.contains("/."))));
  }

  /// Returns true if setuptools treats the `.py` file as package data, because the file is inside a
  /// directory without an `__init__.py`. setuptools packs such a file only if the build settings
  /// list it.
  private boolean isSetuptoolsDataFile(PredictedWheelContents.PredictedFile pythonFile) {
    return commitProject.usesAnyBackend("setuptools")
        && pythonFile.presence() == PredictedWheelContents.ExpectedPresence.OPTIONAL
        && ArchiveMemberPaths.ancestorDirectories(pythonFile.sourcePath()).stream()
            .filter(directory ->
                commitProject.predictedContents().isSourcePathInPackage(directory + "__init__.py"))
            .anyMatch(directory -> !commit.hasFile(directory + "__init__.py"));
  }

  /// Reports build scripts and configuration files that are in the commit but not in the sdist.
  /// Without these files, the sdist may build differently.
  private void reportMissingBuildFiles(StaticallyAnalyzedProject sdistProject) {
    DeclaredProjectMetadata commitMetadata = commitProject.metadata();
    DeclaredProjectMetadata sdistMetadata =
        EggInfoMetadata.read(sdistProject).fillDynamicFields(sdistProject.metadata());
    boolean isBuildConfigEquivalent =
        commitProject.backendName().equals(sdistProject.backendName())
            && commitProject
                .buildRequirementNames()
                .toList()
                .equals(sdistProject.buildRequirementNames().toList())
            && commitProject
                .buildScripts()
                .entryScripts()
                .equals(sdistProject.buildScripts().entryScripts())
            && commitProject.predictedContents().isIncomplete()
                == sdistProject.predictedContents().isIncomplete()
            && commitProject
                .predictedContents()
                .nativeBinaries()
                .containsAll(sdistProject.predictedContents().nativeBinaries())
            && new HashSet<>(sdistMetadata.entryPoints().certainItems())
                .containsAll(commitMetadata.entryPoints().certainItems())
            && new RequirementSetComparer(
                    sdistMetadata.requirements().certainItems(),
                    commitProject.release().name(),
                    commitMetadata.requiresPython())
                .findWithoutEquivalent(commitMetadata.requirements().certainItems())
                .isEmpty();
    Stream.concat(
            commitProject.settingsPaths().stream(),
            commitProject.buildScripts().entryScripts().stream())
        .filter(path -> commit.hasFile(path) && !sdist.hasFile(path))
        .filter(path ->
            !isBuildConfigEquivalent
                || commitProject.buildScripts().entryScripts().contains(path)
                || controlsBuild(path))
        .forEach(path -> collector.findings.addMissingFile(FindingType.ONLY_IN_COMMIT, path));
  }

  /// Reports a problem if the Git commit has a lock file that pins Python and the compilers, but
  /// the sdist omits that file.
  private void reportMissingBuildLock() {
    // Machine code must match byte for byte only if the sdist has this lock file, so removing the
    // file would weaken verification.
    String path = BuildLockPaths.PROJECT_LOCK_NAME;
    if (!sdist.hasFile(path)
        && commit.hasFile(path)
        && commit
            .readBytes(path)
            .map(bytes -> new String(bytes, StandardCharsets.ISO_8859_1))
            .map(HermeticLockDetector::isHermetic)
            .orElse(true)) {
      collector.findings.addMissingFile(FindingType.ONLY_IN_COMMIT, path);
    }
  }

  private boolean controlsBuild(String configPath) {
    TomlTableReader pyproject = commitProject.pyproject();
    return configPath.equals("pyproject.toml")
        ? pyproject.has("project") || pyproject.tableAt("build-system").has("build-backend")
        : configPath.equals("setup.cfg") || configPath.equals("hatch.toml");
  }

  private void reportUndeclared(String path, CodedReason reason, String description) {
    if (!collector.findings.hasFinding(path)) {
      collector.findings.addUndeclaredInCommit(path, reason, description);
    }
  }
}
