package org.asaman.proof.check.content;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.requirements.MetadataHeaders;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.toml.Table;

/// The build settings of a source distribution, as far as they can be read without running them.
/// Keys are those of `pyproject.toml`, joined by dots.
public final class BuildFiles {
  private final SdistFiles sdist;
  private final Table pyproject;
  private final Optional<String> eggInfo;
  private final Set<String> words;
  final MetadataHeaders pkgInfo;

  BuildFiles(SdistFiles sdist) {
    this.sdist = sdist;
    pyproject =
        Table.parse(
            "pyproject.toml of the source distribution",
            sdist.settings("pyproject.toml"),
            "a rebuild may still verify the wheel");
    pkgInfo = MetadataHeaders.parse(sdist.settings("PKG-INFO").getBytes(UTF_8));
    String own = ProjectName.normalise(String.join("", pkgInfo.all("Name")) + ".egg-info");
    eggInfo =
        sdist
            .below("")
            .filter(path -> path.endsWith(".egg-info/PKG-INFO"))
            .map(FilePaths::folder)
            .filter(folder ->
                ProjectName.normalise(FilePaths.name(FilePaths.normal(folder))).equals(own))
            .min(Comparator.comparingInt(String::length))
            .filter(
                _ -> !uses("hatchling|flit|poetry|pdm|maturin|mesonpy|uv_build|scikit_build_core"));
    words =
        Stream.of("pyproject.toml", "setup.py", "setup.cfg", "meson.build", "Cargo.toml")
            .map(sdist::settings)
            .map(text -> text.replaceAll("(?m)^[ \t]*#.*", ""))
            .flatMap(BuildFiles::words)
            .collect(Collectors.toSet());
  }

  /// Whether the name of the build backend starts with this pattern.
  public boolean uses(String backends) {
    return texts("build-system.build-backend")
        .anyMatch(name -> name.matches("(" + backends + ").*"));
  }

  /// Whether the settings hold this name or path as a whole word.
  public boolean mentions(String word) {
    return words.contains(FilePaths.normal(word));
  }

  /// Whether `pyproject.toml` itself does.
  public boolean projectMentions(String word) {
    return words(sdist.settings("pyproject.toml")).anyMatch(FilePaths.normal(word)::equals);
  }

  /// The names and paths in a text.
  public static Stream<String> words(String text) {
    return Pattern.compile("[^\\w./*+-]+")
        .splitAsStream(text)
        .map(FilePaths::normal)
        .filter(word -> !word.isEmpty());
  }

  /// The folder that holds the project's `.egg-info`. setuptools takes the packages from there.
  Optional<String> eggBase() {
    return eggInfo.map(FilePaths::normal).map(FilePaths::folder);
  }

  String eggInfo(String name) {
    return eggInfo.map(folder -> sdist.settings(folder + name)).orElse("");
  }

  public Optional<Table> table(String key) {
    Optional<Table> table = Optional.of(pyproject);
    for (String part : key.split("\\.", -1)) {
      table = table.filter(outer -> outer.isTable(part)).map(outer -> outer.table(part));
    }
    return table;
  }

  /// The strings at these keys, alone or in lists.
  public Stream<String> texts(String... keys) {
    return Stream.of(keys).flatMap(key -> items(key, _ -> ""));
  }

  /// The same for a list that may also hold tables.
  Stream<String> items(String key, Function<Table, String> ofTable) {
    int dot = key.lastIndexOf('.');
    String last = key.substring(dot + 1);
    return table(key.substring(0, dot))
        .filter(table -> table.has(last) && !table.isTable(last))
        .stream()
        .flatMap(table ->
            table.isText(last)
                ? Stream.of(table.text(last))
                : table.<String>textsAndTables(last, text -> text, ofTable).stream())
        .filter(text -> !text.isEmpty());
  }

  /// The string values of the tables at these keys.
  Map<String, String> pairs(String... keys) {
    Map<String, String> pairs = new TreeMap<>();
    Stream.of(keys)
        .flatMap(key -> table(key).stream())
        .forEach(table ->
            table.keys().stream()
                .filter(table::isText)
                .forEach(key -> pairs.put(key, table.text(key))));
    return pairs;
  }

  /// Whether `[project]` decides all these fields, so that no build code can change them.
  public boolean isStatic(String... fields) {
    return table("project").isPresent()
        && texts("project.dynamic").noneMatch(List.of(fields)::contains);
  }

  /// The values of an option of `setup.cfg`, and the strings of the same argument in `setup.py`.
  public List<String> setupValues(String option) {
    Stream<String> config =
        groups("(?ms)^" + option + " *=(.*?)(?=\n\\S|\\z)", sdist.settings("setup.cfg"))
            .flatMap(Pattern.compile("[,\n]")::splitAsStream)
            .filter(line -> !line.isBlank())
            .flatMap(line -> Stream.of(line.split("=", -1)))
            .map(String::strip);
    Stream<String> script =
        groups(
                "\\b" + option + "['\"]?\\s*[=:]\\s*[\\[({]([^\\])}]*)",
                sdist.settings("setup.py").replaceAll("(?m)^[ \t]*#.*", ""))
            .flatMap(list -> groups("['\"]([^'\"\n]*)['\"]", list));
    return Stream.concat(config, script).toList();
  }

  public static Stream<String> groups(String pattern, String text) {
    return Pattern.compile(pattern).matcher(text).results().map(match -> match.group(1));
  }
}
