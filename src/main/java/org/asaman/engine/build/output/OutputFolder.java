package org.asaman.engine.build.output;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.UserPrincipal;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.asaman.engine.service.event.ProgressEvent;
import org.asaman.engine.service.request.OutputLayout;
import org.asaman.engine.host.cache.HostFileCache;
import org.asaman.engine.host.files.StaleTempFileCleaner;
import org.asaman.engine.host.files.FilePermissions;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.engine.host.files.AtomicFile;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;

/// The folder that wheels go to: every file in it is whole, at any moment.
public final class OutputFolder {
  private static final Set<PosixFilePermission> WRITABLE =
      Set.of(PosixFilePermission.GROUP_WRITE, PosixFilePermission.OTHERS_WRITE);

  private static final Duration LONG_AGO = Duration.ofDays(1);
  private static final String HINT = "correct that, or choose another output folder";

  private final Path folder;
  private final Path records;
  private final Map<String, Digest> placed = new ConcurrentHashMap<>();
  private final CacheStore store;
  private final UserPrincipal user;

  public OutputFolder(Path folder, CacheStore store) {
    this(folder, OutputLayout.WHEELS, store);
  }

  public OutputFolder(Path folder, OutputLayout layout, CacheStore store) {
    this.records = layout.recordsFolder(folder);
    this.folder = folder;
    this.store = store;
    try {
      Files.createDirectories(records);
      user = FilePermissions.currentUser();
      StaleTempFileCleaner.removeOlderThan(folder, Instant.now().minus(LONG_AGO));
    } catch (IOException e) {
      throw AsamanException.badFile(folder, "cannot be written", e, HINT);
    }
  }

  /// Places a wheel with its record; the record first, so that no wheel is ever without one.
  ///
  /// Two different wheels of one name in one run are refused: the one that comes last would be the
  /// one that stays.
  public Path place(String fileName, Digest wheel, Digest record) {
    Digest other = placed.putIfAbsent(fileName, wheel);
    if (other != null && !other.equals(wheel)) {
      throw AsamanException.badWheel(
          fileName,
          "was built twice with different content; keep only one of the two requirements");
    }
    Path beside = place(records.resolve(fileName + BuildRecord.SUFFIX), record);
    if (!records.equals(folder)) {
      delete(
          folder.resolve(
              fileName + BuildRecord.SUFFIX)); // of an earlier build, and no file to upload
    }
    try {
      return place(fileName, wheel);
    } catch (AsamanException e) {
      delete(beside); // it would describe no wheel, or an older one
      throw e;
    }
  }

  /// Places a wheel that others built. The record of an earlier build would not describe it.
  public Path placeWithoutRecord(String fileName, Digest wheel) {
    Path file = place(fileName, wheel);
    delete(folder.resolve(fileName + BuildRecord.SUFFIX));
    return file;
  }

  private static void delete(Path file) {
    try {
      Files.deleteIfExists(file);
    } catch (IOException _) {
      // The user learns why the wheel cannot be written.
    }
  }

  /// Places a file of the store, unless the very same is there and nobody else can change it.
  public Path place(String fileName, Digest content) {
    return place(folder.resolve(fileName), content);
  }

  private Path place(Path target, Digest content) {
    if (isOwn(target) && isThere(target, content)) {
      return target;
    }
    ExceptionTranslator.write(
        target, HINT, () -> AtomicFile.writeWorldReadable(target, out -> Files.copy(store.verifiedPath(content), out)));
    return target;
  }

  /// Whether another file of that name is there, which [#place] replaces.
  boolean hasOther(String fileName, Digest content) {
    Path target = folder.resolve(fileName);
    return !placed.containsKey(fileName)
        && Files.isRegularFile(target, NOFOLLOW_LINKS)
        && !isThere(target, content);
  }

  /// The note for the user, if [#place] will replace another file.
  Optional<ProgressEvent> replacing(String fileName, Digest content) {
    return hasOther(fileName, content)
        ? Optional.of(new ProgressEvent.WheelReplaced(fileName))
        : Optional.empty();
  }

  private boolean isOwn(Path target) {
    try {
      PosixFileAttributes file =
          Files.readAttributes(target, PosixFileAttributes.class, NOFOLLOW_LINKS);
      return file.isRegularFile()
          && file.owner().equals(user)
          && Collections.disjoint(file.permissions(), WRITABLE);
    } catch (IOException | UnsupportedOperationException _) {
      return false; // it is not there, or nobody knows whose it is
    }
  }

  private boolean isThere(Path target, Digest content) {
    return ExceptionTranslator.orEmpty(() ->
            Files.size(target) == content.size()
                && HostFileCache.backedBy(store).digest(target).equals(content))
        .orElse(false);
  }
}
