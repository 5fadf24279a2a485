package org.asaman.check.buildsystem;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.asaman.formats.toml.TomlTableReader;

/// Where maturin puts a project's extension module, as in its setting `extension-layout`.
enum MaturinExtensionLayout {
  /// At `NAME/NAME.so`, beside an `__init__.py` that maturin generates.
  WRAPPED,
  /// Inside the project's own Python package.
  IN_PACKAGE,
  /// At `NAME.so`, in no package.
  TOP_LEVEL;

  /// Returns the layouts that a wheel of the project can have. With `extension-layout = "auto"`,
  /// maturin 1.17 and earlier versions may choose different layouts, so both are returned.
  ///
  /// @param packageFiles the files in the module's top-level package, such as those in `demo/` for
  ///   the module `demo._core`
  static Set<MaturinExtensionLayout> find(
      TomlTableReader settings, String moduleName, List<String> packageFiles) {
    return switch (settings.optionalString("extension-layout").orElse("auto")) {
      case "wrapped" -> EnumSet.of(WRAPPED);
      case "in-package" -> EnumSet.of(IN_PACKAGE);
      case "top-level" -> EnumSet.of(TOP_LEVEL);
      default ->
          EnumSet.of(
              packageFiles.isEmpty() ? WRAPPED : IN_PACKAGE,
              infer(settings, moduleName, packageFiles));
    };
  }

  /// Infers the layout as maturin 1.17 does. A directory with only type stubs is not a package.
  private static MaturinExtensionLayout infer(
      TomlTableReader settings, String moduleName, List<String> packageFiles) {
    if (moduleName.contains(".")) {
      return packageFiles.isEmpty() ? WRAPPED : IN_PACKAGE;
    }
    if (packageFiles.stream().anyMatch(path -> path.endsWith(".py"))) {
      return IN_PACKAGE;
    }
    return settings.has("python-source") && !settings.strings("python-packages").isEmpty()
        ? TOP_LEVEL
        : WRAPPED;
  }
}
