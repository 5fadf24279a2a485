package org.asaman.formats.requirements;

import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;

/// A file name and 1-based line number, used to report errors in a requirements or lock file.
public record LineLocation(String file, int line) {

  public Problem problem(String message, String hint) {
    return new Problem.InvalidInput(file, line, 0, message, hint);
  }

  public AsamanException error(String message, String hint) {
    return new AsamanException(problem(message, hint));
  }

  @Override
  public String toString() {
    return file + ":" + line;
  }
}
