package org.asaman.engine.toolchain.python;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// The folders that a Python needs on `LD_LIBRARY_PATH`. Most need none.
public record PythonLibraryPath(List<Path> folders) {
  public static final PythonLibraryPath NONE = new PythonLibraryPath(List.of());

  static final String VARIABLE = "LD_LIBRARY_PATH";

  /// A copy of the variables, for a process that is this Python or starts it.
  public SortedMap<String, String> addTo(Map<String, String> variables) {
    SortedMap<String, String> all = new TreeMap<>(variables);
    if (!folders.isEmpty()) {
      String own = folders.stream().map(Path::toString).collect(Collectors.joining(":"));
      all.merge(VARIABLE, own, (others, _) -> others.isEmpty() ? own : own + ":" + others);
    }
    return all;
  }
}
