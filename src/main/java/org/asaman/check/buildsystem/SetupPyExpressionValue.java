package org.asaman.check.buildsystem;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.python.PythonAstNode;

/// The value of an expression in `setup.py`, as far as static analysis can determine it.
sealed interface SetupPyExpressionValue {

  record StringValue(String text) implements SetupPyExpressionValue {}

  /// A `pathlib.Path` or an open file object.
  record PathValue(String path) implements SetupPyExpressionValue {}

  /// A Python name or number, stored as text, such as `None`, `os.path.join` or `42`.
  record Symbol(String name) implements SetupPyExpressionValue {}

  /// A value that cannot be determined without running `setup.py`.
  ///
  /// @param inputs the values from which this value was computed
  record UnknownValue(List<SetupPyExpressionValue> inputs) implements SetupPyExpressionValue {}

  record OneOf(List<SetupPyExpressionValue> alternatives) implements SetupPyExpressionValue {}

  record FunctionValue(PythonAstNode definition) implements SetupPyExpressionValue {}

  /// A native extension that `setup.py` declares by calling a function such as `Extension(...)` or
  /// `cythonize(...)`.
  record NativeExtension(
      String calleeName, SetupPyExpressionValue name, SetupPyExpressionValue sources)
      implements SetupPyExpressionValue {}

  /// A Python list, tuple or set.
  ///
  /// @param creationBranch identifies the branch of `setup.py`, such as an `if` body, in which the
  ///   list was created
  record ListValue(List<SetupPyExpressionValue> items, Object creationBranch)
      implements SetupPyExpressionValue {}

  /// A Python dict with string keys.
  ///
  /// @param unknownEntrySources values that were merged into the dict but could not be evaluated,
  ///   such as `x` in `d.update(x)`
  /// @param creationBranch identifies the branch of `setup.py`, such as an `if` body, in which the
  ///   dict was created
  record DictValue(
      Map<String, SetupPyExpressionValue> entries,
      List<SetupPyExpressionValue> unknownEntrySources,
      Object creationBranch)
      implements SetupPyExpressionValue {
    SetupPyExpressionValue get(String key) {
      return entries.getOrDefault(
          key,
          unknownEntrySources.isEmpty()
              ? SetupPyConstantValues.ABSENT
              : either(
                  new UnknownValue(List.copyOf(unknownEntrySources)),
                  SetupPyConstantValues.ABSENT));
    }
  }

  static SetupPyExpressionValue ofBoolean(boolean value) {
    return value ? SetupPyConstantValues.TRUE : SetupPyConstantValues.FALSE;
  }

  static SetupPyExpressionValue ofList(Stream<? extends SetupPyExpressionValue> items) {
    return new ListValue(
        items.collect(Collectors.toCollection(ArrayList::new)), SetupPyConstantValues.ABSENT);
  }

  static SetupPyExpressionValue ofStrings(Collection<String> stringList) {
    return ofList(stringList.stream().map(StringValue::new));
  }

  static DictValue ofDict(Map<String, SetupPyExpressionValue> entries) {
    return new DictValue(
        new LinkedHashMap<>(entries), new ArrayList<>(), SetupPyConstantValues.ABSENT);
  }

  static SetupPyExpressionValue either(
      SetupPyExpressionValue first, SetupPyExpressionValue second) {
    List<SetupPyExpressionValue> alternatives = new ArrayList<>(first.alternatives());
    second.alternatives().stream()
        .filter(alternative -> first.alternatives().stream().noneMatch(alternative::isSameAs))
        .forEach(alternatives::add);
    return alternatives.size() == 1
        ? first
        : alternatives.size() > 32
            ? either(new UnknownValue(alternatives), SetupPyConstantValues.ABSENT)
            : new OneOf(alternatives);
  }

  /// Returns a value that may be the result of `mapper` for any of `items`, which is not empty.
  static <T> SetupPyExpressionValue anyOf(
      List<T> items, Function<T, SetupPyExpressionValue> mapper) {
    return items.stream().map(mapper).reduce(SetupPyExpressionValue::either).orElseThrow();
  }

  default List<SetupPyExpressionValue> alternatives() {
    return List.of(this);
  }

  /// Compares Python strings, names, numbers and paths by value, and everything else, such as
  /// lists, by identity.
  @SuppressWarnings("ReferenceEquality")
  default boolean isSameAs(SetupPyExpressionValue other) {
    // Compare containers by identity. A list may contain itself, so `equals` could recurse forever.
    return this == other
        || ((this instanceof StringValue || this instanceof Symbol || this instanceof PathValue)
            && equals(other));
  }

  default boolean isNoneOrAbsent() {
    return isSameAs(SetupPyConstantValues.ABSENT) || isSameAs(SetupPyConstantValues.NONE);
  }

  /// Returns the text of this value if the value is a known string or path.
  default Optional<String> asText() {
    return switch (this) {
      case StringValue(String text) -> Optional.of(text);
      case PathValue(String path) -> Optional.of(path);
      default -> Optional.empty();
    };
  }

  /// Returns the result of Python's `bool()` for this value, or empty if the result is unknown.
  default Optional<Boolean> evaluateAsBoolean() {
    return switch (this) {
      case StringValue(String text) -> Optional.of(!text.isEmpty());
      case Symbol(String name) when name.matches("None|True|False|\\d*") ->
          Optional.of(!name.matches("None|False|0?"));
      case ListValue(List<SetupPyExpressionValue> items, _) when items.isEmpty() ->
          Optional.of(false);
      case ListValue(List<SetupPyExpressionValue> items, _)
          when items.stream().anyMatch(SetupPyExpressionValue::isAlwaysPresent) ->
          Optional.of(true);
      default -> Optional.empty();
    };
  }

  default boolean isAlwaysPresent() {
    return alternatives().stream().noneMatch(SetupPyConstantValues.ABSENT::isSameAs);
  }

  default SetupPyExpressionValue orAbsent() {
    return either(this, SetupPyConstantValues.ABSENT);
  }

  /// Returns this value without `ABSENT` ("not set") among its possible values. This reverses
  /// [#orAbsent].
  default SetupPyExpressionValue withoutAbsent() {
    return mapAlternatives(UnaryOperator.identity());
  }

  /// Applies `mapper` to each value that a Python expression may have, such as both `a` and `b` for
  /// `a if condition else b`.
  default SetupPyExpressionValue mapAlternatives(UnaryOperator<SetupPyExpressionValue> mapper) {
    return alternatives().stream()
        .filter(SetupPyExpressionValue::isAlwaysPresent)
        .map(mapper)
        .reduce(SetupPyExpressionValue::either)
        .orElse(SetupPyConstantValues.UNKNOWN);
  }
}
