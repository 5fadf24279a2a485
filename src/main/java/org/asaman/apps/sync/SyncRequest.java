package org.asaman.apps.sync;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.asaman.engine.event.Listener;
import org.asaman.engine.installer.Installer;
import org.asaman.engine.lockfile.LockAuthor;
import org.asaman.engine.lockfile.LockKind;
import org.asaman.engine.lockfile.PackageChoice;
import org.asaman.engine.plan.Planner;
import org.asaman.engine.request.BuildDeps;
import org.asaman.engine.request.BuildRequest;
import org.asaman.engine.request.LockChoice;
import org.asaman.engine.request.Settings;
import org.asaman.engine.service.BuildService;
import org.asaman.engine.system.Repair;
import org.asaman.formats.config.OnlyBinary;
import org.asaman.formats.otherlocks.InstallPart;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;

/// What the user asks of `asaman sync`.
///
/// @param build names one lock or requirements file
/// @param mode what may change
/// @param install empty if it uses no environment
/// @param command the words that the user typed, for advice that adds an option to them
/// @param kind is chosen by [#with]
public record SyncRequest(
    SyncProject source,
    BuildRequest build,
    LockChoice choice,
    LockKind kind,
    Mode mode,
    Optional<InstallPart> install,
    WheelSupply supply,
    List<String> command) {

  public SyncRequest(
      SyncProject source,
      BuildRequest build,
      LockChoice choice,
      Mode mode,
      Optional<InstallPart> install,
      List<String> command) {
    this(source, build, choice, LockKind.PLAIN, mode, install, WheelSupply.BUILDS, command);
  }

  public SyncRequest with(WheelSupply other) {
    return new SyncRequest(source, build, choice, kind, mode, install, other, command);
  }

  /// What a run may change.
  public enum Mode {
    /// No committed file.
    LOCKED,
    USUAL,
    /// Also the settings of packages that fail.
    FIX
  }

  boolean locked() {
    return mode == Mode.LOCKED;
  }

  /// The same for this kind of lock.
  ///
  /// @param stated false for a project whose choices stay in its lock
  SyncRequest with(LockKind chosen, Set<OnlyBinary> published, boolean stated) {
    Settings settings = build.settings();
    PackageChoice packages =
        new PackageChoice(
            build.packages().selection(),
            published,
            stated ? LockAuthor.SYNC : LockAuthor.EARLIER_SYNC,
            stated ? Optional.of(new PackageChoice.Stated(chosen, wheels())) : Optional.empty());
    BuildDeps tools = chosen.fromSource() ? BuildDeps.SOURCE : BuildDeps.BINARY;
    return new SyncRequest(
        source,
        build
            .with(packages)
            .with(
                List.of(input()),
                settings.toRebuild(wheels(), settings.epoch(), tools, settings.repair())),
        choice,
        chosen,
        mode,
        install,
        supply,
        command);
  }

  SyncRequest with(LockKind chosen) {
    return with(chosen, build.packages().onlyBinary(), isStated());
  }

  /// Whether the settings hold its choices, or will.
  boolean isStated() {
    return build.packages().stated().isPresent();
  }

  /// A hermetic build repairs unasked.
  Repair repair() {
    Repair asked = build.settings().repair();
    return kind.hermetic() ? asked.grafting() : asked;
  }

  Path input() {
    return source.input();
  }

  Path project() {
    return source.root();
  }

  Path lockFile() {
    return source.lockFile();
  }

  Path verifiedFile() {
    return source.verifiedFile();
  }

  Path wheels() {
    return build.settings().output().normalize();
  }

  Installer installer() {
    return Installer.of(input());
  }

  /// A planner that reads the input as part of its project.
  Planner planner(BuildService service, Listener listener) {
    Planner planner = service.planner(build, BuildService.once(listener));
    planner.files().open(input(), project(), source.settings());
    return planner;
  }

  /// The error of `--locked`.
  static AsamanException wouldChange(Path file, List<String> differences) {
    return new AsamanException(
        new Problem.Outdated(
            file.toString(),
            Files.exists(file) ? "is not up to date" : "not found",
            differences,
            "run asaman sync without --locked, and commit what it changes"));
  }
}
