package org.asaman.proof.check.update;

import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.build.comparison.ComparisonBuild;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.config.PathGlob;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.wheel.InstalledLayout;
import org.asaman.proof.check.commit.ReleaseToCommitComparer.ComparisonResult;
import org.asaman.proof.check.commit.UnexplainedFiles;
import org.asaman.proof.check.rules.FindingCollector;
import org.asaman.proof.check.rules.SuspiciousFileExcerptLoader;
import org.asaman.proof.check.update.PackageUpdate.WheelOrigin;
import org.asaman.proof.compare.filetree.FileTree;
import org.asaman.proof.compare.filetree.FileTreeWithRenamedPaths;
import org.asaman.proof.compare.filetree.SdistOrWheelWithGitBlobIds;
import org.asaman.proof.compare.filetree.WheelFileTree;
import org.asaman.proof.result.FindingFingerprint;
import org.asaman.proof.result.FindingType;
import org.asaman.proof.result.VerificationFinding;
import org.asaman.proof.result.VerificationFindingDetail;

/// Finds the files that an update installs or compiles, but that are neither in its commit nor in
/// the previous release.
final class UncommittedFileFinder {
  private static final Pattern DEVELOPMENT_VERSION_PATTERN =
      Pattern.compile("(?<![\\w.])\\d[\\d.]{1,20}-?dev\\d{0,9}");

  private final PackageUpdate update;
  private final SdistOrWheelWithGitBlobIds wheel;
  private final WheelFileTree wheelFiles;
  private final FileTreeWithRenamedPaths installed;
  private final Map<String, String> installedPaths;
  private final PreviousRelease previous;
  private final UpdateCheck.Resources resources;
  private final InheritedFiles inherited;
  private final CompilerInputFinder compilerInputs;
  private final UnloadedFiles unloadedFiles;

  UncommittedFileFinder(
      PackageUpdate update,
      SdistOrWheelWithGitBlobIds wheel,
      PreviousRelease previous,
      UpdateCheck.Resources resources) {
    this.update = update;
    this.wheel = wheel;
    this.wheelFiles = (WheelFileTree) wheel.files();
    this.installed = wheelFiles.toInstalledLayout(update.name().release());
    this.installedPaths =
        installed.paths().stream().collect(Collectors.toMap(installed::originalPath, path -> path));
    this.previous = previous;
    this.resources = resources;
    this.inherited = new InheritedFiles(update, previous, resources);
    this.compilerInputs =
        new CompilerInputFinder(
            wheelFiles, path -> installedPaths.getOrDefault(path, path), inherited);
    this.unloadedFiles = new UnloadedFiles(installed);
  }

  /// Returns a finding for each uncommitted file. The finding is only a note for a generated asset,
  /// such as a JavaScript bundle, and for a file that nothing loads, such as a manual page.
  List<VerificationFinding> find(CommitComparison comparison) throws InterruptedException {
    if (comparison.differences().isEmpty()) {
      return List.of();
    }
    ComparisonResult sourceDifferences = comparison.differences().get();
    if (explainsWheel(sourceDifferences) && compilerInputs.machineCode().isEmpty()) {
      return List.of();
    }
    Optional<ComparisonResult> wheelDifferences =
        update.source().isWheel() || explainsWheel(sourceDifferences)
            ? comparison.differences()
            : comparison.compare(wheel, List.of(), resources.config());
    if (wheelDifferences.isEmpty()) {
      VerificationFinding failure =
          FindingCollector.createRemark(
              FindingType.NOT_CHECKED,
              wheel.fileName(),
              "it could not be compared with the commit");
      return Stream.concat(findInSource(sourceDifferences).stream(), Stream.of(failure)).toList();
    }
    try (SdistOrWheelWithGitBlobIds source =
        SdistOrWheelWithGitBlobIds.read(
            update.source().filename(), comparison.archive(), resources.store())) {
      return findWithBuilds(comparison, source, sourceDifferences, wheelDifferences.get());
    }
  }

  /// Returns patterns for the files that the package generates for every release, if one of them
  /// stops the update.
  List<PathGlob> findPatterns(List<VerificationFinding> findings) {
    return new RegeneratedFileFinder(installed, inherited).findPatterns(findings);
  }

  /// Runs the builds that may explain the differing files: of an sdist from the commit, of the
  /// sdist without its differences, and of a wheel from the commit. Each runs only if some files
  /// are still unexplained.
  private List<VerificationFinding> findWithBuilds(
      CommitComparison comparison,
      SdistOrWheelWithGitBlobIds source,
      ComparisonResult sourceDifferences,
      ComparisonResult wheelDifferences)
      throws InterruptedException {
    if (!source.isWheel()
        && !findInSource(sourceDifferences).isEmpty()
        && !(areNotes(select(source, sourceDifferences, wheelDifferences, _ -> true))
            && areNotes(findPossibleInputs(source, sourceDifferences)))
        && canBuild()) {
      sourceDifferences =
          comparison
              .compare(source, resources.builders().get(), resources.config())
              .orElse(sourceDifferences);
    }
    UnexplainedFiles unexplained = sourceDifferences.unexplainedFiles();
    RevertedSourceBuilder builder =
        new RevertedSourceBuilder(update.build(), comparison, resources);
    List<VerificationFinding> inputs =
        isBuilt()
            ? compilerInputs.findByBuilding(source.files(), unexplained, builder)
            : findPossibleInputs(source, sourceDifferences);
    List<VerificationFinding> findings =
        select(source, sourceDifferences, wheelDifferences, _ -> true);
    // If the differences seem to be unused, the committed build script probably wrote these files.
    if (isBuilt()
        && !areNotes(findings)
        && findInSource(sourceDifferences).isEmpty()
        && builder.buildWithout(unexplained.findings().keySet(), unexplained, Map.of()).orElse(null)
            instanceof ComparisonBuild.Built built) {
      findings =
          select(
              source,
              sourceDifferences,
              wheelDifferences,
              RevertedSourceBuilder.changedPaths(built)::contains);
    }
    // Do not compile a published wheel's source: users choose `only-binary` to avoid compiling.
    boolean mayBuildWheel = isBuilt() || compilerInputs.machineCode().isEmpty();
    if (mayBuildWheel && !areNotes(findings) && inputs.isEmpty() && canBuild()) {
      findings =
          select(
              source,
              sourceDifferences,
              comparison
                  .compare(wheel, resources.builders().get(), resources.config())
                  .orElse(wheelDifferences),
              _ -> true);
    }
    return merge(
        findings, SuspiciousFileExcerptLoader.attachExcerptsFromArchive(inputs, source.files()));
  }

  /// Returns the worst finding for each file, which may be both installed and compiled.
  private static List<VerificationFinding> merge(
      List<VerificationFinding> installedFiles, List<VerificationFinding> inputs) {
    Set<List<Object>> seenFiles = new HashSet<>();
    return Stream.concat(installedFiles.stream(), inputs.stream())
        .sorted(VerificationFinding.WORST_FIRST)
        .filter(finding -> seenFiles.add(List.of(finding.path(), finding.fingerprint())))
        .toList();
  }

  private List<VerificationFinding> findPossibleInputs(
      SdistOrWheelWithGitBlobIds source, ComparisonResult differences) {
    if (source.isWheel()) {
      return List.of();
    }
    return isBuilt()
        ? compilerInputs.findCandidates(source.files(), differences.unexplainedFiles())
        : compilerInputs.findLikelyInputs(
            source.files(),
            Stream.concat(findInSource(differences).stream(), findInUnreadSubmodules(differences))
                .toList(),
            differences.unexplainedFiles());
  }

  private static Stream<VerificationFinding> findInUnreadSubmodules(ComparisonResult differences) {
    UnexplainedFiles files = differences.unexplainedFiles();
    return files.findings().values().stream()
        .filter(finding -> files.isInUnreadSubmodule(finding.path()));
  }

  /// This may search for a Python, so ask it last.
  private boolean canBuild() {
    return !resources.builders().get().isEmpty();
  }

  private boolean isBuilt() {
    return update.origin() == WheelOrigin.BUILT;
  }

  /// Whether the wheel comes from an sdist that has nothing but the commit's files.
  private boolean explainsWheel(ComparisonResult sourceDifferences) {
    return !sourceDifferences.hasDifferences() && (isBuilt() || isCopyOfSdist(sourceDifferences));
  }

  /// Whether the quick check has found every file of a pure wheel in its sdist. The sdist's
  /// metadata may have more than its commit, so the wheel must also declare nothing new.
  private boolean isCopyOfSdist(ComparisonResult sourceDifferences) {
    return update.quickFindings().filter(List::isEmpty).isPresent()
        && !update.source().isWheel()
        && compilerInputs.machineCode().isEmpty()
        && findInSource(sourceDifferences).isEmpty()
        && installed.paths().stream()
            .filter(path -> !path.startsWith(InstalledLayout.DIST_INFO))
            .allMatch(
                path -> previous.installedFiles().filter(old -> old.hasFile(path)).isPresent())
        && installed.paths().stream()
            .filter(WheelDeclarations::isIn)
            .allMatch(path -> findNewDeclarations(path).isEmpty());
  }

  private static boolean areNotes(List<VerificationFinding> findings) {
    return findings.stream().allMatch(VerificationFinding::isNote);
  }

  private List<VerificationFinding> findInSource(ComparisonResult differences) {
    return Stream.concat(
            differences.allFindings().filter(finding -> !finding.isNote()),
            differences.uncommittedFileDetector().findUncommittedFiles(wheelFiles).stream())
        .toList();
  }

  /// Returns the findings about installed files other than machine code.
  ///
  /// @param filter selects the paths of the wheel that are still in doubt
  private List<VerificationFinding> select(
      SdistOrWheelWithGitBlobIds source,
      ComparisonResult sourceDifferences,
      ComparisonResult wheelDifferences,
      Predicate<String> filter) {
    if (explainsWheel(sourceDifferences)) {
      return List.of();
    }
    List<VerificationFinding> sourceFindings = findInSource(sourceDifferences);
    Set<String> changedSources = sourceDifferences.unexplainedFiles().findings().keySet();
    // Report an installed copy of an sdist file under its path in the sdist, so that the findings
    // that the user accepted for `--repository` apply to it.
    Map<List<String>, VerificationFinding> findingsByCopy = new HashMap<>();
    sourceFindings.stream()
        .filter(finding -> source.files().hasFile(finding.path()))
        .forEach(finding ->
            Stream.concat(
                    identifyCopies(finding.path(), hashOf(source.files(), finding.path())),
                    identifyCopies(
                        finding.path(),
                        update.build().patchedFiles().getOrDefault(finding.path(), "")))
                .forEach(copy -> findingsByCopy.put(copy, finding)));
    Set<List<String>> explainedCopies =
        sourceDifferences.explainedPaths().stream()
            .flatMap(path -> identifyCopies(path, hashOf(source.files(), path)))
            .collect(Collectors.toSet());
    // A submodule's files are not generated, so they never pass as assets.
    Set<String> submoduleHashes =
        findInUnreadSubmodules(sourceDifferences)
            .map(VerificationFinding::path)
            .filter(source.files()::hasFile)
            .map(path -> hashOf(source.files(), path))
            .collect(Collectors.toSet());
    Predicate<VerificationFinding> isFromSubmodule =
        finding ->
            submoduleHashes.contains(hashOf(wheelFiles, finding.path()))
                || sourceDifferences
                    .unexplainedFiles()
                    .mayBeFromUnreadSubmodule(installedPath(finding));
    return wheelDifferences
        .allFindings()
        .filter(finding -> wheelFiles.hasFile(finding.path()) && filter.test(finding.path()))
        .filter(finding ->
            !finding.isNote() || isFromSubmodule.test(finding) || isStubWithCode(finding))
        .map(VerificationFinding::escalateNote)
        .filter(finding -> !isCompilerOutput(finding))
        .filter(finding ->
            !explainedCopies.contains(identify(finding))
                || mayReplaceAnotherFile(
                    finding, source.files(), sourceDifferences.unexplainedFiles()))
        .filter(finding ->
            !hasOnlyNewVersion(
                finding.path(), findingsByCopy.getOrDefault(identify(finding), finding)))
        .filter(finding -> !isInherited(finding))
        .filter(finding -> !isPatched(finding, changedSources))
        .map(finding ->
            !isFromSubmodule.test(finding) && (isUnloaded(finding) || isNewAsset(finding))
                ? finding.asNote()
                : findingsByCopy.getOrDefault(identify(finding), nameNewDeclarations(finding)))
        .toList();
  }

  /// Whether the source has other content for the file's path, as when `demo/a.py` is a copy of
  /// `tests/demo/a.py` instead of `src/demo/a.py`.
  private boolean mayReplaceAnotherFile(
      VerificationFinding finding, FileTree source, UnexplainedFiles differences) {
    String suffix = "/" + installedPath(finding);
    Predicate<String> hasSuffix = path -> ("/" + path).endsWith(suffix);
    return differences.commitEntries().keySet().stream().anyMatch(hasSuffix)
        || source.paths().stream()
            .filter(hasSuffix)
            .anyMatch(path -> !hashOf(source, path).equals(hashOf(wheelFiles, finding.path())));
  }

  private boolean isStubWithCode(VerificationFinding finding) {
    return AssetKind.of(wheelFiles, finding.path()).equals(Optional.of(AssetKind.STUB_WITH_CODE));
  }

  /// Returns the paths at which a build may install a source file, each with its hash. For
  /// `src/demo/a.py`, these are `src/demo/a.py` and `demo/a.py`.
  private static Stream<List<String>> identifyCopies(String path, String hash) {
    String pathInPackage = path.substring(path.indexOf('/') + 1);
    return Stream.of(path, pathInPackage).map(copy -> List.of(copy, hash));
  }

  private List<String> identify(VerificationFinding finding) {
    return List.of(installedPath(finding), hashOf(wheelFiles, finding.path()));
  }

  private static String hashOf(FileTree files, String path) {
    return files.fingerprint(path).normalizedSha256();
  }

  private String installedPath(VerificationFinding finding) {
    return installedPaths.getOrDefault(finding.path(), finding.path());
  }

  /// Machine code has no counterpart in a commit. [CompilerInputFinder] judges its source instead.
  /// A published binary that the build settings do not declare, as when only the release job runs
  /// mypyc, counts as compiled if the previous wheel had it too.
  private boolean isCompilerOutput(VerificationFinding finding) {
    return compilerInputs.machineCode().contains(finding.path())
        && (isBuilt()
            || finding.type() == FindingType.NOT_CHECKED
            || finding.type() == FindingType.BUNDLED_LIBRARY
            || (finding.type() == FindingType.NOT_IN_COMMIT
                && !update.name().isForAnyPlatform()
                && installedPaths.containsKey(finding.path())
                && inherited.hasCompiledModule(installedPath(finding))));
  }

  private boolean isUnloaded(VerificationFinding finding) {
    return finding.type() != FindingType.SHARED_DESTINATION
        && installedPaths.containsKey(finding.path())
        && unloadedFiles.contains(installedPath(finding));
  }

  boolean isInherited(VerificationFinding finding) {
    // A file has no installed path if installers disagree about where it goes.
    String path = installedPaths.get(finding.path());
    return path != null
        && (WheelDeclarations.isIn(path)
            ? findNewDeclarations(path).isEmpty()
            : inherited.hasInstalledFile(installed, path, finding));
  }

  /// Whether the file is the commit's, with the release's version in place of the previous version
  /// or of a development version.
  ///
  /// @param finding the finding about the wheel's file at `path`, or about its original in the
  ///   sdist
  private boolean hasOnlyNewVersion(String path, VerificationFinding finding) {
    if (!finding.isModifiedFile() || !wheelFiles.fingerprint(path).isText()) {
      return false;
    }
    String text = wheelFiles.readText(path);
    String version = update.release().version().toString();
    return Stream.concat(
            previous.version().map(Version::toString).stream(),
            VerificationFinding.toDiffLines(finding.differences()).stream()
                .flatMap(line -> DEVELOPMENT_VERSION_PATTERN.matcher(line).results())
                .map(MatchResult::group)
                .limit(1))
        .filter(oldVersion -> !text.replace(version, "").contains(oldVersion))
        .map(oldVersion -> Digest.ofUtf8(text.replace(version, oldVersion)).hash())
        .anyMatch(hash ->
            finding.fingerprint().map(FindingFingerprint::source).equals(Optional.of(hash)));
  }

  private List<String> findNewDeclarations(String path) {
    Map<Object, String> declarations = new LinkedHashMap<>(WheelDeclarations.read(installed, path));
    previous
        .installedFiles()
        .ifPresent(
            old -> declarations.keySet().removeAll(WheelDeclarations.read(old, path).keySet()));
    return List.copyOf(declarations.values());
  }

  /// Adds the names of the new requirements or entry points to a finding. If a build script
  /// computes them, the comparison with the commit reports only that they differ.
  private VerificationFinding nameNewDeclarations(VerificationFinding finding) {
    String path = installedPath(finding);
    return finding.type() == FindingType.NOT_CHECKED && WheelDeclarations.isIn(path)
        ? finding
            .withType(FindingType.NOT_DECLARED_IN_COMMIT)
            .withMessageDetail(
                new VerificationFindingDetail.ChangedDeclaration(
                    FindingCollector.sanitizeDetail(String.join(", ", findNewDeclarations(path)))))
        : finding;
  }

  /// Whether the user's patch produced the file. Returns false if the sdist's version of the file
  /// also differs from the commit.
  private boolean isPatched(VerificationFinding finding, Set<String> changedSources) {
    String path = installedPath(finding);
    String suffix = "/" + (path.startsWith(".") ? ArchiveMemberPaths.fileName(path) : path);
    return update.build().patchedFiles().entrySet().stream()
            .filter(file -> file.getValue().equals(wheelFiles.fingerprint(finding.path()).sha256()))
            .anyMatch(file -> !changedSources.contains(file.getKey()))
        && changedSources.stream().noneMatch(source -> ("/" + source).endsWith(suffix));
  }

  private boolean isNewAsset(VerificationFinding finding) {
    return !finding.existsInReference()
        && installedPaths.containsKey(finding.path())
        && GeneratedAssets.isAsset(installed, installedPath(finding))
        && previous
            .generatedAssets()
            .filter(old -> old.covers(installed, installedPath(finding)))
            .isPresent();
  }
}
