package org.asaman.sync.verify;

import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.asaman.engine.builder.BuiltWheel;
import org.asaman.engine.exec.SandboxChoice;
import org.asaman.engine.index.Lazy;
import org.asaman.engine.plan.Planner;
import org.asaman.engine.platform.Platform;
import org.asaman.engine.platform.PythonTarget;
import org.asaman.engine.process.Parallel;
import org.asaman.engine.process.ValueOrProblem;
import org.asaman.engine.python.Interpreter;
import org.asaman.engine.rebuild.Rebuilds;
import org.asaman.engine.records.ExpectedInputs;
import org.asaman.engine.records.RecordedBuild;
import org.asaman.engine.records.RecordedWheel;
import org.asaman.engine.request.BuildRequest;
import org.asaman.engine.run.Outcome;
import org.asaman.engine.run.WheelChecks;
import org.asaman.engine.run.WheelHandler;
import org.asaman.engine.service.TargetPlan;
import org.asaman.engine.store.Store;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Attempt;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.Wording;
import org.asaman.formats.project.LfsPointer;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Target;
import org.asaman.formats.wheel.Tag;
import org.asaman.proof.input.SyncedWheels;
import org.asaman.proof.model.Coverage;
import org.asaman.proof.model.Dependency;
import org.asaman.proof.stress.Rebuilder;
import org.asaman.proof.stress.Verdict;
import org.asaman.proof.verify.RebuildMode;
import org.asaman.proof.verify.VerifyOptions;
import org.asaman.sync.build.FetchStep;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.plan.SyncPlan;
import org.asaman.sync.plan.WheelMatcher;
import org.asaman.sync.read.ProjectLayout;
import org.asaman.sync.read.SyncProject;
import org.asaman.sync.read.SyncRequest;
import org.asaman.sync.read.SyncTarget;
import org.asaman.sync.read.WheelFile;

/// Compares each planned wheel of one input with its rebuild.
///
/// The wheel under test is the one in the output folder. If the wheels are kept outside git, it is
/// the hash in the verified file. Every planned wheel gets a result or a fault, unless `--since`
/// trusts it.
final class WheelVerifier {
  private final SyncPlan committed;
  private final SyncProject project;
  private final List<SyncPlan> others;
  private final TrustedRevision trusted;
  private final Planner planner;
  private final VerificationErrors faults;
  private final Lazy<List<Interpreter>> pythons;
  private final Map<Key, PlannedWheel> inFolder = new HashMap<>();
  private final Map<Key, Rebuild> rebuilds = new ConcurrentHashMap<>();
  private final Map<ProjectName, Problem> problems = new ConcurrentHashMap<>();

  private boolean hasWrongHash;

  private record Key(PythonTarget target, Release release) {
    static Key of(PlannedWheel planned) {
      return new Key(planned.target().key(), planned.lockedRelease());
    }
  }

  /// How a rebuild compares with the wheel under test.
  ///
  /// @param verdict empty if the folder has no wheel, and the verified file lacks the rebuild's
  ///   hash
  private record Rebuild(RecordedWheel wheel, Optional<Verdict> verdict) {}

  /// @param committed the plan that a sync would make for the project as it is
  /// @param others the plans of all inputs that share the output folder
  WheelVerifier(
      SyncPlan committed,
      List<SyncPlan> others,
      TrustedRevision trusted,
      Planner planner,
      VerificationErrors faults) {
    this.committed = committed;
    this.project = committed.project();
    this.others = others;
    this.trusted = trusted;
    this.planner = planner;
    this.faults = faults;
    this.pythons = new Lazy<>(() -> planner.pythonsToVerify(project.request().build()));
    committed.wheels().stream()
        .filter(planned -> planned.wheel().isPresent())
        .forEach(planned -> inFolder.put(Key.of(planned), planned));
  }

  /// The plan for an empty folder. It keeps only what needs no build here: the wheels that
  /// `--since` trusts, published wheels, and those that trusted builders may have signed.
  SyncPlan planFromScratch(VerifyOptions options) throws InterruptedException {
    boolean signed = options.trust().isPresent() && options.rebuild() != RebuildMode.ALWAYS;
    SyncPlan plan =
        committed.withFetched(
            isOutsideGit() ? listedOnly() : List.of(),
            planned ->
                trusted.has(planned)
                    || (planned.chosenWheel().exists()
                        && (planned.published().isPresent()
                            || (signed && planned.chosenWheel().record().isPresent()))));
    FetchStep fetcher = new FetchStep(plan, planner);
    List<PlannedWheel> absent =
        plan.wheels(PlannedWheel.Action.DOWNLOAD).stream()
            .filter(planned ->
                isOutsideGit() && !options.quick() && fileInFolder(Key.of(planned)).isEmpty())
            .toList();
    Iterator<ValueOrProblem<WheelFile>> downloads =
        Parallel.fetch(absent, fetcher::downloadPublished).iterator();
    for (PlannedWheel planned : absent) {
      ValueOrProblem<WheelFile> download = downloads.next();
      download
          .problem()
          .ifPresent(problem -> problems.put(planned.lockedRelease().name(), problem));
      plan = plan.withBuilt(planned.target().key(), download.value().stream().toList());
    }
    return plan;
  }

  /// Whether the wheels are stored outside git: the settings name a wheelhouse, or no wheel has a
  /// build record. A file in place of the folder never counts, as an installer could read links
  /// from it.
  boolean isOutsideGit() {
    Path folder = project.request().output();
    return (Files.isDirectory(folder) || Files.notExists(folder, LinkOption.NOFOLLOW_LINKS))
        && (project.request().layout().settings().option("--wheels-from").isPresent()
            || project.allWheels().stream().noneMatch(WheelFile::hasRecordFile));
  }

  /// Returns placeholders for wheels that only the verified file describes, which is enough for
  /// `--since`.
  private List<WheelFile> listedOnly() {
    return committed.wheels().stream()
        .filter(planned -> planned.wheel().isEmpty())
        .flatMap(planned -> committed.fetchable(planned).stream())
        .filter(wheel -> wheel.hash().algorithm().equals("sha256"))
        .map(wheel ->
            new WheelFile(
                project.request().output().resolve(wheel.fileName().orElseThrow()),
                new Digest(wheel.hash().hex(), wheel.mostBytes()),
                Optional.empty(),
                WheelFile.Origin.LISTED))
        .toList();
  }

  /// Takes the wheels that the engine builds for a target.
  TargetPlan.Destination destination(SyncPlan plan, SyncTarget target) {
    return new TargetPlan.ToVerifier(engine ->
        new WheelHandler<>() {
          @Override
          public Outcome wheel(BuiltWheel wheel) throws InterruptedException {
            return compare(new Key(target.key(), wheel.source().release()), wheel, engine);
          }

          @Override
          public Outcome failed(Outcome.Failed failure) {
            failure.project().ifPresent(name -> problems.put(name, failure.problem()));
            for (PlannedWheel planned : plan.wheels(target)) {
              if (planned.release().map(Release::subject).equals(Optional.of(failure.subject()))) {
                usableRecord(Key.of(planned))
                    .ifPresent(wheel ->
                        rebuilds.put(
                            Key.of(planned), new Rebuild(wheel, Optional.of(Verdict.of(failure)))));
              }
            }
            return failure;
          }
        });
  }

  /// Compares a rebuild, and returns the wheel to list: the folder's wheel if the verified file has
  /// its hash, or else the rebuilt one.
  private Outcome compare(Key key, BuiltWheel built, Rebuilds engine) throws InterruptedException {
    Store store = engine.store();
    RecordedWheel rebuilt =
        new RecordedWheel(
            store.withName(built.digest(), built.fileName()),
            built.digest(),
            engine.record(built),
            false);
    Optional<WheelFile> file = fileInFolder(key).filter(wheel -> !LfsPointer.is(wheel.file()));
    RecordedWheel tested =
        usableRecord(key)
            .or(() ->
                file.map(wheel ->
                    new RecordedWheel(wheel.file(), wheel.digest(), rebuilt.record(), false)))
            .orElse(rebuilt);
    Optional<Verdict> verdict = Optional.empty();
    if (file.isPresent() || isListed(rebuilt)) {
      boolean sandbox = project.request().build().sandbox() != SandboxChoice.NONE;
      Map<Release, RecordedWheel> expected = Map.of(built.release(), tested);
      Rebuilder rebuilder =
          new Rebuilder(engine, Set.of(), false, sandbox, expected, List.of(), planner.listener());
      verdict = Optional.of(rebuilder.wheel(built).getFirst());
    }
    rebuilds.put(key, new Rebuild(tested, verdict));
    RecordedWheel wheel = isListed(tested) ? tested : rebuilt;
    return new Outcome.Wheel(
        built.name(),
        built.version(),
        wheel.wheel(),
        wheel.digest(),
        store.put(wheel.record().toBytes()),
        false,
        Duration.ZERO,
        WheelChecks.NONE);
  }

  private boolean isListed(RecordedWheel wheel) {
    return project
        .listed()
        .hashesOf(wheel.name().release())
        .contains(Hash.sha256(wheel.digest().hash()));
  }

  private Optional<WheelFile> fileInFolder(Key key) {
    return Optional.ofNullable(inFolder.get(key)).flatMap(PlannedWheel::wheel);
  }

  /// The folder's wheel with the record beside it. Two inputs may build the same bytes with
  /// different tools, and then the record counts only for the input that it fits.
  ///
  /// @throws AsamanException if the record cannot be that wheel's
  private Optional<RecordedWheel> record(Key key) {
    return fileInFolder(key)
        .filter(wheel ->
            wheel.hasRecordFile()
                && !(Objects.requireNonNull(inFolder.get(key)).isMissing()
                    && isKeptByAnotherInput(wheel)))
        .map(wheel -> RecordedWheel.claimed(wheel.file(), false));
  }

  private boolean isKeptByAnotherInput(WheelFile wheel) {
    return others.stream()
        .flatMap(plan -> plan.wheels(PlannedWheel.Action.KEEP).stream())
        .anyMatch(planned -> planned.chosenWheel().file().equals(wheel.file()));
  }

  /// Ignores a bad record, which [#results] reports.
  private Optional<RecordedWheel> usableRecord(Key key) {
    return Attempt.find(() -> record(key));
  }

  /// Returns the wheels for the policy to judge, and adds a fault for each that cannot be judged.
  SyncedWheels results(SyncPlan plan, Consumer<Coverage.LeftOut> unchanged) {
    List<SyncedWheels.Own> own = new ArrayList<>();
    List<SyncedWheels.Published> published = new ArrayList<>();
    Set<Key> seen = new HashSet<>();
    for (PlannedWheel planned : plan.wheels()) {
      Release release = planned.lockedRelease();
      if (project.request().layout().hasTable()
          && planned.line().target() instanceof Target.Named
          && Dependency.of(planned.line()).isEmpty()) {
        faults.add(
            release,
            "only asaman's lock chooses this version; write "
                + release
                + " in "
                + planned.line().origin());
        continue;
      }
      if (planned.action() == PlannedWheel.Action.SHARE || !seen.add(Key.of(planned))) {
        continue;
      }
      try {
        fileInFolder(Key.of(planned)).map(WheelFile::file).ifPresent(LfsPointer::refuse);
        if (!rebuilds.containsKey(Key.of(planned)) && trusted.has(planned)) {
          unchanged.accept(
              new Coverage.LeftOut(
                  Coverage.Reason.UNCHANGED_WHEEL, planned.chosenWheel().fileName()));
        } else if (fileInFolder(Key.of(planned)).isEmpty() && !isOutsideGit()) {
          faults.add(
              release,
              "its wheel is missing from "
                  + project.request().output()
                  + "; run asaman sync --locked");
        } else if (planned.published().isPresent()) {
          published(planned).ifPresent(published::add);
        } else {
          own(planned).ifPresent(own::add);
        }
      } catch (AsamanException e) {
        faults.add(release, Wording.oneLine(e.problem()));
      }
    }
    return new SyncedWheels(
        project.request().build(), project.targets().getFirst().input(), own, published);
  }

  private Optional<SyncedWheels.Own> own(PlannedWheel planned) {
    SyncRequest request = project.request();
    Optional<Rebuild> rebuild = Optional.ofNullable(rebuilds.get(Key.of(planned)));
    Optional<RecordedWheel> wheel = record(Key.of(planned)).or(() -> rebuild.map(Rebuild::wheel));
    if (wheel.isEmpty()) {
      addMissing(planned);
      return Optional.empty();
    }
    if (rebuild.isPresent() && rebuild.get().verdict().isEmpty()) {
      // If the release is not listed at all, the comparison of the verified file says so.
      if (project.listed().has(wheel.get().name().release())) {
        hasWrongHash = true;
        faults.addWrongHash(wheel.get(), request.verifiedFile());
      }
      return Optional.empty();
    }
    ExpectedInputs expected = planned.expectedInputs(wheel.get().name());
    if (!WheelMatcher.hasOptions(wheel.get(), expected, request)) {
      throw AsamanException.badFile(
          wheel.get().wheel(),
          "was built with other options than your settings have",
          "run asaman sync");
    }
    BuildRequest build = request.build().with(List.of(), request.build().settings());
    return Optional.of(
        new SyncedWheels.Own(
            RecordedBuild.of(
                wheel.get(), expected, build, pythons.get(), List.of(planned.target().input())),
            rebuild.flatMap(Rebuild::verdict),
            "find out who changed it, delete it"
                + (isListed(wheel.get())
                    ? " and the lines of "
                        + wheel.get().name().name()
                        + " in "
                        + request.verifiedFile()
                    : "")
                + ", and run asaman sync"));
  }

  private Optional<SyncedWheels.Published> published(PlannedWheel planned) {
    Release release = planned.lockedRelease();
    WheelFile wheel = planned.wheel().filter(WheelFile::exists).orElse(null);
    if (wheel == null) {
      addMissing(planned);
      return Optional.empty();
    }
    if (!planned.published().orElseThrow().hashes().equals(List.of(wheel.hash()))) {
      faults.add(
          release,
          wheel.file()
              + " is not the published wheel; find out who changed it, delete it, and run asaman sync");
      return Optional.empty();
    }
    ProjectLayout layout = project.request().layout();
    boolean canRebuild =
        planned.target().lock().hermetic().isEmpty()
            || planned.target().key().platform() == Platform.BUILDER
            || wheel.name().tags().stream().anyMatch(Tag::isAnyPlatform);
    boolean stated = layout.hasTable() || layout.settings().onlyBinary().contains(release.name());
    return Optional.of(planned.toVerify(stated, canRebuild));
  }

  private void addMissing(PlannedWheel planned) {
    Release release = planned.lockedRelease();
    faults.add(
        release,
        Optional.ofNullable(problems.get(release.name()))
            .map(Wording::oneLine)
            .orElse(
                "only a build can prove it without its wheel and record; leave out --no-rebuild"));
  }

  /// Whether the generated files can be rendered. If not, a wheel of the plan already has a fault.
  boolean canRender(SyncPlan plan) {
    return plan.wheels().stream().allMatch(planned -> planned.wheel().isPresent()) && !hasWrongHash;
  }

  /// The names of the folder's wheels that got a result. Any other wheel there is a stray.
  Set<String> fileNames(SyncPlan plan) {
    return plan.wheels().stream()
        .filter(planned -> planned.action() != PlannedWheel.Action.SHARE)
        .flatMap(planned -> fileInFolder(Key.of(planned)).stream())
        .map(WheelFile::fileName)
        .collect(Collectors.toSet());
  }
}
