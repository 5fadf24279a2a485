package org.asaman.check.venv;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.asaman.check.input.venv.VirtualEnvironment;

/// The settings that Python reads from `pyvenv.cfg`.
///
/// @param home the directory where Python starts searching for its standard library
record PyvenvConfig(Path home, boolean includesSystemSitePackages) {
  private static final int MAX_FILE_BYTES = 32 << 10;

  private static final Pattern SETTING_PATTERN = Pattern.compile("([\\w-]+) *= *(\\P{Cc}*)");

  /// Parses a virtual environment's `pyvenv.cfg`. Returns empty if the file has a malformed line, a
  /// duplicate key or no absolute `home` path.
  static Optional<PyvenvConfig> read(VirtualEnvironment environment) {
    byte[] content =
        environment
            .files()
            .readBytes(VirtualEnvironment.CONFIG_FILE_NAME, MAX_FILE_BYTES)
            .orElse(new byte[0]);
    Map<String, String> values = new HashMap<>();
    // Reject duplicate keys. Python parses this file in two places: one uses the first value, and
    // the other uses the last.
    for (String line : new String(content, UTF_8).split("\r?\n", -1)) {
      Matcher setting = SETTING_PATTERN.matcher(line);
      if (!line.matches(" *|#\\P{Cc}*")
          && (!setting.matches()
              || values.put(setting.group(1).toLowerCase(Locale.ROOT), setting.group(2).strip())
                  != null)) {
        return Optional.empty();
      }
    }
    boolean isIsolated = "false".equalsIgnoreCase(values.get("include-system-site-packages"));
    return PthFile.parsePath(values.getOrDefault("home", ""))
        .filter(Path::isAbsolute)
        .map(home -> new PyvenvConfig(home, !isIsolated));
  }
}
