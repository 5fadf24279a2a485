package org.asaman.formats.snapshot;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.asaman.formats.problem.ExceptionTranslator;

/// A query of the file system that opens no file. The next run can repeat it.
public sealed interface FileSystemQuery {
  Path path();

  /// Returns the current answer, as a fact for each path.
  SortedMap<Path, String> answer();

  /// Returns the text that [#parse] reads.
  String text();

  static FileSystemQuery parse(String text) {
    String[] fields = text.split("\n", 3);
    return fields[0].equals("type")
        ? new FileType(Path.of(fields[2]))
        : new Listing(Path.of(fields[2]), fields[1]);
  }

  /// Whether a path is missing, a folder, a program or another file, and where its links lead.
  record FileType(Path path) implements FileSystemQuery {
    @Override
    public SortedMap<Path, String> answer() {
      return new TreeMap<>(Map.of(path, type()));
    }

    private String type() {
      if (!Files.exists(path)) {
        return Files.isSymbolicLink(path) ? "broken link" : "missing";
      }
      String type =
          Files.isDirectory(path) ? "folder " : Files.isExecutable(path) ? "program " : "file ";
      return type + ExceptionTranslator.orEmpty(path::toRealPath).orElse(path);
    }

    @Override
    public String text() {
      return "type\n\n" + path;
    }
  }

  /// Which entries of a folder match a glob.
  record Listing(Path path, String glob) implements FileSystemQuery {
    @Override
    public SortedMap<Path, String> answer() {
      SortedMap<Path, String> answer = new TreeMap<>();
      try (DirectoryStream<Path> entries = Files.newDirectoryStream(path, glob)) {
        entries.forEach(entry -> answer.put(entry, "listed"));
      } catch (IOException | DirectoryIteratorException _) {
        answer.put(path, "unreadable");
      }
      return answer;
    }

    @Override
    public String text() {
      return "listing\n" + glob + "\n" + path;
    }
  }
}
