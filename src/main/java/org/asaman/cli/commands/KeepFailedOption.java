package org.asaman.cli.commands;

import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Function;
import java.util.stream.Stream;
import org.asaman.build.request.BuildRequest;
import org.asaman.build.request.FailedBuildPolicy;
import org.asaman.cli.commands.AbstractCliCommand.BuildServiceTask;
import org.asaman.cli.terminal.CommandHelpFormatter;
import org.asaman.cli.terminal.ProgressDisplay;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.FailedBuildDirectory;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.host.cache.DiskCacheStore;
import picocli.CommandLine.Option;

/// The `--keep-failed` option, which saves the directory of a failed build for debugging. Only the
/// builds whose errors are shown to the user are saved.
final class KeepFailedOption {
  static final String NAME = "--keep-failed";

  @Option(
      names = NAME,
      order = CommandHelpFormatter.BUILD_SECTION,
      description =
          "Keep the directory of a failed build in the cache, and print its path. Builds"
              + " that run on a `--remote` server cannot be kept.")
  boolean keepFailed;

  BuildRequest applyTo(BuildRequest request) {
    return request.withFailedBuildPolicy(
        keepFailed ? FailedBuildPolicy.KEEP : FailedBuildPolicy.DELETE_WITH_HINT);
  }

  /// Wraps `task` so that, if it throws a build error, the failed build's directory is moved to the
  /// path that the error message shows.
  <T> BuildServiceTask<T> wrap(BuildServiceTask<T> task) {
    return wrap(task, _ -> Stream.empty());
  }

  /// Like [#wrap(BuildServiceTask)], for a task whose result can contain failures too.
  <T> BuildServiceTask<T> wrap(BuildServiceTask<T> task, Function<T, Stream<Problem>> failures) {
    if (!keepFailed) {
      return task;
    }
    return (service, progress) -> {
      try {
        T result = task.run(service, progress);
        failures.apply(result).forEach(problem -> publish(problem, service.store(), progress));
        return result;
      } catch (AsamanException e) {
        publish(e.problem(), service.store(), progress);
        throw e;
      }
    };
  }

  private static void publish(Problem problem, DiskCacheStore store, ProgressDisplay progress) {
    for (Problem part : ProblemFormatter.flatten(problem).toList()) {
      if (part.rootCause() instanceof Problem.BuildFailed failure
          && failure.directory() instanceof FailedBuildDirectory.Kept(Path path, _)) {
        try {
          store.failedBuilds().publish(path);
        } catch (IOException e) {
          progress.warn(
              Message.of("failed to keep the build directory " + path)
                  .withCause(ProblemFormatter.describe(e))
                  .withHints(DiskCacheStore.ioErrorHints()));
        }
      }
    }
  }
}
