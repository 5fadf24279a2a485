package org.asaman.proof.input;

import static org.asaman.formats.problem.AsamanException.throwUsageIf;

import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.build.rebuild.PublishedWheelRebuilder;
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.engine.host.files.FolderArgumentExpander;
import org.asaman.engine.plan.InterpreterFilteredRequirements;
import org.asaman.engine.plan.buildrecord.ExpectedBuildInputsFinder;
import org.asaman.engine.plan.buildrecord.WheelWithBuildRecord;
import org.asaman.engine.plan.packagemanager.PackageManagerSettings;
import org.asaman.engine.service.WheelBuildService;
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.formats.applock.DependencyFileFinder;
import org.asaman.formats.applock.DependencyFileReader;
import org.asaman.formats.applock.GroupAndExtraSelection;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.config.PythonVersionName;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.project.ProjectDependencyFiles;
import org.asaman.formats.requirements.DependencyUrlOrPath;
import org.asaman.formats.requirements.PipOption;
import org.asaman.formats.requirements.PipedInputBuffer;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.formats.requirements.VersionSpecifierSet;
import org.asaman.formats.wheel.WheelName;
import org.asaman.proof.check.installed.VirtualEnvironment;
import org.asaman.proof.model.Artifact;
import org.asaman.proof.model.Coverage;
import org.asaman.proof.model.Dependency;
import org.asaman.proof.model.VerificationResult;
import org.asaman.proof.recipe.Recipe;

/// What the user asks to verify.
public final class VerifyTargets {
  /// Valid project names that more likely mean a missing file or folder.
  private static final Pattern LIKE_A_PATH =
      Pattern.compile(
          "(?i).*\\.(txt|in|lock|toml|json|gz|zip)|v?env|dist|wheels|wheelhouse|downloads|requirements");

  private static final Pattern WHEEL = Pattern.compile("(?s).*\\.whl");

  /// Locks and requirements files.
  public final List<Path> files = new ArrayList<>();

  /// Releases of an index.
  public final List<Dependency> dependencies = new ArrayList<>();

  /// Those of the releases that only other systems or Pythons install.
  public final Set<Release> behindMarkers = new HashSet<>();

  /// The projects that the installer builds from source, because of `no-binary`.
  public final Set<ProjectName> noBinary = new HashSet<>();

  /// Wheel files and recipes.
  public final List<Original> originals = new ArrayList<>();

  /// Wheels with their build records.
  public final List<WheelWithBuildRecord> recorded = new ArrayList<>();

  public final List<VirtualEnvironment> environments = new ArrayList<>();

  /// Results for what no index publishes.
  public final List<VerificationResult> unknown = new ArrayList<>();

  /// The user's own projects in virtual environments, and unchanged packages.
  public final List<Coverage.LeftOut> leftOut = new ArrayList<>();

  private final List<ProjectName> newest = new ArrayList<>();
  private final Map<VerificationResult, RequirementLine> direct = new HashMap<>();
  private final Map<Path, Map<String, List<RequirementLine>>> listed = new HashMap<>();
  private final Set<Path> read = new HashSet<>();
  private final List<Path> pipes = new ArrayList<>();
  private final List<Path> folders = new ArrayList<>();
  private Optional<Baseline> baseline = Optional.empty();
  private Optional<LockDiff> diff = Optional.empty();

  /// @param words the targets of a command line
  /// @param input is read for the target `-`
  public VerifyTargets(List<String> words, InputStream input) {
    words.stream().distinct().forEach(word -> add(word, input));
  }

  /// Whether any of it must be looked up in an index.
  public boolean hasPublished() {
    return !Stream.of(files, newest, dependencies, originals, environments).allMatch(List::isEmpty);
  }

  /// Limits the files' dependencies to what is new.
  public void since(Baseline earlier) {
    baseline = Optional.of(earlier);
  }

  /// Call it after [#resolve].
  public void leaveOutUnchanged(
      WheelBuildService.RebuildSession builds,
      GroupAndExtraSelection selection,
      DiskCacheStore store,
      ProgressListener listener) {
    diff =
        baseline.map(earlier ->
            new BaselineReader(earlier, builds.python(), selection, behindMarkers, listener)
                .compare(builds.inputs(), store));
    List<Dependency> unchanged =
        diff.stream().flatMap(one -> dependencies.stream().filter(one::isUnchanged)).toList();
    dependencies.removeAll(unchanged);
    if (unchanged.stream().anyMatch(one -> one.hashes().isEmpty())) {
      listener.note(
          "pins without hashes count as unchanged by their version; only a run on all pins sees a wheel that was uploaded later");
    }
    direct.forEach((result, line) -> {
      if (diff.filter(one -> one.isUnchanged(line)).isPresent()
          && unknown.removeIf(result::equals)) {
        leftOut.add(new Coverage.LeftOut(Coverage.Reason.UNCHANGED, result.artifact().subject()));
      }
    });
    unchanged.forEach(one ->
        leftOut.add(new Coverage.LeftOut(Coverage.Reason.UNCHANGED, one.release().displayName())));
  }

  /// Whether something that shares the settings, and that this run did not read, may install a
  /// package. Call it after [#resolve].
  ///
  /// @param settings a path beside them
  public Predicate<ProjectName> mayBeElsewhere(Path settings) {
    if (files.isEmpty() || !pipes.isEmpty()) {
      return _ -> true;
    }
    Path folder = settings.resolveSibling("");
    String unread =
        Stream.of(
                ProjectDependencyFiles.glob(folder, "*.{txt,in,lock}"),
                ProjectDependencyFiles.glob(folder, "pylock*.toml"),
                ProjectDependencyFiles.listRequirementsFolder(folder))
            .flatMap(List::stream)
            .filter(file -> !read.contains(file.toAbsolutePath().normalize()))
            .map(file ->
                ProjectDependencyFiles.readPrefix(file, 64 << 20)
                    .toLowerCase(Locale.ROOT)
                    .replaceAll("[-_.]+", "-"))
            .collect(Collectors.joining("\n"));
    return name ->
        Pattern.compile("(?<![\\w-])" + Pattern.quote(name.value()) + "(?![\\w-])")
            .matcher(unread)
            .find();
  }

  /// Whether one of the [#files] lists a release. Call it after [#resolve].
  public boolean lists(Path file, Artifact wheel) {
    return Objects.requireNonNull(listed.get(file))
        .getOrDefault(wheel.project(), List.of())
        .stream()
        .anyMatch(line ->
            Dependency.of(line)
                .flatMap(pin ->
                    wheel
                        .release()
                        .map(own ->
                            VersionSpecifierSet.pinnedTo(pin.release().version())
                                .contains(own.version())))
                .orElse(true));
  }

  public Optional<LockDiff> diff() {
    return diff;
  }

  private void add(String word, InputStream input) {
    Path path = Path.of(word);
    if (word.endsWith(Recipe.SUFFIX)) {
      originals.add(new Original.ByRecipe(path, Recipe.read(path)));
    } else if (VirtualEnvironment.isEnvironment(path)) {
      throwUsageIf(
          ExpectedBuildInputsFinder.isOutputFolder(path),
          path + " is both a folder of your wheels and a virtual environment",
          "see who put pyvenv.cfg or the wheels there, and remove them");
      environment(VirtualEnvironment.of(path));
    } else if (Files.isDirectory(path)) {
      folder(path);
    } else if (word.endsWith(".whl")) {
      wheel(path, true);
    } else if (PipedInputBuffer.isPipe(path)) {
      pipes.add(PipedInputBuffer.capture(path, input));
      files.add(pipes.getLast());
    } else if (Files.isRegularFile(path)) {
      files.add(ProjectDependencyFiles.resolveDependencyFile(path));
    } else {
      release(word);
    }
  }

  private void environment(VirtualEnvironment environment) {
    environments.add(environment);
    List<Release> others = new ArrayList<>(environment.releases());
    others.removeAll(environment.fromIndex());
    for (Release own : environment.ownReleases()) {
      others.remove(own);
      leftOut.add(new Coverage.LeftOut(Coverage.Reason.OWN_PROJECT, own.displayName()));
    }
    others.forEach(release ->
        unknown.add(
            VerificationResult.directReference(
                release.name(), Optional.of(release.version()), DependencyUrlOrPath.UNKNOWN)));
  }

  /// The lock or requirements files that a folder stands for. A folder of downloaded wheels often
  /// has a requirements file too, which does not make it a project.
  public static List<Path> filesOf(Path folder) {
    boolean here = folder.toAbsolutePath().normalize().equals(Path.of("").toAbsolutePath());
    // Whoever built the wheels must not bring the files that judge them.
    if (VirtualEnvironment.isEnvironment(folder)
        || (!here && ExpectedBuildInputsFinder.isOutputFolder(folder))) {
      return List.of();
    }
    List<Path> found = DependencyFileFinder.find(folder);
    if (!hasWheels(folder)) {
      return found;
    }
    boolean project =
        here
            || Files.exists(folder.resolve("pyproject.toml"))
            || found.stream().anyMatch(DependencyFileReader::isLock);
    return project && found.stream().noneMatch(DependencyFileReader::isWrittenByAsaman)
        ? found
        : List.of();
  }

  private static boolean hasWheels(Path folder) {
    return !ProjectDependencyFiles.glob(folder, "*.whl").isEmpty();
  }

  /// Adds the lock or requirements files of a project.
  public void addProject(Path folder) {
    List<Path> found = DependencyFileFinder.find(folder);
    if (found.isEmpty()) {
      ProjectDependencyFiles.glob(folder, "{pixi.lock,environment.yml}")
          .forEach(ProjectDependencyFiles::resolveDependencyFile);
    }
    throwUsageIf(
        found.isEmpty(),
        "this folder has no lock or requirements file",
        "name one, or a package as NAME==VERSION");
    folders.add(folder);
    files.addAll(found);
  }

  private void folder(Path folder) {
    if (!filesOf(folder).isEmpty()) {
      addProject(folder.toString().equals(".") ? Path.of("") : folder);
      if (!hasWheels(folder)) {
        return;
      }
    }
    folders.add(folder);
    for (Path file :
        FolderArgumentExpander.listMatching(
            folder, WHEEL, "holds no wheel, lock or requirements file")) {
      String name = String.valueOf(file.getFileName());
      if (WheelName.tryParse(name).isPresent()) {
        wheel(file, false);
      } else {
        unknown.add(
            VerificationResult.unknown(
                Artifact.named(name), "is not named like a wheel; rename or remove it"));
      }
    }
  }

  private void release(String word) {
    try {
      Requirement wanted = Requirement.parse(word);
      if (wanted.specifier().clauses().isEmpty()
          && wanted.url().isEmpty()
          && !LIKE_A_PATH.matcher(word).matches()) {
        newest.add(wanted.name());
      } else {
        dependencies.add(
            Dependency.of(
                Dependency.pinned(wanted)
                    .orElseThrow(() -> new IllegalArgumentException("it is not pinned"))));
      }
    } catch (IllegalArgumentException e) {
      throw new AsamanException(
          new Problem.Usage(
              "'" + word + "' is neither a file nor a release (" + e.getMessage() + ")",
              "write NAME==VERSION, or the path of a file or folder"),
          e);
    }
  }

  /// Adds a wheel on this machine.
  ///
  /// @param named whether the user named the wheel, and not its folder
  public void wheel(Path path, boolean named) {
    if (Files.notExists(Path.of(path + BuildRecord.SUFFIX))) {
      originals.add(Original.OnDisk.of(path));
      return;
    }
    WheelWithBuildRecord wheel = WheelWithBuildRecord.read(path).withExplicitlyNamed(named);
    if (recorded.stream()
        .anyMatch(other ->
            other.release().equals(wheel.release()) && python(other).equals(python(wheel)))) {
      throw AsamanException.badFile(path, "is of the same version as another", "verify it alone");
    }
    recorded.add(wheel);
  }

  /// Adds what the files list, and the newest release of each project that was named alone.
  public void resolve(WheelBuildService.RebuildSession builds, ProgressListener listener) {
    for (ProjectName name : newest) {
      Release release = NewestRelease.of(name, builds.index(), builds.python());
      listener.note("verifying " + release.displayName() + ", the newest release for this Python");
      dependencies.add(Dependency.of(release));
    }
    UnpublishedReleases unpublished =
        new UnpublishedReleases(builds.index(), builds.rebuilders().getFirst().store());
    originals.replaceAll(original ->
        original instanceof Original.OnDisk wheel
                && isReleaseFolder(wheel.path().resolveSibling(""))
            ? unpublished.withSource(wheel)
            : original);
    List<InterpreterFilteredRequirements> inputs = builds.inputs();
    inputs.stream()
        .filter(input -> pipes.contains(input.path()))
        .forEach(input -> InputCoverage.requireContent(List.of(input)));
    if (Stream.of(dependencies, originals, recorded, environments).allMatch(List::isEmpty)) {
      InputCoverage.requireContent(inputs);
    }
    findNoBinary(inputs, builds.rebuilders().getFirst());
    inputs.forEach(input -> addLines(input, input.lines()));
    dropRepeated();
    warnOfUnreadFiles(inputs, listener);
  }

  /// A wheel is left out only if no target leads to it.
  private void findNoBinary(
      List<InterpreterFilteredRequirements> inputs, PublishedWheelRebuilder builds) {
    Set<ProjectName> withWheels = new HashSet<>();
    dependencies.forEach(one -> withWheels.add(one.release().name()));
    for (InterpreterFilteredRequirements input : inputs) {
      List<ProjectName> names =
          input.file().lines().stream().flatMap(line -> line.target().name().stream()).toList();
      List<ProjectName> built =
          names.stream().filter(PackageManagerSettings.noBinary(input.file())).toList();
      boolean sure =
          !built.isEmpty()
              && (DependencyFileReader.isLock(input.path())
                  ? builds.uv().canParseProjectSettings(input.path())
                  : inputs.stream()
                      .filter(other -> !other.path().equals(input.path()))
                      .noneMatch(VerifyTargets::allowsWheels));
      names.forEach(name -> (sure && built.contains(name) ? noBinary : withWheels).add(name));
    }
    noBinary.removeAll(withWheels);
  }

  /// pip joins the options of all files that it gets, so one can undo the `--no-binary` of another.
  private static boolean allowsWheels(InterpreterFilteredRequirements input) {
    return input.file().optionLines().stream()
        .flatMap(line -> line.options().stream())
        .anyMatch(use -> use.option() == PipOption.ONLY_BINARY || use.value().contains(":none:"));
  }

  /// Adds the packages whose markers do not hold here.
  public void addOtherPlatforms(
      List<InterpreterFilteredRequirements> inputs, GroupAndExtraSelection selection) {
    Set<Release> here = dependencies.stream().map(Dependency::release).collect(Collectors.toSet());
    inputs.forEach(input -> addLines(input, OtherPlatforms.lines(input, selection)));
    dropRepeated();
    dependencies.stream()
        .map(Dependency::release)
        .filter(release -> !here.contains(release))
        .forEach(behindMarkers::add);
  }

  private void addLines(InterpreterFilteredRequirements input, List<RequirementLine> lines) {
    Map<String, List<RequirementLine>> byName =
        listed.computeIfAbsent(input.path(), _ -> new HashMap<>());
    for (RequirementLine line : lines) {
      line.target()
          .name()
          .ifPresent(
              name -> byName.computeIfAbsent(name.value(), _ -> new ArrayList<>()).add(line));
      Dependency.of(line)
          .ifPresentOrElse(
              dependencies::add,
              () -> {
                unknown.add(withoutRelease(line.target()).at(Optional.of(line.origin())));
                direct.put(unknown.getLast(), line);
              });
    }
  }

  private void dropRepeated() {
    Set<List<?>> seen = new HashSet<>();
    dependencies.removeIf(one -> !seen.add(one.permitted()));
  }

  private void warnOfUnreadFiles(
      List<InterpreterFilteredRequirements> inputs, ProgressListener listener) {
    inputs.stream()
        .flatMap(input -> input.file().files().stream())
        .forEach(file -> read.add(file.toAbsolutePath().normalize()));
    String unread =
        folders.stream()
            .flatMap(folder ->
                Stream.of(
                    DependencyFileFinder.find(folder),
                    DependencyFileFinder.findLowPriorityLock(folder).stream().toList(),
                    ProjectDependencyFiles.listRequirementsFolder(folder)))
            .flatMap(List::stream)
            .map(Path::normalize)
            .filter(file -> !read.contains(file.toAbsolutePath().normalize()))
            .distinct()
            .map(Path::toString)
            .collect(Collectors.joining(", "));
    if (!unread.isEmpty()) {
      listener.warn("files not verified: " + unread + "; name those that you install from");
    }
  }

  /// The result of an entry that is not one release of an index.
  private static VerificationResult withoutRelease(RequirementTarget target) {
    Artifact shown = Artifact.named(target.toString());
    return switch (target) {
      case RequirementTarget.Named named ->
          VerificationResult.unknown(
              shown, "is not pinned; write " + named.requirement().name() + "==VERSION");
      case RequirementTarget.Invalid odd ->
          VerificationResult.unknown(
              odd.name().map(name -> Artifact.of(name, odd.version())).orElse(shown),
              ProblemFormatter.oneLine(odd.problem()));
      case RequirementTarget.NonIndexDependency other ->
          VerificationResult.directReference(other.project(), other.version(), other.source());
      case RequirementTarget.Url _,
          RequirementTarget.ArchivePath _,
          RequirementTarget.Git _,
          RequirementTarget.WorkspaceProject _ ->
          target
              .name()
              .map(name ->
                  VerificationResult.directReference(
                      name,
                      Optional.empty(),
                      new DependencyUrlOrPath(
                          target instanceof RequirementTarget.Url url
                              ? url.uri().toString()
                              : target.toString())))
              .orElseGet(
                  () -> VerificationResult.unknown(shown, "names no project; write NAME @ URL"));
    };
  }

  /// Whether a folder holds the user's own release. In a folder of downloads, a source distribution
  /// must not vouch for the wheel beside it.
  public static boolean isReleaseFolder(Path folder) {
    return folder.toAbsolutePath().normalize().endsWith("dist");
  }

  /// Whether a wheel is compared with the source distribution beside it.
  public boolean isUnpublished(Artifact wheel) {
    return originals.stream()
        .anyMatch(original ->
            original instanceof Original.OnDisk file
                && file.sdist().isPresent()
                && file.name().fileName().equals(wheel.filename())
                && file.digest().hash().equals(wheel.sha256()));
  }

  /// All wheels that asaman built.
  public List<WheelWithBuildRecord> ownWheels(SyncedResults synced) {
    return Stream.concat(
            recorded.stream(),
            synced.wheels().stream()
                .flatMap(wheels -> wheels.built().stream())
                .map(own -> own.build().wheel()))
        .toList();
  }

  private static String python(WheelWithBuildRecord wheel) {
    return new PythonVersionName(
            wheel.record().inputs().python().version(), wheel.name().isFreeThreaded())
        .minor();
  }
}
