package org.asaman.formats.snapshot;

import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/// The result of `lstat`, with times in nanoseconds. On Windows, the inode and ctime are 0.
public record UnixFileStat(int mode, long inode, long size, long mtime, long ctime) {
  /// On a file system with coarse timestamps, two changes within this interval may get the same
  /// timestamp.
  public static final Duration TIMESTAMP_GRANULARITY = Duration.ofSeconds(2);

  /// Stands for the target of a broken link.
  public static final UnixFileStat NONE = new UnixFileStat(0, 0, 0, 0, 0);

  /// The kernel's clock for file times advances in steps. Right after a write, a second write could
  /// get the same ctime.
  private static final Duration CLOCK_STEP = Duration.ofMillis(50);

  private static final int TYPE_MASK = 0170000;
  private static final int DIRECTORY = 0040000;
  private static final int REGULAR_FILE = 0100000;
  private static final int SYMLINK = 0120000;
  private static final int READ = 0444;
  private static final int READ_AND_EXECUTE = 0555;

  public static UnixFileStat of(Path path) throws IOException {
    return read(path, LinkOption.NOFOLLOW_LINKS);
  }

  /// Returns the result of `stat`, which follows a symlink.
  public static UnixFileStat ofTarget(Path path) throws IOException {
    return read(path);
  }

  private static UnixFileStat read(Path path, LinkOption... options) throws IOException {
    if (!path.getFileSystem().equals(FileSystems.getDefault())
        || !path.getFileSystem().supportedFileAttributeViews().contains("unix")) {
      BasicFileAttributes basicAttributes =
          Files.readAttributes(path, BasicFileAttributes.class, options);
      int mode =
          basicAttributes.isSymbolicLink()
              ? SYMLINK
              : basicAttributes.isDirectory() ? DIRECTORY | READ_AND_EXECUTE : REGULAR_FILE | READ;
      return new UnixFileStat(
          mode,
          0,
          basicAttributes.size(),
          basicAttributes.lastModifiedTime().to(TimeUnit.NANOSECONDS),
          0);
    }
    Map<String, Object> unixAttributes =
        Files.readAttributes(path, "unix:mode,ino,size,lastModifiedTime,ctime", options);
    return new UnixFileStat(
        (int) longAttribute(unixAttributes, "mode"),
        longAttribute(unixAttributes, "ino"),
        longAttribute(unixAttributes, "size"),
        longAttribute(unixAttributes, "lastModifiedTime"),
        longAttribute(unixAttributes, "ctime"));
  }

  private static long longAttribute(Map<String, Object> attributes, String name) {
    Object value = Objects.requireNonNull(attributes.get(name));
    return value instanceof FileTime time
        ? time.to(TimeUnit.NANOSECONDS)
        : ((Number) value).longValue();
  }

  public boolean isDirectory() {
    return (mode & TYPE_MASK) == DIRECTORY;
  }

  public boolean isRegularFile() {
    return (mode & TYPE_MASK) == REGULAR_FILE;
  }

  public boolean isSymlink() {
    return (mode & TYPE_MASK) == SYMLINK;
  }

  public boolean isExecutable() {
    return (mode & 0100) != 0;
  }

  /// Returns true if everyone can read the file, and either everyone or nobody can execute it.
  public boolean hasStandardMode() {
    return (mode & READ_AND_EXECUTE) == (isDirectory() || isExecutable() ? READ_AND_EXECUTE : READ);
  }

  /// Returns true if the next change to the file is sure to change its ctime.
  ///
  /// Some file systems store only whole seconds. There, a file that was just modified could be
  /// modified again and keep the same ctime.
  public boolean hasReliableCtime() {
    Instant changeTime = Instant.EPOCH.plusNanos(ctime);
    return ctime != 0
        && (ctime % 1_000_000_000 != 0
            || changeTime.plus(TIMESTAMP_GRANULARITY).isBefore(Instant.now()));
  }

  /// Like [#hasReliableCtime], and also false right after a write.
  public boolean revealsNextWrite() {
    return hasReliableCtime()
        && Instant.EPOCH.plusNanos(ctime).plus(CLOCK_STEP).isBefore(Instant.now());
  }
}
