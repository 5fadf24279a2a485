package org.asaman.apps.cli.commands;

import static org.asaman.formats.problem.AsamanException.refuseIf;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.apps.cli.terminal.ExitCode;
import org.asaman.apps.cli.terminal.Progress;
import org.asaman.apps.generate.Generator;
import org.asaman.apps.generate.OutputFormat;
import org.asaman.apps.generate.RecordCheck;
import org.asaman.apps.generate.VerifiedFile;
import org.asaman.apps.generate.VerifiedFileCheck;
import org.asaman.apps.generate.VerifiedNotes;
import org.asaman.apps.sync.SyncProject;
import org.asaman.engine.event.Event;
import org.asaman.engine.event.Listener;
import org.asaman.engine.index.Lazy;
import org.asaman.engine.index.PackageIndex;
import org.asaman.engine.lockfile.PackageChoice;
import org.asaman.engine.output.WheelFolder;
import org.asaman.engine.plan.InputFiles;
import org.asaman.engine.python.Interpreter;
import org.asaman.engine.request.BuildRequest;
import org.asaman.engine.service.BuildService;
import org.asaman.engine.store.Owners;
import org.asaman.formats.config.TrustConfig;
import org.asaman.formats.otherlocks.InputReader;
import org.asaman.formats.otherlocks.Selection;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.Wording;
import org.asaman.formats.project.ProjectFiles;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementsFile;
import org.asaman.formats.requirements.ShellWords;
import org.asaman.formats.toml.Table;
import org.asaman.proof.evidence.Witnesses;
import org.asaman.proof.model.Result;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `asaman-generate`: a requirements file with the hashes of the wheels built from source.
@Command(
    name = "asaman-generate",
    customSynopsis = {
      "asaman-generate [OPTIONS] [REQUIREMENT]",
      "       asaman-generate --check [OPTIONS] [REQUIREMENT...]"
    },
    header = "Write a requirements file with the hashes of the wheels that you built.",
    description =
        "pip then installs exactly these wheels and nothing else: pip install --no-index"
            + " --find-links wheels --require-hashes -r verified-requirements.txt",
    exitCodeList = {
      "0:the file is written, or with --check up to date",
      "1:a wheel is missing or refused, or the file is out of date"
    })
public final class GenerateCommand extends ProgramCommand {
  private static final String NAME = "asaman-generate";
  private static final String CHECK = "--check";

  private final Listener listener =
      BuildService.once(event -> console.note(Progress.line(event, false)));

  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = {"-o", "--output"},
      paramLabel = "FILE",
      description = "Write this file (default: verified-NAME beside the requirements file).")
  private Optional<Path> output = Optional.empty();

  @Option(
      names = {"-w", "--wheels"},
      paramLabel = "DIR",
      description = "Look for the wheels here (default: the setting output, or ./wheels).")
  private Optional<Path> wheels = Optional.empty();

  @Option(
      names = {"-s", "--skip"},
      paramLabel = "NAME",
      description = "Leave out a project. May be repeated.")
  private List<String> skip = List.of();

  @Option(
      names = "--format",
      paramLabel = "FORMAT",
      description =
          "Write a requirements file, or with pylock a pylock.toml (default: requirements).")
  private OutputFormat format = OutputFormat.REQUIREMENTS;

  @Option(
      names = "--python",
      paramLabel = "PYTHON",
      description =
          "Evaluate markers for this Python: a version such as 3.12, or a path (default: that of a hermetic lock, or python3).")
  private Optional<String> python = Optional.empty();

  @Option(
      names = CHECK,
      description =
          "Write nothing, and fail if the existing file is out of date. Without wheels this checks"
              + " all but the hashes.")
  private boolean check;

  @Option(
      names = "--quorum",
      paramLabel = "N",
      description =
          "Fail unless N builders that your project trusts signed the same wheels (see"
              + " [tool.asaman.trust]).")
  private Optional<Integer> quorum = Optional.empty();

  @Parameters(
      paramLabel = "REQUIREMENT",
      description =
          "The lock or requirements file that was built (default: the one in this folder); with --check there may be several.")
  private List<Path> requirements = List.of();

  @Mixin private SelectionOptions selection = new SelectionOptions();

  @Override
  public Integer call() {
    if (requirements.isEmpty()) {
      requirements = List.of(new OneRequirement().file());
    }
    if (check) {
      checkAll();
      return ExitCode.OK;
    }
    refuseIf(
        requirements.size() > 1,
        "asaman-generate takes one requirements file, except with --check",
        "name one of them");
    Path requirement = requirements.getFirst();
    Selection chosen = selection.over(synced(requirement).orElse(Selection.TO_BUILD), requirements);
    List<Selected> all = read(requirement, chosen);
    Path target = target(all.getFirst().file());
    VerifiedFile verified = generate(all, chosen, target, wheels(requirement));

    format.write(
        synced(requirement).isPresent()
            ? verified.replacing(ProjectFiles.start(target, (int) Table.LOCK_LIMIT))
            : verified,
        target);
    report(target, verified, "");
    return ExitCode.OK;
  }

  /// Every file is looked at, whatever is wrong with those before it.
  private void checkAll() {
    List<Path> inputs = requirements.stream().map(OutputFormat::inputOf).distinct().toList();
    refuseIf(
        inputs.size() > 1 && output.isPresent(),
        "-o names one file, and several are checked",
        "leave it out");
    Path usual = Owners.settings(inputs.getFirst()).forInput(inputs.getFirst()).output();
    // A pylock.toml is of no use without the wheels that it names by their paths.
    boolean unseen =
        wheels.isEmpty() && format == OutputFormat.REQUIREMENTS && Files.notExists(usual);
    refuseIf(
        unseen && quorum.isPresent(),
        "--quorum needs the wheels, and there are none in " + usual,
        "name their folder with -w");
    if (unseen) {
      listener.on(
          new Event.Warning(
              "hashes are not checked: there are no wheels in "
                  + usual
                  + "; build them with asaman, or name their folder with -w"));
    }
    List<Problem> problems = new ArrayList<>();
    for (Path input : inputs) {
      try {
        check(input, unseen);
      } catch (AsamanException e) {
        problems.add(e.problem());
      }
    }
    AsamanException.throwIfAny(problems);
  }

  private void check(Path requirement, boolean unseen) {
    Selection chosen =
        selection.over(
            synced(requirement).orElseGet(() -> VerifiedNotes.selection(place(requirement))),
            requirements);
    List<Selected> all = read(requirement, chosen);
    Path target = target(all.getFirst().file());
    VerifiedFileCheck there = new VerifiedFileCheck(target, format, command(requirement));
    Owners.require(target, requirement);
    VerifiedFile expected =
        generate(all, chosen, target, unseen ? there.listedWheels() : wheels(requirement));
    there.check(expected);

    report(target, expected, unseen ? "up to date, hashes not checked: " : "up to date: ");
  }

  /// A requirements file as one Python selects from it.
  private record Selected(RequirementsFile file, Supplier<Map<String, String>> markers) {}

  private List<Selected> read(Path requirement, Selection chosen) {
    SyncProject.requireUsableLock(requirement, console.environment());
    List<Selected> all = new ArrayList<>();
    for (Supplier<Map<String, String>> markers : pythons(requirement)) {
      List<Problem> problems = new ArrayList<>();
      InputReader.Input input =
          new InputReader(console.environment(), markers, chosen)
              .readWithOmissions(requirement, problems);
      AsamanException.throwIfAny(problems);
      input.omissions().notes(requirement).forEach(text -> listener.on(new Event.Note(text)));
      all.add(new Selected(input.file(), markers));
    }
    return all;
  }

  /// An interpreter is started only if a marker must be decided.
  private List<Supplier<Map<String, String>>> pythons(Path requirement) {
    Lazy<Interpreter> here =
        new Lazy<>(() ->
            Interpreter.probe(python.orElse(BuildRequest.DEFAULT_PYTHON), console.environment()));
    InputFiles.Lock beside =
        new InputFiles(console.environment(), Selection.TO_BUILD).lockOf(requirement);
    return python.isPresent() || beside.hermetic().isEmpty()
        ? List.of(() -> here.get().markers())
        : beside.content().get().orElseThrow().all().stream()
            .<Supplier<Map<String, String>>>map(
                lock -> new Lazy<>(() -> lock.interpreter().markers(here)))
            .toList();
  }

  /// What `asaman sync` chose for this file.
  private static Optional<Selection> synced(Path requirement) {
    return Optional.of(PackageChoice.of(requirement))
        .filter(PackageChoice::synced)
        .map(PackageChoice::selection);
  }

  private WheelFolder wheels(Path requirement) {
    wheels
        .filter(Files::notExists)
        .ifPresent(folder -> {
          throw AsamanException.badFile(folder, "not found", "name the folder of your wheels");
        });
    return WheelFolder.in(
        wheels.orElseGet(() -> Owners.settings(requirement).forInput(requirement).output()),
        requirement,
        VerifiedNotes.noted(List.of(OutputFormat.REQUIREMENTS.beside(requirement))));
  }

  private VerifiedFile generate(
      List<Selected> all, Selection chosen, Path target, WheelFolder known) {
    Set<ProjectName> skipped = CommonOptions.projects(skip);
    skipped.stream()
        .filter(name ->
            all.stream()
                .flatMap(one -> one.file().lines().stream())
                .noneMatch(line -> line.target().name().filter(name::equals).isPresent()))
        .forEach(name ->
            listener.on(new Event.Warning("--skip " + name + ": no line has this project")));
    List<VerifiedFile> files = new ArrayList<>();
    for (Selected one : all) {
      files.add(
          new Generator(known, skipped, one.markers(), listener).generate(one.file(), target));
      new RecordCheck(one.file(), console.environment(), one.markers(), listener)
          .require(files.getLast(), quorum.map(count -> builders(one.file().path(), count)));
    }
    return VerifiedFile.join(files, index -> all.get(index).markers().get(), chosen);
  }

  private Witnesses builders(Path requirement, int count) {
    TrustConfig trust =
        Owners.settings(requirement)
            .trust()
            .orElseThrow(() ->
                CommonOptions.usage(
                    "--quorum needs builders that you trust", "name them in [tool.asaman.trust]"));
    refuseIf(
        count < 1 || count > trust.builders().size(),
        "--quorum "
            + count
            + " cannot be met: you trust "
            + Wording.count(trust.builders().size(), "builder"),
        "add others to [tool.asaman.trust]; a build here does not count");
    return new Witnesses(
        trust.withQuorum(count),
        Result.MATCH,
        PackageIndex.withoutIndex(
            Path.of(python.orElse(BuildRequest.DEFAULT_PYTHON)), console.environment()),
        _ -> {},
        listener);
  }

  private void report(Path target, VerifiedFile file, String how) {
    console.line(
        target
            + (": " + how + file.lines().size())
            + (file.lines().size() == 1 ? " requirement, " : " requirements, ")
            + (file.hashes() + (file.hashes() == 1 ? " wheel" : " wheels"))
            + (file.published().isEmpty()
                ? ""
                : "; not built from source: "
                    + file.published().stream()
                        .map(Release::subject)
                        .collect(Collectors.joining(", "))));
  }

  /// What writes the file that is checked.
  private String command(Path requirement) {
    Stream<String> options =
        spec.commandLine().getParseResult().matchedOptions().stream()
            .filter(option -> !option.longestName().equals(CHECK))
            .flatMap(option ->
                option.arity().max() == 0
                    ? Stream.of(option.longestName())
                    : option.originalStringValues().stream()
                        .flatMap(value -> Stream.of(option.shortestName(), value)));
    return Stream.of(Stream.of(NAME), options, Stream.of(requirement.toString()))
        .flatMap(words -> words)
        .map(ShellWords::quote)
        .collect(Collectors.joining(" "));
  }

  private Path place(Path requirement) {
    return output.orElseGet(() -> format.beside(requirement));
  }

  /// The file that is made of what was read.
  private Path target(RequirementsFile file) {
    Path target = place(file.path());
    String name = String.valueOf(target.getFileName());
    // Installers know such a file by its name alone.
    refuseIf(
        format == OutputFormat.PYLOCK && !OutputFormat.PYLOCK_NAME.matcher(name).matches(),
        "'" + name + "' is not the name of a pylock.toml",
        "name it pylock.toml or pylock.NAME.toml");
    Path absolute = target.toAbsolutePath().normalize();
    refuseIf(
        file.files().stream().anyMatch(f -> f.toAbsolutePath().normalize().equals(absolute)),
        target + " is one of the files to be read",
        "name another with -o");
    return target;
  }
}
