package org.asaman.sync.verified;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.asaman.engine.output.WheelFolder;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.Wording;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.HashedPins;
import org.asaman.formats.requirements.Marker;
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

  /// The wheels that the file itself lists. They let a check without wheels compare all but the
  /// hashes.
  ///
  /// @param applies chooses among the lines of a release that has several
  public WheelFolder listedWheels(Predicate<Marker> applies) {
    try {
      WheelFolder wheels = new WheelFolder(file, "build it with asaman, then run " + command);
      String text = text();
      Set<String> lines = text.lines().collect(Collectors.toSet());
      List<ListedProject> projects = format.listed(file, text);
      Map<Release, Long> counts =
          projects.stream()
              .collect(
                  Collectors.groupingBy(
                      project -> project.release().withoutLocal(), Collectors.counting()));
      for (ListedProject project : projects) {
        if (counts.getOrDefault(project.release().withoutLocal(), 0L) > 1
            && project.marker().filter(applies.negate()).isPresent()) {
          continue;
        }
        boolean foreign = lines.contains(VerifiedFile.comment(project.release()).strip());
        project
            .hashes()
            .forEach(hash ->
                wheels.add(
                    project.release(),
                    () ->
                        new WheelFolder.Checked(file, 0, hash, foreign, Optional.empty(), false)));
      }
      return wheels;
    } catch (AsamanException e) {
      throw outdated(Wording.lines(e.problem()));
    }
  }

  /// Returns the one of two texts that tells an installer the same as the file does.
  ///
  /// @param olderForm the same content, as older releases wrote it
  /// @throws AsamanException with the differences from `expected`, if neither does
  public String check(String expected, Supplier<String> olderForm) {
    String text = text();
    return format.means(text, expected)
        ? expected
        : Optional.of(olderForm.get())
            .filter(form -> format.means(text, form))
            .orElseThrow(() -> outdated(differences(expected, text)));
  }

  public String text() {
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

  private List<String> differences(String expected, String text) {
    Map<ProjectName, List<ListedProject>> there;
    try {
      there = byName(format.listed(file, text));
    } catch (AsamanException e) {
      return Wording.lines(e.problem());
    }
    Map<ProjectName, List<ListedProject>> wanted = byName(format.listed(file, expected));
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
