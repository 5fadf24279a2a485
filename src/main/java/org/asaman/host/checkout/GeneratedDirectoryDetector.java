package org.asaman.host.checkout;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.stream.Stream;

/// Recognizes the cache folders and virtual environments that tools create inside a project.
public final class GeneratedDirectoryDetector {
  private static final Set<String> NAMES = Set.of("__pycache__", "node_modules", ".tox", ".nox");

  private GeneratedDirectoryDetector() {}

  public static boolean isGenerated(Path folder) {
    return NAMES.contains(String.valueOf(folder.getFileName()))
        || Stream.of("CACHEDIR.TAG", "pyvenv.cfg")
            .anyMatch(markerFile -> Files.exists(folder.resolve(markerFile)));
  }
}
