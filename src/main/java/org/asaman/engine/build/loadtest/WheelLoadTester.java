package org.asaman.engine.build.loadtest;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.asaman.engine.build.wheel.BuiltWheel;
import org.asaman.engine.service.event.ProgressEvent;
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.engine.execution.action.Action;
import org.asaman.engine.execution.action.ActionResult;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.build.frontend.ActionRunner;
import org.asaman.engine.build.frontend.BackendResponse;
import org.asaman.engine.build.frontend.BuildLogs;
import org.asaman.engine.build.frontend.BuildFailureHint;
import org.asaman.engine.index.SdistFinder;
import org.asaman.engine.toolchain.platform.Platform;
import org.asaman.engine.toolchain.platform.DistroPackageNames;
import org.asaman.engine.host.process.OperatingSystem;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.engine.toolchain.TargetSystem;
import org.asaman.engine.toolchain.conda.HermeticBuildRules;
import org.asaman.formats.archive.ZipArchive;
import org.asaman.formats.config.Config;
import org.asaman.formats.config.InstallerSettings;
import org.asaman.formats.config.PackageSettings;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.SetupException;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.toml.TomlLiterals;
import org.asaman.formats.wheel.BundledLibrary;
import org.asaman.formats.wheel.PublishedWheelPaths;
import org.asaman.formats.wheel.WheelName;
import tools.jackson.databind.JsonNode;

/// Tries a wheel before it is handed out, and decides whether a failure is the wheel's own fault.
///
/// @param configs the user's settings
public record WheelLoadTester(
    CacheStore store,
    TargetSystem system,
    LoadTestAction actions,
    ActionRunner runner,
    BuildLogs logs,
    List<Config> configs,
    ProgressListener listener) {
  /// The most bytes of a published wheel and its dependencies. The test unpacks them into memory.
  private static final long LARGEST = 300_000_000;

  /// The result, with the error of a wheel that must not be handed out.
  public record Tried(LoadTestResult result, Optional<Problem> refusal) {}

  /// Whether this wheel or the published one has machine code. Only Linux has the test.
  public static boolean covers(BuiltWheel wheel, PublishedWheelPaths published) {
    return OperatingSystem.current() == OperatingSystem.LINUX
        && (!wheel.pure()
            || published.hasMachineCode()
            || wheel.source().config().get(PackageSettings.IMPORTS).isPresent());
  }

  public Tried run(BuiltWheel wheel, CompletedWheels.Dependencies dependencies, PublishedWheelPaths published)
      throws InterruptedException {
    SourcePackage source = wheel.source();
    Optional<List<String>> imports =
        HermeticBuildRules.NEWEST
            .defaults(Platform.BUILD_HOST)
            .mergeWithUserConfig(source.config(), source.installer(), source.release())
            .get(PackageSettings.IMPORTS);
    LoadTestAction.Wheel built = LoadTestAction.Wheel.built(wheel, system);
    Answer answer =
        ask(wheel.release(), actions.of(built, dependencies, imports, runner.systemToolchain()));
    if (answer.obstacle().isPresent()) {
      return notTried(
          source.release(),
          answer.obstacle().get(),
          List.of(),
          answer.log().isEmpty() ? Severity.NOTE : Severity.WARNING);
    }
    List<String> imported = answer.imported();
    List<LoadTestFailure> findings = answer.findings();

    boolean complete =
        dependencies.absent().isEmpty()
            && findings.stream().noneMatch(one -> one.kind() == LoadTestFailure.Kind.SYSTEM_LIBRARY);
    boolean switchedOff = imports.filter(List::isEmpty).isPresent();
    Optional<LoadTestFailure> fault =
        findings.stream().filter(one -> isFault(one, complete, source, published)).findFirst();
    if (fault.isPresent()) {
      Optional<BuildFailureHint> advised = advised(fault.get(), source);
      LoadTestResult fails =
          new LoadTestResult(
              LoadTestResult.Status.FAILS,
              fault.get().toString(),
              imported,
              advised.flatMap(BuildFailureHint::suggestedSettings));
      String what = "does not load: " + fault.get();
      if (system.rules().requiresLoadTest() && !switchedOff) {
        BuildFailureHint hint = advised.orElseGet(() -> BuildFailureHint.of(byHand(fault.get(), source)));
        return new Tried(
            fails,
            Optional.of(
                new Problem.BuildFailed(
                    source.subject(),
                    system.buildStrategy().describeFailure(what),
                    List.of(),
                    answer.log(),
                    hint.text(),
                    hint.suggestedSettings())));
      }

      listener.warn(
          source.subject()
              + ": "
              + what
              + (switchedOff
                  ? ""
                  : "; try asaman lock --hermetic --upgrade, or "
                      + SdistFinder.onlyBinaryHint(wheel.name())));
      return new Tried(fails, Optional.empty());
    }
    if (findings.isEmpty()) {
      return switchedOff
          ? notTried(
              source.release(), "the setting 'imports' names no module", imported, Severity.NOTE)
          : new Tried(new LoadTestResult(LoadTestResult.Status.LOADS, "", imported), Optional.empty());
    }
    return notTried(
        source.release(),
        findings.getFirst() + absent(dependencies),
        imported,
        severity(findings.getFirst(), complete));
  }

  /// Tries a published wheel with machine code. Nobody here can mend it, so a finding is only a
  /// warning.
  public void runPublished(WheelName name, Digest wheel, CompletedWheels wheels)
      throws InterruptedException {
    Release release = name.release();
    Optional<List<String>> imports = imports(release);
    if (OperatingSystem.current() != OperatingSystem.LINUX
        || imports
            .map(List::isEmpty)
            .orElseGet(() ->
                !new PublishedWheelPaths(ZipArchive.listFileNames(store.verifiedPath(wheel)).orElse(List.of()))
                    .hasMachineCode())) {
      return;
    }
    CompletedWheels.Dependencies dependencies = wheels.of(release, wheel);
    if (wheel.size() + dependencies.present().values().stream().mapToLong(Digest::size).sum()
        > LARGEST) {
      Tried _ =
          notTried(
              release,
              "it has more than " + ProblemFormatter.megabytes(LARGEST) + " with its dependencies",
              List.of(),
              Severity.NOTE);
      return;
    }
    LoadTestAction.Wheel published = LoadTestAction.Wheel.published(release, wheel);
    Answer answer = ask(release, actions.of(published, dependencies, imports, runner.systemToolchain()));
    listener.onEvent(new ProgressEvent.Waiting(release.subject()));
    answer.obstacle().ifPresent(why -> notTried(release, why, List.of(), Severity.NOTE));
    answer.findings().stream()
        .findFirst()
        .ifPresent(first -> {
          String what = first + absent(dependencies);
          if (severity(first, dependencies.absent().isEmpty()) == Severity.NOTE) {
            Tried _ = notTried(release, what, List.of(), Severity.NOTE);
          } else {
            listener.warn(
                "%s: the published %s does not load: %s; check that it works for you"
                    .formatted(release.subject(), name.fileName(), what));
          }
        });
  }

  /// Tries a wheel that has passed the test in the Python that built it. Returns why it does not
  /// load in this one.
  public Optional<Problem> runShared(Release release, Digest wheel, CompletedWheels wheels)
      throws InterruptedException {
    Optional<List<String>> imports = imports(release);
    if (imports.filter(List::isEmpty).isPresent()) {
      return Optional.empty();
    }
    CompletedWheels.Dependencies dependencies = wheels.of(release, wheel);
    Answer answer =
        ask(
            release,
            actions.of(
                LoadTestAction.Wheel.published(release, wheel),
                dependencies,
                imports,
                runner.systemToolchain()));
    listener.onEvent(new ProgressEvent.Waiting(release.subject()));
    answer.obstacle().ifPresent(why -> notTried(release, why, List.of(), Severity.WARNING));
    String python = "Python " + system.python().target().python();
    Optional<LoadTestFailure> fault =
        answer.findings().stream()
            .filter(finding ->
                finding.kind() == LoadTestFailure.Kind.CRASH
                    || finding.kind() == LoadTestFailure.Kind.SYMBOL)
            .findFirst();
    answer.findings().stream()
        .filter(_ -> fault.isEmpty())
        .findFirst()
        .ifPresent(finding ->
            notTried(
                release,
                finding + " in " + python,
                List.of(),
                severity(finding, dependencies.absent().isEmpty())));
    return fault.map(finding ->
        new Problem.BuildFailed(
            release.subject(),
            "does not load in " + python + ": " + finding,
            List.of(),
            answer.log(),
            "update it, or " + SdistFinder.onlyBinaryHint(release.name().value()),
            Optional.empty()));
  }

  /// The setting `imports` of a package.
  private Optional<List<String>> imports(Release release) {
    return configs.stream()
        .map(config ->
            HermeticBuildRules.NEWEST
                .defaults(Platform.BUILD_HOST)
                .mergeWithUserConfig(
                    config.forPackage(release.name(), release.version()), InstallerSettings.NONE, release))
        .flatMap(config -> config.get(PackageSettings.IMPORTS).stream())
        .findFirst();
  }

  /// What the sandbox found.
  ///
  /// @param obstacle why it found nothing out
  /// @param log the file with what the test printed, if anything
  private record Answer(
      List<String> imported, List<LoadTestFailure> findings, Optional<String> obstacle, String log) {
    static Answer none(String obstacle, String log) {
      return new Answer(List.of(), List.of(), Optional.of(obstacle), log);
    }
  }

  private Answer ask(Release release, Action action) throws InterruptedException {
    Optional<ActionResult> cached = runner.cache().get(action);
    ActionResult result;
    try {
      result =
          cached.isPresent() ? cached.get() : runner.execute(release.subject(), "load", action);
    } catch (SetupException e) {
      if (!(e.fault().problem() instanceof Problem.NoSandbox)) {
        throw e;
      }
      // A run that takes all wheels from a server's cache needs no sandbox.
      return Answer.none("this machine has no sandbox", "");
    }
    JsonNode answer = BackendResponse.readJson(result, LoadTestAction.ANSWER, store).orElse(null);
    if (answer == null) {
      listener.onEvent(new ProgressEvent.UncacheableRun());
      String log = logs.save(release, result).toString();
      return Answer.none(
          "the test itself ended with the exit code " + result.exitCode() + "; see " + log, log);
    }
    List<LoadTestFailure> findings =
        answer.path("findings").valueStream().map(LoadTestFailure::read).toList();
    // A busy machine may be faster next time, and the user may install a library that this one
    // lacks.
    if (findings.stream()
        .anyMatch(one ->
            one.kind() == LoadTestFailure.Kind.TIMEOUT
                || (system.rootfs().isEmpty() && one.kind().isOfLibrary()))) {
      listener.onEvent(new ProgressEvent.UncacheableRun());
    } else if (cached.isEmpty()) {
      runner.cache().put(action, result);
    }
    return new Answer(
        answer.path("imported").valueStream().map(name -> name.asString("")).toList(),
        findings,
        Optional.empty(),
        findings.isEmpty() || result.log().size() == 0
            ? ""
            : logs.save(release, result).toString());
  }

  private static String absent(CompletedWheels.Dependencies dependencies) {
    return dependencies.absent().isEmpty()
        ? ""
        : " (this run has no "
            + ProblemFormatter.some(dependencies.absent().stream().map(ProjectName::value).toList(), 5)
            + ")";
  }

  /// How a skipped load test is reported.
  private enum Severity {
    NOTE,
    WARNING
  }

  /// A finding that the user's own input explains is only a note.
  private static Severity severity(LoadTestFailure finding, boolean complete) {
    boolean expected =
        finding.kind() == LoadTestFailure.Kind.SYSTEM_LIBRARY
            || (finding.kind() == LoadTestFailure.Kind.DEPENDENCY && !complete);
    return expected ? Severity.NOTE : Severity.WARNING;
  }

  private Tried notTried(Release release, String reason, List<String> imported, Severity severity) {
    String text = release.subject() + ": not tried, as " + reason;
    listener.onEvent(
        severity == Severity.NOTE
            ? new ProgressEvent.Note(text)
            : new ProgressEvent.Warning(
                text
                    + "; check that it works for you"
                    + system
                        .rules()
                        .defaults(system.python().target().platform())
                        .reasons(release)
                        .stream()
                        .findFirst()
                        .map(". "::concat)
                        .orElse("")));
    return new Tried(
        new LoadTestResult(LoadTestResult.Status.NOT_TRIED, reason, imported), Optional.empty());
  }

  /// @param complete whether the test had all dependencies and system libraries
  private boolean isFault(
      LoadTestFailure finding, boolean complete, SourcePackage source, PublishedWheelPaths published) {
    return switch (finding.kind()) {
      case CRASH, EMBEDS_PYTHON, SYMBOL -> true;
      // The repair of a hermetic wheel found each library, so no dependency brings one.
      case LIBRARY -> complete || system.bundlesLibraries();
      case SHARED_SYMBOL, LOADER -> complete;
      case OPENED_LIBRARY ->
          published.hasLibrary(finding.what()) || pinned(finding, source).isPresent();
      case DEPENDENCY ->
          published.hasModule(finding.what()) || finding.what().equals(finding.where());
      case OWN_MODULE ->
          published.paths().isEmpty() ? complete : published.hasModule(finding.what());
      case SYSTEM_LIBRARY, NEEDS_HOST, TIMEOUT, IMPORT_ERROR, ERROR -> false;
    };
  }

  /// The file of the missing library, if the build had it.
  private Optional<String> pinned(LoadTestFailure finding, SourcePackage source) {
    return system.libraries(source.pins()).pinned().keySet().stream()
        .filter(path -> BundledLibrary.stemOf(path).equals(BundledLibrary.stemOf(finding.what())))
        .map(path -> path.replaceFirst("^/\\w+/", ""))
        .findFirst();
  }

  private Optional<BuildFailureHint> advised(LoadTestFailure fault, SourcePackage source) {
    return Optional.of(fault)
        .filter(one ->
            one.kind() == LoadTestFailure.Kind.SYMBOL
                || one.kind() == LoadTestFailure.Kind.SHARED_SYMBOL
                || one.kind() == LoadTestFailure.Kind.LOADER)
        .map(one -> logs.explain(source, one.toString()).hint())
        .filter(hint -> hint.suggestedSettings().isPresent());
  }

  private String byHand(LoadTestFailure fault, SourcePackage source) {
    String published = logs.workaroundHint(source);
    String leave = "system-libraries = " + TomlLiterals.array(List.of(fault.what()));
    return switch (fault.kind()) {
      case EMBEDS_PYTHON ->
          "such a program fits only the Python that built it; take another server or tool, or build with this machine's Python by the setting hermetic = false";
      case LIBRARY ->
          "copy it to where the package looks for it"
              + source.advice(
                  include(fault, source) + "\n# Or else leave it to the system: " + leave);
      case OPENED_LIBRARY ->
          "take it from the system that runs the wheel"
              + source.advice(
                  leave
                      + ("\nOr else, if the package also looks in a folder of its own:\n"
                              + include(fault, source))
                          .replace("\n", "\n# "));
      default ->
          published
              + ", or set libraries, environment or patches in "
              + source.settingsTable()
              + "; if the wheel works for you, set imports = [] there";
    };
  }

  private String include(LoadTestFailure fault, SourcePackage source) {
    Optional<String> file = pinned(fault, source);
    String owner =
        DistroPackageNames.findCondaPackage(
                DistroPackageNames.Kind.LIBRARY,
                BundledLibrary.stemOf(fault.what()).replaceFirst("^lib", ""))
            .orElse("the package of conda-forge that has it");
    return (file.isPresent() ? "" : "libraries = " + TomlLiterals.array(List.of(owner)) + "\n")
        + "include = "
        + TomlLiterals.inline(
            Map.of(
                file.orElse("lib/" + fault.what()),
                TomlLiterals.string(fault.where().replaceFirst("[./].*", "") + "/" + fault.what())));
  }
}
