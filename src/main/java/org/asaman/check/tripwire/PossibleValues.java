package org.asaman.check.tripwire;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/// The values that a Python expression may have, as far as the simulation tracks them. A list or
/// dictionary is represented by its elements, and an untracked value, such as a number, by nothing.
///
/// @param texts the string literals that the value was computed from. They propagate to every value
///   that is computed from this one
record PossibleValues(List<Value> objects, List<String> texts) {
  static final PossibleValues NONE = new PossibleValues(List.of(), List.of());

  private static final int MAX_TEXTS = 16;
  private static final int MAX_OBJECTS = 24;

  /// A higher limit for names and decoded values, so that other objects do not push them out.
  private static final int MAX_WATCHED_OBJECTS = 64;

  sealed interface Value {}

  /// Marks the result of a decoder such as `b64decode`. The mark propagates to every value that is
  /// computed from the result.
  ///
  /// @param origin the decoder's name, and a hash of the string literals that it was given
  record Decoded(WatchedApi api, String origin) implements Value {}

  /// A dotted name: a module of the release, or a watched function or [a prefix of
  /// one][WatchedApi#leadsToApi], such as `os`.
  record Name(String name) implements Value {}

  /// A variable that a circular import asked for before its module had defined it.
  record Pending(Scope module, String name) implements Value {}

  /// A function or lambda. It refers to its definition by offset, so that the module's syntax tree
  /// can be garbage collected.
  ///
  /// @param offset identifies the definition in the module of `closure`
  /// @param defaults the default values of the parameters
  record Function(int offset, Scope closure, Binding binding, Map<String, PossibleValues> defaults)
      implements Value {
    // Ignore `defaults`: they may be functions with defaults of their own, so comparing them could
    // take very long.
    @Override
    public boolean equals(Object other) {
      return other instanceof Function function
          && offset == function.offset
          && closure.equals(function.closure);
    }

    @Override
    public int hashCode() {
      return 31 * offset + closure.hashCode();
    }
  }

  /// What a function in a class gets as its first argument.
  enum Binding {
    INSTANCE,
    CLASS,
    STATIC,
    /// The function gets the instance, and is called when the attribute is read.
    PROPERTY
  }

  /// A function with `@contextmanager`. Calling it runs nothing, but entering the result does.
  record ContextFactory(Value function) implements Value {}

  record Context(Deferred body) implements Value {}

  record Method(Function function, Value receiver) implements Value {}

  /// A class, whose scope also holds its bases.
  record DefinedClass(Scope body) implements Value {}

  /// Any instance of a class. All instances share their attributes with the class.
  record Instance(Scope body) implements Value {}

  /// The result of `super()` in a method of the class with this body.
  record Super(Scope body, PossibleValues receiver) implements Value {}

  /// A postponed call: a `functools.partial`, or a thread that has not been started.
  static final class Deferred implements Value {
    final PossibleValues callee;
    final Arguments arguments;

    Deferred(PossibleValues callee, Arguments arguments) {
      this.callee = callee;
      this.arguments = arguments;
    }
  }

  /// The arguments of a call.
  ///
  /// @param unpacked the values of `*args` and `**kwargs`, which may go to any parameter
  record Arguments(
      List<PossibleValues> positional,
      Map<String, PossibleValues> keywords,
      PossibleValues unpacked) {
    static final Arguments EMPTY = of();

    static Arguments of(PossibleValues... positional) {
      return new Arguments(List.of(positional), Map.of(), NONE);
    }

    static Arguments unpack(PossibleValues values) {
      return new Arguments(List.of(), Map.of(), values);
    }

    PossibleValues get(int index, String keyword) {
      return index < positional.size()
          ? positional.get(index)
          : keywords.getOrDefault(keyword, unpacked);
    }

    PossibleValues all() {
      return allExcept(_ -> false);
    }

    PossibleValues allExcept(Predicate<String> isSkippedKeyword) {
      PossibleValues values = unpacked;
      for (PossibleValues argument : positional) {
        values = values.or(argument);
      }
      for (Map.Entry<String, PossibleValues> keyword : keywords.entrySet()) {
        values = isSkippedKeyword.test(keyword.getKey()) ? values : values.or(keyword.getValue());
      }
      return values;
    }

    Arguments followedBy(Arguments later) {
      List<PossibleValues> allPositional = new ArrayList<>(positional);
      allPositional.addAll(later.positional);
      Map<String, PossibleValues> allKeywords = new HashMap<>(keywords);
      allKeywords.putAll(later.keywords);
      return new Arguments(allPositional, allKeywords, unpacked.or(later.unpacked));
    }
  }

  static PossibleValues of(Value object) {
    return new PossibleValues(List.of(object), List.of());
  }

  static PossibleValues ofText(String text) {
    return text.isEmpty() ? NONE : new PossibleValues(List.of(), List.of(text));
  }

  boolean isEmpty() {
    return objects.isEmpty() && texts.isEmpty();
  }

  /// Returns the union of both sets of values. Values of `other` that would exceed the size limits
  /// are dropped.
  PossibleValues or(PossibleValues other) {
    if (other.isEmpty() || isEmpty()) {
      return other.isEmpty() ? this : other;
    }
    return new PossibleValues(
        unite(objects, other.objects, MAX_OBJECTS), unite(texts, other.texts, MAX_TEXTS));
  }

  private static <T> List<T> unite(List<T> first, List<T> second, int maxSize) {
    if (first.isEmpty()) {
      return second;
    }
    List<T> union = first;
    for (int i = 0; i < second.size(); i++) {
      T value = second.get(i);
      boolean isWatched = value instanceof Name || value instanceof Decoded;
      if (union.size() < (isWatched ? MAX_WATCHED_OBJECTS : maxSize) && !first.contains(value)) {
        union = union.size() == first.size() ? new ArrayList<>(first) : union;
        union.add(value);
      }
    }
    return union;
  }

  /// Returns a copy without the objects that fail `condition`. The string literals are unchanged.
  PossibleValues filter(Predicate<Value> condition) {
    if (objects.isEmpty()) {
      return this;
    }
    List<Value> kept = new ArrayList<>(objects);
    return kept.removeIf(condition.negate()) ? new PossibleValues(kept, texts) : this;
  }

  /// Returns the parts that carry over to a computed value: the literals and the [Decoded] marks.
  PossibleValues data() {
    return filter(object -> object instanceof Decoded);
  }

  PossibleValues withoutTexts() {
    return texts.isEmpty() ? this : new PossibleValues(objects, List.of());
  }

  /// Returns only the objects of the given type.
  PossibleValues only(Class<? extends Value> type) {
    return withoutTexts().filter(type::isInstance);
  }

  <T extends Value> List<T> select(Class<T> type) {
    return objects.isEmpty()
        ? List.of()
        : objects.stream().filter(type::isInstance).map(type::cast).toList();
  }
}
