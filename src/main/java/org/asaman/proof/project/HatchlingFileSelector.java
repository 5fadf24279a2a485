package org.asaman.proof.project;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.toml.TomlTableReader;
import org.asaman.proof.tree.ArchiveMemberPaths;

/// The files that hatchling selects for one target. A target's option replaces the general one.
final class HatchlingFileSelector {
  private static final Pattern NEVER =
      Pattern.compile(
          "(^|/)((__pycache__|\\.(venv|git|hg|hatch|tox|nox|ruff_cache|pytest_cache|mypy_cache|pixi))/|\\.(DS_Store|git)$)");

  private final TrackingProjectFileReader folder;
  private final TomlTableReader general;
  private final TomlTableReader target;
  private final List<String> packages;
  private final List<String> only;
  private final boolean nothing;
  private final boolean doubtful;
  private final GitignorePatterns included;
  private final GitignorePatterns excluded;
  private final GitignorePatterns excludedByName;
  private final GitignorePatterns artifacts;
  private final Map<String, String> sources = new HashMap<>();
  private final Set<String> reserved = new HashSet<>();

  /// @param doubtful whether to select the files too that only some versions do
  HatchlingFileSelector(
      BuildSimulationContext build, TomlTableReader settings, String kind, boolean doubtful) {
    this.doubtful = doubtful;
    folder = build.folder();
    general = settings;
    target = settings.tableAt("targets." + kind);
    boolean guess =
        kind.equals("wheel")
            && Stream.of("include", "packages", "only-include")
                .allMatch(key -> texts(key).isEmpty());
    List<String> guessed = guess ? guess(build).stream().toList() : List.of();
    nothing = guess && guessed.isEmpty();
    packages =
        (guess ? guessed : texts("packages")).stream().map(ArchiveMemberPaths::normal).toList();
    only = texts("only-include").isEmpty() ? packages : texts("only-include");
    included = GitignorePatterns.of(texts("include").stream(), folder);
    excludedByName = GitignorePatterns.of(texts("exclude").stream(), folder);
    excluded =
        GitignorePatterns.of(
            Stream.of(Stream.of("*.py[cdo]", "/dist"), ignored(), texts("exclude").stream())
                .flatMap(Function.identity()),
            folder);
    artifacts = GitignorePatterns.of(texts("artifacts").stream(), folder);
    if (owner("sources").isTable("sources")) {
      pairs("sources").forEach(this::addSource);
    } else {
      texts("sources").forEach(from -> addSource(from, ""));
    }
    packages.stream()
        .filter(path -> path.contains("/") && !sources.containsKey(path + "/"))
        .forEach(path -> sources.put(ArchiveMemberPaths.folder(path), ""));
    pairs("force-include")
        .keySet()
        .forEach(source -> reserved.add(installed(ArchiveMemberPaths.normal(source))));
  }

  /// The source `.` fits only paths that start with `./`, as those of an included `.` do.
  private void addSource(String from, String to) {
    if (!from.matches("\\./?")
        || only.stream().map(ArchiveMemberPaths::normal).anyMatch(String::isEmpty)) {
      sources.put(ArchiveMemberPaths.asFolder(from), ArchiveMemberPaths.asFolder(to));
    }
  }

  private TomlTableReader owner(String key) {
    return target.has(key) ? target : general;
  }

  private List<String> texts(String key) {
    return owner(key).strings(key);
  }

  private Map<String, String> pairs(String key) {
    return owner(key).tableAt(key).toStringMap();
  }

  private boolean isOn(String key) {
    return owner(key).isTrue(key);
  }

  private Stream<String> ignored() {
    return isOn("ignore-vcs")
        ? Stream.empty()
        : Stream.concat(
            folder.text(".gitignore").lines(),
            Stream.of(("\n" + folder.text(".hgignore")).split("\nsyntax: "))
                .filter(part -> part.startsWith("glob\n"))
                .flatMap(part -> part.lines().skip(1)));
  }

  private Optional<String> guess(BuildSimulationContext build) {
    for (String name : List.of(build.name().replaceAll("[^\\w.]+", "_"), build.moduleName())) {
      List<String> spaces = folder.globFiles("*/" + name + "/__init__.py", false);
      Optional<String> found =
          Stream.of(name, "src/" + name)
              .filter(path -> folder.has(path + "/__init__.py"))
              .findFirst()
              .or(() -> Optional.of(name + ".py").filter(folder::has))
              .or(() ->
                  spaces.stream()
                      .filter(_ -> spaces.size() == 1)
                      .map(ArchiveMemberPaths::top)
                      .findFirst());
      if (found.isPresent()) {
        return found;
      }
    }
    return Optional.empty();
  }

  /// The source of each path in the archive.
  Map<String, String> selected() {
    Map<String, String> files = new TreeMap<>();
    if (only.isEmpty()) {
      folder.files("").stream()
          .filter(path ->
              !NEVER.matcher(path).find()
                  && !reserved.contains(installed(path))
                  && isWanted(path, path, false))
          .filter(path ->
              ArchiveMemberPaths.above(path).stream()
                  .noneMatch(outer ->
                      !outer.isEmpty()
                          && (reserved.contains(ArchiveMemberPaths.normal(outer))
                              || (isOn("skip-excluded-dirs") && excluded.matches(outer)))))
          .forEach(path -> files.put(installed(path), path));
    }
    only.forEach(path -> files.putAll(explicit(Map.of(path, path))));
    pairs("force-include")
        .forEach((from, to) ->
            walk(
                from,
                to,
                (path, source) -> {
                  if (folder.has(from) || !reserved.contains(installed(path))) {
                    files.put(installed(path), source);
                  }
                }));
    return files;
  }

  Map<String, String> explicit(Map<String, String> places) {
    Map<String, String> files = new TreeMap<>();
    places.forEach((from, to) ->
        walk(
            from,
            to,
            (path, source) -> {
              if (!reserved.contains(installed(path))
                  && (folder.has(from) || isWanted(path, source, true))) {
                files.put(installed(path), source);
              }
            }));
    return files;
  }

  private void walk(String from, String to, BiConsumer<String, String> visitor) {
    for (String source : folder.files(from)) {
      String rest = source.substring(ArchiveMemberPaths.normal(from).length());
      if (!NEVER.matcher(rest).find()) {
        visitor.accept(ArchiveMemberPaths.join(to, rest), source);
      }
    }
  }

  private boolean isWanted(String path, String source, boolean explicit) {
    return artifacts.matches(path)
        || (!nothing
            && (explicit || included.lines().isEmpty() || included.matches(path))
            && (!isOn("only-packages")
                || folder.has(ArchiveMemberPaths.folder(source) + "__init__.py"))
            && !(doubtful ? excluded.matchesInAllVersions(path) : excluded.matches(path)));
  }

  /// The files that this sdist's `sources` moved, by their former paths. A file counts as moved if
  /// the wheel's settings name its former package, or if the sdist would not pack it where it is.
  Map<String, String> moved(HatchlingFileSelector wheel) {
    Set<String> packed = new HashSet<>(selected().values());
    Set<String> named =
        Stream.concat(wheel.only.stream(), wheel.texts("include").stream())
            .flatMap(
                path -> ArchiveMemberPaths.above(ArchiveMemberPaths.join(path, "file")).stream())
            .collect(Collectors.toSet());
    Map<String, String> moved = new HashMap<>();
    sources.forEach((from, to) -> {
      if (folder.hasFolder(from) || folder.has(to)) {
        return;
      }
      for (String path : folder.files(to)) {
        folder.spend(2000 + 10L * from.length());
        String rest = path.substring(to.length());
        if (named.contains(to.isEmpty() ? from + ArchiveMemberPaths.top(rest + "/") : from)
            || !(packed.contains(path) || isAlwaysPacked(path))) {
          moved.put(from + rest, path);
        }
      }
    });
    return moved;
  }

  /// Settings, readme and licences.
  private static boolean isAlwaysPacked(String path) {
    return !path.contains("/") && (!path.endsWith(".py") || path.equals("hatch_build.py"));
  }

  boolean hasExceptions() {
    return excluded.lines().stream().anyMatch(GitignorePatterns.Line::negated);
  }

  boolean isExcludedByName(String path) {
    return excludedByName.matches(path);
  }

  /// The shortest source that fits decides.
  String installed(String path) {
    return ArchiveMemberPaths.above(path).reversed().stream()
        .filter(sources::containsKey)
        .findFirst()
        .map(source -> sources.get(source) + path.substring(source.length()))
        .orElse(path);
  }
}
