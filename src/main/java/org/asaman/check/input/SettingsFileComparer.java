package org.asaman.check.input;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.check.result.LoosenedVerificationSetting;
import org.asaman.formats.config.AcceptedFindingsFile;
import org.asaman.formats.config.UvInstallBlock;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.toml.TomlTableReader;

/// Reports the changed keys in a settings file that [ProjectSettingsComparer] does not compare. It
/// handles uv's settings, which can affect what gets installed, and asaman's settings in a folder
/// that has no dependency file yet.
final class SettingsFileComparer {
  /// Matches the uv settings to ignore. They either do not affect which files are installed, or are
  /// checked by another part of `asaman review`. The TLS settings here only choose between the
  /// system's certificates and uv's own; none can name a file or turn off verification.
  private static final Pattern HARMLESS_UV_KEY =
      Pattern.compile(
          "(pip\\.)?(cache-dir|cache-keys|compile-bytecode|concurrent-.*|link-mode|generate-hashes|universal"
              + "|native-tls|system-certs|tls-ca-store"
              + "|package|managed|default-groups|dev-dependencies|workspace|build-backend|required-version|add-bounds"
              + "|publish-url|trusted-publishing|exclude-newer|exclude-newer-package|constraint-dependencies|no-build"
              + "|no-build-package|no-binary|no-binary-package|index|sources\\.[^.]+\\.(workspace|index|marker))(\\..*)?");

  private static final int MAX_LISTED_KEYS = 8;

  private SettingsFileComparer() {}

  /// @param includesAsaman whether to compare asaman's settings too
  static Optional<LoosenedVerificationSetting> compare(
      Path file, String before, String after, boolean includesAsaman) {
    String name = String.valueOf(file.getFileName());
    Map<String, Object> oldValues = read(name, before);
    Map<String, Object> newValues = read(name, after);
    List<String> keys =
        Stream.concat(oldValues.keySet().stream(), newValues.keySet().stream())
            .filter(key -> !Objects.equals(oldValues.get(key), newValues.get(key)))
            .filter(key ->
                key.startsWith("tool.uv.")
                    ? !HARMLESS_UV_KEY.matcher(key.substring("tool.uv.".length())).matches()
                    : includesAsaman
                        && key.startsWith("tool.asaman.")
                        && newValues.containsKey(key))
            .map(key ->
                name.equals("pyproject.toml") ? key : key.replaceFirst("^tool\\.\\w+\\.", ""))
            .distinct()
            .sorted()
            .toList();
    return Optional.of(
            new LoosenedVerificationSetting(
                LoosenedVerificationSetting.Kind.CHANGED,
                file.toString(),
                "",
                "",
                ProblemFormatter.abbreviateList(keys, MAX_LISTED_KEYS)))
        .filter(_ -> !keys.isEmpty());
  }

  /// Flattens a settings file into dotted keys, prefixed as in `pyproject.toml`. For example,
  /// `offline` in `uv.toml` becomes `tool.uv.offline`.
  private static Map<String, Object> read(String name, String text) {
    String prefix =
        switch (name) {
          case "uv.toml" -> "tool.uv.";
          case "asaman.toml", AcceptedFindingsFile.FILE_NAME -> "tool.asaman.";
          default -> "";
        };
    Map<String, Object> values = new HashMap<>();
    ExceptionTranslator.tryGet(() -> TomlTableReader.parse(name, text).flatten())
        .orElse(Map.of())
        .forEach((path, value) -> values.put(prefix + String.join(".", path), value));
    UvInstallBlock.removeRequirement(values);
    return values;
  }
}
