package org.asaman.engine.build.frontend;

import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.asaman.engine.execution.action.ExecutionProperties;
import org.asaman.engine.source.crates.CrateVersionConstraints;

/// Changes to the default build conditions, such as a different path or umask. They are used to
/// test whether a condition affects the wheel, or to imitate a publisher's build.
///
/// @param buildRoot the parent of the build's working directory, relative to the sandbox root
/// @param variables overrides of environment variables; an empty `Optional` unsets the variable
/// @param runnerOptions options for the script `variant.py`, which changes how the build backend is
///   called
/// @param executionProperties sandbox settings, such as the clock or the CPU count
public record BuildVariant(
    String buildRoot,
    SortedMap<String, Optional<String>> variables,
    SortedMap<String, Object> runnerOptions,
    ExecutionProperties executionProperties) {
  public static final BuildVariant NONE =
      new BuildVariant(
          BuildEnvironmentVariables.BUILD_ROOT,
          new TreeMap<>(),
          new TreeMap<>(),
          ExecutionProperties.DEFAULT);

  private static final String UMASK_OPTION = "umask";
  private static final String CRATES_OPTION = "crates";

  public BuildVariant {
    variables = Collections.unmodifiableSortedMap(new TreeMap<>(variables));
    runnerOptions = Collections.unmodifiableSortedMap(new TreeMap<>(runnerOptions));
  }

  public BuildVariant withBuildRoot(String newBuildRoot) {
    return new BuildVariant(newBuildRoot, variables, runnerOptions, executionProperties);
  }

  public BuildVariant withVariable(String name, String value) {
    return withOverride(name, Optional.of(value));
  }

  /// Returns the overriding value of an environment variable, or empty if none is set.
  public Optional<String> variable(String name) {
    return variables.getOrDefault(name, Optional.empty());
  }

  public BuildVariant withoutVariable(String name) {
    return withOverride(name, Optional.empty());
  }

  public void applyTo(SortedMap<String, String> environment) {
    variables.forEach((name, value) ->
        value.ifPresentOrElse(
            newValue -> environment.put(name, newValue), () -> environment.remove(name)));
  }

  private BuildVariant withOverride(String name, Optional<String> value) {
    SortedMap<String, Optional<String>> newVariables = new TreeMap<>(variables);
    newVariables.put(name, value);
    return new BuildVariant(buildRoot, newVariables, runnerOptions, executionProperties);
  }

  /// Returns a copy with one more option for `variant.py`, the script that adjusts a build inside
  /// the sandbox. An example is the option `umask`.
  public BuildVariant withRunnerOption(String name, Object value) {
    SortedMap<String, Object> newOptions = new TreeMap<>(runnerOptions);
    newOptions.put(name, value);
    return new BuildVariant(buildRoot, variables, newOptions, executionProperties);
  }

  public BuildVariant withUmask(String octal) {
    return withRunnerOption(UMASK_OPTION, octal);
  }

  public String umask() {
    return String.valueOf(runnerOptions.getOrDefault(UMASK_OPTION, "022"));
  }

  /// Returns a copy that builds an sdist instead of a wheel.
  public BuildVariant forSdist() {
    return withRunnerOption("sdist", true);
  }

  /// Returns a copy that restricts which versions of Rust crates may be chosen. This matters only
  /// for packages without a `Cargo.lock`.
  public BuildVariant withCrateConstraints(CrateVersionConstraints constraints) {
    return withRunnerOption(CRATES_OPTION, constraints);
  }

  CrateVersionConstraints crateConstraints() {
    return runnerOptions.get(CRATES_OPTION) instanceof CrateVersionConstraints constraints
        ? constraints
        : CrateVersionConstraints.NEWEST;
  }

  public BuildVariant withExecutionProperty(String property, String value) {
    return new BuildVariant(
        buildRoot, variables, runnerOptions, executionProperties.with(property, value));
  }
}
