package org.asaman.apps.generate;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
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
    for (String line : text.lines().toList()) {
      if (line.matches("\\w.*")) {
        project = line.replaceFirst("[^\\w-].*", "");
      }
      all.computeIfAbsent(project, _ -> new ArrayList<>()).addAll(words(line, INPUTS));
    }
    return all;
  }

  /// Whether two texts are equal but for these comments, and for the line ends that git writes on
  /// Windows. A comment that could change how pip reads the file counts as a difference.
  public static boolean sameWithout(String one, String other) {
    Pattern notes =
        Pattern.compile(
            "(?<=[^\\\\]\n)(" + OPTIONS + "(?!.*coding=)[\\w =.-]*\n|" + INPUTS + "[\\w ]*\n\n?)");
    UnaryOperator<String> bare = text -> notes.matcher(text.replace("\r\n", "\n")).replaceAll("");
    return bare.apply(one).equals(bare.apply(other));
  }

  private static List<String> words(String text, String start) {
    return text.lines()
        .filter(line -> line.startsWith(start))
        .flatMap(line -> Stream.of(line.substring(start.length()).strip().split(" ")))
        .toList();
  }
}
