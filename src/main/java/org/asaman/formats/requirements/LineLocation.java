package org.asaman.formats.requirements;

import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;

/// A file name and 1-based line number, used to report errors in a requirements or lock file.
public record LineLocation(String file, int line) {

  public Problem problem(String message, Hint... hints) {
    return problem(Message.of(message, hints));
  }

  public Problem problem(Message message) {
    return new Problem.InvalidInput(file, line, 0, message);
  }

  public AsamanException error(String message, Hint... hints) {
    return new AsamanException(problem(message, hints));
  }

  @Override
  public String toString() {
    return file + ":" + line;
  }
}
