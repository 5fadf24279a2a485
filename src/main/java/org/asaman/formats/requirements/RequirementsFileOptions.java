package org.asaman.formats.requirements;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// What the option lines of a requirements file say on all of its requirements; the later line
/// wins, as in pip.
///
/// @param indexUrl replaces the configured index; absent means the configured one
/// @param extraIndexUrls asked after it
/// @param findLinks folders, files and URLs
/// @param prereleases whether they may be picked though none was named, by project
public record RequirementsFileOptions(
    Optional<String> indexUrl,
    List<String> extraIndexUrls,
    boolean noIndex,
    List<String> findLinks,
    Map<String, Prereleases> prereleases,
    boolean requireHashes,
    List<String> trustedHosts) {
  private static final String ALL = ":all:";

  static RequirementsFileOptions of(List<OptionLine> lines) {
    Optional<String> indexUrl = Optional.empty();
    List<String> extraIndexUrls = new ArrayList<>();
    boolean noIndex = false;
    Map<String, Prereleases> prereleases = new TreeMap<>();
    for (OptionLine each : lines) {
      List<OptionLine> line = List.of(each);
      // As pip does, whatever the order on the line.
      if (!values(line, RequirementsOption.NO_INDEX).isEmpty()) {
        noIndex = true;
        indexUrl = Optional.empty();
        extraIndexUrls.clear();
      }
      for (String url : values(line, RequirementsOption.INDEX_URL)) {
        if (!noIndex && !url.isEmpty()) {
          indexUrl = Optional.of(url);
          extraIndexUrls.clear();
        }
      }
      if (!noIndex) {
        extraIndexUrls.addAll(values(line, RequirementsOption.EXTRA_INDEX_URL));
      }
      for (RequirementsOption.Use use : each.options()) {
        switch (use.option()) {
          case PRE -> choose(prereleases, ALL, Prereleases.ALLOW);
          case ALL_RELEASES -> choose(prereleases, use.value(), Prereleases.ALLOW);
          case ONLY_FINAL -> choose(prereleases, use.value(), Prereleases.IF_NEEDED);
          default -> {}
        }
      }
    }
    return new RequirementsFileOptions(
        indexUrl,
        extraIndexUrls,
        noIndex,
        values(lines, RequirementsOption.FIND_LINKS),
        prereleases,
        !values(lines, RequirementsOption.REQUIRE_HASHES).isEmpty(),
        values(lines, RequirementsOption.TRUSTED_HOST));
  }

  public static List<String> values(List<OptionLine> lines, RequirementsOption option) {
    return lines.stream()
        .flatMap(line -> line.options().stream())
        .filter(use -> use.option() == option)
        .map(RequirementsOption.Use::value)
        .toList();
  }

  /// Puts names between commas on one of two opposite lists, from left to right.
  private static <T> void choose(Map<String, T> projects, String names, T side) {
    for (String name : names.split(",", -1)) {
      switch (name) {
        case ":none:" -> projects.values().removeIf(side::equals);
        case ALL -> {
          projects.clear();
          projects.put(ALL, side);
        }
        default -> projects.put(ProjectName.normalise(name), side);
      }
    }
  }

  public Prereleases prereleases(ProjectName name) {
    return prereleases.getOrDefault(
        name.value(), prereleases.getOrDefault(ALL, Prereleases.IF_NEEDED));
  }

  /// The normalised names of which neither pip nor uv takes a wheel. In pip the last option wins,
  /// and in uv `--only-binary` of the same name.
  public static Predicate<String> noBinary(List<OptionLine> lines) {
    List<String> wheels =
        values(lines, RequirementsOption.ONLY_BINARY).stream()
            .flatMap(names -> Stream.of(names.split(",")))
            .map(ProjectName::normalise)
            .toList();
    Map<String, Boolean> chosen = new TreeMap<>();
    lines.stream()
        .flatMap(line -> line.options().stream())
        .filter(
            use -> use.option() == RequirementsOption.NO_BINARY || use.option() == RequirementsOption.ONLY_BINARY)
        .forEach(use -> choose(chosen, use.value(), use.option() == RequirementsOption.NO_BINARY));
    return name ->
        !wheels.contains(name)
            && chosen.getOrDefault(name, chosen.getOrDefault(ALL, false) && !wheels.contains(ALL));
  }
}
