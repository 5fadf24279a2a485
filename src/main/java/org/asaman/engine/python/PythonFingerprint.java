package org.asaman.engine.python;

import java.nio.file.Path;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.asaman.engine.host.cache.FileDependentResultCache;
import org.asaman.formats.problem.ExceptionTranslator;

/// Every property of an interpreter that can affect a wheel's bytes.
///
/// @param files the files whose hashes are properties too, by the property's name
public record PythonFingerprint(
    Map<String, String> properties, Map<String, Path> files, FileDependentResultCache fileCache) {
  /// Returns sorted `key=value` lines. Only this call hashes the files, which a review never needs.
  String text() {
    SortedMap<String, String> values = new TreeMap<>(properties);
    files.forEach((name, file) ->
        values.put(name, ExceptionTranslator.read(file, () -> fileCache.digest(file)).hash()));
    StringBuilder lines = new StringBuilder();
    values.forEach(
        (name, value) -> lines.append(name + "=" + value.replaceAll("\\s+", " ") + "\n"));
    return lines.toString();
  }
}
