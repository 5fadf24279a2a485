package org.asaman.generate;

import static org.asaman.formats.problem.AsamanException.throwUsageIf;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.asaman.check.input.AvailableWheelInventory;
import org.asaman.formats.applock.DependencyFileReader;
import org.asaman.formats.applock.GroupAndExtraSelection;
import org.asaman.formats.applock.SkippedDependencyReport;
import org.asaman.formats.config.TrustedBuildersConfig;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.RequirementsFile;
import org.asaman.gate.facts.WheelMatchLevel;
import org.asaman.host.concurrent.Lazy;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.files.SettingsFiles;
import org.asaman.host.files.UnixFileOwnership;
import org.asaman.host.index.PackageIndexClient;
import org.asaman.host.python.PythonInterpreter;
import org.asaman.rebuild.service.TrustedBuilders;
import org.asaman.sync.describe.ListedPlan;
import org.asaman.sync.read.ProjectLayout;
import org.asaman.sync.render.GeneratedFile;
import org.asaman.sync.verifiedfile.OutputFormat;
import org.asaman.sync.verifiedfile.VerifiedComments;
import org.asaman.sync.verifiedfile.VerifiedFile;
import org.asaman.sync.verifiedfile.VerifiedFileCheck;
import org.asaman.sync.verifiedfile.VerifiedFileGenerator;

/// `asaman-generate`: writes or checks the verified file for wheels that are already built.
///
/// @param output the file to write, instead of the default `verified-*.txt`
/// @param wheels the folder of the wheels, if it is not that of the settings
/// @param skipped the packages to leave out
/// @param python the Python that markers are evaluated for
/// @param quorum how many trusted signatures each wheel needs
/// @param notesSkippedGroups false if the user has asked for fewer groups
public record VerifiedFileWriter(
    OutputFormat format,
    Optional<Path> output,
    Optional<Path> wheels,
    Set<ProjectName> skipped,
    Optional<String> python,
    Optional<Integer> quorum,
    TrustedBuilders.Connector builderConnector,
    boolean notesSkippedGroups,
    Map<String, String> variables,
    ProgressListener listener) {
  /// The path and the content of a verified file.
  public record Generated(Path path, VerifiedFile content) {}

  /// The requirements that apply to one Python.
  private record Selected(
      MarkerEnvironment environment, RequirementsFile file, SkippedDependencyReport omissions) {}

  /// Writes the verified file for a lock or requirements file.
  ///
  /// @param options applies `--group` and `--extra` to the groups and extras in the settings
  public Generated write(Path input, UnaryOperator<GroupAndExtraSelection> options)
      throws InterruptedException {
    HashSource source =
        source(input, format == OutputFormat.PYLOCK || wheels.isPresent() || quorum.isPresent());
    GroupAndExtraSelection selection =
        options.apply(source.savedSelection().orElse(GroupAndExtraSelection.BUILD_DEFAULTS));
    List<Selected> targets = select(source, selection);
    Path path = path(targets.getFirst().file());
    VerifiedFile content =
        join(generate(source, targets, source::wheels), source, targets, selection);
    String text = format.text(content, path);
    if (source instanceof SyncedHashes
        && PathCanonicalizer.resolveParent(path)
            .equals(PathCanonicalizer.resolveParent(OutputFormat.REQUIREMENTS.beside(input)))) {
      if (new VerifiedFileCheck(path, format, "asaman sync").matches(text)) {
        return new Generated(path, content); // A rewrite would lose the sync's comments.
      }
      listener.warn(
          path + " is being overwritten, and will no longer match your sync settings",
          Hint.command("to restore it, run", "asaman", "sync", input),
          Hint.of("to export only some packages, pass `-o` with another file name"));
    }
    OutputFormat.write(path, text);
    return new Generated(path, content);
  }

  /// Throws if the verified file for a lock or requirements file is out of date.
  ///
  /// @param withoutWheels true to check names and versions only, without reading any wheel
  /// @param command the command that regenerates the file, for the error message
  public Generated check(
      Path input,
      UnaryOperator<GroupAndExtraSelection> options,
      boolean withoutWheels,
      String command)
      throws InterruptedException {
    HashSource source = source(input, !withoutWheels);
    GroupAndExtraSelection selection =
        options.apply(
            source
                .savedSelection()
                .orElseGet(() ->
                    VerifiedComments.selection(output.orElseGet(() -> format.beside(input)))));
    List<Selected> targets = select(source, selection);
    Path path = path(targets.getFirst().file());
    VerifiedFileCheck file = new VerifiedFileCheck(path, format, command);
    UnixFileOwnership.requireTrusted(path, input);
    Function<MarkerEnvironment, AvailableWheelInventory> folders =
        withoutWheels && source instanceof FolderHashes
            ? environment -> environment.listedIn(file)
            : source::wheels;
    List<VerifiedFile> parts = generate(source, targets, folders);
    String _ =
        GeneratedFile.of(path, format, parts, files -> join(files, source, targets, selection))
            .requireSameMeaning(command, _ -> {});
    return new Generated(path, join(parts, source, targets, selection));
  }

  /// @param needsFiles whether the wheels of a synced project must be in their folder
  private HashSource source(Path input, boolean needsFiles) throws InterruptedException {
    ProjectLayout layout = ProjectLayout.of(input);
    return layout.isManaged()
        ? new SyncedHashes(
            ListedPlan.read(layout, wheels.orElseGet(layout::output), variables, host()),
            needsFiles,
            listener)
        : new FolderHashes(
            layout,
            wheels.orElseGet(() -> SettingsFiles.beside(input).forInput(input).output()),
            variables,
            host(),
            listener);
  }

  /// Returns this machine's Python lazily, as it must only be started to evaluate a marker.
  private Supplier<PythonInterpreter> host() {
    return new Lazy<>(
        () -> PythonInterpreter.probe(python.orElse(PythonInterpreter.DEFAULT_PROGRAM), variables));
  }

  private List<Selected> select(HashSource source, GroupAndExtraSelection selection) {
    List<Selected> targets = new ArrayList<>();
    for (MarkerEnvironment environment :
        python.isPresent() ? List.of(MarkerEnvironment.of(host())) : source.environments()) {
      List<Problem> problems = new ArrayList<>();
      DependencyFileReader.SelectionResult requirements =
          new DependencyFileReader(variables, environment.markers(), selection)
              .selectWithOmissions(source.input(), problems);
      AsamanException.throwIfAny(problems);
      (notesSkippedGroups ? requirements.omissions() : requirements.omissions().withoutGroups())
          .notesForBuild(source.input().file())
          .forEach(listener::note);
      targets.add(new Selected(environment, requirements.file(), requirements.omissions()));
    }
    return targets;
  }

  /// Returns the verified file of each target.
  private List<VerifiedFile> generate(
      HashSource source,
      List<Selected> targets,
      Function<MarkerEnvironment, AvailableWheelInventory> folders) {
    if (wheels.filter(Files::notExists).isPresent()) {
      throw AsamanException.badFile(
          wheels.get(),
          "the directory was not found",
          Hint.of("pass the directory that holds your wheels to `--wheels`"));
    }
    skipped.stream()
        .filter(name ->
            targets.stream()
                .flatMap(target -> target.file().lines().stream())
                .noneMatch(line -> line.target().name().filter(name::equals).isPresent()))
        .forEach(name ->
            listener.warn(
                "`--skip " + name + "` matches no requirement",
                Hint.of("check the spelling of the package name")));
    List<VerifiedFile> files = new ArrayList<>();
    for (Selected target : targets) {
      // The wheel of 2+cpu must not stand for the version 2 of another extra.
      AvailableWheelInventory folder =
          folders
              .apply(target.environment())
              .without(release ->
                  !release.equals(release.withoutLocal())
                      && target.omissions().isOmittedByGroupOrExtra(release));
      files.add(
          new VerifiedFileGenerator(folder, skipped, target.environment().markers(), listener)
              .generate(target.file(), path(target.file())));
      source.checkProvenance(
          files.getLast(),
          target.file(),
          target.environment(),
          quorum.map(count -> builders(target.file().path(), count)));
    }
    return files;
  }

  private static VerifiedFile join(
      List<VerifiedFile> files,
      HashSource source,
      List<Selected> targets,
      GroupAndExtraSelection selection) {
    return VerifiedFile.join(
            files, index -> targets.get(index).environment().markers().get(), selection)
        .beside(source.releasesBeside(selection));
  }

  private TrustedBuilders builders(Path input, int count) {
    TrustedBuildersConfig trust =
        SettingsFiles.beside(input)
            .trust()
            .orElseThrow(() ->
                AsamanException.usage(
                    "`--quorum` needs trusted builders, but none is configured", addBuilderHint()));
    throwUsageIf(
        count < 1 || count > trust.builders().size(),
        "`--quorum %s` cannot be met: you trust %s, and local builds do not count"
            .formatted(count, ProblemFormatter.pluralize(trust.builders().size(), "builder")),
        Hint.of("pass a number from 1 to " + trust.builders().size()),
        addBuilderHint());
    return builderConnector.connect(
        trust.withQuorum(count),
        new TrustedBuilders.Demands(WheelMatchLevel.MATCH),
        PackageIndexClient.withoutIndex(
            Path.of(python.orElse(PythonInterpreter.DEFAULT_PROGRAM)), variables),
        _ -> {},
        listener);
  }

  private static Hint addBuilderHint() {
    return Hint.snippet(
        "to trust the signed results of a builder, add its details to pyproject.toml",
        List.of(
            "[[tool.asaman.trust.builder]]",
            "name = \"example-lab\"",
            "key = \"PUBLIC-KEY\"",
            "evidence = \"https://evidence.example.org/\""));
  }

  private Path path(RequirementsFile input) {
    Path path = output.orElseGet(() -> format.beside(input.path()));
    String name = String.valueOf(path.getFileName());
    // Installers recognise a pylock.toml by its name alone.
    throwUsageIf(
        format == OutputFormat.PYLOCK && !OutputFormat.PYLOCK_NAME.matcher(name).matches(),
        "'" + name + "' is not a valid name for a pylock.toml file",
        Hint.of("name it pylock.toml or pylock.NAME.toml"));
    Path absolute = path.toAbsolutePath().normalize();
    throwUsageIf(
        input.files().stream().anyMatch(file -> file.toAbsolutePath().normalize().equals(absolute)),
        "refusing to overwrite the input file " + path,
        Hint.of("pass another output file to `-o`"));
    return path;
  }
}
