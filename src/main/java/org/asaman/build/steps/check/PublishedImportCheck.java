package org.asaman.build.steps.check;

import java.util.Collections;
import java.util.Optional;
import org.asaman.build.steps.loadtest.WheelLoadChecker;
import org.asaman.build.steps.scheduler.PackageBuildOutcome;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.wheel.WheelName;
import org.asaman.host.event.ProgressListener;

/// Imports the modules of an `only-binary` wheel. A failure is only a warning, because the user
/// cannot fix someone else's wheel.
public record PublishedImportCheck(NewWheelChecker.Context context)
    implements WheelCheck<PackageBuildOutcome.Published> {
  @Override
  public Optional<Problem> check(PackageBuildOutcome.Published wheel) throws InterruptedException {
    WheelName name = WheelName.of(wheel.file());
    ProgressListener listener = context.listener();
    if (Collections.disjoint(name.tags(), context.system().python().tags())) {
      listener.note(
          WheelLoadChecker.untestedNote(
              wheel.subject(), "its wheel needs another C library than the build has"));
      return Optional.empty();
    }
    try {
      context.loadChecker().testPublished(name, wheel.digest());
    } catch (AsamanException e) {
      listener.warn(
          WheelLoadChecker.untestedWarning(wheel.subject())
              .withCause(ProblemFormatter.message(e.problem())));
    }
    return Optional.empty();
  }
}
