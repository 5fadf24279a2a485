package org.asaman.host.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.project.DirectoryLister;

/// Expands a folder given on the command line into the files it contains.
public final class FolderArgumentExpander {
  private FolderArgumentExpander() {}

  /// Returns the files in `folder` that match `pattern`, sorted. Throws if none matches. In a
  /// shared folder such as `/tmp`, also throws if a file belongs to an untrusted user.
  public static List<Path> listMatching(Path folder, Pattern pattern, String noMatchMessage) {
    try {
      List<Path> files =
          DirectoryLister.listUntracked(folder).stream()
              .filter(
                  file -> pattern.matcher(file.toString()).matches() && Files.isRegularFile(file))
              .toList();
      if (files.isEmpty()) {
        throw AsamanException.badFile(
            folder, noMatchMessage, Hint.of("pass the path of a file, or another directory"));
      }
      files.forEach(file -> UnixFileOwnership.requireTrusted(file, folder));
      return files;
    } catch (IOException e) {
      throw AsamanException.badFile(
          folder, "failed to list the directory", e, Hint.of("check the path and its permissions"));
    }
  }
}
