package org.asaman.sync.build;

import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import org.asaman.build.plan.BuildPlanner;
import org.asaman.formats.problem.DisplayTextSanitizer;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.project.Dockerfile;
import org.asaman.host.project.ProjectPythonFinder;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.plan.SyncPlan;
import org.asaman.sync.read.PythonFinder;

/// Warns if the project's Dockerfile uses a musl-based image, such as Alpine, but some wheels are
/// compiled for glibc.
public record MuslImageCheck(SyncPlan plan, BuildPlanner planner) {
  private static final int MAX_NAMED_PACKAGES = 8;

  /// Runs the check after all wheels have been built.
  public void run() {
    run(_ -> false);
  }

  /// Runs the check, possibly before all wheels have been built.
  ///
  /// @param compiles predicts whether a wheel that is not built yet will contain machine code
  void run(Predicate<PlannedWheel> compiles) {
    for (Dockerfile dockerfile : ProjectPythonFinder.findDockerfiles(plan.request().input())) {
      dockerfile.findMuslImage().ifPresent(image -> warn(dockerfile.file(), image, compiles));
    }
  }

  private void warn(Path file, String image, Predicate<PlannedWheel> compiles) {
    List<String> names =
        plan.subjects(planned ->
            planned.isMissing()
                ? compiles.test(planned)
                : !planned.chosenWheel().name().hasAnyPlatformTag());
    if (!names.isEmpty() && buildsForGlibc()) {
      String python = plan.project().targets().getFirst().languageVersion();
      Message warning =
          Message.of(
                  "the compiled wheels do not work in the image "
                      + DisplayTextSanitizer.truncate(image, 100))
              .at(Path.of("").toAbsolutePath().relativize(file))
              .withCause(
                  "that image has musl, as Alpine does, but these wheels need glibc: "
                      + ProblemFormatter.abbreviateList(names, MAX_NAMED_PACKAGES))
              .withHints(Hint.of("use an image with glibc, such as `python:" + python + "-slim`"));
      planner.listener().warn(warning);
    }
  }

  private boolean buildsForGlibc() {
    return plan.request().kind().hermetic()
        || new PythonFinder(plan.request(), planner).defaultPython().libc().startsWith("glibc");
  }
}
