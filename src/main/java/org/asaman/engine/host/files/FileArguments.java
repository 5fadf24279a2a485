package org.asaman.engine.host.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;

/// Files that a command line names, by themselves or by their folder.
public final class FileArguments {
  private FileArguments() {}

  /// The files of a folder with such names. Those that a stranger may have put there are refused.
  ///
  /// @param none what is wrong with a folder without any
  public static List<Path> inside(Path folder, Pattern name, String none) {
    try (Stream<Path> all = Files.list(folder)) {
      List<Path> files =
          all.filter(file -> name.matcher(file.toString()).matches() && Files.isRegularFile(file))
              .sorted()
              .toList();
      if (files.isEmpty()) {
        throw AsamanException.badFile(folder, none, "name a file in it, or another folder");
      }
      files.forEach(file -> FileOwnership.require(file, folder));
      return files;
    } catch (IOException e) {
      throw new AsamanException(
          new Problem.BadFile(folder.toString(), "is not a folder that can be read", ""), e);
    }
  }
}
