package org.asaman.build.steps.frontend;

import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.asaman.formats.config.PythonVersionName;
import org.asaman.formats.resource.ClasspathResources;

/// A part of Python's C API that older or standard builds have, and the build's Python lacks.
///
/// @param part the part as `c-api-changes.tsv` writes it, such as `PyThreadState.curexc_type`
/// @param lastPython the last minor version that has it; empty if the standard build still has it
record CApiChange(String part, Optional<String> lastPython) {
  private static final String NEEDS_GIL = "gil";
  private static final Pattern API_NAME_PATTERN = Pattern.compile("_?Py(?!Array)[A-Z_]\\w*");

  /// Maps each part to the table's first column.
  private static final Map<String, String> TABLE =
      ClasspathResources.lines("engine/frontend/c-api-changes.tsv")
          .map(line -> line.split("\t", -1))
          .collect(Collectors.toMap(fields -> fields[1], fields -> fields[0]));

  private static final String NEWEST_COMPARED = Objects.requireNonNull(TABLE.get("(newest)"));

  /// Returns empty if `python` has the part, or if Python never had it. For a Python that is newer
  /// than the table, any name in Python's style counts as removed.
  static Optional<CApiChange> find(String part, PythonVersionName python) {
    String last = TABLE.get(part);
    if (NEEDS_GIL.equals(last)) {
      return Optional.of(new CApiChange(part, Optional.empty())).filter(_ -> python.freeThreaded());
    }
    return Optional.ofNullable(last)
        .or(() ->
            Optional.of(NEWEST_COMPARED).filter(_ -> API_NAME_PATTERN.matcher(part).matches()))
        .filter(python::isAfter)
        .map(version -> new CApiChange(part, Optional.of(version)));
  }

  /// Returns the word that stands for the part in source code, such as `curexc_type`.
  String identifier() {
    return part.replaceFirst("\\(\\)$|\\.[*h]$", "").replaceFirst(".*\\.", "");
  }

  /// Returns the cause of a failure, such as `it uses eval.h, which Python removed after 3.10`.
  String describe() {
    if (lastPython.isEmpty()) {
      return "it uses " + part + ", which free-threaded Python does not have";
    }
    String format =
        part.endsWith("()")
            ? "it calls %2$s, whose parameters Python changed after %3$s"
            : part.endsWith(".*")
                ? "it uses the members of %2$s, which Python made private after %3$s"
                : "it uses %1$s, which Python removed after %3$s";
    return format.formatted(part, identifier(), lastPython.get());
  }
}
