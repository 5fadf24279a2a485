package org.asaman.engine.plan.buildrecord;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.engine.host.concurrent.Lazy;
import org.asaman.engine.plan.packagemanager.InstallerConfig;
import org.asaman.engine.plan.packagemanager.InstallerConfigReader;
import org.asaman.engine.lock.file.BuildLock;
import org.asaman.engine.lock.file.BuildLockFile;
import org.asaman.engine.lock.file.MultiTargetLock;
import org.asaman.engine.plan.InputFileCache;
import org.asaman.engine.plan.ProjectPythonFinder;
import org.asaman.engine.plan.RequirementsInput;
import org.asaman.engine.plan.VerificationInterpreters;
import org.asaman.engine.toolchain.python.Interpreter;
import org.asaman.engine.service.request.BuildRequest;
import org.asaman.engine.host.files.FileOwnership;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.config.Config;
import org.asaman.formats.applock.DependencyFileFinder;
import org.asaman.formats.applock.DependencyFileReader;
import org.asaman.formats.applock.DependencySelection;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.project.ProjectFiles;
import org.asaman.formats.project.RealPath;
import org.asaman.formats.wheel.WheelName;

/// The files that say what the user's own wheels are built from: those that the command names, or
/// else those of the project that it runs in. Files that came with the wheels have no say.
public final class UserLockFinder {
  private final BuildRequest request;

  private final List<Interpreter> pythons;
  private final List<Source> sources = new ArrayList<>();
  private final Lazy<InstallerConfig> settings;

  /// A lock or requirements file, with asaman's lock for one Python.
  private record Source(RequirementsInput input, Optional<BuildLock> lock) {
    ExpectedBuildInputs of(WheelName wheel) {
      return ExpectedBuildInputs.of(wheel, input.path(), input.lines(), lock, input.installer());
    }
  }

  /// Reads the files. `pythons` are those that a verification may run, the default first.
  public UserLockFinder(
      BuildRequest request, List<Interpreter> pythons, Map<String, String> environment) {
    this.request = request;
    this.pythons = pythons;

    this.settings =
        new Lazy<>(() ->
            InstallerConfigReader.readForProject(Path.of(""), environment, pythons.getFirst().markers()));
    for (Path file :
        request.requirements().isEmpty() ? filesIn(project()) : request.requirements()) {
      List<BuildLock> targets = BuildLockFile.read(file).map(MultiTargetLock::locks).orElse(List.of());
      for (BuildLock lock : targets) {
        sources.add(
            new Source(
                read(file, lock.interpreter().markers(pythons::getFirst), environment),
                Optional.of(lock)));
      }
      if (targets.isEmpty()) {
        sources.add(
            new Source(
                read(file, VerificationInterpreters.fitting(List.of(file), pythons).markers(), environment),
                Optional.empty()));
      }
    }
  }

  /// The current folder, or the nearest one above it in its repository that has a lock.
  private static Path project() {
    return ProjectPythonFinder.projectFolders(Path.of("pyproject.toml")).stream()
        .map(Path.of("").toAbsolutePath()::relativize)
        .filter(folder -> !filesIn(folder).isEmpty())
        .findFirst()
        .orElse(Path.of(""));
  }

  /// Whether `asaman build` wrote into a folder, or would if it ran in this project.
  public static boolean isOutput(Path folder) {
    Path project = project();
    Optional<String> named = FileOwnership.readConfigBeside(project.resolve("pyproject.toml")).option("--output");
    return hasRecords(folder)
        || RealPath.of(folder)
            .equals(RealPath.of(named.map(Path::of).orElse(project.resolve(Config.NONE.output()))));
  }

  /// The same, unless it may hold downloads: nothing shows that the project builds its wheels.
  public static boolean holdsOwnWheels(Path folder) {
    return hasRecords(folder) || (!BuildLockFile.findLockedInputs(project()).isEmpty() && isOutput(folder));
  }

  public static boolean hasRecords(Path folder) {
    return !ProjectFiles.glob(folder, "*.whl" + BuildRecord.SUFFIX).isEmpty();
  }

  private static List<Path> filesIn(Path folder) {
    return Stream.of(DependencyFileFinder.find(folder), BuildLockFile.findLockedInputs(folder))
        .flatMap(List::stream)
        .distinct()
        .filter(file -> !DependencyFileReader.isGenerated(file))
        .toList();
  }

  /// Reads all groups and extras. If one of them cannot be built, the user's selection counts.
  private RequirementsInput read(
      Path file, Map<String, String> markers, Map<String, String> environment) {
    InputFileCache all =
        new InputFileCache(environment, DependencySelection.BUILD_DEFAULTS.withAllGroups().withAllExtras());
    InputFileCache selected = new InputFileCache(environment, request.packages().selection());
    return ExceptionTranslator.get(() -> all.selectAllowingUnhashed(file, markers))
        .orElseGet(() -> selected.selectAllowingUnhashed(file, markers));
  }

  public boolean isEmpty() {
    return sources.isEmpty();
  }

  /// What the files say of a wheel.
  public ExpectedBuildInputs expected(WheelName wheel, Optional<BuildRecord> record) {
    return sources.stream()
        .map(source -> source.of(wheel))
        .filter(one -> one.line().isPresent())
        .min(ExpectedBuildInputs.bestFor(record))
        .orElseGet(() -> ExpectedBuildInputs.in(Path.of(""), wheel, record, settings.get()));
  }

  /// How a wheel is rebuilt.
  public RecordedWheelRebuild build(WheelWithBuildRecord wheel) {
    ExpectedBuildInputs expected = expected(wheel.name(), Optional.of(wheel.record()));
    return RecordedWheelRebuild.of(
        wheel,
        expected,
        request.withRequirementsAndSettings(List.of(), wheel.settings(request.settings(), expected)),
        pythons,
        sources.stream()
            .map(Source::input)
            .filter(input -> expected.line().isEmpty() || input.path().equals(expected.file()))
            .toList());
  }
}
