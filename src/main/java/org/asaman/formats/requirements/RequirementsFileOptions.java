package org.asaman.formats.requirements;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The options that apply to a whole requirements file, such as `--index-url`. Later lines override
/// earlier ones, as in pip.
///
/// @param prereleases whether pre-releases are allowed, by normalized project name. The key `:all:`
///   applies to every project
public record RequirementsFileOptions(
    Optional<String> indexUrl,
    List<String> extraIndexUrls,
    boolean noIndex,
    List<String> findLinks,
    Map<String, PrereleaseMode> prereleases,
    boolean requireHashes,
    List<String> trustedHosts) {
  private static final String ALL_PROJECTS = ":all:";

  static RequirementsFileOptions of(List<PipOptionLine> lines) {
    Optional<String> indexUrl = Optional.empty();
    List<String> extraIndexUrls = new ArrayList<>();
    boolean noIndex = false;
    Map<String, PrereleaseMode> prereleases = new TreeMap<>();
    for (PipOptionLine optionLine : lines) {
      List<PipOptionLine> line = List.of(optionLine);
      // Like pip, apply the index options in a fixed order, regardless of their order on the line.
      if (!optionValues(line, PipOption.NO_INDEX).isEmpty()) {
        noIndex = true;
        indexUrl = Optional.empty();
        extraIndexUrls.clear();
      }
      for (String url : optionValues(line, PipOption.INDEX_URL)) {
        if (!noIndex && !url.isEmpty()) {
          indexUrl = Optional.of(url);
          extraIndexUrls.clear();
        }
      }
      if (!noIndex) {
        extraIndexUrls.addAll(optionValues(line, PipOption.EXTRA_INDEX_URL));
      }
      for (PipOption.Occurrence occurrence : optionLine.options()) {
        switch (occurrence.option()) {
          case PRE -> applyProjectList(prereleases, ALL_PROJECTS, PrereleaseMode.ALLOW);
          case ALL_RELEASES ->
              applyProjectList(prereleases, occurrence.value(), PrereleaseMode.ALLOW);
          case ONLY_FINAL ->
              applyProjectList(prereleases, occurrence.value(), PrereleaseMode.IF_NEEDED);
          default -> {}
        }
      }
    }
    return new RequirementsFileOptions(
        indexUrl,
        extraIndexUrls,
        noIndex,
        optionValues(lines, PipOption.FIND_LINKS),
        prereleases,
        !optionValues(lines, PipOption.REQUIRE_HASHES).isEmpty(),
        optionValues(lines, PipOption.TRUSTED_HOST));
  }

  public static List<String> optionValues(List<PipOptionLine> lines, PipOption option) {
    return lines.stream()
        .flatMap(line -> line.options().stream())
        .filter(occurrence -> occurrence.option() == option)
        .map(PipOption.Occurrence::value)
        .toList();
  }

  /// Adds the comma-separated project names of an option such as `--no-binary a,b` to
  /// `modeByProject`.
  ///
  /// As in pip, `:all:` stands for every project, and `:none:` undoes earlier uses of the option.
  private static <T> void applyProjectList(Map<String, T> modeByProject, String names, T mode) {
    for (String name : names.split(",", -1)) {
      switch (name) {
        case ":none:" -> modeByProject.values().removeIf(mode::equals);
        case ALL_PROJECTS -> {
          modeByProject.clear();
          modeByProject.put(ALL_PROJECTS, mode);
        }
        default -> modeByProject.put(ProjectName.normalize(name), mode);
      }
    }
  }

  public PrereleaseMode prereleaseMode(ProjectName name) {
    return prereleases.getOrDefault(
        name.value(), prereleases.getOrDefault(ALL_PROJECTS, PrereleaseMode.IF_NEEDED));
  }

  /// Returns a predicate that tests whether `--no-binary` applies to a normalized project name in
  /// both pip and uv.
  ///
  /// The tools differ if `--only-binary` names the same project. In pip the last option wins, and
  /// in uv `--only-binary` wins.
  public static Predicate<String> noBinary(List<PipOptionLine> lines) {
    List<String> onlyBinaryNames =
        optionValues(lines, PipOption.ONLY_BINARY).stream()
            .flatMap(names -> Stream.of(names.split(",")))
            .map(ProjectName::normalize)
            .toList();
    Map<String, Boolean> noBinaryByProject = new TreeMap<>();
    for (PipOptionLine line : lines) {
      for (PipOption.Occurrence occurrence : line.options()) {
        switch (occurrence.option()) {
          case NO_BINARY -> applyProjectList(noBinaryByProject, occurrence.value(), true);
          case ONLY_BINARY -> applyProjectList(noBinaryByProject, occurrence.value(), false);
          default -> {}
        }
      }
    }
    return name ->
        !onlyBinaryNames.contains(name)
            && noBinaryByProject.getOrDefault(
                name,
                noBinaryByProject.getOrDefault(ALL_PROJECTS, false)
                    && !onlyBinaryNames.contains(ALL_PROJECTS));
  }
}
