package org.asaman.engine.host.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Problem;

/// Expands a folder given on the command line into the files it contains.
public final class FolderArgumentExpander {
  private FolderArgumentExpander() {}

  /// Returns the files in `folder` that match `pattern`, sorted. Throws if none matches. In a
  /// shared folder such as `/tmp`, also throws if a file belongs to an untrusted user.
  public static List<Path> listMatching(Path folder, Pattern pattern, String noMatchMessage) {
    try (Stream<Path> entries = Files.list(folder)) {
      List<Path> files =
          entries
              .filter(
                  file -> pattern.matcher(file.toString()).matches() && Files.isRegularFile(file))
              .sorted()
              .toList();
      if (files.isEmpty()) {
        throw AsamanException.badFile(
            folder, noMatchMessage, Hint.of("name a file in it, or another folder"));
      }
      files.forEach(file -> UnixFileOwnership.requireTrusted(file, folder));
      return files;
    } catch (IOException e) {
      throw new AsamanException(
          new Problem.BadFile(folder.toString(), "is not a folder that can be read"), e);
    }
  }
}
