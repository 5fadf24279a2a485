package org.asaman.engine.build;

import static org.asaman.formats.problem.AsamanException.refuseIf;

import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.asaman.engine.checkout.Checkout;
import org.asaman.engine.environment.AsOf;
import org.asaman.engine.event.Event;
import org.asaman.engine.fetch.SdistRequest;
import org.asaman.engine.fetch.SourcePackage;
import org.asaman.engine.installer.InstallerConfig;
import org.asaman.engine.lockfile.BuildLock;
import org.asaman.engine.lockfile.LockCheck;
import org.asaman.engine.lockfile.LockFile;
import org.asaman.engine.lockfile.LockedSettings;
import org.asaman.engine.source.SdistListing;
import org.asaman.engine.store.Owners;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.PinFile;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.Wording;

/// Turns a project's folder into a source distribution, and warns of what another clone would build
/// differently.
final class ProjectBuild {
  private static final int MOST_NAMED = 50;

  private final RunParts parts;
  private final Path project;
  private final InstallerConfig installer;
  private final Checkout checkout;
  private final SourcePackage folder;
  private final boolean release;
  private final boolean strict;

  ProjectBuild(RunParts parts, Path project, InstallerConfig installer, boolean strict) {
    this.strict = strict;
    this.installer = installer;
    this.parts = parts;
    this.project = project;
    this.release = parts.settings.layout() == OutputLayout.RELEASE;
    this.checkout =
        Checkout.read(
            project,
            parts.settings.output(),
            release,
            parts.store,
            parts.setup.host().environment(),
            parts.listener);
    this.folder =
        parts.sources.get(
            checkout.files(),
            project,
            ProjectSettings.forSdist(
                project, checkout.directory(), parts.setup.host().environment()));
  }

  /// Makes the source distribution, unless the job of an earlier Python has it.
  Job job(Optional<BuildLock> lock, Optional<String> lockedBy, Optional<Job> earlier)
      throws InterruptedException {
    if (lock.isEmpty() && lockedBy.isPresent()) {
      throw AsamanException.badFile(
          LockFile.ofProject(project),
          "not found, and " + lockedBy.get() + " needs it",
          "make it with asaman lock " + project);
    }
    Optional<ProjectSdist> made = earlier.flatMap(Job::project);
    ProjectTools tools =
        lock.map(pinned -> locked(pinned, lockedBy.isPresent())).orElseGet(() -> dated(made));
    if (made.isPresent()) {
      return new Job(earlier.orElseThrow().wanted(), new ProjectSdist(made.get().built(), tools));
    }
    Job job = job(tools);
    if (release) {
      warnOfLocalFiles(job.project().orElseThrow().built());
      warnOfSettings(parts.source(job));
    }
    return job;
  }

  Job job(ProjectTools tools) throws InterruptedException {
    SdistMaker maker = new SdistMaker(parts);
    SourcePackage source =
        parts.withPins(
            folder.with(tools.settings()), tools.lock().map(lock -> lock.project().pins()));
    tools
        .lock()
        .ifPresent(lock -> {
          new LockedSettings(parts.store, tools.pinFile())
              .require(lock.project(), tools.currentSettings());
          parts.checkPins(tools.pinFile(), source);
        });
    BuiltWheel built =
        maker.make(source, tools.of(source, parts), tools.wheels(parts), BuildVariant.NONE);
    parts.listener.on(new Event.Waiting(folder.subject()));
    return new Job(
        new SdistRequest.File(
            maker.place(built, parts.store.temporaryFolder("project")),
            Owners.settings(project.resolve("pyproject.toml")),
            SourcePackage.Kind.PROJECT_SDIST),
        new ProjectSdist(built, tools));
  }

  /// Builds its wheel straight from the folder, as uv does for a build tool.
  BuiltWheel asTool() throws InterruptedException {
    ProjectTools tools = dated(Optional.empty());
    SourcePackage source = parts.withPins(folder.with(tools.settings()), Optional.empty());
    return parts.maker.makeAtOnce(source, tools.of(source, parts), parts.offered, Repair.NONE);
  }

  ProjectTools tools(AsOf moment, Optional<BuildLock> lock) {
    return new ProjectTools(project, moment, lock, installer, strict);
  }

  private ProjectTools locked(BuildLock lock, boolean required) {
    Path file = LockFile.ofProject(project);
    Optional<AsOf> date = lock.project().asOf();
    refuseIf(
        date.isPresent()
            && parts
                .settings
                .asOf()
                .filter(asked -> !asked.instant().equals(date.get().instant()))
                .isPresent(),
        "--exclude-newer has no effect with the lock file " + file,
        "use it with asaman lock " + project);
    if (!parts.settings.toolchain().allows(lock.toolchain())) {
      throw AsamanException.badFile(
          file,
          "does not pin this toolchain",
          "run asaman lock " + project + " " + parts.settings.toolchain().options());
    }
    AsOf moment = date.orElse(AsOf.today(Instant.now()));
    if (lock.isFor(parts.interpreter)) {
      parts.listener.on(new Event.Note("using the build tools pinned in " + file));
      lock.otherPython(parts.interpreter).ifPresent(text -> warn(file + " " + text));
      ProjectTools tools = tools(moment, Optional.of(lock));
      LockCheck.otherSettings(file, lock.project(), tools.currentSettings()).ifPresent(this::warn);
      return tools;
    }
    if (required || lock.toolchain().isPresent()) {
      throw new AsamanException(
          new Problem.StaleLock(
              new PinFile(file, PinFile.Kind.PROJECT_LOCK), "it is for " + lock.interpreter(), ""));
    }
    warn(
        file
            + " is for "
            + lock.interpreter()
            + "; this Python gets the build tools of its date, without its hashes");
    return tools(moment, Optional.empty());
  }

  private ProjectTools dated(Optional<ProjectSdist> made) {
    AsOf moment =
        parts
            .settings
            .asOf()
            .or(() ->
                release
                    ? checkout.commitTime().map(time -> AsOf.ofCommit(time, parts.interpreter))
                    : Optional.empty())
            .orElse(AsOf.today(Instant.now()));
    // A verifier takes the date from the source distribution, so no wheel gets older tools.
    if (made.isPresent() && !made.get().tools().moment().instant().isBefore(moment.instant())) {
      return tools(made.get().tools().moment(), Optional.empty());
    }
    if (moment.reason() == AsOf.Reason.TODAY
        && parts.settings.isolation()
        && !folder.requires().isEmpty()) {
      warn(folder.subject() + " uses today's build tools; to pin them, run asaman lock " + project);
    }
    return tools(moment, Optional.empty());
  }

  private void warnOfSettings(SourcePackage source) {
    if (!source.environment().isEmpty()
        || !source.configSettings().isEmpty()
        || !source.installer().extraRequires().isEmpty()) {
      warn(
          "asaman verify does not apply your build variables, config-settings or extra build dependencies, so this release may not match; move them into the build backend's own settings");
    }
  }

  private void warnOfLocalFiles(BuiltWheel sdist) {
    if (checkout.commitTime().isEmpty()) {
      warn(
          folder.subject()
              + " has no git commit, so nobody can compare this release with a repository");
      return;
    }
    name("uncommitted changes", checkout.uncommitted(), "commit or undo them");
    name(
        "untracked files in " + sdist.fileName(),
        checkout.untrackedIn(SdistListing.read(sdist.fileName(), sdist.digest(), parts.store)),
        "commit or remove them");
  }

  private void name(String what, List<String> files, String remedy) {
    if (!files.isEmpty()) {

      warn(
          what
              + ": "
              + Wording.some(files, MOST_NAMED)
              + "; "
              + remedy
              + ", or another clone may give other bytes");
    }
  }

  private void warn(String text) {
    parts.listener.on(new Event.Warning(text));
  }
}
