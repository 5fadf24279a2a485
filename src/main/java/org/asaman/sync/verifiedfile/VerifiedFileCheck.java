package org.asaman.sync.verifiedfile;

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
import java.util.stream.Collectors;
import org.asaman.check.input.AvailableWheelInventory;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.HashPinnedRequirements;
import org.asaman.formats.requirements.Marker;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.toml.TomlTableReader;

/// Checks that a verified file is up to date, by comparing it with freshly generated text.
///
/// @param command the command that regenerates the file, for hints
public record VerifiedFileCheck(Path file, OutputFormat format, String command) {
  /// The maximum number of differences that an error lists. The others are only counted.
  private static final int MAX_DIFFERENCES = 10;

  private static final long MAX_BYTES = 64L << 20;

  /// @throws AsamanException if the file is missing, too large or not a regular file
  public VerifiedFileCheck {
    if (Files.notExists(file)) {
      throw AsamanException.outdated(
          file, "the file was not found", List.of(), Hint.of("run `" + command + "`"));
    }
    if (!Files.isRegularFile(file) || file.toFile().length() > MAX_BYTES) {
      throw AsamanException.badFile(
          file,
          "the file was not written by asaman",
          Hint.of("remove it, then run `" + command + "`"));
    }
  }

  /// Returns the wheels that the file lists, for a check that runs without the wheel files.
  ///
  /// @param applies evaluates markers, to choose among several lines for one package
  public AvailableWheelInventory listedWheels(Predicate<Marker> applies) {
    try {
      AvailableWheelInventory wheels =
          new AvailableWheelInventory(
              file, Hint.of("build the wheel with asaman, then run `" + command + "`"));
      String text = text();
      Set<String> lines = text.lines().collect(Collectors.toSet());
      List<PackageEntry> entries = format.listed(file, text);
      Map<Release, Long> counts =
          entries.stream()
              .collect(
                  Collectors.groupingBy(
                      entry -> entry.release().withoutLocal(), Collectors.counting()));
      for (PackageEntry entry : entries) {
        if (counts.getOrDefault(entry.release().withoutLocal(), 0L) > 1
            && entry.marker().filter(applies.negate()).isPresent()) {
          continue;
        }
        boolean published = lines.contains(VerifiedFile.publishedComment(entry.release()).strip());
        for (Hash hash : entry.hashes()) {
          wheels.add(
              entry.release(),
              () ->
                  AvailableWheelInventory.CheckedWheel.withoutContent(
                      file, /* size= */ 0, hash, published, Optional.empty()));
        }
      }
      return wheels;
    } catch (AsamanException e) {
      throw outdated(describeWithoutHints(e.problem()));
    }
  }

  /// Whether the file means the same to an installer as `expected`.
  public boolean matches(String expected) {
    return format.means(text(), expected);
  }

  /// Returns the error that lists how the file differs from `expected`.
  public AsamanException mismatch(String expected) {
    return outdated(differences(expected, text()));
  }

  public String text() {
    Hint hint = Hint.of("remove it, then run `" + command + "`");
    return format == OutputFormat.PYLOCK
        ? TomlTableReader.readText(file, MAX_BYTES, hint)
        : HashPinnedRequirements.readText(file, hint);
  }

  /// Omits the parser's hints, because a generated file should be regenerated and not edited.
  private static List<String> describeWithoutHints(Problem problem) {
    return ProblemFormatter.messages(problem).stream()
        .flatMap(message -> message.withoutHints().lines().stream())
        .toList();
  }

  private AsamanException outdated(List<String> differences) {
    return AsamanException.outdated(
        file,
        "the file is not up to date",
        ProblemFormatter.abbreviateLines(differences, MAX_DIFFERENCES),
        Hint.of("see what changed, then run `" + command + "`"));
  }

  private List<String> differences(String expected, String text) {
    Map<ProjectName, List<PackageEntry>> actual;
    try {
      actual = byName(format.listed(file, text));
    } catch (AsamanException e) {
      return describeWithoutHints(e.problem());
    }
    Map<ProjectName, List<PackageEntry>> wanted = byName(format.listed(file, expected));
    List<String> differences = new ArrayList<>();
    wanted.forEach((name, lines) -> {
      if (!actual.containsKey(name)) {
        differences.add(pins(lines) + " is missing");
      } else if (!Set.copyOf(lines).equals(Set.copyOf(actual.get(name)))) {
        differences.add(difference(actual.get(name), lines));
      }
    });
    actual.forEach((name, lines) -> {
      if (!wanted.containsKey(name)) {
        differences.add(pins(lines) + " is listed, but not required");
      }
    });
    return differences.isEmpty()
        ? List.of("its options or extras differ, or it has text that pip and uv read differently")
        : differences;
  }

  private static String difference(List<PackageEntry> actual, List<PackageEntry> wanted) {
    if (!releases(actual).equals(releases(wanted))) {
      return pins(actual) + " must be " + pins(wanted);
    }
    return pins(actual)
        + (hashes(actual).equals(hashes(wanted))
            ? " has a different marker"
            : " has different hashes than its wheels");
  }

  private static Set<Set<Hash>> hashes(List<PackageEntry> lines) {
    return lines.stream().map(PackageEntry::hashes).collect(Collectors.toSet());
  }

  private static String pins(List<PackageEntry> lines) {
    return releases(lines).stream().map(Release::toString).collect(Collectors.joining(" and "));
  }

  private static Set<Release> releases(List<PackageEntry> lines) {
    return lines.stream().map(PackageEntry::release).collect(Collectors.toCollection(TreeSet::new));
  }

  private static Map<ProjectName, List<PackageEntry>> byName(List<PackageEntry> lines) {
    return lines.stream()
        .collect(
            Collectors.groupingBy(
                line -> line.release().name(), TreeMap::new, Collectors.toList()));
  }
}
