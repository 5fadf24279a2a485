package org.asaman.formats.snapshot;

import java.util.AbstractMap;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.digest.Digest;
import org.jspecify.annotations.Nullable;

/// The user's environment variables. It records which of them a command reads, on any thread, so
/// that the "nothing changed" shortcut depends on exactly those.
///
/// Iterating records nothing, and is only for passing all variables on to a child process. To
/// search the variables, use [#matching].
public final class TrackedEnvironment extends AbstractMap<String, String> {
  private final Map<String, String> variables;
  private final Set<String> names;
  private final Set<String> patterns;

  private TrackedEnvironment(
      Map<String, String> variables, Set<String> names, Set<String> patterns) {
    this.variables = Map.copyOf(variables);
    this.names = names;
    this.patterns = patterns;
  }

  /// Returns the argument itself if it is already tracked.
  public static TrackedEnvironment of(Map<String, String> variables) {
    return variables instanceof TrackedEnvironment tracked
        ? tracked
        : new TrackedEnvironment(
            variables, ConcurrentHashMap.newKeySet(), ConcurrentHashMap.newKeySet());
  }

  /// Returns a copy with one changed variable. What is read from the copy is recorded here too.
  public TrackedEnvironment with(String name, String value) {
    Map<String, String> copy = new HashMap<>(variables);
    copy.put(name, value);
    return new TrackedEnvironment(copy, names, patterns);
  }

  @Override
  public @Nullable String get(Object name) {
    names.add(name.toString());
    return variables.get(name);
  }

  @Override
  public boolean containsKey(Object name) {
    return get(name) != null;
  }

  /// Returns the variables whose names match a regular expression.
  public SortedMap<String, String> matching(String pattern) {
    patterns.add(pattern);
    return select(pattern);
  }

  /// Returns a regular expression for the names of all variables that were read or looked for.
  public String namesRead() {
    return Stream.concat(
            names.stream().map(Pattern::quote),
            patterns.stream().map(pattern -> "(?:" + pattern + ")"))
        .collect(Collectors.joining("|"));
  }

  /// Hashes the variables whose names match, as their values may be secrets. It records no read.
  public Digest digest(String pattern) {
    StringBuilder text = new StringBuilder();
    select(pattern)
        .forEach((name, value) -> text.append(name).append('=').append(value).append('\0'));
    return Digest.ofUtf8(text.toString());
  }

  private SortedMap<String, String> select(String pattern) {
    SortedMap<String, String> selection = new TreeMap<>(variables);
    selection.keySet().removeIf(Pattern.compile(pattern).asMatchPredicate().negate());
    return selection;
  }

  @Override
  public Set<Map.Entry<String, String>> entrySet() {
    return variables.entrySet();
  }
}
