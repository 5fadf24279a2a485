package org.asaman.engine.host.files;

import java.io.IOException;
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

/// The result of `lstat`, with times in nanoseconds. On Windows, the inode and times are 0.
public record FileStatus(int mode, long inode, long size, long mtime, long ctime) {
  /// A file that was changed just now could change again within the same tick of the clock.
  public static final Duration TICK = Duration.ofSeconds(2);

  private static final int TYPE = 0170000;
  private static final int DIRECTORY = 0040000;
  private static final int REGULAR = 0100000;
  private static final int LINK = 0120000;
  private static final int READ = 0444;
  private static final int READ_AND_EXECUTE = 0555;

  public static FileStatus of(Path path) throws IOException {
    if (!path.getFileSystem().supportedFileAttributeViews().contains("unix")) {
      BasicFileAttributes basic =
          Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
      int mode =
          basic.isSymbolicLink()
              ? LINK
              : basic.isDirectory() ? DIRECTORY | READ_AND_EXECUTE : REGULAR | READ;
      return new FileStatus(mode, 0, basic.size(), 0, 0);
    }
    Map<String, Object> unix =
        Files.readAttributes(
            path, "unix:mode,ino,size,lastModifiedTime,ctime", LinkOption.NOFOLLOW_LINKS);
    return new FileStatus(
        (int) number(unix, "mode"),
        number(unix, "ino"),
        number(unix, "size"),
        number(unix, "lastModifiedTime"),
        number(unix, "ctime"));
  }

  private static long number(Map<String, Object> attributes, String name) {
    Object value = Objects.requireNonNull(attributes.get(name));
    return value instanceof FileTime time
        ? time.to(TimeUnit.NANOSECONDS)
        : ((Number) value).longValue();
  }

  public boolean isDirectory() {
    return (mode & TYPE) == DIRECTORY;
  }

  public boolean isRegularFile() {
    return (mode & TYPE) == REGULAR;
  }

  public boolean isLink() {
    return (mode & TYPE) == LINK;
  }

  public boolean isExecutable() {
    return (mode & 0100) != 0;
  }

  /// Whether everyone may read it, and either everyone or nobody may run it.
  public boolean hasStandardMode() {
    return (mode & READ_AND_EXECUTE) == (isDirectory() || isExecutable() ? READ_AND_EXECUTE : READ);
  }

  /// Whether a later change gives another ctime. Some file systems count only whole seconds.
  public boolean revealsChanges() {
    Instant changed = Instant.EPOCH.plusNanos(ctime);
    return ctime != 0 && (ctime % 1_000_000_000 != 0 || changed.plus(TICK).isBefore(Instant.now()));
  }
}
