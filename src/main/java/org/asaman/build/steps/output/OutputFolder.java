package org.asaman.build.steps.output;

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
import org.asaman.build.request.OutputFolderLayout;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.cache.FileDependentResultCache;
import org.asaman.host.event.ProgressEvent;
import org.asaman.host.files.AtomicFile;
import org.asaman.host.files.FilePermissions;
import org.asaman.host.files.StaleTempFileCleaner;

/// Writes wheels and their build records (`*.build.json`) to the output folder. Writes are atomic,
/// so a partial file is never visible.
public final class OutputFolder {
  private static final Set<PosixFilePermission> WRITABLE_BY_OTHERS =
      Set.of(PosixFilePermission.GROUP_WRITE, PosixFilePermission.OTHERS_WRITE);

  private static final Duration MAX_TEMP_FILE_AGE = Duration.ofDays(1);
  private static final Hint HINT =
      Hint.of("check its permissions and free space, or choose another output directory");

  private final Path folder;
  private final OutputFolderLayout layout;
  private final Path recordFolder;
  private final Map<String, Digest> writtenWheels = new ConcurrentHashMap<>();
  private final DiskCacheStore store;
  private final UserPrincipal user;

  public OutputFolder(Path folder, DiskCacheStore store) {
    this(folder, OutputFolderLayout.WHEELS, store);
  }

  public OutputFolder(Path folder, OutputFolderLayout layout, DiskCacheStore store) {
    this.recordFolder = layout.recordsFolder(folder);
    this.folder = folder;
    this.layout = layout;
    this.store = store;
    try {
      Files.createDirectories(recordFolder);
      user = FilePermissions.currentUser();
      StaleTempFileCleaner.removeOlderThan(folder, Instant.now().minus(MAX_TEMP_FILE_AGE));
    } catch (IOException e) {
      throw AsamanException.badFile(folder, "failed to write to the output directory", e, HINT);
    }
  }

  OutputFolderLayout layout() {
    return layout;
  }

  /// Writes a wheel and its build record (`*.build.json`). The record is written first, so the
  /// wheel never exists without it.
  ///
  /// Throws if this run already wrote a different wheel with the same name, instead of silently
  /// overwriting that wheel.
  public Path write(String fileName, Digest wheel, Digest record) {
    Digest previousDigest = writtenWheels.putIfAbsent(fileName, wheel);
    if (previousDigest != null && !previousDigest.equals(wheel)) {
      throw new AsamanException(
          new Problem.BuildFailed(
              fileName,
              Message.of(
                  "the wheel was built twice with different content",
                  Hint.of("keep only one of the two requirements that produce it"))));
    }
    Path recordFile = write(recordFolder.resolve(fileName + BuildRecord.SUFFIX), record);
    if (!recordFolder.equals(folder)) {
      // Delete this wheel's old .build.json. The folder must hold only files that can be
      // uploaded to a package index.
      deleteQuietly(folder.resolve(fileName + BuildRecord.SUFFIX));
    }
    try {
      return write(fileName, wheel);
    } catch (AsamanException e) {
      // Writing the wheel failed, so remove the build record that describes it.
      deleteQuietly(recordFile);
      throw e;
    }
  }

  /// Writes a wheel that asaman did not build. Deletes any `*.build.json` left by an earlier build,
  /// because it would describe a different wheel.
  public Path writeWithoutRecord(String fileName, Digest wheel) {
    Path file = write(fileName, wheel);
    deleteQuietly(folder.resolve(fileName + BuildRecord.SUFFIX));
    return file;
  }

  private static void deleteQuietly(Path file) {
    // Ignore a failed cleanup, so that it cannot hide an error from writing the wheel.
    ExceptionTranslator.runQuietly(() -> Files.deleteIfExists(file));
  }

  /// Copies a file from the cache to the output folder. An existing identical file is kept, unless
  /// other users could tamper with it.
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

  /// Returns true if an earlier run left a file with this name but different content.
  boolean wouldReplace(String fileName, Digest content) {
    Path target = folder.resolve(fileName);
    return !writtenWheels.containsKey(fileName)
        && Files.isRegularFile(target, NOFOLLOW_LINKS)
        && !hasContent(target, content);
  }

  /// Returns a "wheel replaced" notice for the user if writing `content` would overwrite a
  /// different wheel from an earlier run.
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
                && FileDependentResultCache.backedBy(store).digest(target).equals(content))
        .orElse(false);
  }
}
