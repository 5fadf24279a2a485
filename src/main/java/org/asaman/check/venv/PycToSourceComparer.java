package org.asaman.check.venv;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.asaman.check.compare.BytecodeComparer;
import org.asaman.check.compare.filetree.DiskFileTree;
import org.asaman.check.input.venv.VirtualEnvironment;
import org.asaman.host.python.PythonInterpreter;

/// Compares the `.pyc` files in a virtual environment with their `.py` sources, without running any
/// of the modules.
record PycToSourceComparer(VirtualEnvironment environment) {
  private static final String PYCACHE_PREFIX_REGEX = "(.*/|)__pycache__/([^/]+)\\.cpython-3\\d+";
  private static final Pattern CPYTHON_PYC_PATTERN =
      Pattern.compile(PYCACHE_PREFIX_REGEX + "(?:\\.opt-\\d)?\\.pyc");
  private static final Pattern PYTEST_PYC_PATTERN =
      Pattern.compile(PYCACHE_PREFIX_REGEX + "-pytest-[0-9.]+\\.pyc");

  /// Returns the source of a `.pyc` file, if the source exists. For example,
  /// `__pycache__/a.cpython-312.pyc` gives `a.py`.
  Optional<String> findSourceFile(String path) {
    return findSourceFile(CPYTHON_PYC_PATTERN, path);
  }

  private Optional<String> findSourceFile(Pattern pycPattern, String path) {
    DiskFileTree files = environment.files();
    return Optional.of(path)
        .filter(_ -> path.endsWith(".pyc") && files.isRegularFile(path))
        .map(pycPattern::matcher)
        .filter(Matcher::matches)
        .map(match -> match.group(1) + match.group(2) + ".py")
        .filter(files::isRegularFile);
  }

  /// Returns true for a `.pyc` file that pytest wrote. pytest rewrites assertions, so compiling the
  /// source cannot reproduce such a file.
  boolean isPytestBytecode(String path) {
    return findSourceFile(PYTEST_PYC_PATTERN, path).isPresent();
  }

  /// Returns the `.pyc` files that do not match their sources. Skips a file that has matched a
  /// source with the same hash before, and has not changed since.
  List<String> findMismatches(List<String> pycPaths, PythonInterpreter python) {
    DiskFileTree files = environment.files();
    Map<String, String> factsToProve = new LinkedHashMap<>();
    for (String path : pycPaths) {
      String sourceHash = files.sha256(findSourceFile(path).orElseThrow());
      String kind = "source for Python " + python.version() + " " + sourceHash;
      if (files.findFact(kind, path).isEmpty()) {
        factsToProve.put(path, kind);
      }
    }
    Map<String, String> sources = new LinkedHashMap<>();
    factsToProve.keySet().forEach(path -> sources.put(path, findSourceFile(path).orElseThrow()));
    List<String> mismatches =
        BytecodeComparer.findMismatches(environment.realRoot(), sources, python);
    mismatches.forEach(factsToProve::remove);
    factsToProve.forEach((path, kind) -> {
      String _ = files.putFact(kind, path, "matches");
    });
    return mismatches;
  }
}
