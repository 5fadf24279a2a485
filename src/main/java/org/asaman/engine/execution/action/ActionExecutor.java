package org.asaman.engine.execution.action;

/// Evaluates actions: here ([LocalExecutor]) or elsewhere, with the same result.
public interface ActionExecutor {

  /// Runs the action and returns what it gave; a failed command is a result with its exit code.
  ///
  /// What the action names is in the store, and so is what the result names.
  ///
  /// @throws org.asaman.formats.problem.AsamanException when the action could not be run at all
  /// @throws InterruptedException when the calling thread is interrupted; the action is ended first
  ActionResult execute(Action action, Observer observer) throws InterruptedException;

  /// Follows an action while it runs.
  interface Observer {
    /// Gets what happens to an action on its way to other machines and back: `upload`, `queue`,
    /// [#RUNS] or `download`.
    void phase(String word);

    /// Gets the step that the log of a local action has reached.
    default void step(BuildStepCount count) {}
  }

  /// Makes an input ready for the actions to come.
  default void offer(LazyInputDirectory input) {
    input.storeFiles();
  }

  String RUNS = "build";

  /// The exit code of a result whose action was ended because its time was over; no command has it.
  int TIMED_OUT = 1124;

  /// The exit code of a result whose action was ended because it wrote too much.
  int TOO_MUCH_OUTPUT = 1125;

  /// The exit code of a result whose action was ended because its processes together had too much
  /// memory, or were too many.
  int TOO_MUCH_USE = 1126;
}
