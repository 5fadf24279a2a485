package org.asaman.engine.build.frontend;

import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

final class BuildFailurePatternTest {
  private static final Pattern WORDS = Pattern.compile("[A-Za-z0-9:/ '_-]{2,}");
  private static final int LENGTH = 8000;

  /// A line that counts how often one of its characters is looked at.
  private static final class Counted implements CharSequence {
    private final String text;
    private long looks;

    Counted(String text) {
      this.text = text;
    }

    @Override
    public char charAt(int index) {
      looks++;
      if (looks > 200L * LENGTH) {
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
    return BuildFailurePattern.ALL.stream().map(BuildFailurePattern::line);
  }

  /// The lines are made of the pattern's own words, which nearly match again and again.
  @ParameterizedTest
  @MethodSource("patterns")
  void noLineKeepsAPatternBusy(Pattern pattern) {
    List<String> words =
        Stream.concat(
                Stream.of("", "0.", "a", "cc"),
                WORDS
                    .matcher(pattern.pattern().replaceAll("\\[[^]]*]", "\n").replace("\\", ""))
                    .results()
                    .map(MatchResult::group))
            .flatMap(word -> Stream.of(word, word + " "))
            .distinct()
            .toList();
    for (String first : words) {
      for (String again : words) {
        String line = first + (again.isEmpty() ? "-" : again).repeat(LENGTH);
        boolean _ = pattern.matcher(new Counted(line.substring(0, LENGTH))).find();
      }
    }
  }
}
