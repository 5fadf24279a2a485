package org.asaman.check.buildsystem.metadata;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// A list, such as a project's requirements, whose exact contents may be unknown without running
/// the build.
///
/// @param certainItems the items present in every build
/// @param possibleItems all known items, including those present only in some builds
/// @param mayHaveUnknownItems true if the build may add items beyond `possibleItems`
public record PartiallyKnownList<T>(
    List<T> certainItems, List<T> possibleItems, boolean mayHaveUnknownItems) {
  public static <T> PartiallyKnownList<T> of(Collection<T> items) {
    return new PartiallyKnownList<>(List.copyOf(items), List.copyOf(items), false);
  }

  /// Returns a fully known list with the items of all `parts`.
  @SafeVarargs
  public static <T> PartiallyKnownList<T> ofAll(Stream<T>... parts) {
    List<T> items = new ArrayList<>();
    for (Stream<T> part : parts) {
      part.forEachOrdered(items::add);
    }
    return of(items);
  }

  public static <T> PartiallyKnownList<T> unknown() {
    return new PartiallyKnownList<>(List.of(), List.of(), true);
  }

  public static <T> PartiallyKnownList<T> concat(Stream<PartiallyKnownList<T>> parts) {
    List<PartiallyKnownList<T>> lists = parts.toList();
    return new PartiallyKnownList<>(
        lists.stream().flatMap(part -> part.certainItems.stream()).toList(),
        lists.stream().flatMap(part -> part.possibleItems.stream()).toList(),
        lists.stream().anyMatch(PartiallyKnownList::mayHaveUnknownItems));
  }

  public PartiallyKnownList<T> plus(PartiallyKnownList<T> other) {
    return concat(Stream.of(this, other));
  }

  public PartiallyKnownList<T> withoutUnknownItems() {
    return new PartiallyKnownList<>(certainItems, possibleItems, false);
  }

  public PartiallyKnownList<T> asUncertain() {
    return new PartiallyKnownList<>(List.of(), possibleItems, mayHaveUnknownItems);
  }

  public boolean isFullyKnown() {
    return !mayHaveUnknownItems && new HashSet<>(certainItems).containsAll(possibleItems);
  }

  public <R> PartiallyKnownList<R> flatMap(Function<T, Stream<R>> mapper) {
    return new PartiallyKnownList<>(
        certainItems.stream().flatMap(mapper).toList(),
        possibleItems.stream().flatMap(mapper).toList(),
        mayHaveUnknownItems);
  }

  public PartiallyKnownList<T> filter(Predicate<T> condition) {
    return flatMap(item -> Stream.of(item).filter(condition));
  }

  public <R> PartiallyKnownList<R> map(Function<T, R> mapper) {
    return flatMap(item -> Stream.of(mapper.apply(item)));
  }
}
