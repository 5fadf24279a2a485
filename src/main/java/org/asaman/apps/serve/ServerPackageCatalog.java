package org.asaman.apps.serve;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.index.IndexProjectPage;
import org.asaman.engine.index.PackageIndexClient;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.requirements.PrereleaseMode;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.requirements.VersionSpecifierSet;
import org.asaman.proof.model.DependencyToVerify;

/// What this index offers: the files of the one behind it, and wheels that were built here.
final class ServerPackageCatalog {
  /// So long the index behind this one is not asked again.
  private static final Duration LISTED = Duration.ofMinutes(5);

  /// So long it is left alone when it does not answer.
  private static final Duration DOWN = Duration.ofMinutes(1);

  /// So long results may be out of date.
  private static final Duration JUDGED = Duration.ofSeconds(5);

  /// Of more files nothing is remembered.
  private static final int MOST_FILES = 500_000;

  /// Who only looks, makes the queue no longer than this; who installs may add as much again.
  private static final int LONGEST_QUEUE = 5_000;

  private final PackageIndexClient index;
  private final WheelVerificationDatabase wheels;
  private final ServerJobExecutor verifier;
  private final UnverifiedDistributionFinder unproven;
  private final UnverifiedWheelServingPolicy policy;
  private final InstantSource clock;
  private final AtomicInteger files = new AtomicInteger();
  private final Map<ProjectName, Entry> entries = new ConcurrentHashMap<>();

  /// A project as installers get it.
  ///
  /// @param known what is known of its wheels, by their hash
  /// @param objections why files are not proven
  /// @param pages that were made of it, by their form
  record Offer(
      IndexProjectPage project,
      Map<String, WheelVerificationRow> known,
      Map<DistributionFile, String> objections,
      Map<String, SimpleIndexResponseBody> pages) {}

  private record Answer(Optional<Offer> offer, Instant listed, Instant judged) {
    /// What it counts for: a name that the index does not know takes some memory too.
    int size() {
      return listed.equals(Instant.MIN)
          ? 0
          : 1 + offer.map(known -> known.project().files().size()).orElse(0);
    }

    boolean isFresh(Instant now) {
      return now.isBefore(judged.plus(JUDGED));
    }
  }

  private static final class Entry {
    final ReentrantLock lock = new ReentrantLock();
    volatile Answer answer = new Answer(Optional.empty(), Instant.MIN, Instant.EPOCH);
  }

  ServerPackageCatalog(
      PackageIndexServer.Parts parts,
      UnverifiedDistributionFinder unproven,
      UnverifiedWheelServingPolicy policy) {
    this.index = parts.index();
    this.wheels = parts.wheels();
    this.verifier = parts.verifier();
    this.unproven = unproven;
    this.policy = policy;
    this.clock = parts.clock();
  }

  /// A project, if there is one. While one request brings it up to date, others get what was known.
  Optional<Offer> of(ProjectName name) {
    Entry entry = entries.computeIfAbsent(name, _ -> new Entry());
    Answer known = entry.answer;
    if (known.isFresh(clock.instant())) {
      return known.offer();
    }
    if (known.offer().isEmpty()) {
      entry.lock.lock();
    } else if (!entry.lock.tryLock()) {
      return known.offer();
    }
    try {
      if (!entry.answer.isFresh(clock.instant())) {
        entry.answer = renewed(name, entry.answer);
      }
      return entry.answer.offer();
    } finally {
      entry.lock.unlock();
    }
  }

  private Answer renewed(ProjectName name, Answer before) {
    Instant now = clock.instant();
    if (before.listed().isAfter(now.minus(LISTED))) {
      return new Answer(before.offer().map(offer -> offer(offer.project())), before.listed(), now);
    }
    Optional<IndexProjectPage> project;
    try {
      project = index.refreshProject(name);
    } catch (AsamanException e) {
      // An index that is down for a while takes nothing from those who use this one.
      IndexProjectPage old = before.offer().map(Offer::project).orElseThrow(() -> e);
      return new Answer(Optional.of(offer(old)), now.minus(LISTED).plus(DOWN), now);
    }
    int more = 1 + project.map(found -> found.files().size()).orElse(0) - before.size();
    if (files.addAndGet(more) > MOST_FILES) {
      files.set(0);
      entries.clear();
      index.clearCache();
    }
    project = project.map(this::trusted);
    project.filter(_ -> wheels.waiting() < LONGEST_QUEUE).ifPresent(this::askForNewest);
    return new Answer(project.map(this::offer), now, now);
  }

  /// Leaves out names that not everybody reads in the same way and, where only proven wheels count,
  /// what the index says of them beside their content.
  private IndexProjectPage trusted(IndexProjectPage listed) {
    return new IndexProjectPage(
        listed.name(),
        listed.location(),
        listed.files().stream()
            .filter(file -> !file.filename().contains("%"))
            .map(file ->
                policy == UnverifiedWheelServingPolicy.WARN ? file : file.withoutMetadataHash())
            .toList(),
        listed.status());
  }

  private Offer offer(IndexProjectPage listed) {
    Map<String, WheelVerificationRow> known = new HashMap<>();
    wheels.of(listed.name().value()).forEach(wheel -> known.put(wheel.sha256(), wheel));
    Map<String, WheelVerificationRow> named = new HashMap<>();
    known.values().forEach(wheel -> named.put(wheel.filename(), wheel));
    List<DistributionFile> hashed =
        listed.files().stream()
            .map(file ->
                Optional.ofNullable(named.get(file.filename()))
                    .map(wheel -> wheel.withHash(file))
                    .orElse(file))
            .toList();
    IndexProjectPage project =
        withBuilt(new IndexProjectPage(listed.name(), listed.location(), hashed, listed.status()));
    return new Offer(
        project, known, unproven.objections(project, known), new ConcurrentHashMap<>());
  }

  /// A wheel that was built here is offered only while the index has no file of its name.
  private IndexProjectPage withBuilt(IndexProjectPage listed) {
    List<DistributionFile> all = new ArrayList<>(listed.files());
    for (WheelVerificationDatabase.Built wheel : wheels.builtOf(listed.name().value())) {
      listed.files().stream()
          .filter(file -> file.sha256().equals(Optional.of(wheel.source())))
          .findFirst()
          .filter(_ -> all.stream().noneMatch(file -> file.filename().equals(wheel.filename())))
          .ifPresent(source -> all.add(wheel.listedLike(source)));
    }
    return new IndexProjectPage(listed.name(), listed.location(), all, listed.status());
  }

  private void askForNewest(IndexProjectPage project) {
    try {
      List<String> _ = askForNewest(project, VersionSpecifierSet.ANY, 0);
    } catch (AsamanException _) {
      // The index contradicts itself; installers get the reason.
    }
  }

  /// Has the newest release verified that a requirement allows, and gives its hashes.
  List<String> askForNewest(ProjectName name, VersionSpecifierSet wanted, int priority) {
    return of(name).map(offer -> askForNewest(offer.project(), wanted, priority)).orElse(List.of());
  }

  private List<String> askForNewest(
      IndexProjectPage project, VersionSpecifierSet wanted, int priority) {
    List<Version> versions =
        project.files().stream()
            .filter(file -> file.yanked().isEmpty() && file.supportsPython(verifier.python()))
            .flatMap(file -> file.version(project.name()).stream())
            .toList();
    return wanted
        .selectNewest(versions, PrereleaseMode.IF_NEEDED)
        .map(version -> new Release(project.name(), version))
        .map(release -> ask(DependencyToVerify.of(release), priority))
        .orElse(List.of());
  }

  /// Queues the files that installers here could take of a release, and gives their hashes.
  List<String> ask(DependencyToVerify listed, int priority) {
    ProjectName name = listed.release().name();
    List<DistributionFile> chosen = verifier.choose(listed);
    chosen.forEach(
        file -> ask(new Release(name, file.version(name).orElseThrow()), file, priority));
    return chosen.stream().flatMap(file -> file.sha256().stream()).toList();
  }

  private void ask(Release release, DistributionFile file, int priority) {
    file.sha256()
        .ifPresent(sha256 ->
            wheels.ask(
                sha256,
                release.name().value(),
                release.version().toString(),
                file.filename(),
                priority));
  }

  /// Somebody installs a file: it comes before those that were only listed.
  void wanted(Offer offer, DistributionFile file, int priority) {
    ProjectName name = offer.project().name();
    // Nobody has published a wheel that was built here: its source distribution stands for it.
    boolean built = file.url().equals(WheelVerificationDatabase.Built.PLACE);
    Optional<WheelVerificationRow> known =
        built
            ? offer.known().values().stream()
                .filter(wheel ->
                    wheel.isSource()
                        && file.version(name).equals(Optional.of(Version.parse(wheel.version()))))
                .findFirst()
            : file.sha256().flatMap(sha256 -> Optional.ofNullable(offer.known().get(sha256)));
    known
        .filter(wheel -> !wheel.requested())
        .ifPresent(wheel ->
            wheels.ask(
                wheel.sha256(), wheel.project(), wheel.version(), wheel.filename(), priority));
    if (known.isEmpty() && !built && file.isWheel() && wheels.waiting() < 2 * LONGEST_QUEUE) {
      file.version(name).ifPresent(version -> ask(new Release(name, version), file, priority));
    }
  }
}
