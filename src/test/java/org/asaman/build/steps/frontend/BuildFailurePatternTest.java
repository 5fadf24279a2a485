package org.asaman.build.steps.frontend;

import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

final class BuildFailurePatternTest {
  private static final Pattern LITERAL_PATTERN = Pattern.compile("[A-Za-z0-9:/ '_-]{2,}");
  private static final int LINE_LENGTH = 8000;

  /// Text that fails the test if a regular expression reads its characters too often, which
  /// indicates excessive backtracking.
  private static final class ReadLimitedText implements CharSequence {
    private final String text;
    private long readCount;

    ReadLimitedText(String text) {
      this.text = text;
    }

    @Override
    public char charAt(int index) {
      readCount++;
      if (readCount > 200L * LINE_LENGTH) {
        throw new AssertionError("busy with " + text.substring(0, 60));
      }
      return text.charAt(index);
    }

    @Override
    public int length() {
      return text.length();
    }

    @Override
    public CharSequence subSequence(int start, int end) {
      return text.subSequence(start, end);
    }
  }

  static Stream<Pattern> patterns() {
    return BuildFailurePattern.ALL.stream().map(BuildFailurePattern::regex);
  }

  @ParameterizedTest
  @MethodSource("patterns")
  void avoidsCatastrophicBacktracking(Pattern pattern) {
    provokeBacktracking(pattern, "");
  }

  @Tag("heavy")
  @ParameterizedTest
  @MethodSource("patterns")
  void avoidsCatastrophicBacktrackingWithASpaceAfterThePrefix(Pattern pattern) {
    provokeBacktracking(pattern, " ");
  }

  /// Provokes backtracking with long lines that almost match. Each line has one piece of literal
  /// text from the regular expression as its prefix, and then repeats another.
  private static void provokeBacktracking(Pattern pattern, String afterPrefix) {
    List<String> literals =
        Stream.concat(
                Stream.of("", "0.", "a", "cc"),
                LITERAL_PATTERN
                    .matcher(pattern.pattern().replaceAll("\\[[^]]*]", "\n").replace("\\", ""))
                    .results()
                    .map(MatchResult::group))
            .distinct()
            .toList();
    for (String literal : literals) {
      for (String repeated : List.of(literal.isEmpty() ? "-" : literal, literal + " ")) {
        String tail = repeated.repeat(Math.ceilDiv(LINE_LENGTH, repeated.length()));
        for (String prefix : literals) {
          String line = (prefix + afterPrefix + tail).substring(0, LINE_LENGTH);
          boolean _ = pattern.matcher(new ReadLimitedText(line)).find();
        }
      }
    }
  }
}
