package org.asaman.sync.write;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.build.plan.OutputAsInputGuard;
import org.asaman.build.steps.output.OutputFolder;
import org.asaman.check.input.AvailableWheelInventory;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.project.WheelWithBuildRecord;
import org.asaman.sync.log.SyncChange;
import org.asaman.sync.log.SyncLog;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.plan.StrayFiles;
import org.asaman.sync.plan.SyncPlan;
import org.asaman.sync.read.SyncProject;
import org.asaman.sync.read.SyncRequest;
import org.asaman.sync.read.WheelFile;

/// Copies new wheels into the output folder, and removes the outdated ones. Before it deletes or
/// replaces a wheel, it saves a copy in the cache.
record WheelFolderUpdate(
    DiskCacheStore store,
    TrackedFiles tracked,
    SyncProject project,
    WheelOwnership ownership,
    SyncLog log) {
  private static final Hint SEPARATE_OUTPUT_HINT =
      Hint.of("give each lock file its own wheel directory with `--output`");

  /// Copies new wheels into the folder, after checking that each may be written.
  void addWheels(SyncPlan plan, List<WheelFile> outdated) {
    AsamanException.throwIfAny(
        plan.wheels().stream().flatMap(planned -> obstacle(planned).stream()).distinct().toList());
    List<WheelFile> added =
        plan.files().stream().filter(wheel -> wheel.origin() != WheelFile.Origin.KEPT).toList();
    Set<Path> withOwnTools =
        plan.wheels().stream()
            .filter(PlannedWheel::usesOwnTool)
            .map(planned -> planned.chosenWheel().file())
            .collect(Collectors.toSet());
    List<Path> changed = new ArrayList<>(outdated.stream().map(WheelFile::file).toList());
    for (WheelFile wheel : added) {
      existing(wheel)
          .filter(old -> !old.digest().equals(wheel.digest()))
          .ifPresent(old -> {
            changed.add(old.file());
            if (!withOwnTools.contains(wheel.file())) {
              warnOfReplacing(old, wheel);
            }
          });
      if (AvailableWheelInventory.hasRecord(destination(wheel)) && !hasEqualRecord(wheel)) {
        changed.add(AvailableWheelInventory.recordPath(destination(wheel)));
      }
    }
    requireRemovable(project.request(), tracked, changed);

    // This comes first, so that the next sync knows these wheels if this one is killed.
    ownership.remember(Stream.concat(plan.files().stream(), outdated.stream()));
    if (added.isEmpty()) {
      return;
    }
    OutputFolder folder = new OutputFolder(output(), store);
    for (WheelFile wheel : added) {
      Path file = destination(wheel);
      if (Files.isRegularFile(file)
          && !WheelWithBuildRecord.hashWheel(file).equals(wheel.digest())) {
        saveCopy(file);
      }
      Path _ =
          hasEqualRecord(wheel)
              ? folder.write(wheel.fileName(), wheel.digest())
              : wheel.record().isEmpty()
                  ? folder.writeWithoutRecord(wheel.fileName(), wheel.digest())
                  : folder.write(
                      wheel.fileName(), wheel.digest(), store.put(wheel.record().get().toBytes()));
      if (wheel.origin() != WheelFile.Origin.TAGGED) {
        store.putValue(recoverableKey(wheel.digest()), wheel.fileName());
      }
    }
    log.memory().trackWrite(output());
  }

  /// Throws if `--locked` forbids deleting or replacing these files, because git tracks one.
  static void requireRemovable(SyncRequest request, TrackedFiles tracked, List<Path> files) {
    List<Path> committed = request.locked() ? tracked.among(files) : List.of();
    if (!committed.isEmpty()) {
      throw AsamanException.outdated(
          request.output(),
          "the directory is not up to date",
          committed.stream().map(file -> file + " would change").toList(),
          request.updateHint());
    }
  }

  /// Deletes these wheels and their build records. The build record is deleted first, so that an
  /// interrupted run never leaves one without its wheel.
  void remove(List<WheelFile> outdated) {
    for (WheelFile wheel : outdated) {
      saveCopy(wheel.file());
      try {
        Files.deleteIfExists(AvailableWheelInventory.recordPath(wheel.file()));
        Files.deleteIfExists(wheel.file());
      } catch (IOException e) {
        throw AsamanException.badFile(
            wheel.file(), "failed to remove this outdated wheel", e, Hint.of("delete it yourself"));
      }
      log.wrote(output(), new SyncChange.Removed(wheel.file()));
    }
  }

  /// Backs a wheel up in the cache, and says where if it may be the only copy. It is not if git has
  /// the same bytes, or if an earlier sync built or downloaded them.
  private void saveCopy(Path file) {
    if (Files.isRegularFile(file)) {
      boolean isRecoverable =
          store.findValue(recoverableKey(WheelWithBuildRecord.hashWheel(file))).isPresent()
              || tracked.canRestore(file);
      Message message =
          Message.of("saved a copy of " + file).withDetail("as " + store.backUp(file));
      if (isRecoverable) {
        log.verbose(message);
      } else {
        log.note(
            message.withDetail("this sync replaces or removes it, and it may be the only copy"));
      }
    }
  }

  /// Returns the cache key that marks a wheel as built or downloaded here. A cached blob does not
  /// show that, because a sync also caches the wheels that it finds in the output folder.
  private static Digest recoverableKey(Digest wheel) {
    return Digest.ofUtf8("recoverable wheel 1\n" + wheel.hash());
  }

  /// Warns of the files that no verified file lists. They stay, but an installer could take one.
  void warnOfStrays(List<WheelFile> planned) {
    Set<String> names =
        planned.stream().map(WheelFile::fileName).collect(Collectors.toCollection(HashSet::new));
    for (WheelFile wheel : project.allWheels()) {
      if (!names.contains(wheel.fileName()) && ownership.otherVerifiedFile(wheel).isPresent()) {
        names.add(wheel.fileName());
      }
    }
    List<Path> strays =
        StrayFiles.in(new OutputAsInputGuard(output(), project.buildableLines()), names);
    if (!strays.isEmpty()) {
      log.onEvent(StrayFiles.warning(strays));
    }
  }

  private Path output() {
    return project.request().output();
  }

  private Path destination(WheelFile wheel) {
    return output().resolve(wheel.fileName());
  }

  /// Returns the wheel with the same file name that was in the output folder when the sync began.
  private Optional<WheelFile> existing(WheelFile wheel) {
    return project.wheelsOf(wheel.release()).stream()
        .filter(old -> old.file().equals(destination(wheel)))
        .findFirst();
  }

  /// Returns an error if a new wheel would overwrite a file that asaman did not write.
  private Optional<Problem> obstacle(PlannedWheel planned) {
    WheelFile wheel = planned.chosenWheel();
    Optional<WheelFile> existing = existing(wheel);
    if (Files.notExists(destination(wheel), LinkOption.NOFOLLOW_LINKS)
        || existing
            .filter(
                old -> old.digest().equals(wheel.digest()) || ownership.mayReplace(old, planned))
            .isPresent()) {
      return Optional.empty();
    }
    return Optional.of(
        refuseOverwrite(
            project.request(), destination(wheel), existing.flatMap(ownership::otherVerifiedFile)));
  }

  /// @param otherVerifiedFile the verified file of another lock, if it lists `file`
  static Problem refuseOverwrite(SyncRequest request, Path file, Optional<Path> otherVerifiedFile) {
    Message refusal =
        Message.of("refusing to overwrite this file")
            .withCause("it is not the wheel that asaman produces for " + request.input());
    Message message =
        otherVerifiedFile.isPresent()
            ? refusal
                .withDetail(otherVerifiedFile.get() + " lists it")
                .withHints(SEPARATE_OUTPUT_HINT, Hint.of("or use the same settings for both"))
            : refusal
                .withDetail("it may be the only copy")
                .withHints(Hint.of("find out who wrote it, then move or delete it"));
    return new Problem.Outdated(file.toString(), message, List.of());
  }

  private void warnOfReplacing(WheelFile old, WheelFile wheel) {
    // Do not warn if a new wheel replaces one that asaman built and the verified file lists.
    // `ReproducibilityCheck` has already checked that case.
    boolean isUpdate = old.isOwn() && project.listed().has(old) && !project.listed().has(wheel);
    if ((old.inputs().equals(wheel.inputs()) && !isUpdate && (old.isOwn() || !ownership.wrote(old)))
        || (old.record().isEmpty() && old.hasRecordFile() && !wasInterrupted(old, wheel))) {
      String problem = old.file() + " differs from the wheel that its locked inputs produce";
      if (project.request().locked()) {
        throw project.request().wouldChange(output(), List.of(problem));
      }
      log.warn(
          Message.of("replacing a wheel that has unexpected content")
              .withCause(problem)
              .withHints(Hint.of("check who changed the wheel")));
    } else if (!old.hasRecordFile()
        && !ownership.hasWheelComment(old)
        && wheel.record().isPresent()) {
      log.note("replacing " + old.file() + " with a wheel built from source");
    }
    ownership
        .otherVerifiedFile(old)
        .ifPresent(file ->
            log.warn(
                "replacing " + old.file() + ", although " + file + " still lists it",
                SEPARATE_OUTPUT_HINT));
  }

  /// Whether a sync was killed while it replaced `old`. The wheel and the JSON file beside it are
  /// then both from asaman, but from different runs.
  private boolean wasInterrupted(WheelFile old, WheelFile wheel) {
    return (ownership.wrote(old) || project.listed().has(old))
        && (hasEqualRecord(wheel)
            || existingRecord(wheel).filter(ownership::wroteWheelOf).isPresent());
  }

  private Optional<BuildRecord> existingRecord(WheelFile wheel) {
    return ExceptionTranslator.tryGet(
        () -> BuildRecord.read(AvailableWheelInventory.recordPath(destination(wheel))));
  }

  /// Whether the JSON file beside the existing wheel lists the same hash and build inputs. It is
  /// then kept, so that a sync on another machine causes no diff.
  private boolean hasEqualRecord(WheelFile wheel) {
    Optional<BuildRecord> old = existingRecord(wheel);
    if (wheel.origin() == WheelFile.Origin.TAGGED && wheel.record().isEmpty()) {
      // A killed sync may have written the tagged wheel's record, and deleted the untagged one's.
      return old.filter(record ->
              record.wheel().sha256().equals(wheel.digest().hash())
                  && wheel.inputs().equals(Optional.of(record.inputs().lockedInputsDigest())))
          .isPresent();
    }
    return old.isPresent()
        && old.map(BuildRecord::wheel).equals(wheel.record().map(BuildRecord::wheel))
        && old.map(BuildRecord::inputs).equals(wheel.record().map(BuildRecord::inputs));
  }
}
