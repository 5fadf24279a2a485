package org.asaman.check.compare.diff;

import java.util.ArrayList;
import java.util.List;
import org.asaman.formats.archive.ArchiveLimits;
import org.asaman.gate.facts.ArchiveDifference;

/// Collects the differences between two archives. Limits both the number of differences and the
/// amount of data unpacked from nested archives.
final class BoundedDifferenceCollector {
  private static final int MAX_DIFFERENCES = 2000;
  private static final int MAX_NESTED_ARCHIVES = 200;
  private static final long MAX_NESTED_BYTES = 1L << 30;

  private final List<ArchiveDifference> differences = new ArrayList<>();
  private long omittedCount;
  private int nestedArchiveCount;
  private long nestedBytes;

  void add(ArchiveDifference difference) {
    if (differences.size() < MAX_DIFFERENCES) {
      differences.add(difference);
    } else {
      omittedCount++;
    }
  }

  void add(String path, ArchiveDifference.Kind kind, String location, String left, String right) {
    add(DifferenceSnippets.createDifference(path, kind, location, left, right, List.of()));
  }

  /// Returns true if [#MAX_DIFFERENCES] differences are stored. Further differences are only
  /// counted.
  boolean isFull() {
    return differences.size() >= MAX_DIFFERENCES;
  }

  int size() {
    return differences.size();
  }

  boolean tryReserveNestedArchive() {
    return ++nestedArchiveCount <= MAX_NESTED_ARCHIVES && nestedBytes < MAX_NESTED_BYTES;
  }

  ArchiveLimits nestedLimits() {
    long remainingBytes = Math.max(0, MAX_NESTED_BYTES - nestedBytes);
    return new ArchiveLimits(remainingBytes, 20_000, ArchiveLimits.DEFAULT.maxCompressionRatio());
  }

  void addUnpackedBytes(long bytes) {
    nestedBytes += bytes;
  }

  /// Returns the collected differences. If the limit was exceeded, a final entry says how many were
  /// omitted.
  List<ArchiveDifference> differences() {
    List<ArchiveDifference> result = new ArrayList<>(differences);
    if (omittedCount > 0) {
      List<String> omissionNotice =
          List.of("at least " + omittedCount + " more differences are not shown");
      result.add(
          new ArchiveDifference(
              "", ArchiveDifference.Kind.ARCHIVE, "more differences", "", "", omissionNotice));
    }
    return result;
  }
}
