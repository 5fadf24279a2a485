package org.asaman.apps.sync;

import static org.asaman.formats.problem.AsamanException.refuseIf;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.asaman.apps.generate.OutputFormat;
import org.asaman.engine.lockfile.BuildLock;
import org.asaman.engine.lockfile.LockFile;
import org.asaman.engine.lockfile.LockKind;
import org.asaman.engine.lockfile.LockReader;
import org.asaman.engine.lockfile.LockTargets;
import org.asaman.engine.request.Settings;
import org.asaman.engine.store.Owners;
import org.asaman.engine.store.Store;
import org.asaman.formats.config.Config;
import org.asaman.formats.otherlocks.InputReader;
import org.asaman.formats.otherlocks.Selection;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.project.ProjectRoot;
import org.asaman.formats.project.RealPath;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.toml.Table;
import org.asaman.proof.input.Baseline;

/// A synced project as a git revision has it. `--since` relies on that state being proved.
///
/// @param lock empty if nothing of that state counts
record EarlierSync(Optional<LockTargets> lock, ListedWheels listed, List<RequirementLine> lines) {
  static final EarlierSync NONE = new EarlierSync(Optional.empty(), ListedWheels.NONE, List.of());

  static EarlierSync of(Baseline baseline, SyncRequest request, Store store) {
    Path scratch = store.temporaryFolder("since").toAbsolutePath();
    try {
      Baseline.Earlier earlier = baseline.of(RealPath.ofEntry(request.input()), scratch);
      refuseIf(
          earlier.revision().isEmpty(),
          "--since " + baseline + " is a file, and says nothing of your wheels",
          "name a git revision");
      return read(earlier, request);
    } catch (IOException e) {
      throw AsamanException.unreadable(request.input(), e);
    } finally {
      store.discard(scratch);
    }
  }

  private static EarlierSync read(Baseline.Earlier earlier, SyncRequest request) {
    Path input = earlier.file();
    Path verified = OutputFormat.REQUIREMENTS.beside(input);
    earlier.revision().orElseThrow().copy(List.of(LockFile.of(input), verified), earlier.root());
    try {
      Config then =
          earlier
              .settings(ProjectRoot.settingsFolder(input).resolve("pyproject.toml"))
              .forInput(input);
      Config now =
          Owners.settingsToVerify(Path.of(request.source().ofRoot().file()))
              .forInput(request.input());
      Settings run = request.build().settings();
      if (then.tableOf(input).isPresent() != now.tableOf(request.input()).isPresent()
          || !run.with(then).equals(run.with(now))
          || !then.judgesLike(now)) {
        return NONE;
      }
      InputReader reader = new InputReader(Map.of(), Map::of, Selection.TO_BUILD);
      earlier.completeIncludes(reader);
      LockTargets lock =
          LockReader.read(
              "",
              Table.text(LockFile.of(input), Table.LOCK_LIMIT, ""),
              request.lockFile().toAbsolutePath().resolveSibling(""));
      return LockKind.of(lock).targets().equals(request.kind().targets())
          ? new EarlierSync(
              Optional.of(lock),
              ListedWheels.read(verified, input),
              reader.parse(input, request.project()).buildable())
          : NONE;
    } catch (AsamanException _) {
      return NONE; // then every wheel is rebuilt
    }
  }

  /// Whether a wheel had this hash and these inputs then.
  ///
  /// @param now the verified file of today
  boolean has(PlannedWheel planned, ListedWheels now) {
    BuildLock current = planned.target().lock();
    Optional<BuildLock> old = lock.flatMap(all -> all.find(current.target()));
    if (old.isEmpty() || planned.step() != PlannedWheel.Step.KEEP || planned.usesOwnTool()) {
      return false;
    }
    SyncedWheel wheel = planned.wheel().orElseThrow();
    Release release = planned.release().orElseThrow();
    RequirementLine line = planned.line();
    return Objects.equals(
            listed.hashes().get(release.withoutLocal()), now.hashes().get(release.withoutLocal()))
        && lines.stream()
            .anyMatch(one ->
                one.project().equals(line.project())
                    && one.hashes().equals(line.hashes())
                    && one.wheelHashes().equals(line.wheelHashes()))
        && planned
            .published()
            .map(file -> !line.wheelHashes().isEmpty() && old.get().published().contains(file))
            .orElseGet(() ->
                old.get().pinsAlike(release, current)
                    && planned.expected(wheel.name()).staleSettings().isEmpty()
                    && (wheel.exists()
                        ? wheel.hasItsName()
                        : listed.notesOf(release).equals(now.notesOf(release))));
  }
}
