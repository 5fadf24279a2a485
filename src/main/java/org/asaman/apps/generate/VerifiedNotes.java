package org.asaman.apps.generate;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.otherlocks.Selection;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Printable;
import org.asaman.formats.project.ProjectFiles;

/// The comments of a verified file that say how it was made. A file without them is still up to
/// date.
public final class VerifiedNotes {
  private static final String OPTIONS = "# Options: ";
  private static final String INPUTS = "    # inputs:";

  private static final Pattern NAME = Pattern.compile("\\w[\\w-]*+");

  private VerifiedNotes() {}

  static String of(Selection selection) {
    return selection.options().isEmpty()
        ? ""
        : OPTIONS + Printable.of(String.join(" ", selection.options())) + "\n";
  }

  static String of(VerifiedFile.Line line) {
    return INPUTS
        + line.wheels().stream()
            .map(wheel ->
                wheel
                    .buildRecord()
                    .map(record -> " " + record.inputs().lockedDigest())
                    .orElse(" published"))
            .sorted()
            .collect(Collectors.joining())
        + "\n";
  }

  /// The groups and extras that a file was made with.
  public static Selection selection(Path file) {
    try {
      return Selection.parse(words(ProjectFiles.start(file, 1 << 16), OPTIONS));
    } catch (IllegalArgumentException e) {
      throw AsamanException.badFile(file, String.valueOf(e.getMessage()), "run asaman-generate");
    }
  }

  /// The digests of the inputs that the listed wheels were built from, by the names of their
  /// projects.
  public static Map<String, List<String>> inputs(String text) {
    Map<String, List<String>> all = new HashMap<>();
    String project = "";
    for (Iterator<String> lines = text.lines().iterator(); lines.hasNext(); ) {
      String line = lines.next().strip();
      Matcher name = NAME.matcher(line);
      if (name.lookingAt()) {
        project = name.group();
      } else if (line.startsWith(INPUTS.strip())) {
        all.computeIfAbsent(project, _ -> new ArrayList<>()).addAll(words(line, INPUTS.strip()));
      }
    }
    return all;
  }

  private static List<String> words(String text, String start) {
    return text.lines()
        .filter(line -> line.startsWith(start))
        .flatMap(line -> Stream.of(line.substring(start.length()).strip().split(" ")))
        .toList();
  }
}
