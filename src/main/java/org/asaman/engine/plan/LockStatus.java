package org.asaman.engine.plan;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.buildenv.resolver.BuildToolWheel;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.plan.packagemanager.InstallerConfig;
import org.asaman.engine.lock.file.BuildLock;
import org.asaman.engine.lock.file.LockOptions;
import org.asaman.engine.lock.file.MultiTargetLock;
import org.asaman.engine.lock.file.LockedInterpreter;
import org.asaman.engine.lock.file.LockedPackage;
import org.asaman.engine.lock.file.LockedRequirement;
import org.asaman.engine.lock.file.LockedSettingsCheck;
import org.asaman.engine.lock.file.PackageSelection;
import org.asaman.engine.toolchain.platform.PythonTarget;
import org.asaman.engine.toolchain.python.Interpreter;
import org.asaman.engine.service.request.BuildRequest;
import org.asaman.engine.service.request.BuildSettings;
import org.asaman.engine.service.request.ToolchainOptions;
import org.asaman.engine.toolchain.conda.ToolchainSpec;
import org.asaman.formats.config.Config;
import org.asaman.formats.config.InstallerSettings;
import org.asaman.formats.config.LockOrderSorter;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.PinFile;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;

/// The one answer to "what is outdated in this lock?", for one Python. It downloads nothing and
/// starts no program.
///
/// @param entries the entry of each line that is built, if the lock has its sdist
/// @param published the wheel of each line that is taken as published, if the lock has one that the
///   line permits
public record LockStatus(
    BuildLock lock,
    Map<RequirementLine, LockedPackage> entries,
    Map<RequirementLine, DistributionFile> published,
    List<Difference> differences) {

  /// Why a lock is outdated.
  public enum Reason {
    /// It is missing, or cannot be read.
    UNREADABLE,
    /// It has other Pythons, platforms, build rules, groups or extras than the settings choose.
    CHOICES,
    PYTHON,
    TOOLCHAIN,
    /// It lacks a line, or has a package that the input lacks.
    PACKAGES,
    /// It has a package of the input that this run does not build.
    UNSELECTED,
    PUBLISHED,
    SETTINGS,
    INSTALLER_SETTINGS,
    /// The date of the build tools.
    DATE,
    /// The project takes a build tool from elsewhere, or builds it from source.
    TOOL_SOURCE
  }

  /// One way in which a lock is outdated.
  ///
  /// @param entry the package that must be locked again, if it is one alone
  public record Difference(Reason reason, Optional<Release> entry, String text) {
    public Difference(Reason reason, String text) {
      this(reason, Optional.empty(), text);
    }

    /// Whether another machine may find the same lock up to date, as it has another Python or other
    /// settings of pip and uv. A rebuild detects any effect of this on a wheel.
    public boolean mayDependOnMachine(LockOptions kind) {
      return reason == Reason.INSTALLER_SETTINGS
          || reason == Reason.DATE
          || (reason == Reason.PYTHON && !kind.hermetic());
    }
  }

  /// Compares the lock of a requirements file with the lines that apply to `python`.
  public static LockStatus of(
      MultiTargetLock all, LockedInterpreter python, RequirementsInput input, BuildRequest request) {
    LockStatus status = start(all.bestMatch(python.target()), python, request.settings());
    LockOptions kind = LockOptions.of(all);
    request
        .packages()
        .stated()
        .map(PackageSelection.Stated::kind)
        .filter(wanted ->
            request.bundle().isEmpty()
                && !(wanted.withPythons(wanted.minorVersions()).equals(kind)
                    && (!kind.hermetic() || kind.targets().equals(all.targets()))))
        .ifPresent(
            wanted -> status.add(Reason.CHOICES, "it is for " + kind + "; you chose " + wanted));
    if (request.packages().isSynced() && request.settings().toolchain().spec().isEmpty()) {
      status.compareToolchain(input.config());
    }
    status.compareLines(input, request.packages(), python.target());
    status.entries.forEach(
        (line, entry) -> status.compare(entry, Optional.of(line), input, request.settings()));
    status.lock.packages().values().stream()
        .filter(entry -> !entry.requested())
        .forEach(tool -> status.compare(tool, Optional.empty(), input, request.settings()));
    return status;
  }

  /// The same for the lock of a project's own build tools.
  public static LockStatus of(ProjectPlan project, Interpreter python, BuildSettings settings) {
    LockStatus status = start(project.lock().orElseThrow(), LockedInterpreter.of(python), settings);
    status.compareTools(
        status.lock.projectEntry(), project.installer(), project.currentSettings(), settings);
    return status;
  }

  public boolean has(Reason reason) {
    return differences.stream().anyMatch(one -> one.reason() == reason);
  }

  /// Whether an entry needs no new pins.
  public boolean holds(LockedPackage entry) {
    return !has(Reason.PYTHON)
        && (!entry.requested() || entries.containsValue(entry))
        && differences.stream().noneMatch(one -> one.entry().equals(Optional.of(entry.release())));
  }

  /// The entries that need no new pins.
  List<LockedPackage> held() {
    return lock.packages().values().stream().filter(this::holds).toList();
  }

  /// Throws unless wheels may come from this lock as it is. That allows a part of its packages, and
  /// other settings of the installer.
  public void requireUsable(PinFile file) {
    Set<Reason> tolerated =
        EnumSet.of(Reason.UNSELECTED, Reason.PUBLISHED, Reason.INSTALLER_SETTINGS, Reason.DATE);
    AsamanException.throwIfAny(
        differences.stream()
            .filter(one -> !tolerated.contains(one.reason()))
            .<Problem>map(one -> new Problem.StaleLock(file, one.text(), ""))
            .distinct()
            .toList());
  }

  private static LockStatus start(BuildLock lock, LockedInterpreter python, BuildSettings settings) {
    LockStatus status =
        new LockStatus(lock, new LinkedHashMap<>(), new LinkedHashMap<>(), new ArrayList<>());
    if (!lock.isFor(python)) {
      status.add(Reason.PYTHON, "it is for " + lock.interpreter() + ", and this is " + python);
    }
    if (!settings.toolchain().isSatisfiedBy(lock.toolchain())) {
      status.add(Reason.TOOLCHAIN, "it has another toolchain");
    }
    return status;
  }

  /// Applies the setting `toolchain` in commands that have no such option, such as `verify wheels`.
  private void compareToolchain(Config config) {
    Optional<ToolchainSpec> stated =
        ExceptionTranslator.parse(
            () -> config.option("--toolchain").map(ToolchainSpec::parse),
            reason ->
                AsamanException.badFile(config.file(), reason, "correct the setting 'toolchain'"));
    if (!ToolchainOptions.ofCompilers(stated).isSatisfiedBy(lock.toolchain())) {
      add(Reason.TOOLCHAIN, "it has another toolchain than your settings name");
    }
  }

  private void compareLines(RequirementsInput input, PackageSelection choice, PythonTarget target) {
    List<LockedPackage> requested = lock.requestedPackages();
    Set<LockedPackage> ofBuilt = Collections.newSetFromMap(new IdentityHashMap<>());
    for (RequirementLine line : input.lines()) {
      if (input.takesPublished(line, choice, target)) {
        lock.findPublishedWheel(line)
            .filter(wheel -> new PublishedWheelCheck(lock, line, wheel).isPlausible())
            .ifPresentOrElse(
                wheel -> published.put(line, wheel),
                () -> add(Reason.PUBLISHED, "it lacks the published wheel of " + line.target()));
        continue;
      }
      List<LockedPackage> named = requested.stream().filter(entry -> entry.matchesName(line)).toList();
      ofBuilt.addAll(named);
      named.stream()
          .filter(entry -> entry.satisfies(line))
          .findFirst()
          .ifPresentOrElse(
              entry -> entries.put(line, entry), () -> add(Reason.PACKAGES, whyNot(named, line)));
    }
    Set<Release> used =
        entries.values().stream().map(LockedPackage::release).collect(Collectors.toSet());
    for (LockedPackage entry : requested) {
      boolean replaced = ofBuilt.contains(entry) && has(Reason.PACKAGES);
      if (!used.contains(entry.release()) && !replaced) {
        boolean ofInput =
            input.omissions().isOmittedByGroupOrExtra(entry.release())
                || input.lines().stream().anyMatch(entry::matchesName);
        add(
            ofInput ? Reason.UNSELECTED : Reason.PACKAGES,
            entry.release().subject() + " is locked, and no line asks for it");
      }
    }
    lock.publishedWheels().stream()
        .filter(wheel -> !published.containsValue(wheel))
        .forEach(wheel ->
            add(
                Reason.PUBLISHED,
                "it takes the published " + wheel.filename() + ", and you did not choose that"));
  }

  private static String whyNot(List<LockedPackage> others, RequirementLine line) {
    if (others.isEmpty()) {
      return line.target() + " is not locked";
    }
    Release release = others.getFirst().release();
    return line.target().allows(release.version())
        ? release.subject() + " is locked with another sdist than the requirements name"
        : release.subject() + " is locked, and " + line.target() + " is asked for";
  }

  /// @param line it may add to the settings file
  private void compare(
      LockedPackage entry,
      Optional<RequirementLine> line,
      RequirementsInput input,
      BuildSettings settings) {
    Release release = entry.release();

    List<String> now =
        new LockOrderSorter(entry.settings())
            .applyTo(
                lock.defaults().mergeWithUserConfig(input.config().forDependency(release, line), entry.installer(), release))
            .lockLines();
    if (!entry.settings().equals(now)) {
      add(
          Reason.SETTINGS,
          entry,
          release.subject()
              + " has different settings: "
              + LockedSettingsCheck.describeChanges(entry.settings(), now));
    }
    compareTools(entry, input.installer(), input.installer().forPackage(release.name()), settings);
    entry.buildRequirements().stream()
        .map(lock::requirement)
        .filter(tool -> tool.binaryOrigin().isPresent())
        .forEach(tool -> compareBinary(entry, tool, input.configWithBinariesOf(lock)));
  }

  /// With `build-deps = "source"`, only the settings can let a build tool be a published wheel.
  private void compareBinary(LockedPackage entry, LockedRequirement tool, Config config) {
    boolean seed = tool.binaryOrigin().equals(Optional.of(BuildToolWheel.Origin.SEED));
    if (!(seed ? config.seeds() : config.allowBinary()).contains(tool.release().name())) {
      add(
          Reason.TOOL_SOURCE,
          entry,
          "it takes the wheel of the build tool %s, which '%s' in your settings does not name"
              .formatted(tool.release().subject(), seed ? "seed" : "allow-binary"));
    }
  }

  private void compareTools(
      LockedPackage entry, InstallerConfig installer, InstallerSettings now, BuildSettings settings) {
    if (!entry.installer().isEquivalentTo(now)) {
      add(
          Reason.INSTALLER_SETTINGS,
          entry,
          "the settings of your installer changed ("
              + LockedSettingsCheck.describeChanges(entry.installer().lockLines(), now.lockLines())
              + ")");
    }
    if (settings.asOf().isPresent()
        && entry.cutoff().isPresent()
        && !settings.asOf().equals(entry.cutoff())) {
      add(Reason.DATE, entry, "its build tools are of another date");
    }
    entry.buildRequirements().stream()
        .filter(tool ->
            !lock.requirement(tool).isSourceOnly()
                && installer.needsSourceBuild(tool, entry.installer(), lock.fromSource()))
        .forEach(tool ->
            add(
                Reason.TOOL_SOURCE,
                entry,
                "it takes the wheel of the build tool "
                    + tool.subject()
                    + ", which your settings build from source"));
    entry.buildRequirements().stream()
        .filter(tool -> hasMoved(lock.requirement(tool), installer))
        .forEach(tool ->
            add(
                Reason.TOOL_SOURCE,
                entry,
                "its build tool " + tool.subject() + " is not the one that your project names"));
  }

  /// An archive has an upload time if the index has it too. Then the index's wheels may stand for
  /// it.
  private boolean hasMoved(LockedRequirement tool, InstallerConfig installer) {
    ProjectName name = tool.release().name();
    InstallerConfig.Place place = installer.nonIndexSources().get(name);
    if (place == null || place.folder().isPresent()) {
      return tool.isFromProject() != (place != null);
    }
    return !tool.isSourceOnly()
        && installer
            .findRequirement(name)
            .map(entries::get)
            .flatMap(entry -> entry.sdist().uploadTime())
            .isEmpty();
  }

  private void add(Reason reason, String text) {
    differences.add(new Difference(reason, text));
  }

  private void add(Reason reason, LockedPackage entry, String text) {
    differences.add(new Difference(reason, Optional.of(entry.release()), text));
  }

  /// What a build says if it keeps the installer's settings of the lock.
  Stream<String> warnings(Path file) {
    return differences.stream()
        .filter(one -> one.reason() == Reason.INSTALLER_SETTINGS)
        .map(one -> file + " decides, though " + one.text() + "; to apply them, run asaman lock")
        .distinct();
  }
}
