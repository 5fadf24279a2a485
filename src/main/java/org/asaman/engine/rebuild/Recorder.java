package org.asaman.engine.rebuild;

import java.util.Optional;
import java.util.Set;
import org.asaman.engine.builder.BuiltWheel;
import org.asaman.engine.process.ValueOrProblem;
import org.asaman.engine.records.RecordedWheel;
import org.asaman.engine.run.Outcome;
import org.asaman.engine.run.WheelHandler;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.Hash;

/// Gives each wheel of a run with its record, in a folder of the cache.
///
/// @param listed the hashes that earlier builds gave. A new build with one of them is a rebuild
public record Recorder(Rebuilds rebuilds, Set<Hash> listed)
    implements WheelHandler<ValueOrProblem<RecordedWheel>> {
  @Override
  public ValueOrProblem<RecordedWheel> wheel(BuiltWheel wheel) throws InterruptedException {
    if (!wheel.remembered() && listed.contains(new Hash("sha256", wheel.digest().hash()))) {
      rebuilds.countAsOnceMore(wheel);
    }
    return new ValueOrProblem<>(
        Optional.of(
            new RecordedWheel(
                rebuilds.store().withName(wheel.digest(), wheel.fileName()),
                wheel.digest(),
                rebuilds.record(wheel),
                false)),
        Optional.empty());
  }

  @Override
  public ValueOrProblem<RecordedWheel> failed(Outcome.Failed why) {
    if (why.problem() instanceof Problem.Bug bug) {
      throw bug.cause();
    }
    return new ValueOrProblem<>(Optional.empty(), Optional.of(why.problem()));
  }
}
