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
import java.util.stream.Stream;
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
import org.asaman.formats.wheel.WheelName;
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
import org.asaman.sync.plan.WheelReuseCheck;
import org.asaman.sync.read.ProjectLayout;
import org.asaman.sync.read.SyncProject;
import org.asaman.sync.read.SyncRequest;
import org.asaman.sync.read.SyncTarget;
import org.asaman.sync.read.WheelFile;

/// Compares each wheel of one lock or requirements file with its rebuild.
///
/// If the wheels are stored outside git, it compares the rebuild with the hash in the verified file
/// instead. Every wheel gets a result or an error, unless `--since` skips it.
final class WheelVerifier {
  private final SyncPlan committed;
  private final SyncProject project;
  private final List<SyncPlan> others;
  private final TrustedRevision trusted;
  private final Planner planner;
  private final GeneratedFileErrors errors;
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

  /// A rebuilt wheel, and how it compares with the project's wheel.
  ///
  /// @param verdict empty if the project has no wheel file, and the verified file lists another
  ///   hash
  private record Rebuild(RecordedWheel wheel, Optional<Verdict> verdict) {}

  /// @param committed the plan that a sync would make for the project as it is
  /// @param others the plans of all requirements files that share the wheel folder
  WheelVerifier(
      SyncPlan committed,
      List<SyncPlan> others,
      TrustedRevision trusted,
      Planner planner,
      GeneratedFileErrors errors) {
    this.committed = committed;
    this.project = committed.project();
    this.others = others;
    this.trusted = trusted;
    this.planner = planner;
    this.errors = errors;
    this.pythons = new Lazy<>(() -> planner.pythonsToVerify(project.request().build()));
    committed.wheels().stream()
        .filter(planned -> planned.wheel().isPresent())
        .forEach(planned -> inFolder.put(Key.of(planned), planned));
  }

  /// Plans a sync as if the wheel folder were empty. Everything is rebuilt, except `only-binary`
  /// wheels, those unchanged since `--since`, and those that a trusted builder may have signed.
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

  /// Whether the wheels are stored in a wheelhouse instead of in git. Never true if the wheel
  /// folder was replaced by a file, as pip would read links from that file.
  boolean isOutsideGit() {
    Path folder = project.request().output();
    return (Files.isDirectory(folder) || Files.notExists(folder, LinkOption.NOFOLLOW_LINKS))
        && (project.request().layout().settings().option("--wheels-from").isPresent()
            || project.allWheels().stream().noneMatch(WheelFile::hasRecordFile));
  }

  /// Returns placeholders for the wheels outside git, so `--since` can skip them without a
  /// download.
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

  /// Returns the callback that compares each rebuilt wheel of this Python and platform.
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

  /// Compares a rebuilt wheel with the project's wheel. Returns the one whose hash belongs in the
  /// verified file.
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

  /// Returns the project's wheel with the JSON file that says how it was built. Returns empty if
  /// that file belongs to another requirements file that builds the same bytes.
  ///
  /// @throws AsamanException if the JSON file does not describe this wheel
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

  /// Like [#record], but returns empty instead of throwing. [#results] reports the error.
  private Optional<RecordedWheel> usableRecord(Key key) {
    return Attempt.find(() -> record(key));
  }

  /// Returns the comparison result of each wheel, and records an error for a wheel without one.
  SyncedWheels results(SyncPlan plan, Consumer<Coverage.LeftOut> unchanged) {
    List<SyncedWheels.Own> own = new ArrayList<>();
    List<SyncedWheels.Published> published = new ArrayList<>();
    Set<Key> seen = new HashSet<>();
    for (PlannedWheel planned : plan.wheels()) {
      Release release = planned.lockedRelease();
      if (project.request().layout().hasTable()
          && planned.line().target() instanceof Target.Named
          && Dependency.of(planned.line()).isEmpty()) {
        errors.add(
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
          errors.add(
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
        errors.add(release, Wording.oneLine(e.problem()));
      }
    }
    return new SyncedWheels(
        project.request().build(), project.targets().getFirst().input(), own, published);
  }

  /// Whether somebody turned automatic build tags on or off, and did not sync afterwards.
  private boolean missesTagSetting(PlannedWheel planned, RecordedWheel wheel) {
    Stream<WheelName> names =
        isListed(wheel)
            ? Stream.of(wheel.name())
            : project.listed().notesOf(planned.lockedRelease()).stream()
                .flatMap(note -> WheelName.tryParse(note.fileName()).stream());
    return names.anyMatch(
        name -> name.hasAutoBuildTag() != planned.target().input().config().hasAutoBuildTag());
  }

  private Optional<SyncedWheels.Own> own(PlannedWheel planned) {
    SyncRequest request = project.request();
    Optional<Rebuild> rebuild = Optional.ofNullable(rebuilds.get(Key.of(planned)));
    Optional<RecordedWheel> wheel = record(Key.of(planned)).or(() -> rebuild.map(Rebuild::wheel));
    if (wheel.isEmpty()) {
      addMissing(planned);
      return Optional.empty();
    }
    if (missesTagSetting(planned, wheel.get())) {
      throw AsamanException.badFile(
          request.verifiedFile(), "does not follow the setting build-tag", "run asaman sync");
    }
    if (rebuild.isPresent() && rebuild.get().verdict().isEmpty()) {
      // A package that is missing from the verified file is reported elsewhere, so skip it here.
      if (project.listed().has(wheel.get().name().release())) {
        hasWrongHash = true;
        errors.addWrongHash(wheel.get(), request.verifiedFile());
      }
      return Optional.empty();
    }
    ExpectedInputs expected = planned.expectedInputs(wheel.get().name());
    if (!WheelReuseCheck.hasOptions(wheel.get(), expected, request)) {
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
      errors.add(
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
    errors.add(
        release,
        Optional.ofNullable(problems.get(release.name()))
            .map(Wording::oneLine)
            .orElse(
                "only a build can prove it without its wheel and record; leave out --no-rebuild"));
  }

  /// Whether every wheel is available, which is needed to render the expected verified file.
  boolean canRender(SyncPlan plan) {
    return plan.wheels().stream().allMatch(planned -> planned.wheel().isPresent()) && !hasWrongHash;
  }

  /// The names of the expected wheels. Any other wheel in the folder fails the verification.
  Set<String> fileNames(SyncPlan plan) {
    return plan.wheels().stream()
        .filter(planned -> planned.action() != PlannedWheel.Action.SHARE)
        .flatMap(planned -> fileInFolder(Key.of(planned)).stream())
        .map(WheelFile::fileName)
        .collect(Collectors.toSet());
  }
}
