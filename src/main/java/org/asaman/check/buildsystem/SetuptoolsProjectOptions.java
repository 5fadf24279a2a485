package org.asaman.check.buildsystem;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.check.buildsystem.SetupPyExpressionValue.DictValue;
import org.asaman.check.buildsystem.SetupPyExpressionValue.StringValue;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.python.IniFile;
import org.asaman.formats.python.PythonAstNode;
import org.asaman.formats.python.PythonParser;
import org.asaman.formats.toml.TomlTableReader;

/// The setuptools options of a project, keyed by their `setup()` argument names. `pyproject.toml`
/// overrides `setup.py`, which overrides `setup.cfg`.
final class SetuptoolsProjectOptions {
  final IniFile setupCfg;
  final Optional<PythonAstNode> setupPyAst;
  private final ProjectFileReader projectFiles;
  private final DictValue setupArguments;
  private final Map<String, SetupPyExpressionValue> setupCfgOptions = new HashMap<>();
  private final Map<String, SetupPyExpressionValue> pyprojectOptions = new HashMap<>();

  /// The value of setuptools' `package_dir` option that package discovery implies, such as `{"":
  /// "src"}` for packages found in `src`.
  final Map<String, String> discoveredPackageDirs = new HashMap<>();

  SetuptoolsProjectOptions(BuildSimulationContext context) {
    TomlTableReader pyproject = context.pyproject();
    projectFiles = context.projectFiles();
    setupCfg = IniFile.parse(projectFiles.readText("setup.cfg")).orElse(IniFile.EMPTY);
    setupPyAst = PythonParser.parse(projectFiles.readText("setup.py"));
    setupArguments =
        projectFiles.hasFile("setup.py")
            ? SetupPyStaticEvaluator.evaluateSetupArguments(
                setupPyAst.orElse(new PythonAstNode(PythonAstNode.Kind.BLOCK, "", List.of())),
                projectFiles)
            : SetupPyExpressionValue.ofDict(Map.of());
    // The pbr and d2to1 plugins supply more options from their own `setup.cfg` sections, so treat
    // the arguments as incomplete.
    if (setupArguments.entries().containsKey("pbr")
        || setupArguments.entries().containsKey("d2to1")) {
      setupArguments.unknownEntrySources().add(SetupPyConstantValues.UNKNOWN);
    }
    readSetupCfg();
    readPyprojectOptions(pyproject.tableAt("tool.setuptools"));
    if (pyproject.has("project") && get("include_package_data").isNoneOrAbsent()) {
      pyprojectOptions.put("include_package_data", SetupPyConstantValues.TRUE);
    }
  }

  SetupPyExpressionValue get(String name) {
    SetupPyExpressionValue fallback =
        setupCfgOptions.getOrDefault(name, SetupPyConstantValues.ABSENT);
    return pyprojectOptions.getOrDefault(
        name,
        SetupPyExpressionValue.anyOf(
            setupArguments.get(name).alternatives(),
            value ->
                !fallback.isNoneOrAbsent() && !value.evaluateAsBoolean().orElse(true)
                    ? fallback
                    : value));
  }

  /// Returns true if `setup()` may receive keyword arguments that static analysis could not
  /// determine.
  boolean mayHaveUnknownArguments() {
    return !setupArguments.unknownEntrySources().isEmpty();
  }

  boolean hasOption(String option) {
    return pyprojectOptions.containsKey(option)
        || setupCfgOptions.containsKey(option)
        || !setupArguments
            .entries()
            .getOrDefault(option, SetupPyConstantValues.ABSENT)
            .isNoneOrAbsent();
  }

  private void readSetupCfg() {
    for (String name : List.of("name", "version")) {
      setupCfg
          .option("metadata", name)
          .map(text ->
              text.matches("(?s)(attr|file):.*")
                  ? SetupPyConstantValues.UNKNOWN
                  : new StringValue(text))
          .ifPresent(value -> setupCfgOptions.put(name, value));
    }
    readSetupCfgOption("python_requires", StringValue::new);
    readSetupCfgOption(
        "include_package_data",
        text -> SetupPyExpressionValue.ofBoolean(text.matches("(?i)1|true|yes")));
    Stream.of(
            "packages",
            "py_modules",
            "scripts",
            "namespace_packages",
            "cffi_modules",
            "setup_requires")
        .forEach(name ->
            readSetupCfgOption(
                name, text -> SetupPyExpressionValue.ofStrings(splitListValue(text, ","))));
    readSetupCfgOption("install_requires", this::parseRequirementsOption);
    readSetupCfgOption(
        "entry_points",
        text ->
            text.startsWith("file:")
                ? readAndJoinFiles(splitListValue(text.substring(5), ","))
                : new StringValue(text));
    readSetupCfgOption("package_dir", SetuptoolsProjectOptions::parseKeyValuePairs);
    readSetupCfgOption("cmdclass", SetuptoolsProjectOptions::parseKeyValuePairs);
    for (String name :
        List.of(
            "package_data",
            "exclude_package_data",
            "entry_points",
            "extras_require",
            "data_files")) {
      Map<String, SetupPyExpressionValue> entries = new LinkedHashMap<>();
      setupCfg
          .section("options." + name)
          .forEach((key, text) ->
              entries.put(
                  key.equals("*") ? "" : key,
                  name.equals("extras_require")
                      ? parseRequirementsOption(setupCfg.interpolate("options." + name, text))
                      : toListValue(name, splitListValue(text, ","))));
      if (!entries.isEmpty()) {
        setupCfgOptions.put(name, SetupPyExpressionValue.ofDict(entries));
      }
    }
    String packages = setupCfg.option("options", "packages").orElse("").strip();
    if (packages.matches("find(_namespace)?:")) {
      Function<String, List<String>> readFindOption =
          name -> splitListValue(setupCfg.option("options.packages.find", name).orElse(""), ",");
      setupCfgOptions.put(
          "packages",
          findPackages(
              readFindOption.apply("where").stream().limit(1).toList(),
              packages.contains("namespace"),
              readFindOption.apply("include"),
              readFindOption.apply("exclude")));
    }
  }

  /// Parses and stores one option from the `[options]` section of `setup.cfg`, if present.
  private void readSetupCfgOption(String name, Function<String, SetupPyExpressionValue> parser) {
    setupCfg
        .option("options", name)
        .ifPresent(text -> setupCfgOptions.put(name, parser.apply(text)));
  }

  private static SetupPyExpressionValue parseKeyValuePairs(String text) {
    Map<String, SetupPyExpressionValue> pairs = new HashMap<>();
    splitListValue(text, ",").stream()
        .map(line -> line.split("=", 2))
        .filter(parts -> parts.length == 2)
        .forEach(parts -> pairs.put(parts[0].strip(), new StringValue(parts[1].strip())));
    return SetupPyExpressionValue.ofDict(pairs);
  }

  private SetupPyExpressionValue parseRequirementsOption(String text) {
    projectFiles.consumeSteps(100L * text.length());
    return text.startsWith("file:")
        ? readAndJoinFiles(splitListValue(text.substring(5), ","))
        : text.contains("\n")
            ? new StringValue(text)
            : SetupPyExpressionValue.ofStrings(splitListValue(text, ";"));
  }

  private SetupPyExpressionValue readAndJoinFiles(List<String> files) {
    return new StringValue(
        files.stream().map(projectFiles::readText).collect(Collectors.joining("\n")));
  }

  private static List<String> splitListValue(String text, String separator) {
    return Stream.of(text.split(text.contains("\n") ? "\n" : separator))
        .map(String::strip)
        .filter(item -> !item.isEmpty())
        .toList();
  }

  private SetupPyExpressionValue toListValue(String option, List<String> items) {
    return SetupPyExpressionValue.ofStrings(
        option.equals("data_files")
            ? items.stream().flatMap(item -> projectFiles.globFiles(item, false).stream()).toList()
            : items);
  }

  private void readPyprojectOptions(TomlTableReader settings) {
    for (String key : List.of("py-modules", "script-files", "namespace-packages")) {
      if (settings.has(key)) {
        String name = key.equals("script-files") ? "scripts" : key.replace('-', '_');
        pyprojectOptions.put(name, SetupPyExpressionValue.ofStrings(settings.strings(key)));
      }
    }
    for (String key :
        List.of("package-dir", "cmdclass", "package-data", "exclude-package-data", "data-files")) {
      String name = key.replace('-', '_');
      TomlTableReader table = settings.tableAt(key);
      Map<String, SetupPyExpressionValue> entries = new LinkedHashMap<>();
      for (String entryKey : table.keys()) {
        entries.put(
            entryKey.equals("*") ? "" : entryKey,
            table.isString(entryKey)
                ? new StringValue(table.string(entryKey))
                : toListValue(name, table.strings(entryKey)));
      }
      if (settings.has(key)) {
        pyprojectOptions.put(name, SetupPyExpressionValue.ofDict(entries));
      }
    }
    if (settings.has("include-package-data")) {
      pyprojectOptions.put(
          "include_package_data",
          SetupPyExpressionValue.ofBoolean(settings.isTrue("include-package-data")));
    }
    if (settings.isTable("packages")) {
      TomlTableReader findSettings = settings.tableAt("packages.find");
      pyprojectOptions.put(
          "packages",
          findPackages(
              findSettings.strings("where"),
              !findSettings.has("namespaces") || findSettings.isTrue("namespaces"),
              findSettings.strings("include"),
              findSettings.strings("exclude")));
    } else if (settings.has("packages")) {
      pyprojectOptions.put(
          "packages", SetupPyExpressionValue.ofStrings(settings.strings("packages")));
    }
    TomlTableReader dynamicSettings = settings.tableAt("dynamic");
    Map.of("dependencies", "install_requires", "entry-points", "entry_points")
        .forEach((key, name) -> {
          if (dynamicSettings.has(key)) {
            pyprojectOptions.put(
                name, readAndJoinFiles(dynamicSettings.tableAt(key).stringOrStrings("file")));
          }
        });
    TomlTableReader extras = dynamicSettings.tableAt("optional-dependencies");
    if (!extras.keys().isEmpty()) {
      Map<String, SetupPyExpressionValue> entries = new HashMap<>();
      for (String extra : extras.keys()) {
        entries.put(extra, readAndJoinFiles(extras.table(extra).stringOrStrings("file")));
      }
      pyprojectOptions.put("extras_require", SetupPyExpressionValue.ofDict(entries));
    }
    if (dynamicSettings.has("version")) {
      pyprojectOptions.put("version", SetupPyConstantValues.UNKNOWN);
    }
  }

  private SetupPyExpressionValue findPackages(
      List<String> roots,
      boolean includeNamespaces,
      List<String> includePatterns,
      List<String> excludePatterns) {
    List<SetupPyExpressionValue> allPackages = new ArrayList<>();
    for (String root : roots.isEmpty() ? List.of("") : roots) {
      List<SetupPyExpressionValue> packagesInRoot =
          new SetuptoolsPackageDiscovery(projectFiles)
              .evaluateFindPackages(
                  root,
                  includeNamespaces,
                  includePatterns.isEmpty() ? List.of("*") : includePatterns,
                  excludePatterns);
      allPackages.addAll(packagesInRoot);
      if (roots.size() > 1) {
        packagesInRoot.stream()
            .flatMap(name -> name.asText().stream())
            .forEach(name -> discoveredPackageDirs.put(name, root + "/" + name.replace('.', '/')));
      } else if (!ArchiveMemberPaths.normalize(root).isEmpty()) {
        discoveredPackageDirs.put("", root);
      }
    }
    return SetupPyExpressionValue.ofList(allPackages.stream());
  }
}
