package org.asaman.proof.project;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.python.PythonAstNode;

/// What an expression of `setup.py` may be, as far as that is known without running it.
sealed interface SetupPyExpressionValue {

  record StringValue(String text) implements SetupPyExpressionValue {}

  /// A path of `pathlib`, or an open file.
  record PathValue(String path) implements SetupPyExpressionValue {}

  /// A number, a constant, or the full name of something imported.
  record Symbol(String name) implements SetupPyExpressionValue {}

  /// What only running the script would show.
  ///
  /// @param inputs what it was computed from
  record UnknownValue(List<SetupPyExpressionValue> inputs) implements SetupPyExpressionValue {}

  record OneOf(List<SetupPyExpressionValue> alternatives) implements SetupPyExpressionValue {}

  record FunctionValue(PythonAstNode definition) implements SetupPyExpressionValue {}

  /// An extension module, or the call of a compiler.
  record CompileTarget(
      String calleeName, SetupPyExpressionValue name, SetupPyExpressionValue sources)
      implements SetupPyExpressionValue {}

  /// A list, tuple or set.
  ///
  /// @param creationBranch of the script that made it; a change in any other may not happen
  record ListValue(List<SetupPyExpressionValue> items, Object creationBranch)
      implements SetupPyExpressionValue {}

  /// A dictionary.
  ///
  /// @param unknownEntrySources not empty if it may have more keys; holds what those come from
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

  static SetupPyExpressionValue stringList(Collection<String> stringList) {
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

  default List<SetupPyExpressionValue> alternatives() {
    return List.of(this);
  }

  /// Containers are compared by identity: they may hold themselves.
  @SuppressWarnings("ReferenceEquality")
  default boolean isSameAs(SetupPyExpressionValue other) {
    return this == other
        || ((this instanceof StringValue || this instanceof Symbol || this instanceof PathValue)
            && equals(other));
  }

  default boolean isNoneOrAbsent() {
    return isSameAs(SetupPyConstantValues.ABSENT) || isSameAs(SetupPyConstantValues.NONE);
  }

  /// The string or path that this certainly is.
  default Optional<String> asText() {
    return switch (this) {
      case StringValue(String text) -> Optional.of(text);
      case PathValue(String path) -> Optional.of(path);
      default -> Optional.empty();
    };
  }

  /// Empty if it is not known.
  default Optional<Boolean> truthiness() {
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
}
