package org.asaman.apps.generate;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.asaman.engine.output.WheelFolder;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.Wording;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.HashedPins;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.toml.Table;

/// Says whether a generated file is up to date: whether generating it now would change a line.
///
/// @param command what writes the file
public record VerifiedFileCheck(Path file, OutputFormat format, String command) {
  /// More differences are counted, not told.
  private static final int MOST = 10;

  private static final long MOST_BYTES = 64L << 20;

  /// @throws AsamanException if there is no such file
  public VerifiedFileCheck {
    if (Files.notExists(file)) {
      throw new AsamanException(
          new Problem.Outdated(file.toString(), "not found", List.of(), "run " + command));
    }
    if (!Files.isRegularFile(file) || file.toFile().length() > MOST_BYTES) {
      throw AsamanException.badFile(
          file, "was not written by asaman", "remove it, then run " + command);
    }
  }

  /// The wheels that the file itself lists, to check all but their hashes.
  public WheelFolder listedWheels() {
    try {
      WheelFolder wheels = new WheelFolder(file, "build it with asaman, then run " + command);
      String text = text();
      Set<String> lines = text.lines().collect(Collectors.toSet());
      for (ListedProject project : format.listed(file, text)) {
        boolean foreign = lines.contains(VerifiedFile.comment(project.release()).strip());
        project
            .hashes()
            .forEach(hash ->
                wheels.add(
                    project.release(), () -> new WheelFolder.Checked(file, 0, hash, foreign)));
      }
      return wheels;
    } catch (AsamanException e) {
      throw outdated(Wording.lines(e.problem()));
    }
  }

  /// Compares the file with what it would be.
  ///
  /// @throws AsamanException with what is out of date
  public void check(VerifiedFile expected) {
    String text = text();
    if (!format.means(text, expected, file)) {
      throw outdated(differences(expected, text));
    }
  }

  private String text() {
    String hint = "remove it, then run " + command;
    return format == OutputFormat.PYLOCK
        ? Table.text(file, MOST_BYTES, hint)
        : HashedPins.text(file, hint);
  }

  private AsamanException outdated(List<String> differences) {
    List<String> told = new ArrayList<>(differences.stream().limit(MOST).toList());
    if (differences.size() > MOST) {
      told.add("and " + (differences.size() - MOST) + " more");
    }
    return new AsamanException(
        new Problem.Outdated(
            file.toString(), "is not up to date", told, "see what changed, then run " + command));
  }

  private List<String> differences(VerifiedFile expected, String text) {
    Map<ProjectName, List<ListedProject>> there;
    try {
      there = byName(format.listed(file, text));
    } catch (AsamanException e) {
      return Wording.lines(e.problem());
    }
    Map<ProjectName, List<ListedProject>> wanted = byName(ListedProject.of(expected));
    List<String> differences = new ArrayList<>();
    wanted.forEach((name, lines) -> {
      if (!there.containsKey(name)) {
        differences.add(pins(lines) + " is missing");
      } else if (!Set.copyOf(lines).equals(Set.copyOf(there.get(name)))) {
        differences.add(difference(there.get(name), lines));
      }
    });
    there.forEach((name, lines) -> {
      if (!wanted.containsKey(name)) {
        differences.add(pins(lines) + " is no longer listed");
      }
    });
    return differences.isEmpty()
        ? List.of(
            "it lists the same wheels with other options or extras, or has text that pip and uv read differently")
        : differences;
  }

  private static String difference(List<ListedProject> there, List<ListedProject> wanted) {
    if (!releases(there).equals(releases(wanted))) {
      return pins(there) + " must be " + pins(wanted);
    }
    return pins(there)
        + (hashes(there).equals(hashes(wanted))
            ? " has a different marker"
            : " has different hashes than its wheels");
  }

  private static Set<Set<Hash>> hashes(List<ListedProject> lines) {
    return lines.stream().map(ListedProject::hashes).collect(Collectors.toSet());
  }

  private static String pins(List<ListedProject> lines) {
    return releases(lines).stream().map(Release::toString).collect(Collectors.joining(" and "));
  }

  private static Set<Release> releases(List<ListedProject> lines) {
    return lines.stream()
        .map(ListedProject::release)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private static Map<ProjectName, List<ListedProject>> byName(List<ListedProject> lines) {
    return lines.stream()
        .collect(
            Collectors.groupingBy(
                line -> line.release().name(), TreeMap::new, Collectors.toList()));
  }
}
