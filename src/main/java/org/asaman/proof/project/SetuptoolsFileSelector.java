package org.asaman.proof.project;

import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.asaman.engine.host.concurrent.Lazy;
import org.asaman.formats.python.PythonAstNode;
import org.asaman.proof.project.PredictedWheelContents.Need;
import org.asaman.proof.tree.ArchiveMemberPaths;
import org.asaman.proof.tree.CommitFileTree;

/// The modules, data files and scripts that setuptools installs.
final class SetuptoolsFileSelector {
  private final BuildSimulationContext build;
  private final TrackingProjectFileReader folder;
  private final PredictedWheelContents plan;
  private final MergedSetuptoolsOptions options;
  private final SetupPyValueToListConverter values;
  private final boolean ownCommands;
  private final Map<String, String> folders;

  /// The name of the package in each source folder.
  private final Map<String, String> packages = new TreeMap<>();

  private final Set<String> doubtful = new HashSet<>();

  SetuptoolsFileSelector(
      BuildSimulationContext build, MergedSetuptoolsOptions options, boolean ownCommands) {
    this.ownCommands = ownCommands;
    this.build = build;
    this.options = options;
    folder = build.folder();
    plan = build.plan();
    values = new SetupPyValueToListConverter(folder);
    folders = new HashMap<>(options.foundFolders);
  }

  void install() {
    PartiallyKnownList<Map.Entry<String, String>> places =
        values.entries(
            options.get("package_dir"),
            (name, path) -> values.strings(path).map(text -> Map.entry(name, text)));
    exact(places).possible().forEach(place -> folders.put(place.getKey(), place.getValue()));
    PartiallyKnownList<String> names = values.strings(options.get("packages"));
    if (names.open() || (!names.isExact() && options.script.isPresent())) {
      plan.open();
    }
    PartiallyKnownList<String> modules = exact(values.strings(options.get("py_modules")));
    if (Stream.of("packages", "py_modules").allMatch(name -> options.get(name).isNothing())
        && (!options.names("ext_modules") || build.pyproject().has("project"))) {
      SetuptoolsPackageDiscovery.Found found =
          SetuptoolsPackageDiscovery.automatic(folder, folders);
      names = PartiallyKnownList.of(found.packages());
      modules = PartiallyKnownList.of(found.modules());
    }
    if (places.open()
        && !folders.containsKey("")
        && names.possible().stream().noneMatch(name -> folder.hasFolder(source(name)))) {
      Stream.of("src", "lib", "Lib", "python")
          .filter(folder::hasFolder)
          .findFirst()
          .ifPresent(root -> folders.put("", root));
    }
    each(names, this::installPackage);
    each(modules, this::installModule);
    Set<String> declared = new HashSet<>(packageData());
    if (names.open() || (modules.open() && plan.files().isEmpty())) {
      installUsualLayout();
    }
    plan.files().values().forEach(entry -> declared.add(entry.source()));
    manifestData(declared);
    scriptsAndData();
    declareNamespaces();
    if (plan.isOpen()) {
      plan.widen(folder, path -> ArchiveMemberPaths.module(path).isEmpty() || isData(path));
    }
    Supplier<Set<String>> packed =
        new Lazy<>(() -> new SetuptoolsManifestEvaluator(folder).applyTo(folder.files("")));
    plan.unpacked = path -> !packed.get().contains(path);
  }

  private void installPackage(String name, Need need) {
    if (packages.put(ArchiveMemberPaths.asFolder(source(name)), name) == null
        && need != Need.ALWAYS) {
      doubtful.add(name);
    }
    // setuptools leaves out the script only if it is run directly.
    folder
        .globFiles(source(name) + "/*.py", false)
        .forEach(path -> add(name, path, path.equals("setup.py") ? Need.OPTIONAL : need));
  }

  private void installModule(String name, Need need) {
    String path = name.replace('.', '/');
    String owner = ArchiveMemberPaths.normal(ArchiveMemberPaths.folder(path));
    Stream.of(ArchiveMemberPaths.name(path), owner.isEmpty() ? "" : "__init__")
        .map(file -> ArchiveMemberPaths.join(source(owner), file + ".py"))
        .filter(folder::has)
        .forEach(file -> add(owner, file, need));
  }

  private void installUsualLayout() {
    if (folders.containsKey("")) {
      ConventionalPackageLayout.install(build, List.of(ArchiveMemberPaths.normal(folders.get(""))));
    } else {
      ConventionalPackageLayout.install(build);
    }
    folders.forEach((name, path) -> {
      if (!name.isEmpty()) {
        ConventionalPackageLayout.install(build, path, name.replace('.', '/'), false);
      }
    });
  }

  private void declareNamespaces() {
    exact(values.strings(options.get("namespace_packages")))
        .possible()
        .forEach(plan.namespaces::add);
    // The loader of a namespace takes the place of its `__init__.py`.
    plan.remove((installed, _) ->
        installed.endsWith("/__init__.py")
            && plan.namespaces.contains(
                ArchiveMemberPaths.module(installed).orElseThrow().replace('/', '.')));
  }

  /// A module in a folder that is no package can only be installed as data.
  private boolean isData(String module) {
    return ArchiveMemberPaths.above(module).stream()
        .takeWhile(outer -> !outer.isEmpty() && !packages.containsKey(outer))
        .anyMatch(outer -> !folder.has(outer + "__init__.py"));
  }

  private <T> PartiallyKnownList<T> exact(PartiallyKnownList<T> list) {
    if (!list.isExact()) {
      plan.open();
    }
    return list;
  }

  private static <T> void each(PartiallyKnownList<T> list, BiConsumer<T, Need> action) {
    Set<T> certain = new HashSet<>(list.certain());
    new LinkedHashSet<>(list.possible())
        .forEach(item -> action.accept(item, certain.contains(item) ? Need.ALWAYS : Need.OPTIONAL));
  }

  private String source(String name) {
    String path = ArchiveMemberPaths.asFolder(name.replace('.', '/'));
    for (String outer :
        Stream.concat(Stream.of(path), ArchiveMemberPaths.above(path).stream()).toList()) {
      String place =
          folders.getOrDefault(
              ArchiveMemberPaths.normal(outer).replace('/', '.'),
              folders.get(ArchiveMemberPaths.normal(outer)));
      if (place != null) {
        return ArchiveMemberPaths.join(place, path.substring(outer.length()));
      }
    }
    return ArchiveMemberPaths.normal(path);
  }

  private void add(String name, String path, Need need) {
    String source = ArchiveMemberPaths.asFolder(source(name));
    String shared =
        Stream.concat(Stream.of(source), ArchiveMemberPaths.above(source).stream())
            .filter(path::startsWith)
            .findFirst()
            .orElseThrow();
    String up =
        "../"
            .repeat(
                ArchiveMemberPaths.above(source).size() - ArchiveMemberPaths.above(shared).size());
    plan.install(
        name.replace('.', '/') + "/" + up + path.substring(shared.length()),
        path,
        doubtful.contains(name) ? Need.OPTIONAL : need);
  }

  /// The patterns of an option by package. The empty name stands for all.
  private Map<String, Map<String, Need>> patterns(String option) {
    Map<String, Map<String, Need>> patterns = new HashMap<>();
    each(
        exact(
            values.entries(
                options.get(option),
                (name, texts) -> values.strings(texts).map(text -> Map.entry(name, text)))),
        (entry, need) ->
            patterns
                .computeIfAbsent(entry.getKey(), _ -> new HashMap<>())
                .put(entry.getValue(), need));
    return patterns;
  }

  private Set<String> packageData() {
    Map<String, Map<String, Need>> patterns = patterns("package_data");
    Map<String, Map<String, Need>> excluded = patterns("exclude_package_data");
    Set<String> added = new HashSet<>();
    // A command may set the patterns again, as for each platform.
    boolean replaced =
        ownCommands
            && options.script.stream()
                .flatMap(script -> script.walk().stream())
                .anyMatch(node ->
                    node.kind() == PythonAstNode.Kind.ATTRIBUTE
                        && node.text().equals("package_data"));
    packages.forEach((source, name) -> {
      // setuptools 69 began to add type information.
      Map<String, Need> own =
          new HashMap<>(Map.of("*.pyi", Need.OPTIONAL, "py.typed", Need.OPTIONAL));
      Stream.of("", name).forEach(key -> own.putAll(patterns.getOrDefault(key, Map.of())));
      own.forEach((pattern, need) ->
          folder.globFiles(source + pattern, false).stream()
              .filter(path -> !isExcluded(excluded, source, name, path))
              .forEach(path -> {
                add(name, path, replaced && need == Need.ALWAYS ? Need.LISTED : need);
                added.add(path);
              }));
    });
    return added;
  }

  private boolean isExcluded(
      Map<String, Map<String, Need>> excluded, String source, String name, String path) {
    return Stream.of("", name)
        .flatMap(key -> excluded.getOrDefault(key, Map.of()).entrySet().stream())
        .anyMatch(pattern ->
            pattern.getValue() == Need.ALWAYS
                && BoundedGlobMatcher.fnmatch(source + pattern.getKey(), path, folder));
  }

  /// With `include_package_data`, each file of the sdist's list goes to the nearest package.
  private void manifestData(Set<String> defaults) {
    Optional<Boolean> wanted = options.get("include_package_data").truth();
    if (!wanted.orElse(true)) {
      return;
    }
    Map<String, Map<String, Need>> excluded = patterns("exclude_package_data");
    boolean exact =
        wanted.isPresent()
            && values
                .entries(options.get("exclude_package_data"), (_, texts) -> values.strings(texts))
                .isExact();
    // setuptools compares paths as they are spelled, and its versions spell `./src` differently.
    boolean dotted = ".".equals(folders.get(""));
    boolean unclear =
        folders.values().stream().anyMatch(path -> path.startsWith("./"))
            || new SetuptoolsManifestEvaluator(folder).hasDots();
    // Only `packages=[""]` spells the top folder as the list does.
    boolean topHasData =
        folders.values().stream().map(ArchiveMemberPaths::normal).noneMatch(String::isEmpty);
    Need need = exact && !unclear ? Need.ALWAYS : Need.OPTIONAL;
    Stream<String> listed =
        listed().stream()
            .filter(line -> unclear || dotted == line.startsWith("./"))
            .map(line -> line.replaceFirst("^\\./", ""))
            .filter(folder.tree::has);
    for (String path :
        dotted && !unclear
            ? listed.toList()
            : new SetuptoolsManifestEvaluator(folder)
                .applyTo(
                    Stream.concat(defaults.stream().filter(path -> path.endsWith(".py")), listed)
                        .toList())) {
      ArchiveMemberPaths.above(path).stream()
          .filter(outer -> packages.containsKey(outer) && (topHasData || !outer.isEmpty()))
          .findFirst()
          .ifPresent(source -> {
            String name = packages.getOrDefault(source, "");
            if (!(path.endsWith(".py") && ArchiveMemberPaths.folder(path).equals(source))
                && !isExcluded(excluded, source, name, path)) {

              add(name, path, ownCommands && need == Need.ALWAYS ? Need.LISTED : need);
            }
          });
    }
  }

  /// A plug-in lists all files of a repository. In an sdist, setuptools reads its earlier list.
  private List<String> listed() {
    if (folder.tree instanceof CommitFileTree) {
      boolean plugIn =
          options.names("use_scm_version")
              || options.names("pbr")
              || Stream.concat(
                      build.tools().stream(),
                      values.strings(options.get("setup_requires")).possible().stream()
                          .map(line -> DeclaredRequirement.parse(line).target().name()))
                  .anyMatch(tool -> tool.matches("setuptools-(scm|git)|pbr"));
      return plugIn ? folder.files("") : List.of();
    }
    String name =
        build
            .pyproject()
            .tableAt("project")
            .optionalString("name")
            .or(() -> options.get("name").asText())
            .map(text -> text.replaceAll("[^A-Za-z0-9.]+", "_") + ".egg-info")
            .orElse("");
    return folder.children(folders.getOrDefault("", "")).stream()
        .filter(path ->
            name.isEmpty()
                ? EggInfoMetadata.isOf(folder.release, path)
                : ArchiveMemberPaths.name(path).equals(name))
        .flatMap(path -> folder.text(path + "/SOURCES.txt").lines())
        .toList();
  }

  private void scriptsAndData() {
    PartiallyKnownList<String> scripts = exact(values.strings(options.get("scripts")));
    each(scripts, (path, need) -> copy(".data/scripts", path, need));
    if (scripts.open()) {
      Stream.of("bin/*", "scripts/*")
          .flatMap(pattern -> folder.globFiles(pattern, false).stream())
          .filter(build.code()::hasLiteral)
          .forEach(path -> copy(".data/scripts", path, Need.OPTIONAL));
    }
    each(
        exact(values.strings(options.get("headers"))),
        (path, need) -> copy(".data/headers", path, need));
    PartiallyKnownList<Map.Entry<String, String>> data =
        exact(
            values.any(
                options.get("data_files").options().stream().map(this::dataFiles).toList(),
                Object::equals));
    each(
        data,
        (file, need) ->
            copy(
                file.getKey().startsWith("/") ? file.getKey() : ".data/data/" + file.getKey(),
                file.getValue(),
                need));
    if (data.open()) {
      folder.tree.paths().stream()
          .filter(path -> path.matches("(.*/)?man/(.*/)?[^/]+\\.\\d"))
          .forEach(path ->
              copy(
                  ".data/data/share/man/man" + path.charAt(path.length() - 1),
                  path,
                  Need.OPTIONAL));
    }
  }

  private PartiallyKnownList<Map.Entry<String, String>> dataFiles(SetupPyExpressionValue value) {
    BiFunction<String, SetupPyExpressionValue, PartiallyKnownList<Map.Entry<String, String>>>
        files = (place, paths) -> values.strings(paths).map(path -> Map.entry(place, path));
    if (!(value instanceof SetupPyExpressionValue.Items(List<SetupPyExpressionValue> items, _))) {
      return values.entries(value, files);
    }
    return PartiallyKnownList.all(
        items.stream()
            .map(item ->
                values.any(
                    item.options().stream()
                        .map(one ->
                            one
                                        instanceof
                                        SetupPyExpressionValue.Items(
                                            List<SetupPyExpressionValue> pair,
                                            _)
                                    && pair.size() == 2
                                ? pair.getFirst()
                                    .asText()
                                    .map(place -> files.apply(place, pair.getLast()))
                                    .orElse(PartiallyKnownList.unknown())
                                : files.apply("", one))
                        .toList(),
                    Object::equals)));
  }

  private void copy(String place, String path, Need need) {
    if (folder.has(path)) {
      plan.install(
          place + "/" + ArchiveMemberPaths.name(path), ArchiveMemberPaths.normal(path), need);
    }
  }
}
