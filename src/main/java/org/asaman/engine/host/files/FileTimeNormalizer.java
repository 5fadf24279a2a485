package org.asaman.engine.host.files;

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
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Gives all that is in a folder the times that follow from its contents: one and the same, but for
/// Python's modules that of their bytecode, which else would not be used.
public final class FileTimeNormalizer {
  /// The default SOURCE_DATE_EPOCH: what a backend copies from its environment is no newer.
  private static final FileTime TIME = FileTime.from(Instant.ofEpochSecond(1_309_379_017));

  /// `__pycache__/module.cpython-311.pyc` of `module.py`.
  private static final Pattern BYTECODE = Pattern.compile("(.+)\\.[^.]+\\.pyc");

  private FileTimeNormalizer() {}

  public static void fix(Path root) throws IOException {
    Map<Path, FileTime> modules = new HashMap<>();
    try (Stream<Path> all = Files.walk(root)) {
      for (Path file : (Iterable<Path>) all.filter(each -> !Files.isSymbolicLink(each))::iterator) {
        Files.setLastModifiedTime(file, TIME);
        Matcher name = BYTECODE.matcher(String.valueOf(file.getFileName()));
        Path folder = file.getParent();
        if (name.matches()
            && folder != null
            && folder.endsWith("__pycache__")
            && Files.isRegularFile(file)) {
          Path module = folder.resolveSibling(name.group(1) + ".py");
          time(file).ifPresent(time -> modules.merge(module, time, FileTimeNormalizer::later));
        }
      }
    }
    for (var module : modules.entrySet()) {
      if (Files.isRegularFile(module.getKey(), LinkOption.NOFOLLOW_LINKS)) {
        Files.setLastModifiedTime(module.getKey(), module.getValue());
      }
    }
  }

  /// The header's second word is 0 where the third holds the module's time.
  private static Optional<FileTime> time(Path bytecode) throws IOException {
    try (InputStream in = Files.newInputStream(bytecode)) {
      byte[] header = in.readNBytes(16);
      ByteBuffer words = ByteBuffer.wrap(header).order(ByteOrder.LITTLE_ENDIAN);
      return header.length == 16 && words.getInt(4) == 0
          ? Optional.of(
              FileTime.from(Instant.ofEpochSecond(Integer.toUnsignedLong(words.getInt(8)))))
          : Optional.empty();
    }
  }

  private static FileTime later(FileTime one, FileTime other) {
    return one.compareTo(other) < 0 ? other : one;
  }

  /// Gives one file or folder the common time. It is for folders whose bytecode does not depend on
  /// times.
  public static void level(Path file) throws IOException {
    if (!file.toFile().setLastModified(TIME.toMillis())) {
      throw new IOException("cannot set the time of " + file);
    }
  }
}
