package org.asaman.engine.plan;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.asaman.engine.lock.bundle.OfflineBundle;
import org.asaman.engine.host.concurrent.Lazy;
import org.asaman.engine.host.concurrent.OnceMap;
import org.asaman.engine.plan.packagemanager.InstallerConfig;
import org.asaman.engine.plan.packagemanager.InstallerConfigReader;
import org.asaman.engine.lock.file.BuildLock;
import org.asaman.engine.lock.file.BuildLockFile;
import org.asaman.engine.lock.file.LockHeader;
import org.asaman.engine.lock.file.MultiTargetLock;
import org.asaman.engine.lock.file.PackageSelection;
import org.asaman.engine.toolchain.python.Interpreter;
import org.asaman.engine.service.request.BuildRequest;
import org.asaman.engine.host.files.FileOwnership;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.engine.toolchain.conda.ToolchainSpec;
import org.asaman.formats.config.Config;
import org.asaman.formats.applock.DependencyFileReader;
import org.asaman.formats.applock.DependencySelection;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.PinFile;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementsFile;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.formats.snapshot.FileSnapshot;

/// The requirements files, locks and settings of one run. Each is parsed once, however many plans
/// use it.
public final class InputFileCache {
  private final OnceMap<Path, DependencyFileReader.ParsedFile> parsed = new OnceMap<>();
  private final OnceMap<Path, Config> settings = new OnceMap<>();
  private final OnceMap<Path, BuildLock> bundles = new OnceMap<>();
  private final Map<Path, Lock> locks = new ConcurrentHashMap<>();
  private final Map<String, String> environment;
  private final DependencySelection selection;

  public InputFileCache(Map<String, String> environment, DependencySelection selection) {
    this.environment = environment;
    this.selection = selection;
  }

  /// A lock of asaman, which may be missing or damaged.
  ///
  /// @param toRenew its content or, after a merge, what still holds of it
  public record Lock(
      PinFile file,
      Supplier<LockHeader> summary,
      Supplier<Optional<MultiTargetLock>> content,
      Supplier<Optional<MultiTargetLock>> toRenew) {
    /// Its toolchains, if it is hermetic.
    public List<ToolchainSpec> hermetic() {
      return summary.get().hermeticSpecs();
    }

    /// A lock that is replaced need not be sound.
    public Optional<MultiTargetLock> readable() {
      return ExceptionTranslator.find(toRenew);
    }

    Optional<BuildLock> of(Interpreter python) {
      return content.get().map(lock -> lock.bestMatch(python.target()));
    }
  }

  public Lock lockOf(Path requirements) {
    return lock(
        new PinFile(BuildLockFile.pathFor(requirements), PinFile.Kind.REQUIREMENTS_LOCK), requirements);
  }

  Lock lockOfProject(Path folder) {
    return lock(new PinFile(BuildLockFile.pathForProject(folder), PinFile.Kind.PROJECT_LOCK), folder);
  }

  private Lock lock(PinFile pins, Path input) {
    return locks.computeIfAbsent(
        pins.path(),
        file -> {
          Lazy<Optional<MultiTargetLock>> content = new Lazy<>(() -> BuildLockFile.read(file, input));
          return new Lock(
              pins,
              new Lazy<>(() -> BuildLockFile.readHeader(file, content)),
              content,
              new Lazy<>(
                  () -> ExceptionTranslator.get(content).orElseGet(() -> BuildLockFile.readForUpdate(file, input))));
        });
  }

  /// Writes a lock, which later plans then read.
  ///
  /// @return whether the file changed
  public boolean write(MultiTargetLock lock, PackageSelection choice, Path file) {
    locks.remove(file);
    return BuildLockFile.write(lock, choice, file);
  }

  public List<Lock> locks(BuildRequest request) {
    return Stream.concat(
            request.requirements().stream().map(this::lockOf),
            request.projects().stream().map(this::lockOfProject))
        .toList();
  }

  /// The lock of the request's bundle, whose files go into the store.
  Optional<BuildLock> bundled(BuildRequest request, CacheStore store) {
    return request.bundle().map(file -> bundles.get(file, () -> OfflineBundle.importIntoCache(file, store)));
  }

  /// Throws with what is wrong for every Python, before one is downloaded.
  void requireSound(BuildRequest request) {
    List<Problem> problems = new ArrayList<>();
    for (Path path : request.requirements()) {
      problems.addAll(parsed(path).problems());
      parsed(path)
          .requirements()
          .ifPresent(file ->
              problems.addAll(
                  unbuildable(
                      path,
                      file.lines().stream()
                          .filter(line ->
                              line.target().marker().isEmpty()
                                  && !(line.target() instanceof RequirementTarget.OwnProject))
                          .toList(),
                      !request.noHash() || file.options().requireHashes())));
    }
    AsamanException.throwIfAny(problems);
  }

  public DependencyFileReader.ParsedFile parsed(Path file) {
    return parsed.get(file, () -> new DependencyFileReader(environment, Map::of, selection).parse(file));
  }

  /// Reads a file as part of the project at `root`, with these settings. Call it before the file is
  /// used. If its relative paths lead nowhere from the root, they begin at the current folder, as
  /// with pip.
  public void open(Path file, Path root, Config config) {
    Config _ = settings.get(file, () -> config);
    DependencyFileReader reader = new DependencyFileReader(environment, Map::of, selection);
    DependencyFileReader.ParsedFile _ =
        parsed.get(
            file,
            () -> {
              DependencyFileReader.ParsedFile read = reader.parse(file, root);
              boolean sound =
                  read.lock().isPresent()
                      || (read.problems().isEmpty()
                          && read.allEntries().stream()
                              .noneMatch(line ->
                                  line.target() instanceof RequirementTarget.ArchivePath archive
                                      && Files.notExists(archive.path())));
              return sound ? read : reader.parse(file);
            });
  }

  Config settings(Path file) {
    return settings.get(file, () -> FileOwnership.readConfigBeside(file));
  }

  /// Selects the lines for an interpreter. They need hashes only if the file itself requires them.
  public RequirementsInput selectAllowingUnhashed(Path path, Map<String, String> markers) {
    return select(path, /* noHash= */ true, markers);
  }

  public RequirementsInput select(Path path, boolean noHash, Map<String, String> markers) {
    return select(List.of(path), noHash, markers).getFirst();
  }

  /// What applies to an interpreter. Throws with everything that is wrong in all the files.
  public List<RequirementsInput> select(
      List<Path> paths, boolean noHash, Map<String, String> markers) {
    DependencyFileReader reader = new DependencyFileReader(environment, () -> markers, selection);
    List<Problem> problems = new ArrayList<>();
    List<RequirementsInput> inputs = new ArrayList<>();
    for (Path path : paths) {
      try {
        DependencyFileReader.SelectionResult input = reader.selectWithOmissions(parsed(path), problems);
        RequirementsFile file = input.file();
        List<RequirementLine> lines =
            file.applying(markers).stream()
                .filter(line -> !(line.target() instanceof RequirementTarget.OwnProject))
                .toList();
        if (!selection.forInstall()) {
          problems.addAll(unbuildable(path, lines, !noHash || file.options().requireHashes()));
        }
        // The build reads these archives later, on other threads.
        lines.forEach(line -> {
          if (line.target() instanceof RequirementTarget.ArchivePath archive) {
            FileSnapshot.track(archive.path());
          }
        });
        Config config = settings(path);
        InstallerConfig installer =
            selection.forInstall()
                ? InstallerConfig.NONE
                : new InstallerConfigReader(path, lines, environment, markers)
                    .read(config, file.optionLines(), input.nonIndexPackages());
        inputs.add(new RequirementsInput(path, file, lines, config, input.omissions(), installer));
      } catch (AsamanException e) {
        problems.add(e.problem());
      }
    }
    AsamanException.throwIfAny(problems);
    return inputs.stream().map(input -> input.withSourcesOf(inputs)).toList();
  }

  private List<Problem> unbuildable(
      Path path, List<RequirementLine> lines, boolean hashesRequired) {
    List<Problem> problems = new ArrayList<>();
    boolean lock = parsed(path).lock().isPresent();
    long bare = lines.stream().filter(RequirementLine::lacksHash).count();
    boolean all = hashesRequired && bare > (lock ? 0 : 3);
    if (all) {
      String name = path.toString().replaceFirst("\\.(in|txt)$", "");
      String from = Files.exists(Path.of(name + ".in")) ? name + ".in" : path.toString();
      problems.add(
          new Problem.BadFile(
              path.toString(),
              bare
                  + (bare == 1 ? " line has" : " lines have")
                  + " no hash ("
                  + ProblemFormatter.some(
                      lines.stream()
                          .filter(RequirementLine::lacksHash)
                          .map(line -> line.target().toString())
                          .toList(),
                      3)
                  + ")",
              (lock
                      ? "lock from an index that states hashes"
                      : "run uv pip compile --universal --generate-hashes %s -o %s.txt"
                          .formatted(from, name))
                  + ", or pass --no-hash to trust the index"));
    }
    lines.forEach(line -> line.unbuildable(hashesRequired && !all).ifPresent(problems::add));
    // Groups, extras and members that exclude each other may need different versions.
    if (!lock || !(selection.hasAllGroupsOrExtras() || parsed(path).hasConflicts())) {
      problems.addAll(twice(lines));
    } else {
      problems.addAll(fromTwoIndexes(lines));
    }
    return problems;
  }

  /// One version with different files, whose wheels would have one name.
  private static List<Problem> fromTwoIndexes(List<RequirementLine> lines) {
    Map<String, RequirementLine> first = new HashMap<>();
    List<Problem> problems = new ArrayList<>();
    for (RequirementLine line : lines) {
      RequirementLine other = first.putIfAbsent(line.target().toString(), line);
      if (other != null
          && !other.index().equals(line.index())
          && !other.hashes().equals(line.hashes())) {
        problems.add(
            line.origin()
                .problem(
                    line.target()
                        + " also comes from another index, with other files, and both wheels would have one name",
                    "take it from one index, or sync only one of those extras or groups"));
      }
    }
    return problems;
  }

  /// Two versions of one project, which pip refuses too.
  private static List<Problem> twice(List<RequirementLine> lines) {
    Map<ProjectName, RequirementLine> first = new HashMap<>();
    List<Problem> problems = new ArrayList<>();
    for (RequirementLine line : lines) {
      if (line.target() instanceof RequirementTarget.Named(Requirement named)) {
        RequirementLine other = first.putIfAbsent(named.name(), line);
        if (other != null
            && other.target() instanceof RequirementTarget.Named(Requirement before)
            && before.specifier().pin().isPresent()
            && named
                .specifier()
                .pin()
                .filter(pin -> !before.specifier().contains(pin))
                .isPresent()) {
          problems.add(
              new Problem.BadPlace(
                  line.origin().file(),
                  line.origin().line(),
                  0,
                  named + " contradicts " + before + " in line " + other.origin().line(),
                  "keep one of them"));
        }
      }
    }
    return problems;
  }
}
