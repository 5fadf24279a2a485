package org.asaman.build.execution.sandbox;

import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.asaman.build.execution.action.BuildStepProgress;

/// Parses the progress output of Ninja, Cargo, CMake, make and setuptools from a build log. The log
/// is untrusted, so only numbers are extracted.
final class BuildProgressParser {
  /// Longer log lines are truncated before they are matched.
  private static final int MAX_LINE_LENGTH = 120;

  private static final int MIN_LINE_LENGTH = "[1%] ".length();
  private static final int PERCENT_TOTAL = 100;
  private static final Pattern STEP_COUNT_PATTERN =
      Pattern.compile(
          "\\[ *+(\\d{1,7})/(\\d{1,7})] .*| *+Building \\[[ =>]*+] (\\d{1,7})/(\\d{1,7})\\b.*",
          Pattern.DOTALL);
  private static final Pattern PERCENTAGE_PATTERN =
      Pattern.compile("\\[ *+(\\d{1,3})%] .*", Pattern.DOTALL);
  private static final Pattern COMPILATION_PATTERN =
      Pattern.compile(
          " ++(Compiling [\\w-]++ v\\d|(CC|CXX|FC) ).*|(libtool: compile: ++)?(\\S*[/-])?(cc|gcc|clang|(c|g|clang)\\+\\+|gfortran) .*",
          Pattern.DOTALL);
  private static final Pattern ANSI_ESCAPE_PATTERN = Pattern.compile("\\e\\[[\\d;]*+[mK]");

  private final StringBuilder line = new StringBuilder();
  private int compilationCount;
  private volatile Optional<BuildStepProgress> progress = Optional.empty();

  void feed(byte[] bytes, int length) {
    for (int i = 0; i < length; i++) {
      if (bytes[i] == '\n' || bytes[i] == '\r') {
        if (line.length() >= MIN_LINE_LENGTH) {
          parseLine(ANSI_ESCAPE_PATTERN.matcher(line).replaceAll(""));
        }
        line.setLength(0);
      } else if (line.length() < MAX_LINE_LENGTH) {
        line.append((char) (bytes[i] & 0xff));
      }
    }
  }

  Optional<BuildStepProgress> progress() {
    return progress;
  }

  private void parseLine(String text) {
    Matcher stepCount = STEP_COUNT_PATTERN.matcher(text);
    Matcher percentage = PERCENTAGE_PATTERN.matcher(text);
    if (stepCount.matches()) {
      int doneGroup = stepCount.group(1) == null ? 3 : 1;
      updateProgress(
          Integer.parseInt(stepCount.group(doneGroup)),
          Integer.parseInt(stepCount.group(doneGroup + 1)));
    } else if (percentage.matches()) {
      updateProgress(Integer.parseInt(percentage.group(1)), PERCENT_TOTAL);
    } else if (!hasStepsLeft() && COMPILATION_PATTERN.matcher(text).matches()) {
      // The total number of steps is unknown, so just count compiler invocations. Plain make and
      // setuptools never print a total, and Cargo sometimes omits it.
      progress = Optional.of(new BuildStepProgress(++compilationCount, OptionalInt.empty()));
    }
  }

  private boolean hasStepsLeft() {
    return progress.filter(step -> step.done() < step.total().orElse(0)).isPresent();
  }

  private void updateProgress(int done, int total) {
    if (done <= total && total > 0) {
      progress = Optional.of(new BuildStepProgress(done, OptionalInt.of(total)));
    }
  }
}
