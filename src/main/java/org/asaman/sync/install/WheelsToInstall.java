package org.asaman.sync.install;

import static org.asaman.formats.problem.AsamanException.throwUsageIf;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.asaman.build.lock.file.BuildLock;
import org.asaman.build.lock.file.LockedInterpreter;
import org.asaman.build.lock.file.LockedPackage;
import org.asaman.check.input.venv.VirtualEnvironment;
import org.asaman.check.venv.VenvDifferences;
import org.asaman.formats.applock.PackageManager;
import org.asaman.formats.config.OnlyBinaryOptionValue;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.project.DirectUrlJson;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.wheel.WheelName;
import org.asaman.host.index.BestWheelSelector;
import org.asaman.host.index.DistributionFile;
import org.asaman.host.platform.LinuxTargetPlatform;
import org.asaman.host.python.PythonInterpreter;
import org.asaman.sync.read.WheelFile;

/// The wheels to install: one for each requirement that applies to the environment's Python.
public record WheelsToInstall(Map<ProjectName, Entry> byName) {
  record Entry(RequirementLine line, WheelFile wheel, Release release) {}

  static WheelsToInstall of(
      List<RequirementLine> lines,
      BuildLock lock,
      List<WheelFile> wheels,
      PythonInterpreter python,
      PackageManager tool) {
    Map<Release, List<WheelFile>> byRelease =
        wheels.stream().collect(Collectors.groupingBy(WheelFile::release));
    // A build may add a local label to the version of its source.
    Map<Release, List<WheelFile>> anyLocal =
        wheels.stream().collect(Collectors.groupingBy(wheel -> wheel.release().withoutLocal()));
    BestWheelSelector choice = new BestWheelSelector(python::tags);
    Function<RequirementLine, Optional<DistributionFile>> published = lock.indexPublishedWheels();
    List<LockedPackage> locked = lock.requestedPackages();
    Map<ProjectName, Entry> byName = new TreeMap<>();
    List<RequirementLine> missing = new ArrayList<>();
    for (RequirementLine line : lines) {
      Optional<WheelFile> match =
          published
              .apply(line)
              .map(file -> WheelName.parse(file.filename()).release())
              .or(() ->
                  locked.stream()
                      .filter(pin -> pin.satisfies(line))
                      .findFirst()
                      .map(LockedPackage::release))
              .flatMap(release ->
                  choice.select(
                      byRelease.getOrDefault(release, anyLocal.getOrDefault(release, List.of())),
                      WheelFile::name));
      if (match.isEmpty()) {
        throwUsageIf(
            lock.interpreter().isCompatibleWith(LockedInterpreter.of(python))
                && line.project()
                    .filter(name ->
                        lock.releases().stream().noneMatch(release -> release.name().equals(name)))
                    .isPresent(),
            "the environment's Python %s needs %s, but the locked Python %s does not"
                .formatted(python.version(), line.target(), lock.interpreter().version()),
            Hint.of("add it to your dependencies without an environment marker"),
            Hint.of("or recreate the environment with Python " + lock.interpreter().version()));
        missing.add(line);
        continue;
      }
      Release release = match.get().release();
      Entry previous = byName.put(release.name(), new Entry(line, match.get(), release));
      if (previous != null && !previous.release().equals(release)) {
        throw AsamanException.usage(
            Message.of("the selected groups and extras need two versions of " + release.name())
                .withDetail(previous.release().displayName() + " and " + release.displayName())
                .withHints(
                    Hint.of("to install only some, pass `--locked` with `--group` or `--extra`"),
                    Hint.of("or pass `--no-dev`, `--package` or `--no-install`")));
      }
    }
    if (!missing.isEmpty()) {
      throw AsamanException.usage(
          Message.of(
                  "the environment is incompatible with the wheels of "
                      + ProblemFormatter.abbreviateList(
                          missing.stream().map(line -> line.target().toString()).toList(), 5))
              .withDetail("wheels: " + lock.interpreter())
              .withDetail(
                  "environment: "
                      + LockedInterpreter.of(python)
                      + (python.libc().isEmpty() ? "" : " with " + python.libc()))
              .withHints(
                  python.platform().equals(lock.interpreter().platform())
                      ? List.of(samePlatformHint(missing, lock, python))
                      : otherPlatformHints(lock, python, tool)));
    }
    return new WheelsToInstall(byName);
  }

  /// Explains why wheels for this platform still cannot be installed. For example, an sdist may
  /// ship a prebuilt program that needs a newer glibc.
  private static Hint samePlatformHint(
      List<RequirementLine> missing, BuildLock lock, PythonInterpreter python) {

    return lock.interpreter().isCompatibleWith(LockedInterpreter.of(python))
            && python.tags().stream().anyMatch(tag -> tag.toString().contains("-manylinux_2_28_"))
        ? Hint.snippet(
            "use a newer system, or use the published wheels by passing",
            OnlyBinaryOptionValue.formatOptions(
                missing.stream()
                    .flatMap(line -> line.project().stream())
                    .map(OnlyBinaryOptionValue::of)
                    .toList()))
        : Hint.of("recreate the environment with a newer Python, on glibc 2.28 or later");
  }

  private static List<Hint> otherPlatformHints(
      BuildLock lock, PythonInterpreter python, PackageManager tool) {
    Hint buildHint =
        LinuxTargetPlatform.find(python.platform())
            .filter(_ -> lock.hermeticToolchain().isPresent())
            .map(platform ->
                Hint.command(
                    "to build for both platforms, run on x86-64 Linux",
                    "asaman",
                    "sync",
                    "--platform",
                    lock.target().platform(),
                    "--platform",
                    platform))
            .orElse(LinuxTargetPlatform.BUILD_IN_CI_HINT);
    return List.of(installPublishedHint(tool), buildHint);
  }

  /// Returns the hint for a platform that the project has no wheels for.
  public static Hint installPublishedHint(PackageManager tool) {
    return Hint.of(
        "on this machine, install the published wheels with `"
            + tool.lockAdapter().installCommand()
            + "`");
  }

  boolean has(ProjectName name) {
    return byName.containsKey(name);
  }

  List<WheelFile> files() {
    return byName.values().stream().map(Entry::wheel).toList();
  }

  List<WheelFile> toInstall(VirtualEnvironment environment, VenvDifferences drift) {
    Map<ProjectName, List<Release>> installed =
        environment.releases().stream().collect(Collectors.groupingBy(Release::name));
    return byName.values().stream()
        .filter(entry ->
            !List.of(entry.release()).equals(installed.get(entry.release().name()))
                || drift.findingsByRelease().containsKey(entry.release())
                || !environment
                    .files()
                    .hasFile(environment.distInfo(entry.release()).distInfoPath() + "RECORD")
                || !environment
                    .distInfo(entry.release())
                    .readInstallerFile(DirectUrlJson.FILE_NAME)
                    .equals(DirectUrlJson.render(entry.line()).orElse("")))
        .map(Entry::wheel)
        .toList();
  }

  /// Writes `direct_url.json` for each wheel built from a commit or an archive. Without that file,
  /// `uv run` would replace the wheel with its own build.
  void writeDirectUrls(List<WheelFile> installed, WheelHasher hasher, Path site) {
    for (WheelFile wheel : installed) {
      Entry entry = Objects.requireNonNull(byName.get(wheel.name().name()));
      Optional<String> json = DirectUrlJson.render(entry.line());
      if (json.isPresent()) {
        Path info = site.resolve(hasher.findDistInfo(wheel).orElseThrow());
        String line = info.getFileName() + "/" + DirectUrlJson.FILE_NAME + ",,\n";
        ExceptionTranslator.write(
            info,
            EnvironmentInstaller.RETRY_HINT,
            () -> {
              Files.writeString(info.resolve("RECORD"), line, StandardOpenOption.APPEND);
              Files.writeString(info.resolve(DirectUrlJson.FILE_NAME), json.get());
            });
      }
    }
  }
}
