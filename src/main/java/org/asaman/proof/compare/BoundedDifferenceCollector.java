package org.asaman.proof.compare;

import java.util.ArrayList;
import java.util.List;
import org.asaman.formats.archive.ArchiveLimits;
import org.asaman.proof.model.ArchiveDifference;

/// What one comparison may find and unpack.
final class BoundedDifferenceCollector {
  private static final int MOST_DIFFERENCES = 2000;
  private static final int MOST_ARCHIVES = 200;
  private static final long MOST_NESTED_BYTES = 1L << 30;

  private final List<ArchiveDifference> differences = new ArrayList<>();
  private long more;
  private int archives;
  private long nestedBytes;

  void add(ArchiveDifference difference) {
    if (differences.size() < MOST_DIFFERENCES) {
      differences.add(difference);
    } else {
      more++;
    }
  }

  /// Whether nothing that is found will be told any more.
  boolean full() {
    return differences.size() >= MOST_DIFFERENCES;
  }

  int size() {
    return differences.size();
  }

  boolean mayOpenArchive() {
    return ++archives <= MOST_ARCHIVES && nestedBytes < MOST_NESTED_BYTES;
  }

  ArchiveLimits nestedLimits() {
    long left = Math.max(0, MOST_NESTED_BYTES - nestedBytes);
    return new ArchiveLimits(left, 20_000, ArchiveLimits.DEFAULT.maxCompressionRatio());
  }

  void unpacked(long bytes) {
    nestedBytes += bytes;
  }

  /// All that was found; the last entry says how much more there was.
  List<ArchiveDifference> differences() {
    List<ArchiveDifference> all = new ArrayList<>(differences);
    if (more > 0) {
      List<String> untold = List.of("at least " + more + " more differences are not shown");
      all.add(
          new ArchiveDifference(
              "", ArchiveDifference.Kind.ARCHIVE, "more differences", "", "", untold));
    }
    return all;
  }
}
