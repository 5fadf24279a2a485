package org.asaman.engine.execution.sandbox;

import org.asaman.engine.execution.action.BuildStepCount;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Finds the steps of Ninja, Cargo, CMake, make and setuptools in a log. A build writes its own
/// log, so this takes only numbers from it.
final class BuildProgressParser {
  /// A line is searched only this far.
  private static final int START = 120;

  private static final int SHORTEST = "[1%] ".length();
  private static final int PERCENT = 100;
  private static final Pattern COUNT =
      Pattern.compile(
          "\\[ *+(\\d{1,7})/(\\d{1,7})] .*| *+Building \\[[ =>]*+] (\\d{1,7})/(\\d{1,7})\\b.*",
          Pattern.DOTALL);
  private static final Pattern SHARE = Pattern.compile("\\[ *+(\\d{1,3})%] .*", Pattern.DOTALL);
  private static final Pattern COMPILATION =
      Pattern.compile(
          " ++(Compiling [\\w-]++ v\\d|(CC|CXX|FC) ).*|(libtool: compile: ++)?(\\S*[/-])?(cc|gcc|clang|(c|g|clang)\\+\\+|gfortran) .*",
          Pattern.DOTALL);
  private static final Pattern COLOUR = Pattern.compile("\\e\\[[\\d;]*+[mK]");

  private final StringBuilder line = new StringBuilder();
  private int compilations;
  private volatile Optional<BuildStepCount> latest = Optional.empty();

  void read(byte[] bytes, int length) {
    for (int i = 0; i < length; i++) {
      if (bytes[i] == '\n' || bytes[i] == '\r') {
        if (line.length() >= SHORTEST) {
          readLine(COLOUR.matcher(line).replaceAll(""));
        }
        line.setLength(0);
      } else if (line.length() < START) {
        line.append((char) (bytes[i] & 0xff));
      }
    }
  }

  Optional<BuildStepCount> latest() {
    return latest;
  }

  private void readLine(String text) {
    Matcher count = COUNT.matcher(text);
    Matcher share = SHARE.matcher(text);
    if (count.matches()) {
      int first = count.group(1) == null ? 3 : 1;
      keep(Integer.parseInt(count.group(first)), Integer.parseInt(count.group(first + 1)));
    } else if (share.matches()) {
      keep(Integer.parseInt(share.group(1)), PERCENT);
    } else if (!hasStepsLeft() && COMPILATION.matcher(text).matches()) {
      // Plain make and setuptools print each compilation, but no total. So may Cargo.
      latest = Optional.of(new BuildStepCount(++compilations, OptionalInt.empty()));
    }
  }

  private boolean hasStepsLeft() {
    return latest.filter(step -> step.done() < step.total().orElse(0)).isPresent();
  }

  private void keep(int done, int total) {
    if (done <= total && total > 0) {
      latest = Optional.of(new BuildStepCount(done, OptionalInt.of(total)));
    }
  }
}
