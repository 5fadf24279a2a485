package org.asaman.engine.build.frontend;

import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.asaman.engine.execution.action.ExecutionProperties;
import org.asaman.engine.source.crates.CrateVersionConstraints;

/// Deviations from the default build conditions, such as a different path or umask. Variants test
/// whether a condition affects the wheel, or imitate a publisher's build.
///
/// @param buildRoot the parent of the build's working directory, relative to the action's input
///   root
/// @param variables overrides of environment variables; an empty `Optional` unsets the variable
/// @param runnerOptions options for `variant.py`, which changes how the backend is called
/// @param executionProperties conditions that the executor applies, such as the clock or the CPU
///   count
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

  /// Returns the value that this variant assigns to an environment variable, if any.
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

  /// Returns a copy that passes an additional option to the script `variant.py`.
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

  /// Returns a copy that constrains the crate versions chosen for a package without a `Cargo.lock`.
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
