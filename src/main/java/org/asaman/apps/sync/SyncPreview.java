package org.asaman.apps.sync;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.asaman.engine.event.Listener;
import org.asaman.engine.plan.LockStatus;
import org.asaman.engine.service.BuildService;

/// What `asaman sync` would do.
///
/// @param lock why the lock would be renewed
/// @param fetch the own wheels that it would look for in the places of `--wheels-from`
/// @param verifiedFile present if it would be written, or may be once the wheels are there
/// @param environment where the wheels would be installed
public record SyncPreview(
    Optional<SyncChange.Chosen> settings,
    Path lockFile,
    List<String> lock,
    List<String> keep,
    List<String> published,
    List<String> fetch,
    List<String> build,
    List<Path> remove,
    Optional<Path> verifiedFile,
    Optional<Path> environment) {

  public static SyncPreview of(SyncRequest asked, BuildService service, Listener listener)
      throws InterruptedException {
    SyncState state = SyncState.read(asked, service, listener);
    SyncPlan plan = state.plan();
    SyncRequest request = plan.request();
    SettingsUpdate update = SettingsUpdate.of(request);
    Path file = request.verifiedFile();
    boolean complete = plan.wheels().stream().noneMatch(PlannedWheel::isMissing);
    if (request.locked() && complete) {
      plan.requireListed(state.listed());
    }
    boolean listed =
        complete
            ? state
                .listed()
                .says(
                    plan.verified(file).with(plan.notes(state.listed())),
                    file,
                    request.supply().hasPlaces())
            : plan.lock().isEmpty() && Files.exists(file);
    List<String> fetch =
        plan.obtainable().stream()
            .filter(one ->
                request.supply().hasPlaces()
                    && one.published().isEmpty()
                    && !state.listed().wanted(one, request).isEmpty())
            .map(PlannedWheel::subject)
            .distinct()
            .sorted()
            .toList();
    List<String> build =
        names(plan, PlannedWheel.Step.BUILD).stream()
            .filter(name -> !fetch.contains(name))
            .toList();
    FetchStep.refuseBuilds(plan, build, List.of());
    return new SyncPreview(
        request.isStated() && !request.locked() && !update.edit().isEmpty()
            ? Optional.of(new SyncChange.Chosen(update.file(), List.of(update.edit())))
            : Optional.empty(),
        request.lockFile(),
        request.choice().isUpgrade()
            ? List.of("--upgrade may change pins, and then their wheels are built again")
            : plan.lock().stream().map(LockStatus.Difference::text).distinct().toList(),
        names(plan, PlannedWheel.Step.KEEP),
        names(plan, PlannedWheel.Step.PUBLISHED),
        fetch,
        build,
        state.owner(plan).outdated(plan, state.present()).stream().map(SyncedWheel::file).toList(),
        listed || request.locked() ? Optional.empty() : Optional.of(file),
        state.installTarget().map(target -> target.environment().folder()));
  }

  private static List<String> names(SyncPlan plan, PlannedWheel.Step step) {
    return plan.with(step).stream().map(PlannedWheel::subject).distinct().sorted().toList();
  }
}
