package org.asaman.engine.plan.packagemanager;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.asaman.engine.index.settings.PipSettings;
import org.asaman.engine.index.settings.ManagerSettingsReader;
import org.asaman.formats.requirements.RequirementsFileOptions;
import org.asaman.formats.requirements.RequirementsOption;
import org.asaman.formats.requirements.OptionLine;
import org.asaman.formats.toml.TomlTableReader;

/// Finds the settings of installers that change their builds, and not those of asaman.
public final class UnappliedSettings {
  static final String TOOLS = "list what a build needs in extra-build-requires";
  static final String WHEELS = "to take a published wheel, use asaman's --only-binary NAME";
  static final String DATE = "use --exclude-newer DATE";

  /// A key, and what to do instead.
  private record Key(String name, String instead) {}

  private static final List<Key> OF_UV =
      List.of(
          new Key("no-build-isolation", TOOLS),
          new Key("no-build-isolation-package", TOOLS),
          new Key("no-build", WHEELS),
          new Key("no-build-package", WHEELS),
          new Key("only-binary", WHEELS),
          new Key("require-build-hashes", "asaman lock pins every build tool by its hash"),
          new Key("no-sources", "remove the source"),
          new Key("no-sources-package", "remove the source"),
          new Key("dependency-metadata", "build tools keep their own metadata"),
          new Key("find-links", "use asaman's --find-links"));

  private static final List<Key> OF_PIP =
      List.of(new Key("no-build-isolation", TOOLS), new Key("only-binary", WHEELS));

  private final Set<String> warnings = new LinkedHashSet<>();

  public List<String> warnings() {
    return List.copyOf(warnings);
  }

  public void add(String where, String what, String instead) {
    warnings.add(where + ": asaman does not apply " + what + "; " + instead);
  }

  void ofUv(List<TomlTableReader> files, ManagerSettingsReader tools) {
    for (TomlTableReader file : files) {
      OF_UV.forEach(key -> find(file, key.name(), key.instead()));
      if (file.tables("index").stream().anyMatch(index -> index.has("exclude-newer"))) {
        add(file.file(), "exclude-newer of one index", "use exclude-newer-package");
      }
    }
    Stream.concat(
            OF_UV.stream(),
            Stream.of(new Key("no-binary", "to build all build tools, use --build-deps=source")))
        .filter(key ->
            tools
                .variable("UV_" + key.name())
                .filter(value -> !value.matches("(?i)0|false"))
                .isPresent())
        .forEach(key -> add("the environment", "uv's " + key.name(), key.instead()));
  }

  void ofPip(PipSettings pip, List<OptionLine> options) {
    OF_PIP.stream()
        .filter(key -> pip.forInstall(key.name()).isPresent())
        .forEach(key -> add("pip's configuration", key.name(), key.instead()));
    if (pip.forInstall("constraint").isPresent() && pip.forInstall("build-constraint").isEmpty()) {
      add(
          "pip's configuration",
          "constraint (PIP_CONSTRAINT)",
          "to limit build tools, set PIP_BUILD_CONSTRAINT");
    }
    options.stream()
        .filter(line -> !RequirementsFileOptions.values(List.of(line), RequirementsOption.ONLY_BINARY).isEmpty())
        .forEach(line -> add(line.origin().toString(), "this --only-binary", WHEELS));
  }

  public void find(TomlTableReader table, String key, String instead) {
    if (table.isBoolean(key) ? table.isTrue(key) : table.has(key)) {
      add(table.file(), key, instead);
    }
  }
}
