package org.asaman.apps.sync;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.apps.generate.Generator;
import org.asaman.apps.generate.OutputFormat;
import org.asaman.apps.generate.VerifiedFile;
import org.asaman.apps.generate.VerifiedFileCheck;
import org.asaman.apps.generate.WheelNote;
import org.asaman.engine.lockfile.BuildLock;
import org.asaman.engine.lockfile.LockTargets;
import org.asaman.engine.lockfile.PackageChoice;
import org.asaman.engine.output.WheelFolder;
import org.asaman.engine.plan.InputFiles;
import org.asaman.engine.plan.LockStatus;
import org.asaman.engine.platform.PythonTarget;
import org.asaman.engine.python.Interpreter;
import org.asaman.engine.records.ExpectedInputs;
import org.asaman.engine.records.RecordedWheel;
import org.asaman.engine.request.BuildDeps;
import org.asaman.engine.request.Settings;
import org.asaman.engine.system.Repair;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.Wording;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.wheel.WheelName;

/// What the reviewed files ask for, compared with the generated ones. Making it downloads and
/// writes nothing. `asaman sync` applies it, `--locked` refuses to, `--dry-run` prints it, and
/// `asaman verify wheels` rebuilds it.
///
/// @param lock why asaman's lock must be renewed
record SyncPlan(
    SyncRequest request,
    List<SyncTarget> targets,
    List<LockStatus.Difference> lock,
    List<PlannedWheel> wheels) {

  /// @param made the wheels that this run has built or fetched so far, by their target
  static SyncPlan of(
      SyncRequest request,
      List<SyncTarget> targets,
      InputFiles.Lock lock,
      ListedWheels listed,
      PresentWheels present,
      Map<PythonTarget, List<SyncedWheel>> made) {
    SyncPlan plan =
        new SyncPlan(request, targets, differences(request, targets, lock), new ArrayList<>());
    Map<Release, List<SyncedWheel>> offers =
        present.offers().stream()
            .collect(Collectors.groupingBy(wheel -> wheel.name().release().withoutLocal()));
    for (SyncTarget target : targets) {
      List<PlannedWheel> earlier = List.copyOf(plan.wheels);
      for (RequirementLine line : target.input().lines()) {
        boolean published = target.takesPublished(line, request);
        PlannedWheel open =
            new PlannedWheel(
                target,
                line,
                published ? PlannedWheel.Step.PUBLISHED : PlannedWheel.Step.BUILD,
                Optional.empty());
        plan.wheels.add(
            open.release()
                .map(release ->
                    shared(open, earlier)
                        .or(() ->
                            made.getOrDefault(target.key(), List.of()).stream()
                                .filter(wheel -> wheel.name().release().isBuildOf(release))
                                .findFirst()
                                .map(
                                    wheel -> open.with(PlannedWheel.Step.KEEP, Optional.of(wheel))))
                        .orElseGet(() ->
                            plan.fromFolder(
                                open,
                                Stream.concat(
                                    present.of(release),
                                    offers
                                        .getOrDefault(release.withoutLocal(), List.of())
                                        .stream()),
                                listed)))
                .orElse(open));
      }
    }
    plan.wheels.forEach(plan::requireOnlyWherePublished);
    return plan;
  }

  /// All wheels share one folder, so an installer could take a published one where it was not
  /// chosen.
  private void requireOnlyWherePublished(PlannedWheel taken) {
    Optional<WheelName> name = taken.published().map(file -> WheelName.parse(file.filename()));
    for (SyncTarget other : targets) {
      if (name.filter(other.python()::mayInstall).isPresent()
          && !other.takesPublished(taken.line(), request)) {
        throw new AsamanException(
            new Problem.Usage(
                "the published " + name.get().fileName() + " also fits " + other.key().platform(),
                "write "
                    + name.get().name()
                    + " without a platform in only-binary, or take it out there"));
      }
    }
  }

  private static List<LockStatus.Difference> differences(
      SyncRequest request, List<SyncTarget> targets, InputFiles.Lock lock) {
    try {
      if (lock.content().get().isEmpty()) {
        return List.of(new LockStatus.Difference(LockStatus.Reason.UNREADABLE, "it is missing"));
      }
    } catch (AsamanException e) {
      if (request.locked() || (lock.readable().isEmpty() && !request.choice().upgradeAll())) {
        throw e;
      }
      return List.of(
          new LockStatus.Difference(LockStatus.Reason.UNREADABLE, Wording.oneLine(e.problem())));
    }
    Set<LockStatus.Difference> found = new LinkedHashSet<>();
    PackageChoice recorded = lock.summary().get().recorded();
    PackageChoice chosen = request.build().packages();
    // The first versions of `asaman lock` recorded no options.
    if ((recorded.synced() || !recorded.options().isEmpty())
        && (!recorded.selection().equals(chosen.selection())
            || (!request.isStated()
                && recorded.synced()
                && !recorded.onlyBinary().equals(chosen.onlyBinary())))) {
      found.add(
          new LockStatus.Difference(
              LockStatus.Reason.CHOICES,
              "it records "
                  + (recorded.options().isEmpty()
                      ? "no options"
                      : String.join(" ", recorded.options()))));
    }
    targets.forEach(target -> found.addAll(target.status().orElseThrow().differences()));
    return List.copyOf(found);
  }

  /// The wheel of an earlier target comes first, so that every machine lets the same target build
  /// it.
  private static Optional<PlannedWheel> shared(PlannedWheel open, List<PlannedWheel> earlier) {
    Optional<ProjectName> name = open.line().project();
    return earlier.stream()
        .filter(other -> other.line().project().equals(name) && source(other).equals(source(open)))
        .flatMap(other -> other.wheel().stream())
        .filter(wheel -> open.target().python().installs(wheel.name()))
        .findFirst()
        .map(wheel -> open.with(PlannedWheel.Step.SHARE, Optional.of(wheel)));
  }

  private static List<?> source(PlannedWheel wheel) {
    return List.of(
        wheel.release(),
        wheel.entry().flatMap(entry -> entry.sdist().sha256()),
        wheel.published().map(file -> List.of(file.filename(), file.hashes())));
  }

  /// A wheel is kept if its hash is listed, and if it is what the lock describes.
  private PlannedWheel fromFolder(
      PlannedWheel open, Stream<SyncedWheel> ofRelease, ListedWheels listed) {
    List<SyncedWheel> candidates =
        ofRelease
            .filter(wheel ->
                open.published()
                    .map(file -> wheel.file().endsWith(file.filename()))
                    .orElseGet(() -> open.target().lock().interpreter().installs(wheel.name())))
            .sorted(
                Comparator.comparing((SyncedWheel wheel) -> !listed.has(wheel))
                    .thenComparing(wheel -> wheel.record().isEmpty()))
            .toList();
    return candidates.stream()
        .filter(listed::has)
        .flatMap(wheel -> fitting(wheel, open, listed).stream())
        .findFirst()
        .map(wheel -> open.with(PlannedWheel.Step.KEEP, Optional.of(wheel)))
        .orElseGet(() -> open.with(open.step(), candidates.stream().findFirst()));
  }

  private Optional<SyncedWheel> fitting(SyncedWheel wheel, PlannedWheel open, ListedWheels listed) {
    boolean recorded = wheel.exists() && WheelFolder.hasRecord(wheel.file());
    if (open.published().isPresent()) {
      return Optional.of(wheel)
          .filter(_ -> open.published().get().hashes().equals(List.of(wheel.hash())) && !recorded);
    }
    if (!keepsPins(open)) {
      return Optional.empty();
    }
    ExpectedInputs expected = open.expected(wheel.name());
    return !recorded
        ? listed.asOwn(wheel, open, request)
        : wheel
            .record()
            .filter(record ->
                expected.differences(record.inputs()).isEmpty()
                    && hasOptions(
                        new RecordedWheel(wheel.file(), wheel.digest(), record, false), expected))
            .map(_ -> wheel);
  }

  /// Whether an earlier build of a locked package still counts.
  private boolean keepsPins(PlannedWheel open) {
    return request.locked()
        || ((!open.usesOwnTool() || !request.supply().mayBuild())
            && open.target().status().orElseThrow().holds(open.entry().orElseThrow()));
  }

  /// The missing wheels that need no new build, if somebody has them.
  List<PlannedWheel> obtainable() {
    return wheels.stream()
        .filter(one ->
            one.isMissing()
                && one.release().isPresent()
                && (one.published().isPresent() || keepsPins(one)))
        .toList();
  }

  /// What the verified file says of each own wheel.
  List<WheelNote> notes(ListedWheels listed) {
    return with(PlannedWheel.Step.KEEP).stream()
        .flatMap(one ->
            one.wheel().filter(SyncedWheel::isOwn).stream()
                .map(wheel ->
                    new WheelNote(
                        wheel.name().fileName(),
                        wheel.digest().size(),
                        wheel.inputs().orElseThrow(),
                        Optional.of(one.seal(wheel.hash(), request))
                            .filter(seal ->
                                wheel.record().isPresent() || !listed.assumed().contains(seal)))))
        .toList();
  }

  /// Whether a record names the request's time, repair and kind of build tools. No lock pins these.
  boolean hasOptions(RecordedWheel wheel, ExpectedInputs expected) {
    Settings settings = request.build().settings();
    BuildRecord record = wheel.record();
    return record.inputs().sourceDateEpoch() == settings.epoch()
        && record
            .inputs()
            .repair()
            .map(done -> new Repair(done.asked(), done.strip()).equals(request.repair()))
            .orElse(record.wheel().pure() || settings.repair().isNone())
        && (!settings.fromSource() || wheel.buildDeps(expected) == BuildDeps.SOURCE);
  }

  BuildLock lockFor(Interpreter python) {
    return new LockTargets(targets.stream().map(SyncTarget::lock).toList())
        .nearest(python.target());
  }

  /// Whether it needs neither a new lock nor a new wheel.
  boolean isComplete() {
    return lock.isEmpty()
        && !request.choice().isUpgrade()
        && wheels.stream().noneMatch(PlannedWheel::isMissing);
  }

  List<PlannedWheel> of(SyncTarget target) {
    return wheels.stream()
        .filter(wheel -> wheel.target().python().equals(target.python()))
        .toList();
  }

  List<PlannedWheel> with(PlannedWheel.Step step) {
    return wheels.stream().filter(wheel -> wheel.step() == step).toList();
  }

  /// Each wheel that it has found, once.
  List<SyncedWheel> files() {
    Map<Path, SyncedWheel> byFile = new TreeMap<>();
    wheels.forEach(one -> one.wheel().ifPresent(wheel -> byFile.put(wheel.file(), wheel)));
    return List.copyOf(byFile.values());
  }

  /// The verified file for those wheels.
  VerifiedFile verified(Path target) {
    WheelFolder folder = new WheelFolder(request.wheels(), "run asaman sync --upgrade");
    for (SyncedWheel wheel : files()) {
      folder.add(
          wheel.name().release(),
          () ->
              new WheelFolder.Checked(
                  wheel.file(),
                  wheel.exists() ? wheel.digest().size() : 0,
                  wheel.hash(),
                  !wheel.isOwn() && !WheelFolder.hasRecord(wheel.file())));
    }
    return VerifiedFile.join(
        targets.stream()
            .map(one ->
                new Generator(folder, Set.of(), one::markers, _ -> {})
                    .generate(one.input().file(), target))
            .toList(),
        index -> targets.get(index).markers(),
        request.build().packages().selection());
  }

  /// The check of `--locked` for that file.
  void requireListed(ListedWheels listed) {
    new VerifiedFileCheck(
            request.verifiedFile(), OutputFormat.REQUIREMENTS, "asaman sync without --locked")
        .check(verified(request.verifiedFile()));
    List<String> stale = listed.withOtherNotes(notes(listed));
    if (request.supply().hasPlaces() && !stale.isEmpty()) {
      throw SyncRequest.wouldChange(request.verifiedFile(), stale);
    }
  }
}
