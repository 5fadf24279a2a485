package org.asaman.sync.log;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.asaman.build.source.crates.CrateUpdate;
import org.asaman.formats.config.PackageSettings;
import org.asaman.formats.config.PackageSettingsFile;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.toml.TomlEdit;

/// A patch of one package's `Cargo.lock`, which `--upgrade NAME` or `--fix` adds to the project.
///
/// @param name the patch's path, relative to the settings file
public record CratePatch(Release release, Path settings, String name, CrateUpdate update) {
  public Path file() {
    return settings.resolveSibling(name);
  }

  /// Returns the setting that applies the patch. It names the version, as the next release has
  /// another `Cargo.lock`.
  public TomlEdit settingsEdit() {
    return new TomlEdit(
        PackageSettingsFile.withTable(settings.toString()).keyPath("packages", release.toString()),
        Map.of(
            PackageSettings.PATCHES.key(),
            new TomlEdit.Change.AppendElements(
                List.of(name), "Updates Rust crates of this version.")));
  }
}
