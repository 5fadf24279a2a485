package org.asaman.proof.project;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.python.IniFile;
import org.asaman.formats.python.PythonAstNode;
import org.asaman.formats.python.PythonParser;
import org.asaman.formats.toml.TomlTableReader;
import org.asaman.proof.project.SetupPyExpressionValue.Mapping;
import org.asaman.proof.project.SetupPyExpressionValue.Text;
import org.asaman.proof.tree.ArchiveMemberPaths;

/// The options of setuptools, by their names in `setup()`. `pyproject.toml` outweighs `setup.py`,
/// and that outweighs `setup.cfg`.
final class MergedSetuptoolsOptions {
  final IniFile config;
  final Optional<PythonAstNode> script;
  private final TrackingProjectFileReader folder;
  private final Mapping arguments;
  private final Map<String, SetupPyExpressionValue> ofConfig = new HashMap<>();
  private final Map<String, SetupPyExpressionValue> ofProject = new HashMap<>();

  /// The folders in which a search found packages, where the settings name none.
  final Map<String, String> foundFolders = new HashMap<>();

  MergedSetuptoolsOptions(TrackingProjectFileReader folder, TomlTableReader pyproject) {
    this.folder = folder;
    config = IniFile.parse(folder.text("setup.cfg")).orElse(IniFile.EMPTY);
    script = PythonParser.parse(folder.text("setup.py"));
    arguments =
        folder.has("setup.py")
            ? SetupPyStaticEvaluator.arguments(
                script.orElse(new PythonAstNode(PythonAstNode.Kind.BLOCK, "", List.of())), folder)
            : SetupPyExpressionValue.mapping(Map.of());
    // These plug-ins take their options from sections of their own.
    if (arguments.entries().containsKey("pbr") || arguments.entries().containsKey("d2to1")) {
      arguments.rest().add(SetupPyConstantValues.UNKNOWN);
    }
    readConfig();
    readProject(pyproject.tableAt("tool.setuptools"));
    if (pyproject.has("project") && get("include_package_data").isNothing()) {
      ofProject.put("include_package_data", SetupPyConstantValues.TRUE);
    }
  }

  SetupPyExpressionValue get(String name) {
    SetupPyExpressionValue fallback = ofConfig.getOrDefault(name, SetupPyConstantValues.ABSENT);
    return ofProject.getOrDefault(
        name,
        arguments.get(name).options().stream()
            .map(value -> !fallback.isNothing() && !value.truth().orElse(true) ? fallback : value)
            .reduce(SetupPyExpressionValue::either)
            .orElseThrow());
  }

  /// Whether `setup()` may get arguments that nothing here could work out.
  boolean isOpen() {
    return !arguments.rest().isEmpty();
  }

  boolean names(String option) {
    return ofProject.containsKey(option)
        || ofConfig.containsKey(option)
        || !arguments.entries().getOrDefault(option, SetupPyConstantValues.ABSENT).isNothing();
  }

  private void readConfig() {
    Stream.of("name", "version")
        .forEach(name ->
            config
                .option("metadata", name)
                .ifPresent(text ->
                    ofConfig.put(
                        name,
                        text.matches("(?s)(attr|file):.*")
                            ? SetupPyConstantValues.UNKNOWN
                            : new Text(text))));
    readOption("python_requires", Text::new);
    readOption(
        "include_package_data", text -> SetupPyExpressionValue.of(text.matches("(?i)1|true|yes")));
    Stream.of(
            "packages",
            "py_modules",
            "scripts",
            "namespace_packages",
            "cffi_modules",
            "setup_requires")
        .forEach(name -> readOption(name, text -> SetupPyExpressionValue.texts(split(text, ","))));
    readOption("install_requires", this::requirements);
    readOption(
        "entry_points",
        text ->
            text.startsWith("file:") ? contents(split(text.substring(5), ",")) : new Text(text));
    readOption("package_dir", MergedSetuptoolsOptions::pairs);
    readOption("cmdclass", MergedSetuptoolsOptions::pairs);
    for (String name :
        List.of(
            "package_data",
            "exclude_package_data",
            "entry_points",
            "extras_require",
            "data_files")) {
      Map<String, SetupPyExpressionValue> entries = new LinkedHashMap<>();
      config
          .section("options." + name)
          .forEach((key, text) ->
              entries.put(
                  key.equals("*") ? "" : key,
                  name.equals("extras_require")
                      ? requirements(config.interpolate("options." + name, text))
                      : list(name, split(text, ","))));
      if (!entries.isEmpty()) {
        ofConfig.put(name, SetupPyExpressionValue.mapping(entries));
      }
    }
    config
        .option("options", "packages")
        .map(String::strip)
        .filter(text -> text.matches("find(_namespace)?:"))
        .ifPresent(kind -> {
          Function<String, List<String>> option =
              name -> split(config.option("options.packages.find", name).orElse(""), ",");
          ofConfig.put(
              "packages",
              find(
                  option.apply("where").stream().limit(1).toList(),
                  kind.contains("namespace"),
                  option.apply("include"),
                  option.apply("exclude")));
        });
  }

  /// Reads one option of the section `[options]`, if it is there.
  private void readOption(String name, Function<String, SetupPyExpressionValue> parser) {
    config.option("options", name).ifPresent(text -> ofConfig.put(name, parser.apply(text)));
  }

  private static SetupPyExpressionValue pairs(String text) {
    Map<String, SetupPyExpressionValue> pairs = new HashMap<>();
    split(text, ",").stream()
        .map(line -> line.split("=", 2))
        .filter(parts -> parts.length == 2)
        .forEach(parts -> pairs.put(parts[0].strip(), new Text(parts[1].strip())));
    return SetupPyExpressionValue.mapping(pairs);
  }

  private SetupPyExpressionValue requirements(String text) {
    folder.spend(100L * text.length());
    return text.startsWith("file:")
        ? contents(split(text.substring(5), ","))
        : text.contains("\n") ? new Text(text) : SetupPyExpressionValue.texts(split(text, ";"));
  }

  private SetupPyExpressionValue contents(List<String> files) {
    return new Text(files.stream().map(folder::text).collect(Collectors.joining("\n")));
  }

  private static List<String> split(String text, String separator) {
    return Stream.of(text.split(text.contains("\n") ? "\n" : separator))
        .map(String::strip)
        .filter(item -> !item.isEmpty())
        .toList();
  }

  private SetupPyExpressionValue list(String option, List<String> items) {
    return SetupPyExpressionValue.texts(
        option.equals("data_files")
            ? items.stream().flatMap(item -> folder.globFiles(item, false).stream()).toList()
            : items);
  }

  private void readProject(TomlTableReader settings) {
    Map.of(
            "py-modules",
            "py_modules",
            "script-files",
            "scripts",
            "namespace-packages",
            "namespace_packages")
        .forEach((key, name) -> {
          if (settings.has(key)) {
            ofProject.put(name, SetupPyExpressionValue.texts(settings.strings(key)));
          }
        });
    for (String key :
        List.of("package-dir", "cmdclass", "package-data", "exclude-package-data", "data-files")) {
      String name = key.replace('-', '_');
      TomlTableReader table = settings.tableAt(key);
      Map<String, SetupPyExpressionValue> entries = new LinkedHashMap<>();
      table
          .keys()
          .forEach(inner ->
              entries.put(
                  inner.equals("*") ? "" : inner,
                  table.isString(inner)
                      ? new Text(table.string(inner))
                      : list(name, table.strings(inner))));
      if (settings.has(key)) {
        ofProject.put(name, SetupPyExpressionValue.mapping(entries));
      }
    }
    if (settings.has("include-package-data")) {
      ofProject.put(
          "include_package_data",
          SetupPyExpressionValue.of(settings.isTrue("include-package-data")));
    }
    if (settings.isTable("packages")) {
      TomlTableReader find = settings.tableAt("packages.find");
      ofProject.put(
          "packages",
          find(
              find.strings("where"),
              !find.has("namespaces") || find.isTrue("namespaces"),
              find.strings("include"),
              find.strings("exclude")));
    } else if (settings.has("packages")) {
      ofProject.put("packages", SetupPyExpressionValue.texts(settings.strings("packages")));
    }
    TomlTableReader dynamic = settings.tableAt("dynamic");
    Map.of("dependencies", "install_requires", "entry-points", "entry_points")
        .forEach((key, name) -> {
          if (dynamic.has(key)) {
            ofProject.put(name, contents(dynamic.tableAt(key).stringOrStrings("file")));
          }
        });
    TomlTableReader extras = dynamic.tableAt("optional-dependencies");
    if (!extras.keys().isEmpty()) {
      ofProject.put(
          "extras_require",
          SetupPyExpressionValue.mapping(
              extras.keys().stream()
                  .collect(
                      Collectors.toMap(
                          key -> key,
                          key -> contents(extras.table(key).stringOrStrings("file"))))));
    }
    if (dynamic.has("version")) {
      ofProject.put("version", SetupPyConstantValues.UNKNOWN);
    }
  }

  private SetupPyExpressionValue find(
      List<String> roots, boolean namespaces, List<String> include, List<String> exclude) {
    List<SetupPyExpressionValue> all = new ArrayList<>();
    for (String root : roots.isEmpty() ? List.of("") : roots) {
      List<SetupPyExpressionValue> found =
          SetuptoolsPackageDiscovery.found(
              folder, root, namespaces, include.isEmpty() ? List.of("*") : include, exclude);
      all.addAll(found);
      if (roots.size() > 1) {
        found.stream()
            .flatMap(name -> name.asText().stream())
            .forEach(name -> foundFolders.put(name, root + "/" + name.replace('.', '/')));
      } else if (!ArchiveMemberPaths.normal(root).isEmpty()) {
        foundFolders.put("", root);
      }
    }
    return SetupPyExpressionValue.list(all.stream());
  }
}
