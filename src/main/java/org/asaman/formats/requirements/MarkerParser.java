package org.asaman.formats.requirements;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.asaman.formats.requirements.Marker.Comparison;
import org.asaman.formats.requirements.Marker.Operand;
import org.asaman.formats.requirements.Marker.Sequence;

/// Reads PEP 508's marker grammar by recursive descent.
record MarkerParser(Pep508Scanner scanner) {
  private static final int DEEPEST = 200;
  private static final String BEFORE = "(?<![\\p{L}\\p{N}_])";
  private static final String AFTER = "(?![\\p{L}\\p{N}_])";

  private static final Pattern WORD = Pattern.compile(BEFORE + "(?:or|and)" + AFTER);
  private static final Pattern IN = Pattern.compile(BEFORE + "in" + AFTER);
  private static final Pattern NOT = Pattern.compile(BEFORE + "not" + AFTER);
  private static final Pattern OPERATOR = Pattern.compile("===|==|~=|!=|<=|>=|<|>");
  private static final Pattern VARIABLE =
      Pattern.compile(
          BEFORE
              + "(?:python_version|python_full_version|os[._]name|sys[._]platform"
              + "|platform_release|platform_system|platform[._](?:version|machine|python_implementation)"
              + "|python_implementation|implementation_(?:name|version)|extras?|dependency_groups)"
              + AFTER);

  private static final Pattern STRING = Pattern.compile("'[^']*'|\"[^\"]*\"");

  /// Reads all that is left.
  Marker parse() {
    Marker marker = sequence(0);
    if (!scanner.atEnd()) {
      throw scanner.expected("'and', 'or' or the end");
    }
    return marker;
  }

  private Marker sequence(int depth) {
    if (depth > DEEPEST) {
      throw new IllegalArgumentException(
          "a marker with more than " + DEEPEST + " nested parentheses");
    }
    List<Marker> parts = new ArrayList<>(List.of(atom(depth)));
    List<String> words = new ArrayList<>();
    for (Optional<String> word = scanner.take(WORD); word.isPresent(); word = scanner.take(WORD)) {
      words.add(word.get());
      parts.add(atom(depth));
    }
    return words.isEmpty() ? parts.getFirst() : new Sequence(parts, words);
  }

  private Marker atom(int depth) {
    scanner.skipSpaces();
    Marker atom;
    if (scanner.skip('(')) {
      scanner.skipSpaces();
      atom = sequence(depth + 1);
      scanner.skipSpaces();
      if (!scanner.skip(')')) {
        throw scanner.expected("')'");
      }
    } else {
      atom = comparison();
    }
    scanner.skipSpaces();
    return atom;
  }

  private Comparison comparison() {
    Operand left = operand();
    scanner.skipSpaces();
    String operator = operator();
    scanner.skipSpaces();
    return new Comparison(left, operator, operand());
  }

  private Operand operand() {
    Optional<String> variable = scanner.take(VARIABLE);
    if (variable.isPresent()) {
      String name = variable.get().replace('.', '_');
      return Operand.variable(
          name.equals("python_implementation") ? "platform_python_implementation" : name);
    }
    String string =
        scanner.take(STRING).orElseThrow(() -> scanner.expected("a variable or a quoted string"));
    return Operand.literal(PythonStringLiteral.unescape(string.substring(1, string.length() - 1)));
  }

  private String operator() {
    if (scanner.skip(IN)) {
      return "in";
    }
    if (scanner.skip(NOT)) {
      if (!scanner.skipSpaces() || !scanner.skip(IN)) {
        throw scanner.expected("'in' after 'not'");
      }
      return "not in";
    }
    return scanner.take(OPERATOR).orElseThrow(() -> scanner.expected("an operator"));
  }
}
