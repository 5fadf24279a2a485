package org.asaman.apps.sync;

import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.asaman.apps.generate.OutputFormat;
import org.asaman.apps.generate.VerifiedFileCheck;
import org.asaman.engine.event.Listener;
import org.asaman.engine.index.Lazy;
import org.asaman.engine.lockfile.LockKind;
import org.asaman.engine.lockfile.LockTargets;
import org.asaman.engine.lockfile.LockedInterpreter;
import org.asaman.engine.lockfile.PackageChoice;
import org.asaman.engine.output.WheelFolder;
import org.asaman.engine.plan.InputFiles;
import org.asaman.engine.plan.LockStatus;
import org.asaman.engine.plan.OutputInputs;
import org.asaman.engine.plan.Planner;
import org.asaman.engine.platform.Platform;
import org.asaman.engine.python.Interpreter;
import org.asaman.engine.records.ExpectedInputs;
import org.asaman.engine.records.RecordedBuild;
import org.asaman.engine.records.RecordedWheel;
import org.asaman.engine.request.BuildRequest;
import org.asaman.engine.request.LockChoice;
import org.asaman.engine.request.Settings;
import org.asaman.engine.service.BuildService;
import org.asaman.formats.config.SyncTable;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Printable;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.Wording;
import org.asaman.formats.project.LfsPointer;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.Target;
import org.asaman.formats.wheel.Tag;
import org.asaman.proof.input.Baseline;
import org.asaman.proof.input.SyncedWheels;
import org.asaman.proof.input.VerifyTargets;
import org.asaman.proof.model.Artifact;
import org.asaman.proof.model.Cause;
import org.asaman.proof.model.Coverage;
import org.asaman.proof.model.Dependency;
import org.asaman.proof.model.Result;
import org.asaman.proof.model.Since;
import org.asaman.proof.model.VerificationResult;
import org.asaman.proof.model.WheelOutcome;

/// Turns the plans of a synced folder into the targets of `asaman verify`: each planned wheel, and
/// a failing result for each generated file that is missing, outdated or not planned.
public final class FolderProof {
  private static final String SYNC = "; find out why, and run asaman sync";

  /// Such differences may come from the verifier's own machine. The rebuild checks what they could
  /// change.
  private static final Set<LockStatus.Reason> OF_THIS_MACHINE =
      Set.of(LockStatus.Reason.INSTALLER_SETTINGS, LockStatus.Reason.DATE);

  private final SyncedFolder synced;
  private final BuildService service;
  private final VerifyTargets targets;
  private final boolean mayBuild;
  private final Listener listener;

  private final Set<String> planned = new HashSet<>();
  private final List<RequirementLine> lines = new ArrayList<>();
  private final Set<String> pythons = new LinkedHashSet<>();
  private final Set<Platform> platforms = EnumSet.noneOf(Platform.class);
  private final Set<Coverage.LeftOut> unchanged = new LinkedHashSet<>();

  public FolderProof(
      SyncedFolder synced,
      BuildService service,
      VerifyTargets targets,
      boolean mayBuild,
      Listener listener) {
    this.mayBuild = mayBuild;
    this.synced = synced;
    this.service = service;
    this.targets = targets;
    this.listener = listener;
  }

  /// Adds the folder's wheels and faults to the targets.
  ///
  /// @param base the options of the run
  public void addTargets(BuildRequest base, Optional<Baseline> since) throws InterruptedException {
    List<SyncState> states = new ArrayList<>();
    for (SyncProject project : synced.projects()) {
      project.requireOwnFiles();
      read(project, base).filter(this::hasCurrentLock).ifPresent(states::add);
    }
    for (SyncState state : states) {
      addWheels(
          state,
          states,
          since
              .map(baseline -> EarlierSync.of(baseline, state.plan().request(), service.store()))
              .orElse(EarlierSync.NONE));
    }
    checkPylocks(states);
    for (Path file : synced.otherVerifiedFiles()) {
      checkOther(file);
    }
    if (synced.hasPlan() && states.size() == synced.projects().size()) {
      checkStrays();
      targets.ofSynced =
          new Coverage(
                  Optional.of(String.join(", ", pythons) + Platform.on(platforms)),
                  List.copyOf(unchanged),
                  List.of(),
                  planned.isEmpty())
              .with(since.map(baseline -> new Since(baseline.reference(), List.of())), false);
    }
  }

  private Optional<SyncState> read(SyncProject project, BuildRequest base)
      throws InterruptedException {
    boolean stated = project.basis() == SyncProject.Basis.SETTINGS;
    Path folder = stated ? synced.folder() : synced.folderOf(project.verifiedFile());
    PackageChoice choice = project.stored();
    BuildRequest build =
        base.with(
                List.of(project.input()),
                base.settings().with(project.settings()).withOutput(folder))
            .with(choice, !stated || project.settings().option("--no-hash").isPresent());
    SyncRequest asked =
        new SyncRequest(
            project, build, LockChoice.USUAL, SyncRequest.Mode.LOCKED, Optional.empty(), List.of());
    Planner planner = asked.planner(service, listener);
    InputFiles.Lock lock = planner.files().lockOf(project.input());
    Optional<LockTargets> locked = lock.content().get();
    LockKind kind =
        choice
            .stated()
            .map(PackageChoice.Stated::kind)
            .or(() -> locked.map(LockKind::of))
            .orElse(LockKind.PLAIN);
    if (project.basis() == SyncProject.Basis.LOST
        || kind.pythons().isEmpty()
        || !kind.pythons().stream().allMatch(SyncTable::isPython)) {
      fail(
          project.lockFile(),
          locked.isEmpty()
              ? "is missing; run asaman sync"
              : "was made from choices that " + project.ofRoot().file() + " does not have" + SYNC);
      return Optional.empty();
    }
    Lazy<Interpreter> here = new Lazy<>(() -> planner.pythonsToVerify(base).getFirst());
    SyncTargets selector =
        new SyncTargets(planner.files(), () -> LockedInterpreter.of(here.get()), here);
    SyncRequest request = asked.with(kind, choice.onlyBinary(), true);
    if (!stated) {
      request = request.with(selector.exact(request, locked.orElseThrow()));
    }
    ListedWheels listed = listed(project.verifiedFile());
    PresentWheels present = new PresentWheels(folder);
    SyncPlan plan = SyncPlan.of(request, selector.of(request), lock, listed, present, Map.of());
    if (!stated) {
      SettingsUpdate table = SettingsUpdate.of(request);
      if (plan.wheels().stream().noneMatch(wheel -> wheel.line().lacksHash())) {
        table.edit().values().remove("no-hash");
      }
      table.warn(project.lockFile(), listener);
    }
    return Optional.of(
        new SyncState(
            planner,
            () -> ProjectEnvironment.find(asked, planner.host()),
            locked,
            listed,
            present,
            plan));
  }

  private ListedWheels listed(Path file) {
    try {
      return ListedWheels.read(file, synced.root());
    } catch (AsamanException e) {
      fail(file, Wording.oneLine(e.problem()));
      return ListedWheels.NONE;
    }
  }

  private boolean hasCurrentLock(SyncState state) {
    SyncRequest request = state.plan().request();
    List<String> stale =
        state.plan().lock().stream()
            .filter(one ->
                !OF_THIS_MACHINE.contains(one.reason())
                    && (one.reason() != LockStatus.Reason.PYTHON || request.kind().hermetic()))
            .map(LockStatus.Difference::text)
            .distinct()
            .toList();
    if (!stale.isEmpty()) {
      fail(request.lockFile(), "is not up to date (" + Wording.some(stale, 3) + ")" + SYNC);
    }
    return stale.isEmpty();
  }

  private void addWheels(SyncState state, List<SyncState> all, EarlierSync earlier)
      throws InterruptedException {
    SyncRequest request = state.plan().request();
    boolean stated = request.source().basis() == SyncProject.Basis.SETTINGS;
    Lazy<List<Interpreter>> installed =
        new Lazy<>(() -> state.planner().pythonsToVerify(request.build()));
    UnrecordedWheels unrecorded = new UnrecordedWheels(service, state, earlier, listener);
    SyncPlan plan = mayBuild ? unrecorded.complete(installed) : unrecorded.plan();
    boolean forged = false;
    SyncedWheels wheels =
        new SyncedWheels(
            request.build(),
            plan.targets().getFirst().input(),
            new ArrayList<>(),
            new ArrayList<>());
    Set<List<?>> seen = new HashSet<>();
    for (PlannedWheel one : plan.wheels()) {
      Release release = one.release().orElseThrow();
      SyncedWheel wheel = one.wheel().orElse(null);
      if (stated
          && one.line().target() instanceof Target.Named
          && Dependency.of(one.line()).isEmpty()) {
        fail(
            release,
            "only asaman's lock chooses this version; write "
                + release
                + " in "
                + one.line().origin());
      } else if (unrecorded.problem(release).isPresent()) {
        fail(release, Wording.oneLine(unrecorded.problem(release).get()));
      } else if (!mayBuild && unrecorded.needsBuild(one)) {
        fail(
            release,
            "only a build can prove it without its wheel and record; leave out --no-rebuild");
      } else if (wheel == null) {
        fail(
            release,
            "its wheel is missing from " + request.wheels() + "; run asaman sync --locked");
      } else if (unrecorded.isUnlisted(wheel)) {
        forged = true;
        failListedHash(request, wheel);
      } else if (wheel.exists() && LfsPointer.is(wheel.file())) {
        fail(release, Wording.oneLine(LfsPointer.problem(wheel.file())));
      } else if (one.step() != PlannedWheel.Step.SHARE
          && seen.add(List.of(wheel.file(), one.target().python()))
          && !isKeptByAnother(one, all)) {
        if (wheel.how() != SyncedWheel.How.BUILT && earlier.has(one, state.listed())) {
          unchanged.add(
              new Coverage.LeftOut(Coverage.Reason.UNCHANGED_WHEEL, wheel.name().fileName()));
        } else if (one.published().isEmpty()) {
          rebuild(plan, one, wheel, installed.get()).ifPresent(wheels.built()::add);
        } else {
          published(request.source(), one, wheel).ifPresent(wheels.published()::add);
        }
      }
    }
    targets.synced.add(wheels);
    pythons.addAll(request.kind().minors());
    platforms.addAll(request.kind().platforms());
    lines.addAll(state.planner().files().buildable(request.input()));
    plan.files().stream()
        .filter(wheel -> request.wheels().equals(synced.folder()))
        .forEach(wheel -> planned.add(wheel.name().fileName()));
    if (!forged) {
      checkListed(state, plan, stated);
    }
  }

  private void checkListed(SyncState state, SyncPlan plan, boolean stated) {
    Path file = plan.request().verifiedFile();
    Optional<String> why = outdated(plan, OutputFormat.REQUIREMENTS);
    if (!UnrecordedWheels.isOutsideGit(state)) {
      why.ifPresent(text -> fail(file, text));
      return;
    }
    // Others choose a wheel by its note, so that must be as right as the hash.
    List<String> stale = state.listed().withOtherNotes(plan.notes(state.listed()));
    if (why.isPresent() || (stated && !stale.isEmpty())) {
      fail(
          file,
          why.orElse("is not up to date (" + Wording.some(stale, 3) + ")" + SYNC)
              + "; as that fetches what is listed, first delete the lines that you cannot explain");
    }
  }

  private void failListedHash(SyncRequest request, SyncedWheel built) {
    targets.unknown.add(
        VerificationResult.of(
            Artifact.of(built.name(), built.digest().hash()),
            WheelOutcome.of(
                Result.DIFFERS,
                "%s lists another hash than its source gives, so do not install it; find out who changed that file, delete the lines of %s there, and run asaman sync"
                    .formatted(request.verifiedFile(), built.name().name()),
                List.of(Cause.NOT_IN_PLAN),
                List.of(),
                List.of())));
  }

  private Optional<SyncedWheels.Published> published(
      SyncProject project, PlannedWheel one, SyncedWheel wheel) {
    Release release = one.release().orElseThrow();
    if (!one.published().orElseThrow().hashes().equals(List.of(wheel.hash()))) {
      fail(
          release,
          wheel.file()
              + " is not the published wheel; find out who changed it, delete it, and run asaman sync");
      return Optional.empty();
    }
    boolean named =
        project.basis() == SyncProject.Basis.SETTINGS
            || project.settings().onlyBinary().contains(release.name());
    boolean rebuilds =
        one.target().lock().hermetic().isEmpty()
            || one.target().key().platform() == Platform.BUILDER
            || wheel.name().tags().stream().anyMatch(Tag::isAnyPlatform);
    return Optional.of(
        new SyncedWheels.Published(
            one.line(), wheel.file(), wheel.name(), wheel.digest().hash(), named, rebuilds));
  }

  /// Two inputs may get one wheel from the same source and settings, with other build tools. Its
  /// record fits only one of them.
  private static boolean isKeptByAnother(PlannedWheel one, List<SyncState> all) {
    Function<PlannedWheel, List<?>> source =
        wheel ->
            List.of(
                wheel.wheel().map(SyncedWheel::file),
                wheel.target().key(),
                wheel
                    .entry()
                    .map(entry ->
                        List.of(entry.sdist().sha256(), entry.settings(), entry.installer())));
    return one.step() == PlannedWheel.Step.BUILD
        && all.stream()
            .flatMap(state -> state.plan().with(PlannedWheel.Step.KEEP).stream())
            .map(source)
            .anyMatch(source.apply(one)::equals);
  }

  /// Without a table, the record still chooses the options that no setting has.
  private Optional<RecordedBuild> rebuild(
      SyncPlan plan, PlannedWheel one, SyncedWheel found, List<Interpreter> installed) {
    Path file = found.file();
    try {
      RecordedWheel wheel =
          found.how() == SyncedWheel.How.BUILT
              ? new RecordedWheel(file, found.digest(), found.record().orElseThrow(), false)
              : RecordedWheel.claimed(file, false);
      ExpectedInputs expected = one.expected(wheel.name());
      BuildRequest build = plan.request().build();
      boolean stated = plan.request().source().basis() == SyncProject.Basis.SETTINGS;
      if (stated && !plan.hasOptions(wheel, expected)) {
        throw AsamanException.badFile(
            file, "was built with other options than your settings have", "run asaman sync");
      }
      Settings settings = stated ? build.settings() : wheel.settings(build.settings(), expected);
      return Optional.of(
          RecordedBuild.of(
              wheel,
              expected,
              build.with(List.of(), settings),
              installed,
              List.of(one.target().input())));
    } catch (AsamanException e) {
      fail(
          one.release().orElseThrow(),
          WheelFolder.hasRecord(file)
              ? Wording.oneLine(e.problem())
              : file + " has no build record" + SYNC);
      return Optional.empty();
    }
  }

  /// Why a verified file does not list exactly the planned wheels. A missing wheel has its own
  /// result.
  private static Optional<String> outdated(SyncPlan plan, OutputFormat format) {
    Path file = format.beside(plan.request().input());
    try {
      if (Files.isSymbolicLink(file)) {
        return Optional.of(
            "is a link, which may lead elsewhere for an installer; replace it with the file");
      }
      if (plan.wheels().stream().allMatch(one -> one.wheel().isPresent())) {
        new VerifiedFileCheck(
                file,
                format,
                format == OutputFormat.PYLOCK ? "asaman-generate --format pylock" : "asaman sync")
            .check(plan.verified(file));
      }
      return Optional.empty();
    } catch (AsamanException e) {
      return Optional.of(
          e.problem()
                  instanceof Problem.Outdated(_, String what, List<String> differences, String hint)
              ? what
                  + (differences.isEmpty() ? "" : " (" + Wording.some(differences, 3) + ")")
                  + "; "
                  + hint
              : Wording.oneLine(e.problem()));
    }
  }

  /// `asaman-generate` gives several inputs of a folder the same name for this file.
  private void checkPylocks(List<SyncState> states) {
    states.stream()
        .map(SyncState::plan)
        .collect(Collectors.groupingBy(plan -> OutputFormat.PYLOCK.beside(plan.request().input())))
        .forEach((file, plans) -> {
          if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)
              && plans.stream().allMatch(plan -> outdated(plan, OutputFormat.PYLOCK).isPresent())) {
            fail(file, outdated(plans.getFirst(), OutputFormat.PYLOCK).orElseThrow());
          }
        });
  }

  /// Without tables, such a file may be one of `asaman-generate`. Then its wheels are verified one
  /// by one.
  private void checkOther(Path file) throws InterruptedException {
    if (synced.stated()) {
      fail(
          file,
          "belongs to no table of your settings; delete it, or run asaman sync for its input file");
      return;
    }
    Path place = synced.folderOf(file);
    boolean here = place.equals(synced.folder());
    ListedWheels listed = listed(file);
    PresentWheels present = new PresentWheels(place);
    if (!present.hashes().containsAll(listed.all())
        || listed.hashes().containsValue(Set.<Hash>of())) {
      fail(
          file,
          "permits files that " + place + " does not have; find out why, and run asaman-generate");
    }
    if (synced.hasPlan() || !here) {
      present.all().stream()
          .filter(wheel ->
              listed.all().contains(wheel.hash())
                  && (!here || planned.add(wheel.name().fileName())))
          .forEach(wheel -> targets.wheel(wheel.file(), false));
    }
  }

  private void checkStrays() {
    List<Path> strays = StrayFiles.in(new OutputInputs(synced.folder(), lines), planned);
    if (synced.stated()) {
      strays.forEach(file ->
          fail(
              file,
              (Files.isSymbolicLink(file) ? "is a link" : "is not among the wheels of your lock")
                  + ", and an installer could take it; find out who put it there, and move or delete it"));
    } else if (!strays.isEmpty()) {
      listener.on(StrayFiles.warning(strays));
    }
  }

  private void fail(Path file, String why) {
    targets.unknown.add(
        VerificationResult.notInPlan(Artifact.named(Printable.of(file.toString())), why));
  }

  private void fail(Release release, String why) {
    targets.unknown.add(VerificationResult.notInPlan(Artifact.of(release), why));
  }
}
