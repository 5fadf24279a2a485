package org.asaman.build.toolchain.hermetic;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.asaman.formats.toml.TomlTableReader;

/// An estimate of which `.py` files in an sdist are compiled with mypyc or Cython.
///
/// @param includes globs for the compiled files. They match at any depth, so `a/*.py` also matches
///   `src/a/b.py`
/// @param excludes globs for the files that are not compiled, even if `includes` matches them
record CompiledPythonFiles(List<String> includes, List<String> excludes) {
  /// Matches a line such as `build = "build.py"` in `pyproject.toml`, and captures the script's
  /// path.
  static final Pattern SCRIPT_SETTING_PATTERN =
      Pattern.compile("(?m)^(?:build|script) ?= ?.([\\w/]{1,100}\\.py)");

  private static final List<String> ALL_FILES = List.of("*.py");
  private static final int MAX_GLOBS = 200;

  private static final Pattern QUOTED_FILE_PATTERN =
      Pattern.compile("[\"']([\\w*][\\w*./-]{0,200}\\.py)[\"']");

  /// Matches files such as `_version.py`, which a build script mentions to read metadata from them
  /// and not to compile them.
  private static final Pattern METADATA_FILE_PATTERN =
      Pattern.compile("(?:.*/)?(?:setup|__init__|__about__|_*version_*)\\.py");

  /// Matches the start of a call such as `cythonize(`. A glob shortly after it is assumed to select
  /// files to compile, and any other glob to select data files.
  private static final Pattern SOURCE_CALL_PATTERN =
      Pattern.compile("(?:glob|cythonize|mypycify|Extension)\\(");

  private static final int MAX_CHARS_FROM_CALL = 200;
  private static final Pattern FILE_SEARCH_PATTERN = Pattern.compile("(?:glob|walk)\\(");

  /// @param readScript returns the text of any file of the project, or `""` if it is missing
  static CompiledPythonFiles of(NativeDependencyScanner scanner, UnaryOperator<String> readScript) {
    TomlTableReader tool = scanner.readPyproject().tableOrEmpty("tool");
    List<TomlTableReader> hatchHooks =
        List.of(tool.tableAt("hatch.build.targets.wheel.hooks"), tool.tableAt("hatch.build.hooks"));
    return hatchHooks.stream()
        .flatMap(hooks -> fromHatchHooks(hooks).stream())
        .findFirst()
        .orElseGet(() ->
            fromScript(
                findCustomScript(scanner, hatchHooks).map(readScript).orElse("")
                    + "\n"
                    + scanner.readProjectFile("setup.py")));
  }

  /// Returns the path of a script that the backend runs in place of `setup.py`.
  private static Optional<String> findCustomScript(
      NativeDependencyScanner scanner, List<TomlTableReader> hatchHooks) {
    return hatchHooks.stream()
        .flatMap(hooks -> hooks.optionalTable("custom").stream())
        .map(hook -> hook.optionalString("path").orElse("hatch_build.py"))
        .findFirst()
        .or(() ->
            SCRIPT_SETTING_PATTERN
                .matcher(scanner.readProjectFile("pyproject.toml"))
                .results()
                .map(match -> match.group(1))
                .findFirst());
  }

  /// The plug-ins hatch-mypyc and hatch-cython compile all modules by default.
  private static Optional<CompiledPythonFiles> fromHatchHooks(TomlTableReader hooks) {
    return hooks
        .optionalTable("mypyc")
        .map(hook -> {
          List<String> includes = readGlobs(hook, "include");
          return new CompiledPythonFiles(
              includes.isEmpty() ? ALL_FILES : includes, readGlobs(hook, "exclude"));
        })
        .or(() ->
            hooks
                .optionalTable("cython")
                .map(hook -> hook.tableOrEmpty("options"))
                .filter(options -> !options.has("compile_py") || options.isTrue("compile_py"))
                .map(_ -> new CompiledPythonFiles(ALL_FILES, List.of())));
  }

  private static List<String> readGlobs(TomlTableReader hook, String key) {
    return hook.parseEach(key, glob -> glob).stream().limit(MAX_GLOBS).toList();
  }

  private static CompiledPythonFiles fromScript(String script) {
    List<String> namedFiles =
        QUOTED_FILE_PATTERN
            .matcher(script)
            .results()
            .filter(match -> namesSource(script, match))
            .map(match -> match.group(1))
            .distinct()
            .limit(MAX_GLOBS)
            .toList();
    if (script.contains("mypycify")) {
      // A script that searches for modules with `glob` or `walk` usually mentions a file by name
      // only to exclude it. In that case, assume that all modules are compiled.
      boolean searches = namedFiles.isEmpty() || FILE_SEARCH_PATTERN.matcher(script).find();
      return new CompiledPythonFiles(searches ? ALL_FILES : namedFiles, List.of());
    }
    // Cython's usual input is `.pyx`, so only the Python files that the script names count.
    boolean usesCython = script.contains("Cython") || script.contains("cythonize");
    return new CompiledPythonFiles(usesCython ? namedFiles : List.of(), List.of());
  }

  private static boolean namesSource(String script, MatchResult literal) {
    return literal.group(1).contains("*")
        ? SOURCE_CALL_PATTERN
            .matcher(script)
            .region(Math.max(0, literal.start() - MAX_CHARS_FROM_CALL), literal.start())
            .find()
        : !METADATA_FILE_PATTERN.matcher(literal.group(1)).matches();
  }

  /// Returns a predicate that is true if the `.py` file at a path in the sdist is compiled.
  Predicate<String> matcher() {
    return matchesAny(includes).and(matchesAny(excludes).negate());
  }

  private static Predicate<String> matchesAny(List<String> globs) {
    List<List<String>> literals =
        globs.stream().map(CompiledPythonFiles::splitAtWildcards).toList();
    return path -> literals.stream().anyMatch(parts -> containsInOrder("/" + path + "/", parts));
  }

  /// Splits `src/**/*.py` into `/src/` and `.py/`. The outer slashes make a glob match whole names.
  private static List<String> splitAtWildcards(String glob) {
    return List.of(
        ("/" + glob.replaceFirst("^\\.?/", "").replaceFirst("/$", "") + "/")
            .replace("**/", "*")
            .split("\\*+", -1));
  }

  /// Returns true if `path` contains all `parts` in order. This takes linear time, whereas a
  /// regular expression built from an untrusted glob could backtrack for very long.
  private static boolean containsInOrder(String path, List<String> parts) {
    int position = 0;
    for (String part : parts) {
      position = path.indexOf(part, position);
      if (position < 0) {
        return false;
      }
      position += part.length();
    }
    return true;
  }
}
