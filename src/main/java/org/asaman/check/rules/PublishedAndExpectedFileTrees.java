package org.asaman.check.rules;

import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.check.buildsystem.EggInfoMetadata;
import org.asaman.check.buildsystem.PredictedWheelContents;
import org.asaman.check.buildsystem.ProjectBuildScripts;
import org.asaman.check.buildsystem.StaticallyAnalyzedProject;
import org.asaman.check.compare.filetree.FileContentClassifier;
import org.asaman.check.compare.filetree.FileTree;
import org.asaman.check.compare.filetree.FileTreeWithRenamedPaths;
import org.asaman.check.compare.filetree.SdistFileTree;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.archive.FileNameNormalizer;
import org.asaman.formats.digest.FileContentFingerprint;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.wheel.WheelName;
import org.asaman.gate.facts.FindingFingerprint;
import org.asaman.gate.facts.FindingType;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.host.concurrent.Lazy;

/// The two sides of a comparison: the files of a published wheel or sdist, and the files expected
/// from its source. Corresponding files have the same path on both sides. A wheel's files are at
/// their install paths, as in [WheelFileTree#toInstalledLayout].
public final class PublishedAndExpectedFileTrees {
  private static final int MAX_FILES_PER_MODULE = 8;
  private static final int MAX_SAME_CONTENT_MATCHES = 50;
  private static final int MAX_SAME_NAME_CANDIDATES = 2000;

  final FileTreeComparisonKind comparisonKind;

  /// The files of the published wheel or sdist that is being verified.
  final FileTree published;

  /// The files that the published archive should contain, according to its Git commit, its sdist or
  /// a rebuild.
  final FileTree expected;

  final Optional<WheelName> wheelName;
  private final Supplier<StaticallyAnalyzedProject> project;
  private final Supplier<Set<String>> installedSourcePaths;
  private final Supplier<Map<String, Set<String>>> pathsByModule =
      new Lazy<>(this::indexPathsByModule);
  private final Supplier<Map<String, List<String>>> sourcePathsByFileName =
      new Lazy<>(() ->
          project().files().paths().stream()
              .collect(Collectors.groupingBy(ArchiveMemberPaths::fileName)));
  private final Supplier<Set<String>> packageDirectories = new Lazy<>(this::findPackageDirectories);
  private final Supplier<Set<String>> caseCollidingPaths = new Lazy<>(this::findCaseCollidingPaths);
  final Supplier<EggInfoMetadata> eggInfoMetadata =
      new Lazy<>(() -> EggInfoMetadata.read(project()));
  final Supplier<PythonImportScanner> expectedImports;
  final Supplier<PythonImportScanner> publishedImports;

  /// Caches, for each pair `[sourceDirectory, wheelDirectory]`, whether the wheel directory is a
  /// complete copy of the Python package in the source directory.
  final Map<List<String>, Boolean> completePackageCopyCache = new HashMap<>();

  private final Map<String, Map<String, List<String>>> sourcePathsByNameAndHash = new HashMap<>();

  private PublishedAndExpectedFileTrees(
      FileTreeComparisonKind comparisonKind,
      FileTree published,
      FileTree expected,
      Optional<WheelName> wheelName,
      Supplier<StaticallyAnalyzedProject> project,
      List<PredictedWheelContents> predictions) {
    this.comparisonKind = comparisonKind;
    this.published = published;
    this.expected = expected;
    this.wheelName = wheelName;
    this.project = project;
    expectedImports = new Lazy<>(() -> new PythonImportScanner(expected));
    publishedImports = new Lazy<>(() -> new PythonImportScanner(published));
    installedSourcePaths =
        new Lazy<>(() ->
            predictions.stream()
                .flatMap(prediction -> prediction.files().values().stream())
                .map(PredictedWheelContents.PredictedFile::sourcePath)
                .collect(Collectors.toSet()));
  }

  /// Pairs an sdist's files with the files of its Git commit, for comparison.
  public static PublishedAndExpectedFileTrees forSdistAndCommit(
      StaticallyAnalyzedProject sdist, StaticallyAnalyzedProject commit) {
    // The sdist is untrusted, so its build configuration is used only to predict which files would
    // be installed.
    return new PublishedAndExpectedFileTrees(
        FileTreeComparisonKind.SOURCE,
        sdist.files(),
        commit.files(),
        Optional.empty(),
        () -> commit,
        List.of(sdist.predictedContents(), commit.predictedContents()));
  }

  public static PublishedAndExpectedFileTrees forWheelAndPrediction(
      WheelName wheelName,
      FileTreeWithRenamedPaths publishedFiles,
      FileTreeWithRenamedPaths predictedFiles,
      StaticallyAnalyzedProject project) {
    return new PublishedAndExpectedFileTrees(
        FileTreeComparisonKind.CONTENTS,
        publishedFiles,
        predictedFiles,
        Optional.of(wheelName),
        () -> project,
        List.of(project.predictedContents()));
  }

  public static PublishedAndExpectedFileTrees forWheelAndRebuild(
      WheelName wheelName,
      FileTreeWithRenamedPaths publishedFiles,
      FileTreeWithRenamedPaths rebuiltFiles,
      Supplier<StaticallyAnalyzedProject> project) {
    return new PublishedAndExpectedFileTrees(
        FileTreeComparisonKind.REBUILD,
        publishedFiles,
        rebuiltFiles,
        Optional.of(wheelName),
        project,
        List.of());
  }

  /// Returns the source project that the expected files come from, including its build
  /// configuration.
  StaticallyAnalyzedProject project() {
    return project.get();
  }

  PredictedWheelContents prediction() {
    return project().predictedContents();
  }

  ProjectBuildScripts buildScripts() {
    return project().buildScripts();
  }

  /// Returns true if the published archive is an sdist, and false if it is a wheel.
  boolean isSdist() {
    return comparisonKind == FileTreeComparisonKind.SOURCE;
  }

  Release release() {
    return wheelName.map(WheelName::release).orElseGet(() -> project().release());
  }

  boolean isAdded(String path) {
    return published.hasFile(path) && !expected.hasFile(path);
  }

  /// Returns true if the published archive adds a file whose path may collide with another path on
  /// Windows or macOS, as `Util.py` does with `util.py`. Such a file is never considered harmless.
  boolean isAddedWithAmbiguousPath(String path) {
    return isAdded(path)
        && (Stream.of(path.split("/")).anyMatch(FileNameNormalizer::canAliasAnotherName)
            || streamPathAndParents(path)
                .anyMatch(pathPrefix ->
                    caseCollidingPaths.get().contains(FileNameNormalizer.fold(pathPrefix))));
  }

  private Set<String> findCaseCollidingPaths() {
    Set<String> seenPaths = new HashSet<>();
    return published.paths().stream()
        .flatMap(PublishedAndExpectedFileTrees::streamPathAndParents)
        .distinct()
        .map(FileNameNormalizer::fold)
        .filter(foldedPath -> !seenPaths.add(foldedPath))
        .collect(Collectors.toSet());
  }

  private static Stream<String> streamPathAndParents(String path) {
    return Stream.concat(
        ArchiveMemberPaths.ancestorDirectories(path).stream(), Stream.of(path + "/"));
  }

  boolean isMissing(String path) {
    return !published.hasFile(path) && expected.hasFile(path);
  }

  boolean isInstalled(String path) {
    return !isSdist() || isPredictedToBeInstalled(path);
  }

  boolean isPredictedToBeInstalled(String sourcePath) {
    return installedSourcePaths.get().contains(sourcePath);
  }

  /// Returns true if an install path is inside one of the project's own packages. Namespace
  /// packages that other projects may share do not count.
  boolean isInProjectPackage(String path) {
    return !path.startsWith(".")
        && ArchiveMemberPaths.ancestorDirectories(path).stream()
            .anyMatch(directory ->
                !directory.isEmpty()
                    && (expected.hasFile(directory + "__init__.py")
                        || isProjectName(
                            ArchiveMemberPaths.normalize(directory).replace('/', '.'))));
  }

  boolean isProjectName(String name) {
    return release().hasName(name);
  }

  /// Returns the paths of source files with the given file name and content, ignoring line endings.
  Stream<String> findSourcesByNameAndContent(String fileName, FileContentFingerprint fingerprint) {
    if (sourcePathsByNameAndHash.isEmpty()) {
      // Other added files will need the same search, so prefetch the candidates for all of them in
      // one request.
      List<String> candidates =
          published.paths().stream()
              .filter(this::isAdded)
              .map(ArchiveMemberPaths::fileName)
              .distinct()
              .flatMap(name -> findSourcesByName(name).stream())
              .toList();
      project().files().prefetch(candidates);
    }
    return findSourcesByContent(fileName, () -> findSourcesByName(fileName), fingerprint);
  }

  List<String> findSourcesByName(String fileName) {
    return sourcePathsByFileName.get().getOrDefault(fileName, List.of());
  }

  /// Returns the source files that have the given content and are mentioned in a build script such
  /// as `setup.py`. Line endings are ignored.
  Stream<String> findReferencedSourcesByContent(FileContentFingerprint fingerprint) {
    FileTree sourceFiles = project().files();
    // For a Git commit, filter by name before hashing, to avoid downloading every file.
    Predicate<String> isNamedInBuildScript =
        path -> buildScripts().referencesPathSegment(ArchiveMemberPaths.fileName(path));
    Supplier<List<String>> candidates =
        () ->
            sourceFiles.paths().stream()
                .filter(
                    path -> sourceFiles instanceof SdistFileTree || isNamedInBuildScript.test(path))
                .toList();
    return findSourcesByContent("", candidates, fingerprint).filter(isNamedInBuildScript);
  }

  private Stream<String> findSourcesByContent(
      String cacheKey, Supplier<List<String>> candidates, FileContentFingerprint fingerprint) {
    Map<String, List<String>> pathsByHash =
        sourcePathsByNameAndHash.computeIfAbsent(
            cacheKey, _ -> groupByContentHash(candidates.get()));
    return pathsByHash.getOrDefault(fingerprint.normalizedSha256(), List.of()).stream()
        .limit(MAX_SAME_CONTENT_MATCHES);
  }

  private Map<String, List<String>> groupByContentHash(List<String> paths) {
    FileTree sourceFiles = project().files();
    sourceFiles.prefetch(paths);
    return paths.stream()
        .collect(Collectors.groupingBy(path -> sourceFiles.fingerprint(path).normalizedSha256()));
  }

  /// Returns the path of a published file in the source tree, such as `src/pkg/a.py` for
  /// `pkg/a.py`, or empty if the source tree lacks the file.
  public Optional<String> findSourcePath(String path) {
    return (isSdist() ? Optional.of(path) : prediction().findSourcePath(path))
        .filter(project().files()::hasFile);
  }

  /// Returns a copy of the finding with a fingerprint: the hashes of the published and expected
  /// content at `path`.
  public VerificationFinding attachFingerprint(
      VerificationFinding finding, FileTree publishedArchive, String path) {
    FileTree sourceFiles = project().files();
    // Hash the rebuilt file, or the module that the published file shadows. A user's acceptance of
    // the finding then expires when that build output changes.
    Optional<FileContentFingerprint> rebuiltFingerprint =
        comparisonKind != FileTreeComparisonKind.REBUILD
            ? Optional.empty()
            : Optional.of(path)
                .filter(expected::hasFile)
                .or(() -> findShadowedModule(path))
                .map(expected::fingerprint);
    Optional<String> mismatchHash = RequirementAndEntryPointComparer.hashMismatch(this, path);
    if (mismatchHash.isPresent()) {
      return finding.withFingerprint(new FindingFingerprint(path, mismatchHash.get(), ""));
    }
    Optional<FileContentFingerprint> sourceFingerprint =
        rebuiltFingerprint
            .or(() -> findSourcePath(path).map(sourceFiles::fingerprint))
            .or(() -> findShadowedModule(path).map(expected::fingerprint));
    return FindingCollector.attachFingerprint(finding, publishedArchive, path, sourceFingerprint);
  }

  /// Returns the path of the project module that the file at `path` would shadow on import, as
  /// `foo.so` shadows `foo.py`.
  private Optional<String> findShadowedModule(String path) {
    return Stream.concat(
            findOtherFilesForModule(path)
                .filter(otherPath ->
                    (comparisonKind == FileTreeComparisonKind.REBUILD || otherPath.endsWith(".py"))
                        && expected.hasFile(otherPath)),
            ArchiveMemberPaths.toModulePath(path)
                .filter(_ -> shadowsPackageDirectory(path))
                .stream()
                .map(module -> expected.pathsUnder(module + "/").first()))
        .min(Comparator.naturalOrder());
  }

  boolean publishedContentMatches(String path, Predicate<byte[]> predicate) {
    return published.readBytes(path).filter(predicate).isPresent();
  }

  /// Like [#publishedContentMatches], but decodes each byte as one character.
  boolean publishedTextMatches(String path, Predicate<String> predicate) {
    return published
        .readBytes(path)
        .map(FileContentClassifier::decodeLatin1)
        .filter(predicate)
        .isPresent();
  }

  /// Applies `predicate` to a file's published content and expected content, in that order. Returns
  /// false if either file is missing or too large to read.
  boolean testPublishedAndExpected(String path, BiPredicate<byte[], byte[]> predicate) {
    byte[] content = expected.hasFile(path) ? published.readBytes(path).orElse(null) : null;
    return content != null
        && expected.readBytes(path).filter(other -> predicate.test(content, other)).isPresent();
  }

  /// Returns the other published or expected files that have the same Python module name as `path`,
  /// such as `foo.so` for `foo.py`.
  Stream<String> findOtherFilesForModule(String path) {
    return ArchiveMemberPaths.toModulePath(path).stream()
        .flatMap(module -> pathsByModule.get().getOrDefault(module, Set.of()).stream())
        .filter(otherPath -> !otherPath.equals(path));
  }

  /// Returns true if the module at `path` has the same name as one of the project's package
  /// directories, as with `foo.py` and `foo/`.
  boolean shadowsPackageDirectory(String path) {
    // Python would import `foo.py` instead of the namespace package `foo/`.
    return ArchiveMemberPaths.toModulePath(path)
        .filter(module ->
            !path.startsWith(module + "/") && packageDirectories.get().contains(module + "/"))
        .isPresent();
  }

  boolean shadowsModuleOrPackage(String path) {
    return findOtherFilesForModule(path).findAny().isPresent() || shadowsPackageDirectory(path);
  }

  private Set<String> findPackageDirectories() {
    return expected.paths().stream()
        .filter(path -> path.endsWith(".py"))
        .map(ArchiveMemberPaths::parentDirectory)
        .distinct()
        .flatMap(directory -> ArchiveMemberPaths.ancestorDirectories(directory + "x").stream())
        .collect(Collectors.toSet());
  }

  private Map<String, Set<String>> indexPathsByModule() {
    Map<String, Set<String>> moduleIndex = new HashMap<>();
    Stream.concat(expected.paths().stream(), published.paths().stream())
        .forEach(path ->
            ArchiveMemberPaths.toModulePath(path)
                .map(module -> moduleIndex.computeIfAbsent(module, _ -> new HashSet<>()))
                .filter(paths -> paths.size() < MAX_FILES_PER_MODULE || path.endsWith(".py"))
                .ifPresent(paths -> paths.add(path)));
    return moduleIndex;
  }

  /// Adds the sdist path, such as `src/pkg/a.py`, to a finding about an unexpected wheel file, such
  /// as `pkg/a.py`. Returns the finding unchanged if the sdist lacks the file.
  public VerificationFinding attachMatchingSdistPath(VerificationFinding finding, String path) {
    // Without the sdist path, the report would wrongly say that the sdist has no such file.
    if (finding.type() != FindingType.ADDED_FILE || !(project().files() instanceof SdistFileTree)) {
      return finding;
    }
    return findSourcesByName(ArchiveMemberPaths.fileName(path)).stream()
        .limit(MAX_SAME_NAME_CANDIDATES)
        .filter(sdistPath -> ("/" + sdistPath).endsWith("/" + path))
        .findFirst()
        .map(FindingCollector::relatedFile)
        .map(finding::withMessageDetail)
        .orElse(finding);
  }
}
