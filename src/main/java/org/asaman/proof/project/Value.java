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
sealed interface Value {

  record Text(String text) implements Value {}

  /// A path of `pathlib`, or an open file.
  record Place(String path) implements Value {}

  /// A number, a constant, or the full name of something imported.
  record Symbol(String name) implements Value {}

  /// What only running the script would show.
  ///
  /// @param inputs what it was computed from
  record Unknown(List<Value> inputs) implements Value {}

  record OneOf(List<Value> options) implements Value {}

  record Procedure(PythonAstNode definition) implements Value {}

  /// An extension module, or the call of a compiler.
  record Compiles(String kind, Value name, Value sources) implements Value {}

  /// A list, tuple or set.
  ///
  /// @param branch of the script that made it; a change in any other may not happen
  record Items(List<Value> items, Object branch) implements Value {}

  /// A dictionary.
  ///
  /// @param rest not empty if it may have more keys; holds what those come from
  record Mapping(Map<String, Value> entries, List<Value> rest, Object branch) implements Value {
    Value get(String key) {
      return entries.getOrDefault(
          key,
          rest.isEmpty()
              ? Constants.ABSENT
              : either(new Unknown(List.copyOf(rest)), Constants.ABSENT));
    }
  }

  static Value of(boolean truth) {
    return truth ? Constants.TRUE : Constants.FALSE;
  }

  static Value list(Stream<? extends Value> items) {
    return new Items(items.collect(Collectors.toCollection(ArrayList::new)), Constants.ABSENT);
  }

  static Value texts(Collection<String> texts) {
    return list(texts.stream().map(Text::new));
  }

  static Mapping mapping(Map<String, Value> entries) {
    return new Mapping(new LinkedHashMap<>(entries), new ArrayList<>(), Constants.ABSENT);
  }

  static Value either(Value one, Value other) {
    List<Value> options = new ArrayList<>(one.options());
    other.options().stream()
        .filter(next -> one.options().stream().noneMatch(next::is))
        .forEach(options::add);
    return options.size() == 1
        ? one
        : options.size() > 32 ? either(new Unknown(options), Constants.ABSENT) : new OneOf(options);
  }

  default List<Value> options() {
    return List.of(this);
  }

  /// Containers are compared by identity: they may hold themselves.
  @SuppressWarnings("ReferenceEquality")
  default boolean is(Value other) {
    return this == other
        || ((this instanceof Text || this instanceof Symbol || this instanceof Place)
            && equals(other));
  }

  default boolean isNothing() {
    return is(Constants.ABSENT) || is(Constants.NONE);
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
      case Items(List<Value> items, _) when items.isEmpty() -> Optional.of(false);
      case Items(List<Value> items, _) when items.stream().anyMatch(Value::isPresent) ->
          Optional.of(true);
      default -> Optional.empty();
    };
  }

  default boolean isPresent() {
    return options().stream().noneMatch(Constants.ABSENT::is);
  }

  default Value maybe() {
    return either(this, Constants.ABSENT);
  }
}
