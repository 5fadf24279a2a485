package org.asaman.engine.build.loadtest;

import java.util.function.Function;
import java.util.stream.Stream;
import org.asaman.formats.problem.PrintableText;
import tools.jackson.databind.JsonNode;

/// One reason why a wheel did not load. Its texts come from the sandbox.
///
/// @param where a file of the wheel, or the module that was imported
record LoadTestFailure(Kind kind, String where, String what) {
  /// Each has its sentence, with `where` and `what`.
  enum Kind {
    CRASH("import %s crashes with %s"),
    EMBEDS_PYTHON("%s embeds Python (%s)"),
    LIBRARY("%s needs the missing library %s"),
    SYMBOL("%s has the undefined symbol %s"),
    /// A dependency could define it.
    SHARED_SYMBOL("%s has the undefined symbol %s"),
    /// A driver, or one of the setting `system-libraries`.
    SYSTEM_LIBRARY("%s needs %s from your system"),
    /// The loader refused an extension module.
    LOADER("import %s fails: %s"),
    /// Python code looked for it by name.
    OPENED_LIBRARY("import %s does not find the library %s"),
    DEPENDENCY("import %s does not find the module %s"),
    /// It would be part of one of the wheel's own packages.
    OWN_MODULE("import %s does not find its own module %s"),
    /// A plug-in, or a program that a script may start.
    NEEDS_HOST("%s does not find %s by itself"),
    TIMEOUT("import %s takes more than %s s"),
    IMPORT_ERROR("import %s fails: %s"),
    ERROR("import %s fails: %s");

    private final String sentence;

    Kind(String sentence) {
      this.sentence = sentence;
    }

    boolean isOfLibrary() {
      return this == LIBRARY || this == SYSTEM_LIBRARY || this == OPENED_LIBRARY;
    }
  }

  static LoadTestFailure read(JsonNode json) {
    Function<String, String> text =
        key -> PrintableText.of(PrintableText.cut(json.path(key).asString(""), 300));
    return new LoadTestFailure(
        Stream.of(Kind.values())
            .filter(kind -> kind.name().equalsIgnoreCase(text.apply("kind")))
            .findFirst()
            .orElse(Kind.ERROR),
        text.apply("where"),
        text.apply("what"));
  }

  @Override
  public String toString() {
    return kind.sentence.formatted(where, what);
  }
}
