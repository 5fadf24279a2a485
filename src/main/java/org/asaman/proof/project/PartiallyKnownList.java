package org.asaman.proof.project;

import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/// What settings say of a list, such as the requirements.
///
/// @param certain what every build has
/// @param possible those, and what a build has under some condition
/// @param open whether code may add more
public record PartiallyKnownList<T>(List<T> certain, List<T> possible, boolean open) {
  public static <T> PartiallyKnownList<T> of(Collection<T> all) {
    return new PartiallyKnownList<>(List.copyOf(all), List.copyOf(all), false);
  }

  static <T> PartiallyKnownList<T> unknown() {
    return new PartiallyKnownList<>(List.of(), List.of(), true);
  }

  static <T> PartiallyKnownList<T> all(Stream<PartiallyKnownList<T>> parts) {
    List<PartiallyKnownList<T>> list = parts.toList();
    return new PartiallyKnownList<>(
        list.stream().flatMap(part -> part.certain.stream()).toList(),
        list.stream().flatMap(part -> part.possible.stream()).toList(),
        list.stream().anyMatch(PartiallyKnownList::open));
  }

  public PartiallyKnownList<T> plus(PartiallyKnownList<T> other) {
    return all(Stream.of(this, other));
  }

  PartiallyKnownList<T> closed() {
    return new PartiallyKnownList<>(certain, possible, false);
  }

  PartiallyKnownList<T> doubtful() {
    return new PartiallyKnownList<>(List.of(), possible, open);
  }

  boolean isExact() {
    return !open && new HashSet<>(certain).containsAll(possible);
  }

  public <R> PartiallyKnownList<R> flatMap(Function<T, Stream<R>> each) {
    return new PartiallyKnownList<>(
        certain.stream().flatMap(each).toList(), possible.stream().flatMap(each).toList(), open);
  }

  public <R> PartiallyKnownList<R> map(Function<T, R> each) {
    return flatMap(item -> Stream.of(each.apply(item)));
  }
}
