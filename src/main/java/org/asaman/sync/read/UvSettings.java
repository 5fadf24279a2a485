package org.asaman.sync.read;

import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.build.plan.ParsedProjectFileCache;
import org.asaman.formats.applock.GroupAndExtraSelection;
import org.asaman.formats.applock.PackageInstallFilter;
import org.asaman.formats.applock.PackageManager;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.formats.requirements.PortablePath;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.formats.toml.TomlTableReader;
import org.asaman.host.index.settings.PackageManagerConfigReader;
import org.asaman.host.packagemanager.UnsupportedSettingDetector;
import org.asaman.host.packagemanager.UvConfigFiles;

/// The uv settings that affect what `uv sync` installs, and where. Environment variables override
/// the settings files.
///
/// @param files the parsed uv settings files. [#of] reads them only if the input is a `uv.lock`
public record UvSettings(Path input, Map<String, String> variables, List<TomlTableReader> files) {
  private static final String PARTS = "pass `--no-install-project` or `--package` instead";

  private static final String USE_PROXY = "use the proxy's URL as your index URL";

  /// Matches the directory of a Python that uv has installed, such as
  /// `cpython-3.14.0-linux-x86_64-gnu`.
  private static final Pattern MANAGED_PYTHON =
      Pattern.compile("[/\\\\][a-z]+-3\\.[^-/\\\\]+-(linux|macos|windows)-\\w+-\\w+[/\\\\]");

  /// The variables that asaman does not follow, each with what to do instead.
  private static final Map<String, String> UNFOLLOWED =
      new TreeMap<>(
          Map.of(
              "UV_NO_INSTALL_WORKSPACE",
              PARTS,
              "UV_NO_INSTALL_LOCAL",
              PARTS,
              "UV_ONLY_INSTALL_PROJECT",
              PARTS,
              "UV_ONLY_INSTALL_WORKSPACE",
              PARTS,
              "UV_ONLY_INSTALL_LOCAL",
              PARTS,
              "UV_DEFAULT_INDEX_IS_PROXY",
              USE_PROXY));

  public static UvSettings of(Path input, Map<String, String> variables) {
    UvConfigFiles uv =
        new UvConfigFiles(PackageManagerConfigReader.forInputFile(input, variables, Map.of()));
    return new UvSettings(
        input,
        variables,
        PackageManager.UV.isProjectLock(input) ? uv.readAll(uv.readProjectSettings()) : List.of());
  }

  /// Adds the variables that count like `--no-dev` and `--no-install-project`.
  ///
  /// @param named the groups on the command line, which count even if they are default groups
  public PackageInstallFilter narrow(PackageInstallFilter part, GroupAndExtraSelection named) {
    Set<String> noGroups = new HashSet<>(part.excludedGroups());
    text("UV_NO_GROUP").stream()
        .flatMap(names -> Stream.of(names.split("\\s+")))
        .map(ProjectName::normalize)
        .forEach(noGroups::add);
    if (isOn("UV_NO_DEV")) {
      noGroups.add("dev");
    }
    if (isOn("UV_NO_DEFAULT_GROUPS")) {
      new ParsedProjectFileCache(variables, GroupAndExtraSelection.BUILD_DEFAULTS)
          .parse(input).defaultGroups().stream()
              .filter(group -> !named.hasGroup(group))
              .forEach(noGroups::add);
    }
    return new PackageInstallFilter(
        part.selectionOverride(),
        noGroups,
        part.noInstallProject() || isOn("UV_NO_INSTALL_PROJECT"),
        part.members());
  }

  /// The value of `UV_PYTHON`.
  public Optional<String> python() {
    return text("UV_PYTHON");
  }

  public boolean installsEditable() {
    return !isOn("UV_NO_EDITABLE");
  }

  /// Returns a warning for each uv setting that asaman ignores, if `uv sync` would install
  /// different packages or use a different location because of it.
  ///
  /// @param lines the requirements to install
  /// @param newPython the Python that this run chooses for a new environment, with symlinks
  ///   resolved
  public List<Message> warnings(
      GroupAndExtraSelection built, List<RequirementLine> lines, Optional<Path> newPython) {
    UnsupportedSettingDetector unapplied = new UnsupportedSettingDetector();
    BiConsumer<String, String> variable =
        (name, instead) -> unapplied.warn("the environment", name, Hint.of(instead));
    UNFOLLOWED.entrySet().stream()
        .filter(entry -> isOn(entry.getKey()))
        .forEach(entry -> variable.accept(entry.getKey(), entry.getValue()));
    Stream.of("UV_PROJECT", "UV_WORKING_DIR", "UV_WORKING_DIRECTORY")
        .filter(name ->
            text(name)
                .flatMap(PortablePath::parse)
                .filter(folder ->
                    !PathCanonicalizer.of(folder)
                        .equals(PathCanonicalizer.of(input.resolveSibling(""))))
                .isPresent())
        .forEach(name -> variable.accept(name, "change to that directory first"));
    text("UV_PROXY_INDEX").ifPresent(_ -> variable.accept("UV_PROXY_INDEX", USE_PROXY));
    if (isOn("UV_DEV") && !built.hasGroup("dev")) {
      variable.accept("UV_DEV", "pass `--group dev` instead");
    }
    if (isOn("UV_GIT_LFS")
        && lines.stream().anyMatch(line -> line.target() instanceof RequirementTarget.Git)) {
      variable.accept("UV_GIT_LFS", "depend on an archive that includes the Git LFS files");
    }
    newPython.ifPresent(python -> checkPython(python, unapplied));
    for (TomlTableReader file : files) {
      unapplied.warnIfSet(file, "proxy-index", Hint.of(USE_PROXY));
      Stream.of("upgrade", "upgrade-package")
          .forEach(key -> unapplied.warnIfSet(file, key, Hint.of("run `uv lock` first")));
      if (file.isBoolean("managed") && !file.isTrue("managed")) {
        unapplied.warn(
            file.file(), "managed = false", Hint.of("remove uv.lock if uv no longer updates it"));
      }
    }
    return Stream.concat(unapplied.warnings().stream(), isolationWarning().stream()).toList();
  }

  /// Warns about each uv setting, such as `python-preference`, under which uv would have chosen a
  /// different Python.
  private void checkPython(Path python, UnsupportedSettingDetector unapplied) {
    Hint instead = Hint.of("to let uv choose the Python, run `uv venv --clear` and sync again");
    boolean isManaged = MANAGED_PYTHON.matcher(python.toString()).find();
    // Collect the values of `python-preference` that this Python violates. `managed` is never one
    // of them, because it is uv's default.
    Set<String> unmet = isManaged ? Set.of("system", "only-system") : Set.of("only-managed");
    Stream.of(
            Optional.of(isManaged ? "UV_NO_MANAGED_PYTHON" : "UV_MANAGED_PYTHON")
                .filter(this::isOn),
            text("UV_PYTHON_PREFERENCE").filter(unmet::contains).map(_ -> "UV_PYTHON_PREFERENCE"),
            text("UV_PYTHON_SEARCH_PATH").map(_ -> "UV_PYTHON_SEARCH_PATH"))
        .flatMap(Optional::stream)
        .forEach(name -> unapplied.warn("the environment", name, instead));
    files.stream()
        .filter(file -> file.isString("python-preference"))
        .findFirst()
        .filter(file -> unmet.contains(file.string("python-preference")))
        .filter(_ -> text("UV_PYTHON_PREFERENCE").isEmpty())
        .ifPresent(file -> unapplied.warn(file.file(), "python-preference", instead));
  }

  private Optional<Message> isolationWarning() {
    return Optional.of(
            Message.of("`uv run` will not use your wheels, because UV_ISOLATED is set")
                .withCause("it then installs the published wheels into a temporary environment")
                .withHints(Hint.of("unset UV_ISOLATED")))
        .filter(_ -> isOn("UV_ISOLATED"));
  }

  /// Returns the URL of the service to ask, if `malware-check` is on.
  public Optional<String> malwareService() {
    List<TomlTableReader> tables = files.stream().map(file -> file.tableAt("audit")).toList();
    if (!isUvProject() || !UvConfigFiles.isOn(text("UV_MALWARE_CHECK"), tables, "malware-check")) {
      return Optional.empty();
    }
    return text("UV_MALWARE_CHECK_URL")
        .or(() ->
            tables.stream()
                .flatMap(table -> table.optionalString("malware-check-url").stream())
                .findFirst())
        .or(() -> Optional.of("https://api.osv.dev/"));
  }

  public boolean hasPreview() {
    return isUvProject()
        && (UvConfigFiles.isOn(text("UV_PREVIEW"), files, "preview")
            || variables.containsKey("UV_PREVIEW_FEATURES")
            || files.stream().anyMatch(file -> file.has("preview-features")));
  }

  public boolean reinstalls(ProjectName name) {
    return files.stream()
        .anyMatch(file ->
            file.isTrue("reinstall")
                || file.parseEach("reinstall-package", ProjectName::of).contains(name));
  }

  /// This setting also counts for the locks of other tools.
  public boolean compilesBytecode() {
    return UvConfigFiles.isOn(
        Optional.ofNullable(variables.get("UV_COMPILE_BYTECODE")), files, "compile-bytecode");
  }

  private boolean isUvProject() {
    return PackageManager.UV.isProjectLock(input);
  }

  private boolean isOn(String variable) {
    return text(variable).filter(UvConfigFiles::isTruthy).isPresent();
  }

  /// Returns the value of a variable, if uv wrote the input.
  private Optional<String> text(String variable) {
    return Optional.ofNullable(variables.get(variable))
        .map(String::strip)
        .filter(value -> !value.isEmpty() && PackageManager.of(input) == PackageManager.UV);
  }
}
