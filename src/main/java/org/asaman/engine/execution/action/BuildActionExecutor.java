package org.asaman.engine.execution.action;

/// Runs build actions, either on this machine or on a remote execution server. Both give the same
/// result.
public interface BuildActionExecutor {

  /// Executes an action and returns its result. A failed command does not throw, but yields a
  /// result with its exit code.
  ///
  /// The action's inputs must be in the cache, and its outputs are stored there.
  ///
  /// @throws org.asaman.formats.problem.AsamanException if the action could not be run at all
  /// @throws InterruptedException if the calling thread is interrupted; the action is stopped first
  BuildActionResult execute(BuildAction action, Observer observer) throws InterruptedException;

  /// Receives progress updates from a running action.
  interface Observer {
    /// Called when a remote action enters a phase: `upload`, `queue`, [#BUILD_PHASE] or `download`.
    void onPhase(String phase);

    /// Called with the latest progress parsed from the log of a local action.
    default void onProgress(BuildStepProgress progress) {}
  }

  /// Makes an input directory available to later actions.
  default void registerInput(LazyInputDirectory input) {
    input.storeFiles();
  }

  String BUILD_PHASE = "build";

  /// The exit code of an action that timed out. It is above 255, so it cannot be confused with a
  /// Unix exit code.
  int TIMED_OUT = 1124;

  /// The exit code of an action whose log or output files exceeded their size limit.
  int OUTPUT_LIMIT_EXCEEDED = 1125;

  /// The exit code of an action that was killed for using too much memory or too many processes.
  int RESOURCE_LIMIT_EXCEEDED = 1126;
}
