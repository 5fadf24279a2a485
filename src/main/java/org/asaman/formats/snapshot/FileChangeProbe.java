package org.asaman.formats.snapshot;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/// A question about the file system, such as "is this path a folder?" or "which files are in it?".
/// The next asaman run asks again, and compares the answers to detect changes. No file content is
/// read.
///
/// The launcher's `replay.py` asks the same questions, and must give identical answer strings.
public sealed interface FileChangeProbe {
  Path path();

  /// Queries the file system, and returns the current state of each path, such as `missing`.
  SortedMap<Path, String> execute();

  /// Encodes this probe in the format that [#parse] reads.
  String serialize();

  static FileChangeProbe parse(String text) {
    String[] fields = text.split("\n", 3);
    Path path = Path.of(fields[2]);
    return switch (fields[0]) {
      case "type" -> new FileType(path);
      case "ctime" -> new ChangeTime(path);
      default -> new Listing(path, fields[1]);
    };
  }

  /// Queries the ctime of a file or folder in nanoseconds, following symlinks. The answer is -1 if
  /// there is no ctime.
  record ChangeTime(Path path) implements FileChangeProbe {
    @Override
    public SortedMap<Path, String> execute() {
      long nanos;
      try {
        nanos = ((FileTime) Files.getAttribute(path, "unix:ctime")).to(TimeUnit.NANOSECONDS);
      } catch (IOException | UnsupportedOperationException _) {
        nanos = -1;
      }
      return new TreeMap<>(Map.of(path, Long.toString(nanos)));
    }

    @Override
    public String serialize() {
      return "ctime\n\n" + path;
    }
  }

  /// Queries a path's type (missing, folder, executable or other file) and its symlink target.
  record FileType(Path path) implements FileChangeProbe {
    @Override
    public SortedMap<Path, String> execute() {
      return new TreeMap<>(Map.of(path, InputFile.asOfNow(path).describeType()));
    }

    @Override
    public String serialize() {
      return "type\n\n" + path;
    }
  }

  /// Queries the entries of a folder that match a glob.
  record Listing(Path path, String glob) implements FileChangeProbe {
    @Override
    public SortedMap<Path, String> execute() {
      SortedMap<Path, String> result = new TreeMap<>();
      try (DirectoryStream<Path> entries = Files.newDirectoryStream(path, glob)) {
        entries.forEach(entry -> result.put(entry, "listed"));
      } catch (IOException | DirectoryIteratorException _) {
        result.put(path, "unreadable");
      }
      return result;
    }

    @Override
    public String serialize() {
      return "listing\n" + glob + "\n" + path;
    }
  }
}
