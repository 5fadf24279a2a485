package org.asaman.build.execution.action;

import java.util.Optional;
import org.asaman.host.concurrent.ProcessorBudget;

/// Runs build steps ([BuildAction]), such as a call to a build backend. A step gives the same
/// result whether it runs on this machine or on a remote server.
public interface BuildActionExecutor {

  /// Runs one build command. Reads its input files from the cache, and stores its output files
  /// there. If the command fails, the result has a nonzero exit code.
  ///
  /// @throws org.asaman.formats.problem.AsamanException if the command could not be run at all
  /// @throws InterruptedException if this thread is interrupted, which also stops the command
  BuildActionResult execute(BuildAction action, Observer observer) throws InterruptedException;

  /// Receives progress updates from a running build step.
  interface Observer {
    /// Called when a remote build step enters a new phase: `upload`, `queue`, `build` or
    /// `download`.
    void onPhase(String phase);

    /// Called when the log of a running build shows new progress. Only builds on this machine
    /// report progress.
    default void onProgress(BuildStepProgress progress) {}

    /// Returns the share of this machine's processors that the step reads from its standard input.
    /// Without one, that input is empty.
    default Optional<ProcessorBudget.Share> processorShare() {
      return Optional.empty();
    }
  }

  /// Makes a directory available as an input to later build commands. By default, stores its files
  /// in the cache.
  default void registerInput(LazyBuildInputDirectory input) {
    input.storeFiles();
  }

  String BUILD_PHASE = "build";

  /// The exit code reported when a build step times out. It is above 255, so it cannot be confused
  /// with a real Unix exit code.
  int TIMED_OUT = 1124;

  /// The exit code reported when a build step's log or output files are too large.
  int OUTPUT_LIMIT_EXCEEDED = 1125;

  /// The exit code that asaman reports when a build is killed for using too much memory or too many
  /// processes.
  int RESOURCE_LIMIT_EXCEEDED = 1126;
}
