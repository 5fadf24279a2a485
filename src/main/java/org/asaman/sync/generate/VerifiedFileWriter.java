package org.asaman.sync.generate;

import static org.asaman.formats.problem.AsamanException.refuseIf;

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
import java.util.stream.Collectors;
import org.asaman.engine.event.Listener;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.index.Lazy;
import org.asaman.engine.index.PackageIndex;
import org.asaman.engine.lockfile.PackageChoice;
import org.asaman.engine.output.WheelFolder;
import org.asaman.engine.plan.InputFiles;
import org.asaman.engine.platform.PythonTarget;
import org.asaman.engine.python.Interpreter;
import org.asaman.engine.request.BuildRequest;
import org.asaman.engine.store.Owners;
import org.asaman.formats.config.TrustConfig;
import org.asaman.formats.otherlocks.InputReader;
import org.asaman.formats.otherlocks.Omissions;
import org.asaman.formats.otherlocks.Selection;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.Wording;
import org.asaman.formats.project.ProjectFiles;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.RequirementsFile;
import org.asaman.proof.evidence.Witnesses;
import org.asaman.proof.model.Result;
import org.asaman.sync.plan.SyncPlan;
import org.asaman.sync.read.ProjectLayout;
import org.asaman.sync.read.ProjectReader;
import org.asaman.sync.read.SavedOptions;
import org.asaman.sync.read.SyncRequest;
import org.asaman.sync.render.GeneratedFiles;
import org.asaman.sync.verified.OutputFormat;
import org.asaman.sync.verified.VerifiedFile;
import org.asaman.sync.verified.VerifiedFileCheck;
import org.asaman.sync.verified.VerifiedFileGenerator;
import org.asaman.sync.verified.VerifiedNotes;

/// `asaman-generate`: writes or checks the verified file for wheels that are already built.
///
/// @param output the file to write, instead of the default `verified-*.txt`
/// @param wheels the folder of the wheels, if it is not that of the settings
/// @param skipped the packages to leave out
/// @param python the Python that markers are evaluated for
/// @param quorum how many trusted signatures each wheel needs
public record VerifiedFileWriter(
    OutputFormat format,
    Optional<Path> output,
    Optional<Path> wheels,
    Set<ProjectName> skipped,
    Optional<String> python,
    Optional<Integer> quorum,
    Map<String, String> variables,
    Listener listener) {
  /// The path and the content of a verified file.
  public record Generated(Path path, VerifiedFile content) {}

  /// The requirements that apply to one Python.
  ///
  /// @param target its version and platform, if asaman's lock pins the interpreter
  private record Selected(
      RequirementsFile file,
      Supplier<Map<String, String>> markers,
      Optional<PythonTarget> target,
      Omissions omissions) {}

  /// Writes the verified file for a lock or requirements file.
  ///
  /// @param options applies `--group` and `--extra` to the groups and extras in the settings
  public Generated write(Path input, UnaryOperator<Selection> options) throws InterruptedException {
    Selection selection = options.apply(syncedSelection(input).orElse(Selection.TO_BUILD));
    Optional<SyncPlan> plan = plan(input);
    List<Selected> targets = read(input, selection);
    Path path = path(targets.getFirst().file());
    // A part takes its hashes from the verified file, which `verify wheels` proves.
    boolean fromVerified =
        isPart(input, selection)
            && format == OutputFormat.REQUIREMENTS
            && wheels.isEmpty()
            && quorum.isEmpty();
    VerifiedFile content =
        generate(
            targets,
            selection,
            path,
            fromVerified
                ? listed(
                    new VerifiedFileCheck(format.beside(input), format, "asaman sync"), targets)
                : ownWheels(input, plan));
    if (fromVerified && output.isEmpty()) {
      listener.warn(
          path
              + " no longer fits your settings; run asaman sync, and write a part to another file with -o");
    }
    if (syncedSelection(input).isPresent() && (!fromVerified || output.isEmpty())) {
      content = content.replacing(ProjectFiles.text(path));
    }
    OutputFormat.write(path, format.text(content, path));
    return new Generated(path, content);
  }

  /// Throws if the verified file for a lock or requirements file is out of date.
  ///
  /// @param withoutWheels true to check names and versions only, without reading any wheel
  /// @param command the command that regenerates the file, for the error message
  public Generated check(
      Path input, UnaryOperator<Selection> options, boolean withoutWheels, String command)
      throws InterruptedException {
    Selection selection =
        options.apply(
            syncedSelection(input)
                .orElseGet(
                    () -> VerifiedNotes.selection(output.orElseGet(() -> format.beside(input)))));
    Optional<SyncPlan> plan = plan(input);
    List<Selected> targets = read(input, selection);
    Path path = path(targets.getFirst().file());
    VerifiedFileCheck file = new VerifiedFileCheck(path, format, command);
    Owners.require(path, input);
    Function<Selected, WheelFolder> listed = listed(file, targets);
    VerifiedFile content =
        generate(targets, selection, path, withoutWheels ? listed : ownWheels(input, plan));
    Supplier<VerifiedFile> olderForm =
        () ->
            generate(
                targets,
                selection,
                path,
                withoutWheels ? listed : ownWheels(input, Optional.empty()));
    String _ = file.check(format.text(content, path), () -> format.text(olderForm.get(), path));
    return new Generated(path, content);
  }

  private static Function<Selected, WheelFolder> listed(
      VerifiedFileCheck file, List<Selected> targets) {
    return target ->
        file.listedWheels(
            marker -> targets.size() == 1 || marker.evaluate(target.markers().get(), Map.of()));
  }

  /// Returns which wheel belongs to which Python and platform. Empty for a project that has one
  /// Python and does not use `asaman sync`.
  private Optional<SyncPlan> plan(Path input) throws InterruptedException {
    Optional<PackageChoice.Stated> table = PackageChoice.of(input).stated();
    InputFiles.Lock lock = lock(input);
    if (table.isPresent() ? lock.content().get().isEmpty() : lock.hermetic().size() < 2) {
      return Optional.empty();
    }
    ProjectLayout layout = ProjectLayout.of(input);
    BuildRequest base =
        BuildRequest.of(input, wheels.orElseGet(layout::output)).with(PackageChoice.DEFAULT, true);
    return Optional.of(
        SyncPlan.of(
            ProjectReader.read(
                SavedOptions.of(layout, base, SyncRequest.Mode.VERIFY, variables, host()))));
  }

  private InputFiles.Lock lock(Path input) {
    return new InputFiles(variables, Selection.TO_BUILD).lockOf(input);
  }

  /// Returns this machine's Python lazily, as it must only be started to evaluate a marker.
  private Supplier<Interpreter> host() {
    return new Lazy<>(
        () -> Interpreter.probe(python.orElse(BuildRequest.DEFAULT_PYTHON), variables));
  }

  private List<Selected> read(Path input, Selection selection) {
    Supplier<Interpreter> host = host();
    InputFiles.Lock lock = lock(input);
    return python.isPresent() || lock.hermetic().isEmpty()
        ? List.of(read(input, selection, () -> host.get().markers(), Optional.empty()))
        : lock.content().get().orElseThrow().all().stream()
            .map(target ->
                read(
                    input,
                    selection,
                    new Lazy<>(() -> target.interpreter().markers(host)),
                    Optional.of(target.target())))
            .toList();
  }

  private Selected read(
      Path input,
      Selection selection,
      Supplier<Map<String, String>> markers,
      Optional<PythonTarget> target) {
    List<Problem> problems = new ArrayList<>();
    InputReader.Input requirements =
        new InputReader(variables, markers, selection).readWithOmissions(input, problems);
    AsamanException.throwIfAny(problems);
    requirements.omissions().notes(input).forEach(listener::note);
    return new Selected(requirements.file(), markers, target, requirements.omissions());
  }

  /// The dependency groups and extras that `asaman sync` uses for this lock or requirements file.
  private static Optional<Selection> syncedSelection(Path input) {
    return Optional.of(PackageChoice.of(input))
        .filter(PackageChoice::synced)
        .map(PackageChoice::selection);
  }

  private static boolean isPart(Path input, Selection selection) {
    return syncedSelection(input)
        .filter(stored -> !stored.equals(selection) && stored.includes(selection))
        .isPresent();
  }

  /// Returns a function that lists the folder's wheels for one Python and platform.
  private Function<Selected, WheelFolder> ownWheels(Path input, Optional<SyncPlan> plan) {
    if (wheels.filter(Files::notExists).isPresent()) {
      throw AsamanException.badFile(wheels.get(), "not found", "name the folder of your wheels");
    }
    // A package may be built from source on one platform, and `only-binary` on another.
    Set<String> published =
        plan.map(SyncPlan::wheels).orElse(List.of()).stream()
            .filter(planned -> !planned.line().wheelHashes().isEmpty())
            .flatMap(planned -> planned.published().stream())
            .map(DistributionFile::filename)
            .collect(Collectors.toSet());
    WheelFolder folder =
        WheelFolder.in(
            wheels.orElseGet(() -> Owners.settings(input).forInput(input).output()),
            input,
            VerifiedNotes.noted(List.of(OutputFormat.REQUIREMENTS.beside(input)))
                .or(file -> published.contains(String.valueOf(file.getFileName()))));
    return selected ->
        plan.isEmpty() || selected.target().isEmpty()
            ? folder
            : folder.only((release, wheel) ->
                GeneratedFiles.isForTarget(
                    plan.get(), selected.target().get(), release, wheel.hash()));
  }

  private VerifiedFile generate(
      List<Selected> targets,
      Selection selection,
      Path path,
      Function<Selected, WheelFolder> folders) {
    skipped.stream()
        .filter(name ->
            targets.stream()
                .flatMap(target -> target.file().lines().stream())
                .noneMatch(line -> line.target().name().filter(name::equals).isPresent()))
        .forEach(name -> listener.warn("--skip " + name + ": no line has this project"));
    List<VerifiedFile> files = new ArrayList<>();
    for (Selected target : targets) {
      // The wheel of 2+cpu must not stand for the version 2 of another extra.
      WheelFolder folder =
          folders
              .apply(target)
              .without(release ->
                  !release.equals(release.withoutLocal()) && target.omissions().has(release));
      files.add(
          new VerifiedFileGenerator(folder, skipped, target.markers(), listener)
              .generate(target.file(), path));
      new WheelProvenanceCheck(target.file(), variables, target.markers(), listener)
          .require(files.getLast(), quorum.map(count -> builders(target.file().path(), count)));
    }
    VerifiedFile joined =
        VerifiedFile.join(files, index -> targets.get(index).markers().get(), selection);
    Path input = targets.getFirst().file().path();
    return isPart(input, selection)
        ? joined.beside(
            lock(input).content().get().stream()
                .flatMap(pins -> pins.all().stream())
                .flatMap(target -> target.releases().stream())
                .toList())
        : joined;
  }

  private Witnesses builders(Path input, int count) {
    TrustConfig trust =
        Owners.settings(input)
            .trust()
            .orElseThrow(() ->
                AsamanException.usage(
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
        PackageIndex.withoutIndex(Path.of(python.orElse(BuildRequest.DEFAULT_PYTHON)), variables),
        _ -> {},
        listener);
  }

  private Path path(RequirementsFile input) {
    Path path = output.orElseGet(() -> format.beside(input.path()));
    String name = String.valueOf(path.getFileName());
    // Installers recognise a pylock.toml by its name alone.
    refuseIf(
        format == OutputFormat.PYLOCK && !OutputFormat.PYLOCK_NAME.matcher(name).matches(),
        "'" + name + "' is not the name of a pylock.toml",
        "name it pylock.toml or pylock.NAME.toml");
    Path absolute = path.toAbsolutePath().normalize();
    refuseIf(
        input.files().stream().anyMatch(file -> file.toAbsolutePath().normalize().equals(absolute)),
        path + " is one of the files to be read",
        "name another with -o");
    return path;
  }
}
