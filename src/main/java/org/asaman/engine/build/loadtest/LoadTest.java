package org.asaman.engine.build.loadtest;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.asaman.engine.build.wheel.BuiltWheel;
import org.asaman.engine.service.event.Event;
import org.asaman.engine.service.event.Listener;
import org.asaman.engine.execution.action.Action;
import org.asaman.engine.execution.action.ActionResult;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.build.frontend.ActionRunner;
import org.asaman.engine.build.frontend.Backend;
import org.asaman.engine.build.frontend.BuildLogs;
import org.asaman.engine.build.frontend.Hint;
import org.asaman.engine.index.SdistFinder;
import org.asaman.engine.toolchain.platform.Platform;
import org.asaman.engine.toolchain.platform.SystemPackages;
import org.asaman.engine.host.process.OperatingSystem;
import org.asaman.engine.host.cache.Store;
import org.asaman.engine.toolchain.TargetSystem;
import org.asaman.engine.toolchain.conda.BuildRules;
import org.asaman.formats.archive.ZipArchive;
import org.asaman.formats.config.Config;
import org.asaman.formats.config.InstallerSettings;
import org.asaman.formats.config.PackageSettings;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.SetupException;
import org.asaman.formats.problem.Wording;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.toml.TomlText;
import org.asaman.formats.wheel.BundledLibrary;
import org.asaman.formats.wheel.PublishedFiles;
import org.asaman.formats.wheel.WheelName;
import tools.jackson.databind.JsonNode;

/// Tries a wheel before it is handed out, and decides whether a failure is the wheel's own fault.
///
/// @param configs the user's settings
public record LoadTest(
    Store store,
    TargetSystem system,
    LoadAction actions,
    ActionRunner runner,
    BuildLogs logs,
    List<Config> configs,
    Listener listener) {
  /// The most bytes of a published wheel and its dependencies. The test unpacks them into memory.
  private static final long LARGEST = 300_000_000;

  /// The result, with the error of a wheel that must not be handed out.
  public record Tried(LoadResult result, Optional<Problem> refusal) {}

  /// Whether this wheel or the published one has machine code. Only Linux has the test.
  public static boolean covers(BuiltWheel wheel, PublishedFiles published) {
    return OperatingSystem.current() == OperatingSystem.LINUX
        && (!wheel.pure()
            || published.hasMachineCode()
            || wheel.source().config().get(PackageSettings.IMPORTS).isPresent());
  }

  public Tried run(BuiltWheel wheel, RunWheels.Dependencies dependencies, PublishedFiles published)
      throws InterruptedException {
    SourcePackage source = wheel.source();
    Optional<List<String>> imports =
        BuildRules.NEWEST
            .defaults(Platform.BUILDER)
            .under(source.config(), source.installer(), source.release())
            .get(PackageSettings.IMPORTS);
    LoadAction.Wheel built = LoadAction.Wheel.built(wheel, system);
    Answer answer =
        ask(wheel.release(), actions.of(built, dependencies, imports, runner.toolchains()));
    if (answer.obstacle().isPresent()) {
      return notTried(
          source.release(),
          answer.obstacle().get(),
          List.of(),
          answer.log().isEmpty() ? Severity.NOTE : Severity.WARNING);
    }
    List<String> imported = answer.imported();
    List<LoadFinding> findings = answer.findings();

    boolean complete =
        dependencies.absent().isEmpty()
            && findings.stream().noneMatch(one -> one.kind() == LoadFinding.Kind.SYSTEM_LIBRARY);
    boolean switchedOff = imports.filter(List::isEmpty).isPresent();
    Optional<LoadFinding> fault =
        findings.stream().filter(one -> isFault(one, complete, source, published)).findFirst();
    if (fault.isPresent()) {
      Optional<Hint> advised = advised(fault.get(), source);
      LoadResult fails =
          new LoadResult(
              LoadResult.Status.FAILS,
              fault.get().toString(),
              imported,
              advised.flatMap(Hint::advice));
      String what = "does not load: " + fault.get();
      if (system.rules().requiresLoading() && !switchedOff) {
        Hint hint = advised.orElseGet(() -> Hint.of(byHand(fault.get(), source)));
        return new Tried(
            fails,
            Optional.of(
                new Problem.BuildFailed(
                    source.subject(),
                    system.method().failure(what),
                    List.of(),
                    answer.log(),
                    hint.text(),
                    hint.advice())));
      }

      listener.warn(
          source.subject()
              + ": "
              + what
              + (switchedOff
                  ? ""
                  : "; try asaman lock --hermetic --upgrade, or "
                      + SdistFinder.takeWheel(wheel.name())));
      return new Tried(fails, Optional.empty());
    }
    if (findings.isEmpty()) {
      return switchedOff
          ? notTried(
              source.release(), "the setting 'imports' names no module", imported, Severity.NOTE)
          : new Tried(new LoadResult(LoadResult.Status.LOADS, "", imported), Optional.empty());
    }
    return notTried(
        source.release(),
        findings.getFirst() + absent(dependencies),
        imported,
        severity(findings.getFirst(), complete));
  }

  /// Tries a published wheel with machine code. Nobody here can mend it, so a finding is only a
  /// warning.
  public void runPublished(WheelName name, Digest wheel, RunWheels wheels)
      throws InterruptedException {
    Release release = name.release();
    Optional<List<String>> imports = imports(release);
    if (OperatingSystem.current() != OperatingSystem.LINUX
        || imports
            .map(List::isEmpty)
            .orElseGet(() ->
                !new PublishedFiles(ZipArchive.names(store.path(wheel)).orElse(List.of()))
                    .hasMachineCode())) {
      return;
    }
    RunWheels.Dependencies dependencies = wheels.of(release, wheel);
    if (wheel.size() + dependencies.present().values().stream().mapToLong(Digest::size).sum()
        > LARGEST) {
      Tried _ =
          notTried(
              release,
              "it has more than " + Wording.megabytes(LARGEST) + " with its dependencies",
              List.of(),
              Severity.NOTE);
      return;
    }
    LoadAction.Wheel published = LoadAction.Wheel.published(release, wheel);
    Answer answer = ask(release, actions.of(published, dependencies, imports, runner.toolchains()));
    listener.on(new Event.Waiting(release.subject()));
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
  public Optional<Problem> runShared(Release release, Digest wheel, RunWheels wheels)
      throws InterruptedException {
    Optional<List<String>> imports = imports(release);
    if (imports.filter(List::isEmpty).isPresent()) {
      return Optional.empty();
    }
    RunWheels.Dependencies dependencies = wheels.of(release, wheel);
    Answer answer =
        ask(
            release,
            actions.of(
                LoadAction.Wheel.published(release, wheel),
                dependencies,
                imports,
                runner.toolchains()));
    listener.on(new Event.Waiting(release.subject()));
    answer.obstacle().ifPresent(why -> notTried(release, why, List.of(), Severity.WARNING));
    String python = "Python " + system.python().target().python();
    Optional<LoadFinding> fault =
        answer.findings().stream()
            .filter(finding ->
                finding.kind() == LoadFinding.Kind.CRASH
                    || finding.kind() == LoadFinding.Kind.SYMBOL)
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
            "update it, or " + SdistFinder.takeWheel(release.name().value()),
            Optional.empty()));
  }

  /// The setting `imports` of a package.
  private Optional<List<String>> imports(Release release) {
    return configs.stream()
        .map(config ->
            BuildRules.NEWEST
                .defaults(Platform.BUILDER)
                .under(
                    config.of(release.name(), release.version()), InstallerSettings.NONE, release))
        .flatMap(config -> config.get(PackageSettings.IMPORTS).stream())
        .findFirst();
  }

  /// What the sandbox found.
  ///
  /// @param obstacle why it found nothing out
  /// @param log the file with what the test printed, if anything
  private record Answer(
      List<String> imported, List<LoadFinding> findings, Optional<String> obstacle, String log) {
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
    JsonNode answer = Backend.json(result, LoadAction.ANSWER, store).orElse(null);
    if (answer == null) {
      listener.on(new Event.Provisional());
      String log = logs.keep(release, result).toString();
      return Answer.none(
          "the test itself ended with the exit code " + result.exitCode() + "; see " + log, log);
    }
    List<LoadFinding> findings =
        answer.path("findings").valueStream().map(LoadFinding::read).toList();
    // A busy machine may be faster next time, and the user may install a library that this one
    // lacks.
    if (findings.stream()
        .anyMatch(one ->
            one.kind() == LoadFinding.Kind.TIMEOUT
                || (system.root().isEmpty() && one.kind().isOfLibrary()))) {
      listener.on(new Event.Provisional());
    } else if (cached.isEmpty()) {
      runner.cache().put(action, result);
    }
    return new Answer(
        answer.path("imported").valueStream().map(name -> name.asString("")).toList(),
        findings,
        Optional.empty(),
        findings.isEmpty() || result.log().size() == 0
            ? ""
            : logs.keep(release, result).toString());
  }

  private static String absent(RunWheels.Dependencies dependencies) {
    return dependencies.absent().isEmpty()
        ? ""
        : " (this run has no "
            + Wording.some(dependencies.absent().stream().map(ProjectName::value).toList(), 5)
            + ")";
  }

  /// How a skipped load test is reported.
  private enum Severity {
    NOTE,
    WARNING
  }

  /// A finding that the user's own input explains is only a note.
  private static Severity severity(LoadFinding finding, boolean complete) {
    boolean expected =
        finding.kind() == LoadFinding.Kind.SYSTEM_LIBRARY
            || (finding.kind() == LoadFinding.Kind.DEPENDENCY && !complete);
    return expected ? Severity.NOTE : Severity.WARNING;
  }

  private Tried notTried(Release release, String reason, List<String> imported, Severity severity) {
    String text = release.subject() + ": not tried, as " + reason;
    listener.on(
        severity == Severity.NOTE
            ? new Event.Note(text)
            : new Event.Warning(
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
        new LoadResult(LoadResult.Status.NOT_TRIED, reason, imported), Optional.empty());
  }

  /// @param complete whether the test had all dependencies and system libraries
  private boolean isFault(
      LoadFinding finding, boolean complete, SourcePackage source, PublishedFiles published) {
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
  private Optional<String> pinned(LoadFinding finding, SourcePackage source) {
    return system.libraries(source.pins()).pinned().keySet().stream()
        .filter(path -> BundledLibrary.stemOf(path).equals(BundledLibrary.stemOf(finding.what())))
        .map(path -> path.replaceFirst("^/\\w+/", ""))
        .findFirst();
  }

  private Optional<Hint> advised(LoadFinding fault, SourcePackage source) {
    return Optional.of(fault)
        .filter(one ->
            one.kind() == LoadFinding.Kind.SYMBOL
                || one.kind() == LoadFinding.Kind.SHARED_SYMBOL
                || one.kind() == LoadFinding.Kind.LOADER)
        .map(one -> logs.explain(source, one.toString()).hint())
        .filter(hint -> hint.advice().isPresent());
  }

  private String byHand(LoadFinding fault, SourcePackage source) {
    String published = logs.wayAround(source);
    String leave = "system-libraries = " + TomlText.array(List.of(fault.what()));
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

  private String include(LoadFinding fault, SourcePackage source) {
    Optional<String> file = pinned(fault, source);
    String owner =
        SystemPackages.inCondaForge(
                SystemPackages.Kind.LIBRARY,
                BundledLibrary.stemOf(fault.what()).replaceFirst("^lib", ""))
            .orElse("the package of conda-forge that has it");
    return (file.isPresent() ? "" : "libraries = " + TomlText.array(List.of(owner)) + "\n")
        + "include = "
        + TomlText.inline(
            Map.of(
                file.orElse("lib/" + fault.what()),
                TomlText.string(fault.where().replaceFirst("[./].*", "") + "/" + fault.what())));
  }
}
