package org.asaman.host.python;

import java.nio.file.Path;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.host.cache.FileDependentResultCache;
import org.asaman.host.concurrent.Lazy;
import org.jspecify.annotations.Nullable;

/// Every property of an interpreter that can affect a wheel's bytes. Its files are hashed on first
/// use, as a review never needs their hashes.
public final class PythonFingerprint {
  private final Map<String, String> properties;
  private final Supplier<String> text;

  /// @param files the files whose hashes are properties too, by the property's name
  PythonFingerprint(
      Map<String, String> properties, Map<String, Path> files, FileDependentResultCache fileCache) {
    this.properties = properties;
    this.text = new Lazy<>(() -> format(files, fileCache));
  }

  /// Returns sorted `key=value` lines.
  String text() {
    return text.get();
  }

  private String format(Map<String, Path> files, FileDependentResultCache fileCache) {
    SortedMap<String, String> values = new TreeMap<>(properties);
    files.forEach((name, file) ->
        values.put(name, ExceptionTranslator.read(file, () -> fileCache.digest(file)).hash()));
    StringBuilder lines = new StringBuilder();
    values.forEach(
        (name, value) -> lines.append(name + "=" + value.replaceAll("\\s+", " ") + "\n"));
    return lines.toString();
  }

  /// Ignores the files, whose paths [PythonInterpreter] compares.
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof PythonFingerprint that && properties.equals(that.properties);
  }

  @Override
  public int hashCode() {
    return properties.hashCode();
  }
}
