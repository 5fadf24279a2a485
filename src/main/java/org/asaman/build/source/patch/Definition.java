package org.asaman.build.source.patch;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A line of code that starts a function or a class. Lines are recognized with regular expressions,
/// as in diff programs.
///
/// @param text the line, without the white space around it
/// @param index the 0-based number of the line
record Definition(Kind kind, String name, String text, int index) {
  private static final int MAX_LINE_CHARS = 300;
  private static final int TAB_WIDTH = 8;
  private static final String NAME = "([\\w$\\x80-\\xff]+)";

  /// Matches lines whose indentation says nothing about nesting: blank lines, comments,
  /// preprocessor lines, and the end of a multi-line signature.
  private static final Pattern NEUTRAL_LINE_PATTERN =
      Pattern.compile("\\s*+($|[#)\\]{*]|/[/*]|where\\b)");

  private static final Pattern LABEL_PATTERN = Pattern.compile(" *\\w+:;?\\s*(/[/*]|$)");

  enum Kind {
    FUNCTION,
    /// A class, or another block that holds functions, such as Rust's `impl`.
    CLASS
  }

  private record Form(Kind kind, Pattern pattern) {
    Form(Kind kind, String regex) {
      this(kind, Pattern.compile(regex));
    }
  }

  /// The supported languages, each with its own patterns for definitions.
  enum Language {
    /// Python and Cython.
    PYTHON(
        "py[ixw]?|px[di]",
        new Form(Kind.CLASS, "\\s*(?:cdef (?:\\w+ )*)?class\\s+" + NAME),
        new Form(Kind.FUNCTION, "\\s*(?:async\\s+)?def\\s+" + NAME),
        new Form(Kind.FUNCTION, "\\s*cp?def\\s(?:\\s*\\([^)]*\\))?[^=(]*?\\b" + NAME + "\\s*\\(")),
    RUST(
        "rs",
        new Form(
            Kind.FUNCTION,
            "\\s*(?:pub\\S* )?(?:(?:const|async|unsafe|extern|\"\\w+\") )*fn\\s+" + NAME),
        new Form(Kind.CLASS, "\\s*(?:pub\\S* )?(?:unsafe )?(?:trait|struct|enum|mod)\\s+" + NAME),
        new Form(
            Kind.CLASS, "\\s*(?:unsafe )?impl\\b(?:<.*?>(?= ))? (?:.* for )?&?(?:\\w+::)*" + NAME)),
    /// C and languages with similar syntax. The return type may be wrapped in an uppercase macro,
    /// as in `PyAPI_FUNC(int) name(...)`.
    C(
        "[ch](pp|xx)?|cc|cu|hh|inc|go|[cm]?js|ts|zig",
        new Form(Kind.CLASS, "(?:export )?(?:class|struct)\\s+" + NAME + "\\s*(?:[:{]|extends|$)"),
        new Form(
            Kind.FUNCTION,
            "(?=[A-Za-z_$])(?!.*;\\s*$)(?:func \\([^)]*\\)|(?:\\w+ )*[A-Z_]+\\([^)]*\\))?[^=(]*?\\b"
                + "((?:\\w+::)*\\w+)"
                + "\\s*\\("));

    private final Pattern pathPattern;

    @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable.
    private final List<Form> forms;

    Language(String extensions, Form... forms) {
      this.pathPattern = Pattern.compile("(?i).*\\.(" + extensions + ")(\\.(in|tp|src))?");
      this.forms = List.of(forms);
    }

    static Optional<Language> of(String path) {
      return List.of(values()).stream()
          .filter(language -> language.pathPattern.matcher(path).matches())
          .findFirst();
    }

    Optional<Definition> parse(String line, int index) {
      String start = line.substring(0, Math.min(line.length(), MAX_LINE_CHARS)).stripTrailing();
      for (Form form : forms) {
        Matcher matcher = form.pattern().matcher(start);
        if (matcher.lookingAt()) {
          return Optional.of(new Definition(form.kind(), matcher.group(1), start.strip(), index));
        }
      }
      return Optional.empty();
    }

    /// Returns the functions and classes that would enclose `line` if it were inserted into `lines`
    /// at `index`, innermost first. Nesting is judged by indentation.
    List<Definition> findEnclosing(List<String> lines, int index, String line) {
      List<Definition> definitions = new ArrayList<>();
      int depth = showsNesting(line) ? indentation(line) : Integer.MAX_VALUE;
      for (int i = Math.min(index, lines.size()) - 1; i >= 0 && depth > 0; i--) {
        if (indentation(lines.get(i)) < depth && showsNesting(lines.get(i))) {
          depth = indentation(lines.get(i));
          parse(lines.get(i), i).ifPresent(definitions::add);
        }
      }
      return definitions;
    }

    boolean showsNesting(String line) {
      return !NEUTRAL_LINE_PATTERN.matcher(line).lookingAt()
          && !(this == C && LABEL_PATTERN.matcher(line).lookingAt());
    }
  }

  private static int indentation(String line) {
    int width = 0;
    for (int i = 0; i < line.length() && " \t".indexOf(line.charAt(i)) >= 0; i++) {
      width += line.charAt(i) == '\t' ? TAB_WIDTH : 1;
    }
    return width;
  }
}
