package org.asaman.engine.build.frontend;

import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.asaman.engine.source.crates.CrateVersionConstraints;
import org.asaman.engine.execution.action.ExecutionProperties;

/// What a build has that differs from every ordinary build: to see whether it matters, or to
/// imitate somebody else's build.
///
/// @param folder below which the build has its path, relative to the root of all
/// @param variables of the environment that are set differently or in addition; empty ones are
///   unset
/// @param runner what `variant.py` does differently, by name
/// @param conditions all that is not inside the action
public record BuildVariant(
    String folder,
    SortedMap<String, Optional<String>> variables,
    SortedMap<String, Object> runner,
    ExecutionProperties conditions) {
  public static final BuildVariant NONE =
      new BuildVariant(BuildEnvironmentVariables.FOLDER, new TreeMap<>(), new TreeMap<>(), ExecutionProperties.USUAL);

  private static final String UMASK = "umask";
  private static final String CRATES = "crates";

  public BuildVariant {
    variables = Collections.unmodifiableSortedMap(new TreeMap<>(variables));
    runner = Collections.unmodifiableSortedMap(new TreeMap<>(runner));
  }

  public BuildVariant in(String otherFolder) {
    return new BuildVariant(otherFolder, variables, runner, conditions);
  }

  public BuildVariant withVariable(String name, String value) {
    return with(name, Optional.of(value));
  }

  /// What a variable is set to, if it differs.
  public Optional<String> variable(String name) {
    return variables.getOrDefault(name, Optional.empty());
  }

  public BuildVariant withoutVariable(String name) {
    return with(name, Optional.empty());
  }

  public void applyTo(SortedMap<String, String> environment) {
    variables.forEach((name, value) ->
        value.ifPresentOrElse(set -> environment.put(name, set), () -> environment.remove(name)));
  }

  private BuildVariant with(String name, Optional<String> value) {
    SortedMap<String, Optional<String>> more = new TreeMap<>(variables);
    more.put(name, value);
    return new BuildVariant(folder, more, runner, conditions);
  }

  /// Has the runner do something differently.
  public BuildVariant telling(String what, Object value) {
    SortedMap<String, Object> more = new TreeMap<>(runner);
    more.put(what, value);
    return new BuildVariant(folder, variables, more, conditions);
  }

  /// Sets what files may be made with, in octal, such as `077`.
  public BuildVariant withUmask(String octal) {
    return telling(UMASK, octal);
  }

  public String umask() {
    return String.valueOf(runner.getOrDefault(UMASK, "022"));
  }

  /// Makes the source distribution, and no wheel.
  public BuildVariant forSdist() {
    return telling("sdist", true);
  }

  /// For a source without `Cargo.lock`.
  public BuildVariant with(CrateVersionConstraints crates) {
    return telling(CRATES, crates);
  }

  CrateVersionConstraints crates() {
    return runner.get(CRATES) instanceof CrateVersionConstraints wanted ? wanted : CrateVersionConstraints.NEWEST;
  }

  /// Changes one of the [ExecutionProperties].
  public BuildVariant under(String property, String value) {
    return new BuildVariant(folder, variables, runner, conditions.with(property, value));
  }
}
