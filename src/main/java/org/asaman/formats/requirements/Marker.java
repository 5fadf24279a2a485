package org.asaman.formats.requirements;

import java.util.List;
import java.util.Map;
import java.util.Set;

/// An environment marker as PEP 508 says: the condition under which a requirement counts.
///
/// As text it has `packaging`'s spelling: double quotes, single spaces, only needed parentheses.
public sealed interface Marker {
  /// Stands for every system and Python at once: only comparisons of extras and groups can fail in
  /// it.
  Map<String, String> ANY_PLATFORM = Map.of("*", "*");

  static Marker parse(String text) {
    return new MarkerParser(new Pep508Scanner(text)).parse();
  }

  /// Whether the condition holds; `environment` has PEP 508's eleven variables and perhaps `extra`.
  ///
  /// @throws IllegalArgumentException if it compares what cannot be compared
  default boolean evaluate(Map<String, String> environment) {
    return evaluate(environment, Map.of());
  }

  /// As [#evaluate(Map)], with the variables that hold several names: `extras` and
  /// `dependency_groups`, and in a `uv.lock` also `extra`.
  boolean evaluate(Map<String, String> environment, Map<String, Set<String>> sets);

  /// Whether it orders a version and a text that is none, as in `python_version < "<3.10"`.
  /// Installers disagree on such a marker.
  boolean ordersText();

  /// What stands beside an operator: a variable such as `os_name`, or a string without its quotes.
  record Operand(boolean isVariable, String text) {
    public static Operand variable(String name) {
      return new Operand(/* isVariable= */ true, name);
    }

    public static Operand literal(String text) {
      return new Operand(/* isVariable= */ false, text);
    }

    private boolean isNames() {
      return isVariable && Set.of("extra", "extras", "dependency_groups").contains(text);
    }

    private Operand normalised() {
      return isVariable ? this : literal(ProjectName.normalise(text));
    }

    @Override
    public String toString() {
      String quote = isVariable ? "" : text.contains("\"") ? "'" : "\"";
      return quote + text + quote;
    }
  }

  /// One comparison. Names of extras are compared in their normal form (PEP 685), and kept in it.
  record Comparison(Operand left, String operator, Operand right) implements Marker {
    private static final Set<String> VERSIONS =
        Set.of(
            "implementation_version", "platform_release", "python_full_version", "python_version");

    public Comparison {
      if (right.isNames()) {
        left = left.normalised();
      } else if (left.isVariable() && left.text().equals("extra")) {
        right = right.normalised();
      }
    }

    @Override
    public boolean evaluate(Map<String, String> environment, Map<String, Set<String>> sets) {
      String variable = left.isVariable() ? left.text() : right.text();
      Set<String> members = sets.get(variable);
      if (members != null) {
        return variable.equals("extra") ? isChosen(members) : isAmong(members);
      }
      if (environment.keySet().containsAll(ANY_PLATFORM.keySet())
          && !left.isNames()
          && !right.isNames()) {
        return true;
      }
      String value = value(variable, environment);
      return compare(
          variable,
          left.isVariable() ? value : left.text(),
          left.isVariable() ? right.text() : value);
    }

    @Override
    public boolean ordersText() {
      return left.isVariable()
          && VERSIONS.contains(left.text())
          && Set.of("<", "<=", ">", ">=").contains(operator)
          && Version.tryParse(right.text()).isEmpty();
    }

    private static String value(String variable, Map<String, String> environment) {
      String value = environment.getOrDefault(variable, "");
      if (variable.equals("extra")) {
        return ProjectName.normalise(value);
      }
      if (!environment.containsKey(variable)) {
        throw new IllegalArgumentException(
            "the marker variable '" + variable + "' has no value here");
      }
      return variable.equals("python_full_version") && value.endsWith("+")
          ? value + "local"
          : value;
    }

    private boolean isChosen(Set<String> extras) {
      boolean chosen = extras.contains((left.isVariable() ? right : left).text());
      return holds(chosen, chosen);
    }

    private boolean isAmong(Set<String> members) {
      if (left.isVariable()) {
        throw new IllegalArgumentException(
            "'" + left + "' holds several names: write '\"NAME\" in " + left + "'");
      }
      return holds(
          members.stream().map(ProjectName::normalise).anyMatch(left.text()::equals),
          /* equal= */ false);
    }

    /// Compares as versions where the variable is one and the other side can be; else as text.
    private boolean compare(String variable, String one, String other) {
      if (VERSIONS.contains(variable)) {
        try {
          return Specifier.parse(operator + other).contains(one, Version.tryParse(one));
        } catch (IllegalArgumentException _) {
          // The other side is no version.
        }
      }
      return holds(other.contains(one), one.equals(other));
    }

    /// What the operator says of two sides that have no order.
    private boolean holds(boolean contained, boolean equal) {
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

  /// Several markers and the words between them; `and` binds more than `or`.
  record Sequence(List<Marker> parts, List<String> words) implements Marker {
    /// Everything is evaluated: a mistake shows on every machine.
    @Override
    public boolean evaluate(Map<String, String> environment, Map<String, Set<String>> sets) {
      List<Boolean> values = parts.stream().map(part -> part.evaluate(environment, sets)).toList();
      boolean any = false;
      boolean all = values.getFirst();
      for (int i = 0; i < words.size(); i++) {
        boolean next = values.get(i + 1);
        if (words.get(i).equals("or")) {
          any |= all;
          all = next;
        } else {
          all &= next;
        }
      }
      return any || all;
    }

    @Override
    public boolean ordersText() {
      return parts.stream().anyMatch(Marker::ordersText);
    }

    @Override
    public String toString() {
      StringBuilder out = new StringBuilder(nested(parts.getFirst()));
      for (int i = 0; i < words.size(); i++) {
        out.append(' ').append(words.get(i)).append(' ').append(nested(parts.get(i + 1)));
      }
      return out.toString();
    }

    private static String nested(Marker part) {
      return part instanceof Sequence ? "(" + part + ")" : part.toString();
    }
  }
}
