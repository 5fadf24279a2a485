package org.asaman.build.steps.frontend;

import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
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

  /// Provokes backtracking with long lines that almost match. Each line repeats a piece of literal
  /// text taken from the regular expression under test.
  @ParameterizedTest
  @MethodSource("patterns")
  void avoidsCatastrophicBacktracking(Pattern pattern) {
    List<String> literals =
        Stream.concat(
                Stream.of("", "0.", "a", "cc"),
                LITERAL_PATTERN
                    .matcher(pattern.pattern().replaceAll("\\[[^]]*]", "\n").replace("\\", ""))
                    .results()
                    .map(MatchResult::group))
            .flatMap(literal -> Stream.of(literal, literal + " "))
            .distinct()
            .toList();
    for (String prefix : literals) {
      for (String repeatedLiteral : literals) {
        String line =
            prefix + (repeatedLiteral.isEmpty() ? "-" : repeatedLiteral).repeat(LINE_LENGTH);
        boolean _ = pattern.matcher(new ReadLimitedText(line.substring(0, LINE_LENGTH))).find();
      }
    }
  }
}
