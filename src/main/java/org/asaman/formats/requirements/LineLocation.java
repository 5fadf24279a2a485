package org.asaman.formats.requirements;

import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;

/// Where a line of a requirements file stands; lines count from 1.
public record LineLocation(String file, int line) {

  public Problem problem(String what, String hint) {
    return new Problem.BadPlace(file, line, 0, what, hint);
  }

  public AsamanException refuse(String what, String hint) {
    return new AsamanException(problem(what, hint));
  }

  @Override
  public String toString() {
    return file + ":" + line;
  }
}
