package org.asaman.host.files;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Makes the mtimes in a folder deterministic. Every file gets one fixed mtime, except that a
/// Python module gets the mtime stored in its `.pyc` file. Python would otherwise ignore the
/// bytecode as stale.
public final class FileTimeNormalizer {
  /// The mtime to give files, which equals asaman's default `SOURCE_DATE_EPOCH`. A build backend
  /// may copy files from its environment, and those files should not be newer than
  /// `SOURCE_DATE_EPOCH`.
  private static final FileTime FIXED_MTIME = FileTime.from(Instant.ofEpochSecond(1_309_379_017));

  /// Matches a name such as `module.cpython-311.pyc`, and captures the module name.
  private static final Pattern BYTECODE_NAME_PATTERN = Pattern.compile("(.+)\\.[^.]+\\.pyc");

  private FileTimeNormalizer() {}

  public static void normalizeTree(Path root) throws IOException {
    Map<Path, FileTime> moduleMtimes = new HashMap<>();
    try (Stream<Path> paths = Files.walk(root)) {
      for (Path file :
          (Iterable<Path>) paths.filter(path -> !Files.isSymbolicLink(path))::iterator) {
        Files.setLastModifiedTime(file, FIXED_MTIME);
        Matcher matcher = BYTECODE_NAME_PATTERN.matcher(String.valueOf(file.getFileName()));
        Path folder = file.getParent();
        if (matcher.matches()
            && folder != null
            && folder.endsWith("__pycache__")
            && Files.isRegularFile(file)) {
          Path module = folder.resolveSibling(matcher.group(1) + ".py");
          readSourceMtime(file)
              .ifPresent(time ->
                  moduleMtimes.merge(module, time, BinaryOperator.maxBy(FileTime::compareTo)));
        }
      }
    }
    for (var module : moduleMtimes.entrySet()) {
      if (Files.isRegularFile(module.getKey(), LinkOption.NOFOLLOW_LINKS)) {
        Files.setLastModifiedTime(module.getKey(), module.getValue());
      }
    }
  }

  /// Returns the mtime of the `.py` file as stored in a `.pyc` header (bytes 8 to 11). Returns
  /// empty for a hash-based `.pyc` file, which has nonzero flags (bytes 4 to 7).
  private static Optional<FileTime> readSourceMtime(Path bytecodeFile) throws IOException {
    try (InputStream in = Files.newInputStream(bytecodeFile)) {
      byte[] header = in.readNBytes(16);
      ByteBuffer buffer = ByteBuffer.wrap(header).order(ByteOrder.LITTLE_ENDIAN);
      return header.length == 16 && buffer.getInt(4) == 0
          ? Optional.of(
              FileTime.from(Instant.ofEpochSecond(Integer.toUnsignedLong(buffer.getInt(8)))))
          : Optional.empty();
    }
  }

  /// Sets the mtime of one file or folder to [#FIXED_MTIME]. Do not use this on a `.py` file with a
  /// timestamp-based `.pyc` file, because Python would then treat the bytecode as stale.
  public static void setFixedMtime(Path file) throws IOException {
    if (!file.toFile().setLastModified(FIXED_MTIME.toMillis())) {
      throw new IOException("failed to set the modification time of " + file);
    }
  }
}
