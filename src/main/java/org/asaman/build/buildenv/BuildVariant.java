package org.asaman.build.buildenv;

import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.asaman.build.execution.action.SandboxExecutionSettings;
import org.asaman.build.source.crates.CrateVersionConstraints;
import org.asaman.host.sdist.SourceFileTimes;

/// Overrides the default build conditions, such as the build directory or umask. Used to test
/// reproducibility, and to imitate the build of a published wheel.
///
/// @param buildRoot the parent of the build's working directory, relative to the sandbox root
/// @param variables the environment variables to override; an empty `Optional` unsets a variable
/// @param runnerOptions options for the script that runs the build backend, such as `umask`
/// @param executionProperties sandbox settings, such as the clock or the CPU count
public record BuildVariant(
    String buildRoot,
    SortedMap<String, Optional<String>> variables,
    SortedMap<String, Object> runnerOptions,
    SandboxExecutionSettings executionProperties) {
  public static final BuildVariant NONE =
      new BuildVariant(
          BuildEnvironmentVariables.BUILD_ROOT,
          new TreeMap<>(),
          new TreeMap<>(),
          SandboxExecutionSettings.DEFAULT);

  private static final String UMASK_OPTION = "umask";
  private static final String CRATES_OPTION = "crates";
  private static final String FRESH_PROCESSES_OPTION = "fresh_processes";
  private static final String PARALLEL_OPTION = "parallel";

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

  /// Returns the value that [#withVariable] set for an environment variable, if any.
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

  /// Returns a copy that calls each hook of the build backend in a fresh process.
  public BuildVariant withFreshProcesses() {
    return withRunnerOption(FRESH_PROCESSES_OPTION, true);
  }

  public boolean usesFreshProcesses() {
    return runnerOptions.containsKey(FRESH_PROCESSES_OPTION);
  }

  /// Returns a copy that runs the compilers of a setuptools build in parallel, and perhaps Cython.
  public BuildVariant withParallelCompilers(boolean includesCython) {
    return withRunnerOption(PARALLEL_OPTION, includesCython ? "with_cython" : "without_cython");
  }

  public boolean usesParallelCompilers() {
    return runnerOptions.containsKey(PARALLEL_OPTION);
  }

  /// Returns a copy that gives the source files fixed modification times. The newest file normally
  /// gets `epoch`, and the others keep their order from the sdist.
  public BuildVariant withFileTimes(SourceFileTimes times, long epoch) {
    return withRunnerOption(
        "file_times", Map.of("newest", times.newestSecond(epoch), "ages", times.ages()));
  }

  /// Returns a copy that builds an sdist instead of a wheel.
  public BuildVariant forSdist() {
    return withRunnerOption("sdist", true);
  }

  /// Returns a copy that only asks the backend what a wheel and an editable wheel require.
  public BuildVariant forInstallRequirements() {
    return withRunnerOption("install_requirements", true);
  }

  /// Returns a copy that restricts which versions of Rust crates may be chosen. This matters only
  /// for packages without a `Cargo.lock`.
  public BuildVariant withCrateConstraints(CrateVersionConstraints constraints) {
    return withRunnerOption(CRATES_OPTION, constraints);
  }

  public CrateVersionConstraints crateConstraints() {
    return runnerOptions.get(CRATES_OPTION) instanceof CrateVersionConstraints constraints
        ? constraints
        : CrateVersionConstraints.NEWEST;
  }

  public BuildVariant withExecutionProperty(String property, String value) {
    return new BuildVariant(
        buildRoot, variables, runnerOptions, executionProperties.with(property, value));
  }
}
