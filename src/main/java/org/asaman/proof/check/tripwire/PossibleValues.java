package org.asaman.proof.check.tripwire;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/// What an expression may be, as far as the tripwire cares. A collection is represented by its
/// elements, and anything unknown by no value.
record PossibleValues(List<Value> list) {
  static final PossibleValues NONE = new PossibleValues(List.of());

  /// The limit for texts, and separately for the package's own objects.
  private static final int MAX_VALUES = 32;

  sealed interface Value {}

  /// A value that stays with whatever is computed from it.
  sealed interface Data extends Value {}

  /// A string literal that went into the value.
  record Text(String text) implements Data {}

  /// Marks the result of a decoder.
  ///
  /// @param origin the decoder's name, and a hash of the texts that it was given
  record Decoded(WatchedApi api, String origin) implements Data {}

  /// A module of the package, or a name that [leads to a watched function][WatchedApi#leadsToApi].
  record Name(String name) implements Value {}

  /// A variable that a circular import asked for before its module had defined it.
  record Pending(Scope module, String name) implements Value {}

  /// A function or lambda. It holds no syntax tree, so that most trees can be dropped.
  ///
  /// @param offset identifies the definition in the module of `closure`
  /// @param defaults the default values of the parameters
  record Function(int offset, Scope closure, Binding binding, Map<String, PossibleValues> defaults)
      implements Value {
    // The defaults may be functions with defaults, so comparing them could take very long.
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
    /// The instance, and reading the attribute calls the function.
    PROPERTY
  }

  record Method(Function function, Value receiver) implements Value {}

  /// A class, whose scope also holds its bases.
  record Type(Scope body) implements Value {}

  /// Any instance of a class. All instances share their attributes with the class.
  record Instance(Scope body) implements Value {}

  /// The result of `super()` in a method of the class with this body.
  record Super(Scope body, PossibleValues receiver) implements Value {}

  /// A call that waits: a `functools.partial`, or a thread that has not been started.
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

  static PossibleValues of(Value value) {
    return new PossibleValues(List.of(value));
  }

  boolean isEmpty() {
    return list.isEmpty();
  }

  /// Returns the union, without the new values that exceed the limit. Watched names and decoded
  /// values have a higher limit, so that other values do not push them out.
  PossibleValues or(PossibleValues other) {
    if (isEmpty() || other.isEmpty()) {
      return isEmpty() ? other : this;
    }
    int texts = 0;
    for (Value value : list) {
      texts += value instanceof Text ? 1 : 0;
    }
    List<Value> union = list;
    for (Value value : other.list) {
      boolean hasRoom =
          switch (value) {
            case Text _ -> texts < MAX_VALUES;
            case Name _, Decoded _ -> union.size() - texts < 4 * MAX_VALUES;
            default -> union.size() - texts < MAX_VALUES;
          };
      if (hasRoom && !list.contains(value)) {
        union = union.size() == list.size() ? new ArrayList<>(list) : union;
        union.add(value);
        texts += value instanceof Text ? 1 : 0;
      }
    }
    return union.size() == list.size() ? this : new PossibleValues(union);
  }

  PossibleValues filter(Predicate<Value> condition) {
    if (isEmpty()) {
      return this;
    }
    List<Value> kept = new ArrayList<>(list.size());
    for (Value value : list) {
      if (condition.test(value)) {
        kept.add(value);
      }
    }
    return kept.size() == list.size() ? this : kept.isEmpty() ? NONE : new PossibleValues(kept);
  }

  PossibleValues data() {
    return filter(value -> value instanceof Data);
  }

  PossibleValues withoutTexts() {
    return filter(value -> !(value instanceof Text));
  }

  <T extends Value> List<T> select(Class<T> type) {
    return filter(type::isInstance).list.stream().map(type::cast).toList();
  }

  List<String> texts() {
    return select(Text.class).stream().map(Text::text).toList();
  }
}
