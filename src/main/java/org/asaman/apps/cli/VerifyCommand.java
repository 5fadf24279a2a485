package org.asaman.apps.cli;

import static org.asaman.formats.problem.AsamanException.refuseIf;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.apps.report.ReportJson;
import org.asaman.apps.report.ReproductionText;
import org.asaman.engine.build.RecipeBuilds;
import org.asaman.engine.build.RecordedWheel;
import org.asaman.engine.build.Repair;
import org.asaman.engine.event.Event;
import org.asaman.engine.event.Listener;
import org.asaman.engine.index.PackageIndex;
import org.asaman.engine.python.Interpreter;
import org.asaman.engine.service.BuildRequest;
import org.asaman.engine.service.BuildService;
import org.asaman.engine.service.ServerChoice;
import org.asaman.engine.store.Owners;
import org.asaman.engine.store.Store;
import org.asaman.formats.config.Config;
import org.asaman.formats.config.TrustConfig;
import org.asaman.formats.config.VerifyConfig;
import org.asaman.formats.evidence.SigningKey;
import org.asaman.formats.otherlocks.Selection;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.Release;
import org.asaman.proof.evidence.EvidenceFolder;
import org.asaman.proof.evidence.Witnesses;
import org.asaman.proof.verify.HostedWheels;
import org.asaman.proof.verify.InstalledFiles;
import org.asaman.proof.verify.Recipe;
import org.asaman.proof.verify.Result;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

/// `asaman verify`: does the wheel I install match its source?
@Command(
    name = "verify",
    customSynopsis = "asaman verify [TARGET...] [OPTIONS]",
    header = "Check that the wheels you install match their source distributions.",
    description =
        "Rebuilds each published wheel from its source distribution and compares the two. Does not"
            + " compare the source distribution with the project's repository.",
    exitCodeList = {"0:every wheel is as good as --require asks", "1:at least one wheel is worse"},
    footer = {
      "asaman verify                 what your lock or requirements file lists",
      "asaman verify six==1.16.0",
      "asaman verify .venv           what is installed, and what was changed since"
    })
class VerifyCommand extends ProgramCommand {
  static final int TRIES = 24;

  @Parameters(
      paramLabel = "TARGET",
      arity = "0..*",
      description =
          "A lock or requirements file, NAME==VERSION, a wheel, a folder of wheels, a virtual"
              + " environment, or - to read the output of pip freeze (default: the lock or"
              + " requirements file in this folder).")
  List<String> targets = List.of();

  @Option(
      names = {"-r", "--requirement"},
      paramLabel = "FILE",
      hidden = true)
  List<String> requirements = List.of();

  @Option(
      names = "--require",
      paramLabel = "RESULT",
      description = "The worst result that passes: match, repacked or compiled (the default).")
  Optional<String> require = Optional.empty();

  @Option(
      names = "--group",
      paramLabel = "NAME",
      description = "Also verify this dependency group of the lock file.")
  List<String> groups = List.of();

  @Option(
      names = "--extra",
      paramLabel = "NAME",
      description = "Also verify this extra of the locked project.")
  List<String> extras = List.of();

  @Mixin ResultFiles files = new ResultFiles();

  @Mixin EvidenceOptions evidence = new EvidenceOptions();

  @Option(
      names = "--rebuild",
      order = Help.RARE,
      description = "Rebuild every wheel here, even if enough builders that you trust agree on it.")
  boolean rebuild;

  @Option(
      names = {"--no-rebuild", "--offline"},
      order = Help.RARE,
      description =
          "Rebuild nothing here: only the signed results of builders that you trust count.")
  boolean noRebuild;

  @Option(
      names = "--recipes",
      paramLabel = "DIR",
      order = Help.RARE,
      description =
          "Write down how each wheel was rebuilt, as NAME.recipe.json. Name such a file as TARGET to"
              + " rebuild the wheel on another machine.")
  Optional<Path> recipes = Optional.empty();

  @Option(
      names = "--tries",
      paramLabel = "N",
      defaultValue = "" + TRIES,
      order = Help.RARE,
      description = "Try up to N ways to build each wheel (default: ${DEFAULT-VALUE}).")
  int tries = TRIES;

  @Option(
      names = "--wheels",
      paramLabel = "KIND",
      defaultValue = "best",
      order = Help.RARE,
      description =
          "Choose the wheel of each release: best is what pip would install here, pure the one for"
              + " every platform, native one for this platform (default: ${DEFAULT-VALUE}).")
  HostedWheels.Kind kind = HostedWheels.Kind.BEST;

  @Mixin CommonOptions common = new CommonOptions();

  /// Without the options whose values this finds out for each wheel, and with its own meaning of
  /// others.
  @Override
  CommandLine in(Console caller) {
    CommandLine commandLine = forHostedWheels(super.in(caller));
    describe(commandLine.getCommandSpec(), "--verbose", "Show everything that differs.");
    return commandLine;
  }

  static CommandLine forHostedWheels(CommandLine commandLine) {
    CommandSpec command = commandLine.getCommandSpec();
    for (String name : List.of("--sde", "--as-of", "--no-hash")) {
      command.remove(command.findOption(name));
    }
    describe(
        command,
        "--python",
        "Verify the wheels for this interpreter (default: python3). Others are tried too.");
    return commandLine;
  }

  private static void describe(CommandSpec command, String name, String description) {
    OptionSpec option = command.findOption(name);
    command.remove(option);
    command.addOption(option.toBuilder().description(description).build());
  }

  @Override
  Optional<Path> project() {
    return Stream.of(targets, requirements)
        .flatMap(List::stream)
        .filter(name -> !name.endsWith(".whl") && !name.endsWith(Recipe.SUFFIX))
        .map(Path::of)
        .filter(Files::isRegularFile)
        .findFirst()
        .or(() -> Optional.of(Path.of("pyproject.toml")));
  }

  @Override
  public Integer call() throws InterruptedException {
    common.checkUsage();
    refuseIf(tries < 1, "--tries " + tries + " is too few", "use 1 or more");
    refuseIf(
        require.filter(word -> !VerifyConfig.REQUIRED.contains(word)).isPresent(),
        "--require " + require.orElse("") + " is not a result",
        "use " + String.join(", ", VerifyConfig.REQUIRED));
    targets = Stream.of(targets, requirements).flatMap(List::stream).toList();
    VerifyTargets named = new VerifyTargets(targets);
    refuseIf(
        named.files.isEmpty() && !(groups.isEmpty() && extras.isEmpty()),
        "--group and --extra are for lock files, and none is named",
        "name one");
    Path project = named.files.isEmpty() ? Path.of("pyproject.toml") : named.files.getFirst();
    Config config = Owners.settings(project);
    refuseIf(rebuild && noRebuild, "--rebuild and --no-rebuild cannot be combined", "use one");
    refuseIf(
        noRebuild && config.trust().isEmpty(),
        "--no-rebuild needs builders that you trust",
        "name them in [tool.asaman.trust]");
    Optional<SigningKey> key = evidence.key(console);
    Result worst =
        require.or(() -> config.verify().require()).map(Result::of).orElse(Result.COMPILED);
    refuseIf(
        named.files.stream().map(Owners::settings).anyMatch(other -> !other.judgesLike(config)),
        "the files have different settings of what is good enough",
        "verify them one by one");
    // Who signs here counts already.
    Optional<TrustConfig> trust =
        config.trust().map(all -> key.map(own -> all.without(own.verifying())).orElse(all));
    List<JsonNode> wheels =
        engine(
            common,
            (service, progress) -> {
              if (targets.isEmpty()) {
                progress.on(new Event.Note("verifying " + project));
              }
              List<JsonNode> all =
                  new ArrayList<>(published(service, progress, named, trust, worst));
              if (!named.recorded.isEmpty()) {
                all.addAll(recorded(service, progress, named.recorded, trust, worst));
              }
              finish(
                  service, progress, new SignedResults(all, named.recorded, service.store()), key);
              return all;
            });
    recipes.ifPresent(folder -> writeRecipes(wheels, folder));
    return new VerifyReport(console, common.quiet, common.verbose, worst, config.verify())
        .of(wheels, files);
  }

  /// What is done with the results while the engine is at hand.
  void finish(
      BuildService service, Progress progress, SignedResults results, Optional<SigningKey> key) {
    key.ifPresent(_ -> {
      results.writeTo(new EvidenceFolder(evidence.folder(), EvidenceOptions.author(key)));
      if (!common.quiet) {
        console.note("the signed results are in " + evidence.folder());
      }
    });
  }

  /// Verifies what indexes publish.
  private List<JsonNode> published(
      BuildService service,
      Progress progress,
      VerifyTargets named,
      Optional<TrustConfig> trust,
      Result worst)
      throws InterruptedException {
    if (named.files.isEmpty() && named.originals.isEmpty()) {
      return named.unknown;
    }
    SourceOptions what = new SourceOptions();
    what.requirements = named.files;
    BuildRequest request = common.request(what, Repair.NONE, ServerChoice.NONE);
    Selection selection = new Selection(true, Set.copyOf(groups), Set.copyOf(extras));
    if (rebuild || (trust.isEmpty() && !noRebuild)) {
      service.requireSandbox(request);
    }
    try (BuildService.HostedBuilds builds = service.hosted(request, selection, progress)) {
      named.addLines(builds.inputs());
      Interpreter interpreter = interpreter(builds, named.environments);
      HostedWheels hosted = VerifyRun.hosted(service, builds, interpreter, kind);
      Listener shown = named.environments.isEmpty() ? progress : rebuilding(progress);
      VerifyRun run =
          VerifyRun.of(
              builds,
              interpreter,
              hosted,
              tries,
              trust.map(whom -> new Witnesses(whom, worst, builds.index(), keep(service), shown)),
              when(),
              false,
              shown);
      List<JsonNode> wheels = new ArrayList<>(named.unknown);
      wheels.addAll(run.run(named.originals, common.jobs));
      for (InstalledFiles environment : named.environments) {
        compare(environment, wheels, service.store(), hosted, interpreter);
        List<String> ofPytest = environment.ofPytest();
        if (!ofPytest.isEmpty()) {
          progress.on(
              new Event.Warning(
                  ofPytest.getFirst()
                      + ReproductionText.andMore(ofPytest.size() - 1)
                      + " was not checked: it is bytecode from pytest; delete it to be safe"));
        }
      }
      return wheels;
    }
  }

  /// Does not call a package of an environment good before its files are compared.
  private static Listener rebuilding(Listener shown) {
    return event ->
        shown.on(
            event instanceof Event.Finished(String subject, Event.Outcome outcome, _)
                    && outcome == Event.Outcome.REPRODUCIBLE
                ? new Event.Finished(subject, outcome, "rebuilt")
                : event);
  }

  /// The one that wheels are installed for: that of the virtual environment, if one is named.
  private static Interpreter interpreter(
      BuildService.HostedBuilds builds, List<InstalledFiles> environments) {
    List<Interpreter> all = builds.builds().stream().map(RecipeBuilds::interpreter).toList();
    if (environments.isEmpty()) {
      return all.getFirst();
    }
    InstalledFiles first = environments.getFirst();
    refuseIf(
        environments.stream().anyMatch(other -> !other.python().equals(first.python())),
        "the virtual environments are of different Pythons",
        "verify them one by one");
    return all.stream()
        .filter(interpreter -> interpreter.minorVersion().equals(first.python()))
        .findFirst()
        .orElseThrow(() ->
            new AsamanException(
                new Problem.BadInterpreter(
                    "Python " + first.python(),
                    "is what " + first.root() + " uses, and was not found",
                    "pass its path with --python")));
  }

  /// Looks for what was changed after installation.
  private static void compare(
      InstalledFiles environment,
      List<JsonNode> wheels,
      Store store,
      HostedWheels hosted,
      Interpreter interpreter) {
    List<Release> packages = environment.releases(false);
    Map<Release, Path> installed = new HashMap<>();
    for (JsonNode wheel : wheels) {
      VerifyReport.release(wheel)
          .filter(packages::contains)
          .ifPresent(release ->
              store
                  .named(wheel.path("sha256").asString())
                  .or(() -> hosted.published(release))
                  .ifPresent(file -> installed.put(release, store.path(file))));
    }
    Map<Optional<Release>, List<InstalledFiles.Change>> changes =
        environment.changes(installed, interpreter).stream()
            .collect(Collectors.groupingBy(InstalledFiles.Change::release));
    wheels.replaceAll(wheel -> {
      Optional<Release> release = VerifyReport.release(wheel).filter(packages::contains);
      if (release.isEmpty()) {
        return wheel;
      }
      if (!installed.containsKey(release.get())) {
        return ReportJson.notCompared(wheel);
      }
      List<InstalledFiles.Change> own = changes.getOrDefault(release, List.of());
      return own.isEmpty() ? wheel : ReportJson.changed(wheel, own);
    });
    List<InstalledFiles.Change> others = changes.getOrDefault(Optional.<Release>empty(), List.of());
    if (!others.isEmpty()) {
      wheels.add(
          ReportJson.changed(
              ReportJson.notPublished(environment.root().toString(), "", ""), others));
    }
  }

  private static void writeRecipes(List<JsonNode> wheels, Path folder) {
    for (JsonNode wheel : wheels) {
      if (wheel.path("recipe").isObject()) {
        try {
          Files.createDirectories(folder);
        } catch (IOException e) {
          throw AsamanException.badFile(folder, "cannot be made", e, "name another --recipes");
        }
        ResultFiles.write(
            folder.resolve(wheel.at("/recipe/wheel/filename").asString() + Recipe.SUFFIX),
            Recipe.text(wheel.path("recipe")),
            "--recipes");
      }
    }
  }

  /// Verifies wheels that asaman built.
  private List<JsonNode> recorded(
      BuildService service,
      Progress progress,
      List<RecordedWheel> wheels,
      Optional<TrustConfig> trust,
      Result worst)
      throws InterruptedException {
    PackageIndex index = service.index(request(common.epoch), progress);
    Optional<Witnesses> witnesses =
        trust.map(whom -> new Witnesses(whom, worst, index, keep(service), progress));
    return new RecordedRun(service, this::request, index, witnesses, when(), progress).run(wheels);
  }

  private static Consumer<byte[]> keep(BuildService service) {
    Store store = service.store();
    return statement -> store.makeFindable(store.put(statement));
  }

  private BuildRequest request(long epoch) {
    common.epoch = epoch;
    return common.request(new SourceOptions(), Repair.NONE, ServerChoice.NONE);
  }

  private Rebuild when() {
    return rebuild ? Rebuild.ALWAYS : noRebuild ? Rebuild.NEVER : Rebuild.MISSING;
  }
}
