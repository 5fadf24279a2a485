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
public record Declared<T>(List<T> certain, List<T> possible, boolean open) {
  public static <T> Declared<T> of(Collection<T> all) {
    return new Declared<>(List.copyOf(all), List.copyOf(all), false);
  }

  static <T> Declared<T> unknown() {
    return new Declared<>(List.of(), List.of(), true);
  }

  static <T> Declared<T> all(Stream<Declared<T>> parts) {
    List<Declared<T>> list = parts.toList();
    return new Declared<>(
        list.stream().flatMap(part -> part.certain.stream()).toList(),
        list.stream().flatMap(part -> part.possible.stream()).toList(),
        list.stream().anyMatch(Declared::open));
  }

  public Declared<T> plus(Declared<T> other) {
    return all(Stream.of(this, other));
  }

  Declared<T> closed() {
    return new Declared<>(certain, possible, false);
  }

  Declared<T> doubtful() {
    return new Declared<>(List.of(), possible, open);
  }

  boolean isExact() {
    return !open && new HashSet<>(certain).containsAll(possible);
  }

  public <R> Declared<R> flatMap(Function<T, Stream<R>> each) {
    return new Declared<>(
        certain.stream().flatMap(each).toList(), possible.stream().flatMap(each).toList(), open);
  }

  public <R> Declared<R> map(Function<T, R> each) {
    return flatMap(item -> Stream.of(each.apply(item)));
  }
}
