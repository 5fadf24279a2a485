package org.asaman.sync.read;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.build.lock.file.MultiTargetBuildLock;
import org.asaman.build.plan.BuildPlanner;
import org.asaman.build.plan.ParsedProjectFileCache;
import org.asaman.check.input.venv.VirtualEnvironment;
import org.asaman.formats.applock.GroupAndExtraSelection;
import org.asaman.formats.config.OnlyBinaryOptionValue;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.config.PythonVersionName;
import org.asaman.formats.config.SyncCommandConfig;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.snapshot.FileAccessTracker;
import org.asaman.host.pins.BuildLockOptions;
import org.asaman.host.pins.HermeticBuildRules;
import org.asaman.host.pins.ToolchainSpec;
import org.asaman.host.project.ProjectPythonFinder;
import org.asaman.host.project.PythonPreference;
import org.asaman.host.python.RequestedPythonVersion;

/// Decides which Pythons, platforms and `only-binary` packages a sync uses. The command line
/// overrides the settings, which override files such as `.python-version`.
///
/// @param environment finds the project's virtual environment, and may run Poetry or PDM to do so
public record CommandLineOptions(
    SyncRequest request, BuildPlanner planner, Supplier<Optional<Path>> environment)
    implements ProjectOptions {

  @Override
  public ParsedProjectFileCache files() {
    return planner.inputFiles();
  }

  @Override
  public BuildMatrix resolve() {
    try {
      SyncRequest resolved = resolveRequest();
      return new BuildMatrix(resolved, pythons().selector().select(resolved, lock().tryRead()));
    } catch (AsamanException e) {
      GroupAndExtraSelection stored = request.layout().statedChoice().selection();
      if (stored.hasNamedGroupsOrExtras()) {
        planner
            .listener()
            .note(
                "using `" + String.join(" ", stored.toOptions()) + "`, saved by an earlier run",
                Hint.of("to change that, pass other names, `--group :none:` or `--extra :none:`"));
      }
      throw e;
    }
  }

  private ParsedProjectFileCache.LazyLock lock() {
    return files().lockOf(request.input());
  }

  private PythonFinder pythons() {
    return new PythonFinder(request, planner);
  }

  private FirstSyncPython firstPython() {
    return new FirstSyncPython(pythons(), environment);
  }

  private SyncRequest resolveRequest() {
    BuildLockOptions stored = storedKind();
    BuildLockOptions kind =
        planner.resolveLockOptions(request.with(stored, Set.of()).build(), request.upgrade());
    boolean named = !request.build().pythons().isEmpty();
    if (!kind.hermetic()) {
      kind =
          named || kind.pythons().isEmpty()
              ? kind.withMinorVersions(List.of(firstPython().chooseInstalled()))
              : kind;
    } else {
      if (!named && stored.pythons().isEmpty()) {
        kind = kind.withPythons(List.of(firstPython().chooseHermetic(planner.listener())));
      } else if ((request.locked() || request.isRun())
          && stored.minorVersions().containsAll(kind.minorVersions())) {
        // With --locked and in `asaman run`, --python only picks the environment's Python, as in a
        // CI matrix.
        kind = kind.withPythons(stored.pythons());
      }
      if (request.locked() && stored.platforms().containsAll(kind.platforms())) {
        kind = kind.withPlatforms(stored.platforms());
      }
      requireSupported(kind.minorVersions());
      if (!named && !stored.pythons().isEmpty()) {
        warnOfDeclaredPython(kind.minorVersions());
      }
      // The order of the Pythons may change only if no existing wheel depends on it.
      if (!request.locked()
          && (request.upgrade().upgradeAll() || Files.notExists(request.lockFile()))) {
        kind = kind.oldestFirst();
      }
    }
    SyncRequest resolved = request.with(kind, onlyBinary());
    Optional<MultiTargetBuildLock> lock = lock().tryRead();
    return request.layout().hasTable() || lock.isEmpty()
        ? resolved
        : pythons().selector().withFullVersions(resolved, lock.get());
  }

  /// Returns the project's saved Python versions and platforms, or the defaults for a new project.
  private BuildLockOptions storedKind() {
    BuildLockOptions locked =
        lock().header().get().options().orElse(BuildLockOptions.newHermetic(List.of(), List.of()));
    return switch (request.layout().source()) {
      case TABLE -> tableKind();
      case DELETED_TABLE -> locked.withPythons(List.of());
      case DERIVED_TABLE, NONE -> locked;
    };
  }

  /// Returns the lock options from the `[tool.asaman.sync]` table. If the table omits
  /// `build-rules`, an existing project uses the old build rules, so that its wheels stay valid. A
  /// project that was never synced gets the newest rules.
  private BuildLockOptions tableKind() {
    BuildLockOptions kind = request.build().packages().syncSettings().orElseThrow().lockOptions();
    boolean statesRules =
        request
            .layout()
            .settings()
            .findSyncConfig(request.input())
            .filter(table -> table.keys().contains("build-rules"))
            .isPresent();
    return !kind.hermetic()
            || statesRules
            || FileAccessTracker.exists(request.lockFile())
            || FileAccessTracker.exists(request.verifiedFile())
        ? kind
        : new BuildLockOptions(
            kind.pythons(),
            kind.platforms(),
            /* hermetic= */ true,
            HermeticBuildRules.NEWEST,
            kind.fromSource());
  }

  /// Returns the `only-binary` packages, and warns about any that is not a dependency. Such a name
  /// is ignored on the command line, but never removed from the settings.
  private Set<OnlyBinaryOptionValue> onlyBinary() {
    ProjectConfig settings = request.layout().settings();
    Set<OnlyBinaryOptionValue> inTable =
        settings
            .findSyncConfig(request.input())
            .map(SyncCommandConfig::onlyBinary)
            .orElse(Set.of());
    Set<ProjectName> known =
        files().parse(request.input()).allEntries().stream()
            .flatMap(line -> line.project().stream())
            .collect(Collectors.toSet());
    Set<OnlyBinaryOptionValue> names = new TreeSet<>(request.build().packages().onlyBinary());
    names.removeIf(name -> settings.onlyBinary().contains(name.name()) && !inTable.contains(name));
    Set<OnlyBinaryOptionValue> all = Set.copyOf(names);
    names.removeIf(
        name -> name.scope().isPresent() && all.contains(OnlyBinaryOptionValue.of(name.name())));
    for (OnlyBinaryOptionValue name : names) {
      if (!known.contains(name.name())) {
        planner
            .listener()
            .warn(
                "ignoring `only-binary` for '" + name + "', which is not in " + request.input(),
                inTable.contains(name)
                    ? request.noBinaryHint("to remove it from your settings, run", name.name())
                    : Hint.of("check the spelling of the package name"));
      }
    }
    names.removeIf(name -> !known.contains(name.name()) && !inTable.contains(name));
    return names;
  }

  private void requireSupported(List<String> minors) {
    for (String minor : minors) {
      if (!pythons().isSupported(minor)) {
        List<String> supported = minors.stream().filter(pythons()::isSupported).toList();
        throw AsamanException.badFile(
            request.input(),
            "the project needs Python " + pythons().requiresPython() + ", not " + minor,
            request.syncHint(
                "to use a supported version, run",
                "--python",
                supported.isEmpty() ? List.of(firstPython().chooseHermetic(_ -> {})) : supported));
      }
    }
    List<String> locked = lock().hermeticToolchains().stream().map(ToolchainSpec::python).toList();
    minors.stream()
        .filter(minor -> !locked.contains(minor))
        .forEach(BuildPlanner::requireHermeticPython);
    requestedByFiles(minors)
        .filter(python -> !minors.contains(python.minor()))
        .findFirst()
        .ifPresent(
            python -> warnOfOtherPython(PythonPreference.of(python), python.minor(), minors));
  }

  /// Warns if a file such as a `Dockerfile` uses a Python version that the wheels are not built
  /// for. Does nothing if a `.python-version` exists, because that file takes precedence.
  private void warnOfDeclaredPython(List<String> minors) {
    if (requestedByFiles(minors).findAny().isEmpty()) {
      ProjectPythonFinder.findDeclaredPreference(request.input())
          .filter(preference ->
              preference.isExact()
                  && minors.stream()
                      .flatMap(
                          minor -> Stream.of(minor, PythonVersionName.of(minor).languageVersion()))
                      .noneMatch(preference.minors()::contains))
          .ifPresent(preference ->
              preference
                  .hermeticMinors()
                  .forEach(minor -> warnOfOtherPython(preference, minor, minors)));
    }
  }

  private Stream<RequestedPythonVersion> requestedByFiles(List<String> minors) {
    return pythons()
        .requested(minors)
        .filter(python -> !python.file().endsWith(VirtualEnvironment.CONFIG_FILE_NAME));
  }

  private void warnOfOtherPython(PythonPreference preference, String wanted, List<String> minors) {
    planner
        .listener()
        .warn(
            "%s requests %s, but the wheels are built for Python %s"
                .formatted(
                    preference.file().getFileName(),
                    preference.displayName(),
                    String.join(", ", minors)),
            request.syncHint("to switch, run", List.of("--python", wanted)));
  }
}
