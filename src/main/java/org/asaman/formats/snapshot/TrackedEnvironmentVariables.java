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

/// A thread-safe map of environment variables that tracks which variables are read. asaman reuses a
/// command's cached result only if those variables are unchanged.
///
/// Iterating over the map tracks nothing, so iterate only to pass the variables to a child process.
/// To search for variables, use [#matching].
public final class TrackedEnvironmentVariables extends AbstractMap<String, String> {
  private final Map<String, String> variables;
  private final Set<String> accessedNames;
  private final Set<String> accessedPatterns;

  private TrackedEnvironmentVariables(
      Map<String, String> variables, Set<String> accessedNames, Set<String> accessedPatterns) {
    this.variables = Map.copyOf(variables);
    this.accessedNames = accessedNames;
    this.accessedPatterns = accessedPatterns;
  }

  /// Wraps the variables for tracking, unless they are already a [TrackedEnvironmentVariables].
  public static TrackedEnvironmentVariables of(Map<String, String> variables) {
    return variables instanceof TrackedEnvironmentVariables environment
        ? environment
        : new TrackedEnvironmentVariables(
            variables, ConcurrentHashMap.newKeySet(), ConcurrentHashMap.newKeySet());
  }

  /// Returns a copy with one variable set. Reads through the copy are tracked in the original too.
  public TrackedEnvironmentVariables with(String name, String value) {
    Map<String, String> copy = new HashMap<>(variables);
    copy.put(name, value);
    return new TrackedEnvironmentVariables(copy, accessedNames, accessedPatterns);
  }

  @Override
  public @Nullable String get(Object name) {
    accessedNames.add(name.toString());
    return variables.get(name);
  }

  @Override
  public boolean containsKey(Object name) {
    return get(name) != null;
  }

  /// Returns the variables whose names match a regular expression.
  public SortedMap<String, String> matching(String pattern) {
    accessedPatterns.add(pattern);
    return filterByName(pattern);
  }

  /// Returns a regular expression for the names of all variables that were read, even unset ones.
  /// The Python launcher also uses this expression, so its syntax must work in both Python and
  /// Java.
  public String accessedNamesPattern() {
    return Stream.concat(
            accessedNames.stream().map(name -> name.replaceAll("[\\W&&\\p{ASCII}]", "\\\\$0")),
            accessedPatterns.stream().map(pattern -> "(?:" + pattern + ")"))
        .collect(Collectors.joining("|"));
  }

  /// Hashes the environment variables whose names match `pattern`, so that the next run can detect
  /// changed values. The values themselves cannot be saved, because they may be secret.
  ///
  /// This call does not add to the list of accessed variables.
  public Digest digest(String pattern) {
    StringBuilder text = new StringBuilder();
    filterByName(pattern)
        .forEach((name, value) -> text.append(name).append('=').append(value).append('\0'));
    return Digest.ofUtf8(text.toString());
  }

  private SortedMap<String, String> filterByName(String pattern) {
    SortedMap<String, String> matches = new TreeMap<>(variables);
    matches.keySet().removeIf(Pattern.compile(pattern).asMatchPredicate().negate());
    return matches;
  }

  @Override
  public Set<Map.Entry<String, String>> entrySet() {
    return variables.entrySet();
  }
}
