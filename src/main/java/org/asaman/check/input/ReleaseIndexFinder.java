package org.asaman.check.input;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.check.result.DependencyToVerify;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.MachineSetupException;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementsFileOptions;
import org.asaman.host.index.DistributionFile;
import org.asaman.host.index.IndexConfiguration;
import org.asaman.host.index.PackageIndexClient;
import org.asaman.host.index.settings.ConfiguredPackageIndex;
import org.asaman.host.index.settings.IndexUrl;
import org.asaman.host.packagemanager.PackageManagerSettings;

/// Finds the index that a locked release comes from, so that only that index is queried. Other
/// indexes may have an unrelated project of the same name, or may be down. This class is
/// thread-safe.
public final class ReleaseIndexFinder {
  private final PackageIndexClient allIndexes;
  private final IndexHistory history;
  private final Map<String, String> environment;
  private final Map<List<IndexUrl>, PackageIndexClient> clients = new ConcurrentHashMap<>();
  private final Map<IndexUrl, AsamanException> failures = new ConcurrentHashMap<>();

  /// The indexes of an update's new and previous release.
  ///
  /// @param client a client that queries only those indexes
  public record UpdateIndexes(PackageIndexClient client, Optional<IndexChange> change) {}

  /// The indexes that the project's settings configured for the old releases.
  ///
  /// @param added the indexes that the settings have gained since
  public record IndexHistory(List<IndexUrl> earlier, List<IndexUrl> added, boolean hasChanged) {
    public static final IndexHistory NONE = new IndexHistory(List.of(), List.of(), false);
  }

  public ReleaseIndexFinder(
      PackageIndexClient allIndexes, IndexHistory history, Map<String, String> environment) {
    this.allIndexes = allIndexes;
    this.history = history;
    this.environment = environment;
  }

  /// Returns the index URLs in the `options` of a dependency file, and in the settings of its
  /// package manager.
  public static Stream<IndexUrl> listConfiguredIndexes(
      Path file,
      RequirementsFileOptions options,
      Map<String, String> environment,
      Map<String, String> markers) {
    IndexUrl placeholder = IndexUrl.of(file.toString());
    return Stream.concat(
        Stream.concat(options.indexUrl().stream(), options.extraIndexUrls().stream())
            .flatMap(url -> ExceptionTranslator.tryParse(() -> IndexUrl.of(url)).stream()),
        PackageManagerSettings.readIndexes(file, environment, markers, () -> placeholder).stream()
            .flatMap(source -> source.index().stream())
            .filter(index -> !index.equals(placeholder)));
  }

  /// Finds the indexes of `update` and of the release that it replaces. Searches for the replaced
  /// release's index only if the update's index does not have that release's locked files.
  ///
  /// @throws AsamanException if an index that the update needs does not answer
  public UpdateIndexes find(DependencyToVerify update, Optional<DependencyToVerify> replaced) {
    if (allIndexes.isOffline()) {
      return new UpdateIndexes(allIndexes, Optional.empty());
    }
    List<IndexUrl> indexes = findIndexes(update, List.of());
    if (indexes.isEmpty()) {
      // No index has the release. The update check will either find it through `--find-links` or
      // report it as not found.
      return new UpdateIndexes(allIndexes, Optional.empty());
    }
    DependencyToVerify old = replaced.orElse(null);
    if (old == null || indexes.stream().allMatch(index -> hasLockedFile(index, old))) {
      return new UpdateIndexes(clientFor(indexes), Optional.empty());
    }
    List<IndexUrl> oldIndexes = findOldIndexes(old);
    // If no configured index has the old release, fall back to the index URL in the old lock.
    Optional<String> oldIndex =
        oldIndexes.stream()
            .findFirst()
            .map(IndexUrl::toString)
            .or(() ->
                old.index()
                    .filter(
                        named -> named.address().isPresent() && !old.index().equals(update.index()))
                    .map(Object::toString))
            .or(() -> Optional.of("an earlier index").filter(_ -> mayHaveMoved(old)));
    return new UpdateIndexes(
        clientFor(Stream.concat(indexes.stream(), oldIndexes.stream()).distinct().toList()),
        oldIndex.flatMap(before ->
            indexes.stream()
                .filter(index -> !oldIndexes.contains(index) && !hasLockedFile(index, old))
                .filter(index ->
                    oldIndexes.stream().noneMatch(other -> isMirror(index, other, update, old)))
                .findFirst()
                .map(index -> new IndexChange(before, index.toString()))));
  }

  /// Whether the release comes only from indexes that the project uses beside the public one.
  public boolean isFromPrivateIndex(DependencyToVerify dependency) {
    IndexConfiguration configuration = allIndexes.configuration();
    if (allIndexes.isOffline()
        || configuration.listAllIndexes().stream()
            .noneMatch(configuration.indexSelector()::isPrivate)) {
      return false;
    }
    List<IndexUrl> indexes =
        ExceptionTranslator.tryGet(() -> findIndexes(dependency, List.of())).orElse(List.of());
    return !indexes.isEmpty()
        && indexes.stream().allMatch(configuration.indexSelector()::isPrivate)
        && (!configuration.indexSelector().pinnedIndexes(dependency.release().name()).isEmpty()
            || indexes.stream().noneMatch(this::servesPublicProjects));
  }

  /// Tells a mirror from an index of the project's own packages.
  private boolean servesPublicProjects(IndexUrl index) {
    return ExceptionTranslator.tryFind(
            () -> clientFor(List.of(index)).findProjectOnIndex(ProjectName.of("pip")))
        .isPresent();
  }

  /// Whether `update` merely adds hashes to a release that `old` pinned without any, and the old
  /// index lists all of those hashes.
  public boolean addsOnlyHashes(DependencyToVerify update, DependencyToVerify old) {
    return old.release().equals(update.release())
        && old.hashes().isEmpty()
        && !update.hashes().isEmpty()
        && findOldIndexes(old).stream()
            .flatMap(index -> listHashes(index, old))
            .collect(Collectors.toSet())
            .containsAll(update.hashes());
  }

  /// Returns the indexes that the replaced release came from. Without hashes, a stranger's release
  /// of the same version on a new index would fit too, so no new index counts.
  private List<IndexUrl> findOldIndexes(DependencyToVerify old) {
    List<IndexUrl> found = findIndexes(old, history.earlier());
    if (!mayHaveMoved(old)) {
      return found;
    }
    List<IndexUrl> earlier =
        found.stream().filter(index -> isAmong(history.earlier(), index)).toList();
    return earlier.isEmpty()
        ? found.stream().filter(index -> !isAmong(history.added(), index)).toList()
        : earlier;
  }

  private boolean mayHaveMoved(DependencyToVerify old) {
    return old.hashes().isEmpty() && history.hasChanged();
  }

  private static boolean isAmong(List<IndexUrl> indexes, IndexUrl index) {
    return indexes.stream().anyMatch(index::equalsIgnoringCredentials);
  }

  /// Whether `index` serves the same project as `oldIndex`. If `old` has no hashes, `index` must
  /// add no file to that release, because the file would count as one that the project has used.
  private boolean isMirror(
      IndexUrl index, IndexUrl oldIndex, DependencyToVerify update, DependencyToVerify old) {
    return (shareFile(index, oldIndex, update) || shareFile(index, oldIndex, old))
        && (!old.hashes().isEmpty()
            || listHashes(oldIndex, old).toList().containsAll(listHashes(index, old).toList()));
  }

  /// Returns the indexes that a dependency comes from. Uses the index URL in the lock only if it is
  /// also configured, because a lock is untrusted. Otherwise searches the configured indexes.
  private List<IndexUrl> findIndexes(DependencyToVerify dependency, List<IndexUrl> otherIndexes) {
    IndexConfiguration configuration = allIndexes.configuration();
    Optional<String> lockedUrl =
        dependency.index().map(locked -> locked.toString().replaceFirst("/$", ""));
    Optional<IndexUrl> named =
        lockedUrl.flatMap(url ->
            Stream.concat(configuration.listAllIndexes().stream(), otherIndexes.stream())
                .filter(index -> index.toString().replaceFirst("/$", "").equals(url))
                .findFirst());
    if (named.isPresent()) {
      return List.of(named.get());
    }
    List<IndexUrl> candidates =
        new ArrayList<>(
            configuration
                .indexSelector()
                .selectIndexes(dependency.release().name(), configuration.indexes()));
    if (!dependency.files().isEmpty()) {
      // Try the default index first. If the user has configured a mirror of it, the lock's URL
      // matched no index above although the package comes from there.
      candidates.addAll(
          0,
          configuration
              .indexSelector()
              .indexesMatching(index -> index.role() == ConfiguredPackageIndex.Role.MAIN));
    }
    otherIndexes.stream()
        .filter(other -> candidates.stream().noneMatch(other::equalsIgnoringCredentials))
        .forEach(candidates::add);
    return search(dependency, candidates.stream().distinct().toList());
  }

  /// Returns the indexes among `candidates` that have the release, stopping once all locked hashes
  /// are found. If the search does not stop that way and an index could not be queried, throws,
  /// because an installer might get the release from that index.
  private List<IndexUrl> search(DependencyToVerify dependency, List<IndexUrl> candidates) {
    List<IndexUrl> found = new ArrayList<>();
    Set<Hash> missingHashes = new HashSet<>(dependency.hashes());
    Optional<AsamanException> failure = Optional.empty();
    for (IndexUrl index : candidates) {
      try {
        if (failures.containsKey(index)) {
          throw Objects.requireNonNull(failures.get(index));
        }
        List<DistributionFile> files = listFiles(index, dependency);
        if (files.stream()
            .anyMatch(file ->
                dependency.hashes().isEmpty() || file.mayHaveAnyHash(List.copyOf(missingHashes)))) {
          found.add(index);
        }
        files.forEach(file -> file.hashes().forEach(missingHashes::remove));
        if (missingHashes.isEmpty() && !dependency.hashes().isEmpty()) {
          return found;
        }
      } catch (AsamanException e) {
        if (e.problem().isTransient()) {
          failures.putIfAbsent(index, e);
        }
        failure = failure.or(() -> Optional.of(e));
      }
    }
    if (failure.isPresent()) {
      throw failure.get();
    }
    return found;
  }

  private boolean hasLockedFile(IndexUrl index, DependencyToVerify dependency) {
    return listHashes(index, dependency).anyMatch(dependency.hashes()::contains);
  }

  private Stream<Hash> listHashes(IndexUrl index, DependencyToVerify dependency) {
    return listFiles(index, dependency).stream().flatMap(file -> file.hashes().stream());
  }

  private boolean shareFile(IndexUrl first, IndexUrl second, DependencyToVerify dependency) {
    return !Collections.disjoint(
        listHashes(first, dependency).toList(), listHashes(second, dependency).toList());
  }

  private List<DistributionFile> listFiles(IndexUrl index, DependencyToVerify dependency) {
    Release release = dependency.release();
    try {
      return clientFor(List.of(index))
          .findProjectOnIndex(release.name())
          .map(page -> InstallableWheelNameMatcher.filterByRelease(release, page.files()))
          .orElse(List.of());
    } catch (MachineSetupException e) {
      // Missing credentials normally abort the run. Unwrap the error, so that only the packages
      // from this index fail.
      throw e.error();
    }
  }

  private PackageIndexClient clientFor(List<IndexUrl> indexes) {
    return indexes.size() == 1 && allIndexes.configuration().listAllIndexes().equals(indexes)
        ? allIndexes
        : clients.computeIfAbsent(indexes, _ -> allIndexes.onlyAt(indexes, environment));
  }
}
