package org.asaman.formats.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.asaman.formats.problem.Printable;
import org.asaman.formats.toml.Table;
import org.asaman.formats.toml.TomlText;
import org.asaman.formats.wheel.BuildTag;

/// The settings of a package that apply to its wheel, after the backend has written it.
///
/// @param include the place in the wheel for each file or folder of the pinned packages
/// @param systemLibraries libraries, or packages of conda-forge, that are not bundled
/// @param imports the modules that the load test imports; it changes no byte
/// @param autoBuildTag whether the finished wheel gets a build tag from its content. This changes
///   no build, so asaman's lock does not list it
public record WheelSettings(
    Optional<SortedMap<String, String>> include,
    Optional<List<String>> systemLibraries,
    Optional<BuildTag> buildTag,
    Optional<List<String>> imports,
    boolean autoBuildTag) {
  public static final WheelSettings NONE =
      new WheelSettings(
          Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty(), false);

  static final String KEYS = "include system-libraries build-tag imports";

  static WheelSettings read(Table table) {
    return new WheelSettings(
        table.tableIfAny("include").map(WheelSettings::paths),
        list(table, "system-libraries", "\\w[\\w.+*-]{0,100}", "a library such as \"libodbc\""),
        table.parsedIfAny(
            "build-tag",
            text ->
                BuildTag.parse(
                    matching(
                        text,
                        "(0|[1-9][0-9]{0,17})([a-z_][a-z0-9_]{0,40})?",
                        "a build tag such as \"1\" or \"2_openssl\""
                            + (text.equals("auto")
                                ? "; set that for the whole project, outside the table of a package"
                                : "")))),
        list(
            table,
            "imports",
            "(?U)\\w{1,100}(\\.\\w{1,100}){0,20}",
            "a module such as \"lxml.etree\""),
        false);
  }

  private static SortedMap<String, String> paths(Table table) {
    SortedMap<String, String> paths = new TreeMap<>(table.pairs());
    paths.forEach((from, to) -> {
      if (!ConfigReader.isPlainPath(from) || !ConfigReader.isPlainPath(to)) {
        throw table.refuse(
            from, "'include' takes plain relative paths", "write \"share/proj\" = \"pyproj/data\"");
      }
    });
    return paths;
  }

  private static Optional<List<String>> list(Table table, String key, String form, String wanted) {
    return Optional.of(table.parsedAll(key, text -> matching(text, form, wanted)))
        .filter(_ -> table.has(key));
  }

  private static String matching(String text, String form, String wanted) {
    if (!text.matches(form)) {
      throw new IllegalArgumentException("'" + Printable.cut(text, 100) + "' is not " + wanted);
    }
    return text;
  }

  /// A later setting replaces an earlier one as a whole.
  WheelSettings with(WheelSettings later) {
    return new WheelSettings(
        later.include.or(() -> include),
        later.systemLibraries.or(() -> systemLibraries),
        later.buildTag.or(() -> buildTag),
        later.imports.or(() -> imports),
        autoBuildTag || later.autoBuildTag);
  }

  WheelSettings withAutoBuildTag(boolean on) {
    return new WheelSettings(include, systemLibraries, buildTag, imports, on);
  }

  public SortedMap<String, String> included() {
    return include.orElseGet(TreeMap::new);
  }

  /// Those that change the wheel, a line each.
  public List<String> facts() {
    List<String> facts = new ArrayList<>();
    included()
        .forEach((from, to) ->
            facts.add("include " + TomlText.string(from) + " = " + TomlText.string(to)));
    systemLibraries.ifPresent(names -> facts.add("system-libraries " + TomlText.array(names)));
    buildTag.ifPresent(tag -> facts.add("build-tag " + tag));
    return facts;
  }
}
