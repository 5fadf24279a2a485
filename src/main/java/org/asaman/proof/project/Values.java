package org.asaman.proof.project;

import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.asaman.proof.project.Value.Items;
import org.asaman.proof.project.Value.Mapping;
import org.asaman.proof.project.Value.OneOf;
import org.asaman.proof.project.Value.Unknown;

/// Turns what `setup()` gets into lists of what is certain and what is possible.
record Values(ProjectFolder folder) {
  private static final int MOST_DEPTH = 20;

  /// The values in nested lists.
  Declared<Value> leaves(Value value) {
    return leaves(value, 0);
  }

  private Declared<Value> leaves(Value value, int depth) {
    folder.spend(500);
    return switch (value) {
      case Value _ when depth > MOST_DEPTH -> Declared.unknown();
      case Value _ when value.isNothing() -> Declared.of(List.of());
      case Items(List<Value> items, _) ->
          Declared.all(items.stream().map(item -> leaves(item, depth + 1)));
      case OneOf(List<Value> options) ->
          any(options.stream().map(option -> leaves(option, depth + 1)).toList(), Value::is);
      case Unknown _, Value.Symbol _, Value.Procedure _ -> Declared.unknown();
      default -> Declared.of(List.of(value));
    };
  }

  /// One of several lists: only what all have is certain.
  <T> Declared<T> any(List<Declared<T>> options, BiPredicate<T, T> same) {
    Declared<T> all = Declared.all(options.stream());
    folder.spend((long) all.certain().size() * options.getFirst().certain().size());
    return new Declared<>(
        options.getFirst().certain().stream()
            .filter(item ->
                options.stream()
                    .allMatch(option ->
                        option.certain().stream().anyMatch(other -> same.test(item, other))))
            .toList(),
        all.possible(),
        all.open());
  }

  Declared<String> strings(Value value) {
    Declared<Value> leaves = leaves(value);
    Declared<String> strings = leaves.flatMap(leaf -> leaf.asText().stream());
    return strings.possible().size() < leaves.possible().size()
        ? strings.plus(Declared.unknown())
        : strings;
  }

  /// Reads each entry of a dictionary. The key of what is not known is `*`.
  <T> Declared<T> entries(Value value, BiFunction<String, Value, Declared<T>> reader) {
    return any(
        value.options().stream()
            .map(option ->
                switch (option) {
                  case Mapping(Map<String, Value> entries, List<Value> rest, _) ->
                      Declared.all(
                              entries.entrySet().stream()
                                  .map(entry -> reader.apply(entry.getKey(), entry.getValue())))
                          .plus(
                              rest.isEmpty()
                                  ? Declared.of(List.of())
                                  : reader.apply("*", new Unknown(rest)));
                  case Items(List<Value> items, _) when items.isEmpty() ->
                      Declared.<T>of(List.of());
                  default ->
                      option.isNothing()
                          ? Declared.<T>of(List.of())
                          : reader.apply("*", new Unknown(List.of(option)));
                })
            .toList(),
        Object::equals);
  }

  /// The strings that the unknown parts of a value were computed from.
  List<String> inputs(Value value) {
    return all(value).stream().flatMap(part -> part.asText().stream()).toList();
  }

  /// A value, and all that it holds or comes from.
  List<Value> all(Value value) {
    Set<Value> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    List<Value> all = new ArrayList<>(List.of(value));
    for (int i = 0; i < all.size(); i++) {
      Stream<Value> inner =
          switch (all.get(i)) {
            case Items(List<Value> items, _) -> items.stream();
            case OneOf(List<Value> options) -> options.stream();
            case Unknown(List<Value> inputs) -> inputs.stream();
            case Mapping(Map<String, Value> entries, List<Value> rest, _) ->
                Stream.concat(entries.values().stream(), rest.stream());
            case Value.Compiles(_, Value name, Value sources) -> Stream.of(name, sources);
            default -> Stream.empty();
          };
      inner.filter(seen::add).forEach(all::add);
      folder.spend(100);
    }
    return all;
  }
}
