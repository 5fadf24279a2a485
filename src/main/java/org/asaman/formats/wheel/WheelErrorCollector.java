package org.asaman.formats.wheel;

import java.util.ArrayList;
import java.util.List;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;

/// What is wrong with one wheel, collected so that it is reported together.
final class WheelErrorCollector {
  /// A hostile wheel may be wrong in as many ways as it has members.
  private static final int MOST = 20;

  private final String wheel;
  private final List<Problem> problems = new ArrayList<>();
  private int more;

  WheelErrorCollector(String wheel) {
    this.wheel = wheel;
  }

  void add(String member, String what) {
    if (problems.size() < MOST) {
      problems.add(new Problem.BadWheel(wheel, member, what));
    } else {
      more++;
    }
  }

  void addIf(boolean wrong, String member, String what) {
    if (wrong) {
      add(member, what);
    }
  }

  void throwIfAny() {
    if (more > 0) {
      problems.add(new Problem.BadWheel(wheel, "", "is wrong in " + more + " more places"));
    }
    AsamanException.throwIfAny(problems);
  }
}
