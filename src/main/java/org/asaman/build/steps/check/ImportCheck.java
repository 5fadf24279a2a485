package org.asaman.build.steps.check;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.asaman.build.steps.loadtest.WheelLoadChecker;
import org.asaman.formats.problem.Problem;

/// Imports the modules of a built wheel in a sandbox, and rejects the wheel if it is broken.
public final class ImportCheck implements WheelCheck<NewWheel> {
  private final Map<NewWheel, WheelLoadChecker.Verdict> earlyVerdicts = new ConcurrentHashMap<>();

  private final WheelLoadChecker loadChecker;

  public ImportCheck(NewWheelChecker.Context context) {

    this.loadChecker = context.loadChecker();
  }

  /// Tries the import test while other builds still run, and saves the verdict for [#check].
  /// Returns false if the import may need a package that is still being built. The metadata cannot
  /// answer that, because a wheel may import packages that it does not declare.
  @Override
  public boolean isReady(NewWheel wheel) throws InterruptedException {
    if (!needsTest(wheel)) {
      return true;
    }
    loadChecker
        .testBuiltEarly(wheel.built(), wheel.untestedCode(), publishedWheelOf(wheel))
        .ifPresent(verdict -> earlyVerdicts.put(wheel, verdict));
    return earlyVerdicts.containsKey(wheel);
  }

  @Override
  public Optional<Problem> check(NewWheel wheel) throws InterruptedException {
    if (!needsTest(wheel)) {
      return Optional.empty();
    }
    WheelLoadChecker.Verdict verdict = earlyVerdicts.remove(wheel);
    if (verdict == null) {
      verdict = loadChecker.testBuilt(wheel.built(), wheel.untestedCode(), publishedWheelOf(wheel));
    }
    wheel.setResults(wheel.results().withLoadResult(verdict.result()));
    return verdict.rejection();
  }

  private static WheelLoadChecker.PublishedWheel publishedWheelOf(NewWheel wheel) {
    return new WheelLoadChecker.PublishedWheel(wheel.published(), wheel::publishedFile);
  }

  private boolean needsTest(NewWheel wheel) {
    return loadChecker.needsTest(wheel.built(), wheel.untestedCode(), wheel.published());
  }
}
