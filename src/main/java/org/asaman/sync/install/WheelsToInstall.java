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
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.asaman.engine.buildenv.resolver.BestWheelSelector;
import org.asaman.engine.lock.file.BuildLock;
import org.asaman.engine.lock.file.LockedInterpreter;
import org.asaman.engine.lock.file.LockedPackage;
import org.asaman.engine.toolchain.platform.LinuxTargetPlatform;
import org.asaman.engine.toolchain.python.PythonInterpreter;
import org.asaman.formats.applock.PackageManager;
import org.asaman.formats.config.OnlyBinaryOptionValue;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.project.DirectUrlJson;
import org.asaman.formats.project.ProjectDependencyFiles;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.wheel.WheelName;
import org.asaman.proof.check.venv.VenvDifferences;
import org.asaman.proof.check.venv.VirtualEnvironment;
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
    List<LockedPackage> locked = lock.requestedPackages();
    Map<ProjectName, Entry> byName = new TreeMap<>();
    List<RequirementLine> missing = new ArrayList<>();
    for (RequirementLine line : lines) {
      Optional<WheelFile> match =
          lock.findPublishedWheel(line)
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
            "the environment's Python %s needs %s, and the locked Python %s does not"
                .formatted(python.version(), line.target(), lock.interpreter().version()),
            Hint.of(
                "add it to your dependencies without a marker, or make the environment with the locked Python"));
        missing.add(line);
        continue;
      }
      Release release = match.get().release();
      Entry previous = byName.put(release.name(), new Entry(line, match.get(), release));
      throwUsageIf(
          previous != null && !previous.release().equals(release),
          "these groups and extras need two versions of " + release.name(),
          Hint.of("name fewer with --locked, or add --no-dev, --package NAME or --no-install"));
    }
    throwUsageIf(
        !missing.isEmpty(),
        "the wheels are for %s, and those of %s do not fit the environment (%s%s)"
            .formatted(
                lock.interpreter(),
                ProblemFormatter.abbreviateList(
                    missing.stream().map(line -> line.target().toString()).toList(), 5),
                LockedInterpreter.of(python),
                python.libc().isEmpty() ? "" : " with " + python.libc()),
        python.platform().equals(lock.interpreter().platform())
            ? samePlatformHint(missing, lock, python)
            : otherPlatformHint(lock, python, tool));
    return new WheelsToInstall(byName);
  }

  /// Explains why wheels for this platform still cannot be installed. For example, an sdist may
  /// ship a prebuilt program that needs a newer glibc.
  private static Hint samePlatformHint(
      List<RequirementLine> missing, BuildLock lock, PythonInterpreter python) {

    return lock.interpreter().isCompatibleWith(LockedInterpreter.of(python))
            && python.tags().stream().anyMatch(tag -> tag.toString().contains("-manylinux_2_28_"))
        ? Hint.of(
            "they need a newer system, so take the published wheels with "
                + String.join(
                    " ",
                    OnlyBinaryOptionValue.formatOptions(
                        missing.stream()
                            .flatMap(line -> line.project().stream())
                            .map(OnlyBinaryOptionValue::of)
                            .toList())))
        : Hint.of("make it with a newer Python, on a system with glibc 2.28 or later");
  }

  private static Hint otherPlatformHint(
      BuildLock lock, PythonInterpreter python, PackageManager tool) {
    return LinuxTargetPlatform.find(python.platform())
        .filter(_ -> lock.hermeticToolchain().isPresent())
        .map(platform ->
            "use %s here, or run asaman sync --platform %s --platform %s on x86-64 Linux"
                .formatted(tool.lockAdapter().installCommand(), lock.target().platform(), platform))
        .map(Hint::of)
        .orElseGet(() -> elsewhere(tool));
  }

  /// Returns the hint for a platform that the project has no wheels for.
  public static Hint elsewhere(PackageManager tool) {
    return Hint.of(
        "use "
            + tool.lockAdapter().installCommand()
            + " here, and "
            + LinuxTargetPlatform.BUILD_IN_CI_HINT.oneLine());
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
                || Files.notExists(environment.distInfoDirectory(entry.release()).resolve("RECORD"))
                || !ProjectDependencyFiles.readPrefix(
                        environment
                            .distInfoDirectory(entry.release())
                            .resolve(DirectUrlJson.FILE_NAME),
                        1 << 16)
                    .equals(DirectUrlJson.render(entry.line()).orElse("")))
        .map(Entry::wheel)
        .toList();
  }

  /// Writes `direct_url.json` for each wheel built from a commit or an archive. Without that file,
  /// `uv run` would replace the wheel with its own build.
  void writeDirectUrls(List<WheelFile> installed, Supplier<VirtualEnvironment> environment) {
    for (WheelFile wheel : installed) {
      Entry entry = Objects.requireNonNull(byName.get(wheel.name().name()));
      Optional<String> json = DirectUrlJson.render(entry.line());
      if (json.isPresent()) {
        Path info = environment.get().distInfoDirectory(entry.release());
        String line = info.getFileName() + "/" + DirectUrlJson.FILE_NAME + ",,\n";
        ExceptionTranslator.write(
            info,
            Hint.of("correct that, and run asaman sync again"),
            () -> {
              Files.writeString(info.resolve("RECORD"), line, StandardOpenOption.APPEND);
              Files.writeString(info.resolve(DirectUrlJson.FILE_NAME), json.get());
            });
      }
    }
  }
}
