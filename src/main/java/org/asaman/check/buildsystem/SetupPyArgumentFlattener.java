package org.asaman.check.buildsystem;

import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.stream.Stream;
import org.asaman.check.buildsystem.SetupPyExpressionValue.DictValue;
import org.asaman.check.buildsystem.SetupPyExpressionValue.ListValue;
import org.asaman.check.buildsystem.SetupPyExpressionValue.OneOf;
import org.asaman.check.buildsystem.SetupPyExpressionValue.UnknownValue;
import org.asaman.check.buildsystem.metadata.PartiallyKnownList;

/// Converts the arguments of `setup()`, such as `install_requires`, from nested Python values to
/// flat lists.
record SetupPyArgumentFlattener(ProjectFileReader projectFiles) {
  private static final int MAX_NESTING_DEPTH = 20;

  /// Flattens nested Python lists into a single list of their elements.
  PartiallyKnownList<SetupPyExpressionValue> flatten(SetupPyExpressionValue value) {
    return flatten(value, 0);
  }

  private PartiallyKnownList<SetupPyExpressionValue> flatten(
      SetupPyExpressionValue value, int depth) {
    projectFiles.consumeSteps(500);
    return switch (value) {
      case SetupPyExpressionValue _ when depth > MAX_NESTING_DEPTH -> PartiallyKnownList.unknown();
      case SetupPyExpressionValue _ when value.isNoneOrAbsent() -> PartiallyKnownList.of(List.of());
      case ListValue(List<SetupPyExpressionValue> items, _) ->
          PartiallyKnownList.concat(items.stream().map(item -> flatten(item, depth + 1)));
      case OneOf _ ->
          flatMapAlternatives(
              value,
              alternative -> flatten(alternative, depth + 1),
              SetupPyExpressionValue::isSameAs);
      case UnknownValue _,
          SetupPyExpressionValue.Symbol _,
          SetupPyExpressionValue.FunctionValue _ ->
          PartiallyKnownList.unknown();
      default -> PartiallyKnownList.of(List.of(value));
    };
  }

  /// Converts each value that different `if`/`else` branches of `setup.py` may produce to a list,
  /// and merges the lists. Items that appear in only some of the lists are marked as uncertain.
  <T> PartiallyKnownList<T> flatMapAlternatives(
      SetupPyExpressionValue value,
      Function<SetupPyExpressionValue, PartiallyKnownList<T>> mapper) {
    return flatMapAlternatives(value, mapper, Object::equals);
  }

  private <T> PartiallyKnownList<T> flatMapAlternatives(
      SetupPyExpressionValue value,
      Function<SetupPyExpressionValue, PartiallyKnownList<T>> mapper,
      BiPredicate<T, T> areEqual) {
    List<PartiallyKnownList<T>> alternatives = value.alternatives().stream().map(mapper).toList();
    PartiallyKnownList<T> union = PartiallyKnownList.concat(alternatives.stream());
    projectFiles.consumeSteps(
        (long) union.certainItems().size() * alternatives.getFirst().certainItems().size());
    List<T> common = new ArrayList<>(alternatives.getFirst().certainItems());
    for (PartiallyKnownList<T> alternative : alternatives) {
      List<T> others = alternative.certainItems();
      common.removeIf(item -> others.stream().noneMatch(other -> areEqual.test(item, other)));
    }
    return new PartiallyKnownList<>(common, union.possibleItems(), union.mayHaveUnknownItems());
  }

  PartiallyKnownList<String> flattenToStrings(SetupPyExpressionValue value) {
    PartiallyKnownList<SetupPyExpressionValue> leaves = flatten(value);
    PartiallyKnownList<String> strings = leaves.flatMap(leaf -> leaf.asText().stream());
    return strings.possibleItems().size() < leaves.possibleItems().size()
        ? strings.plus(PartiallyKnownList.unknown())
        : strings;
  }

  /// Applies `entryMapper` to each entry of a Python dict and concatenates the results.
  ///
  /// @param entryMapper receives each key and value; the placeholder key `*` stands for all entries
  ///   that could not be evaluated
  <T> PartiallyKnownList<T> flatMapEntries(
      SetupPyExpressionValue dict,
      BiFunction<String, SetupPyExpressionValue, PartiallyKnownList<T>> entryMapper) {
    return flatMapAlternatives(
        dict,
        alternative -> {
          if (alternative.isNoneOrAbsent()
              || (alternative instanceof ListValue list && list.items().isEmpty())) {
            return PartiallyKnownList.of(List.of());
          }
          if (!(alternative instanceof DictValue mapping)) {
            return entryMapper.apply("*", new UnknownValue(List.of(alternative)));
          }
          List<PartiallyKnownList<T>> parts = new ArrayList<>();
          mapping.entries().forEach((key, value) -> parts.add(entryMapper.apply(key, value)));
          if (!mapping.unknownEntrySources().isEmpty()) {
            parts.add(entryMapper.apply("*", new UnknownValue(mapping.unknownEntrySources())));
          }
          return PartiallyKnownList.concat(parts.stream());
        });
  }

  /// Returns all strings nested in a `setup.py` value, including the arguments of calls that could
  /// not be evaluated. For example, `load("requirements.txt")` gives `requirements.txt`.
  List<String> collectReachableStrings(SetupPyExpressionValue value) {
    return collectReachableValues(value).stream().flatMap(part -> part.asText().stream()).toList();
  }

  /// Returns a `setup.py` value together with all its parts, recursively, such as list items and
  /// the arguments of unevaluated calls.
  List<SetupPyExpressionValue> collectReachableValues(SetupPyExpressionValue value) {
    Set<SetupPyExpressionValue> visitedValues = Collections.newSetFromMap(new IdentityHashMap<>());
    List<SetupPyExpressionValue> reachableValues = new ArrayList<>(List.of(value));
    for (int i = 0; i < reachableValues.size(); i++) {
      Stream<SetupPyExpressionValue> children =
          switch (reachableValues.get(i)) {
            case ListValue(List<SetupPyExpressionValue> items, _) -> items.stream();
            case OneOf(List<SetupPyExpressionValue> alternatives) -> alternatives.stream();
            case UnknownValue(List<SetupPyExpressionValue> inputs) -> inputs.stream();
            case DictValue dict ->
                Stream.concat(
                    dict.entries().values().stream(), dict.unknownEntrySources().stream());
            case SetupPyExpressionValue.NativeExtension extension ->
                Stream.of(extension.name(), extension.sources());
            default -> Stream.empty();
          };
      children.filter(visitedValues::add).forEach(reachableValues::add);
      projectFiles.consumeSteps(100);
    }
    return reachableValues;
  }
}
