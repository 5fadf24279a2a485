package org.asaman.sync.install;

import static org.asaman.formats.problem.AsamanException.refuseIf;

import java.io.IOException;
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
import org.asaman.engine.environment.WheelChoice;
import org.asaman.engine.installer.Installer;
import org.asaman.engine.lockfile.BuildLock;
import org.asaman.engine.lockfile.LockedInterpreter;
import org.asaman.engine.lockfile.LockedPackage;
import org.asaman.engine.platform.Platform;
import org.asaman.engine.python.Interpreter;
import org.asaman.formats.config.OnlyBinary;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Wording;
import org.asaman.formats.project.DirectUrl;
import org.asaman.formats.project.ProjectFiles;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.wheel.WheelName;
import org.asaman.proof.check.installed.EnvironmentDrift;
import org.asaman.proof.check.installed.VirtualEnvironment;
import org.asaman.sync.read.WheelFile;

/// The wheel of each line that applies to the environment's Python.
public record WantedWheels(Map<ProjectName, Wanted> all) {
  record Wanted(RequirementLine line, WheelFile wheel, Release release) {}

  static WantedWheels of(
      List<RequirementLine> lines,
      BuildLock lock,
      List<WheelFile> wheels,
      Interpreter python,
      Installer tool) {
    Map<Release, List<WheelFile>> byRelease =
        wheels.stream().collect(Collectors.groupingBy(wheel -> wheel.release().withoutLocal()));
    WheelChoice choice = new WheelChoice(python::tags);
    List<LockedPackage> entries = lock.requested();
    Map<ProjectName, Wanted> all = new TreeMap<>();
    List<RequirementLine> missing = new ArrayList<>();
    for (RequirementLine line : lines) {
      Optional<WheelFile> found =
          lock.published(line)
              .map(file -> WheelName.parse(file.filename()).release())
              .or(() ->
                  entries.stream()
                      .filter(entry -> entry.meets(line))
                      .findFirst()
                      .map(LockedPackage::release))
              .flatMap(release ->
                  choice.best(
                      byRelease.getOrDefault(release.withoutLocal(), List.of()), WheelFile::name));
      if (found.isEmpty()) {
        refuseIf(
            lock.interpreter().fits(LockedInterpreter.of(python))
                && line.project()
                    .filter(
                        name -> lock.releases().stream().noneMatch(one -> one.name().equals(name)))
                    .isPresent(),
            "the environment's Python %s needs %s, and the locked Python %s does not"
                .formatted(python.version(), line.target(), lock.interpreter().version()),
            "add it to your dependencies without a marker, or make the environment with the locked Python");
        missing.add(line);
        continue;
      }
      Release release = found.get().release();
      Wanted other = all.put(release.name(), new Wanted(line, found.get(), release));
      refuseIf(
          other != null && !other.release().equals(release),
          "these groups and extras need two versions of " + release.name(),
          "choose fewer, or add --no-dev, --package NAME or --no-install");
    }
    refuseIf(
        !missing.isEmpty(),
        "the wheels are for %s, and those of %s do not fit the environment (%s%s)"
            .formatted(
                lock.interpreter(),
                Wording.some(missing.stream().map(line -> line.target().toString()).toList(), 5),
                LockedInterpreter.of(python),
                python.libc().isEmpty() ? "" : " with " + python.libc()),
        python.platform().equals(lock.interpreter().platform())
            ? onThisPlatform(missing, lock, python)
            : onOtherPlatform(lock, python, tool));
    return new WantedWheels(all);
  }

  /// An sdist may hold a compiled program that needs a newer system than all that asaman compiles.
  private static String onThisPlatform(
      List<RequirementLine> missing, BuildLock lock, Interpreter python) {
    return lock.interpreter().fits(LockedInterpreter.of(python))
            && python.tags().stream().anyMatch(tag -> tag.toString().contains("-manylinux_2_28_"))
        ? "they need a newer system, so take the published wheels with "
            + String.join(
                " ",
                OnlyBinary.options(
                    missing.stream()
                        .flatMap(line -> line.project().stream())
                        .map(OnlyBinary::of)
                        .toList()))
        : "make it with a newer Python, on a system with glibc 2.28 or later";
  }

  private static String onOtherPlatform(BuildLock lock, Interpreter python, Installer tool) {
    return Platform.find(python.platform())
        .filter(_ -> lock.hermetic().isPresent())
        .map(here ->
            "use %s here, or run asaman sync --platform %s --platform %s on x86-64 Linux"
                .formatted(tool.installCommand(), lock.target().platform(), here))
        .orElseGet(() -> elsewhere(tool));
  }

  /// The advice for a system that the team has no wheels for.
  public static String elsewhere(Installer tool) {
    return "use " + tool.installCommand() + " here, and " + Platform.ELSEWHERE;
  }

  boolean has(ProjectName name) {
    return all.containsKey(name);
  }

  Map<Release, Path> files() {
    return all.values().stream()
        .collect(Collectors.toMap(Wanted::release, one -> one.wheel().file()));
  }

  List<WheelFile> toInstall(VirtualEnvironment environment, EnvironmentDrift drift) {
    Map<ProjectName, List<Release>> installed =
        environment.releases().stream().collect(Collectors.groupingBy(Release::name));
    return all.values().stream()
        .filter(one ->
            !List.of(one.release()).equals(installed.get(one.release().name()))
                || drift.changed().containsKey(one.release())
                || Files.notExists(environment.info(one.release()).resolve("RECORD"))
                || !ProjectFiles.start(
                        environment.info(one.release()).resolve(DirectUrl.FILE), 1 << 16)
                    .equals(DirectUrl.of(one.line()).orElse("")))
        .map(Wanted::wheel)
        .toList();
  }

  /// Writes down which commit or archive a wheel was built from. Without that, `uv run` would
  /// replace it with a build of its own.
  void noteOrigins(List<WheelFile> installed, Supplier<VirtualEnvironment> environment) {
    for (WheelFile wheel : installed) {
      Wanted one = Objects.requireNonNull(all.get(wheel.name().name()));
      DirectUrl.of(one.line())
          .ifPresent(note -> {
            Path info = environment.get().info(one.release());
            try {
              Files.writeString(
                  info.resolve("RECORD"),
                  info.getFileName() + "/" + DirectUrl.FILE + ",,\n",
                  StandardOpenOption.APPEND);
              Files.writeString(info.resolve(DirectUrl.FILE), note);
            } catch (IOException e) {
              throw AsamanException.badFile(
                  info, "cannot be written", e, "correct that, and run asaman sync again");
            }
          });
    }
  }
}
