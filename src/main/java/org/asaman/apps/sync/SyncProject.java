package org.asaman.apps.sync;

import static org.asaman.formats.problem.AsamanException.refuseIf;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.apps.generate.OutputFormat;
import org.asaman.apps.generate.VerifiedNotes;
import org.asaman.engine.lockfile.LockFile;
import org.asaman.engine.lockfile.PackageChoice;
import org.asaman.engine.plan.InputFiles;
import org.asaman.engine.python.Interpreter;
import org.asaman.engine.request.BuildRequest;
import org.asaman.engine.request.LockChoice;
import org.asaman.engine.store.Owners;
import org.asaman.formats.config.Config;
import org.asaman.formats.config.SyncTable;
import org.asaman.formats.otherlocks.InputReader;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.Wording;
import org.asaman.formats.project.InlineScript;
import org.asaman.formats.project.LocalProjects;
import org.asaman.formats.project.ProjectFiles;
import org.asaman.formats.project.ProjectRoot;
import org.asaman.formats.project.RealPath;

/// One lock or requirements file, with the project around it.
///
/// @param settings those that count for this file
/// @param ofRoot the settings file that has its table, or would get it
public record SyncProject(Path input, Config settings, Config ofRoot, Basis basis) {

  /// Where its choices stand.
  public enum Basis {
    SETTINGS,
    /// An earlier version of asaman synced it, and recorded them only in its lock.
    LOCK,
    /// Its lock was made from a table that is gone.
    LOST,
    /// It was never synced. The first sync takes over the choices of `asaman lock`.
    NEW
  }

  public static SyncProject of(Path input) {
    return of(input, Owners.settingsIn(ProjectRoot.settingsFolder(input)));
  }

  static SyncProject of(Path input, Config ofRoot) {
    Basis basis =
        ofRoot.tableOf(input).isPresent()
            ? Basis.SETTINGS
            : switch (LockFile.choice(LockFile.of(input)).author()) {
              case SYNC -> Basis.LOST;
              case EARLIER_SYNC -> Basis.LOCK;
              // Such a sync left a lock of `asaman lock` as it was.
              case LOCK ->
                  Files.exists(LockFile.of(input))
                          && !VerifiedNotes.inputs(
                                  ProjectFiles.start(
                                      OutputFormat.REQUIREMENTS.beside(input), 1 << 20))
                              .isEmpty()
                      ? Basis.LOCK
                      : Basis.NEW;
            };
    boolean beside =
        (basis == Basis.LOCK && ofRoot.sync().isEmpty()) || InlineScript.ofLock(input).isPresent();
    return new SyncProject(
        input,
        (beside ? Owners.settings(input) : ofRoot.orNewFile()).forInput(input),
        ofRoot,
        basis);
  }

  /// The files of a folder that have a table or, if none has, a lock of asaman.
  static List<SyncProject> in(Path folder, Config settings) {
    List<SyncProject> all = withTables(folder, settings);
    return all.isEmpty()
        ? LockFile.lockedIn(folder).stream().distinct().map(SyncProject::of).toList()
        : all;
  }

  static List<SyncProject> withTables(Path folder, Config settings) {
    List<SyncProject> all = new ArrayList<>();
    for (Config config : withNested(folder, settings)) {
      config.sync().stream()
          .map(SyncTable::input)
          .filter(Files::isRegularFile)
          .forEach(input -> all.add(of(input, config)));
    }
    return all;
  }

  /// The folder `requirements` may have settings of its own.
  static List<Config> withNested(Path folder, Config settings) {
    Path nested = folder.resolve("requirements");
    return ProjectRoot.hasSettings(nested)
        ? List.of(settings, Owners.settingsIn(nested))
        : List.of(settings);
  }

  /// The file that `asaman sync` takes in a folder or below it.
  public static SyncProject find(Path start) {
    List<Path> folders = ProjectRoot.upwards(start);
    // As in uv, the search ends at the first project, unless that is a member of a workspace.
    Path nearest =
        folders.stream().filter(ProjectRoot::hasSettings).findFirst().orElse(folders.getLast());
    for (Path folder : folders) {
      // In a synced project, docs/requirements.txt makes no project of its own.
      if (start.toString().isEmpty()
          && folders.indexOf(folder) < folders.indexOf(nearest)
          && !Owners.settingsIn(nearest).sync().isEmpty()
          && LockFile.lockedIn(folder).isEmpty()
          && ProjectFiles.of(folder).stream().noneMatch(InputReader::isLock)) {
        continue;
      }
      boolean beyond = folders.indexOf(folder) > folders.indexOf(nearest);
      if (beyond
          && !new LocalProjects(folder, folder.resolve("uv.lock"))
              .isInWorkspace(RealPath.of(nearest))) {
        continue;
      }
      Config settings = Owners.settingsIn(folder);
      List<SyncProject> known = in(folder, settings);
      if (known.size() == 1) {
        return known.getFirst();
      }
      List<Path> usual = usualFiles(folder);
      List<Path> tables =
          known.stream()
              .filter(one -> one.basis == Basis.SETTINGS)
              .map(SyncProject::input)
              .toList();
      List<Path> files =
          tables.isEmpty() || (usual.size() == 1 && tables.containsAll(usual)) ? usual : tables;
      refuseIf(
          files.size() > 1,
          "this folder has several requirements files",
          "name one of " + Wording.some(files.stream().map(Path::toString).toList(), 5));
      if (!files.isEmpty()) {
        Owners.require(files.getFirst(), start);
        return of(files.getFirst());
      }
    }
    throw new AsamanException(
        new Problem.Usage(
            "this folder has no lock or requirements file",
            "run this where yours is, or make one, as with uv lock"));
  }

  /// A tool's lock comes before an export of it that has no hashes.
  private static List<Path> usualFiles(Path folder) {
    List<Path> files = ProjectFiles.of(folder);
    boolean bare =
        files.stream()
            .noneMatch(file ->
                InputReader.isLock(file) || ProjectFiles.start(file, 1 << 20).contains("--hash"));
    return bare ? ProjectFiles.otherLock(folder).map(List::of).orElse(files) : files;
  }

  /// The one file of the current folder that has a table, for the commands that share sync's lock.
  public static Optional<Path> onlyInput() {
    List<Path> inputs =
        Owners.settingsIn(Path.of("")).sync().stream()
            .map(SyncTable::input)
            .filter(Files::isRegularFile)
            .toList();
    return inputs.size() == 1 ? Optional.of(inputs.getFirst()) : Optional.empty();
  }

  /// An existing project keeps an environment beside its file.
  Path root() {
    Path beside = ProjectFiles.folderOf(input);
    return basis == Basis.LOCK || Files.isDirectory(beside.resolve(".venv"))
        ? beside
        : ProjectRoot.of(input);
  }

  /// Where the wheels lie unless an option says otherwise. Earlier versions kept them in the
  /// current folder.
  public Path output() {
    Path atRoot = (basis == Basis.LOCK ? root() : ProjectRoot.of(input)).resolve("wheels");
    Path here = Path.of("wheels");
    boolean earlier =
        basis == Basis.LOCK
            && Files.notExists(atRoot)
            && (Files.exists(here) || !input.startsWith(".."));
    return settings.option("--output").map(Path::of).orElse(earlier ? here : atRoot).normalize();
  }

  /// The choice before any option changes it.
  public PackageChoice stored() {
    return switch (basis) {
      case SETTINGS -> PackageChoice.of(ofRoot.tableOf(input).orElseThrow(), settings);
      case LOST -> PackageChoice.DEFAULT;
      case LOCK, NEW -> {
        PackageChoice recorded = LockFile.choice(lockFile());
        // The first versions of `asaman lock` recorded no options.
        InputFiles files = new InputFiles(Map.of(), recorded.selection());
        yield recorded.synced()
            ? recorded
            : files
                .lockOf(input)
                .readable()
                .filter(lock -> lock.all().stream().anyMatch(one -> !one.published().isEmpty()))
                .map(lock -> recorded.withPublishedOf(lock.all(), files.parsed(input).all()))
                .orElse(recorded);
      }
    };
  }

  Path lockFile() {
    return LockFile.of(input);
  }

  Path verifiedFile() {
    return OutputFormat.REQUIREMENTS.beside(input);
  }

  /// Refuses a file such as `uv.lock.txt`, which would get the generated files of `uv.lock`.
  void requireOwnFiles() {
    Stream.concat(
            ofRoot.sync().stream().map(SyncTable::input),
            LockFile.lockedIn(input.resolveSibling("")).stream())
        .filter(other ->
            Files.exists(other) && !RealPath.ofEntry(other).equals(RealPath.ofEntry(input)))
        .filter(other ->
            RealPath.ofEntry(LockFile.of(other)).equals(RealPath.ofEntry(lockFile()))
                || RealPath.ofEntry(OutputFormat.REQUIREMENTS.beside(other))
                    .equals(RealPath.ofEntry(verifiedFile())))
        .findFirst()
        .ifPresent(other -> {
          throw AsamanException.badFile(
              input, "would share its generated files with " + other, "rename one of them");
        });
  }

  /// Throws if a file has a table, and a lock that contradicts it. That is the check of `asaman
  /// build --locked`.
  public static void requireUsableLock(Path input, Map<String, String> environment) {
    PackageChoice choice = PackageChoice.of(input);
    InputFiles files = new InputFiles(environment, choice.selection());
    InputFiles.Lock lock = files.lockOf(input);
    if (choice.stated().isPresent() && lock.content().get().isPresent()) {
      SyncProject project = of(input);
      files.open(input, project.root(), project.settings);
      SyncRequest request =
          new SyncRequest(
              project,
              BuildRequest.of(input, project.output()).with(choice, true),
              LockChoice.USUAL,
              SyncRequest.Mode.LOCKED,
              Optional.empty(),
              List.of());
      new SyncTargets(
              files,
              lock.content().get().orElseThrow().first()::interpreter,
              () -> Interpreter.probe(BuildRequest.DEFAULT_PYTHON, environment))
          .of(request.with(choice.stated().get().kind()))
          .forEach(target -> target.status().orElseThrow().requireUsable(lock.file()));
    }
  }
}
