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
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.engine.host.cache.HostFileCache;
import org.asaman.engine.host.files.AtomicFile;
import org.asaman.engine.host.files.FilePermissions;
import org.asaman.engine.host.files.StaleTempFileCleaner;
import org.asaman.engine.service.event.ProgressEvent;
import org.asaman.engine.service.request.OutputFolderLayout;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;

/// Writes wheels and build records to the output folder. Writes are atomic, so a partial file is
/// never visible.
public final class OutputFolder {
  private static final Set<PosixFilePermission> WRITABLE_BY_OTHERS =
      Set.of(PosixFilePermission.GROUP_WRITE, PosixFilePermission.OTHERS_WRITE);

  private static final Duration MAX_TEMP_FILE_AGE = Duration.ofDays(1);
  private static final String HINT = "correct that, or choose another output folder";

  private final Path folder;
  private final Path recordFolder;
  private final Map<String, Digest> writtenWheels = new ConcurrentHashMap<>();
  private final CacheStore store;
  private final UserPrincipal user;

  public OutputFolder(Path folder, CacheStore store) {
    this(folder, OutputFolderLayout.WHEELS, store);
  }

  public OutputFolder(Path folder, OutputFolderLayout layout, CacheStore store) {
    this.recordFolder = layout.recordsFolder(folder);
    this.folder = folder;
    this.store = store;
    try {
      Files.createDirectories(recordFolder);
      user = FilePermissions.currentUser();
      StaleTempFileCleaner.removeOlderThan(folder, Instant.now().minus(MAX_TEMP_FILE_AGE));
    } catch (IOException e) {
      throw AsamanException.badFile(folder, "cannot be written", e, HINT);
    }
  }

  /// Writes a wheel and its build record. The record goes first, so that the wheel never exists
  /// without one.
  ///
  /// Throws if this run already wrote a different wheel with the same name, which would otherwise
  /// be silently overwritten.
  public Path write(String fileName, Digest wheel, Digest record) {
    Digest previousDigest = writtenWheels.putIfAbsent(fileName, wheel);
    if (previousDigest != null && !previousDigest.equals(wheel)) {
      throw AsamanException.badWheel(
          fileName,
          "was built twice with different content; keep only one of the two requirements");
    }
    Path recordFile = write(recordFolder.resolve(fileName + BuildRecord.SUFFIX), record);
    if (!recordFolder.equals(folder)) {
      deleteQuietly(
          folder.resolve(
              // An earlier build's record must not stay among the files to upload.
              fileName + BuildRecord.SUFFIX));
    }
    try {
      return write(fileName, wheel);
    } catch (AsamanException e) {
      deleteQuietly(recordFile); // Without the new wheel, its build record would be wrong.
      throw e;
    }
  }

  /// Writes a wheel that was built elsewhere, and deletes any stale build record for that file
  /// name.
  public Path writeWithoutRecord(String fileName, Digest wheel) {
    Path file = write(fileName, wheel);
    deleteQuietly(folder.resolve(fileName + BuildRecord.SUFFIX));
    return file;
  }

  private static void deleteQuietly(Path file) {
    try {
      Files.deleteIfExists(file);
    } catch (IOException _) {
      // Best effort: do not mask the error from writing the wheel.
    }
  }

  /// Copies a file from the cache, unless an identical file that no other user can modify is
  /// already there.
  public Path write(String fileName, Digest content) {
    return write(folder.resolve(fileName), content);
  }

  private Path write(Path target, Digest content) {
    if (isWritableOnlyByUser(target) && hasContent(target, content)) {
      return target;
    }
    ExceptionTranslator.write(
        target,
        HINT,
        () ->
            AtomicFile.writeWorldReadable(
                target, out -> Files.copy(store.verifiedPath(content), out)));
    return target;
  }

  /// Returns true if [#write] would replace a different file that was there before this run.
  boolean wouldReplace(String fileName, Digest content) {
    Path target = folder.resolve(fileName);
    return !writtenWheels.containsKey(fileName)
        && Files.isRegularFile(target, NOFOLLOW_LINKS)
        && !hasContent(target, content);
  }

  /// Returns the event to report if [#write] is about to replace a different file.
  Optional<ProgressEvent> replacementEvent(String fileName, Digest content) {
    return wouldReplace(fileName, content)
        ? Optional.of(new ProgressEvent.WheelReplaced(fileName))
        : Optional.empty();
  }

  private boolean isWritableOnlyByUser(Path target) {
    try {
      PosixFileAttributes attributes =
          Files.readAttributes(target, PosixFileAttributes.class, NOFOLLOW_LINKS);
      return attributes.isRegularFile()
          && attributes.owner().equals(user)
          && Collections.disjoint(attributes.permissions(), WRITABLE_BY_OTHERS);
    } catch (IOException | UnsupportedOperationException _) {
      return false; // The file is missing, or its owner is unknown.
    }
  }

  private boolean hasContent(Path target, Digest content) {
    return ExceptionTranslator.tryRead(() ->
            Files.size(target) == content.size()
                && HostFileCache.backedBy(store).digest(target).equals(content))
        .orElse(false);
  }
}
