package org.asaman.sync.update;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.asaman.build.lock.file.BuildLockReader;
import org.asaman.build.lock.file.MultiTargetBuildLock;
import org.asaman.check.input.ProjectSnapshot;
import org.asaman.check.result.DependencyToVerify;
import org.asaman.check.update.PackageHistory.Replaced;
import org.asaman.formats.applock.LockFileAdapter;
import org.asaman.formats.applock.PackageManager;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.project.BuildLockPaths;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.formats.project.ProjectRootFinder;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.snapshot.FileAccessTracker;
import org.asaman.formats.toml.TomlTableReader;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.concurrent.ComputeOnceMap;
import org.asaman.host.concurrent.Lazy;
import org.asaman.host.git.GitRunner;
import org.asaman.host.git.LocalGitRevision;
import org.asaman.host.index.DistributionFile;
import org.asaman.host.index.FileHasher;
import org.asaman.host.index.settings.IndexUrl;
import org.asaman.sync.read.SyncProject;
import org.asaman.sync.read.SyncRequest;
import org.asaman.sync.read.VerifiedFileIndex;
import org.asaman.sync.verifiedfile.ListedRelease;
import org.asaman.sync.verifiedfile.OutputFormat;
import org.asaman.sync.verifiedfile.WheelComment;

/// A project's lock file, build lock (pinned build tools) and verified file (`verified-*.txt`) as
/// they are in one git commit. An unreadable file is treated as empty.
public final class SyncRevision {
  private static final int MAX_FIRST_SYNCS = 8;

  /// A sync removes such a file with the project's last group, which is no switch of lock files.
  private static final List<String> PRODUCTION_FILES =
      PackageManager.lockAdapters()
          .map(LockFileAdapter::lockName)
          .map(OutputFormat::productionNameFor)
          .toList();

  private final ProjectSnapshot snapshot;
  private final SyncRequest request;
  private final VerifiedFileIndex listed;
  private final ComputeOnceMap<String, SyncRevision> revisionsByCommit = new ComputeOnceMap<>();
  private final Supplier<List<RequirementLine>> lines = new Lazy<>(this::readLines);
  private final Supplier<Optional<MultiTargetBuildLock>> lock = new Lazy<>(this::readLock);

  /// Extracts the build lock and the verified file from the commit of `snapshot`.
  ///
  /// @param snapshot the extracted lock file, which must stay on disk while this object is in use
  public SyncRevision(ProjectSnapshot snapshot, SyncRequest request) {
    this.snapshot = snapshot;
    this.request = request;
    Path input = snapshot.file();
    git()
        .extractFiles(
            List.of(input, BuildLockPaths.pathFor(input), verifiedFile()), snapshot.root());
    this.listed =
        tryRead(() -> VerifiedFileIndex.read(verifiedFile(), input)).orElse(VerifiedFileIndex.NONE);
  }

  /// Returns the project at `HEAD`, or empty outside a git repository or before its first commit.
  static Optional<SyncRevision> ofHead(SyncProject project, DiskCacheStore store) {
    return of("HEAD", project, store);
  }

  /// Returns the project at a git revision, or empty if there is no such revision.
  public static Optional<SyncRevision> of(String name, SyncProject project, DiskCacheStore store) {
    Path input = PathCanonicalizer.resolveParent(project.request().input());
    return askGit(
        project,
        folder -> {
          LocalGitRevision commit =
              LocalGitRevision.resolve(folder, name, project.files().environment());
          return new SyncRevision(ProjectSnapshot.extract(commit, input, store), project.request());
        });
  }

  /// Returns the full name of the repository's default branch, if this checkout knows one.
  public static Optional<String> findDefaultBranch(SyncProject project) {
    return askGit(
            project,
            folder -> LocalGitRevision.findDefaultRef(folder, project.files().environment()))
        .flatMap(ref -> ref);
  }

  private static <T> Optional<T> askGit(SyncProject project, Function<Path, T> query) {
    Path folder = PathCanonicalizer.resolveParent(project.request().input()).resolveSibling("");
    // If git is killed or missing, the project must not pass for one without a history.
    return ProjectRootFinder.isInRepository(folder)
        ? FileAccessTracker.runUntracked(
            () -> ExceptionTranslator.tryGetUnlessTransient(() -> query.apply(folder)))
        : Optional.empty();
  }

  private static <T> Optional<T> tryRead(Supplier<T> reader) {
    return FileAccessTracker.runUntracked(() -> ExceptionTranslator.tryGet(reader));
  }

  private LocalGitRevision git() {
    return snapshot.revision().orElseThrow();
  }

  private Path verifiedFile() {
    return OutputFormat.REQUIREMENTS.beside(snapshot.file());
  }

  public VerifiedFileIndex listed() {
    return listed;
  }

  /// Returns the requirements of the application's lock, for all Pythons and platforms.
  public List<RequirementLine> lines() {
    return lines.get();
  }

  public Optional<MultiTargetBuildLock> lock() {
    return lock.get();
  }

  private List<RequirementLine> readLines() {
    return tryRead(() -> snapshot.listEntriesForBuild(request.root())).orElse(List.of());
  }

  /// Returns the indexes that the application's lock and its package manager used in this commit.
  List<IndexUrl> listIndexes(Map<String, String> environment, Map<String, String> markers) {
    return tryRead(() -> snapshot.listIndexes(environment, markers)).orElse(List.of());
  }

  private Optional<MultiTargetBuildLock> readLock() {
    return tryRead(() ->
        BuildLockReader.read(
            "",
            TomlTableReader.readText(
                BuildLockPaths.pathFor(snapshot.file()), TomlTableReader.MAX_LOCK_BYTES),
            request.lockFile().toAbsolutePath().resolveSibling("")));
  }

  /// Returns asaman's settings and accepted findings as they are in this commit.
  public Optional<ProjectConfig> readSettings() {
    return tryRead(() ->
        snapshot.readSettingsBeside(
            ProjectRootFinder.settingsFolder(snapshot.file()).resolve("pyproject.toml")));
  }

  boolean hasInput() {
    return Files.exists(snapshot.file());
  }

  /// Returns true if this commit has a verified file that no longer exists in the working tree.
  /// That happens when a project moves to another directory, or switches to another lock file.
  boolean hasLostVerifiedFile() {
    GitRunner git = git().git();
    return git.runForEntries("ls-tree", "-r", "-z", "--name-only", git().commit()).stream()
        .filter(path -> ArchiveMemberPaths.fileName(path).matches("verified-.*\\.txt"))
        .filter(path -> !PRODUCTION_FILES.contains(ArchiveMemberPaths.fileName(path)))
        .filter(path ->
            ExceptionTranslator.tryParse(() -> git.folder().resolve(path))
                .filter(Files::exists)
                .isEmpty())
        // Ignore a file that is absent only because of a sparse checkout, which git tags with `S`.
        .anyMatch(path -> !git.run("ls-files", "-t", "--", ":(literal)" + path).startsWith("S"));
  }

  /// Returns the releases and hashes in the application's lock, for all Pythons and platforms.
  List<Replaced> listPins() {
    return mapPins(
        lines(),
        (release, line) -> Replaced.ofLock(release, line.sdistHashes(), line.wheelHashes()));
  }

  /// Returns the entry of the application's lock that allows a file of an old release.
  Optional<RequirementLine> findLine(Replaced old) {
    return lines().stream()
        .filter(line ->
            line.allHashes().isEmpty() || !Collections.disjoint(line.allHashes(), old.allHashes()))
        .filter(line ->
            DependencyToVerify.of(line)
                .filter(pin -> pin.release().withoutLocal().equals(old.release()))
                .isPresent())
        .findFirst();
  }

  /// Applies `mapper` to each requirement that pins one version, and returns the results. `mapper`
  /// receives the pinned release without a local version label such as `+cpu`.
  static <T> List<T> mapPins(
      List<RequirementLine> lines, BiFunction<Release, RequirementLine, T> mapper) {
    List<T> pins = new ArrayList<>();
    for (RequirementLine line : lines) {
      DependencyToVerify.of(line)
          .ifPresent(pin -> pins.add(mapper.apply(pin.release().withoutLocal(), line)));
    }
    return pins;
  }

  /// Returns a revision for each of the project's other lock files that has a verified file in this
  /// commit.
  List<SyncRevision> siblings() {
    return readSettings().stream()
        .flatMap(settings -> settings.syncConfigs().stream())
        .map(table -> table.input().toAbsolutePath().normalize())
        .filter(input -> input.startsWith(snapshot.root()) && !input.equals(snapshot.file()))
        .map(input -> new SyncRevision(snapshot.withFile(input), request))
        .filter(sibling -> !sibling.listed.hashes().isEmpty())
        .toList();
  }

  /// Returns the latest revision that has a verified file: this one, or an ancestor.
  Optional<SyncRevision> findLastSynced(DiskCacheStore store) {
    return listed.text().isEmpty()
        ? findChanges("--hash=", store).filter(old -> !old.listed.text().isEmpty()).findFirst()
        : Optional.of(this);
  }

  /// Returns the latest commit that changed a hash in the verified file.
  Optional<SyncRevision> findLastHashChange(DiskCacheStore store) {
    return findChanges("--hash=", store).findFirst();
  }

  /// Returns the latest commit that added this wheel's hash to the verified file.
  Optional<SyncRevision> findAdditionOf(Hash wheel, DiskCacheStore store) {
    return findChanges(wheel.toString(), store)
        .filter(old -> old.listed.allHashes().contains(wheel))
        .findFirst();
  }

  /// Returns the commits that show what the project had locked at its first sync. These are each
  /// commit that added the verified file, and its parent if the application's lock exists there.
  ///
  /// Returns an empty list if any verified file had been deleted by then. The project may then have
  /// switched lock files, so this was not really its first sync.
  List<SyncRevision> listFirstSyncs(DiskCacheStore store) {
    List<LocalGitRevision> additions =
        git().findAdditions(snapshot.root().relativize(verifiedFile()));
    if (additions.size() > MAX_FIRST_SYNCS
        || additions.stream()
            .anyMatch(commit -> commit.hasDeleted("verified-*.txt", PRODUCTION_FILES))) {
      return List.of();
    }
    return additions.stream()
        .flatMap(commit ->
            Stream.concat(
                Stream.of(extract(commit, store)),
                commit
                    .findParent()
                    .map(parent -> extract(parent, store))
                    .filter(SyncRevision::hasInput)
                    .stream()))
        .toList();
  }

  /// Returns the last two commits that added or removed a line containing `text` in the verified
  /// file. Two are needed because the latest one may have removed the line.
  private Stream<SyncRevision> findChanges(String text, DiskCacheStore store) {
    return git().findLastChanges(snapshot.root().relativize(verifiedFile()), text, 2).stream()
        .map(commit -> extract(commit, store));
  }

  private SyncRevision extract(LocalGitRevision commit, DiskCacheStore store) {
    return commit.commit().equals(git().commit())
        ? this
        : revisionsByCommit.get(
            commit.commit(), () -> new SyncRevision(snapshot.at(commit, store), request));
  }

  /// Extracts a release's wheels from this commit, and returns those whose hashes `release` lists.
  List<Path> extractWheels(ListedRelease release) {
    Path folder =
        snapshot
            .file()
            .resolveSibling(
                PathCanonicalizer.resolveParent(request.input())
                    .resolveSibling("")
                    .relativize(PathCanonicalizer.of(request.output())))
            .normalize();
    List<Path> files =
        Stream.concat(
                listed.wheelCommentsOf(release.release()).stream().map(WheelComment::fileName),
                lock().stream()
                    .flatMap(targets -> targets.locks().stream())
                    .flatMap(target -> target.publishedWheels().stream())
                    .filter(file -> !Collections.disjoint(file.hashes(), release.wheels()))
                    .map(DistributionFile::filename))
            .map(folder::resolve)
            .filter(file -> file.startsWith(snapshot.root()))
            .toList();
    git().extractFiles(files, snapshot.root());
    return FileAccessTracker.runUntracked(() ->
        files.stream()
            .filter(file ->
                Files.isRegularFile(file)
                    && FileHasher.matchesAny(file, List.copyOf(release.wheels())))
            .toList());
  }
}
