package org.asaman.build.steps.loadtest;

import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.formats.problem.DisplayTextSanitizer;
import tools.jackson.databind.JsonNode;

/// One reason why importing a wheel failed. `location` and `detail` are untrusted, because they
/// come from the sandbox.
///
/// @param location the file or module that failed to load
/// @param detail text for the error message, such as the name of a missing library
record WheelLoadFailure(Kind kind, String location, String detail) {
  /// Matches Python's error for a missing module, from an `import` statement or from C code. Also
  /// matches "numpy... failed to import", which numpy's C API raises instead.
  private static final Pattern MISSING_MODULE_PATTERN =
      Pattern.compile(
          "(?:(?:No module named|could not import module) ['\"]|(?=numpy[\\w.]{1,40} failed to import))((?<!['\"])numpy|[\\w.]+)");

  /// The type of failure, with its message template. Do not rename the constants: the script
  /// `load.py` reports failures by these names.
  enum Kind {
    CRASH("import %s crashes with %s"),
    EMBEDS_PYTHON("%s embeds Python (%s)"),
    LIBRARY("%s needs the missing library %s"),
    SYMBOL("%s has the undefined symbol %s"),
    /// An undefined symbol that may be harmless, because one of the wheel's dependencies could
    /// provide it at run time.
    SHARED_SYMBOL("%s has the undefined symbol %s"),
    /// A missing library that the user's system is expected to provide: a GPU driver, or one from
    /// the `system-libraries` setting.
    SYSTEM_LIBRARY("%s needs %s from your system"),
    /// The dynamic loader rejected an extension module.
    LOADER("import %s fails: %s"),
    /// A missing library that Python code tried to open by name.
    OPENED_LIBRARY("import %s does not find the library %s"),
    DEPENDENCY("import %s does not find the module %s"),
    /// A missing module inside one of the wheel's own packages.
    OWN_MODULE("import %s does not find its own module %s"),
    /// A binary lacks a library or symbol when loaded on its own. It may still work as a plug-in of
    /// another program, or when started by a wrapper script.
    NEEDS_HOST("%s does not find %s when loaded on its own"),
    /// A module that the build has generated does not compile.
    SYNTAX("%s is not valid Python: %s"),
    /// Installing this wheel makes the import of another wheel's module fail.
    BREAKS_OTHER("it breaks the import of %s, which is in the same namespace: %s"),
    TIMEOUT("import %s timed out after %s s"),
    IMPORT_ERROR("import %s fails: %s"),
    ERROR("import %s fails: %s");

    private final String messageFormat;

    Kind(String messageFormat) {
      this.messageFormat = messageFormat;
    }

    boolean isMissingLibrary() {
      return this == LIBRARY || this == SYSTEM_LIBRARY || this == OPENED_LIBRARY;
    }
  }

  static WheelLoadFailure fromJson(JsonNode json) {
    Function<String, String> readField =
        key ->
            DisplayTextSanitizer.escape(
                DisplayTextSanitizer.truncate(json.path(key).asString(""), 300));
    return new WheelLoadFailure(
        Stream.of(Kind.values())
            .filter(kind -> kind.name().equalsIgnoreCase(readField.apply("kind")))
            .findFirst()
            .orElse(Kind.ERROR),
        readField.apply("where"),
        readField.apply("what"));
  }

  /// Returns the module that the import lacked, if another package could provide it. The module
  /// under test does not count, because the wheel itself must have that.
  Optional<String> missingModule() {
    return switch (kind) {
      case DEPENDENCY, OWN_MODULE -> Optional.of(detail).filter(module -> !module.equals(location));
      // If the import failed inside a dependency, the script passes on only Python's error.
      case IMPORT_ERROR, ERROR, BREAKS_OTHER ->
          MISSING_MODULE_PATTERN.matcher(detail).results().map(match -> match.group(1)).findFirst();
      default -> Optional.empty();
    };
  }

  /// Returns true if the import raised an exception whose cause the test could not identify.
  boolean isException() {
    return kind == Kind.IMPORT_ERROR || kind == Kind.ERROR;
  }

  /// Returns true if the import lacked a module outside the wheel's own packages.
  boolean lacksDependency() {
    return kind == Kind.DEPENDENCY || (kind == Kind.IMPORT_ERROR && missingModule().isPresent());
  }

  @Override
  public String toString() {
    return kind.messageFormat.formatted(location, detail);
  }
}
