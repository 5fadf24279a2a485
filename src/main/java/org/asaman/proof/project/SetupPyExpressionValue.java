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

  record Text(String text) implements SetupPyExpressionValue {}

  /// A path of `pathlib`, or an open file.
  record Place(String path) implements SetupPyExpressionValue {}

  /// A number, a constant, or the full name of something imported.
  record Symbol(String name) implements SetupPyExpressionValue {}

  /// What only running the script would show.
  ///
  /// @param inputs what it was computed from
  record Unknown(List<SetupPyExpressionValue> inputs) implements SetupPyExpressionValue {}

  record OneOf(List<SetupPyExpressionValue> options) implements SetupPyExpressionValue {}

  record Procedure(PythonAstNode definition) implements SetupPyExpressionValue {}

  /// An extension module, or the call of a compiler.
  record Compiles(String kind, SetupPyExpressionValue name, SetupPyExpressionValue sources)
      implements SetupPyExpressionValue {}

  /// A list, tuple or set.
  ///
  /// @param branch of the script that made it; a change in any other may not happen
  record Items(List<SetupPyExpressionValue> items, Object branch)
      implements SetupPyExpressionValue {}

  /// A dictionary.
  ///
  /// @param rest not empty if it may have more keys; holds what those come from
  record Mapping(
      Map<String, SetupPyExpressionValue> entries, List<SetupPyExpressionValue> rest, Object branch)
      implements SetupPyExpressionValue {
    SetupPyExpressionValue get(String key) {
      return entries.getOrDefault(
          key,
          rest.isEmpty()
              ? SetupPyConstantValues.ABSENT
              : either(new Unknown(List.copyOf(rest)), SetupPyConstantValues.ABSENT));
    }
  }

  static SetupPyExpressionValue of(boolean truth) {
    return truth ? SetupPyConstantValues.TRUE : SetupPyConstantValues.FALSE;
  }

  static SetupPyExpressionValue list(Stream<? extends SetupPyExpressionValue> items) {
    return new Items(
        items.collect(Collectors.toCollection(ArrayList::new)), SetupPyConstantValues.ABSENT);
  }

  static SetupPyExpressionValue texts(Collection<String> texts) {
    return list(texts.stream().map(Text::new));
  }

  static Mapping mapping(Map<String, SetupPyExpressionValue> entries) {
    return new Mapping(
        new LinkedHashMap<>(entries), new ArrayList<>(), SetupPyConstantValues.ABSENT);
  }

  static SetupPyExpressionValue either(SetupPyExpressionValue one, SetupPyExpressionValue other) {
    List<SetupPyExpressionValue> options = new ArrayList<>(one.options());
    other.options().stream()
        .filter(next -> one.options().stream().noneMatch(next::is))
        .forEach(options::add);
    return options.size() == 1
        ? one
        : options.size() > 32
            ? either(new Unknown(options), SetupPyConstantValues.ABSENT)
            : new OneOf(options);
  }

  default List<SetupPyExpressionValue> options() {
    return List.of(this);
  }

  /// Containers are compared by identity: they may hold themselves.
  @SuppressWarnings("ReferenceEquality")
  default boolean is(SetupPyExpressionValue other) {
    return this == other
        || ((this instanceof Text || this instanceof Symbol || this instanceof Place)
            && equals(other));
  }

  default boolean isNothing() {
    return is(SetupPyConstantValues.ABSENT) || is(SetupPyConstantValues.NONE);
  }

  /// The string or path that this certainly is.
  default Optional<String> asText() {
    return switch (this) {
      case Text(String text) -> Optional.of(text);
      case Place(String path) -> Optional.of(path);
      default -> Optional.empty();
    };
  }

  /// Empty if it is not known.
  default Optional<Boolean> truth() {
    return switch (this) {
      case Text(String text) -> Optional.of(!text.isEmpty());
      case Symbol(String name) when name.matches("None|True|False|\\d*") ->
          Optional.of(!name.matches("None|False|0?"));
      case Items(List<SetupPyExpressionValue> items, _) when items.isEmpty() -> Optional.of(false);
      case Items(List<SetupPyExpressionValue> items, _)
          when items.stream().anyMatch(SetupPyExpressionValue::isPresent) ->
          Optional.of(true);
      default -> Optional.empty();
    };
  }

  default boolean isPresent() {
    return options().stream().noneMatch(SetupPyConstantValues.ABSENT::is);
  }

  default SetupPyExpressionValue maybe() {
    return either(this, SetupPyConstantValues.ABSENT);
  }
}
