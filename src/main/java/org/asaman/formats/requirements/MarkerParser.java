package org.asaman.formats.requirements;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.asaman.formats.requirements.Marker.Comparison;
import org.asaman.formats.requirements.Marker.Compound;
import org.asaman.formats.requirements.Marker.Operand;

/// A recursive-descent parser for PEP 508 environment markers.
record MarkerParser(Pep508Scanner scanner) {
  private static final int MAX_DEPTH = 200;
  private static final String WORD_START = "(?<![\\p{L}\\p{N}_])";
  private static final String WORD_END = "(?![\\p{L}\\p{N}_])";

  private static final Pattern BOOLEAN_OPERATOR =
      Pattern.compile(WORD_START + "(?:or|and)" + WORD_END);
  private static final Pattern IN = Pattern.compile(WORD_START + "in" + WORD_END);
  private static final Pattern NOT = Pattern.compile(WORD_START + "not" + WORD_END);
  private static final Pattern COMPARISON_OPERATOR = Pattern.compile("===|==|~=|!=|<=|>=|<|>");
  private static final Pattern VARIABLE =
      Pattern.compile(
          WORD_START
              + "(?:python_version|python_full_version|os[._]name|sys[._]platform"
              + "|platform_release|platform_system|platform[._](?:version|machine|python_implementation)"
              + "|python_implementation|implementation_(?:name|version)|extras?|dependency_groups)"
              + WORD_END);

  private static final Pattern QUOTED_STRING = Pattern.compile("'[^']*'|\"[^\"]*\"");

  /// Parses all of the scanner's remaining input as one marker.
  Marker parse() {
    Marker marker = parseExpression(0);
    if (!scanner.atEnd()) {
      throw scanner.expected("'and', 'or' or the end");
    }
    return marker;
  }

  private Marker parseExpression(int depth) {
    if (depth > MAX_DEPTH) {
      throw new IllegalArgumentException(
          "a marker with more than " + MAX_DEPTH + " nested parentheses");
    }
    List<Marker> operands = new ArrayList<>(List.of(parseAtom(depth)));
    List<String> operators = new ArrayList<>();
    for (Optional<String> operator = scanner.consume(BOOLEAN_OPERATOR);
        operator.isPresent();
        operator = scanner.consume(BOOLEAN_OPERATOR)) {
      operators.add(operator.get());
      operands.add(parseAtom(depth));
    }
    return operators.isEmpty() ? operands.getFirst() : new Compound(operands, operators);
  }

  private Marker parseAtom(int depth) {
    scanner.skipSpaces();
    Marker atom;
    if (scanner.skip('(')) {
      scanner.skipSpaces();
      atom = parseExpression(depth + 1);
      scanner.skipSpaces();
      if (!scanner.skip(')')) {
        throw scanner.expected("')'");
      }
    } else {
      atom = parseComparison();
    }
    scanner.skipSpaces();
    return atom;
  }

  private Comparison parseComparison() {
    Operand left = parseOperand();
    scanner.skipSpaces();
    String operator = parseOperator();
    scanner.skipSpaces();
    return new Comparison(left, operator, parseOperand());
  }

  private Operand parseOperand() {
    Optional<String> variable = scanner.consume(VARIABLE);
    if (variable.isPresent()) {
      String name = variable.get().replace('.', '_');
      return Operand.variable(
          name.equals("python_implementation") ? "platform_python_implementation" : name);
    }
    String literal =
        scanner
            .consume(QUOTED_STRING)
            .orElseThrow(() -> scanner.expected("a variable or a quoted string"));
    String rawText = literal.substring(1, literal.length() - 1);
    return new Operand(/* isVariable= */ false, PythonStringLiteral.unescape(rawText), rawText);
  }

  private String parseOperator() {
    if (scanner.skip(IN)) {
      return "in";
    }
    if (scanner.skip(NOT)) {
      if (!scanner.skipSpaces() || !scanner.skip(IN)) {
        throw scanner.expected("'in' after 'not'");
      }
      return "not in";
    }
    return scanner.consume(COMPARISON_OPERATOR).orElseThrow(() -> scanner.expected("an operator"));
  }
}
