package org.asaman.formats.requirements;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/// A PEP 508 environment marker: the condition under which a requirement applies.
///
/// `toString()` matches Python's `packaging` library: double quotes, single spaces and no redundant
/// parentheses.
public sealed interface Marker {
  /// A wildcard environment in which every platform or Python version condition is true. Conditions
  /// on extras and dependency groups are still evaluated.
  Map<String, String> ANY_PLATFORM = Map.of("*", "*");

  static Marker parse(String text) {
    return new MarkerParser(new Pep508Scanner(text)).parse();
  }

  /// Returns a marker that has this result in every environment, even one without variables.
  static Marker of(boolean result) {
    return new Comparison(
        Operand.literal(""), result ? "in" : "not in", Operand.variable("os_name"));
  }

  /// Returns true if the marker holds in `environment`, which maps variables such as `os_name` to
  /// their values. Only `extra` may be omitted.
  ///
  /// @throws IllegalArgumentException if a variable is undefined or a comparison is invalid
  default boolean evaluate(Map<String, String> environment) {
    return evaluate(environment, Map.of());
  }

  /// Evaluates a marker that may test set membership, such as `"dev" in dependency_groups`.
  ///
  /// @param setVariables the variables whose value is a set. For markers from `uv.lock`, these
  ///   include the variable `extra`
  boolean evaluate(Map<String, String> environment, Map<String, Set<String>> setVariables);

  Stream<Comparison> comparisons();

  /// Replaces each comparison, and drops those for which `replacement` returns empty. Returns empty
  /// if nothing is left.
  Optional<Marker> replace(Function<Comparison, Optional<Marker>> replacement);

  /// One side of a comparison: a variable such as `os_name`, or a string literal without its
  /// quotes.
  ///
  /// @param rawText the text with its escape sequences, which pip decodes and uv does not
  record Operand(boolean isVariable, String text, String rawText) {
    public static Operand variable(String name) {
      return new Operand(/* isVariable= */ true, name, name);
    }

    public static Operand literal(String text) {
      return new Operand(/* isVariable= */ false, text, text);
    }

    private boolean isExtraOrGroupVariable() {
      return isVariable && Set.of("extra", "extras", "dependency_groups").contains(text);
    }

    private Operand normalize() {
      return isVariable ? this : literal(ProjectName.normalize(text));
    }

    @Override
    public String toString() {
      String quote = isVariable ? "" : text.contains("\"") ? "'" : "\"";
      return quote + text + quote;
    }
  }

  /// A single comparison, such as `os_name == "nt"`. Names of extras are normalized on construction
  /// (PEP 685).
  record Comparison(Operand left, String operator, Operand right) implements Marker {
    private static final Set<String> VERSION_VARIABLES =
        Set.of(
            "implementation_version", "platform_release", "python_full_version", "python_version");

    public Comparison {
      if (right.isExtraOrGroupVariable()) {
        left = left.normalize();
      } else if (left.isVariable() && left.text().equals("extra")) {
        right = right.normalize();
      }
    }

    @Override
    public boolean evaluate(
        Map<String, String> environment, Map<String, Set<String>> setVariables) {
      String variable = variable();
      if (variable.equals("os_name") && left.text().isEmpty() && operator.endsWith("in")) {
        // Every text contains the empty one.
        return operator.equals("in");
      }
      Set<String> members = setVariables.get(variable);
      if (members != null) {
        return variable.equals("extra") ? evaluateExtra(members) : evaluateMembership(members);
      }
      if (environment.keySet().containsAll(ANY_PLATFORM.keySet())
          && !left.isExtraOrGroupVariable()
          && !right.isExtraOrGroupVariable()) {
        return true;
      }
      String value = lookUp(variable, environment);
      return compare(
          variable,
          left.isVariable() ? value : left.text(),
          left.isVariable() ? right.text() : value);
    }

    public static Comparison of(String variable, String operator, String literal) {
      return new Comparison(Operand.variable(variable), operator, Operand.literal(literal));
    }

    /// Returns the name of the variable, on whichever side it is.
    public String variable() {
      return (left.isVariable() ? left : right).text();
    }

    public String literal() {
      return (left.isVariable() ? right : left).text();
    }

    public String rawLiteral() {
      return (left.isVariable() ? right : left).rawText();
    }

    public Comparison withLiteral(String text) {
      return left.isVariable()
          ? new Comparison(left, operator, Operand.literal(text))
          : new Comparison(Operand.literal(text), operator, right);
    }

    @Override
    public Stream<Comparison> comparisons() {
      return Stream.of(this);
    }

    @Override
    public Optional<Marker> replace(Function<Comparison, Optional<Marker>> replacement) {
      return replacement.apply(this);
    }

    private static String lookUp(String variable, Map<String, String> environment) {
      String value = environment.getOrDefault(variable, "");
      if (variable.equals("extra")) {
        return ProjectName.normalize(value);
      }
      if (!environment.containsKey(variable)) {
        throw new IllegalArgumentException(
            "the marker variable '" + variable + "' has no value here");
      }
      return variable.equals("python_full_version") && value.endsWith("+")
          ? value + "local"
          : value;
    }

    private boolean evaluateExtra(Set<String> extras) {
      boolean isSelected = extras.contains(literal());
      return applyOperator(isSelected, isSelected);
    }

    private boolean evaluateMembership(Set<String> members) {
      if (left.isVariable()) {
        throw new IllegalArgumentException(
            "'" + left + "' holds several names: write '\"NAME\" in " + left + "'");
      }
      return applyOperator(
          members.stream().map(ProjectName::normalize).anyMatch(left.text()::equals),
          /* equal= */ false);
    }

    /// Compares the values as PEP 440 versions for variables such as `python_version`. Compares
    /// them as strings for other variables, or if the right side is not a version.
    private boolean compare(String variable, String leftValue, String rightValue) {
      if (VERSION_VARIABLES.contains(variable)) {
        try {
          return VersionSpecifier.parse(operator + rightValue)
              .contains(leftValue, Version.tryParse(leftValue));
        } catch (IllegalArgumentException _) {
          // Not a version specifier, so fall back to comparing strings.
        }
      }
      return applyOperator(rightValue.contains(leftValue), leftValue.equals(rightValue));
    }

    /// Evaluates this comparison for plain strings, as opposed to versions. Markers define no order
    /// for plain strings. So `<=` and `>=` mean `==`, while `<` and `>` are always false.
    private boolean applyOperator(boolean contained, boolean equal) {
      return switch (operator) {
        case "in" -> contained;
        case "not in" -> !contained;
        case "==", "<=", ">=" -> equal;
        case "!=" -> !equal;
        case "<", ">" -> false;
        default ->
            throw new IllegalArgumentException("'" + this + "' compares what is not a version");
      };
    }

    @Override
    public String toString() {
      return left + " " + operator + " " + right;
    }
  }

  /// Markers joined by `and` and `or`, where `and` has the higher precedence.
  record Compound(List<Marker> operands, List<String> operators) implements Marker {
    /// Evaluates all operands without short-circuiting, so that an invalid comparison fails on
    /// every platform.
    @Override
    public boolean evaluate(
        Map<String, String> environment, Map<String, Set<String>> setVariables) {
      List<Boolean> values =
          operands.stream().map(operand -> operand.evaluate(environment, setVariables)).toList();
      boolean disjunction = false;
      boolean conjunction = values.getFirst();
      for (int i = 0; i < operators.size(); i++) {
        boolean next = values.get(i + 1);
        if (operators.get(i).equals("or")) {
          disjunction |= conjunction;
          conjunction = next;
        } else {
          conjunction &= next;
        }
      }
      return disjunction || conjunction;
    }

    @Override
    public Stream<Comparison> comparisons() {
      return operands.stream().flatMap(Marker::comparisons);
    }

    @Override
    public Optional<Marker> replace(Function<Comparison, Optional<Marker>> replacement) {
      List<Marker> newOperands = new ArrayList<>();
      List<String> newOperators = new ArrayList<>();
      boolean followsOr = false;
      for (int i = 0; i < operands.size(); i++) {
        followsOr |= i > 0 && operators.get(i - 1).equals("or");
        Optional<Marker> operand = operands.get(i).replace(replacement);
        if (operand.isPresent()) {
          if (!newOperands.isEmpty()) {
            newOperators.add(followsOr ? "or" : "and");
          }
          newOperands.add(operand.get());
          followsOr = false;
        }
      }
      return newOperands.size() < 2
          ? newOperands.stream().findFirst()
          : Optional.of(new Compound(newOperands, newOperators));
    }

    @Override
    public String toString() {
      StringBuilder out = new StringBuilder(formatOperand(operands.getFirst()));
      for (int i = 0; i < operators.size(); i++) {
        out.append(' ')
            .append(operators.get(i))
            .append(' ')
            .append(formatOperand(operands.get(i + 1)));
      }
      return out.toString();
    }

    private static String formatOperand(Marker operand) {
      return operand instanceof Compound ? "(" + operand + ")" : operand.toString();
    }
  }
}
