package org.asaman.sync.verifiedfile;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.check.input.AvailableWheelInventory;
import org.asaman.formats.applock.GroupAndExtraSelection;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.DisplayTextSanitizer;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.project.ProjectDependencyFiles;
import org.asaman.formats.wheel.WheelName;
import org.asaman.host.project.WheelWithBuildRecord;

/// Reads and writes the `# Options:`, `# inputs:` and `# wheel:` comments of a verified file. They
/// are optional: a file without them is not considered outdated.
public final class VerifiedComments {
  /// The value in an `# inputs:` comment for a wheel whose build inputs are not known.
  public static final String UNKNOWN = "unknown";

  private static final String OPTIONS = "# Options: ";
  private static final String INPUTS = "    # inputs:";
  private static final String WHEEL = "    # wheel: ";
  private static final String PUBLISHED = "published";
  static final Pattern WHEEL_PATTERN =
      Pattern.compile(
          WHEEL.strip() + " ([\\w.+!-]{1,255}) ([0-9]{1,15}) ([0-9a-f]{16})(?:-([0-9a-f]{16}))?");
  private static final Pattern NAME = Pattern.compile("\\w[\\w-]*+");

  private VerifiedComments() {}

  /// Whether a line is blank or an informational comment, which older asaman versions omitted.
  public static boolean isOptional(String line) {
    return line.isEmpty() || Stream.of(OPTIONS, INPUTS, WHEEL).anyMatch(line::startsWith);
  }

  /// Returns the text of a verified file without its `# inputs:` and `# wheel:` comments.
  public static String withoutWheelComments(String text) {
    return text.replaceAll("(?m)^(" + INPUTS + "|" + WHEEL + ").*\n", "");
  }

  /// Whether a line is an `# inputs:` comment in which at least one digest is unknown.
  public static boolean hasUnknownInputs(String line) {
    return line.contains(UNKNOWN)
        && line.matches(INPUTS + "( ([0-9a-f]{16}|unknown|published)){1,99}");
  }

  static String of(GroupAndExtraSelection selection) {
    return selection.toOptions().isEmpty()
        ? ""
        : OPTIONS + DisplayTextSanitizer.escape(String.join(" ", selection.toOptions())) + "\n";
  }

  /// Renders a package's `# inputs:` line, then its `# wheel:` lines in the same order.
  ///
  /// @param known the data for the `# wheel:` lines, by file name
  static String of(VerifiedFile.Line line, Map<String, WheelComment> known) {
    List<String> inputs = new ArrayList<>();
    List<WheelComment> sealed = new ArrayList<>();
    for (AvailableWheelInventory.CheckedWheel wheel : line.wheels()) {
      WheelComment comment = known.get(String.valueOf(wheel.file().getFileName()));
      if (comment == null || comment.size() != wheel.size()) {
        inputs.add(
            wheel
                .buildRecord()
                .map(record -> record.inputs().lockedInputsDigest())
                .orElse(PUBLISHED));
      } else {
        inputs.add(comment.inputs());
        comment.seal().ifPresent(_ -> sealed.add(comment));
      }
    }
    String text = INPUTS + inputs.stream().sorted().collect(Collectors.joining(" ", " ", "\n"));
    if (sealed.size() < line.wheels().size()) {
      return text;
    }
    return text
        + sealed.stream()
            .sorted(
                Comparator.comparing(WheelComment::inputs).thenComparing(WheelComment::fileName))
            .map(comment ->
                WHEEL
                    + "%s %s %s\n"
                        .formatted(
                            comment.fileName(), comment.size(), comment.seal().orElseThrow()))
            .collect(Collectors.joining());
  }

  /// Parses the `# wheel:` comments. Files from older asaman versions have none.
  public static List<WheelComment> wheels(String text) {
    List<WheelComment> comments = new ArrayList<>();
    Iterator<String> inputs = Collections.emptyIterator();
    for (Iterator<String> lines = text.lines().iterator(); lines.hasNext(); ) {
      String line = lines.next().strip();
      Matcher comment = WHEEL_PATTERN.matcher(line);
      if (line.startsWith(INPUTS.strip())) {
        inputs = digests(line).iterator();
      } else if (comment.matches()
          && inputs.hasNext()
          && WheelName.tryParse(comment.group(1)).isPresent()) {
        comments.add(
            new WheelComment(
                comment.group(1),
                Long.parseLong(comment.group(2)),
                inputs.next(),
                Optional.of(
                    new WheelSeal(comment.group(3), Optional.ofNullable(comment.group(4))))));
      }
    }
    return comments;
  }

  /// Returns a test for whether one of these verified files names a wheel as built by asaman.
  public static Predicate<Path> readBuiltWheels(List<Path> files) {
    String text =
        files.stream().map(ProjectDependencyFiles::readText).collect(Collectors.joining("\n"));
    Set<String> names =
        wheels(text).stream().map(WheelComment::fileName).collect(Collectors.toSet());
    return wheel ->
        names.contains(String.valueOf(wheel.getFileName()))
            && text.contains(WheelWithBuildRecord.hashWheel(wheel).hash());
  }

  /// Reads the groups and extras that a verified file was generated with.
  public static GroupAndExtraSelection selection(Path file) {
    return ExceptionTranslator.parse(
        () ->
            GroupAndExtraSelection.parse(
                valuesAfter(ProjectDependencyFiles.readPrefix(file, 1 << 16), OPTIONS)),
        reason ->
            AsamanException.badFile(
                file, reason, Hint.of("regenerate the file with `asaman-generate`")));
  }

  /// Parses the `# inputs:` comments into the digests of the build inputs, by package name.
  public static Map<String, List<String>> inputs(String text) {
    Map<String, List<String>> byPackage = new HashMap<>();
    String project = "";
    for (Iterator<String> lines = text.lines().iterator(); lines.hasNext(); ) {
      String line = lines.next().strip();
      Matcher name = NAME.matcher(line);
      if (name.lookingAt()) {
        project = name.group();
      } else if (line.startsWith(INPUTS.strip())) {
        byPackage.computeIfAbsent(project, _ -> new ArrayList<>()).addAll(digests(line));
      }
    }
    return byPackage;
  }

  /// Parses the digests of an `# inputs:` comment, and drops any other, untrusted text.
  private static List<String> digests(String line) {
    return valuesAfter(line, INPUTS.strip()).stream().filter(NAME.asMatchPredicate()).toList();
  }

  private static List<String> valuesAfter(String text, String prefix) {
    return text.lines()
        .filter(line -> line.startsWith(prefix))
        .flatMap(line -> Stream.of(line.substring(prefix.length()).strip().split(" ")))
        .toList();
  }
}
