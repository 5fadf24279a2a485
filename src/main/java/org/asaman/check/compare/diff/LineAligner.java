package org.asaman.check.compare.diff;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.github.difflib.DiffUtils;
import com.github.difflib.algorithm.Change;
import com.github.difflib.algorithm.DiffAlgorithmListener;
import com.github.difflib.algorithm.myers.MyersDiff;
import com.github.difflib.patch.AbstractDelta;
import com.github.difflib.patch.DeltaType;
import com.github.difflib.patch.Patch;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.stream.IntStream;
import org.asaman.formats.text.TextDecoder;
import org.asaman.formats.wheel.FileKind;

/// Finds the fewest lines that turn one version of a file into another. `asaman diff` prints these
/// lines, and the row of an update counts them.
public final class LineAligner {
  public static final int MAX_FILE_BYTES = 16_000_000;

  /// Limits the running time. This many steps are enough for about 7,000 lines that have moved.
  private static final long MAX_STEPS = 50_000_000;

  /// Keeps the time for many small files in proportion to their size.
  private static final long MAX_STEPS_PER_LINE = 4000;

  /// Counts the work of one search, and cancels it at the limit.
  private static final class StepCounter implements DiffAlgorithmListener {
    private long stepsLeft;

    StepCounter(int lineCount) {
      stepsLeft = Math.min(MAX_STEPS, MAX_STEPS_PER_LINE * lineCount);
    }

    boolean compare(String left, String right) {
      stepsLeft--;
      // Java caches hash codes, so this is fast even for long lines.
      return left.hashCode() == right.hashCode() && left.equals(right);
    }

    /// The search looks at about `changeCount` paths in this round, even if it compares no lines.
    @Override
    public void diffStep(int changeCount, int max) {
      stepsLeft -= changeCount;
      if (stepsLeft < 0) {
        throw new CancellationException();
      }
    }

    @Override
    public void diffStart() {}

    @Override
    public void diffEnd() {}
  }

  private LineAligner() {}

  /// Returns the text of a file, or empty if it has both a NUL and invalid UTF-8. Python source is
  /// always text, because an attacker could otherwise add one byte to keep code out of the diff.
  public static Optional<String> decode(String path, byte[] content) {
    return TextDecoder.tryDecodeUtf8(content)
        .or(() ->
            Optional.of(new String(content, ISO_8859_1))
                .filter(text ->
                    text.indexOf('\0') < 0
                        || FileKind.of(path) == FileKind.MODULE
                        || FileKind.isPthOrStartFile(path)));
  }

  /// Splits at LF and CRLF. A lone CR stays at the end of its line, so that the reviewer sees it:
  /// Python ends a comment there, but a shell does not.
  public static List<String> splitLines(String text) {
    List<String> lines =
        new ArrayList<>(
            List.of(
                text.indexOf('\r') < 0 ? text.split("\n", -1) : text.split("\r?\n|(?<=\r)", -1)));
    if (lines.getLast().isEmpty()) {
      lines.removeLast();
    }
    return lines;
  }

  /// Returns the changes. Beyond the limit on steps, returns one change that reaches from the first
  /// to the last line that differs.
  public static Patch<String> align(List<String> left, List<String> right) {
    // A line that only one side has is always a change, so leave it out of the slow search.
    int[] leftShared = findShared(left, right);
    int[] rightShared = findShared(right, left);
    StepCounter counter = new StepCounter(leftShared.length + rightShared.length);
    List<AbstractDelta<String>> deltas;
    try {
      deltas =
          DiffUtils.diff(
                  IntStream.of(leftShared).mapToObj(left::get).toList(),
                  IntStream.of(rightShared).mapToObj(right::get).toList(),
                  new MyersDiff<>(counter::compare),
                  counter,
                  /* includeEqualParts= */ true)
              .getDeltas();
    } catch (CancellationException _) {
      return TextLineComparer.replaceChangedRange(left, right);
    }
    List<Change> changes = new ArrayList<>();
    int leftNext = 0;
    int rightNext = 0;
    for (AbstractDelta<String> delta : deltas) {
      for (int i = 0; delta.getType() == DeltaType.EQUAL && i < delta.getSource().size(); i++) {
        int leftLine = leftShared[delta.getSource().getPosition() + i];
        int rightLine = rightShared[delta.getTarget().getPosition() + i];
        addChange(changes, leftNext, leftLine, rightNext, rightLine);
        leftNext = leftLine + 1;
        rightNext = rightLine + 1;
      }
    }
    addChange(changes, leftNext, left.size(), rightNext, right.size());
    return Patch.generate(left, right, changes);
  }

  /// Returns the indexes of the lines that `other` has too.
  private static int[] findShared(List<String> lines, List<String> other) {
    Set<String> otherLines = new HashSet<>(other);
    return IntStream.range(0, lines.size())
        .filter(i -> otherLines.contains(lines.get(i)))
        .toArray();
  }

  private static void addChange(
      List<Change> changes, int leftStart, int leftEnd, int rightStart, int rightEnd) {
    if (leftStart < leftEnd || rightStart < rightEnd) {
      changes.add(new Change(DeltaType.CHANGE, leftStart, leftEnd, rightStart, rightEnd));
    }
  }
}
