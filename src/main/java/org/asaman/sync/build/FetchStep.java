package org.asaman.sync.build;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.asaman.build.plan.BuildPlanner;
import org.asaman.build.plan.PackageIndexClients;
import org.asaman.build.source.fetch.DistributionFetcher;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.concurrent.Lazy;
import org.asaman.host.concurrent.ParallelTasks;
import org.asaman.host.concurrent.ValueOrProblem;
import org.asaman.host.event.ProgressEvent;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.index.DistributionFile;
import org.asaman.host.index.WheelhouseClient;
import org.asaman.host.index.settings.PackageIndexOptions;
import org.asaman.sync.plan.PlanRestrictions;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.plan.SyncPlan;
import org.asaman.sync.read.SyncRequest;
import org.asaman.sync.read.WheelFile;

/// Downloads wheels that were already built from the team's wheelhouse (`--wheels-from`). Each must
/// have a hash that the verified file lists.
public final class FetchStep {
  private final SyncPlan plan;
  private final DiskCacheStore store;
  private final ProgressListener listener;
  private final Lazy<PackageIndexClients> indexes;
  private final List<WheelhouseClient> wheelhouses;

  public FetchStep(SyncPlan plan, BuildPlanner planner) {
    this.plan = plan;
    this.store = planner.resources().store();
    this.listener = planner.listener();
    this.indexes = new Lazy<>(() -> plan.project().indexes(planner));
    this.wheelhouses =
        plan.request().sources().wheelhouses().stream()
            // With `--bundle`, only a folder can supply wheels.
            .filter(address ->
                plan.request().build().bundle().isEmpty()
                    || PackageIndexOptions.localPath(address).isPresent())
            .map(address ->
                new WheelhouseClient(
                    address,
                    () -> indexes.get().configuration().get(),
                    planner.resources().environment(),
                    store,
                    listener))
            .toList();
  }

  /// Why one `--wheels-from` location did not supply a wheel.
  private record Miss(WheelhouseClient wheelhouse, WheelhouseClient.Miss cause) {}

  private record Download(PlannedWheel planned, Optional<WheelFile> wheel, List<Miss> misses) {}

  /// Returns the plan with the downloaded wheels. With `--no-build`, it throws if one is missing.
  public SyncPlan run() throws InterruptedException {
    return run(_ -> {});
  }

  /// The same, and passes on each wheel that this machine may install, as soon as it is there.
  public SyncPlan run(Consumer<WheelFile> installable) throws InterruptedException {
    SyncRequest request = plan.request();
    // With --locked, published wheels are fetched here too, as that needs no toolchain.
    boolean onlyDownloads =
        request.locked()
            && !plan.hasAllWheels()
            && plan.wheels(PlannedWheel.Action.BUILD).isEmpty();
    if (wheelhouses.isEmpty() && request.sources().mayBuild() && !onlyDownloads) {
      return plan;
    }
    Map<WheelhouseClient.WheelRequest, PlannedWheel> wanted = new LinkedHashMap<>();
    for (PlannedWheel planned : plan.wheels()) {
      plan.fetchable(planned).forEach(file -> wanted.putIfAbsent(file, planned));
    }
    listener.onEvent(new ProgressEvent.Stage("fetching wheels"));
    List<Download> downloads =
        ParallelTasks.mapIo(
            List.copyOf(wanted.entrySet()),
            entry -> {
              Download download = fetch(entry.getValue(), entry.getKey());
              if (request.install().isPresent()
                  && download.planned().target().key().platform().isCurrent()) {
                download.wheel().ifPresent(installable);
              }
              return download;
            });
    SyncPlan fetched =
        plan.withFetched(
            downloads.stream().flatMap(download -> download.wheel().stream()).toList(), _ -> true);

    List<String> toBuild = fetched.subjects(PlannedWheel.Action.BUILD);
    List<Message> reasons =
        reasons(
            downloads.stream()
                .filter(download -> toBuild.contains(download.planned().subject()))
                .toList());
    List<String> unlisted = new ArrayList<>(toBuild);
    unlisted.removeAll(wanted.values().stream().map(PlannedWheel::subject).toList());
    List<String> details = new ArrayList<>(reasons.stream().map(Message::summary).toList());
    if (!unlisted.isEmpty() && !wheelhouses.isEmpty()) {
      details.add(
          ProblemFormatter.abbreviateList(unlisted, PlanRestrictions.MOST_NAMED)
              + ": "
              + request.verifiedFile()
              + " has no hash for the current build lock and settings");
    }
    PlanRestrictions.requireMayBuild(
        fetched,
        toBuild,
        details,
        reasons.stream().flatMap(reason -> reason.hints().stream()).toArray(Hint[]::new));
    reasons.forEach(reason ->
        listener.note(
            Message.of("cannot fetch some wheels, so asaman will build them").withCause(reason)));
    return fetched;
  }

  private Download fetch(PlannedWheel planned, WheelhouseClient.WheelRequest wanted)
      throws InterruptedException {
    List<Miss> misses = new ArrayList<>();
    for (WheelhouseClient wheelhouse : wheelhouses) {
      switch (wheelhouse.fetch(wanted)) {
        case WheelhouseClient.Miss cause -> misses.add(new Miss(wheelhouse, cause));
        case WheelhouseClient.Hit(String fileName, Digest content) -> {
          WheelFile wheel = WheelFile.inCache(store, fileName, content, WheelFile.Origin.FETCHED);
          // If the wheelhouse chose the file name, its tags must match those in the `WHEEL` file.
          if (wanted.fileName().isPresent() || wheel.hasOriginalTags()) {
            return new Download(planned, Optional.of(wheel), List.of());
          }
          misses.add(new Miss(wheelhouse, WheelhouseClient.Miss.ABSENT));
        }
      }
    }
    // If this download fails too, the build step retries it and reports the error.
    return new Download(
        planned,
        planned.published().isPresent() ? downloadPublished(planned).value() : Optional.empty(),
        misses);
  }

  /// Downloads the published wheel of an `only-binary` package from its index.
  public ValueOrProblem<WheelFile> downloadPublished(PlannedWheel planned)
      throws InterruptedException {
    DistributionFile file = planned.published().orElseThrow();
    return ValueOrProblem.capture(
        planned.subject(),
        _ -> {},
        () ->
            WheelFile.inCache(
                store,
                file.filename(),
                new DistributionFetcher(store, indexes.get().sdistIndex())
                    .fetch(planned.line(), file, planned.line().hashesOf(file.filename())),
                WheelFile.Origin.DOWNLOADED));
  }

  /// Returns messages that explain why the wheelhouses did not supply these wheels.
  private static List<Message> reasons(List<Download> downloads) {
    Map<Miss, Set<String>> subjects = new LinkedHashMap<>();
    for (Download download : downloads) {
      for (Miss miss : download.misses()) {
        subjects.computeIfAbsent(miss, _ -> new TreeSet<>()).add(download.planned().subject());
      }
    }
    List<Message> messages = new ArrayList<>();
    subjects.forEach((miss, names) -> {
      String list =
          ProblemFormatter.abbreviateList(List.copyOf(names), PlanRestrictions.MOST_NAMED);
      messages.add(describe(miss).at(list));
    });
    return messages;
  }

  private static Message describe(Miss miss) {
    WheelhouseClient.Miss cause = miss.wheelhouse().refineMiss(miss.cause());
    String where = miss.wheelhouse() + (cause.detail().isEmpty() ? "" : ": " + cause.detail());
    return switch (cause.reason()) {
      case ABSENT -> Message.of("not found in " + where);
      case ABSENT_OR_HIDDEN ->
          Message.of(
              "not found in " + where + " (status 404)",
              Hint.of("upload the wheels, or check the URL and whether it needs credentials"));
      case HASH_MISMATCH ->
          Message.of(
              "hash mismatch in " + where, Hint.of("find out who uploaded the differing wheels"));
      case UNAUTHORIZED ->
          Message.of(
              "missing or rejected credentials for " + where,
              Hint.of("add valid credentials for that host to ~/.netrc"));
      case REQUEST_FAILED ->
          Message.of(
              "failed to download from " + where,
              Hint.of("check the `wheels-from` URL and your network connection"));
    };
  }
}
