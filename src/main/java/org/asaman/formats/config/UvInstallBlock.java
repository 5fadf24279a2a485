package org.asaman.formats.config;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.toml.TomlEdit;
import org.asaman.formats.toml.TomlEdit.Change;
import org.asaman.formats.toml.TomlTableReader;

/// Reads and edits the entries in uv's settings that make uv refuse to install a package.
///
/// `no-binary-package` makes uv build the package, and an extra build dependency that no version
/// satisfies makes that build fail. uv still locks the package, and keeps an installed wheel.
///
/// The impossible requirement shows which entries are asaman's: each one owns one occurrence of its
/// package in `no-binary-package`. A name that the user has listed too therefore occurs twice.
/// `src/ci/jobs/uv_settings.py` follows the same rule.
///
/// @param settings a `uv.toml`, or the `[tool.uv]` table of a `pyproject.toml`
public record UvInstallBlock(TomlTableReader settings) {
  /// The impossible requirement. uv prints it in its error, so its name is the advice.
  public static final String REQUIREMENT = "run-asaman-sync-first<0";

  private static final String NO_BINARY = "no-binary-package";
  private static final String EXTRA_DEPENDENCIES = "extra-build-dependencies";

  /// Returns the packages that have the impossible requirement.
  public SortedSet<ProjectName> packages() {
    SortedSet<ProjectName> names = new TreeSet<>();
    blockingKeys().forEach(key -> names.add(extras().parseValue(key, key, ProjectName::of)));
    return names;
  }

  /// Returns the entries of `no-binary-package` that the user wrote.
  public List<String> ownNoBinaryPackages() {
    List<String> names = new ArrayList<>(settings.strings(NO_BINARY));
    packages().forEach(name -> names.remove(name.value()));
    return names;
  }

  /// Returns false if one of the user's own settings defeats a block of this package, or would make
  /// uv fail even if the package is installed.
  public boolean canBlock(ProjectName name) {
    // uv ignores `no-binary-package` after an explicit `no-binary = false`, and installs extra
    // build dependencies only for an isolated build.
    return (!settings.isBoolean("no-binary") || settings.isTrue("no-binary"))
        && !settings.isTrue("no-build-isolation")
        && Stream.of("no-build-package", "no-build-isolation-package")
            .noneMatch(key -> settings.parseEach(key, ProjectName::of).contains(name));
  }

  /// Returns true if exactly the `wanted` packages are blocked.
  public boolean blocksExactly(Set<ProjectName> wanted) {
    return editsFor(wanted).isEmpty();
  }

  /// Edits the text of the settings file, so that it blocks exactly the `wanted` packages.
  public String edit(String text, Set<ProjectName> wanted) {
    // If the file has only tables such as `[[tool.uv.index]]`, tomlj would add a dotted key at its
    // top. The user could then never add a `[tool.uv]` header, so add that header first.
    String header = "\n[tool.uv]\n".replace("\n", text.contains("\r\n") ? "\r\n" : "\n");
    boolean lacksHeader =
        !isUvToml()
            && ExceptionTranslator.tryGet(() -> TomlTableReader.parse("", text + header))
                .isPresent();
    String edited =
        TomlEdit.applyAll(
            editsFor(wanted), Path.of(settings.file()), lacksHeader ? text + header : text);
    return edited.endsWith(header)
        ? edited.substring(0, edited.length() - header.length())
        : edited;
  }

  private boolean isUvToml() {
    return Path.of(settings.file()).endsWith("uv.toml");
  }

  private List<TomlEdit> editsFor(Set<ProjectName> wanted) {
    List<String> root = isUvToml() ? List.of() : List.of("tool", "uv");
    List<String> extrasPath = Stream.concat(root.stream(), Stream.of(EXTRA_DEPENDENCIES)).toList();
    Set<ProjectName> blocked = packages();
    List<TomlEdit> edits = new ArrayList<>();
    for (ProjectName name : new TreeSet<>(wanted)) {
      if (!blocked.contains(name) || !settings.strings(NO_BINARY).contains(name.value())) {
        edits.add(new TomlEdit(root, Map.of(NO_BINARY, append(name.value()))));
      }
      if (!blocked.contains(name)) {
        edits.add(new TomlEdit(extrasPath, Map.of(findKey(name), append(REQUIREMENT))));
      }
    }
    for (String key : blockingKeys()) {
      ProjectName name = ProjectName.of(key);
      if (!wanted.contains(name)) {
        edits.add(new TomlEdit(extrasPath, Map.of(key, new TomlEdit.Removal(REQUIREMENT))));
        edits.add(new TomlEdit(root, Map.of(NO_BINARY, new TomlEdit.Removal(name.value()))));
      }
    }
    return edits;
  }

  /// Removes the impossible requirement from the values of a settings file, and each key that is
  /// left without a value.
  ///
  /// @param values the values by dotted key, spelled as in `pyproject.toml`
  public static void removeRequirement(Map<String, Object> values) {
    for (String key : List.copyOf(values.keySet())) {
      if (key.startsWith("tool.uv." + EXTRA_DEPENDENCIES + ".")
          && values.get(key) instanceof List<?> requirements) {
        values.put(key, requirements.stream().filter(entry -> !REQUIREMENT.equals(entry)).toList());
        values.remove(key, List.of());
      }
    }
    values.remove("tool.uv." + EXTRA_DEPENDENCIES, Map.of());
  }

  private static Change append(String element) {
    return new Change.AppendElements(List.of(element), /* comment= */ "");
  }

  /// Returns the package's key in `extra-build-dependencies`, in the user's spelling if it has one.
  private String findKey(ProjectName name) {
    return extras().keys().stream()
        .filter(key -> ProjectName.normalize(key).equals(name.value()))
        .findFirst()
        .orElse(name.value());
  }

  private List<String> blockingKeys() {
    return extras().keys().stream()
        .filter(key ->
            extras().mapStringsAndTables(key, REQUIREMENT::equals, _ -> false).contains(true))
        .toList();
  }

  private TomlTableReader extras() {
    return settings.tableOrEmpty(EXTRA_DEPENDENCIES);
  }
}
