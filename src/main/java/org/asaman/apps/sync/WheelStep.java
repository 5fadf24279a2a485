package org.asaman.apps.sync;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.apps.generate.OutputFormat;
import org.asaman.apps.generate.VerifiedFile;
import org.asaman.engine.event.Event;
import org.asaman.engine.output.MissingDependencies;
import org.asaman.engine.service.BuildService;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.otherlocks.InputReader;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.Wording;
import org.asaman.formats.requirements.ProjectName;

/// Brings the wheels into the output folder, and lists all in the verified file.
record WheelStep(BuildService service, SyncState state, SyncLog log) {
  private static final long LARGEST_IN_GIT = 50L << 20;

  /// @param plan lacks no wheel
  List<SyncedWheel> run(SyncPlan plan) {
    SyncRequest request = plan.request();
    ListedWheels listed = state.listed();
    Ownership owner = state.owner(plan);
    List<SyncedWheel> all = plan.files();
    requireOneOfEachName(all);
    if (request.locked()) {
      plan.requireListed(listed);
    }
    Optional<VerifiedFile> renewed =
        Optional.of(request.verifiedFile())
            .filter(_ -> !request.locked())
            .map(file -> plan.verified(file).with(plan.notes(listed)))
            .filter(verified ->
                !listed.says(verified, request.verifiedFile(), request.supply().hasPlaces()));
    FolderUpdate update = new FolderUpdate(service, request, state.present(), owner, log);
    List<SyncedWheel> outdated = owner.outdated(plan, state.present());
    update.place(plan, outdated);
    owner.remember(Stream.concat(all.stream(), outdated.stream()));
    if (renewed.isPresent()) {
      OutputFormat.REQUIREMENTS.write(renewed.get(), request.verifiedFile());
      log.memory().wrote(request.verifiedFile());
      log.report(new SyncChange.Listed(request.verifiedFile(), listed.changedBy(all)));
      warnOfMissingDependencies(plan);
      warnOfSharing(request, all.stream().filter(wheel -> !listed.has(wheel)).toList());
    }
    update.remove(outdated);
    update.nameOthers(all, state.planner().files().buildable(request.input()));
    return all;
  }

  private static void requireOneOfEachName(List<SyncedWheel> wheels) {
    Map<String, Digest> byName = new HashMap<>();
    for (SyncedWheel wheel : wheels) {
      if (!byName
          .computeIfAbsent(wheel.name().fileName(), _ -> wheel.digest())
          .equals(wheel.digest())) {
        throw new AsamanException(
            new Problem.BadWheel(
                wheel.name().fileName(),
                "",
                "has another source for each Python; lock one source for all"));
      }
    }
  }

  /// Names the new wheels that an index or a code host would not take.
  private void warnOfSharing(SyncRequest request, List<SyncedWheel> fresh) {
    boolean inGit = !request.supply().hasPlaces();
    List<String> names =
        fresh.stream()
            .filter(wheel ->
                inGit ? wheel.digest().size() > LARGEST_IN_GIT : state.listed().hasName(wheel))
            .map(wheel -> wheel.name().name().value())
            .distinct()
            .toList();
    if (!names.isEmpty()) {
      log.on(
          new Event.Warning(
              (inGit
                      ? "%s: more than 50 MiB is much for git, and GitHub refuses 100 MiB; keep your wheels elsewhere, and set wheels-from"
                      : "%s: a new wheel has the name of an old one, and a place holds only one of them; raise build-tag in the package's settings")
                  .formatted(Wording.some(names, 8))));
    }
  }

  /// A tool's lock is complete. A requirements file may name only the direct dependencies.
  private void warnOfMissingDependencies(SyncPlan plan) {
    Path input = plan.request().input();
    if (InputReader.isLock(input)) {
      return;
    }
    List<String> names =
        plan.targets().stream()
            .flatMap(target ->
                MissingDependencies.of(
                    plan.of(target).stream().map(one -> one.wheel().orElseThrow().file()).toList(),
                    target.markers())
                    .values()
                    .stream())
            .flatMap(List::stream)
            .map(ProjectName::value)
            .distinct()
            .sorted()
            .toList();
    if (!names.isEmpty()) {
      log.on(
          new Event.Warning(
              "%s lacks %s, which its packages need, so your application may not start; list all dependencies, as uv pip compile does"
                  .formatted(input, Wording.some(names, 8))));
    }
  }
}
