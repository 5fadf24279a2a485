package org.asaman.proof.check.content;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.toml.Table;
import org.asaman.proof.model.FileRole;

/// Where a project installs its files. The source distribution alone decides this, so a wheel
/// cannot choose among several sources.
///
/// Installed paths are relative to `site-packages`, or start with `.data/`.
public final class Layout {
  static final String HATCH = "tool.hatch.build.";
  static final String HATCH_WHEEL = HATCH + "targets.wheel.";
  private static final List<String> USUAL_ROOTS = List.of("", "src/", "lib/", "Lib/", "python/");
  private static final Pattern DEVELOPMENT =
      Pattern.compile("(tests?|testing|docs?|examples?|benchmarks?|tools|scripts|ci)");

  private static final Pattern TESTS =
      Pattern.compile("(^|/)(_?tests?|testing|docs?|examples?|benchmarks?)/");

  private final SdistFiles sdist;
  private final BuildFiles build;

  /// The source of each installed file or folder, both without outer slashes.
  private final Map<String, String> sources = new TreeMap<>();

  private final Set<String> names = new TreeSet<>();

  public Layout(ProjectName project, SdistFiles sdist) {
    this.sdist = sdist;
    build = sdist.buildFiles();
    Map<String, String> folders = build.pairs("tool.setuptools.package-dir");
    List<String> values = build.setupValues("package_dir");
    for (int i = 0; i + 1 < values.size(); i += 2) {
      folders.putIfAbsent(values.get(i), values.get(i + 1));
    }
    List<String> roots = roots(Optional.ofNullable(folders.remove("")));
    folders.forEach((name, folder) -> install(name.replace('.', '/'), folder));
    addDeclaredPackages();
    build.eggInfo("top_level.txt").lines().filter(line -> !line.isBlank()).forEach(names::add);
    build
        .texts(
            "tool.flit.module.name",
            "tool.flit.metadata.module",
            "tool.uv.build-backend.module-name",
            "tool.maturin.module-name",
            "tool.maturin.python-packages",
            "tool.setuptools.packages",
            "tool.setuptools.py-modules")
        .map(FilePaths::topName)
        .forEach(names::add);
    if (names.isEmpty() && build.uses("maturin")) {
      BuildFiles.groups(
              "(?ms)^\\[lib]$.{0,1000}?^name *= *\"(\\w+)\"", sdist.settings("Cargo.toml"))
          .forEach(names::add);
    }
    if (names.isEmpty() && sources.isEmpty()) {
      discover(project, roots);
    }
    if (build.eggBase().isEmpty()) {
      Stream.of("packages", "py_modules")
          .flatMap(option -> build.setupValues(option).stream())
          .map(FilePaths::topName)
          .filter(name -> name.matches("\\w+"))
          .forEach(names::add);
    }
    names.forEach(name -> locate(name, roots));
    String dotted = project.value().replace('-', '/');
    if (sources.isEmpty()
        && sdist.has("__init__.py")
        && build.mentions("package_dir")
        && owns(dotted)) {
      install(dotted, ""); // The top folder is the package.
    }
    addIncludes(roots);
    sources.keySet().stream().map(FilePaths::topName).forEach(names::add);
    names.add(project.value().replace('-', '_'));
  }

  /// The installed path of a file of a wheel.
  public static String installed(String path) {
    int slash = path.indexOf('/');
    return path.startsWith(".data/", slash - 5)
        ? path.substring(slash - 5).replaceFirst("^\\.data/(pure|plat)lib/(?!\\.data/)", "")
        : path;
  }

  /// Where the source distribution would have this file. It may not exist.
  Optional<String> source(String installed) {
    for (int end = installed.length(); end > 0; end = installed.lastIndexOf('/', end - 1)) {
      String source = sources.get(installed.substring(0, end));
      if (source != null) {
        return Optional.of(FilePaths.normal(source + installed.substring(end)));
      }
    }
    return Optional.empty();
  }

  /// The files and folders of the source that get installed.
  public List<String> installedSources() {
    return List.copyOf(sources.values());
  }

  /// Whether a path is in one of the project's own packages.
  boolean owns(String installed) {
    return !installed.startsWith(".") && names.contains(FilePaths.topName(installed));
  }

  /// The installed paths of all Python files in the project's packages.
  Stream<String> modules() {
    return sources.entrySet().stream()
        .flatMap(entry -> {
          String folder = FilePaths.asFolder(entry.getValue());
          return sdist.has(entry.getValue())
              ? Stream.of(entry.getKey())
              : sdist
                  .below(folder)
                  .map(path -> entry.getKey() + "/" + path.substring(folder.length()));
        })
        .filter(path -> path.endsWith(".py") && owns(path))
        .distinct();
  }

  /// Whether the settings name a file as a script, header, data file or `.pth` file for this place.
  boolean declares(String installed, String source) {
    String name = FilePaths.name(source);
    if (!name.equals(FilePaths.name(installed))) {
      return false;
    }
    String folder = FilePaths.folder(source);
    String target = FilePaths.folder(installed);
    boolean named =
        build.mentions(source)
            || build.mentions(folder + "*")
            || build.mentions(folder + "*" + name.replaceFirst("^[^.]*", ""));
    if (installed.matches("\\.data/data/share/man/man(\\d)/[^/]+\\.\\1")
        && ("/" + folder).contains("/man/")
        && build.mentions("data_files")) {
      return true;
    }
    return switch (target) {
      case "" -> name.endsWith(".pth") && build.mentions(source);
      case ".data/scripts/" ->
          Stream.concat(
                      build.setupValues("scripts").stream(),
                      build.texts("tool.setuptools.script-files"))
                  .map(FilePaths::normal)
                  .anyMatch(source::equals)
              || (named
                  && folder.matches("(bin|scripts)/")
                  && BuildFiles.groups("\\b(scripts) *= *\\w", sdist.settings("setup.py"))
                      .findAny()
                      .isPresent());
      case ".data/headers/" -> name.endsWith(".h") && (named || build.mentions(name));
      default ->
          target.startsWith(".data/data/")
              && !target.matches("(?is)\\.data/data/(lib|bin|scripts).*")
              && named
              && (target.equals(".data/data/")
                  ? FileRole.of(name) == FileRole.DATA
                      && build.setupValues("data_files").contains(source)
                  : build.mentions(target.substring(".data/data/".length())));
    };
  }

  private List<String> roots(Optional<String> packageDir) {
    return Stream.of(
            packageDir.stream(),
            build.texts(
                "tool.setuptools.packages.find.where",
                "tool.maturin.python-source",
                "tool.pdm.build.package-dir",
                "tool.uv.build-backend.module-root",
                HATCH_WHEEL + "sources",
                HATCH + "sources"),
            build.eggBase().stream(),
            USUAL_ROOTS.stream())
        .flatMap(Function.identity())
        .map(FilePaths::asFolder)
        .distinct()
        .toList();
  }

  private void addDeclaredPackages() {
    build
        .texts(HATCH_WHEEL + "packages", HATCH + "packages", "tool.scikit-build.wheel.packages")
        .map(FilePaths::normal)
        .forEach(path -> install(FilePaths.name(path), path));
    build.pairs("tool.scikit-build.wheel.packages").forEach(this::install);
    build
        .pairs(HATCH_WHEEL + "sources", HATCH + "sources")
        .forEach((from, to) -> install(to, from));
    for (Table entry :
        build
            .table("tool.poetry")
            .filter(poetry -> poetry.holdsTables("packages"))
            .map(poetry -> poetry.tables("packages"))
            .orElse(List.of())) {
      if (!entry.has("format") || entry.textOrTexts("format").contains("wheel")) {
        String path = beforeWildcard(entry.text("include"));
        install(
            entry.textIfAny("to").orElse("") + "/" + path,
            entry.textIfAny("from").orElse("") + "/" + path);
      }
    }
  }

  private void addIncludes(List<String> roots) {
    Stream.concat(
            build.texts(
                HATCH_WHEEL + "include",
                HATCH_WHEEL + "only-include",
                HATCH + "include",
                HATCH + "only-include",
                "tool.pdm.build.includes"),
            Stream.of("tool.poetry.include", "tool.maturin.include")
                .flatMap(key ->
                    build.items(
                        key,
                        entry ->
                            !entry.has("format") || entry.textOrTexts("format").contains("wheel")
                                ? entry.text("path")
                                : "")))
        .map(Layout::beforeWildcard)
        .forEach(path -> {
          String root =
              roots.stream()
                  .filter(one -> !one.isEmpty() && (path + "/").startsWith(one))
                  .findFirst()
                  .orElse("");
          if (root.length() > path.length()) {
            topNames(root).forEach(name -> locate(name, List.of(root)));
          } else {
            install(path.substring(root.length()), path);
          }
        });
    build
        .pairs(HATCH_WHEEL + "force-include", HATCH + "force-include")
        .forEach((from, to) -> install(to, from));
    build
        .pairs(HATCH_WHEEL + "shared-data")
        .forEach((from, to) -> install(".data/data/" + to, from));
    build
        .pairs(HATCH_WHEEL + "shared-scripts")
        .forEach((from, to) -> install(".data/scripts/" + to, from));
    build.texts("tool.flit.external-data.directory").forEach(from -> install(".data/data", from));
    build.texts("tool.maturin.data").forEach(from -> install(".data", from));
    build
        .pairs("tool.uv.build-backend.data")
        .forEach((kind, from) -> install(".data/" + kind, from));
  }

  /// Without settings, backends take the package that is named like the project, or else those of
  /// the first folder that has any.
  private void discover(ProjectName project, List<String> roots) {
    for (String root : roots) {
      List<String> found = topNames(root);
      found.stream()
          .filter(name ->
              (project.value() + "-").startsWith(ProjectName.normalise(name) + "-")
                  && !roots.contains(root + name + "/"))
          .forEach(names::add);
      if (!names.isEmpty()) {
        if (!root.isEmpty() && !build.uses("hatchling|flit|poetry|uv_build")) {
          names.addAll(found);
        }
        return;
      }
    }
    for (String root : roots) {
      if (names.isEmpty()) {
        topNames(root).stream()
            .filter(name -> !root.isEmpty() || sdist.has(name + "/__init__.py"))
            .forEach(names::add);
      }
    }
  }

  private List<String> topNames(String root) {
    return sdist
        .below(root)
        .filter(Layout::isPython)
        .map(path -> FilePaths.topName(path.substring(root.length())))
        .distinct()
        .filter(name ->
            !name.isEmpty()
                && !DEVELOPMENT.matcher(name).matches()
                && !FileRole.runsAtStart(name + ".py"))
        .toList();
  }

  private void locate(String name, List<String> roots) {
    for (String root : roots) {
      String path = root + name;
      if (sdist.has(path + ".py") || sdist.below(path + "/").anyMatch(Layout::isPython)) {
        Stream.of("", ".py", ".pyi").forEach(suffix -> install(name + suffix, path + suffix));
        return;
      }
    }
    install(name, roots.getFirst() + name);
  }

  private void install(String installed, String source) {
    String from = FilePaths.normal(source);
    String to = FilePaths.normal(installed);
    if (!to.isEmpty()
        && (sdist.has(from) || sdist.below(FilePaths.asFolder(from)).findAny().isPresent())) {
      sources.putIfAbsent(to, from);
    }
  }

  static boolean isTestOrSample(String path) {
    return TESTS.matcher(path).find();
  }

  private static boolean isPython(String path) {
    return path.endsWith(".py") || path.endsWith(".pyi");
  }

  private static String beforeWildcard(String glob) {
    int star = glob.indexOf('*');
    return FilePaths.normal(star < 0 ? glob : FilePaths.folder(glob.substring(0, star)));
  }
}
