package org.asaman.host.python;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.asaman.host.cache.FileDependentResultCache;
import org.asaman.host.process.ProgramRunner;
import tools.jackson.databind.JsonNode;

/// Parses the JSON that asaman's `describe.py` script prints about a Python interpreter.
record InterpreterInfoParser(
    JsonNode info, ProgramRunner programRunner, FileDependentResultCache fileCache) {

  /// Validates and converts the JSON description of an interpreter. The JSON is untrusted, because
  /// the interpreter may come from the root file system given with `--root`.
  ///
  /// @throws IllegalArgumentException if the version is malformed, or a value would allow path
  ///   traversal
  PythonInterpreter parse() {
    Path sitePackages = path("site_packages");
    if (sitePackages.isAbsolute()
        || sitePackages.startsWith("..")
        || !sitePackages.equals(sitePackages.normalize())) {
      throw new IllegalArgumentException("invalid site-packages path '" + sitePackages + "'");
    }
    if (!text("cache_tag").matches("[A-Za-z0-9_.-]*")) {
      throw new IllegalArgumentException("invalid bytecode cache tag '" + text("cache_tag") + "'");
    }
    String minorVersion = stringMap("markers").getOrDefault("python_version", "");
    if (!minorVersion.matches("[0-9]{1,3}\\.[0-9]{1,3}")) {
      throw new IllegalArgumentException("invalid Python version '" + minorVersion + "'");
    }
    return new PythonInterpreter(
        path("executable"),
        path("binary"),
        path("prefix"),
        path("base_prefix"),
        new PythonInstallation(
            path("binary_prefix"),
            path("configured_prefix"),
            new PythonLdLibraryPath(paths("library_path"))),
        text("site_packages"),
        text("cache_tag"),
        text("platform"),
        text("libc"),
        paths("libraries"),
        stringMap("variables"),
        markers(),
        computeFingerprint(),
        programRunner);
  }

  /// With `--root`, the fingerprint includes the digest of the whole root file system.
  ///
  /// The kernel version and the install location are omitted. Paths in compiler flags are kept,
  /// because they can end up in extension modules as an rpath.
  private PythonFingerprint computeFingerprint() {
    SortedMap<String, String> properties = new TreeMap<>();
    stringMap("markers").forEach((name, value) -> properties.put("marker." + name, value));
    properties.remove("marker.platform_release");
    properties.remove("marker.platform_version");
    stringMap("variables").forEach((name, value) -> properties.put("variable." + name, value));
    properties.put("platform", text("platform"));
    properties.put("cache_tag", text("cache_tag"));
    properties.put("build", text("build"));
    if (!programRunner.isHost()) {
      properties.put("site", programRunner.fingerprint());
    }
    Map<String, Path> files = new TreeMap<>();
    files.put("binary.sha256", programRunner.toHostPath(path("binary")));
    for (Path library : paths("libraries")) {
      files.put("library." + library.getFileName() + ".sha256", programRunner.toHostPath(library));
    }
    return new PythonFingerprint(properties, files, fileCache);
  }

  /// Returns the PEP 508 marker values. With `--root`, blanks `platform_release` and
  /// `platform_version`, because they describe the host's kernel and not the root file system.
  private SortedMap<String, String> markers() {
    SortedMap<String, String> markers = stringMap("markers");
    if (!programRunner.isHost()) {
      markers.put("platform_release", "");
      markers.put("platform_version", "");
    }
    return markers;
  }

  private String text(String name) {
    return info.path(name).asString("");
  }

  private Path path(String name) {
    return Path.of(text(name));
  }

  private List<Path> paths(String name) {
    return info.path(name)
        .valueStream()
        .map(node -> Path.of(node.asString("")))
        .distinct()
        .toList();
  }

  private SortedMap<String, String> stringMap(String name) {
    SortedMap<String, String> values = new TreeMap<>();
    info.path(name)
        .propertyStream()
        .forEach(property -> values.put(property.getKey(), property.getValue().asString("")));
    return values;
  }
}
