package org.asaman.host.python;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// The folders that a Python interpreter needs on `LD_LIBRARY_PATH`. Most interpreters need none.
public record PythonLdLibraryPath(List<Path> folders) {
  public static final PythonLdLibraryPath NONE = new PythonLdLibraryPath(List.of());

  static final String LD_LIBRARY_PATH = "LD_LIBRARY_PATH";

  /// Returns a copy of the environment with these folders prepended to `LD_LIBRARY_PATH`.
  public SortedMap<String, String> addTo(Map<String, String> environment) {
    SortedMap<String, String> result = new TreeMap<>(environment);
    if (!folders.isEmpty()) {
      String searchPath = folders.stream().map(Path::toString).collect(Collectors.joining(":"));
      result.merge(
          LD_LIBRARY_PATH,
          searchPath,
          (oldValue, _) -> oldValue.isEmpty() ? searchPath : searchPath + ":" + oldValue);
    }
    return result;
  }
}
