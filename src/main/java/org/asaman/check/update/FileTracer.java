package org.asaman.check.update;

import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.check.buildsystem.PredictedWheelContents;
import org.asaman.check.buildsystem.StaticallyAnalyzedProject;
import org.asaman.check.commit.ReleaseToCommitComparer;
import org.asaman.check.commit.ReleaseToCommitComparer.ComparisonResult;
import org.asaman.check.commit.SourceBuilder;
import org.asaman.check.compare.filetree.FileTree;
import org.asaman.check.compare.filetree.FileTreeWithRenamedPaths;
import org.asaman.check.compare.filetree.SdistOrWheelWithGitBlobIds;
import org.asaman.check.compare.filetree.WheelFileTree;
import org.asaman.check.quick.WheelToSdistComparer;
import org.asaman.check.rules.FindingCollector;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.wheel.FileKind;
import org.asaman.formats.wheel.TestFiles;
import org.asaman.formats.wheel.WheelName;
import org.asaman.formats.wheel.WheelPath;
import org.asaman.gate.facts.Fact;
import org.asaman.gate.facts.FindingType;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.gate.facts.VerificationFindingDetail;
import org.asaman.host.concurrent.Lazy;

/// Finds out where each file of a wheel or sdist comes from, by comparing it with the release's
/// commit, or with the sdist if there is no commit. Used for both the update and the previous
/// release.
///
/// Paths are relative to the archive. Only [#buildSource] runs a build.
final class FileTracer {
  private static final String METADATA_RULE_NAME = "metadata-document";

  /// The findings that are only about a file's content, and not about its mode or destination.
  private static final Set<FindingType> CONTENT_TYPES =
      EnumSet.of(
          FindingType.ADDED_FILE,
          FindingType.CHANGED_FILE,
          FindingType.UNEXPECTED_MACHINE_CODE,
          FindingType.NOT_IN_COMMIT,
          FindingType.CHANGED_SINCE_COMMIT,
          FindingType.MISPLACED_FILE,
          FindingType.GENERATED_FILE,
          FindingType.NOT_CHECKED);

  final SdistOrWheelWithGitBlobIds archive;
  final FileTreeWithRenamedPaths installed;
  final ReleaseSource source;
  final boolean isBuilt;
  private final Map<String, String> installedPaths;

  private final Supplier<Differences> differences = Lazy.ofInterruptible(this::compare);
  private final Supplier<Set<String>> honestBytecode;
  private final Set<String> reproducedPaths = new HashSet<>();

  /// Where a file comes from.
  ///
  /// @param finding how the file differs from its source; present if `fact` is [Fact#DIFFERS]
  record Trace(Fact fact, Optional<String> rule, Optional<VerificationFinding> finding) {
    Trace(Fact fact) {
      this(fact, Optional.empty(), Optional.empty());
    }

    static Trace ofDifference(VerificationFinding finding) {
      return new Trace(Fact.DIFFERS, Optional.empty(), Optional.of(finding));
    }

    static Trace ofRule(String name) {
      return new Trace(Fact.MEETS_RULE, Optional.of(name), Optional.empty());
    }
  }

  /// The comparison of the archive with its source, without a build. Both maps are keyed by path.
  ///
  /// @param matches the trace of each file that equals the commit, or that a rule explains
  /// @param filledLines see [ComparisonResult#filledLines]
  private record Differences(
      Map<String, VerificationFinding> findings,
      Map<String, Trace> matches,
      Map<String, List<String>> filledLines) {}

  /// @param isBuilt whether asaman has built the archive from the sdist
  FileTracer(SdistOrWheelWithGitBlobIds archive, boolean isBuilt, ReleaseSource source) {
    this.archive = archive;
    this.isBuilt = isBuilt;
    this.source = source;
    this.honestBytecode =
        new Lazy<>(() ->
            PublishedBytecode.findEqualToModules(archive.files(), source.resources().pythons()));
    this.installed = archive.toInstalledLayout(source.release());

    this.installedPaths =
        installed.paths().stream().collect(Collectors.toMap(installed::originalPath, path -> path));
  }

  /// Returns the path at which a file of the archive gets installed. Returns empty if the archive
  /// lacks the file, or if installers disagree about its destination.
  Optional<String> findInstalledPath(String path) {
    return Optional.ofNullable(installedPaths.get(path));
  }

  /// Returns the paths that need a verdict: every file of the archive, and every other path with a
  /// finding, such as an omitted file or a symlink.
  SortedSet<String> listPaths() {
    SortedSet<String> paths = new TreeSet<>(archive.files().paths());
    if (!isBuiltFromCommit()) {
      paths.addAll(findDifferences().keySet());
    }
    return paths;
  }

  /// Returns the findings of the comparison with the source, by path. [#trace] may still explain
  /// some of them.
  Map<String, VerificationFinding> findDifferences() {
    return differences.get().findings();
  }

  Trace trace(String path) {
    if (isBuiltFromCommit() || reproducedPaths.contains(path)) {
      return new Trace(source.hasCommit() ? Fact.BUILT_FROM_COMMIT : Fact.EQUALS_SDIST);
    }
    VerificationFinding finding = findDifferences().get(path);
    if (finding == null) {
      // The lack of a finding proves nothing, so a file that the comparison skipped differs.
      return source.hasCommit()
          ? differences
              .get()
              .matches()
              .getOrDefault(
                  path, Trace.ofDifference(VerificationFinding.of(FindingType.NOT_IN_COMMIT, path)))
          : new Trace(Fact.EQUALS_SDIST);
    }
    if (isMetadataDocument(finding)
        && (!source.hasCommit()
            || finding.detailText(VerificationFindingDetail.RelatedFilePath.class).isPresent())) {
      return Trace.ofRule(METADATA_RULE_NAME);
    }
    if (isBytecodeOfCommit(path)) {
      return Trace.ofRule(PublishedBytecode.RULE_NAME);
    }
    if (source.stamps().explains(archive.files(), finding)) {
      return Trace.ofRule(VersionStamps.RULE_NAME);
    }
    // If the wheel's file is a copy of an sdist file, use the result for that sdist file. The rules
    // for metadata do not carry over, because they assume that the file is not installed.
    return findOriginal(path)
        .filter(_ -> isAboutContent(finding) && !hidesModule(path))
        .map(original -> source.sdist().orElseThrow().trace(original))
        .filter(trace -> trace.fact() != Fact.DIFFERS)
        .filter(
            trace -> trace.fact() != Fact.MEETS_RULE || !ReleaseToCommitComparer.isMetadata(path))
        .filter(trace -> trace.fact() != Fact.EQUALS_COMMIT || !isExcludedModule(path))
        .orElse(Trace.ofDifference(finding));
  }

  /// Whether the finding is about a text in `.dist-info` that no installer reads, such as a
  /// license.
  static boolean isMetadataDocument(VerificationFinding finding) {
    return finding.isMinor() && WheelPath.isInDistInfo(finding.path());
  }

  private boolean isBytecodeOfCommit(String path) {
    return source.hasCommit()
        && PublishedBytecode.findModule(path)
            .filter(archive.files()::hasFile)
            .filter(module -> trace(module).fact() == Fact.EQUALS_COMMIT)
            .isPresent()
        && honestBytecode.get().contains(path);
  }

  /// Returns the installed files, apart from the bytecode that equals a module among them, and the
  /// modules of an sdist that nothing uses.
  FileTree listRunnableFiles() {
    NavigableMap<String, String> paths = new TreeMap<>(installed.originalPaths());
    paths.values().removeIf(this::isBytecodeOfCommit);
    if (!archive.isWheel()) {
      paths.values().removeIf(SdistBuildInputs.findUnusedModules(installed, source.release()));
    }
    return new FileTreeWithRenamedPaths(archive.files(), paths);
  }

  /// Returns the lines of a generated file in which the build has put a value that the commit
  /// lacks.
  List<String> listFilledLines(String path) {
    return findDifferences().containsKey(path)
        ? findOriginal(path)
            .map(original -> source.sdist().orElseThrow().listFilledLines(original))
            .orElse(List.of())
        : differences.get().filledLines().getOrDefault(path, List.of());
  }

  /// Whether the finding is about the file's content, as opposed to its mode or destination. This
  /// includes a wrong name or version in a file such as `pyproject.toml`.
  static boolean isAboutContent(VerificationFinding finding) {
    return CONTENT_TYPES.contains(finding.type())
        || (finding.type() == FindingType.NOT_DECLARED_IN_COMMIT
            && StaticallyAnalyzedProject.PROJECT_FILE_NAMES.contains(finding.path()));
  }

  /// Returns the path of the sdist file that this wheel file is a copy of, according to the
  /// commit's build settings. Returns empty if the contents differ.
  Optional<String> findOriginal(String path) {
    return findInstalledPath(path)
        .filter(_ -> archive.isWheel() && source.hasCommit())
        .flatMap(installedPath ->
            source
                .paths()
                .flatMap(paths ->
                    paths
                        .find(installedPath)
                        .filter(paths.sdist()::hasFile)
                        .filter(original ->
                            paths
                                .sdist()
                                .fingerprint(original)
                                .equalsIgnoringLineEndings(archive.files().fingerprint(path)))));
  }

  /// Whether this file could shadow another module of the wheel on import, as `a.py` and
  /// `a/__init__.py` shadow each other. A directory `a/` with `.py` files is such a module too.
  boolean hidesModule(String path) {
    String ownPath = findInstalledPath(path).filter(_ -> archive.isWheel()).orElse("");
    return ArchiveMemberPaths.toModulePath(ownPath).stream()
        .flatMap(module ->
            Stream.concat(
                installed.paths().subSet(module + ".", module + "/").stream()
                    .filter(other -> ArchiveMemberPaths.toModulePath(other).isPresent()),
                installed.pathsUnder(module + "/").stream()
                    .filter(other ->
                        ownPath.startsWith(module + "/")
                            ? ArchiveMemberPaths.toModulePath(other).equals(Optional.of(module))
                            : other.endsWith(".py"))))
        .anyMatch(other -> !other.equals(ownPath));
  }

  /// Whether the finding is about a binary of a wheel that its source lacks. A file in `.dist-info`
  /// never counts, because `METADATA` can start like a binary and still pass.
  boolean isUncommittedBinary(VerificationFinding finding) {
    String path = finding.path();
    return archive.isWheel()
        && archive.files().hasFile(path)
        && archive.files().isMachineCode(path)
        && !WheelPath.isInDistInfo(path)
        && !finding.existsInReference();
  }

  /// Whether the commit's build settings exclude this module from the wheel. Returns false if
  /// asaman could not fully analyze the settings.
  private boolean isExcludedModule(String path) {
    return FileKind.of(path) == FileKind.MODULE
        && source
            .differences()
            .map(ComparisonResult::layout)
            .filter(layout ->
                !layout.isIncomplete()
                    && !layout.isLayoutGuessed()
                    && !layout.files().containsKey(findInstalledPath(path).orElseThrow()))
            .isPresent();
  }

  private boolean isBuiltFromCommit() {
    return isBuilt && source.differences().filter(ComparisonResult::hasDifferences).isEmpty();
  }

  private Differences compare() throws InterruptedException {
    if (!source.hasCommit()) {
      return new Differences(byPath(compareWithSdist()), Map.of(), Map.of());
    }
    ComparisonResult result =
        source.commit().orElseThrow().file().filename().equals(archive.fileName())
            ? source.differences().orElseThrow()
            : compareWithCommit(List.of());
    Map<String, Trace> matches = new HashMap<>();
    result.equalPaths().forEach(path -> matches.put(path, new Trace(Fact.EQUALS_COMMIT)));
    result.ruleNames().forEach((path, rule) -> matches.put(path, Trace.ofRule(rule)));
    return new Differences(listFindings(result), matches, result.filledLines());
  }

  /// Returns the findings by path. For an sdist, this includes the files that seem to be unused.
  private Map<String, VerificationFinding> listFindings(ComparisonResult result) {
    Map<String, VerificationFinding> findings = byPath(result.allFindings());
    if (!archive.isWheel()) {
      findings.putAll(result.unexplainedFiles().findings());
    } else {
      listReachableOmissions(result.layout())
          .forEach(path ->
              findings.putIfAbsent(
                  path,
                  FindingCollector.attachFingerprint(
                      new VerificationFinding(
                          FindingType.ONLY_IN_COMMIT, path, false, true, List.of()),
                      archive.files(),
                      path,
                      Optional.empty())));
    }
    return findings;
  }

  /// Lists the files that a wheel omits from a directory such as `tests/`, if its code may look for
  /// them: it has the rest of that directory, or one of its modules names the directory.
  private Stream<String> listReachableOmissions(PredictedWheelContents layout) {
    Map<String, Boolean> isReachable = new HashMap<>();
    return layout.files().entrySet().stream()
        .filter(
            file -> file.getValue().presence() != PredictedWheelContents.ExpectedPresence.OPTIONAL)
        .map(Map.Entry::getKey)
        .filter(path -> !installed.hasFile(path) && !path.startsWith("."))
        .filter(path ->
            TestFiles.findTestModuleName(ArchiveMemberPaths.parentDirectory(path))
                .filter(name ->
                    installed.hasDirectory(ArchiveMemberPaths.parentDirectory(path))
                        || isReachable.computeIfAbsent(name, this::isNamedInModule))
                .isPresent());
  }

  private boolean isNamedInModule(String directory) {
    Pattern literal = Pattern.compile("[\"'/]" + directory + "[\"'/]");
    return installed.paths().stream()
        .filter(path -> FileKind.of(path) == FileKind.MODULE)
        .anyMatch(path -> literal.matcher(installed.readText(path)).find());
  }

  private Map<String, VerificationFinding> byPath(Stream<VerificationFinding> findings) {
    return findings
        // Ordinary build tools add empty directories.
        .filter(finding -> !finding.isMinor() || archive.files().hasFile(finding.path()))
        .collect(
            Collectors.toMap(
                VerificationFinding::path, finding -> finding, (first, _) -> first, TreeMap::new));
  }

  private ComparisonResult compareWithCommit(List<SourceBuilder> builders)
      throws InterruptedException {
    return source
        .commit()
        .orElseThrow()
        .compare(archive, builders)
        .orElseThrow(() ->
            AsamanException.badFile(archive.fileName(), "could not be compared with the commit"));
  }

  /// Compares the wheel with its sdist, for a release without a commit. Every binary gets a
  /// finding, even if the sdist has an identical copy.
  private Stream<VerificationFinding> compareWithSdist() {
    if (isBuilt || !(archive.files() instanceof WheelFileTree wheel)) {
      return Stream.empty();
    }
    Stream<VerificationFinding> findings =
        source.sdist().stream()
            .map(
                sdist -> StaticallyAnalyzedProject.analyze(sdist.archive.files(), source.release()))
            .map(project ->
                WheelToSdistComparer.compare(WheelName.parse(archive.fileName()), wheel, project))
            .flatMap(result -> result.findings().stream());
    return Stream.concat(
        findings,
        wheel.paths().stream()
            .filter(wheel::isMachineCode)
            .map(path ->
                FindingCollector.attachFingerprint(
                    FindingCollector.createRemark(
                        FindingType.NOT_CHECKED, path, "it is machine code"),
                    wheel,
                    path,
                    Optional.empty())));
  }

  /// Builds a wheel or sdist from the source, to explain the files that the build generates.
  void buildSource() throws InterruptedException {
    if (source.hasCommit()) {
      Set<String> remainingPaths =
          listFindings(compareWithCommit(source.resources().builders().get())).keySet();
      markReproduced(path -> !remainingPaths.contains(path));
    } else {
      FileTree files = archive.files();
      source
          .buildWheel()
          .map(SdistOrWheelWithGitBlobIds::files)
          .ifPresent(built -> markReproduced(path -> files.hasSameFile(built, path)));
    }
  }

  /// Marks the differing files that a build from the unmodified source has reproduced.
  void markReproduced(Predicate<String> isReproduced) {
    findDifferences().keySet().stream().filter(isReproduced).forEach(reproducedPaths::add);
  }
}
