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
import org.asaman.proof.model.Fact;
import org.asaman.proof.model.Finding;
import org.asaman.proof.model.Identity;
import org.asaman.proof.model.Rule;
import org.asaman.proof.project.EggInfo;
import org.asaman.proof.project.Plan;
import org.asaman.proof.project.Project;
import org.asaman.proof.tree.FilePaths;
import org.asaman.proof.tree.FileTree;
import org.asaman.proof.tree.Fingerprint;
import org.asaman.proof.tree.MappedTree;
import org.asaman.proof.tree.SdistTree;

/// The two trees of a link, with the same paths. The files of a wheel are at their
/// [WheelTree#installed] paths.
public final class Sides {
  private static final int MOST_RIVALS = 8;
  private static final int MOST_EQUAL = 50;
  private static final int MOST_NAMESAKES = 2000;

  final Link link;

  /// What the uploader published.
  final FileTree found;

  /// What the trusted side gives.
  final FileTree expected;

  final Optional<WheelName> wheel;
  private final Supplier<Project> project;
  private final Supplier<Set<String>> installedSources;
  private final Supplier<Map<String, Set<String>>> modules = new Lazy<>(this::modules);
  final Supplier<Map<String, List<String>>> sourcesByName =
      new Lazy<>(
          () -> project().files().paths().stream().collect(Collectors.groupingBy(FilePaths::name)));
  private final Supplier<Set<String>> packages = new Lazy<>(this::packages);
  private final Supplier<Set<String>> spelledTwice = new Lazy<>(this::spelledTwice);
  final Supplier<EggInfo> generated = new Lazy<>(() -> EggInfo.of(project()));
  final Supplier<Imports> imports;
  final Supplier<Imports> keptImports;

  /// Whether a folder of the source has all its modules in an installed one.
  final Map<List<String>, Boolean> wholeCopies = new HashMap<>();

  private final Map<String, Map<String, List<String>>> sourcesByContent = new HashMap<>();

  private Sides(
      Link link,
      FileTree found,
      FileTree expected,
      Optional<WheelName> wheel,
      Supplier<Project> project,
      List<Plan> plans) {
    this.link = link;
    this.found = found;
    this.expected = expected;
    this.wheel = wheel;
    this.project = project;
    imports = new Lazy<>(() -> new Imports(expected));
    keptImports = new Lazy<>(() -> new Imports(found));
    installedSources =
        new Lazy<>(() ->
            plans.stream()
                .flatMap(plan -> plan.files().values().stream())
                .map(Plan.Entry::source)
                .collect(Collectors.toSet()));
  }

  /// For the link from the commit to the sdist.
  ///
  /// @param published is read only to learn what a build of it would install; it grants nothing
  public static Sides ofSource(Project published, Project commit) {
    return new Sides(
        Link.SOURCE,
        published.files(),
        commit.files(),
        Optional.empty(),
        () -> commit,
        List.of(published.plan(), commit.plan()));
  }

  public static Sides ofContents(
      WheelName name, MappedTree wheel, MappedTree planned, Project source) {
    return new Sides(
        Link.CONTENTS, wheel, planned, Optional.of(name), () -> source, List.of(source.plan()));
  }

  public static Sides ofRebuild(
      WheelName name, MappedTree wheel, MappedTree rebuilt, Supplier<Project> source) {
    return new Sides(Link.REBUILD, wheel, rebuilt, Optional.of(name), source, List.of());
  }

  /// The trusted side's settings.
  Project project() {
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
        .flatMap(Sides::withFolders)
        .distinct()
        .map(FileNameNormalizer::fold)
        .filter(place -> !seen.add(place))
        .collect(Collectors.toSet());
  }

  private static Stream<String> withFolders(String path) {
    return Stream.concat(FilePaths.above(path).stream(), Stream.of(path + "/"));
  }

  boolean isDropped(String path) {
    return !found.has(path) && expected.has(path);
  }

  boolean isInstalled(String path) {
    return link != Link.SOURCE || isPlanned(path);
  }

  boolean isPlanned(String source) {
    return installedSources.get().contains(source);
  }

  /// Whether an installed path is inside one of the project's own packages. Other projects share a
  /// namespace.
  boolean isOwn(String path) {
    return !path.startsWith(".")
        && FilePaths.above(path).stream()
            .anyMatch(folder ->
                !folder.isEmpty()
                    && (expected.has(folder + "__init__.py")
                        || isProjectName(FilePaths.normal(folder).replace('/', '.'))));
  }

  boolean isProjectName(String name) {
    return release().hasName(name);
  }

  /// The files of the trusted source that have this name and, but for line ends, this content.
  Stream<String> sourcesLike(String name, Fingerprint content) {
    return sourcesByContent
        .computeIfAbsent(name, _ -> byContent(sourcesByName.get().getOrDefault(name, List.of())))
        .getOrDefault(content.lines(), List.of())
        .stream()
        .limit(MOST_EQUAL);
  }

  /// The same for those that the build code names. A commit must fetch what it compares, so there
  /// the name is tested first.
  Stream<String> namedSourcesLike(Fingerprint content) {
    FileTree files = project().files();
    Predicate<String> named = path -> project().code().names(FilePaths.name(path));
    return sourcesByContent
        .computeIfAbsent(
            "",
            _ ->
                byContent(
                    files.paths().stream()
                        .filter(path -> files instanceof SdistTree || named.test(path))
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
    return (link == Link.SOURCE ? Optional.of(path) : project().plan().source(path))
        .filter(project().files()::has);
  }

  /// Gives a finding the digests by which a user can accept it.
  ///
  /// @param release has the finding's member, unless that is missing
  public Finding identify(Finding finding, FileTree release, String path) {
    FileTree files = project().files();
    // A decision holds only while the build writes the same there, or in the module that the file
    // hides.
    Optional<Fingerprint> built =
        link != Link.REBUILD
            ? Optional.empty()
            : Optional.of(path)
                .filter(expected::has)
                .or(() -> hidden(path))
                .map(expected::fingerprint);
    return DeclaredMetadata.digest(this, path)
        .map(lines -> finding.identified(new Identity(path, lines, "")))
        .orElseGet(() ->
            Ledger.identify(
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
                    (link == Link.REBUILD || other.endsWith(".py")) && expected.has(other)),
            FilePaths.module(path).filter(_ -> hidesFolder(path)).stream()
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
    return FilePaths.module(path).stream()
        .flatMap(module -> modules.get().getOrDefault(module, Set.of()).stream())
        .filter(other -> !other.equals(path));
  }

  /// Whether a module would hide a folder of modules, such as a namespace package.
  boolean hidesFolder(String path) {
    return FilePaths.module(path)
        .filter(module -> !path.startsWith(module + "/") && packages.get().contains(module + "/"))
        .isPresent();
  }

  boolean shadows(String path) {
    return rivals(path).findAny().isPresent() || hidesFolder(path);
  }

  private Set<String> packages() {
    return expected.paths().stream()
        .filter(path -> path.endsWith(".py"))
        .map(FilePaths::folder)
        .distinct()
        .flatMap(folder -> FilePaths.above(folder + "x").stream())
        .collect(Collectors.toSet());
  }

  private Map<String, Set<String>> modules() {
    Map<String, Set<String>> all = new HashMap<>();
    Stream.concat(expected.paths().stream(), found.paths().stream())
        .forEach(path ->
            FilePaths.module(path)
                .map(module -> all.computeIfAbsent(module, _ -> new HashSet<>()))
                .filter(paths -> paths.size() < MOST_RIVALS || path.endsWith(".py"))
                .ifPresent(paths -> paths.add(path)));
    return all;
  }

  /// Names the file that the sdist has at the path of an added file. A headline must not say that
  /// it has none.
  public Finding withNamesake(Finding finding, String path) {
    if (finding.rule() != Rule.ADDED_FILE || !(project().files() instanceof SdistTree)) {
      return finding;
    }
    return sourcesByName.get().getOrDefault(FilePaths.name(path), List.of()).stream()
        .limit(MOST_NAMESAKES)
        .filter(own -> ("/" + own).endsWith("/" + path))
        .findFirst()
        .map(own -> finding.naming(new Fact.SourceFile(Ledger.shown(own))))
        .orElse(finding);
  }
}
