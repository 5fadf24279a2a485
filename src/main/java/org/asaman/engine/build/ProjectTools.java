package org.asaman.engine.build;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.asaman.engine.environment.AsOf;
import org.asaman.engine.environment.BuildRequirements;
import org.asaman.engine.environment.ToolWheels;
import org.asaman.engine.fetch.SourcePackage;
import org.asaman.engine.installer.InstallerConfig;
import org.asaman.engine.lockfile.BuildLock;
import org.asaman.engine.lockfile.LockFile;
import org.asaman.engine.lockfile.LockedPackage;
import org.asaman.engine.toolchain.PackagePins;
import org.asaman.formats.config.Config;
import org.asaman.formats.config.InstallerSettings;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.PinFile;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.project.LocalProjects;

/// The build tools of a project's folder: those of its lock, or else of a moment.
record ProjectTools(
    Path project,
    AsOf moment,
    Optional<BuildLock> lock,
    InstallerConfig installer,
    boolean strict) {
  /// The installer's settings for the project. Its lock decides, if there is one.
  InstallerSettings settings() {
    return lock.map(pinned -> pinned.project().installer()).orElseGet(this::currentSettings);
  }

  InstallerSettings currentSettings() {
    return installer.of(LocalProjects.name(project).orElse(SourcePackage.FOLDER.name()));
  }

  RequirementSource of(SourcePackage source, RunParts parts) {
    if (!parts.settings.isolation()) {
      return new RequirementSource.Installed();
    }
    if (lock.isEmpty()) {
      return new RequirementSource.Resolved(() -> List.of(moment), installer, true);
    }
    LockedPackage entry = lock.get().project();
    PinFile file = pinFile();
    // Settings can add tools for the wheel, so the folder may ask for fewer.
    if (!source.buildSystem().backend().equals(entry.backend())
        || !entry.requires().containsAll(source.requires())
        || (!source.isFolder() && !requires(source).equals(entry.requires()))) {
      throw new AsamanException(
          new Problem.StaleLock(
              file, "the project has another build backend or other build requirements", ""));
    }
    if (lock.get().hermetic().isPresent()
        && source.isFolder()
        && !source.config().libraryFacts().equals(entry.settings())) {
      throw new AsamanException(
          new Problem.StaleLock(file, "the project has other libraries in its settings", ""));
    }
    BuildRequirements tools =
        new BuildRequirements(List.of(), lock.get().pins(entry), entry.asOf(), new TreeSet<>());
    return parts.sourceTools.locked(
        source,
        new RequirementSource.Locked(
            tools, entry.dynamicRequires(), ofOtherStep(source), file, Optional.empty()),
        lock.get(),
        installer);
  }

  /// What the source distribution and the wheel need together.
  static List<String> requires(SourcePackage sdist) {
    return Stream.concat(sdist.buildSystem().requires().stream(), sdist.requires().stream())
        .distinct()
        .toList();
  }

  /// The sdist and the wheel share their tools, and settings or switches may change those of the
  /// wheel.
  private List<String> ofOtherStep(SourcePackage source) {
    return Stream.of(
            source.buildSystem().requires().stream(),
            PackagePins.tools(source.pins().switches(), source.name()).stream(),
            installer.config().entries().stream()
                .map(Config.Entry::settings)
                .flatMap(one ->
                    Stream.concat(
                        one.buildRequires().orElse(List.of()).stream(),
                        one.extraBuildRequires().stream())))
        .flatMap(Function.identity())
        .toList();
  }

  PinFile pinFile() {
    return new PinFile(LockFile.ofProject(project), PinFile.Kind.PROJECT_LOCK, strict);
  }

  ToolWheels wheels(RunParts parts) {
    return lock.map(pinned -> parts.wheels(pinFile(), pinned)).orElse(parts.offered);
  }
}
