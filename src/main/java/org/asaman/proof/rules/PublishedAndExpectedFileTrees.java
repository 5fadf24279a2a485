package org.asaman.proof.rules;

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
import org.asaman.engine.host.concurrent.Lazy;
import org.asaman.formats.archive.FileNameNormalizer;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.wheel.WheelName;
import org.asaman.proof.model.FindingFingerprint;
import org.asaman.proof.model.FindingHeadlineDetail;
import org.asaman.proof.model.FindingType;
import org.asaman.proof.model.VerificationFinding;
import org.asaman.proof.project.EggInfoMetadata;
import org.asaman.proof.project.PredictedWheelContents;
import org.asaman.proof.project.StaticallyAnalyzedProject;
import org.asaman.proof.tree.ArchiveMemberPaths;
import org.asaman.proof.tree.FileContentFingerprint;
import org.asaman.proof.tree.FileTree;
import org.asaman.proof.tree.PathMappedFileTree;
import org.asaman.proof.tree.SdistFileTree;

/// The two trees of a link, with the same paths. The files of a wheel are at their
/// [WheelFileTree#installed] paths.
public final class PublishedAndExpectedFileTrees {
  private static final int MOST_RIVALS = 8;
  private static final int MOST_EQUAL = 50;
  private static final int MOST_NAMESAKES = 2000;

  final FileTreeComparisonKind link;

  /// What the uploader published.
  final FileTree found;

  /// What the trusted side gives.
  final FileTree expected;

  final Optional<WheelName> wheel;
  private final Supplier<StaticallyAnalyzedProject> project;
  private final Supplier<Set<String>> installedSources;
  private final Supplier<Map<String, Set<String>>> modules = new Lazy<>(this::modules);
  final Supplier<Map<String, List<String>>> sourcesByName =
      new Lazy<>(() ->
          project().files().paths().stream()
              .collect(Collectors.groupingBy(ArchiveMemberPaths::name)));
  private final Supplier<Set<String>> packages = new Lazy<>(this::packages);
  private final Supplier<Set<String>> spelledTwice = new Lazy<>(this::spelledTwice);
  final Supplier<EggInfoMetadata> generated = new Lazy<>(() -> EggInfoMetadata.of(project()));
  final Supplier<PythonImportScanner> imports;
  final Supplier<PythonImportScanner> keptImports;

  /// Whether a folder of the source has all its modules in an installed one.
  final Map<List<String>, Boolean> wholeCopies = new HashMap<>();

  private final Map<String, Map<String, List<String>>> sourcesByContent = new HashMap<>();

  private PublishedAndExpectedFileTrees(
      FileTreeComparisonKind link,
      FileTree found,
      FileTree expected,
      Optional<WheelName> wheel,
      Supplier<StaticallyAnalyzedProject> project,
      List<PredictedWheelContents> plans) {
    this.link = link;
    this.found = found;
    this.expected = expected;
    this.wheel = wheel;
    this.project = project;
    imports = new Lazy<>(() -> new PythonImportScanner(expected));
    keptImports = new Lazy<>(() -> new PythonImportScanner(found));
    installedSources =
        new Lazy<>(() ->
            plans.stream()
                .flatMap(plan -> plan.files().values().stream())
                .map(PredictedWheelContents.Entry::source)
                .collect(Collectors.toSet()));
  }

  /// For the link from the commit to the sdist.
  ///
  /// @param published is read only to learn what a build of it would install; it grants nothing
  public static PublishedAndExpectedFileTrees ofSource(
      StaticallyAnalyzedProject published, StaticallyAnalyzedProject commit) {
    return new PublishedAndExpectedFileTrees(
        FileTreeComparisonKind.SOURCE,
        published.files(),
        commit.files(),
        Optional.empty(),
        () -> commit,
        List.of(published.plan(), commit.plan()));
  }

  public static PublishedAndExpectedFileTrees ofContents(
      WheelName name,
      PathMappedFileTree wheel,
      PathMappedFileTree planned,
      StaticallyAnalyzedProject source) {
    return new PublishedAndExpectedFileTrees(
        FileTreeComparisonKind.CONTENTS,
        wheel,
        planned,
        Optional.of(name),
        () -> source,
        List.of(source.plan()));
  }

  public static PublishedAndExpectedFileTrees ofRebuild(
      WheelName name,
      PathMappedFileTree wheel,
      PathMappedFileTree rebuilt,
      Supplier<StaticallyAnalyzedProject> source) {
    return new PublishedAndExpectedFileTrees(
        FileTreeComparisonKind.REBUILD, wheel, rebuilt, Optional.of(name), source, List.of());
  }

  /// The trusted side's settings.
  StaticallyAnalyzedProject project() {
    return project.get();
  }

  Release release() {
    return wheel.map(WheelName::release).orElseGet(() -> project().release());
  }

  boolean isAdded(String path) {
    return found.has(path) && !expected.has(path);
  }

  /// Whether the uploader added a file that Windows or macOS may put at another path. No rule can
  /// judge that.
  boolean isDisguised(String path) {
    return isAdded(path)
        && (Stream.of(path.split("/")).anyMatch(FileNameNormalizer::canAliasAnotherName)
            || withFolders(path)
                .anyMatch(place -> spelledTwice.get().contains(FileNameNormalizer.fold(place))));
  }

  private Set<String> spelledTwice() {
    Set<String> seen = new HashSet<>();
    return found.paths().stream()
        .flatMap(PublishedAndExpectedFileTrees::withFolders)
        .distinct()
        .map(FileNameNormalizer::fold)
        .filter(place -> !seen.add(place))
        .collect(Collectors.toSet());
  }

  private static Stream<String> withFolders(String path) {
    return Stream.concat(ArchiveMemberPaths.above(path).stream(), Stream.of(path + "/"));
  }

  boolean isDropped(String path) {
    return !found.has(path) && expected.has(path);
  }

  boolean isInstalled(String path) {
    return link != FileTreeComparisonKind.SOURCE || isPlanned(path);
  }

  boolean isPlanned(String source) {
    return installedSources.get().contains(source);
  }

  /// Whether an installed path is inside one of the project's own packages. Other projects share a
  /// namespace.
  boolean isOwn(String path) {
    return !path.startsWith(".")
        && ArchiveMemberPaths.above(path).stream()
            .anyMatch(folder ->
                !folder.isEmpty()
                    && (expected.has(folder + "__init__.py")
                        || isProjectName(ArchiveMemberPaths.normal(folder).replace('/', '.'))));
  }

  boolean isProjectName(String name) {
    return release().hasName(name);
  }

  /// The files of the trusted source that have this name and, but for line ends, this content.
  Stream<String> sourcesLike(String name, FileContentFingerprint content) {
    return sourcesByContent
        .computeIfAbsent(name, _ -> byContent(sourcesByName.get().getOrDefault(name, List.of())))
        .getOrDefault(content.lines(), List.of())
        .stream()
        .limit(MOST_EQUAL);
  }

  /// The same for those that the build code names. A commit must fetch what it compares, so there
  /// the name is tested first.
  Stream<String> namedSourcesLike(FileContentFingerprint content) {
    FileTree files = project().files();
    Predicate<String> named = path -> project().code().names(ArchiveMemberPaths.name(path));
    return sourcesByContent
        .computeIfAbsent(
            "",
            _ ->
                byContent(
                    files.paths().stream()
                        .filter(path -> files instanceof SdistFileTree || named.test(path))
                        .toList()))
        .getOrDefault(content.lines(), List.of())
        .stream()
        .limit(MOST_EQUAL)
        .filter(named);
  }

  private Map<String, List<String>> byContent(List<String> paths) {
    FileTree files = project().files();
    files.prefetch(paths);
    return paths.stream().collect(Collectors.groupingBy(path -> files.fingerprint(path).lines()));
  }

  /// The file of the trusted source that belongs at a path.
  public Optional<String> source(String path) {
    return (link == FileTreeComparisonKind.SOURCE
            ? Optional.of(path)
            : project().plan().source(path))
        .filter(project().files()::has);
  }

  /// Gives a finding the digests by which a user can accept it.
  ///
  /// @param release has the finding's member, unless that is missing
  public VerificationFinding identify(VerificationFinding finding, FileTree release, String path) {
    FileTree files = project().files();
    // A decision holds only while the build writes the same there, or in the module that the file
    // hides.
    Optional<FileContentFingerprint> built =
        link != FileTreeComparisonKind.REBUILD
            ? Optional.empty()
            : Optional.of(path)
                .filter(expected::has)
                .or(() -> hidden(path))
                .map(expected::fingerprint);
    return RequirementAndEntryPointComparer.digest(this, path)
        .map(lines -> finding.identified(new FindingFingerprint(path, lines, "")))
        .orElseGet(() ->
            FindingCollector.identify(
                finding,
                release,
                path,
                built
                    .or(() -> source(path).map(files::fingerprint))
                    .or(() -> hidden(path).map(expected::fingerprint))));
  }

  /// A module of the trusted side that Python would no longer import.
  private Optional<String> hidden(String path) {
    return Stream.concat(
            rivals(path)
                .filter(other ->
                    (link == FileTreeComparisonKind.REBUILD || other.endsWith(".py"))
                        && expected.has(other)),
            ArchiveMemberPaths.module(path).filter(_ -> hidesFolder(path)).stream()
                .map(module -> expected.below(module + "/").first()))
        .min(Comparator.naturalOrder());
  }

  boolean foundIs(String path, Predicate<byte[]> test) {
    return found.content(path).filter(test).isPresent();
  }

  /// Tests the found and the expected content of a file that both have.
  boolean both(String path, BiPredicate<byte[], byte[]> test) {
    return expected.has(path)
        && foundIs(
            path,
            left -> expected.content(path).filter(right -> test.test(left, right)).isPresent());
  }

  /// The other files, on either side, that Python may import as the same module.
  Stream<String> rivals(String path) {
    return ArchiveMemberPaths.module(path).stream()
        .flatMap(module -> modules.get().getOrDefault(module, Set.of()).stream())
        .filter(other -> !other.equals(path));
  }

  /// Whether a module would hide a folder of modules, such as a namespace package.
  boolean hidesFolder(String path) {
    return ArchiveMemberPaths.module(path)
        .filter(module -> !path.startsWith(module + "/") && packages.get().contains(module + "/"))
        .isPresent();
  }

  boolean shadows(String path) {
    return rivals(path).findAny().isPresent() || hidesFolder(path);
  }

  private Set<String> packages() {
    return expected.paths().stream()
        .filter(path -> path.endsWith(".py"))
        .map(ArchiveMemberPaths::folder)
        .distinct()
        .flatMap(folder -> ArchiveMemberPaths.above(folder + "x").stream())
        .collect(Collectors.toSet());
  }

  private Map<String, Set<String>> modules() {
    Map<String, Set<String>> all = new HashMap<>();
    Stream.concat(expected.paths().stream(), found.paths().stream())
        .forEach(path ->
            ArchiveMemberPaths.module(path)
                .map(module -> all.computeIfAbsent(module, _ -> new HashSet<>()))
                .filter(paths -> paths.size() < MOST_RIVALS || path.endsWith(".py"))
                .ifPresent(paths -> paths.add(path)));
    return all;
  }

  /// Names the file that the sdist has at the path of an added file. A headline must not say that
  /// it has none.
  public VerificationFinding withNamesake(VerificationFinding finding, String path) {
    if (finding.rule() != FindingType.ADDED_FILE || !(project().files() instanceof SdistFileTree)) {
      return finding;
    }
    return sourcesByName.get().getOrDefault(ArchiveMemberPaths.name(path), List.of()).stream()
        .limit(MOST_NAMESAKES)
        .filter(own -> ("/" + own).endsWith("/" + path))
        .findFirst()
        .map(own ->
            finding.naming(new FindingHeadlineDetail.SourceFile(FindingCollector.shown(own))))
        .orElse(finding);
  }
}
