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
import org.asaman.proof.project.SetupPyExpressionValue.Items;
import org.asaman.proof.project.SetupPyExpressionValue.Mapping;
import org.asaman.proof.project.SetupPyExpressionValue.OneOf;
import org.asaman.proof.project.SetupPyExpressionValue.Unknown;

/// Turns what `setup()` gets into lists of what is certain and what is possible.
record SetupPyValueToListConverter(TrackingProjectFileReader folder) {
  private static final int MOST_DEPTH = 20;

  /// The values in nested lists.
  PartiallyKnownList<SetupPyExpressionValue> leaves(SetupPyExpressionValue value) {
    return leaves(value, 0);
  }

  private PartiallyKnownList<SetupPyExpressionValue> leaves(
      SetupPyExpressionValue value, int depth) {
    folder.spend(500);
    return switch (value) {
      case SetupPyExpressionValue _ when depth > MOST_DEPTH -> PartiallyKnownList.unknown();
      case SetupPyExpressionValue _ when value.isNothing() -> PartiallyKnownList.of(List.of());
      case Items(List<SetupPyExpressionValue> items, _) ->
          PartiallyKnownList.all(items.stream().map(item -> leaves(item, depth + 1)));
      case OneOf(List<SetupPyExpressionValue> options) ->
          any(
              options.stream().map(option -> leaves(option, depth + 1)).toList(),
              SetupPyExpressionValue::is);
      case Unknown _, SetupPyExpressionValue.Symbol _, SetupPyExpressionValue.Procedure _ ->
          PartiallyKnownList.unknown();
      default -> PartiallyKnownList.of(List.of(value));
    };
  }

  /// One of several lists: only what all have is certain.
  <T> PartiallyKnownList<T> any(List<PartiallyKnownList<T>> options, BiPredicate<T, T> same) {
    PartiallyKnownList<T> all = PartiallyKnownList.all(options.stream());
    folder.spend((long) all.certain().size() * options.getFirst().certain().size());
    return new PartiallyKnownList<>(
        options.getFirst().certain().stream()
            .filter(item ->
                options.stream()
                    .allMatch(option ->
                        option.certain().stream().anyMatch(other -> same.test(item, other))))
            .toList(),
        all.possible(),
        all.open());
  }

  PartiallyKnownList<String> strings(SetupPyExpressionValue value) {
    PartiallyKnownList<SetupPyExpressionValue> leaves = leaves(value);
    PartiallyKnownList<String> strings = leaves.flatMap(leaf -> leaf.asText().stream());
    return strings.possible().size() < leaves.possible().size()
        ? strings.plus(PartiallyKnownList.unknown())
        : strings;
  }

  /// Reads each entry of a dictionary. The key of what is not known is `*`.
  <T> PartiallyKnownList<T> entries(
      SetupPyExpressionValue value,
      BiFunction<String, SetupPyExpressionValue, PartiallyKnownList<T>> reader) {
    return any(
        value.options().stream()
            .map(option ->
                switch (option) {
                  case Mapping(
                          Map<String, SetupPyExpressionValue> entries,
                          List<SetupPyExpressionValue> rest,
                          _) ->
                      PartiallyKnownList.all(
                              entries.entrySet().stream()
                                  .map(entry -> reader.apply(entry.getKey(), entry.getValue())))
                          .plus(
                              rest.isEmpty()
                                  ? PartiallyKnownList.of(List.of())
                                  : reader.apply("*", new Unknown(rest)));
                  case Items(List<SetupPyExpressionValue> items, _) when items.isEmpty() ->
                      PartiallyKnownList.<T>of(List.of());
                  default ->
                      option.isNothing()
                          ? PartiallyKnownList.<T>of(List.of())
                          : reader.apply("*", new Unknown(List.of(option)));
                })
            .toList(),
        Object::equals);
  }

  /// The strings that the unknown parts of a value were computed from.
  List<String> inputs(SetupPyExpressionValue value) {
    return all(value).stream().flatMap(part -> part.asText().stream()).toList();
  }

  /// A value, and all that it holds or comes from.
  List<SetupPyExpressionValue> all(SetupPyExpressionValue value) {
    Set<SetupPyExpressionValue> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    List<SetupPyExpressionValue> all = new ArrayList<>(List.of(value));
    for (int i = 0; i < all.size(); i++) {
      Stream<SetupPyExpressionValue> inner =
          switch (all.get(i)) {
            case Items(List<SetupPyExpressionValue> items, _) -> items.stream();
            case OneOf(List<SetupPyExpressionValue> options) -> options.stream();
            case Unknown(List<SetupPyExpressionValue> inputs) -> inputs.stream();
            case Mapping(
                    Map<String, SetupPyExpressionValue> entries,
                    List<SetupPyExpressionValue> rest,
                    _) ->
                Stream.concat(entries.values().stream(), rest.stream());
            case SetupPyExpressionValue.Compiles(
                    _,
                    SetupPyExpressionValue name,
                    SetupPyExpressionValue sources) ->
                Stream.of(name, sources);
            default -> Stream.empty();
          };
      inner.filter(seen::add).forEach(all::add);
      folder.spend(100);
    }
    return all;
  }
}
